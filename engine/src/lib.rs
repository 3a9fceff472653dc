//! The whole system: a Viewstamped Replication cluster and the simulated world it runs in.
//!
//! Everything here is a pure function of a [`scenario`] Run and the tick. It must never know a
//! browser, a wall clock, a file, a thread or the operating system's randomness.

mod collections;
pub mod digest;
pub mod error;
pub mod frame;
pub mod ids;
pub mod prng;
pub mod process_set;

pub mod command;
mod gates;
pub mod hunt;
pub mod journal;
pub mod machine;
pub mod oracle;
pub mod run;
pub mod scenario;
pub mod shard;
pub mod sim;
#[cfg(test)]
mod testing;
pub mod trace;
pub mod vsr;
pub mod workload;
