//! Tests of checkpoints (protocol section 7). The small WAL forces one every second op.

use std::rc::Rc;

use crate::ids::{Checksum, Op, View};
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::TransferCause;
use crate::protocol::events::snapshot::SnapshotEvent;
use crate::protocol::kind::MessageKind;
use crate::protocol::knobs::Knobs;
use crate::protocol::message::{Message, Rejection};
use crate::protocol::status::Status;
use crate::protocol::testing::{Cluster, SMALL_WAL, request};

fn small_wal_cluster(count: u8) -> Cluster {
    let mut cluster = Cluster::with_knobs(count, SMALL_WAL);
    cluster.warm_up(0);
    cluster
}

/// Sends `ops` writes to R0, and runs the cluster until it is idle after each.
fn write(cluster: &mut Cluster, ops: u64) {
    for _ in 0..ops {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
}

fn snapshots_taken(cluster: &Cluster, r: u8) -> Vec<(u64, Checksum)> {
    let notes = cluster.state_events(r).into_iter();
    notes
        .filter_map(|note| match note {
            SnapshotEvent::SnapshotTaken { op, checksum, .. } => Some((op.0, checksum)),
            _ => None,
        })
        .collect()
}

fn executed(cluster: &Cluster, r: u8) -> Vec<u64> {
    let notes = cluster.events.iter().filter(|(emitter, _)| *emitter == r);
    notes
        .filter_map(|(_, note)| match note {
            ProtocolEvent::Executed { prepare, .. } => Some(prepare.header.op.0),
            _ => None,
        })
        .collect()
}

#[test]
fn every_replica_takes_the_same_snapshot_at_the_same_ops() {
    let mut cluster = small_wal_cluster(3);
    write(&mut cluster, 6);
    cluster.run(100);
    let first = snapshots_taken(&cluster, 0);
    let ops: Vec<u64> = first.iter().map(|(op, _)| *op).collect();
    assert_eq!(ops, [2, 4, 6]);
    assert_eq!(snapshots_taken(&cluster, 1), first);
    assert_eq!(snapshots_taken(&cluster, 2), first);
    assert_eq!(cluster.replica(1).checkpoint(), Op(6));
}

#[test]
fn wal_slots_are_freed_only_after_the_checkpoint_is_in_the_superblock() {
    let mut cluster = small_wal_cluster(3);
    cluster.slow_disk(1);
    write(&mut cluster, 2);
    cluster.run(100);
    cluster.finish_prepares(1);
    assert_eq!(cluster.replica(1).commit_min(), Op(3));
    cluster.finish_snapshot(1);
    assert_eq!(cluster.disk_superblock(1).checkpoint.op(), Op(0));
    assert_eq!(cluster.replica(1).checkpoint(), Op(0));
    assert_eq!(cluster.replica(1).journal_limit(), Op(6));
    assert_eq!(cluster.replica(1).log().floor(), Op(0));
    cluster.finish_superblock(1);
    assert_eq!(cluster.disk_superblock(1).checkpoint.op(), Op(2));
    assert_eq!(cluster.replica(1).journal_limit(), Op(8));
    assert_eq!(cluster.replica(1).log().floor(), Op(2));
    assert_eq!(cluster.replica(1).log().len(), 1, "only op 3 remains");
}

#[test]
fn superblock_is_written_only_after_its_snapshot_is_durable() {
    let mut cluster = small_wal_cluster(3);
    cluster.slow_disk(1);
    write(&mut cluster, 1);
    cluster.run(100);
    assert_eq!(cluster.pending_writes(1), ["prepare 2", "snapshot 2"]);
    cluster.finish_snapshot(1);
    assert_eq!(cluster.pending_writes(1), ["prepare 2", "superblock"]);
}

#[test]
fn backup_with_a_full_wal_appends_nothing_until_it_checkpoints() {
    let mut cluster = small_wal_cluster(3);
    cluster.slow_disk(1);
    write(&mut cluster, 9);
    assert_eq!(cluster.replica(0).commit_min(), Op(10));
    assert_eq!(cluster.replica(1).log().head(), Op(6));
    cluster.fast_disk(1);
    cluster.run(200);
    assert_eq!(cluster.replica(1).commit_min(), Op(10));
    assert!(
        cluster.finished_transfers(1).is_empty(),
        "log repair was enough"
    );
}

#[test]
fn acks_more_than_a_pipeline_past_the_next_checkpoint_wait_until_it_is_durable() {
    let mut cluster = small_wal_cluster(3);
    cluster.slow_disk(1);
    write(&mut cluster, 5);
    cluster.finish_prepares(1);
    assert_eq!(cluster.acks_sent(1), [1, 2, 3, 4]);
    let withheld = |op| SnapshotEvent::AckWithheld {
        op: Op(op),
        until: Op(2),
    };
    let states = cluster.state_events(1);
    assert!(states.contains(&withheld(5)) && states.contains(&withheld(6)));
    cluster.finish_snapshot(1);
    assert_eq!(
        cluster.acks_sent(1),
        [1, 2, 3, 4],
        "the superblock is not durable"
    );
    cluster.finish_superblock(1);
    assert_eq!(cluster.acks_sent(1), [1, 2, 3, 4, 5, 6], "at once");
}

#[test]
fn resent_prepare_does_not_release_an_ack_that_awaits_a_checkpoint() {
    let mut cluster = small_wal_cluster(3);
    cluster.slow_disk(1);
    write(&mut cluster, 4);
    cluster.finish_prepares(1);
    let again = Rc::clone(cluster.replica(0).log().prepare(Op(5)).unwrap());
    let message = Message::Prepare {
        prepare: again,
        commit_max: Op(4),
    };
    cluster.inject(0, 1, 0, message);
    assert_eq!(cluster.acks_sent(1), [1, 2, 3, 4]);
}

#[test]
fn commits_stall_until_a_quorum_has_the_checkpoint() {
    // Only the primary has the checkpoint on disk, so R1 withholds the acks needed for a quorum.
    let mut cluster = small_wal_cluster(3);
    cluster.isolate(2);
    cluster.slow_disk(1);
    for _ in 0..8 {
        cluster.write(0, 0);
        cluster.finish_prepares(1);
        cluster.run(10);
        cluster.finish_prepares(1);
        cluster.run_until_idle();
    }
    assert_eq!(cluster.replica(0).checkpoint(), Op(4));
    assert_eq!(cluster.replica(0).commit_max(), Op(4));
    cluster.fast_disk(1);
    cluster.run(100);
    assert_eq!(
        cluster.replica(0).commit_max(),
        cluster.replica(0).log().head()
    );
}

#[test]
fn primary_withholds_its_own_acks_until_its_checkpoint_is_durable() {
    let mut cluster = small_wal_cluster(3);
    cluster.isolate(2);
    cluster.slow_disk(0);
    for _ in 0..5 {
        cluster.write(0, 0);
        cluster.run_until_idle();
        cluster.finish_prepares(0);
        cluster.run_until_idle();
    }
    assert_eq!(cluster.replica(0).commit_max(), Op(4));
    assert_eq!(cluster.replica(0).log().head(), Op(6));
    cluster.fast_disk(0);
    assert_eq!(cluster.replica(0).commit_max(), Op(6));
}

#[test]
fn single_replica_waits_for_its_own_checkpoint() {
    let mut cluster = small_wal_cluster(1);
    cluster.slow_disk(0);
    for _ in 0..4 {
        cluster.write(0, 0);
        cluster.finish_prepares(0);
    }
    assert_eq!(cluster.replica(0).commit_max(), Op(4));
    cluster.fast_disk(0);
    assert_eq!(cluster.replica(0).commit_max(), Op(5));
}

#[test]
fn snapshots_alternate_between_two_areas_one_write_at_a_time() {
    let mut cluster = small_wal_cluster(3);
    write(&mut cluster, 5);
    cluster.run(100);
    assert_eq!(cluster.snapshots(1), [(0, 4), (1, 6)]);
    cluster.slow_disk(1);
    write(&mut cluster, 4);
    cluster.run(100);
    cluster.finish_prepares(1);
    assert_eq!(cluster.replica(1).commit_min(), Op(10));
    assert_eq!(cluster.pending_writes(1), ["snapshot 8"]);
    cluster.finish_snapshot(1);
    assert_eq!(
        cluster.snapshots(1),
        [(0, 8), (1, 6)],
        "checkpoint 6 is the durable one"
    );
    assert_eq!(
        cluster.pending_writes(1),
        ["superblock"],
        "snapshot 6 is kept until the superblock is written"
    );
    cluster.finish_superblock(1);
    assert_eq!(cluster.pending_writes(1), ["snapshot 10"]);
    cluster.finish_snapshot(1);
    assert_eq!(cluster.snapshots(1), [(0, 8), (1, 10)]);
}

#[test]
fn crash_between_snapshot_and_superblock_boots_from_the_previous_checkpoint() {
    let mut cluster = small_wal_cluster(3);
    write(&mut cluster, 5);
    cluster.run(100);
    cluster.slow_disk(1);
    write(&mut cluster, 3);
    cluster.run(100);
    cluster.finish_prepares(1);
    cluster.finish_snapshot(1);
    cluster.crash(1);
    cluster.restart(1);
    assert_eq!(cluster.replica(1).restored_checkpoint(), Op(6));
    cluster.fast_disk(1);
    cluster.run(200);
    assert_eq!(cluster.replica(1).commit_min(), Op(9));
    cluster.assert_replicas_agree();
}

#[test]
fn boot_loads_the_checkpoint_and_executes_only_later_ops() {
    let mut cluster = small_wal_cluster(3);
    write(&mut cluster, 6);
    cluster.run(100);
    cluster.crash(1);
    let before = executed(&cluster, 1).len();
    cluster.restart(1);
    cluster.run(200);
    assert_eq!(cluster.replica(1).restored_checkpoint(), Op(6));
    assert_eq!(executed(&cluster, 1)[before..], [7]);
    assert_eq!(cluster.applied(1).len(), 6, "the state is fully restored");
    cluster.assert_replicas_agree();
}

#[test]
fn cluster_resumes_from_its_checkpoints_after_power_loss() {
    let mut cluster = small_wal_cluster(3);
    write(&mut cluster, 8);
    for r in 0..3 {
        cluster.crash(r);
    }
    for r in 0..3 {
        cluster.restart(r);
    }
    assert!(cluster.run_until(5_000, |cluster| cluster.primary().is_some()));
    let primary = cluster.primary().unwrap();
    let retried = cluster.write(primary, 0);
    cluster.run(200);
    assert_eq!(cluster.reply_count(&retried), 1);
    for r in 0..3 {
        assert_eq!(cluster.replica(r).commit_min(), Op(10));
        assert!(cluster.finished_transfers(r).is_empty());
    }
    cluster.assert_replicas_agree();
}

#[test]
fn replica_with_a_lost_snapshot_keeps_its_log_and_fetches_the_snapshot() {
    let mut cluster = small_wal_cluster(3);
    write(&mut cluster, 6);
    cluster.run(100);
    cluster.crash(1);
    cluster.lose_snapshots(1);
    cluster.restart(1);
    assert_eq!(cluster.replica(1).commit_min(), Op(0));
    assert_eq!(cluster.replica(1).log().floor(), Op(6));
    assert_eq!(cluster.replica(1).log().head(), Op(7));
    let states = cluster.state_events(1);
    let checkpoint = Op(6);
    assert!(states.contains(&SnapshotEvent::StateUnreadable { checkpoint }));
    assert!(states.contains(&SnapshotEvent::TransferStarted {
        wanted: checkpoint,
        cause: TransferCause::Unreadable,
    }));
    cluster.run(200);
    assert_eq!(cluster.finished_transfers(1), [6]);
    assert_eq!(cluster.replica(1).commit_min(), Op(7));
    cluster.assert_replicas_agree();
    cluster.crash(1);
    cluster.restart(1);
    assert_eq!(
        cluster.replica(1).restored_checkpoint(),
        Op(6),
        "the fetched snapshot is on disk"
    );
}

#[test]
fn replica_with_a_lost_snapshot_votes_but_does_not_ack_checkpointed_ops() {
    let mut cluster = small_wal_cluster(3);
    write(&mut cluster, 6);
    cluster.run(100);
    for r in [0, 1] {
        cluster.block(r, 2, MessageKind::StateTransferTarget);
    }
    cluster.crash(2);
    cluster.lose_snapshots(2);
    cluster.restart(2);
    cluster.run(50);
    let acks = cluster.acks_sent(2).len();
    let contained = cluster.wal_prepares(0).remove(0);
    assert!(contained.header.op <= Op(6));
    let message = Message::Prepare {
        prepare: contained,
        commit_max: Op(0),
    };
    cluster.inject(0, 2, 0, message);
    assert_eq!(cluster.acks_sent(2).len(), acks);
    cluster.crash(0);
    assert!(cluster.run_until(3_000, |cluster| cluster.primary() == Some(1)));
    assert_eq!(cluster.replica(1).log().head(), Op(7));
}

#[test]
fn single_replica_with_a_lost_snapshot_stalls() {
    let mut cluster = small_wal_cluster(1);
    write(&mut cluster, 3);
    cluster.crash(0);
    cluster.lose_snapshots(0);
    cluster.restart(0);
    cluster.run(5_000);
    assert_ne!(cluster.replica(0).status(), Status::Normal);
    assert_eq!(cluster.replica(0).commit_min(), Op(0));
}

#[test]
fn checkpointed_ops_are_acked_to_a_new_primary_that_has_not_committed_them() {
    // M54: otherwise the ops never get a quorum of acks, and the view stalls.
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    for r in [1, 2] {
        cluster.block(0, r, MessageKind::Commit);
    }
    for client in 0..2 {
        cluster.send_request(0, &request(client, Op(0), 0, ""));
    }
    cluster.run_until_idle();
    assert_eq!(cluster.replica(0).checkpoint(), Op(2));
    assert_eq!(cluster.replica(1).commit_max(), Op(0));
    cluster.crash(0);
    assert!(cluster.run_until(3_000, |cluster| cluster.replica(1).view() == View(1)));
    cluster.block(2, 1, MessageKind::PrepareOk);
    assert!(cluster.run_until(3_000, |cluster| cluster.primary() == Some(1)));
    cluster.crash(2);
    cluster.heal();
    cluster.restart(0);
    cluster.run(100);
    assert_eq!(cluster.replica(1).commit_max(), Op(2));
}

#[test]
fn resent_prepare_below_the_checkpoint_is_acked_again() {
    let mut cluster = small_wal_cluster(3);
    write(&mut cluster, 1);
    let second = Rc::clone(cluster.replica(0).log().header(Op(2)).unwrap());
    let second = cluster
        .wal_prepares(0)
        .into_iter()
        .find(|held| held.header == second);
    write(&mut cluster, 4);
    cluster.run(100);
    assert_eq!(cluster.replica(1).log().floor(), Op(6));
    let before = cluster.acks_sent(1).len();
    let message = Message::Prepare {
        prepare: second.unwrap(),
        commit_max: Op(0),
    };
    cluster.inject(0, 1, 0, message);
    assert_eq!(cluster.acks_sent(1)[before..], [2]);
}

#[test]
fn in_memory_log_never_exceeds_the_wal_size() {
    let knobs = Knobs {
        journal_slots: 32,
        pipeline_max: 8,
        ..Knobs::default()
    };
    let mut cluster = Cluster::with_knobs(3, knobs);
    cluster.warm_up(0);
    for _ in 0..10_000 {
        cluster.write(0, 0);
        cluster.run_until_idle();
        for r in 0..3 {
            assert!(cluster.replica(r).log().len() <= 32);
            assert!(cluster.replica(r).log().tracked_in_wal() <= 32);
        }
        cluster.clear_history();
    }
    assert_eq!(cluster.replica(0).commit_min(), Op(10_001));
    assert_eq!(cluster.wal_prepares(2).len(), 32);
    assert_eq!(cluster.snapshots(2).len(), 2);
}

#[test]
fn repair_serves_checkpointed_ops_that_are_still_in_the_wal() {
    let mut cluster = small_wal_cluster(3);
    cluster.isolate(2);
    write(&mut cluster, 4);
    assert_eq!(cluster.replica(0).log().floor(), Op(4));
    cluster.heal();
    cluster.run(200);
    assert_eq!(cluster.replica(2).commit_min(), Op(5));
    assert!(cluster.finished_transfers(2).is_empty());
    assert!(cluster.count_sent(0, MessageKind::RepairPrepare) >= 3);
}

#[test]
fn repair_done_names_the_checkpoint_if_the_op_was_overwritten() {
    let mut cluster = small_wal_cluster(3);
    write(&mut cluster, 8);
    cluster.run(100);
    cluster.hold(0, 1);
    let ask = |from, to| Message::RequestPrepares {
        from: Op(from),
        to: Op(to),
    };
    cluster.inject(1, 0, 0, ask(3, 4));
    cluster.inject(1, 0, 0, ask(4, 5));
    let next = |cluster: &mut Cluster| match cluster.take(0, 1, MessageKind::RepairDone).message {
        Message::RepairDone { evicted, .. } => evicted,
        other => panic!("{other:?}"),
    };
    assert_eq!(next(&mut cluster), Some(Op(8)), "op 9 overwrote op 3");
    assert_eq!(next(&mut cluster), None, "op 4 is still in the WAL");
}

#[test]
fn lost_entry_above_the_checkpoint_is_repaired_even_if_already_executed() {
    // M55: repair covers every op in (checkpoint, head].
    let mut cluster = small_wal_cluster(3);
    write(&mut cluster, 6);
    cluster.run(100);
    cluster.crash(2);
    cluster.overwrite_slot(2, 7, None);
    cluster.restart(2);
    cluster.run(200);
    assert_eq!(cluster.replica(2).commit_min(), Op(7));
    let held: Vec<u64> = cluster
        .wal_prepares(2)
        .iter()
        .map(|held| held.header.op.0)
        .collect();
    assert_eq!(held, [2, 3, 4, 5, 6, 7]);
}

#[test]
fn sessions_and_their_replies_are_part_of_the_checkpoint() {
    let mut cluster = small_wal_cluster(3);
    let retried = cluster.write(0, 0);
    cluster.run_until_idle();
    write(&mut cluster, 4);
    cluster.run(100);
    for r in 0..3 {
        cluster.crash(r);
    }
    for r in 0..3 {
        cluster.restart(r);
    }
    assert!(cluster.run_until(5_000, |cluster| cluster.primary().is_some()));
    let primary = cluster.primary().unwrap();
    cluster.send_request(primary, &retried);
    assert_eq!(
        cluster.reply_count(&retried),
        2,
        "the cached reply is resent"
    );
    assert!(!cluster.rejections().contains(&Rejection::NoSession));
    cluster.assert_replicas_agree();
}
