//! Fuzzing and shrinking: finds failing runs and reduces them to short scripts.
//!
//! `fuzz_run` executes a run as a sweep does, `actions` fuzzes script actions, and `rotation` draws
//! the runs of `sweep --all`. To shrink a
//! failure, `goal` identifies it, `probe` and `caveats` test whether a candidate reproduces it,
//! `rewrite` turns random faults into explicit actions, `shrink` applies the reductions in
//! `candidates` and `weaken`, and `reproduction` describes the result.
//!
//! `mutants` pairs each mutation with a story that exposes it, `first_failure` finds a
//! run's first failure, and `odds` estimates failure probability over time. `coverage` names the
//! protocol decisions that a run reached. `search` finds actions that continue a run to a goal.
//! `compare` measures variants of a run over many seeds. `crash_points` crashes a run at each of
//! its writes and fsyncs. `rule_check` tests written rules.

mod actions;
mod candidates;
mod caveats;
pub mod compare;
mod coverage;
#[doc(hidden)]
pub mod crash_points;
mod first_failure;
mod fuzz_run;
mod goal;
mod minimise;
mod mutants;
mod odds;
mod probe;
mod regression_test;
mod reproduction;
mod rewrite;
#[doc(hidden)]
pub mod rotation;
#[doc(hidden)]
pub mod rule_check;
mod search;
mod shrink;
mod weaken;

pub use actions::Strategy;
pub use coverage::ProtocolCoverage;
pub use first_failure::FirstFailure;
pub use fuzz_run::{FuzzOptions, FuzzRun};
#[doc(hidden)]
pub use goal::MonitoredGoal;
pub use goal::{EngineFails, Goal, Reaches};
pub use mutants::{MUTANTS, Mutant, Trial};
pub use odds::{Jump, JumpSearch, OutcomeQuery, TickSample, jumps};
pub use probe::{GoalMet, Limit, Probe, play, play_unless};
pub use regression_test::{test_name, test_source};
pub use reproduction::Reproduction;
#[cfg(test)]
pub(crate) use rewrite::faults_to_script;
pub use search::{Continuation, Explorer, Hit, Search, SearchTerms, Tried};
pub use shrink::{Progress, ShrinkError, ShrinkInput, Shrunk, shrink, shrink_and_describe};
#[doc(hidden)]
pub use shrink::{Scope, shrink_within};

#[cfg(test)]
mod reproduction_tests;
#[cfg(test)]
mod rewrite_tests;
#[cfg(test)]
mod shrink_tests;
