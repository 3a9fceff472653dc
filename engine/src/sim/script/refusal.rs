//! Validates an action against the cluster's current state, without side effects.

use crate::ids::{ClientId, GROUP_METADATA, GroupId, ReplicaId};
use crate::scenario::{Action, Awaited, GroupName, Setting, Verb};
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

    /// Why an action cannot be done now, where the network has no say.
    pub(in crate::sim) fn refusal(&self, action: Action, group: GroupId) -> Option<String> {
        let verb = action.verb;
        let place = |replica: ReplicaId| &self.places[usize::from(replica.0)];
        match verb {
            Verb::Crash(r) if !place(r).up => Some(format!("R{r} is already down")),
            Verb::Restart(r) | Verb::Boot(r, _) if place(r).up => {
                Some(format!("R{r} is already running"))
            }
            Verb::Pause(r) if !place(r).up => Some(format!("R{r} is down")),
            Verb::Pause(r) if place(r).paused => Some(format!("R{r} is already paused")),
            Verb::Resume(r) if !place(r).paused => Some(format!("R{r} is not paused")),
            Verb::Write(client, _) | Verb::Read(client, _) => self.refusal_to_ask(client, group),
            Verb::Send(..) | Verb::ReadBack(_) if group == GROUP_METADATA => {
                Some("the metadata group stores no messages; choose a topic partition".into())
            }
            Verb::Create(client) | Verb::Delete(client) => {
                self.refusal_to_ask(client, GROUP_METADATA)
            }
            Verb::Mutate(mutation, on) if self.run.mutations.contains(mutation) == on => {
                let state = if on { "on" } else { "off" };
                Some(format!("mutation {} is already {state}", mutation.name()))
            }
            Verb::Set(setting, value) => self.contradiction(setting, value),
            Verb::Settle if self.settle.is_some() => {
                Some("the quiesce phase has already started".into())
            }
            Verb::Expect(condition, _) => {
                let awaited = Awaited {
                    condition,
                    group: action.group,
                };
                let holds = awaited.holds(self, self.story.baseline());
                (!holds).then(|| format!("{awaited} is not true"))
            }
            Verb::Never(condition, on) => {
                let forbidden = Awaited {
                    condition,
                    group: action.group,
                };
                self.refusal_to_forbid(forbidden, on)
            }
            _ => self.refusal_to_damage(verb, group),
        }
    }

    /// What a setting would contradict. A run that began with both would have been refused.
    fn contradiction(&self, setting: Setting, value: u32) -> Option<String> {
        let mut run = self.run.clone();
        setting.write(value, &mut run);
        let error = run.validate_values().err()?;
        Some(format!("{} must be {}", error.what, error.expected))
    }

    fn refusal_to_ask(&self, client: ClientId, group: GroupId) -> Option<String> {
        let asker = self.clients.get(usize::from(client.0))?.lane(group)?;
        if asker.is_ready() {
            return None;
        }
        Some(if asker.session().0 == 0 {
            format!("C{client} has no session yet")
        } else {
            let request = asker.request();
            format!("C{client} is still waiting for the reply to request #{request}")
        })
    }
}

/// There is no such group, by its name or the one that is meant without.
pub(in crate::sim) fn no_group(name: Option<GroupName>) -> String {
    let name = name.unwrap_or(GroupName::Partition(0));
    format!("group {name} does not exist at this tick")
}
