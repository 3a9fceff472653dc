//! The deterministic async runtime: executor, virtual time, and skipping of idle ticks.

pub(crate) mod executor;
pub(crate) mod oneshot;
pub(crate) mod timer;
