//! Hunting: what a random run did wrong, written down as the shortest script that does it too. `goal`
//! says what is looked for, `probe` plays a Run until it is found, `rewrite` turns dice into acts,
//! `shrink` makes the script small with the moves of `moves` and `weaken`; `mutants` says which
//! schedule shows which mutation, `shown` what a run shows first. `storm` plays a run as sweeps do; `odds`
//! asks whether what came was bound to.
//! Must never know how a property is checked, nor who watches.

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
