//! Reports data that injected faults destroyed, so that the invariant checkers do not blame the
//! protocol for its loss.

use super::Cluster;
use super::storage::Storage;
use crate::ids::{Op, ReplicaId};
use crate::journal::{self, Block, Window};
use crate::oracle::BrokenAssumption;
use crate::sim::disk::faults::CrashLoss;

impl Cluster {
    /// Erases the disk of a crashed replica. Its view change votes stay on record, because later
    /// incarnations must honour them.
    pub(crate) fn wipe(&mut self, replica: ReplicaId) {
        self.disk(replica).wipe();
        for durable in self.node_mut(replica).durable.values_mut() {
            *durable = durable.after_wipe();
        }
        let record = &mut *self.record_mut();
        record.counters.wipes += 1;
        record.oracles.disk_wiped(replica);
    }

    /// Reports the ops that a crashing replica acked from memory and has not written to disk.
    pub(super) fn report_lost_memory(&self, replica: ReplicaId) {
        for group in self.node(replica).host.all() {
            let lost = group.group().borrow();
            if !lost.replica.acks_from_memory() {
                continue;
            }
            let record = &mut *self.record_mut();
            for op in lost.unsynced_ops() {
                record.oracles.record_disk_damage(replica, group.id(), op);
            }
        }
    }

    /// Reports the writes that a crash tore, or lost despite an fsync. Writes that a failed fsync
    /// dropped are not reported, because the replica must not have relied on them. Returns the
    /// numbers of lost and torn writes.
    pub(super) fn report_lost_writes(
        &self,
        replica: ReplicaId,
        outage: &CrashLoss<Block>,
    ) -> (u32, u32) {
        for &address in &outage.torn {
            let storage = self.storage(replica, journal::group(address));
            if let Some(op) = storage.op_at(address) {
                self.report_damage(storage, op);
            }
        }
        let record = &mut *self.record_mut();
        record.counters.torn_writes += outage.torn.len() as u64;
        record.counters.disk_faults += outage.unkept.len() as u64;
        if outage.lost_synced_writes() {
            let broken = BrokenAssumption::IgnoredFsync(replica);
            record.oracles.assumption_broken(self.tick, broken);
        }
        for (address, block) in &outage.unkept {
            let oracles = &mut record.oracles;
            let group = journal::group(*address);
            let storage = self.storage(replica, group);
            match block {
                Block::Prepare(_) | Block::Header(_) => {
                    // The slot's previous entry may be lost too, along with the checkpoint.
                    let op = block.op().unwrap_or_default();
                    let slots = u64::from(self.run.knobs.journal_slots);
                    // So is every entry written to the slot after the one that survived.
                    let kept = storage.op_at(*address).unwrap_or_default();
                    let oldest = (kept.0 + 1).min(op.0.saturating_sub(slots));
                    let laps = std::iter::successors(Some(op.0), |op| op.checked_sub(slots));
                    for op in laps.take_while(|&op| op >= oldest) {
                        oracles.record_ignored_fsync(replica, group, Op(op));
                    }
                }
                Block::Superblock(_) => oracles.superblock_lost(replica, group),
                // Its superblock is written later, and boot detects the missing snapshot.
                Block::Snapshot(_) => {}
            }
        }
        let torn = u32::try_from(outage.torn.len()).unwrap_or(u32::MAX);
        (outage.writes_lost, torn)
    }

    /// Reports damage to the WAL slot of `op`.
    pub(crate) fn report_damage(&self, storage: Storage, op: Op) {
        let Storage { replica, group, .. } = storage;
        let record = &mut *self.record_mut();
        record.counters.disk_faults += 1;
        record.oracles.record_disk_damage(replica, group, op);
        // The damage also hits the next op for this slot, whose write may be in flight. After a
        // state transfer, that op can be more than one lap of the WAL ahead.
        let slots = self.run.knobs.journal_slots;
        let checkpoint = storage.checkpoint().unwrap_or_default();
        let in_window = Window { checkpoint, slots }.op_at(journal::slot(op, slots));
        for next in [Op(op.0 + u64::from(slots)), in_window] {
            record.oracles.record_disk_damage(replica, group, next);
        }
    }
}
