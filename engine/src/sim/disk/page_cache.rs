//! The page cache outside of fsync: it outlives a killed process, is written back in the
//! background, and may partly reach the disk before a power loss.

use std::ops::Range;

use vsr::collections::sort_by;
use vsr::journal::Sector;

use crate::prng::{Draw, Purpose};
use crate::scenario::fault::FaultKind;
use crate::sim::disk::{Block, CachedWrite, Disk, Operation, State, SyncState, saturating_u32};

/// The age at which a dirty page is written back: Linux's default `dirty_expire_centisecs`.
const DIRTY_EXPIRY_MICROS: u64 = 30_000_000;

/// Which cached writes an inspection of the disk sees on top of the durable blocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Layer {
    /// None: what is sure to survive a power loss.
    Durable,
    /// Those that an ignored fsync reported as durable.
    Synced,
    /// Those that outlive a kill: all but the pages of a failed fsync.
    AfterKill,
    /// All of them: what a read returns.
    Cached,
}

impl Layer {
    pub(super) fn shows<B>(self, write: &CachedWrite<B>) -> bool {
        match self {
            Self::Durable => false,
            Self::Synced => write.sync_state == SyncState::FalselySynced,
            Self::AfterKill => write.sync_state != SyncState::SyncFailed,
            Self::Cached => true,
        }
    }
}

/// The writes and discards that a power cut would lose now. It predicts a partial writeback.
#[derive(Clone, Debug)]
pub(crate) struct Unsynced {
    /// Identifies the disk and its next crash.
    key: u64,
    numbers: Vec<u64>,
}

impl Unsynced {
    pub(crate) fn count(&self) -> usize {
        self.numbers.len()
    }

    /// Whether a partial writeback would keep each of them, if the disk had this seed.
    pub(crate) fn kept_with(&self, seed: u64) -> impl Iterator<Item = bool> {
        let numbers = self.numbers.iter();
        numbers.map(move |&number| is_kept(seed, self.key, number))
    }
}

fn is_kept(seed: u64, key: u64, number: u64) -> bool {
    Draw::keyed(seed, Purpose::Writeback, [key, number]).chance(500_000)
}

impl<B: Clone> Disk<B> {
    pub(crate) fn sector_in(&self, layer: Layer, address: u64) -> Sector<B> {
        self.state.borrow().sector(layer, address)
    }

    /// Returns the sorted addresses in a range that hold a block, intact or corrupt.
    pub(crate) fn addresses_in(&self, layer: Layer, range: Range<u64>) -> Vec<u64> {
        let mut addresses = self.addresses(range.clone());
        let durable = addresses.len();
        for write in &self.state.borrow().volatile {
            if layer.shows(write) && range.contains(&write.address) {
                addresses.push(write.address);
            }
        }
        if addresses.len() > durable {
            sort_by(&mut addresses, Ord::cmp);
            addresses.dedup();
        }
        addresses
    }

    /// The completed writes in a range that are not durable.
    pub(crate) fn cached_in(&self, range: &Range<u64>) -> Vec<B> {
        let state = self.state.borrow();
        let writes = state
            .volatile
            .iter()
            .filter(|it| range.contains(&it.address));
        writes.map(|it| it.block.content.clone()).collect()
    }

    /// Whether a write to an address is in flight or cached.
    pub(crate) fn is_being_overwritten(&self, target: u64) -> bool {
        let state = self.state.borrow();
        let mut in_flight = state.in_flight.iter();
        in_flight.any(|it| matches!(it.1, Operation::Write { address, .. } if address == target))
            || state.volatile.iter().any(|it| it.address == target)
    }

    /// Whether a write or a discard is not durable yet.
    pub(crate) fn is_dirty(&self) -> bool {
        let state = self.state.borrow();
        !state.volatile.is_empty() || !state.discarded.is_empty()
    }

    pub(crate) fn unsynced_changes(&self) -> Unsynced {
        let state = self.state.borrow();
        let mut numbers = Vec::from_iter(state.discarded.iter().map(|it| !it.completed));
        for write in &state.volatile {
            if write.sync_state != SyncState::SyncFailed {
                numbers.push(write.block.write);
            }
        }
        for (number, operation) in &state.in_flight {
            if matches!(operation, Operation::Write { .. }) {
                numbers.push(*number);
            }
        }
        let key = state.writeback_key(state.faults.crashes + 1);
        Unsynced { key, numbers }
    }

    /// Simulates `kill -9`. Operations in flight never complete, and the cache stays as it is,
    /// except for the pages of a failed fsync, which the next process bypasses. Returns the number
    /// of lost writes.
    pub(crate) fn kill(&self) -> u32 {
        let state = &mut *self.state.borrow_mut();
        let in_flight = std::mem::take(&mut state.in_flight);
        let is_write = |it: &&(u64, Operation<B>)| matches!(it.1, Operation::Write { .. });
        let writes = in_flight.iter().filter(is_write).count() + state.volatile.len();
        state
            .volatile
            .retain(|write| write.sync_state != SyncState::SyncFailed);
        state.faults.slow_until_micros = 0;
        state.has_sync_failed = false;
        saturating_u32(writes - state.volatile.len())
    }

    /// Writes back the dirty pages that have expired, whether or not a process is running.
    pub(crate) fn write_back_expired(&self) {
        let state = &mut *self.state.borrow_mut();
        if state.has(FaultKind::IgnoredFsync) || state.has(FaultKind::HungDisk) {
            return;
        }
        let expiry = DIRTY_EXPIRY_MICROS * u64::from(state.faults.slow_factor);
        let now = self.clock.now_micros();
        let is_expired = |write: &&CachedWrite<B>| {
            write.sync_state == SyncState::Dirty && write.cached_micros + expiry <= now
        };
        if let Some(newest) = state.volatile.iter().rfind(is_expired) {
            for write in state.volatile.iter().filter(is_expired) {
                state.written_back.insert(write.address, write.block.write);
            }
            state.make_durable(newest.completed);
        }
    }

    /// Whether the durable block at an address got there without an fsync.
    pub(crate) fn is_written_back(&self, address: u64) -> bool {
        let state = self.state.borrow();
        let durable = state.durable.get(address);
        durable.is_some_and(|it| state.written_back.get(&address) == Some(&it.block.write))
    }
}

impl<B: Clone> State<B> {
    fn writeback_key(&self, crash: u64) -> u64 {
        u64::from(self.replica) << 48 | crash
    }

    /// Makes each unsynced write and discard durable with probability 1/2, regardless of its age.
    pub(super) fn write_back_some(&mut self) {
        let (seed, key) = (self.seed, self.writeback_key(self.faults.crashes));
        let is_kept = |number| is_kept(seed, key, number);
        // Discards are numbered apart from writes.
        self.discarded.retain(|freed| !is_kept(!freed.completed));
        for write in std::mem::take(&mut self.volatile) {
            if write.sync_state != SyncState::SyncFailed && is_kept(write.block.write) {
                self.written_back.insert(write.address, write.block.write);
                self.persist(write.address, write.block);
            } else {
                self.volatile.push(write);
            }
        }
        for (write, operation) in std::mem::take(&mut self.in_flight) {
            match operation {
                Operation::Write {
                    address, content, ..
                } if is_kept(write) => {
                    self.written_back.insert(address, write);
                    self.persist(address, Block { write, content });
                }
                lost => self.in_flight.push((write, lost)),
            }
        }
    }
}

#[cfg(test)]
mod tests;
