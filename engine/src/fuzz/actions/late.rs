//! Late messages: keeps single packets in flight while the cluster moves on, and delivers copies of them afterwards.
//! Holding every message of a kind cannot do that, because nothing that needs the kind finishes meanwhile.
//!
//! It plays on top of any strategy. A packet is kept with `delay-packet`, and each delivery is a `dup`.

use super::adversary::recovery_state;
use super::sampler::Sampler;
use crate::ids::{GroupId, Process};
use crate::scenario::{Action, ObservedCluster, PacketName, Verb};
use crate::sim::Simulator;
use crate::vsr::kind::{KindSet, MessageKind};

/// Longer than any run, so that the kept packet itself never arrives.
const KEPT_TICKS: u32 = 2_000_000;
/// The most packets to keep from one view.
const KEPT_MAX: usize = 24;
/// The most packets to keep in a run, so that its URL stays short.
const KEPT_IN_RUN_MAX: usize = 64;
const DELIVERIES_MAX: u32 = 4;

/// The chance in percent of keeping a message, and how many to keep from one view. The frequent kinds would use up their share at the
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
    /// The number of views that had started when it was sent.
    views: u64,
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
        }
    }

    /// Returns the actions for the next tick.
    pub(super) fn next(&mut self, simulator: &Simulator, sampler: &mut Sampler) -> Vec<Action> {
        self.schedule_deliveries(simulator, sampler);
        let mut verbs = self.keep_new_packets(simulator, sampler);
        let now = simulator.tick().0;
        let due = self.scheduled.extract_if(.., |(tick, _)| *tick <= now);
        verbs.extend(due.map(|(_, name)| Verb::Dup(name)));
        verbs.into_iter().map(Action::of).collect()
    }

    fn kept(&self) -> impl Iterator<Item = &Kept> {
        self.receivers.iter().flat_map(|it| &it.kept)
    }

    fn keep_new_packets(&mut self, simulator: &Simulator, sampler: &mut Sampler) -> Vec<Verb> {
        let mut verbs = Vec::new();
        for it in simulator.network().packets() {
            let (packet, frame) = (it.packet, &it.packet.payload.frame);
            let kind = frame.message.kind();
            if packet.send_tick != simulator.tick().0
                || packet.is_copy
                || !self.kinds.contains(kind)
            {
                continue;
            }
            let (percent, most) = share(kind);
            let views = simulator.views_started(frame.group);
            let of_view = || self.kept().filter(|it| it.views == views);
            let has_room = || {
                self.kept().count() < KEPT_IN_RUN_MAX
                    && of_view().count() < KEPT_MAX
                    && of_view().filter(|it| it.kind == kind).count() < most
            };
            if !sampler.percent(percent) || !has_room() {
                continue;
            }
            let name = PacketName {
                from: it.from,
                to: it.to,
                number: packet.number,
            };
            verbs.extend(self.copied.contains(kind).then_some(Verb::Dup(name)));
            verbs.push(Verb::DelayPacket(name, KEPT_TICKS));
            let id = (it.to, frame.group);
            let index = self
                .receivers
                .iter()
                .position(|it| it.id == id)
                .unwrap_or_else(|| {
                    let (state, kept) = (state_of(id, simulator), Vec::new());
                    self.receivers.push(Receiver { id, state, kept });
                    self.receivers.len() - 1
                });
            self.receivers[index].kept.push(Kept {
                name,
                kind,
                views,
                deliveries: 0,
            });
        }
        verbs
    }

    /// A late message does harm when its receiver is in another state than it was meant for. So they are delivered soon
    /// after the receiver takes a step, above all in a later view, and now and then at any time.
    fn schedule_deliveries(&mut self, simulator: &Simulator, sampler: &mut Sampler) {
        let now = simulator.tick().0;
        let is_any_time = sampler.percent(1);
        for receiver in &mut self.receivers {
            let state = state_of(receiver.id, simulator);
            if std::mem::replace(&mut receiver.state, state) == state && !is_any_time {
                continue;
            }
            let (views, roll) = (
                simulator.views_started(receiver.id.1),
                sampler.uniform(1..=100),
            );
            let mut tick = now + sampler.one_of([0, 0, 2, 6, 15]);
            for kept in receiver
                .kept
                .iter_mut()
                .filter(|it| it.deliveries < DELIVERIES_MAX)
            {
                if roll <= if kept.views < views { 35 } else { 5 } && sampler.percent(90) {
                    kept.deliveries += 1;
                    self.scheduled.push((tick, kept.name));
                    tick += 1;
                }
            }
        }
    }
}

fn state_of((process, group): (Process, GroupId), simulator: &Simulator) -> u64 {
    match process {
        Process::Replica(replica) => simulator
            .group(replica, group)
            .map_or(0, |it| recovery_state(&it.borrow().replica)),
        Process::Client(client) => {
            let connection = simulator.clients()[usize::from(client.0)].connection(group);
            connection.map_or(0, |it| it.session().0) ^ simulator.views_started(group) << 32
        }
    }
}
