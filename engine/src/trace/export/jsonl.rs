//! JSON Lines export: a header that identifies the run, then one record per event.

use serde::Serialize;

use crate::trace::text::Row;

/// One record of a JSON Lines trace.
#[derive(Clone, Debug, Serialize)]
#[serde(tag = "line", rename_all = "kebab-case")]
pub enum Line {
    /// The first record, which identifies the run.
    Run {
        /// The share URL that reproduces the run.
        link: String,
        from: u64,
        to: u64,
    },
    Event(Box<Row>),
    /// The last record, with the final state of the run.
    End {
        /// The last tick simulated.
        tick: u64,
        /// The final run hash, as a string because many JSON parsers keep only 53 bits of a number.
        hash: String,
    },
}
