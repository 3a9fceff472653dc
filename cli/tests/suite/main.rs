//! The binary `workload-fuzz` as people and batch systems use it. One program holds all tests of it, so that
//! it is linked once.

#![expect(
    clippy::unwrap_used,
    reason = "a test says more by failing where it stands"
)]

mod challenges;
mod cli;
mod executor;
mod harness;
mod history;
mod hunting;
mod iggy;
mod installing;
mod links;
mod messages;
mod mutants;
mod pasted;
mod released;
mod stories;
mod sweeping;
#[cfg(unix)]
mod terminal;
