//! Runs the actions of stories and users. This file orders them within a tick.

mod actions;
pub(super) mod clients;
mod links;
mod refusal;
mod settings;
pub(super) mod story;

use crate::sim::simulator::Simulator;
use crate::trace::Actor;

impl Simulator {
    pub(in crate::sim) fn plan_acts(&mut self) {
        self.agenda.clear();
        self.watch_what_is_forbidden();
        let tick = self.tick;
        while self
            .run
            .acts
            .get(self.acts_done)
            .is_some_and(|act| act.tick < tick)
        {
            self.acts_done += 1;
        }
    }

    /// Does the next thing that is due in this tick: supervisors, story, then acts, then nemesis. Whether
    /// there was one.
    pub(in crate::sim) fn act_next(&mut self) -> bool {
        if self.supervise() || self.heal_after_stall() || self.story_next() {
            return true;
        }
        if let Some(act) = self.run.acts.get(self.acts_done)
            && act.tick == self.tick
        {
            let action = act.action;
            self.acts_done += 1;
            self.act(action, Actor::Person);
            return true;
        }
        self.inject_next()
    }
}
