//! The adversary, which plays in rounds. A round injects faults around
//! the current primary, sends a few writes, and ends when the protocol takes its next step.

use vsr::ids::{ClientId, GROUP_METADATA, GroupId, Op, Process, ReplicaId, View};
use vsr::io::Status;
use vsr::kind::{KindSet, MessageKind};
use vsr::{Replica, ReplicaSet};

use super::fault_mix::{COMMITS_AND_VIEWS, ENTRIES, Fault, FaultMix, Step, VOTES};
use super::random::undo;
use super::sampler::Sampler;
use super::{general, operator};
use crate::process_set::ProcessSet;
use crate::run_hash::RunHash;
use crate::scenario::{
    Action, GroupName, Links, MILLION, ObservedCluster, Run, Setting, Verb, WalPart,
};
use crate::sim::Simulator;

/// Time for the clients to register before the first fault.
const WARM_UP_TICKS: u64 = 30;
/// Time for a request to reach the backups.
const SHORT_DELAY_TICKS: u64 = 6;
const LONG_DELAY_TICKS: u64 = 30;
/// Time for a reconnected replica to learn of the current view.
const SETTLE_TICKS: u64 = 20;
/// A round that awaits [`Step::Deadline`] lasts this many times the liveness bound.
const DEADLINE_BOUNDS: u64 = 3;

/// Enough writes for the checkpoint interval of a small WAL.
const WRITES_MAX: usize = 24;

/// What the adversary plays.
pub(super) enum Rounds {
    /// The same mix until the fault phase ends.
    Repeated(FaultMix),
    /// Each mix once, in order.
    Staged(std::vec::IntoIter<FaultMix>),
}

pub(super) struct Adversary {
    rounds: Rounds,
    /// The group whose steps it follows, and to which it writes.
    group: GroupId,
    /// The group that its actions name. Without one, a link fault hits every group.
    group_name: Option<GroupName>,
    replicas: u8,
    /// The replica that most faults hit, so that they compound.
    target: ReplicaId,

    round: u32,
    round_began: u64,
    round_ends: u64,
    /// The protocol step that ends this round early, and its counter's value when the round began.
    awaited: Option<(Step, u64)>,
    /// Actions of this round, each with its tick.
    scheduled: Vec<(u64, Action)>,
    /// Actions that undo faults, each with the round in which it is due.
    undos: Vec<(u32, Action)>,
    /// The same, each with its tick.
    timed_undos: Vec<(u64, Action)>,
    /// How long the next faults last, if [`Fault::For`] has said so.
    lasting_ticks: Option<u32>,
    /// The rounds that [`Fault::Prolong`] adds to the faults of this one.
    extra_rounds: u32,
    /// The last tick in which a round began, or a client or a replica was kept waiting.
    last_wait: u64,
}

impl Adversary {
    pub(super) fn new(run: &Run, rounds: Rounds, group: GroupId, sampler: &mut Sampler) -> Self {
        let replicas = run.cluster.replicas;
        // Without a warm-up, the faults hit the clients' registrations.
        let is_cold = matches!(rounds, Rounds::Staged(_)) && sampler.percent(15);
        Self {
            rounds,
            group,
            replicas,
            group_name: (group == GROUP_METADATA).then_some(GroupName::Metadata),
            target: any_of(run.first_view().members(replicas), sampler),

            round: 0,
            round_began: 0,
            round_ends: if is_cold { 0 } else { WARM_UP_TICKS },
            awaited: None,
            scheduled: Vec::new(),
            undos: Vec::new(),
            timed_undos: Vec::new(),
            lasting_ticks: None,
            extra_rounds: 0,
            last_wait: 0,
        }
    }

    /// Returns the actions for the next tick, or `None` after the last round.
    pub(super) fn next(
        &mut self,
        simulator: &Simulator,
        sampler: &mut Sampler,
    ) -> Option<Vec<Action>> {
        let now = simulator.tick().0;
        if let Some((step, before)) = self.awaited {
            let counter = self.step_counter(step, simulator);
            if step.is_of_target() && !self.scheduled.is_empty() {
                self.awaited = Some((step, counter));
            } else if counter != before {
                self.awaited = None;
                self.round_ends = now
                    + sampler.one_of(match self.rounds {
                        Rounds::Repeated(_) => [0, 0, 2, 6, 12],
                        Rounds::Staged(_) => [0, 0, 0, 1, 3],
                    });
            }
        }
        if self.is_frozen() && now.is_multiple_of(SETTLE_TICKS) {
            let timeout = u64::from(simulator.current_settings().knobs.heartbeat_wait_ticks);
            if !self.scheduled.is_empty()
                || self.has_waits(simulator) && simulator.is_timing(self.group)
            {
                self.last_wait = now;
            } else if now > self.last_wait + 2 * timeout {
                self.round_ends = now;
            }
        }
        if now >= self.round_ends && self.scheduled.is_empty() {
            let mix = match &mut self.rounds {
                Rounds::Repeated(mix) => mix.clone(),
                Rounds::Staged(mixes) => mixes.next()?,
            };
            self.begin_round(mix, simulator, sampler);
        }
        if !self.is_frozen() {
            self.scheduled
                .extend(self.timed_undos.extract_if(.., |(tick, _)| *tick <= now));
        }
        if self.scheduled.is_empty() {
            return Some(Vec::new());
        }
        let due = self.scheduled.extract_if(.., |(tick, _)| *tick <= now);
        let actions = due.map(|(_, action)| action);
        // In a single-replica cluster, actions on links are invalid and are dropped.
        let valid = actions.filter(|action| Action::from_text(&action.to_string()).is_ok());
        Some(valid.collect())
    }

    /// Whether the faults must stay as they are, so that liveness is judged.
    pub(super) fn is_frozen(&self) -> bool {
        matches!(self.awaited, Some((Step::Deadline, _)))
    }

    fn begin_round(&mut self, mix: FaultMix, simulator: &Simulator, sampler: &mut Sampler) {
        let now = simulator.tick().0;
        self.round += 1;
        self.lasting_ticks = None;
        (self.round_began, self.last_wait, self.extra_rounds) = (now, now, 0);
        let undos = self.undos.extract_if(.., |(round, _)| *round <= self.round);
        self.scheduled
            .extend(undos.map(|(_, action)| (now, action)));
        let primary = replica_in_highest_view(simulator, self.group)
            .1
            .primary(self.replicas);
        let mut may_write = true;
        for (fault, percent) in mix.faults {
            if sampler.percent(percent) {
                self.inject(fault, simulator, sampler);
                if matches!(fault, Fault::PowerLoss) {
                    may_write = false;
                    break;
                }
            }
        }
        if may_write && (primary == self.target || sampler.percent(mix.write_percent)) {
            self.write(&[0, 4][..sampler.one_of([1, 1, 2])], primary, simulator);
        }
        self.awaited = sampler
            .pick(mix.steps)
            .map(|step| (step, self.step_counter(step, simulator)));
        let knobs = &simulator.current_settings().knobs;
        let ticks = u64::from(knobs.heartbeat_wait_ticks + 2 * knobs.view_change_wait_ticks);
        self.round_ends = match self.awaited {
            Some((Step::Deadline, _)) => now + DEADLINE_BOUNDS * simulator.liveness_bound(),
            _ => now + ticks,
        };
    }

    /// Whether a request is overdue, or a replica is not in normal status with its whole log.
    fn has_waits(&self, simulator: &Simulator) -> bool {
        let sent = simulator
            .clients()
            .iter()
            .filter_map(|it| it.connection(self.group)?.first_sent_at());
        let mut groups =
            (0..self.replicas).filter_map(|it| simulator.group(ReplicaId(it), self.group));
        sent.min()
            .is_some_and(|it| it.0 + SETTLE_TICKS < simulator.tick().0)
            || groups.any(|it| {
                let replica = &it.borrow().replica;
                replica.status() != Status::Normal
                    || replica.lacks_bodies()
                    || replica.needs_snapshot()
            })
    }

    /// Schedules a write by an idle client after each delay.
    fn write(&mut self, delays: &[u64], primary: ReplicaId, simulator: &Simulator) {
        let clients = simulator.clients().iter();
        let group = self.group;
        let idle = clients.filter(|it| it.is_ready(group));
        for (client, &delay) in idle.zip(delays) {
            self.schedule(delay, Verb::Write(client.id(), Some(primary)));
        }
    }

    fn inject(&mut self, fault: Fault, simulator: &Simulator, sampler: &mut Sampler) {
        let (count, target) = (self.replicas, self.target);
        let (newest, view) = replica_in_highest_view(simulator, self.group);
        let primary = view.primary(count);
        let voters = simulator.voters(self.group);
        let (members, quorums) = (voters.members, voters.quorums);
        let dispensable = members.len().saturating_sub(quorums.for_progress());
        let other = any_of(members, sampler);
        let last_primary = View(view.0 + u32::from(members.len()) - 1).primary(count);
        let bystanders = || {
            members
                .iter()
                .filter(move |it| ![primary, target].contains(it))
        };
        match fault {
            Fault::IsolatePrimary => {
                let mut minority = vec![primary];
                minority.extend((1..dispensable).map(|_| any_of(members, sampler)));
                let sides = links_from(&minority, count);
                self.schedule(0, sampler.one_of([Verb::Cut, Verb::Cut, Verb::Mute])(sides));
                self.undo_after(1, Verb::Join(sides));
            }
            Fault::IsolateTarget => self.cut(links_from(&[target], count), 1),
            Fault::Drop(kinds) => self.filter(all_links(count), kinds, 1),
            Fault::Lag => {
                let backup = sampler.pick(bystanders()).unwrap_or(other);
                self.filter(links_to(backup, count), ENTRIES, sampler.uniform(1..=2));
            }
            Fault::Uninformed => self.filter(links_to(target, count), COMMITS_AND_VIEWS, 1),
            Fault::CrashPrimary => {
                self.schedule(sampler.one_of([0, 3]), Verb::Crash(primary));
                self.undo_after(sampler.one_of([1, 1, 3]), Verb::Restart(primary));
            }
            Fault::Reboot => {
                let victim = sampler.one_of([primary, target]);
                self.schedule(0, Verb::Crash(victim));
                self.schedule(1, Verb::Restart(victim));
            }
            Fault::Wipe => {
                let victim = sampler.one_of([newest, target, target]);
                self.schedule(2, Verb::Crash(victim));
                self.schedule(3, Verb::Wipe(victim));
                self.schedule(4, Verb::Restart(victim));
            }
            Fault::DiskSpike => {
                self.schedule(0, Verb::Slow(target, 300));
                self.schedule(4, Verb::Slow(target, 1));
            }
            Fault::LateVotes => self.delay_votes(),
            Fault::IsolateWithTarget => self.cut(links_from(&[primary, target], count), 1),
            Fault::Outage => self.cut(links_from(&[target], count), sampler.uniform(1..=3)),
            Fault::Load => {
                self.schedule(0, Verb::Load(sampler.one_of([200_000, 1_000_000])));
                self.undo_after(1, Verb::Load(0));
            }
            Fault::SlowDisk => {
                self.schedule(0, Verb::Slow(target, sampler.one_of([10, 30, 60])));
                self.undo_after(sampler.uniform(2..=8), Verb::Slow(target, 1));
            }
            Fault::NoRepair => {
                self.filter(links_to(target, count), &[MessageKind::RepairPrepare], 1)
            }
            Fault::SlowLinks => {
                let (ticks, rounds) = (sampler.uniform(60..=150), sampler.uniform(2..=3));
                for links in [links_to(target, count), links_from(&[target], count)] {
                    self.schedule(0, Verb::Delay(links, ticks));
                    self.undo_after(rounds, Verb::Delay(links, 0));
                }
            }
            Fault::SlowRejoin => {
                self.schedule(0, Verb::Crash(target));
                self.schedule(1, Verb::Restart(target));
                let probes = &[MessageKind::RequestStartView];
                self.filter(links_from(&[target], count), probes, sampler.uniform(1..=2));
            }
            Fault::PowerLoss => {
                let crash = SETTLE_TICKS + u64::from(sampler.uniform(3..=8));
                for replica in sampler.subset::<_, Vec<_>>((0..count).map(ReplicaId), 90) {
                    self.schedule(SETTLE_TICKS, Verb::Slow(replica, 10));
                    self.schedule(crash, Verb::Crash(replica));
                    self.schedule(crash, Verb::Slow(replica, 1));
                    self.schedule(crash + 1, Verb::Restart(replica));
                }
                self.write(&[SETTLE_TICKS], primary, simulator);
            }
            Fault::Kill => {
                let victim = sampler.one_of([primary, target]);
                self.kill_repeatedly(victim, sampler.uniform(0..=3), sampler);
            }
            Fault::TargetBackup => {
                let backups = members.iter().filter(|&it| it != primary);
                self.target = sampler.pick(backups).unwrap_or(primary);
            }
            Fault::TargetPrimary => self.target = primary,
            Fault::TargetSuccessor => self.target = view.next().primary(count),
            Fault::WipeTarget => {
                self.schedule(0, Verb::Crash(target));
                self.schedule(1, Verb::Wipe(target));
                self.schedule(sampler.one_of([2, 2, 8]), Verb::Restart(target));
            }
            Fault::DamageTarget => {
                let head = self.head(target, simulator);
                let op = Op(head.saturating_sub(sampler.one_of([0, 0, 0, 1, 2, 5])));
                let previous = Op(op.0.saturating_sub(1));
                let damage = match sampler.uniform(0..=9) {
                    0 => Verb::CorruptSnapshot(target),
                    1 => Verb::CorruptSuperblock(target, sampler.one_of([0, 1, 2, 3])),
                    2 => Verb::Misdirect(target, previous, op),
                    3 | 4 => Verb::Misdirect(target, op, previous),
                    5 | 6 => Verb::Corrupt(target, op, WalPart::Both),
                    _ => Verb::Corrupt(target, op, sampler.one_of(WalPart::ALL)),
                };
                self.restart_damaged(damage);
            }
            Fault::StopTarget => {
                self.stop(target, sampler);
                self.schedule(sampler.one_of([1, 1, 10]), Verb::Restart(target));
            }
            Fault::Blackout => {
                for replica in (0..count).map(ReplicaId) {
                    self.schedule(0, Verb::Crash(replica));
                    self.schedule(0, Verb::Slow(replica, 1));
                    match sampler.percent(if replica == primary { 50 } else { 90 }) {
                        true => self.schedule(1, Verb::Restart(replica)),
                        false => self.undo_after(1, Verb::Restart(replica)),
                    }
                }
            }
            Fault::Unreplicated => {
                let to = links_from(&[primary, target], count).to;
                let from = links_from(&[primary], count).from;
                self.filter(Links { from, to }, ENTRIES, sampler.uniform(2..=3));
            }
            Fault::Withhold => {
                let back = sampler.one_of([0, 0, 1, 1, 2, 4]);
                let op = Some(Op(self.head(primary, simulator).saturating_sub(back)));
                let links = links_to(target, count);
                let (kinds, rounds) = (ENTRIES.iter().copied().collect(), sampler.uniform(1..=4));
                self.schedule(0, Verb::Filter(links, kinds, op));
                self.undo_after(rounds, Verb::Filter(links, KindSet::default(), op));
            }
            Fault::WithholdExceptFromTarget => {
                let backup = sampler.pick(bystanders()).unwrap_or(other);
                let links = Links {
                    from: links_from(&[backup, target], count).to,
                    to: links_to(backup, count).to,
                };
                let op = Some(Op(self.head(primary, simulator) + 1));
                self.schedule(
                    0,
                    Verb::Filter(links, ENTRIES.iter().copied().collect(), op),
                );
                self.undo_after(1, Verb::Filter(links, KindSet::default(), op));
            }
            Fault::HoldChunks => {
                let (links, kinds) = (
                    links_to(target, count),
                    KindSet::from_iter([MessageKind::StateChunk]),
                );
                self.schedule(0, Verb::Hold(links, kinds, None));
                self.undo_after(1, Verb::Release(links));
            }
            Fault::RebootSource => {
                let source = sampler.pick(bystanders()).unwrap_or(primary);
                self.stop(source, sampler);
                self.schedule(1, Verb::Restart(source));
            }
            Fault::Starve => self.filter(links_to(target, count), ENTRIES, sampler.uniform(1..=4)),
            Fault::Depose => {
                let rounds = sampler.uniform(1..=4);
                if dispensable >= 2 {
                    self.cut(links_from(&[primary, target], count), rounds);
                } else {
                    // The view change needs the old primary's vote.
                    self.cut(links_from(&[target], count), rounds);
                    self.schedule(0, Verb::Crash(primary));
                    self.schedule(0, Verb::Slow(primary, 1));
                    self.schedule(1, Verb::Restart(primary));
                }
            }
            Fault::SlowDisks => {
                let rounds = sampler.uniform(2..=4);
                for replica in (0..count).map(ReplicaId).filter(|&it| it != target) {
                    self.slow(replica, rounds);
                }
            }
            Fault::CutLink => {
                let [from, to] = [primary, target].map(|it| links_from(&[it], count).from);
                self.cut(Links { from, to }, 1);
            }
            Fault::BareQuorum => {
                let size = quorums.replication;
                let mut ackers = vec![primary];
                let others = (0..count).map(|it| ReplicaId((target.0 + it) % count));
                ackers.extend(
                    others
                        .filter(|&it| it != primary && members.contains(it))
                        .take(usize::from(size) - 1),
                );
                self.cut(links_from(&ackers, count), 2);
            }
            Fault::LosePrimary => {
                self.schedule(0, Verb::Crash(primary));
                self.undo_after(sampler.uniform(2..=4), Verb::Restart(primary));
            }
            Fault::StaleStartView => {
                let [from, to] = [primary, target].map(|it| links_from(&[it], count).from);
                let (links, kinds) = (
                    Links { from, to },
                    KindSet::from_iter([MessageKind::StartView]),
                );
                self.schedule(0, Verb::Hold(links, kinds, None));
                self.schedule(0, Verb::Crash(target));
                self.schedule(1, Verb::Restart(target));
                self.undo_after(sampler.uniform(3..=5), Verb::Release(links));
            }
            Fault::StaleAcks if primary != target => self.cut(links_from(&[primary], count), 1),
            Fault::StaleAcks => {
                let (backups, size) = (
                    bystanders().collect(),
                    quorums.replication.saturating_sub(2),
                );
                let ackers = operator::draw_among(backups, size, sampler).with(primary);
                let (out, back) = (
                    links_from(&Vec::from_iter(ackers.iter()), count),
                    links_to(primary, count),
                );
                self.schedule(0, Verb::Mute(out));
                self.undo_after(1, Verb::Join(out));
                self.schedule(
                    0,
                    Verb::Hold(back, KindSet::from_iter([MessageKind::PrepareOk]), None),
                );
                if view.count() / u32::from(members.len()) % 2 == 1 {
                    self.schedule(SHORT_DELAY_TICKS, Verb::Release(back));
                }
            }
            Fault::DamageHead => {
                let op = self
                    .head(target, simulator)
                    .saturating_sub(sampler.one_of([0, 0, 1]));
                let misdirect = Verb::Misdirect(target, Op(op), Op(op.saturating_sub(1)));
                let corrupt = Verb::Corrupt(target, Op(op), WalPart::Both);
                self.restart_damaged(sampler.one_of([misdirect, misdirect, corrupt]));
            }
            Fault::LoneVote => {
                // The next primary would not send its vote.
                self.target = last_primary;
                self.delay_votes();
                self.filter(all_links(count), &[MessageKind::Commit], 1);
            }
            Fault::Prolong(rounds) => (self.extra_rounds, self.lasting_ticks) = (rounds, None),
            Fault::For(ticks) => self.lasting_ticks = Some(ticks),
            Fault::Verb(row) => {
                let focus = general::Focus {
                    group: self.group,
                    name: self.group_name,
                    view,
                    target,
                };
                for action in focus.draw(row, simulator, sampler) {
                    self.begin(action, simulator);
                }
            }
            Fault::TargetAny => {
                let pool = operator::in_transition(simulator).with(other);
                self.target = any_of(pool, sampler);
            }
            Fault::SwitchGroup => {
                self.group = *sampler
                    .pick(simulator.group_ids())
                    .unwrap_or(&GROUP_METADATA);
                self.group_name = simulator
                    .group_name(self.group)
                    .filter(|&it| it != GroupName::Partition(0) || sampler.percent(50));
            }
            Fault::SetLoad(rate) => self.schedule(0, Verb::Load(rate)),
            Fault::Request(delay) => {
                self.schedule(
                    delay.into(),
                    operator::draw_request(primary, simulator, sampler),
                );
                if delay > 0 {
                    self.schedule(
                        u64::from(delay) + LONG_DELAY_TICKS,
                        Verb::Enqueue(ClientId(0)),
                    );
                }
            }
            Fault::ChangePartitions => {
                self.schedule(0, operator::draw_partition_change(simulator, sampler))
            }
            Fault::DestroyRetired => {
                for action in operator::destroy_retired(simulator, sampler) {
                    self.begin(action, simulator);
                }
            }
            Fault::TargetLast => self.target = last_primary,
            Fault::CutPrimary => self.cut(links_from(&[primary], count), 1),
            Fault::StepDown => self.schedule(0, Verb::StepDown(primary)),
            Fault::CutClients => {
                let clients = simulator.clients().iter();
                let from = clients.map(|it| Process::Client(it.id())).collect();
                let to = links_from(&[primary], count).from;
                let (requests, replies) = (Links { from, to }, Links { from: to, to: from });
                let all_replies = Links {
                    from: all_links(count).from,
                    to: from,
                };
                let verbs = [
                    Verb::Cut(requests),
                    Verb::Mute(requests),
                    Verb::Mute(replies),
                    Verb::Mute(replies),
                    Verb::Mute(all_replies),
                ];
                self.schedule(0, sampler.one_of(verbs));
                // A new process retries its registration instead of a write.
                self.schedule(
                    1,
                    sampler.one_of([Verb::Enqueue, Verb::Respawn])(ClientId(0)),
                );
                self.undo_after(1, Verb::Join(all_replies));
            }
            Fault::HideLog => {
                let (from, to) = (all_links(count).from, links_from(&[target], count).to);
                self.filter(Links { from, to }, &[MessageKind::StartView], 1);
            }
            Fault::HangBackups => {
                for replica in bystanders() {
                    self.schedule(0, Verb::Hang(replica, true));
                    self.undo_after(1, Verb::Hang(replica, false));
                }
            }
            Fault::HangDisks => {
                for replica in (0..count).map(ReplicaId) {
                    self.schedule(0, Verb::Hang(replica, true));
                    self.undo_after(1, Verb::Hang(replica, false));
                }
            }
            Fault::RespawnClients => {
                let share = sampler.one_of([15, 30, 60]);
                for client in sampler.subset::<_, Vec<_>>(simulator.clients(), share) {
                    let delay = sampler.uniform(0..=10).into();
                    self.schedule(delay, Verb::Respawn(client.id()));
                    self.schedule(delay, Verb::Enqueue(client.id()));
                }
            }
            Fault::WipePrimary => {
                // Once the power cut has torn the others' writes, the fault atlas would forbid the wipe.
                self.schedule(0, Verb::Crash(primary));
                self.schedule(0, Verb::Wipe(primary));
                self.restart_others(&[]);
            }
            Fault::FullLoad => {
                self.schedule(0, Verb::Load(MILLION));
                self.undo_after(1, Verb::Load(0));
            }
            Fault::WriteToCheckpoint => {
                let interval = simulator.current_settings().knobs.checkpoint_interval();
                let writes = (self.head(primary, simulator) % interval..interval).take(WRITES_MAX);
                for _ in writes.skip(simulator.clients()[0].queued(self.group)) {
                    self.schedule(0, Verb::Enqueue(ClientId(0)));
                }
            }
            Fault::DestroyHead => {
                let op = Op(self.head(newest, simulator));
                let has_op = |it| {
                    simulator
                        .wal_prepares(it, self.group)
                        .iter()
                        .any(|it| it.header.op == op)
                };
                let holders = (0..count)
                    .map(ReplicaId)
                    .filter(|&it| it != target && has_op(it));
                self.restart_others(&Vec::from_iter(
                    holders.map(|it| Verb::Corrupt(it, op, WalPart::Prepare)),
                ));
            }
            Fault::DamageSource => {
                let op = Op(self.head(target, simulator) + 1);
                for replica in bystanders() {
                    self.schedule(0, Verb::Corrupt(replica, op, WalPart::Prepare));
                }
            }
            Fault::NoLoss => {
                let rate = Setting::Loss.read(simulator.current_settings());
                if rate > 0 {
                    self.schedule(0, Verb::Set(Setting::Loss, 0));
                    self.undo_after(1, Verb::Set(Setting::Loss, rate));
                }
            }
        }
    }

    /// Cuts a replica's power, or kills it and perhaps cuts the power during writeback.
    fn stop(&mut self, replica: ReplicaId, sampler: &mut Sampler) {
        let verbs = [Verb::Kill, Verb::PartialWriteback, Verb::Crash];
        for verb in &verbs[sampler.one_of([2..3, 2..3, 0..1, 0..3])] {
            self.schedule(0, verb(replica));
        }
    }

    /// Cuts the power of all but the target, and restarts them after the damage.
    fn restart_others(&mut self, damage: &[Verb]) {
        let target = self.target;
        for replica in (0..self.replicas).map(ReplicaId).filter(|&it| it != target) {
            self.schedule(0, Verb::Crash(replica));
            self.schedule(0, Verb::Hang(replica, false));
            self.schedule(2, Verb::Restart(replica));
        }
        for &verb in damage {
            self.schedule(1, verb);
        }
    }

    fn restart_damaged(&mut self, damage: Verb) {
        self.schedule(0, Verb::Crash(self.target));
        self.schedule(2, damage);
        self.schedule(3, Verb::Restart(self.target));
    }

    fn slow(&mut self, replica: ReplicaId, rounds: u32) {
        self.schedule(0, Verb::Slow(replica, 300));
        self.undo_after(rounds, Verb::Slow(replica, 1));
    }

    /// The last op in a replica's log, or 0 if it is down.
    fn head(&self, replica: ReplicaId, simulator: &Simulator) -> u64 {
        let group = simulator.group(replica, self.group);
        group.map_or(0, |it| it.borrow().replica.log().head().0)
    }

    /// Kills a replica and then stops it `again` more times, each within a few disk operations of
    /// its restart. A slow disk spreads those operations over several ticks.
    fn kill_repeatedly(&mut self, victim: ReplicaId, again: u32, sampler: &mut Sampler) {
        let factor = sampler.one_of([2, 4]);
        self.schedule(0, Verb::Slow(victim, factor));
        let mut tick = u64::from(sampler.uniform(1..=4 * factor));
        self.schedule(tick, Verb::Kill(victim));
        for left in (0..again).rev() {
            if left > 0 || sampler.percent(80) {
                self.schedule(tick, Verb::Restart(victim));
            }
            tick += u64::from(sampler.uniform(1..=4 * factor));
            if left > 0 {
                self.schedule(tick, Verb::Kill(victim));
                continue;
            }
            if sampler.percent(50) {
                self.schedule(tick, Verb::PartialWriteback(victim));
            }
            self.schedule(tick, Verb::Crash(victim));
        }
        self.schedule(tick + 1, Verb::Slow(victim, 1));
        self.schedule(tick + 1, Verb::Restart(victim));
    }

    fn cut(&mut self, sides: Links, rounds: u32) {
        self.schedule(0, Verb::Cut(sides));
        self.undo_after(rounds, Verb::Join(sides));
    }

    fn filter(&mut self, links: Links, kinds: &[MessageKind], rounds: u32) {
        let kinds = kinds.iter().copied().collect();
        self.schedule(0, Verb::Filter(links, kinds, None));
        self.undo_after(rounds, Verb::Filter(links, KindSet::default(), None));
    }

    /// Delivers the target's held votes, and holds back the next ones.
    fn delay_votes(&mut self) {
        let links = links_from(&[self.target], self.replicas);
        self.schedule(0, Verb::Release(links));
        self.schedule(1, Verb::Hold(links, VOTES.iter().copied().collect(), None));
    }

    /// Schedules an action, and its undo if it has one.
    fn begin(&mut self, action: Action, simulator: &Simulator) {
        self.scheduled.push((self.round_began, action));
        for action in undo(action, simulator.current_settings()) {
            self.end_after(1, action);
        }
    }

    fn in_group(&self, verb: Verb) -> Action {
        let group = self.group_name.filter(|_| verb.takes_group());
        Action { verb, group }
    }

    fn schedule(&mut self, ticks: u64, verb: Verb) {
        self.scheduled
            .push((self.round_began + ticks, self.in_group(verb)));
    }

    fn undo_after(&mut self, rounds: u32, verb: Verb) {
        self.end_after(rounds, self.in_group(verb));
    }

    fn end_after(&mut self, rounds: u32, undo: Action) {
        match self.lasting_ticks {
            Some(ticks) => self
                .timed_undos
                .push((self.round_began + u64::from(ticks), undo)),
            None => self
                .undos
                .push((self.round + rounds + self.extra_rounds, undo)),
        }
    }

    /// Returns a counter that changes whenever the given protocol step happens.
    fn step_counter(&self, step: Step, simulator: &Simulator) -> u64 {
        let (target, group) = (self.target, self.group);
        let running = simulator.group(target, group);
        let running = running.as_ref().map(|it| it.borrow());
        let state = running.as_ref().map(|it| &it.replica);
        let view = || replica_in_highest_view(simulator, group).1;
        let on_disk = || {
            simulator
                .storage(target, group)
                .at_boot()
                .prepares_by_slot()
        };
        match step {
            Step::ViewEntered => u64::from(view().0),
            Step::ViewStarted => simulator.views_started(group),
            Step::Reply => simulator.replies(group),
            Step::ShortDelay => simulator.tick().0 / SHORT_DELAY_TICKS,
            Step::LongDelay => simulator.tick().0 / LONG_DELAY_TICKS,
            Step::Timeout | Step::Deadline => 0,
            Step::FirstOf(steps) => {
                change_digest(steps.map(|&it| self.step_counter(it, simulator)))
            }
            Step::Handover => operator::progress(simulator),
            Step::Recovering => state.map_or(0, recovery_state),
            Step::LogAdopted => state.map_or(0, |it| it.log_view().0.into()),
            Step::Checkpoint => state.map_or(0, |it| it.checkpoint().0),
            Step::DiskWrite => on_disk().fold(0, |all, it| all ^ it.header.checksum.0),
            Step::HeadOnDisk => {
                let head = self.head(view().primary(self.replicas), simulator);
                on_disk().any(|it| it.header.op.0 == head).into()
            }
            Step::Overwrite => simulator.has_mismatched_slot(target, group).into(),
        }
    }
}

/// A digest that changes with a replica's status, view, superblock, rebuild or need of a snapshot.
pub(super) fn recovery_state(replica: &Replica) -> u64 {
    let words = [
        replica.status() as u64,
        replica.view().0.into(),
        replica.log_view().0.into(),
        replica.durable().sequence,
        replica.has_rebuild_log().into(),
        replica.needs_snapshot().into(),
        replica.is_trusted().into(),
        replica.restored_checkpoint().0,
    ];
    change_digest(words)
}

/// A hash that is cheap enough to compare after every tick.
pub(super) fn change_digest(words: impl IntoIterator<Item = u64>) -> u64 {
    let mut hash = RunHash::default();
    words.into_iter().for_each(|word| hash.fold(word));
    hash.value()
}

fn any_of(replicas: ReplicaSet, sampler: &mut Sampler) -> ReplicaId {
    sampler.pick(replicas.iter()).unwrap_or_default()
}

/// Returns the first replica in the highest view, and that view.
fn replica_in_highest_view(simulator: &Simulator, group: GroupId) -> (ReplicaId, View) {
    let replicas = (0..simulator.current_settings().cluster.replicas).map(ReplicaId);
    let views = replicas.filter_map(|replica| {
        let group = simulator.group(replica, group)?;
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

fn links_to(receiver: ReplicaId, count: u8) -> Links {
    let Links { from, to } = links_from(&[receiver], count);
    Links { from: to, to: from }
}
