//! Adds actions to a running simulation. Each is also stored in its `Run`, so that the share URL replays it.

use thiserror::Error;
use vsr::ids::Tick;

use super::Simulation;
use crate::error::InputError;
use crate::scenario::link_size::free_bytes;
use crate::scenario::{Action, Cluster, LINK_BYTES_MAX, TimedAction, Verb, parse_acts};
use crate::sim::StopAt;

/// Why an action was not applied.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum ActionError {
    /// An argument is out of range, or names a replica or client that the cluster does not have.
    #[error(transparent)]
    Input(#[from] InputError),
    /// The action is impossible in the current state, such as crashing a replica that is down.
    #[error("Action rejected: {0}.")]
    Refused(String),
}

/// # Applying actions
impl Simulation {
    /// Schedules a [`Verb`] or an [`Action`] for the next tick.
    ///
    /// It is validated against the current state, so call [`tick`](Self::tick) between actions that depend on
    /// each other, such as crashing a replica and wiping its disk.
    ///
    /// # Errors
    /// If an argument is invalid for this cluster, or the action is impossible now. The run is then unchanged.
    pub fn apply(&mut self, action: impl Into<Action>) -> Result<TimedAction, ActionError> {
        let action = validated(action.into(), self.run.cluster)?;
        match self.simulator.refusal_reason(action) {
            Some(because) => Err(ActionError::Refused(because)),
            None => Ok(self.schedule_action(action)),
        }
    }

    /// Heals every link, disk and replica in the next tick, with actions that the URL records.
    pub fn heal(&mut self) {
        for verb in self.simulator.healing_verbs() {
            self.schedule_action(Action::of(verb));
        }
    }

    /// Like [`apply`](Self::apply), for a person's action in script syntax. Their run must stay shareable.
    ///
    /// # Errors
    /// If the text is not a valid action for this cluster, the action is impossible now, or the
    /// [share URL](Self::link) would pass 16 KiB.
    pub fn apply_text(&mut self, text: &str) -> Result<TimedAction, ActionError> {
        let action = Action::from_text(text)?;
        self.check_room(&[action], Tick(self.now().0 + 1))?;
        self.apply(action)
    }

    /// Runs actions in script syntax at the start of the next tick, and stops there, before any timer fires
    /// or packet arrives. The tick stays [open](Self::is_tick_open), and further calls add to it.
    ///
    /// # Errors
    /// If [`apply_text`](Self::apply_text) would refuse any of them. The run is then unchanged.
    pub fn apply_now(&mut self, texts: &[&str]) -> Result<Vec<TimedAction>, ActionError> {
        let mut actions = Vec::new();
        for text in texts {
            actions.push(validated(Action::from_text(text)?, self.run.cluster)?);
        }
        // `end-story` also cancels the story's actions of its tick, and those have run.
        let joins = self.is_tick_open() && actions.iter().all(|it| it.verb != Verb::EndStory);
        let tick = Tick(self.now().0 + u64::from(!joins));
        self.check_room(&actions, tick)?;
        let before = self.run.acts.clone();
        let mut applied = Vec::new();
        for action in actions {
            if let Some(because) = self.simulator.refusal_reason_at(action, tick) {
                self.simulator.replace_actions(&before);
                self.run.acts = before;
                return Err(ActionError::Refused(because));
            }
            applied.push(self.schedule_action_at(action, tick));
        }
        if !applied.is_empty() {
            self.run_actions_of(tick);
        }
        Ok(applied)
    }

    /// Runs actions at the start of the next tick, except those that the fault atlas forbids if it is
    /// enabled. Each is judged after the previous one has run, because they share one budget.
    pub(crate) fn apply_within_atlas(&mut self, actions: &[Action]) -> Vec<TimedAction> {
        let tick = Tick(self.now().0 + 1);
        let mut applied = Vec::new();
        for &action in actions {
            if !self.run.faults.disk.atlas || self.simulator.is_within_atlas(action) {
                applied.push(self.schedule_action_at(action, tick));
                self.run_actions_of(tick);
            }
        }
        applied
    }

    /// Advances to just after the user actions of `tick`, which must have some.
    fn run_actions_of(&mut self, tick: Tick) {
        while self.now() < tick || !self.is_tick_open() {
            if self.advance(StopAt::Event).is_none() || self.now() > tick {
                break;
            }
        }
    }

    /// Whether the run stands just after this tick's actions, so that [`apply_now`](Self::apply_now) adds to
    /// them.
    #[must_use]
    pub fn is_tick_open(&self) -> bool {
        self.simulator.is_tick_open()
    }

    /// Schedules an action such as `crash.0` for the next tick. It is skipped if impossible by
    /// then.
    pub(crate) fn act(&mut self, text: &str) -> Result<TimedAction, InputError> {
        let action = Action::from_text(text)?;
        self.check_targets(action)?;
        Ok(self.schedule_action(action))
    }

    /// Replaces all future actions with a script such as `100.crash.0_400.restart.0`.
    pub fn plan(&mut self, actions: &str) -> Result<(), InputError> {
        let now = self.simulator.tick();
        let planned = if actions.is_empty() {
            Vec::new()
        } else {
            parse_acts("act", actions)?
        };
        for timed in &planned {
            self.check_targets(timed.action)?;
        }
        self.run.acts.retain(|timed| timed.tick <= now);
        for timed in planned.into_iter().filter(|timed| timed.tick > now) {
            self.run.add_act(timed);
        }
        self.simulator.replace_actions(&self.run.acts);
        self.monitoring.on_script_changed();
        Ok(())
    }

    /// Cancels all future actions, including the story's, and reseeds the run in the next tick.
    pub(crate) fn cancel_actions_and_reseed(&mut self, seed: u32) {
        let now = self.simulator.tick();
        self.run.acts.retain(|timed| timed.tick <= now);
        self.simulator.replace_actions(&self.run.acts);
        self.run.story = self.simulator.truncate_story().clone();
        self.schedule_action(Action::of(Verb::Luck(seed)));
    }

    /// Cancels all future actions, and keeps the active faults as they are. No URL can replay this.
    pub(crate) fn hold_faults(&mut self) {
        let now = self.simulator.tick();
        self.run.acts.retain(|timed| timed.tick <= now);
        self.simulator.replace_actions(&self.run.acts);
        self.simulator.hold_faults();
        self.monitoring.on_altered();
    }

    /// Continues with other timing, under the same faults and load. No URL can replay this.
    pub(crate) fn reseed_timing(&mut self, salt: u32) {
        self.simulator.reseed_timing(salt);
        self.monitoring.on_altered();
    }

    /// Checks that the share URL has room for these actions.
    fn check_room(&self, actions: &[Action], tick: Tick) -> Result<(), ActionError> {
        let mut run = self.run.clone();
        for &action in actions {
            run.add_act(TimedAction { tick, action });
        }
        free_bytes(&run).map(drop).ok_or_else(|| {
            let kib = LINK_BYTES_MAX >> 10;
            ActionError::Refused(format!(
                "the run's URL is full ({kib} KiB). Undo an action, or start a new run"
            ))
        })
    }

    /// Checks that the replicas, clients and region that an action names exist.
    fn check_targets(&self, action: Action) -> Result<(), InputError> {
        action.validate(self.run.cluster)?;
        let checked = self.run.check_region(action);
        checked.map_err(|problem| problem.at(format!("action {action}")))
    }

    pub(crate) fn schedule_action(&mut self, action: Action) -> TimedAction {
        self.schedule_action_at(action, Tick(self.simulator.tick().0 + 1))
    }

    fn schedule_action_at(&mut self, action: Action, tick: Tick) -> TimedAction {
        let timed = TimedAction { tick, action };
        self.run.add_act(timed);
        self.simulator.add_action(timed);
        self.monitoring.on_script_changed();
        timed
    }
}

/// Validates an action by printing and reparsing it. That applies the parser's range checks, and
/// guarantees that a share URL can express the action.
pub(super) fn validated(action: Action, cluster: Cluster) -> Result<Action, InputError> {
    action.validate(cluster)?;
    Action::from_text(&action.to_string())
}
