//! Protocol coverage: which of the protocol's decisions a run reached. A decision is a typed event
//! with its reason, or a mark on a rare branch.
//!
//! Only scripted tests reach the decisions that need invalid input, faults outside the atlas or a very rare schedule:
//! `ignored.misaddressed`, `ignored.broken-chain`, `ignored.chunk-mismatch`, `request-rejected.number-reused`,
//! `transfer.snapshot-invalid`, `boot.op-beyond-wal`, `checkpoint.snapshot-overtaken` and `merge.undecidable`.

mod events;
#[cfg(test)]
mod tests;

use vsr::events::mark::Mark;

use crate::run::Simulation;

/// The protocol decisions that one run reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProtocolCoverage {
    reached: Vec<bool>,
}

impl ProtocolCoverage {
    /// The name of every coverage point, such as `merge.awaiting-copy`. The list is not stable.
    pub fn decisions() -> impl Iterator<Item = &'static str> {
        events::NAMES.iter().chain(Mark::NAMES).copied()
    }

    /// Whether each decision was reached, in the order of [`Self::decisions`].
    #[must_use]
    pub fn reached(&self) -> &[bool] {
        &self.reached
    }

    /// Starts recording coverage. Only this uses the event table, so the wasm build omits it.
    pub(super) fn track(simulation: &Simulation) {
        let coverage = &mut simulation.simulator().world().record.borrow_mut().coverage;
        coverage.events = vec![false; events::NAMES.len()];
        coverage.classify = Some(events::classify);
    }

    /// Returns `None` unless [`Self::track`] was called.
    pub(super) fn from_simulation(simulation: &Simulation) -> Option<Self> {
        let coverage = &simulation.simulator().world().record.borrow().coverage;
        let marks = (0..Mark::NAMES.len()).map(|bit| coverage.marks.bits() >> bit & 1 == 1);
        let reached = coverage.events.iter().copied().chain(marks).collect();
        coverage.classify.map(|_| Self { reached })
    }
}
