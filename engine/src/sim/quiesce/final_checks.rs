//! The durability and state audits at the end of a run. They read disks and memory directly, so
//! they need no primary and work on a stalled or crashed cluster.

use vsr::ids::{GroupId, Op};

use crate::sim::cluster::Cluster;

/// Checks in every group that each acknowledged op still exists on some replica.
pub(crate) fn audit_durability(cluster: &Cluster) {
    for &group in &cluster.groups {
        let snapshot = newest_snapshot(cluster, group);
        let has_copy = |op, checksum| {
            cluster
                .storages(group)
                .any(|it| it.has_entry((op, checksum)))
        };
        let record = &mut *cluster.record_mut();
        let oracles = &mut record.oracles;
        // Only faults that the cluster need not survive can destroy every copy of a snapshot.
        let stored = cluster.storages(group).filter_map(|it| it.checkpoint());
        let lost = stored.max().filter(|_| !oracles.is_within_atlas());
        let checkpoints = (snapshot, lost.unwrap_or(snapshot));
        oracles.audit_durability(cluster.tick, group, checkpoints, &has_copy);
        record.record_violations();
    }
}

/// The highest op that any replica has in an intact snapshot.
fn newest_snapshot(cluster: &Cluster, group: GroupId) -> Op {
    let intact = cluster.storages(group).filter(|it| it.has_snapshot());
    let checkpoints = intact.filter_map(|storage| match storage.node.group(group) {
        Some(running) => {
            let running = &running.borrow().replica;
            Some(running.checkpoint().max(running.restored_checkpoint()))
        }
        None => storage.checkpoint(),
    });
    checkpoints.max().unwrap_or_default()
}

/// Compares the state machines of every running replica with the auditors' models.
pub(super) fn audit_state_machines(cluster: &Cluster) {
    let record = &mut *cluster.record_mut();
    for &id in &cluster.groups {
        for replica in cluster.replica_ids() {
            let Some(group) = cluster.group(replica, id) else {
                continue;
            };
            let group = group.borrow();
            record.counters.replicas_compared += 1;
            let executed = group.replica.commit_min();
            let auditors = &mut record.auditors;
            auditors.check_machine(id, replica, executed, &group.machine);
        }
    }
    record.counters.messages_compared = record.auditors.messages_compared();
}
