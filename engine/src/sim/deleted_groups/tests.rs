//! Memory stays bounded as topic partitions come and go, and a crash never revives a freed one.

use std::collections::BTreeSet;

use crate::ids::{GROUP_METADATA, GROUP_PARTITION_0, GroupId, Op, ReplicaId};
use crate::journal::{self, Zone};
use crate::run::Simulation;
use crate::testing::{assert_converges, hosting_events, simulation_from_url};
use crate::vsr::events::host::HostEvent;

/// Metadata ops between two checkpoints of the default cluster.
const INTERVAL: u16 = 16;

/// Creates, writes to and deletes a topic partition, `rounds` times.
fn churn(session: &mut Simulation, rounds: u32) {
    for _ in 0..rounds {
        for action in ["create.c0", "write.c0.g1", "delete.c0"] {
            session.act(action).unwrap();
            session.advance_ticks(40);
        }
    }
}

/// Returns the groups that have any block on the replica's disk.
fn groups_on_disk(session: &Simulation, replica: ReplicaId) -> BTreeSet<GroupId> {
    let disk = session.simulator().world().disk(replica);
    let blocks = disk.scan(0..u64::MAX).into_iter();
    blocks.map(|(address, _)| journal::group(address)).collect()
}

fn count_host_events(session: &Simulation, replica: ReplicaId, wanted: HostEvent) -> usize {
    let notes = hosting_events(session).into_iter();
    notes
        .filter(|&(of, _, note)| of == replica && note == wanted)
        .count()
}

/// Asserts that no replica initializes a group twice, which could discard ops that it acked.
fn assert_groups_initialized_once(session: &Simulation) {
    let mut founded = BTreeSet::new();
    for (replica, group, note) in hosting_events(session) {
        let is_new = note != HostEvent::Created || founded.insert((replica, group));
        assert!(is_new, "{replica} initialized {group} twice");
    }
}

/// Returns how many groups are retained by (the checkers, the fullest disk, the fullest node).
fn retained_group_counts(session: &Simulation) -> [usize; 3] {
    let simulator = session.simulator();
    let places = simulator.nodes().iter();
    let disks = (0..3).map(|replica| groups_on_disk(session, ReplicaId(replica)).len());
    [
        simulator
            .world()
            .record
            .borrow()
            .groups()
            .collect::<BTreeSet<GroupId>>()
            .len(),
        disks.max().unwrap_or(0),
        places.map(|place| place.durable.len()).max().unwrap_or(0),
    ]
}

#[test]
fn retained_state_stays_bounded_under_partition_churn() {
    let mut session = simulation_from_url(
        "v=1&seed=4&clients=4&plane=mixed&load=0.3&crash=0.001&restart=0.01&faults=light",
    );
    session.keep_histories();
    let (mut ever, mut most) = (BTreeSet::new(), [0; 3]);
    let mut compared = 0;
    for _ in 0..200 {
        session.advance_ticks(100);
        ever.extend(session.simulator().group_ids().iter().copied());
        let now = retained_group_counts(&session);
        most = std::array::from_fn(|index| most[index].max(now[index]));
        let totals = session.totals();
        assert!(
            totals.ops_compared >= compared,
            "the counter never decreases"
        );
        compared = totals.ops_compared;
    }
    assert!(ever.len() > 100, "{}", ever.len());
    assert!(most.iter().all(|&kept| kept < 40), "{most:?}");
    assert!(
        session.totals().histories > 50,
        "histories are checked when their group is dropped"
    );
    assert_converges(&mut session);
}

#[test]
fn disk_space_is_freed_once_a_durable_checkpoint_contains_the_deletion() {
    let mut session = simulation_from_url("v=1&seed=6&load=0");
    churn(&mut session, 1);
    session.advance_ticks(300);
    let one = ReplicaId(1);
    assert_eq!(count_host_events(&session, one, HostEvent::Removed), 1);
    assert_eq!(
        groups_on_disk(&session, one).len(),
        3,
        "the deleted group is kept for WAL replay"
    );
    churn(&mut session, 2 * u32::from(INTERVAL));
    let freed = count_host_events(&session, one, HostEvent::Freed);
    assert!(freed >= usize::from(INTERVAL), "{freed}");
    assert!(groups_on_disk(&session, one).len() <= 2 + usize::from(INTERVAL));
    assert_converges(&mut session);
}

#[test]
fn restarted_replica_frees_groups_deleted_while_it_was_down() {
    // The short outage is covered by log repair, and the long one needs state transfer.
    for rounds in [2, 40] {
        let mut session = simulation_from_url("v=1&seed=8&load=0");
        session.act("create.c0").unwrap();
        session.advance_ticks(100);
        let two = ReplicaId(2);
        let old = session.simulator().group_ids()[2];
        session.act("crash.2").unwrap();
        session.advance_ticks(10);
        session.act("delete.c0").unwrap();
        session.advance_ticks(100);
        churn(&mut session, rounds);
        assert!(groups_on_disk(&session, two).contains(&old));
        let record = session.simulator().world().record.borrow();
        assert!(record.groups().any(|id| id == old), "a disk still holds it");
        drop(record);
        session.act("restart.2").unwrap();
        session.advance_ticks(1_000);
        churn(&mut session, u32::from(INTERVAL));
        assert!(!groups_on_disk(&session, two).contains(&old), "{rounds}");
        assert!(!session.simulator().nodes()[2].host().hosts(old));
        let record = session.simulator().world().record.borrow();
        assert!(record.groups().all(|id| id != old), "{rounds}");
        drop(record);
        assert_groups_initialized_once(&session);
        assert_converges(&mut session);
    }
}

/// Runs to the end of the tick in which the replica next frees a group, and returns that group.
fn run_until_group_freed(session: &mut Simulation, replica: ReplicaId) -> GroupId {
    let before = count_host_events(session, replica, HostEvent::Freed);
    for _ in 0..100 {
        for action in ["create.c0", "write.c0.g1", "delete.c0"] {
            session.act(action).unwrap();
            for _ in 0..40 {
                session.advance_ticks(1);
                if count_host_events(session, replica, HostEvent::Freed) > before {
                    let mut notes = hosting_events(session).into_iter();
                    let last =
                        notes.rfind(|&(of, _, note)| (of, note) == (replica, HostEvent::Freed));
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
    for ticks_after in 0..8 {
        let mut session = simulation_from_url("v=1&seed=11&load=0");
        let freed = run_until_group_freed(&mut session, one);
        session.advance_ticks(ticks_after);
        session.act("crash.1").unwrap();
        session.advance_ticks(1);
        // The discard may not be durable yet.
        match groups_on_disk(&session, one).contains(&freed) {
            true => lost += 1,
            false => kept += 1,
        }
        session.act("restart.1").unwrap();
        session.advance_ticks(300);
        assert!(
            !groups_on_disk(&session, one).contains(&freed),
            "freed again"
        );
        assert!(!session.simulator().nodes()[1].host().hosts(freed));
        assert_groups_initialized_once(&session);
        assert_converges(&mut session);
    }
    assert!(lost > 0 && kept > 0, "{lost} {kept}");
}

#[test]
fn deleted_group_keeps_its_data_until_the_deletion_is_replayed() {
    let mut session = simulation_from_url("v=1&seed=12&load=0");
    session.act("create.c0").unwrap();
    session.advance_ticks(100);
    let (one, group) = (ReplicaId(1), session.simulator().group_ids()[2]);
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
        session.act(action).unwrap();
        session.advance_ticks(ticks);
    }
    assert_eq!(count_host_events(&session, one, HostEvent::Removed), 1);
    assert!(session.simulator().nodes()[1].host().hosts(group));
    assert_groups_initialized_once(&session);
    session.act("heal").unwrap();
    session.advance_ticks(1_000);
    assert_eq!(count_host_events(&session, one, HostEvent::Removed), 2);
    assert_converges(&mut session);
}

#[test]
fn group_is_freed_only_after_a_checkpoint_and_when_no_task_writes_to_it() {
    let mut session = simulation_from_url("v=1&seed=1&load=0");
    session.advance_ticks(100);
    let (host, group) = (session.simulator().nodes()[0].host(), GROUP_PARTITION_0);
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
    let mut session =
        simulation_from_url("v=1&seed=13&partitions=2&load=0&act=20.write.c0.g1_60.delete.c0");
    session.advance_ticks(100);
    churn(&mut session, 2 * u32::from(INTERVAL));
    assert!(!groups_on_disk(&session, one).contains(&freed));
    session.act("crash.1").unwrap();
    session.advance_ticks(1);
    let disk = session.simulator().world().disk(one);
    for (address, _) in disk.scan(journal::zone(GROUP_METADATA, Zone::Snapshots)) {
        disk.damage(address);
    }
    session.act("restart.1").unwrap();
    session.advance_ticks(500);
    let notes = hosting_events(&session);
    assert!(!notes.contains(&(one, freed, HostEvent::Created)));
    assert_converges(&mut session);
}
