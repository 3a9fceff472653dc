//! Tests of normal operation (protocol section 3).

use std::rc::Rc;

use crate::ids::{Checksum, Op, ReplicaId, RequestNumber, View};
use crate::protocol::entry::Prepare;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{Ignored, RequestDropped};
use crate::protocol::kind::MessageKind;
use crate::protocol::knobs::Knobs;
use crate::protocol::message::{Message, Request};
use crate::protocol::status::Status;
use crate::protocol::testing::{Cluster, SMALL_WAL, entry_after, request};

/// Returns three replicas with client 0 registered at op 1.
fn three_replicas() -> Cluster {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(0);
    cluster
}

fn prepare_at(cluster: &Cluster, r: u8, op: u64) -> Rc<Prepare> {
    let held = cluster.replica(r).log().prepare(Op(op));
    Rc::clone(held.expect("holds the op"))
}

fn checksum_at(cluster: &Cluster, r: u8, op: u64) -> Checksum {
    prepare_at(cluster, r, op).header.checksum
}

fn ack(cluster: &Cluster, op: u64) -> Message {
    Message::PrepareOk {
        op: Op(op),
        checksum: checksum_at(cluster, 0, op),
    }
}

fn prepare_message(prepare: &Rc<Prepare>, commit_max: u64) -> Message {
    Message::Prepare {
        prepare: Rc::clone(prepare),
        commit_max: Op(commit_max),
    }
}

#[test]
fn primary_counts_towards_the_quorum_only_after_its_fsync() {
    let mut cluster = three_replicas();
    cluster.slow_disk(0);
    cluster.isolate(2);
    let write = cluster.write(0, 0);
    cluster.run_until_idle();
    assert_eq!(cluster.acks_sent(1), [1, 2]);
    assert_eq!(cluster.replica(0).commit_max(), Op(1));
    assert_eq!(cluster.reply_count(&write), 0);
    cluster.finish_op(0, 2);
    assert_eq!(cluster.replica(0).commit_max(), Op(2));
    assert_eq!(cluster.reply_count(&write), 1);
}

#[test]
fn the_primary_alone_does_not_commit() {
    let mut cluster = three_replicas();
    cluster.isolate(0);
    let write = cluster.write(0, 0);
    cluster.run(400);
    assert_eq!(cluster.replica(0).commit_max(), Op(1));
    assert_eq!(cluster.reply_count(&write), 0);
}

#[test]
fn backup_acks_only_after_fsync() {
    let mut cluster = three_replicas();
    cluster.slow_disk(1);
    cluster.write(0, 0);
    cluster.run_until_idle();
    assert_eq!(cluster.acks_sent(1), [1]);
    cluster.finish_op(1, 2);
    assert_eq!(cluster.acks_sent(1), [1, 2]);
}

#[test]
fn backup_acks_in_op_order_when_writes_complete_out_of_order() {
    // Story a56: after out-of-order acks, a crash leaves a gap that looks like an unsent op.
    let mut cluster = three_replicas();
    cluster.slow_disk(1);
    for _ in 0..3 {
        cluster.write(0, 0);
    }
    cluster.run_until_idle();
    cluster.finish_op(1, 4);
    cluster.finish_op(1, 3);
    assert_eq!(cluster.acks_sent(1), [1], "op 2 is not on the disk");
    cluster.finish_op(1, 2);
    assert_eq!(cluster.acks_sent(1), [1, 2, 3, 4]);
}

#[test]
fn primary_counts_its_own_acks_in_op_order() {
    let mut cluster = three_replicas();
    cluster.slow_disk(0);
    cluster.isolate(2);
    cluster.write(0, 0);
    cluster.write(0, 0);
    cluster.run_until_idle();
    let own = |cluster: &Cluster| -> Vec<bool> {
        let acks = cluster.replica(0).acks();
        acks.map(|(_, holders)| holders.contains(ReplicaId(0)))
            .collect()
    };
    cluster.finish_op(0, 3);
    assert_eq!(own(&cluster), [false, false]);
    assert_eq!(cluster.replica(0).commit_max(), Op(1));
    cluster.finish_op(0, 2);
    assert_eq!(cluster.replica(0).commit_max(), Op(3));
}

#[test]
fn op_with_a_quorum_commits_only_after_the_previous_op() {
    let mut cluster = three_replicas();
    cluster.isolate(0);
    cluster.write(0, 0);
    cluster.write(0, 0);
    cluster.run_until_idle();
    let (second, third) = (ack(&cluster, 2), ack(&cluster, 3));
    cluster.inject(1, 0, 0, third.clone());
    cluster.inject(2, 0, 0, third);
    assert_eq!(cluster.replica(0).commit_max(), Op(1), "op 2 has no quorum");
    cluster.inject(2, 0, 0, second);
    assert_eq!(cluster.replica(0).commit_max(), Op(3));
    assert_eq!(cluster.applied(0), [Op(2), Op(3)]);
}

#[test]
fn duplicate_acks_count_once() {
    // Story a39: three copies of one backup's ack must not form a quorum.
    let mut cluster = Cluster::new(5);
    cluster.warm_up(0);
    cluster.isolate(0);
    cluster.write(0, 0);
    cluster.run_until_idle();
    let acked = ack(&cluster, 2);
    for _ in 0..3 {
        cluster.inject(1, 0, 0, acked.clone());
    }
    assert_eq!(cluster.replica(0).commit_max(), Op(1));
    cluster.inject(4, 0, 0, acked);
    assert_eq!(cluster.replica(0).commit_max(), Op(2));
}

#[test]
fn ack_with_the_wrong_checksum_does_not_count() {
    // Story a38: a stale ack for an entry that has since been replaced at the same op.
    let mut cluster = three_replicas();
    cluster.isolate(0);
    cluster.write(0, 0);
    cluster.run_until_idle();
    let stale = Message::PrepareOk {
        op: Op(2),
        checksum: Checksum(666),
    };
    cluster.inject(1, 0, 0, stale);
    assert_eq!(cluster.replica(0).commit_max(), Op(1));
    assert!(
        cluster
            .ignore_reasons(0)
            .contains(&Ignored::StaleAck { op: Op(2) })
    );
}

#[test]
fn a_backup_ignores_a_prepare_beyond_the_next_op() {
    let mut cluster = three_replicas();
    cluster.hold(0, 1);
    cluster.write(0, 0);
    cluster.write(0, 0);
    cluster.run_until_idle();
    cluster.take(0, 1, MessageKind::Prepare);
    cluster.deliver(0, 1, MessageKind::Prepare);
    assert_eq!(cluster.replica(1).log().head(), Op(1));
    let gap = Ignored::Gap {
        op: Op(3),
        head: Op(1),
    };
    assert_eq!(cluster.ignore_reasons(1), [gap]);
}

#[test]
fn a_backup_ignores_a_prepare_with_another_parent() {
    let mut cluster = three_replicas();
    let unlinked = entry_after(
        &entry_after(&prepare_at(&cluster, 1, 1).header, 0, "a").header,
        0,
        "b",
    );
    let mut header = unlinked.header.as_ref().clone();
    header.op = Op(2);
    let unlinked = Rc::new(Prepare {
        header: Rc::new(header.with_checksum()),
        body: Rc::clone(&unlinked.body),
    });
    cluster.inject(0, 1, 0, prepare_message(&unlinked, 1));
    assert_eq!(cluster.replica(1).log().head(), Op(1));
    assert_eq!(
        cluster.ignore_reasons(1),
        [Ignored::BrokenChain { op: Op(2) }]
    );
}

#[test]
fn backup_accepts_prepares_only_from_its_primary() {
    let mut cluster = three_replicas();
    let next = entry_after(&prepare_at(&cluster, 1, 1).header, 0, "next");
    cluster.inject(2, 1, 0, prepare_message(&next, 2));
    assert_eq!(cluster.replica(1).log().head(), Op(1));
    assert_eq!(cluster.replica(1).commit_max(), Op(1));
    assert_eq!(cluster.ignore_reasons(1), [Ignored::NotFromPrimary]);
}

#[test]
fn prepare_or_heartbeat_from_a_newer_view_only_triggers_request_start_view() {
    let mut cluster = three_replicas();
    let next = entry_after(&prepare_at(&cluster, 1, 1).header, 3, "next");
    let commit_max = Op(2);
    for message in [prepare_message(&next, 2), Message::Commit { commit_max }] {
        cluster.inject(0, 1, 3, message);
    }
    let backup = cluster.replica(1);
    assert_eq!(backup.view(), View(0));
    assert_eq!(backup.status(), Status::Normal);
    assert_eq!(backup.log().head(), Op(1));
    assert_eq!(backup.commit_max(), Op(1));
    let probe = MessageKind::RequestStartView;
    assert_eq!(cluster.count_sent(1, probe), 1, "one probe per interval");
    cluster.tick_at(1, 100);
    cluster.inject(0, 1, 3, Message::Commit { commit_max });
    assert_eq!(cluster.count_sent(1, probe), 2);
}

#[test]
fn message_from_an_older_view_is_ignored() {
    let mut cluster = three_replicas();
    cluster.inject(2, 1, 4, Message::StartViewChange);
    cluster.run_until_idle();
    let commit_max = Op(9);
    cluster.inject(0, 1, 3, Message::Commit { commit_max });
    assert_eq!(cluster.replica(1).commit_max(), Op(1));
    let older = Ignored::OlderView {
        view: View(3),
        ours: cluster.replica(1).view(),
    };
    assert!(cluster.ignore_reasons(1).contains(&older));
}

#[test]
fn duplicate_of_a_synced_prepare_is_acked_again() {
    let mut cluster = three_replicas();
    cluster.write(0, 0);
    cluster.run_until_idle();
    let again = prepare_message(&prepare_at(&cluster, 0, 2), 2);
    cluster.inject(0, 1, 0, again);
    assert_eq!(cluster.acks_sent(1), [1, 2, 2]);
    assert!(
        cluster
            .ignore_reasons(1)
            .contains(&Ignored::Duplicate { op: Op(2) })
    );
}

#[test]
fn duplicate_prepare_is_not_acked_while_its_write_is_pending() {
    let mut cluster = three_replicas();
    cluster.slow_disk(1);
    cluster.write(0, 0);
    cluster.run_until_idle();
    let again = prepare_message(&prepare_at(&cluster, 0, 2), 1);
    cluster.inject(0, 1, 0, again);
    assert_eq!(cluster.acks_sent(1), [1]);
}

#[test]
fn duplicate_prepare_is_not_acked_before_the_previous_op_is_synced() {
    let mut cluster = three_replicas();
    cluster.slow_disk(1);
    cluster.write(0, 0);
    cluster.write(0, 0);
    cluster.run_until_idle();
    cluster.finish_op(1, 3);
    let again = prepare_message(&prepare_at(&cluster, 0, 3), 1);
    cluster.inject(0, 1, 0, again);
    assert_eq!(cluster.acks_sent(1), [1]);
}

#[test]
fn unacked_prepares_are_resent_with_exponential_backoff_and_jitter() {
    let knobs = Knobs {
        abdicate_ticks: 1_000_000,
        ..Knobs::default()
    };
    let mut cluster = Cluster::with_knobs(3, knobs);
    cluster.warm_up(0);
    cluster.isolate(0);
    cluster.write(0, 0);
    cluster.run_until_idle();
    let mut intervals = Vec::new();
    let mut waited = 0_u32;
    while intervals.len() < 8 {
        let before = cluster.count_sent(0, MessageKind::Prepare);
        cluster.tick_at(0, 1);
        waited += 1;
        let sent = cluster.count_sent(0, MessageKind::Prepare) - before;
        if sent > 0 {
            assert_eq!(sent, 2, "one to each backup that has not acked");
            intervals.push(waited);
            waited = 0;
        }
    }
    for (interval, base) in intervals.iter().zip([25, 50, 100, 200, 400, 400, 400, 400]) {
        assert!((base..=2 * base).contains(interval), "{intervals:?}");
    }
}

#[test]
fn prepares_are_resent_only_to_backups_that_have_not_acked() {
    let mut cluster = Cluster::new(5);
    cluster.warm_up(0);
    for absent in 2..5 {
        cluster.isolate(absent);
    }
    cluster.write(0, 0);
    cluster.run_until_idle();
    let before = cluster.sent.len();
    cluster.run(60);
    let again = cluster.sent[before..].iter();
    let mut receivers: Vec<u8> = again
        .filter(|(from, _, _, message)| *from == 0 && message.kind() == MessageKind::Prepare)
        .map(|(_, to, _, _)| *to)
        .collect();
    receivers.sort_unstable();
    receivers.dedup();
    assert_eq!(receivers, [2, 3, 4]);
}

#[test]
fn heartbeats_go_out_every_fifty_ticks_and_carry_the_commit_point() {
    let mut cluster = three_replicas();
    cluster.write(0, 0);
    cluster.run_until_idle();
    assert_eq!(cluster.replica(1).commit_min(), Op(1));
    let before = cluster.count_sent(0, MessageKind::Commit);
    cluster.run(100);
    assert_eq!(cluster.count_sent(0, MessageKind::Commit) - before, 4);
    assert_eq!(cluster.replica(1).commit_min(), Op(2));
    cluster.assert_replicas_agree();
}

#[test]
fn primary_that_cannot_commit_stops_its_heartbeats() {
    // Story a32: the primary can send but not receive.
    let mut cluster = three_replicas();
    cluster.cut_one_way(1, 0);
    cluster.cut_one_way(2, 0);
    cluster.write(0, 0);
    cluster.run(999);
    assert!(!cluster.replica(0).has_abdicated());
    cluster.run(1);
    assert!(cluster.replica(0).has_abdicated());
    let before = cluster.count_sent(0, MessageKind::Commit);
    let is_replaced =
        |cluster: &Cluster| cluster.replica(1).view() == View(1) && cluster.primary() == Some(1);
    assert!(cluster.run_until(600, is_replaced));
    assert_eq!(cluster.count_sent(0, MessageKind::Commit), before);
}

#[test]
fn an_idle_primary_never_abdicates() {
    let mut cluster = three_replicas();
    cluster.run(3_000);
    assert!(!cluster.replica(0).has_abdicated());
    assert_eq!(cluster.replica(1).view(), View(0));
}

#[test]
fn late_commit_cancels_abdication_and_resumes_retransmission() {
    let mut cluster = three_replicas();
    cluster.isolate(0);
    cluster.write(0, 0);
    cluster.write(0, 0);
    cluster.tick_at(0, 2_000);
    cluster.run_until_idle();
    assert!(cluster.replica(0).has_abdicated());
    let late = ack(&cluster, 2);
    cluster.inject(1, 0, 0, late);
    assert!(!cluster.replica(0).has_abdicated());
    let before = cluster.count_sent(0, MessageKind::Prepare);
    cluster.tick_at(0, 60);
    assert!(cluster.count_sent(0, MessageKind::Prepare) > before, "op 3");
}

/// Backups that take this long to vote cannot replace a primary within a test.
const SLOW_TO_VOTE: Knobs = Knobs {
    heartbeat_wait_ticks: 100_000,
    ..SMALL_WAL
};

#[test]
fn abdicated_primary_retransmits_and_resumes_its_view() {
    let mut cluster = Cluster::with_knobs(3, SLOW_TO_VOTE);
    cluster.warm_up(0);
    cluster.isolate(0);
    let write = cluster.write(0, 0);
    cluster.run(3_000);
    assert!(cluster.replica(0).has_abdicated());
    cluster.heal();
    cluster.run(cluster.knobs().resend_ticks_max().into());
    assert_eq!(cluster.reply_count(&write), 1);
    assert!(!cluster.replica(0).has_abdicated());
}

#[test]
fn retransmissions_of_an_abdicated_primary_do_not_prevent_a_view_change() {
    let knobs = Knobs {
        prepare_resend_ticks: 1,
        ..Knobs::DEFAULT
    };
    let mut cluster = Cluster::with_knobs(3, knobs);
    cluster.warm_up(0);
    cluster.cut_one_way(1, 0);
    cluster.cut_one_way(2, 0);
    cluster.write(0, 0);
    assert!(cluster.run_until(1_600, |cluster| cluster.primary() == Some(1)));
}

#[test]
fn delayed_heartbeats_of_an_abdicated_primary_do_not_prevent_a_view_change() {
    let mut cluster = three_replicas();
    let commit_max = cluster.replica(0).commit_max();
    cluster.cut_one_way(1, 0);
    cluster.cut_one_way(2, 0);
    cluster.write(0, 0);
    for _ in 0..8 {
        cluster.run(250);
        for backup in [1, 2] {
            cluster.inject(0, backup, 0, Message::Commit { commit_max });
        }
    }
    assert_eq!(cluster.primary(), Some(1));
}

#[test]
fn primary_that_abdicated_over_a_full_wal_resumes_after_its_checkpoint() {
    let mut cluster = Cluster::with_knobs(3, SLOW_TO_VOTE);
    cluster.warm_up(0);
    cluster.slow_disk(0);
    for _ in 0..6 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    cluster.run(1_000);
    assert!(cluster.replica(0).has_abdicated());
    cluster.fast_disk(0);
    cluster.run_until_idle();
    assert!(!cluster.replica(0).has_abdicated());
}

/// Returns a cluster whose primary cannot commit until the last replica has caught up on `missed`
/// ops, and the request that is waiting for it.
fn cluster_waiting_for_a_backup(count: u8, knobs: Knobs, missed: u32) -> (Cluster, Rc<Request>) {
    let mut cluster = Cluster::with_knobs(count, knobs);
    cluster.warm_up(0);
    cluster.isolate(count - 1);
    for _ in 0..missed {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    for r in count / 2..count - 1 {
        cluster.crash(r);
    }
    cluster.heal();
    let write = cluster.write(0, 0);
    (cluster, write)
}

/// Delivers the last replica's messages only every `interval` ticks. Asserts that `write` takes
/// longer than the abdication timeout, and that the primary waits for it.
#[track_caller]
fn assert_primary_waits(cluster: &mut Cluster, write: &Request, interval: u64) {
    let (backup, start) = (cluster.replica_count() - 1, cluster.ticks());
    while cluster.reply_count(write) == 0 {
        for to in 0..backup {
            cluster.hold(backup, to);
            cluster.deliver_all(backup, to);
        }
        cluster.run(interval);
        assert!(!cluster.replica(0).has_abdicated());
        assert!(cluster.ticks() < 20_000, "the write never commits");
    }
    assert!(cluster.ticks() - start > 1_200);
}

#[test]
fn primary_waits_for_a_backup_that_is_fetching_its_snapshot() {
    let (mut cluster, write) = cluster_waiting_for_a_backup(3, SMALL_WAL, 18);
    assert_primary_waits(&mut cluster, &write, 150);
    assert_eq!(cluster.finished_transfers(2).len(), 1);
}

#[test]
fn primary_waits_for_a_backup_that_is_fetching_a_snapshot_elsewhere() {
    let (mut cluster, write) = cluster_waiting_for_a_backup(5, SMALL_WAL, 18);
    cluster.block(0, 4, MessageKind::StateTransferTarget);
    assert_primary_waits(&mut cluster, &write, 150);
    assert_eq!(cluster.count_sent(0, MessageKind::StateChunk), 0);
}

#[test]
fn primary_waits_for_a_backup_that_is_repairing_its_log() {
    let knobs = Knobs {
        repair_chunk_max: 1,
        ..Knobs::DEFAULT
    };
    let (mut cluster, write) = cluster_waiting_for_a_backup(3, knobs, 26);
    assert_primary_waits(&mut cluster, &write, 90);
    assert!(cluster.finished_transfers(2).is_empty());
}

#[test]
fn primary_does_not_wait_for_a_transfer_that_makes_no_progress() {
    let (mut cluster, _) = cluster_waiting_for_a_backup(3, SMALL_WAL, 18);
    cluster.block(0, 2, MessageKind::StateChunk);
    assert!(cluster.run_until(1_300, |cluster| cluster.replica(0).has_abdicated()));
    assert!(cluster.count_sent(2, MessageKind::RequestStateChunk) > 1);
}

#[test]
fn backup_of_an_idle_deposed_primary_learns_of_the_new_view_from_another_backup() {
    let mut cluster = Cluster::new(5);
    cluster.warm_up(0);
    for (old, new) in [(0, 2), (0, 3), (0, 4), (1, 2), (1, 3), (1, 4)] {
        cluster.cut(old, new);
    }
    assert!(cluster.run_until(3_000, |cluster| cluster.primary() == Some(2)));
    cluster.run(3_000);
    cluster.heal();
    for (old, new) in [(0, 2), (0, 3), (0, 4), (1, 2), (1, 3)] {
        cluster.cut(old, new);
    }
    assert_eq!(cluster.replica(1).view(), View(0));
    assert!(cluster.run_until(3_000, |cluster| cluster.replica(1).view() == View(2)));
}

#[test]
fn abdicated_primary_and_one_backup_resume_committing() {
    // One of three replicas is down, so the view-change quorum of two needs both of the others.
    let mut cluster = three_replicas();
    cluster.crash(2);
    cluster.cut(0, 1);
    let write = cluster.write(0, 0);
    cluster.run(2_000);
    assert!(cluster.replica(0).has_abdicated());
    cluster.heal();
    let has_committed = |cluster: &Cluster| {
        cluster.primary().is_some_and(|r| {
            cluster.replica(r).commit_max() >= Op(2) && !cluster.replica(r).has_abdicated()
        })
    };
    assert!(
        cluster.run_until(5_000, has_committed),
        "the cluster stalled"
    );
    assert_eq!(write.request, RequestNumber(1));
}

#[test]
fn retry_gets_its_cached_reply_even_if_the_pipeline_is_full() {
    let mut cluster = three_replicas();
    let first = cluster.write(0, 0);
    cluster.run_until_idle();
    cluster.isolate(0);
    for _ in 0..8 {
        cluster.write(0, 0);
    }
    let ninth = cluster.write(0, 0);
    let full = RequestDropped::PipelineFull { waiting: 8 };
    assert_eq!(cluster.queued_requests(), [(0, 0, full)]);
    assert_eq!(cluster.reply_count(&ninth), 0);
    cluster.send_request(0, &first);
    assert_eq!(cluster.reply_count(&first), 2);
}

#[test]
fn in_flight_request_is_not_prepared_twice() {
    let mut cluster = three_replicas();
    cluster.isolate(0);
    let write = cluster.write(0, 0);
    cluster.send_request(0, &write);
    assert_eq!(cluster.replica(0).log().head(), Op(2));
    assert_eq!(
        cluster.request_drop_reasons(),
        [RequestDropped::InFlight { op: Op(2) }]
    );
}

#[test]
fn a_write_prepared_for_a_session_evicted_meanwhile_has_no_effect() {
    let knobs = Knobs {
        sessions_max: 1,
        ..Knobs::default()
    };
    let mut cluster = Cluster::with_knobs(3, knobs);
    let session = cluster.open_session(0, 0);
    cluster.isolate(0);
    cluster.send_request(0, &request(1, Op(0), 0, ""));
    let late = request(0, session, 1, "late");
    cluster.send_request(0, &late);
    cluster.heal();
    cluster.run(200);
    assert_eq!(cluster.replica(0).commit_min(), Op(3));
    assert_eq!(cluster.reply_count(&late), 0);
    for r in 0..3 {
        assert_eq!(cluster.applied(r), [], "at replica {r}");
    }
}

#[test]
fn timestamps_increase_even_if_the_clock_does_not() {
    let mut cluster = three_replicas();
    for _ in 0..3 {
        cluster.write(0, 0);
    }
    let stamps: Vec<u64> = (1..=4)
        .map(|op| prepare_at(&cluster, 0, op).header.timestamp_micros)
        .collect();
    assert!(
        stamps.windows(2).all(|pair| pair[0] < pair[1]),
        "{stamps:?}"
    );
}

#[test]
fn primary_with_a_full_wal_queues_requests_until_it_checkpoints() {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    cluster.slow_disk(0);
    for _ in 0..5 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    assert_eq!(cluster.replica(0).commit_min(), Op(6));
    let write = cluster.write(0, 0);
    assert_eq!(
        cluster.queued_requests(),
        [(0, 0, RequestDropped::JournalFull { slots: 6 })]
    );
    assert_eq!(cluster.reply_count(&write), 0);
    cluster.fast_disk(0);
    assert_eq!(cluster.reply_count(&write), 1);
}

#[test]
fn queued_requests_are_prepared_in_order_and_a_retry_keeps_its_place() {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    for client in 0..5 {
        cluster.open_session(0, client);
    }
    let writes = [0, 1, 4, 2, 3].map(|client| cluster.write(0, client));
    cluster.send_request(0, &writes[2]);
    let places = Vec::from_iter(cluster.queued_requests().iter().map(|it| (it.0, it.1)));
    assert_eq!(places, [(4, 0), (2, 1), (3, 2), (4, 0)]);
    cluster.run_until_idle();
    let ops = [0, 1, 4, 2, 3].map(|client| cluster.last_reply(client).unwrap().op.0);
    assert_eq!(ops, [6, 7, 8, 9, 10]);
    assert_eq!(cluster.replica(0).log().head(), Op(10));
}

#[test]
fn only_the_primary_replies_and_only_after_the_commit() {
    let mut cluster = three_replicas();
    cluster.slow_disk(1);
    cluster.slow_disk(2);
    let write = cluster.write(0, 0);
    cluster.run_until_idle();
    assert_eq!(cluster.reply_count(&write), 0);
    cluster.fast_disk(1);
    cluster.fast_disk(2);
    cluster.run(100);
    assert_eq!(cluster.reply_count(&write), 1);
    assert!(
        cluster
            .client_messages
            .iter()
            .all(|(sender, _, _)| *sender == 0)
    );
}

#[test]
fn each_counted_ack_emits_an_event_with_quorum_progress() {
    let mut cluster = three_replicas();
    cluster.write(0, 0);
    cluster.run_until_idle();
    let counted: Vec<(u8, u8)> = cluster
        .events
        .iter()
        .filter_map(|(_, note)| match note {
            ProtocolEvent::AckCounted { op, have, need, .. } if *op == Op(2) => {
                Some((*have, *need))
            }
            _ => None,
        })
        .collect();
    assert_eq!(counted, [(1, 2), (2, 2)]);
}

#[test]
fn prepare_that_arrives_after_its_commit_is_executed_on_arrival() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(1);
    cluster.hold(0, 2);
    cluster.cut_one_way(2, 0);
    cluster.cut_one_way(2, 1);
    cluster.write(0, 0);
    cluster.run_until_idle();
    assert_eq!(cluster.replica(0).commit_max(), Op(3));
    cluster.tick(u64::from(cluster.knobs().heartbeat_ticks));
    cluster.deliver(0, 2, MessageKind::Commit);
    cluster.run_until_idle();
    let behind = cluster.replica(2);
    assert_eq!((behind.commit_min(), behind.commit_max()), (Op(2), Op(3)));
    cluster.deliver(0, 2, MessageKind::Prepare);
    cluster.run_until_idle();
    assert_eq!(cluster.replica(2).commit_min(), Op(3));
}
