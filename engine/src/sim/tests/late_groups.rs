//! Simulations that create and delete groups at runtime. Every replica creates a group, however
//! late it learns of it, and a deleted group never returns.

use vsr::Replica;
use vsr::events::host::HostEvent;
use vsr::ids::{GROUP_METADATA, GroupId, Op, ReplicaId};

use crate::run::{Simulation, VerdictKind};
use crate::testing::{
    assert_converges, hosting_events, inspect_replica, simulate, simulate_and_quiesce,
    simulate_to_convergence, simulation_from_url,
};

#[test]
fn cluster_converges_while_partitions_are_created_and_deleted() {
    let (mut created, mut removed) = (0, 0);
    for seed in 0..4 {
        let url = format!("v=1&seed={seed}&clients=2&plane=metadata&load=0.2");
        let mut sim = simulate(&url, 4_000);
        let events = hosting_events(&sim);
        let of = |wanted| {
            events
                .iter()
                .filter(|(_, _, event)| *event == wanted)
                .count()
        };
        created += of(HostEvent::Created);
        removed += of(HostEvent::Removed);
        assert_converges(&mut sim);
        // Quiesce waits only for a quorum, so another replica may learn of the last group later.
        sim.advance_ticks(200);
        let simulator = sim.simulator();
        for &group in simulator.group_ids() {
            for replica in (0..3).map(ReplicaId) {
                assert!(
                    simulator.group(replica, group).is_some(),
                    "{seed}: {replica} {group}"
                );
            }
        }
    }
    assert!(created > 20 && removed > 5, "{created} {removed}");
}

#[test]
fn mixed_metadata_and_partition_workload_converges_under_heavy_faults() {
    let (mut events, mut torn_writes) = (Vec::new(), 0);
    for seed in 0..6 {
        let url = format!(
            "v=1&seed={seed}&clients=3&plane=mixed&faults=heavy&load=0.5&crash=0.005&restart=0.02\
             &crash-primary=yes&tear=0.5"
        );
        let sim = simulate_to_convergence(&url, 4_000);
        let totals = sim.totals();
        assert!(totals.crashes > 0 && totals.view_changes > 0, "{totals:?}");
        assert!(
            totals.metadata_ops_compared > 0 && totals.messages_compared > 0,
            "{totals:?}"
        );
        torn_writes += totals.torn_writes;
        events.extend(hosting_events(&sim).into_iter().map(|(_, _, event)| event));
    }
    assert!(events.contains(&HostEvent::Created) && events.contains(&HostEvent::Removed));
    assert!(torn_writes > 0);
}

#[test]
fn a_replica_that_learns_late_of_a_group_starts_it_in_view_0() {
    // R2 is partitioned while the group is created and goes through a view change.
    let mut sim = simulation_from_url(
        "v=1&seed=3&plane=metadata&load=0&act=100.cut.2-01_120.create.c0_400.write.c0.g1\
         _500.cut.0-1_501.join.01-2_520.cut.0-12_2500.heal",
    );
    sim.advance_ticks(500);
    let group = sim.groups()[2];
    assert!(group.created_by() > Op(0));
    assert!(sim.simulator().group(ReplicaId(2), group).is_none());
    sim.advance_ticks(6_000);
    let created = hosting_events(&sim);
    let late = created.iter().find(|(replica, of, event)| {
        (*replica, *of) == (ReplicaId(2), group) && *event == HostEvent::Created
    });
    assert!(late.is_some(), "{created:?}");
    assert_converges(&mut sim);
}

#[test]
fn messages_for_a_group_not_yet_created_are_queued() {
    // R2 misses the metadata group's messages for a while, but receives the new group's.
    let url = "v=1&seed=5&plane=metadata&load=0&act=50.filter.01to2.Prepare-Commit.meta\
                _60.create.c0_200.write.c0.g1_260.filter.01to2.none.meta";
    let sim = simulate(url, 1_500);
    let group = sim.groups()[2];
    assert_queued_then_served(&sim, ReplicaId(2), group);
}

/// Asserts that replica `at` queued messages before it created the group, and then executed ops.
pub(super) fn assert_queued_then_served(sim: &Simulation, at: ReplicaId, group: GroupId) {
    let notes = hosting_events(sim).into_iter();
    let events: Vec<HostEvent> = notes
        .filter(|&(replica, of, _)| (replica, of) == (at, group))
        .map(|(_, _, event)| event)
        .collect();
    let parked = events
        .iter()
        .position(|event| matches!(event, HostEvent::Parked { .. }));
    let created = events.iter().position(|event| *event == HostEvent::Created);
    assert!(parked.is_some() && parked < created, "{events:?}");
    assert!(inspect_replica(sim, at, group, Replica::commit_min) > Op(0));
}

#[test]
fn deleted_group_stays_deleted_after_power_loss() {
    let mut sim = simulation_from_url(
        "v=1&seed=9&plane=metadata&load=0&act=60.create.c0_300.write.c0.g1_500.delete.c0\
         _800.crash.0_800.crash.1_800.crash.2_900.restart.0_900.restart.1_900.restart.2",
    );
    sim.advance_ticks(400);
    let group = sim.groups()[2];
    sim.advance_ticks(3_000);
    let simulator = sim.simulator();
    assert_eq!(simulator.group_ids(), [GROUP_METADATA, GroupId(1)]);
    for replica in (0..3).map(ReplicaId) {
        assert!(simulator.group(replica, group).is_none(), "{replica}");
    }
    assert_converges(&mut sim);
}

#[test]
fn leased_group_cannot_be_removed() {
    let sim = simulation_from_url("v=1&seed=1&load=0");
    let host = sim.simulator().nodes()[0].host();
    let handle = host.get(GroupId(1)).unwrap();
    let lease = handle.lease();
    assert!(
        host.remove(GroupId(1)).is_err(),
        "a task still holds a lease"
    );
    drop(lease);
    assert!(host.remove(GroupId(1)).is_ok());
    assert!(!host.hosts(GroupId(1)));
}

#[test]
fn ci_stall_is_expected_when_wipes_destroy_the_metadata_that_created_a_group() {
    // R2 is partitioned, and then the other disks are wiped. No copy of the metadata log remains
    // from which R2 could learn of the new groups.
    let script = "300.cut.2-01_2990.crash.0_2990.crash.1_2991.wipe.0_2991.wipe.1";
    let mut excused = 0;
    for seed in 0..12 {
        let url = format!("v=1&seed={seed}&clients=2&plane=metadata&load=0.2&act={script}");
        let verdict = simulate_and_quiesce(&url, 3_000).verdict();
        let has_passed = matches!(verdict.kind, VerdictKind::Converged | VerdictKind::Excused);
        assert!(has_passed, "{seed}: {}", verdict.text);
        excused += u32::from(
            verdict
                .text
                .contains("has not opened this topic partition; "),
        );
    }
    assert!(excused > 0);
}
