//! Viewstamped Replication Revisited, with durable views, flexible quorums, nacks and a hash-chained log.
//!
//! A [`Replica`] is the protocol alone: it takes an [`Input`], emits [`Effect`]s and performs no I/O. [`shard`] runs
//! replicas with the [`journal`] and the built-in state [`machine`]s, on any [`MessageBus`](shard::bus::MessageBus).
//! The crate's README maps the paper's sections to files.

pub mod collections;
pub mod digest;
pub mod ids;
pub mod journal;
pub mod machine;
pub mod prng;
mod protocol;
pub mod shard;

pub use protocol::*;
