//! Explanations that need a whole run: its past, by replay or from the record, and its future, by running ahead.
//! What blocks a group at present is decided in `diagnosis`.

pub(crate) mod account;
#[cfg(test)]
mod diagnosis_tests;
pub(crate) mod history;
pub(crate) mod impact;
pub(crate) mod lookahead;
pub(crate) mod outage;
pub(crate) mod outlook;
