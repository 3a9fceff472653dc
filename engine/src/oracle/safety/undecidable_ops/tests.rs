//! Tests of the safety half of I17 on synthetic DoViewChange messages.

use super::*;
use crate::oracle::testing::{World, chain, fork};
use crate::vsr::message::Message;

/// Builds a DoViewChange with one vote per op, from op 1. `forked` selects conflicting headers.
fn vote(log_view: u32, votes: &[Vote], forked: bool) -> Rc<DoViewChange> {
    let headers = chain(votes.len() as u64);
    let entries: Vec<DvcEntry> = headers
        .into_iter()
        .zip(votes)
        .map(|(header, &vote)| DvcEntry {
            op: header.op,
            header: Some(if forked {
                fork(&header).into()
            } else {
                header.into()
            }),
            vote,
        })
        .collect();
    Rc::new(DoViewChange {
        log_view: View(log_view),
        commit_max: Op(0),
        head: Op(entries.len() as u64),
        entries,
        uncertain: false,
        trusted: true,
        rebuilding: false,
        inventory: None,
        checkpoint: Op(0),
        lives: Default::default(),
    })
}

fn bring(world: &mut World, replica: u8, vote: &Rc<DoViewChange>) {
    world.send(replica, 1, Message::DoViewChange(Rc::clone(vote)));
}

#[test]
fn truncating_an_op_without_a_nack_quorum_is_a_violation() {
    let mut world = World::new(3);
    bring(
        &mut world,
        1,
        &vote(0, &[Vote::Present, Vote::Abstain], false),
    );
    bring(&mut world, 2, &vote(0, &[Vote::Present], false));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.found(Property::HonestStall), 1);
    assert_eq!(
        world.kept()[0].text,
        "R1 started view 1 without op 2, although only 1 of the required 2 could nack it: R2"
    );
}

#[test]
fn truncating_an_op_with_a_nack_quorum_passes() {
    let mut world = World::new(3);
    bring(&mut world, 1, &vote(0, &[Vote::Present, Vote::Nack], false));
    bring(&mut world, 2, &vote(0, &[Vote::Present], false));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.found(Property::HonestStall), 0);
    assert_eq!(world.compared(Property::HonestStall), 1);
}

#[test]
fn conflicting_entry_in_older_log_is_a_nack_even_if_damaged() {
    let mut world = World::new(3);
    let canonical = vote(1, &[Vote::Present, Vote::Nack], false);
    let older = vote(0, &[Vote::Present, Vote::Abstain], true);
    bring(&mut world, 1, &canonical);
    bring(&mut world, 2, &older);
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.found(Property::HonestStall), 0);
    assert_eq!(world.compared(Property::HonestStall), 1);
}

#[test]
fn replica_with_uncertain_head_nacks_beyond_its_listed_slots() {
    for (listed, expected) in [(2, 0), (1, 1)] {
        let mut world = World::new(3);
        let slots = [Vote::Present, Vote::Abstain, Vote::Abstain];
        bring(&mut world, 0, &vote(0, &slots, false));
        let nack = [Vote::Present, Vote::Present, Vote::Nack];
        bring(&mut world, 1, &vote(0, &nack, false));
        let unsure = vote(0, &[Vote::Present, Vote::Present][..listed], false);
        let mut unsure = Rc::into_inner(unsure).unwrap();
        (unsure.head, unsure.uncertain) = (Op(1), true);
        bring(&mut world, 2, &Rc::new(unsure));
        world.start_view(1, &chain(2), 0);
        assert_eq!(
            world.found(Property::HonestStall),
            expected,
            "{listed} listed"
        );
    }
}

#[test]
fn vote_counts_after_its_sender_moves_to_the_next_view() {
    let mut world = World::new(3);
    bring(
        &mut world,
        0,
        &vote(0, &[Vote::Present, Vote::Abstain], false),
    );
    let nack = vote(0, &[Vote::Present], false);
    bring(&mut world, 1, &nack);
    bring(&mut world, 2, &nack);
    world.send(2, 2, Message::DoViewChange(nack));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.found(Property::HonestStall), 0);
    assert_eq!(world.compared(Property::HonestStall), 1);
}

#[test]
fn quorum_excluding_the_damaged_log_may_truncate() {
    let mut world = World::new(3);
    bring(
        &mut world,
        0,
        &vote(1, &[Vote::Present, Vote::Abstain], true),
    );
    bring(&mut world, 1, &vote(0, &[Vote::Present], false));
    bring(&mut world, 2, &vote(0, &[Vote::Present], false));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.found(Property::HonestStall), 0);
}

#[test]
fn nack_in_a_resent_vote_counts() {
    let mut world = World::new(3);
    bring(
        &mut world,
        1,
        &vote(0, &[Vote::Present, Vote::Abstain], false),
    );
    bring(&mut world, 1, &vote(0, &[Vote::Present, Vote::Nack], false));
    bring(&mut world, 2, &vote(0, &[Vote::Present], false));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.found(Property::HonestStall), 0);
}

#[test]
fn truncating_an_op_with_a_copy_is_left_to_other_invariants() {
    let mut world = World::new(3);
    bring(
        &mut world,
        1,
        &vote(0, &[Vote::Present, Vote::Present], false),
    );
    bring(&mut world, 2, &vote(0, &[Vote::Present], false));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.found(Property::HonestStall), 0);
}

#[test]
fn view_is_not_checked_without_the_primarys_vote() {
    let mut world = World::new(3);
    bring(
        &mut world,
        0,
        &vote(0, &[Vote::Present, Vote::Abstain], false),
    );
    bring(&mut world, 2, &vote(0, &[Vote::Present], false));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.compared(Property::HonestStall), 0);
}

#[test]
fn votes_of_an_older_view_are_ignored() {
    let mut world = World::new(3);
    let abstains = vote(0, &[Vote::Present, Vote::Abstain], false);
    bring(&mut world, 1, &abstains);
    world.send(
        1,
        4,
        Message::DoViewChange(vote(0, &[Vote::Present], false)),
    );
    world.send(
        2,
        4,
        Message::DoViewChange(vote(0, &[Vote::Present], false)),
    );
    world.start_view(4, &chain(1), 0);
    assert_eq!(world.found(Property::HonestStall), 0);
}
