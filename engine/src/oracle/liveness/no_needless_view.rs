//! I19, stable primary: a running primary with a healthy disk is not replaced while it stays
//! connected to a replication quorum in both directions. The remaining replicas are too few to vote
//! it out, so a connected one must have voted without cause (Viewstamped Replication Revisited,
//! section 4.2). A voter's stated reason is used only in the report.
//!
//! Exceptions:
//!
//! - A cause may be old. The cluster must have been healthy for long enough to cover Prepare backoff,
//!   abdication, the heartbeat timeout and the lifetime of votes.
//! - A replica that restarted, needs state transfer or is rebuilding cannot ack, so it is not part of the
//!   quorum.
//! - A view that never started has no primary to replace. I16 counts those views.
//! - Random packet loss, link overflow, long delays and a changed timeout setting can all fire a timeout.
//! - Replicas whose disks lack a committed body stall there. I17's proof is tried before reporting.

use super::active_faults::{LOOK_EVERY, Lookout, Pace, Sky};
use crate::ids::{ReplicaId, Tick, View};
use crate::oracle::property::Property;
use crate::oracle::view::{ClusterView, MemberView, Roster};
use crate::oracle::violation::Report;
use crate::vsr::ReplicaSet;
use crate::vsr::events::note::{EnterCause, LeaveCause};
use crate::vsr::io::Status;

/// A view that ended in a view change, and the first replica to leave it.
#[derive(Clone, Copy, Debug)]
struct Left {
    view: View,
    by: ReplicaId,
}

/// Checks that a healthy primary connected to a quorum is not deposed (I19).
#[derive(Debug)]
pub(in crate::oracle) struct NoNeedlessView {
    replica_count: u8,
    replication: u8,
    pace: Option<Pace>,
    /// For each pair of replicas (see `pair_index`), since when both have been healthy and
    /// connected. A replica paired with itself gives the time since it became healthy.
    since: Vec<Option<Tick>>,
    /// The highest view that any replica has entered.
    newest: View,
    /// The highest view whose primary reached normal status.
    led: Option<View>,
    /// The view that each replica last voted to leave, and its stated reason.
    votes: Vec<Option<(View, LeaveCause)>>,
    /// When each replica last sent a StartViewChange.
    vote_sent: Vec<Tick>,
    /// A view change to check at the end of the tick.
    left: Option<Left>,
}

impl NoNeedlessView {
    pub(in crate::oracle) fn new(config: &Roster) -> Self {
        let count = usize::from(config.replica_count);
        Self {
            replica_count: config.replica_count,
            replication: config.quorums.replication,
            pace: None,
            since: vec![None; count * count],
            newest: View(0),
            led: Some(View(0)),
            votes: vec![None; count],
            vote_sent: vec![Tick(0); count],
            left: None,
        }
    }

    /// Called when the primary of `view` reaches normal status. Restarts its healthy period,
    /// because it was silent while repairing its log and votes cast meanwhile may still be valid.
    pub(in crate::oracle) fn leads(&mut self, view: View) {
        self.led = self.led.max(Some(view));
        self.disturbed(view.primary(self.replica_count));
    }

    /// Records a replica's reason for voting to leave `view`.
    pub(in crate::oracle) fn voted(&mut self, by: ReplicaId, view: View, cause: LeaveCause) {
        if let Some(vote) = self.votes.get_mut(usize::from(by.0)) {
            *vote = Some((view, cause));
        }
    }

    pub(in crate::oracle) fn vote_sent(&mut self, by: ReplicaId, now: Tick) {
        self.vote_sent[usize::from(by.0)] = now;
    }

    /// Restarts the sender's healthy period if its vote was delayed by a clog, a hold or a pause,
    /// since the vote may have been justified when it was sent.
    pub(in crate::oracle) fn vote_received(&mut self, from: ReplicaId, now: Tick) {
        let age = now.0 - self.vote_sent[usize::from(from.0)].0;
        if self
            .pace
            .is_some_and(|timing| age > 20 * u64::from(timing.delay_mean_ticks))
        {
            self.disturbed(from);
        }
    }

    /// Called when a replica enters a higher view. Only the first to enter it needs a cause.
    pub(in crate::oracle) fn entered(
        &mut self,
        by: ReplicaId,
        from: View,
        view: View,
        cause: EnterCause,
    ) {
        if view <= self.newest {
            return;
        }
        self.newest = view;
        if matches!(cause, EnterCause::Votes { .. }) && self.led == Some(from) {
            self.left = Some(Left { view: from, by });
        }
    }

    /// Restarts a replica's healthy period, for a disruption that the periodic check could miss.
    pub(in crate::oracle) fn disturbed(&mut self, replica: ReplicaId) {
        for other in (0..self.replica_count).map(ReplicaId) {
            let index = self.place(replica, other);
            self.since[index] = None;
        }
    }

    fn place(&self, one: ReplicaId, other: ReplicaId) -> usize {
        let (low, high) = (one.min(other), one.max(other));
        usize::from(low.0) * usize::from(self.replica_count) + usize::from(high.0)
    }

    /// Updates the replicas' health periodically, and checks each view change in the same tick.
    pub(in crate::oracle) fn look(
        &mut self,
        members: &[MemberView],
        (view, connectivity): (&ClusterView, &Lookout),
        report: &mut Report,
    ) {
        if self.left.is_none() && !view.tick.0.is_multiple_of(LOOK_EVERY) {
            return;
        }
        self.follow_weather(members, view.tick, connectivity.sky());
        let (exit, Some(timing)) = (self.left.take(), self.pace) else {
            return;
        };
        let Some(active_view) = exit.map(|exit| exit.view).or(self.led) else {
            return;
        };
        let primary = active_view.primary(self.replica_count);
        let (quorum, since) = self.work_with(primary, view.tick, patience(&timing));
        if quorum.len() < self.replication {
            return;
        }
        report.compared(Property::NoNeedlessView);
        let Some(exit) = exit else {
            return;
        };
        let core: Vec<ReplicaId> = quorum.iter().collect();
        if view.weather.proven_stall(report.group, &core).is_none() {
            self.tell(exit, primary, (quorum, since), report);
        }
    }

    fn follow_weather(&mut self, members: &[MemberView], now: Tick, connectivity: &Sky) {
        let timing = connectivity.pace;
        let before = self.pace.replace(timing);
        let is_same = before.is_none_or(|before| before == timing);
        if !is_same || timing.lossy || !timing.is_prompt() {
            self.since.fill(None);
            return;
        }
        let able = members.iter().filter(|member| can_work(member));
        let able: ReplicaSet = able.map(|member| member.replica).collect();
        let healthy = able.intersection(connectivity.hale);
        for one in (0..self.replica_count).map(ReplicaId) {
            let partners = match healthy.contains(one) {
                true => healthy.intersection(connectivity.met_by(one)),
                false => ReplicaSet::NONE,
            };
            for other in (one.0..self.replica_count).map(ReplicaId) {
                let index = self.place(one, other);
                let since = &mut self.since[index];
                *since = partners.contains(other).then(|| since.unwrap_or(now));
            }
        }
    }

    /// Returns the replicas that have been healthy and connected to `primary` for at least `ticks`,
    /// including the primary itself, and since when that has been true of all of them.
    fn work_with(&self, primary: ReplicaId, now: Tick, ticks: u64) -> (ReplicaSet, Tick) {
        let others = (0..self.replica_count).map(ReplicaId);
        let since =
            others.filter_map(|other| Some((other, self.since[self.place(primary, other)]?)));
        let for_long = since.filter(|(_, since)| since.0 + ticks <= now.0);
        for_long.fold(
            (ReplicaSet::NONE, Tick(0)),
            |(all, latest), (other, since)| (all.with(other), latest.max(since)),
        )
    }

    fn tell(
        &self,
        exit: Left,
        primary: ReplicaId,
        (quorum, since): (ReplicaSet, Tick),
        report: &mut Report,
    ) {
        let reasons = (0_u8..).map(ReplicaId).zip(&self.votes);
        let reasons = reasons.filter_map(|(by, vote)| match vote {
            Some((view, cause)) if *view == exit.view => Some(format!("R{by} {}", say(*cause))),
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
        report.violated(Property::NoNeedlessView, None, quorum, text, |_| {
            format!(
                "R{primary} was deposed although it was a healthy primary connected to {others}"
            )
        });
    }
}

/// Whether a replica is able to ack Prepares or take part in a view change.
fn can_work(member: &MemberView) -> bool {
    let takes_part = matches!(member.status, Status::Normal | Status::ViewChange);
    member.up && takes_part && !member.needs_state
}

/// Returns how long after a fault ends it can still cause a view change: the time to resend an
/// unacked Prepare (by when the primary may have abdicated), plus the backups' heartbeat timeout,
/// plus the lifetime of their votes.
fn patience(timing: &Pace) -> u64 {
    let waits = [
        timing.resend_ticks_max,
        timing.heartbeat_wait_ticks,
        timing.vote_expiry_ticks,
        2 * timing.heartbeat_ticks,
    ];
    waits.into_iter().map(u64::from).sum()
}

/// Describes a replica's reason for voting, as a phrase that follows its name.
fn say(cause: LeaveCause) -> String {
    match cause {
        LeaveCause::PrimarySilent { ticks } => format!("had no heartbeat for {ticks} ticks"),
        LeaveCause::ViewChangeTooLong { ticks } => format!("had waited {ticks} ticks for the view"),
        LeaveCause::PrimaryRestarted => "was probed by the restarted primary".to_string(),
        LeaveCause::PrimaryBehind { committed } => {
            format!("found the primary behind committed op {committed}")
        }
        LeaveCause::NothingCommits { ticks } => format!("had committed nothing for {ticks} ticks"),
        LeaveCause::ProbesUnanswered { attempts } => format!("got no reply to probe #{attempts}"),
    }
}

#[cfg(test)]
mod tests;
