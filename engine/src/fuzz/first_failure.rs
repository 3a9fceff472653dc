//! Finds the first failure of a run: an invariant violation or an engine fault.

use std::cell::Cell;

use super::goal::{EngineFails, Goal, MonitoredGoal, Reaches};
use super::probe::{Limit, simulate};
use crate::error::InputError;
use crate::oracle::Invariant;
use crate::run::Simulation;
use crate::run::monitor::Monitor;
use crate::scenario::{Predicate, Run};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FirstFailure {
    /// This invariant was the first to be violated.
    Broken(Invariant),
    /// The simulator itself failed.
    EngineFault,
    Nothing,
}

impl FirstFailure {
    /// Simulates a run up to `limit` and returns its first failure, or `None` once `stop` is true.
    ///
    /// # Errors
    /// If the run is invalid.
    pub fn find(
        run: &Run,
        limit: Limit,
        stop: &dyn Fn() -> bool,
        monitor: Monitor,
    ) -> Result<Option<Self>, InputError> {
        let goal = AnyFailure(Cell::new(Self::Nothing));
        let Some(attempt) = simulate(run, None, &MonitoredGoal(&goal, monitor), limit, stop)?
        else {
            return Ok(None);
        };
        if goal.0.get() == Self::Nothing {
            attempt.session.check_memory()?;
        }
        Ok(Some(goal.0.get()))
    }
}

/// A goal that any failure meets. It records which failure that was.
struct AnyFailure(Cell<FirstFailure>);

impl Goal for AnyFailure {
    fn name(&self) -> String {
        "a violation or an engine fault".into()
    }

    fn is_met(&self, sim: &Simulation) -> bool {
        let failed =
            EngineFails.is_met(sim) || Reaches(Predicate::Violation(None).into()).is_met(sim);
        if failed {
            let first = sim.violations().first().map(|found| found.property);
            self.0
                .set(first.map_or(FirstFailure::EngineFault, FirstFailure::Broken));
        }
        failed
    }

    fn needs_histories(&self) -> bool {
        true
    }
}
