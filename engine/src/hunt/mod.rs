//! Fuzzing and shrinking: finds failing runs and reduces them to short scripts.
//!
//! `fuzz_run` executes a run as a sweep does, and `actions` fuzzes script actions. To shrink a
//! failure, `goal` identifies it, `probe` tests whether a candidate reproduces it, `rewrite` turns
//! random faults into explicit actions, and `shrink` applies the reductions in `candidates` and
//! `weaken`. `mutants` pairs each mutation with a story that exposes it, `first_failure` finds a
//! run's first failure, and `odds` estimates failure probability over time.

mod actions;
mod as_test;
mod goal;
mod minimise;
mod moves;
mod mutants;
mod odds;
mod probe;
mod rewrite;
mod shown;
mod shrink;
mod storm;
mod weaken;

pub use actions::Strategy;
pub use as_test::{test_name, test_source};
pub use goal::{EngineFails, Goal, Reaches};
pub use mutants::{MUTANTS, Mutant, Trial};
pub use odds::{Inquiry, Jump, Moment, Question, future_of, jumps};
pub use probe::{Found, Limit, Probe, play, play_unless};
pub use rewrite::{rewrite, spell_out_packets};
pub use shown::Shown;
pub use shrink::{Hunt, NotFound, Progress, Shrunk, shrink};
pub use storm::{Storm, Storming};

#[cfg(test)]
mod rewrite_tests;
#[cfg(test)]
mod shrink_tests;
