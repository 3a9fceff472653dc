//! Explanations that need a whole run: its past, by replay or from the record, and its future, by running ahead.
//! What blocks a group at present is decided in `diagnosis`.

pub(crate) mod account;
pub(crate) mod cause;
#[cfg(test)]
mod cause_tests;
#[cfg(test)]
mod diagnosis_tests;
pub(crate) mod facts;
mod footprint;
pub(crate) mod history;
pub(crate) mod impact;
pub(crate) mod lanes;
pub(crate) mod lookahead;
pub(crate) mod narrative;
pub(crate) mod outage;
pub(crate) mod outlook;
pub(crate) mod proof;
mod quorum;
pub(crate) mod removal;
pub(crate) mod slowdown;
pub(crate) mod strip;
#[cfg(test)]
mod transfer_loop_tests;
pub(crate) mod trial;
