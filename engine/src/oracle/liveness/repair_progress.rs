//! I13, repair progress (protocol section 7; the livelock of apache/iggy#4433).
//!
//! First, a replica does not keep requesting a body that it has received. This is checked on every repair
//! request. A few repeats are allowed because responses from several peers cross, and the count resets when
//! the replica drops the entry, installs another log or restarts.
//!
//! Second, while a replica lacks a committed body that a reachable peer has, it makes progress within a
//! deadline: its first gap moves, or it is sent a body or snapshot chunk that it was not sent before. That is
//! read from its log and the network, not from its events. This applies only within the view's log, and not while a
//! restarted replica looks for the primary. The peer must be normal and hold the entry in memory and intact
//! on disk. Any lasting fault on either replica or the links between them restarts the deadline, and latency
//! and loss extend it. A wiped replica must make progress too, while it reaches a primary and enough backups.
//!
//! Third, a state transfer that is superseded by newer checkpoints completes within a few attempts. The same
//! exceptions apply. Any crash or restart resets the count, because a crashed source loses the snapshots that
//! it had pinned.

use super::active_faults::{CHECK_INTERVAL, Timing, two_way_delay};
use super::deadlines::{Deadlines, Losses, Transit};
use super::suspension::Reason;
use crate::collections::VecSet;
use crate::ids::{Checksum, Op, Process, ReplicaId, Tick, View};
use crate::oracle::canonical_log::CanonicalLog;
use crate::oracle::invariant::Invariant;
use crate::oracle::view::{ClusterConfig, ClusterView, MemberView};
use crate::oracle::violation::{Report, format_seconds};
use crate::trace::PacketOutcome;
use crate::vsr::ReplicaSet;
use crate::vsr::io::Status;

/// How many times a replica may request an entry again after receiving it.
const REPEATS_MAX: u32 = 3;

/// From how many snapshots a replica may fetch chunks without completing one.
const TRANSFER_ATTEMPTS_MAX: usize = 4;

/// One replica's progress in log repair and state transfer.
#[derive(Debug, Default)]
struct RepairState {
    /// The first op of the latest repair request.
    requested_op: Option<Op>,
    /// How many times that op's body has arrived since it was first requested.
    times_received: u32,
    wait: Option<Wait>,
    reported_repeat: bool,
    reported_timeout: bool,
}

/// A period in which a replica is missing the same entry of the same log.
#[derive(Debug)]
struct Wait {
    hole: Op,
    log_view: View,
    timing: Timing,
    /// The peer that can help, and the longest mean delay to it so far.
    source: (ReplicaId, u32),
    /// The longest [`rebuild_delay`] so far.
    rebuild_delay: u32,
    /// The packets between the replica and that peer since the last progress.
    losses: Losses,
    /// Whether a request may have timed out, after which the replica asks another peer.
    has_timed_out: bool,
    /// When the replica last made progress, or `None` if it has since the last check.
    since: Option<Tick>,
    /// What the replica has been sent in this period.
    bodies: VecSet<Op>,
    chunks: VecSet<(Checksum, u32)>,
    snapshots: VecSet<Checksum>,
}

/// Checks that a lagging replica catches up when a reachable peer can help (I13).
#[derive(Debug)]
pub(in crate::oracle) struct RepairProgress {
    replicas: Vec<RepairState>,
    /// The number of peers that must respond to a wiped replica.
    rebuild_quorum: u8,
}

impl RepairProgress {
    pub(in crate::oracle) fn new(config: &ClusterConfig) -> Self {
        let replica_count = config.replica_count;
        let states = (0..replica_count).map(|_| RepairState::default());
        Self {
            replicas: states.collect(),
            rebuild_quorum: config.quorums.blocking_view_change(replica_count),
        }
    }

    fn state_of(&mut self, replica: ReplicaId) -> Option<&mut RepairState> {
        self.replicas.get_mut(usize::from(replica.0))
    }

    fn wait_of(&mut self, replica: ReplicaId) -> Option<&mut Wait> {
        self.state_of(replica)?.wait.as_mut()
    }

    /// Checks that a replica does not keep requesting op `from` after its body has arrived.
    pub(in crate::oracle) fn on_repair_requested(
        &mut self,
        replica: ReplicaId,
        from: Op,
        report: &mut Report,
    ) {
        let Some(state) = self.state_of(replica) else {
            return;
        };
        report.count_check(Invariant::RepairProgress);
        if state.requested_op != Some(from) {
            state.requested_op = Some(from);
            state.times_received = 0;
            return;
        }
        let received = state.times_received;
        if received > REPEATS_MAX && !std::mem::replace(&mut state.reported_repeat, true) {
            report.violated(
                Invariant::RepairProgress,
                Some(from),
                ReplicaSet::one(replica),
                format!(
                    "R{replica} requests repair from op {from} again, although it received that op {received} \
                     times"
                ),
                |owners| {
                    let entry = owners.describe_op(from);
                    format!(
                        "R{replica} keeps requesting repair from {entry}, although it received that op \
                         {received} times"
                    )
                },
            );
        }
    }

    /// Records the arrival of an entry's body, even a duplicate.
    pub(in crate::oracle) fn on_body_received(&mut self, replica: ReplicaId, op: Op) {
        if let Some(state) = self.state_of(replica)
            && state.requested_op == Some(op)
        {
            state.times_received += 1;
        }
    }

    pub(in crate::oracle) fn on_body_served(&mut self, to: ReplicaId, op: Op) {
        if let Some(wait) = self.wait_of(to)
            && wait.bodies.insert(op)
        {
            wait.since = None;
        }
    }

    pub(in crate::oracle) fn on_chunk_served(
        &mut self,
        to: ReplicaId,
        snapshot: Checksum,
        index: u32,
    ) {
        if let Some(wait) = self.wait_of(to)
            && wait.chunks.insert((snapshot, index))
        {
            wait.snapshots.insert(snapshot);
            wait.since = None;
        }
    }

    pub(in crate::oracle) fn on_packet(&mut self, packet: &Transit) {
        let (Process::Replica(from), Process::Replica(to)) = (packet.from, packet.to) else {
            return;
        };
        for replica in [from, to] {
            if let Some(wait) = self.wait_of(replica) {
                wait.record(packet);
            }
        }
    }

    /// Called when a replica goes down or boots, which also loses the snapshots that it was serving.
    pub(in crate::oracle) fn on_down_or_booting(&mut self, replica: ReplicaId) {
        if let Some(state) = self.state_of(replica) {
            *state = RepairState::default();
        }
        for wait in self.replicas.iter_mut().filter_map(|it| it.wait.as_mut()) {
            wait.snapshots.clear();
        }
    }

    pub(in crate::oracle) fn on_entry_dropped(&mut self, replica: ReplicaId, op: Op) {
        if let Some(state) = self.state_of(replica)
            && state.requested_op == Some(op)
        {
            state.requested_op = None;
        }
    }

    pub(in crate::oracle) fn on_log_installed(&mut self, replica: ReplicaId) {
        if let Some(state) = self.state_of(replica) {
            state.requested_op = None;
            state.reported_repeat = false;
        }
    }

    /// Whether a replica is waiting for entries or a snapshot that a reachable peer has.
    pub(in crate::oracle) fn is_waiting(&self) -> bool {
        self.replicas.iter().any(|state| state.wait.is_some())
    }

    /// Every `CHECK_INTERVAL` ticks, checks the lagging replicas against their repair deadline.
    pub(in crate::oracle) fn check_periodically(
        &mut self,
        members: &[MemberView],
        canonical: &CanonicalLog,
        view: &ClusterView,
        report: &mut Report,
    ) {
        if !view.tick.0.is_multiple_of(CHECK_INTERVAL) {
            return;
        }
        for (member, state) in members.iter().zip(&mut self.replicas) {
            if !needs_repair(member, canonical) {
                state.wait = None;
                continue;
            }
            let previous = state.wait.as_ref().map(|it| it.source.0);
            let source = find_repair_source(member, members, previous, canonical, view);
            let rebuild_delay = match member.status {
                Status::Rebuilding => rebuild_delay(member, members, self.rebuild_quorum, view),
                _ => Some(0),
            };
            match source.zip(rebuild_delay) {
                Some(help) => state.check_progress(member, help, members, view, report),
                None => {
                    state.wait = None;
                    report.suspended(Invariant::RepairProgress, Reason::NoSource);
                }
            }
        }
    }
}

impl Wait {
    fn deadlines(&self) -> Deadlines {
        Deadlines::new(self.timing).with_delay(self.source.1)
    }

    fn record(&mut self, packet: &Transit) {
        let source = Process::Replica(self.source.0);
        // A rebuild also needs the responses of other peers, whose random losses matter as much.
        let is_random = matches!(packet.fate, PacketOutcome::Lost | PacketOutcome::Evicted);
        self.has_timed_out |= packet.failed(u64::from(self.timing.repair_retry_ticks) / 2);
        if packet.from == source || packet.to == source {
            self.losses.record(packet, self.deadlines().late_after());
        } else if is_random || packet.fate == PacketOutcome::Delivered {
            self.losses.record(packet, u64::MAX);
        }
    }
}

impl RepairState {
    fn check_progress(
        &mut self,
        member: &MemberView,
        ((source, delay), rebuild_delay): ((ReplicaId, u32), u32),
        members: &[MemberView],
        view: &ClusterView,
        report: &mut Report,
    ) {
        let replicas = members.len();
        let (hole, log_view, timing) = (first_hole(member), member.log_view, view.weather.pace());
        self.wait
            .take_if(|it| (it.hole, it.log_view, it.timing) != (hole, log_view, timing));
        let wait = self.wait.get_or_insert_with(|| Wait {
            hole,
            log_view,
            timing,
            source: (source, delay),
            rebuild_delay,
            losses: Losses::default(),
            has_timed_out: false,
            since: None,
            bodies: VecSet::new(),
            chunks: VecSet::new(),
            snapshots: VecSet::new(),
        });
        if wait.source.0 != source {
            wait.since = None;
        }
        wait.source = (source, delay.max(wait.source.1));
        wait.rebuild_delay = rebuild_delay.max(wait.rebuild_delay);
        // After timeouts, the replica may be fetching a different snapshot from each peer.
        let peers = if wait.has_timed_out { replicas - 1 } else { 0 };
        if wait.snapshots.len() > TRANSFER_ATTEMPTS_MAX + peers {
            report_transfer_livelock(member.replica, wait.snapshots.len(), report);
            wait.snapshots.clear();
        }
        let Some(since) = wait.since else {
            wait.since = Some(view.tick);
            wait.losses = Losses::default();
            self.reported_timeout = false;
            return;
        };
        report.count_check(Invariant::RepairProgress);
        let (deadlines, wasted) = (wait.deadlines(), wait.losses.wasted_attempts());
        let mut deadline = deadlines.repair(u8::try_from(replicas).unwrap_or(u8::MAX), wasted);
        if member.status == Status::Rebuilding {
            let slowest = wait.rebuild_delay.max(wait.source.1);
            deadline += deadlines.with_delay(slowest).rebuild(wasted);
        }
        let waited = view.tick.0 - since.0;
        if waited > deadline && !std::mem::replace(&mut self.reported_timeout, true) {
            let replica = member.replica;
            let is_older = members[usize::from(source.0)].checkpoint < member.checkpoint;
            let help = if member.needs_state && is_older {
                format!(
                    "it could recompute its own from R{source}'s older snapshot and the ops within reach"
                )
            } else {
                format!("R{source} has it and is reachable")
            };
            report.violated(
                Invariant::RepairProgress,
                Some(hole),
                ReplicaSet::one(replica),
                format!(
                    "R{replica} has been missing {} for {waited} ticks with no repair progress, although {help}",
                    describe_missing(member, hole)
                ),
                |owners| {
                    let what = if member.needs_state {
                        "a snapshot".to_string()
                    } else if !member.fetchable {
                        describe_missing(member, hole)
                    } else {
                        owners.describe_op(hole)
                    };
                    let waited = format_seconds(waited);
                    format!(
                        "R{replica} has been missing {what} for {waited}, although {help}"
                    )
                },
            );
        }
    }
}

fn report_transfer_livelock(replica: ReplicaId, begun: usize, report: &mut Report) {
    report.violated(
            Invariant::RepairProgress,
            None,
            ReplicaSet::one(replica),
            format!(
                "R{replica} started state transfer {begun} times and never finished: newer snapshots kept \
                 replacing the target"
            ),
            |_| {
                format!(
                    "R{replica} started state transfer {begun} times, and each time a newer snapshot \
                     replaced the target before it finished"
                )
            },
        );
}

fn describe_missing(member: &MemberView, hole: Op) -> String {
    if member.needs_state {
        format!("all or part of a snapshot at op {hole} or later")
    } else if member.fetchable {
        format!("the body of op {hole}")
    } else {
        "the log for its rebuild".to_string()
    }
}

fn first_hole(member: &MemberView) -> Op {
    if member.needs_state {
        member.commit_min.next()
    } else {
        member.held.next()
    }
}

/// Whether a replica is missing committed entries or a snapshot, and is in a state to request them.
fn needs_repair(member: &MemberView, canonical: &CanonicalLog) -> bool {
    let is_missing_data =
        member.needs_state || member.fetchable && canonical.checksum(first_hole(member)).is_some();
    let is_lagging = match member.status {
        Status::Normal | Status::ViewChange => is_missing_data && member.log_view == member.view,
        Status::Rebuilding => true,
        Status::Recovering | Status::RecoveringHead => false,
    };
    let waits_for_disk = member.needs_state && member.writes_pending > 0;
    member.up && is_lagging && !waits_for_disk
}

/// The mean delay to a peer that is healthy, connected and in normal status.
fn delay_to(peer: &MemberView, member: &MemberView, view: &ClusterView) -> Option<u32> {
    let is_able = peer.replica != member.replica
        && peer.up
        && peer.status == Status::Normal
        && view.weather.is_hale(peer.replica);
    let ends = (
        Process::Replica(member.replica),
        Process::Replica(peer.replica),
    );
    is_able.then(|| two_way_delay(view.weather, ends))?
}

/// The least mean delay within which a wiped replica reaches the primary of a view that it may join, and `quorum`
/// replicas of that view in all. `None` if it does not reach them.
fn rebuild_delay(
    member: &MemberView,
    members: &[MemberView],
    quorum: u8,
    view: &ClusterView,
) -> Option<u32> {
    let is_primary = |it: &&MemberView| {
        it.view.0 as usize % members.len() == usize::from(it.replica.0) && it.view >= member.view
    };
    let delay_with = |primary: &MemberView| {
        let peers = members.iter().filter(|it| it.view == primary.view);
        let mut delays: Vec<u32> = peers.filter_map(|it| delay_to(it, member, view)).collect();
        delays.sort_unstable();
        let last_needed = *delays.get(usize::from(quorum).saturating_sub(1))?;
        Some(last_needed.max(delay_to(primary, member, view)?))
    };
    members
        .iter()
        .filter(is_primary)
        .filter_map(delay_with)
        .min()
}

/// Whether `member` and the replicas that it reaches hold the ops from `peer`'s state to `member`'s checkpoint.
/// If not, that state cannot replace a corrupt snapshot of the checkpoint.
fn can_restore_checkpoint(
    member: &MemberView,
    peer: &MemberView,
    members: &[MemberView],
    view: &ClusterView,
) -> bool {
    let is_reachable =
        |it: &&MemberView| it.replica == member.replica || delay_to(it, member, view).is_some();
    let holds = |it: &MemberView, op| {
        let stored = view.logs.stored_checksum(it.replica, it.group, op);
        stored.is_some() || view.logs.checksum_at(it.replica, it.group, op).is_some()
    };
    let mut between = (peer.commit_min.0 + 1..=member.checkpoint.0).map(Op);
    between.all(|op| members.iter().filter(is_reachable).any(|it| holds(it, op)))
}

/// Returns a healthy, connected peer with the committed op that `member` lacks, or a snapshot that
/// covers it, and the mean delay to that peer. Prefers the `previous` one.
fn find_repair_source(
    member: &MemberView,
    members: &[MemberView],
    previous: Option<ReplicaId>,
    canonical: &CanonicalLog,
    view: &ClusterView,
) -> Option<(ReplicaId, u32)> {
    if !view.weather.is_hale(member.replica) {
        return None;
    }
    let (hole, logs) = (first_hole(member), view.logs);
    let committed = canonical.checksum(hole);
    let can_serve = |peer: &MemberView| {
        let (replica, group) = (peer.replica, peer.group);
        if member.needs_state {
            peer.checkpoint >= hole
                && peer.commit_min >= peer.checkpoint
                && peer.head >= member.head
                && can_restore_checkpoint(member, peer, members, view)
        } else if member.fetchable {
            committed.is_some()
                && logs.checksum_at(replica, group, hole) == committed
                && logs.durable_checksum(replica, group, hole) == committed
        } else {
            // A wiped replica that knows of nothing to fetch needs a primary's log.
            peer.view.0 as usize % members.len() == usize::from(replica.0)
        }
    };
    let previous = members.iter().filter(|it| Some(it.replica) == previous);
    previous.chain(members).find_map(|peer| {
        let delay = delay_to(peer, member, view)?;
        can_serve(peer).then_some((peer.replica, delay))
    })
}

#[cfg(test)]
mod tests;
