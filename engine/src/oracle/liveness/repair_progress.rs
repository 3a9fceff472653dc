//! I13, repair progress (protocol section 7; the livelock of apache/iggy#4433).
//!
//! First, a replica does not keep requesting a body that it has received. This is checked on every repair
//! request. A few repeats are allowed because responses from several peers cross, and the count resets when
//! the replica drops the entry, installs another log or restarts.
//!
//! Second, while a replica lacks a committed op that a reachable peer has, as an entry or in a checkpoint, it makes
//! progress within one bound: its first gap moves, or it is sent a body or snapshot chunk that it was not sent before.
//! That is read from its log and the network, not from its events or from what it asks for. This applies only once it
//! has its view's log, and not while a restarted replica looks for the primary. The peer must be in normal status, and
//! a primary if the replica does not know what it lacks.
//!
//! Exception: the faults must be frozen, and both replicas healthy and connected. A wiped replica must also reach a
//! primary and enough backups.
//!
//! Third, a state transfer that is superseded by newer checkpoints completes within a few attempts, and one for each
//! further peer that served it, since peers hold different snapshots. Any crash or restart resets the count,
//! because a crashed source loses the snapshots that it had pinned.

use vsr::ReplicaSet;
use vsr::collections::VecSet;
use vsr::ids::{Checksum, Op, ReplicaId, Tick, View};
use vsr::io::Status;

use super::active_faults::{CHECK_INTERVAL, Connectivity};
use super::suspension::Reason;
use crate::oracle::canonical_log::CanonicalLog;
use crate::oracle::configurations::{Configurations, Sizes};
use crate::oracle::invariant::Invariant;
use crate::oracle::view::{ClusterView, Logs, MemberView};
use crate::oracle::violation::{Report, format_seconds};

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
    reported_repeat: bool,
    /// Its first gap at the last check. The sets below hold what it has been sent since that moved.
    hole: Op,
    bodies: VecSet<Op>,
    chunks: VecSet<(Checksum, u32)>,
    /// How many bodies and chunks have ever been new to those sets.
    news: u64,
    wait: Option<Wait>,
}

/// A period in which a replica is missing the same entry of the same log, and one peer can help it.
#[derive(Debug)]
struct Wait {
    log_view: View,
    source: ReplicaId,
    /// When the replica last made progress, and its count of news then.
    since: (Tick, u64),
    snapshots: VecSet<Checksum>,
    /// The peers that have sent it chunks.
    senders: ReplicaSet,
    is_reported: bool,
}

/// Checks that a lagging replica catches up when a reachable peer can help (I13).
#[derive(Debug)]
pub(in crate::oracle) struct RepairProgress {
    replicas: Vec<RepairState>,
    sizes: Sizes,
}

impl RepairProgress {
    pub(in crate::oracle) fn new(sizes: Sizes) -> Self {
        let states = (0..sizes.machines).map(|_| RepairState::default());
        Self {
            replicas: states.collect(),
            sizes,
        }
    }

    fn state_of(&mut self, replica: ReplicaId) -> Option<&mut RepairState> {
        self.replicas.get_mut(usize::from(replica.0))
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
        if let Some(state) = self.state_of(to).filter(|it| it.wait.is_some()) {
            state.news += u64::from(state.bodies.insert(op));
        }
    }

    pub(in crate::oracle) fn on_chunk_served(
        &mut self,
        (from, to): (ReplicaId, ReplicaId),
        snapshot: Checksum,
        index: u32,
    ) {
        if let Some(state) = self.state_of(to)
            && state.chunks.insert((snapshot, index))
        {
            state.news += 1;
            if let Some(wait) = &mut state.wait {
                wait.snapshots.insert(snapshot);
                wait.senders.insert(from);
            }
        }
    }

    /// A counter that rises whenever a lagging replica is sent something new.
    pub(in crate::oracle) fn news_for(&self, replica: ReplicaId) -> u64 {
        self.replicas
            .get(usize::from(replica.0))
            .map_or(0, |it| it.news)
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

    /// Checks the lagging replicas against the bound.
    pub(in crate::oracle) fn check_periodically(
        &mut self,
        members: &[MemberView],
        (canonical, known): (&CanonicalLog, &Configurations),
        (view, connectivity): (&ClusterView, &Connectivity),
        report: &mut Report,
    ) {
        for (member, state) in members.iter().zip(&mut self.replicas) {
            let hole = first_hole(member);
            if std::mem::replace(&mut state.hole, hole) != hole {
                state.bodies.clear();
                state.chunks.clear();
                state.wait = None;
            }
            if !needs_repair(member, canonical) {
                state.wait = None;
                continue;
            }
            let peers = helpful_peers(member, members, connectivity);
            let previous = state.wait.as_ref().map(|it| it.source);
            let source =
                find_repair_source((member, peers), members, previous, canonical, view.logs);
            let may_rebuild = member.status != Status::Rebuilding
                || can_confirm_a_view((member, peers), members, (self.sizes, known));
            match source.filter(|_| may_rebuild) {
                Some(source) => {
                    state.check_progress((member, source), members, connectivity, report)
                }
                None => {
                    state.wait = None;
                    if knows_what_it_lacks(member) || member.status == Status::Rebuilding {
                        report.suspended(Invariant::RepairProgress, Reason::NoSource);
                    }
                }
            }
        }
    }
}

impl RepairState {
    fn check_progress(
        &mut self,
        (member, source): (&MemberView, ReplicaId),
        members: &[MemberView],
        connectivity: &Connectivity,
        report: &mut Report,
    ) {
        let (now, hole, log_view) = (report.tick, self.hole, member.log_view);
        self.wait.take_if(|it| it.log_view != log_view);
        let wait = self.wait.get_or_insert_with(|| Wait {
            log_view,
            source,
            since: (now, self.news),
            snapshots: VecSet::new(),
            senders: ReplicaSet::NONE,
            is_reported: false,
        });
        if (wait.source, wait.since.1) != (source, self.news) {
            (wait.source, wait.since, wait.is_reported) = (source, (now, self.news), false);
        }
        if wait.snapshots.len() >= TRANSFER_ATTEMPTS_MAX + usize::from(wait.senders.len()) {
            report_transfer_livelock(member.replica, wait.snapshots.len(), report);
            wait.snapshots.clear();
        }
        if wait.since.0 == now {
            return;
        }
        if let Some(reason) =
            connectivity.disturbance_after(Tick(now.0.saturating_sub(CHECK_INTERVAL)))
        {
            return report.suspended(Invariant::RepairProgress, reason);
        }
        report.count_check(Invariant::RepairProgress);
        let waited = now.0 - wait.since.0.max(connectivity.frozen_since(now)).0;
        // Before it answers a wiped replica, a primary may have to wait for its backups.
        let waiting = match member.status {
            Status::Rebuilding => connectivity.healthy,
            _ => ReplicaSet::one(member.replica),
        };
        if waited <= connectivity.bound(waiting, 0)
            || std::mem::replace(&mut wait.is_reported, true)
        {
            return;
        }
        let replica = member.replica;
        let is_older = members[usize::from(source.0)].checkpoint < member.checkpoint;
        let help = if member.needs_state && is_older {
            format!(
                "it could recompute its own from R{source}'s older snapshot and the ops within reach"
            )
        } else {
            format!("R{source} has it and is reachable")
        };
        let missing = describe_missing(member, hole);
        let text = format!(
            "R{replica} has been missing {missing} for {waited} ticks with no repair progress, although {help}"
        );
        report.violated(
            Invariant::RepairProgress,
            Some(hole),
            ReplicaSet::one(replica),
            text,
            |owners| {
                let what = if member.needs_state {
                    "a snapshot".to_string()
                } else if !member.fetchable {
                    missing
                } else {
                    owners.describe_op(hole)
                };
                let waited = format_seconds(waited);
                format!("R{replica} has been missing {what} for {waited}, although {help}")
            },
        );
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
    } else if member.status == Status::Rebuilding {
        "the log for its rebuild".to_string()
    } else {
        format!("the log from op {hole} on")
    }
}

fn knows_what_it_lacks(member: &MemberView) -> bool {
    member.needs_state || member.fetchable
}

fn first_hole(member: &MemberView) -> Op {
    if member.needs_state {
        member.commit_min.next()
    } else {
        member.held.next()
    }
}

/// Whether a replica is missing committed ops or a snapshot, and is in a state to request them.
fn needs_repair(member: &MemberView, canonical: &CanonicalLog) -> bool {
    let is_missing_data = member.needs_state || first_hole(member) <= canonical.range().1;
    let is_lagging = match member.status {
        Status::Normal | Status::ViewChange => {
            is_missing_data && member.log_view == member.view && !member.is_spare()
        }
        Status::Rebuilding => true,
        Status::Recovering | Status::RecoveringHead => false,
    };
    member.up && is_lagging
}

/// The healthy members in normal status that a healthy replica is connected to. Unless it was wiped, they must be in its configuration.
fn helpful_peers(
    member: &MemberView,
    members: &[MemberView],
    connectivity: &Connectivity,
) -> ReplicaSet {
    if !connectivity.healthy.contains(member.replica) {
        return ReplicaSet::NONE;
    }
    let is_peer = |it: &MemberView| {
        let is_alongside =
            it.view.base() == member.view.base() || member.status == Status::Rebuilding;
        it.replica != member.replica && is_alongside && !it.is_spare()
    };
    let is_normal = |it: &&MemberView| is_peer(it) && it.up && it.status == Status::Normal;
    let normal: ReplicaSet = members
        .iter()
        .filter(is_normal)
        .map(|it| it.replica)
        .collect();
    let connected = connectivity.connected_to(member.replica);
    normal
        .intersection(connectivity.healthy)
        .intersection(connected)
}

fn is_primary(member: &MemberView, members: &[MemberView]) -> bool {
    member
        .view
        .primary(u8::try_from(members.len()).unwrap_or(u8::MAX))
        == member.replica
}

/// Whether a wiped replica's peers include the primary of a view that it may join, and enough replicas of that view.
fn can_confirm_a_view(
    (member, peers): (&MemberView, ReplicaSet),
    members: &[MemberView],
    (sizes, known): (Sizes, &Configurations),
) -> bool {
    let peers = || members.iter().filter(|it| peers.contains(it.replica));
    let mut primaries = peers().filter(|it| is_primary(it, members) && it.view >= member.view);
    primaries.any(|primary| {
        let view = primary.view;
        let quorum = sizes
            .quorums(view)
            .blocking_view_change(sizes.members(view).len());
        !known.may_have_ended(primary)
            && peers().filter(|it| it.view == view).count() >= usize::from(quorum)
    })
}

/// Returns a peer with the committed op that `member` lacks, or a snapshot that covers it. Prefers the `previous` one.
fn find_repair_source(
    (member, peers): (&MemberView, ReplicaSet),
    members: &[MemberView],
    previous: Option<ReplicaId>,
    canonical: &CanonicalLog,
    logs: &dyn Logs,
) -> Option<ReplicaId> {
    let (hole, group) = (first_hole(member), member.group);
    let has_entry = |peer: &MemberView| {
        let committed = canonical.checksum(hole);
        // A peer rewrites a corrupt slot from memory, unless its log has skipped ahead to await a snapshot.
        let is_stored =
            !peer.needs_state || logs.durable_checksum(peer.replica, group, hole) == committed;
        committed.is_some() && logs.checksum_at(peer.replica, group, hole) == committed && is_stored
    };
    let is_within_reach = |op| {
        let holds = |it| {
            logs.stored_checksum(it, group, op)
                .or(logs.checksum_at(it, group, op))
                .is_some()
        };
        peers.with(member.replica).iter().any(holds)
    };
    let has_snapshot = |peer: &MemberView| {
        // An older snapshot replaces a corrupt one only together with the ops between them.
        let mut between = (peer.commit_min.0 + 1..=member.checkpoint.0).map(Op);
        (hole..=peer.commit_min).contains(&peer.checkpoint) && between.all(is_within_reach)
    };
    let can_serve = |peer: &&MemberView| {
        if knows_what_it_lacks(member) {
            let can_use_entry = member.fetchable && member.held.next() == hole;
            return has_snapshot(peer) || can_use_entry && has_entry(peer);
        }
        // Only a primary is sure to tell it how far the log reaches.
        is_primary(peer, members)
            && (member.status == Status::Rebuilding
                || peer.view >= member.view && peer.commit_min >= hole)
    };
    let previous = members.iter().filter(|it| Some(it.replica) == previous);
    let mut candidates = previous
        .chain(members)
        .filter(|it| peers.contains(it.replica));
    candidates.find(can_serve).map(|it| it.replica)
}

#[cfg(test)]
mod tests;
