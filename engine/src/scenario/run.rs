//! [`Run`], a simulation's complete input. All state is a pure function of the run and the tick.

use std::ops::{Deref, DerefMut};

use serde::Serialize;
use vsr::ids::Tick;

use super::epoch::EPOCH;
use super::faults::Profile;
use super::script::condition::{Condition, Predicate};
use super::script::trigger::Trigger;
use super::script::verb::Verb;
use super::script::{StoryAction, TimedAction};
use super::swarm;
use super::values::Values;
use crate::error::InputError;

/// The highest tick allowed in a run: 115 days of virtual time. The limit keeps sums of ticks from
/// overflowing, and exactly representable in JavaScript.
pub(crate) const TICK_MAX: u64 = 1_000_000_000;

/// A position in a run: a tick, and optionally an event within it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Cursor {
    pub tick: Tick,
    /// The 1-based event within the tick, or 0 for the end of the tick.
    pub step: u32,
}

/// A script whose actions run in sequence: a built-in story or a custom one. The actions of a
/// built-in story are immutable, because its URL carries only its name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Story {
    name: Option<&'static str>,
    actions: Vec<StoryAction>,
}

impl Story {
    /// Creates a custom story. An empty list of actions means that the run has no story.
    #[must_use]
    pub(crate) fn custom(actions: Vec<StoryAction>) -> Self {
        Self {
            name: None,
            actions,
        }
    }

    pub(super) fn built_in(name: &'static str, actions: Vec<StoryAction>) -> Self {
        Self {
            name: Some(name),
            actions,
        }
    }

    /// Returns the story's name if it is built in.
    #[must_use]
    pub fn name(&self) -> Option<&'static str> {
        self.name
    }

    /// Returns the actions in order. Each waits for the previous one to complete.
    #[must_use]
    pub fn actions(&self) -> &[StoryAction] {
        &self.actions
    }

    /// Whether a trigger or an expectation waits for a violation of the invariant with this number.
    pub(crate) fn awaits_violation(&self, invariant: u8) -> bool {
        let awaited = Condition::from(Predicate::Violation(Some(invariant)));
        self.actions.iter().any(|it| {
            matches!(it.trigger, Trigger::When(when) if when.condition == awaited)
                || matches!(it.action.verb, Verb::Expect(condition, _) if condition == awaited)
        })
    }
}

/// Everything that determines a simulation: seed, settings and actions. A share URL encodes one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The engine version that created this run. Another epoch may execute it differently.
    pub epoch: u32,
    /// The source of all randomness.
    pub seed: u64,
    /// The settings: cluster size, workload, faults, timeouts and disabled rules.
    pub values: Values,
    pub story: Story,
    /// The user's actions, ordered by tick.
    pub acts: Vec<TimedAction>,
    /// The position to seek to when the run is opened.
    pub at: Option<Cursor>,
    /// The run hash at `at`, recorded when the URL was created.
    pub expected_hash: Option<u64>,
}

/// The page's default cluster: three replicas, one client with a light load, and no faults.
impl Default for Run {
    fn default() -> Self {
        Self {
            epoch: EPOCH,
            seed: 211,
            values: Values::default(),
            story: Story::default(),
            acts: Vec::new(),
            at: None,
            expected_hash: None,
        }
    }
}

/// Gives direct access to the settings, as in `run.cluster`.
impl Deref for Run {
    type Target = Values;

    fn deref(&self) -> &Values {
        &self.values
    }
}

impl DerefMut for Run {
    fn deref_mut(&mut self) -> &mut Values {
        &mut self.values
    }
}

impl Run {
    /// Applies a fault profile. Set the seed and story before this, and individual settings after
    /// it, because a swarm profile derives every setting from the seed.
    pub fn set_profile(&mut self, profile: Profile) {
        if profile.is_swarm() {
            let (cluster, plane) = (self.cluster, self.workload.plane);
            swarm::draw_into(&mut self.values, profile, self.seed);
            // A story's actions depend on its cluster size and request mix.
            if !self.story.actions().is_empty() {
                self.cluster = cluster;
                self.workload.plane = plane;
            }
        } else {
            self.faults.profile = profile;
            self.faults.network = profile.network(self.seed);
        }
        if profile == Profile::Chaos && self.story.actions().is_empty() {
            // Only a busy client that retries soon shows what a fault costs.
            for (setting, value) in [(super::Setting::Load, 100_000), (super::Setting::Retry, 50)] {
                if setting.read(self) == setting.read(&Self::default()) {
                    setting.write(value, self);
                }
            }
        }
    }

    /// Whether the profile draws the cluster size.
    pub(crate) fn has_random_size(&self) -> bool {
        self.faults.profile.is_swarm() && self.story.actions().is_empty()
    }

    /// Adjusts a swarm profile's random settings to fit the explicit ones. Call this last.
    pub(crate) fn reconcile(&mut self) {
        if self.faults.profile.is_swarm() {
            let mut drawn = self.clone();
            drawn.set_profile(self.faults.profile);
            self.reconcile_with(&drawn);
        }
    }

    /// Adjusts the settings that still have their `drawn` value to fit those that were changed.
    pub(crate) fn reconcile_with(&mut self, drawn: &Values) {
        swarm::reconcile(&mut self.values, drawn);
    }

    /// Adds an action after any others at the same tick.
    pub fn add_act(&mut self, act: TimedAction) {
        let index = self.acts.partition_point(|other| other.tick <= act.tick);
        self.acts.insert(index, act);
    }

    /// Checks sizes, settings, and the replicas, clients and regions that actions name.
    ///
    /// # Errors
    /// The first problem, with its key or action.
    pub fn validate(&self) -> Result<(), InputError> {
        self.validate_sizes()?;
        self.validate_values()?;
        self.validate_written_rules()?;
        let key = self.story.name().map_or("do", |_| "story");
        for action in self.story.actions() {
            action
                .check(self.cluster)
                .and_then(|()| self.check_region(action.action))
                .map_err(|problem| problem.at(format!("{key}, action {action}")))?;
        }
        for timed in &self.acts {
            timed
                .action
                .check(self.cluster)
                .and_then(|()| self.check_region(timed.action))
                .map_err(|problem| problem.at(format!("act, action {timed}")))?;
        }
        if self.expected_hash.is_some() && self.at.is_none() {
            let expected = "at=TICK as well, the tick that the hash applies to";
            return Err(InputError::new("hash", "given without at", expected));
        }
        Ok(())
    }
}
