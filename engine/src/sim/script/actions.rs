//! Validates, records and dispatches one action.

use std::rc::Rc;

use crate::ids::{GroupId, ReplicaId};
use crate::machine::codec;
use crate::oracle::Replicas;
use crate::scenario::{Action, Awaited, Setting, Verb};
use crate::sim::script::refusal::no_group;
use crate::sim::simulator::Simulator;
use crate::trace::{Act, Actor, EventKind, Skipped};

impl Simulator {
    /// Does one action, or records why it cannot be done.
    pub(in crate::sim) fn act(&mut self, action: Action, by: Actor) {
        self.wake_hands();
        let act = Act { action, by };
        let group = self.group_of(action);
        let refused = match (group, action.group) {
            (None, name) => Some(no_group(name)),
            (Some(group), name) => self.refusal(action, group).or_else(|| {
                let refused = self.change_links(action.verb, name.map(|_| group)).err();
                refused.map(|refusal| refusal.to_string())
            }),
        };
        if let Some(because) = refused {
            if by == Actor::Story {
                self.story.refuse(action, &because);
            }
            self.world.push(EventKind::Skipped(Box::new(Skipped {
                act,
                because: Rc::from(because),
            })));
        } else {
            self.world.push(EventKind::Acted(Box::new(act)));
            self.moved = Replicas::ALL;
            match by {
                Actor::Person | Actor::Story if self.disturbs_core(action.verb) => {
                    self.settle = None;
                }
                Actor::Person if action.verb == Verb::Settle => self.story.end(),
                Actor::Person | Actor::Story | Actor::Nemesis | Actor::Settle => {}
            }
            if let Verb::Never(condition, on) = action.verb {
                let group = action.group;
                self.forbid(Awaited { condition, group }, on);
            }
            self.note_broken_assumption(action);
            if let Some(group) = group {
                self.perform(action.verb, group);
            }
            if matches!(
                action.verb,
                Verb::Set(Setting::Capacity, _) | Verb::Profile(_) | Verb::Deliver(_)
            ) {
                self.raise_link_limit();
            }
        }
        self.world.count_step();
    }

    /// The verbs that are not the network's, once nothing stands against them.
    fn perform(&mut self, verb: Verb, group: GroupId) {
        match verb {
            Verb::Crash(replica) => self.crash(replica),
            Verb::Restart(replica) => self.restart(replica),
            Verb::Pause(replica) => self.set_paused(replica, true),
            Verb::Resume(replica) => self.set_paused(replica, false),
            Verb::Corrupt(..)
            | Verb::CorruptSnapshot(_)
            | Verb::CorruptSuperblock(..)
            | Verb::Punch(..)
            | Verb::Misdirect(..)
            | Verb::Tear(_)
            | Verb::Lie(..)
            | Verb::Slow(..)
            | Verb::FailSync(_)
            | Verb::FailRead(_)
            | Verb::Fill(..) => self.damage(verb, group),
            Verb::Wipe(replica) => self.wipe(replica),
            Verb::Boot(replica, count) => self.restart_among(replica, count),
            Verb::Skew(replica, skew) => {
                self.places[usize::from(replica.0)].clock.set_skew(skew);
            }
            Verb::Create(client) => self.ask_for_partition(client, true),
            Verb::Delete(client) => self.ask_for_partition(client, false),
            Verb::Write(client, target) => self.ask((client, group), target, true),
            Verb::Enqueue(client) => {
                let body = self.next_write(client, group);
                self.enqueue(client, group, body);
            }
            Verb::Send(client, text) => {
                self.enqueue(client, group, codec::send_pinned(text.as_str()))
            }
            Verb::ReadBack(client) => {
                self.enqueue(client, group, codec::Command::PollPinned.encode())
            }
            Verb::Read(client, target) => self.ask((client, group), target, false),
            Verb::Warm(writes) => self.start_warming(group, writes),
            Verb::Load(rate) => self.set(Setting::Load, rate),
            Verb::Set(setting, value) => {
                self.set(setting, value);
                self.end_holds_without_dice();
            }
            Verb::Profile(profile) => {
                self.run.faults.profile = profile;
                let ordered = self.run.faults.network.ordered;
                self.run.faults.network = profile.network(self.run.seed);
                // Ordering is a property of the transport, so it outlasts a change of faults.
                self.run.faults.network.ordered = ordered;
                self.apply_values();
                self.end_holds_without_dice();
            }
            Verb::Luck(luck) => self.change_luck(luck),
            Verb::Reseed(luck, stream) => self.reseed(luck, stream),
            Verb::Pick(poll, task) => {
                let poll = self.world.executor.polls() + u64::from(poll);
                self.choices.override_poll(poll, task.saturating_sub(1));
            }
            Verb::EndStory => self.cancel_story(),
            Verb::Settle => self.begin_settling(),
            Verb::Mutate(mutation, on) => {
                self.run.mutations = self.run.mutations.with(mutation, on);
                self.apply_values();
            }
            Verb::Cut(_)
            | Verb::Mute(_)
            | Verb::Join(_)
            | Verb::Clog(..)
            | Verb::Delay(..)
            | Verb::DelayExactly(..)
            | Verb::Filter(..)
            | Verb::Hold(..)
            | Verb::Release(_)
            | Verb::Drop(_)
            | Verb::Dup(_)
            | Verb::Deliver(_)
            | Verb::Heal
            | Verb::Expect(..)
            | Verb::Never(..) => {}
        }
    }

    pub(in crate::sim) fn set_paused(&mut self, replica: ReplicaId, paused: bool) {
        self.world.executor.pause(u16::from(replica.0), paused);
        self.places[usize::from(replica.0)].paused = paused;
    }
}
