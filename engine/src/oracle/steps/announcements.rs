//! A machine that has entered a configuration pings those that need it, until each has entered (`docs/membership.md`).
//! The other machines' Pings, and the lagging machine's own probes, usually hide one that stops too soon.

use vsr::ReplicaSet;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GROUP_METADATA, View};
use vsr::io::Timer;
use vsr::message::Message as M;

use super::{Checked, Step, require};
use crate::oracle::invariant::Invariant::Availability;

/// The peers from which a machine has had no message in the configuration that it entered last.
#[derive(Debug, Default)]
pub(super) struct Unannounced {
    members: ReplicaSet,
    /// Those of the configuration before. The metadata group tells them which topic partitions to hand over.
    previous_members: ReplicaSet,
}

impl Unannounced {
    pub(super) fn check(&mut self, step: &Step) -> Checked {
        let (from, view) = (step.before.view, step.after.view);
        if view.base() != from.base() {
            *self = Self::on_entering(step, from, view);
        }
        if self.members.union(self.previous_members).is_empty() {
            return Ok(());
        }
        if let Some((peer, frame)) = step.peer_frame()
            && frame.view.configuration() >= view.configuration()
        {
            self.members = self.members.without(ReplicaSet::one(peer));
            self.previous_members = self.previous_members.without(ReplicaSet::one(peer));
        }
        // The next handover, too, shows that every topic partition has followed.
        let is_handover = |it: &ProtocolEvent| {
            matches!(it, ProtocolEvent::Executed { prepare, .. }
            if prepare.header.view_after().configuration() > view.configuration())
        };
        if step.replica.wish().followed >= view.base() || step.emits(is_handover) {
            self.previous_members = ReplicaSet::NONE;
        }
        let owed = self.members.union(self.previous_members);
        let is_pinged = |peer| step.sends_to(peer, |it| matches!(it, M::Ping { .. }));
        // A wiped machine says nothing until the end of its rebuild is durable.
        let is_due = step.has_expired(Timer::Ping) && !step.replica.durable().rebuilding;
        let goes_on = step.replica.timers().is_running(Timer::Ping);
        require(
            owed.iter().all(|it| goes_on && (!is_due || is_pinged(it))),
            Availability,
            "stopped pinging a machine that may not have entered the new configuration",
        )
    }

    fn on_entering(step: &Step, from: View, view: View) -> Self {
        // A machine that enters without a snapshot has none to offer.
        let snapshot = step.before.pending_snapshot;
        if snapshot.is_none_or(|it| it.1.base() != view.base()) {
            return Self::default();
        }
        let config = step.replica.config();
        let peers_in = |it: View| {
            it.members(config.replica_count)
                .without(ReplicaSet::one(config.replica))
        };
        let is_next = view.configuration() == from.configuration() + 1;
        Self {
            members: peers_in(view),
            previous_members: match is_next && config.group == GROUP_METADATA {
                true => peers_in(from),
                false => ReplicaSet::NONE,
            },
        }
    }
}
