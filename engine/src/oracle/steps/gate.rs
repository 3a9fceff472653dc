//! A stale message changes nothing (protocol section 9). At most, its receiver asks for a newer view, or tells the sender
//! of its own configuration.

use super::{Checked, require};
use crate::ids::{REPLICAS_MAX, ReplicaId};
use crate::oracle::invariant::Invariant::MonotonicViews;
use crate::vsr::events::protocol::{EnterCause, ProtocolEvent};
use crate::vsr::io::{Effect, Status};
use crate::vsr::message::{Frame, Message as M};
use crate::vsr::step::ReplicaStep;

#[inline]
pub(super) fn check(step: &ReplicaStep) -> Checked {
    if !step
        .peer_frame()
        .is_some_and(|(from, it)| is_stale(step, from, it))
    {
        return Ok(());
    }
    let is_ignored = step
        .events()
        .any(|it| matches!(it, ProtocolEvent::MessageIgnored { .. }));
    // An operator's request is carried out with whichever input comes next.
    let mut expected = step.before.clone();
    for event in step.events() {
        match *event {
            ProtocolEvent::HandoverPrepared { op, .. } => expected.head = op,
            ProtocolEvent::ViewEntered {
                view,
                cause: EnterCause::StepDown,
                ..
            } => {
                (expected.view, expected.status) = (view, Status::ViewChange);
                expected.queue.clear();
            }
            _ => {}
        }
    }
    // Any entry may complete the hash chain of a committed handover. I1 and I2 check the snapshot that results.
    if let Some(M::RepairPrepare { .. }) = step.frame.as_ref().map(|it| &it.message) {
        let snapshot = step.after.pending_snapshot;
        let is_of_handover = snapshot.is_some_and(|it| it.1.base() > expected.view.base());
        expected.pending_snapshot = if is_of_handover {
            snapshot
        } else {
            expected.pending_snapshot
        };
    }
    let is_unchanged = expected == step.after;
    let serves = |it: &Effect| matches!(it, Effect::ServePrepares { .. });
    let is_inert = is_ignored && is_unchanged && !step.effects.iter().any(serves);
    require(is_inert, MonotonicViews, "acted on a stale message")
}

pub(super) fn is_stale(step: &ReplicaStep, from: ReplicaId, frame: &Frame) -> bool {
    let (ours, view) = (&step.before, frame.view);
    let is_wiped = ours.status == Status::Rebuilding;
    let members = ours.view.members(REPLICAS_MAX);
    let is_other_configuration = !is_wiped && view.configuration() != ours.view.configuration();
    let is_outside = is_other_configuration
        || !(is_wiped || members.contains(from) && members.contains(step.id()));
    let is_other_history = step.is_replicated() && view != ours.view;
    let is_before_wipe = || frame.incarnation < ours.min_incarnations[usize::from(from.0)];
    match &frame.message {
        _ if frame.replica_count != step.replica.config().replica_count => true,
        M::Prepare { .. } | M::PrepareOk { .. } | M::Commit { .. } => {
            is_outside || view != ours.view
        }
        M::StartViewChange if view == ours.view => is_outside || is_before_wipe(),
        M::StartViewChange | M::DoViewChange(_) => is_outside || view < ours.view,
        M::StartView(_) => is_outside || view < ours.view || is_wiped,
        M::RepairPrepare { .. } | M::RepairDone { .. } => is_outside || is_other_history,
        // A machine that has lost its snapshot serves the entries from which an earlier configuration can compute one.
        M::RequestPrepares { .. } if is_other_configuration && view < ours.view => {
            ours.commit_min >= step.checkpoint()
        }
        M::RequestPrepares { .. } => is_other_configuration || is_other_history,
        // Snapshots are how a machine gets into a configuration, and that of a handover belongs to all of its histories.
        M::StateTransferTarget(offer) if offer.header.hands_over_to().is_some() => false,
        M::RequestStateTransfer { .. } | M::RequestStateChunk { .. } => {
            !is_other_configuration && is_other_history && members.contains(step.id())
        }
        M::StateTransferTarget(_) => {
            !is_other_configuration && (is_other_history || view > ours.view)
        }
        M::RequestRebuild => is_before_wipe(),
        M::RebuildAnswer { answers, .. } | M::ClaimAnswer { answers, .. } => {
            !is_wiped || *answers != ours.incarnation
        }
        M::RebuildOffer { log, .. } => !is_wiped || log.answers != ours.incarnation,
        _ => false,
    }
}
