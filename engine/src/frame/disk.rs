//! The displayed state of a replica's disk: active faults, WAL slots, superblock copies and damaged
//! ops. Replicas must not use this module, which sees more than a real read would.

use serde::Serialize;
use vsr::collections::VecSet;
use vsr::ids::{Checksum, GroupId, Incarnation, Op, ReplicaId, Tick, View};
use vsr::io::SNAPSHOT_AREAS;
use vsr::journal::{self, Block, COPIES, Sector, Zone};

use crate::run::Simulation;
use crate::scenario::fault::FaultKind;
use crate::sim::Simulator;

/// Maximum number of WAL slots listed. Typical WALs have far fewer.
const SLOTS_SHOWN: usize = 1_024;

const RINGS: [Zone; 2] = [Zone::Prepares, Zone::Headers];

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct DiskStatus {
    /// The disk ignores fsync.
    pub(crate) lies: bool,
    /// The next crash will tear the writes in flight.
    pub(crate) tears: bool,
    pub(crate) slow_factor: u32,
    /// The disk has no space for new data.
    pub(crate) full: bool,
    /// The tick at which the supervisor restarts a replica that stopped itself.
    pub(crate) starts_again: Option<Tick>,
    /// The number of I/O operations in flight.
    pub(crate) pending: usize,
    /// The number of completed writes that are not durable yet.
    pub(crate) unsynced: usize,
}

/// The faults of a replica's page cache and writeback.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct CacheFaults {
    /// No fsync or read completes until the disk is released.
    pub(crate) hangs: bool,
    /// The next crash will keep a random subset of the unsynced writes.
    pub(crate) partial_writeback: bool,
    /// The process is down after a kill, so the page cache survives. False after a power cut.
    pub(crate) killed: bool,
    /// Every fault of the replica's process, disk and clock.
    faults: Vec<ReplicaFault>,
    /// The ops of the selected group that are in the page cache only, whatever the replica believes.
    cached_ops: Vec<Op>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct ReplicaFault {
    label: &'static str,
    /// The tool that injects it, or for a replica that is down, `restart`.
    tool: &'static str,
    is_on_disk: bool,
    /// The button that undoes it, and its actions.
    button: &'static str,
    undo: Vec<String>,
}

impl ReplicaFault {
    fn new(kind: FaultKind, replica: ReplicaId) -> Self {
        Self {
            label: kind.description().label,
            tool: kind.description().tool,
            is_on_disk: kind.is_on_disk(),
            button: kind.description().button,
            undo: crate::diagnosis::faults::action_texts(
                &kind.undo(crate::scenario::Links::of_replica(replica)),
            ),
        }
    }
}

/// One consensus group's data on a replica's disk.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct DiskView {
    pub(crate) replica: ReplicaId,
    /// The number of slots in each WAL ring.
    pub(crate) slots: u32,
    /// The WAL slots that have ever been written, in slot order.
    pub(crate) rings: Vec<SlotView>,
    pub(crate) superblocks: Vec<SuperblockCopyView>,
    pub(crate) snapshots: Vec<SnapshotSlotView>,
}

/// One of the two on-disk snapshot slots.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct SnapshotSlotView {
    pub(crate) place: u32,
    pub(crate) state: BlockState,
    /// The op at which the snapshot was taken.
    pub(crate) op: Option<Op>,
    pub(crate) bytes: Option<u64>,
}

/// One WAL slot: its block in the prepare ring and in the header ring.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct SlotView {
    pub(crate) slot: u32,
    pub(crate) prepare: BlockView,
    pub(crate) header: BlockView,
}

/// One disk block. A damaged block shows its original op, which only the simulator knows.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct BlockView {
    pub(crate) state: BlockState,
    pub(crate) op: Option<Op>,
    pub(crate) view: Option<View>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum BlockState {
    Empty,
    /// Readable and at the correct address.
    Whole,
    /// Fails its checksum.
    Damaged,
    /// Readable but at the wrong address, after a misdirected write.
    Astray,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct SuperblockCopyView {
    pub(crate) copy: u32,
    pub(crate) state: BlockState,
    pub(crate) sequence: Option<u64>,
    pub(crate) view: Option<View>,
    pub(crate) log_view: Option<View>,
    pub(crate) commit_max: Option<Op>,
    pub(crate) checkpoint: Option<Op>,
    pub(crate) incarnation: Option<Incarnation>,
}

/// An op that cannot be read back from disk.
#[derive(Debug)]
pub(crate) struct DamagedOp {
    pub(crate) op: Op,
    /// The op's view and checksum, if its redundant header is readable.
    pub(crate) header: Option<(View, Checksum)>,
}

#[must_use]
pub(crate) fn disk_status(simulator: &Simulator, replica: ReplicaId) -> DiskStatus {
    let disk = simulator.world().disk(replica);
    DiskStatus {
        lies: disk.ignores_fsync(),
        tears: disk.tears_on_crash(),
        slow_factor: disk.slow_factor(),
        full: disk.is_full(),
        starts_again: simulator.nodes()[usize::from(replica.0)].starts_again,
        pending: disk.pending(),
        unsynced: disk.unsynced(),
    }
}

pub(super) fn cache_faults(
    simulator: &Simulator,
    replica: ReplicaId,
    group: GroupId,
) -> CacheFaults {
    let disk = simulator.world().disk(replica);
    let cached = disk.cached_in(&journal::zone(group, Zone::Prepares));
    let headers = cached.iter().filter_map(Block::entry);
    let storage = simulator.storage(replica, group);
    CacheFaults {
        cached_ops: headers
            .filter(|it| !storage.has_prepare(it))
            .map(|it| it.op)
            .collect(),
        hangs: disk.faults().contains(FaultKind::HungDisk),
        partial_writeback: disk.faults().contains(FaultKind::PartialWriteback),
        faults: Vec::from_iter(
            simulator
                .faults_of(replica)
                .iter()
                .map(|it| ReplicaFault::new(it, replica)),
        ),
        killed: simulator.nodes()[usize::from(replica.0)].is_killed(),
    }
}

#[must_use]
pub(crate) fn disk(sim: &Simulation, replica: ReplicaId, group: GroupId) -> DiskView {
    let simulator = sim.simulator();
    let written = written_slots(simulator, replica, group);
    DiskView {
        replica,
        slots: simulator.current_settings().knobs.journal_slots,
        rings: written
            .into_iter()
            .take(SLOTS_SHOWN)
            .map(|slot| SlotView {
                slot,
                prepare: block_view(simulator, replica, group, Zone::Prepares, slot),
                header: block_view(simulator, replica, group, Zone::Headers, slot),
            })
            .collect(),
        superblocks: (0..COPIES)
            .map(|copy| superblock_copy_view(simulator, replica, group, copy))
            .collect(),
        snapshots: (0..SNAPSHOT_AREAS)
            .map(|place| snapshot_slot_view(simulator, replica, group, place))
            .collect(),
    }
}

/// Whether `op` is corrupt or missing on disk. `is_synced` means that its fsync has completed.
#[must_use]
pub(crate) fn is_damaged(
    simulator: &Simulator,
    replica: ReplicaId,
    group: GroupId,
    op: Op,
    is_synced: bool,
) -> bool {
    let disk = simulator.world().disk(replica);
    let slots = simulator.current_settings().knobs.journal_slots;
    let slot = journal::slot(op, slots);
    RINGS.into_iter().any(|ring| {
        let address = journal::address(group, ring, slot);
        // A disk that ignores fsync still serves the block from its cache.
        let cached = disk.cached(address).and_then(|block| block.op());
        if cached == Some(op) {
            return false;
        }
        match disk.durable(address) {
            Sector::Damaged => {
                disk.original_content(address).and_then(|block| block.op()) == Some(op)
            }
            Sector::Empty => is_synced,
            Sector::Block(block) => match block.op() {
                Some(found) if journal::slot(found, slots) != slot => true,
                // It is not damage if a later op has reused the slot.
                Some(found) => is_synced && found < op,
                None => true,
            },
        }
    })
}

/// Returns the ops that were written but are unreadable, and so would be missing after a restart.
#[must_use]
pub(crate) fn damaged_ops(
    simulator: &Simulator,
    replica: ReplicaId,
    group: GroupId,
) -> Vec<DamagedOp> {
    let disk = simulator.world().disk(replica);
    let header_of = |slot| {
        let address = journal::address(group, Zone::Headers, slot);
        disk.durable(address).block().and_then(Block::header)
    };
    let written = RINGS.into_iter().flat_map(|ring| {
        let scanned = disk.scan(journal::zone(group, ring)).into_iter();
        scanned.filter_map(|(address, _)| disk.original_content(address)?.op())
    });
    let ops: VecSet<Op> = written.collect();
    let slots = simulator.current_settings().knobs.journal_slots;
    ops.into_iter()
        .filter_map(|op| {
            let slot = journal::slot(op, slots);
            let header = header_of(slot).filter(|header| header.op == op);
            let is_intact = is_prepare_intact(simulator, replica, group, op);
            let is_lost = is_damaged(simulator, replica, group, op, false)
                || (header.is_some() && !is_intact);
            is_lost.then(|| DamagedOp {
                op,
                header: header.map(|header| (header.view, header.checksum)),
            })
        })
        .collect()
}

fn is_prepare_intact(simulator: &Simulator, replica: ReplicaId, group: GroupId, op: Op) -> bool {
    let slot = journal::slot(op, simulator.current_settings().knobs.journal_slots);
    let address = journal::address(group, Zone::Prepares, slot);
    let found = simulator.world().disk(replica).durable(address).block();
    found.and_then(|block| block.op()) == Some(op)
}

fn written_slots(simulator: &Simulator, replica: ReplicaId, group: GroupId) -> VecSet<u32> {
    let disk = simulator.world().disk(replica);
    let zones = RINGS.map(|ring| disk.scan(journal::zone(group, ring)));
    let found = zones.iter().flatten();
    found
        .map(|(address, _)| journal::block_index(*address))
        .collect()
}

fn block_view(
    simulator: &Simulator,
    replica: ReplicaId,
    group: GroupId,
    ring: Zone,
    slot: u32,
) -> BlockView {
    let disk = simulator.world().disk(replica);
    let address = journal::address(group, ring, slot);
    let slots = simulator.current_settings().knobs.journal_slots;
    let seen = |state, block: Option<&Block>| BlockView {
        state,
        op: block.and_then(Block::op),
        view: block.and_then(Block::entry).map(|header| header.view),
    };
    match disk.durable(address) {
        Sector::Empty => seen(BlockState::Empty, None),
        Sector::Damaged => seen(BlockState::Damaged, disk.original_content(address).as_ref()),
        Sector::Block(block) => match block.op() {
            Some(op) if journal::slot(op, slots) == slot => seen(BlockState::Whole, Some(&block)),
            _ => seen(BlockState::Astray, Some(&block)),
        },
    }
}

pub(super) fn superblock_copy_view(
    simulator: &Simulator,
    replica: ReplicaId,
    group: GroupId,
    copy: u32,
) -> SuperblockCopyView {
    let disk = simulator.world().disk(replica);
    let address = journal::address(group, Zone::Superblock, copy);
    let sector = disk.durable(address).and_then(Block::superblock);
    let state = match sector {
        Sector::Empty => BlockState::Empty,
        Sector::Damaged => BlockState::Damaged,
        Sector::Block(_) => BlockState::Whole,
    };
    let found = sector.block();
    let found = found.as_deref();
    SuperblockCopyView {
        copy,
        state,
        sequence: found.map(|block| block.sequence),
        view: found.map(|block| block.view),
        log_view: found.map(|block| block.log_view),
        commit_max: found.map(|block| block.commit_max),
        checkpoint: found.map(|block| block.checkpoint.op()),
        incarnation: found.map(|block| block.incarnation),
    }
}

fn snapshot_slot_view(
    simulator: &Simulator,
    replica: ReplicaId,
    group: GroupId,
    place: u32,
) -> SnapshotSlotView {
    let disk = simulator.world().disk(replica);
    let address = journal::address(group, Zone::Snapshots, place);
    let (state, found) = match disk.durable(address).and_then(Block::snapshot) {
        Sector::Empty => (BlockState::Empty, None),
        Sector::Damaged => (BlockState::Damaged, None),
        Sector::Block(snapshot) => (BlockState::Whole, Some(snapshot)),
    };
    SnapshotSlotView {
        place,
        state,
        op: found.as_ref().map(|snapshot| snapshot.op()),
        bytes: found.as_ref().map(|snapshot| snapshot.bytes()),
    }
}

#[cfg(test)]
mod tests;
