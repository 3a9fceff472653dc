//! Each account is a selection of the index, by a subject and a budget.

pub mod happened;
pub mod history;
pub mod outage;
