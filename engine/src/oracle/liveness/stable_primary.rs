//! I19, stable primary: a running primary with a healthy disk is replaced only if a view-change quorum
//! had a reason to vote against it (Viewstamped Replication Revisited, section 4.2). Reasons are read from
//! the faults and from what the network delivered, so the check holds at any latency and loss rate. A
//! voter's stated reason is used only in the report.
//!
//! - A backup has a reason while it or the primary is unhealthy or outside the view, and when no heartbeat
//!   was delivered to it for the heartbeat timeout. The next heartbeat ends the reason.
//! - A backup also has one while a client's retries keep being delivered to it, with no new Prepare for the heartbeat
//!   timeout. Registrations do not count, since a client whose replies are lost repeats its own.
//! - The primary has a reason once it has abdicated after a whole timeout without a commit.
//! - Silence and abdication are no reason for a replication quorum whose links to the primary have long
//!   delivered every packet in time, because the protocol itself caused them. Nor are retries, if the primary has
//!   since had a request from each of those clients, over such a link.
//! - A vote that was sent with a reason counts from its delivery, however late, until it expires.
//!
//! Exceptions: a view that never started has no primary to replace, and I16 counts those views. Replicas
//! whose disks lack a committed body stall there, so I17's proof is tried before reporting.

use vsr::ReplicaSet;
use vsr::events::protocol::LeaveCause;
use vsr::ids::{CLIENTS_MAX, ClientId, Op, Process, ReplicaId, Tick, View};
use vsr::io::Status;
use vsr::message::{Frame, Message, Operation};

use super::active_faults::{CHECK_INTERVAL, Connectivity, LazyConnectivity, Timing};
use super::deadlines::{Deadlines, Transit};
use super::excuses::DeliveredRetries;
use super::suspension::Reason;
use crate::oracle::configurations::Sizes;
use crate::oracle::invariant::Invariant;
use crate::oracle::view::{ClusterView, MemberView};
use crate::oracle::violation::Report;
use crate::process_set::ProcessSet;
use crate::trace::PacketOutcome;

/// A view that ended in a view change, and the first replica to leave it.
#[derive(Clone, Copy, Debug)]
struct ViewExit {
    view: View,
    by: ReplicaId,
}

/// What one replica has experienced in the active view.
#[derive(Clone, Copy, Debug, Default)]
struct Voter {
    /// When a heartbeat was last delivered to it.
    heard: Tick,
    /// The highest Prepare delivered to it. Only a higher one is a heartbeat.
    newest_prepare: Op,
    /// When the first request was delivered to it, since the last new Prepare other than a registration.
    asked: Option<Tick>,
    /// The clients whose requests the primary has got since, and when the last of them was added.
    primary_asked: (ProcessSet, Tick),
    /// When it was last found to have a reason to vote, or `None` if that reason has ended.
    reason: Option<Tick>,
    /// When its last reason ended. Votes sent later have none.
    reason_ended: Tick,
    /// When the last vote that it sent with a reason was delivered.
    vote_delivered: Option<Tick>,
    /// Since when it and the primary have been healthy, and have got each other's packets in time.
    clean_since: Option<Tick>,
    /// The view that it last voted to leave, and its stated reason.
    stated: Option<(View, LeaveCause)>,
}

/// Checks that a healthy primary is not deposed without a reason (I19).
#[derive(Debug)]
pub(in crate::oracle) struct StablePrimary {
    replica_count: u8,
    members: ReplicaSet,
    replication: u8,
    /// Enough replicas to keep the rest from voting the primary out.
    blocking: u8,
    timing: Option<Timing>,
    harmless_delay: u64,
    voters: Vec<Voter>,
    retries: Vec<DeliveredRetries>,
    /// When each replica last stopped handling messages, by a pause or a crash.
    away_since: Vec<Tick>,
    /// A replication quorum with long clean links to the primary, or nobody.
    settled: ReplicaSet,
    /// The highest view that any replica has entered.
    newest: View,
    /// That view and its primary, from when the primary reached normal status until it goes down.
    active: Option<(View, ReplicaId)>,
    /// When the primary last committed an op or started its view.
    last_commit: Tick,
    /// Whether it has since abdicated, after the whole timeout that was then set.
    has_timed_out: bool,
    /// By client, when its packet was last late, or did not get to or from the primary.
    client_link_failed: [Tick; CLIENTS_MAX as usize],
    /// Whether a replica voted in this tick, so that its reason must be looked for now.
    has_new_vote: bool,
    /// A view change to check at the end of the tick.
    pending_exit: Option<ViewExit>,
}

impl StablePrimary {
    /// For a group that starts in the view `first`.
    pub(in crate::oracle) fn new(sizes: Sizes, first: View) -> Self {
        let (members, quorums) = (sizes.members(first), sizes.quorums(first));
        Self {
            replica_count: sizes.machines,
            members,
            replication: quorums.replication,
            blocking: quorums.blocking_view_change(members.len()),
            timing: None,
            harmless_delay: u64::MAX,
            voters: vec![Voter::default(); usize::from(sizes.machines)],
            retries: vec![DeliveredRetries::default(); usize::from(sizes.machines)],
            away_since: vec![Tick(0); usize::from(sizes.machines)],
            settled: ReplicaSet::NONE,
            newest: first,
            active: Some((first, first.primary(sizes.machines))),
            last_commit: Tick(0),
            has_timed_out: false,
            client_link_failed: [Tick(0); _],
            has_new_vote: false,
            pending_exit: None,
        }
    }

    /// Called when a handover commits. The next configuration has no primary yet.
    pub(in crate::oracle) fn begin_configuration(&mut self, sizes: Sizes, base: View) {
        let away_since = std::mem::take(&mut self.away_since);
        *self = Self {
            active: None,
            away_since,
            ..Self::new(sizes, base)
        };
    }

    fn voter(&mut self, replica: ReplicaId) -> &mut Voter {
        &mut self.voters[usize::from(replica.0)]
    }

    fn is_primary(&self, replica: ReplicaId) -> bool {
        self.active.is_some_and(|(_, primary)| primary == replica)
    }

    fn has_valid_vote(&self, voter: &Voter, now: Tick) -> bool {
        let ticks = self.timing.map_or(0, |it| it.vote_expiry_ticks);
        voter
            .vote_delivered
            .is_some_and(|at| now.0 <= at.0 + u64::from(ticks))
    }

    /// Called when the primary of `view` reaches normal status. It was silent while repairing its
    /// log, so votes cast meanwhile may still be valid.
    pub(in crate::oracle) fn on_primary_active(&mut self, view: View, now: Tick) {
        // View 0 is active from the start, and a primary that creates the group again does not resume it.
        if view < self.newest || view.count() == 0 {
            return;
        }
        let primary = view.primary(self.replica_count);
        (self.newest, self.active) = (view, Some((view, primary)));
        self.on_commit(primary, now);
        self.settled = ReplicaSet::NONE;
        let voter = Voter {
            reason: Some(now),
            vote_delivered: Some(now),
            ..Voter::default()
        };
        self.voters.fill(voter);
    }

    pub(in crate::oracle) fn record_vote_cause(
        &mut self,
        by: ReplicaId,
        view: View,
        cause: LeaveCause,
    ) {
        self.voter(by).stated = Some((view, cause));
        self.has_new_vote = true;
    }

    pub(in crate::oracle) fn on_commit(&mut self, replica: ReplicaId, now: Tick) {
        if self.is_primary(replica) {
            (self.last_commit, self.has_timed_out) = (now, false);
        }
    }

    /// Looks for the reason at once, because a commit later in this tick would hide it.
    pub(in crate::oracle) fn on_abdicated(&mut self, replica: ReplicaId, now: Tick) {
        if self.is_primary(replica) && self.may_abdicate(now) {
            self.voter(replica).reason = Some(now);
        }
    }

    /// Whether the primary had a reason to abdicate in this tick.
    pub(in crate::oracle) fn has_just_abdicated(&self, replica: ReplicaId, now: Tick) -> bool {
        let reason = self.voters[usize::from(replica.0)].reason;
        self.is_primary(replica) && self.has_timed_out && reason == Some(now)
    }

    /// Judges a primary that has abdicated.
    fn may_abdicate(&mut self, now: Tick) -> bool {
        let timeout = self.timing.map_or(0, |it| it.abdicate_ticks);
        self.has_timed_out |= now.0 >= self.last_commit.0 + u64::from(timeout);
        self.has_timed_out && self.settled.is_empty()
    }

    pub(in crate::oracle) fn has_missed_heartbeats(&self, replica: ReplicaId, now: Tick) -> bool {
        let timeout = self.timing.map_or(0, |it| it.heartbeat_wait_ticks);
        let heard = self.voters[usize::from(replica.0)].heard;
        !self.settled.contains(replica) && now.0 >= heard.0 + u64::from(timeout)
    }

    fn has_unserved_client(&self, replica: ReplicaId, now: Tick) -> bool {
        let timeout = self.timing.map_or(0, |it| it.heartbeat_wait_ticks);
        let Voter {
            asked,
            primary_asked: (heard, heard_at),
            ..
        } = self.voters[usize::from(replica.0)];
        let is_overdue = |tick: Tick| now.0 >= tick.0 + u64::from(timeout);
        let retrying = || self.retries[usize::from(replica.0)].retrying(now);
        let is_connected = |client: ClientId| {
            heard.contains(Process::Client(client))
                && Some(self.client_link_failed[usize::from(client.0)]) < asked
        };
        let could_serve =
            self.settled.contains(replica) && retrying().all(is_connected) && is_overdue(heard_at);
        asked.is_some_and(is_overdue) && retrying().next().is_some() && !could_serve
    }

    /// Called for each packet that a replica sends, with the delay that the network gave it.
    pub(in crate::oracle) fn on_sent(&mut self, frame: &Frame, delay: u64) {
        if delay > self.harmless_delay {
            self.on_link_failed(frame.from, frame.to);
        }
    }

    fn on_link_failed(&mut self, from: Process, to: Process) {
        let (Process::Replica(from), Process::Replica(to)) = (from, to) else {
            return;
        };
        for (one, other) in [(from, to), (to, from)] {
            if self.is_primary(one) {
                self.unsettle(other);
            }
        }
    }

    fn unsettle(&mut self, replica: ReplicaId) {
        self.voter(replica).clean_since = None;
        self.settled = self.settled.without(ReplicaSet::one(replica));
        if self.is_primary(replica) || self.settled.len() < self.replication {
            self.settled = ReplicaSet::NONE;
        }
    }

    /// Called when a packet for a replica, which has executed up to `executed`, leaves the network.
    #[inline]
    pub(in crate::oracle) fn on_packet(
        &mut self,
        packet: &Transit,
        frame: &Frame,
        executed: Op,
        now: Tick,
    ) {
        let is_primary = |it| matches!(it, Process::Replica(id) if self.is_primary(id));
        let matters = packet.fate == PacketOutcome::Delivered
            || is_primary(packet.from)
            || is_primary(packet.to);
        if let (Process::Client(client), _) | (_, Process::Client(client)) =
            (packet.from, packet.to)
            && matters
            && packet.failed(self.harmless_delay)
        {
            self.client_link_failed[usize::from(client.0)] = now;
        }
        if let (Message::Request(request), Process::Replica(to), PacketOutcome::Delivered) =
            (&frame.message, packet.to, packet.fate)
        {
            let period = self
                .timing
                .map_or(0, |it| Deadlines::new(it).retry_period());
            self.retries[usize::from(to.0)].on_delivered(request, period, now);
            self.voter(to).asked.get_or_insert(now);
            let is_to_primary = self.is_primary(to);
            for voter in self
                .voters
                .iter_mut()
                .filter(|it| is_to_primary && it.asked.is_some())
            {
                let (heard, heard_at) = &mut voter.primary_asked;
                if !heard.contains(packet.from) {
                    heard.insert(packet.from);
                    *heard_at = now;
                }
            }
        }
        let (Process::Replica(from), Process::Replica(to), Some((view, primary))) =
            (packet.from, packet.to, self.active)
        else {
            return;
        };
        if packet.failed(self.harmless_delay) {
            self.on_link_failed(packet.from, packet.to);
        }
        if packet.fate != PacketOutcome::Delivered || frame.view != view {
            return;
        }
        let commit_max = match &frame.message {
            Message::StartViewChange => {
                return self.on_vote_delivered((from, to), packet, now);
            }
            Message::Commit { commit_max } if from == primary => *commit_max,
            Message::Prepare {
                prepare,
                commit_max,
            } if prepare.header.op > self.voter(to).newest_prepare => {
                let voter = self.voter(to);
                voter.newest_prepare = prepare.header.op;
                if prepare.header.operation != Operation::Register {
                    voter.primary_asked = Default::default();
                    voter.asked.take_if(|it| *it < now);
                }
                *commit_max
            }
            _ => return,
        };
        // A backup distrusts a heartbeat that newer ones have overtaken.
        if commit_max >= executed {
            if self.has_missed_heartbeats(to, now) {
                self.voter(to).reason = Some(Tick(now.0.saturating_sub(1)));
            }
            self.voter(to).heard = now;
        }
    }

    fn on_vote_delivered(
        &mut self,
        (from, to): (ReplicaId, ReplicaId),
        packet: &Transit,
        now: Tick,
    ) {
        let voter = self.voter(from);
        if voter.reason.is_none() && packet.first_sent > voter.reason_ended {
            return;
        }
        voter.vote_delivered = Some(now);
        // A backup joins a primary that keeps voting.
        if self.is_primary(from) {
            self.voter(to).reason = Some(now);
        }
    }

    /// Called when a replica enters a higher view. Only the first to enter it needs a reason.
    pub(in crate::oracle) fn on_view_entered(&mut self, by: ReplicaId, from: View, view: View) {
        if view > self.newest && self.active.is_some_and(|(active, _)| active == from) {
            self.pending_exit.get_or_insert(ViewExit { view: from, by });
        }
        self.newest = self.newest.max(view);
    }

    /// Gives a replica a reason to vote, for a disruption that the periodic check could miss.
    pub(in crate::oracle) fn disrupt(&mut self, replica: ReplicaId, now: Tick) {
        self.unsettle(replica);
        self.voter(replica).reason = Some(now);
    }

    /// A primary that restarts or steps down never resumes its view.
    pub(in crate::oracle) fn on_down_or_booting(&mut self, replica: ReplicaId, now: Tick) {
        self.disrupt(replica, now);
        self.active.take_if(|(_, primary)| *primary == replica);
    }

    /// Called when a replica's state changes. After a pause, or once it has created the group, it
    /// counts the votes that were delivered meanwhile.
    pub(in crate::oracle) fn on_state_changed(
        &mut self,
        before: &MemberView,
        member: &MemberView,
        now: Tick,
    ) {
        if (before.up, before.paused) == (member.up, member.paused) {
            return;
        }
        let has_resumed = before.paused && !member.paused;
        for other in (0..self.replica_count)
            .map(ReplicaId)
            .filter(|_| has_resumed)
        {
            if other == member.replica || self.is_primary(member.replica) {
                self.disrupt(other, now);
            }
        }
        // A new group skips recovery, and those votes may start a view change in the same tick.
        let is_in_view = matches!(member.status, Status::Normal | Status::ViewChange);
        let away_since = &mut self.away_since[usize::from(member.replica.0)];
        if has_resumed {
            self.retries[usize::from(member.replica.0)].on_resumed(now.0 - away_since.0);
        }
        if has_resumed || !before.up && member.up && is_in_view {
            for voter in self
                .voters
                .iter_mut()
                .filter(|it| it.vote_delivered >= Some(*away_since))
            {
                voter.vote_delivered = Some(now);
            }
        } else if before.up && !before.paused && (member.paused || !member.up) {
            *away_since = now;
        }
    }

    /// Updates the replicas' reasons periodically and at each vote, and checks each view change in
    /// the same tick.
    #[inline]
    pub(in crate::oracle) fn check_periodically(
        &mut self,
        members: &[MemberView],
        (view, connectivity): (&ClusterView, &LazyConnectivity),
        report: &mut Report,
    ) {
        let (exit, now) = (self.pending_exit.take(), view.tick);
        let has_new_vote = std::mem::take(&mut self.has_new_vote);
        let is_due = self.timing.is_none() || now.0.is_multiple_of(CHECK_INTERVAL);
        if exit.is_none() && !has_new_vote && !is_due {
            return;
        }
        let connectivity = connectivity.get();
        self.update_timing(connectivity.timing, now);
        self.active
            .take_if(|(active, _)| exit.is_none() && *active < self.newest);
        let Some((active, primary)) = self.active else {
            return report.suspended(Invariant::StablePrimary, Reason::NoPrimary);
        };
        self.update_settled(members, primary, (view, connectivity));
        if !self.update_reasons(members, (active, primary), connectivity, now) {
            return report.suspended(Invariant::StablePrimary, Reason::NoPrimary);
        }
        let (loyal, since) = self.loyal_replicas(now);
        if loyal.len() < self.blocking {
            return report.suspended(Invariant::StablePrimary, Reason::ValidVotes);
        }
        report.count_check(Invariant::StablePrimary);
        let Some(exit) = exit.filter(|it| it.view == active) else {
            return;
        };
        let core: Vec<ReplicaId> = loyal.iter().collect();
        let is_stalled = members[usize::from(primary.0)].abdicated
            || now.0 >= self.last_commit.0 + u64::from(connectivity.timing.abdicate_ticks);
        if !is_stalled || view.weather.proven_stall(report.group, &core).is_none() {
            self.report_deposed_primary(exit, primary, (loyal, since), report);
        }
    }

    /// A change of settings disrupts every replica. A timer keeps its
    /// timeout, so this also applies to a change that is undone before the next periodic check.
    pub(in crate::oracle) fn on_timing_changed(&mut self, now: Tick) {
        for replica in (0..self.replica_count).map(ReplicaId) {
            self.disrupt(replica, now);
        }
    }

    fn update_timing(&mut self, timing: Timing, now: Tick) {
        self.harmless_delay = Deadlines::new(timing).harmless_delay();
        if self
            .timing
            .replace(timing)
            .is_some_and(|before| before != timing)
        {
            self.on_timing_changed(now);
        }
    }

    fn update_settled(
        &mut self,
        members: &[MemberView],
        primary: ReplicaId,
        (view, connectivity): (&ClusterView, &Connectivity),
    ) {
        let able = connectivity.healthy.intersection(self.members);
        let is_able = |it: &MemberView| can_participate(it) && able.contains(it.replica);
        let is_primary_able = is_able(&members[usize::from(primary.0)]);
        let deadlines_with = |backups| connectivity.deadlines(ReplicaSet::one(primary), backups);
        let is_cut_off = |&client: &u8| {
            let (one, other) = (Process::Client(ClientId(client)), Process::Replica(primary));
            !view.weather.is_free(one, other) || !view.weather.is_free(other, one)
        };
        if self.voters.iter().any(|it| it.asked.is_some()) {
            for client in (0..CLIENTS_MAX).filter(is_cut_off) {
                self.client_link_failed[usize::from(client)] = view.tick;
            }
        }
        let mut settled = ReplicaSet::NONE;
        for (member, voter) in members.iter().zip(&mut self.voters) {
            let (one, other) = (Process::Replica(primary), Process::Replica(member.replica));
            let is_clean = is_primary_able
                && is_able(member)
                && view.weather.is_free(one, other)
                && view.weather.is_free(other, one);
            voter.clean_since = is_clean.then(|| voter.clean_since.unwrap_or(view.tick));
            let settling =
                deadlines_with(ReplicaSet::one(member.replica)).settling(self.replica_count);
            if voter
                .clean_since
                .is_some_and(|it| it.0 + settling <= view.tick.0)
            {
                settled.insert(member.replica);
            }
        }
        // A primary that is its own quorum sends no packet that could be late, but it still waits for its disk.
        let has_time =
            u64::from(connectivity.timing.abdicate_ticks) > deadlines_with(settled).round_trip();
        let can_commit = has_time && settled.contains(primary) && settled.len() >= self.replication;
        self.settled = if can_commit {
            settled
        } else {
            ReplicaSet::NONE
        };
    }

    /// Begins and ends the replicas' reasons to vote. Returns whether the primary has none.
    fn update_reasons(
        &mut self,
        members: &[MemberView],
        (view, primary): (View, ReplicaId),
        connectivity: &Connectivity,
        now: Tick,
    ) -> bool {
        // A replica that has just left the view did so as its member.
        let is_in_view = |it: &MemberView| {
            let has_joined = it.view > view || it.view == view && it.status == Status::Normal;
            it.up && has_joined && connectivity.healthy.contains(it.replica)
        };
        let leader = &members[usize::from(primary.0)];
        let has_stalled = (leader.abdicated
            || leader.view > view && self.voter(primary).reason.is_some())
            && self.may_abdicate(now);
        let is_healthy = is_in_view(leader) && !has_stalled;
        for member in members {
            let replica = member.replica;
            let is_settled = self.settled.contains(replica);
            let is_silent = replica != primary
                && (self.has_missed_heartbeats(replica, now)
                    || self.has_unserved_client(replica, now));
            let voter = self.voter(replica);
            if !is_healthy || is_silent || !is_settled && !is_in_view(member) {
                voter.reason = Some(now);
            }
            let has_ended = voter.reason.is_some_and(|found| {
                found < now && (replica == primary || is_settled || voter.heard > found)
            });
            if has_ended && member.view <= view {
                (voter.reason, voter.reason_ended) = (None, now);
            }
        }
        is_healthy
    }

    /// Returns the replicas without a reason to vote or a valid vote, and since when that holds.
    fn loyal_replicas(&self, now: Tick) -> (ReplicaSet, Tick) {
        let (mut loyal, mut since) = (ReplicaSet::NONE, Tick(0));
        for (replica, voter) in (0..).map(ReplicaId).zip(&self.voters) {
            if self.members.contains(replica)
                && voter.reason.is_none()
                && !self.has_valid_vote(voter, now)
            {
                loyal.insert(replica);
                since = since.max(voter.clean_since.unwrap_or(now).min(voter.reason_ended));
            }
        }
        (loyal, since)
    }

    fn report_deposed_primary(
        &self,
        exit: ViewExit,
        primary: ReplicaId,
        (quorum, since): (ReplicaSet, Tick),
        report: &mut Report,
    ) {
        let reasons = (0_u8..).map(ReplicaId).zip(&self.voters);
        let reasons = reasons.filter_map(|(by, voter)| match &voter.stated {
            Some((view, cause)) if *view == exit.view => {
                Some(format!("R{by} {}", describe_cause(*cause)))
            }
            _ => None,
        });
        let others = quorum.without(ReplicaSet::one(primary));
        let text = format!(
            "R{} left view {}, although its primary R{primary} had been working with {} for {} ticks: {}",
            exit.by,
            exit.view,
            if others.is_empty() { quorum } else { others },
            report.tick.0 - since.0,
            reasons.collect::<Vec<_>>().join(", ")
        );
        report.violated(Invariant::StablePrimary, None, quorum, text, |_| {
            let peers = if others.is_empty() {
                "with a quorum".into()
            } else {
                format!("connected to {others}")
            };
            format!(
                "R{} left the view, although R{primary} was a healthy primary {peers}",
                exit.by
            )
        });
    }
}

/// Whether a replica is able to ack Prepares or take part in a view change.
fn can_participate(member: &MemberView) -> bool {
    let takes_part = matches!(member.status, Status::Normal | Status::ViewChange);
    member.up && takes_part && !member.needs_state
}

/// Describes a replica's reason for voting, as a phrase that follows its name.
fn describe_cause(cause: LeaveCause) -> String {
    match cause {
        LeaveCause::PrimarySilent { ticks } => format!("had no heartbeat for {ticks} ticks"),
        LeaveCause::ViewChangeTooLong { ticks } => format!("had waited {ticks} ticks for the view"),
        LeaveCause::PrimaryRestarted => "was probed by the restarted primary".to_string(),
        LeaveCause::PrimaryBehind { committed } => {
            format!("found the primary behind committed op {committed}")
        }
        LeaveCause::NothingCommits { ticks } => format!("had committed nothing for {ticks} ticks"),
        LeaveCause::ClientUnserved { client, ticks } => {
            format!("had seen C{client} retry for {ticks} ticks")
        }
        LeaveCause::ProbesUnanswered { attempts } => format!("got no reply to probe #{attempts}"),
    }
}

#[cfg(test)]
mod tests;
