//! I16, availability: while a healthy core holds both quorums, view changes are few. If a
//! waiting client also reaches every running replica, some client gets a reply within a deadline
//! (TigerBeetle, *Simulation Testing For Liveness*). Active faults are sampled periodically.
//!
//! Core replicas are running and not paused, have healthy disks, can vote or soon will, and stay connected in
//! both directions. Other replicas may suffer any fault (stories a31 and a33 to a35). `deadlines` derives the
//! limit from the timeouts, the latency and the packets that were lost.
//!
//! Exceptions:
//!
//! - Two replicas are not connected if a timeout is too short for the latency between them.
//! - Views are counted only while no packet of the core is lost or late, and latency and retries are well
//!   within the view-change timeout.
//! - A delayed packet, such as a heartbeat of a primary that has since crashed, extends the deadline by the
//!   time that it spent in flight during the wait.
//! - If lost packets depose a new primary, the client is given the time to find the next one.
//! - A new primary may have to fetch its log, so each body that the core is sent for the first time restarts
//!   the deadline.
//! - A wiped replica is outside the core until it is rebuilt.
//! - A core whose disks cannot decide on a log is expected to stall. I17's proof is tried during the wait,
//!   and the deadline and the view count run from the end of the stall.
//! - No op can commit while a replication quorum waits for state transfer. The deadline and the view count
//!   restart whenever such a replica is sent a chunk number for the first time, so a transfer that starts over
//!   gains no time.
//! - Replicas that lost ops acked from memory need to hear from all replicas, so they form no core alone.
//! - A short pipeline can starve one client, so a reply to any client counts.

use std::collections::VecDeque;

use super::active_faults::{
    ActiveFaults, CHECK_INTERVAL, Connectivity, LazyConnectivity, Timing, two_way_delay,
};
use super::deadlines::{Deadlines, Losses, ShortTimeout, Transit};
use super::suspension::Reason;
use crate::collections::VecSet;
use crate::ids::{CLIENTS_MAX, ClientId, Op, Process, ReplicaId, Tick, View};
use crate::oracle::invariant::Invariant;
use crate::oracle::view::{ClusterConfig, ClusterView, MemberView};
use crate::oracle::violation::{Report, format_seconds};
use crate::trace::PacketOutcome;
use crate::vsr::ReplicaSet;
use crate::vsr::io::Status;

/// View change timeouts between costly attempts to prove a stall. Shorter than any deadline.
const PROOF_INTERVAL: u64 = 4;

/// How long one client has been waiting for a reply.
#[derive(Clone, Copy, Debug, Default)]
struct ClientWait {
    /// When the pending request was first sent.
    requested_at: Option<Tick>,
    /// Since when the client has been connected to every running replica.
    connected_since: Option<Tick>,
}

/// A period in which a healthy quorum owes a reply, and what the network did to it.
#[derive(Debug, Default)]
struct Outage {
    since: Tick,
    /// The longest mean delay and view change backoff so far. Neither shrinks when it ends, because
    /// that time is already spent.
    delay: u32,
    backoff: u32,
    losses: Losses,
    /// The longest time that a packet for the core has spent in flight in this period.
    in_flight: u64,
    /// The number of views that started after a packet was lost or late.
    new_primaries: u64,
}

/// Many view changes in a short time.
#[derive(Clone, Copy, Debug)]
struct ViewBurst {
    views: usize,
    ticks: u64,
    newest: View,
}

/// Checks that a healthy quorum replies to clients in time, without excessive view changes (I16).
#[derive(Debug)]
pub(in crate::oracle) struct Availability {
    replica_count: u8,
    /// The smallest core that must make progress.
    core_min: u8,
    view_change: u8,
    replication: u8,
    /// While commits depend on state transfer, the chunk numbers that each replica has been sent.
    chunks: Option<VecSet<(ReplicaId, u32)>>,
    clients: [ClientWait; CLIENTS_MAX as usize],
    last_reply: Tick,
    /// When a proof of an expected stall was last attempted, and whether it succeeded.
    last_proof: (Tick, bool),
    /// When the last expected stall was found to be over.
    stall_end: Tick,
    outage: Option<Outage>,
    /// The bodies that the core has been sent since the last reply.
    bodies: VecSet<(ReplicaId, Op)>,
    /// The delay beyond which a packet counts as lost.
    late_after: u64,
    /// When a packet within the core was last lost or late.
    last_loss: Option<Tick>,
    view_window: Option<u64>,
    /// The timeout that is too short for the latency, while no quorum is connected within it.
    pub(in crate::oracle) short_timeout: Option<ShortTimeout>,
    /// The healthy, mutually connected replicas, or none if they are too few for a quorum.
    core: ReplicaSet,
    core_since: Tick,
    timing: Option<Timing>,
    newest: View,
    /// When each recent view was first entered, oldest first.
    entered: VecDeque<Tick>,
    /// A burst of view changes to report at the next check, unless faults explain it.
    burst: Option<ViewBurst>,
    reported_timeout: bool,
    reported_burst: bool,
    /// The newest view when a proof of a stall was last tried for the views in a row.
    proven_for: View,
}

impl Availability {
    pub(in crate::oracle) fn new(config: &ClusterConfig) -> Self {
        Self {
            replica_count: config.replica_count,
            core_min: config.quorums.for_core(config.replica_count),
            view_change: config.quorums.view_change,
            replication: config.quorums.replication,
            chunks: None,
            clients: [ClientWait::default(); CLIENTS_MAX as usize],
            last_reply: Tick(0),
            last_proof: (Tick(0), false),
            stall_end: Tick(0),
            outage: None,
            bodies: VecSet::new(),
            late_after: u64::MAX,
            last_loss: None,
            view_window: None,
            short_timeout: None,
            core: ReplicaSet::NONE,
            core_since: Tick(0),
            timing: None,
            newest: View(0),
            entered: VecDeque::new(),
            burst: None,
            reported_timeout: false,
            reported_burst: false,
            proven_for: View(0),
        }
    }

    /// Called when a client sends or retries a request.
    pub(in crate::oracle) fn on_request(&mut self, client: ClientId, tick: Tick) {
        if let Some(waiting) = self.clients.get_mut(usize::from(client.0)) {
            waiting.requested_at.get_or_insert(tick);
        }
    }

    pub(in crate::oracle) fn on_reply(&mut self, client: ClientId, tick: Tick) {
        if let Some(waiting) = self.clients.get_mut(usize::from(client.0)) {
            waiting.requested_at = None;
        }
        self.last_reply = tick;
        self.reported_timeout = false;
        self.outage = None;
        self.bodies.clear();
    }

    pub(in crate::oracle) fn on_packet(&mut self, packet: &Transit, now: Tick) {
        let in_core = |end| matches!(end, Process::Replica(it) if self.core.contains(it));
        let is_internal = in_core(packet.from) && in_core(packet.to);
        if is_internal && packet.failed(self.late_after) {
            self.last_loss = Some(now);
        }
        let Some(outage) = &mut self.outage else {
            return;
        };
        if packet.fate == PacketOutcome::Delivered && in_core(packet.to) {
            outage.in_flight = outage
                .in_flight
                .max(packet.ticks.min(now.0 - outage.since.0));
        }
        let has_client = [packet.from, packet.to]
            .iter()
            .any(|it| matches!(it, Process::Client(_)));
        // Other clients may be cut off, and the deadline already allows for replicas that are down.
        let is_lasting = matches!(
            packet.fate,
            PacketOutcome::Cut
                | PacketOutcome::Partitioned
                | PacketOutcome::Filtered
                | PacketOutcome::TargetDown
        );
        if is_internal {
            outage.losses.record(packet, self.late_after);
        } else if has_client && !is_lasting {
            let late_after = self.late_after.max(4 * u64::from(outage.delay));
            outage.losses.record(packet, late_after);
        }
    }

    /// Takes a replica out of the core, because it may be back before the next periodic check.
    pub(in crate::oracle) fn on_down_or_booting(&mut self, replica: ReplicaId) {
        self.core = self.core.without(ReplicaSet::one(replica));
    }

    pub(in crate::oracle) fn on_primary_active(&mut self) {
        if let Some(outage) = &mut self.outage {
            outage.new_primaries += u64::from(self.last_loss >= Some(outage.since));
        }
    }

    /// Records that an entry's body was sent to a replica. Restarts the deadline if it is news.
    pub(in crate::oracle) fn on_body_served(&mut self, replica: ReplicaId, op: Op, tick: Tick) {
        if self.outage.is_some() && self.core.contains(replica) && self.bodies.insert((replica, op))
        {
            self.stall_end = tick;
        }
    }

    /// Records that a snapshot chunk was sent to a replica. Extends the deadline if commits need it.
    pub(in crate::oracle) fn on_chunk_served(
        &mut self,
        replica: ReplicaId,
        index: u32,
        tick: Tick,
    ) {
        let Some(chunks) = self.chunks.as_mut().filter(|_| self.core.contains(replica)) else {
            return;
        };
        if chunks.insert((replica, index)) {
            self.stall_end = tick;
            self.entered.clear();
        }
    }

    /// Records that a replica entered `view`, and detects bursts of view changes.
    pub(in crate::oracle) fn on_view_entered(&mut self, view: View, tick: Tick) {
        if view <= self.newest {
            return;
        }
        self.newest = view;
        let views_max = usize::from(self.replica_count) + 3;
        self.entered.push_back(tick);
        if self.entered.len() <= views_max {
            return;
        }
        let Some(first) = self.entered.pop_front() else {
            return;
        };
        let Some(window) = self.view_window else {
            return;
        };
        let was_healthy =
            !self.core.is_empty() && self.core_since <= first && self.last_loss < Some(first);
        let ticks = tick.0 - first.0;
        if was_healthy && ticks < window && !self.reported_burst {
            self.burst = Some(ViewBurst {
                views: views_max + 1,
                ticks,
                newest: view,
            });
        }
    }

    /// Reports a burst of view changes, unless the healthy replicas provably cannot choose a log.
    fn check_view_burst(&mut self, view: &ClusterView, report: &mut Report) {
        // The stall may be over by the time that its views add up to a burst.
        let third_last = self.entered.iter().nth_back(2);
        if third_last.is_some_and(|&it| !self.core.is_empty() && self.core_since <= it)
            && std::mem::replace(&mut self.proven_for, self.newest) < self.newest
            && self.is_expected_stall(view, report)
        {
            self.entered.clear();
        }
        let Some(burst) = self.burst.take().filter(|_| !self.core.is_empty()) else {
            return;
        };
        if self.is_expected_stall(view, report) {
            return;
        }
        self.reported_burst = true;
        let ViewBurst {
            views,
            ticks,
            newest,
        } = burst;
        let text = format!(
            "{views} views started within {ticks} ticks, up to view {newest}, despite a healthy quorum ({})",
            self.core
        );
        let core = self.core;
        report.violated(Invariant::Availability, None, self.core, text, |_| {
            let time = format_seconds(ticks);
            format!(
                "the primary changed {views} times in {time}, despite a healthy quorum ({core})"
            )
        });
    }

    fn is_expected_stall(&self, view: &ClusterView, report: &Report) -> bool {
        let core: Vec<ReplicaId> = self.core.iter().collect();
        view.weather.proven_stall(report.group, &core).is_some()
    }

    /// Whether a client is waiting for a reply, or a burst of view changes is still to be checked.
    pub(in crate::oracle) fn is_waiting(&self) -> bool {
        self.burst.is_some()
            || self
                .clients
                .iter()
                .any(|client| client.requested_at.is_some())
    }

    /// Every `CHECK_INTERVAL` ticks, updates the healthy quorum and checks the reply deadline.
    pub(in crate::oracle) fn check_periodically(
        &mut self,
        members: &[MemberView],
        (view, lazy): (&ClusterView, &LazyConnectivity),
        report: &mut Report,
    ) {
        if !view.tick.0.is_multiple_of(CHECK_INTERVAL) {
            return;
        }
        let connectivity = lazy.get();
        let timing = connectivity.timing;
        let same_timing = self.timing.replace(timing) == Some(timing);
        let deadlines = connectivity.deadlines();
        (self.late_after, self.view_window) = (deadlines.late_after(), deadlines.view_window());
        let core = self.find_healthy_quorum(members, connectivity);
        let before = std::mem::replace(&mut self.core, core);
        self.short_timeout = connectivity.short_timeout.filter(|_| core.is_empty());
        // A part of the previous quorum has been healthy for just as long.
        if !core.without(before).is_empty() || core.is_empty() || !same_timing {
            self.core_since = view.tick;
            self.reported_burst = false;
            self.burst = None;
        }
        let can_ack = |member: &&MemberView| core.contains(member.replica) && !member.needs_state;
        let awaits_transfer = !core.is_empty()
            && members.iter().filter(can_ack).count() < usize::from(self.replication);
        self.chunks = awaits_transfer.then(|| self.chunks.take().unwrap_or_default());
        self.check_view_burst(view, report);
        let wait = self.longest_wait(members, view);
        let reason = match wait {
            Some(wait) if !core.is_empty() => {
                return self.check_deadline(wait, members, (view, connectivity), report);
            }
            _ if !core.is_empty() => Reason::ClientCutOff,
            _ => self
                .short_timeout
                .map_or(Reason::NoQuorum, Reason::Timeouts),
        };
        self.outage = None;
        if self.is_waiting() {
            report.suspended(Invariant::Availability, reason);
        }
    }

    fn check_deadline(
        &mut self,
        (client, since, client_delay): (ClientId, Tick, u32),
        members: &[MemberView],
        (view, connectivity): (&ClusterView, &Connectivity),
        report: &mut Report,
    ) {
        let timing = connectivity.timing;
        let since = since.max(self.core_since).max(self.last_reply);
        let (tried, was_stalled) = self.last_proof;
        if view.tick.0 - since.max(tried).0
            > PROOF_INTERVAL * u64::from(timing.view_change_wait_ticks)
        {
            let is_stalled = self.is_expected_stall(view, report);
            self.last_proof = (view.tick, is_stalled);
            if is_stalled || was_stalled && tried >= since {
                self.stall_end = view.tick;
            }
        }
        if self.last_proof.1 && self.last_proof.0 >= since {
            report.suspended(Invariant::Availability, Reason::ExpectedStall);
        } else {
            report.count_check(Invariant::Availability);
        }
        let since = since.max(self.stall_end);
        self.outage.take_if(|it| it.since != since);
        let outage = self.outage.get_or_insert_with(|| Outage {
            since,
            ..Outage::default()
        });
        let core = members.iter().filter(|it| self.core.contains(it.replica));
        outage.backoff = core.fold(outage.backoff, |most, it| most.max(it.view_change_wait));
        outage.delay = outage.delay.max(connectivity.delay).max(client_delay);
        let deadlines = Deadlines::new(timing).with_delay(outage.delay);
        let sizes = (self.replica_count, self.replica_count - self.core.len());
        let allowed = deadlines.reply(sizes, outage.backoff, outage.losses.wasted_attempts())
            + outage.in_flight
            + outage.new_primaries * deadlines.client_round(self.replica_count);
        if view.tick.0 - since.0 > allowed && !self.reported_timeout {
            self.reported_timeout = true;
            self.report_timeout(client, since, view, report);
        }
    }

    fn report_timeout(
        &self,
        client: ClientId,
        since: Tick,
        view: &ClusterView,
        report: &mut Report,
    ) {
        if self.is_expected_stall(view, report) {
            return;
        }
        report.violated(
            Invariant::Availability,
            None,
            self.core,
            format!(
                "C{client} is waiting and no client got a reply for {} ticks, despite a healthy quorum ({})",
                view.tick.0 - since.0,
                self.core
            ),
            |_| {
                let (waited, core) = (format_seconds(view.tick.0 - since.0), self.core);
                format!(
                    "C{client} is waiting and no client got a reply for {waited}, despite a healthy \
                     quorum ({core})"
                )
            },
        );
    }

    /// Returns the longest-waiting client that can reach every running replica, since when it
    /// has waited, and the mean delay to the farthest replica.
    fn longest_wait(
        &mut self,
        members: &[MemberView],
        view: &ClusterView,
    ) -> Option<(ClientId, Tick, u32)> {
        let mut longest: Option<(ClientId, Tick, u32)> = None;
        for (index, waiting) in (0_u8..).zip(&mut self.clients) {
            let client = ClientId(index);
            let Some(requested_at) = waiting.requested_at else {
                waiting.connected_since = None;
                continue;
            };
            let Some(delay) = delay_to_all_replicas(client, members, view.weather) else {
                waiting.connected_since = None;
                continue;
            };
            let connected_since = *waiting.connected_since.get_or_insert(view.tick);
            let since = requested_at.max(connected_since);
            if longest.is_none_or(|(_, other, _)| since < other) {
                longest = Some((client, since, delay));
            }
        }
        longest
    }

    /// Returns a quorum of healthy, mutually connected replicas: the previous one if it still
    /// qualifies, or else its largest part that does, or else the largest, preferring lower ids.
    fn find_healthy_quorum(
        &self,
        members: &[MemberView],
        connectivity: &Connectivity,
    ) -> ReplicaSet {
        let voters = members.iter().filter(|member| can_vote(member));
        let voters: ReplicaSet = voters.map(|member| member.replica).collect();
        let healthy = voters.intersection(connectivity.healthy);
        if healthy.len() < self.core_min {
            return ReplicaSet::NONE;
        }
        let trusted = members.iter().filter(|member| member.trusted);
        let trusted: ReplicaSet = trusted.map(|member| member.replica).collect();
        let can_choose = |core: ReplicaSet| {
            let untrusted = core.without(trusted);
            untrusted.is_empty()
                || core.len() == self.replica_count
                || core.without(untrusted).len() >= self.view_change
        };
        let holds = |core: ReplicaSet| {
            core.len() >= self.core_min
                && can_choose(core)
                && core.without(healthy).is_empty()
                && core
                    .iter()
                    .all(|one| core.without(connectivity.connected_to(one)).is_empty())
        };
        if holds(self.core) {
            return self.core;
        }
        let largest_in = |replicas| {
            subsets(replicas)
                .filter(|core| holds(*core))
                .reduce(|best, core| if core.len() > best.len() { core } else { best })
        };
        largest_in(healthy.intersection(self.core))
            .or_else(|| largest_in(healthy))
            .unwrap_or(ReplicaSet::NONE)
    }
}

/// The mean delay between a client and the farthest running replica, if it reaches them all.
fn delay_to_all_replicas(
    client: ClientId,
    members: &[MemberView],
    faults: &dyn ActiveFaults,
) -> Option<u32> {
    let mut running = members.iter().filter(|member| member.up);
    running.try_fold(0, |longest: u32, member| {
        let ends = (Process::Client(client), Process::Replica(member.replica));
        Some(longest.max(two_way_delay(faults, ends)?))
    })
}

/// Whether a replica can vote in a view change, now or after its recovery probes time out.
fn can_vote(member: &MemberView) -> bool {
    match member.status {
        Status::Normal | Status::ViewChange | Status::Recovering | Status::RecoveringHead => {
            member.up && !member.paused
        }
        Status::Rebuilding => false,
    }
}

/// Returns every subset of `all`. There are at most 512.
fn subsets(all: ReplicaSet) -> impl Iterator<Item = ReplicaSet> {
    let members: Vec<ReplicaId> = all.iter().collect();
    (0..1_u32 << members.len()).map(move |chosen| {
        let indexed = members.iter().enumerate();
        indexed
            .filter(|(index, _)| chosen & 1 << index != 0)
            .map(|(_, &replica)| replica)
            .collect()
    })
}

#[cfg(test)]
mod tests;
