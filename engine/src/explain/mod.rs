//! Explanations that need a whole run: its past, by replay or from the record, and its future, by running ahead.
//! What blocks a group at present is decided in `diagnosis`.

pub mod account;
pub mod cause;
#[cfg(test)]
mod cause_tests;
#[cfg(test)]
mod diagnosis_tests;
pub mod facts;
mod footprint;
pub mod history;
pub mod impact;
pub mod lanes;
pub mod lookahead;
pub mod narrative;
pub mod outage;
pub(crate) mod outlook;
pub mod proof;
mod quorum;
pub mod removal;
pub mod slowdown;
pub mod strip;
#[cfg(test)]
mod transfer_loop_tests;
pub mod trial;
