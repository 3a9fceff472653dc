//! Stops a run at its memory limit, and decides whether a second replay of it would fit.

use super::Simulation;
use crate::error::InputError;
use crate::scenario::duration::time_text;
use crate::sim::Simulator;

const MIB: u64 = 1 << 20;
const LIMIT_DEFAULT_BYTES: u64 = 512 * MIB;

/// An explanation holds several copies of a run at once, so a run is copied only up to this fraction of the limit.
const COPIES_MAX: u64 = 4;

/// What happened lists every request and fault of a run, in at most half of the limit.
const LISTED_REQUEST_BYTES: u64 = 640;
const LISTED_FAULT_BYTES: u64 = 2_048;

/// No multiple of this is skipped as idle, so a run stops in the same tick however it is advanced.
const INTERVAL_TICKS: u64 = crate::sim::simulator::BACKGROUND_INTERVAL_TICKS;
/// Memory grows only in steps, so a quiet run is measured less often.
const INTERVAL_STEPS: u64 = 1_024;

pub(super) struct MemoryUse {
    limit_bytes: u64,
    /// The highest estimate so far, since a replay passes through it too.
    peak_bytes: u64,
    due_step: u64,
}

impl Default for MemoryUse {
    fn default() -> Self {
        Self {
            limit_bytes: LIMIT_DEFAULT_BYTES,
            peak_bytes: 0,
            due_step: INTERVAL_STEPS,
        }
    }
}

impl MemoryUse {
    /// Call it at the end of each tick.
    #[inline]
    pub(super) fn observe(&mut self, simulator: &Simulator) {
        if simulator.tick().0.is_multiple_of(INTERVAL_TICKS) {
            self.measure_if_due(simulator);
        }
    }

    #[inline(never)]
    fn measure_if_due(&mut self, simulator: &Simulator) {
        let steps = simulator.world().steps();
        if steps >= self.due_step {
            let footprint = simulator.footprint();
            self.peak_bytes = self.peak_bytes.max(footprint.bytes);
            self.due_step = steps + INTERVAL_STEPS + footprint.items;
        }
    }
}

/// # Memory
impl Simulation {
    /// Replaces the default memory limit of 512 MiB. A run whose state outgrows its limit stops, with the verdict
    /// [`MemoryLimit`](super::VerdictKind::MemoryLimit).
    pub fn set_memory_limit(&mut self, mebibytes: u32) {
        self.memory.limit_bytes = u64::from(mebibytes) * MIB;
    }

    #[inline]
    pub(crate) fn is_at_memory_limit(&self) -> bool {
        self.memory.peak_bytes > self.memory.limit_bytes
    }

    /// If the run has stopped at its memory limit, says so, and what to change.
    #[doc(hidden)]
    #[must_use]
    pub fn memory_stop(&self) -> Option<String> {
        let error = self.check_memory().err()?;
        Some(format!("the run {}. Use {}", error.found, error.expected))
    }

    /// For work that has no result unless its run goes on.
    pub(crate) fn check_memory(&self) -> Result<(), InputError> {
        if !self.is_at_memory_limit() {
            return Ok(());
        }
        let (now, limit) = (self.now(), self.memory.limit_bytes / MIB);
        let time = time_text(now);
        let found = format!("stopped at {time} (tick {now}), at its memory limit of {limit} MiB");
        let expected = "a shorter run, or less retention, slots, batch, replicas or partitions";
        Err(InputError::new("run", found, expected))
    }

    /// Why no copy or second replay of the run may be made, if it is too large.
    #[doc(hidden)]
    #[must_use]
    pub fn copy_refusal(&self) -> Option<String> {
        let bytes_max = self.memory.limit_bytes / COPIES_MAX;
        (self.memory.peak_bytes > bytes_max).then(|| {
            let limit = self.memory.limit_bytes / MIB;
            format!("the run is too large to replay within the memory limit of {limit} MiB")
        })
    }

    /// Why What happened cannot be told, if the run is too large or too long.
    #[doc(hidden)]
    #[must_use]
    pub fn what_happened_refusal(&self) -> Option<String> {
        let requests = self.record().counters().replies;
        let faults = self.simulator.fault_log().incidents.count() as u64;
        let listed_bytes = requests * LISTED_REQUEST_BYTES + faults * LISTED_FAULT_BYTES;
        let bytes_max = self.memory.limit_bytes / 2;
        self.copy_refusal().or_else(|| {
            (listed_bytes > bytes_max).then(|| {
                let limit = self.memory.limit_bytes / MIB;
                format!("the run is too long to tell within the memory limit of {limit} MiB")
            })
        })
    }
}

#[cfg(test)]
mod tests;
