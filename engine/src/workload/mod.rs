//! Generates client requests and checks the replies.
//!
//! Nothing here reads a replica's internals. The generator sees externally visible state, the
//! auditors see committed entries and accepted replies, and the linearizability checker sees only
//! requests and replies.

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
pub use audit::auditor::{AuditFinding, AuditInvariant, Auditor};
pub use audit::auditors::{AuditorOptions, Auditors};
pub use audit::history::{HISTORY_MAX, Histories, HistoryFinding};
pub use generator::{GeneratedRequest, Generator, Load};
pub use ops::PartitionSummary;
pub use ops::logins::GeneratedLogin;
pub use outcome::{Coverage, Outcome};
