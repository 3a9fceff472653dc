//! Runs the protocol on a replica's shards. Each shard has an event loop (its pump) and short-lived
//! tasks. This module performs the effects that `vsr` returns, makes no protocol decisions, and
//! does all I/O through the `MessageBus` trait.

pub mod boot;
pub mod bus;
mod compat;
pub mod front;
mod gate;
mod group;
#[cfg(test)]
mod groups_tests;
mod host;
#[cfg(test)]
mod late_groups_tests;
#[cfg(test)]
mod logins_tests;
mod mailbox;
mod mesh;
mod notes;
mod parked;
mod pump;
mod requests;
pub mod secrets;
#[cfg(test)]
mod shards_tests;
pub mod start;
mod storage;
mod task;

pub use group::{Group, GroupHandle, Lease, Leases};
pub use host::Host;
pub use mailbox::{Completion, Mailbox, Room};
pub use mesh::{METADATA_SHARD, Mesh, Overflow, owner};
pub use parked::PARKED_FRAMES_MAX;
pub use pump::Shard;
pub use task::TaskKind;
