//! When a configuration's limits begin to apply during a change of members (`docs/membership.md`, "What the fuzzer excuses").
//!
//! In each group, the new configuration's limits begin as follows:
//!
//! - Corrupt WAL slots and snapshots: when that machine begins to enter.
//! - Stopping a primary that a wiped member cannot do without: when that primary begins to enter.
//! - Failed fsyncs, and `min-survivors`: when the handover is executed.
//! - Wipes: when the handover is prepared. Before that, a wipe is limited only if the primary could still act on a
//!   survey report whose sender has been wiped, or is about to be.
//!
//! A request also forbids wipes of the old members, if one could stall the change with their quorums.

use vsr::ids::{GroupId, ReplicaId, View};

use crate::oracle::SurveyRound;
use crate::sim::cluster::Cluster;
use crate::sim::cluster::members::Voters;
use crate::sim::cluster::storage::Storage;

/// Whether a machine has begun to enter a configuration. Until then, that configuration relies on nothing in its memory, WAL
/// or snapshot. A rebuild can take it there directly.
pub(in crate::sim::faults) fn has_state_in(storage: Storage, voters: Voters) -> bool {
    voters.view.configuration() == 1
        || storage.newest_view() >= voters.view
        || storage.is_rebuilding()
}

/// The configurations that rely on what `replica` has in memory and on disk.
pub(in crate::sim::faults) fn relying_on(
    cluster: &Cluster,
    replica: ReplicaId,
    group: GroupId,
) -> Vec<Voters> {
    let mut committed = cluster.committed_in(group);
    let storage = cluster.storage(replica, group);
    committed.retain(|&it| it.members.contains(replica) && has_state_in(storage, it));
    committed
}

/// Whether a group has a configuration, or could hand over to it without noticing every wiped member, if `replica` is wiped now.
pub(super) fn is_exposed_to_wipe(
    cluster: &Cluster,
    replica: ReplicaId,
    group: GroupId,
    voters: Voters,
) -> bool {
    let is_wiped = |it| it == replica || cluster.storage(it, group).is_rebuilding();
    // A member counts towards the new quorums only if it has heard a possible primary.
    let is_misled = |round: &SurveyRound| {
        voters.members.iter().any(|it| {
            let heard = round.heard_by(it).intersection(voters.members);
            heard.len() >= voters.core_size().min(2) && is_wiped(it)
        })
    };
    voters.members.contains(replica)
        && (voters.view <= cluster.voters(group).view
            || any_named_view(cluster, group, &|it| it.base() == voters.view)
            || any_open_round(cluster, group, voters, &is_misled))
}

/// The highest view of a configuration that any disk of the group records.
pub(super) fn durable_view(cluster: &Cluster, group: GroupId, voters: Voters) -> Option<View> {
    let views = cluster
        .storages(group)
        .filter_map(|it| Some(it.superblock()?.view));
    views.filter(|it| it.base() == voters.view).max()
}

fn any_named_view(cluster: &Cluster, group: GroupId, test: &dyn Fn(View) -> bool) -> bool {
    let record = cluster.record();
    let known = record.oracles.configurations(group);
    known.is_some_and(|it| it.named_views().any(test))
}

/// Tests the survey rounds for a configuration whose primaries can still act on them.
fn any_open_round(
    cluster: &Cluster,
    group: GroupId,
    voters: Voters,
    test: &dyn Fn(&SurveyRound) -> bool,
) -> bool {
    let record = cluster.record();
    let Some(known) = record.oracles.configurations(group) else {
        return false;
    };
    cluster.replica_ids().any(|primary| {
        let round = known.surveys.round_of(primary);
        let is_open = cluster.group(primary, group).is_some_and(|running| {
            let state = &running.borrow().replica;
            state.is_normal_primary() && state.view() == round.view
        });
        is_open && round.wanted == voters.view && test(round)
    })
}

#[cfg(test)]
mod tests;
