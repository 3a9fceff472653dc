//! I/O errors (failed fsync, failed read, full disk), and process exit without power loss.

use std::ops::Range;

use crate::shard::bus::DiskFull;
use crate::sim::disk::faults::CrashLoss;
use crate::sim::disk::{Disk, Operation, SyncState, saturating_u32};

/// Pending and past I/O errors.
#[derive(Debug, Default)]
pub(in crate::sim) struct IoErrors {
    next_sync: bool,
    next_read: bool,
    is_full: bool,
    /// Whether an fsync has failed since the replica's process started.
    has_sync_failed: bool,
}

impl IoErrors {
    /// Consumes a pending fsync failure. Returns whether the completing fsync fails.
    pub(in crate::sim) fn take_sync_failure(&mut self) -> bool {
        let fails = std::mem::take(&mut self.next_sync);
        self.has_sync_failed |= fails;
        fails
    }

    /// Consumes a pending read failure. Returns whether the completing read fails.
    pub(in crate::sim) fn take_read_failure(&mut self) -> bool {
        std::mem::take(&mut self.next_read)
    }

    /// Clears past errors, so that the next process does not see them.
    pub(in crate::sim) fn reset_for_new_process(&mut self) {
        self.has_sync_failed = false;
    }
}

impl<B: Clone> Disk<B> {
    /// Sets whether the next fsync to complete fails.
    pub fn set_sync_failing(&self, fails: bool) {
        self.state.borrow_mut().failures.next_sync = fails;
    }

    #[must_use]
    pub fn fails_sync(&self) -> bool {
        self.state.borrow().failures.next_sync
    }

    /// Whether an fsync has failed since the replica's process started.
    #[must_use]
    pub fn has_sync_failed(&self) -> bool {
        self.state.borrow().failures.has_sync_failed
    }

    /// Sets whether the next read to complete fails.
    pub fn set_read_failing(&self, fails: bool) {
        self.state.borrow_mut().failures.next_read = fails;
    }

    #[must_use]
    pub fn fails_read(&self) -> bool {
        self.state.borrow().failures.next_read
    }

    /// Sets whether the disk is full. A full disk rejects new allocations.
    pub fn set_full(&self, full: bool) {
        self.state.borrow_mut().failures.is_full = full;
    }

    #[must_use]
    pub fn is_full(&self) -> bool {
        self.state.borrow().failures.is_full
    }

    /// Allocates space. It is instant, and does not affect other operations' random latencies.
    ///
    /// # Errors
    /// Fails if the disk is full, regardless of the range.
    pub fn allocate(&self, _range: &Range<u64>) -> Result<(), DiskFull> {
        if self.is_full() {
            return Err(DiskFull);
        }
        Ok(())
    }

    /// Simulates a process exit without power loss. In-flight operations never complete. The file
    /// system flushes the cache, except for writes covered by a failed fsync, and then drops it, so
    /// later reads come from the disk. A disk that ignores fsync resets after a failed one, and
    /// loses its cache as in a power loss.
    pub fn end_process(&self) -> CrashLoss<B> {
        let state = &mut *self.state.borrow_mut();
        let in_flight = std::mem::take(&mut state.in_flight);
        let is_write =
            |(_, operation): &&(u64, Operation<B>)| matches!(operation, Operation::Write { .. });
        let interrupted = in_flight.iter().filter(is_write).count();
        if state.faults.ignores_fsync {
            state.restore_discarded();
        } else {
            state.make_durable(u64::MAX);
        }
        state.failures.reset_for_new_process();
        let left = std::mem::take(&mut state.volatile);
        let writes_lost = saturating_u32(interrupted + left.len());
        let unkept = left
            .into_iter()
            .filter(|entry| entry.sync_state == SyncState::FalselySynced)
            .map(|entry| (entry.address, entry.block.content));
        CrashLoss {
            writes_lost,
            torn: Vec::new(),
            unkept: unkept.collect(),
        }
    }
}

#[cfg(test)]
mod tests;
