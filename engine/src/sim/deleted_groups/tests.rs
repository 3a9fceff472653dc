//! Memory stays bounded as topic partitions are created and deleted, and a crash never revives a freed
//! partition.

use std::collections::BTreeSet;

use crate::ids::{GROUP_METADATA, GROUP_PARTITION_0, GroupId, Op, ReplicaId};
use crate::journal::{self, Zone};
use crate::run::Session;
use crate::testing::{assert_converges, hosting, session};
use crate::vsr::events::host_note::HostNote;

/// Metadata ops between two checkpoints of the default cluster.
const INTERVAL: u16 = 16;

/// So many partitions, each created, written to and deleted, one after the other.
fn churn(session: &mut Session, rounds: u32) {
    for _ in 0..rounds {
        for act in ["create.c0", "write.c0.g1", "delete.c0"] {
            session.act(act).unwrap();
            session.advance_ticks(40);
        }
    }
}

/// The groups of which the disk of a replica holds anything.
fn on_disk(session: &Session, replica: ReplicaId) -> BTreeSet<GroupId> {
    let disk = session.simulator().world().disk(replica);
    let blocks = disk.scan(0..u64::MAX).into_iter();
    blocks.map(|(address, _)| journal::group(address)).collect()
}

fn count_of(session: &Session, replica: ReplicaId, wanted: HostNote) -> usize {
    let notes = hosting(session).into_iter();
    notes
        .filter(|&(of, _, note)| of == replica && note == wanted)
        .count()
}

/// No replica founds a group a second time: it may have acknowledged something in it.
fn assert_founded_once(session: &Session) {
    let mut founded = BTreeSet::new();
    for (replica, group, note) in hosting(session) {
        let is_new = note != HostNote::Founded || founded.insert((replica, group));
        assert!(is_new, "{replica} founded {group} twice");
    }
}

/// The most groups known to the record, on one disk, and in what is known of one replica.
fn kept(session: &Session) -> [usize; 3] {
    let simulator = session.simulator();
    let places = simulator.places().iter();
    let disks = (0..3).map(|replica| on_disk(session, ReplicaId(replica)).len());
    [
        simulator
            .world()
            .record
            .borrow()
            .groups()
            .collect::<BTreeSet<GroupId>>()
            .len(),
        disks.max().unwrap_or(0),
        places.map(|place| place.known.len()).max().unwrap_or(0),
    ]
}

#[test]
fn what_is_kept_does_not_grow_with_the_partitions_that_ever_were() {
    let mut session =
        session("v=1&seed=4&clients=4&plane=mixed&load=0.3&crash=0.001&restart=0.01&faults=light");
    session.keep_histories();
    let (mut ever, mut most) = (BTreeSet::new(), [0; 3]);
    let mut compared = 0;
    for _ in 0..200 {
        session.advance_ticks(100);
        ever.extend(session.simulator().group_ids().iter().copied());
        let now = kept(&session);
        most = std::array::from_fn(|place| most[place].max(now[place]));
        let totals = session.totals();
        assert!(totals.ops_compared >= compared, "it never falls");
        compared = totals.ops_compared;
    }
    assert!(ever.len() > 100, "{}", ever.len());
    assert!(most.iter().all(|&kept| kept < 40), "{most:?}");
    assert!(session.totals().histories > 50, "searched when let go");
    assert_converges(&mut session);
}

#[test]
fn a_disk_is_freed_once_a_durable_checkpoint_contains_the_deletion() {
    let mut session = session("v=1&seed=6&load=0");
    churn(&mut session, 1);
    session.advance_ticks(300);
    let one = ReplicaId(1);
    assert_eq!(count_of(&session, one, HostNote::Removed), 1);
    assert_eq!(on_disk(&session, one).len(), 3, "it is kept for a replay");
    churn(&mut session, 2 * u32::from(INTERVAL));
    let freed = count_of(&session, one, HostNote::Freed);
    assert!(freed >= usize::from(INTERVAL), "{freed}");
    assert!(on_disk(&session, one).len() <= 2 + usize::from(INTERVAL));
    assert_converges(&mut session);
}

#[test]
fn a_replica_that_was_down_all_the_while_ends_without_the_deleted_groups() {
    // Short enough for the log, and so long that only a state helps.
    for rounds in [2, 40] {
        let mut session = session("v=1&seed=8&load=0");
        session.act("create.c0").unwrap();
        session.advance_ticks(100);
        let two = ReplicaId(2);
        let old = session.simulator().group_ids()[2];
        session.act("crash.2").unwrap();
        session.advance_ticks(10);
        session.act("delete.c0").unwrap();
        session.advance_ticks(100);
        churn(&mut session, rounds);
        assert!(on_disk(&session, two).contains(&old));
        let record = session.simulator().world().record.borrow();
        assert!(record.groups().any(|id| id == old), "a disk still holds it");
        drop(record);
        session.act("restart.2").unwrap();
        session.advance_ticks(1_000);
        churn(&mut session, u32::from(INTERVAL));
        assert!(!on_disk(&session, two).contains(&old), "{rounds}");
        assert!(!session.simulator().places()[2].host().hosts(old));
        let record = session.simulator().world().record.borrow();
        assert!(record.groups().all(|id| id != old), "{rounds}");
        drop(record);
        assert_founded_once(&session);
        assert_converges(&mut session);
    }
}

/// Runs until a replica frees something more, to the end of that tick.
fn until_freed(session: &mut Session, replica: ReplicaId) -> GroupId {
    let before = count_of(session, replica, HostNote::Freed);
    for _ in 0..100 {
        for act in ["create.c0", "write.c0.g1", "delete.c0"] {
            session.act(act).unwrap();
            for _ in 0..40 {
                session.advance_ticks(1);
                if count_of(session, replica, HostNote::Freed) > before {
                    let mut notes = hosting(session).into_iter();
                    let last =
                        notes.rfind(|&(of, _, note)| (of, note) == (replica, HostNote::Freed));
                    return last.unwrap().1;
                }
            }
        }
    }
    panic!("nothing is ever freed");
}

#[test]
fn a_crash_after_a_disk_was_freed_brings_no_group_back_into_service() {
    let one = ReplicaId(1);
    let (mut lost, mut kept) = (0, 0);
    for ticks_after in 0..8 {
        let mut session = session("v=1&seed=11&load=0");
        let freed = until_freed(&mut session, one);
        session.advance_ticks(ticks_after);
        session.act("crash.1").unwrap();
        session.advance_ticks(1);
        // The disk may not have got round to it.
        match on_disk(&session, one).contains(&freed) {
            true => lost += 1,
            false => kept += 1,
        }
        session.act("restart.1").unwrap();
        session.advance_ticks(300);
        assert!(!on_disk(&session, one).contains(&freed), "freed again");
        assert!(!session.simulator().places()[1].host().hosts(freed));
        assert_founded_once(&session);
        assert_converges(&mut session);
    }
    assert!(lost > 0 && kept > 0, "{lost} {kept}");
}

#[test]
fn a_deletion_that_is_executed_again_after_a_crash_finds_what_was_promised() {
    let mut session = session("v=1&seed=12&load=0");
    session.act("create.c0").unwrap();
    session.advance_ticks(100);
    let (one, group) = (ReplicaId(1), session.simulator().group_ids()[2]);
    // In its new life its superblock knows the creation committed, and never hears of the deletion.
    for (act, ticks) in [
        ("crash.1", 10),
        ("restart.1", 300),
        ("write.c0.g1", 100),
        ("delete.c0", 300),
        // What a disk was told by now it has done.
        ("write.c0", 100),
        ("crash.1", 10),
        ("cut.1-02", 1),
        ("restart.1", 300),
    ] {
        session.act(act).unwrap();
        session.advance_ticks(ticks);
    }
    assert_eq!(count_of(&session, one, HostNote::Removed), 1);
    assert!(session.simulator().places()[1].host().hosts(group));
    assert_founded_once(&session);
    session.act("heal").unwrap();
    session.advance_ticks(1_000);
    assert_eq!(count_of(&session, one, HostNote::Removed), 2);
    assert_converges(&mut session);
}

#[test]
fn no_disk_is_freed_before_its_time_nor_under_a_task_that_writes_there() {
    let mut session = session("v=1&seed=1&load=0");
    session.advance_ticks(100);
    let (host, group) = (session.simulator().places()[0].host(), GROUP_PARTITION_0);
    let writing = host.get(group).unwrap().writers().take();
    let mut after = host.catalogue().unwrap().as_ref().clone();
    after.op = Op(9);
    after.alive.remove(&group);
    host.publish(after);
    let is_awaited = true;
    assert_eq!(host.take_free(Op(9)), (vec![], is_awaited), "it is hosted");
    assert!(host.remove(group).is_ok());
    assert!(!host.begin(group), "nobody serves it again");
    assert_eq!(host.take_free(Op(8)), (vec![], false));
    assert_eq!(host.take_free(Op(9)), (vec![], is_awaited));
    drop(writing);
    assert_eq!(host.take_free(Op(9)), (vec![group], false));
    assert_eq!(host.take_free(Op(9)), (vec![], false), "once");
}

#[test]
fn a_replica_that_cannot_read_its_metadata_state_founds_nothing_that_it_had_freed() {
    // Without that state it knows only what the cluster was formatted with, this partition among it.
    let (one, freed) = (ReplicaId(1), GroupId(2));
    let mut session = session("v=1&seed=13&partitions=2&load=0&act=20.write.c0.g1_60.delete.c0");
    session.advance_ticks(100);
    churn(&mut session, 2 * u32::from(INTERVAL));
    assert!(!on_disk(&session, one).contains(&freed));
    session.act("crash.1").unwrap();
    session.advance_ticks(1);
    let disk = session.simulator().world().disk(one);
    for (address, _) in disk.scan(journal::zone(GROUP_METADATA, Zone::Snapshots)) {
        disk.damage(address);
    }
    session.act("restart.1").unwrap();
    session.advance_ticks(500);
    let notes = hosting(&session);
    assert!(!notes.contains(&(one, freed, HostNote::Founded)));
    assert_converges(&mut session);
}
