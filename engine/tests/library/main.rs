//! Tests of the crate as a dependency.

#![allow(clippy::unwrap_used, reason = "a panic shows where a test failed")]

mod link_museum;
mod printed_by_workload_fuzz;
mod quiet_ticks;
mod simulation;
mod violations_in_words;
