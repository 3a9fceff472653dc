//! Search from here: finds actions that continue a run from a position to a goal.
//!
//! A simulation cannot be copied, so every `trial` replays the past and then adds actions. The
//! `explorer` draws them from `moves`, at times chosen by `waits`, and returns to the rare states in
//! its `archive`. `continuation` shrinks and describes a hit. The goal, tools and budget are those of
//! a challenge, and `terms` parses them.

mod archive;
mod continuation;
mod explorer;
mod moves;
mod terms;
#[cfg(test)]
mod tests;
mod trial;
mod waits;

pub use continuation::Continuation;
pub use explorer::{Explorer, Hit, Tried};
pub use terms::SearchTerms;

use vsr::ids::Tick;

use super::probe::POLL_TICKS;
use crate::error::InputError;
use crate::judge::{GRACE_TICKS, Judge, Outcome, goal_with_names};
use crate::run::Simulation;
use crate::run::monitor::Monitor;
use crate::scenario::challenge::{ATTEMPT_TICKS_MAX, Challenge, Term};
use crate::scenario::duration::time_text;
use crate::scenario::link_size::free_bytes;
use crate::scenario::{Action, Cursor, EPOCH, GroupName, Predicate, Run, TimedAction, Verb};
use crate::trace::{Recorder, Recording};

/// The least room in a URL that is worth a search.
const CONTINUATION_BYTES_MIN: usize = 100;

/// Polled during long work, which is abandoned once it returns true.
type Stop<'a> = &'a dyn Fn() -> bool;

/// A position in a run, and what to look for from there. [`Explorer`] does the searching.
#[derive(Clone)]
pub struct Search {
    /// The run without the actions after `start`.
    past: Run,
    /// The last tick of the past.
    start: Tick,
    terms: Challenge,
    /// Whether a continuation also has to satisfy the judge.
    is_challenge: bool,
    /// The group that the goal is about, unless that is the first topic partition.
    group: Option<GroupName>,
    /// The longer of the heartbeat and view change timeouts.
    timeout_ticks: u32,
    /// Enough ticks for a view change that has to skip a primary.
    round_ticks: u32,
    /// Whether the story was still running at `start`.
    ends_story: bool,
    notes: Vec<String>,
    monitor: Monitor,
}

impl Search {
    /// Starts at the end of the tick in `run.at`. Without a position, starts after the run's story and
    /// its last action.
    ///
    /// # Errors
    /// If the run or the terms are invalid, or `stop` turns true before the position is reached.
    pub fn new(run: &Run, terms: &SearchTerms<'_>, stop: Stop<'_>) -> Result<Self, InputError> {
        Self::begin(run, terms.parse(run.cluster)?, false, stop, terms.monitor)
    }

    /// Starts at the end of a challenge's setup. Every hit is one that the judge accepts.
    ///
    /// # Errors
    /// If the setup is invalid, or `stop` turns true before it ends.
    pub fn for_challenge(
        challenge: &Challenge,
        setup: &Run,
        stop: Stop<'_>,
        monitor: Monitor,
    ) -> Result<Self, InputError> {
        let setup = Run {
            acts: Vec::new(),
            at: None,
            expected_hash: None,
            ..setup.clone()
        };
        Self::begin(&setup, challenge.clone(), true, stop, monitor)
    }

    fn begin(
        run: &Run,
        terms: Challenge,
        is_challenge: bool,
        stop: Stop<'_>,
        monitor: Monitor,
    ) -> Result<Self, InputError> {
        let mut notes = Vec::new();
        let sim = replay_past(run, &mut notes, stop, monitor)?;
        let (start, simulator) = (sim.now(), sim.simulator());
        let start_time = time_text(start);
        let group = terms.goal.iter().find_map(|term| match term {
            Term::Script(condition) => condition.group,
            _ => None,
        });
        if let Some(name) = group
            && simulator.group_by_name(name).is_none()
            && !terms.tools.names().contains(&"create")
            && !is_challenge
        {
            let found = format!("group {name} does not exist at {start_time}");
            return Err(InputError::new("goal", found, "a group such as g0 or meta"));
        }
        let mut past = Run {
            epoch: EPOCH,
            at: None,
            expected_hash: None,
            ..run.clone()
        };
        past.acts.retain(|it| it.tick <= start);
        if past.acts.len() < run.acts.len() {
            notes.push(format!("The run's actions after {start_time} are dropped."));
        }
        let ends_story = !is_challenge && simulator.is_story_active();
        if ends_story {
            notes.push(format!("The story's script stops after {start_time}."));
        }
        if free_bytes(&past).unwrap_or(0) < CONTINUATION_BYTES_MIN {
            let found = "no room for more actions";
            return Err(InputError::new("URL", found, "an earlier position"));
        }
        let knobs = &simulator.current_settings().knobs;
        let timeout_ticks = knobs.heartbeat_wait_ticks.max(knobs.view_change_wait_ticks);
        let limit = terms.limit_ticks.unwrap_or(ATTEMPT_TICKS_MAX);
        Ok(Self {
            past,
            start,
            terms,
            is_challenge,
            group,
            timeout_ticks,
            round_ticks: timeout_ticks.saturating_mul(3).max(100).min(limit),
            ends_story,
            notes,
            monitor,
        })
    }

    /// The last tick of the past. New actions come after it.
    #[must_use]
    pub fn start(&self) -> Tick {
        self.start
    }

    /// The goal, tools and budget.
    #[must_use]
    pub fn terms(&self) -> &Challenge {
        &self.terms
    }

    /// Describes the goal, such as `no op commits for 30 s`.
    #[must_use]
    pub fn goal_text(&self) -> String {
        goal_with_names(&self.terms)
    }

    /// Sentences on what the search leaves out of the run that it was given.
    #[must_use]
    pub fn notes(&self) -> &[String] {
        &self.notes
    }

    /// The past, continued with `actions`.
    fn run_with(&self, actions: &[TimedAction]) -> Run {
        let mut run = self.past.clone();
        if self.ends_story {
            let (tick, action) = (Tick(self.start.0 + 1), Action::of(Verb::EndStory));
            run.acts.push(TimedAction { tick, action });
        }
        run.acts.extend_from_slice(actions);
        run
    }

    /// Whether the goal is a lost write or a violation, to which an op without a durable copy may lead.
    fn seeks_harm(&self) -> bool {
        self.terms.goal.iter().any(|term| match term {
            Term::Script(it) => matches!(it.condition.claim, Predicate::Violation(_)),
            term => *term == Term::LostWrite,
        })
    }

    /// How long a player may wait for the goal after the last action.
    fn patience_ticks(&self) -> u64 {
        let usual = GRACE_TICKS.max(u64::from(self.round_ticks) * 2);
        self.terms.limit_ticks.map_or(usual, u64::from)
    }

    fn cost(&self, actions: &[TimedAction]) -> usize {
        let Challenge { budget, tools, .. } = &self.terms;
        let ticks = actions.chunk_by(|one, next| one.tick == next.tick);
        ticks.map(|actions| budget.cost(actions, tools)).sum()
    }

    fn is_within_budget(&self, actions: &[TimedAction]) -> bool {
        self.terms
            .budget
            .max
            .is_none_or(|max| self.cost(actions) <= max)
    }

    fn uses_allowed_tools(&self, actions: &[TimedAction]) -> bool {
        actions
            .iter()
            .all(|it| self.terms.tools.allows(it.action.verb))
    }

    /// Whether actions that reach the goal can be handed out: they fit in the budget and in a URL,
    /// and solve the challenge if there is one.
    fn accepts(&self, actions: &[TimedAction]) -> bool {
        let run = self.run_with(actions);
        let is_solution = || {
            let judge = Judge::new(self.terms.clone(), &self.past, &run);
            judge.is_ok_and(|judge| {
                judge.monitored(self.monitor).finish().outcome == Outcome::Solved
            })
        };
        self.is_within_budget(actions)
            && free_bytes(&run).is_some()
            && (!self.is_challenge || is_solution())
    }
}

fn simulate(run: Run, monitor: Monitor) -> Result<Simulation, InputError> {
    Ok(Simulation::new(run, Recorder::new(Recording::Nothing, 0))?.monitored(monitor))
}

/// Advances to the end of `tick`. Returns false if stopped first, or if the simulator fails.
fn advance_to(sim: &mut Simulation, tick: Tick, stop: Stop<'_>) -> bool {
    loop {
        let next = tick.min(Tick(sim.now().0 + POLL_TICKS));
        sim.advance_to(Cursor {
            tick: next,
            step: 0,
        });
        if next == tick || sim.has_failed() || stop() {
            return next == tick && !sim.has_failed();
        }
    }
}

/// Simulates a run up to the end of the tick from which a search starts.
fn replay_past(
    run: &Run,
    notes: &mut Vec<String>,
    stop: Stop<'_>,
    monitor: Monitor,
) -> Result<Simulation, InputError> {
    let mut sim = simulate(run.clone(), monitor)?;
    let last_action = run.acts.last().map_or(Tick(0), |it| it.tick);
    let tick = run.at.map_or(last_action, |at| at.tick);
    let mut is_there = advance_to(&mut sim, Tick(tick.0.saturating_sub(1)), stop);
    if is_there && let Some(at) = run.at {
        sim.advance_to(at);
        if run.expected_hash.is_some_and(|hash| hash != sim.hash()) {
            notes.push(format!(
                "The URL's hash does not match at {}. The search continues the run as \
                 this build replays it.",
                time_text(tick)
            ));
        }
    }
    is_there = is_there && advance_to(&mut sim, tick, stop);
    while is_there && run.at.is_none() && is_story_unfinished(&sim) {
        sim.tick();
        is_there = !(sim.has_failed() || sim.now().0.is_multiple_of(POLL_TICKS) && stop());
    }
    if is_there {
        return Ok(sim);
    }
    sim.check_memory()?;
    let (why, expected) = match sim.has_failed() {
        true => ("the simulator failed", "an earlier position"),
        false => ("time ran out", "an earlier position or more time"),
    };
    let found = format!(
        "{why} at {}, before the search could start",
        time_text(sim.now())
    );
    Err(InputError::new("position", found, expected))
}

fn is_story_unfinished(sim: &Simulation) -> bool {
    let (done, all) = (sim.story_done(), sim.run().story.actions());
    // A last warm-up is no longer an action to run, but it may never end.
    let is_warming_up = done + 1 == all.len() && matches!(all[done].action.verb, Verb::Warm(_));
    done < all.len()
        && (sim.simulator().is_story_active() || is_warming_up)
        && sim.now().0 < u64::from(ATTEMPT_TICKS_MAX)
}
