//! A simulated disk: addressed blocks, operations with random latency that timers complete, and a
//! write cache that a crash discards. `faults` adds data damage, `failures` adds I/O errors, and
//! `page_cache` adds process kills and writeback.

pub(super) mod discard;
pub(super) mod failures;
pub(crate) mod faults;
pub(crate) mod page_cache;
pub(super) mod sparse;
mod usage;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

use serde::Serialize;
use vsr::collections::VecMap;
use vsr::collections::{VecSet, sort_by};
use vsr::journal::Sector;
use vsr::shard::bus::{ReadFailed, SyncFailed};

use crate::prng::{Draw, Purpose};
use crate::scenario::fault::FaultKind;
use crate::sim::disk::discard::Discarded;
use crate::sim::disk::faults::FaultState;
use crate::sim::disk::page_cache::Layer;
use crate::sim::disk::sparse::SparseArray;
use crate::sim::runtime::oneshot::{Promise, Resolver, promise};
use crate::sim::runtime::timer::{Alarm, Clock};

/// Operation latencies: exponentially distributed with the given mean, and at least the minimum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct DiskOptions {
    pub(crate) read_min_micros: u32,
    pub read_mean_micros: u32,
    pub(crate) write_min_micros: u32,
    pub write_mean_micros: u32,
    pub(crate) sync_min_micros: u32,
    pub sync_mean_micros: u32,
}

/// A shared handle to one simulated disk.
#[derive(Clone)]
pub(crate) struct Disk<B> {
    clock: Clock,
    pub(super) state: Rc<RefCell<State<B>>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Completion {
    /// The operation's sequence number on this disk, starting at 1.
    pub(crate) number: u64,
    pub(crate) kind: CompletionKind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum CompletionKind {
    /// A write reached the cache. It is readable, but not yet durable.
    Wrote {
        address: u64,
    },
    /// An fsync reported success for `writes` writes.
    Synced {
        writes: u32,
    },
    /// An fsync failed. The `writes` writes that it covered will never become durable.
    SyncFailed {
        writes: u32,
    },
    Read {
        blocks: u32,
    },
    ReadFailed,
}

pub(super) struct State<B> {
    pub(super) seed: u64,
    pub(super) replica: u16,
    options: DiskOptions,
    operations: u64,
    /// Counts completed writes and discards. An fsync covers those counted before it was issued.
    pub(super) writes_completed: u64,
    /// Sorted by operation number. Only a few are in flight at a time.
    pub(super) in_flight: Vec<(u64, Operation<B>)>,
    /// The write cache, in completion order. Old versions are kept, because an fsync in flight may
    /// cover a write whose address has since been overwritten.
    pub(super) volatile: Vec<CachedWrite<B>>,
    pub(super) durable: SparseArray<Stored<B>>,
    /// Corrupt addresses. This is an overlay, so the simulator still knows the original contents
    /// without copying them. A durable rewrite clears the corruption.
    pub(super) damaged: VecSet<u64>,
    /// The addresses whose latest damage was a torn write. Only observers read it.
    pub(super) torn: VecSet<u64>,
    /// Discarded blocks that a crash would restore.
    pub(super) discarded: Vec<Discarded<B>>,
    pub(super) faults: FaultState,
    /// Whether an fsync has failed since the replica's process started.
    has_sync_failed: bool,
    /// The write at each address that the kernel wrote back without an fsync.
    written_back: VecMap<u64, u64>,
}

pub(super) enum Operation<B> {
    Write {
        address: u64,
        content: B,
        resolver: Resolver<()>,
    },
    Sync {
        /// The value of `writes_completed` when the fsync was issued.
        covers: u64,
        resolver: Resolver<Result<(), SyncFailed>>,
    },
    Read {
        addresses: Vec<u64>,
        resolver: Resolver<Result<Vec<Sector<B>>, ReadFailed>>,
    },
}

pub(super) struct CachedWrite<B> {
    pub(super) address: u64,
    pub(super) completed: u64,
    pub(super) cached_micros: u64,
    pub(super) sync_state: SyncState,
    pub(super) block: Block<B>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SyncState {
    /// No fsync has covered the write yet. The next one will.
    Dirty,
    /// An ignored fsync reported the write as durable.
    FalselySynced,
    /// A failed fsync marked the write clean, so no later fsync persists it.
    SyncFailed,
}

#[derive(Clone)]
pub(super) struct Block<B> {
    /// The write's operation number. Of two writes to one address, the one issued later wins,
    /// regardless of completion order.
    pub(super) write: u64,
    pub(super) content: B,
}

/// A durable block and its previous version, which reappears if the write is misdirected.
pub(super) struct Stored<B> {
    pub(super) block: Block<B>,
    pub(super) previous: Option<Block<B>>,
}

impl<B: Clone> Disk<B> {
    #[must_use]
    pub(crate) fn new(clock: Clock, seed: u64, replica: u16, options: DiskOptions) -> Self {
        Self {
            clock,
            state: Rc::new(RefCell::new(State {
                seed,
                replica,
                options,
                operations: 0,
                writes_completed: 0,
                in_flight: Vec::new(),
                volatile: Vec::new(),
                durable: SparseArray::default(),
                damaged: VecSet::new(),
                torn: VecSet::new(),
                discarded: Vec::new(),
                faults: FaultState::default(),
                has_sync_failed: false,
                written_back: VecMap::new(),
            })),
        }
    }

    /// Reseeds the random latencies and faults of future operations.
    pub(crate) fn set_seed(&self, seed: u64) {
        self.state.borrow_mut().seed = seed;
    }

    #[cfg(test)]
    pub(crate) fn set_options(&self, options: DiskOptions) {
        self.state.borrow_mut().options = options;
    }

    /// Writes a block. It is readable on completion, and durable after an fsync issued after that.
    #[must_use]
    pub(crate) fn write(&self, address: u64, content: B) -> Promise<()> {
        let (resolver, done) = promise();
        self.start(Operation::Write {
            address,
            content,
            resolver,
        });
        done
    }

    /// Issues an fsync, which makes all completed writes durable.
    #[must_use]
    pub(crate) fn sync(&self) -> Promise<Result<(), SyncFailed>> {
        let (resolver, done) = promise();
        let covers = self.state.borrow().writes_completed;
        self.start(Operation::Sync { covers, resolver });
        done
    }

    /// Reads the given addresses, as of the time the read completes.
    #[must_use]
    pub(crate) fn read(&self, addresses: Vec<u64>) -> Promise<Result<Vec<Sector<B>>, ReadFailed>> {
        let (resolver, done) = promise();
        self.start(Operation::Read {
            addresses,
            resolver,
        });
        done
    }

    /// Ticks until every operation that began while the disk was slow has completed.
    pub(super) fn slow_ticks_left(&self) -> u64 {
        let until = self.state.borrow().faults.slow_until_micros;
        until
            .saturating_sub(self.clock.now_micros())
            .div_ceil(vsr::ids::TICK_MICROS)
    }

    fn start(&self, operation: Operation<B>) {
        let mut state = self.state.borrow_mut();
        state.operations += 1;
        let number = state.operations;
        state.in_flight.push((number, operation));
        self.schedule(&mut state, number);
    }

    /// Sets the timer that completes an operation, if it is still in flight.
    fn schedule(&self, state: &mut State<B>, number: u64) {
        let Some((_, operation)) = state.in_flight.iter().rfind(|it| it.0 == number) else {
            return;
        };
        let micros = state.latency_micros(number, operation);
        if state.faults.slow_factor > 1 {
            let until = &mut state.faults.slow_until_micros;
            *until = (*until).max(self.clock.now_micros() + micros);
        }
        let owner = state.replica;
        self.clock.set_alarm(micros, Alarm { owner, number });
    }

    /// Completes an operation and wakes its task. Returns `None` if a crash cancelled it, or
    /// if it must wait for a hung disk.
    pub(crate) fn complete(&self, number: u64) -> Option<Completion> {
        let mut state = self.state.borrow_mut();
        let mut in_flight = state.in_flight.iter();
        let index = in_flight.position(|&(known, _)| known == number)?;
        if state.has(FaultKind::HungDisk)
            && !matches!(state.in_flight[index].1, Operation::Write { .. })
        {
            state.faults.hung.push(number);
            return None;
        }
        let (_, operation) = state.in_flight.remove(index);
        let kind = match operation {
            Operation::Write {
                address,
                content,
                resolver,
            } => {
                state.put_volatile(number, address, content, self.clock.now_micros());
                resolver.resolve(());
                CompletionKind::Wrote { address }
            }
            Operation::Sync { covers, resolver } => {
                if state.strikes(FaultKind::FailingFsync) {
                    state.has_sync_failed = true;
                    let writes = state.mark_covered(covers, SyncState::SyncFailed);
                    resolver.resolve(Err(SyncFailed));
                    CompletionKind::SyncFailed { writes }
                } else {
                    let writes = state.make_durable(covers);
                    resolver.resolve(Ok(()));
                    CompletionKind::Synced { writes }
                }
            }
            Operation::Read { resolver, .. } if state.strikes(FaultKind::FailingRead) => {
                resolver.resolve(Err(ReadFailed));
                CompletionKind::ReadFailed
            }
            Operation::Read {
                addresses,
                resolver,
            } => {
                let sectors = addresses
                    .iter()
                    .map(|&address| state.sector(Layer::Cached, address));
                let sectors: Vec<Sector<B>> = sectors.collect();
                let count = saturating_u32(sectors.len());
                resolver.resolve(Ok(sectors));
                CompletionKind::Read { blocks: count }
            }
        };
        Some(Completion { number, kind })
    }

    /// Stores a durable block instantly, as when formatting the disk.
    pub(crate) fn format(&self, address: u64, content: B) {
        let mut state = self.state.borrow_mut();
        let write = state.operations;
        state.store(address, Block { write, content });
    }

    /// Returns the durable, non-empty sectors in a range in address order.
    #[must_use]
    pub(crate) fn scan(&self, addresses: Range<u64>) -> Vec<(u64, Sector<B>)> {
        let used = self.addresses(addresses);
        let state = self.state.borrow();
        let sectors = used
            .into_iter()
            .map(|address| (address, state.durable_sector(address)));
        sectors.collect()
    }

    /// Returns the sorted addresses in a range that hold a durable block, intact or corrupt.
    #[must_use]
    pub(crate) fn addresses(&self, range: Range<u64>) -> Vec<u64> {
        let state = self.state.borrow();
        let blocks = state.durable.range(range.clone());
        let mut addresses: Vec<u64> = blocks.map(|(address, _)| address).collect();
        let torn = state.damaged.range(range);
        addresses.extend(torn.filter(|&&address| state.durable.get(address).is_none()));
        sort_by(&mut addresses, Ord::cmp);
        addresses
    }

    /// Returns the durable contents of an address, bypassing the cache.
    #[must_use]
    pub(crate) fn durable(&self, address: u64) -> Sector<B> {
        self.state.borrow().durable_sector(address)
    }

    /// Returns what a read of `address` would return now, including cached writes.
    #[must_use]
    pub(crate) fn readable(&self, address: u64) -> Sector<B> {
        self.sector_in(Layer::Cached, address)
    }

    /// Returns the number of operations in flight.
    #[must_use]
    pub(crate) fn pending(&self) -> usize {
        self.state.borrow().in_flight.len()
    }

    /// Returns the number of completed writes that are not durable.
    #[must_use]
    pub(crate) fn unsynced(&self) -> usize {
        self.state.borrow().volatile.len()
    }
}

impl<B: Clone> State<B> {
    fn latency_micros(&self, number: u64, operation: &Operation<B>) -> u64 {
        let options = &self.options;
        let (min, mean) = match operation {
            Operation::Write { .. } => (options.write_min_micros, options.write_mean_micros),
            Operation::Sync { .. } => (options.sync_min_micros, options.sync_mean_micros),
            Operation::Read { .. } => (options.read_min_micros, options.read_mean_micros),
        };
        let key = [u64::from(self.replica), number];
        let micros = Draw::keyed(self.seed, Purpose::Disk, key).exponential_at_least(min, mean);
        micros * u64::from(self.faults.slow_factor)
    }

    fn put_volatile(&mut self, write: u64, address: u64, content: B, cached_micros: u64) {
        self.writes_completed += 1;
        let completed = self.writes_completed;
        let block = Block { write, content };
        self.volatile.push(CachedWrite {
            address,
            completed,
            cached_micros,
            sync_state: SyncState::Dirty,
            block,
        });
    }

    pub(super) fn make_durable(&mut self, covers: u64) -> u32 {
        if self.has(FaultKind::IgnoredFsync) {
            return self.pretend_to_sync(covers);
        }
        self.discarded.retain(|freed| freed.completed > covers);
        let (mut writes, mut index) = (0, 0);
        while let Some(entry) = self.volatile.get(index) {
            if entry.completed > covers || entry.sync_state == SyncState::SyncFailed {
                index += 1;
                continue;
            }
            let CachedWrite { address, block, .. } = self.volatile.remove(index);
            self.persist(address, block);
            writes += 1;
        }
        writes
    }

    fn persist(&mut self, address: u64, block: Block<B>) {
        self.propose_faults(address, block.write);
        self.store(address, block);
    }

    /// Gives the dirty writes that an fsync covers a new state, and returns their number.
    fn mark_covered(&mut self, covers: u64, sync_state: SyncState) -> u32 {
        let mut writes = 0;
        for entry in &mut self.volatile {
            if entry.completed <= covers && entry.sync_state == SyncState::Dirty {
                entry.sync_state = sync_state;
                writes += 1;
            }
        }
        writes
    }

    /// Simulates an ignored fsync: marks the covered writes as synced without persisting them. Only
    /// the newest marked write to each address stays in the cache.
    fn pretend_to_sync(&mut self, covers: u64) -> u32 {
        let writes = self.mark_covered(covers, SyncState::FalselySynced);
        let is_reported = |entry: &CachedWrite<B>| entry.sync_state == SyncState::FalselySynced;
        let mut newest: BTreeMap<u64, u64> = BTreeMap::new();
        for entry in self.volatile.iter().filter(|entry| is_reported(entry)) {
            let write = newest.entry(entry.address).or_default();
            *write = entry.block.write.max(*write);
        }
        self.volatile.retain(|entry| {
            !is_reported(entry) || newest.get(&entry.address) == Some(&entry.block.write)
        });
        writes
    }

    /// Persists a block and clears corruption at its address, unless a newer write is stored there.
    fn store(&mut self, address: u64, block: Block<B>) {
        let slot = self.durable.slot_mut(address);
        let previous = match slot {
            Some(stored) if stored.block.write > block.write => {
                stored.previous = Some(block);
                return;
            }
            Some(_) => slot.take().map(|stored| stored.block),
            None => None,
        };
        *slot = Some(Stored { block, previous });
        self.damaged.remove(&address);
    }

    fn sector(&self, layer: Layer, address: u64) -> Sector<B> {
        let mut newest = None;
        for entry in &self.volatile {
            let is_newer = || newest.is_none_or(|it: &Block<B>| it.write <= entry.block.write);
            if entry.address == address && layer.shows(entry) && is_newer() {
                newest = Some(&entry.block);
            }
        }
        let is_current = |block: &&Block<B>| {
            let durable = self.durable.get(address);
            durable.is_none_or(|it| it.block.write <= block.write)
        };
        match newest.filter(is_current) {
            Some(block) => Sector::Block(block.content.clone()),
            None => self.durable_sector(address),
        }
    }

    fn durable_sector(&self, address: u64) -> Sector<B> {
        if self.damaged.contains(&address) {
            return Sector::Damaged;
        }
        self.durable.get(address).map_or(Sector::Empty, |stored| {
            Sector::Block(stored.block.content.clone())
        })
    }
}

pub(super) fn saturating_u32(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

impl Default for DiskOptions {
    /// A write and its fsync together take about one tick.
    fn default() -> Self {
        Self {
            read_min_micros: 500,
            read_mean_micros: 2_000,
            write_min_micros: 1_000,
            write_mean_micros: 3_000,
            sync_min_micros: 2_000,
            sync_mean_micros: 5_000,
        }
    }
}

#[cfg(test)]
pub(super) mod tests;
