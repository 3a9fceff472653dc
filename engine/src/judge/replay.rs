//! Replays one run tick by tick, and tracks when its setup ends and when it reaches the goal.

use super::GoalTracker;
use crate::error::InputError;
use crate::run::Simulation;
use crate::scenario::Run;
use crate::scenario::challenge::Challenge;
use crate::trace::{Recorder, Recording};

pub(super) struct Replay {
    pub(crate) sim: Simulation,
    /// The last tick of the setup script, once it has passed.
    pub(crate) start: Option<u64>,
    pub(crate) goal: GoalTracker,
}

impl Replay {
    pub(crate) fn new(run: Run) -> Result<Self, InputError> {
        let start = run.story.actions().is_empty().then_some(0);
        let sim = Simulation::new(run, Recorder::new(Recording::Nothing, 1))?;
        let mut goal = GoalTracker::default();
        goal.start(sim.simulator());
        Ok(Self { sim, start, goal })
    }

    /// Runs one tick. Returns whether the goal has now held for long enough.
    pub(crate) fn step(&mut self, challenge: &Challenge) -> bool {
        self.sim.advance_ticks(1);
        let (simulator, run) = (self.sim.simulator(), self.sim.run());
        self.goal.observe(simulator, challenge);
        if self.start.is_none() {
            if simulator.story_actions_done() == run.story.actions().len()
                && simulator.story_failure().is_none()
            {
                self.start = Some(simulator.tick().0);
                self.goal.start(simulator);
            }
            return false;
        }
        self.goal.is_reached(simulator, challenge)
    }
}
