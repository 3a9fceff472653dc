//! What replaces the world: time, tasks, network, disks and the dice that break them, and the
//! simulator that assembles them around the replicas. Must never reach into the protocol's rules.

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
pub use script::actions::Warming;
pub use simulator::{Place, Simulator, StopAt};

#[doc(hidden)]
pub use compat::*;
