//! Records each replica's role over time, by reading its state at the end of each tick that can have changed it.

use serde::Serialize;
use vsr::Replica;
use vsr::collections::VecMap;
use vsr::ids::{GroupId, ReplicaId, Tick, View};
use vsr::io::Status;

use super::cluster::Cluster;
use crate::trace::activity::{is_forgettable, sampling_step};

/// A lane forgets old, brief roles at every multiple of this length.
const THINNING_INTERVAL: usize = 256;

/// What a replica does in a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "LaneRole"))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Role {
    Primary,
    /// It still acts as primary, although a later view has started.
    StalePrimary,
    Backup,
    ViewChange,
    /// After a restart or a wipe.
    Recovering,
    Spare,
    Down,
    /// A primary that has stopped its heartbeats, because nothing commits.
    Abdicated,
}

#[derive(Clone, Copy)]
pub(crate) struct RoleSpan {
    pub(crate) role: Role,
    /// Zero if the replica follows none.
    pub(crate) view: View,
    pub(crate) from: Tick,
    pub(crate) until: Option<Tick>,
}

impl RoleSpan {
    /// Whether it lasts, or covered a multiple of `step`.
    pub(crate) fn is_sampled(&self, step: u64) -> bool {
        self.until
            .is_none_or(|end| self.from.0.next_multiple_of(step) < end.0)
    }
}

#[derive(Default)]
pub(crate) struct RoleLog {
    lanes: VecMap<(GroupId, ReplicaId), Vec<RoleSpan>>,
    /// At the last update: which nodes were up, and the state of each of the cluster's `members`.
    up: u32,
    members: Vec<(bool, Status, View, bool)>,
}

impl RoleLog {
    /// Oldest first, with gaps where roles have been forgotten.
    pub(crate) fn lane(&self, group: GroupId, replica: ReplicaId) -> &[RoleSpan] {
        self.lanes.get(&(group, replica)).map_or(&[], Vec::as_slice)
    }

    pub(super) fn retain_groups(&mut self, groups: &[GroupId]) {
        self.lanes.retain(|key, _| groups.contains(&key.0));
        self.members.clear();
    }

    /// Roles rarely change, and the checkers' copy of the state shows that far more cheaply than the replicas do.
    #[inline]
    pub(super) fn update(&mut self, cluster: &Cluster) {
        let up = cluster
            .nodes
            .iter()
            .fold(0, |bits, node| bits << 1 | u32::from(node.up));
        let members = || {
            let members = cluster.members.iter();
            members.map(|it| (it.up, it.status, it.view, it.abdicated))
        };
        let is_same = self.members.len() == cluster.members.len()
            && members()
                .zip(&self.members)
                .all(|(now, before)| now == *before);
        if !is_same || up != self.up || cluster.record().view_moved == Some(cluster.tick) {
            (self.up, self.members) = (up, members().collect());
            self.read_replicas(cluster);
        }
    }

    #[cold]
    fn read_replicas(&mut self, cluster: &Cluster) {
        for &group in &cluster.groups {
            let started = cluster.record().progress(group).started.map(|it| it.view);
            for id in cluster.replica_ids() {
                let lane = self.lanes.entry((group, id)).or_default();
                let (role, view) = match cluster.group(id, group) {
                    Some(state) => role_of(&state.borrow().replica, started),
                    None if !cluster.node(id).up => (Role::Down, View(0)),
                    None if lane.is_empty() => continue,
                    None => (Role::Recovering, View(0)),
                };
                if lane
                    .last()
                    .is_none_or(|it| (it.role, it.view) != (role, view))
                {
                    if let Some(last) = lane.last_mut() {
                        last.until = Some(cluster.tick);
                    }
                    lane.push(RoleSpan {
                        role,
                        view,
                        from: cluster.tick,
                        until: None,
                    });
                    if lane.len().is_multiple_of(THINNING_INTERVAL) {
                        thin(lane, cluster.tick);
                    }
                }
            }
        }
    }
}

pub(crate) fn role_of(replica: &Replica, started: Option<View>) -> (Role, View) {
    let role = match replica.status() {
        _ if replica.is_spare() => return (Role::Spare, View(0)),
        Status::Normal if !replica.is_primary() => Role::Backup,
        Status::Normal if replica.has_abdicated() => Role::Abdicated,
        Status::Normal if started > Some(replica.view()) => Role::StalePrimary,
        Status::Normal => Role::Primary,
        Status::ViewChange => Role::ViewChange,
        _ => return (Role::Recovering, View(0)),
    };
    (role, replica.view())
}

/// Forgets old, brief roles, except at ticks that are the same for all lanes.
fn thin(lane: &mut Vec<RoleSpan>, now: Tick) {
    let step = sampling_step(now);
    lane.retain(|it| it.is_sampled(step) || !is_forgettable(it.from, it.until.unwrap_or(now), now));
}
