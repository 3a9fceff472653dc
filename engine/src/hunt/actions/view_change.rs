//! The `view-change` strategy: an adversary that plays in rounds. A round injects faults around the current primary,
//! sends a few writes, and ends when the protocol takes its next step.
//!
//! Log-selection bugs need several views in a row that compete for one op. Steady load settles that op at once, and
//! faults at random times rarely hit the few ticks between a vote and the start of a view.

use super::random::shorten_timeouts;
use super::sampler::Sampler;
use crate::ids::{CLIENTS_MAX, GROUP_PARTITION_0, Process, REPLICAS_MAX, ReplicaId, View};
use crate::process_set::ProcessSet;
use crate::scenario::{Action, Links, Observed, Run, Verb};
use crate::sim::Simulator;
use crate::vsr::kind::{KindSet, MessageKind};
use crate::vsr::quorum::Quorums;

/// Time for the clients to register before the first fault.
const WARM_UP_TICKS: u64 = 30;

pub(super) fn configure(run: &mut Run, sampler: &mut Sampler) {
    run.cluster.replicas = sampler.one_of([3, 3, 3, 4, 5, 5]);
    run.cluster.clients = CLIENTS_MAX;
    run.faults.network.delay_mean_ticks = 1;
    shorten_timeouts(run, 8);
    run.knobs.heartbeat_wait_ticks = 20;
    run.knobs.view_change_wait_ticks = 25;
    run.workload.load_per_million = 0;
    run.workload.retry_ticks = sampler.one_of([50, 150, 400]);
}

#[derive(Clone, Copy)]
enum Tactic {
    /// Partition a minority from the rest.
    Partition,
    /// Drop some message types to or from one replica.
    Drop,
    /// Hold back acks or votes for several rounds.
    Hold,
    Crash,
    /// Crash a replica and restart it on an empty disk.
    Wipe,
    /// Slow a disk for a moment, so that later writes overtake earlier ones.
    DiskSpike,
    /// Restart a replica with the wrong cluster size.
    Misconfigure,
}

/// The protocol step that ends a round.
#[derive(Clone, Copy)]
enum Step {
    ViewEntered,
    ViewStarted,
    Reply,
}

impl Step {
    /// A number that changes when the step happens.
    fn counter(self, simulator: &Simulator) -> u64 {
        match self {
            Self::ViewEntered => u64::from(newest_voter(simulator).1.0),
            Self::ViewStarted => simulator.views_started(GROUP_PARTITION_0),
            Self::Reply => simulator.replies(GROUP_PARTITION_0),
        }
    }
}

pub(super) struct ViewChangeAttack {
    /// Each tactic with its chance per round in percent. Most seeds use only a few.
    tactics: [(Tactic, u32); 7],
    write_percent: u32,
    /// The steps that may end a round in this run.
    steps: [Step; 3],
    dropped: [&'static [MessageKind]; 2],
    held: &'static [MessageKind],
    round: u32,
    round_ends: u64,
    awaited: Option<(Step, u64)>,
    /// Actions of the current round, each with its tick.
    scheduled: Vec<(u64, Verb)>,
    /// Actions that end faults, each with its round.
    undos: Vec<(u32, Verb)>,
}

impl ViewChangeAttack {
    pub(super) fn new(sampler: &mut Sampler) -> Self {
        use MessageKind::{
            Commit, DoViewChange, Prepare, PrepareOk, RepairPrepare, StartView, StartViewChange,
        };
        use Step::{Reply, ViewEntered, ViewStarted};
        let tactics = [
            (Tactic::Partition, [0, 50, 100, 100]),
            (Tactic::Drop, [0, 0, 40, 90]),
            (Tactic::Hold, [0, 0, 30, 80]),
            (Tactic::Crash, [0, 0, 20, 60]),
            (Tactic::Wipe, [0, 0, 0, 30]),
            (Tactic::DiskSpike, [0, 0, 0, 50]),
            (Tactic::Misconfigure, [0, 0, 0, 3]),
        ];
        let dropped: [&[MessageKind]; 5] = [
            &[StartView],
            &[Commit],
            &[Prepare, RepairPrepare],
            &[PrepareOk],
            &[DoViewChange],
        ];
        Self {
            tactics: tactics.map(|(tactic, chances)| (tactic, sampler.one_of(chances))),
            write_percent: sampler.one_of([30, 60, 100]),
            steps: sampler.one_of([
                [ViewStarted; 3],
                [ViewStarted, ViewStarted, Reply],
                [ViewEntered, ViewStarted, Reply],
            ]),
            dropped: [sampler.one_of(dropped), sampler.one_of(dropped)],
            held: sampler.one_of([
                &[PrepareOk][..],
                &[StartViewChange, DoViewChange],
                &[StartView],
            ]),
            round: 0,
            round_ends: WARM_UP_TICKS,
            awaited: None,
            scheduled: Vec::new(),
            undos: Vec::new(),
        }
    }

    pub(super) fn next(&mut self, simulator: &Simulator, sampler: &mut Sampler) -> Vec<Action> {
        let now = simulator.tick().0;
        let happened = |(step, before): &mut (Step, u64)| step.counter(simulator) != *before;
        if self.awaited.take_if(happened).is_some() {
            self.round_ends = now + sampler.one_of([0, 0, 2, 6, 12]);
        }
        if now >= self.round_ends && self.scheduled.is_empty() {
            self.begin_round(simulator, sampler);
        }
        let due = self.scheduled.extract_if(.., |(tick, _)| *tick <= now);
        due.map(|(_, verb)| Action::of(verb)).collect()
    }

    fn begin_round(&mut self, simulator: &Simulator, sampler: &mut Sampler) {
        let (now, values) = (simulator.tick().0, simulator.values());
        self.round += 1;
        for (_, verb) in self.undos.extract_if(.., |(round, _)| *round <= self.round) {
            // Held messages arrive while this round's writes are in flight.
            let delay = if matches!(verb, Verb::Release(_)) {
                6
            } else {
                0
            };
            self.scheduled.push((now + delay, verb));
        }
        let primary = newest_voter(simulator).1.primary(values.cluster.replicas);
        for (tactic, percent) in self.tactics {
            if sampler.percent(percent) {
                self.apply(tactic, primary, simulator, sampler);
            }
        }
        if sampler.percent(self.write_percent) {
            let idle = simulator
                .clients()
                .iter()
                .filter(|it| it.is_ready(GROUP_PARTITION_0));
            for (client, delay) in idle.zip([0, 4]).take(sampler.one_of([1, 1, 2])) {
                self.scheduled
                    .push((now + delay, Verb::Write(client.id(), Some(primary))));
            }
        }
        let step = sampler.one_of(self.steps);
        self.awaited = Some((step, step.counter(simulator)));
        let knobs = &values.knobs;
        self.round_ends =
            now + u64::from(knobs.heartbeat_wait_ticks + 2 * knobs.view_change_wait_ticks);
    }

    fn apply(
        &mut self,
        tactic: Tactic,
        primary: ReplicaId,
        simulator: &Simulator,
        sampler: &mut Sampler,
    ) {
        let (now, count) = (simulator.tick().0, simulator.values().cluster.replicas);
        let any = |sampler: &mut Sampler| sampler.pick(0..count).map_or(primary, ReplicaId);
        let other = any(sampler);
        let mut inject = |fault, undo, rounds| {
            self.scheduled.push((now, fault));
            self.undos.push((self.round + rounds, undo));
        };
        match tactic {
            Tactic::Partition | Tactic::Drop | Tactic::Hold if count == 1 => {}
            Tactic::Partition => {
                let mut minority = vec![sampler.one_of([primary, primary, primary, other])];
                minority.extend((Quorums::of(count).view_change + 1..count).map(|_| any(sampler)));
                let sides = links_from(&minority, count);
                inject(Verb::Cut(sides), Verb::Join(sides), 1);
            }
            Tactic::Drop => {
                let outgoing = links_from(&[sampler.one_of([primary, other])], count);
                let links = sampler.one_of([outgoing, reversed(outgoing), all_links(count)]);
                let kinds = sampler.one_of(self.dropped).iter().copied().collect();
                let undo = Verb::Filter(links, KindSet::default(), None);
                inject(
                    Verb::Filter(links, kinds, None),
                    undo,
                    sampler.uniform(1..=2),
                );
            }
            Tactic::Hold => {
                let links = sampler.one_of([
                    links_from(&[other], count),
                    reversed(links_from(&[primary], count)),
                ]);
                let hold = Verb::Hold(links, self.held.iter().copied().collect(), None);
                inject(
                    hold,
                    Verb::Release(links),
                    sampler.uniform(1..=u32::from(count) + 1),
                );
            }
            Tactic::Crash => {
                let victim = sampler.one_of([primary, other]);
                inject(Verb::Crash(victim), Verb::Restart(victim), 1);
                let bounced = any(sampler);
                if sampler.percent(50) {
                    self.scheduled.extend([
                        (now, Verb::Crash(bounced)),
                        (now + 1, Verb::Restart(bounced)),
                    ]);
                }
            }
            Tactic::Wipe => {
                let victim = sampler.one_of([newest_voter(simulator).0, other]);
                let steps = [
                    Verb::Crash(victim),
                    Verb::Wipe(victim),
                    Verb::Restart(victim),
                ];
                self.scheduled.extend((now + 2..).zip(steps));
            }
            Tactic::DiskSpike => {
                self.scheduled.extend([
                    (now, Verb::Slow(other, 300)),
                    (now + 4, Verb::Slow(other, 1)),
                ]);
            }
            Tactic::Misconfigure => {
                let size = sampler.pick(other.0 + 1..=REPLICAS_MAX).unwrap_or(count);
                inject(Verb::Crash(other), Verb::Restart(other), 1);
                self.scheduled.push((now + 1, Verb::Boot(other, size)));
            }
        }
    }
}

/// The first replica that is in the highest view, and that view.
fn newest_voter(simulator: &Simulator) -> (ReplicaId, View) {
    let replicas = (0..simulator.values().cluster.replicas).map(ReplicaId);
    let views = replicas.filter_map(|replica| {
        let group = simulator.group(replica, GROUP_PARTITION_0)?;
        let view = group.borrow().replica.view();
        Some((replica, view))
    });
    views
        .rev()
        .max_by_key(|&(_, view)| view)
        .unwrap_or((ReplicaId(0), View(0)))
}

/// The links from these replicas to all others.
fn links_from(senders: &[ReplicaId], count: u8) -> Links {
    let others = (0..count).map(ReplicaId).filter(|it| !senders.contains(it));
    Links {
        from: senders.iter().copied().map(Process::Replica).collect(),
        to: others.map(Process::Replica).collect(),
    }
}

fn all_links(count: u8) -> Links {
    let all: ProcessSet = (0..count).map(ReplicaId).map(Process::Replica).collect();
    Links { from: all, to: all }
}

fn reversed(Links { from, to }: Links) -> Links {
    Links { from: to, to: from }
}
