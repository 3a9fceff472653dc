//! The deterministic simulator: virtual time, tasks, network, disks, clients and fault injection
//! around the replicas. It contains no protocol logic. Start reading at the tick loop in
//! [`simulator`].

pub mod client;
mod client_pool;
mod cluster;
pub(crate) mod copies;
mod deleted_groups;
pub mod disk;
mod facade;
pub(crate) mod faults;
mod loss;
mod memory;
pub mod network;
mod observe;
mod probe;
mod quiesce;
pub mod record;
pub(crate) mod requests;
pub(crate) mod roles;
pub(crate) mod runtime;
mod schedule;
mod script;
mod settings;
#[cfg(feature = "encoding")]
#[doc(hidden)]
pub mod shared;
pub mod simulator;
mod stall_cause;
#[cfg(test)]
mod tests;
mod wakeups;
pub mod world;

pub(crate) use cluster::checks::running_member;
pub(crate) use quiesce::{Outcome, Quiesce};
pub use simulator::Simulator;
pub(crate) use simulator::{Node, StopAt};
pub use stall_cause::StallCounts;
