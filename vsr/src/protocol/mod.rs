//! The protocol core: Viewstamped Replication Revisited with durable views, flexible quorums, nacks and a
//! hash-chained log.
//!
//! A [`Replica`] is a synchronous state machine that takes an [`Input`] and emits [`Effect`]s. It performs no
//! I/O, reads no clock and spawns no task.
//!
//! The README gives a reading order.

pub mod awaited;
mod config;
mod deployment;
pub mod entry;
pub mod events;
mod gate;
mod in_force;
pub mod io;
pub mod kind;
pub mod knobs;
pub mod log;
pub mod login;
mod membership;
pub mod message;
pub mod mutation;
mod normal;
pub mod observed;
mod phase;
pub mod planted;
pub mod quorum;
mod recovery;
mod replica;
mod replica_set;
mod replicated;
pub mod sessions;
mod status;
pub mod step;
pub mod superblock;
pub mod sync;
#[cfg(test)]
mod tests;
pub mod timeout;
pub mod view_change;
pub(crate) mod wire;
pub mod written;

#[cfg(test)]
mod testing;

pub use config::ReplicaConfig;
pub use deployment::Deployment;
pub use io::{Effect, Input, StateMachine};
pub use membership::{Health, Obstacle, Wish};
pub use recovery::{DamagedSlot, Recovered};
pub use replica::{Context, Replica};
pub use replica_set::ReplicaSet;
