//! Tests of I4 on synthetic events.

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::Tick;

use super::*;
use crate::oracle::testing::{FakeCluster, GROUP, chain, fork};

#[test]
fn new_view_missing_an_acknowledged_op_is_a_violation() {
    let mut world = FakeCluster::new(3);
    world.reply(&chain(3)[2], 0);
    world.start_view(1, &chain(2), 1);
    assert_eq!(world.violation_count(Invariant::Durability), 1);
    assert_eq!(
        world.violations()[0].text,
        "op 3 was acknowledged in view 0, but R1 started view 1 without it: its log ends at op 2"
    );
}

#[test]
fn new_view_replacing_an_acknowledged_op_is_a_violation() {
    let mut world = FakeCluster::new(3);
    let mut headers = chain(3);
    world.reply(&headers[2], 0);
    headers[2] = fork(&headers[2]);
    world.start_view(1, &headers, 2);
    assert_eq!(world.violation_count(Invariant::Durability), 1);
    assert!(world.violations()[0].text.contains("a different entry"));
}

#[test]
fn new_view_with_every_acknowledged_op_passes() {
    let mut world = FakeCluster::new(3);
    for header in &chain(3) {
        world.reply(header, 0);
    }
    world.start_view(1, &chain(4), 1);
    assert_eq!(world.violation_count(Invariant::Durability), 0);
    assert_eq!(world.check_count(Invariant::Durability), 3);
}

#[test]
fn late_view_may_lack_ops_acknowledged_in_a_newer_view() {
    let mut world = FakeCluster::new(3);
    world.reply(&chain(3)[2], 2);
    world.start_view(1, &chain(2), 1);
    assert_eq!(world.violation_count(Invariant::Durability), 0);
}

#[test]
fn late_reply_for_a_truncated_op_is_a_violation() {
    let mut world = FakeCluster::new(3);
    world.start_view(1, &chain(2), 1);
    world.reply(&chain(3)[2], 0);
    assert_eq!(world.violation_count(Invariant::Durability), 1);
    world.reply(&chain(2)[1], 0);
    assert_eq!(world.violation_count(Invariant::Durability), 1);
}

/// Returns three replicas that each journaled three ops. A client has replies for the first two.
fn cluster_with_acknowledged_ops() -> FakeCluster {
    let mut world = FakeCluster::new(3);
    for header in &chain(3) {
        for replica in 0..3 {
            journal(&mut world, replica, header);
        }
        if header.op < Op(3) {
            world.reply(header, 0);
        }
    }
    world
}

fn journal(world: &mut FakeCluster, replica: u8, header: &Header) {
    let (op, checksum) = (header.op, header.checksum);
    world.protocol_event(replica, ProtocolEvent::Journaled { op, checksum });
}

#[test]
fn ignored_fsync_permits_loss_only_below_a_quorum_of_copies() {
    for (faulty_disks, expected) in [(&[0][..], 1), (&[0, 1], 0)] {
        let mut world = cluster_with_acknowledged_ops();
        for &replica in faulty_disks {
            world
                .oracles
                .record_ignored_fsync(ReplicaId(replica), GROUP, Op(2));
        }
        assert!(
            !world.oracles.has_permitted_loss(GROUP),
            "nothing is lost yet"
        );
        world.start_view(1, &chain(1), 1);
        assert_eq!(
            world.violation_count(Invariant::Durability),
            expected,
            "{faulty_disks:?}"
        );
        assert_eq!(world.oracles.has_permitted_loss(GROUP), expected == 0);
    }
}

#[test]
fn wiped_disks_never_permit_losing_an_op() {
    let mut world = cluster_with_acknowledged_ops();
    for replica in 0..3 {
        world.oracles.disk_wiped(ReplicaId(replica));
    }
    world.start_view(1, &chain(1), 1);
    assert_eq!(world.violation_count(Invariant::Durability), 1);
    assert!(!world.oracles.has_permitted_loss(GROUP));
}

#[test]
fn copy_rewritten_after_ignored_fsync_counts_again() {
    let mut world = cluster_with_acknowledged_ops();
    for replica in [0, 1] {
        world
            .oracles
            .record_ignored_fsync(ReplicaId(replica), GROUP, Op(2));
    }
    journal(&mut world, 1, &chain(2)[1]);
    world.start_view(2, &chain(1), 1);
    assert_eq!(world.violation_count(Invariant::Durability), 1);
}

#[test]
fn late_view_may_lack_an_op_repaired_after_ignored_fsync() {
    let mut world = cluster_with_acknowledged_ops();
    for replica in [0, 1] {
        world
            .oracles
            .record_ignored_fsync(ReplicaId(replica), GROUP, Op(2));
    }
    world.start_view(2, &chain(3), 1);
    journal(&mut world, 1, &chain(2)[1]);
    world.start_view(1, &chain(1), 1);
    assert_eq!(world.violation_count(Invariant::Durability), 0);
}

#[test]
fn op_numbers_lost_to_ignored_fsync_may_be_reused() {
    let mut world = cluster_with_acknowledged_ops();
    world.reply(&chain(3)[2], 0);
    for replica in [0, 1] {
        world
            .oracles
            .record_ignored_fsync(ReplicaId(replica), GROUP, Op(2));
    }
    world.start_view(1, &chain(1), 1);
    let other = fork(&chain(2)[1]);
    for replica in [1, 2] {
        journal(&mut world, replica, &other);
    }
    world.reply(&other, 1);
    assert_eq!(world.violation_count(Invariant::Durability), 0);
    world.start_view(2, &chain(1), 1);
    assert_eq!(
        world.violation_count(Invariant::Durability),
        1,
        "the replacement op must survive"
    );
}

#[test]
fn converged_primary_must_have_every_acknowledged_op() {
    let mut world = FakeCluster::new(3);
    world.execute_everywhere(3);
    for header in &chain(3) {
        world.reply(header, 0);
    }
    world.check_after_convergence();
    assert_eq!(world.violation_count(Invariant::Durability), 0);
    world.logs.remove(0, 2);
    world.check_after_convergence();
    assert_eq!(world.violation_count(Invariant::Durability), 1);
    assert!(world.violations()[0].text.contains("has nothing there"));
}

#[test]
fn compacted_ops_are_no_longer_tracked() {
    let mut durability = Durability::new(2);
    for header in &chain(5) {
        durability.record_copy(ReplicaId(0), header.op, header.checksum);
    }
    durability.compact_below(Op(4));
    assert!(durability.get(Op(3)).is_none());
    assert!(durability.get(Op(4)).is_some());
}

/// A `replicated` group that has acknowledged four ops. Faults then take op `op` from `replicas`, and with
/// `is_gone`, the last of them had the last copy.
fn cluster_with_lost_copies(op: u64, replicas: &[u8], is_gone: bool) -> FakeCluster {
    let mut world = FakeCluster::new(3);
    world.oracles.set_replicated(GROUP);
    for header in &chain(4) {
        world.execute(0, header, header.op.0);
        world.reply(header, 0);
    }
    world.restart(0);
    destroy(&mut world, chain(op).last().unwrap(), replicas, is_gone);
    world
}

fn destroy(world: &mut FakeCluster, header: &Header, replicas: &[u8], is_gone: bool) {
    for replica in replicas {
        let was_last = is_gone && Some(replica) == replicas.last();
        let left = ReplicaSet::from_iter((!was_last).then_some(ReplicaId(2)));
        let (at, entry) = ((ReplicaId(*replica), GROUP), (header.op, header.checksum));
        world.oracles.record_destroyed_copy(at, entry, left);
    }
}

#[test]
fn op_without_a_copy_may_be_lost_with_the_ops_after_it() {
    let mut world = cluster_with_lost_copies(2, &[0, 1], true);
    world.start_view(2, &chain(1), 1);
    assert_eq!(world.oracles.losses().next().unwrap().1.count, 3);
    assert_eq!(world.oracles.take_rollback().map(|it| it.0), Some(GROUP));
    // A reply from the old view is still in flight while a different history begins.
    world.reply(&chain(3)[2], 0);
    let other = fork(&chain(2)[1]);
    world.execute(2, &chain(1)[0], 1);
    world.execute(2, &other, 7);
    world.reply(&other, 2);
    world.tick();
    assert_eq!(world.violations(), []);
    world.start_view(3, &chain(1), 1);
    assert_eq!(
        world.violation_count(Invariant::Durability),
        1,
        "the new op 2 must survive"
    );
}

#[test]
fn loss_is_a_violation_unless_faults_destroyed_every_copy_of_a_quorum() {
    for (why, op, replicas, is_gone) in [
        ("a copy survives", 2, &[0, 1][..], false),
        ("only a later op is gone", 3, &[0, 1], true),
        ("it never had a quorum of copies", 2, &[0], true),
    ] {
        let mut world = cluster_with_lost_copies(op, replicas, is_gone);
        world.start_view(2, &chain(1), 1);
        assert_eq!(world.violation_count(Invariant::Durability), 1, "{why}");
        assert!(!world.oracles.has_permitted_loss(GROUP), "{why}");
    }
}

#[test]
fn destroyed_uncommitted_entry_does_not_excuse_losing_a_commit() {
    let mut world = cluster_with_lost_copies(2, &[], false);
    destroy(&mut world, &fork(&chain(2)[1]), &[0, 1], true);
    world.start_view(2, &chain(1), 1);
    assert_eq!(world.violation_count(Invariant::Durability), 1);
}

#[test]
fn destroyed_op_that_a_delayed_message_restores_must_survive() {
    let mut world = cluster_with_lost_copies(2, &[0, 1], true);
    journal(&mut world, 2, &chain(2)[1]);
    world.start_view(2, &chain(1), 1);
    assert_eq!(world.violation_count(Invariant::Durability), 1);
}

#[test]
fn only_a_destroyed_entry_may_be_replaced_by_another() {
    for (is_gone, violations) in [(true, 0), (false, 1)] {
        let mut world = cluster_with_lost_copies(2, &[0, 1], is_gone);
        world.execute(2, &chain(1)[0], 1);
        world.execute(2, &fork(&chain(2)[1]), 7);
        assert_eq!(world.violation_count(Invariant::Agreement), violations);
    }
}

#[test]
fn final_audit_accepts_a_missing_op_only_if_faults_hit_a_quorum() {
    for (holders, violations) in [(2, 0), (1, 1)] {
        let mut world = FakeCluster::new(3);
        let header = &chain(1)[0];
        for replica in 0..holders {
            journal(&mut world, replica, header);
            world
                .oracles
                .record_disk_damage(ReplicaId(replica), GROUP, Op(1));
        }
        world.reply(header, 0);
        world
            .oracles
            .audit_durability(Tick(0), GROUP, (Op(0), Op(0)), &|_, _| false);
        assert_eq!(world.violation_count(Invariant::Durability), violations);
    }
}
