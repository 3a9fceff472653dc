//! All tests of `vsr-node` and of the engine's encodings, in one binary. They wait on conditions, and never assert
//! on times.

#![cfg(unix)]
#![allow(clippy::unwrap_used, reason = "a test's helpers fail by panicking")]

mod clients;
mod cluster;
mod commands;
mod damage;
#[cfg(target_os = "linux")]
mod disk_errors;
mod encoding;
mod foreign_files;
mod formats;
mod fuzz;
mod harness;
mod history;
mod manual;
mod membership;
mod random;
mod reconfiguration;
mod removed;
mod retention;
