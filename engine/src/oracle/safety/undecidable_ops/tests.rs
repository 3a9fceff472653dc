//! Tests of the safety half of I17 on synthetic DoViewChange messages.

use vsr::message::Message;

use super::*;
use crate::oracle::testing::{FakeCluster, chain, do_view_change};

fn send_vote(world: &mut FakeCluster, replica: u8, vote: &Rc<DoViewChange>) {
    world.send(replica, 1, Message::DoViewChange(Rc::clone(vote)));
}

#[test]
fn truncating_an_op_without_a_nack_quorum_is_a_violation() {
    let mut world = FakeCluster::new(3);
    send_vote(
        &mut world,
        1,
        &do_view_change(0, &[Vote::Present, Vote::Abstain], false),
    );
    send_vote(&mut world, 2, &do_view_change(0, &[Vote::Present], false));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.violation_count(Invariant::SafeTruncation), 1);
    assert_eq!(
        world.violations()[0].text,
        "R1 started view 1 without op 2, although only 1 of the required 2 could nack it: R2"
    );
}

#[test]
fn truncating_an_op_with_a_nack_quorum_passes() {
    let mut world = FakeCluster::new(3);
    send_vote(
        &mut world,
        1,
        &do_view_change(0, &[Vote::Present, Vote::Nack], false),
    );
    send_vote(&mut world, 2, &do_view_change(0, &[Vote::Present], false));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.violation_count(Invariant::SafeTruncation), 0);
    assert_eq!(world.check_count(Invariant::SafeTruncation), 1);
}

#[test]
fn conflicting_entry_in_older_log_is_a_nack_even_if_damaged() {
    let mut world = FakeCluster::new(3);
    let canonical = do_view_change(1, &[Vote::Present, Vote::Nack], false);
    let older = do_view_change(0, &[Vote::Present, Vote::Abstain], true);
    send_vote(&mut world, 1, &canonical);
    send_vote(&mut world, 2, &older);
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.violation_count(Invariant::SafeTruncation), 0);
    assert_eq!(world.check_count(Invariant::SafeTruncation), 1);
}

#[test]
fn replica_with_uncertain_head_nacks_beyond_its_listed_slots() {
    for (listed, expected) in [(2, 0), (1, 1)] {
        let mut world = FakeCluster::new(3);
        let slots = [Vote::Present, Vote::Abstain, Vote::Abstain];
        send_vote(&mut world, 0, &do_view_change(0, &slots, false));
        let nack = [Vote::Present, Vote::Present, Vote::Nack];
        send_vote(&mut world, 1, &do_view_change(0, &nack, false));
        let unsure = do_view_change(0, &[Vote::Present, Vote::Present][..listed], false);
        let mut unsure = Rc::into_inner(unsure).unwrap();
        (unsure.head, unsure.uncertain) = (Op(1), true);
        send_vote(&mut world, 2, &Rc::new(unsure));
        world.start_view(1, &chain(2), 0);
        assert_eq!(
            world.violation_count(Invariant::SafeTruncation),
            expected,
            "{listed} listed"
        );
    }
}

#[test]
fn vote_counts_after_its_sender_moves_to_the_next_view() {
    let mut world = FakeCluster::new(3);
    send_vote(
        &mut world,
        0,
        &do_view_change(0, &[Vote::Present, Vote::Abstain], false),
    );
    let nack = do_view_change(0, &[Vote::Present], false);
    send_vote(&mut world, 1, &nack);
    send_vote(&mut world, 2, &nack);
    world.send(2, 2, Message::DoViewChange(nack));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.violation_count(Invariant::SafeTruncation), 0);
    assert_eq!(world.check_count(Invariant::SafeTruncation), 1);
}

#[test]
fn quorum_excluding_the_damaged_log_may_truncate() {
    let mut world = FakeCluster::new(3);
    send_vote(
        &mut world,
        0,
        &do_view_change(1, &[Vote::Present, Vote::Abstain], true),
    );
    send_vote(&mut world, 1, &do_view_change(0, &[Vote::Present], false));
    send_vote(&mut world, 2, &do_view_change(0, &[Vote::Present], false));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.violation_count(Invariant::SafeTruncation), 0);
}

#[test]
fn nack_in_a_resent_vote_counts() {
    let mut world = FakeCluster::new(3);
    send_vote(
        &mut world,
        1,
        &do_view_change(0, &[Vote::Present, Vote::Abstain], false),
    );
    send_vote(
        &mut world,
        1,
        &do_view_change(0, &[Vote::Present, Vote::Nack], false),
    );
    send_vote(&mut world, 2, &do_view_change(0, &[Vote::Present], false));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.violation_count(Invariant::SafeTruncation), 0);
}

#[test]
fn truncating_an_op_with_a_copy_is_left_to_other_invariants() {
    let mut world = FakeCluster::new(3);
    send_vote(
        &mut world,
        1,
        &do_view_change(0, &[Vote::Present, Vote::Present], false),
    );
    send_vote(&mut world, 2, &do_view_change(0, &[Vote::Present], false));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.violation_count(Invariant::SafeTruncation), 0);
}

#[test]
fn view_is_not_checked_without_the_primarys_vote() {
    let mut world = FakeCluster::new(3);
    send_vote(
        &mut world,
        0,
        &do_view_change(0, &[Vote::Present, Vote::Abstain], false),
    );
    send_vote(&mut world, 2, &do_view_change(0, &[Vote::Present], false));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.check_count(Invariant::SafeTruncation), 0);
}

#[test]
fn votes_of_an_older_view_are_ignored() {
    let mut world = FakeCluster::new(3);
    let abstains = do_view_change(0, &[Vote::Present, Vote::Abstain], false);
    send_vote(&mut world, 1, &abstains);
    world.send(
        1,
        4,
        Message::DoViewChange(do_view_change(0, &[Vote::Present], false)),
    );
    world.send(
        2,
        4,
        Message::DoViewChange(do_view_change(0, &[Vote::Present], false)),
    );
    world.start_view(4, &chain(1), 0);
    assert_eq!(world.violation_count(Invariant::SafeTruncation), 0);
}
