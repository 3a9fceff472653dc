//! Undoes injected faults, for some replicas or for the whole cluster. Damaged data stays damaged.

use vsr::ids::{ClientId, Process, ReplicaId};

use super::spans::{FaultLog, Span};
use crate::oracle::ActiveFaults;
use crate::scenario::{Links, Verb};
use crate::sim::cluster::Cluster;

/// The actions that heal every link, disk, clock and replica.
pub(crate) fn healing_verbs(cluster: &Cluster) -> Vec<Verb> {
    let mut verbs = undo_all(&FaultLog::default().active(cluster));
    if !verbs.contains(&Verb::Heal) {
        verbs.insert(0, Verb::Heal);
    }
    verbs
}

/// The actions that undo all of these faults, when run in one tick.
pub(crate) fn undo_all(spans: &[Span]) -> Vec<Verb> {
    let mut verbs = Vec::new();
    if spans.iter().any(|it| it.fault.kind.is_on_link()) {
        verbs.push(Verb::Heal);
    }
    // A replica must not boot from a disk that is still faulty.
    for is_on_disk in [true, false] {
        for span in spans {
            let kind = span.fault.kind;
            let replica = span.target.0.replica();
            let replica = replica.filter(|_| !kind.is_on_link() && kind.is_on_disk() == is_on_disk);
            for verb in replica.map_or(Vec::new(), |it| kind.undo(Links::of_replica(it))) {
                if !verbs.contains(&verb) {
                    verbs.push(verb);
                }
            }
        }
    }
    // The crash that corrects a cluster size also ends a pause.
    let all = verbs.clone();
    verbs.retain(|verb| !matches!(verb, Verb::Resume(it) if all.contains(&Verb::Crash(*it))));
    verbs
}

/// Whether no fault impairs any replica, or the link between any two.
pub(crate) fn is_healed(cluster: &Cluster) -> bool {
    cluster.replica_ids().all(|from| {
        let is_free = |to| cluster.is_free(Process::Replica(from), Process::Replica(to));
        !cluster.faults_of(from).impairs() && cluster.replica_ids().all(is_free)
    })
}

/// Clears the disk faults of these replicas, connects them to each other and starts them.
pub(crate) fn heal_core(cluster: &mut Cluster, core: &[ReplicaId]) {
    for &replica in core {
        let disk = cluster.disk(replica);
        disk.faults()
            .iter()
            .for_each(|it| disk.set_fault(it, false));
    }
    let members = core.iter().copied().map(Process::Replica).collect();
    cluster.network.heal_among(cluster.tick.0, members);
    // Clients must reach every replica, because the primary may be outside the core.
    for replica in cluster.replica_ids() {
        let clients = (0..cluster.run.cluster.clients).map(|id| Process::Client(ClientId(id)));
        let ends = clients.chain([Process::Replica(replica)]);
        cluster.network.heal_among(cluster.tick.0, ends.collect());
    }
    for &replica in core {
        if cluster.has_wrong_cluster_size(replica) {
            cluster.crash(replica);
        }
        let node = cluster.node(replica);
        if !node.up {
            cluster.restart(replica);
        } else if node.paused {
            cluster.set_paused(replica, false);
        }
    }
}
