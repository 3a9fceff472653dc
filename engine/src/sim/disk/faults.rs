//! Disk faults: corruption, torn and misdirected writes, ignored fsyncs, and slow or hung I/O. The
//! disk only proposes random faults. The simulator applies those that the cluster can survive.

use vsr::collections::{VecSet, sort_by};

use crate::prng::{Draw, Purpose, Rng};
use crate::scenario::fault::{FaultKind, FaultSet};
use crate::sim::disk::sparse::SparseArray;
use crate::sim::disk::{Block, Disk, Operation, State, Stored, SyncState, saturating_u32};

/// Probabilities of random disk faults, in ppm. A zero rate does not use the PRNG.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct DiskFaultRates {
    /// Probability that a crash tears a write that is in flight or not synced.
    pub(crate) tear_per_million: u32,
    /// Probability that a written block is corrupted.
    pub(crate) rot_per_million: u32,
    /// Probability that a written block lands at another address in its zone.
    pub(crate) misdirect_per_million: u32,
}

/// A random fault proposed for a block that has just become durable.
#[derive(Clone, Debug)]
pub(crate) enum ProposedFault {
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
pub(crate) struct CrashLoss<B> {
    /// The number of writes that were in flight or not durable.
    pub(crate) writes_lost: u32,
    /// The sorted addresses that torn writes left corrupt.
    pub(crate) torn: Vec<u64>,
    /// Lost writes that an ignored fsync had reported as durable.
    pub(crate) unkept: Vec<(u64, B)>,
}

/// A disk's active faults and random fault rates.
pub(in crate::sim) struct FaultState {
    pub(in crate::sim) rates: DiskFaultRates,
    pub(super) active: FaultSet,
    /// The operations that came due while the disk hung.
    pub(super) hung: Vec<u64>,
    pub(in crate::sim) slow_factor: u32,
    pub(in crate::sim) slow_until_micros: u64,
    pub(super) crashes: u64,
    /// The first address of each range that was refused since the disk became full.
    pub(super) refused: VecSet<u64>,
    proposed: Vec<ProposedFault>,
}

impl Default for FaultState {
    fn default() -> Self {
        Self {
            rates: DiskFaultRates::default(),
            active: FaultSet::default(),
            refused: VecSet::new(),
            hung: Vec::new(),
            slow_factor: 1,
            slow_until_micros: 0,
            crashes: 0,
            proposed: Vec::new(),
        }
    }
}

impl<B: Clone> Disk<B> {
    pub(crate) fn set_fault_rates(&self, rates: DiskFaultRates) {
        self.state.borrow_mut().faults.rates = rates;
    }

    /// Returns and clears the random faults proposed since the last call.
    #[must_use]
    pub(crate) fn take_proposed_faults(&self) -> Vec<ProposedFault> {
        std::mem::take(&mut self.state.borrow_mut().faults.proposed)
    }

    #[must_use]
    pub(crate) fn has_proposed_faults(&self) -> bool {
        !self.state.borrow().faults.proposed.is_empty()
    }

    /// Returns the last durable write to an address, even if it has since been corrupted. For the
    /// simulator only: a replica must never see this.
    #[must_use]
    pub(crate) fn original_content(&self, address: u64) -> Option<B> {
        let state = self.state.borrow();
        let stored = state.durable.get(address);
        stored.map(|stored| stored.block.content.clone())
    }

    /// Returns the newest cached, not yet durable write to an address.
    #[must_use]
    pub(crate) fn cached(&self, address: u64) -> Option<B> {
        let state = self.state.borrow();
        let written = state.volatile.iter();
        let newest = written
            .filter(|entry| entry.address == address)
            .max_by_key(|entry| entry.block.write);
        newest.map(|entry| entry.block.content.clone())
    }

    /// Corrupts the durable block at `address` until it is rewritten. False if already corrupt.
    pub(crate) fn damage(&self, address: u64) -> bool {
        let mut state = self.state.borrow_mut();
        let is_new = state.damaged.insert(address);
        if is_new {
            state.torn.remove(&address);
        }
        is_new
    }

    /// Whether the latest damage at an address was a torn write, even if it has been rewritten since.
    pub(crate) fn was_torn(&self, address: u64) -> bool {
        self.state.borrow().torn.contains(&address)
    }

    /// Resets an address to never written, but keeps any newer write in the cache.
    pub(crate) fn erase(&self, address: u64) {
        let mut state = self.state.borrow_mut();
        state.damaged.remove(&address);
        let erased = state.durable.remove(address);
        let write = erased.map_or(0, |stored| stored.block.write);
        state
            .volatile
            .retain(|entry| entry.address != address || entry.block.write > write);
    }

    /// Erases the whole disk. The replica must be down, with no operation in flight.
    pub(crate) fn wipe(&self) {
        let mut state = self.state.borrow_mut();
        state.durable = SparseArray::default();
        state.volatile.clear();
        state.discarded.clear();
        state.damaged.clear();
    }

    /// Misdirects the last durable write to `from`: `from` reverts to its previous contents, and
    /// the block overwrites `to`. Returns `false` if `from` holds no block.
    pub(crate) fn misdirect(&self, from: u64, to: u64) -> bool {
        let mut state = self.state.borrow_mut();
        let Some(Stored { block, previous }) = state.durable.remove(from) else {
            return false;
        };
        state.damaged.remove(&from);
        state.damaged.remove(&to);
        state.torn.remove(&to);
        if let Some(block) = previous {
            let previous = None;
            *state.durable.slot_mut(from) = Some(Stored { block, previous });
        }
        let overwritten = state.durable.remove(to).map(|stored| stored.block);
        let write = overwritten.as_ref().map_or(0, |older| older.write);
        let stray = Block {
            write: block.write.max(write),
            content: block.content,
        };
        let stored = Stored {
            block: stray,
            previous: overwritten,
        };
        *state.durable.slot_mut(to) = Some(stored);
        true
    }

    /// Sets whether the next crash tears every write that is not durable.
    #[cfg(test)]
    pub(crate) fn set_tears_on_crash(&self, tears: bool) {
        self.set_fault(FaultKind::TornWrites, tears);
    }

    #[must_use]
    pub(crate) fn tears_on_crash(&self) -> bool {
        self.faults().contains(FaultKind::TornWrites)
    }

    /// Sets whether the disk ignores fsync: it reports success, but a crash loses the writes. Once
    /// this is switched off, the next fsync persists everything still cached.
    #[cfg(test)]
    pub(crate) fn set_ignores_fsync(&self, ignores: bool) {
        self.set_fault(FaultKind::IgnoredFsync, ignores);
    }

    #[must_use]
    pub(crate) fn ignores_fsync(&self) -> bool {
        self.faults().contains(FaultKind::IgnoredFsync)
    }

    /// Multiplies the latency of future operations by `factor`.
    pub(crate) fn set_slow_factor(&self, factor: u32) {
        self.set_fault(FaultKind::SlowDisk, factor != 1);
        self.state.borrow_mut().faults.slow_factor = factor;
    }

    #[must_use]
    pub(crate) fn slow_factor(&self) -> u32 {
        self.state.borrow().faults.slow_factor
    }

    pub(crate) fn faults(&self) -> FaultSet {
        self.state.borrow().faults.active
    }

    /// Begins or ends a fault of this disk.
    pub(crate) fn set_fault(&self, kind: FaultKind, is_active: bool) {
        let state = &mut *self.state.borrow_mut();
        state.faults.active.set(kind, is_active);
        if !state.has(FaultKind::SlowDisk) {
            state.faults.slow_factor = 1;
        }
        if !state.has(FaultKind::FullDisk) {
            state.faults.refused = VecSet::new();
        }
        if !state.has(FaultKind::HungDisk) {
            for number in std::mem::take(&mut state.faults.hung) {
                self.schedule(state, number);
            }
        }
    }

    /// Simulates power loss. In-flight operations never complete, unsynced writes are lost unless
    /// partial writeback is armed, and torn writes leave their sectors corrupt.
    pub(crate) fn crash(&self) -> CrashLoss<B> {
        let mut state = self.state.borrow_mut();
        state.faults.crashes += 1;
        state.faults.slow_until_micros = 0;
        if state.strikes(FaultKind::PartialWriteback) {
            state.write_back_some();
        }
        state.restore_discarded();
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
        let mut writes_lost = saturating_u32(exposed.len());
        for entry in cached {
            writes_lost += 1;
            match entry.sync_state {
                SyncState::FalselySynced => unkept.push((entry.address, entry.block.content)),
                SyncState::Dirty => exposed.push((entry.block.write, entry.address)),
                // The cache was no longer going to write this block, so it cannot be torn.
                SyncState::SyncFailed => {}
            }
        }
        exposed.retain(|&(write, _)| state.is_torn(write));
        let mut torn: Vec<u64> = exposed.into_iter().map(|(_, address)| address).collect();
        sort_by(&mut torn, Ord::cmp);
        torn.dedup();
        state.damaged.extend(torn.iter().copied());
        state.torn.extend(torn.iter().copied());
        state.strikes(FaultKind::TornWrites);
        state.has_sync_failed = false;
        CrashLoss {
            writes_lost,
            torn,
            unkept,
        }
    }
}

impl<B> State<B> {
    pub(super) fn has(&self, kind: FaultKind) -> bool {
        self.faults.active.contains(kind)
    }

    /// Whether a fault was armed. It is not any more.
    pub(super) fn strikes(&mut self, kind: FaultKind) -> bool {
        self.faults.active.set(kind, false)
    }

    fn is_torn(&self, write: u64) -> bool {
        let faults = &self.faults;
        let chance = faults.rates.tear_per_million;
        if self.has(FaultKind::TornWrites) || chance == 0 {
            return self.has(FaultKind::TornWrites);
        }
        let key = [u64::from(self.replica) << 48 | faults.crashes, write];
        Draw::keyed(self.seed, Purpose::Tear, key).chance(chance)
    }

    /// Randomly proposes corruption or misdirection for a write that has just become durable.
    pub(in crate::sim) fn propose_faults(&mut self, address: u64, write: u64) {
        let rates = self.faults.rates;
        let key = [u64::from(self.replica), write];
        if rates.rot_per_million > 0
            && Draw::keyed(self.seed, Purpose::Rot, key).chance(rates.rot_per_million)
        {
            self.faults.proposed.push(ProposedFault::Rot { address });
        }
        if rates.misdirect_per_million > 0 {
            let mut rng = Rng::keyed(self.seed, Purpose::Misdirect, key);
            if rng.chance(rates.misdirect_per_million) {
                self.faults
                    .proposed
                    .push(ProposedFault::Misdirect { address, rng });
            }
        }
    }
}

impl<B> CrashLoss<B> {
    /// Whether any write that the disk had reported as durable was lost.
    pub(crate) fn lost_synced_writes(&self) -> bool {
        !self.unkept.is_empty()
    }
}

#[cfg(test)]
mod tests;
