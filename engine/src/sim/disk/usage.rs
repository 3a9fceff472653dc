//! What a disk holds in the simulator's memory, for the estimate in `sim::memory`.

use std::ops::Range;

use super::{Disk, Operation};

impl<B> Disk<B> {
    /// The number of pages of durable addresses.
    pub(in crate::sim) fn page_count(&self) -> usize {
        self.state.borrow().durable.page_count()
    }

    /// Visits each durable block in a range, and its previous version.
    pub(in crate::sim) fn for_each_version(&self, range: Range<u64>, mut visit: impl FnMut(&B)) {
        for (_, stored) in self.state.borrow().durable.range(range) {
            visit(&stored.block.content);
            if let Some(previous) = &stored.previous {
                visit(&previous.content);
            }
        }
    }

    /// Visits each block that is in the page cache or in flight.
    pub(in crate::sim) fn for_each_pending_write(&self, mut visit: impl FnMut(&B)) {
        let state = self.state.borrow();
        for cached in &state.volatile {
            visit(&cached.block.content);
        }
        for (_, operation) in &state.in_flight {
            if let Operation::Write { content, .. } = operation {
                visit(content);
            }
        }
    }
}
