//! Who may send each message, and that it describes its sender truly. `prerequisites/` checks what must be on disk first.

use vsr::ids::Op;
use vsr::io::{Effect, Status};
use vsr::message::{DoViewChange, Message as M, Vote};

use super::{Checked, Step, require};
use crate::oracle::invariant::Invariant::{
    BoundedQueues, Durability, DurableAcks, MonotonicViews, OneLogPerView, SafeTruncation,
    StablePrimary, StorageConsistency,
};

#[inline]
pub(super) fn check(step: &Step) -> Checked {
    let is_to_itself =
        |it: &Effect| matches!(it, Effect::SendReplica { to, .. } if *to == step.id());
    require(
        !step.effects.iter().any(is_to_itself),
        BoundedQueues,
        "sent a message to itself",
    )?;
    // If the step went on to another view, the state that the message describes is gone.
    let mut current = step.sent().filter(|it| it.0 == step.after.view);
    current.try_for_each(|(_, message)| check_message(step, message))
}

#[inline]
fn check_message(step: &Step, message: &M) -> Checked {
    let (state, durable) = (&step.after, step.replica.durable());
    let (is_primary, is_normal) = (step.leads(state.view), state.status == Status::Normal);
    let has_log = state.log_view == state.view
        && !matches!(state.status, Status::Recovering | Status::RecoveringHead);
    let is_voter = state.status != Status::Rebuilding && step.is_member();
    match message {
        M::Prepare { .. } => require(
            is_primary && is_normal,
            OneLogPerView,
            "sent a Prepare although it is not the primary",
        ),
        M::PrepareOk { .. } => require(
            is_normal && is_voter,
            DurableAcks,
            "acked although it is not a backup in normal status",
        ),
        M::Reply(reply) => require(
            is_primary && reply.op <= state.commit_min,
            Durability,
            "replied without having executed the op as primary",
        ),
        M::StartViewChange => require(
            is_voter && (state.has_voted || step.before.has_voted),
            StablePrimary,
            "sent a vote that it had not cast",
        ),
        M::DoViewChange(vote) if state.log_view < state.view => check_vote(step, vote),
        M::DoViewChange(_) => require(
            step.before.log_view < state.view,
            OneLogPerView,
            "sent a DoViewChange for a view whose log it already had",
        ),
        M::StartView(start) | M::RebuildOffer { log: start, .. } => {
            require(
                matches!(message, M::StartView(_))
                    || is_primary && is_normal && durable.view == state.view,
                MonotonicViews,
                "offered to rebuild a peer although it is not the primary",
            )?;
            require(
                has_log && is_voter,
                OneLogPerView,
                "sent a StartView without having joined that view",
            )?;
            // An incarnation in it says that the log has every op that the receiver ever acked in this view.
            let is_whole = is_primary && start.head() >= step.before.head;
            require(
                start.answers.0 == 0 || is_whole,
                DurableAcks,
                "presented a part of its view's log as the whole",
            )
        }
        // The entries before a committed handover belong to no view's log, and `state.rs` checks that none is stored.
        M::RequestPrepares { .. } if step.learns_of_handover() => Ok(()),
        M::RequestPrepares { .. } => require(
            has_log,
            OneLogPerView,
            "requested entries before it had the log of its view",
        ),
        M::StateTransferTarget(offer) => require(
            offer.op() <= step.checkpoint(),
            StorageConsistency,
            "offered a snapshot that is not durable",
        ),
        M::CommitSynced { .. } => require(
            is_normal && durable.log_view == state.view,
            MonotonicViews,
            "reported a commit number without having joined that view",
        ),
        M::RebuildAnswer { leads, .. } | M::ClaimAnswer { leads, .. } => {
            require(
                is_voter && durable.view == state.view,
                MonotonicViews,
                "confirmed a view to a wiped peer without being a voter of it",
            )?;
            require(
                !leads || is_primary && is_normal,
                MonotonicViews,
                "offered to rebuild a peer although it is not the primary",
            )
        }
        _ => Ok(()),
    }
}

#[inline(never)]
fn check_vote(step: &Step, vote: &DoViewChange) -> Checked {
    let (state, log) = (&step.after, step.replica.log());
    let is_wiped = state.status == Status::Rebuilding;
    require(
        vote.rebuilding == is_wiped && !(is_wiped && vote.trusted),
        SafeTruncation,
        "hid a wipe in its DoViewChange",
    )?;
    let mut entries = vote.log().iter().filter(|it| it.op > log.floor());
    let is_true = entries.all(|it| {
        it.vote
            == match log.prepare(it.op) {
                Some(_) => Vote::Present,
                None if log.is_damaged(it.op) => Vote::Abstain,
                None => Vote::Nack,
            }
    });
    require(
        is_true && (vote.log_view, vote.head) == (state.log_view, state.head),
        SafeTruncation,
        "misreported its log in a DoViewChange",
    )?;
    let Some(inventory) = &vote.inventory else {
        return Ok(());
    };
    let pending = state.pending_snapshot.map_or(Op(0), |it| it.0);
    require(
        inventory.executed >= pending.max(state.commit_min),
        Durability,
        "left its newest state or snapshot out of its inventory",
    )?;
    let mut later = (inventory.executed.0 + 1..=state.head.0).map(Op);
    let is_complete = later.all(|op| log.prepare(op).is_none() || inventory.bodies.contains(&op));
    require(
        is_complete,
        Durability,
        "left an entry that it holds out of its inventory",
    )
}
