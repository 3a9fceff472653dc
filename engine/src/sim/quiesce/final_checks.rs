//! The durability audit at the end of a run. It reads disks and memory directly, so it needs no primary and works
//! on a stalled or crashed cluster.

use crate::ids::{Checksum, GroupId, Op};
use crate::oracle::Logs;
use crate::sim::simulator::Simulator;

impl Simulator {
    /// Checks in every group that each acknowledged op still exists somewhere.
    pub(crate) fn audit_durability(&self) {
        for &group in &self.groups {
            let stored = self
                .replica_ids()
                .filter_map(|replica| self.superblock_of(replica, group));
            let newest = stored.map(|superblock| superblock.checkpoint.op()).max();
            let checkpoints = (self.newest_snapshot(group), newest.unwrap_or_default());
            let has_copy = |op, checksum| self.has_copy(group, op, checksum);
            let record = &mut *self.world.record.borrow_mut();
            record
                .oracles
                .audit_durability(self.tick, group, checkpoints, &has_copy);
            record.tell_violations();
        }
    }

    /// The highest op that any replica has in an intact snapshot.
    fn newest_snapshot(&self, group: GroupId) -> Op {
        let checkpoints = self
            .replica_ids()
            .filter(|&replica| self.has_snapshot((replica, group)))
            .filter_map(|replica| match self.group(replica, group) {
                Some(running) => {
                    let running = &running.borrow().replica;
                    Some(running.checkpoint().max(running.restored()))
                }
                None => Some(self.superblock_of(replica, group)?.checkpoint.op()),
            });
        checkpoints.max().unwrap_or_default()
    }

    fn has_copy(&self, group: GroupId, op: Op, checksum: Checksum) -> bool {
        self.replica_ids().any(|replica| {
            self.checksum_at(replica, group, op) == Some(checksum)
                || self.stored_identity(replica, group, op) == Some(checksum)
        })
    }

    /// Names the acknowledged ops that are lost, if any are.
    pub(crate) fn loss_report(&self) -> Option<String> {
        let record = self.world.record.borrow();
        let losses = record
            .oracles
            .losses()
            .map(|(group, loss)| match self.name_of(group) {
                Some(name) => format!("{loss} in {name}"),
                None => format!("{loss} in a deleted topic partition"),
            });
        let losses: Vec<String> = losses.collect();
        (!losses.is_empty()).then(|| format!("Acknowledged but lost: {}", losses.join(", ")))
    }
}
