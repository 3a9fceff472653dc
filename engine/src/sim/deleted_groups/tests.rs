//! Memory stays bounded as topic partitions come and go, and a crash never revives a freed one.

use std::collections::BTreeSet;

use vsr::events::host::HostEvent;
use vsr::ids::{GROUP_METADATA, GROUP_PARTITION_0, GroupId, Op, ReplicaId};
use vsr::journal::{self, Zone};

use crate::run::Simulation;
use crate::testing::{
    act_and_run, assert_converges, hosting_events, simulate_to_convergence, simulation_from_url,
};

/// Metadata ops between two checkpoints of the default cluster.
const INTERVAL: u16 = 16;

/// Creates, writes to and deletes a topic partition, `rounds` times.
fn churn(sim: &mut Simulation, rounds: u32) {
    for _ in 0..rounds {
        for action in ["create.c0", "write.c0.g1", "delete.c0"] {
            act_and_run(sim, action, 40);
        }
    }
}

/// Returns the groups that have any block on the replica's disk.
fn groups_on_disk(sim: &Simulation, replica: ReplicaId) -> BTreeSet<GroupId> {
    let disk = sim.simulator().world().disk(replica);
    let blocks = disk.scan(0..u64::MAX).into_iter();
    blocks.map(|(address, _)| journal::group(address)).collect()
}

fn count_host_events(sim: &Simulation, replica: ReplicaId, wanted: HostEvent) -> usize {
    let events = hosting_events(sim).into_iter();
    events
        .filter(|&(of, _, event)| of == replica && event == wanted)
        .count()
}

/// Asserts that no replica initializes a group twice, which could discard ops that it acked.
fn assert_groups_initialized_once(sim: &Simulation) {
    let mut created = BTreeSet::new();
    for (replica, group, event) in hosting_events(sim) {
        let is_new = event != HostEvent::Created || created.insert((replica, group));
        assert!(is_new, "{replica} initialized {group} twice");
    }
}

/// Returns how many groups are retained by (the checkers, the fullest disk, the fullest node).
fn retained_group_counts(sim: &Simulation) -> [usize; 3] {
    let nodes = sim.simulator().nodes().iter();
    let disks = (0..3).map(|replica| groups_on_disk(sim, ReplicaId(replica)).len());
    [
        BTreeSet::from_iter(sim.record().groups()).len(),
        disks.max().unwrap_or(0),
        nodes.map(|node| node.durable.len()).max().unwrap_or(0),
    ]
}

#[test]
fn retained_state_stays_bounded_under_partition_churn() {
    let mut sim = simulation_from_url(
        "v=1&seed=4&clients=4&plane=mixed&load=0.3&crash=0.001&restart=0.01&faults=light",
    );
    sim.keep_histories();
    let (mut ever, mut most) = (BTreeSet::new(), [0; 3]);
    let mut compared = 0;
    for _ in 0..200 {
        sim.advance_ticks(100);
        ever.extend(sim.groups().iter().copied());
        let now = retained_group_counts(&sim);
        most = std::array::from_fn(|index| most[index].max(now[index]));
        let totals = sim.totals();
        assert!(
            totals.ops_compared >= compared,
            "the counter never decreases"
        );
        compared = totals.ops_compared;
    }
    assert!(ever.len() > 100, "{}", ever.len());
    assert!(most.iter().all(|&kept| kept < 40), "{most:?}");
    assert!(
        sim.totals().histories > 50,
        "histories are checked when their group is dropped"
    );
    assert_converges(&mut sim);
}

#[test]
fn disk_space_is_freed_once_a_durable_checkpoint_contains_the_deletion() {
    let mut sim = simulation_from_url("v=1&seed=6&load=0");
    churn(&mut sim, 1);
    sim.advance_ticks(300);
    let one = ReplicaId(1);
    assert_eq!(count_host_events(&sim, one, HostEvent::Removed), 1);
    assert_eq!(
        groups_on_disk(&sim, one).len(),
        3,
        "the deleted group is kept for WAL replay"
    );
    churn(&mut sim, 2 * u32::from(INTERVAL));
    let freed = count_host_events(&sim, one, HostEvent::Freed);
    assert!(freed >= usize::from(INTERVAL), "{freed}");
    assert!(groups_on_disk(&sim, one).len() <= 2 + usize::from(INTERVAL));
    assert_converges(&mut sim);
}

#[test]
fn restarted_replica_frees_groups_deleted_while_it_was_down() {
    // The short outage is covered by log repair, and the long one needs state transfer.
    for rounds in [2, 40] {
        let mut sim = simulation_from_url("v=1&seed=8&load=0");
        act_and_run(&mut sim, "create.c0", 100);
        let two = ReplicaId(2);
        let old = sim.groups()[2];
        act_and_run(&mut sim, "crash.2", 10);
        act_and_run(&mut sim, "delete.c0", 100);
        churn(&mut sim, rounds);
        assert!(groups_on_disk(&sim, two).contains(&old));
        let is_tracked = sim.record().groups().any(|id| id == old);
        assert!(is_tracked, "a disk still holds it");
        act_and_run(&mut sim, "restart.2", 1_000);
        churn(&mut sim, u32::from(INTERVAL));
        assert!(!groups_on_disk(&sim, two).contains(&old), "{rounds}");
        assert!(!sim.simulator().nodes()[2].host().hosts(old));
        assert!(sim.record().groups().all(|id| id != old), "{rounds}");
        assert_groups_initialized_once(&sim);
        assert_converges(&mut sim);
    }
}

/// Runs to the end of the tick in which the replica next frees a group, and returns that group.
fn run_until_group_freed(sim: &mut Simulation, replica: ReplicaId) -> GroupId {
    let before = count_host_events(sim, replica, HostEvent::Freed);
    for _ in 0..100 {
        for action in ["create.c0", "write.c0.g1", "delete.c0"] {
            sim.act(action).unwrap();
            for _ in 0..40 {
                sim.advance_ticks(1);
                if count_host_events(sim, replica, HostEvent::Freed) > before {
                    let mut events = hosting_events(sim).into_iter();
                    let last =
                        events.rfind(|&(of, _, event)| (of, event) == (replica, HostEvent::Freed));
                    return last.unwrap().1;
                }
            }
        }
    }
    panic!("no group was freed");
}

#[test]
fn crash_does_not_revive_a_freed_group() {
    let one = ReplicaId(1);
    let (mut lost, mut kept) = (0, 0);
    for ticks_after in [0, 1, 2, 4, 8, 16, 64, 256] {
        let mut sim = simulation_from_url("v=1&seed=11&load=0");
        let freed = run_until_group_freed(&mut sim, one);
        sim.advance_ticks(ticks_after);
        act_and_run(&mut sim, "crash.1", 1);
        // The discard may not be durable yet.
        match groups_on_disk(&sim, one).contains(&freed) {
            true => lost += 1,
            false => kept += 1,
        }
        act_and_run(&mut sim, "restart.1", 300);
        assert!(!groups_on_disk(&sim, one).contains(&freed), "freed again");
        assert!(!sim.simulator().nodes()[1].host().hosts(freed));
        assert_groups_initialized_once(&sim);
        assert_converges(&mut sim);
    }
    assert!(lost > 0 && kept > 0, "{lost} {kept}");
}

#[test]
fn deleted_group_keeps_its_data_until_the_deletion_is_replayed() {
    let mut sim = simulation_from_url("v=1&seed=12&load=0");
    act_and_run(&mut sim, "create.c0", 100);
    let (one, group) = (ReplicaId(1), sim.groups()[2]);
    // After the first restart, R1's superblock has the creation as committed, but not the deletion.
    for (action, ticks) in [
        ("crash.1", 10),
        ("restart.1", 300),
        ("write.c0.g1", 100),
        ("delete.c0", 300),
        // This fsync makes any earlier discard durable.
        ("write.c0", 100),
        ("crash.1", 10),
        ("cut.1-02", 1),
        ("restart.1", 300),
    ] {
        act_and_run(&mut sim, action, ticks);
    }
    assert_eq!(count_host_events(&sim, one, HostEvent::Removed), 1);
    assert!(sim.simulator().nodes()[1].host().hosts(group));
    assert_groups_initialized_once(&sim);
    act_and_run(&mut sim, "heal", 1_000);
    assert_eq!(count_host_events(&sim, one, HostEvent::Removed), 2);
    assert_converges(&mut sim);
}

#[test]
fn group_is_freed_only_after_a_checkpoint_and_when_no_task_writes_to_it() {
    let mut sim = simulation_from_url("v=1&seed=1&load=0");
    sim.advance_ticks(100);
    let (host, group) = (sim.simulator().nodes()[0].host(), GROUP_PARTITION_0);
    let writing = host.get(group).unwrap().writers().take();
    let mut after = host.catalogue().unwrap().as_ref().clone();
    after.op = Op(9);
    after.alive.remove(&group);
    host.publish(after);
    let is_awaited = true;
    assert_eq!(
        host.take_reclaimable(Op(9)),
        (vec![], is_awaited),
        "still hosted"
    );
    assert!(host.remove(group).is_ok());
    assert!(!host.begin_open(group), "a removed group cannot boot again");
    assert_eq!(host.take_reclaimable(Op(8)), (vec![], false));
    assert_eq!(host.take_reclaimable(Op(9)), (vec![], is_awaited));
    drop(writing);
    assert_eq!(host.take_reclaimable(Op(9)), (vec![group], false));
    assert_eq!(
        host.take_reclaimable(Op(9)),
        (vec![], false),
        "freed only once"
    );
}

#[test]
fn corrupt_metadata_snapshot_does_not_recreate_a_freed_group() {
    // Without the snapshot, the replica has only the initial metadata, which lists this partition.
    let (one, freed) = (ReplicaId(1), GroupId(2));
    let mut sim =
        simulation_from_url("v=1&seed=13&partitions=2&load=0&act=20.write.c0.g1_60.delete.c0");
    sim.advance_ticks(100);
    churn(&mut sim, 2 * u32::from(INTERVAL));
    assert!(!groups_on_disk(&sim, one).contains(&freed));
    act_and_run(&mut sim, "crash.1", 1);
    let disk = sim.simulator().world().disk(one);
    for (address, _) in disk.scan(journal::zone(GROUP_METADATA, Zone::Snapshots)) {
        disk.damage(address);
    }
    act_and_run(&mut sim, "restart.1", 500);
    let events = hosting_events(&sim);
    assert!(!events.contains(&(one, freed, HostEvent::Created)));
    assert_converges(&mut sim);
}

/// The deletion commits while two acknowledged writes are only in memory. After the power cut, the revived group
/// starts a view without them, because the metadata group cannot replay the deletion yet.
#[test]
fn a_deleted_replicated_group_that_a_power_cut_revives_may_lack_its_unsynced_ops() {
    let url = "v=1&load=0&clients=2&durability=replicated&do=0.warm.1_a0.write.c1.meta\
        _a100.hold.12to0.PrepareOk.meta_a0.delete.c1_a100.slow.0.1000_a0.slow.1.1000_a0.slow.2.1000\
        _a0.write.c0_when-replied-c0-2.write.c0_when-replied-c0-3.release.12to0\
        _a200.crash.0_a0.crash.1_a0.crash.2_a0.slow.0.1_a0.slow.1.1_a0.slow.2.1\
        _a0.filter.012to012.DoViewChange.meta_a1.restart.0_a0.restart.1_a0.restart.2_a1500.heal";
    let sim = simulate_to_convergence(url, 3_000);
    for replica in (0..3).map(ReplicaId) {
        let removals = count_host_events(&sim, replica, HostEvent::Removed);
        assert_eq!(removals, 2, "R{replica}: before and after the power cut");
    }
    assert_eq!(sim.totals().acked_ops_lost, 2);
}
