//! The Run: all that decides what happens, as data. Everything the engine does is a function of a
//! Run and the tick. Must never know how it is executed.

use std::ops::{Deref, DerefMut};

use serde::Serialize;

use super::epoch::EPOCH;
use super::faults::Profile;
use super::script::{StoryAction, TimedAct};
use super::swarm;
use super::values::Values;
use crate::error::InputError;
use crate::ids::Tick;

/// A place in a run: after the n-th event of a tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Cursor {
    /// The tick.
    pub tick: Tick,
    /// The event inside the tick after this one; zero is the end of the tick.
    pub step: u32,
}

/// The prepared part of a script: a built-in story by name, or one's own. The actions of a built-in
/// story cannot be changed apart from its name, since the link carries only the name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Story {
    name: Option<&'static str>,
    actions: Vec<StoryAction>,
}

impl Story {
    /// A story of one's own; without actions it is no story.
    #[must_use]
    pub fn own(actions: Vec<StoryAction>) -> Self {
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

    /// The name of a built-in story.
    #[must_use]
    pub fn name(&self) -> Option<&'static str> {
        self.name
    }

    /// What happens, in order; each action waits for the one before.
    #[must_use]
    pub fn actions(&self) -> &[StoryAction] {
        &self.actions
    }
}

/// Everything that determines a simulation: seed, settings and actions. A share URL encodes one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The engine version that created it. Another epoch may execute it differently.
    pub epoch: u32,
    /// All randomness comes from here.
    pub seed: u64,
    /// Cluster, load, faults, knobs, mutations.
    pub values: Values,
    /// The prepared script.
    pub story: Story,
    /// The user's actions, ordered by tick.
    pub acts: Vec<TimedAct>,
    /// The position to seek to when it is opened.
    pub at: Option<Cursor>,
    /// The run hash at `at`, as its author saw it.
    pub expected_hash: Option<u64>,
}

/// The page's default cluster: three replicas, one client asking now and then, no faults.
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

/// Most of what is asked of a Run is one of its values.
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
    /// Applies a fault profile. A swarm profile draws every setting from the seed, so set the seed and story
    /// before this, and individual settings after.
    pub fn set_profile(&mut self, profile: Profile) {
        if profile.is_drawn() {
            let (cluster, plane) = (self.cluster, self.workload.plane);
            swarm::draw_into(&mut self.values, profile, self.seed);
            // The actions of a story name its cluster, and it says what its clients are about.
            if !self.story.actions().is_empty() {
                self.cluster = cluster;
                self.workload.plane = plane;
            }
        } else {
            self.faults.profile = profile;
            self.faults.network = profile.network(self.seed);
        }
    }

    /// Adjusts the settings that a swarm profile drew so that they do not conflict with explicit ones. Call
    /// it last.
    pub fn reconcile(&mut self) {
        if self.faults.profile.is_drawn() {
            let mut drawn = self.clone();
            drawn.set_profile(self.faults.profile);
            swarm::reconcile(&mut self.values, &drawn.values);
        }
    }

    /// Adds an action after any others at the same tick.
    pub fn add_act(&mut self, act: TimedAct) {
        let place = self.acts.partition_point(|other| other.tick <= act.tick);
        self.acts.insert(place, act);
    }

    /// Checks sizes, settings, and the replicas and clients that actions name.
    ///
    /// # Errors
    /// The first problem, with its key or action.
    pub fn validate(&self) -> Result<(), InputError> {
        self.validate_sizes()?;
        self.validate_values()?;
        let key = self.story.name().map_or("do", |_| "story");
        for action in self.story.actions() {
            action
                .check(self.cluster)
                .map_err(|problem| problem.at(format!("{key}, action {action}")))?;
        }
        for act in &self.acts {
            act.action
                .check(self.cluster)
                .map_err(|problem| problem.at(format!("act, action {act}")))?;
        }
        if self.expected_hash.is_some() && self.at.is_none() {
            let expected = "at=TICK as well, the tick that the hash applies to";
            return Err(InputError::new("hash", "given without at", expected));
        }
        Ok(())
    }
}
