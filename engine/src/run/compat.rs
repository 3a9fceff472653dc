//! Names of earlier releases.

use crate::ids::GroupId;
use crate::run::{ActionError, Simulation};
use crate::scenario::TimedAction;

#[doc(hidden)]
impl Simulation {
    #[deprecated = "use `apply_text`"]
    pub fn press(&mut self, act: &str) -> Result<TimedAction, ActionError> {
        self.apply_text(act)
    }
    #[deprecated = "use `cancel_actions_and_reseed`"]
    pub fn leave_alone(&mut self, luck: u32) {
        self.cancel_actions_and_reseed(luck);
    }
    #[deprecated = "use `selected_group`"]
    pub fn shown_group(&self) -> GroupId {
        self.selected_group()
    }
    #[deprecated = "use `quiesce_for`"]
    pub fn settle_for(&mut self, ticks: u32) -> bool {
        self.quiesce_for(ticks)
    }
}
