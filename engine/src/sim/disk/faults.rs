//! Disk faults: corruption, torn and misdirected writes, ignored fsyncs and slow I/O. Random faults are only
//! proposed here. The simulator applies them if the fault atlas allows.

use crate::collections::sort_by;
use crate::prng::{Draw, Purpose, Rng};
use crate::sim::disk::sparse::Shelf;
use crate::sim::disk::{Block, Disk, Operation, Standing, State, Stored, count};

/// Probabilities of random disk faults, in ppm. A zero rate uses no random draw.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DiskDice {
    /// Probability that a crash tears a write that is in flight or not synced.
    pub tear_per_million: u32,
    /// Probability that a written block is corrupted.
    pub rot_per_million: u32,
    /// Probability that a written block lands at another address in its zone.
    pub misdirect_per_million: u32,
}

/// A random fault proposed for a block that has just become durable.
#[derive(Clone, Debug)]
pub enum Whim {
    /// Corrupt the block.
    Rot { address: u64 },
    /// Move the block to a wrong address.
    Misdirect {
        address: u64,
        /// Picks the wrong address.
        rng: Rng,
    },
}

/// The writes lost in a crash or process exit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outage<B> {
    /// The number of writes that were in flight or not durable.
    pub writes_lost: u32,
    /// The sorted addresses that torn writes left corrupt.
    pub torn: Vec<u64>,
    /// Lost writes that an ignored fsync had reported as durable.
    pub unkept: Vec<(u64, B)>,
}

/// A disk's active faults and random fault rates.
pub(in crate::sim) struct Troubles {
    pub(in crate::sim) dice: DiskDice,
    pub(in crate::sim) lies: bool,
    pub(in crate::sim) tears: bool,
    pub(in crate::sim) slow_factor: u32,
    pub(in crate::sim) slow_until_micros: u64,
    crashes: u64,
    whims: Vec<Whim>,
}

impl Default for Troubles {
    fn default() -> Self {
        Self {
            dice: DiskDice::default(),
            lies: false,
            tears: false,
            slow_factor: 1,
            slow_until_micros: 0,
            crashes: 0,
            whims: Vec::new(),
        }
    }
}

impl<B: Clone> Disk<B> {
    /// Sets the random fault rates for future writes and crashes.
    pub fn set_dice(&self, rates: DiskDice) {
        self.state.borrow_mut().troubles.dice = rates;
    }

    /// Returns and clears the random faults proposed since the last call.
    #[must_use]
    pub fn take_whims(&self) -> Vec<Whim> {
        std::mem::take(&mut self.state.borrow_mut().troubles.whims)
    }

    #[must_use]
    pub fn has_whims(&self) -> bool {
        !self.state.borrow().troubles.whims.is_empty()
    }

    /// Returns the last durable write to an address, even if it has since been corrupted. For the
    /// simulator only: a replica must never see this.
    #[must_use]
    pub fn pristine(&self, address: u64) -> Option<B> {
        let state = self.state.borrow();
        let stored = state.durable.get(address);
        stored.map(|stored| stored.block.content.clone())
    }

    /// Returns the newest cached, not yet durable write to an address.
    #[must_use]
    pub fn cached(&self, address: u64) -> Option<B> {
        let state = self.state.borrow();
        let written = state.volatile.iter();
        let newest = written
            .filter(|entry| entry.address == address)
            .max_by_key(|entry| entry.block.write);
        newest.map(|entry| entry.block.content.clone())
    }

    /// Corrupts the durable block at `address` until it is rewritten. Returns `false` if it was
    /// already corrupt.
    pub fn damage(&self, address: u64) -> bool {
        self.state.borrow_mut().damaged.insert(address)
    }

    /// Resets an address to never written, but keeps any newer write in the cache.
    pub fn erase(&self, address: u64) {
        let mut state = self.state.borrow_mut();
        state.damaged.remove(&address);
        let erased = state.durable.remove(address);
        let write = erased.map_or(0, |stored| stored.block.write);
        state
            .volatile
            .retain(|entry| entry.address != address || entry.block.write > write);
    }

    /// Erases the whole disk. Only call this while the replica is down, with no operation in
    /// flight.
    pub fn wipe(&self) {
        let mut state = self.state.borrow_mut();
        state.durable = Shelf::default();
        state.volatile.clear();
        state.damaged.clear();
    }

    /// Misdirects the last durable write to `from`: `from` reverts to its previous contents, and
    /// the block overwrites `to`. Returns `false` if `from` holds no block.
    pub fn misdirect(&self, from: u64, to: u64) -> bool {
        let mut state = self.state.borrow_mut();
        let Some(Stored { block, before }) = state.durable.remove(from) else {
            return false;
        };
        state.damaged.remove(&from);
        state.damaged.remove(&to);
        if let Some(block) = before {
            let before = None;
            *state.durable.place(from) = Some(Stored { block, before });
        }
        let overwritten = state.durable.remove(to).map(|stored| stored.block);
        let write = overwritten.as_ref().map_or(0, |older| older.write);
        let stray = Block {
            write: block.write.max(write),
            content: block.content,
        };
        let stored = Stored {
            block: stray,
            before: overwritten,
        };
        *state.durable.place(to) = Some(stored);
        true
    }

    /// Sets whether the next crash tears every write that is not durable.
    pub fn set_tearing(&self, tears: bool) {
        self.state.borrow_mut().troubles.tears = tears;
    }

    /// Whether the next crash tears every write that is not durable.
    #[must_use]
    pub fn tears(&self) -> bool {
        self.state.borrow().troubles.tears
    }

    /// Sets whether the disk ignores fsync: it reports success, but a crash loses the writes. Once
    /// this is switched off, the next fsync persists everything still cached.
    pub fn set_lying(&self, ignores: bool) {
        self.state.borrow_mut().troubles.lies = ignores;
    }

    #[must_use]
    pub fn lies(&self) -> bool {
        self.state.borrow().troubles.lies
    }

    /// Multiplies the latency of future operations by `factor`.
    pub fn set_slow_factor(&self, factor: u32) {
        self.state.borrow_mut().troubles.slow_factor = factor;
    }

    #[must_use]
    pub fn slow_factor(&self) -> u32 {
        self.state.borrow().troubles.slow_factor
    }

    /// Simulates power loss. In-flight operations never complete, unsynced writes are lost, and
    /// torn writes leave their sectors corrupt.
    pub fn crash(&self) -> Outage<B> {
        let mut state = self.state.borrow_mut();
        state.troubles.crashes += 1;
        state.troubles.slow_until_micros = 0;
        state.bring_back_discarded();
        let in_flight = std::mem::take(&mut state.in_flight);
        let cached = std::mem::take(&mut state.volatile);
        let in_flight = in_flight.iter().filter_map(|(number, operation)| {
            let Operation::Write { address, .. } = operation else {
                return None;
            };
            Some((*number, *address))
        });
        let mut exposed: Vec<(u64, u64)> = in_flight.collect();
        let mut unkept = Vec::new();
        let mut writes_lost = count(exposed.len());
        for entry in cached {
            writes_lost += 1;
            match entry.standing {
                Standing::Reported => unkept.push((entry.address, entry.block.content)),
                Standing::Dirty => exposed.push((entry.block.write, entry.address)),
                // The cache was no longer going to write this block, so it cannot be torn.
                Standing::Forgotten => {}
            }
        }
        exposed.retain(|&(write, _)| state.is_torn(write));
        let mut torn: Vec<u64> = exposed.into_iter().map(|(_, address)| address).collect();
        sort_by(&mut torn, Ord::cmp);
        torn.dedup();
        state.damaged.extend(torn.iter().copied());
        state.troubles.tears = false;
        state.failures.begin_anew();
        Outage {
            writes_lost,
            torn,
            unkept,
        }
    }
}

impl<B> State<B> {
    fn is_torn(&self, write: u64) -> bool {
        let troubles = &self.troubles;
        let chance = troubles.dice.tear_per_million;
        if troubles.tears || chance == 0 {
            return troubles.tears;
        }
        let key = [u64::from(self.replica) << 48 | troubles.crashes, write];
        Draw::keyed(self.seed, Purpose::Tear, key).chance(chance)
    }

    /// Randomly proposes corruption or misdirection for a write that has just become durable.
    pub(in crate::sim) fn roll_whims(&mut self, address: u64, write: u64) {
        let rates = self.troubles.dice;
        let key = [u64::from(self.replica), write];
        if rates.rot_per_million > 0
            && Draw::keyed(self.seed, Purpose::Rot, key).chance(rates.rot_per_million)
        {
            self.troubles.whims.push(Whim::Rot { address });
        }
        if rates.misdirect_per_million > 0 {
            let mut rng = Rng::keyed(self.seed, Purpose::Misdirect, key);
            if rng.chance(rates.misdirect_per_million) {
                self.troubles.whims.push(Whim::Misdirect { address, rng });
            }
        }
    }
}

impl<B> Outage<B> {
    /// Whether any write that the disk had reported as durable was lost.
    pub fn broke_promises(&self) -> bool {
        !self.unkept.is_empty()
    }
}

#[cfg(test)]
mod tests;
