//! A stale message changes nothing (protocol section 9), and neither does one that its receiver says it has ignored. At
//! most, the receiver asks for a newer view, tells the sender of its own configuration, or ends its backoff.

use vsr::events::protocol::{EnterCause, Ignored, ProtocolEvent};
use vsr::ids::{REPLICAS_MAX, ReplicaId};
use vsr::io::{Effect, Status, Timer};
use vsr::message::{Frame, Message as M};

use super::{Checked, Step, StepContext, require};
use crate::oracle::invariant::Invariant::{Availability, MonotonicViews};

#[inline]
pub(super) fn check(step: &Step, context: StepContext) -> Checked {
    let (acted, moved_timer) = if context.is_stale {
        (
            "acted on a stale message",
            "let a stale message change a timer",
        )
    } else if ignores_whole_message(step) {
        (
            "acted on a message that it had ignored",
            "let an ignored message change a timer",
        )
    } else {
        return Ok(());
    };
    let is_ignored = step.emits(|it| matches!(it, ProtocolEvent::MessageIgnored { .. }));
    let serves = |it: &Effect| matches!(it, Effect::ServePrepares { .. });
    let is_unchanged = step.before == step.after || has_only_unrelated_changes(step, context);
    let is_inert = is_ignored && is_unchanged && !step.effects.iter().any(serves);
    require(is_inert, MonotonicViews, acted)?;
    let mut changed = step.replica.timers().changed_since(&step.timers_before);
    // The state is as expected, so a new phase is a step-down, which restarts the timers.
    let are_timers_kept = context.is_new_phase || changed.all(|it| may_change(step, it, context));
    require(are_timers_kept, Availability, moved_timer)
}

/// Whether the step began by ignoring its input. The other reasons refuse an entry or an offer, but not the rest of
/// its message, such as a commit number.
fn ignores_whole_message(step: &Step) -> bool {
    use Ignored::*;
    matches!(
        step.effects.first(),
        Some(Effect::Note(ProtocolEvent::MessageIgnored {
            reason: OlderView { .. }
                | NewerView { .. }
                | NotFromPrimary
                | NotPrimary { .. }
                | WrongStatus { .. }
                | Foreign
                | OtherRoster { .. }
                | StaleAck { .. }
                | OtherIncarnation { .. }
                | RecoveringNotPulled
                | NotDurableYet
                | AlreadyChosen
                | StateUnasked
                | OtherPart { .. }
                | NoWitness
                | RebuildUnasked
                | OtherConfiguration { .. }
                | NotMember { .. },
            ..
        }))
    )
}

#[cold]
fn has_only_unrelated_changes(step: &Step, context: StepContext) -> bool {
    // An operator's request is carried out with whichever input comes next.
    let mut expected = step.before.clone();
    // That may end a vote, but a stale message gets no such allowance.
    let keeps_vote = context.is_stale;
    for event in step.events() {
        match *event {
            ProtocolEvent::HandoverPrepared { op, .. } => expected.head = op,
            ProtocolEvent::VoteWithdrawn { .. } if context.has_orders => {
                expected.has_voted &= keeps_vote
            }
            ProtocolEvent::ViewEntered {
                view,
                cause: EnterCause::StepDown,
                ..
            } => {
                (expected.view, expected.status) = (view, Status::ViewChange);
                expected.has_voted &= keeps_vote;
                expected.queue.clear();
            }
            _ => {}
        }
    }
    // Any entry may complete the hash chain of a committed handover. I1 and I2 check the snapshot that results.
    let snapshot = step.after.pending_snapshot;
    if matches!(step.message(), Some(M::RepairPrepare { .. }))
        && snapshot.is_some_and(|it| it.1.base() > expected.view.base())
    {
        expected.pending_snapshot = snapshot;
    }
    expected == step.after
}

/// Any message from a peer ends the backoff of a vote and a log, and any input advances an operator's request.
fn may_change(step: &Step, timer: Timer, context: StepContext) -> bool {
    match timer {
        Timer::StartViewChangeResend => {
            let cannot_send = step.replica.durable().view != step.after.view;
            let is_resent = step.sent().any(|it| matches!(it.1, M::StartViewChange));
            step.before.has_voted && (is_resent || cannot_send || !step.after.has_voted)
        }
        Timer::DoViewChangeResend => step.replica.timers().deadline(timer) == Some(step.now() + 1),
        Timer::Ping | Timer::Abdicate | Timer::PrepareResend => context.has_orders,
        _ => false,
    }
}

pub(super) fn is_stale(step: &Step, from: ReplicaId, frame: &Frame) -> bool {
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
