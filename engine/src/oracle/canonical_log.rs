//! The canonical log of a group: the entry that was first executed at each op. The agreement, hash
//! chain, exactly-once and equal-state checkers compare against it. When two replicas differ, it
//! does not decide which is right.

use std::collections::VecDeque;

use vsr::ReplicaSet;
use vsr::digest::mix;
use vsr::ids::{Checksum, GroupId, Op, ReplicaId};
use vsr::message::Header;

/// No memory is reserved for a jump in op numbers above this limit, which exceeds any WAL's size.
const GAP_MAX: u64 = 1 << 17;

/// The entry executed at one op, and the resulting state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Record {
    pub(super) checksum: Checksum,
    /// Digest of the state after executing the entry.
    pub(super) digest: Checksum,
    /// The timestamp that the primary assigned from its own clock.
    pub(super) timestamp_micros: u64,
    /// The replicas that executed this entry with this result. Empty if the op was skipped.
    pub(super) executed_by: ReplicaSet,
}

/// The executed entries from `base` on. Earlier entries are compacted into one checksum.
#[derive(Debug)]
pub(super) struct CanonicalLog {
    root: Checksum,
    base: Op,
    records: VecDeque<Record>,
    compacted_checksum: Checksum,
    confirmed_count: u64,
}

impl CanonicalLog {
    pub(super) fn new(group: GroupId) -> Self {
        Self {
            root: Header::root(group).checksum,
            base: Op(1),
            records: VecDeque::new(),
            compacted_checksum: Checksum(0),
            confirmed_count: 0,
        }
    }

    fn index_of(&self, op: Op) -> Option<usize> {
        usize::try_from(op.0.checked_sub(self.base.0)?).ok()
    }

    /// Returns the record of `op`, unless the op was never executed or has been compacted.
    pub(super) fn get(&self, op: Op) -> Option<&Record> {
        self.records
            .get(self.index_of(op)?)
            .filter(|record| !record.executed_by.is_empty())
    }

    /// Returns the checksum of the entry at `op`. Op 0 is the root entry.
    pub(super) fn checksum(&self, op: Op) -> Option<Checksum> {
        if op == Op(0) {
            return Some(self.root);
        }
        self.get(op).map(|record| record.checksum)
    }

    pub(super) fn is_compacted(&self, op: Op) -> bool {
        op < self.base
    }

    /// Returns the lowest op kept and the highest op executed.
    pub(super) fn range(&self) -> (Op, Op) {
        (self.base, Op(self.base.0 + self.records.len() as u64 - 1))
    }

    /// Records the first execution of an op.
    pub(super) fn append(&mut self, header: &Header, digest: Checksum, replica: ReplicaId) {
        let (_, last) = self.range();
        if self.is_compacted(header.op) || header.op.0 > last.0 + GAP_MAX {
            return;
        }
        while self.range().1 < header.op {
            self.records.push_back(Record::default());
        }
        if let Some(index) = self.index_of(header.op) {
            self.records[index] = Record {
                checksum: header.checksum,
                digest,
                timestamp_micros: header.timestamp_micros,
                executed_by: ReplicaSet::one(replica),
            };
        }
    }

    /// Records that another replica executed `op` with the same result.
    pub(super) fn confirm(&mut self, op: Op, replica: ReplicaId) {
        let Some(record) = self
            .index_of(op)
            .and_then(|index| self.records.get_mut(index))
        else {
            return;
        };
        if record.executed_by.len() == 1 && !record.executed_by.contains(replica) {
            self.confirmed_count += 1;
        }
        record.executed_by = record.executed_by.with(replica);
    }

    /// Returns the number of ops that at least two replicas executed with the same result.
    pub(super) fn confirmed_count(&self) -> u64 {
        self.confirmed_count
    }

    /// Removes the ops above `op` after a permitted data loss. Returns whether there were any.
    pub(super) fn truncate_above(&mut self, op: Op) -> bool {
        let (_, last) = self.range();
        let kept = usize::try_from((op.0 + 1).saturating_sub(self.base.0)).unwrap_or(usize::MAX);
        self.records.truncate(kept);
        last > op
    }

    /// Replaces the records below `op` with one checksum over all of them.
    pub(super) fn compact_below(&mut self, op: Op) {
        while self.base < op {
            let Some(record) = self.records.pop_front() else {
                return;
            };
            self.compacted_checksum = Checksum(mix(self.compacted_checksum.0, record.checksum.0));
            self.base = self.base.next();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{GROUP, chain};
    use super::*;

    #[test]
    fn compaction_replaces_records_with_a_checksum() {
        let mut log = CanonicalLog::new(GROUP);
        for header in chain(9) {
            log.append(&header, Checksum(header.op.0), ReplicaId(0));
        }
        log.compact_below(Op(5));
        assert_eq!(log.range(), (Op(5), Op(9)));
        assert!(log.get(Op(4)).is_none());
        assert_eq!(
            log.get(Op(5)).map(|record| record.digest),
            Some(Checksum(5))
        );
        let before = log.compacted_checksum;
        log.compact_below(Op(6));
        assert_ne!(log.compacted_checksum, before);
    }

    #[test]
    fn op_confirmed_by_many_replicas_counts_once() {
        let mut log = CanonicalLog::new(GROUP);
        log.append(&chain(1)[0], Checksum(1), ReplicaId(0));
        for replica in [0, 1, 1, 2, 0] {
            log.confirm(Op(1), ReplicaId(replica));
        }
        assert_eq!(log.confirmed_count(), 1);
    }

    #[test]
    fn huge_op_number_reserves_no_memory() {
        let mut log = CanonicalLog::new(GROUP);
        let mut header = chain(1)[0].clone();
        header.op = Op(u64::MAX - 1);
        log.append(&header, Checksum(0), ReplicaId(0));
        assert_eq!(log.records.len(), 0);
    }
}
