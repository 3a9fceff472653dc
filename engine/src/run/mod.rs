//! [`Simulation`], the entry point for the CLI, the page and library users.

// Rustdoc lists the methods in the order of these modules.
mod builder;

mod time;

mod actions;
mod card_stops;
mod events;
pub(crate) mod goals;
#[cfg(test)]
mod golden_tests;
mod memory;
mod moments;
#[doc(hidden)]
pub mod monitor;
mod state;
#[cfg(test)]
mod tests;
mod until;
mod verdict;

use std::cell::Ref;

pub use crate::gates::Gates;
pub use actions::ActionError;
pub use builder::Builder;
pub use card_stops::CardStops;
#[doc(hidden)]
pub use moments::MomentFilter;
pub use state::{MutationState, ReplicaState};
pub(crate) use until::normalize_condition;
pub use until::{Reached, Until};
pub use verdict::{Verdict, VerdictKind};

use vsr::ids::GroupId;
use vsr::mutation::Mutation;

use crate::diagnosis::quorum_log::QuorumLog;
use crate::scenario::{Run, TimedAction, encode};
use crate::sim::Simulator;
use crate::sim::record::Record;
use crate::sim::runtime::executor::Livelock;
use crate::workload::Histories;

/// A running cluster with its clients, network, disks and invariant checkers.
///
/// Create one with [`Simulation::builder`]. Time passes only when you advance it, in ticks of 10 simulated
/// milliseconds. Reading its state never changes the outcome. See the [crate documentation](crate) for
/// examples.
pub struct Simulation {
    run: Run,
    simulator: Simulator,
    gates: Gates,
    fault: Option<Livelock>,
    memory: memory::MemoryUse,
    violations_seen: usize,
    /// The diagnosis at the moment when convergence failed.
    stuck_quote: String,
    /// What happened until the first violation, once it has been asked for.
    pub(crate) failure_account: std::cell::OnceCell<String>,
    pub(crate) quorum_log: QuorumLog,
    pub(crate) goal_log: goals::GoalLog,
    /// The consensus group that queries describe. It does not affect the run.
    selected: GroupId,
    monitoring: monitor::Monitoring,
}

/// # Replay and fuzzing
impl Simulation {
    /// The share URL's fragment, without the `#`. It replays this run up to now, in the page or with
    /// `workload-fuzz replay`.
    #[must_use]
    pub fn link(&self) -> String {
        let run = Run {
            at: Some(self.cursor()),
            expected_hash: Some(self.hash()),
            epoch: crate::scenario::EPOCH,
            ..self.run.clone()
        };
        encode(&run)
    }

    /// The run as data: its seed, initial settings and every action.
    #[must_use]
    pub fn run(&self) -> &Run {
        &self.run
    }

    /// A fingerprint of the run so far. It is the same on every platform.
    #[must_use]
    pub fn hash(&self) -> u64 {
        self.record().hash()
    }

    /// A fingerprint of the order in which the async executor polled tasks.
    #[must_use]
    pub fn schedule_hash(&self) -> u64 {
        self.simulator.world().executor.schedule_hash()
    }

    /// Suppresses all random faults except `kept`, leaving other randomness unchanged. For
    /// shrinking.
    pub fn mask_faults(&mut self, kept: &[TimedAction]) {
        self.simulator.mask_faults(kept);
        self.monitoring.on_altered();
    }

    /// Sets the minimum activity below which the verdict is [`VerdictKind::Vacuous`].
    pub fn set_gates(&mut self, gates: Gates) {
        self.gates = gates;
    }

    /// Records client histories for the linearizability checker. Call it at tick 0, as
    /// [`Builder::build`] does.
    pub fn keep_histories(&mut self) {
        let mut record = self.simulator.world().record.borrow_mut();
        record.histories = Some(Histories::new(self.run.retention()));
    }

    /// Checks the recorded histories for linearizability, and stops recording them. Also audits the
    /// durability of acknowledged ops, unless the quiesce phase just did.
    pub fn search_histories(&mut self) {
        if !self.is_quiesced() {
            self.monitoring.enter(&self.run, self.simulator.tick());
            self.simulator.audit_durability();
            self.monitoring.leave();
        }
        self.monitoring.begin_search();
        let mut record = self.simulator.world().record.borrow_mut();
        record.check_linearizability();
    }

    /// The simulator's internals. Prefer the other methods.
    #[must_use]
    pub fn simulator(&self) -> &Simulator {
        &self.simulator
    }

    /// Enables one disabled rule from now on, or else all. The run no longer matches its share URL.
    pub(crate) fn enable_rules(&mut self, only: Option<Mutation>) {
        self.simulator.enable_rules(only);
        self.monitoring.on_altered();
    }

    pub(crate) fn record(&self) -> Ref<'_, Record> {
        self.simulator.record()
    }
}
