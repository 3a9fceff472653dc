//! Read-only inspection of a replica's disk, for checkers, fault injection and stall proofs.

use std::rc::Rc;

use vsr::collections::sort_by_key;
use vsr::ids::{Checksum, GroupId, Op, ReplicaId, View};
use vsr::io::{SNAPSHOT_AREAS, Superblock};
use vsr::journal::{self, Block, COPIES, Sector, Zone, open_superblock};
use vsr::message::{Header, Prepare};

use super::node::Node;
use crate::oracle::{DurableSlot, DurableState, Slot};
use crate::sim::disk::Disk;
use crate::sim::disk::page_cache::Layer;

/// The data that one replica stores for one consensus group. It shows only durable blocks, unless
/// it is viewed [`through`](Self::through) the page cache.
#[derive(Clone, Copy)]
pub(crate) struct Storage<'a> {
    pub(crate) replica: ReplicaId,
    pub(crate) group: GroupId,
    pub(crate) disk: &'a Disk<Block>,
    pub(crate) node: &'a Node,
    pub(super) layer: Layer,
    pub(super) wal_slots: u32,
}

/// The state of an op's header or prepare in the WAL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BlockState {
    Absent,
    Corrupt,
    Intact,
}

/// The snapshot that a replica's superblock references.
#[derive(Clone, Copy)]
pub(crate) struct StoredSnapshot {
    pub(crate) op: Op,
    pub(crate) address: u64,
    pub(crate) is_intact: bool,
}

impl Storage<'_> {
    pub(crate) fn through(self, layer: Layer) -> Self {
        Self { layer, ..self }
    }

    /// The storage as the replica's next or current boot reads it, and otherwise its durable part.
    pub(crate) fn at_boot(self) -> Self {
        match self.node.was_killed && self.node.group(self.group).is_none() {
            true => self.through(Layer::Cached),
            false => self,
        }
    }

    fn read(self, address: u64) -> Sector<Block> {
        self.disk.sector_in(self.layer, address)
    }

    fn scan(self, zone: Zone) -> impl Iterator<Item = (u64, Sector<Block>)> {
        let zone = journal::zone(self.group, zone);
        let addresses = self.disk.addresses_in(self.layer, zone).into_iter();
        addresses.map(move |address| (address, self.read(address)))
    }

    /// The address of the WAL slot that `op` maps to.
    pub(crate) fn address(self, op: Op, zone: Zone) -> u64 {
        journal::address(self.group, zone, journal::slot(op, self.wal_slots))
    }

    /// The op that was written to `address`, even if the block has since been corrupted.
    pub(crate) fn op_at(self, address: u64) -> Option<Op> {
        self.disk.original_content(address)?.op()
    }

    pub(crate) fn block_state(self, op: Op, zone: Zone) -> BlockState {
        let address = self.address(op, zone);
        if self.op_at(address) != Some(op) {
            return BlockState::Absent;
        }
        match self.read(address) {
            Sector::Damaged => BlockState::Corrupt,
            Sector::Empty | Sector::Block(_) => BlockState::Intact,
        }
    }

    /// The readable prepares that are in their own WAL slots, in op order.
    pub(crate) fn prepares(self) -> Vec<Rc<Prepare>> {
        let mut prepares: Vec<Rc<Prepare>> = self.prepares_by_slot().collect();
        sort_by_key(&mut prepares, |prepare| prepare.header.op);
        prepares
    }

    /// Like [`Self::prepares`], in the order of their slots.
    pub(crate) fn prepares_by_slot(self) -> impl Iterator<Item = Rc<Prepare>> {
        self.scan(Zone::Prepares)
            .filter_map(move |(address, sector)| {
                let prepare = sector.block()?.prepare()?;
                let slot = journal::slot(prepare.header.op, self.wal_slots);
                (journal::block_index(address) == slot).then_some(prepare)
            })
    }

    /// Whether an entry's prepare is readable in its slot.
    pub(crate) fn has_prepare(self, header: &Header) -> bool {
        let found = self
            .read(self.address(header.op, Zone::Prepares))
            .block()
            .and_then(Block::prepare);
        found.is_some_and(|it| it.header.checksum == header.checksum)
    }

    /// The superblock that the replica would boot from.
    pub(crate) fn superblock(self) -> Option<Rc<Superblock>> {
        let copies: [_; COPIES as usize] = std::array::from_fn(|index| {
            let address = journal::zone(self.group, Zone::Superblock).start + index as u64;
            self.read(address).and_then(Block::superblock)
        });
        open_superblock(&copies).ok()
    }

    /// The highest view that the replica is in, or that a copy of its superblock has, even if only in the page cache.
    pub(crate) fn newest_view(self) -> View {
        let running = self.node.group(self.group);
        let in_memory = running.map_or(View(0), |it| it.borrow().replica.view());
        let copies = self.through(Layer::Cached).scan(Zone::Superblock);
        let views = copies.filter_map(|(_, it)| Some(it.block()?.superblock()?.view));
        views.fold(in_memory, View::max)
    }

    /// The op of the checkpoint in the superblock.
    pub(crate) fn checkpoint(self) -> Option<Op> {
        Some(self.superblock()?.checkpoint.op())
    }

    /// Whether the group has no superblock on this disk, or is still being rebuilt after a wipe.
    pub(crate) fn is_rebuilding(self) -> bool {
        self.superblock().is_none_or(|it| it.rebuilding)
    }

    /// Returns `None` before the first checkpoint.
    pub(crate) fn snapshot(self) -> Option<StoredSnapshot> {
        let checkpoint = &self.superblock()?.checkpoint;
        let address = journal::address(self.group, Zone::Snapshots, checkpoint.place);
        let found = self.read(address).block().and_then(Block::snapshot);
        (checkpoint.op() > Op(0)).then(|| StoredSnapshot {
            op: checkpoint.op(),
            address,
            is_intact: found.is_some_and(|snapshot| snapshot.checksum == checkpoint.snapshot),
        })
    }

    /// Whether a snapshot at `op` or later was written, even if it is corrupt now.
    pub(super) fn was_snapshot_written(self, op: Op) -> bool {
        self.written_snapshots().any(|last| last.op >= op)
    }

    /// The last header of each snapshot that was written, even if it is corrupt now.
    pub(super) fn written_snapshots(self) -> impl Iterator<Item = Rc<Header>> {
        (0..SNAPSHOT_AREAS).filter_map(move |area| {
            let address = journal::address(self.group, Zone::Snapshots, area);
            let block = self.read(address).block();
            let block = block.or_else(|| self.disk.original_content(address))?;
            Some(Rc::clone(&block.snapshot()?.header))
        })
    }

    pub(crate) fn is_snapshot_corrupt(self) -> bool {
        self.snapshot().is_some_and(|snapshot| !snapshot.is_intact)
    }

    /// Whether the replica has its checkpoint's snapshot: in memory if running, otherwise on disk.
    pub(crate) fn has_snapshot(self) -> bool {
        match self.node.group(self.group) {
            Some(running) => running.borrow().replica.has_checkpoint_state(),
            None => !self.is_snapshot_corrupt(),
        }
    }

    /// The last op whose effect the replica has, in its state machine or in an intact snapshot.
    pub(crate) fn state_op(self) -> Op {
        let running = self.node.group(self.group);
        let executed = running.map(|it| it.borrow().replica.commit_min());
        let op = |storage: Self| storage.snapshot().filter(|it| it.is_intact).map(|it| it.op);
        let snapshot = op(self).max(op(self.at_boot()));
        executed.max(snapshot).unwrap_or_default()
    }

    /// Whether the replica has an entry's body, in memory or readable in its WAL.
    pub(crate) fn has_entry(self, (op, checksum): (Op, Checksum)) -> bool {
        self.stored_checksum(op) == Some(checksum)
            || self.node.group(self.group).is_some_and(|running| {
                let running = running.borrow();
                let prepare = running.replica.log().prepare(op);
                prepare.is_some_and(|it| it.header.checksum == checksum)
            })
    }

    /// Whether the replica has an entry's body, or a state that includes its op and no sign of another entry there.
    pub(crate) fn has_write(self, entry: (Op, Checksum)) -> bool {
        self.has_entry(entry)
            || (self.state_op() >= entry.0 && self.stored_checksum(entry.0).is_none())
    }

    /// The checksum of `op`, if both its header and its prepare are intact.
    pub(super) fn durable_checksum(self, op: Op) -> Option<Checksum> {
        let prepare = self.read(self.address(op, Zone::Prepares));
        let header = self.read(self.address(op, Zone::Headers));
        let header = header.block()?.header()?;
        let prepare = prepare.block()?.prepare()?;
        let is_intact = prepare.header.checksum == header.checksum && header.op == op;
        is_intact.then_some(header.checksum)
    }

    /// The checksum of `op` as a boot would read it now. Boot does not need the redundant header.
    pub(super) fn stored_checksum(self, op: Op) -> Option<Checksum> {
        let prepare = self.disk.readable(self.address(op, Zone::Prepares));
        let header = &prepare.block()?.prepare()?.header;
        (header.op == op).then_some(header.checksum)
    }

    /// Whether the WAL slot of `op` looks as it could on a fault-free disk: empty, complete, or
    /// with a new prepare whose header is not written yet. A header and a prepare that differ but
    /// have the same op number could be either that or a misdirected write, and count as a fault.
    pub(crate) fn is_slot_healthy(self, op: Op) -> bool {
        let found = |zone| {
            let block = self.read(self.address(op, zone));
            block.and_then(|block| {
                let entry = block.entry()?;
                let is_in_own_slot = self.address(entry.op, zone) == self.address(op, zone);
                is_in_own_slot.then_some((entry.op, entry.checksum))
            })
        };
        match (found(Zone::Headers), found(Zone::Prepares)) {
            (Sector::Empty, Sector::Empty | Sector::Block(_)) => true,
            (Sector::Block(header), Sector::Block(prepare)) => {
                header.0 < prepare.0 || header == prepare
            }
            (Sector::Block(_), Sector::Empty)
            | (Sector::Damaged, _)
            | (Sector::Empty | Sector::Block(_), Sector::Damaged) => false,
        }
    }

    /// The log that the replica could contribute to a view change, used to prove that a stall is
    /// unavoidable. It includes entries that are lost on disk but still in memory.
    pub(crate) fn durable_state(self) -> Option<DurableState> {
        let superblock = self.superblock()?;
        let prepares = self.prepares();
        let own_head = prepares
            .iter()
            .filter(|prepare| prepare.header.view == superblock.log_view)
            .map(|prepare| prepare.header.op)
            .max();
        let head = superblock.head().max(own_head.unwrap_or_default());
        let checkpoint = superblock.checkpoint.op();
        let limit = checkpoint.0 + u64::from(self.wal_slots);
        // Only a slot with a header can hide an op, and a large WAL is mostly empty.
        let written = self.scan(Zone::Headers).map(|(address, _)| {
            let slot = u64::from(journal::block_index(address));
            Op(limit - (limit - slot) % u64::from(self.wal_slots))
        });
        let hidden = written.filter(|&op| op > head && self.is_op_unreadable(op));
        let hidden = hidden.max().unwrap_or_default();
        let slots = (checkpoint.0 + 1..=head.max(hidden).0).map(Op).map(|op| {
            let index = prepares.binary_search_by_key(&op, |prepare| prepare.header.op);
            let held = index.ok().map(|index| Rc::clone(&prepares[index]));
            let held = held.or_else(|| self.rewritable_prepare(op));
            self.durable_slot(&superblock, op, held.as_deref())
        });
        let running = self.node.group(self.group);
        Some(DurableState {
            replica: self.replica,
            trusted: running.is_none_or(|running| running.borrow().replica.is_trusted()),
            log_view: superblock.log_view,
            commit_max: superblock.commit_max,
            checkpoint,
            has_snapshot: self.has_snapshot() || !self.is_snapshot_corrupt(),
            head,
            hidden,
            slots: slots.collect(),
        })
    }

    /// A prepare that is unreadable on disk but still in memory, so the replica can rewrite it.
    fn rewritable_prepare(self, op: Op) -> Option<Rc<Prepare>> {
        let running = self.node.group(self.group)?;
        let running = running.borrow();
        let log = running.replica.log();
        log.prepare(op)
            .filter(|_| self.is_op_unreadable(op))
            .map(Rc::clone)
    }

    /// Classifies the WAL slot of `op`. `held` is its prepare, if that is readable.
    fn durable_slot(self, superblock: &Superblock, op: Op, held: Option<&Prepare>) -> DurableSlot {
        let mut suffix = superblock.suffix.iter().map(Rc::as_ref);
        let own = held
            .map(|prepare| prepare.header.as_ref())
            .filter(|header| op > superblock.head() && header.view == superblock.log_view);
        let vouched = suffix.find(|header| header.op == op).or(own);
        let vouched = vouched.map(|header| (header.checksum, header.parent));
        let slot = match held {
            None if self.is_op_unreadable(op) => Slot::Damaged,
            None => Slot::Empty,
            Some(prepare) => {
                let (checksum, parent) = (prepare.header.checksum, prepare.header.parent);
                let is_named = vouched.is_some_and(|(named, _)| named == checksum);
                if !is_named && self.conflicts_with_header(prepare) {
                    // The header's entry may have been acked, with its prepare lost to a
                    // misdirected write.
                    Slot::Disputed { checksum, parent }
                } else {
                    Slot::Body { checksum, parent }
                }
            }
        };
        DurableSlot { op, vouched, slot }
    }

    /// Whether the slot's redundant header has the prepare's op number but another checksum.
    fn conflicts_with_header(self, prepare: &Prepare) -> bool {
        let address = self.address(prepare.header.op, Zone::Headers);
        let block = self.read(address).block();
        block.as_ref().and_then(Block::entry).is_some_and(|header| {
            header.op == prepare.header.op && header.checksum != prepare.header.checksum
        })
    }

    /// Whether a missing op may have been in the WAL. It was not if its slot holds another op, or
    /// if the redundant header was never written, as after a torn append.
    fn is_op_unreadable(self, op: Op) -> bool {
        let found = |zone| {
            let address = self.address(op, zone);
            let sector = self.read(address);
            sector.and_then(|block| block.op().filter(|&it| self.address(it, zone) == address))
        };
        match (found(Zone::Headers), found(Zone::Prepares)) {
            (Sector::Block(header), _) => header == op,
            (Sector::Damaged, Sector::Block(_)) | (Sector::Empty, _) => false,
            (Sector::Damaged, Sector::Empty | Sector::Damaged) => true,
        }
    }
}
