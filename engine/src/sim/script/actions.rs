//! What can be done to the world: every verb of the script, and why it cannot be done now. Must never
//! do anything to a replica that power, a disk, a wire or a client could not.

use std::collections::VecDeque;
use std::rc::Rc;

use crate::collections::VecMap;
use crate::ids::{ClientId, GROUP_METADATA, GroupId, Process, ReplicaId, Tick};
use crate::machine::codec;
use crate::machine::metadata::{Command, TopicPath};
use crate::oracle::Replicas;
use crate::prng::{Purpose, Rng};
use crate::scenario::{Action, Awaited, ClockFaults, Links, Setting, Skew, TimedAct, Verb};
use crate::sim::faults::nemesis::{Chances, Decision, NemesisOptions, ReplicaView};
use crate::sim::network::NetworkFault;
use crate::sim::network::verbs::NetworkRefusal;
use crate::sim::script::refusal::no_group;
use crate::sim::simulator::{Simulator, load_of};
use crate::trace::{Act, Actor, EventKind, Skipped};
use crate::vsr::io::Status;
use crate::vsr::quorum::Quorums;

/// For how long a view is new: a few packets and writes, one after the other.
const VIEW_NEW_TICKS: u64 = 20;

/// What is still to be done in the tick under way.
#[derive(Debug, Default)]
pub struct Agenda {
    injections: VecDeque<Injection>,
    has_rolled: bool,
}

/// What the dice do in a tick.
#[derive(Clone, Copy, Debug)]
enum Injection {
    Network(NetworkFault),
    /// Of disks or power.
    Action(Action),
}

/// The faults that the dice may inject, by tick.
pub type FaultMask = VecMap<Tick, Vec<Action>>;

/// Writes that warm a cluster up: so many of each client, then all replicas execute them.
#[derive(Clone, Debug)]
pub struct Warming {
    group: GroupId,
    left: Vec<u32>,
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
    pub(in crate::sim) fn plan_acts(&mut self) {
        self.agenda = Agenda::default();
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

    /// Rolls once for this tick; whether the dice have anything left to do.
    pub(in crate::sim) fn roll(&mut self) -> bool {
        if !self.agenda.has_rolled && !self.hands.do_dice_rest {
            self.agenda.has_rolled = true;
            self.agenda.injections = self.roll_injections();
        }
        !self.agenda.injections.is_empty()
    }

    /// Rolls for this tick: partitions and clogs, then restarts and crashes, without those that are
    /// masked. They come after a person's acts, where a script that says the same would add them.
    fn roll_injections(&mut self) -> VecDeque<Injection> {
        let before = self.tick.0 - 1;
        self.network.end_clogs(before);
        let network = self.network.roll_faults(before);
        let (disks, power, clocks) = (self.roll_disks(), self.roll_nemesis(), self.draw_clocks());
        if network.is_empty() && disks.is_empty() && power.is_empty() && clocks.is_empty() {
            return VecDeque::new();
        }
        let power = power.into_iter().map(|decision| match decision {
            Decision::Crash(replica) => Verb::Crash(replica),
            Decision::Restart(replica) => Verb::Restart(replica),
        });
        let verbs = power.chain(clocks).map(Action::of);
        let actions = disks.into_iter().chain(verbs).map(Injection::Action);
        let network = network.into_iter().map(Injection::Network);
        let mut injections: VecDeque<Injection> = network.chain(actions).collect();
        if let Some(mask) = &self.fault_mask {
            let kept = mask.get(&self.tick).map_or(&[][..], Vec::as_slice);
            injections.retain(|injection| injection.action().is_some_and(|it| kept.contains(&it)));
        }
        injections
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

    /// From here on the dice inject none but these faults.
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

    /// The verbs of the network; the others change no link.
    pub(in crate::sim) fn change_links(
        &mut self,
        verb: Verb,
        group: Option<GroupId>,
    ) -> Result<(), NetworkRefusal> {
        let now = self.tick.0;
        match verb {
            Verb::Cut(links) => self.network.cut(links.from, links.to),
            Verb::Mute(links) => self.network.mute(links.from, links.to),
            Verb::Join(links) => self.network.join(links.from, links.to),
            Verb::Clog(links, ticks) => links
                .iter()
                .try_for_each(|(from, to)| self.network.clog(now, from, to, u64::from(ticks))),
            Verb::Delay(links, ticks) => links
                .iter()
                .try_for_each(|(from, to)| self.network.delay(from, to, ticks)),
            Verb::DelayExactly(links, ticks) => links
                .iter()
                .try_for_each(|(from, to)| self.network.delay_exactly(from, to, ticks)),
            Verb::Filter(links, kinds, op) => links
                .iter()
                .try_for_each(|(from, to)| self.network.filter(from, to, kinds, (group, op))),
            Verb::Hold(links, kinds, op) => links
                .iter()
                .try_for_each(|(from, to)| self.network.hold(from, to, kinds, (group, op))),
            Verb::Release(links) => self.release(links),
            Verb::Drop(name) => self.drop_packet(name.from, name.to, name.number),
            Verb::Dup(name) => self.duplicate_packet(name.from, name.to, name.number),
            Verb::Deliver(name) => {
                self.network
                    .deliver_packet(now, name.from, name.to, name.number)
            }
            Verb::Heal => {
                self.network.heal(now);
                Ok(())
            }
            Verb::Crash(_)
            | Verb::Restart(_)
            | Verb::Pause(_)
            | Verb::Resume(_)
            | Verb::Corrupt(..)
            | Verb::CorruptSnapshot(_)
            | Verb::CorruptSuperblock(..)
            | Verb::Punch(..)
            | Verb::Misdirect(..)
            | Verb::Tear(_)
            | Verb::Lie(..)
            | Verb::Slow(..)
            | Verb::Skew(..)
            | Verb::Write(..)
            | Verb::Enqueue(_)
            | Verb::Send(..)
            | Verb::ReadBack(_)
            | Verb::Read(..)
            | Verb::Warm(_)
            | Verb::Load(_)
            | Verb::Set(..)
            | Verb::Profile(_)
            | Verb::Luck(_)
            | Verb::Reseed(..)
            | Verb::Pick(..)
            | Verb::Settle
            | Verb::EndStory
            | Verb::Expect(..)
            | Verb::Never(..)
            | Verb::Mutate(..)
            | Verb::Create(_)
            | Verb::Delete(_)
            | Verb::Wipe(_)
            | Verb::FailSync(_)
            | Verb::FailRead(_)
            | Verb::Fill(..)
            | Verb::Boot(..) => Ok(()),
        }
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
            Verb::Warm(writes) => {
                self.warming = Some(Warming {
                    group,
                    left: vec![writes; self.clients.len()],
                });
            }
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

    pub(in crate::sim) fn set(&mut self, setting: Setting, value: u32) {
        if Setting::TIMEOUTS.contains(&setting) {
            self.timeouts_changed = Some(self.tick);
        }
        setting.write(value, &mut self.run);
        self.apply_values();
    }

    /// Nothing else ends what dice began that somebody has turned off.
    fn end_holds_without_dice(&mut self) {
        let network = &self.run.faults.network;
        if network.hold_per_million == 0 && network.hold_all_per_million == 0 {
            self.network.end_holds();
        }
    }

    /// Hands the values of the run to those who use them.
    pub(in crate::sim) fn apply_values(&mut self) {
        self.network.set_options(self.run.faults.network);
        self.set_disk_dice();
        self.generator.set_load(load_of(&self.run));
        for client in &mut self.clients {
            client.set_request_timeout_ticks(self.run.workload.retry_ticks);
        }
        for replica in self.replica_ids() {
            if let Some(boot) = &self.places[usize::from(replica.0)].boot {
                *boot.rules.borrow_mut() = self.rules();
            }
            for hosted in self.places[usize::from(replica.0)].host.all() {
                let replica = &mut hosted.group().borrow_mut().replica;
                replica.set_knobs(self.run.knobs.clone());
                replica.set_mutations(self.run.mutations);
            }
        }
    }

    fn ask(
        &mut self,
        (client, group): (ClientId, GroupId),
        target: Option<ReplicaId>,
        write: bool,
    ) {
        let body = match (group, write) {
            (_, true) => self.next_write(client, group),
            (GROUP_METADATA, false) => Command::GetCatalogue.encode(),
            (_, false) => {
                let known = self.world.record.borrow().auditors.known(group);
                self.generator.next_poll(client, known)
            }
        };
        if write {
            self.track(client, group, &body);
        }
        self.submit_as((client, group), body, target);
    }

    /// What a client writes when it is told to: messages to a partition, to the metadata group a topic
    /// without partitions, which changes the catalogue and nothing else.
    fn next_write(&mut self, client: ClientId, group: GroupId) -> Rc<[u8]> {
        let durability = self.run.workload.durability;
        match group {
            GROUP_METADATA => self.generator.next_create_topic(client, durability, 0),
            _ => self.generator.next_send(client),
        }
    }

    fn track(&self, client: ClientId, group: GroupId, body: &Rc<[u8]>) {
        let tracker = &mut self.world.record.borrow_mut().tracker;
        tracker.track(self.tick, client, group, Rc::clone(body));
    }

    fn enqueue(&mut self, client: ClientId, group: GroupId, body: Rc<[u8]>) {
        self.track(client, group, &body);
        let mut effects = Vec::new();
        if let Some(asker) = self.clients.get_mut(usize::from(client.0)) {
            asker.enqueue(self.tick, group, body, &mut effects);
        }
        self.perform_client(client, &mut effects);
    }

    /// One partition more or less of the topic that a cluster is formatted with.
    fn ask_for_partition(&mut self, client: ClientId, more: bool) {
        let (of, count) = (TopicPath::FIRST, 1);
        let command = if more {
            Command::CreatePartitions { of, count }
        } else {
            Command::DeletePartitions { of, count }
        };
        self.submit_as((client, GROUP_METADATA), command.encode(), None);
    }

    fn submit_as(
        &mut self,
        (client, group): (ClientId, GroupId),
        body: Rc<[u8]>,
        target: Option<ReplicaId>,
    ) {
        let mut effects = Vec::new();
        let tick = self.tick;
        if let Some(asker) = self.clients.get_mut(usize::from(client.0)) {
            // Checked before: it is ready and the replica exists.
            let _ = asker.submit(tick, group, body, target, &mut effects);
        }
        self.perform_client(client, &mut effects);
    }

    /// Lets warming clients write; whether warming is over.
    pub(in crate::sim) fn warm_clients(&mut self) {
        let Some(mut warming) = self.warming.take() else {
            return;
        };
        let group = warming.group;
        if !self.groups.contains(&group) {
            return;
        }
        if self.settle.is_some() {
            warming.left.fill(0);
        }
        let mut is_done = true;
        for (place, left) in (0_u8..).zip(&mut warming.left) {
            let client = ClientId(place);
            let is_ready = self.clients[usize::from(place)].is_ready(group);
            if *left > 0 && is_ready {
                *left -= 1;
                let body = self.next_write(client, group);
                self.submit_as((client, group), body, None);
            }
            is_done &= *left == 0 && self.clients[usize::from(place)].is_ready(group);
        }
        if !is_done || !self.have_all_executed(group) {
            self.warming = Some(warming);
        }
    }

    fn have_all_executed(&self, group: GroupId) -> bool {
        let mut heads = self
            .members
            .iter()
            .filter(|member| member.group == group && member.up && !member.paused)
            .map(|member| member.commit_min);
        let first = heads.next();
        heads.all(|head| Some(head) == first)
    }

    /// Lets go what is held on any of these links.
    fn release(&mut self, links: Links) -> Result<(), NetworkRefusal> {
        let released = links
            .iter()
            .map(|(from, to)| self.network.release(from, to));
        let released: Vec<_> = released.collect();
        released.into_iter().reduce(Result::or).unwrap_or(Ok(()))
    }

    fn drop_packet(
        &mut self,
        from: Process,
        to: Process,
        number: u64,
    ) -> Result<(), NetworkRefusal> {
        let packet = self.network.drop_packet(from, to, number)?;
        self.push_dropped(from, to, &packet);
        Ok(())
    }

    fn duplicate_packet(
        &mut self,
        from: Process,
        to: Process,
        number: u64,
    ) -> Result<(), NetworkRefusal> {
        let now = self.tick.0;
        let cause = self.world.record.borrow().last_number();
        let report = self
            .network
            .duplicate_packet(now, from, to, number, cause)?;
        self.push_copy(from, to, report);
        Ok(())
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

    pub(in crate::sim) fn replica_ids(&self) -> impl Iterator<Item = ReplicaId> + use<> {
        (0..self.run.cluster.replicas).map(ReplicaId)
    }
}
