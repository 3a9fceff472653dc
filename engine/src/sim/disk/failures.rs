//! I/O errors (failed fsync, failed read, full disk), and the disk's state after a process exits without
//! power loss.

use std::ops::Range;

use crate::shard::bus::DiskFull;
use crate::sim::disk::faults::Outage;
use crate::sim::disk::{Disk, Operation, Standing, State, count};

/// What is to fail, and what has.
#[derive(Debug, Default)]
pub(in crate::sim) struct Failures {
    next_sync: bool,
    next_read: bool,
    is_full: bool,
    /// Since the process began that uses the disk.
    has_sync_failed: bool,
}

impl Failures {
    /// Whether the sync that ends now fails.
    pub(in crate::sim) fn strikes_sync(&mut self) -> bool {
        let strikes = std::mem::take(&mut self.next_sync);
        self.has_sync_failed |= strikes;
        strikes
    }

    /// Whether the read that ends now fails.
    pub(in crate::sim) fn strikes_read(&mut self) -> bool {
        std::mem::take(&mut self.next_read)
    }

    /// Another process finds a disk that has failed nothing for it.
    pub(in crate::sim) fn begin_anew(&mut self) {
        self.has_sync_failed = false;
    }
}

impl<B: Clone> Disk<B> {
    /// Whether the next sync to end fails.
    pub fn set_sync_failing(&self, fails: bool) {
        self.state.borrow_mut().failures.next_sync = fails;
    }

    /// Whether the next sync fails.
    #[must_use]
    pub fn fails_sync(&self) -> bool {
        self.state.borrow().failures.next_sync
    }

    /// Whether a sync has failed in the life of the process that uses the disk.
    #[must_use]
    pub fn has_sync_failed(&self) -> bool {
        self.state.borrow().failures.has_sync_failed
    }

    /// Whether the next read to end fails.
    pub fn set_read_failing(&self, fails: bool) {
        self.state.borrow_mut().failures.next_read = fails;
    }

    /// Whether the next read fails.
    #[must_use]
    pub fn fails_read(&self) -> bool {
        self.state.borrow().failures.next_read
    }

    /// Whether there is room for nothing new.
    pub fn set_full(&self, full: bool) {
        self.state.borrow_mut().failures.is_full = full;
    }

    /// Whether it is full.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.state.borrow().failures.is_full
    }

    /// Claims room for something new. It takes no time and no number of an operation, as freeing does.
    ///
    /// # Errors
    /// Where the disk is full, whatever the range.
    pub fn allocate(&self, _range: &Range<u64>) -> Result<(), DiskFull> {
        if self.is_full() {
            return Err(DiskFull);
        }
        Ok(())
    }

    /// The process that used the disk ends, and the power stays on. What it was doing never completes; what
    /// stands in the cache the file system writes by itself, but for what a failed sync has made it
    /// forget; then the cache is dropped, so that whoever reads next reads the disk. Of a disk that lies
    /// the cache is lost as if the power were: it takes a failed sync for a reason to start anew.
    pub fn end_process(&self) -> Outage<B> {
        let state = &mut *self.state.borrow_mut();
        let under_way = std::mem::take(&mut state.in_flight);
        let is_write =
            |(_, operation): &&(u64, Operation<B>)| matches!(operation, Operation::Write { .. });
        let interrupted = under_way.iter().filter(is_write).count();
        if state.troubles.lies {
            state.bring_back_discarded();
        } else {
            state.make_durable(u64::MAX);
        }
        state.failures.begin_anew();
        let left = std::mem::take(&mut state.volatile);
        let writes_lost = count(interrupted + left.len());
        let unkept = left
            .into_iter()
            .filter(|entry| entry.standing == Standing::Reported)
            .map(|entry| (entry.address, entry.block.content));
        Outage {
            writes_lost,
            torn: Vec::new(),
            unkept: unkept.collect(),
        }
    }
}

impl<B> State<B> {
    /// A sync has failed: the cache forgets that it still has to write what the sync covered. How many
    /// writes.
    pub(in crate::sim) fn forget(&mut self, covers: u64) -> u32 {
        let mut writes = 0;
        for entry in &mut self.volatile {
            if entry.completed <= covers && entry.standing == Standing::Dirty {
                entry.standing = Standing::Forgotten;
                writes += 1;
            }
        }
        writes
    }
}

#[cfg(test)]
mod tests;
