//! End-to-end tests of the `workload-fuzz` binary, in one crate so that they are linked only once.

#![expect(clippy::unwrap_used, reason = "a panic shows where a test failed")]

mod analysis;
mod challenges;
mod cli;
mod compare;
mod crash_points;
mod deployment;
mod documented;
mod executor;
mod grading;
mod harness;
mod history;
mod homework;
mod iggy;
mod installing;
mod links;
mod memory;
mod messages;
mod mutants;
mod outages;
mod output;
mod pasted;
mod rule;
mod searching;
#[cfg(unix)]
mod shells;
mod shrinking;
mod stories;
mod sweeping;
#[cfg(unix)]
mod terminal;
mod what_happened;
