//! Judges a player's attempt at a challenge, for the page and the CLI. It replays the attempt's
//! actions on the challenge's own setup, so nothing else in a submitted URL is trusted. A control
//! run without those actions advances in lockstep, to detect goals that need no action.

mod goal_tracker;
mod parts;
mod replay;
mod text;

use serde::Serialize;
use vsr::ids::Tick;

use crate::error::InputError;
use crate::run::monitor::Monitor;
use crate::scenario::Run;
use crate::scenario::challenge::{ATTEMPT_TICKS_MAX, Challenge};
use crate::scenario::duration::time_text;
use crate::trace::action_summary;
pub(crate) use goal_tracker::GoalTracker;
use parts::PartLog;
pub(crate) use parts::PartSpan;
use replay::Replay;
pub use text::goal_text;
pub(crate) use text::goal_with_names;
use text::{format_duration, setup_difference};

/// Ticks to wait for the goal after the last action, unless the challenge has a time limit.
pub(crate) const GRACE_TICKS: u64 = 6_000;

/// The goal must hold for this long before the UI reports it as progress.
const STREAK_TICKS_MIN: u64 = 200;

/// How an attempt ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "RulingOutcome"))]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// The goal was reached with the allowed tools, budget and time.
    Solved,
    /// The attempt has no actions.
    NoActions,
    /// The goal was not reached, but more actions could still reach it.
    NotReached,
    /// The time limit passed, or the run stopped at its memory limit.
    OutOfTime,
    /// The actions cost more than the budget.
    OverBudget,
    /// No allowed tool covers one of the actions.
    ForbiddenTool,
    /// The seed, cluster, settings, rules or setup script differ, or an action interfered with the setup.
    ChangedSetup,
    /// The challenge is at fault: its setup never ends, or doing nothing reaches its goal.
    InvalidChallenge,
}

/// The verdict on an attempt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Ruling {
    pub outcome: Outcome,
    /// A sentence for the player.
    pub reason: String,
    /// The tick at which the attempt was decided. Later actions do not count.
    pub tick: u64,
    /// The last tick of the setup script.
    pub(crate) start: u64,
    /// Each tick that has actions, with the budget used so far.
    pub spent: Vec<(u64, usize)>,
    /// The first and last tick of each stretch in which the goal was true.
    pub(crate) streaks: Vec<(u64, u64)>,
}

impl Ruling {
    /// The budget used, in actions or network links.
    #[must_use]
    pub fn used(&self) -> usize {
        self.spent.last().map_or(0, |&(_, used)| used)
    }
}

/// Judges one attempt at a challenge, a few ticks at a time so that the web page stays responsive.
pub struct Judge {
    challenge: Challenge,
    attempt: Replay,
    control: Replay,
    has_control: bool,
    acts_done: usize,
    pub(crate) parts: PartLog,
    /// The verdict so far. It is final once its `reason` is set.
    ruling: Ruling,
}

impl Judge {
    /// Starts judging `attempt`. To check the challenge itself, pass `setup` as the attempt: a
    /// valid challenge gives [`Outcome::NoActions`].
    ///
    /// # Errors
    /// If either run is invalid.
    pub fn new(challenge: Challenge, setup: &Run, attempt: &Run) -> Result<Self, InputError> {
        let mut run = setup.clone();
        let mut reason = String::new();
        match setup_difference(setup, attempt) {
            Some(what) => reason = format!("This run changes the challenge's {what}."),
            None => run.acts.clone_from(&attempt.acts),
        }
        Ok(Self {
            challenge,
            attempt: Replay::new(run)?,
            control: Replay::new(setup.clone())?,
            has_control: true,
            acts_done: 0,
            parts: PartLog::default(),
            ruling: Ruling {
                outcome: Outcome::ChangedSetup,
                reason,
                tick: 0,
                start: 0,
                spent: Vec::new(),
                streaks: Vec::new(),
            },
        })
    }

    /// Reports every tick to a watchdog.
    #[doc(hidden)]
    #[must_use]
    pub fn monitored(mut self, monitor: Monitor) -> Self {
        self.attempt.sim.set_monitor(monitor);
        self.control.sim.set_monitor(monitor);
        self
    }

    /// Skips the control run (the setup with no player actions), which halves the work. The ruling
    /// differs only if [`first_idle_success`] finds a tick at or before the ruling's.
    #[must_use]
    pub fn without_control(mut self) -> Self {
        self.has_control = false;
        self
    }

    /// Replays at most `ticks` more ticks, and returns the ruling once there is one.
    pub fn advance(&mut self, ticks: u32) -> Option<&Ruling> {
        for _ in 0..ticks {
            if !self.ruling.reason.is_empty() {
                return Some(&self.ruling);
            }
            self.ruling.tick += 1;
            // Actions are checked first, so a forbidden one never runs.
            if let Some(end) = self
                .charge_actions()
                .or_else(|| self.step())
                .or_else(|| self.check_deadline())
            {
                (self.ruling.outcome, self.ruling.reason) = end;
            }
        }
        None
    }

    /// Replays until the attempt is decided, which takes at most `ATTEMPT_TICKS_MAX` ticks.
    #[must_use]
    pub fn finish(mut self) -> Ruling {
        self.advance(u32::MAX);
        self.ruling
    }

    /// Like [`finish`](Self::finish), for a caller that relies on the goal not being reached.
    ///
    /// # Errors
    /// If a replay stopped at its memory limit, before the attempt was decided.
    #[doc(hidden)]
    pub fn finish_within_memory(mut self) -> Result<Ruling, InputError> {
        self.advance(u32::MAX);
        self.attempt.sim.check_memory()?;
        self.control.sim.check_memory()?;
        Ok(self.ruling)
    }

    /// Checks that the next tick's actions are allowed, and charges them to the budget.
    fn charge_actions(&mut self) -> Option<(Outcome, String)> {
        let Challenge { tools, budget, .. } = &self.challenge;
        let tick = self.ruling.tick;
        let actions = &self.attempt.sim.run().acts[self.acts_done..];
        let actions = &actions[..actions
            .iter()
            .take_while(|timed| timed.tick.0 <= tick)
            .count()];
        actions.first()?;
        self.acts_done += actions.len();
        let used = self.ruling.used() + budget.cost(actions, tools);
        self.ruling.spent.push((tick, used));
        let time = time_text(Tick(tick));
        if self.attempt.start.is_none() {
            let reason = format!("The action at {time} comes before the setup has finished.");
            return Some((Outcome::ChangedSetup, reason));
        }
        if let Some(timed) = actions
            .iter()
            .find(|timed| !tools.allows(timed.action.verb))
        {
            let (what, names) = (action_summary(timed.action), tools.names().join(", "));
            let reason =
                format!("The action at {time} is not allowed: {what}. Allowed tools: {names}.");
            return Some((Outcome::ForbiddenTool, reason));
        }
        let max = budget.max.filter(|&max| used > max)?;
        let reason = format!(
            "Over budget at {time}: {} used, {max} allowed.",
            budget.label(used)
        );
        Some((Outcome::OverBudget, reason))
    }

    fn step(&mut self) -> Option<(Outcome, String)> {
        let tick = self.ruling.tick;
        let is_reached = self.attempt.step(&self.challenge);
        self.ruling.start = self.attempt.start.unwrap_or_default();
        if self.attempt.start.is_some() {
            self.parts
                .observe(self.attempt.sim.simulator(), &self.attempt.goal, is_reached);
        }
        if let Some(since) = self
            .attempt
            .goal
            .true_since
            .filter(|since| since + STREAK_TICKS_MIN <= tick)
        {
            self.ruling.streaks.pop_if(|streak| streak.0 == since);
            self.ruling.streaks.push((since, tick));
        }
        let is_reached_anyway = if self.attempt.sim.run().acts.is_empty() {
            is_reached
        } else {
            self.has_control && self.control.step(&self.challenge)
        };
        if let Some(stop) = self
            .attempt
            .sim
            .memory_stop()
            .or_else(|| self.control.sim.memory_stop())
        {
            return Some((
                Outcome::OutOfTime,
                format!("The goal was not reached before {stop}."),
            ));
        }
        if is_reached_anyway {
            let reason = format!(
                "This challenge is solved by doing nothing: its goal is reached at {} without any action.",
                time_text(Tick(tick))
            );
            return Some((Outcome::InvalidChallenge, reason));
        }
        is_reached.then(|| {
            let used = self.challenge.budget.label(self.ruling.used());
            (
                Outcome::Solved,
                format!("Goal reached at {} with {used}.", time_text(Tick(tick))),
            )
        })
    }

    fn check_deadline(&self) -> Option<(Outcome, String)> {
        let (tick, sim) = (self.ruling.tick, &self.attempt.sim);
        let max = u64::from(ATTEMPT_TICKS_MAX);
        let Some(start) = self.attempt.start else {
            let stuck = sim.simulator().story_failure();
            let reason = stuck.or((tick >= max).then_some("it takes more than an hour"))?;
            return Some((
                Outcome::InvalidChallenge,
                format!("This challenge's setup never finishes: {reason}."),
            ));
        };
        let limit = self.challenge.limit_ticks.map(u64::from);
        let deadline = limit.map_or(max, |limit| max.min(start + limit));
        let last = sim.run().acts.last().map(|timed| timed.tick.0);
        let grace = GRACE_TICKS + u64::from(self.challenge.hold_ticks);
        if tick < deadline && (limit.is_some() || tick < last.unwrap_or(start) + grace) {
            return None;
        }
        Some(if last.is_none() {
            (Outcome::NoActions, "No actions were taken.".to_owned())
        } else if tick >= deadline {
            (
                Outcome::OutOfTime,
                format!(
                    "Time ran out at {}, before the goal was reached.",
                    time_text(Tick(tick))
                ),
            )
        } else {
            (
                Outcome::NotReached,
                format!(
                    "The goal was not reached within {} of the last action.",
                    format_duration(grace)
                ),
            )
        })
    }
}

/// Returns the first tick, up to `last_tick`, at which the setup reaches the goal without any action.
///
/// # Errors
/// If the setup is invalid.
pub fn first_idle_success(
    challenge: &Challenge,
    setup: &Run,
    last_tick: u64,
    monitor: Monitor,
) -> Result<Option<u64>, InputError> {
    let mut control = Replay::new(setup.clone())?;
    control.sim.set_monitor(monitor);
    Ok((1..=last_tick).find(|_| control.step(challenge)))
}

#[cfg(test)]
mod tests;
