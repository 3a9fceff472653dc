//! The ways in which a run can meet a goal and still not show the failure being shrunk. Without this
//! check, a protocol bug would shrink to whatever is simplest, such as destroying every copy of an op.

use crate::fuzz::Goal;
use crate::oracle::Invariant;
use crate::run::Simulation;

/// The reasons why a run that meets its goal may not show the failure being shrunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Caveats {
    /// Some invariant was violated in an earlier tick, so the goal may be only a consequence.
    has_earlier_violation: bool,
    /// Another invariant failed first in the same tick, so the verdict names that one.
    has_other_verdict: bool,
    /// A fault was more than the protocol is designed to survive.
    is_outside_fault_model: bool,
    is_story_stuck: bool,
    /// The lost op is a session registration. Every run has one, so it would replace a lost write.
    has_lost_only_session: bool,
    /// Only the checks at the end of a run meet the goal. Its tick is then arbitrary.
    pub(super) needs_final_checks: bool,
}

impl Caveats {
    /// Inspects a simulation at the tick in which it met its goal.
    pub(super) fn of(sim: &Simulation, goal: &dyn Goal, needs_final_checks: bool) -> Self {
        let simulator = sim.simulator();
        let oracles = &simulator.world().record.borrow().oracles;
        let first = oracles.violations().first();
        Self {
            has_earlier_violation: first.is_some_and(|it| it.tick < simulator.tick()),
            has_other_verdict: first.is_some_and(|it| Some(it.property) != goal.invariant()),
            is_outside_fault_model: !oracles.is_within_atlas(),
            is_story_stuck: simulator.story_failure().is_some(),
            has_lost_only_session: goal.invariant().is_some_and(Invariant::reports_lost_op)
                && !oracles.has_lost_request(),
            needs_final_checks,
        }
    }

    /// Whether `other` has all of these caveats too.
    pub(super) fn is_subset_of(self, other: Self) -> bool {
        self.has_earlier_violation <= other.has_earlier_violation
            && self.has_other_verdict <= other.has_other_verdict
            && self.is_outside_fault_model <= other.is_outside_fault_model
            && self.is_story_stuck <= other.is_story_stuck
            && self.has_lost_only_session <= other.has_lost_only_session
            && self.needs_final_checks <= other.needs_final_checks
    }
}
