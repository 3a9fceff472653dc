//! The fault atlas: limits random (not scripted) disk faults to those the cluster must survive.
//!
//! A half-finished overwrite, which leaves one entry's header beside another's prepare, counts as a corrupt copy,
//! because it looks like a misdirected write. A snapshot is corrupted only if a peer has an intact one that is at least
//! as new, and no disk is wiped while another replica's snapshot is corrupt.

pub(super) mod scope;

use self::scope::{durable_view, has_state_in, is_exposed_to_wipe, relying_on};
use vsr::ReplicaSet;
use vsr::collections::sort_by;
use vsr::ids::{GROUP_METADATA, GroupId, Op, Process, ReplicaId, Tick};
use vsr::io::Status;
use vsr::journal::{self, Block, Sector, Zone};
use vsr::kind::MessageKind;

use super::checkpoint_corruption::{
    has_lost_snapshot, may_lose_snapshot, may_lose_superblock_copy,
};
use super::damage;
use super::nemesis::ReplicaView;
use crate::oracle::BrokenAssumption;
use crate::scenario::{Action, Setting, Verb, WalPart};
use crate::sim::cluster::Cluster;
use crate::sim::cluster::members::Voters;
use crate::sim::cluster::storage::{BlockState, Storage};

/// Whether a random fault has an effect now, and is survivable if the fault atlas is enabled.
pub(super) fn allows_random_fault(cluster: &Cluster, action: Action) -> bool {
    let Some(group) = cluster.target_group(action) else {
        return false;
    };
    if damage::reason_to_skip(cluster, action.verb, group).is_some() {
        return false;
    }
    !cluster.run.faults.disk.atlas || is_survivable(cluster, action)
}

/// Records damage that the cluster need not survive, so that later violations can name it.
pub(crate) fn report_if_unsurvivable(cluster: &mut Cluster, action: Action) {
    if let Verb::Corrupt(replica, op, _) | Verb::Misdirect(replica, _, op) = action.verb
        && let Some(group) = cluster.target_group(action)
    {
        let slot = cluster.storage(replica, group).address(op, Zone::Headers);
        cluster.damaged_slots.insert((replica, slot), action.verb);
    }
    // A failed fsync is only a crash. An ignored one is harmless until a crash loses the write.
    let is_harmless = matches!(
        action.verb,
        Verb::FailSync(_) | Verb::Lie(..) | Verb::Set(..)
    );
    if !is_harmless && !is_survivable(cluster, action) {
        let oracles = &mut cluster.record_mut().oracles;
        oracles.assumption_broken(cluster.tick, BrokenAssumption::Damage(action));
    }
}

/// Whether the cluster must recover if this action happens now.
pub(crate) fn is_survivable(cluster: &Cluster, action: Action) -> bool {
    let Some(group) = cluster.target_group(action) else {
        return true;
    };
    let storage = |replica| cluster.storage(replica, group);
    match action.verb {
        // A replica cannot detect either loss, and nacks ops that it has acked.
        Verb::Lie(_, true) | Verb::Punch(..) => false,
        Verb::Set(Setting::Atlas, on) => on != 0,
        // A replica with an empty disk cannot detect that its cluster size is wrong.
        Verb::Boot(replica, count) => {
            let metadata = cluster.storage(replica, GROUP_METADATA);
            count == cluster.run.cluster.replicas || metadata.superblock().is_some()
        }
        Verb::Corrupt(replica, op, part) => {
            may_lose_op(cluster, replica, group, op)
                && (part == WalPart::Prepare || prepare_matches_header(storage(replica), op))
        }
        Verb::Wipe(replica) => may_wipe(cluster, replica),
        Verb::CorruptSnapshot(replica) => may_lose_snapshot(cluster, replica, group),
        Verb::CorruptSuperblock(replica, copy) => may_lose_superblock_copy(storage(replica), copy),
        Verb::FailSync(replica) => {
            has_voters_without(cluster, replica) && !is_irreplaceable(cluster, replica)
        }
        Verb::Crash(replica) | Verb::Kill(replica) | Verb::StepDown(replica) => {
            !is_irreplaceable(cluster, replica)
        }
        Verb::FailRegion(region, true) => {
            let replicas = cluster.run.replicas_in(region);
            !replicas.iter().any(|it| is_irreplaceable(cluster, it))
        }
        // Both slots need an intact redundant header, or the replica cannot detect the overwrite.
        Verb::Misdirect(replica, op, to) => [op, to].into_iter().all(|op| {
            may_lose_op(cluster, replica, group, op)
                && storage(replica).is_slot_healthy(op)
                && storage(replica).block_state(op, Zone::Headers) == BlockState::Intact
        }),
        _ => true,
    }
}

/// The disks of the members other than `replica`.
pub(super) fn peers_of(
    cluster: &Cluster,
    replica: ReplicaId,
    group: GroupId,
    voters: Voters,
) -> impl Iterator<Item = Storage<'_>> {
    let others = voters.members.iter().filter(move |&it| it != replica);
    others.map(move |it| cluster.storage(it, group))
}

fn may_lose_op(cluster: &Cluster, replica: ReplicaId, group: GroupId, op: Op) -> bool {
    let mut relying = relying_on(cluster, replica, group).into_iter();
    relying.all(|voters| is_within_budget(cluster, replica, group, voters, op))
}

/// Whether damaging `op` on `replica` leaves it faulty on fewer disks than a replication quorum.
fn is_within_budget(
    cluster: &Cluster,
    replica: ReplicaId,
    group: GroupId,
    voters: Voters,
    op: Op,
) -> bool {
    let faulty = peers_of(cluster, replica, group, voters)
        .filter(|&it| it.is_rebuilding() || !it.is_slot_healthy(op) && has_state_in(it, voters));
    faulty.count() + 1 < usize::from(voters.quorums.replication)
}

/// The ops written to a WAL, including corrupt ones and those whose header is still in flight.
fn written_ops(storage: Storage) -> impl Iterator<Item = Op> {
    let disk = storage.disk;
    let mut slots = disk.addresses(journal::zone(storage.group, Zone::Headers));
    slots.extend(disk.addresses(journal::zone(storage.group, Zone::Prepares)));
    slots
        .into_iter()
        .filter_map(move |address| disk.original_content(address)?.op())
}

/// Whether the slot's prepare is the one in its header, or visibly corrupt. Otherwise, corrupting
/// the header would make a stale prepare look like the last write to the slot.
fn prepare_matches_header(storage: Storage, op: Op) -> bool {
    let disk = storage.disk;
    let header = disk.original_content(storage.address(op, Zone::Headers));
    match disk.durable(storage.address(op, Zone::Prepares)) {
        Sector::Damaged => true,
        Sector::Block(prepare) => {
            let named = header.as_ref().and_then(Block::entry);
            prepare.entry().map(|entry| entry.checksum) == named.map(|entry| entry.checksum)
        }
        Sector::Empty => false,
    }
}

/// Whether the cluster can rebuild a replica's disk: the others can form a view or keep the current one, they
/// intersect every view change quorum, none of them is rebuilding, and every op stays within its fault budget.
fn may_wipe(cluster: &Cluster, replica: ReplicaId) -> bool {
    cluster.groups.iter().all(|&group| {
        let needed = cluster.needed_in(group).into_iter();
        let mut exposed = needed.filter(|&it| is_exposed_to_wipe(cluster, replica, group, it));
        exposed.all(|voters| {
            voters.quorums.view_change > 1
                && (!needs_every_vote(voters)
                    || keeps_its_primaries_without(cluster, replica, voters))
                && !(has_oversized_quorum(voters) && may_hand_over(cluster, group, voters))
                && !peers_of(cluster, replica, group, voters)
                    .any(|it| has_lost_snapshot(it, voters))
                && ops_at_stake(cluster, replica, group)
                    .iter()
                    .all(|&op| is_within_budget(cluster, replica, group, voters, op))
        })
    })
}

/// The ops that a wipe of `replica` takes a copy of, or a nack of if only others have written them.
fn ops_at_stake(cluster: &Cluster, replica: ReplicaId, group: GroupId) -> Vec<Op> {
    let own = cluster.storage(replica, group).prepares().into_iter();
    let written = cluster.storages(group).flat_map(written_ops);
    let mut ops = Vec::from_iter(own.map(|prepare| prepare.header.op).chain(written));
    sort_by(&mut ops, Ord::cmp);
    ops.dedup();
    ops
}

/// Whether the members can be enough to rebuild a wiped one, but too few to commit. A primary that has inherited a handover
/// rebuilds nobody until that has committed, so each would wait for the other.
fn has_oversized_quorum(voters: Voters) -> bool {
    voters.quorums.replication > voters.quorums.blocking_view_change(voters.members.len())
}

/// Whether a group that has this configuration has been asked to leave it, and is not yet done with it.
fn may_hand_over(cluster: &Cluster, group: GroupId, voters: Voters) -> bool {
    cluster
        .needed_in(group)
        .iter()
        .any(|it| it.view > voters.view)
}

fn needs_every_vote(voters: Voters) -> bool {
    voters.quorums.view_change == voters.members.len()
}

/// Whether a vote of `replica` is in the network, or may be in a peer's inbox.
fn has_vote_in_flight(cluster: &Cluster, replica: ReplicaId) -> bool {
    let has_mail = |it| {
        let (node, mesh) = (cluster.node(it), &cluster.node(it).mesh);
        node.up && mesh.shards().any(|shard| !mesh.mailbox(shard).is_empty())
    };
    cluster.replica_ids().any(has_mail)
        || cluster.network.packets().any(|it| {
            let frame = &it.packet.payload.frame;
            frame.from == Process::Replica(replica)
                && frame.message.kind() == MessageKind::StartViewChange
        })
}

/// Whether each group is serving with these members, and with another primary that will stay, because the view change that
/// `replica` must vote for cannot start. The first member is the primary of every group that is created later.
fn keeps_its_primaries_without(cluster: &Cluster, replica: ReplicaId, voters: Voters) -> bool {
    let is_steady = |other: ReplicaId, group: GroupId| {
        let running = cluster.group(other, group);
        running.is_some_and(|running| {
            let state = &running.borrow().replica;
            state.status() == Status::Normal
                && Some(state.view()) == durable_view(cluster, group, voters)
                && state.primary() != replica
                && !state.is_stepping_down()
                && !state.leave_votes(state.timers().now()).contains(replica)
        })
    };
    let mut others = voters.members.iter().filter(|&it| it != replica);
    voters.members.iter().next() != Some(replica)
        && cluster.needed_configurations() == [voters]
        && !has_vote_in_flight(cluster, replica)
        && others.all(|other| {
            nemesis_view(cluster, other).can_vote
                && cluster.groups.iter().all(|&group| is_steady(other, group))
        })
}

/// Whether a wiped replica can be rebuilt only from this primary, because a view change needs every vote.
fn is_irreplaceable(cluster: &Cluster, replica: ReplicaId) -> bool {
    let rebuilds_a_peer = |group: GroupId, voters: Voters| {
        let mut peers = peers_of(cluster, replica, group, voters);
        let count = cluster.run.cluster.replicas;
        needs_every_vote(voters)
            && peers.any(|it| it.is_rebuilding() && cluster.node(it.replica).was_wiped)
            && durable_view(cluster, group, voters).is_some_and(|it| it.primary(count) == replica)
    };
    let mut groups = cluster.groups.iter();
    groups.any(|&group| {
        relying_on(cluster, replica, group)
            .into_iter()
            .any(|it| rebuilds_a_peer(group, it))
    })
}

/// Whether each committed configuration that includes `replica` keeps the minimum of running voters, given the others that vote.
pub(super) fn leaves_survivors(cluster: &Cluster, replica: ReplicaId, voting: ReplicaSet) -> bool {
    let committed = cluster
        .groups
        .iter()
        .flat_map(|&it| cluster.committed_in(it));
    committed
        .filter(|it| it.members.contains(replica))
        .all(|voters| {
            let required = cluster
                .run
                .faults
                .min_survivors
                .unwrap_or(voters.quorums.for_progress());
            voters
                .members
                .intersection(voting)
                .without(ReplicaSet::one(replica))
                .len()
                >= required
        })
}

/// Whether enough other replicas can vote, by the same limit as for random crashes. A failed fsync
/// ends the process and loses its memory, so replicas that may already have lost ops acked from
/// memory do not count.
pub(super) fn has_voters_without(cluster: &Cluster, replica: ReplicaId) -> bool {
    let voters = cluster.replica_ids().filter(|&other| {
        let view = nemesis_view(cluster, other);
        let groups = cluster.node(other).host.all();
        let is_trusted = groups
            .iter()
            .all(|it| it.group().borrow().replica.is_trusted());
        view.up && view.can_vote && is_trusted
    });
    leaves_survivors(cluster, replica, voters.collect())
}

/// A replica's state for random crashes: a voter if it votes in every group, primary if in any.
pub(super) fn nemesis_view(cluster: &Cluster, replica: ReplicaId) -> ReplicaView {
    let node = cluster.node(replica);
    let mut view = ReplicaView {
        up: node.up,
        // A replica exits when an fsync fails, so it cannot be counted on.
        can_vote: !node.paused && !cluster.disk(replica).fails_sync(),
        is_primary: false,
        since_tick: (node.since > Tick(0)).then_some(node.since.0),
    };
    for &group in &cluster.groups {
        let group = cluster.group(replica, group);
        let group = group.as_ref().map(|group| group.borrow());
        let state = group.as_ref().map(|group| &group.replica);
        view.can_vote &= state
            .is_some_and(|state| state.can_vote() || state.is_spare() && !state.is_rebuilding());
        view.is_primary |=
            state.is_some_and(|state| state.is_primary() && state.status() == Status::Normal);
    }
    view
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{simulate, simulate_and_quiesce, simulate_to_convergence};

    fn allows(link: &str, action: &str) -> bool {
        let action = Action::from_text(action).unwrap();
        is_survivable(&simulate(link, 300).simulator().cluster, action)
    }

    #[test]
    fn a_corrupt_prepare_counts_before_its_header_is_written() {
        let script = "0.warm.1_a20.cut.0-12_a0.crash.2_a0.slow.0.100_a0.write.c0";
        let mut sim = simulate(&format!("v=1&load=0&do={script}"), 1);
        let state = |cluster: &Cluster, zone| {
            cluster
                .storage(ReplicaId(0), vsr::ids::GROUP_PARTITION_0)
                .block_state(Op(3), zone)
        };
        assert!(
            sim.run_until(1_000, |it| state(&it.simulator().cluster, Zone::Prepares)
                == BlockState::Intact)
        );
        let wipe = Action::of(Verb::Wipe(ReplicaId(2)));
        assert!(is_survivable(&sim.simulator().cluster, wipe));
        sim.apply_text("corrupt.0.op3.prepare").unwrap();
        sim.advance_ticks(1);
        assert!(state(&sim.simulator().cluster, Zone::Headers) == BlockState::Absent);
        assert!(!is_survivable(&sim.simulator().cluster, wipe));
    }

    #[test]
    fn a_backup_may_be_wiped_if_a_view_change_needs_every_vote() {
        for quorums in ["replicas=2", "replication-quorum=2&view-change-quorum=3"] {
            let warm = format!("v=1&{quorums}&load=0&do=0.warm.1");
            assert!(!allows(&format!("{warm}_a60.crash.0"), "wipe.0"));
            let down = format!("{warm}_a60.crash.1");
            assert!(allows(&down, "wipe.1") && allows(&down, "crash.0"));
            // The rebuild needs R0, and no view change can replace it.
            let wiped = format!("{down}_a0.wipe.1");
            assert!(!allows(&wiped, "crash.0") && !allows(&wiped, "kill.0"));
            let rebuilt = format!("{wiped}_a1.restart.1");
            assert!(allows(&rebuilt, "crash.0"));
            let simulation = simulate_to_convergence(&rebuilt, 1_000);
            assert!(simulation.record().oracles.is_within_atlas());
        }
    }

    #[test]
    fn the_backup_of_two_may_not_be_wiped_while_its_vote_can_end_the_view() {
        // R1 votes at tick 75, and R0 abdicates before R1 is back. The vote is in the network, in the inbox or counted.
        let cluster = "v=1&seed=55126318&replicas=2&load=0&probe=13&abdicate=125";
        for (hold, wipe) in [("_4.hold.1to0.StartViewChange", 100), ("", 100), ("", 110)] {
            let url = format!(
                "{cluster}&act=1.crash.1_3.restart.1_4.pause.0{hold}_83.crash.1_100.resume.0_{wipe}.wipe.1_120.heal_400.restart.1_900.write.c0"
            );
            let verdict = simulate_and_quiesce(&url, 1_000).verdict().text;
            let is_expected = verdict.contains("only 1 can vote")
                && verdict.contains("Outside the fault model: wipe.1");
            assert!(is_expected, "{url}: {verdict}");
        }
    }

    #[test]
    fn wipe_is_refused_if_its_nack_is_needed_to_truncate_a_corrupt_op() {
        let link = "v=1&load=0&do=0.warm.1_a0.cut.0-12_a0.write.c0_a50.crash.2";
        assert!(allows(link, "wipe.2"));
        let corrupt = format!("{link}_a0.corrupt.0.op3.prepare");
        assert!(!allows(&corrupt, "wipe.2"));
    }

    #[test]
    fn cluster_recovers_after_the_only_durable_copy_of_a_replicated_op_is_destroyed() {
        let link = "v=1&load=0&durability=replicated&do=0.warm.1_a20.slow.0.1000_a0.slow.1.1000_a0.write.c0_a50.crash.2";
        for fault in ["corrupt.2.op3.prepare", "corrupt.2.op3.both", "wipe.2"] {
            assert!(allows(link, fault), "{fault}");
            let link = format!(
                "{link}_a0.{fault}_a0.crash.0_a0.crash.1_a0.slow.0.1_a0.slow.1.1\
                 _a1.restart.0_a0.restart.1_a0.restart.2"
            );
            let simulation = simulate_to_convergence(&link, 3_000);
            assert_eq!(simulation.totals().acked_ops_lost, 1, "{fault}");
        }
    }
}
