//! Records each replica's role over time, by reading its state at the end of each tick.

use serde::Serialize;

use super::cluster::Cluster;
use crate::collections::VecMap;
use crate::ids::{GroupId, ReplicaId, Tick, View};
use crate::trace::activity::is_forgettable;
use crate::vsr::Replica;
use crate::vsr::io::Status;

/// A lane forgets old, brief roles at every multiple of this length.
const THINNING_INTERVAL: usize = 256;

/// What a replica does in a group. Unstable.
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
}

/// A role and its view, from a tick until the next entry. The view is zero if the replica follows none.
pub(crate) type RoleChange = (Tick, Role, View);

#[derive(Default)]
pub(crate) struct RoleLog {
    lanes: VecMap<(GroupId, ReplicaId), Vec<RoleChange>>,
}

impl RoleLog {
    /// Oldest first.
    pub(crate) fn lane(&self, group: GroupId, replica: ReplicaId) -> &[RoleChange] {
        self.lanes.get(&(group, replica)).map_or(&[], Vec::as_slice)
    }

    pub(super) fn retain_groups(&mut self, groups: &[GroupId]) {
        self.lanes.retain(|key, _| groups.contains(&key.0));
    }

    pub(super) fn update(&mut self, cluster: &Cluster) {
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
                if lane.last().is_none_or(|it| (it.1, it.2) != (role, view)) {
                    lane.push((cluster.tick, role, view));
                    if lane.len().is_multiple_of(THINNING_INTERVAL) {
                        thin(lane, cluster.tick);
                    }
                }
            }
        }
    }
}

fn role_of(replica: &Replica, started: Option<View>) -> (Role, View) {
    let role = match replica.status() {
        _ if replica.is_spare() => return (Role::Spare, View(0)),
        Status::Normal if !replica.is_primary() => Role::Backup,
        Status::Normal if started > Some(replica.view()) => Role::StalePrimary,
        Status::Normal => Role::Primary,
        Status::ViewChange => Role::ViewChange,
        _ => return (Role::Recovering, View(0)),
    };
    (role, replica.view())
}

/// Lets each role take over the old, brief ones after it, but for no longer than one could see.
fn thin(lane: &mut Vec<RoleChange>, now: Tick) {
    let mut kept: Vec<RoleChange> = Vec::new();
    let mut dropped_since = None;
    for (index, &change) in lane.iter().enumerate() {
        let since = *dropped_since.get_or_insert(change.0);
        let until = lane.get(index + 1).map_or(now, |it| it.0);
        if kept.is_empty() || !is_forgettable(since, until, now) {
            kept.push(change);
            dropped_since = None;
        }
    }
    *lane = kept;
}
