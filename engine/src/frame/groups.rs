//! A summary of each consensus group, for the web UI's group selector.

use serde::Serialize;
use vsr::ids::{GROUP_METADATA, GroupId, Op, ReplicaId, View};
use vsr::io::Status;
use vsr::shard::owner;

use crate::diagnosis::membership::group_name;
use crate::sim::Simulator;

/// A summary of one consensus group across all replicas.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct GroupFrame {
    pub(crate) id: GroupId,
    pub(crate) name: String,
    pub(crate) plane: Plane,
    pub(crate) shard: u8,
    /// The primary of the latest view, if that view has started.
    pub(crate) primary: Option<ReplicaId>,
    pub(crate) view: View,
    pub(crate) commit_max: Op,
    pub(crate) head: Op,
}

/// The kind of state that a consensus group replicates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Plane {
    /// Cluster metadata, including which topic partitions exist.
    Metadata,
    /// The messages of one topic partition.
    Partition,
}

pub(super) fn group_frame(simulator: &Simulator, id: GroupId) -> GroupFrame {
    let mut frame = GroupFrame {
        id,
        name: group_name(simulator, id),
        plane: if id == GROUP_METADATA {
            Plane::Metadata
        } else {
            Plane::Partition
        },
        shard: owner(id, simulator.current_settings().shards.count).0,
        primary: None,
        view: simulator.voters(id).view,
        commit_max: Op(0),
        head: Op(0),
    };
    for replica in (0..simulator.current_settings().cluster.replicas).map(ReplicaId) {
        let Some(group) = simulator.group(replica, id) else {
            continue;
        };
        let group = group.borrow();
        let core = &group.replica;
        if core.view() > frame.view {
            frame.view = core.view();
            frame.primary = None;
        }
        if core.view() == frame.view && core.is_primary() && core.status() == Status::Normal {
            frame.primary = Some(replica);
        }
        frame.commit_max = frame.commit_max.max(core.commit_max());
        frame.head = frame.head.max(core.log().head());
    }
    frame
}
