//! Random page cache faults: turns some crashes into kills, cuts the power after a kill, and lets
//! some power cuts keep part of the cache.

use vsr::ids::ReplicaId;

use super::atlas::nemesis_view;
use crate::prng::{Purpose, Rng};
use crate::scenario::{PageCacheFaults, Verb};
use crate::sim::cluster::Cluster;

/// About the time in which a boot reads the disk and rewrites headers and superblocks.
const BOOT_TICKS: u64 = 6;

/// Draws how a replica that was picked for a random crash goes down.
pub(super) fn draw_stop(
    cluster: &Cluster,
    faults: PageCacheFaults,
    replica: ReplicaId,
    verbs: &mut Vec<Verb>,
) {
    let mut rng = rng(cluster, replica, 0);
    if cluster.node(replica).up && rng.chance(faults.kill_per_million) {
        return verbs.push(Verb::Kill(replica));
    }
    if rng.chance(faults.partial_writeback_per_million) {
        verbs.push(Verb::PartialWriteback(replica));
    }
    verbs.push(Verb::Crash(replica));
}

/// Whether a killed replica is stopped again in this tick: by a power cut while its cache is dirty,
/// or by either fault while it boots. Random crashes alone would rarely hit so short a window.
pub(super) fn is_stopped_again(
    cluster: &Cluster,
    faults: PageCacheFaults,
    replica: ReplicaId,
) -> bool {
    let node = cluster.node(replica);
    if !node.was_killed || faults.second_stop_per_million == 0 {
        return false;
    }
    // Stopping a replica that cannot vote yet keeps within `min-survivors`.
    let is_booting =
        || cluster.tick.0 <= node.since.0 + BOOT_TICKS && !nemesis_view(cluster, replica).can_vote;
    let per_million = match node.up {
        true if is_booting() => faults.second_stop_per_million,
        // Most dirty caches should last until the restart.
        false if cluster.disk(replica).is_dirty() => faults.second_stop_per_million / 20,
        _ => return false,
    };
    rng(cluster, replica, 1).chance(per_million)
}

fn rng(cluster: &Cluster, replica: ReplicaId, draw: u64) -> Rng {
    let key = [cluster.tick.0, draw << 8 | u64::from(replica.0)];
    Rng::keyed(cluster.seeds.faults, Purpose::Kill, key)
}
