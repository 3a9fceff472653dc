//! The test cluster's network: cutting links, and dropping, holding or delivering messages.

use super::Cluster;
use crate::ids::{GROUP_PARTITION_0, Incarnation, Process, ReplicaId, View};
use crate::protocol::io::Input;
use crate::protocol::kind::MessageKind;
use crate::protocol::message::{Frame, Message};

impl Cluster {
    /// Partitions two replicas in both directions, dropping the messages in flight between them.
    pub(crate) fn cut(&mut self, a: u8, b: u8) {
        self.cut_one_way(a, b);
        self.cut_one_way(b, a);
    }

    pub(crate) fn cut_one_way(&mut self, from: u8, to: u8) {
        self.cut.insert((from, to));
        self.links.remove(&(from, to));
    }

    /// Partitions replica `r` from all other replicas.
    pub(crate) fn isolate(&mut self, r: u8) {
        for other in (0..self.replica_count()).filter(|&other| other != r) {
            self.cut(r, other);
        }
    }

    /// Drops every future message of this kind on a link.
    pub(crate) fn block(&mut self, from: u8, to: u8, kind: MessageKind) {
        self.blocked.insert((from, to, kind));
    }

    /// Drops all future Commit, Prepare and RepairPrepare messages from `from`. It can still vote.
    pub(crate) fn block_heartbeats_and_prepares(&mut self, from: u8) {
        use MessageKind::{Commit, Prepare, RepairPrepare};
        for to in (0..self.replica_count()).filter(|&to| to != from) {
            for kind in [Commit, Prepare, RepairPrepare] {
                self.block(from, to, kind);
            }
        }
    }

    /// Holds the messages on a link until the test delivers them or heals the network.
    pub(crate) fn hold(&mut self, from: u8, to: u8) {
        self.held.insert((from, to));
    }

    /// Removes every partition, message filter and hold.
    pub(crate) fn heal(&mut self) {
        self.cut.clear();
        self.blocked.clear();
        self.held.clear();
    }

    /// Delivers the messages queued on a link, in order, and returns their number.
    pub(crate) fn deliver_all(&mut self, from: u8, to: u8) -> usize {
        let waiting = self.links.remove(&(from, to)).unwrap_or_default();
        let count = waiting.len();
        for frame in waiting {
            self.input(to, Input::Frame(frame));
        }
        count
    }

    /// Removes and returns the first queued message of this kind on a link.
    pub(crate) fn take(&mut self, from: u8, to: u8, kind: MessageKind) -> Frame {
        let queue = self.links.entry((from, to)).or_default();
        let index = queue.iter().position(|frame| frame.message.kind() == kind);
        let index = index.unwrap_or_else(|| panic!("no {kind:?} is queued from {from} to {to}"));
        queue.remove(index).unwrap()
    }

    /// Delivers the first queued message of this kind on a link.
    pub(crate) fn deliver(&mut self, from: u8, to: u8, kind: MessageKind) {
        let frame = self.take(from, to, kind);
        self.input(to, Input::Frame(frame));
    }

    /// Delivers the last message of this kind that was sent on a link, even if the link dropped it.
    pub(crate) fn deliver_last_sent(&mut self, from: u8, to: u8, kind: MessageKind) {
        let mut sent = self.sent.iter().rev();
        let last = sent.find(|it| (it.0, it.1, it.3.kind()) == (from, to, kind));
        let (_, _, view, message) = last.expect("such a message was sent").clone();
        let frame = self.frame(from, ReplicaId(to), view, message);
        self.input(to, Input::Frame(frame));
    }

    pub(crate) fn drop_in_flight(&mut self) {
        self.links.clear();
    }

    /// Delivers a fabricated message to `to`, as if `from` had sent it.
    pub(crate) fn inject(&mut self, from: u8, to: u8, view: u32, message: Message) {
        let frame = Frame {
            group: GROUP_PARTITION_0,
            from: Process::Replica(ReplicaId(from)),
            to: Process::Replica(ReplicaId(to)),
            replica_count: self.replica_count(),
            view: View(view),
            incarnation: Incarnation(1),
            message,
        };
        self.input(to, Input::Frame(frame));
    }
}
