//! Whether each replica is part of a quorum. The page labels a side of a network partition with the best
//! outlook of its replicas.

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::ids::{GroupId, ReplicaId};
use vsr::kind::MessageKind;
use vsr::quorum::Quorums;

use super::lookahead::Prediction;
use crate::diagnosis::{Diagnosis, GroupPhase, Members, select};
use crate::scenario::fault::Ability;
use crate::sim::Simulator;

/// From best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum SideVerdict {
    /// Only a disabled rule allows this.
    CommitsWithoutQuorum,
    Commits,
    Elects,
    /// Its primary has a quorum, which no client reaches.
    Unreached,
    /// It has enough replicas, but they do not follow their primary yet, or no commit is predicted yet.
    Quorum,
    TooFewToCommit,
    TooFewToElect,
    NoQuorum,
    /// Running ahead saw no commit anywhere.
    Stalls,
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct Outlook {
    pub(crate) verdict: SideVerdict,
    /// The running members that it can exchange messages with, directly or through others, itself included.
    running: u8,
}

/// Who can exchange messages with whom.
pub(crate) struct Reach {
    /// By replica, as for [`Outlook::running`].
    components: Vec<ReplicaSet>,
    primaries: ReplicaSet,
    /// The running machines, including those that are not members.
    running: ReplicaSet,
    quorums: Quorums,
    /// The replication quorum with every rule enabled.
    configured: u8,
    is_lossy: bool,
}

impl Reach {
    pub(crate) fn new(simulator: &Simulator, group: GroupId) -> Self {
        let members = Members::new(simulator, group);
        let is_open = |from, to| {
            MessageKind::ALL
                .iter()
                .any(|&it| members.reaches(from, to, it))
        };
        let near = |id| select(members.running, &|it| is_open(id, it) && is_open(it, id));
        let machines = (0..simulator.current_settings().cluster.replicas).map(ReplicaId);
        let mut components = Vec::from_iter(machines.clone().map(near));
        for through in members.all.iter() {
            let theirs = components[usize::from(through.0)];
            for ours in components.iter_mut().filter(|it| it.contains(through)) {
                *ours = ours.union(theirs);
            }
        }
        Self {
            components,
            primaries: members.those(&|it| it.is_normal_primary()),
            running: machines
                .filter(|&it| members.can(it, Ability::Run))
                .collect(),
            quorums: members.quorums,
            configured: members.configured,
            is_lossy: simulator.current_settings().faults.network.loss_per_million > 0,
        }
    }

    /// `present` is `None` for a partition that is only previewed. An empty prediction stands for none.
    pub(crate) fn outlooks(
        &self,
        present: Option<&Diagnosis>,
        may_miscount: bool,
        ahead: &Prediction,
    ) -> Vec<Outlook> {
        let quorum = present.map(|it| it.quorum).unwrap_or_default();
        let is_hopeless = present.is_some_and(|it| it.phase == GroupPhase::NoQuorum);
        // If that side already has a primary with a quorum, the predicted view change may not happen.
        let has_primary =
            present.is_some_and(|it| ahead.electing.contains(it.primary)) && !quorum.is_empty();
        let serving = ahead
            .committing
            .union(ahead.electing)
            .union(ahead.unreached);
        let outlook = |(id, component): (ReplicaId, &ReplicaSet)| {
            let running = component.len();
            let is_short = running < self.quorums.replication;
            let is_electing = ahead.electing.contains(id) && !has_primary;
            let is_committing = ahead.committing.contains(id) || is_electing;
            let lacks_primary = component.without(self.primaries) == *component;
            // If only the primary is known to commit, any replica that it reaches may be in its quorum.
            let is_undecided =
                serving.len() == 1 && serving.without(*component).is_empty() && !is_short;
            // A replica that bridges two sides votes with this one as soon as it misses enough heartbeats.
            let may_elect =
                self.is_lossy && !serving.is_empty() && running >= self.quorums.view_change;
            let is_undecided = is_undecided || may_elect;
            let verdict = match () {
                () if is_committing && running < self.configured => {
                    SideVerdict::CommitsWithoutQuorum
                }
                () if is_committing && is_electing => SideVerdict::Elects,
                // The view that will commit is still starting, or waiting for its backups.
                () if is_committing && quorum.is_empty() && present.is_some() => {
                    match present.map(|it| it.phase) {
                        Some(GroupPhase::DoViewChange | GroupPhase::Merge) if lacks_primary => {
                            SideVerdict::Elects
                        }
                        _ => SideVerdict::Quorum,
                    }
                }
                () if is_committing => SideVerdict::Commits,
                () if is_short && (!self.running.contains(id) || !may_miscount) => {
                    SideVerdict::TooFewToCommit
                }
                () if ahead.unreached.contains(id) => SideVerdict::Unreached,
                () if ahead.electing.contains(id) => SideVerdict::Quorum,
                () if quorum.contains(id) && !ahead.is_complete => SideVerdict::Quorum,
                () if !is_hopeless && (!ahead.is_complete || may_miscount || is_undecided) => {
                    SideVerdict::Unknown
                }
                () if lacks_primary && running < self.quorums.view_change => {
                    SideVerdict::TooFewToElect
                }
                () if is_hopeless || !serving.is_empty() => SideVerdict::NoQuorum,
                () => SideVerdict::Stalls,
            };
            let claims_quorum = matches!(verdict, SideVerdict::Unreached | SideVerdict::Quorum);
            let verdict = match claims_quorum && running < self.configured {
                true => SideVerdict::Unknown,
                false => verdict,
            };
            Outlook { verdict, running }
        };
        (0..)
            .map(ReplicaId)
            .zip(&self.components)
            .map(outlook)
            .collect()
    }
}
