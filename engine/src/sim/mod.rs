//! The deterministic simulator: virtual time, tasks, network, disks, clients and fault injection
//! around the replicas. It contains no protocol logic. Start reading at the tick loop in
//! [`simulator`].

pub mod client;
mod client_pool;
mod cluster;
pub mod copies;
mod deleted_groups;
pub mod disk;
mod facade;
pub mod faults;
mod loss;
mod memory;
pub mod network;
mod observe;
mod probe;
mod quiesce;
pub mod record;
pub(crate) mod requests;
pub mod roles;
pub mod runtime;
mod schedule;
mod script;
mod settings;
pub mod simulator;
mod stall_cause;
#[cfg(test)]
mod tests;
#[cfg(feature = "encoding")]
#[doc(hidden)]
pub mod unstable;
mod wakeups;
pub mod world;

pub use client_pool::WarmUp;
pub(crate) use cluster::checks::running_member;
pub use quiesce::{Outcome, Quiesce};
pub use simulator::{Node, Simulator, StopAt};
pub use stall_cause::{StallCause, StallCounts};
