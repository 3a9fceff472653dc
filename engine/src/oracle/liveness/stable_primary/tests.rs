//! View changes with and without a valid cause.

use vsr::Obstacle;
use vsr::events::host::HostEvent;
use vsr::events::protocol::EnterCause;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::ShardId;
use vsr::message::MessageKind;

use super::*;
use crate::oracle::testing::FakeCluster;
use crate::scenario::{Action, Verb};
use crate::trace::{Actor, EventKind, SourcedAction};

/// Longer than the period in which a past fault can justify a view change.
const LONG: u64 = 3_000;

fn wait(world: &mut FakeCluster, ticks: u64) {
    for _ in 0..ticks {
        world.tick();
    }
}

fn enter_view(world: &mut FakeCluster, by: u8, from: u32, view: u32, cause: EnterCause) {
    let (from, view) = (View(from), View(view));
    world.protocol_event(by, ProtocolEvent::ViewEntered { from, view, cause });
}

fn vote_and_leave_view(world: &mut FakeCluster, by: u8, from: u32) {
    let cause = LeaveCause::PrimarySilent { ticks: 500 };
    let view = View(from);
    world.protocol_event(by, ProtocolEvent::LeaveVoted { view, cause });
    let votes = EnterCause::Votes { have: 2, need: 2 };
    enter_view(world, by, from, from + 1, votes);
    world.tick();
}

fn block(world: &mut FakeCluster, from: u8, to: u8) {
    let [from, to] = [from, to].map(|replica| Process::Replica(ReplicaId(replica)));
    world.active_faults.blocked.push((from, to));
}

#[test]
fn deposing_a_healthy_primary_is_a_violation() {
    let mut world = FakeCluster::new(3);
    wait(&mut world, LONG);
    assert!(world.check_count(Invariant::StablePrimary) > 50);
    vote_and_leave_view(&mut world, 1, 0);
    assert_eq!(world.violation_count(Invariant::StablePrimary), 1);
    assert_eq!(
        world.violations()[0].text,
        "R1 left view 0, although its primary R0 had been working with R1 and R2 for 3000 ticks: R1 \
             had no heartbeat for 500 ticks"
    );
    // No further violation: R2 only follows into view 1, which never had an active primary.
    enter_view(&mut world, 2, 0, 1, EnterCause::Votes { have: 2, need: 2 });
    world.tick();
    vote_and_leave_view(&mut world, 2, 1);
    assert_eq!(world.violation_count(Invariant::StablePrimary), 1);
}

#[test]
fn reported_overflow_justifies_a_view_change_only_if_a_channel_was_full() {
    for (was_full, violations) in [(true, 0), (false, 1)] {
        let mut world = FakeCluster::new(3);
        wait(&mut world, LONG);
        let overflow = HostEvent::Overflow {
            kind: MessageKind::PrepareOk,
            from: Some(ReplicaId(1)),
            entry: ShardId(0),
            owner: ShardId(1),
            room: 2,
        };
        world.protocol_event(0, ProtocolEvent::Hosting(overflow));
        if was_full {
            world.oracles.record_full_channel(ReplicaId(0), world.now());
        }
        vote_and_leave_view(&mut world, 1, 0);
        assert_eq!(world.violation_count(Invariant::StablePrimary), violations);
    }
}

#[test]
fn late_votes_justify_a_view_change_only_if_sent_with_a_reason_and_delivered() {
    use PacketOutcome::{Delivered, Lost};
    for (age, fate, violations) in [(LONG, Delivered, 0), (LONG, Lost, 1), (10, Delivered, 1)] {
        let mut world = FakeCluster::new(3);
        world.active_faults.unhealthy = vec![ReplicaId(0)];
        wait(&mut world, 100);
        world.active_faults.unhealthy.clear();
        wait(&mut world, LONG);
        for link in [(1, 2), (2, 1)] {
            world.end_packet(link, Message::StartViewChange, age, fate);
        }
        vote_and_leave_view(&mut world, 1, 0);
        assert_eq!(world.violation_count(Invariant::StablePrimary), violations);
    }
}

#[test]
fn votes_wait_for_a_replica_that_is_paused_or_has_yet_to_create_the_group() {
    type Change = fn(&mut MemberView);
    let cases: [(Change, u64); 3] = [
        (|it| it.paused = true, 0),
        (|it| it.up = false, 0),
        (|_| {}, 1),
    ];
    for (delay, violations) in cases {
        let mut world = FakeCluster::new(5);
        let running = world.members[2];
        delay(&mut world.members[2]);
        world.active_faults.unhealthy = vec![ReplicaId(0)];
        wait(&mut world, 100);
        for from in [1, 3, 4] {
            world.end_packet(
                (from, 2),
                Message::StartViewChange,
                1,
                PacketOutcome::Delivered,
            );
        }
        world.active_faults.unhealthy.clear();
        wait(&mut world, LONG);
        world.members[2] = running;
        vote_and_leave_view(&mut world, 2, 0);
        assert_eq!(world.violation_count(Invariant::StablePrimary), violations);
    }
}

#[test]
fn under_packet_loss_only_a_whole_timeout_of_silence_justifies_a_vote() {
    for (silence, violations) in [(499, 1), (500, 0)] {
        let mut world = FakeCluster::new(3);
        for _ in 0..10 {
            world.wait_with_loss(300);
            for to in [1, 2] {
                let heartbeat = Message::Commit { commit_max: Op(0) };
                world.end_packet((0, to), heartbeat, 1, PacketOutcome::Delivered);
            }
        }
        world.wait_with_loss(silence);
        vote_and_leave_view(&mut world, 1, 0);
        assert_eq!(world.violation_count(Invariant::StablePrimary), violations);
    }
}

#[test]
fn faults_outside_the_quorum_do_not_justify_a_view_change() {
    let mut world = FakeCluster::new(5);
    world.members[3].up = false;
    block(&mut world, 4, 0);
    wait(&mut world, LONG);
    vote_and_leave_view(&mut world, 4, 0);
    assert_eq!(world.violation_count(Invariant::StablePrimary), 1);
    assert!(
        world.violations()[0]
            .text
            .contains("working with R1 and R2 for")
    );
}

#[test]
fn view_change_with_a_valid_cause_is_allowed() {
    type Change = fn(&mut FakeCluster);
    let causes: [(&str, Change); 8] = [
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
            world.active_faults.unhealthy = vec![ReplicaId(0)];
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
        ("a committed body is lost", |world| {
            world.active_faults.stall = Some("op 2 is gone".to_owned());
        }),
    ];
    for (name, cause) in causes {
        let mut world = FakeCluster::new(3);
        cause(&mut world);
        wait(&mut world, LONG);
        vote_and_leave_view(&mut world, 1, 0);
        assert_eq!(world.violation_count(Invariant::StablePrimary), 0, "{name}");
    }
}

#[test]
fn past_fault_justifies_a_view_change_only_within_the_grace_period() {
    let grace = Deadlines::new(FakeCluster::new(3).active_faults.timing).settling(3);
    assert_eq!(grace, 790 + 800 + 100);
    for (since, found) in [
        (grace - 2 * CHECK_INTERVAL, 0),
        (grace + 2 * CHECK_INTERVAL, 1),
    ] {
        let mut world = FakeCluster::new(3);
        wait(&mut world, LONG);
        world.active_faults.unhealthy = vec![ReplicaId(0)];
        wait(&mut world, CHECK_INTERVAL);
        world.active_faults.unhealthy.clear();
        wait(&mut world, since);
        vote_and_leave_view(&mut world, 1, 0);
        assert_eq!(
            world.violation_count(Invariant::StablePrimary),
            found,
            "{since} ticks later"
        );
    }
}

#[test]
fn a_slow_link_does_not_extend_the_grace_period_of_other_backups() {
    let mut world = FakeCluster::new(3);
    let grace = Deadlines::new(world.active_faults.timing).settling(3);
    world.active_faults.delayed = vec![(ReplicaId(2).into(), 200)];
    wait(&mut world, grace + 2 * CHECK_INTERVAL);
    vote_and_leave_view(&mut world, 1, 0);
    assert_eq!(world.violation_count(Invariant::StablePrimary), 1);
}

#[test]
fn only_the_links_of_the_retrying_client_justify_a_vote() {
    for (client, violations) in [(0, 0), (1, 1)] {
        for is_cut_off in [true, false] {
            let mut world = FakeCluster::new(3);
            if is_cut_off {
                let link = (ReplicaId(0).into(), Process::Client(ClientId(client)));
                world.active_faults.blocked.push(link);
            }
            wait(&mut world, LONG);
            for round in 0..10 {
                wait(&mut world, 200);
                for to in 0..3 {
                    world.deliver_request(0, to, 1);
                }
                if round == 1 && !is_cut_off {
                    world.deliver_request(client, 0, 1_000);
                }
            }
            vote_and_leave_view(&mut world, 1, 0);
            assert_eq!(
                world.violation_count(Invariant::StablePrimary),
                violations,
                "C{client}, cut off: {is_cut_off}"
            );
        }
    }
}

#[test]
fn disruption_between_periodic_checks_justifies_a_view_change() {
    type Change = fn(&mut FakeCluster);
    let changes: [(&str, Change); 2] = [
        ("the primary restarts", |world| world.restart(0)),
        ("a timeout is shortened", |world| {
            world.active_faults.timing.heartbeat_wait_ticks = 400;
        }),
    ];
    for (name, change) in changes {
        let mut world = FakeCluster::new(3);
        wait(&mut world, LONG + 1);
        change(&mut world);
        vote_and_leave_view(&mut world, 1, 0);
        assert_eq!(world.violation_count(Invariant::StablePrimary), 0, "{name}");
    }
}

#[test]
fn backup_restart_does_not_mask_a_fault_on_the_primary() {
    let mut world = FakeCluster::new(3);
    wait(&mut world, LONG);
    world.restart(2);
    world.active_faults.unhealthy = vec![ReplicaId(0)];
    wait(&mut world, CHECK_INTERVAL);
    world.active_faults.unhealthy.clear();
    wait(&mut world, CHECK_INTERVAL);
    vote_and_leave_view(&mut world, 1, 0);
    assert_eq!(world.violation_count(Invariant::StablePrimary), 0);
}

#[test]
fn only_an_established_primary_must_not_be_deposed() {
    for (since, found) in [(0, 0), (LONG, 1)] {
        let mut world = FakeCluster::new(3);
        world.restart(0);
        enter_view(&mut world, 1, 0, 1, EnterCause::Forfeit);
        wait(&mut world, LONG);
        vote_and_leave_view(&mut world, 1, 1);
        assert_eq!(
            world.violation_count(Invariant::StablePrimary),
            0,
            "view 1 never had an active primary"
        );
        let (view, head, primary) = (View(2), Op(0), true);
        world.members.iter_mut().for_each(|it| it.view = view);
        world.protocol_event(
            2,
            ProtocolEvent::BecameNormal {
                view,
                head,
                primary,
            },
        );
        wait(&mut world, since);
        vote_and_leave_view(&mut world, 0, 2);
        assert_eq!(
            world.violation_count(Invariant::StablePrimary),
            found,
            "{since} ticks later"
        );
    }
}

#[test]
fn no_stated_cause_excuses_deposing_a_healthy_primary() {
    let mut world = FakeCluster::new(3);
    wait(&mut world, LONG);
    enter_view(&mut world, 1, 0, 1, EnterCause::Forfeit);
    world.tick();
    assert_eq!(world.violation_count(Invariant::StablePrimary), 1);
}

#[test]
fn a_request_to_step_down_excuses_nothing_once_it_has_ended() {
    let refusal = ProtocolEvent::StepDownRefused {
        view: View(0),
        obstacle: Obstacle::OnlyMember,
    };
    let leads = |view| ProtocolEvent::BecameNormal {
        view: View(view),
        head: Op(0),
        primary: true,
    };
    let follows = ProtocolEvent::BecameNormal {
        view: View(1),
        head: Op(0),
        primary: false,
    };
    for (replica, events, view, violations) in [
        (0, vec![], 0, 0),
        (0, vec![refusal], 0, 1),
        (0, vec![follows, leads(3)], 3, 1),
        // It was asked as the primary of another group.
        (1, vec![leads(1)], 1, 1),
    ] {
        let mut world = FakeCluster::new(3);
        let (action, by) = (
            Action::of(Verb::StepDown(ReplicaId(replica))),
            Actor::Person,
        );
        world.event(EventKind::Acted(Box::new(SourcedAction { action, by })));
        world.tick();
        for event in events {
            world.protocol_event(replica, event);
        }
        for member in &mut world.members {
            member.view = View(view);
        }
        wait(&mut world, LONG);
        enter_view(&mut world, replica, view, view + 1, EnterCause::StepDown);
        world.tick();
        assert_eq!(
            world.violation_count(Invariant::StablePrimary),
            violations,
            "view {view}"
        );
    }
}

#[test]
fn a_request_to_step_down_that_is_repeated_during_a_handover_still_counts() {
    let url = "v=1&seed=1&load=0&delay-mean=1&vote-expiry=30&vote-resend=7&heartbeat=7&heartbeat-wait=20\
        &act=100.members.01_110.step-down.0_118.step-down.0_122.delay.1to0.40";
    let sim = crate::testing::simulate(url, 200);
    let events = crate::testing::recorded_protocol_events(&sim);
    let steps_down = |event: &ProtocolEvent| {
        matches!(
            event,
            ProtocolEvent::ViewEntered {
                cause: EnterCause::StepDown,
                ..
            }
        )
    };
    assert!(
        events
            .iter()
            .any(|it| it.tick.0 > 160 && steps_down(&it.note))
    );
    assert_eq!(sim.violations(), []);
}
