//! Tracks the copies of log entries that injected faults destroyed in a group that acks from
//! memory. The simulator compares memories and disks before and after each fault, so the protocol
//! under test cannot influence which losses I4 permits.
//!
//! A copy is a body in a log or a WAL slot, or a state machine or intact snapshot that includes the
//! op. One that survived the faults is disregarded if it was then overwritten in a view that had
//! already been replaced.

use vsr::ReplicaSet;
use vsr::collections::VecMap;
use vsr::ids::{Checksum, Op, ReplicaId};

use super::canonical_log::CanonicalLog;
use super::configurations::ReplicationQuorums;

#[derive(Debug, Default)]
struct Destroyed {
    /// The replicas that have lost a copy to a fault.
    on: ReplicaSet,
    /// The replicas that still have one.
    left: ReplicaSet,
}

#[derive(Debug)]
pub(super) struct DestroyedCopies {
    pub(super) replication: ReplicationQuorums,
    entries: VecMap<(Op, Checksum), Destroyed>,
}

impl DestroyedCopies {
    pub(super) fn new(replication: u8) -> Self {
        let entries = VecMap::new();
        Self {
            replication: ReplicationQuorums::new(replication),
            entries,
        }
    }

    pub(super) fn record(&mut self, replica: ReplicaId, entry: (Op, Checksum), left: ReplicaSet) {
        let destroyed = self.entries.entry(entry).or_default();
        destroyed.on = destroyed.on.with(replica);
        destroyed.left = left;
    }

    /// Records that a replica has the entry. A delayed message can restore a destroyed one.
    pub(super) fn on_copy(&mut self, replica: ReplicaId, op: Op, checksum: Checksum) {
        if let Some(destroyed) = self.entries.get_mut(&(op, checksum)) {
            destroyed.left.insert(replica);
        }
    }

    /// Records that a replica has written an entry of a view that a later one had already replaced. It cannot know that
    /// the copy which it overwrites was restored and committed since.
    pub(super) fn on_obsolete_write(&mut self, replica: ReplicaId, op: Op, checksum: Checksum) {
        for (&(at, other), destroyed) in self.entries.iter_mut() {
            if at == op && other != checksum {
                destroyed.left = destroyed.left.without(ReplicaSet::one(replica));
            }
        }
    }

    /// Whether faults destroyed every copy of the entry. There must have been a quorum of them: losing an entry
    /// that was committed with fewer is the protocol's fault.
    pub(super) fn is_gone(&self, op: Op, checksum: Checksum) -> bool {
        let destroyed = self.entries.get(&(op, checksum));
        destroyed.is_some_and(|it| it.left.is_empty() && it.on.len() >= self.replication.at(op))
    }

    /// Whether a log may lack the committed entry at `op`, because that entry or an earlier one is gone. At an op
    /// that no replica has executed, any entry may be the committed one.
    pub(super) fn permits_loss_from(&self, op: Op, executed: &CanonicalLog) -> bool {
        self.entries.keys().any(|&(at, checksum)| {
            let is_committed = executed.checksum(at).is_none_or(|it| it == checksum);
            at <= op && is_committed && self.is_gone(at, checksum)
        })
    }

    /// Forgets the entries outside `first..=last`.
    pub(super) fn retain(&mut self, first: Op, last: Op) {
        self.entries.retain(|&(op, _), _| first <= op && op <= last);
    }
}
