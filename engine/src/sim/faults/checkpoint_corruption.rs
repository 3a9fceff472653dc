//! Corruption of snapshots and superblock copies: injecting it, and its limits in the fault atlas.

use std::rc::Rc;

use crate::ids::{GroupId, Op, ReplicaId};
use crate::journal::{self, Block, COPIES, Sector, Zone, open_superblock};
use crate::sim::faults::damage::Member;
use crate::sim::simulator::Simulator;
use crate::vsr::io::Superblock;
use crate::vsr::quorum::Quorums;

/// The snapshot that a replica's superblock references.
#[derive(Clone, Copy)]
struct StoredSnapshot {
    op: Op,
    address: u64,
    is_intact: bool,
}

impl Simulator {
    /// Returns `None` before the first checkpoint.
    fn stored_snapshot(&self, (replica, group): Member) -> Option<StoredSnapshot> {
        let checkpoint = &self.superblock_of(replica, group)?.checkpoint;
        let address = journal::address(group, Zone::Snapshots, checkpoint.place);
        let found = self
            .world
            .disk(replica)
            .durable(address)
            .block()
            .and_then(Block::snapshot);
        (checkpoint.op() > Op(0)).then(|| StoredSnapshot {
            op: checkpoint.op(),
            address,
            is_intact: found.is_some_and(|snapshot| snapshot.checksum == checkpoint.snapshot),
        })
    }

    fn is_snapshot_corrupt(&self, member: Member) -> bool {
        self.stored_snapshot(member)
            .is_some_and(|snapshot| !snapshot.is_intact)
    }

    /// Whether a replica has the state of its checkpoint: in memory if it is running, otherwise on disk.
    pub(in crate::sim) fn has_snapshot(&self, (replica, group): Member) -> bool {
        match self.group(replica, group) {
            Some(running) => running.borrow().replica.has_state(),
            None => !self.is_snapshot_corrupt((replica, group)),
        }
    }

    pub(in crate::sim) fn refusal_to_corrupt_snapshot(&self, member: Member) -> Option<String> {
        let (replica, _) = member;
        match self.stored_snapshot(member) {
            None => Some(format!("R{replica} has no snapshot yet")),
            Some(snapshot) if snapshot.is_intact => None,
            Some(_) => Some(format!("R{replica}'s snapshot is already corrupt")),
        }
    }

    pub(in crate::sim) fn corrupt_snapshot(&self, (replica, group): Member) {
        if let Some(snapshot) = self.stored_snapshot((replica, group)) {
            self.world.disk(replica).damage(snapshot.address);
            self.world.record.borrow_mut().counted.disk_faults += 1;
        }
    }

    /// The atlas rule for snapshots. An older snapshot is no substitute, because the WAL entries that follow it
    /// may have been overwritten.
    pub(in crate::sim) fn may_lose_snapshot(&self, (replica, group): Member) -> bool {
        let op_of = |replica| {
            self.stored_snapshot((replica, group))
                .map(|snapshot| snapshot.op)
        };
        let peers = self.replica_ids().filter(|&peer| peer != replica);
        let (faulty, healthy): (Vec<_>, Vec<_>) = peers.partition(|&peer| {
            self.is_unrebuilt(peer, group) || self.is_snapshot_corrupt((peer, group))
        });
        let replication = Quorums::of(self.run.cluster.replicas).replication;
        faulty.len() + 1 < usize::from(replication)
            && healthy
                .into_iter()
                .any(|peer| op_of(peer) >= op_of(replica))
    }

    /// Whether another replica may depend on this one's snapshot, because its own is corrupt.
    pub(in crate::sim) fn is_snapshot_needed(&self, replica: ReplicaId, group: GroupId) -> bool {
        self.replica_ids()
            .any(|peer| peer != replica && self.is_snapshot_corrupt((peer, group)))
    }

    fn superblock_copy(&self, (replica, group): Member, copy: u32) -> Sector<Rc<Superblock>> {
        let address = journal::address(group, Zone::Superblock, copy);
        self.world
            .disk(replica)
            .durable(address)
            .and_then(Block::superblock)
    }

    pub(in crate::sim) fn refusal_to_corrupt_superblock(
        &self,
        member: Member,
        copy: u8,
    ) -> Option<String> {
        let (replica, _) = member;
        match self.superblock_copy(member, copy.into()) {
            Sector::Block(_) => None,
            Sector::Empty => Some(format!("R{replica}'s disk has no superblock copy {copy}")),
            Sector::Damaged => Some(format!(
                "copy {copy} of R{replica}'s superblock is already corrupt"
            )),
        }
    }

    pub(in crate::sim) fn corrupt_superblock(&self, (replica, group): Member, copy: u8) {
        let is_redundant = self.is_copy_redundant((replica, group), copy);
        self.world
            .disk(replica)
            .damage(journal::address(group, Zone::Superblock, copy.into()));
        let record = &mut *self.world.record.borrow_mut();
        record.counted.disk_faults += 1;
        if !is_redundant {
            record.oracles.superblock_lost(replica, group);
        }
    }

    /// The atlas rule for superblocks. A running replica has no copy to spare, because a crash can tear two more.
    /// One that is down finds the corrupt copies at boot, and overwrites them first.
    pub(in crate::sim) fn may_lose_superblock_copy(
        &self,
        (replica, group): Member,
        copy: u8,
    ) -> bool {
        !self.places[usize::from(replica.0)].up && self.is_copy_redundant((replica, group), copy)
    }

    /// Whether the replica would boot from the same superblock without this copy.
    fn is_copy_redundant(&self, (replica, group): Member, copy: u8) -> bool {
        let others = (0..COPIES).filter(|&other| other != u32::from(copy));
        let others: Vec<_> = others
            .map(|other| self.superblock_copy((replica, group), other))
            .collect();
        open_superblock(&others).ok() == self.superblock_of(replica, group)
    }
}

#[cfg(test)]
mod tests;
