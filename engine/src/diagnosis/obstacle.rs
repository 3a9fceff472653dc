//! The diagnosis without its sentences, cheap enough to sample throughout a replay.

use vsr::ids::{ClientId, GroupId, ReplicaId, View};
use vsr::io::Status;
use vsr::kind::MessageKind;

use super::blocker::{Blocker, Kind};
use super::members::{Members, connections};
use crate::sim::Simulator;

/// A primary that has committed nothing for this long could not serve a new request either.
const BACKLOG_TICKS: u64 = 30;

/// What a group or one of its clients is waiting for.
#[derive(Clone, Copy)]
pub(crate) struct Obstacle {
    pub(crate) blocker: Blocker,
    /// The view that is serving, or else the newest, and its primary.
    pub(crate) view: View,
    pub(crate) primary: ReplicaId,
    pub(crate) has_view_started: bool,
    /// Whether that primary has a quorum.
    pub(crate) is_serving: bool,
    /// Whether a link between running members blocks messages of replication or of a view change.
    pub(crate) is_link_blocked: bool,
}

impl Obstacle {
    /// `None` while a primary has a quorum.
    pub(crate) fn of(simulator: &Simulator, group: GroupId) -> Option<Self> {
        Self::of_client(simulator, group, None, false)
    }

    /// With a client that is waiting, there always is one. The reply to a committed request waits for no other op.
    pub(crate) fn of_client(
        simulator: &Simulator,
        group: GroupId,
        client: Option<ClientId>,
        is_committed: bool,
    ) -> Option<Self> {
        if !simulator.group_ids().contains(&group) {
            return None;
        }
        let (members, progress) = (
            Members::new(simulator, group),
            simulator.record().progress(group),
        );
        let serving = members.serving_primary();
        let is_serving = serving.is_some();
        let (blocker, view) = match serving {
            None => (members.group_blocker().0, members.newest_view),
            Some(primary) => {
                let it = members.evidence(primary.view());
                let connection =
                    connections(simulator, group).find(|it| Some(it.client()) == client);
                let is_stalled =
                    !is_committed && progress.committed_at.0 + BACKLOG_TICKS < simulator.tick().0;
                let blocker = connection.map(|it| members.client_blocker(&primary, it, is_stalled));
                // A client opens its connection to a group with its first request.
                (
                    blocker.or(client.map(|_| it.is(Kind::RequestInFlight)))?,
                    primary.view(),
                )
            }
        };
        let started = progress
            .started
            .map_or(simulator.current_settings().first_view(), |it| it.view);
        Some(Self {
            blocker,
            view,
            primary: members.primary_of(view),
            has_view_started: view <= started,
            is_serving,
            is_link_blocked: members.has_blocked_link(),
        })
    }

    /// Whether too few members can ack, vote or supply an op, for as long as the faults last.
    pub(crate) fn lacks_quorum(&self) -> bool {
        use Kind::{OpLost, SnapshotLost, TooFewToCommit, TooFewToElect, TooFewTrusted};
        matches!(
            self.blocker.kind,
            SnapshotLost | OpLost | TooFewToCommit | TooFewToElect | TooFewTrusted
        )
    }
}

impl Members<'_> {
    fn has_blocked_link(&self) -> bool {
        use MessageKind::{Commit, DoViewChange, Prepare, PrepareOk, StartView, StartViewChange};
        let kinds = [
            Prepare,
            PrepareOk,
            Commit,
            StartViewChange,
            DoViewChange,
            StartView,
        ];
        let is_blocked = |from, to| kinds.iter().any(|&kind| !self.reaches(from, to, kind));
        (self.running.iter()).any(|from| self.running.iter().any(|to| is_blocked(from, to)))
    }
}

/// Whether a primary serves, every running member that it reaches has caught up, and no client has waited for long.
pub(crate) fn has_settled(simulator: &Simulator, group: GroupId) -> bool {
    let (members, progress) = (
        Members::new(simulator, group),
        simulator.record().progress(group),
    );
    let Some(primary) = members.serving_primary() else {
        return false;
    };
    let (now, id) = (simulator.tick(), primary.config().replica);
    let following = members.those(&|it| {
        (it.status(), it.view()) == (Status::Normal, primary.view())
            && progress.lag(it.complete_through(), now) == 0
    });
    let mut sent = connections(simulator, group).filter_map(|it| it.first_sent_at());
    members.ackers(id).without(following).is_empty()
        && super::membership::pending_change(simulator, group).is_none()
        && sent.all(|it| it.0 + BACKLOG_TICKS >= now.0)
}
