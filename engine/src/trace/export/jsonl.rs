//! JSON Lines export: a header that identifies the run, then one record per event with its text and fields.
//! The caller serialises the records.

use serde::Serialize;

use crate::trace::text::Row;

/// A line.
#[derive(Clone, Debug, Serialize)]
#[serde(tag = "line", rename_all = "kebab-case")]
pub enum Line {
    /// The first: which run this is.
    Run {
        /// The link that plays it.
        link: String,
        /// The first tick of the trace.
        from: u64,
        /// The last.
        to: u64,
    },
    /// One event.
    Event(Box<Row>),
    /// The last: how it ended.
    End {
        /// The last tick played.
        tick: u64,
        /// The run hash there, as text, since readers of JSON hold only 53 bits.
        hash: String,
    },
}
