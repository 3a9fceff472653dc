//! Runs the protocol on a replica's shards. Each shard has an event loop (its pump) and short-lived
//! tasks. This module performs the effects that the protocol returns, makes no protocol decisions, and
//! does all I/O through the `MessageBus` trait.

pub mod auth;
pub mod boot;
pub mod bus;
#[cfg(feature = "encoding")]
pub mod encoding;
mod group;
mod host;
mod login;
mod mailbox;
mod mesh;
pub mod observed;
mod orders;
mod parked;
mod pump;
mod requests;
pub mod secrets;
pub mod start;
pub mod storage;
mod task;
mod volatile_offsets;

pub use group::{Group, GroupHandle, Lease, Leases};
pub use host::Host;
pub use mailbox::{Completion, Mailbox, MailboxCapacity};
pub use mesh::{METADATA_SHARD, Mesh, owner};
pub use observed::Observation;
pub use task::TaskKind;
