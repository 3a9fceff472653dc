//! A replica's in-memory log above its checkpoint (protocol section 1). It tracks which headers are
//! known, which bodies are held and synced, and which entries are proven, meaning that the hash
//! chain connects them to the head.

use std::collections::VecDeque;
use std::rc::Rc;

use crate::collections::{VecMap, VecSet};
use crate::ids::{Checksum, Op};
use crate::protocol::entry::{Header, Prepare};

/// The contents of the log at one op.
#[derive(Clone, Debug)]
enum Slot {
    /// Neither the header nor the body is known.
    Missing,
    /// The header is known, but the body is missing.
    Known(Rc<Header>),
    /// The body is in memory. `synced` is set once the entry is fsynced in the WAL.
    Held { prepare: Rc<Prepare>, synced: bool },
}

/// How much of the entry at one op a replica has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SlotState {
    /// Neither the header nor the body is known.
    Missing,
    /// The header is known, but the body is missing.
    Known,
    /// The body is in memory.
    Held {
        /// Whether the prepare and its redundant header are both fsynced in the WAL.
        synced: bool,
    },
    /// The op is at or below the log's floor, so a checkpoint covers it.
    Checkpointed,
}

/// Why [`Log::fill`] rejected an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FillError {
    /// The log already has the body.
    Duplicate,
    /// The log expects a different checksum at this op.
    ChecksumMismatch,
    AboveHead,
    /// The op is at or below the log's floor.
    BelowFloor,
}

/// An entry that was removed from the log because it conflicts with the view's log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct DroppedEntry {
    pub(crate) header: Rc<Header>,
}

/// An entry's place in the hash chain.
#[derive(Clone, Copy, Debug)]
struct Link {
    checksum: Checksum,
    parent: Checksum,
}

impl Link {
    fn of(header: &Header) -> Self {
        let (checksum, parent) = (header.checksum, header.parent);
        Self { checksum, parent }
    }
}

/// A replica's in-memory log. It holds the ops above `floor`, which is normally the checkpoint.
#[derive(Debug)]
pub struct Log {
    floor: Op,
    /// The parent of the first entry. `None` after `skip_to` moved the floor past the checkpoint.
    anchor: Option<Rc<Header>>,
    slots: VecDeque<Slot>,
    proven_from: Op,
    held_through: Op,
    /// Ops whose WAL slot was unreadable at boot and has not been rewritten since.
    damaged: VecSet<Op>,
    /// Ops whose prepare and redundant header disagree on disk. Neither is overwritten until a
    /// view's log shows which one is correct.
    disputed: VecSet<Op>,
    /// Entries that have left memory but may still be in the WAL, where peers can request them. They are
    /// at or below the floor, unless it was lowered after `skip_to`.
    wal_only: VecMap<Op, Link>,
}

impl Log {
    /// Creates a log that has only the group's root entry, op 0.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn new(group: crate::ids::GroupId) -> Self {
        Self::from_checkpoint(Rc::new(Header::root(group)))
    }

    /// Creates an empty log that starts after the checkpoint with header `anchor`.
    #[must_use]
    pub(crate) fn from_checkpoint(anchor: Rc<Header>) -> Self {
        let floor = anchor.op;
        Self {
            floor,
            anchor: Some(anchor),
            slots: VecDeque::new(),
            proven_from: floor.next(),
            held_through: floor,
            damaged: VecSet::new(),
            disputed: VecSet::new(),
            wal_only: VecMap::new(),
        }
    }

    /// The op just before the first one in the log. It is normally the checkpoint.
    #[must_use]
    pub fn floor(&self) -> Op {
        self.floor
    }

    /// The number of ops between the floor and the head, including gaps.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn len(&self) -> usize {
        self.slots.len()
    }

    /// The highest op in the log. Its entry may be missing.
    #[must_use]
    pub fn head(&self) -> Op {
        Op(self.floor.0 + self.slots.len() as u64)
    }

    /// The lowest op that the hash chain connects to the head.
    #[must_use]
    pub fn proven_from(&self) -> Op {
        self.proven_from
    }

    /// The highest op up to which no body is missing. Repair starts after this op.
    #[must_use]
    pub fn held_through(&self) -> Op {
        self.held_through
    }

    fn index(&self, op: Op) -> Option<usize> {
        let index = op.0.checked_sub(self.floor.0 + 1)?;
        usize::try_from(index).ok()
    }

    fn slot(&self, op: Op) -> Option<&Slot> {
        self.slots.get(self.index(op)?)
    }

    fn slot_mut(&mut self, op: Op) -> Option<&mut Slot> {
        let index = self.index(op)?;
        self.slots.get_mut(index)
    }

    /// Returns the header at `op`, if known. At the floor, this is the checkpoint's header.
    #[must_use]
    pub fn header(&self, op: Op) -> Option<&Rc<Header>> {
        if op == self.floor {
            return self.anchor.as_ref();
        }
        match self.slot(op)? {
            Slot::Missing => None,
            Slot::Known(header) => Some(header),
            Slot::Held { prepare, .. } => Some(&prepare.header),
        }
    }

    /// Returns the checksum of the header at `op`, if known.
    #[must_use]
    pub fn identity(&self, op: Op) -> Option<Checksum> {
        self.header(op).map(|header| header.checksum)
    }

    /// Returns the entry at `op`, if its body is in memory.
    #[must_use]
    pub fn prepare(&self, op: Op) -> Option<&Rc<Prepare>> {
        match self.slot(op)? {
            Slot::Held { prepare, .. } => Some(prepare),
            Slot::Missing | Slot::Known(_) => None,
        }
    }

    #[must_use]
    pub fn state(&self, op: Op) -> SlotState {
        if op <= self.floor {
            return SlotState::Checkpointed;
        }
        match self.slot(op) {
            None | Some(Slot::Missing) => SlotState::Missing,
            Some(Slot::Known(_)) => SlotState::Known,
            Some(Slot::Held { synced, .. }) => SlotState::Held { synced: *synced },
        }
    }

    /// Whether the entry at `op` is fsynced in the WAL.
    #[must_use]
    pub fn is_synced(&self, op: Op) -> bool {
        self.state(op) == SlotState::Held { synced: true }
    }

    /// Returns the headers from `from` or the floor up to the first gap or the head, omitting op 0.
    #[must_use]
    pub(crate) fn headers_from(&self, from: Op) -> Vec<Rc<Header>> {
        let mut headers = Vec::new();
        let mut op = Op(from.max(self.floor).0.max(1));
        while let Some(header) = self.header(op) {
            headers.push(Rc::clone(header));
            op = op.next();
        }
        headers
    }

    /// Appends an entry, or returns false unless it follows the head. Does not check its parent.
    #[must_use]
    pub(crate) fn append(&mut self, prepare: Rc<Prepare>) -> bool {
        if prepare.header.op != self.head().next() {
            return false;
        }
        self.slots.push_back(Slot::Held {
            prepare,
            synced: false,
        });
        self.advance_held();
        true
    }

    /// Stores the missing body of an op at or below the head. If the expected checksum is not known
    /// yet, any entry is accepted, and `prove` verifies it later.
    ///
    /// # Errors
    /// Fails if the op is outside the log, already has its body, or has a different checksum.
    pub(crate) fn fill(&mut self, prepare: &Rc<Prepare>) -> Result<(), FillError> {
        let op = prepare.header.op;
        if op <= self.floor {
            return Err(FillError::BelowFloor);
        }
        let expected = self.expected_checksum(op);
        let Some(slot) = self.slot_mut(op) else {
            return Err(FillError::AboveHead);
        };
        if expected.is_some_and(|expected| expected != prepare.header.checksum) {
            return Err(FillError::ChecksumMismatch);
        }
        if matches!(slot, Slot::Held { .. }) {
            return Err(FillError::Duplicate);
        }
        *slot = Slot::Held {
            prepare: Rc::clone(prepare),
            synced: false,
        };
        self.advance_held();
        Ok(())
    }

    /// Stores an entry without verifying its checksum. Only mutation M27 uses this.
    ///
    /// # Errors
    /// Fails if the op is outside the log.
    pub(crate) fn fill_unchecked(&mut self, prepare: &Rc<Prepare>) -> Result<(), FillError> {
        let slot = self
            .slot_mut(prepare.header.op)
            .ok_or(FillError::AboveHead)?;
        *slot = Slot::Held {
            prepare: Rc::clone(prepare),
            synced: false,
        };
        self.advance_held();
        Ok(())
    }

    /// Returns the checksum that the entry at `op` must have. It is known for proven ops, and for
    /// the parent of the lowest proven op.
    fn expected_checksum(&self, op: Op) -> Option<Checksum> {
        if op.next() == self.proven_from {
            return self.header(self.proven_from).map(|header| header.parent);
        }
        if op >= self.proven_from {
            return self.identity(op);
        }
        None
    }

    /// Records that the WAL slot of `op` was corrupt at boot, so the replica must not nack it. Ops
    /// at or below the floor are ignored. If the prepare itself was readable, it becomes disputed
    /// and no longer counts as synced.
    pub(crate) fn mark_damaged(&mut self, op: Op) {
        if op <= self.floor {
            return;
        }
        self.damaged.insert(op);
        if let Some(Slot::Held { synced, .. }) = self.slot_mut(op) {
            *synced = false;
            self.disputed.insert(op);
        }
    }

    /// Forgets the corrupt slots above the head, which can hide no op of a new configuration.
    pub(super) fn forget_damage_above_head(&mut self) {
        let _ = self.damaged.split_off(&self.head().next());
    }

    /// Takes the half-written entries that the hash chain has since verified, to be rewritten.
    pub(crate) fn take_proven_disputed(&mut self) -> Vec<Rc<Prepare>> {
        let proven = self.disputed.split_off(&self.proven_from);
        let entries = proven.into_iter();
        entries.filter_map(|op| self.prepare(op).cloned()).collect()
    }

    /// Takes the half-written entries up to `executed`. They were proven when they were executed, but a later
    /// log moves `proven_from` above them.
    pub(super) fn take_executed_disputed(&mut self, executed: Op) -> Vec<Rc<Prepare>> {
        let later = self.disputed.split_off(&executed.next());
        let entries = std::mem::replace(&mut self.disputed, later).into_iter();
        entries.filter_map(|op| self.prepare(op).cloned()).collect()
    }

    /// Whether the WAL slot of `op` was corrupt at boot and has not been rewritten.
    #[must_use]
    pub fn is_damaged(&self, op: Op) -> bool {
        self.damaged.contains(&op)
    }

    /// The highest op whose WAL slot is corrupt.
    #[must_use]
    pub fn damaged_max(&self) -> Option<Op> {
        self.damaged.last().copied()
    }

    /// Marks an entry as fsynced. Returns false if the log no longer has it.
    pub(crate) fn mark_synced(&mut self, op: Op, checksum: Checksum) -> bool {
        match self.slot_mut(op) {
            Some(Slot::Held { prepare, synced }) if prepare.header.checksum == checksum => {
                *synced = true;
                self.damaged.remove(&op);
                true
            }
            _ => false,
        }
    }

    /// Installs the headers of a view's log, and returns the entries dropped because they conflict
    /// with those headers or lie above `head`. `head` is the last op of `suffix`, or the commit
    /// point if `suffix` is empty.
    pub(crate) fn install(&mut self, suffix: &[Rc<Header>], head: Op) -> Vec<DroppedEntry> {
        let head = head.max(self.floor);
        let mut dropped = Vec::new();
        while self.head() > head {
            if let Some(slot) = self.slots.pop_back() {
                dropped.extend(slot.into_dropped());
            }
        }
        while self.head() < head {
            self.slots.push_back(Slot::Missing);
        }
        for header in suffix {
            let Some(slot) = self.slot_mut(header.op) else {
                continue;
            };
            if !slot.agrees_with(header) {
                let old = std::mem::replace(slot, Slot::Known(Rc::clone(header)));
                dropped.extend(old.into_dropped());
            }
        }
        let suffix_start = suffix.first().map_or(head.next(), |header| header.op);
        self.proven_from = suffix_start.max(self.floor.next());
        self.held_through = Op(self.held_through.0.min(head.0));
        self.recount_held();
        dropped
    }

    /// Inserts an entry that was read from the WAL at boot, and raises the head to it if necessary.
    pub(crate) fn insert_recovered(&mut self, prepare: Rc<Prepare>) {
        let op = prepare.header.op;
        while self.head() < op {
            self.slots.push_back(Slot::Missing);
        }
        if let Some(slot) = self.slot_mut(op) {
            *slot = Slot::Held {
                prepare,
                synced: true,
            };
        }
        self.advance_held();
    }

    /// Inserts a header that was read from disk at boot, unless the log already has one at that op.
    pub(crate) fn insert_header(&mut self, header: &Rc<Header>) {
        while self.head() < header.op {
            self.slots.push_back(Slot::Missing);
        }
        if let Some(slot @ Slot::Missing) = self.slot_mut(header.op) {
            *slot = Slot::Known(Rc::clone(header));
        }
    }

    /// Sets the lowest op that the hash chain connects to the head, after recovery.
    pub(crate) fn set_proven_from(&mut self, op: Op) {
        self.proven_from = op.max(self.floor.next());
    }

    /// Moves the floor to a newly durable checkpoint, and discards the entries that the checkpoint
    /// covers. `slots` is the size of the WAL, which limits how long those entries stay readable on
    /// disk.
    pub(crate) fn rebase(&mut self, anchor: Rc<Header>, slots: u32) {
        let floor = anchor.op;
        while self.floor > floor {
            self.slots.push_front(Slot::Missing);
            self.floor = self.floor.previous();
        }
        self.raise_floor(floor);
        self.anchor = Some(anchor);
        self.held_through = floor;
        self.advance_held();
        let oldest = self.head().next().0.saturating_sub(u64::from(slots));
        self.wal_only.drain(..Op(oldest).min(floor.next()));
    }

    /// Raises the floor to an op whose header is unknown, because a view's log starts further ahead
    /// than the WAL can hold. The skipped entries stay on disk.
    pub(crate) fn skip_to(&mut self, floor: Op) {
        if floor > self.floor {
            self.raise_floor(floor);
            self.anchor = None;
            self.held_through = floor;
            self.advance_held();
        }
    }

    fn raise_floor(&mut self, floor: Op) {
        while self.floor < floor {
            self.floor = self.floor.next();
            let Some(slot) = self.slots.pop_front() else {
                self.floor = floor;
                break;
            };
            if let Slot::Held { prepare, .. } = slot {
                self.wal_only.insert(self.floor, Link::of(&prepare.header));
            }
        }
        self.damaged = self.damaged.split_off(&floor.next());
        self.disputed = self.disputed.split_off(&floor.next());
        self.proven_from = self.proven_from.max(floor.next());
    }

    /// Records that an entry below the in-memory log is still in the WAL, to serve it for repair.
    pub(crate) fn track_in_wal(&mut self, header: &Header) {
        if header.op <= self.floor {
            self.wal_only.insert(header.op, Link::of(header));
        }
    }

    /// Returns the checksum at `op` if the body is in memory or is believed to be in the WAL.
    #[must_use]
    pub fn held_checksum(&self, op: Op) -> Option<Checksum> {
        match self.prepare(op) {
            Some(prepare) => Some(prepare.header.checksum),
            None => self.wal_only.get(&op).map(|it| it.checksum),
        }
    }

    /// The number of entries that have left memory but may still be in the WAL.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn tracked_in_wal(&self) -> usize {
        self.wal_only.len()
    }

    /// Returns the checksum of the entry that the WAL should have at `op`. Below the floor this is
    /// only a hint: the write may never have completed, or the slot may have been reused.
    #[must_use]
    pub fn on_disk(&self, op: Op) -> Option<Checksum> {
        // Entries that `skip_to` passed over are still on disk when a snapshot lowers the floor again.
        if self.prepare(op).is_none() {
            return self.wal_only.get(&op).map(|it| it.checksum);
        }
        self.identity(op).filter(|_| self.is_synced(op))
    }

    /// Returns the lowest op that the hash chain connects to `top`, looking no further down than `lowest`. An
    /// entry below it that has left memory may be one that a view change truncated, if the write of its
    /// replacement was lost or a state transfer skipped it.
    pub(in crate::protocol) fn chained_from(&self, top: &Header, lowest: Op) -> Op {
        let (mut from, mut expected) = (top.op.next(), top.checksum);
        while from > lowest {
            let op = from.previous();
            let held = self.prepare(op).map(|it| Link::of(&it.header));
            match held.or_else(|| self.wal_only.get(&op).copied()) {
                Some(link) if link.checksum == expected => (from, expected) = (op, link.parent),
                _ => break,
            }
        }
        from
    }

    /// Verifies the hash chain downwards from the lowest proven op to `executed + 1`, stopping at a
    /// gap. An entry that does not match its child's parent checksum is dropped and returned.
    pub(crate) fn prove(&mut self, executed: Op) -> Vec<DroppedEntry> {
        let mut dropped = Vec::new();
        let lowest = executed.max(self.floor).next();
        while self.proven_from > lowest {
            let below = self.proven_from.previous();
            let expected = self.header(self.proven_from).map(|header| header.parent);
            let Some(found) = self.identity(below) else {
                break;
            };
            if Some(found) == expected {
                self.proven_from = below;
                continue;
            }
            if let Some(slot) = self.slot_mut(below) {
                let old = std::mem::replace(slot, Slot::Missing);
                dropped.extend(old.into_dropped());
            }
            self.recount_held();
            break;
        }
        dropped
    }

    /// Whether the hash chain connects to the last executed op, or is not yet verified that far.
    #[must_use]
    pub(crate) fn links_to(&self, executed: Op) -> bool {
        if self.proven_from > executed.next() {
            return true;
        }
        let ends = self.header(executed.next()).zip(self.identity(executed));
        ends.is_none_or(|(next, executed)| next.parent == executed)
    }

    /// Whether every header is at its own op, and `held_through` ends at the first missing body.
    pub(super) fn has_consistent_slots(&self) -> bool {
        let mut ops = (self.floor.0 + 1..=self.head().0).map(Op);
        let held = ops.clone().take_while(|&op| self.prepare(op).is_some());
        held.last().unwrap_or(self.floor) == self.held_through
            && ops.all(|op| self.header(op).is_none_or(|header| header.op == op))
    }

    fn advance_held(&mut self) {
        while matches!(self.slot(self.held_through.next()), Some(Slot::Held { .. })) {
            self.held_through = self.held_through.next();
        }
    }

    /// Recomputes `held_through` after entries may have been dropped.
    fn recount_held(&mut self) {
        let mut op = self.held_through;
        let mut lowest_hole = None;
        // Only entries from the parent of `proven_from` upwards can have been dropped, so the scan
        // is short: at most a pipeline plus the entries that repair has fetched.
        while op > self.floor {
            match self.slot(op) {
                Some(Slot::Held { .. }) => {}
                _ => lowest_hole = Some(op),
            }
            if op < self.proven_from.previous() {
                break;
            }
            op = op.previous();
        }
        if let Some(hole) = lowest_hole {
            self.held_through = hole.previous();
        }
        self.advance_held();
    }
}

impl Slot {
    /// An entry is kept only if it has the checksum that the view's log gives for its op. Equal op numbers prove
    /// nothing, because two primaries can each prepare an entry for the same op.
    fn agrees_with(&self, header: &Header) -> bool {
        match self {
            Self::Missing => false,
            Self::Known(known) => known.checksum == header.checksum,
            Self::Held { prepare, .. } => prepare.header.checksum == header.checksum,
        }
    }

    fn into_dropped(self) -> Option<DroppedEntry> {
        match self {
            Self::Missing => None,
            Self::Known(header) => Some(DroppedEntry { header }),
            Self::Held { prepare, .. } => Some(DroppedEntry {
                header: Rc::clone(&prepare.header),
            }),
        }
    }
}

#[cfg(test)]
mod tests;
