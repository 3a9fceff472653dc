//! Late replies, excessive view changes, and the exceptions to I16.

use super::*;
use crate::ids::{Checksum, Incarnation, Op, RequestNumber};
use crate::oracle::liveness::active_faults::IDLE_CHECK_INTERVAL;
use crate::oracle::testing::{FakeCluster, GROUP, chain};
use crate::trace::EventKind;
use crate::vsr::events::protocol::{EnterCause, ProtocolEvent};
use crate::vsr::timeout::Timer;

fn send_request(world: &mut FakeCluster) {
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

fn wait(world: &mut FakeCluster, ticks: u64) {
    for _ in 0..ticks {
        world.tick();
    }
}

fn enter_view(world: &mut FakeCluster, view: u32) {
    world.protocol_event(
        1,
        ProtocolEvent::ViewEntered {
            from: View(view - 1),
            view: View(view),
            cause: EnterCause::Votes { have: 2, need: 2 },
        },
    );
}

/// Blocks the link in one direction.
fn block(world: &mut FakeCluster, from: u8, to: u8) {
    let ends = [from, to].map(|replica| Process::Replica(ReplicaId(replica)));
    world.active_faults.blocked.push((ends[0], ends[1]));
}

const LONG: u64 = 20_000;

#[test]
fn periodic_checks_are_less_frequent_while_idle() {
    let mut world = FakeCluster::new(3);
    world.tick();
    let mut ticks = 0;
    let mut next_look = |world: &mut FakeCluster, event: Option<EventKind>| {
        wait(world, CHECK_INTERVAL);
        ticks += CHECK_INTERVAL;
        if let Some(event) = event {
            world.event(event);
        }
        world.oracles.next_check_tick(Tick(ticks)).0 - ticks
    };
    assert_eq!(
        next_look(&mut world, None),
        IDLE_CHECK_INTERVAL - CHECK_INTERVAL
    );
    let (replica, incarnation) = (ReplicaId(1), Incarnation(2));
    let restart = EventKind::Restarted {
        replica,
        incarnation,
    };
    assert_eq!(next_look(&mut world, Some(restart)), CHECK_INTERVAL);
    let heartbeat = EventKind::Noted {
        replica,
        group: GROUP,
        note: ProtocolEvent::TimerFired {
            timer: Timer::Heartbeat,
        },
    };
    assert!(next_look(&mut world, Some(heartbeat)) > CHECK_INTERVAL);
    send_request(&mut world);
    for _ in 0..10 {
        assert_eq!(next_look(&mut world, None), CHECK_INTERVAL);
    }
    world.reply(&chain(2)[1], 0);
    assert!(next_look(&mut world, None) > CHECK_INTERVAL);
}

#[test]
fn unanswered_request_is_reported_once() {
    let mut world = FakeCluster::new(3);
    send_request(&mut world);
    wait(&mut world, LONG);
    assert_eq!(world.violation_count(Invariant::Availability), 1);
    let text = &world.violations()[0].text;
    assert!(text.contains("healthy quorum (R0, R1 and R2)"), "{text}");
    assert!(world.check_count(Invariant::Availability) > 100);
}

#[test]
fn idle_cluster_and_timely_replies_pass() {
    let mut world = FakeCluster::new(3);
    wait(&mut world, LONG);
    for header in &chain(4) {
        send_request(&mut world);
        wait(&mut world, 5_000);
        world.reply(header, 0);
    }
    assert_eq!(world.violation_count(Invariant::Availability), 0);
}

#[test]
fn quorum_must_reply_despite_a_one_way_partition() {
    // Story a31: R2 can send messages but receives none.
    let mut world = FakeCluster::new(3);
    block(&mut world, 0, 2);
    block(&mut world, 1, 2);
    send_request(&mut world);
    wait(&mut world, LONG);
    assert!(
        world.violations()[0]
            .text
            .contains("healthy quorum (R0 and R1)")
    );
}

#[test]
fn no_reply_is_required_under_exempt_conditions() {
    type Change = fn(&mut FakeCluster);
    let exemptions: [(&str, Change); 7] = [
        ("no quorum runs", |world| {
            world.members[1].up = false;
            world.members[2].up = false;
        }),
        ("no quorum is healthy", |world| {
            world.active_faults.unhealthy = vec![ReplicaId(0), ReplicaId(2)];
        }),
        ("no two replicas are connected both ways", |world| {
            for (from, to) in [(0, 1), (1, 2), (2, 0)] {
                block(world, from, to);
            }
        }),
        ("the client does not reach every running replica", |world| {
            let (client, replica) = (Process::Client(ClientId(0)), Process::Replica(ReplicaId(2)));
            world.active_faults.blocked = vec![(client, replica)];
        }),
        ("a round trip is longer than a timeout", |world| {
            world.active_faults.timing.delay_mean_ticks = 250;
        }),
        ("an expected stall", |world| {
            world.active_faults.stall = Some("op 2 may have been committed".to_owned());
        }),
        ("a backed-off view change timeout", |world| {
            world.members[1].view_change_wait = 8_000;
        }),
    ];
    for (name, exempt) in exemptions {
        let mut world = FakeCluster::new(3);
        exempt(&mut world);
        send_request(&mut world);
        wait(&mut world, LONG);
        assert_eq!(world.violation_count(Invariant::Availability), 0, "{name}");
    }
}

#[test]
fn only_packets_that_were_lost_extend_the_reply_deadline() {
    let mut world = FakeCluster::new(3);
    world.active_faults.timing.lossy = true;
    send_request(&mut world);
    wait(&mut world, 10_000);
    assert_eq!(world.violation_count(Invariant::Availability), 1);
    let mut world = FakeCluster::new(3);
    send_request(&mut world);
    world.wait_with_loss(15_000);
    assert_eq!(world.violation_count(Invariant::Availability), 0);
    world.wait_with_loss(10_000);
    assert_eq!(world.violation_count(Invariant::Availability), 1);
}

#[test]
fn losing_a_spare_replica_does_not_restart_the_reply_deadline() {
    let mut world = FakeCluster::new(3);
    send_request(&mut world);
    wait(&mut world, 5_000);
    world.crash(2);
    wait(&mut world, 5_000);
    assert_eq!(world.violation_count(Invariant::Availability), 1);
}

#[test]
fn restarts_between_two_checks_explain_view_changes() {
    let mut world = FakeCluster::new(3);
    for view in 1..=10 {
        wait(&mut world, 20);
        world.restart(0);
        world.restart(1);
        enter_view(&mut world, view);
    }
    assert_eq!(world.violation_count(Invariant::Availability), 0);
}

#[test]
fn intermittent_faults_restart_the_reply_deadline() {
    let mut world = FakeCluster::new(3);
    send_request(&mut world);
    for _ in 0..10 {
        wait(&mut world, 5_000);
        world.active_faults.unhealthy = vec![ReplicaId(0), ReplicaId(1)];
        wait(&mut world, 20);
        world.active_faults.unhealthy.clear();
    }
    assert_eq!(world.violation_count(Invariant::Availability), 0);
}

#[test]
fn healthy_quorum_is_the_previous_one_or_else_the_largest() {
    let world = FakeCluster::new(5);
    let find = |availability: &Availability, world: &FakeCluster| {
        let connectivity = LazyConnectivity::new(&world.active_faults, world.config.replica_count);
        let core = availability.find_healthy_quorum(&world.members, connectivity.get());
        core.iter().map(|replica| replica.0).collect::<Vec<_>>()
    };
    let mut availability = Availability::new(&world.config);
    assert_eq!(find(&availability, &world), [0, 1, 2, 3, 4]);
    // R0 to R3 are fully connected, but R4 is not connected to R0 or R1.
    let mut partitioned = FakeCluster::new(5);
    block(&mut partitioned, 0, 4);
    block(&mut partitioned, 4, 1);
    assert_eq!(find(&availability, &partitioned), [0, 1, 2, 3]);
    availability.core = [2, 3, 4].map(ReplicaId).into_iter().collect();
    assert_eq!(find(&availability, &partitioned), [2, 3, 4]);
}

#[test]
fn frequent_view_changes_in_a_healthy_cluster_are_a_violation() {
    let mut world = FakeCluster::new(3);
    wait(&mut world, 100);
    for view in 1..=7 {
        enter_view(&mut world, view);
        wait(&mut world, 500);
    }
    assert_eq!(world.violation_count(Invariant::Availability), 1);
    let text = &world.violations().last().unwrap().text;
    assert!(
        text.starts_with("7 views started within 3000 ticks, up to view 7"),
        "{text}"
    );
}

#[test]
fn expected_stall_does_not_count_towards_the_reply_deadline() {
    // Some of these stalls end just before the deadline would expire.
    for stall_ticks in (3_000..9_000).step_by(1_000) {
        let mut world = FakeCluster::new(3);
        world.active_faults.stall = Some("op 2 may have been committed".to_owned());
        send_request(&mut world);
        wait(&mut world, stall_ticks);
        world.active_faults.stall = None;
        wait(&mut world, 2_000);
        assert_eq!(world.violation_count(Invariant::Availability), 0);
        wait(&mut world, LONG);
        assert_eq!(world.violation_count(Invariant::Availability), 1);
    }
}

#[test]
fn view_changes_during_an_expected_stall_are_allowed() {
    let mut world = FakeCluster::new(3);
    world.active_faults.stall = Some("op 2 may have been committed".to_owned());
    wait(&mut world, 100);
    for view in 1..=20 {
        enter_view(&mut world, view);
        wait(&mut world, 500);
    }
    assert_eq!(world.violation_count(Invariant::Availability), 0);
}

#[test]
fn view_changes_are_not_counted_under_unworkable_timeouts() {
    let slow: [fn(&mut Timing); 3] = [
        |timing| timing.repair_retry_ticks = 3_000,
        |timing| timing.probe_attempts_max = 200,
        |timing| timing.heartbeat_ticks = 499,
    ];
    for slow in slow {
        let mut world = FakeCluster::new(3);
        slow(&mut world.active_faults.timing);
        wait(&mut world, 100);
        for view in 1..=20 {
            enter_view(&mut world, view);
            wait(&mut world, 500);
        }
        assert_eq!(world.violation_count(Invariant::Availability), 0);
    }
}

#[test]
fn view_changes_are_not_counted_under_packet_loss_or_partition() {
    let mut world = FakeCluster::new(3);
    wait(&mut world, 100);
    for view in 1..=20 {
        enter_view(&mut world, view);
        world.wait_with_loss(500);
    }
    assert_eq!(world.violation_count(Invariant::Availability), 0);
    let mut world = FakeCluster::new(3);
    block(&mut world, 0, 1);
    block(&mut world, 1, 2);
    block(&mut world, 2, 0);
    wait(&mut world, 100);
    for view in 1..=6 {
        enter_view(&mut world, view);
    }
    world.active_faults.blocked.clear();
    wait(&mut world, 100);
    enter_view(&mut world, 7);
    assert_eq!(world.violation_count(Invariant::Availability), 0);
    // Infrequent view changes are allowed.
    let mut world = FakeCluster::new(3);
    wait(&mut world, 100);
    for view in 1..=20 {
        enter_view(&mut world, view);
        wait(&mut world, 1_000);
    }
    assert_eq!(world.violation_count(Invariant::Availability), 0);
}

#[test]
fn state_transfer_progress_extends_deadlines_only_if_commits_need_it() {
    let violations = |fetching: &[usize], starts_over_at: u32| {
        let mut world = FakeCluster::new(3);
        for &replica in fetching {
            world.members[replica].needs_state = true;
        }
        send_request(&mut world);
        for step in 0..40 {
            wait(&mut world, 500);
            enter_view(&mut world, step + 1);
            world.serve_chunk(u64::from(step / starts_over_at), step % starts_over_at);
        }
        world.violation_count(Invariant::Availability)
    };
    assert_eq!(violations(&[1, 2], 50), 0);
    assert_eq!(violations(&[1], 50), 2);
    assert_eq!(violations(&[1, 2], 3), 2);
}

#[test]
fn deadline_keeps_the_longest_backoff_of_the_current_wait() {
    let mut world = FakeCluster::new(3);
    world.members[1].view_change_wait = 16 * 500;
    send_request(&mut world);
    wait(&mut world, LONG);
    world.members[1].view_change_wait = 500;
    wait(&mut world, 100);
    assert_eq!(world.violation_count(Invariant::Availability), 0);
    // The next wait gets no extra time.
    world.reply(&chain(2)[1], 0);
    send_request(&mut world);
    wait(&mut world, LONG);
    assert_eq!(world.violation_count(Invariant::Availability), 1);
}
