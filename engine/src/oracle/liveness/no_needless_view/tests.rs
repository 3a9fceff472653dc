//! View changes with and without a valid cause.

use super::*;
use crate::ids::Process;
use crate::oracle::testing::World;
use crate::vsr::events::note::Note;

/// Longer than any past trouble can still be felt.
const LONG: u64 = 3_000;

fn wait(world: &mut World, ticks: u64) {
    for _ in 0..ticks {
        world.tick();
    }
}

fn enter(world: &mut World, by: u8, from: u32, view: u32, cause: EnterCause) {
    let (from, view) = (View(from), View(view));
    world.note(by, Note::ViewEntered { from, view, cause });
}

fn leave(world: &mut World, by: u8, from: u32) {
    let cause = LeaveCause::PrimarySilent { ticks: 500 };
    let view = View(from);
    world.note(by, Note::LeaveVoted { view, cause });
    let votes = EnterCause::Votes { have: 2, need: 2 };
    enter(world, by, from, from + 1, votes);
    world.tick();
}

fn block(world: &mut World, from: u8, to: u8) {
    let [from, to] = [from, to].map(|replica| Process::Replica(ReplicaId(replica)));
    world.weather.blocked.push((from, to));
}

#[test]
fn a_primary_that_is_left_without_a_cause_is_found() {
    let mut world = World::new(3);
    wait(&mut world, LONG);
    assert!(world.compared(Property::NoNeedlessView) > 50);
    leave(&mut world, 1, 0);
    assert_eq!(world.found(Property::NoNeedlessView), 1);
    assert_eq!(
        world.kept()[0].text,
        "R1 left view 0, although its primary R0 had been working with R1 and R2 for 3000 ticks: R1 \
             had no heartbeat for 500 ticks"
    );
    // The others follow into that view, and nobody led the next one.
    enter(&mut world, 2, 0, 1, EnterCause::Votes { have: 2, need: 2 });
    world.tick();
    leave(&mut world, 2, 1);
    assert_eq!(world.found(Property::NoNeedlessView), 1);
}

#[test]
fn a_quorum_is_enough_and_whoever_is_outside_may_be_in_any_trouble() {
    let mut world = World::new(5);
    world.members[3].up = false;
    block(&mut world, 4, 0);
    wait(&mut world, LONG);
    leave(&mut world, 4, 0);
    assert_eq!(world.found(Property::NoNeedlessView), 1);
    assert!(world.kept()[0].text.contains("working with R1 and R2 for"));
}

#[test]
fn every_cause_excuses_those_who_leave() {
    type Change = fn(&mut World);
    let causes: [(&str, Change); 10] = [
        ("the primary is down", |world| world.members[0].up = false),
        ("the primary cannot be heard", |world| {
            block(world, 0, 1);
            block(world, 0, 2);
        }),
        ("the primary hears nobody", |world| {
            block(world, 1, 0);
            block(world, 2, 0);
        }),
        ("its disk is slow", |world| {
            world.weather.sick = vec![ReplicaId(0)];
        }),
        ("the others are down", |world| {
            world.members[1].up = false;
            world.members[2].up = false;
        }),
        ("the others restarted", |world| {
            world.members[1].status = Status::Recovering;
            world.members[2].status = Status::Rebuilding;
        }),
        ("the others have a state to fetch", |world| {
            world.members[1].needs_state = true;
            world.members[2].needs_state = true;
        }),
        ("packets are lost", |world| world.weather.pace.lossy = true),
        ("packets are as slow as waits", |world| {
            world.weather.pace.delay_mean_ticks = 26;
        }),
        ("a committed body is lost", |world| {
            world.weather.stall = Some("op 2 is gone".to_owned());
        }),
    ];
    for (name, cause) in causes {
        let mut world = World::new(3);
        cause(&mut world);
        wait(&mut world, LONG);
        leave(&mut world, 1, 0);
        assert_eq!(world.found(Property::NoNeedlessView), 0, "{name}");
    }
}

#[test]
fn a_cause_may_lie_as_far_back_as_waits_take() {
    let patience = patience(&World::new(3).weather.pace);
    assert_eq!(patience, 800 + 500 + 500 + 100);
    for (since, found) in [(patience - 2 * LOOK_EVERY, 0), (patience + LOOK_EVERY, 1)] {
        let mut world = World::new(3);
        wait(&mut world, LONG);
        world.weather.sick = vec![ReplicaId(0)];
        wait(&mut world, LOOK_EVERY);
        world.weather.sick.clear();
        wait(&mut world, since);
        leave(&mut world, 1, 0);
        assert_eq!(
            world.found(Property::NoNeedlessView),
            found,
            "{since} ticks later"
        );
    }
}

#[test]
fn what_happens_between_two_looks_is_seen_as_well() {
    type Change = fn(&mut World);
    let changes: [(&str, Change); 2] = [
        ("the primary restarts", |world| world.restart(0)),
        ("somebody shortens the waits", |world| {
            world.weather.pace.heartbeat_wait_ticks = 400;
        }),
    ];
    for (name, change) in changes {
        let mut world = World::new(3);
        wait(&mut world, LONG + 1);
        change(&mut world);
        leave(&mut world, 1, 0);
        assert_eq!(world.found(Property::NoNeedlessView), 0, "{name}");
    }
}

#[test]
fn a_restart_hides_no_trouble_of_the_others() {
    let mut world = World::new(3);
    wait(&mut world, LONG);
    world.restart(2);
    world.weather.sick = vec![ReplicaId(0)];
    wait(&mut world, LOOK_EVERY);
    world.weather.sick.clear();
    wait(&mut world, LOOK_EVERY);
    leave(&mut world, 1, 0);
    assert_eq!(world.found(Property::NoNeedlessView), 0);
}

#[test]
fn only_a_view_that_somebody_has_led_for_long_is_needlessly_left() {
    for (since, found) in [(0, 0), (LONG, 1)] {
        let mut world = World::new(3);
        wait(&mut world, LONG);
        enter(&mut world, 1, 0, 1, EnterCause::Forfeit);
        leave(&mut world, 1, 1);
        assert_eq!(
            world.found(Property::NoNeedlessView),
            0,
            "nobody led view 1"
        );
        let (view, head, primary) = (View(2), crate::ids::Op(0), true);
        world.note(
            2,
            Note::BecameNormal {
                view,
                head,
                primary,
            },
        );
        wait(&mut world, since);
        leave(&mut world, 0, 2);
        assert_eq!(
            world.found(Property::NoNeedlessView),
            found,
            "{since} ticks later"
        );
    }
}
