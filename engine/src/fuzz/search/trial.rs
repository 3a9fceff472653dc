//! One continuation of the past, simulated tick by tick until it reaches the goal.

use vsr::ids::Tick;

use super::{Search, Stop, advance_to, simulate};
use crate::fuzz::probe::POLL_TICKS;
use crate::judge::GoalTracker;
use crate::oracle::Invariant;
use crate::run::Simulation;
use crate::scenario::challenge::{ATTEMPT_TICKS_MAX, Term, Unit};
use crate::scenario::{Predicate, TimedAction};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum TrialState {
    Running,
    Reached,
    /// The goal's time limit passed, or the simulator failed.
    Missed,
    Stopped,
}

pub(super) struct Trial<'a> {
    pub(super) search: &'a Search,
    pub(super) sim: Simulation,
    pub(super) goal: GoalTracker,
    pub(super) state: TrialState,
    /// The most that this trial's actions may cost, which may exceed the search's budget.
    pub(super) cost_max: Option<usize>,
    /// Whether the goal is the loss of any acknowledged op, and not only of a scripted write.
    counts_any_loss: bool,
    stop: Stop<'a>,
}

impl<'a> Trial<'a> {
    /// Replays the past, with `actions` scheduled after it. Returns `None` if stopped first.
    pub(super) fn new(search: &'a Search, actions: &[TimedAction], stop: Stop<'a>) -> Option<Self> {
        let mut sim = simulate(search.run_with(actions), search.monitor).ok()?;
        if !advance_to(&mut sim, search.start, stop) {
            return None;
        }
        let terms = &search.terms;
        let mut goal = GoalTracker::default();
        goal.start(sim.simulator());
        goal.observe(sim.simulator(), terms);
        let mut trial = Self {
            search,
            sim,
            goal,
            state: TrialState::Running,
            cost_max: terms.budget.max,
            counts_any_loss: !search.is_challenge
                && terms.goal == [Term::LostWrite]
                && !terms.tools.names().contains(&"send"),
            stop,
        };
        // The judge first looks at the tick after the setup.
        if !search.is_challenge {
            trial.check_goal();
        }
        Some(trial)
    }

    pub(super) fn is_running(&self) -> bool {
        self.state == TrialState::Running
    }

    pub(super) fn now(&self) -> u64 {
        self.sim.now().0
    }

    pub(super) fn tick(&mut self) {
        let Search { terms, start, .. } = self.search;
        self.sim.tick();
        self.goal.observe(self.sim.simulator(), terms);
        let limit = terms.limit_ticks.unwrap_or(ATTEMPT_TICKS_MAX);
        if self.sim.has_failed() || self.now() >= start.0 + u64::from(limit) {
            self.state = TrialState::Missed;
        } else if self.now().is_multiple_of(POLL_TICKS) && (self.stop)() {
            self.state = TrialState::Stopped;
        }
        self.check_goal();
    }

    pub(super) fn run_to(&mut self, tick: Tick) {
        while self.is_running() && self.now() < tick.0 {
            self.tick();
        }
    }

    /// Keeps going for as long as the goal stays true, until it has held for long enough.
    pub(super) fn run_while_true(&mut self) {
        while self.is_running() && self.goal.true_since.is_some() {
            self.tick();
        }
    }

    fn check_goal(&mut self) {
        let simulator = self.sim.simulator();
        if self.goal.is_reached(simulator, &self.search.terms)
            || self.counts_any_loss && self.has_lost_op()
        {
            self.state = TrialState::Reached;
        }
    }

    fn has_lost_op(&self) -> bool {
        let oracles = &self.sim.record().oracles;
        let mut violations = oracles.violations().iter();
        violations.any(|it| it.property == Invariant::Durability)
            || oracles.losses().next().is_some()
    }

    /// The new actions that have run so far.
    pub(super) fn actions(&self) -> &[TimedAction] {
        let all = &self.sim.run().acts;
        let new = &all[self.search.past.acts.len() + usize::from(self.search.ends_story)..];
        &new[..new.partition_point(|it| it.tick <= self.sim.now())]
    }

    pub(super) fn budget_left(&self) -> Option<usize> {
        Some(
            self.cost_max?
                .saturating_sub(self.search.cost(self.actions())),
        )
    }

    /// How many more actions the budget allows. A budget of links leaves most actions free.
    pub(super) fn actions_left(&self) -> Option<usize> {
        self.budget_left()
            .filter(|_| self.search.terms.budget.unit == Unit::Action)
    }

    /// Whether the goal is any violation, and the first was only a failed assertion or a liveness
    /// failure. A violation of safety says more.
    pub(super) fn is_weak(&self) -> bool {
        let any = Term::Script(Predicate::Violation(None).into());
        let is_weak = |it: Invariant| it == Invariant::Assertions || it.is_liveness();
        let record = self.sim.record();
        let first = record.oracles.violations().first();
        self.search.terms.goal.contains(&any)
            && first.is_some_and(|it| it.tick > self.search.start && is_weak(it.property))
    }
}
