//! The deterministic async runtime: executor, virtual time, and skipping of idle ticks.

pub mod executor;
pub mod oneshot;
pub mod timer;
