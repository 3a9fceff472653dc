//! Discarding blocks. They become unreadable at once, but a crash before the next fsync can restore them.
//! Each discard is atomic, like deleting a file.

use std::ops::Range;

use vsr::collections::VecSet;

use crate::sim::disk::sparse::SparseArray;
use crate::sim::disk::{CachedWrite, Disk, State, Stored};

/// The blocks removed by one discard.
pub(in crate::sim) struct Discarded<B> {
    /// The discard's position in the sequence of completed writes.
    pub(in crate::sim) completed: u64,
    durable: SparseArray<Stored<B>>,
    damaged: VecSet<u64>,
    volatile: Vec<CachedWrite<B>>,
}

impl<B: Clone> Disk<B> {
    /// Frees the blocks in a range. It is instant and does not advance the operation counter, which
    /// seeds the random latencies and faults of other operations.
    pub(crate) fn discard(&self, range: Range<u64>) {
        let state = &mut *self.state.borrow_mut();
        state.writes_completed += 1;
        let durable = state.durable.take_range(range.clone());
        let damaged = state.damaged.drain(range.clone());
        let volatile = state
            .volatile
            .extract_if(.., |entry| range.contains(&entry.address));
        state.discarded.push(Discarded {
            completed: state.writes_completed,
            durable,
            damaged: damaged.collect(),
            volatile: volatile.collect(),
        });
    }

    /// Whether the range holds any block, or would after a crash.
    #[must_use]
    pub(crate) fn holds_any(&self, range: &Range<u64>) -> bool {
        let state = self.state.borrow();
        let is_here = |durable: &SparseArray<Stored<B>>,
                       damaged: &VecSet<u64>,
                       volatile: &[CachedWrite<B>]| {
            durable.range(range.clone()).next().is_some()
                || damaged.range(range.clone()).next().is_some()
                || volatile.iter().any(|entry| range.contains(&entry.address))
        };
        let mut freed = state.discarded.iter();
        is_here(&state.durable, &state.damaged, &state.volatile)
            || freed.any(|freed| is_here(&freed.durable, &freed.damaged, &freed.volatile))
    }
}

impl<B> State<B> {
    /// Undoes the discards that no fsync has made durable yet.
    pub(in crate::sim) fn restore_discarded(&mut self) {
        for freed in std::mem::take(&mut self.discarded) {
            self.durable.extend(freed.durable);
            self.damaged.extend(freed.damaged);
            self.volatile.extend(freed.volatile);
        }
    }
}

#[cfg(test)]
mod tests;
