//! Tests of state transfer and of forfeiting a view (protocol sections 4 and 7).

use std::rc::Rc;

use crate::ids::{Checksum, Op, View};
use crate::protocol::events::mark::Mark;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{EnterCause, TransferCause, TransferEnd};
use crate::protocol::events::snapshot::SnapshotEvent;
use crate::protocol::kind::MessageKind;
use crate::protocol::knobs::Knobs;
use crate::protocol::message::Message;
use crate::protocol::status::Status;
use crate::protocol::sync::snapshot::SnapshotManifest;
use crate::protocol::testing::{Cluster, SMALL_WAL, cluster_with_lagging_backup};

const STATE_CHUNK: MessageKind = MessageKind::StateChunk;

/// Drops all snapshot chunks on every link.
fn block_state_chunks(cluster: &mut Cluster) {
    for from in 0..cluster.replica_count() {
        for to in 0..cluster.replica_count() {
            cluster.block(from, to, STATE_CHUNK);
        }
    }
}

fn is_fetching(cluster: &Cluster, r: u8) -> bool {
    cluster.replica(r).transfer_progress().is_some()
}

fn caught_up(cluster: &Cluster, r: u8) -> bool {
    let primary = cluster
        .primary()
        .map(|primary| cluster.replica(primary).log().head());
    cluster.replica(r).status() == Status::Normal
        && Some(cluster.replica(r).commit_min()) == primary
}

/// Returns a cluster in which R2 has started to fetch a snapshot, but receives no chunks.
fn cluster_with_stalled_transfer(knobs: Knobs) -> Cluster {
    let mut cluster = cluster_with_lagging_backup(knobs);
    block_state_chunks(&mut cluster);
    assert!(cluster.run_until(400, |cluster| is_fetching(cluster, 2)));
    cluster
}

/// Returns each snapshot that replica `r` chose to fetch, as (op, sender, chunks reused).
fn pinned_snapshots(cluster: &Cluster, r: u8) -> Vec<(u64, u8, u32)> {
    let notes = cluster.state_events(r).into_iter();
    notes
        .filter_map(|note| match note {
            SnapshotEvent::TransferPinned { op, from, kept, .. } => Some((op.0, from.0, kept)),
            _ => None,
        })
        .collect()
}

#[test]
fn replica_fetches_a_snapshot_when_peers_have_overwritten_its_missing_ops() {
    let mut cluster = cluster_with_lagging_backup(SMALL_WAL);
    assert!(cluster.run_until(400, |cluster| caught_up(cluster, 2)));
    assert_eq!(cluster.finished_transfers(2).len(), 1);
    let restored = cluster.replica(2).restored_checkpoint();
    assert!(restored.0 > 6 && restored.0.is_multiple_of(2));
    assert_eq!(
        cluster.replica(2).checkpoint(),
        cluster.replica(0).checkpoint()
    );
    assert_eq!(cluster.applied(2), cluster.applied(0));
    cluster.assert_replicas_agree();
    let write = cluster.write(0, 0);
    cluster.run_until_idle();
    assert_eq!(cluster.reply_count(&write), 1);
    cluster.run(100);
    cluster.assert_replicas_agree();
}

#[test]
fn replica_keeps_its_entries_until_the_fetched_snapshot_is_durable() {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    cluster.write(0, 0);
    cluster.run_until_idle();
    cluster.slow_disk(2);
    for _ in 0..12 {
        cluster.write(0, 0);
        cluster.run_until_idle();
        cluster.finish_prepares(2);
    }
    let held = cluster.wal_prepares(2);
    assert_eq!(held.len(), 6);
    let has_all = |cluster: &Cluster| {
        let waiting = cluster.pending_writes(2);
        waiting.iter().any(|write| write == "snapshot 14")
    };
    cluster.crash(2);
    cluster.restart(2);
    cluster.finish_superblock(2);
    assert!(cluster.run_until(1_000, |cluster| !cluster.pending_writes(2).is_empty()));
    cluster.finish_superblock(2);
    while !has_all(&cluster) {
        cluster.run(20);
        if cluster
            .pending_writes(2)
            .contains(&"snapshot 2".to_string())
        {
            cluster.finish_snapshot(2);
            cluster.finish_superblock(2);
        }
        assert!(cluster.ticks() < 5_000, "{:?}", cluster.pending_writes(2));
    }
    assert_eq!(cluster.wal_prepares(2), held);
    cluster.finish_snapshot(2);
    assert_eq!(
        cluster.wal_prepares(2),
        held,
        "the superblock is not written yet"
    );
    cluster.crash(2);
    cluster.restart(2);
    assert!(cluster.replica(2).restored_checkpoint() < Op(14));
    cluster.fast_disk(2);
    assert!(cluster.run_until(1_000, |cluster| caught_up(cluster, 2)));
    cluster.assert_replicas_agree();
}

#[test]
fn entries_that_a_transfer_skipped_are_still_served() {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    // R2 fills its WAL without a checkpoint. The others commit op 8 on the checkpoint at op 4.
    cluster.warm_up(0);
    cluster.slow_disk(2);
    for op in 2..=8 {
        if op == 6 {
            cluster.slow_disk(0);
            cluster.slow_disk(1);
        }
        cluster.write(0, 0);
        cluster.run_until_idle();
        (0..3).for_each(|r| cluster.finish_prepares(r));
        cluster.run_until_idle();
    }
    cluster.block(2, 0, MessageKind::RequestPrepares);
    cluster.block(2, 1, MessageKind::RequestPrepares);
    cluster.crash(2);
    cluster.restart(2);
    cluster.fast_disk(2);
    assert!(cluster.run_until(400, |cluster| cluster.finished_transfers(2) == [4]));

    let (from, to) = (Op(5), Op(6));
    cluster.inject(1, 2, 0, Message::RequestPrepares { from, to });
    assert_eq!(cluster.count_sent(2, MessageKind::RepairPrepare), 2);
    cluster
        .replica(2)
        .marks
        .assert_hit(Mark::SkippedEntryServed);
}

/// Makes R2 miss four ops, and tells it that the first has left the primary's WAL.
fn force_transfer(cluster: &mut Cluster) {
    let from = cluster.replica(2).commit_min().next();
    cluster.heal();
    cluster.isolate(2);
    for _ in 0..4 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    cluster.heal();
    block_state_chunks(cluster);
    cluster.block(1, 2, MessageKind::StateTransferTarget);
    cluster.block(2, 0, MessageKind::RequestPrepares);
    cluster.block(2, 1, MessageKind::RequestPrepares);
    assert!(cluster.run_until(600, |cluster| {
        cluster
            .replica(2)
            .pending_repair()
            .is_some_and(|it| it.to.0 == 0)
    }));
    let done = Message::repair_done(from, from.next(), cluster.replica(0).checkpoint(), false);
    cluster.inject(0, 2, 0, done);
    assert!(cluster.replica(2).needs_snapshot());
}

#[test]
fn transfer_after_an_abandoned_one_keeps_asking_for_offers() {
    // Repair overtakes the first transfer at different points of its retry cycle.
    for ticks in (50..500).step_by(50) {
        let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
        cluster.warm_up(0);
        force_transfer(&mut cluster);
        cluster.run(ticks);
        for prepare in cluster.wal_prepares(0) {
            cluster.inject(0, 2, 0, Message::RepairPrepare { prepare });
        }
        cluster.run_until_idle();
        let (op, because) = (Op(4), TransferEnd::Unneeded);
        assert!(
            cluster
                .state_events(2)
                .contains(&SnapshotEvent::TransferAbandoned { op, because })
        );

        force_transfer(&mut cluster);
        cluster.drop_in_flight();
        cluster.block(0, 2, MessageKind::StateTransferTarget);
        // A view change restarts the retry timer, so a retry must come before a stalled view ends.
        for _ in 0..6 {
            cluster.clear_history();
            cluster.run(u64::from(SMALL_WAL.abdicate_ticks / 2));
            assert!(
                cluster.count_sent(2, MessageKind::RequestStateTransfer) > 0,
                "{ticks}"
            );
        }
    }
}

#[test]
fn snapshot_that_contradicts_its_offer_is_discarded() {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    force_transfer(&mut cluster);
    cluster.drop_in_flight();
    let (snapshot, bytes) = (Checksum(1), Rc::<[u8]>::from(*b"state"));
    let offer = SnapshotManifest {
        header: Rc::clone(&cluster.snapshot_of(0, 4).unwrap().header),
        checksum: snapshot,
        machine_bytes: 5,
        sessions_bytes: 0,
        chunk_bytes: 16,
        chunks: Rc::from([crate::digest::checksum_bytes(&bytes)]),
    };
    cluster.inject(0, 2, 0, Message::StateTransferTarget(Rc::new(offer)));
    cluster.inject(
        0,
        2,
        0,
        Message::StateChunk {
            snapshot,
            index: 0,
            bytes,
        },
    );
    let (op, because) = (Op(4), TransferEnd::OtherContent);
    assert!(
        cluster
            .state_events(2)
            .contains(&SnapshotEvent::TransferAbandoned { op, because })
    );
    cluster.heal();
    assert!(cluster.run_until(1_000, |cluster| caught_up(cluster, 2)));
    cluster.assert_replicas_agree();
}

#[test]
fn replica_in_state_transfer_neither_acks_nor_starts_a_view_change() {
    let mut cluster = cluster_with_stalled_transfer(SMALL_WAL);
    let acks = cluster.acks_sent(2).len();
    for _ in 0..4 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    cluster.run(1_500);
    assert_eq!(cluster.acks_sent(2).len(), acks);
    assert_eq!(cluster.replica(2).status(), Status::Normal);
    assert_eq!(cluster.replica(0).view(), View(0), "no view change happens");
    assert!(cluster.replica(2).log().len() <= 12);
}

#[test]
fn replica_in_state_transfer_votes_with_its_durable_log() {
    let mut cluster = cluster_with_stalled_transfer(SMALL_WAL);
    let head = cluster.replica(0).log().head();
    cluster.crash(0);
    assert!(cluster.run_until(3_000, |cluster| cluster.primary() == Some(1)));
    assert_eq!(cluster.replica(1).log().head(), head);
    assert!(!cluster.replica(2).has_checkpoint_state() || cluster.replica(2).needs_snapshot());
    cluster.heal();
    assert!(cluster.run_until(1_000, |cluster| caught_up(cluster, 2)));
    cluster.assert_replicas_agree();
}

#[test]
fn state_transfer_restarts_after_a_crash() {
    let mut cluster = cluster_with_stalled_transfer(SMALL_WAL);
    cluster.crash(2);
    cluster.restart(2);
    assert_eq!(cluster.replica(2).commit_min(), Op(0));
    assert!(cluster.replica(2).log().len() <= 12);
    assert!(cluster.replica(2).needs_snapshot());
    cluster.heal();
    assert!(cluster.run_until(1_000, |cluster| caught_up(cluster, 2)));
    cluster.assert_replicas_agree();
}

#[test]
fn sender_pins_the_snapshot_while_it_takes_new_checkpoints() {
    let mut cluster = cluster_with_stalled_transfer(SMALL_WAL);
    let [(target, from, 0)] = pinned_snapshots(&cluster, 2)[..] else {
        panic!("one target: {:?}", pinned_snapshots(&cluster, 2));
    };
    for _ in 0..4 {
        cluster.write(0, 0);
        cluster.run(100);
    }
    assert!(cluster.replica(from).checkpoint() >= Op(target + 4));
    assert!(
        cluster.snapshot_of(from, target).is_none(),
        "the snapshot is no longer on disk"
    );
    cluster.heal();
    assert!(cluster.run_until(400, |cluster| caught_up(cluster, 2)));
    assert_eq!(pinned_snapshots(&cluster, 2).len(), 1);
    assert_eq!(cluster.finished_transfers(2), [target]);
    cluster.assert_replicas_agree();
}

#[test]
fn transfer_continues_from_another_peer_with_the_same_snapshot() {
    let mut cluster = cluster_with_lagging_backup(SMALL_WAL);
    cluster.block(0, 2, STATE_CHUNK);
    assert!(cluster.run_until(400, |cluster| is_fetching(cluster, 2)));
    assert!(cluster.run_until(400, |cluster| caught_up(cluster, 2)));
    assert_eq!(pinned_snapshots(&cluster, 2).len(), 1);
    assert!(cluster.count_sent(1, STATE_CHUNK) > 0);
}

#[test]
fn transfer_switches_to_a_newer_snapshot_and_reuses_identical_chunks() {
    let mut cluster = cluster_with_lagging_backup(SMALL_WAL);
    cluster.hold(0, 2);
    cluster.hold(1, 2);
    let has_six_chunks = |cluster: &Cluster| {
        let progress = cluster.replica(2).transfer_progress();
        progress.is_some_and(|(_, have, _)| have >= 6)
    };
    for _ in 0..400 {
        if has_six_chunks(&cluster) {
            break;
        }
        cluster.deliver_all(0, 2);
        cluster.deliver_all(1, 2);
        cluster.run(1);
    }
    assert!(has_six_chunks(&cluster));
    cluster.drop_in_flight();
    cluster.heal();
    block_state_chunks(&mut cluster);
    for _ in 0..6 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    // Restarting R0 and R1 discards the snapshot that they had pinned for R2.
    for r in [0, 1] {
        cluster.crash(r);
        cluster.restart(r);
        assert!(cluster.run_until(3_000, |cluster| cluster.primary().is_some()));
    }
    cluster.heal();
    assert!(cluster.run_until(3_000, |cluster| caught_up(cluster, 2)));
    let targets = pinned_snapshots(&cluster, 2);
    let [(first, _, 0), (second, _, kept)] = targets[..] else {
        panic!("two targets: {targets:?}");
    };
    assert!(second > first && kept >= 4, "{targets:?}");
    assert!(
        cluster
            .state_events(2)
            .contains(&SnapshotEvent::TransferAbandoned {
                op: Op(first),
                because: TransferEnd::TargetGone,
            })
    );
    cluster.assert_replicas_agree();
}

/// Lets `peer`, and no other, respond to R2 once after a silence of several retry timeouts.
fn respond_once(cluster: &mut Cluster, peer: u8) {
    cluster.heal();
    cluster.cut(1 - peer, 2);
    cluster.hold(2, peer);
    cluster.run(700);
    cluster.deliver_all(2, peer);
    cluster.run_until_idle();
}

fn commit_writes(cluster: &mut Cluster, writes: u32) {
    for _ in 0..writes {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
}

#[test]
fn sender_keeps_its_snapshot_however_long_the_receiver_is_silent() {
    let mut cluster = cluster_with_stalled_transfer(SMALL_WAL);
    let (target, _, chunks) = cluster.replica(2).transfer_progress().unwrap();
    for _ in 0..chunks {
        cluster.isolate(2);
        cluster.run(1_000);
        commit_writes(&mut cluster, 6);
        respond_once(&mut cluster, 0);
    }
    assert_eq!(cluster.finished_transfers(2).first(), Some(&target.0));
}

#[test]
fn alternating_between_peers_with_different_snapshots_discards_no_chunk() {
    let mut cluster = cluster_with_lagging_backup(SMALL_WAL);
    cluster.cut(1, 2);
    block_state_chunks(&mut cluster);
    assert!(cluster.run_until(400, |cluster| is_fetching(cluster, 2)));
    // R0 has pinned op 18 and R1 pins op 24. Then both snapshots leave their disks.
    commit_writes(&mut cluster, 6);
    cluster.heal();
    block_state_chunks(&mut cluster);
    assert!(cluster.run_until(400, |cluster| {
        cluster.count_sent(1, MessageKind::StateTransferTarget) > 0
    }));
    commit_writes(&mut cluster, 6);
    let mut peers = [1, 1, 0, 0].into_iter().cycle().take(40);
    while cluster.finished_transfers(2).is_empty() {
        respond_once(&mut cluster, peers.next().expect("the transfer finishes"));
    }
    let targets = pinned_snapshots(&cluster, 2);
    assert!(
        matches!(targets[..], [(18, 0, _), (24, 1, _)]),
        "{targets:?}"
    );
}

#[test]
fn new_transfer_is_not_offered_the_previous_transfers_snapshot() {
    let mut cluster = cluster_with_lagging_backup(SMALL_WAL);
    cluster.isolate(2);
    let mut offered = |wanted| {
        commit_writes(&mut cluster, 6);
        let (wanted, pinned) = (Op(wanted), None);
        cluster.inject(2, 0, 0, Message::RequestStateTransfer { wanted, pinned });
        cluster.state_events(0).last().unwrap().op()
    };
    assert_eq!([2, 2, 3].map(&mut offered), [Op(24), Op(24), Op(36)]);
}

/// R2 has an offer of op 36 from the primary, but gets no chunks. It also reaches R1, which is cut
/// off from the rest, and whose snapshot of op 18 is too old for repair to continue from.
fn cluster_with_an_outdated_source() -> Cluster {
    let mut cluster = Cluster::with_knobs(5, SMALL_WAL);
    cluster.warm_up(0);
    for lagging in [2, 1] {
        cluster.isolate(lagging);
        commit_writes(&mut cluster, 18);
    }
    cluster.heal();
    for other in [0, 3, 4] {
        cluster.cut(other, 1);
        cluster.block(other, 2, STATE_CHUNK);
    }
    assert!(cluster.run_until(400, |cluster| is_fetching(cluster, 2)));
    cluster
}

#[test]
fn older_snapshot_is_fetched_if_no_sufficient_one_arrives() {
    let mut cluster = cluster_with_an_outdated_source();
    cluster.run(3_000);
    assert_eq!(cluster.finished_transfers(2), [18]);
    assert!(cluster.replica(2).needs_snapshot());
    cluster.replica(2).marks.assert_hit(Mark::OlderSnapshot);
    cluster.heal();
    assert!(cluster.run_until(1_000, |cluster| caught_up(cluster, 2)));
    assert_eq!(cluster.finished_transfers(2), [18, 36]);
    assert_eq!(cluster.applied(2), cluster.applied(0));
}

#[test]
fn older_snapshot_is_not_fetched_after_a_few_timeouts() {
    let mut cluster = cluster_with_an_outdated_source();
    cluster.run(4 * u64::from(cluster.knobs().repair_retry_ticks));
    cluster.heal();
    assert!(cluster.run_until(1_000, |cluster| caught_up(cluster, 2)));
    assert_eq!(cluster.finished_transfers(2), [36]);
}

#[test]
fn wiped_replica_finishes_its_transfer_while_the_log_moves_on() {
    let mut cluster = cluster_with_lagging_backup(SMALL_WAL);
    cluster.crash(2);
    cluster.wipe(2);
    cluster.restart(2);
    block_state_chunks(&mut cluster);
    assert!(cluster.run_until(400, |cluster| is_fetching(cluster, 2)));
    let (target, _, chunks) = cluster.replica(2).transfer_progress().unwrap();
    for _ in 0..chunks {
        commit_writes(&mut cluster, 8);
        respond_once(&mut cluster, 0);
    }
    assert_eq!(cluster.finished_transfers(2).first(), Some(&target.0));
}

#[test]
fn pending_superblock_write_does_not_cause_another_transfer() {
    let mut cluster = cluster_with_stalled_transfer(SMALL_WAL);
    cluster.slow_disk(2);
    commit_writes(&mut cluster, 4);
    cluster.heal();
    assert!(cluster.run_until(400, |cluster| !cluster.pending_writes(2).is_empty()));
    cluster.finish_snapshot(2);
    cluster.run_until_idle();
    assert_eq!(cluster.replica(2).log().head(), Op(23));
    cluster.fast_disk(2);
    assert!(cluster.run_until(400, |cluster| caught_up(cluster, 2)));
    assert_eq!(cluster.finished_transfers(2), [18]);
    assert_eq!(pinned_snapshots(&cluster, 2).len(), 1);
}

#[test]
fn lost_snapshot_chunks_are_requested_again() {
    let mut cluster = cluster_with_stalled_transfer(SMALL_WAL);
    cluster.run(1_000);
    let asked = cluster.count_sent(2, MessageKind::RequestStateChunk);
    assert!((5..=25).contains(&asked), "{asked} times in 1000 ticks");
    cluster.heal();
    assert!(cluster.run_until(600, |cluster| caught_up(cluster, 2)));
}

#[test]
fn state_transfer_is_abandoned_when_repair_catches_up() {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    cluster.isolate(2);
    for _ in 0..4 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    cluster.heal();
    block_state_chunks(&mut cluster);
    cluster.block(2, 0, MessageKind::RequestPrepares);
    cluster.block(2, 1, MessageKind::RequestPrepares);
    assert!(cluster.run_until(200, |cluster| cluster.replica(2).lacks_bodies()));
    let evicted = Message::RepairDone {
        from: Op(2),
        through: Op(3),
        evicted: Some(Op(4)),
    };
    cluster.inject(0, 2, 0, evicted);
    let started = SnapshotEvent::TransferStarted {
        wanted: Op(2),
        cause: TransferCause::Evicted {
            by: crate::ids::ReplicaId(0),
            op: Op(2),
        },
    };
    assert!(cluster.state_events(2).contains(&started));
    assert!(cluster.run_until(400, |cluster| is_fetching(cluster, 2)));
    for op in 2..=5 {
        let prepare = cluster
            .wal_prepares(0)
            .into_iter()
            .find(|held| held.header.op == Op(op));
        let prepare = prepare.expect("the op is in the WAL");
        cluster.inject(0, 2, 0, Message::RepairPrepare { prepare });
    }
    cluster.run_until_idle();
    assert_eq!(cluster.replica(2).commit_min(), Op(5));
    assert!(!is_fetching(&cluster, 2));
    assert!(
        cluster
            .state_events(2)
            .contains(&SnapshotEvent::TransferAbandoned {
                op: Op(4),
                because: TransferEnd::Unneeded,
            })
    );
}

#[test]
fn repair_goes_on_when_a_late_prepare_makes_state_transfer_unnecessary() {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    let chain = crate::protocol::testing::chain_after(
        cluster.replica(2).log().header(Op(1)).unwrap(),
        1,
        3,
    );
    cluster.isolate(2);
    let start = crate::protocol::message::StartView {
        commit_max: Op(2),
        suffix: chain.iter().map(|held| Rc::clone(&held.header)).collect(),
        answers: crate::ids::Incarnation(0),
        checkpoint: Op(2),
    };
    cluster.inject(1, 2, 1, Message::StartView(Rc::new(start)));
    let evicted = Message::RepairDone {
        from: Op(2),
        through: Op(4),
        evicted: Some(Op(2)),
    };
    cluster.inject(1, 2, 1, evicted);
    assert!(cluster.replica(2).needs_snapshot());
    let asked = cluster.count_sent(2, MessageKind::RequestPrepares);
    let late = Message::Prepare {
        prepare: Rc::clone(&chain[0]),
        commit_max: Op(2),
    };
    cluster.inject(1, 2, 1, late);
    assert!(!cluster.replica(2).needs_snapshot());
    assert!(cluster.replica(2).lacks_bodies());
    cluster.tick_at(2, 2 * u64::from(SMALL_WAL.repair_retry_ticks));
    assert!(
        cluster.count_sent(2, MessageKind::RequestPrepares) > asked,
        "ops 3 and 4 are still missing, and nothing else asks for them"
    );
}

#[test]
fn primary_keeps_its_whole_pipeline_during_a_state_transfer() {
    let knobs = Knobs {
        pipeline_max: 4,
        journal_slots: 12,
        ..SMALL_WAL
    };
    let mut cluster = Cluster::with_knobs(3, knobs);
    cluster.warm_up(0);
    let ask = Message::RequestStateTransfer {
        wanted: Op(1),
        pinned: None,
    };
    cluster.inject(2, 0, 0, ask);
    cluster.isolate(0);
    for _ in 0..4 {
        cluster.write(0, 0);
    }
    assert_eq!(cluster.replica(0).log().head(), Op(5));
    assert_eq!(
        cluster.replica(0).peer_in_transfer(),
        Some(crate::ids::ReplicaId(2))
    );
    cluster.tick(400);
    assert_eq!(
        cluster.replica(0).peer_in_transfer(),
        None,
        "R2 has timed out"
    );
}

#[test]
fn lagging_replica_catches_up_under_load() {
    // The primary is saturated, and its small WAL wraps around quickly.
    let mut cluster = cluster_with_lagging_backup(SMALL_WAL);
    let mut writes = 0;
    for _ in 0..600 {
        cluster.write(0, 0);
        writes += 1;
        cluster.run(2);
        if cluster.replica(2).checkpoint() == cluster.replica(0).checkpoint() {
            break;
        }
    }
    assert!(
        writes < 600,
        "{} of {}",
        cluster.replica(2).commit_min(),
        cluster.replica(0).commit_min()
    );
    cluster.run(500);
    assert!(caught_up(&cluster, 2));
    cluster.assert_replicas_agree();
}

#[test]
fn state_transfer_preserves_cached_replies() {
    // M24: the snapshot includes the session table.
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    cluster.isolate(1);
    for _ in 0..18 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    let last = cluster.write(0, 0);
    cluster.run_until_idle();
    cluster.heal();
    assert!(cluster.run_until(400, |cluster| caught_up(cluster, 1)));
    assert_eq!(cluster.finished_transfers(1).len(), 1);
    cluster.crash(0);
    assert!(cluster.run_until(3_000, |cluster| cluster.primary() == Some(1)));
    cluster.send_request(1, &last);
    cluster.run(100);
    assert_eq!(cluster.reply_count(&last), 2);
    let applied_count = cluster.applied(1).len();
    assert_eq!(applied_count, 19, "executed once");
    cluster.assert_replicas_agree();
}

#[test]
fn in_memory_log_stays_bounded_however_far_a_replica_lags() {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    cluster.isolate(2);
    for _ in 0..500 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    cluster.heal();
    block_state_chunks(&mut cluster);
    cluster.run(300);
    assert!(cluster.replica(2).log().head() > Op(490));
    assert!(cluster.replica(2).log().len() <= 12);
    cluster.heal();
    assert!(cluster.run_until(3_000, |cluster| caught_up(cluster, 2)));
    assert!(cluster.replica(2).log().len() <= 6);
}

#[test]
fn log_beyond_wal_capacity_needs_state_transfer_even_if_the_primary_has_no_checkpoint() {
    // A primary that has just merged the logs may itself be lagging.
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    let chain = crate::protocol::testing::chain_after(
        cluster.replica(2).log().header(Op(1)).unwrap(),
        1,
        8,
    );
    let suffix: Vec<_> = chain[6..]
        .iter()
        .map(|held| Rc::clone(&held.header))
        .collect();
    cluster.isolate(2);
    let start = crate::protocol::message::StartView {
        commit_max: Op(7),
        suffix,
        answers: crate::ids::Incarnation(0),
        checkpoint: Op(0),
    };
    cluster.inject(1, 2, 1, Message::StartView(Rc::new(start)));
    assert!(cluster.replica(2).needs_snapshot());
}

// Forfeiting a view.

fn forfeit_count(cluster: &Cluster, r: u8) -> usize {
    let is_forfeit = |(emitter, note): &&(u8, ProtocolEvent)| {
        *emitter == r && matches!(note, ProtocolEvent::Forfeited { .. })
    };
    cluster.events.iter().filter(is_forfeit).count()
}

/// Returns a cluster whose primary has crashed. The next primary, R1, is more than one WAL behind.
fn cluster_with_lagging_next_primary() -> Cluster {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    cluster.isolate(1);
    for _ in 0..18 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    cluster.heal();
    cluster.crash(0);
    cluster
}

#[test]
fn next_primary_forfeits_its_view_if_it_needs_state_transfer() {
    // R2 becomes primary immediately, and R1 catches up as a backup.
    let mut cluster = cluster_with_lagging_next_primary();
    assert!(cluster.run_until(3_000, |cluster| cluster.primary() == Some(2)));
    assert_eq!(forfeit_count(&cluster, 1), 1);
    assert_eq!(cluster.replica(2).view(), View(2));
    assert!(cluster.events.iter().any(|(r, note)| *r == 1
        && matches!(
            note,
            ProtocolEvent::ViewEntered {
                cause: EnterCause::Forfeit,
                ..
            }
        )));
    assert!(cluster.run_until(1_000, |cluster| caught_up(cluster, 1)));
    assert_eq!(cluster.finished_transfers(1).len(), 1);
    assert_eq!(cluster.replica(1).log().head(), Op(19));
    cluster.assert_replicas_agree();
}

#[test]
fn next_primary_does_not_forfeit_if_its_log_reaches_the_checkpoint() {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    cluster.block(0, 1, MessageKind::Commit);
    for _ in 0..4 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    assert!(
        cluster.replica(2).checkpoint() > cluster.replica(1).checkpoint()
            || cluster.replica(0).checkpoint() == Op(4)
    );
    cluster.crash(0);
    assert!(cluster.run_until(3_000, |cluster| cluster.primary() == Some(1)));
    assert_eq!(forfeit_count(&cluster, 1), 0);
    assert_eq!(cluster.replica(1).view(), View(1));
}

#[test]
fn lagging_replica_stops_forfeiting_after_n_failed_views() {
    let mut cluster = cluster_with_lagging_next_primary();
    cluster.block(1, 2, MessageKind::DoViewChange);
    assert!(cluster.run_until(20_000, |cluster| cluster.primary() == Some(1)));
    assert!(
        (1..=3).contains(&forfeit_count(&cluster, 1)),
        "{}",
        forfeit_count(&cluster, 1)
    );
    assert_eq!(cluster.finished_transfers(1).len(), 1);
    cluster.assert_replicas_agree();
}

#[test]
fn local_snapshot_older_than_the_fetched_one_is_not_written() {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    cluster.isolate(2);
    for _ in 0..5 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    assert_eq!(cluster.replica(0).checkpoint(), Op(6));
    let ring = cluster.wal_prepares(0);
    cluster.heal();
    cluster.block(2, 0, MessageKind::RequestPrepares);
    cluster.block(2, 1, MessageKind::RequestPrepares);
    assert!(cluster.run_until(200, |cluster| cluster.replica(2).lacks_bodies()));
    cluster.slow_disk(2);
    let evicted = Message::RepairDone {
        from: Op(2),
        through: Op(3),
        evicted: Some(Op(6)),
    };
    cluster.inject(0, 2, 0, evicted);
    let is_written =
        |cluster: &Cluster| cluster.pending_writes(2).contains(&"snapshot 6".to_owned());
    assert!(cluster.run_until(400, is_written));
    for prepare in ring.into_iter().filter(|held| held.header.op <= Op(5)) {
        cluster.inject(0, 2, 0, Message::RepairPrepare { prepare });
    }
    cluster.finish_prepares(2);
    assert_eq!(
        cluster.replica(2).commit_min(),
        Op(5),
        "R2 took a snapshot of op 4 meanwhile"
    );
    cluster.finish_snapshot(2);
    while cluster.replica(2).checkpoint() < Op(6) {
        cluster.finish_superblock(2);
    }
    cluster.replica(2).marks.assert_hit(Mark::SnapshotOvertaken);
    assert!(
        cluster
            .pending_writes(2)
            .iter()
            .all(|it| !it.starts_with("snapshot"))
    );
    cluster.fast_disk(2);
    cluster.run_until_idle();
    assert_eq!(cluster.replica(2).checkpoint(), Op(6));
}
