//! Late messages: keeps single packets in flight while the cluster moves on, and delivers copies of them afterwards.
//! Holding every message of a kind cannot do that, because nothing that needs the kind finishes meanwhile.
//!
//! It plays on top of any strategy. A packet is kept with `delay-packet`, and each delivery is a `dup`. In some runs it
//! also respawns a client, whose new process then gets the replies to its predecessors.

use vsr::ids::{ClientId, GroupId, Process};
use vsr::kind::{KindSet, MessageKind};

use super::adversary::recovery_state;
use super::sampler::Sampler;
use crate::scenario::{Action, ObservedCluster, PacketName, Verb};
use crate::sim::Simulator;

/// Longer than any run, so that the kept packet itself never arrives.
pub(super) const KEPT_TICKS: u32 = 2_000_000;
/// The most packets to keep from one generation.
const KEPT_MAX: usize = 24;
/// The most packets to keep in a run, so that its URL stays short.
const KEPT_IN_RUN_MAX: usize = 64;
const DELIVERIES_MAX: u32 = 4;
const RESPAWNING_RUNS_PERCENT: u32 = 25;
const RESPAWNS_MAX: u64 = 4;
const RESPAWNED: ClientId = ClientId(0);

/// The chance in percent of keeping a message, and how many to keep from one generation. The frequent kinds would use up their share at the
/// start of a run, and a snapshot needs all of its chunks.
fn share(kind: MessageKind) -> (u32, usize) {
    use MessageKind as K;
    match kind {
        K::Request | K::Prepare | K::PrepareOk | K::Reply | K::Commit => (2, 3),
        K::StartViewChange | K::DoViewChange | K::RequestStartView | K::RepairPrepare => (15, 4),
        K::StateChunk => (90, 10),
        _ => (50, 4),
    }
}

struct Kept {
    name: PacketName,
    kind: MessageKind,
    /// The receiver's [generation](LateMessages::generation) when it was sent.
    generation: u64,
    deliveries: u32,
}

/// The packets that are kept for one process in one group, in the order they were sent.
struct Receiver {
    id: (Process, GroupId),
    /// A digest of what the process was doing at the last tick.
    state: u64,
    kept: Vec<Kept>,
}

pub(super) struct LateMessages {
    kinds: KindSet,
    /// The kinds that are also delivered on time.
    copied: KindSet,
    receivers: Vec<Receiver>,
    /// Deliveries, each with its tick.
    scheduled: Vec<(u64, PacketName)>,
    /// `None` in a run without respawns.
    next_respawn: Option<u64>,
    respawns: u64,
}

impl LateMessages {
    pub(super) fn new(sampler: &mut Sampler) -> Self {
        use MessageKind::{RepairDone, StateChunk, StateTransferTarget};
        let percent = sampler.one_of([10, 25, 60]);
        let mut kinds: KindSet = sampler.subset(MessageKind::ALL, percent);
        // A late chunk counts only after its offer.
        if sampler.percent(70) {
            kinds = kinds.union(KindSet::from_iter([
                RepairDone,
                StateTransferTarget,
                StateChunk,
            ]));
        }
        Self {
            kinds,
            copied: sampler.subset(MessageKind::ALL, 60),
            receivers: Vec::new(),
            scheduled: Vec::new(),
            next_respawn: sampler
                .percent(RESPAWNING_RUNS_PERCENT)
                .then(|| sampler.log_uniform(10..=300).into()),
            respawns: 0,
        }
    }

    /// Returns the actions for the next tick.
    pub(super) fn next(&mut self, simulator: &Simulator, sampler: &mut Sampler) -> Vec<Action> {
        self.schedule_deliveries(simulator, sampler);
        let mut verbs = self.keep_new_packets(simulator, sampler);
        let now = simulator.tick().0;
        let due = self.scheduled.extract_if(.., |(tick, _)| *tick <= now);
        verbs.extend(due.map(|(_, name)| Verb::Dup(name)));
        if self.respawns < RESPAWNS_MAX && self.next_respawn.is_some_and(|it| it <= now) {
            self.respawns += 1;
            self.next_respawn = Some(now + u64::from(sampler.log_uniform(20..=200)));
            verbs.extend([Verb::Respawn(RESPAWNED), Verb::Enqueue(RESPAWNED)]);
        }
        verbs.into_iter().map(Action::of).collect()
    }

    fn kept(&self) -> impl Iterator<Item = &Kept> {
        self.receivers.iter().flat_map(|it| &it.kept)
    }

    fn is_respawned(&self, process: Process) -> bool {
        self.next_respawn.is_some() && process == Process::Client(RESPAWNED)
    }

    /// Counts the events that make a message to this receiver out of date: views, and its own respawns.
    fn generation(&self, (process, group): (Process, GroupId), simulator: &Simulator) -> u64 {
        simulator.views_started(group) + self.respawns * u64::from(self.is_respawned(process))
    }

    fn keep_new_packets(&mut self, simulator: &Simulator, sampler: &mut Sampler) -> Vec<Verb> {
        let mut verbs = Vec::new();
        for it in simulator.network().packets_sent_at(simulator.tick().0) {
            let (packet, frame) = (it.packet, &it.packet.payload.frame);
            let kind = frame.message.kind();
            // A new process can only mistake its predecessor's first replies for its own.
            let is_inherited = kind == MessageKind::Reply && self.is_respawned(it.to);
            if packet.is_copy || !(self.kinds.contains(kind) || is_inherited) {
                continue;
            }
            let (percent, most) = if is_inherited { (90, 4) } else { share(kind) };
            let id = (it.to, frame.group);
            let generation = self.generation(id, simulator);
            let recent = || self.kept().filter(|it| it.generation == generation);
            let has_room = || {
                self.kept().count() < KEPT_IN_RUN_MAX
                    && recent().count() < KEPT_MAX
                    && recent().filter(|it| it.kind == kind).count() < most
            };
            if !sampler.percent(percent) || !has_room() {
                continue;
            }
            let name = PacketName {
                from: it.from,
                to: it.to,
                number: packet.number,
            };
            verbs.extend((self.copied.contains(kind) || is_inherited).then_some(Verb::Dup(name)));
            verbs.push(Verb::DelayPacket(name, KEPT_TICKS));
            let index = self
                .receivers
                .iter()
                .position(|it| it.id == id)
                .unwrap_or_else(|| {
                    let (state, kept) = (state_of(id, generation, simulator), Vec::new());
                    self.receivers.push(Receiver { id, state, kept });
                    self.receivers.len() - 1
                });
            self.receivers[index].kept.push(Kept {
                name,
                kind,
                generation,
                deliveries: 0,
            });
        }
        verbs
    }

    /// A late message does harm when its receiver is in another state than it was meant for. So they are delivered soon
    /// after the receiver takes a step, above all in a later generation, and now and then at any time.
    fn schedule_deliveries(&mut self, simulator: &Simulator, sampler: &mut Sampler) {
        let now = simulator.tick().0;
        let is_any_time = sampler.percent(1);
        for index in 0..self.receivers.len() {
            let generation = self.generation(self.receivers[index].id, simulator);
            let receiver = &mut self.receivers[index];
            let state = state_of(receiver.id, generation, simulator);
            if std::mem::replace(&mut receiver.state, state) == state && !is_any_time {
                continue;
            }
            let roll = sampler.uniform(1..=100);
            let mut tick = now + sampler.one_of([0, 0, 2, 6, 15]);
            for kept in receiver
                .kept
                .iter_mut()
                .filter(|it| it.deliveries < DELIVERIES_MAX)
            {
                if roll <= if kept.generation < generation { 35 } else { 5 } && sampler.percent(90)
                {
                    kept.deliveries += 1;
                    self.scheduled.push((tick, kept.name));
                    tick += 1;
                }
            }
        }
    }
}

fn state_of((process, group): (Process, GroupId), generation: u64, simulator: &Simulator) -> u64 {
    match process {
        Process::Replica(replica) => simulator
            .group(replica, group)
            .map_or(0, |it| recovery_state(&it.borrow().replica)),
        Process::Client(client) => {
            let connection = simulator.clients()[usize::from(client.0)].connection(group);
            connection.map_or(0, |it| it.session().0) ^ generation << 32
        }
    }
}
