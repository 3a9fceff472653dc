//! Reports data that injected faults destroyed, so that the checkers do not blame the protocol.

use vsr::ids::{Checksum, GroupId, Op, ReplicaId};
use vsr::journal::{self, Block, Window};

use super::Cluster;
use super::storage::Storage;
use crate::oracle::BrokenAssumption;
use crate::sim::disk::faults::CrashLoss;
use crate::sim::disk::page_cache::Layer;

/// The ops that one replica holds, in memory, in the page cache or on disk, of a group that acks
/// before fsync.
pub(crate) struct Copies {
    group: GroupId,
    /// The last op in the replica's state machine or snapshot.
    state: Op,
    /// The entries after `state`.
    entries: Vec<(Op, Checksum)>,
}

impl Cluster {
    /// Tells the checkers which groups ack before fsync, according to the metadata model.
    pub(super) fn report_replicated_groups(&self) {
        let record = &mut *self.record_mut();
        for &group in &self.groups {
            if record.auditors.is_replicated(group) {
                record.oracles.set_replicated(group);
            }
        }
    }

    /// Lists a replica's copies before a fault, for [`Self::report_destroyed_copies`].
    pub(crate) fn copies_on(&self, replica: ReplicaId) -> Vec<Copies> {
        let oracles = &self.record().oracles;
        let copies_in = |group| {
            let storage = self.storage(replica, group);
            let mut state = storage.state_op();
            // Deleting a group discards its state. That is a loss once a reboot from an older metadata log revives it.
            let is_deleted = !self.groups.contains(&group) && self.group(replica, group).is_none();
            if is_deleted && self.node(replica).up {
                state = state.max(oracles.last_executed(group));
            }
            let mut entries = Vec::new();
            for prepare in storage.through(Layer::Cached).prepares() {
                entries.push((prepare.header.op, prepare.header.checksum));
            }
            if let Some(running) = self.group(replica, group) {
                let running = running.borrow();
                let log = running.replica.log();
                for op in (state.max(log.floor()).0 + 1..=log.head().0).map(Op) {
                    entries.extend(log.prepare(op).map(|it| (op, it.header.checksum)));
                }
                // State transfer can drop an entry from the log while it is still being written.
                for op in running.unsynced_ops().filter(|&op| op <= log.floor()) {
                    entries.extend(oracles.executed_checksum(group, op).map(|it| (op, it)));
                }
            }
            entries.retain(|&(op, _)| op > state);
            Copies {
                group,
                state,
                entries,
            }
        };
        oracles
            .replicated_groups()
            .into_iter()
            .map(copies_in)
            .collect()
    }

    /// Reports the copies that a replica had `before` a fault and no longer has.
    pub(crate) fn report_destroyed_copies(&self, replica: ReplicaId, before: Vec<Copies>) {
        let oracles = &mut self.record_mut().oracles;
        for mut had in before {
            let own = self.storage(replica, had.group);
            for op in (own.state_op().0 + 1..=had.state.0).map(Op) {
                let checksum = oracles.executed_checksum(had.group, op);
                had.entries.extend(checksum.map(|it| (op, it)));
            }
            had.entries.retain(|&entry| !own.has_entry(entry));
            if had.entries.is_empty() {
                continue;
            }
            let states = Vec::from_iter(self.storages(had.group).map(|it| (it, it.state_op())));
            for entry in had.entries {
                let left = states
                    .iter()
                    .filter(|(it, state)| entry.0 <= *state || it.has_entry(entry));
                let left = left.map(|(it, _)| it.replica).collect();
                oracles.record_destroyed_copy((replica, had.group), entry, left);
            }
        }
    }

    /// Erases the disk of a crashed replica. Its view change votes stay on record, because later
    /// incarnations must honour them.
    pub(crate) fn wipe(&mut self, replica: ReplicaId) {
        let copies = self.copies_on(replica);
        self.disk(replica).wipe();
        self.report_destroyed_copies(replica, copies);
        self.node_mut(replica).was_wiped = true;
        for durable in self.node_mut(replica).durable.values_mut() {
            *durable = durable.after_wipe();
        }
        self.node_mut(replica).wipes_since_start += 1;
        let is_first = self.node(replica).wipes_since_start == 1;
        let record = &mut *self.record_mut();
        record.counters.wipes += u64::from(is_first);
        record.oracles.disk_wiped(replica);
    }

    /// Reports the ops that a crashing replica acked from memory and has not written to disk.
    pub(super) fn report_lost_memory(&self, replica: ReplicaId) {
        let oracles = &mut self.record_mut().oracles;
        for group in oracles.replicated_groups() {
            let Some(running) = self.group(replica, group) else {
                continue;
            };
            for op in running.borrow().unsynced_ops() {
                oracles.record_disk_damage(replica, group, op);
            }
        }
    }

    /// Reports the writes that a crash tore, or lost despite an fsync. Writes that a failed fsync
    /// dropped are not reported, because the replica must not have relied on them. Returns the
    /// numbers of lost and torn writes.
    pub(super) fn report_lost_writes(
        &self,
        replica: ReplicaId,
        loss: &CrashLoss<Block>,
    ) -> (u32, u32) {
        for &address in &loss.torn {
            let storage = self.storage(replica, journal::group(address));
            if let Some(op) = storage.op_at(address) {
                self.report_damage(storage, op);
            }
        }
        let record = &mut *self.record_mut();
        record.counters.torn_writes += loss.torn.len() as u64;
        record.counters.disk_faults += loss.unkept.len() as u64;
        if loss.lost_synced_writes() {
            let broken = BrokenAssumption::IgnoredFsync(replica);
            record.oracles.assumption_broken(self.tick, broken);
        }
        for (address, block) in &loss.unkept {
            let oracles = &mut record.oracles;
            let group = journal::group(*address);
            let storage = self.storage(replica, group);
            match block {
                Block::Prepare(_) | Block::Header(_) => {
                    // The copies that remain decide whether the op may be lost.
                    if let Some(header) = block.entry() {
                        for other in self.storages(group) {
                            if other.durable_checksum(header.op) == Some(header.checksum) {
                                oracles.record_copy(
                                    other.replica,
                                    group,
                                    (header.op, header.checksum),
                                );
                            }
                        }
                    }
                    // The slot's previous entry may be lost too, along with the checkpoint.
                    let op = block.op().unwrap_or_default();
                    let slots = u64::from(self.run.knobs.journal_slots);
                    // Every op written to the slot after the surviving one is lost as well.
                    let kept = storage.op_at(*address).unwrap_or_default();
                    let oldest = (kept.0 + 1).min(op.0.saturating_sub(slots));
                    let laps = std::iter::successors(Some(op.0), |op| op.checked_sub(slots));
                    for op in laps.take_while(|&op| op >= oldest) {
                        oracles.record_ignored_fsync(replica, group, Op(op));
                    }
                }
                Block::Superblock(_) => oracles.superblock_lost(replica, group),
                // Harmless: the superblock is written later, and boot detects the missing snapshot.
                Block::Snapshot(_) => {}
            }
        }
        let torn = u32::try_from(loss.torn.len()).unwrap_or(u32::MAX);
        (loss.writes_lost, torn)
    }

    /// Tells the invariant checkers that the WAL slot of `op` was damaged.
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
