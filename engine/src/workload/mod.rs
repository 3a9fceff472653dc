//! What clients ask for, and whether the answers they get are right. Must never know a replica's
//! inside: the generator sees only what an onlooker knows of the groups, the auditors only committed
//! entries and accepted answers, histories only what clients sent and were told.

mod action;
mod audit;
mod generator;
mod model;
mod ops;
mod outcome;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;
mod weights;

pub use action::Action;
pub use audit::auditor::{AuditFinding, AuditProperty, Auditor};
pub use audit::auditors::{AuditorOptions, Auditors};
pub use audit::history::{HISTORY_MAX, Histories, HistoryFinding};
pub use generator::{Drawn, Generator, Load};
pub use ops::Known;
pub use ops::logins::DrawnLogin;
pub use outcome::{Coverage, Outcome};
