//! Catching up with peers: log repair, checkpoints and state transfer.

pub(super) mod checkpoint;
pub(super) mod repair;
pub mod snapshot;
pub(super) mod state_server;
pub(super) mod state_transfer;
