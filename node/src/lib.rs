//! The engine's replicas as real processes. `server` implements `MessageBus` with `net` and `store`, and
//! `cluster` plays a share URL on such processes. There is no protocol or recovery logic here.
//!
//! This library exists for the binary and its tests. It is not a stable API.

#![cfg(unix)]

pub mod address;
mod cli;
pub mod client;
pub mod cluster;
mod logging;
mod members;
mod net;
mod operator;
mod server;
pub mod settings;
pub mod status;
pub mod store;
pub mod wire;

pub use cli::main;
use logging::log;

fn random() -> anyhow::Result<u64> {
    getrandom::u64().map_err(|error| anyhow::anyhow!("cannot get a random number: {error}"))
}
