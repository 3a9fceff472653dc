//! I/O errors (failed fsync, failed read, full disk), and process exit without power loss.

use std::ops::Range;

use vsr::shard::bus::DiskFull;

use crate::scenario::fault::FaultKind;
use crate::sim::disk::faults::CrashLoss;
use crate::sim::disk::{Disk, Operation, SyncState, saturating_u32};

impl<B: Clone> Disk<B> {
    #[must_use]
    pub(crate) fn fails_sync(&self) -> bool {
        self.faults().contains(FaultKind::FailingFsync)
    }

    /// Whether an fsync has failed since the replica's process started.
    #[must_use]
    pub(crate) fn has_sync_failed(&self) -> bool {
        self.state.borrow().has_sync_failed
    }

    #[must_use]
    #[cfg(test)]
    pub(crate) fn fails_read(&self) -> bool {
        self.faults().contains(FaultKind::FailingRead)
    }

    #[must_use]
    pub(crate) fn is_full(&self) -> bool {
        self.faults().contains(FaultKind::FullDisk)
    }

    /// Allocates space. It is instant, and does not affect other operations' random latencies.
    ///
    /// # Errors
    /// Fails if the disk is full, regardless of the range.
    pub(crate) fn allocate(&self, range: &Range<u64>) -> Result<(), DiskFull> {
        if self.is_full() {
            self.state.borrow_mut().faults.refused.insert(range.start);
            return Err(DiskFull);
        }
        Ok(())
    }

    /// Whether the disk has refused space in this range since it became full.
    pub(crate) fn has_refused(&self, range: &Range<u64>) -> bool {
        let state = self.state.borrow();
        state.faults.refused.iter().any(|it| range.contains(it))
    }

    /// Simulates a process exit without power loss. In-flight operations never complete. The file
    /// system flushes the cache, except for writes covered by a failed fsync, and then drops it, so
    /// later reads come from the disk. A disk that ignores fsync resets after a failed one, and
    /// loses its cache as in a power loss.
    pub(crate) fn end_process(&self) -> CrashLoss<B> {
        let state = &mut *self.state.borrow_mut();
        let in_flight = std::mem::take(&mut state.in_flight);
        let is_write =
            |(_, operation): &&(u64, Operation<B>)| matches!(operation, Operation::Write { .. });
        let interrupted = in_flight.iter().filter(is_write).count();
        if state.has(FaultKind::IgnoredFsync) {
            state.restore_discarded();
        } else {
            state.make_durable(u64::MAX);
        }
        state.has_sync_failed = false;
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
