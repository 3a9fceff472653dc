//! Redundant repair requests, missing ones, and the exceptions to I13.

use std::rc::Rc;

use vsr::events::protocol::{Ignored, ProtocolEvent, SnapshotEvent};
use vsr::ids::Process;
use vsr::io::Timer;
use vsr::message::{Message, MessageKind, Prepare};

use super::*;
use crate::oracle::testing::{FakeCluster, chain, fork};

fn request_repair(world: &mut FakeCluster, from: u64, through: u64) {
    world.protocol_event(
        1,
        ProtocolEvent::RepairRequested {
            to: ReplicaId(0),
            from: Op(from),
            through: Op(through),
        },
    );
}

fn receive_body(world: &mut FakeCluster, op: u64) {
    world.protocol_event(
        1,
        ProtocolEvent::Filled {
            op: Op(op),
            checksum: chain(op)[0].checksum,
            repair: true,
        },
    );
}

fn serve_body(world: &mut FakeCluster, op: u64) {
    let header = Rc::new(chain(op).pop().unwrap());
    let body = Rc::from([]);
    let prepare = Rc::new(Prepare { header, body });
    world.send(0, 0, Message::RepairPrepare { prepare });
}

fn receive_duplicate(world: &mut FakeCluster, op: u64) {
    world.protocol_event(
        1,
        ProtocolEvent::MessageIgnored {
            kind: MessageKind::RepairPrepare,
            from: Some(ReplicaId(0)),
            reason: Ignored::Duplicate { op: Op(op) },
        },
    );
}

/// R0 and R2 have executed nine ops. R1 knows of nine but has only the first three bodies.
fn cluster_with_lagging_replica() -> FakeCluster {
    let mut world = FakeCluster::new(3);
    for header in &chain(9) {
        for replica in [0, 2] {
            world.execute(replica, header, header.op.0);
        }
    }
    let member = &mut world.members[1];
    member.head = Op(9);
    member.held = Op(3);
    member.holes = true;
    member.fetchable = true;
    member.timers = member.timers.with(Timer::RepairRetry);
    world
}

fn wait(world: &mut FakeCluster, ticks: u64) {
    for _ in 0..ticks {
        world.tick();
    }
}

#[test]
fn lagging_replica_keeps_periodic_checks_frequent() {
    let mut world = cluster_with_lagging_replica();
    wait(&mut world, CHECK_INTERVAL + 1);
    let next_check = world.oracles.next_check_tick(Tick(CHECK_INTERVAL));
    assert_eq!(next_check, Tick(2 * CHECK_INTERVAL));
}

#[test]
fn refetching_the_same_ops_forever_is_a_violation() {
    // The livelock of apache/iggy#4433: commits stall, so the same range is fetched forever.
    let mut world = FakeCluster::new(3);
    for _ in 0..10 {
        request_repair(&mut world, 1, 4);
        for op in 1..=4 {
            receive_duplicate(&mut world, op);
        }
    }
    assert_eq!(world.violation_count(Invariant::RepairProgress), 1);
    assert!(
        world.violations()[0]
            .text
            .starts_with("R1 requests repair from op 1 again"),
        "{}",
        world.violations()[0].text
    );
}

#[test]
fn requesting_new_or_dropped_ops_is_not_a_livelock() {
    let mut world = FakeCluster::new(3);
    for from in 1..20 {
        request_repair(&mut world, from, from);
        receive_body(&mut world, from);
    }
    for _ in 0..10 {
        request_repair(&mut world, 20, 20);
        receive_body(&mut world, 20);
        world.protocol_event(
            1,
            ProtocolEvent::EntryDropped {
                op: Op(20),
                checksum: chain(1)[0].checksum,
                view: vsr::ids::View(0),
            },
        );
    }
    // An op that never arrives may be requested indefinitely, and a few duplicates are allowed.
    for _ in 0..50 {
        request_repair(&mut world, 21, 21);
    }
    for _ in 0..3 {
        receive_duplicate(&mut world, 21);
        request_repair(&mut world, 21, 21);
    }
    assert_eq!(world.violation_count(Invariant::RepairProgress), 0);
    assert!(world.check_count(Invariant::RepairProgress) > 80);
}

#[test]
fn stalled_repair_is_reported_once() {
    let mut world = cluster_with_lagging_replica();
    wait(&mut world, 20_000);
    assert_eq!(world.violation_count(Invariant::RepairProgress), 1);
    let text = &world.violations()[0].text;
    assert!(
        text.starts_with("R1 has been missing the body of op 4")
            && text.contains("although R0 has it"),
        "{text}"
    );
}

#[test]
fn the_bound_counts_only_the_links_of_the_lagging_replica() {
    type Change = fn(&mut FakeCluster);
    let is_reported = |change: Change| {
        let mut world = cluster_with_lagging_replica();
        wait(&mut world, 2_000);
        change(&mut world);
        wait(&mut world, 1_300);
        world.violation_count(Invariant::RepairProgress) > 0
    };
    fn deliver_late(world: &mut FakeCluster, link: (u8, u8)) {
        let fate = crate::trace::PacketOutcome::Delivered;
        world.end_packet(link, Message::Commit { commit_max: Op(0) }, 1_000, fate);
    }
    fn slow_down(world: &mut FakeCluster, replica: u8) {
        world.active_faults.delayed = vec![(ReplicaId(replica).into(), 200)];
    }
    let cases: [(&str, bool, Change); 7] = [
        ("no change", true, |_| {}),
        ("a slow client", true, |it| it.deliver_request(0, 1, 1_000)),
        ("a patient client", true, |it| {
            it.active_faults.timing.client_retry_ticks = 9_000;
        }),
        ("a late packet of others", true, |it| {
            deliver_late(it, (0, 2))
        }),
        ("a slow link to an unhealthy replica", true, |it| {
            it.active_faults.unhealthy = vec![ReplicaId(2)];
            slow_down(it, 2);
        }),
        ("a late packet to it", false, |it| deliver_late(it, (0, 1))),
        ("a slow link to its source", false, |it| slow_down(it, 0)),
    ];
    let wrong = cases.iter().filter(|it| is_reported(it.2) != it.1);
    assert_eq!(Vec::from_iter(wrong.map(|it| it.0)), [""; 0]);
}

#[test]
fn any_repaired_entry_restarts_the_deadline() {
    let mut world = cluster_with_lagging_replica();
    for op in 5..=9 {
        wait(&mut world, 2_000);
        serve_body(&mut world, op);
    }
    assert_eq!(world.violation_count(Invariant::RepairProgress), 0);
    wait(&mut world, 4_000);
    assert_eq!(world.violation_count(Invariant::RepairProgress), 1);
}

/// R1 has executed three ops and needs a snapshot, which R0 and R2 have.
fn cluster_needing_state_transfer() -> FakeCluster {
    let mut world = cluster_with_lagging_replica();
    for replica in [0, 2] {
        world.members[replica].checkpoint = Op(8);
    }
    let member = &mut world.members[1];
    member.commit_min = Op(3);
    member.needs_state = true;
    member.fetchable = false;
    member.timers = member.timers.with(Timer::StateRetry);
    world
}

#[test]
fn stalled_state_transfer_is_a_violation() {
    let mut world = cluster_needing_state_transfer();
    wait(&mut world, 20_000);
    assert_eq!(world.violation_count(Invariant::RepairProgress), 1);
    let found = world.violations().iter();
    let mut found = found.filter(|violation| violation.property == Invariant::RepairProgress);
    let text = &found.next().unwrap().text;
    assert!(
        text.starts_with("R1 has been missing all or part of a snapshot at op 4 or later"),
        "{text}"
    );
}

#[test]
fn older_snapshot_counts_only_if_the_ops_up_to_a_corrupt_one_exist() {
    // The peers have executed op 8, and hold op 9.
    for (corrupt, violations) in [(8, 1), (9, 1), (10, 0)] {
        let mut world = cluster_needing_state_transfer();
        world.members[1].checkpoint = Op(corrupt);
        for peer in [0, 2] {
            world.members[peer].commit_min = Op(8);
        }
        wait(&mut world, 20_000);
        let found = world.violation_count(Invariant::RepairProgress);
        assert_eq!(found, violations, "op {corrupt}");
    }
}

#[test]
fn older_snapshot_counts_if_a_third_replica_holds_the_ops_after_it() {
    for is_up in [true, false] {
        let mut world = cluster_needing_state_transfer();
        // Only R0 has a snapshot, and only R2 has op 10.
        world.members[1].checkpoint = Op(10);
        world.members[2].checkpoint = Op(0);
        world.logs.put(2, &chain(10)[9]);
        if !is_up {
            world.crash(2);
        }
        wait(&mut world, 20_000);
        let found = world.violation_count(Invariant::RepairProgress);
        assert_eq!(found, u64::from(is_up));
    }
}

#[test]
fn snapshot_chunks_count_as_progress_and_endless_disk_writes_do_not() {
    let mut world = cluster_needing_state_transfer();
    for index in 0..10 {
        wait(&mut world, 2_000);
        world.serve_chunk(1, index);
    }
    assert_eq!(world.violation_count(Invariant::RepairProgress), 0);
    world.members[1].writes_pending = 1;
    wait(&mut world, 4_000);
    assert_eq!(world.violation_count(Invariant::RepairProgress), 1);
}

#[test]
fn a_backup_must_learn_from_its_primary_that_it_lags() {
    for (unhealthy, violations) in [(0, 0), (2, 1)] {
        let mut world = cluster_with_lagging_replica();
        let member = &mut world.members[1];
        (member.head, member.holes, member.fetchable) = (Op(3), false, false);
        world.active_faults.unhealthy = vec![ReplicaId(unhealthy)];
        wait(&mut world, 4_000);
        assert_eq!(world.violation_count(Invariant::RepairProgress), violations);
    }
}

#[test]
fn the_snapshot_of_a_peer_with_a_shorter_log_is_a_source() {
    let mut world = cluster_needing_state_transfer();
    world.members[1].head = Op(40);
    wait(&mut world, 4_000);
    assert_eq!(world.violation_count(Invariant::RepairProgress), 1);
}

#[test]
fn reported_progress_and_repeated_responses_gain_no_time() {
    let stalls: [fn(&mut FakeCluster); 5] = [
        |world| receive_body(world, 5),
        |world| serve_body(world, 5),
        |world| world.serve_chunk(1, 0),
        |world| {
            let (op, index, have, of) = (Op(8), 0, 1, 10);
            let chunk = SnapshotEvent::TransferChunk {
                op,
                index,
                have,
                of,
            };
            world.protocol_event(1, ProtocolEvent::State(chunk));
        },
        |world| {
            let (view, head_before, head) = (View(0), Op(9), Op(9));
            world.protocol_event(
                1,
                ProtocolEvent::LogAdopted {
                    view,
                    head_before,
                    head,
                },
            );
        },
    ];
    for (case, stall) in stalls.into_iter().enumerate() {
        let mut world = cluster_needing_state_transfer();
        for _ in 0..8 {
            wait(&mut world, 1_000);
            stall(&mut world);
        }
        assert_eq!(
            world.violation_count(Invariant::RepairProgress),
            1,
            "{case}"
        );
    }
}

#[test]
fn fetching_one_snapshot_after_another_is_a_livelock() {
    for (snapshots, violations) in [(4, 0), (5, 1)] {
        let mut world = cluster_needing_state_transfer();
        for snapshot in 0..snapshots {
            wait(&mut world, 100);
            world.serve_chunk(snapshot, 0);
        }
        wait(&mut world, 100);
        assert_eq!(world.violation_count(Invariant::RepairProgress), violations);
    }
}

#[test]
fn state_transfer_may_stall_if_no_peer_has_a_snapshot() {
    let mut world = cluster_needing_state_transfer();
    world.members[0].checkpoint = Op(0);
    world.members[2].commit_min = Op(7);
    wait(&mut world, 20_000);
    assert_eq!(world.violation_count(Invariant::RepairProgress), 0);
}

#[test]
fn no_repair_progress_is_required_under_exempt_conditions() {
    type Change = fn(&mut FakeCluster);
    let exemptions: [(&str, Change); 9] = [
        ("down", |world| world.members[1].up = false),
        ("recovering", |world| {
            world.members[1].status = Status::Recovering;
        }),
        ("has not installed its view's log", |world| {
            world.members[1].view = vsr::ids::View(1);
        }),
        ("paused or slow", |world| {
            world.active_faults.unhealthy = vec![ReplicaId(1)];
        }),
        ("the peers are paused or slow", |world| {
            world.active_faults.unhealthy = vec![ReplicaId(0), ReplicaId(2)];
        }),
        ("receives no messages", |world| {
            let from = [0, 2].map(|replica| Process::Replica(ReplicaId(replica)));
            let to = Process::Replica(ReplicaId(1));
            world.active_faults.blocked = from.map(|from| (from, to)).into();
        }),
        ("damaged on the peers", |world| {
            world.logs.remove(0, 4);
            world.logs.remove(2, 4);
        }),
        ("the peers have a different entry", |world| {
            for replica in [0, 2] {
                world.logs.put(replica, &fork(&chain(4)[3]));
            }
        }),
        ("not committed", |world| world.members[1].held = Op(9)),
    ];
    for (name, exempt) in exemptions {
        let mut world = cluster_with_lagging_replica();
        exempt(&mut world);
        wait(&mut world, 20_000);
        assert_eq!(
            world.violation_count(Invariant::RepairProgress),
            0,
            "{name}"
        );
    }
    // With one peer unreachable, the other must still serve the repair.
    let mut world = cluster_with_lagging_replica();
    let ends = [0, 1].map(|replica| Process::Replica(ReplicaId(replica)));
    world.active_faults.blocked = vec![(ends[0], ends[1])];
    wait(&mut world, 20_000);
    assert!(world.violations()[0].text.contains("although R2 has it"));
}

#[test]
fn intermittent_faults_restart_the_repair_deadline() {
    let mut world = cluster_with_lagging_replica();
    for _ in 0..20 {
        wait(&mut world, 2_000);
        world.active_faults.unhealthy = vec![ReplicaId(1)];
        wait(&mut world, 20);
        world.active_faults.unhealthy.clear();
    }
    assert_eq!(world.violation_count(Invariant::RepairProgress), 0);
}

#[test]
fn repair_is_judged_only_once_packets_stop_being_lost() {
    let mut world = cluster_with_lagging_replica();
    world.wait_with_loss(10_000);
    wait(&mut world, 3_000);
    assert_eq!(world.violation_count(Invariant::RepairProgress), 0);
    wait(&mut world, 200);
    assert_eq!(world.violation_count(Invariant::RepairProgress), 1);
}

#[test]
fn latency_extends_the_repair_deadline() {
    let mut world = cluster_with_lagging_replica();
    world.active_faults.timing.delay_mean_ticks = 40;
    wait(&mut world, 8_000);
    assert_eq!(world.violation_count(Invariant::RepairProgress), 0);
    wait(&mut world, 500);
    assert_eq!(world.violation_count(Invariant::RepairProgress), 1);
}

#[test]
fn a_peer_with_a_corrupt_slot_must_still_serve_the_entry_that_it_has_in_memory() {
    let mut world = cluster_with_lagging_replica();
    for peer in [0, 2] {
        world.logs.override_disk_read(peer, Op(4), None);
    }
    wait(&mut world, 4_000);
    assert_eq!(world.violation_count(Invariant::RepairProgress), 1);
}

#[test]
fn a_rebuild_must_progress_while_a_primary_and_enough_backups_respond() {
    for (unhealthy, violations) in [(vec![], 1), (vec![0], 0), (vec![2], 0)] {
        let mut world = FakeCluster::new(3);
        world.oracles.disk_wiped(ReplicaId(1));
        world.members[1].status = Status::Rebuilding;
        world.active_faults.unhealthy = unhealthy.into_iter().map(ReplicaId).collect();
        wait(&mut world, 5_000);
        assert_eq!(world.violation_count(Invariant::RepairProgress), violations);
    }
}

#[test]
fn only_the_peers_that_a_rebuild_needs_may_be_too_slow() {
    // Three of the four peers must respond.
    for (slow, violations) in [(vec![4], 1), (vec![3, 4], 0)] {
        let mut world = FakeCluster::new(5);
        world.oracles.disk_wiped(ReplicaId(1));
        world.members[1].status = Status::Rebuilding;
        let slow = slow
            .into_iter()
            .map(|it| (Process::Replica(ReplicaId(it)), 500));
        world.active_faults.delayed = slow.collect();
        wait(&mut world, 6_000);
        assert_eq!(world.violation_count(Invariant::RepairProgress), violations);
    }
}
