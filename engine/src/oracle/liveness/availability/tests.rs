//! Late replies, starved clients, endless view changes, and the exceptions to I16.

use vsr::events::protocol::{EnterCause, LeaveCause, ProtocolEvent};
use vsr::ids::{Checksum, Incarnation, Op, RequestNumber};
use vsr::message::Message;
use vsr::timeout::Timer;

use super::*;
use crate::oracle::liveness::active_faults::{IDLE_CHECK_INTERVAL, LazyConnectivity, Timing};
use crate::oracle::testing::{FakeCluster, GROUP, chain};
use crate::trace::{EventKind, PacketOutcome};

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
    world.members[1].view = View(view);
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
            ticks: 0,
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
        wait(&mut world, 3_000);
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
        ("the client does not reach a quorum", |world| {
            let client = Process::Client(ClientId(0));
            world.active_faults.blocked =
                Vec::from([1, 2].map(|it| (client, ReplicaId(it).into())));
        }),
        ("a round trip is longer than a timeout", |world| {
            world.active_faults.timing.delay_mean_ticks = 250;
        }),
        ("an expected stall", |world| {
            world.active_faults.stall = Some("op 2 may have been committed".to_owned());
        }),
        ("random packet loss", |world| {
            world.active_faults.timing.lossy = true;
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

fn violations(world: &FakeCluster) -> u64 {
    world.violation_count(Invariant::Availability)
}

#[test]
fn the_bound_runs_from_the_last_change_of_faults_or_lost_packet() {
    let disturbances: [fn(&mut FakeCluster); 2] =
        [|world| world.wait_with_loss(10), |world| world.restart(2)];
    for disturb in disturbances {
        let mut world = FakeCluster::new(3);
        send_request(&mut world);
        for _ in 0..4 {
            wait(&mut world, 3_000);
            disturb(&mut world);
        }
        assert_eq!(violations(&world), 0);
        let wait_text = world.oracles.unjudged_wait().unwrap();
        assert!(wait_text.starts_with("C0 waited at least 1"), "{wait_text}");
        wait(&mut world, 3_200);
        assert_eq!(violations(&world), 1);
    }
}

#[test]
fn serving_other_clients_is_no_excuse() {
    let mut world = FakeCluster::new(3);
    send_request(&mut world);
    for header in &chain(500) {
        wait(&mut world, 10);
        world.execute(0, header, header.op.0);
    }
    let found = world
        .violations()
        .iter()
        .find(|it| it.property == Invariant::Availability);
    assert!(
        found
            .unwrap()
            .text
            .ends_with("while other clients were served")
    );
}

#[test]
fn intermittent_faults_restart_the_reply_deadline() {
    let mut world = FakeCluster::new(3);
    send_request(&mut world);
    for _ in 0..10 {
        wait(&mut world, 3_000);
        world.active_faults.unhealthy = vec![ReplicaId(0), ReplicaId(1)];
        wait(&mut world, 20);
        world.active_faults.unhealthy.clear();
    }
    assert_eq!(world.violation_count(Invariant::Availability), 0);
}

#[test]
fn healthy_quorum_is_the_previous_one_or_else_the_largest() {
    let world = FakeCluster::new(5);
    let first = Configuration {
        view: View(0),
        handover: Op(0),
    };
    let find = |availability: &Availability, world: &FakeCluster| {
        let connectivity = LazyConnectivity::new(
            &world.active_faults,
            world.config.replica_count,
            Default::default(),
        );
        let core = availability.find_healthy_quorum(&world.members, first, connectivity.get());
        core.iter().map(|replica| replica.0).collect::<Vec<_>>()
    };
    let mut availability = Availability::new(
        &world.config,
        Sizes::new(&world.config, vsr::Deployment::default()),
    );
    assert_eq!(find(&availability, &world), [0, 1, 2, 3, 4]);
    // R0 to R3 are fully connected, but R4 is not connected to R0 or R1.
    let mut partitioned = FakeCluster::new(5);
    block(&mut partitioned, 0, 4);
    block(&mut partitioned, 4, 1);
    assert_eq!(find(&availability, &partitioned), [0, 1, 2, 3]);
    availability.core = [2, 3, 4].map(ReplicaId).into_iter().collect();
    assert_eq!(find(&availability, &partitioned), [2, 3, 4]);
}

/// Enters a view every 500 ticks while a client waits, and returns the view in which I16 fails.
fn first_failing_view(
    world: &mut FakeCluster,
    step: impl Fn(&mut FakeCluster, u32),
) -> Option<u32> {
    send_request(world);
    (1..=40).find(|&view| {
        wait(world, 450);
        step(world, view);
        enter_view(world, view);
        wait(world, 50);
        violations(world) > 0
    })
}

#[test]
fn view_changes_count_as_progress_for_two_rounds() {
    let mut world = FakeCluster::new(3);
    assert_eq!(first_failing_view(&mut world, |_, _| {}), Some(8));
    let text = &world.violations().last().unwrap().text;
    assert!(
        text.starts_with("no log advanced during 8 view changes in 3"),
        "{text}"
    );
}

#[test]
fn timeouts_that_need_their_backoff_get_six_rounds() {
    let slow: [fn(&mut Timing); 2] = [
        |timing| timing.repair_retry_ticks = 501,
        |timing| timing.heartbeat_ticks = 450,
    ];
    for slow in slow {
        let mut world = FakeCluster::new(3);
        slow(&mut world.active_faults.timing);
        let view = first_failing_view(&mut world, |_, _| {}).unwrap();
        assert!((20..30).contains(&view), "{view}");
    }
}

#[test]
fn view_changes_during_an_expected_stall_are_allowed() {
    let mut world = FakeCluster::new(3);
    world.active_faults.stall = Some("op 2 may have been committed".to_owned());
    assert_eq!(first_failing_view(&mut world, |_, _| {}), None);
    world.active_faults.stall = None;
    wait(&mut world, 3_200);
    assert!(violations(&world) > 0);
}

#[test]
fn state_transfer_counts_as_progress_only_while_its_chunks_are_new() {
    let mut world = FakeCluster::new(3);
    assert_eq!(
        first_failing_view(&mut world, |world, view| world.serve_chunk(1, view)),
        None
    );
    let mut world = FakeCluster::new(3);
    assert!(first_failing_view(&mut world, |world, view| world.serve_chunk(1, view % 3)).is_some());
}

#[test]
fn backoff_extends_the_bound_up_to_its_limit() {
    let mut world = FakeCluster::new(3);
    world.members[1].view_change_wait = u32::MAX;
    send_request(&mut world);
    wait(&mut world, 16_000);
    assert_eq!(violations(&world), 0);
    wait(&mut world, 200);
    assert_eq!(violations(&world), 1);
}

#[test]
fn views_are_not_counted_only_if_late_heartbeats_end_them_and_nothing_is_left_to_do() {
    let fails = |voters: u8, delay: u64, prepare: fn(&mut FakeCluster)| {
        let mut world = FakeCluster::new(3);
        prepare(&mut world);
        for view in 1..=40 {
            wait(&mut world, 500);
            for to in 1..=2 {
                if to <= voters {
                    let (view, cause) = (View(view - 1), LeaveCause::PrimarySilent { ticks: 500 });
                    world.protocol_event(to, ProtocolEvent::LeaveVoted { view, cause });
                }
                let heartbeat = Message::Commit { commit_max: Op(0) };
                world.end_packet((0, to), heartbeat, delay, PacketOutcome::Delivered);
            }
            enter_view(&mut world, view);
            world.members.iter_mut().for_each(|it| it.view = View(view));
        }
        violations(&world) > 0
    };
    assert!(!fails(2, 480, |_| {}));
    assert!(fails(2, 400, |_| {}));
    assert!(fails(1, 480, |_| {}));
    assert!(fails(2, 480, send_request));
    assert!(fails(2, 480, |it| it.members[0].head = Op(1)));
    assert!(fails(2, 480, |it| it.members[2].status = Status::ViewChange));
}

#[test]
fn an_idle_group_may_change_views_at_every_late_heartbeat() {
    let url = "v=1&seed=55003932&replicas=6&load=0&heartbeat=7&heartbeat-wait=20&probe=13&ordered=yes&view-change-quorum=1&members=01345&act=6700.write.c0";
    let sim = crate::testing::simulate_to_convergence(url, 7_000);
    assert!(sim.totals().view_changes > 31);
}
