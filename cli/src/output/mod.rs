//! Reports and exports, as text and JSON.

pub(crate) mod comparison;
pub(crate) mod coverage;
pub(crate) mod explanation;
pub(crate) mod history;
pub(crate) mod out;
pub(crate) mod outage;
pub(crate) mod progress;
pub(crate) mod report;
pub(crate) mod summary;
pub(crate) mod what_happened;
