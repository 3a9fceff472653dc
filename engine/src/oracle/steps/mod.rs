//! Checks each step of a replica against the promises of `docs/protocol.md`. A wrong step is common long before the faults
//! line up that turn it into a lost write, so this is where a fuzzer finds most bugs.
//!
//! The checks read the input, the effects and the replica's memory, and call none of its guards. Like those in
//! `prerequisites/`, they need quorums that intersect and faults within the fault atlas, and most need every rule enabled.
//!
//! The promises:
//!
//! - A stale message changes nothing.
//! - The queue holds one request per client, and they are prepared in order.
//! - A rebuild's log and responses were sent after the wipe, and its incarnation voids the earlier votes.
//! - A fetched snapshot is not from a newer view. In a `replicated` group, it was offered in the replica's view. This
//!   is checked even with a rule disabled.
//! - A write replaces neither the checkpoint's snapshot, nor a WAL slot that belongs to another op.
//! - The log grows by children of its head, from the primary. Only a new view's log lowers its head or commit number.
//! - An acked entry and those before it are stored, and the next checkpoint is not overdue. The primary counts only
//!   acks of that entry.
//! - A vote describes the log truly. An inventory covers every body, and any pending snapshot.
//! - A new view's log comes from a quorum of valid votes. Its primary holds every entry before it serves, and prepares
//!   no request twice.
//! - A message's sender has the role and status that it implies, and is not its receiver.
//! - A replica appends the next entry, follows a newer view, and serves the log, entry or snapshot that it has.
//! - A spare executes nothing in a `replicated` group.

mod gate;
mod handover;
mod messages;
mod queue;
mod rebuild;
mod responses;
mod state;
#[cfg(test)]
mod tests;
mod transfer;

use super::configurations::Sizes;
use super::explain::causes::Causes;
use super::invariant::Invariant;
use crate::ids::{Op, Process, REPLICAS_MAX, ReplicaId, View};
use crate::vsr::events::protocol::ProtocolEvent;
use crate::vsr::io::{Durability, Effect, Status};
use crate::vsr::message::{Frame, Message};
use crate::vsr::step::ReplicaStep;

/// A broken promise: its invariant, and what the replica did.
type Checked = Result<(), (Invariant, &'static str)>;

fn require(holds: bool, invariant: Invariant, otherwise: &'static str) -> Checked {
    if holds {
        Ok(())
    } else {
        Err((invariant, otherwise))
    }
}

#[derive(Debug, Default)]
pub(super) struct Steps {
    pub(super) rebuilds: [rebuild::SinceWipe; REPLICAS_MAX as usize],
    grants: handover::Grants,
    offers: [transfer::Offers; REPLICAS_MAX as usize],
}

impl Steps {
    /// Returns the invariant that a step violates, and what the replica did.
    #[inline]
    pub(super) fn judge(
        &mut self,
        step: &ReplicaStep,
        sizes: Sizes,
        causes: &Causes,
    ) -> Option<(Invariant, String)> {
        // A failed assertion ends a step halfway, and is reported as I0.
        let is_misconfigured = step.replica.config().replica_count != sizes.machines;
        if !causes.are_assumptions_met() || step.replica.is_halted() || is_misconfigured {
            return None;
        }
        let (invariant, what) = self.check(step, sizes, causes.is_empty()).err()?;
        let input = step.peer_frame().map_or(String::new(), |(from, it)| {
            let (kind, view) = (it.message.own_type().name(), it.view);
            format!(", on R{from}'s {kind} of view {view}")
        });
        Some((
            invariant,
            format!("{what} (in view {}{input})", step.before.view),
        ))
    }

    #[inline]
    fn check(&mut self, step: &ReplicaStep, sizes: Sizes, has_every_rule: bool) -> Checked {
        handover::check_offer(step)?;
        self.grants.check(step)?;
        let index = usize::from(step.id().0);
        self.offers[index].check(step)?;
        if !has_every_rule {
            return Ok(());
        }
        gate::check(step)?;
        queue::check(step)?;
        self.rebuilds[index].check(step, sizes)?;
        step.effects
            .iter()
            .try_for_each(|it| transfer::check_write(step, it))?;
        state::check(step, sizes)?;
        messages::check(step)?;
        responses::check(step)
    }
}

impl ReplicaStep<'_> {
    fn id(&self) -> ReplicaId {
        self.replica.config().replica
    }

    fn primary_of(&self, view: View) -> ReplicaId {
        view.primary(self.replica.config().replica_count)
    }

    fn leads(&self, view: View) -> bool {
        self.primary_of(view) == self.id()
    }

    fn is_member(&self) -> bool {
        self.after.view.members(REPLICAS_MAX).contains(self.id())
    }

    fn is_replicated(&self) -> bool {
        self.replica.durable().durability == Durability::Replicated
    }

    fn checkpoint(&self) -> Op {
        self.replica.durable().checkpoint.op()
    }

    /// The last op that has a WAL slot.
    fn wal_end(&self) -> Op {
        Op(self.checkpoint().0 + u64::from(self.replica.knobs().journal_slots))
    }

    /// Whether the replica is a member in normal status, in a view that is durable and that this step did not change.
    fn is_steady(&self) -> bool {
        let is_normal = (self.before.status, self.after.status) == (Status::Normal, Status::Normal);
        let durable = self.replica.durable();
        is_normal
            && self.is_member()
            && [self.before.view, durable.log_view] == [self.after.view; 2]
            && durable.incarnation == self.after.incarnation
    }

    /// The input and its sender, if it is a message from a replica.
    fn peer_frame(&self) -> Option<(ReplicaId, &Frame)> {
        let frame = self.frame.as_ref()?;
        match frame.from {
            Process::Replica(from) => Some((from, frame)),
            Process::Client(_) => None,
        }
    }

    /// Whether the input names a committed handover whose snapshot is lost.
    fn learns_of_handover(&self) -> bool {
        let message = self.frame.as_ref().map(|it| &it.message);
        matches!(
            message,
            Some(Message::Pong {
                handover: Some(_),
                ..
            })
        )
    }

    fn events(&self) -> impl Iterator<Item = &ProtocolEvent> {
        self.effects.iter().filter_map(|it| match it {
            Effect::Note(event) => Some(event),
            _ => None,
        })
    }

    /// The messages that were sent, each with its view.
    fn sent(&self) -> impl Iterator<Item = (View, &Message)> {
        self.effects.iter().filter_map(|it| match it {
            Effect::SendReplica { view, message, .. }
            | Effect::SendClient { view, message, .. } => Some((*view, message)),
            _ => None,
        })
    }
}
