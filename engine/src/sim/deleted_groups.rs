//! Frees the checker, auditor, history and counter state of deleted groups, so that memory does not
//! grow with every topic partition ever created. Replicas and disks are not modified.
//!
//! A group is freed once no replica hosts it and no disk holds its data, even after a crash,
//! because nothing can then violate its invariants. A lagging or crashed replica keeps it alive.
//! State recreated by late packets is freed the same way.

use vsr::collections::VecSet;
use vsr::ids::GroupId;
use vsr::journal;

use crate::sim::cluster::Cluster;

pub(super) fn free_unused(cluster: &mut Cluster) {
    let record = cluster.record();
    let on_nodes = cluster.nodes.iter().flat_map(|node| node.durable.keys());
    let known = record.groups().chain(on_nodes.copied());
    let deleted = known.filter(|id| cluster.groups.binary_search(id).is_err());
    let deleted: VecSet<GroupId> = deleted.collect();
    drop(record);
    for group in deleted {
        if is_still_stored(cluster, group) {
            continue;
        }
        cluster.record_mut().drop_group(group);
        for node in &mut cluster.nodes {
            node.durable.remove(&group);
        }
    }
}

/// Whether any replica has data of the group, in memory or on disk.
fn is_still_stored(cluster: &Cluster, group: GroupId) -> bool {
    let range = journal::group_range(group);
    cluster.nodes.iter().any(|it| it.host.hosts(group))
        || cluster
            .replica_ids()
            .any(|replica| cluster.disk(replica).holds_any(&range))
}

#[cfg(test)]
mod tests;
