//! Corruption of snapshots and superblock copies: injecting it, and its limits in the fault atlas.

use std::rc::Rc;

use vsr::ids::{GroupId, ReplicaId};
use vsr::io::Superblock;
use vsr::journal::{self, Block, COPIES, Sector, Zone, open_superblock};

use super::atlas::peers_of;
use super::atlas::scope::{has_state_in, relying_on};
use crate::sim::cluster::Cluster;
use crate::sim::cluster::members::Voters;
use crate::sim::cluster::storage::Storage;

pub(super) fn snapshot_refusal(storage: Storage) -> Option<String> {
    let replica = storage.replica;
    match storage.snapshot() {
        None => Some(format!("R{replica} has no snapshot yet")),
        Some(snapshot) if snapshot.is_intact => None,
        Some(_) => Some(format!("R{replica}'s snapshot is already corrupt")),
    }
}

pub(super) fn corrupt_snapshot(cluster: &Cluster, storage: Storage) {
    if let Some(snapshot) = storage.snapshot() {
        storage.disk.damage(snapshot.address);
        cluster.record_mut().counters.disk_faults += 1;
    }
}

/// Whether the cluster survives losing this snapshot. An older one is no substitute, because the
/// WAL entries that follow it may have been overwritten.
pub(super) fn may_lose_snapshot(cluster: &Cluster, replica: ReplicaId, group: GroupId) -> bool {
    let op_of = |storage: Storage| storage.snapshot().map(|snapshot| snapshot.op);
    let own_op = op_of(cluster.storage(replica, group));
    relying_on(cluster, replica, group)
        .into_iter()
        .all(|voters| {
            let (faulty, healthy): (Vec<_>, Vec<_>) = peers_of(cluster, replica, group, voters)
                .partition(|&peer| has_lost_snapshot(peer, voters));
            faulty.len() + 1 < usize::from(voters.quorums.replication)
                && healthy.into_iter().any(|peer| op_of(peer) >= own_op)
        })
}

/// Whether a member is wiped, or its snapshot of this configuration is corrupt.
pub(super) fn has_lost_snapshot(storage: Storage, voters: Voters) -> bool {
    storage.is_rebuilding() || storage.is_snapshot_corrupt() && has_state_in(storage, voters)
}

fn superblock_copy(storage: Storage, copy: u32) -> Sector<Rc<Superblock>> {
    let address = journal::address(storage.group, Zone::Superblock, copy);
    storage.disk.durable(address).and_then(Block::superblock)
}

pub(super) fn superblock_refusal(storage: Storage, copy: u8) -> Option<String> {
    let replica = storage.replica;
    match superblock_copy(storage, copy.into()) {
        Sector::Block(_) => None,
        Sector::Empty => Some(format!("R{replica}'s disk has no superblock copy {copy}")),
        Sector::Damaged => Some(format!(
            "copy {copy} of R{replica}'s superblock is already corrupt"
        )),
    }
}

pub(super) fn corrupt_superblock(cluster: &Cluster, storage: Storage, copy: u8) {
    let is_redundant = is_copy_redundant(storage, copy);
    let address = journal::address(storage.group, Zone::Superblock, copy.into());
    storage.disk.damage(address);
    let Storage { replica, group, .. } = storage;
    let record = &mut *cluster.record_mut();
    record.counters.disk_faults += 1;
    if !is_redundant {
        record.oracles.superblock_lost(replica, group);
    }
}

/// Whether a crashed replica survives losing this copy, which it rewrites first at boot. A replica
/// that runs or has a dirty page cache has no copy to spare, because a crash can tear two more.
pub(super) fn may_lose_superblock_copy(storage: Storage, copy: u8) -> bool {
    !storage.node.up && !storage.disk.is_dirty() && is_copy_redundant(storage, copy)
}

/// Whether the replica would boot from the same superblock without this copy.
fn is_copy_redundant(storage: Storage, copy: u8) -> bool {
    let others = (0..COPIES).filter(|&other| other != u32::from(copy));
    let others: Vec<_> = others
        .map(|other| superblock_copy(storage, other))
        .collect();
    open_superblock(&others).ok() == storage.superblock()
}

#[cfg(test)]
mod tests;
