//! I16, availability: while the faults are frozen and a healthy core holds both quorums, every client that reaches both
//! quorums of it gets its reply. It may wait for longer than one bound only while the core makes progress towards
//! serving it:
//!
//! - A replica of the core enters or starts a view. Only a limited number of views may pass without a log advancing.
//! - A log of the core advances, or a lagging replica is sent new data, until the ops that were ahead of the request
//!   have been executed. Serving other clients after that is no progress, unless the client cannot reach the primary.
//!
//! Core replicas are members of the current configuration, or can fetch its snapshot. They are running and not paused, have healthy disks, can vote or soon will, and stay connected in
//! both directions. Other replicas may suffer any fault (stories a31 and a33 to a35).
//!
//! Exceptions:
//!
//! - Two replicas are not connected if a timeout is too short for the latency between them.
//! - An idle core has no log to advance. Its successful view changes do not count if network delay made a quorum time out.
//! - A client that cannot reach a running primary must first retry at the backups, for longer while they back off.
//! - A wiped replica is outside the core until it is rebuilt.
//! - Replicas that lost ops acked from memory need to hear from all replicas, so they form no core alone.
//! - A core whose disks cannot decide on a log is expected to stall. I17's proof is tried before reporting.

use super::active_faults::{ActiveFaults, CHECK_INTERVAL, Connectivity, two_way_delay};
use super::deadlines::ShortTimeout;
use super::repair_progress::RepairProgress;
use super::suspension::Reason;
use crate::ids::{CLIENTS_MAX, ClientId, Op, Process, REPLICAS_MAX, ReplicaId, Tick, View};
use crate::oracle::configurations::{Configuration, Sizes};
use crate::oracle::invariant::Invariant;
use crate::oracle::view::{ClusterConfig, ClusterView, MemberView};
use crate::oracle::violation::{Report, format_seconds};
use crate::vsr::ReplicaSet;
use crate::vsr::io::Status;

/// The backups' backoff must have ended once no client has been kept waiting for this many retry periods.
const CALM_PERIODS: u64 = 20;

/// A client's wait for one reply.
#[derive(Clone, Copy, Debug, Default)]
struct ClientWait {
    requested_at: Tick,
    /// Since when it has reached both quorums of a core.
    owed_since: Option<Tick>,
    /// The last op executed when its request must have reached the primary.
    executed: Op,
    /// When the logs last advanced towards its request.
    logs_moved: Tick,
    /// Whether it has been cut off from a primary that only its retries can depose.
    needs_votes: bool,
    /// Why it has outlasted the bound without being judged.
    unjudged: Option<Reason>,
    /// When an op was last executed while it could not reach the primary.
    passed_over_at: Tick,
    is_reported: bool,
}

/// When the core last advanced, as seen by the periodic checks.
#[derive(Debug, Default)]
struct Progress {
    /// Sums that change with any of the core's views and statuses, and with any of its logs.
    sums: (u64, u64),
    views_moved: Tick,
    logs_moved: Tick,
    newest: View,
    /// The views entered in the current window since a log advanced.
    failed_views: u32,
    /// By backup, the longest delay of a heartbeat since the core last became idle after a view change.
    heartbeat_delays: [u64; REPLICAS_MAX as usize],
    /// The backups that have voted since then, after the network delivered them no heartbeat for a whole timeout.
    timed_out: ReplicaSet,
    /// Whether the core has provably been unable to continue since then.
    is_stalled: bool,
}

/// Checks that a healthy quorum replies to every client in time (I16).
#[derive(Debug)]
pub(in crate::oracle) struct Availability {
    sizes: Sizes,
    /// View 0 of the configuration that `core` belongs to.
    configuration: View,
    /// The most ops that can be ahead of a request at the primary: a pipeline, and one for each client.
    ahead_max: u64,
    clients: [Option<ClientWait>; CLIENTS_MAX as usize],
    /// The timeout that is too short for the latency, while no quorum is connected within it.
    pub(in crate::oracle) short_timeout: Option<ShortTimeout>,
    /// The healthy, mutually connected replicas, or none if they are too few for a quorum.
    core: ReplicaSet,
    /// Since when that core has existed with the faults frozen, and without a proven stall.
    judged_since: Tick,
    progress: Progress,
    /// The first view in which a backup voted for an unserved client, until the clients have long been served.
    backoff_from: Option<View>,
    backoff_until: Tick,
}

impl Availability {
    pub(in crate::oracle) fn new(config: &ClusterConfig, sizes: Sizes) -> Self {
        Self {
            sizes,
            configuration: View(0),
            ahead_max: u64::from(config.bounds.pipeline) + u64::from(CLIENTS_MAX),
            clients: [None; _],
            short_timeout: None,
            core: ReplicaSet::NONE,
            judged_since: Tick(0),
            progress: Progress::default(),
            backoff_from: None,
            backoff_until: Tick(0),
        }
    }

    /// Called when a client sends or retries a request.
    pub(in crate::oracle) fn on_request(&mut self, client: ClientId, requested_at: Tick) {
        if let Some(wait) = self.clients.get_mut(usize::from(client.0)) {
            wait.get_or_insert(ClientWait {
                requested_at,
                ..ClientWait::default()
            });
        }
    }

    pub(in crate::oracle) fn on_reply(&mut self, client: ClientId) {
        if let Some(wait) = self.clients.get_mut(usize::from(client.0)) {
            *wait = None;
        }
    }

    pub(in crate::oracle) fn on_heartbeat_delivered(&mut self, to: ReplicaId, delay: u64) {
        let longest = &mut self.progress.heartbeat_delays[usize::from(to.0)];
        *longest = delay.max(*longest);
    }

    pub(in crate::oracle) fn on_heartbeat_timeout(&mut self, backup: ReplicaId) {
        self.progress.timed_out.insert(backup);
    }

    pub(in crate::oracle) fn on_vote_for_client(&mut self, view: View) {
        self.backoff_from = Some(self.backoff_from.unwrap_or(view).min(view));
    }

    pub(in crate::oracle) fn is_waiting(&self) -> bool {
        self.clients.iter().any(Option::is_some)
    }

    pub(in crate::oracle) fn has_core(&self) -> bool {
        !self.core.is_empty()
    }

    /// Whether a waiting client reaches every running replica, with no delay added.
    pub(in crate::oracle) fn has_connected_client(
        &self,
        members: &[MemberView],
        faults: &dyn ActiveFaults,
    ) -> bool {
        let usual = faults.pace().delay_mean_ticks;
        let mut clients = (0..).map(ClientId).zip(&self.clients);
        clients.any(|(id, wait)| {
            wait.is_some() && {
                let (reached, delay) = reach_of(id, members, faults);
                delay <= usual
                    && members
                        .iter()
                        .all(|it| !it.up || reached.contains(it.replica))
            }
        })
    }

    /// Updates the healthy quorum and its progress, and judges each waiting client.
    pub(in crate::oracle) fn check_periodically(
        &mut self,
        (members, current): (&[MemberView], Configuration),
        (view, connectivity): (&ClusterView, &Connectivity),
        (executed, repair): (Op, &RepairProgress),
        report: &mut Report,
    ) {
        let now = view.tick;
        if std::mem::replace(&mut self.configuration, current.view) != current.view {
            self.core = ReplicaSet::NONE;
        }
        let core = self.find_healthy_quorum(members, current, connectivity);
        let before = std::mem::replace(&mut self.core, core);
        self.short_timeout = connectivity.short_timeout.filter(|_| core.is_empty());
        // A part of the previous quorum has been healthy for just as long.
        if !core.without(before).is_empty() || connectivity.frozen_since(now) > self.judged_since {
            self.restart(now, false);
        }
        self.track_progress(members, repair, now);
        self.track_backoff(members, connectivity, now);
        self.forget_forced_views(members, connectivity);
        self.check_views(members, (view, connectivity), report);
        if !self.is_waiting() {
            return;
        }
        let mut is_owed = false;
        let core_min = self
            .sizes
            .quorums(current.view)
            .for_core(self.sizes.members(current.view).len());
        for client in (0..CLIENTS_MAX).map(ClientId) {
            let Some(wait) = &mut self.clients[usize::from(client.0)] else {
                continue;
            };
            let (reached, delay) = reach_of(client, members, view.weather);
            if reached.intersection(core).len() < core_min {
                wait.owed_since = None;
                continue;
            }
            is_owed = true;
            // A primary that serves others stays, although this client cannot reach it.
            let primary = self.progress.newest.primary(self.sizes.machines);
            let is_cut_off = !reached.contains(primary);
            if is_cut_off {
                if executed > wait.executed {
                    wait.passed_over_at = now;
                }
                wait.executed = executed;
            }
            let member = &members[usize::from(primary.0)];
            let sends_heartbeats =
                can_vote(member) && member.status == Status::Normal && !member.abdicated;
            wait.needs_votes = is_cut_off && (sends_heartbeats || wait.needs_votes);
            self.judge(
                (client, delay),
                executed,
                members,
                (view, connectivity),
                report,
            );
        }
        let suspension = if core.is_empty() {
            Some(
                self.short_timeout
                    .map_or(Reason::NoQuorum, Reason::Timeouts),
            )
        } else if !is_owed {
            Some(Reason::ClientCutOff)
        } else if self.progress.is_stalled {
            Some(Reason::ExpectedStall)
        } else {
            connectivity.disturbance_after(Tick(now.0.saturating_sub(CHECK_INTERVAL)))
        };
        match suspension {
            Some(reason) => report.suspended(Invariant::Availability, reason),
            None => report.count_check(Invariant::Availability),
        }
    }

    fn restart(&mut self, now: Tick, is_stalled: bool) {
        self.judged_since = now;
        (self.progress.failed_views, self.progress.is_stalled) = (0, is_stalled);
    }

    fn track_progress(&mut self, members: &[MemberView], repair: &RepairProgress, now: Tick) {
        let (mut views, mut logs, mut newest) = (0, 0, View(0));
        for member in members.iter().filter(|it| self.core.contains(it.replica)) {
            views += 2 * u64::from(member.view.0) + u64::from(member.status == Status::Normal);
            logs += member.held.0 + member.commit_min.0 + repair.news_for(member.replica);
            newest = newest.max(member.view);
        }
        let progress = &mut self.progress;
        let before = std::mem::replace(&mut progress.sums, (views, logs));
        progress.failed_views +=
            u32::from(std::mem::replace(&mut progress.newest, newest) < newest);
        if views != before.0 {
            progress.views_moved = now;
        }
        if logs != before.1 {
            (
                progress.logs_moved,
                progress.failed_views,
                progress.is_stalled,
            ) = (now, 0, false);
        }
    }

    fn track_backoff(&mut self, members: &[MemberView], connectivity: &Connectivity, now: Tick) {
        let period = connectivity.deadlines().retry_period();
        let is_long = |wait: &ClientWait| now.0 + CHECK_INTERVAL >= wait.requested_at.0 + period;
        // A paused replica's timers do not run.
        if self.clients.iter().flatten().any(is_long) || members.iter().any(|it| it.paused) {
            self.backoff_until = self.backoff_until.max(Tick(now.0 + CALM_PERIODS * period));
        } else if now > self.backoff_until {
            self.backoff_from = None;
        }
    }

    /// Restarts the count of views if the core is serving with nothing to do, and late heartbeats made a quorum time out.
    ///
    /// Each voter must have received none for `heartbeat-wait`, and one that took longer than `heartbeat-wait` minus `heartbeat`.
    fn forget_forced_views(&mut self, members: &[MemberView], connectivity: &Connectivity) {
        let (core, newest) = (self.core, self.progress.newest);
        let in_core = || members.iter().filter(|it| core.contains(it.replica));
        let head = in_core().fold(Op(0), |head, it| head.max(it.head).max(it.commit_max));
        let is_done =
            |it: &MemberView| (it.status, it.view, it.commit_min) == (Status::Normal, newest, head);
        if self.progress.failed_views == 0 || self.is_waiting() || !in_core().all(is_done) {
            return;
        }
        let slack = u64::from(connectivity.deadlines().silence());
        let delays = std::mem::take(&mut self.progress.heartbeat_delays);
        let timed_out = std::mem::take(&mut self.progress.timed_out).iter();
        // Without a late heartbeat, the primary caused the silence.
        let forced = timed_out.filter(|it| delays[usize::from(it.0)] > slack);
        if forced.count() >= usize::from(self.sizes.quorums(self.configuration).view_change) {
            self.progress.failed_views = 0;
        }
    }

    /// View changes count as progress, so they must not go on for ever, even if no client waits.
    fn check_views(
        &mut self,
        members: &[MemberView],
        (view, connectivity): (&ClusterView, &Connectivity),
        report: &mut Report,
    ) {
        let (core, views) = (self.core, self.progress.failed_views);
        let ticks = view.tick.0 - self.progress.logs_moved.max(self.judged_since).0;
        if views == 0
            || views
                <= connectivity
                    .deadlines()
                    .views_max(self.sizes.members(self.configuration).len())
            || ticks <= connectivity.bound(backoff_of(core, members), 0)
        {
            return;
        }
        let is_stalled = is_expected_stall(core, view, report);
        self.restart(view.tick, is_stalled);
        if !is_stalled {
            report_stall(core, ticks, report, |time| {
                format!(
                    "no log advanced during {views} view changes in {time}, despite a healthy quorum ({core})"
                )
            });
        }
    }

    fn judge(
        &mut self,
        (client, delay): (ClientId, u32),
        executed: Op,
        members: &[MemberView],
        (view, connectivity): (&ClusterView, &Connectivity),
        report: &mut Report,
    ) {
        let (now, core, progress) = (view.tick, self.core, &self.progress);
        let Some(wait) = &mut self.clients[usize::from(client.0)] else {
            return;
        };
        let owed_since = *wait.owed_since.get_or_insert(now);
        let began = owed_since.max(self.judged_since);
        let in_view = began.max(progress.views_moved);
        let deadlines = connectivity
            .deadlines()
            .with_delay(connectivity.delay.max(delay));
        if now.0 <= in_view.0 + deadlines.client_round(self.sizes.machines) {
            wait.executed = executed;
        }
        if executed.0 <= wait.executed.0 + self.ahead_max {
            wait.logs_moved = progress.logs_moved;
        }
        // Most waits are far too short to need the bound.
        if now.0 - owed_since.0 < CHECK_INTERVAL {
            return;
        }
        let mut bound = connectivity.bound(backoff_of(core, members), delay);
        if wait.needs_votes {
            let first = self.backoff_from.unwrap_or(progress.newest);
            let views = progress.newest.0.saturating_sub(first.0);
            bound += deadlines.unserved(self.sizes.machines, views);
        }
        if now.0 - owed_since.0 > bound {
            wait.unjudged = (wait.passed_over_at == now)
                .then_some(Reason::PrimaryUnreachable)
                .or(wait.unjudged)
                .or(connectivity.disturbance_after(Tick(now.0 - bound)));
        }
        if let Some(reason) = wait.unjudged.filter(|_| !wait.is_reported) {
            report.unjudged_wait(client, now.0 - wait.requested_at.0, reason);
        }

        if now.0 - wait.logs_moved.max(in_view).0 <= bound || wait.is_reported {
            return;
        }
        if is_expected_stall(core, view, report) {
            return self.restart(now, true);
        }
        wait.is_reported = true;
        let meanwhile = if executed > wait.executed {
            ", while other clients were served"
        } else {
            ""
        };
        report_stall(core, now.0 - began.0, report, |waited| {
            format!(
                "C{client} got no reply for {waited}, despite a healthy quorum ({core}){meanwhile}"
            )
        });
    }

    /// Returns a quorum of healthy, mutually connected replicas: the previous one if it still
    /// qualifies, or else its largest part that does, or else the largest, preferring lower ids.
    fn find_healthy_quorum(
        &self,
        members: &[MemberView],
        current: Configuration,
        connectivity: &Connectivity,
    ) -> ReplicaSet {
        let (all, quorums) = (
            self.sizes.members(current.view),
            self.sizes.quorums(current.view),
        );
        let core_min = quorums.for_core(all.len());
        let voters = members
            .iter()
            .filter(|it| can_vote(it) && can_enter(it, members, current, connectivity));
        let voters: ReplicaSet = voters.map(|member| member.replica).collect();
        let healthy = voters.intersection(all).intersection(connectivity.healthy);
        if healthy.len() < core_min {
            return ReplicaSet::NONE;
        }
        let trusted = members.iter().filter(|member| member.trusted);
        let trusted: ReplicaSet = trusted.map(|member| member.replica).collect();
        let can_choose = |core: ReplicaSet| {
            let untrusted = core.without(trusted);
            untrusted.is_empty()
                || core == all
                || core.without(untrusted).len() >= quorums.view_change
        };
        let holds = |core: ReplicaSet| {
            core.len() >= core_min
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

/// Reports a stall of `ticks`: in ticks in the description, and in seconds in the summary.
fn report_stall(
    core: ReplicaSet,
    ticks: u64,
    report: &mut Report,
    text: impl Fn(String) -> String,
) {
    let description = text(format!("{ticks} ticks"));
    report.violated(Invariant::Availability, None, core, description, |_| {
        text(format_seconds(ticks))
    });
}

/// The longest view change timeout in the core, with its backoff.
fn backoff_of(core: ReplicaSet, members: &[MemberView]) -> u32 {
    let in_core = members.iter().filter(|it| core.contains(it.replica));
    in_core.fold(0, |longest, it| longest.max(it.view_change_wait))
}

fn is_expected_stall(core: ReplicaSet, view: &ClusterView, report: &Report) -> bool {
    view.weather
        .proven_stall(report.group, &Vec::from_iter(core.iter()))
        .is_some()
}

/// The running replicas that a client reaches in both directions, and the mean delay to the farthest.
fn reach_of(
    client: ClientId,
    members: &[MemberView],
    faults: &dyn ActiveFaults,
) -> (ReplicaSet, u32) {
    let (mut reached, mut longest) = (ReplicaSet::NONE, 0);
    for member in members.iter().filter(|it| it.up) {
        let ends = (Process::Client(client), Process::Replica(member.replica));
        if let Some(delay) = two_way_delay(faults, ends) {
            (reached, longest) = (reached.with(member.replica), longest.max(delay));
        }
    }
    (reached, longest)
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

/// Whether a replica has entered the configuration, or reaches a machine with the state that it needs for that.
fn can_enter(
    member: &MemberView,
    members: &[MemberView],
    current: Configuration,
    connectivity: &Connectivity,
) -> bool {
    let peers = connectivity
        .connected_to(member.replica)
        .intersection(connectivity.healthy);
    let is_source = |it: &MemberView| {
        peers.contains(it.replica) && can_vote(it) && it.commit_min >= current.handover
    };
    member.view.base() == current.view || members.iter().any(is_source)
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
