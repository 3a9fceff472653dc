//! The deterministic async runtime: executor, virtual time, and skipping of idle ticks.

pub mod executor;
pub(super) mod idle;
pub mod oneshot;
pub mod timer;
pub(super) mod wakeups;
