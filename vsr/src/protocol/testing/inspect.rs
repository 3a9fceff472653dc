//! Read-only queries over the test cluster's history.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::Cluster;
use crate::ids::{Checksum, Op, View};
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{Ignored, RequestDropped};
use crate::protocol::events::snapshot::SnapshotEvent;
use crate::protocol::kind::MessageKind;
use crate::protocol::message::{Message, Rejection, StartView};
use crate::protocol::status::Status;

impl Cluster {
    pub(crate) fn count_sent(&self, from: u8, kind: MessageKind) -> usize {
        let is_match =
            |(r, _, _, message): &&(u8, u8, View, Message)| *r == from && message.kind() == kind;
        self.sent.iter().filter(is_match).count()
    }

    pub(crate) fn ignore_reasons(&self, r: u8) -> Vec<Ignored> {
        let events = self.events.iter().filter(|(emitter, _)| *emitter == r);
        events
            .filter_map(|(_, note)| match note {
                ProtocolEvent::MessageIgnored { reason, .. } => Some(*reason),
                _ => None,
            })
            .collect()
    }

    pub(crate) fn request_drop_reasons(&self) -> Vec<RequestDropped> {
        let events = self.events.iter();
        events
            .filter_map(|(_, note)| match note {
                ProtocolEvent::RequestDropped { reason, .. } => Some(*reason),
                _ => None,
            })
            .collect()
    }

    /// Returns the client of each request that was queued, with its place and the reason.
    pub(crate) fn queued_requests(&self) -> Vec<(u8, u32, RequestDropped)> {
        let events = self.events.iter();
        events
            .filter_map(|(_, note)| match note {
                ProtocolEvent::RequestQueued {
                    client,
                    ahead,
                    reason,
                    ..
                } => Some((client.0, *ahead, *reason)),
                _ => None,
            })
            .collect()
    }

    pub(crate) fn rejections(&self) -> Vec<Rejection> {
        let events = self.events.iter();
        events
            .filter_map(|(_, note)| match note {
                ProtocolEvent::RequestRejected { rejection, .. } => Some(*rejection),
                _ => None,
            })
            .collect()
    }

    /// Returns the ops that a backup has acked, in the order of sending.
    pub(crate) fn acks_sent(&self, from: u8) -> Vec<u64> {
        let sent = self.sent.iter().filter(|(r, ..)| *r == from);
        sent.filter_map(|(_, _, _, message)| match message {
            Message::PrepareOk { op, .. } => Some(op.0),
            _ => None,
        })
        .collect()
    }

    pub(crate) fn start_views(&self, from: u8) -> Vec<(u8, View, Rc<StartView>)> {
        let sent = self.sent.iter().filter(|(r, ..)| *r == from);
        sent.filter_map(|(_, to, view, message)| match message {
            Message::StartView(start) => Some((*to, *view, Rc::clone(start))),
            _ => None,
        })
        .collect()
    }

    /// Returns the primary in normal status with the highest view, if any.
    pub(crate) fn primary(&self) -> Option<u8> {
        (0..self.replica_count())
            .filter(|&r| self.is_up(r))
            .filter(|&r| self.replica(r).status() == Status::Normal && self.replica(r).is_primary())
            .max_by_key(|&r| self.replica(r).view())
    }

    /// Returns the header checksum of every op that any replica has executed.
    pub(crate) fn executed(&self) -> BTreeMap<Op, Checksum> {
        let notes = self.events.iter();
        let executed = notes.filter_map(|(_, note)| match note {
            ProtocolEvent::Executed { prepare, .. } => {
                Some((prepare.header.op, prepare.header.checksum))
            }
            _ => None,
        });
        executed.collect()
    }

    /// Returns the checksum of every body that is in a WAL, or in the log of a running replica.
    pub(crate) fn copies(&self) -> Vec<Checksum> {
        let mut copies = Vec::new();
        for r in 0..self.replica_count() {
            copies.extend(self.wal_prepares(r));
            if self.is_up(r) {
                let log = self.replica(r).log();
                copies.extend((1..=log.head().0).filter_map(|op| log.prepare(Op(op)).cloned()));
            }
        }
        copies.iter().map(|it| it.header.checksum).collect()
    }

    /// Asserts that all replicas executed the same entries in order, and reached the same states.
    pub(crate) fn assert_replicas_agree(&self) {
        let mut executed: BTreeMap<Op, (Checksum, Checksum)> = BTreeMap::new();
        for (r, note) in &self.events {
            let ProtocolEvent::Executed {
                prepare, digest, ..
            } = note
            else {
                continue;
            };
            let (op, ours) = (prepare.header.op, (prepare.header.checksum, *digest));
            let theirs = *executed.entry(op).or_insert(ours);
            assert_eq!(ours, theirs, "op {op} at {r}");
        }
        for r in (0..self.replica_count()).filter(|&r| self.is_up(r)) {
            assert!(self.applied(r).is_sorted(), "{:?}", self.applied(r));
        }
    }

    /// Returns the number of ticks since the cluster was created.
    pub(crate) fn ticks(&self) -> u64 {
        self.ticks
    }

    /// Clears the recorded events and replica-to-replica messages.
    pub(crate) fn clear_history(&mut self) {
        self.events.clear();
        self.sent.clear();
    }

    /// Returns a replica's checkpoint and state transfer events, in order.
    pub(crate) fn state_events(&self, r: u8) -> Vec<SnapshotEvent> {
        let events = self.events.iter().filter(|(emitter, _)| *emitter == r);
        events
            .filter_map(|(_, note)| match note {
                ProtocolEvent::State(note) => Some(*note),
                _ => None,
            })
            .collect()
    }

    /// Returns the op of each snapshot that a replica installed through state transfer.
    pub(crate) fn finished_transfers(&self, r: u8) -> Vec<u64> {
        let notes = self.state_events(r).into_iter();
        notes
            .filter_map(|note| match note {
                SnapshotEvent::TransferFinished { op, .. } => Some(op.0),
                _ => None,
            })
            .collect()
    }
}
