//! The facts of a run, as named structs without text.
//!
//! `survey` lists a whole run's requests, faults and harms. An [`Index`] has the details around one subject.

pub(crate) mod attempts;
pub(crate) mod entries;
pub(crate) mod faults;
pub(crate) mod harms;
pub(crate) mod hindrances;
pub(crate) mod hit_context;
pub(crate) mod hits;
pub(crate) mod quorum;
pub(crate) mod requests;
pub(crate) mod survey;
pub(crate) mod timeouts;
pub(crate) mod views;
pub(crate) mod waits;

use std::ops::Range;

use vsr::collections::VecMap;
use vsr::events::protocol::{Ignored, ProtocolEvent};
use vsr::ids::{ClientId, GroupId, Op, ReplicaId, Tick};
use vsr::kind::MessageKind;

use crate::run::Simulation;
use crate::scenario::Verb;
use crate::sim::faults::spans::Target;
use crate::trace::facts::Scope;
use crate::trace::timeouts::{TimeoutKind, Timeouts};
use crate::trace::{Actor, Event, EventKind, PacketOutcome};
use entries::OpFacts;

/// Events that come within this many ticks share a step or a line.
pub(crate) const MOMENT_TICKS: u64 = 15;

/// A longer part of a wait needs more of an explanation than that work takes time.
pub(crate) const LONG_TICKS: u64 = 100;

/// Every fact of one group, of one client's wait in it, and of some of its ops.
pub(crate) struct Index {
    pub(crate) group: GroupId,
    pub(crate) client: Option<ClientId>,
    /// The ticks in which the client's events are kept.
    pub(crate) wait: Range<Tick>,
    /// Which other events of the group to keep.
    pub(crate) also_keeps: fn(&EventKind) -> bool,
    /// In order.
    pub(crate) events: Vec<Event>,
    /// When a backup lost or ignored a primary's Prepare, or its ack was lost.
    pub(crate) failed_prepares: Vec<FailedPrepare>,
    /// When a filter dropped a message that a request needs, and on which link.
    pub(crate) filtered: Vec<(Tick, Target)>,
    pub(crate) timeouts: Timeouts,
    /// The first op that was resent after each backoff, by the event that ended it.
    pub(crate) resent: VecMap<u64, Op>,
    pub(crate) ops: Vec<OpFacts>,
}

impl Index {
    pub(crate) fn new(group: GroupId, client: Option<ClientId>) -> Self {
        Self {
            group,
            client,
            wait: Tick(0)..Tick(u64::MAX),
            also_keeps: |_| false,
            events: Vec::new(),
            failed_prepares: Vec::new(),
            filtered: Vec::new(),
            timeouts: Timeouts::default(),
            resent: VecMap::default(),
            ops: Vec::new(),
        }
    }

    /// Records the facts of an op from now on.
    pub(crate) fn watch(&mut self, op: Op) {
        if self.ops.iter().all(|it| it.op != op) {
            self.ops.push(OpFacts::new(self.group, op));
        }
    }

    /// Returns whether the event is about a watched op.
    pub(crate) fn observe(&mut self, sim: &Simulation, event: &Event) -> bool {
        if !event.concerns(self.group) {
            return false;
        }
        if let EventKind::Noted { .. } = event.kind {
            self.timeouts.observe(event);
        }
        if let EventKind::Sent { ref frame, .. } = event.kind
            && frame.message.kind() == MessageKind::Prepare
            && let Some(backoff) = (self.timeouts.expired.iter().rev())
                .take_while(|it| it.due == event.tick)
                .find(|it| (it.owner, it.kind) == (frame.from, TimeoutKind::Prepare))
            && let Some((number, op)) = backoff.event.zip(frame.message.op())
            && self.resent.get(&number).is_none()
        {
            self.resent.insert(number, op);
        }
        if self.is_kept(event) || (self.also_keeps)(&event.kind) {
            self.events.push(event.clone());
        }
        if let Some((primary, backup)) =
            failed_prepare(&event.kind).filter(|_| self.client.is_some())
        {
            self.failed_prepares.push(FailedPrepare {
                tick: event.tick,
                primary,
                backup,
            });
        }
        if let EventKind::Ended {
            from,
            to,
            kind,
            fate: PacketOutcome::Filtered,
            ..
        } = event.kind
            && hindrances::REQUEST_PATH.contains(&kind)
        {
            self.filtered.push((event.tick, (from, to)));
        }
        let mut is_about_op = false;
        for op in &mut self.ops {
            is_about_op |= op.observe(sim, event);
        }
        is_about_op
    }

    fn is_kept(&self, event: &Event) -> bool {
        use ProtocolEvent::{ConfigurationEntered, SessionEvicted, State, VoteWithdrawn};
        use vsr::events::protocol::SnapshotEvent::TransferAbandoned;
        match event.kind {
            EventKind::Acted(ref act) => matches!(act.action.verb, Verb::Respawn(_)),
            EventKind::Skipped(ref it) => matches!(it.act.by, Actor::Person | Actor::Story),
            EventKind::Crashed { .. } | EventKind::Stopped { .. } => true,
            EventKind::Noted {
                note:
                    VoteWithdrawn { .. } | ConfigurationEntered { .. } | State(TransferAbandoned { .. }),
                ..
            } => true,
            // A client learns of an eviction only with its next request.
            EventKind::Noted {
                note: SessionEvicted { client, .. },
                ..
            } => Some(client) == self.client,
            _ if Scope::of(&event.kind) == Some(Scope::Group) => true,
            _ => {
                let is_waiting = self.wait.start <= event.tick && event.tick <= self.wait.end;
                let is_unrouted = || {
                    event
                        .decision()
                        .is_some_and(|it| attempts::is_unrouted_request(it.1))
                };
                is_waiting
                    && self.client.is_some()
                    && (attempts::client_of(event) == self.client || is_unrouted())
            }
        }
    }

    /// The events of these ticks, the last included.
    pub(crate) fn between(&self, ticks: &Range<Tick>) -> &[Event] {
        let first = self.events.partition_point(|it| it.tick < ticks.start);
        &self.events[first
            ..self
                .events
                .partition_point(|it| it.tick <= ticks.end)
                .max(first)]
    }
}

pub(crate) struct FailedPrepare {
    pub(crate) tick: Tick,
    pub(crate) primary: ReplicaId,
    pub(crate) backup: ReplicaId,
}

/// Its primary and its backup.
fn failed_prepare(kind: &EventKind) -> Option<(ReplicaId, ReplicaId)> {
    use MessageKind::{Prepare, PrepareOk};
    match *kind {
        EventKind::Ended {
            fate: PacketOutcome::Delivered,
            ..
        } => None,
        EventKind::Ended {
            kind: Prepare,
            from: primary,
            to: backup,
            ..
        }
        | EventKind::Ended {
            kind: PrepareOk,
            from: backup,
            to: primary,
            ..
        } => primary.replica().zip(backup.replica()),
        EventKind::Noted {
            replica,
            note:
                ProtocolEvent::MessageIgnored {
                    kind: Prepare,
                    from: Some(primary),
                    reason,
                },
            ..
        } => (!matches!(reason, Ignored::Duplicate { .. })).then_some((primary, replica)),
        _ => None,
    }
}
