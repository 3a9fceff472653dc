//! View changes with and without a valid cause.

use super::*;
use crate::ids::Process;
use crate::oracle::testing::World;
use crate::vsr::events::note::Note;

/// Longer than the period in which a past fault can justify a view change.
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
fn deposing_a_healthy_primary_is_a_violation() {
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
    // No further violation: R2 only follows into view 1, which never had an active primary.
    enter(&mut world, 2, 0, 1, EnterCause::Votes { have: 2, need: 2 });
    world.tick();
    leave(&mut world, 2, 1);
    assert_eq!(world.found(Property::NoNeedlessView), 1);
}

#[test]
fn faults_outside_the_quorum_do_not_justify_a_view_change() {
    let mut world = World::new(5);
    world.members[3].up = false;
    block(&mut world, 4, 0);
    wait(&mut world, LONG);
    leave(&mut world, 4, 0);
    assert_eq!(world.found(Property::NoNeedlessView), 1);
    assert!(world.kept()[0].text.contains("working with R1 and R2 for"));
}

#[test]
fn view_change_with_a_valid_cause_is_allowed() {
    type Change = fn(&mut World);
    let causes: [(&str, Change); 10] = [
        ("the primary is down", |world| world.members[0].up = false),
        ("the primary cannot send", |world| {
            block(world, 0, 1);
            block(world, 0, 2);
        }),
        ("the primary cannot receive", |world| {
            block(world, 1, 0);
            block(world, 2, 0);
        }),
        ("the primary's disk is slow", |world| {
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
        ("the others need state transfer", |world| {
            world.members[1].needs_state = true;
            world.members[2].needs_state = true;
        }),
        ("packets are lost", |world| world.weather.pace.lossy = true),
        ("latency is close to the timeouts", |world| {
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
fn past_fault_justifies_a_view_change_only_within_the_grace_period() {
    let grace = patience(&World::new(3).weather.pace);
    assert_eq!(grace, 800 + 500 + 500 + 100);
    for (since, found) in [(grace - 2 * LOOK_EVERY, 0), (grace + LOOK_EVERY, 1)] {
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
fn disruption_between_periodic_checks_justifies_a_view_change() {
    type Change = fn(&mut World);
    let changes: [(&str, Change); 2] = [
        ("the primary restarts", |world| world.restart(0)),
        ("a timeout is shortened", |world| {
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
fn backup_restart_does_not_mask_a_fault_on_the_primary() {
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
fn only_an_established_primary_must_not_be_deposed() {
    for (since, found) in [(0, 0), (LONG, 1)] {
        let mut world = World::new(3);
        wait(&mut world, LONG);
        enter(&mut world, 1, 0, 1, EnterCause::Forfeit);
        leave(&mut world, 1, 1);
        assert_eq!(
            world.found(Property::NoNeedlessView),
            0,
            "view 1 never had an active primary"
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
