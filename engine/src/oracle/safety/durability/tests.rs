//! Tests of I4 on synthetic events.

use super::*;
use crate::oracle::testing::{GROUP, World, chain, fork};
use crate::vsr::events::note::{MergeOutcome, Note};
use crate::vsr::message::{DoViewChange, Message};

#[test]
fn a_view_that_starts_without_a_replied_op_is_a_violation() {
    let mut world = World::new(3);
    world.reply(&chain(3)[2], 0);
    world.start_view(1, &chain(2), 1);
    assert_eq!(world.found(Property::Durability), 1);
    assert_eq!(
        world.kept()[0].text,
        "op 3 was acknowledged in view 0, but R1 started view 1 without it: its log ends at op 2"
    );
}

#[test]
fn a_view_that_starts_with_another_entry_there_is_a_violation() {
    let mut world = World::new(3);
    let mut headers = chain(3);
    world.reply(&headers[2], 0);
    headers[2] = fork(&headers[2]);
    world.start_view(1, &headers, 2);
    assert_eq!(world.found(Property::Durability), 1);
    assert!(world.kept()[0].text.contains("a different entry"));
}

#[test]
fn a_view_that_holds_every_replied_op_is_none() {
    let mut world = World::new(3);
    for header in &chain(3) {
        world.reply(header, 0);
    }
    world.start_view(1, &chain(4), 1);
    assert_eq!(world.found(Property::Durability), 0);
    assert_eq!(world.compared(Property::Durability), 3);
}

#[test]
fn an_older_view_may_start_late_and_an_unreplied_op_may_vanish() {
    let mut world = World::new(3);
    world.reply(&chain(3)[2], 2);
    world.start_view(1, &chain(2), 1);
    assert_eq!(world.found(Property::Durability), 0);
}

#[test]
fn a_reply_that_arrives_after_a_view_started_without_its_op_is_a_violation() {
    let mut world = World::new(3);
    world.start_view(1, &chain(2), 1);
    world.reply(&chain(3)[2], 0);
    assert_eq!(world.found(Property::Durability), 1);
    world.reply(&chain(2)[1], 0);
    assert_eq!(world.found(Property::Durability), 1);
}

/// Three replicas execute and journal three ops, and a client has the replies of the first two.
fn replied_on_all_disks() -> World {
    let mut world = World::new(3);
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

fn journal(world: &mut World, replica: u8, header: &Header) {
    let (op, checksum) = (header.op, header.checksum);
    world.note(replica, Note::Journaled { op, checksum });
}

#[test]
fn a_lie_excuses_a_loss_only_where_honest_holders_fall_below_the_quorum() {
    for (liars, expected) in [(&[0][..], 1), (&[0, 1], 0)] {
        let mut world = replied_on_all_disks();
        for &replica in liars {
            world.oracles.disk_lied(ReplicaId(replica), GROUP, Op(2));
        }
        assert!(!world.oracles.may_have_lost(GROUP), "nothing is lost yet");
        world.start_view(1, &chain(1), 1);
        assert_eq!(world.found(Property::Durability), expected, "{liars:?}");
        assert_eq!(world.oracles.may_have_lost(GROUP), expected == 0);
    }
}

#[test]
fn wiped_disks_excuse_no_loss_however_many() {
    let mut world = replied_on_all_disks();
    for replica in 0..3 {
        world.oracles.disk_wiped(ReplicaId(replica));
    }
    world.start_view(1, &chain(1), 1);
    assert_eq!(world.found(Property::Durability), 1);
    assert!(!world.oracles.may_have_lost(GROUP));
}

#[test]
fn who_has_an_op_again_after_a_lie_counts_again() {
    let mut world = replied_on_all_disks();
    for replica in [0, 1] {
        world.oracles.disk_lied(ReplicaId(replica), GROUP, Op(2));
    }
    journal(&mut world, 1, &chain(2)[1]);
    world.start_view(2, &chain(1), 1);
    assert_eq!(world.found(Property::Durability), 1);
}

#[test]
fn a_view_that_starts_late_may_rest_on_votes_from_before_a_lie_was_mended() {
    let mut world = replied_on_all_disks();
    for replica in [0, 1] {
        world.oracles.disk_lied(ReplicaId(replica), GROUP, Op(2));
    }
    world.start_view(2, &chain(3), 1);
    journal(&mut world, 1, &chain(2)[1]);
    world.start_view(1, &chain(1), 1);
    assert_eq!(world.found(Property::Durability), 0);
}

#[test]
fn what_lies_lost_takes_all_after_it_along_and_its_place_is_free() {
    let mut world = replied_on_all_disks();
    world.reply(&chain(3)[2], 0);
    for replica in [0, 1] {
        world.oracles.disk_lied(ReplicaId(replica), GROUP, Op(2));
    }
    world.start_view(1, &chain(1), 1);
    let other = fork(&chain(2)[1]);
    for replica in [1, 2] {
        journal(&mut world, replica, &other);
    }
    world.reply(&other, 1);
    assert_eq!(world.found(Property::Durability), 0);
    world.start_view(2, &chain(1), 1);
    assert_eq!(
        world.found(Property::Durability),
        1,
        "the new history is demanded"
    );
}

#[test]
fn at_rest_the_leader_holds_everything_replied() {
    let mut world = World::new(3);
    world.execute_everywhere(3);
    for header in &chain(3) {
        world.reply(header, 0);
    }
    world.at_rest();
    assert_eq!(world.found(Property::Durability), 0);
    world.logs.remove(0, 2);
    world.at_rest();
    assert_eq!(world.found(Property::Durability), 1);
    assert!(world.kept()[0].text.contains("has nothing there"));
}

#[test]
fn folded_ops_are_no_longer_demanded() {
    let mut durability = Durability::new(2);
    for header in &chain(5) {
        durability.held(ReplicaId(0), header.op, header.checksum);
    }
    durability.fold_below(Op(4));
    assert!(durability.get(Op(3)).is_none());
    assert!(durability.get(Op(4)).is_some());
}

/// All three bring their logs to view 2, some of which forgot what they had acknowledged; it starts with a
/// log that ends at op 1, and says why.
fn start_at_risk(world: &mut World, forgetful: &[u8]) {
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
            trusted: !forgetful.contains(&replica),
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
    world.note(2, Note::Merged { view, outcome });
    world.start_view(2, &chain(1), 1);
}

#[test]
fn a_group_that_acknowledges_from_memory_may_lose_what_two_of_three_forgot() {
    let mut world = World::new(3);
    start_at_risk(&mut world, &[0, 1]);
    assert!(world.oracles.may_have_lost(GROUP));
    // A reply from before is still under way, and another history begins.
    world.reply(&chain(3)[2], 0);
    let other = fork(&chain(2)[1]);
    world.execute(2, &chain(1)[0], 1);
    world.execute(2, &other, 7);
    world.tick();
    assert_eq!(world.kept(), []);
}

#[test]
fn what_was_answered_after_such_a_start_is_demanded_again() {
    let mut world = World::new(3);
    start_at_risk(&mut world, &[0, 1]);
    let other = fork(&chain(2)[1]);
    world.reply(&other, 2);
    world.start_view(3, &chain(1), 1);
    assert_eq!(world.found(Property::Durability), 1);
}

#[test]
fn nobody_may_call_a_log_at_risk_where_a_quorum_forgot_nothing() {
    let mut world = World::new(3);
    start_at_risk(&mut world, &[0]);
    assert!(world.found(Property::Durability) > 0);
    assert!(
        world.kept()[0]
            .text
            .contains("R1 and R2 voted with intact logs")
    );
}
