//! Checks, without side effects, whether an action would be rejected before it is added to a run.

use crate::scenario::{Action, GroupName, Verb};
use crate::sim::simulator::Simulator;

impl Simulator {
    /// Why an action would be refused if it came next. What it would do to links is tried on them and
    /// taken back.
    pub fn refusal_next(&mut self, action: Action) -> Option<String> {
        let Some(group) = self.group_of(action) else {
            return Some(no_group(action.group));
        };
        let refused = self.refusal(action, group);
        if refused.is_some() {
            return refused;
        }
        let network = self.network.clone();
        if !self.is_between_ticks() {
            // What is due in this tick will have arrived.
            while self.network.next_due(self.tick.0).is_some() {}
        }
        // A partition is replaced by a join and a cut in one tick, and the cut depends on the join.
        let next_tick = self.tick.0 + 1;
        let pending = self.run.acts.iter().filter(|act| act.tick.0 == next_tick);
        let pending: Vec<Verb> = pending.map(|act| act.action.verb).collect();
        for verb in pending {
            if matches!(verb, Verb::Cut(_) | Verb::Mute(_) | Verb::Join(_)) {
                // A refused action changes nothing.
                let _ = self.change_links(verb, None);
            }
        }
        let tried = match action.verb {
            Verb::Drop(name) | Verb::Dup(name) => {
                let taken = self.network.drop_packet(name.from, name.to, name.number);
                taken.map(|_| ())
            }
            verb => self.change_links(verb, action.group.map(|_| group)),
        };
        self.network = network;
        tried.err().map(|refusal| refusal.to_string())
    }
}

/// There is no such group, by its name or the one that is meant without.
pub(in crate::sim) fn no_group(name: Option<GroupName>) -> String {
    let name = name.unwrap_or(GroupName::Partition(0));
    format!("group {name} does not exist at this tick")
}
