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
//! - A client that cannot reach a running primary must first retry at the backups, so its bound is longer. Meanwhile,
//!   registrations are no progress, because it may be repeating its own.
//! - Views that start do not count while a client that hears no quorum retries, unless another client waits.
//! - A wiped replica is outside the core until it is rebuilt.
//! - Replicas that lost ops acked from memory need to hear from all replicas, so they form no core alone.
//! - A core whose disks cannot decide on a log is expected to stall. I17's proof is tried before reporting.

use vsr::ReplicaSet;
use vsr::ids::{CLIENTS_MAX, ClientId, Op, Process, REPLICAS_MAX, ReplicaId, Tick, View};
use vsr::io::Status;

use super::active_faults::{ActiveFaults, CHECK_INTERVAL, Connectivity, two_way_delay};
use super::deadlines::{Deadlines, ShortTimeout};
use super::repair_progress::RepairProgress;
use super::suspension::Reason;
use crate::oracle::configurations::{Configuration, Sizes};
use crate::oracle::invariant::Invariant;
use crate::oracle::view::{ClusterConfig, ClusterView, MemberView};
use crate::oracle::violation::{Report, format_seconds};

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
    /// The running replicas that it reaches in both directions, and the mean delay to the farthest.
    reach: (ReplicaSet, u32),
    /// Whether its request has reached a replica since the last check.
    has_retried: bool,
    /// Whether it is cut off from a primary that only its retries can depose, and since when that has been so or not.
    needs_votes: (bool, Tick),
    /// Why it has outlasted the bound without being judged.
    unjudged: Option<Reason>,
    is_reported: bool,
}

/// When the core last advanced, as seen by the periodic checks.
#[derive(Debug, Default)]
struct Progress {
    /// Sums that change with any of the core's views and statuses, with any of its logs, and with those logs up to `served`.
    sums: (u64, u64, u64),
    views_moved: Tick,
    logs_moved: Tick,
    /// The last executed op other than a registration.
    served: Op,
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
    /// The replicas that the core waits for: its own, and any healthy one while it needs a snapshot.
    peers: ReplicaSet,
    /// Since when the core has existed with the faults frozen, and without a proven stall.
    judged_since: Tick,
    progress: Progress,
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
            peers: ReplicaSet::NONE,
            judged_since: Tick(0),
            progress: Progress::default(),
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

    pub(in crate::oracle) fn on_request_delivered(&mut self, client: ClientId) {
        if let Some(Some(wait)) = self.clients.get_mut(usize::from(client.0)) {
            wait.has_retried = true;
        }
    }

    /// Called when an op other than a registration is first executed.
    pub(in crate::oracle) fn on_served(&mut self, op: Op) {
        self.progress.served = op;
    }

    pub(in crate::oracle) fn is_waiting(&self) -> bool {
        self.clients.iter().any(Option::is_some)
    }

    pub(in crate::oracle) fn has_core(&self) -> bool {
        !self.core.is_empty()
    }

    /// The least mean delay among the waiting clients that reach every running replica, with no delay added.
    pub(in crate::oracle) fn nearest_connected_client(
        &self,
        members: &[MemberView],
        (view, connectivity): (&ClusterView, &Connectivity),
    ) -> Option<u32> {
        let usual = connectivity.timing.delay_mean_ticks;
        let clients = (0..).map(ClientId).zip(&self.clients);
        let delays = clients.filter(|it| it.1.is_some()).filter_map(|(id, _)| {
            let (reached, delay) = connectivity.reach_of(id, members, view.weather);
            let reaches_all = members
                .iter()
                .all(|it| !it.up || reached.contains(it.replica));
            (reaches_all && delay <= usual).then_some(delay)
        });
        delays.min()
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
        let needs_snapshot = members.iter().any(|it| {
            core.contains(it.replica) && (it.needs_state || it.view.base() != current.view)
        });
        self.peers = if needs_snapshot {
            connectivity.healthy
        } else {
            core
        };
        self.short_timeout = connectivity.short_timeout.filter(|_| core.is_empty());
        // A part of the previous quorum has been healthy for just as long.
        if !core.without(before).is_empty() || connectivity.frozen_since(now) > self.judged_since {
            self.restart(now, false);
        }
        self.track_progress(members, repair, now);
        let is_owed = self.track_clients(members, (view, connectivity));
        self.forget_forced_views(members, connectivity);
        self.forget_views_of_unheard_clients(members, is_owed);
        self.check_views(members, (view, connectivity), report);
        if !self.is_waiting() {
            return;
        }
        for client in (0..CLIENTS_MAX).map(ClientId) {
            self.judge(client, executed, members, (view, connectivity), report);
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
        let (mut views, mut logs, mut service, mut newest) = (0, 0, 0, View(0));
        let served = self.progress.served;
        for member in members.iter().filter(|it| self.core.contains(it.replica)) {
            views += 2 * u64::from(member.view.0) + u64::from(member.status == Status::Normal);
            let news = repair.news_for(member.replica);
            logs += member.held.0 + member.commit_min.0 + news;
            service += member.held.min(served).0 + member.commit_min.min(served).0;
            // A snapshot or repair takes many messages before a log moves.
            service += if member.commit_min < served { news } else { 0 };
            newest = newest.max(member.view);
        }
        let progress = &mut self.progress;
        let before = std::mem::replace(&mut progress.sums, (views, logs, service));
        progress.failed_views +=
            u32::from(std::mem::replace(&mut progress.newest, newest) < newest);
        if views != before.0 {
            progress.views_moved = now;
        }
        let needs_votes = self.clients.iter().flatten().any(|it| it.needs_votes.0);
        if service != before.2 || logs != before.1 && !needs_votes {
            (
                progress.logs_moved,
                progress.failed_views,
                progress.is_stalled,
            ) = (now, 0, false);
        }
    }

    /// Updates what each waiting client reaches. Returns whether any reaches both quorums of the core.
    fn track_clients(
        &mut self,
        members: &[MemberView],
        (view, connectivity): (&ClusterView, &Connectivity),
    ) -> bool {
        let (sizes, configuration) = (self.sizes, self.configuration);
        let core_min = (sizes.quorums(configuration)).for_core(sizes.members(configuration).len());
        let mut is_any_owed = false;
        for (client, wait) in (0..).map(ClientId).zip(&mut self.clients) {
            let Some(wait) = wait else { continue };
            wait.reach = connectivity.reach_of(client, members, view.weather);
            let is_owed = wait.reach.0.intersection(self.core).len() >= core_min;
            wait.owed_since = is_owed.then(|| wait.owed_since.unwrap_or(view.tick));
            wait.needs_votes.0 &= is_owed;
            is_any_owed |= is_owed;
        }
        is_any_owed
    }

    /// Restarts the count of views if the newest has started, and the only waiting clients hear no quorum. A backup that
    /// gets their retries cannot tell them from clients that a view change would help.
    fn forget_views_of_unheard_clients(&mut self, members: &[MemberView], is_any_owed: bool) {
        let mut has_retried = false;
        for wait in self.clients.iter_mut().flatten() {
            has_retried |= std::mem::take(&mut wait.has_retried);
        }
        let has_started = members.iter().any(|it| {
            self.core.contains(it.replica)
                && (it.status, it.view) == (Status::Normal, self.progress.newest)
        });
        if has_retried && has_started && !is_any_owed {
            self.progress.failed_views = 0;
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
        let slack = u64::from(Deadlines::new(connectivity.timing).silence());
        let delays = std::mem::take(&mut self.progress.heartbeat_delays);
        let timed_out = std::mem::take(&mut self.progress.timed_out).iter();
        // Without a late heartbeat, the primary caused the silence.
        let forced = timed_out.filter(|it| delays[usize::from(it.0)] > slack);
        if forced.count() >= usize::from(self.sizes.quorums(self.configuration).view_change) {
            self.progress.failed_views = 0;
        }
    }

    /// The waiting clients that a violation has named.
    pub(in crate::oracle) fn stalled_clients(&self) -> Vec<ClientId> {
        let waits = (0..).map(ClientId).zip(&self.clients);
        waits
            .filter(|(_, wait)| wait.is_some_and(|it| it.is_reported))
            .map(|(client, _)| client)
            .collect()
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
        if views == 0 {
            return;
        }
        let size = self.sizes.members(self.configuration).len();
        if views <= connectivity.deadlines(core, self.peers).views_max(size) {
            return;
        }
        // A slow client's retries depose primaries until its first reply arrives, and while they are in flight.
        let delays = self.clients.iter().flatten().map(|wait| wait.reach.1);
        let deadlines = connectivity
            .client_deadlines((core, self.peers), delays.max().unwrap_or(0))
            .with_flight(connectivity.client_flight());
        if ticks <= deadlines.progress(self.sizes.machines, backoff_of(core, members)) {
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
        client: ClientId,
        executed: Op,
        members: &[MemberView],
        (view, connectivity): (&ClusterView, &Connectivity),
        report: &mut Report,
    ) {
        let (now, core, progress) = (view.tick, self.core, &self.progress);
        let Some(wait) = &mut self.clients[usize::from(client.0)] else {
            return;
        };
        let (Some(owed_since), (reached, _)) = (wait.owed_since, wait.reach) else {
            return;
        };
        let primary = &members[usize::from(progress.newest.primary(self.sizes.machines).0)];
        // A primary that serves others stays, although this client cannot reach it.
        let is_cut_off = !reached.contains(primary.replica);
        let needs_votes = is_cut_off && sends_heartbeats(primary, progress.newest);
        if needs_votes != wait.needs_votes.0 {
            wait.needs_votes = (needs_votes, now);
        }
        let began = owed_since.max(self.judged_since);
        let in_view = began.max(progress.views_moved).max(wait.needs_votes.1);
        let delay = if needs_votes {
            retry_delay(client, reached.intersection(core), view.weather)
        } else {
            // Until the next view, it waits for this primary or for no link at all.
            let link = (Process::Client(client), Process::Replica(primary.replica));
            two_way_delay(view.weather, link)
                .filter(|_| !is_cut_off)
                .unwrap_or(0)
        };
        let deadlines = connectivity.client_deadlines((core, self.peers), delay);
        if is_cut_off || now.0 <= in_view.0 + deadlines.client_round(self.sizes.machines) {
            wait.executed = executed;
        }
        if executed.0 <= wait.executed.0 + self.ahead_max {
            wait.logs_moved = progress.logs_moved;
        }
        // Most waits are far too short to need the bound.
        if now.0 - owed_since.0 < CHECK_INTERVAL {
            return;
        }
        let bound = if needs_votes {
            let changing = members.iter().filter(|it| it.status != Status::Normal);
            let changing = core.intersection(changing.map(|it| it.replica).collect());
            deadlines.progress(self.sizes.machines, backoff_of(changing, members))
                + deadlines.unserved(self.sizes.machines)
        } else {
            deadlines.progress(self.sizes.machines, backoff_of(core, members))
        };
        if now.0 - owed_since.0 > bound {
            wait.unjudged = (needs_votes && progress.logs_moved == now)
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
        let meanwhile = if progress.served > wait.executed {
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
    /// A change restarts every bound, so it gives way only if no waiting client reaches it, and one reaches another.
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
        let largest_reaching = |replicas, reached: ReplicaSet| {
            subsets(replicas)
                .filter(|core| core.intersection(reached).len() >= core_min && holds(*core))
                .reduce(|best, core| if core.len() > best.len() { core } else { best })
        };
        if holds(self.core) {
            let waits = || self.clients.iter().flatten();
            if waits().any(|it| it.owed_since.is_some()) {
                return self.core;
            }
            return waits()
                .map(|it| it.reach.0.intersection(healthy))
                .filter(|reached| reached.len() >= core_min)
                .find_map(|reached| largest_reaching(healthy, reached))
                .unwrap_or(self.core);
        }
        let largest_in = |replicas| largest_reaching(replicas, replicas);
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

fn sends_heartbeats(primary: &MemberView, view: View) -> bool {
    can_vote(primary)
        && (primary.status, primary.view) == (Status::Normal, view)
        && !primary.abdicated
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

/// The longest mean delay with which a client's retries reach `backups`. They need no response, except to a login.
fn retry_delay(client: ClientId, backups: ReplicaSet, faults: &dyn ActiveFaults) -> u32 {
    let delays = backups.iter().filter_map(|backup| {
        let (from, to) = (Process::Client(client), Process::Replica(backup));
        if faults.requires_login() {
            two_way_delay(faults, (from, to))
        } else {
            faults.link_delay(from, to)
        }
    });
    delays.max().unwrap_or(0)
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
