//! Read-only inspection of a replica's disk, for checkers, stall proofs and display. Only stall proofs also
//! count entries in memory, which the replica could rewrite.

use std::rc::Rc;

use crate::collections::sort_by_key;
use crate::ids::{Checksum, GroupId, Op, ReplicaId};
use crate::journal::{self, Block, Sector, Zone, open_superblock};
use crate::oracle::{DiskFacts, Slot, SlotFact};
use crate::sim::simulator::Simulator;
use crate::vsr::io::Superblock;
use crate::vsr::message::Prepare;

impl Simulator {
    /// What a replica can still give of a group: what its disk holds, and what it would write again from memory.
    pub(in crate::sim) fn disk_facts(
        &self,
        replica: ReplicaId,
        group: GroupId,
    ) -> Option<DiskFacts> {
        let superblock = self.superblock_of(replica, group)?;
        let prepares = self.journaled(replica, group);
        let own_head = prepares
            .iter()
            .filter(|prepare| prepare.header.view == superblock.log_view)
            .map(|prepare| prepare.header.op)
            .max();
        let head = superblock.head().max(own_head.unwrap_or_default());
        let checkpoint = superblock.checkpoint.op();
        let limit = checkpoint.0 + u64::from(self.run.knobs.journal_slots);
        let hidden = (head.0 + 1..=limit)
            .rev()
            .map(Op)
            .find(|&op| self.is_op_unreadable((replica, group), op));
        let hidden = hidden.unwrap_or_default();
        let slots = (checkpoint.0 + 1..=head.max(hidden).0).map(Op).map(|op| {
            let place = prepares.binary_search_by_key(&op, |prepare| prepare.header.op);
            let held = place.ok().map(|place| Rc::clone(&prepares[place]));
            let held = held.or_else(|| self.remembered((replica, group), op));
            self.slot_fact((replica, group), &superblock, op, held.as_deref())
        });
        let core = self.group(replica, group);
        Some(DiskFacts {
            replica,
            trusted: core.is_none_or(|core| core.borrow().replica.is_trusted()),
            log_view: superblock.log_view,
            commit_max: superblock.commit_max,
            checkpoint,
            has_snapshot: self.has_snapshot((replica, group)),
            head,
            hidden,
            slots: slots.collect(),
        })
    }

    /// What a running replica still has in memory where its disk has lost it: it writes that again when asked.
    fn remembered(&self, at: (ReplicaId, GroupId), op: Op) -> Option<Rc<Prepare>> {
        let core = self.group(at.0, at.1)?;
        let core = core.borrow();
        let log = core.replica.log();
        let is_lost = log.is_synced(op) && self.is_op_unreadable(at, op);
        log.prepare(op).filter(|_| is_lost).map(Rc::clone)
    }

    /// What a disk says of one op, where `held` is the prepare that can be read.
    fn slot_fact(
        &self,
        at: (ReplicaId, GroupId),
        superblock: &Superblock,
        op: Op,
        held: Option<&Prepare>,
    ) -> SlotFact {
        let mut suffix = superblock.suffix.iter().map(Rc::as_ref);
        let own = held
            .map(|prepare| prepare.header.as_ref())
            .filter(|header| op > superblock.head() && header.view == superblock.log_view);
        let vouched = suffix.find(|header| header.op == op).or(own);
        let vouched = vouched.map(|header| (header.checksum, header.parent));
        let slot = match held {
            None if self.is_op_unreadable(at, op) => Slot::Damaged,
            None => Slot::Empty,
            Some(prepare) => {
                let (checksum, parent) = (prepare.header.checksum, prepare.header.parent);
                let is_named = vouched.is_some_and(|(named, _)| named == checksum);
                if !is_named && self.is_disputed(at, prepare) {
                    // What the header names may have been acknowledged, and went astray.
                    Slot::Damaged
                } else {
                    Slot::Body { checksum, parent }
                }
            }
        };
        SlotFact { op, vouched, slot }
    }

    /// Whether the header beside a prepare is that of another entry of the same op.
    fn is_disputed(&self, (replica, group): (ReplicaId, GroupId), prepare: &Prepare) -> bool {
        let place = journal::slot(prepare.header.op, self.run.knobs.journal_slots);
        let address = journal::address(group, Zone::Headers, place);
        let beside = self.world.disk(replica).durable(address).block();
        let beside = beside.as_ref().and_then(Block::entry);
        beside.is_some_and(|header| {
            header.op == prepare.header.op && header.checksum != prepare.header.checksum
        })
    }

    /// Whether an op that a disk does not give back may have been there: not if its slot is whole
    /// without it, nor if the redundant header never got there, as with a torn append.
    fn is_op_unreadable(&self, (replica, group): (ReplicaId, GroupId), op: Op) -> bool {
        let slots = self.run.knobs.journal_slots;
        let place = journal::slot(op, slots);
        let found = |zone| {
            let address = journal::address(group, zone, place);
            let sector = self.world.disk(replica).durable(address);
            sector.and_then(|block| block.op().filter(|&op| journal::slot(op, slots) == place))
        };
        match (found(Zone::Headers), found(Zone::Prepares)) {
            (Sector::Block(header), _) => header == op,
            (Sector::Damaged, Sector::Block(_)) | (Sector::Empty, _) => false,
            (Sector::Damaged, Sector::Empty | Sector::Damaged) => true,
        }
    }

    /// The readable prepares on a replica's disk that stand in their slots, ascending by op.
    #[must_use]
    pub fn journaled(&self, replica: ReplicaId, group: GroupId) -> Vec<Rc<Prepare>> {
        let zone = journal::zone(group, Zone::Prepares);
        let slots = self.run.knobs.journal_slots;
        let found = self.world.disk(replica).scan(zone).into_iter();
        let mut prepares: Vec<Rc<Prepare>> = found
            .filter_map(|(address, sector)| Some((address, sector.block()?.prepare()?)))
            .filter(|(address, prepare)| {
                journal::place(*address) == journal::slot(prepare.header.op, slots)
            })
            .map(|(_, prepare)| prepare)
            .collect();
        sort_by_key(&mut prepares, |prepare| prepare.header.op);
        prepares
    }

    /// The superblock that a replica's disk would open a group with.
    #[must_use]
    pub fn superblock_of(&self, replica: ReplicaId, group: GroupId) -> Option<Rc<Superblock>> {
        let zone = journal::zone(group, Zone::Superblock);
        let found = self.world.disk(replica).scan(zone).into_iter();
        let copies: Vec<_> = found
            .map(|(_, sector)| sector.and_then(Block::superblock))
            .collect();
        open_superblock(&copies).ok()
    }

    /// Whether a disk was wiped and says nothing yet that others may count on.
    pub(in crate::sim) fn is_unrebuilt(&self, replica: ReplicaId, group: GroupId) -> bool {
        let superblock = self.superblock_of(replica, group);
        superblock.is_none_or(|superblock| superblock.rebuilding)
    }

    /// The identity that a replica's disk holds at an op, in both rings.
    pub(in crate::sim) fn durable_identity(
        &self,
        replica: ReplicaId,
        group: GroupId,
        op: Op,
    ) -> Option<Checksum> {
        let place = journal::slot(op, self.run.knobs.journal_slots);
        let disk = self.world.disk(replica);
        let prepare = disk.durable(journal::address(group, Zone::Prepares, place));
        let header = disk.durable(journal::address(group, Zone::Headers, place));
        let header = header.block()?.header()?;
        let prepare = prepare.block()?.prepare()?;
        let is_whole = prepare.header.checksum == header.checksum && header.op == op;
        is_whole.then_some(header.checksum)
    }

    /// The identity of the entry that boot would find at an op now: boot does without the header ring.
    pub(in crate::sim) fn stored_identity(
        &self,
        replica: ReplicaId,
        group: GroupId,
        op: Op,
    ) -> Option<Checksum> {
        let place = journal::slot(op, self.run.knobs.journal_slots);
        let address = journal::address(group, Zone::Prepares, place);
        let prepare = self.world.disk(replica).readable(address);
        let header = &prepare.block()?.prepare()?.header;
        (header.op == op).then_some(header.checksum)
    }
}
