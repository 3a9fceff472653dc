//! Tests of I4 on synthetic events.

use super::*;
use crate::oracle::testing::{FakeCluster, GROUP, chain, fork};
use crate::vsr::events::protocol::{MergeOutcome, ProtocolEvent};
use crate::vsr::message::{DoViewChange, Message};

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

/// Acknowledges three ops, then starts view 2 with only op 1, reporting possible data loss. All
/// three replicas vote, and those in `untrusted` have lost ops that they acked from memory.
fn start_view_with_data_loss(world: &mut FakeCluster, untrusted: &[u8]) {
    for header in &chain(3) {
        world.execute(0, header, header.op.0);
        world.reply(header, 0);
    }
    for replica in 0..3 {
        let vote = DoViewChange {
            log_view: View(0),
            commit_max: Op(1),
            head: Op(1),
            entries: Vec::new(),
            uncertain: false,
            trusted: !untrusted.contains(&replica),
            rebuilding: false,
            inventory: None,
            checkpoint: Op(0),
            lives: Default::default(),
        };
        world.send(replica, 2, Message::DoViewChange(Rc::new(vote)));
    }
    let outcome = MergeOutcome::ChosenAtRisk {
        head: Op(1),
        commit_max: Op(1),
    };
    let view = View(2);
    world.protocol_event(2, ProtocolEvent::Merged { view, outcome });
    world.start_view(2, &chain(1), 1);
}

#[test]
fn ops_acked_from_memory_may_be_lost_if_a_majority_loses_them() {
    let mut world = FakeCluster::new(3);
    start_view_with_data_loss(&mut world, &[0, 1]);
    assert!(world.oracles.has_permitted_loss(GROUP));
    // A reply from the old view is still in flight while a different history begins.
    world.reply(&chain(3)[2], 0);
    let other = fork(&chain(2)[1]);
    world.execute(2, &chain(1)[0], 1);
    world.execute(2, &other, 7);
    world.tick();
    assert_eq!(world.violations(), []);
}

#[test]
fn ops_acknowledged_after_a_permitted_loss_must_survive() {
    let mut world = FakeCluster::new(3);
    start_view_with_data_loss(&mut world, &[0, 1]);
    let other = fork(&chain(2)[1]);
    world.reply(&other, 2);
    world.start_view(3, &chain(1), 1);
    assert_eq!(world.violation_count(Invariant::Durability), 1);
}

#[test]
fn data_loss_is_a_violation_if_a_quorum_has_intact_logs() {
    let mut world = FakeCluster::new(3);
    start_view_with_data_loss(&mut world, &[0]);
    assert!(world.violation_count(Invariant::Durability) > 0);
    assert!(
        world.violations()[0]
            .text
            .contains("R1 and R2 voted with intact logs")
    );
}
