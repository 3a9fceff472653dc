//! What a replica owes the sender of a current message. Retries and other peers usually hide a missing response.

use super::{Checked, gate, require};
use crate::ids::Op;
use crate::oracle::invariant::Invariant::{Availability, RepairProgress};
use crate::vsr::io::{Effect, Status};
use crate::vsr::message::Message as M;
use crate::vsr::step::ReplicaStep;

#[inline]
pub(super) fn check(step: &ReplicaStep) -> Checked {
    let Some((from, frame)) = step
        .peer_frame()
        .filter(|it| !gate::is_stale(step, it.0, it.1))
    else {
        return Ok(());
    };
    let (before, after, log) = (&step.before, &step.after, step.replica.log());
    let sends = |is_wanted: fn(&M) -> bool| step.sent().any(|it| is_wanted(it.1));
    match frame.message {
        M::StartViewChange | M::DoViewChange(_)
            if matches!(before.status, Status::Normal | Status::ViewChange) =>
        {
            require(
                after.view >= frame.view,
                Availability,
                "did not follow a peer into a newer view",
            )
        }
        _ if !step.is_steady() || frame.view != after.view => Ok(()),
        M::Prepare { ref prepare, .. } if prepare.header.op <= step.wal_end() => {
            let header = &prepare.header;
            let is_next = log.identity(before.head) == Some(header.parent);
            require(
                !is_next || after.head == header.op,
                Availability,
                "did not append the next entry of its view",
            )
        }
        M::Commit { commit_max } if from == step.primary_of(after.view) => require(
            after.commit_max >= commit_max,
            RepairProgress,
            "did not learn its primary's commit number",
        ),
        M::RequestStartView { .. } if step.leads(after.view) => require(
            sends(|it| matches!(it, M::StartView(_))),
            RepairProgress,
            "did not send its log as primary",
        ),
        M::RequestPrepares { from: first, .. } if first > log.floor() && log.is_synced(first) => {
            let serves = |it: &Effect| matches!(it, Effect::ServePrepares { entries, .. } if entries.iter().any(|it| it.0 == first));
            require(
                step.effects.iter().any(serves),
                RepairProgress,
                "did not serve an entry that it has",
            )
        }
        M::RequestStateTransfer { wanted, .. }
            if (wanted.max(Op(1))..=after.commit_min).contains(&step.checkpoint())
                && after.pending_snapshot.is_none() =>
        {
            require(
                sends(|it| matches!(it, M::StateTransferTarget(_))),
                RepairProgress,
                "did not offer a snapshot that it has",
            )
        }
        _ => Ok(()),
    }
}
