//! The facts of a run, as named structs without text.

pub(crate) mod faults;
pub(crate) mod harms;
pub(crate) mod hit_context;
pub(crate) mod hits;
pub(crate) mod quorum;
pub(crate) mod requests;
pub(crate) mod survey;
