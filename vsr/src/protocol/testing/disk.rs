//! The test cluster's disks: pending writes, WAL slots, snapshots and power loss.

use std::rc::Rc;

use super::{Cluster, Node, replica_config};
use crate::ids::{Checksum, Op, ReplicaId};
use crate::protocol::entry::Prepare;
use crate::protocol::io::Input;
use crate::protocol::message::Message;
use crate::protocol::superblock::Superblock;
use crate::protocol::sync::snapshot::Snapshot;
use crate::protocol::{DamagedSlot, Replica};

#[derive(Clone, Debug)]
pub(super) enum Write {
    Prepare(Rc<Prepare>),
    Superblock(Rc<Superblock>),
    Snapshot(u32, Rc<Snapshot>),
}

impl Node {
    pub(super) fn damaged_slots(&self) -> Vec<DamagedSlot> {
        let slot = |&op: &Op| DamagedSlot { op, header: None };
        self.damaged.iter().map(slot).collect()
    }
}

impl Cluster {
    /// Keeps the disk writes of replica `r` pending until the test completes them.
    pub(crate) fn slow_disk(&mut self, r: u8) {
        self.slow_disks.insert(r);
    }

    /// Undoes `slow_disk`, then runs the cluster until it is idle.
    pub(crate) fn fast_disk(&mut self, r: u8) {
        self.slow_disks.remove(&r);
        self.run_until_idle();
    }

    /// Completes the oldest pending write. Returns false if there is none.
    pub(super) fn finish_oldest_write(&mut self, r: u8) -> bool {
        let Some(write) = self.node(r).writes.pop_front() else {
            return false;
        };
        self.finish(r, write);
        true
    }

    pub(crate) fn finish_superblock(&mut self, r: u8) {
        let is_superblock = |write: &Write| matches!(write, Write::Superblock(_));
        self.finish_where(r, is_superblock, "superblock");
    }

    /// Completes every pending write but those to the WAL. Returns whether there were any.
    pub(crate) fn finish_all_but_prepares(&mut self, r: u8) -> bool {
        let is_other = |write: &Write| !matches!(write, Write::Prepare(_));
        let has_any = self.node(r).writes.iter().any(is_other);
        while self.node(r).writes.iter().any(is_other) {
            self.finish_where(r, is_other, "superblock or snapshot");
        }
        has_any
    }

    /// Completes the pending WAL write of `op`, even if earlier writes are still pending.
    pub(crate) fn finish_op(&mut self, r: u8, op: u64) {
        let is_op = |write: &Write| match write {
            Write::Prepare(prepare) => prepare.header.op == Op(op),
            Write::Superblock(_) | Write::Snapshot(..) => false,
        };
        self.finish_where(r, is_op, "prepare");
    }

    fn finish_where(&mut self, r: u8, predicate: impl Fn(&Write) -> bool, kind: &str) {
        let writes = &mut self.node(r).writes;
        let index = writes.iter().position(predicate);
        let index = index.unwrap_or_else(|| panic!("no {kind} write is pending at R{r}"));
        let write = writes.remove(index).unwrap();
        self.finish(r, write);
    }

    fn finish(&mut self, r: u8, write: Write) {
        match write {
            Write::Prepare(prepare) => {
                let (op, checksum) = (prepare.header.op, prepare.header.checksum);
                let slot = self.slot(op.0);
                self.node(r).slots.insert(slot, prepare);
                self.node(r).damaged.remove(&op);
                self.input(r, Input::PrepareSynced { op, checksum });
            }
            Write::Superblock(superblock) => {
                let sequence = superblock.sequence;
                self.node(r).superblock = superblock.as_ref().clone();
                self.node(r).is_wiped = false;
                self.input(r, Input::SuperblockSynced { sequence });
            }
            Write::Snapshot(area, snapshot) => {
                let (op, checksum) = (snapshot.op(), snapshot.checksum);
                self.node(r).snapshots.insert(area, snapshot);
                self.input(r, Input::SnapshotSynced { op, checksum });
            }
        }
    }

    /// Overwrites the WAL slot of `op` on a crashed replica. `None` empties the slot.
    pub(crate) fn overwrite_slot(&mut self, r: u8, op: u64, entry: Option<Rc<Prepare>>) {
        assert!(!self.is_up(r), "the replica must be down");
        let slot = self.slot(op);
        match entry {
            Some(entry) => self.node(r).slots.insert(slot, entry),
            None => self.node(r).slots.remove(&slot),
        };
    }

    /// Makes the WAL slot of `op` unreadable on a crashed replica.
    pub(crate) fn corrupt_slot(&mut self, r: u8, op: u64) {
        self.overwrite_slot(r, op, None);
        self.node(r).damaged.insert(Op(op));
    }

    /// Stops a replica and discards its pending writes.
    pub(crate) fn crash(&mut self, r: u8) {
        let node = self.node(r);
        node.replica = None;
        node.writes.clear();
    }

    /// Erases a crashed replica's whole disk.
    pub(crate) fn wipe(&mut self, r: u8) {
        assert!(!self.is_up(r), "the replica must be down");
        let config = replica_config(r, self.replica_count());
        let node = self.node(r);
        node.superblock = Superblock {
            durability: node.superblock.durability,
            ..Replica::format(config)
        };
        node.slots.clear();
        node.snapshots.clear();
        node.is_wiped = true;
    }

    /// Returns whether the replica's disk was never wiped, or has been rebuilt since.
    pub(crate) fn is_disk_intact(&self, r: u8) -> bool {
        let node = &self.nodes[usize::from(r)];
        !node.is_wiped && !node.superblock.rebuilding
    }

    pub(crate) fn restart(&mut self, r: u8) {
        assert!(!self.is_up(r), "only a crashed replica restarts");
        self.node(r).boot_count += 1;
        self.start_replica(r, true);
    }

    pub(super) fn serve_prepares(
        &mut self,
        r: u8,
        to: ReplicaId,
        range: (Op, Op, Op),
        entries: &[(Op, Checksum)],
    ) {
        let view = self.replica(r).view();
        let (from, through, checkpoint) = range;
        let mut has_first = false;
        for (op, checksum) in entries {
            let slot = self.slot(op.0);
            let found = self.nodes[usize::from(r)].slots.get(&slot).cloned();
            if let Some(prepare) = found.filter(|found| found.header.checksum == *checksum) {
                has_first |= *op == from;
                self.send(r, to, view, Message::RepairPrepare { prepare });
            }
        }
        let done = Message::repair_done(from, through, checkpoint, has_first);
        self.send(r, to, view, done);
    }

    fn slot(&self, op: u64) -> u64 {
        op % u64::from(self.knobs.journal_slots)
    }

    /// Returns the prepares in a replica's on-disk WAL, in op order.
    pub(crate) fn wal_prepares(&self, r: u8) -> Vec<Rc<Prepare>> {
        let mut prepares: Vec<_> = self.nodes[usize::from(r)].slots.values().cloned().collect();
        prepares.sort_by_key(|prepare| prepare.header.op);
        prepares
    }

    /// Returns the snapshots on a replica's disk, as (storage area, op).
    pub(crate) fn snapshots(&self, r: u8) -> Vec<(u32, u64)> {
        let snapshots = self.nodes[usize::from(r)].snapshots.iter();
        snapshots
            .map(|(&area, snapshot)| (area, snapshot.op().0))
            .collect()
    }

    pub(crate) fn snapshot_of(&self, r: u8, op: u64) -> Option<Rc<Snapshot>> {
        let mut snapshots = self.nodes[usize::from(r)].snapshots.values();
        snapshots.find(|snapshot| snapshot.op() == Op(op)).cloned()
    }

    /// Makes every snapshot of a crashed replica unreadable.
    pub(crate) fn lose_snapshots(&mut self, r: u8) {
        assert!(!self.is_up(r), "the replica must be down");
        self.node(r).snapshots.clear();
    }

    /// Describes a replica's pending disk writes, oldest first.
    pub(crate) fn pending_writes(&self, r: u8) -> Vec<String> {
        let writes = self.nodes[usize::from(r)].writes.iter();
        let name = |write: &Write| match write {
            Write::Prepare(prepare) => format!("prepare {}", prepare.header.op),
            Write::Superblock(_) => "superblock".to_string(),
            Write::Snapshot(_, snapshot) => format!("snapshot {}", snapshot.op()),
        };
        writes.map(name).collect()
    }

    pub(crate) fn finish_snapshot(&mut self, r: u8) {
        let is_snapshot = |write: &Write| matches!(write, Write::Snapshot(..));
        self.finish_where(r, is_snapshot, "snapshot");
    }

    /// Completes all pending WAL writes, in order.
    pub(crate) fn finish_prepares(&mut self, r: u8) {
        let is_prepare = |write: &Write| matches!(write, Write::Prepare(_));
        while self.node(r).writes.iter().any(is_prepare) {
            self.finish_where(r, is_prepare, "prepare");
        }
    }

    /// Completes one pending write, chosen by `pick`. A WAL write never overtakes an earlier
    /// superblock write, or an earlier write to the same slot.
    pub(crate) fn finish_any(&mut self, r: u8, pick: u32) {
        let slots = u64::from(self.knobs.journal_slots);
        let writes = &self.nodes[usize::from(r)].writes;
        let may_finish = |&index: &usize| {
            let Write::Prepare(prepare) = &writes[index] else {
                return true;
            };
            let slot = prepare.header.op.0 % slots;
            writes.iter().take(index).all(|earlier| match earlier {
                Write::Superblock(_) => false,
                Write::Prepare(earlier) => earlier.header.op.0 % slots != slot,
                Write::Snapshot(..) => true,
            })
        };
        let ready: Vec<usize> = (0..writes.len()).filter(may_finish).collect();
        if ready.is_empty() {
            return;
        }
        let index = ready[pick as usize % ready.len()];
        let write = self.node(r).writes.remove(index).unwrap();
        self.finish(r, write);
    }
}
