//! Late replies, excessive view changes, and the exceptions to I16.

use super::*;
use crate::ids::{Checksum, Incarnation, Op, RequestNumber};
use crate::oracle::liveness::active_faults::LOOK_EVERY_CALM;
use crate::oracle::testing::{GROUP, World, chain};
use crate::trace::EventKind;
use crate::vsr::events::note::{EnterCause, Note};
use crate::vsr::events::state_note::StateNote;
use crate::vsr::timeout::Timer;

fn ask(world: &mut World) {
    world.event(EventKind::Requested {
        group: GROUP,
        client: ClientId(0),
        to: ReplicaId(0),
        session: Op(1),
        request: RequestNumber(1),
        attempts: 0,
        body_checksum: Checksum(0),
    });
}

fn wait(world: &mut World, ticks: u64) {
    for _ in 0..ticks {
        world.tick();
    }
}

fn enter(world: &mut World, view: u32) {
    world.note(
        1,
        Note::ViewEntered {
            from: View(view - 1),
            view: View(view),
            cause: EnterCause::Votes { have: 2, need: 2 },
        },
    );
}

/// Blocks the link in one direction.
fn block(world: &mut World, from: u8, to: u8) {
    let ends = [from, to].map(|replica| Process::Replica(ReplicaId(replica)));
    world.weather.blocked.push((ends[0], ends[1]));
}

const LONG: u64 = 20_000;

#[test]
fn periodic_checks_are_less_frequent_while_idle() {
    let mut world = World::new(3);
    world.tick();
    let mut ticks = 0;
    let mut next_look = |world: &mut World, event: Option<EventKind>| {
        wait(world, LOOK_EVERY);
        ticks += LOOK_EVERY;
        if let Some(event) = event {
            world.event(event);
        }
        world.oracles.next_look(Tick(ticks)).0 - ticks
    };
    assert_eq!(next_look(&mut world, None), LOOK_EVERY_CALM - LOOK_EVERY);
    let (replica, incarnation) = (ReplicaId(1), Incarnation(2));
    let restart = EventKind::Restarted {
        replica,
        incarnation,
    };
    assert_eq!(next_look(&mut world, Some(restart)), LOOK_EVERY);
    let heartbeat = EventKind::Noted {
        replica,
        group: GROUP,
        note: Note::TimerFired {
            timer: Timer::Heartbeat,
        },
    };
    assert!(next_look(&mut world, Some(heartbeat)) > LOOK_EVERY);
    ask(&mut world);
    for _ in 0..10 {
        assert_eq!(next_look(&mut world, None), LOOK_EVERY);
    }
    world.reply(&chain(2)[1], 0);
    assert!(next_look(&mut world, None) > LOOK_EVERY);
}

#[test]
fn unanswered_request_is_reported_once() {
    let mut world = World::new(3);
    ask(&mut world);
    wait(&mut world, LONG);
    assert_eq!(world.found(Property::Availability), 1);
    let text = &world.kept()[0].text;
    assert!(text.contains("healthy quorum (R0, R1 and R2)"), "{text}");
    assert!(world.compared(Property::Availability) > 100);
}

#[test]
fn idle_cluster_and_timely_replies_pass() {
    let mut world = World::new(3);
    wait(&mut world, LONG);
    for header in &chain(4) {
        ask(&mut world);
        wait(&mut world, 5_000);
        world.reply(header, 0);
    }
    assert_eq!(world.found(Property::Availability), 0);
}

#[test]
fn quorum_must_reply_despite_a_one_way_partition() {
    // Story a31: R2 can send messages but receives none.
    let mut world = World::new(3);
    block(&mut world, 0, 2);
    block(&mut world, 1, 2);
    ask(&mut world);
    wait(&mut world, LONG);
    assert!(world.kept()[0].text.contains("healthy quorum (R0 and R1)"));
}

#[test]
fn no_reply_is_required_under_exempt_conditions() {
    type Change = fn(&mut World);
    let exemptions: [(&str, Change); 7] = [
        ("no quorum runs", |world| {
            world.members[1].up = false;
            world.members[2].up = false;
        }),
        ("no quorum is healthy", |world| {
            world.weather.sick = vec![ReplicaId(0), ReplicaId(2)];
        }),
        ("no two replicas are connected both ways", |world| {
            for (from, to) in [(0, 1), (1, 2), (2, 0)] {
                block(world, from, to);
            }
        }),
        ("the client does not reach every running replica", |world| {
            let (client, replica) = (Process::Client(ClientId(0)), Process::Replica(ReplicaId(2)));
            world.weather.blocked = vec![(client, replica)];
        }),
        ("latency is close to the timeouts", |world| {
            world.weather.pace.delay_mean_ticks = 26;
        }),
        ("an expected stall", |world| {
            world.weather.stall = Some("op 2 may have been committed".to_owned());
        }),
        ("a backed-off view change timeout", |world| {
            world.members[1].view_change_wait = 8_000;
        }),
    ];
    for (name, exempt) in exemptions {
        let mut world = World::new(3);
        exempt(&mut world);
        ask(&mut world);
        wait(&mut world, LONG);
        assert_eq!(world.found(Property::Availability), 0, "{name}");
    }
}

#[test]
fn intermittent_faults_restart_the_reply_deadline() {
    let mut world = World::new(3);
    ask(&mut world);
    for _ in 0..10 {
        wait(&mut world, 5_000);
        world.weather.sick = vec![ReplicaId(0), ReplicaId(1)];
        wait(&mut world, 20);
        world.weather.sick.clear();
    }
    assert_eq!(world.found(Property::Availability), 0);
}

#[test]
fn healthy_quorum_is_the_previous_one_or_else_the_largest() {
    let world = World::new(5);
    let find = |availability: &Availability, world: &World| {
        let connectivity = Lookout::new(&world.weather, world.roster.replica_count);
        let core = availability.find_core(&world.members, connectivity.sky());
        core.iter().map(|replica| replica.0).collect::<Vec<_>>()
    };
    let mut availability = Availability::new(&world.roster);
    assert_eq!(find(&availability, &world), [0, 1, 2, 3, 4]);
    // R0 to R3 are fully connected, but R4 is not connected to R0 or R1.
    let mut partitioned = World::new(5);
    block(&mut partitioned, 0, 4);
    block(&mut partitioned, 4, 1);
    assert_eq!(find(&availability, &partitioned), [0, 1, 2, 3]);
    availability.core = [2, 3, 4].map(ReplicaId).into_iter().collect();
    assert_eq!(find(&availability, &partitioned), [2, 3, 4]);
}

#[test]
fn frequent_view_changes_in_a_healthy_cluster_are_a_violation() {
    let mut world = World::new(3);
    wait(&mut world, 100);
    for view in 1..=7 {
        enter(&mut world, view);
        wait(&mut world, 500);
    }
    assert_eq!(world.found(Property::Availability), 1);
    let text = &world.kept()[0].text;
    assert!(
        text.starts_with("7 views started within 3000 ticks, up to view 7"),
        "{text}"
    );
}

#[test]
fn view_changes_during_an_expected_stall_are_allowed() {
    let mut world = World::new(3);
    world.weather.stall = Some("op 2 may have been committed".to_owned());
    wait(&mut world, 100);
    for view in 1..=20 {
        enter(&mut world, view);
        wait(&mut world, 500);
    }
    assert_eq!(world.found(Property::Availability), 0);
}

#[test]
fn view_changes_are_not_counted_under_unworkable_timeouts() {
    let slow: [fn(&mut Pace); 3] = [
        |timing| timing.repair_retry_ticks = 3_000,
        |timing| timing.probe_attempts_max = 200,
        |timing| timing.heartbeat_ticks = 499,
    ];
    for slow in slow {
        let mut world = World::new(3);
        slow(&mut world.weather.pace);
        wait(&mut world, 100);
        for view in 1..=20 {
            enter(&mut world, view);
            wait(&mut world, 500);
        }
        assert_eq!(world.found(Property::Availability), 0);
    }
}

#[test]
fn view_changes_are_not_counted_under_packet_loss_or_partition() {
    let mut world = World::new(3);
    world.weather.pace.lossy = true;
    wait(&mut world, 100);
    for view in 1..=20 {
        enter(&mut world, view);
        wait(&mut world, 500);
    }
    assert_eq!(world.found(Property::Availability), 0);
    let mut world = World::new(3);
    block(&mut world, 0, 1);
    block(&mut world, 1, 2);
    block(&mut world, 2, 0);
    wait(&mut world, 100);
    for view in 1..=6 {
        enter(&mut world, view);
    }
    world.weather.blocked.clear();
    wait(&mut world, 100);
    enter(&mut world, 7);
    assert_eq!(world.found(Property::Availability), 0);
    // Infrequent view changes are allowed.
    let mut world = World::new(3);
    wait(&mut world, 100);
    for view in 1..=20 {
        enter(&mut world, view);
        wait(&mut world, 1_000);
    }
    assert_eq!(world.found(Property::Availability), 0);
}

#[test]
fn state_transfer_progress_extends_deadlines_only_if_commits_need_it() {
    let violations = |fetching: &[usize], starts_over_at: u32| {
        let mut world = World::new(3);
        for &replica in fetching {
            world.members[replica].needs_state = true;
        }
        ask(&mut world);
        for step in 0..40 {
            wait(&mut world, 500);
            enter(&mut world, step + 1);
            let index = step % starts_over_at;
            let chunk = StateNote::TransferChunk {
                op: Op(60),
                index,
                have: index + 1,
                of: 50,
            };
            world.note(1, Note::State(chunk));
        }
        world.found(Property::Availability)
    };
    assert_eq!(violations(&[1, 2], 50), 0);
    assert_eq!(violations(&[1], 50), 2);
    assert_eq!(violations(&[1, 2], 3), 2);
}
