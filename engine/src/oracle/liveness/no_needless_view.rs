//! I19, no needless view change: a running primary with a healthy disk is not replaced while it stays
//! connected to a replication quorum in both directions. The remaining replicas are too few to vote it out,
//! so a connected one must have voted without cause (Viewstamped Replication Revisited, section 4.2). A
//! voter's stated reason is used only in the report.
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
use crate::oracle::violation::{Replicas, Report};
use crate::vsr::events::note::{EnterCause, LeaveCause};
use crate::vsr::io::Status;

/// A view that was left for the next one.
#[derive(Clone, Copy, Debug)]
struct Left {
    view: View,
    by: ReplicaId,
}

/// One group.
#[derive(Debug)]
pub(in crate::oracle) struct NoNeedlessView {
    replica_count: u8,
    replication: u8,
    pace: Option<Pace>,
    /// Since when two replicas could work together, by the places of both, the lower one first; of one
    /// replica twice, since when it is in order.
    since: Vec<Option<Tick>>,
    /// The highest view that anybody entered.
    newest: View,
    /// The highest view of which a primary took the lead.
    led: Option<View>,
    /// What each replica gave as its reason when it last voted to leave a view.
    votes: Vec<Option<(View, LeaveCause)>>,
    /// When each replica last sent a StartViewChange.
    vote_sent: Vec<Tick>,
    /// To be judged when the tick is over.
    left: Option<Left>,
}

impl NoNeedlessView {
    pub(in crate::oracle) fn new(roster: &Roster) -> Self {
        let count = usize::from(roster.replica_count);
        Self {
            replica_count: roster.replica_count,
            replication: roster.quorums.replication,
            pace: None,
            since: vec![None; count * count],
            newest: View(0),
            led: Some(View(0)),
            votes: vec![None; count],
            vote_sent: vec![Tick(0); count],
            left: None,
        }
    }

    /// A primary took the lead of its view. While it fetched the bodies of its log it was silent, and votes
    /// that others cast meanwhile may still stand.
    pub(in crate::oracle) fn leads(&mut self, view: View) {
        self.led = self.led.max(Some(view));
        self.disturbed(view.primary(self.replica_count));
    }

    /// A replica votes to leave its view.
    pub(in crate::oracle) fn voted(&mut self, by: ReplicaId, view: View, cause: LeaveCause) {
        if let Some(vote) = self.votes.get_mut(usize::from(by.0)) {
            *vote = Some((view, cause));
        }
    }

    pub(in crate::oracle) fn vote_sent(&mut self, by: ReplicaId, now: Tick) {
        self.vote_sent[usize::from(by.0)] = now;
    }

    /// A vote that a clog, a hold or a pause delayed may have had a good reason when it was sent.
    pub(in crate::oracle) fn vote_received(&mut self, from: ReplicaId, now: Tick) {
        let age = now.0 - self.vote_sent[usize::from(from.0)].0;
        if self
            .pace
            .is_some_and(|pace| age > 20 * u64::from(pace.delay_mean_ticks))
        {
            self.disturbed(from);
        }
    }

    /// A replica left a view for a higher one. Only who enters that first had to have a cause.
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

    /// Something happened to a replica between two looks at the weather.
    pub(in crate::oracle) fn disturbed(&mut self, replica: ReplicaId) {
        for other in (0..self.replica_count).map(ReplicaId) {
            let place = self.place(replica, other);
            self.since[place] = None;
        }
    }

    fn place(&self, one: ReplicaId, other: ReplicaId) -> usize {
        let (low, high) = (one.min(other), one.max(other));
        usize::from(low.0) * usize::from(self.replica_count) + usize::from(high.0)
    }

    /// Looks at the weather now and then, and at once where a view was left.
    pub(in crate::oracle) fn look(
        &mut self,
        members: &[MemberView],
        (view, lookout): (&ClusterView, &Lookout),
        report: &mut Report,
    ) {
        if self.left.is_none() && !view.tick.0.is_multiple_of(LOOK_EVERY) {
            return;
        }
        self.follow_weather(members, view.tick, lookout.sky());
        let (left, Some(pace)) = (self.left.take(), self.pace) else {
            return;
        };
        let Some(led) = left.map(|left| left.view).or(self.led) else {
            return;
        };
        let leader = led.primary(self.replica_count);
        let (loyal, since) = self.work_with(leader, view.tick, patience(&pace));
        if loyal.count() < self.replication {
            return;
        }
        report.compared(Property::NoNeedlessView);
        let Some(left) = left else {
            return;
        };
        let core: Vec<ReplicaId> = loyal.iter().collect();
        if view.weather.proven_stall(report.group, &core).is_none() {
            self.tell(left, leader, (loyal, since), report);
        }
    }

    fn follow_weather(&mut self, members: &[MemberView], now: Tick, sky: &Sky) {
        let pace = sky.pace;
        let before = self.pace.replace(pace);
        let is_same = before.is_none_or(|before| before == pace);
        if !is_same || pace.lossy || !pace.is_prompt() {
            self.since.fill(None);
            return;
        }
        let able = members.iter().filter(|member| can_work(member));
        let able: Replicas = able.map(|member| member.replica).collect();
        let in_order = able.within(sky.hale);
        for one in (0..self.replica_count).map(ReplicaId) {
            let partners = match in_order.contains(one) {
                true => in_order.within(sky.met_by(one)),
                false => Replicas::NONE,
            };
            for other in (one.0..self.replica_count).map(ReplicaId) {
                let place = self.place(one, other);
                let since = &mut self.since[place];
                *since = partners.contains(other).then(|| since.unwrap_or(now));
            }
        }
    }

    /// Who has worked with a replica for at least so long, itself included, and since when all of them
    /// have.
    fn work_with(&self, leader: ReplicaId, now: Tick, ticks: u64) -> (Replicas, Tick) {
        let others = (0..self.replica_count).map(ReplicaId);
        let since =
            others.filter_map(|other| Some((other, self.since[self.place(leader, other)]?)));
        let for_long = since.filter(|(_, since)| since.0 + ticks <= now.0);
        for_long.fold(
            (Replicas::NONE, Tick(0)),
            |(all, latest), (other, since)| (all.with(other), latest.max(since)),
        )
    }

    fn tell(
        &self,
        left: Left,
        leader: ReplicaId,
        (loyal, since): (Replicas, Tick),
        report: &mut Report,
    ) {
        let reasons = (0_u8..).map(ReplicaId).zip(&self.votes);
        let reasons = reasons.filter_map(|(by, vote)| match vote {
            Some((view, cause)) if *view == left.view => Some(format!("R{by} {}", say(*cause))),
            _ => None,
        });
        let others = loyal.without(Replicas::one(leader));
        let text = format!(
            "R{} left view {}, although its primary R{leader} had been working with {} for {} ticks: {}",
            left.by,
            left.view,
            if others.is_empty() { loyal } else { others },
            report.tick.0 - since.0,
            reasons.collect::<Vec<_>>().join(", ")
        );
        report.violated(Property::NoNeedlessView, None, loyal, text, |_| {
            format!("R{leader} was deposed although it was a healthy primary connected to {others}")
        });
    }
}

/// Whether a replica can do what its view asks of it.
fn can_work(member: &MemberView) -> bool {
    let takes_part = matches!(member.status, Status::Normal | Status::ViewChange);
    member.up && takes_part && !member.needs_state
}

/// How long trouble that is over may still make somebody leave a view: until an unacked prepare is sent
/// again, by when its primary may have given up; until the others have waited for that; and until their
/// votes count no more.
fn patience(pace: &Pace) -> u64 {
    let waits = [
        pace.resend_ticks_max,
        pace.heartbeat_wait_ticks,
        pace.vote_expiry_ticks,
        2 * pace.heartbeat_ticks,
    ];
    waits.into_iter().map(u64::from).sum()
}

/// What a voter gave as its reason, said of itself.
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
