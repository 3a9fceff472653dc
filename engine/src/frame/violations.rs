//! Invariant violations for display, each with a plain-language explanation.

use serde::Serialize;

use crate::oracle::Violation;
use crate::run::Simulation;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct ViolationFrame {
    /// The technical report, for readers who know the protocol.
    #[serde(flatten)]
    pub violation: Violation,
    /// A plain-language explanation: the affected request, its fate and the disabled rule to blame.
    pub words: String,
    /// Whether a client could observe the violation.
    pub felt: bool,
}

/// Returns the violations in order of discovery. Only the first few per invariant are kept.
#[must_use]
pub fn violations(sim: &Simulation) -> Vec<ViolationFrame> {
    let record = sim.record();
    let found = record.oracles.violations().iter();
    found
        .map(|violation| ViolationFrame {
            violation: violation.clone(),
            words: violation.summary.clone(),
            felt: violation.property.is_client_visible(),
        })
        .collect()
}
