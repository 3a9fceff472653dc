//! What a replica owes the sender of a current message. Retries and other peers usually hide a missing response.

use vsr::ids::{Op, ReplicaId};
use vsr::io::{Effect, Status};
use vsr::message::{Frame, Message as M};

use super::{Checked, Step, StepContext, require};
use crate::oracle::invariant::Invariant::{Availability, RepairProgress};

#[inline]
pub(super) fn check(step: &Step, context: StepContext) -> Checked {
    let Some((from, frame)) = step.peer_frame().filter(|_| !context.is_stale) else {
        return Ok(());
    };
    let (before, after, log) = (&step.before, &step.after, step.replica.log());
    let sends = |is_wanted: fn(&M) -> bool| step.sends_to(from, is_wanted);
    match frame.message {
        M::StartViewChange | M::DoViewChange(_)
            if matches!(before.status, Status::Normal | Status::ViewChange) =>
        {
            require(
                after.view >= frame.view,
                Availability,
                "did not follow a peer into a newer view",
            )?;
            let is_vote = matches!(frame.message, M::StartViewChange) && after.view == frame.view;
            require(
                !is_vote || step.replica.leave_votes(step.now()).contains(from),
                Availability,
                "did not count a peer's vote",
            )
        }
        M::StartView(_) if before.status == Status::Normal && !step.leads(frame.view) => require(
            after.view == frame.view,
            Availability,
            "did not adopt the log of a newer view",
        ),
        _ if !context.is_steady => Ok(()),
        M::RequestStartView { recovering, anyone } => {
            check_probe(step, (from, frame), recovering, anyone)
        }
        M::RequestRebuild | M::ClaimIncarnation { .. } => {
            let index = usize::from(from.0);
            require(
                after.min_incarnations[index] >= frame.incarnation,
                RepairProgress,
                "did not record the incarnation of a wiped peer",
            )?;
            let is_durable = step.replica.durable().lives[index] >= frame.incarnation;
            let is_answer = |it: &M| {
                matches!(
                    it,
                    M::RebuildAnswer { .. } | M::ClaimAnswer { .. } | M::RebuildOffer { .. }
                )
            };
            require(
                !is_durable || sends(is_answer),
                RepairProgress,
                "did not respond to a wiped peer",
            )
        }
        _ if frame.view != after.view => Ok(()),
        M::PrepareOk { op, checksum }
            if op > after.commit_max
                && log.identity(op) == Some(checksum)
                && step.leads(after.view) =>
        {
            require(
                step.replica
                    .acks()
                    .any(|it| it.0 == op && it.1.contains(from)),
                Availability,
                "did not count a backup's ack",
            )
        }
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
        M::RequestPrepares { from: first, .. } if first > log.floor() && log.is_synced(first) => {
            let serves = |it: &Effect| match it {
                Effect::ServePrepares { entries, .. } => entries.iter().any(|it| it.0 == first),
                _ => false,
            };
            require(
                step.effects.iter().any(serves),
                RepairProgress,
                "did not serve an entry that it has",
            )
        }
        // Even an empty response tells the requester to ask another peer, or for a snapshot.
        M::RequestPrepares { .. } => require(
            step.effects
                .iter()
                .any(|it| matches!(it, Effect::ServePrepares { to, .. } if *to == from)),
            RepairProgress,
            "did not respond to a request for entries",
        ),
        M::RequestStateChunk { count: 1.., .. } if has_snapshot(step, Op(0)) => require(
            sends(|it| matches!(it, M::StateChunk { .. } | M::StateTransferTarget(_))),
            RepairProgress,
            "sent neither the requested chunks nor the offer of another snapshot",
        ),
        M::RequestStateTransfer { wanted, .. } if has_snapshot(step, wanted) => require(
            sends(|it| matches!(it, M::StateTransferTarget(_))),
            RepairProgress,
            "did not offer a snapshot that it has",
        ),
        _ => Ok(()),
    }
}

fn has_snapshot(step: &Step, wanted: Op) -> bool {
    let state = &step.after;
    (wanted.max(Op(1))..=state.commit_min).contains(&step.checkpoint())
        && state.pending_snapshot.is_none()
}

/// A probe from this view or an older one gets the view's log, unless it shows that the primary has restarted.
fn check_probe(
    step: &Step,
    (from, frame): (ReplicaId, &Frame),
    recovering: bool,
    anyone: bool,
) -> Checked {
    let (state, log) = (&step.after, step.replica.log());
    if !(state.view.base()..=state.view).contains(&frame.view) {
        return Ok(());
    }
    if recovering && step.message_from_primary().is_some() {
        return require(
            state.has_voted || step.replica.durable().rebuilding,
            Availability,
            "did not vote against a primary that had restarted",
        );
    }
    let sends_log = step.sends_to(from, |it| matches!(it, M::StartView(_)));
    if step.leads(state.view) {
        return require(sends_log, RepairProgress, "did not send its log as primary");
    }
    require(
        sends_log || !anyone || log.identity(state.head).is_none(),
        RepairProgress,
        "did not relay its view's log",
    )
}
