//! Invariant violations for display: each checker's technical report with its plain-language
//! explanation.

use serde::Serialize;

use crate::oracle::Violation;
use crate::run::Simulation;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ViolationFrame {
    /// The technical report, for readers who know the protocol.
    #[serde(flatten)]
    pub violation: Violation,
    /// A plain-language explanation without codes or hashes: which request was affected, what
    /// happened to it, and which disabled rule caused that.
    pub words: String,
    /// Whether a client could observe the violation.
    pub felt: bool,
}

/// Returns the violations found so far, in order of discovery. Only the first few of each invariant
/// are kept.
#[must_use]
pub fn violations(session: &Simulation) -> Vec<ViolationFrame> {
    let record = session.simulator().world().record.borrow();
    let found = record.oracles.violations().iter();
    found
        .zip(record.oracles.summaries())
        .map(|(violation, words)| ViolationFrame {
            violation: violation.clone(),
            words: words.to_string(),
            felt: violation.property.is_client_visible(),
        })
        .collect()
}
