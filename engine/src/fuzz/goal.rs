//! Goals: the failure or condition that a run must reach, and that shrinking preserves.

use crate::oracle::Invariant;
use crate::run::Simulation;
use crate::run::monitor::Monitor;
use crate::scenario::{Baseline, GroupCondition, Predicate};

/// A condition to look for in a run. It is evaluated at the end of every tick.
pub trait Goal {
    /// Returns a human-readable description of the goal.
    fn name(&self) -> String;
    fn is_met(&self, sim: &Simulation) -> bool;
    /// Whether the goal needs the linearizability search over client histories after the run.
    fn needs_histories(&self) -> bool {
        false
    }
    /// The invariant whose violation meets the goal, if it is that kind of goal.
    fn invariant(&self) -> Option<Invariant> {
        None
    }
    /// The monitor of the runs that are simulated in search of the goal.
    #[doc(hidden)]
    fn monitor(&self) -> Monitor {
        Monitor::default()
    }
}

/// A goal whose runs report every tick to a watchdog.
#[doc(hidden)]
pub struct MonitoredGoal<'a>(pub &'a dyn Goal, pub Monitor);

impl Goal for MonitoredGoal<'_> {
    fn name(&self) -> String {
        self.0.name()
    }

    fn is_met(&self, sim: &Simulation) -> bool {
        self.0.is_met(sim)
    }

    fn needs_histories(&self) -> bool {
        self.0.needs_histories()
    }

    fn invariant(&self) -> Option<Invariant> {
        self.0.invariant()
    }

    fn monitor(&self) -> Monitor {
        self.1
    }
}

/// The goal that a script condition holds, such as the violation of an invariant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reaches(pub GroupCondition);

impl Reaches {
    #[must_use]
    pub fn violation_of(invariant: Invariant) -> Self {
        Self(Predicate::Violation(Some(invariant as u8)).into())
    }
}

impl Goal for Reaches {
    fn name(&self) -> String {
        self.0.to_string()
    }

    fn is_met(&self, sim: &Simulation) -> bool {
        let simulator = sim.simulator();
        // A shrunk cluster may no longer have the replica or client that the condition names.
        self.0.check(simulator.current_settings().cluster).is_ok()
            && self.0.holds(simulator, &Baseline::default())
    }

    fn needs_histories(&self) -> bool {
        let linearizability = Invariant::Linearizability as u8;
        matches!(self.0.condition.claim, Predicate::Violation(property)
            if property.is_none_or(|number| number == linearizability))
    }

    fn invariant(&self) -> Option<Invariant> {
        let mut all = Invariant::CHECKED.into_iter();
        all.find(|&invariant| Self::violation_of(invariant).0.condition == self.0.condition)
    }
}

/// The goal that the simulator itself fails, with tasks that never become idle (a livelock).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EngineFails;

impl Goal for EngineFails {
    fn name(&self) -> String {
        "engine fault".into()
    }

    fn is_met(&self, sim: &Simulation) -> bool {
        sim.has_failed() && !sim.is_at_memory_limit()
    }
}
