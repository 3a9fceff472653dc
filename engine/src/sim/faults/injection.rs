//! Draws each tick's random faults, filters them through the shrinker's mask, and injects them one at a time.

use std::collections::VecDeque;

use crate::collections::VecMap;
use crate::ids::{ReplicaId, Tick};
use crate::prng::{Purpose, Rng};
use crate::scenario::{Action, ClockFaults, Skew, TimedAct, Verb};
use crate::sim::faults::nemesis::{Chances, Decision, NemesisOptions, ReplicaView};
use crate::sim::network::NetworkFault;
use crate::sim::simulator::Simulator;
use crate::trace::{Act, Actor, EventKind};
use crate::vsr::io::Status;
use crate::vsr::quorum::Quorums;

/// For how long a view is new: a few packets and writes, one after the other.
const VIEW_NEW_TICKS: u64 = 20;

/// Actions still to run in the current tick.
#[derive(Debug, Default)]
pub struct Agenda {
    injections: VecDeque<Injection>,
    has_rolled: bool,
}

/// The random faults of one tick.
#[derive(Clone, Copy, Debug)]
enum Injection {
    Network(NetworkFault),
    /// Of disks or power.
    Action(Action),
}

/// The random faults that may be injected, by tick.
pub type FaultMask = VecMap<Tick, Vec<Action>>;

impl Agenda {
    /// Starts a new tick, keeping the buffer.
    pub(in crate::sim) fn clear(&mut self) {
        self.injections.clear();
        self.has_rolled = false;
    }
}

impl Injection {
    /// The act that does the same.
    fn action(&self) -> Option<Action> {
        match self {
            Self::Network(fault) => fault.verb().map(Action::of),
            Self::Action(action) => Some(*action),
        }
    }
}

impl Simulator {
    /// Injects the next random fault of this tick. Returns whether there was one.
    pub(in crate::sim) fn inject_next(&mut self) -> bool {
        self.roll();
        while let Some(injection) = self.agenda.injections.pop_front() {
            match injection {
                Injection::Network(fault) => self.inject_network_fault(&fault),
                Injection::Action(action) if !self.may_dice_do(action) => continue,
                Injection::Action(action) => self.act(action, Actor::Nemesis),
            }
            return true;
        }
        false
    }

    /// Draws once per tick. Returns whether any random fault is still to be injected.
    pub(in crate::sim) fn roll(&mut self) -> bool {
        if !self.agenda.has_rolled && !self.hands.do_dice_rest {
            self.agenda.has_rolled = true;
            self.roll_injections();
        }
        !self.agenda.injections.is_empty()
    }

    /// Rolls for this tick: partitions and clogs, then restarts and crashes, without those that are
    /// masked. They come after a person's acts, where a script that says the same would add them.
    #[inline(never)]
    fn roll_injections(&mut self) {
        let before = self.tick.0 - 1;
        self.network.end_clogs(before);
        let network = self.network.roll_faults(before);
        let (disks, power, clocks) = (self.roll_disks(), self.roll_nemesis(), self.draw_clocks());
        if network.is_empty() && disks.is_empty() && power.is_empty() && clocks.is_empty() {
            return;
        }
        // A chain of iterators would copy each large item once per link.
        let injections = &mut self.agenda.injections;
        for fault in network {
            injections.push_back(Injection::Network(fault));
        }
        let mut push = |action| injections.push_back(Injection::Action(action));
        disks.into_iter().for_each(&mut push);
        for decision in power {
            push(Action::of(match decision {
                Decision::Crash(replica) => Verb::Crash(replica),
                Decision::Restart(replica) => Verb::Restart(replica),
            }));
        }
        clocks.into_iter().map(Action::of).for_each(push);
        if let Some(mask) = &self.fault_mask {
            let kept = mask.get(&self.tick).map_or(&[][..], Vec::as_slice);
            injections.retain(|injection| injection.action().is_some_and(|it| kept.contains(&it)));
        }
    }

    /// How wrong clocks are is drawn once, in the first tick: it is a fault like any other, which a
    /// script can name and a hunt can leave out.
    fn draw_clocks(&self) -> Vec<Verb> {
        let faults = self.run.faults.clock;
        if self.tick != Tick(1) || faults == ClockFaults::default() {
            return Vec::new();
        }
        let drawn = self
            .replica_ids()
            .map(|replica| (replica, faults.draw(self.seeds.clock, replica)));
        drawn
            .filter(|&(_, skew)| skew != Skew::default())
            .map(|(replica, skew)| Verb::Skew(replica, skew))
            .collect()
    }

    /// Restricts random fault injection to these faults.
    pub fn mask_faults(&mut self, kept: &[TimedAct]) {
        let mut mask = FaultMask::new();
        for act in kept {
            mask.entry(act.tick).or_default().push(act.action);
        }
        self.fault_mask = Some(mask);
    }

    fn roll_nemesis(&self) -> Vec<Decision> {
        let faults = &self.run.faults;
        if faults.power_rests() {
            return Vec::new();
        }
        let count = self.run.cluster.replicas;
        let quorums = Quorums::of(count);
        let options = NemesisOptions {
            each: Chances {
                crash_per_million: faults.crash_per_million,
                restart_per_million: faults.restart_per_million,
            },
            cluster: Chances {
                crash_per_million: faults.cluster_crash_per_million,
                restart_per_million: faults.cluster_restart_per_million,
            },
            half_crash_per_million: if self.is_view_new() {
                faults.view_change_crash_per_million
            } else {
                0
            },
            crash_primary: faults.crash_primary,
            crash_stability_ticks: faults.crash_stability_ticks,
            restart_stability_ticks: faults.restart_stability_ticks,
            ..NemesisOptions::none(faults.min_survivors.unwrap_or(quorums.view_change))
        };
        let up = self.places.iter().map(|place| place.up);
        if !options.may_decide(self.seeds.faults, self.tick.0, up) {
            return Vec::new();
        }
        let views: Vec<ReplicaView> = self.replica_ids().map(|r| self.nemesis_view(r)).collect();
        options.decide(self.seeds.faults, self.tick.0, &views)
    }

    /// Whether somebody entered, started or adopted a view a moment ago: what was voted, chosen or told then
    /// is on its way to others, or to a disk.
    fn is_view_new(&self) -> bool {
        let moved = self.world.record.borrow().view_moved;
        moved.is_some_and(|moved| self.tick.0 - moved.0 <= VIEW_NEW_TICKS)
    }

    /// A replica counts as a voter where it may vote in every group, and as a primary where it leads
    /// one.
    pub(in crate::sim) fn nemesis_view(&self, replica: ReplicaId) -> ReplicaView {
        let place = &self.places[usize::from(replica.0)];
        let mut view = ReplicaView {
            up: place.up,
            // Whose next sync fails is as good as down.
            can_vote: !place.paused && !self.world.disk(replica).fails_sync(),
            is_primary: false,
            since_tick: (place.since > Tick(0)).then_some(place.since.0),
        };
        for &group in &self.groups {
            let group = self.group(replica, group);
            let group = group.as_ref().map(|group| group.borrow());
            let core = group.as_ref().map(|group| &group.replica);
            view.can_vote &= core.is_some_and(|core| core.can_vote());
            view.is_primary |=
                core.is_some_and(|core| core.is_primary() && core.status() == Status::Normal);
        }
        view
    }

    /// Lets the profile change links, and records it as the act that would do the same.
    fn inject_network_fault(&mut self, fault: &NetworkFault) {
        if let Some(verb) = fault.verb() {
            self.world.push(EventKind::Acted(Box::new(Act {
                action: Action::of(verb),
                by: Actor::Nemesis,
            })));
        }
        self.network.apply_fault(self.tick.0 - 1, fault);
        self.world.count_step();
    }

    /// A stream for picks that no feature shares.
    pub(in crate::sim) fn pick_rng(&self, number: u64) -> Rng {
        Rng::keyed(self.seeds.faults, Purpose::Pick, [self.tick.0, number])
    }
}
