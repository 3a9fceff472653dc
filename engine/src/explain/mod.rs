//! Explanations that need a whole run: its past, by replay or from the record, and its future, by running ahead.
//! What blocks a group at present is decided in `diagnosis`.

pub mod account;
#[cfg(test)]
mod diagnosis_tests;
pub mod edit;
mod footprint;
mod index;
pub mod lanes;
pub mod lookahead;
pub mod outage;
pub(crate) mod outlook;
pub mod proof;
pub mod select;
pub mod slowdown;
pub mod strip;
#[cfg(test)]
mod transfer_loop_tests;
mod words;
