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
pub(crate) use audit::auditor::AuditInvariant;
pub use audit::auditors::{AuditorOptions, Auditors};
pub use audit::history::{HISTORY_MAX, Histories, HistoryFinding};
pub(crate) use generator::Load;
pub use generator::{GeneratedRequest, Generator};
pub use ops::PartitionSummary;
pub(crate) use ops::logins::GeneratedLogin;
pub use outcome::{Coverage, Outcome};
