//! Tests of the safety half of I17 on synthetic DoViewChange messages.

use super::*;
use crate::oracle::testing::{World, chain, fork};
use crate::vsr::message::Message;

/// A vote with one testimony for each of the first ops.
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
fn cutting_an_op_that_nobody_can_read_is_a_violation() {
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
fn cutting_an_op_that_a_quorum_never_had_is_right() {
    let mut world = World::new(3);
    bring(&mut world, 1, &vote(0, &[Vote::Present, Vote::Nack], false));
    bring(&mut world, 2, &vote(0, &[Vote::Present], false));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.found(Property::HonestStall), 0);
    assert_eq!(world.compared(Property::HonestStall), 1);
}

#[test]
fn an_older_log_that_names_another_entry_denies_even_with_a_damaged_slot() {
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
fn damage_above_a_head_hides_nothing_beyond_the_last_slot_listed() {
    for (listed, expected) in [(2, 0), (1, 1)] {
        let mut world = World::new(3);
        let slots = [Vote::Present, Vote::Abstain, Vote::Abstain];
        bring(&mut world, 0, &vote(0, &slots, false));
        let denial = [Vote::Present, Vote::Present, Vote::Nack];
        bring(&mut world, 1, &vote(0, &denial, false));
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
fn a_vote_counts_though_its_sender_went_on_to_the_next_view() {
    let mut world = World::new(3);
    bring(
        &mut world,
        0,
        &vote(0, &[Vote::Present, Vote::Abstain], false),
    );
    let denial = vote(0, &[Vote::Present], false);
    bring(&mut world, 1, &denial);
    bring(&mut world, 2, &denial);
    world.send(2, 2, Message::DoViewChange(denial));
    world.start_view(1, &chain(1), 0);
    assert_eq!(world.found(Property::HonestStall), 0);
    assert_eq!(world.compared(Property::HonestStall), 1);
}

#[test]
fn a_set_of_votes_without_the_damaged_log_may_decide_alone() {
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
fn a_later_vote_that_denies_counts() {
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
fn losing_a_copy_is_not_this_propertys_business() {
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
fn a_primary_that_nobody_heard_is_not_judged() {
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
fn votes_of_an_older_view_are_forgotten() {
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
