//! Proves that a stalled core could not have converged, because the data that it needs is lost or
//! unreachable. A stall caused by the protocol must never get a proof.
//!
//! A proof holds only for a core that has stopped making progress. Before that, messages in flight may still complete a
//! view change, and a `replicated` group may still drop an op that has no copy.

use vsr::ReplicaSet;
use vsr::ids::{GROUP_METADATA, GroupId, Op, Process, ReplicaId, View};
use vsr::io::Status;
use vsr::message::MessageKind;

use crate::oracle::{
    ActiveFaults, DurableState, Stall, Unconverged, prove_missing_body, prove_view_change_stall,
};
use crate::scenario::GroupName;
use crate::scenario::fault::Ability;
use crate::sim::cluster::Cluster;
use crate::sim::cluster::members::Voters;
use crate::sim::cluster::storage::Storage;
use crate::sim::stall_cause::{ExpectedStall, StallCause};

/// Proves every group's stall, or returns the first group without a proof. The cause in the result
/// is that of the first group.
pub(super) fn prove_stalls(
    cluster: &Cluster,
    core: &[ReplicaId],
    stalls: &[(GroupId, Unconverged)],
) -> Result<Option<ExpectedStall>, (GroupId, String)> {
    let proofs = stalls.iter().map(|(group, reason)| {
        prove_group(cluster, core, *group, reason, stalls).map_err(|text| (*group, text))
    });
    let stalls = proofs.collect::<Result<Vec<_>, _>>()?;
    Ok(stalls.into_iter().reduce(|all, next| ExpectedStall {
        proof: format!("{}; {}", all.proof, next.proof),
        ..all
    }))
}

/// Proves that one group cannot make progress. The error describes its unexplained stall.
pub(super) fn prove_group(
    cluster: &Cluster,
    core: &[ReplicaId],
    group: GroupId,
    reason: &Unconverged,
    stalls: &[(GroupId, Unconverged)],
) -> Result<ExpectedStall, String> {
    let (healed, members) = (core, voters_at_work(cluster, core, group));
    let core = &Vec::from_iter(
        core.iter()
            .copied()
            .filter(|&it| members.members.contains(it)),
    )[..];
    let storages = || core.iter().map(|&replica| cluster.storage(replica, group));
    let (wiped, voters) = split_wiped(cluster, core, group);
    let disks = voters
        .iter()
        .map(|&it| cluster.storage(it, group).durable_state());
    let disks: Vec<DurableState> = disks.flatten().collect();
    let (count, quorums) = (members.members.len(), members.quorums);
    let prefix = match cluster.group_name(group) {
        None => String::new(),
        // The first topic partition is the default, so it needs a name only beside another group.
        Some(GroupName::Partition(0)) if stalls.len() == 1 => String::new(),
        Some(GroupName::Partition(index)) => format!("in topic partition {index}, "),
        Some(GroupName::Metadata) => "in the metadata group, ".into(),
    };
    let reason = format!("{prefix}{}", reason.text);
    let expected = |cause, proof: &str| ExpectedStall::new(cause, format!("{reason}, and {proof}"));
    if let Some(proof) = core.iter().find_map(|&it| wrong_cluster_size(cluster, it)) {
        return Ok(expected(StallCause::WrongClusterSize, &proof));
    }
    let metadata = stalls.iter().find(|(id, _)| *id == GROUP_METADATA);
    if group != GROUP_METADATA && storages().any(|it| it.superblock().is_none()) {
        // A stalled metadata group explains this stall, since it announces topic partitions.
        let proof = metadata.map(|(id, reason)| prove_group(cluster, healed, *id, reason, stalls));
        // A wiped machine must rebuild that group even as a spare, without which the group converges.
        let proof = proof.and_then(Result::ok).or_else(|| {
            let mut unopened = storages().filter(|it| it.superblock().is_none());
            unopened.find(|it| cluster.storage(it.replica, GROUP_METADATA).is_rebuilding())?;
            let voters = voters_at_work(cluster, healed, GROUP_METADATA);
            let proof = unreachable_primary(cluster, healed, GROUP_METADATA, voters)?;
            Some(ExpectedStall::new(StallCause::PrimaryUnreachable, proof))
        });
        let Some(stall) = proof else {
            return Err(reason);
        };
        let proof = format!("{reason}; {}", stall.proof);
        return Ok(ExpectedStall { proof, ..stall });
    }
    let can_rebuild =
        voters.len() < core.len() && can_rebuild_others(cluster, &voters, group, members);
    let stall = if can_rebuild {
        prove_missing_body(&disks)
    } else {
        match prove_view_change_stall(&disks, count, quorums) {
            // Wiped replicas report and serve their entries too, so a complete cluster can always merge.
            Some(Stall::TooFewTrusted { .. }) if core.len() == usize::from(count) => {
                prove_missing_body(&Vec::from_iter(
                    storages().filter_map(Storage::durable_state),
                ))
            }
            stall => stall,
        }
    };
    let wiped = ReplicaSet::from_iter(wiped);
    if let Some(stall) = stall.filter(|stall| {
        is_caused_by_faults(cluster, stall, disks.len() < usize::from(count), group)
            && !can_a_spare_help(cluster, stall, core, group)
            && !can_replay_handover(cluster, stall, healed, group)
    }) {
        let proof = match wiped.is_empty() {
            true => stall.to_string(),
            false => format!("{stall} ({wiped} lost all data in a disk wipe)"),
        };
        return Ok(expected(StallCause::from(&stall), &proof));
    }
    let need = quorums.blocking_view_change(count);
    if !wiped.is_empty() && voters.len() < usize::from(need) {
        let (have, s) = (voters.len(), if need == 1 { "" } else { "s" });
        let proof = format!(
            "rebuilding {wiped} after a disk wipe takes responses from {need} replica{s}, to intersect every \
             view change quorum, and only {have} can respond"
        );
        return Ok(expected(StallCause::TooFewVoters, &proof));
    }
    let has_inherited = |&it: &ReplicaId| has_inherited_handover(cluster, it, group);
    let (have, need) = (voters.len(), quorums.replication);
    if !wiped.is_empty() && have < usize::from(need) && voters.iter().any(has_inherited) {
        let proof = format!(
            "rebuilding {wiped} after a disk wipe must wait for a handover of an earlier view, which needs {need} \
             acks, and only {have} can ack"
        );
        return Ok(expected(StallCause::TooFewVoters, &proof));
    }
    match unreachable_primary(cluster, healed, group, members) {
        Some(proof) => Ok(expected(StallCause::PrimaryUnreachable, &proof)),
        None => Err(reason),
    }
}

/// Whether a running replica's log ends with a handover of its configuration, which an earlier view prepared.
fn has_inherited_handover(cluster: &Cluster, replica: ReplicaId, group: GroupId) -> bool {
    cluster.group(replica, group).is_some_and(|running| {
        let state = &running.borrow().replica;
        let last = state.log().header(state.log().head());
        last.is_some_and(|it| it.view < state.view() && it.view_after().base() > state.view())
    })
}

/// The configuration that must make progress: the newest whose handover a healed machine has executed, or that one has entered.
fn voters_at_work(cluster: &Cluster, core: &[ReplicaId], group: GroupId) -> Voters {
    let states = cluster
        .members
        .iter()
        .filter(|it| it.group == group && core.contains(&it.replica));
    let (view, executed) = states.fold((View(0), Op(0)), |(view, op), it| {
        (
            view.max(if it.is_spare() { view } else { it.view }),
            op.max(it.commit_min),
        )
    });
    let record = cluster.record();
    let chain = record
        .oracles
        .configurations(group)
        .map_or(&[][..], |it| &it.chain);
    let reached = chain
        .iter()
        .rfind(|it| it.handover <= executed || it.view <= view);
    cluster.voters_in(
        reached
            .copied()
            .unwrap_or(record.oracles.configuration(group))
            .view,
    )
}

/// Splits the core into the replicas that are rebuilding after a wipe, and those that can vote.
fn split_wiped(
    cluster: &Cluster,
    core: &[ReplicaId],
    group: GroupId,
) -> (Vec<ReplicaId>, Vec<ReplicaId>) {
    let is_wiped = |&&it: &&ReplicaId| cluster.storage(it, group).is_rebuilding();
    core.iter().partition(is_wiped)
}

/// A replica refuses to start from a disk that was formatted for another cluster size.
fn wrong_cluster_size(cluster: &Cluster, replica: ReplicaId) -> Option<String> {
    let superblock = cluster.storage(replica, GROUP_METADATA).superblock()?;
    let size = superblock.config().replica_count;
    (size != cluster.run.cluster.replicas)
        .then(|| format!("R{replica}'s disk was wiped and formatted for a cluster of {size}"))
}

/// A wiped replica must rebuild from the primary, the only replica that knows everything it acked. Returns a proof if
/// that primary is running outside the core, is disconnected from it, and still reaches too many backups for a view
/// change to start.
fn unreachable_primary(
    cluster: &Cluster,
    core: &[ReplicaId],
    group: GroupId,
    all: Voters,
) -> Option<String> {
    let count = cluster.run.cluster.replicas;
    let (mut wiped, mut voters) = split_wiped(cluster, core, group);
    voters.retain(|&it| all.members.contains(it));
    wiped.retain(|&it| cluster.needed_machines().contains(it));
    let state = cluster.view();
    let members = voters.iter().filter_map(|&it| state.member(it, group));
    let primary = members.map(|it| it.view).max()?.primary(count);
    let hears = |replica: ReplicaId, other: ReplicaId| {
        cluster.is_free(Process::Replica(other), Process::Replica(replica))
    };
    let hears_heartbeats = |&&it: &&ReplicaId| {
        let link = (Process::Replica(primary), Process::Replica(it));
        let kind = MessageKind::Commit;
        cluster.network.passes(cluster.tick.0, link, kind, group)
    };
    let cut_off = voters.len() - voters.iter().filter(hears_heartbeats).count();
    let is_outside = !core.contains(&primary) && cluster.faults_of(primary).allows(Ability::Run);
    let stays_primary = cut_off < usize::from(all.quorums.view_change);
    let is_disconnected = |&it: &ReplicaId| !hears(it, primary) || !hears(primary, it);
    let wiped = wiped.into_iter().find(is_disconnected)?;
    (is_outside && stays_primary).then(|| format!(
        "only the primary R{primary}, which is outside the core, knows what R{wiped} acked before its disk was wiped, \
         and they have no two-way connection"
    ))
}

/// Whether the lost snapshot is that of a handover, and a healthy spare within reach of the core has it.
fn can_a_spare_help(cluster: &Cluster, stall: &Stall, core: &[ReplicaId], group: GroupId) -> bool {
    let op = cluster.configuration(group).handover;
    let is_open = |from, to| cluster.is_free(Process::Replica(from), Process::Replica(to));
    let mut states = cluster.members.iter().filter(|it| it.group == group);
    *stall == Stall::SnapshotLost { op }
        && states.any(|it| {
            let spare = it.replica;
            it.is_spare()
                && it.up
                && !it.paused
                && (it.status, it.checkpoint, it.commit_min) == (Status::Normal, op, op)
                && core
                    .iter()
                    .all(|&it| is_open(it, spare) && is_open(spare, it))
        })
}

/// Whether the lost snapshot is that of a handover, and the healed machines have an earlier state and every entry since.
fn can_replay_handover(
    cluster: &Cluster,
    stall: &Stall,
    healed: &[ReplicaId],
    group: GroupId,
) -> bool {
    let op = cluster.configuration(group).handover;
    let storages = || healed.iter().map(|&it| cluster.storage(it, group));
    let mut checkpoints =
        storages().filter_map(|it| Some(it.superblock()?.checkpoint.header.clone()));
    let Some(mut lowest) =
        checkpoints.find(|it| it.op == op && *stall == Stall::SnapshotLost { op })
    else {
        return false;
    };
    let entries = Vec::from_iter(storages().flat_map(|it| it.prepares()));
    while let Some(parent) = entries
        .iter()
        .find(|it| it.header.checksum == lowest.parent)
    {
        lowest = parent.header.clone();
    }
    storages().any(|it| {
        !it.is_rebuilding()
            && it.has_snapshot()
            && (lowest.op.previous()..op).contains(&it.state_op())
    })
}

/// Whether injected faults explain the stall. A missing prepare must be on a replica outside the
/// core, or have been lost by a disk. Otherwise a view change chose an op that no replica ever had.
fn is_caused_by_faults(
    cluster: &Cluster,
    stall: &Stall,
    lacks_a_disk: bool,
    group: GroupId,
) -> bool {
    let Stall::BodyLost { op } = *stall else {
        return true;
    };
    let record = cluster.record();
    let mut replicas = cluster.replica_ids();
    lacks_a_disk
        || record.oracles.was_wiped(group, op)
        || replicas.any(|replica| record.oracles.is_damaged(replica, group, op))
}

/// Whether the voters can rebuild the wiped replicas, even if they are too few for a view change.
/// That takes `replica count - view change quorum + 1` of them, including the active primary of
/// their highest view.
fn can_rebuild_others(
    cluster: &Cluster,
    voters: &[ReplicaId],
    group: GroupId,
    all: Voters,
) -> bool {
    let count = cluster.run.cluster.replicas;
    let need = all.quorums.blocking_view_change(all.members.len());
    let state = cluster.view();
    let members = voters.iter().filter_map(|&it| state.member(it, group));
    let newest = members.max_by_key(|member| (member.view, member.status == Status::Normal));
    let has_primary = newest.is_some_and(|newest| {
        let primary = newest.view.primary(count);
        let member = state.member(primary, group);
        let member = member.filter(|_| voters.contains(&primary));
        member.is_some_and(|it| it.view == newest.view && it.status == Status::Normal)
    });
    has_primary && voters.len() >= usize::from(need)
}

#[cfg(test)]
mod tests;
