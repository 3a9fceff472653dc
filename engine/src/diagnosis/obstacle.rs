//! Whether a group can commit or has settled, without the sentences of its diagnosis.

use vsr::ids::GroupId;
use vsr::io::Status;

use super::blocker::{Blocker, Kind};
use super::members::{Members, connections};
use crate::sim::Simulator;

/// A primary that has committed nothing for this long could not serve a new request either.
const BACKLOG_TICKS: u64 = 30;

/// Why no primary of a group has a quorum. `None` while one has.
pub(crate) fn obstacle(simulator: &Simulator, group: GroupId) -> Option<Blocker> {
    let members = simulator
        .group_ids()
        .contains(&group)
        .then(|| Members::new(simulator, group))?;
    members
        .serving_primary()
        .is_none()
        .then(|| members.group_blocker().0)
}

impl Blocker {
    /// Whether too few members can ack, vote or supply an op, for as long as the faults last.
    pub(crate) fn lacks_quorum(&self) -> bool {
        use Kind::{OpLost, SnapshotLost, TooFewToCommit, TooFewToElect, TooFewTrusted};
        matches!(
            self.kind,
            SnapshotLost | OpLost | TooFewToCommit | TooFewToElect | TooFewTrusted
        )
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
