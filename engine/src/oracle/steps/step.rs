//! What the checks read from a step. It is derived here from the replica's memory, and not by the protocol's own code.

use std::ops::Deref;

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Op, Process, REPLICAS_MAX, ReplicaId, View};
use vsr::io::{Durability, Effect, Status};
use vsr::message::{Frame, Message};
use vsr::step::{InputKind, ReplicaStep};
use vsr::timeout::Timer;

pub(super) struct Step<'a>(pub(super) &'a ReplicaStep<'a>);

impl<'a> Deref for Step<'a> {
    type Target = ReplicaStep<'a>;

    fn deref(&self) -> &Self::Target {
        self.0
    }
}

impl Step<'_> {
    pub(super) fn id(&self) -> ReplicaId {
        self.replica.config().replica
    }

    pub(super) fn primary_of(&self, view: View) -> ReplicaId {
        view.primary(self.replica.config().replica_count)
    }

    pub(super) fn leads(&self, view: View) -> bool {
        self.primary_of(view) == self.id()
    }

    pub(super) fn is_member(&self) -> bool {
        self.after.view.members(REPLICAS_MAX).contains(self.id())
    }

    pub(super) fn is_replicated(&self) -> bool {
        self.replica.durable().durability == Durability::Replicated
    }

    pub(super) fn checkpoint(&self) -> Op {
        self.replica.durable().checkpoint.op()
    }

    /// The last op that has a WAL slot.
    pub(super) fn wal_end(&self) -> Op {
        Op(self.checkpoint().0 + u64::from(self.replica.knobs().journal_slots))
    }

    /// The last op that may be acked before the next checkpoint is durable.
    pub(super) fn last_op_to_ack(&self) -> Op {
        let knobs = self.replica.knobs();
        let next = (self.checkpoint().0 + 1).next_multiple_of(knobs.checkpoint_interval());
        Op(next + u64::from(knobs.pipeline_max))
    }

    /// Whether an entry is as durable as the group's acks promise.
    pub(super) fn is_stored(&self, op: Op) -> bool {
        let log = self.replica.log();
        log.is_synced(op) || self.is_replicated() && log.prepare(op).is_some()
    }

    pub(super) fn now(&self) -> u64 {
        self.replica.timers().now()
    }

    pub(super) fn has_expired(&self, timer: Timer) -> bool {
        let deadline = self.timers_before.deadline(timer);
        self.input == InputKind::Tick && deadline.is_some_and(|it| it <= self.now())
    }

    /// Only a primary in normal status takes that request.
    pub(super) fn gets_step_down_request(&self) -> bool {
        self.input == InputKind::StepDown
            && self.before.status == Status::Normal
            && self.leads(self.before.view)
    }

    /// Whether the replica is a member in normal status, in a view that is durable and that this step did not change.
    pub(super) fn is_steady(&self) -> bool {
        let is_normal = (self.before.status, self.after.status) == (Status::Normal, Status::Normal);
        let durable = self.replica.durable();
        is_normal
            && self.is_member()
            && [self.before.view, durable.log_view] == [self.after.view; 2]
            && durable.incarnation == self.after.incarnation
    }

    pub(super) fn message(&self) -> Option<&Message> {
        self.frame.as_ref().map(|it| &it.message)
    }

    /// The input, if the primary of the replica's view sent it in that view.
    pub(super) fn message_from_primary(&self) -> Option<&Message> {
        let ((from, frame), view) = (self.peer_frame()?, self.before.view);
        let is_valid =
            frame.view == view && frame.replica_count == self.replica.config().replica_count;
        (is_valid && from == self.primary_of(view)).then_some(&frame.message)
    }

    /// The input and its sender, if it is a message from a replica.
    pub(super) fn peer_frame(&self) -> Option<(ReplicaId, &Frame)> {
        let frame = self.frame.as_ref()?;
        match frame.from {
            Process::Replica(from) => Some((from, frame)),
            Process::Client(_) => None,
        }
    }

    /// Whether the input names a committed handover whose snapshot is lost.
    pub(super) fn learns_of_handover(&self) -> bool {
        matches!(
            self.message(),
            Some(Message::Pong {
                handover: Some(_),
                ..
            })
        )
    }

    pub(super) fn events(&self) -> impl Iterator<Item = &ProtocolEvent> {
        self.effects.iter().filter_map(|it| match it {
            Effect::Note(event) => Some(event),
            _ => None,
        })
    }

    pub(super) fn emits(&self, is_wanted: impl Fn(&ProtocolEvent) -> bool) -> bool {
        self.events().any(is_wanted)
    }

    pub(super) fn sends_to(&self, peer: ReplicaId, is_wanted: impl Fn(&Message) -> bool) -> bool {
        self.effects.iter().any(
            |it| matches!(it, Effect::SendReplica { to, message, .. } if *to == peer && is_wanted(message)),
        )
    }

    /// The messages that were sent, each with its view.
    pub(super) fn sent(&self) -> impl Iterator<Item = (View, &Message)> {
        self.effects.iter().filter_map(|it| match it {
            Effect::SendReplica { view, message, .. }
            | Effect::SendClient { view, message, .. } => Some((*view, message)),
            _ => None,
        })
    }
}
