//! The disk table: where each replica holds each WAL entry, and what its last recovery decided.

use serde::Serialize;
use vsr::collections::VecSet;
use vsr::entry::Header;
use vsr::ids::{Checksum, Op, ReplicaId, Tick, View};
use vsr::journal::{self, Block, Sector, Window, Zone};
use vsr::log::SlotState;
use vsr::shard::observed::RecoveredSlot;

use crate::frame::disk::{DiskView, disk};
use crate::run::Simulation;
use crate::sim::disk::Disk;
use crate::sim::disk::page_cache::Layer;

/// Maximum number of WAL slots listed per replica: those of the newest ops.
const SLOTS_SHOWN: usize = 1_024;

/// One replica's storage of the selected group.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct DiskTable {
    /// The durable superblock copies and snapshots. Its `rings` are empty: see `wal`.
    pub(super) durable: DiskView,
    /// Whether each superblock copy has a newer version in the page cache.
    pub(super) cached_superblocks: Vec<bool>,
    pub(super) cached_snapshots: Vec<bool>,
    pub(super) wal: Vec<WalCell>,
    /// The tick of the last boot from disk, unless the replica is down again.
    pub(super) recovered_at: Option<Tick>,
    pub(super) recovery: Vec<RecoveredSlot>,
}

/// The newest entry of one WAL slot.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct WalCell {
    pub(super) slot: u32,
    pub(super) op: Op,
    pub(super) view: Option<View>,
    pub(super) prepare: Stored,
    pub(super) header: Stored,
    /// The running replica's log has dropped this entry, which stays until it is overwritten.
    pub(super) is_truncated: bool,
}

/// Where a block of an entry is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(super) enum Stored {
    /// Not written, and not about to be.
    Absent,
    /// Only in the replica's memory: the write is queued or in flight.
    Memory,
    /// In the page cache, which a power loss empties.
    Cached,
    Fsynced,
    /// Durable without an fsync, because the kernel wrote the page back.
    WrittenBack,
    Torn,
    Corrupt,
    /// The slot holds a block that was meant for another address.
    Misdirected,
}

/// Describes a replica's storage of the selected group.
#[must_use]
pub fn disk_table(sim: &Simulation, id: ReplicaId) -> DiskTable {
    let (simulator, group) = (sim.simulator(), sim.selected_group());
    let device = simulator.world().disk(id);
    let mut durable = disk(sim, id, group);
    durable.rings.clear();
    let superblock = simulator.superblock_of(id, group);
    let window = Window {
        checkpoint: superblock.map_or(Op(0), |it| it.checkpoint.op()),
        slots: durable.slots,
    };
    let member = simulator.group(id, group);
    let member = member.as_ref().map(|it| it.borrow());
    let log = member.as_ref().map(|it| it.replica.log());
    let mut slots = VecSet::new();
    for ring in [Zone::Prepares, Zone::Headers] {
        let zone = journal::zone(group, ring);
        for address in device.addresses_in(Layer::Cached, zone) {
            slots.insert(journal::block_index(address));
        }
    }
    // The entries that the replica holds and has not finished writing.
    let mut unsynced: Vec<&Header> = Vec::new();
    if let Some(log) = log {
        for op in (log.floor().0 + 1..=log.head().0).map(Op) {
            if let Some(prepare) = log.prepare(op) {
                slots.insert(journal::slot(op, window.slots));
                if log.state(op) == (SlotState::Held { synced: false }) {
                    unsynced.push(&prepare.header);
                }
            }
        }
    }
    let mut wal = Vec::new();
    for slot in slots {
        let [prepare, header] = [Zone::Prepares, Zone::Headers]
            .map(|ring| read(device, journal::address(group, ring, slot), window));
        let mut writing = unsynced.iter();
        let writing = writing.find(|it| journal::slot(it.op, window.slots) == slot);
        let next_op = window.op_at(slot);
        let held = log.and_then(|log| log.prepare(next_op));
        let entry = match (writing, held) {
            (Some(header), _) => Some(Identity::of(header)),
            (None, Some(prepare)) => Some(Identity::of(&prepare.header)),
            // A torn block no longer tells its op, but only one op may be written to its slot.
            (None, None) if prepare.0 == Stored::Torn => header.1.filter(|it| it.op == next_op),
            (None, None) => match (prepare.1, header.1) {
                (Some(body), Some(header)) if header.op > body.op => Some(header),
                (body, header) => body.or(header),
            },
        };
        let state = |(stored, found): (Stored, Option<Identity>)| match stored {
            Stored::Cached | Stored::Fsynced | Stored::WrittenBack if found == entry => stored,
            _ if writing.is_some() => Stored::Memory,
            Stored::Torn | Stored::Corrupt | Stored::Misdirected => stored,
            _ => Stored::Absent,
        };
        let is_truncated = log.zip(entry).is_some_and(|(log, it)| {
            let is_other = log.identity(it.op).is_some_and(|id| id != it.checksum);
            it.op > log.head() && !log.is_damaged(it.op) || is_other
        });
        wal.push(WalCell {
            slot,
            op: entry.map_or(next_op, |it| it.op),
            view: entry.map(|it| it.view),
            prepare: state(prepare),
            header: state(header),
            is_truncated,
        });
    }
    let newest = wal.iter().map(|cell| cell.op.0).max().unwrap_or_default();
    wal.retain(|cell| {
        cell.op.0 + SLOTS_SHOWN as u64 > newest || window.slots as usize <= SLOTS_SHOWN
    });
    let record = simulator.world().record.borrow();
    let recoveries = record.mechanisms(group).map(|it| &it.recoveries[..]);
    let mut recoveries = recoveries.unwrap_or_default().iter();
    let since = simulator.nodes()[usize::from(id.0)].since;
    let recovery = recoveries.find(|(by, tick, _)| *by == id && log.is_some() && *tick >= since);
    let cached = |zone, count: usize| -> Vec<bool> {
        let is_cached = |index| {
            device
                .cached(journal::address(group, zone, index))
                .is_some()
        };
        (0..).take(count).map(is_cached).collect()
    };
    let mut slots = recovery
        .map(|(.., slots)| slots.clone())
        .unwrap_or_default();
    // A decision is history once a later op has taken its slot.
    slots.retain(|it| {
        wal.iter()
            .all(|cell| cell.slot != it.slot || cell.op <= it.op)
    });
    DiskTable {
        cached_superblocks: cached(Zone::Superblock, durable.superblocks.len()),
        cached_snapshots: cached(Zone::Snapshots, durable.snapshots.len()),
        durable,
        wal,
        recovered_at: recovery.map(|(_, tick, _)| *tick),
        recovery: slots,
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct Identity {
    op: Op,
    view: View,
    checksum: Checksum,
}

impl Identity {
    fn of(header: &Header) -> Self {
        Self {
            op: header.op,
            view: header.view,
            checksum: header.checksum,
        }
    }
}

/// Returns the state of the newest block at a WAL address, and the entry that it holds or held.
fn read(device: &Disk<Block>, address: u64, window: Window) -> (Stored, Option<Identity>) {
    let identity = |block: Option<Block>| block?.entry().map(Identity::of);
    let durable = device.durable(address);
    match device.readable(address) {
        Sector::Empty => (Stored::Absent, None),
        Sector::Damaged if device.was_torn(address) => (Stored::Torn, None),
        Sector::Damaged => (Stored::Corrupt, identity(device.original_content(address))),
        Sector::Block(block) => match identity(Some(block)) {
            Some(it) if journal::slot(it.op, window.slots) != journal::block_index(address) => {
                (Stored::Misdirected, None)
            }
            found if found != identity(durable.block()) => (Stored::Cached, found),
            found if device.is_written_back(address) => (Stored::WrittenBack, found),
            found => (Stored::Fsynced, found),
        },
    }
}
