//! The deterministic simulator: virtual time, tasks, network, disks, clients and fault injection around the
//! replicas. It contains no protocol logic.

mod compat;
pub mod faults;
pub mod runtime;

pub mod client;
mod deleted_groups;
pub mod disk;
pub mod network;
mod observe;
mod quiesce;
pub mod record;
pub(crate) mod requests;
mod schedule;
mod script;
pub mod simulator;
#[cfg(test)]
mod tests;
pub mod world;

pub(crate) use observe::running_member;
pub use quiesce::stall_cause::{StallCause, StallCounts};
pub use quiesce::{Outcome, Settle};
pub use script::clients::Warming;
pub use simulator::{Place, Simulator, StopAt};

#[doc(hidden)]
pub use compat::*;
