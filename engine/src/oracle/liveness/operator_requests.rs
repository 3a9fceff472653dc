//! I16 for an operator's request (`docs/membership.md`): it never stops a group that was serving. The rest of I16 demands
//! nothing without a healthy quorum of the current members, so it would excuse a request that gave one up.
//!
//! A group was serving if a healthy primary had a healthy, connected replication quorum for long enough that no vote against
//! it is left. If the faults stay as they are after the request, no client may wait for a whole bound in which no log advances.
//!
//! The exceptions are the faults that no probe can see: random loss, and links that stop only some messages.

use vsr::ReplicaSet;
use vsr::ids::{Tick, View};
use vsr::io::Status;

use super::active_faults::Connectivity;
use crate::oracle::configurations::{Configurations, Sizes};
use crate::oracle::invariant::Invariant;
use crate::oracle::view::{ClusterView, MemberView};
use crate::oracle::violation::{Report, format_seconds};
use crate::scenario::Verb;

#[derive(Debug, Default)]
pub(in crate::oracle) struct OperatorRequests {
    /// The view that is serving, and since when it has with the present faults.
    serving: Option<(View, Tick)>,
    /// The last check at which that had lasted long enough.
    settled_at: Option<Tick>,
    /// The latest request, and a tick before it at which the group was serving.
    request: Option<(Verb, Tick)>,
    /// A sum that changes with any log, and the last tick at which it changed or no client waited.
    progress: (u64, Tick),
}

impl OperatorRequests {
    pub(in crate::oracle) fn on_request(&mut self, verb: Verb, now: Tick) {
        let served = self.settled_at.or(self.request.map(|it| it.1));
        self.request = served.map(|it| (verb, it));
        self.progress.1 = now;
    }

    pub(in crate::oracle) fn is_judged(&self) -> bool {
        self.request.is_some()
    }

    /// `progress` is `None` unless a client that reaches the replicas waits. It gives a sum that changes whenever a
    /// replica is sent new data, and that client's mean delay.
    pub(in crate::oracle) fn check_periodically(
        &mut self,
        (members, known, sizes): (&[MemberView], &Configurations, Sizes),
        (view, connectivity): (&ClusterView, &Connectivity),
        progress: impl FnOnce() -> Option<(u64, u32)>,
        report: &mut Report,
    ) {
        let (now, timing) = (view.tick, connectivity.timing);
        let faults_changed = connectivity.faults_frozen_since(now);
        let serving = (faults_changed < now)
            .then(|| serving_view(members, known, sizes, connectivity))
            .flatten();
        self.serving
            .take_if(|it| Some(it.0) != serving || it.1 < faults_changed);
        self.serving = self.serving.or(serving.map(|it| (it, now)));
        let votes_last = u64::from(timing.heartbeat_wait_ticks + timing.vote_expiry_ticks);
        self.settled_at = self
            .serving
            .filter(|it| now.0 >= it.1.0 + votes_last)
            .map(|_| now);

        self.request.take_if(|it| it.1 < faults_changed);
        let Some((verb, _)) = self.request else {
            return;
        };
        let logs: u64 = members.iter().map(|it| it.held.0 + it.commit_min.0).sum();
        let Some((news, client_delay)) = progress() else {
            self.progress = (0, now);
            return;
        };
        if news + logs != self.progress.0 {
            self.progress = (news + logs, now);
        }
        let backoff = members
            .iter()
            .fold(0, |most, it| it.view_change_wait.max(most));
        let ticks = now.0 - self.progress.1.0;
        let links = (connectivity.healthy, connectivity.healthy);
        let deadlines = connectivity.client_deadlines(links, client_delay);
        if ticks <= deadlines.progress(sizes.machines, backoff) {
            return;
        }
        self.request = None;
        if !view.weather.has_selective_links() && report.causes.are_assumptions_met() {
            let text = |time: String| {
                format!(
                    "the group was serving until the request {verb}, and then committed nothing for {time}, although no fault had changed"
                )
            };
            let description = text(format!("{ticks} ticks"));
            let replicas = sizes.members(known.current().view);
            report.violated(Invariant::Availability, None, replicas, description, |_| {
                text(format_seconds(ticks))
            });
        }
    }
}

/// The view of a healthy primary that has a replication quorum of healthy backups with its log, and has no handover pending.
fn serving_view(
    members: &[MemberView],
    known: &Configurations,
    sizes: Sizes,
    connectivity: &Connectivity,
) -> Option<View> {
    let view = members.iter().map(|it| it.view).max()?;
    let primary = members.get(usize::from(view.primary(sizes.machines).0))?;
    let following = members
        .iter()
        .filter(|it| it.status == Status::Normal && it.view == view && !it.needs_state);
    let quorum = following
        .map(|it| it.replica)
        .collect::<ReplicaSet>()
        .intersection(sizes.members(view))
        .intersection(connectivity.healthy)
        .intersection(connectivity.connected_to(primary.replica));
    let has_quorum =
        quorum.contains(primary.replica) && quorum.len() >= sizes.quorums(view).replication;
    (has_quorum && !primary.abdicated && !known.is_sealed(primary)).then_some(view)
}
