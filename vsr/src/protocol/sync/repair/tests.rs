//! Tests of log repair (protocol section 7).

use std::rc::Rc;

use crate::ids::{Checksum, Incarnation, Op, ReplicaId, View};
use crate::protocol::entry::Prepare;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::Ignored;
use crate::protocol::io::Input;
use crate::protocol::kind::MessageKind;
use crate::protocol::knobs::Knobs;
use crate::protocol::log::SlotState;
use crate::protocol::message::{Message, StartView};
use crate::protocol::status::Status;
use crate::protocol::testing::{Cluster, entry_after};

fn knobs_with_repair_chunk(repair_chunk_max: u32) -> Knobs {
    Knobs {
        repair_chunk_max,
        ..Knobs::default()
    }
}

/// Returns three replicas, of which R2 is still partitioned and has missed `missed` committed ops.
fn cluster_with_lagging_backup(knobs: Knobs, missed: u64) -> Cluster {
    let mut cluster = Cluster::with_knobs(3, knobs);
    cluster.warm_up(0);
    cluster.isolate(2);
    for _ in 0..missed {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    cluster.run(50);
    cluster
}

fn repair_requests(cluster: &Cluster) -> Vec<(u8, u64, u64)> {
    let sent = cluster.events.iter().filter_map(|(_, note)| match note {
        ProtocolEvent::RepairRequested { to, from, through } => Some((to.0, from.0, through.0)),
        _ => None,
    });
    sent.collect()
}

fn prepare_at(cluster: &Cluster, r: u8, op: u64) -> Rc<Prepare> {
    Rc::clone(
        cluster
            .replica(r)
            .log()
            .prepare(Op(op))
            .expect("holds the op"),
    )
}

#[test]
fn repair_requests_the_next_chunk_before_earlier_ones_are_verified() {
    // If repair advanced only over executed or verified ops, it would request ops 2 to 5 forever.
    let mut cluster = cluster_with_lagging_backup(knobs_with_repair_chunk(4), 10);
    cluster.heal();
    cluster.run(200);
    assert_eq!(
        repair_requests(&cluster),
        [(0, 2, 5), (0, 6, 9), (0, 10, 11)]
    );
    assert_eq!(cluster.replica(2).commit_min(), Op(11));
    cluster.assert_replicas_agree();
}

/// Returns a cluster in which R2 requested ops 2 to 5 from R0, and has received only 2 and 3.
fn cluster_with_partial_repair_response() -> Cluster {
    let mut cluster = cluster_with_lagging_backup(knobs_with_repair_chunk(4), 10);
    cluster.heal();
    cluster.block(0, 2, MessageKind::RepairPrepare);
    cluster.block(0, 2, MessageKind::RepairDone);
    assert!(cluster.run_until(200, |cluster| !repair_requests(cluster).is_empty()));
    for op in [2, 3] {
        let prepare = prepare_at(&cluster, 0, op);
        cluster.inject(0, 2, 0, Message::RepairPrepare { prepare });
    }
    assert_eq!(repair_requests(&cluster), [(0, 2, 5)]);
    cluster
}

#[test]
fn repair_resumes_after_the_last_op_of_a_partial_response() {
    let mut cluster = cluster_with_partial_repair_response();
    let (from, through) = (Op(2), Op(3));
    cluster.inject(0, 2, 0, Message::repair_done(from, through, Op(0), true));
    assert_eq!(repair_requests(&cluster), [(0, 2, 5), (0, 4, 7)], "at once");
}

#[test]
fn entries_in_flight_are_not_requested_again_before_the_timeout() {
    let mut cluster = cluster_with_partial_repair_response();
    let (from, through) = (Op(2), Op(5));
    cluster.inject(0, 2, 0, Message::repair_done(from, through, Op(0), true));
    assert_eq!(repair_requests(&cluster), [(0, 2, 5), (0, 6, 9)], "at once");
    let prepare = prepare_at(&cluster, 0, 4);
    cluster.inject(0, 2, 0, Message::RepairPrepare { prepare });
    cluster.run(90);
    assert_eq!(repair_requests(&cluster).len(), 2);
    cluster.heal();
    cluster.run(400);
    let sent = repair_requests(&cluster);
    assert_eq!(sent[2].1, 5, "op 5 is requested again: {sent:?}");
    assert_eq!(cluster.replica(2).commit_min(), Op(11));
}

#[test]
fn repair_does_not_time_out_while_entries_keep_arriving() {
    let mut cluster = cluster_with_lagging_backup(knobs_with_repair_chunk(128), 10);
    cluster.heal();
    for r in [0, 1] {
        cluster.block(r, 2, MessageKind::RepairPrepare);
        cluster.block(r, 2, MessageKind::RepairDone);
    }
    assert!(cluster.run_until(200, |cluster| !repair_requests(cluster).is_empty()));
    for op in 2..=11 {
        cluster.run(90);
        let prepare = prepare_at(&cluster, 0, op);
        cluster.inject(0, 2, 0, Message::RepairPrepare { prepare });
    }
    assert_eq!(repair_requests(&cluster), [(0, 2, 11)]);
    cluster.run_until_idle();
    assert_eq!(cluster.replica(2).commit_min(), Op(11));
}

#[test]
fn late_entry_restarts_the_retry_timer_with_the_current_timeout() {
    // With RepairDone, the timeout is estimated from how long the response took.
    for is_answered in [false, true] {
        let slow = Knobs {
            repair_retry_ticks: 50_000,
            ..Knobs::default()
        };
        let mut cluster = cluster_with_lagging_backup(slow, 3);
        cluster.heal();
        cluster.block(0, 2, MessageKind::RepairPrepare);
        cluster.block(0, 2, MessageKind::RepairDone);
        cluster.run(2_000);
        if is_answered {
            cluster.inject(0, 2, 0, Message::repair_done(Op(2), Op(4), Op(0), true));
        }
        cluster.set_knobs(Knobs::default());
        let prepare = prepare_at(&cluster, 0, 4);
        cluster.inject(0, 2, 0, Message::RepairPrepare { prepare });
        cluster.heal();
        cluster.run(2 * u64::from(cluster.knobs().repair_retry_ticks) + 20);
        assert_eq!(cluster.replica(2).commit_min(), Op(4), "{is_answered}");
    }
}

#[test]
fn repair_tries_the_next_peer_when_one_does_not_respond() {
    let mut cluster = cluster_with_lagging_backup(knobs_with_repair_chunk(128), 3);
    cluster.heal();
    cluster.block(0, 2, MessageKind::RepairPrepare);
    cluster.block(0, 2, MessageKind::RepairDone);
    cluster.run(1_500);
    let sent: Vec<u8> = repair_requests(&cluster)
        .iter()
        .map(|sent| sent.0)
        .collect();
    assert_eq!(sent[..2], [0, 1]);
    assert_eq!(cluster.replica(2).commit_min(), Op(4));
}

#[test]
fn repair_request_is_retried_after_100_ticks_plus_jitter() {
    let mut cluster = cluster_with_lagging_backup(knobs_with_repair_chunk(128), 3);
    cluster.heal();
    for from in [0, 1] {
        cluster.block(from, 2, MessageKind::RepairPrepare);
        cluster.block(from, 2, MessageKind::RepairDone);
    }
    let mut at = Vec::new();
    for tick in 0..1_000_u64 {
        let before = repair_requests(&cluster).len();
        cluster.run(1);
        if repair_requests(&cluster).len() > before {
            at.push(tick);
        }
    }
    let waits: Vec<u64> = at.windows(2).map(|pair| pair[1] - pair[0]).collect();
    assert!(waits.len() >= 4, "{waits:?}");
    assert!(
        waits.iter().all(|wait| (100..=201).contains(wait)),
        "{waits:?}"
    );
}

#[test]
fn repair_serves_only_synced_entries() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(1);
    cluster.slow_disk(0);
    cluster.write(0, 0);
    let (from, to) = (Op(2), Op(3));
    cluster.inject(2, 0, 0, Message::RequestPrepares { from, to });
    let served: Vec<u64> = cluster
        .sent
        .iter()
        .filter_map(|(_, _, _, message)| match message {
            Message::RepairPrepare { prepare } => Some(prepare.header.op.0),
            _ => None,
        })
        .collect();
    assert_eq!(served, [2]);
    let to = ReplicaId(2);
    let through = Op(3);
    let held = 1;
    let note = ProtocolEvent::RepairServed {
        to,
        from,
        through,
        held,
    };
    assert!(cluster.events.contains(&(0, note)));
}

#[test]
fn corrupt_slot_is_rewritten_from_memory() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(3);
    let checksum = prepare_at(&cluster, 0, 2).header.checksum;
    let (op, other) = (Op(2), Checksum(1));
    cluster.input(
        0,
        Input::PrepareLost {
            op,
            checksum: other,
        },
    );
    let again = (0, ProtocolEvent::WrittenAgain { op });
    assert!(
        !cluster.events.contains(&again),
        "the checksum belongs to a different entry"
    );
    cluster.input(0, Input::PrepareLost { op, checksum });
    assert!(cluster.events.contains(&again));
}

#[test]
fn empty_repair_response_still_ends_with_repair_done() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(1);
    let (from, to) = (Op(7), Op(9));
    cluster.inject(2, 0, 0, Message::RequestPrepares { from, to });
    assert_eq!(
        cluster.ignore_reasons(0).last(),
        Some(&Ignored::NothingToServe)
    );
    assert_eq!(cluster.count_sent(0, MessageKind::RepairDone), 1);
}

#[test]
fn repair_response_is_limited_to_one_chunk() {
    let mut cluster = Cluster::with_knobs(3, knobs_with_repair_chunk(4));
    cluster.warm_up(9);
    let (from, to) = (Op(1), Op(u64::MAX));
    cluster.inject(2, 0, 0, Message::RequestPrepares { from, to });
    assert_eq!(cluster.count_sent(0, MessageKind::RepairPrepare), 4);
}

#[test]
fn repaired_entry_with_the_wrong_checksum_is_rejected() {
    // The serving peer may hold a stale entry, so the requester verifies the checksum.
    let mut cluster = cluster_with_lagging_backup(knobs_with_repair_chunk(128), 2);
    cluster.heal();
    cluster.block(0, 2, MessageKind::RepairPrepare);
    cluster.block(1, 2, MessageKind::RepairPrepare);
    cluster.run(120);
    assert_eq!(cluster.replica(2).log().state(Op(3)), SlotState::Known);
    let wrong = entry_after(&prepare_at(&cluster, 0, 2).header, 0, "wrong");
    cluster.inject(1, 2, 0, Message::RepairPrepare { prepare: wrong });
    assert_eq!(cluster.replica(2).log().state(Op(3)), SlotState::Known);
    assert!(
        cluster
            .ignore_reasons(2)
            .contains(&Ignored::OtherIdentity { op: Op(3) })
    );
    let right = prepare_at(&cluster, 0, 3);
    cluster.inject(1, 2, 0, Message::RepairPrepare { prepare: right });
    assert_eq!(
        cluster.replica(2).log().state(Op(3)),
        SlotState::Held { synced: false }
    );
}

#[test]
fn resent_prepare_fills_a_gap_whose_header_is_known() {
    // A Prepare at or below the head is not a duplicate if its body is missing.
    let mut cluster = cluster_with_lagging_backup(knobs_with_repair_chunk(128), 2);
    cluster.heal();
    cluster.block(0, 2, MessageKind::RepairPrepare);
    cluster.block(1, 2, MessageKind::RepairPrepare);
    cluster.run(120);
    let prepare = prepare_at(&cluster, 0, 3);
    let commit_max = Op(3);
    cluster.inject(
        0,
        2,
        0,
        Message::Prepare {
            prepare,
            commit_max,
        },
    );
    let checksum = prepare_at(&cluster, 0, 3).header.checksum;
    let repair = false;
    let filled = ProtocolEvent::Filled {
        op: Op(3),
        checksum,
        repair,
    };
    assert!(cluster.events.contains(&(2, filled)));
    cluster.run_until_idle();
    assert_eq!(
        cluster.replica(2).log().state(Op(3)),
        SlotState::Held { synced: true }
    );
}

#[test]
fn repaired_entry_is_synced_before_it_is_acked() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(0);
    cluster.isolate(2);
    cluster.cut_one_way(1, 0);
    cluster.write(0, 0);
    cluster.run_until_idle();
    cluster.heal();
    cluster.block(0, 2, MessageKind::Prepare);
    cluster.cut_one_way(1, 0);
    let headers = [
        Rc::clone(&prepare_at(&cluster, 0, 1).header),
        Rc::clone(&prepare_at(&cluster, 0, 2).header),
    ];
    let start = StartView {
        commit_max: Op(1),
        suffix: headers.to_vec(),
        answers: Incarnation(0),
        checkpoint: Op(0),
    };
    cluster.inject(0, 2, 0, Message::StartView(Rc::new(start)));
    cluster.finish_superblock(2);
    cluster.slow_disk(2);
    cluster.run_until_idle();
    assert_eq!(
        cluster.replica(2).log().state(Op(2)),
        SlotState::Held { synced: false }
    );
    assert!(!cluster.acks_sent(2).contains(&2));
    cluster.finish_op(2, 2);
    assert_eq!(cluster.acks_sent(2).last(), Some(&2));
}

#[test]
fn backup_does_not_repair_during_a_view_change() {
    let mut cluster = cluster_with_lagging_backup(knobs_with_repair_chunk(128), 2);
    cluster.inject(1, 2, 4, Message::StartViewChange);
    cluster.run_until_idle();
    let prepare = prepare_at(&cluster, 0, 2);
    cluster.inject(0, 2, 0, Message::RepairPrepare { prepare });
    let status = Status::ViewChange;
    assert_eq!(cluster.replica(2).view(), View(4));
    assert_eq!(
        cluster.ignore_reasons(2).last(),
        Some(&Ignored::WrongStatus { status })
    );
    assert_eq!(repair_requests(&cluster), []);
}

#[test]
fn unsolicited_repair_done_is_ignored() {
    let mut cluster = cluster_with_lagging_backup(knobs_with_repair_chunk(128), 3);
    let (from, through) = (Op(2), Op(3));
    cluster.inject(0, 2, 0, Message::repair_done(from, through, Op(0), true));
    assert_eq!(
        cluster.ignore_reasons(2),
        [Ignored::Duplicate { op: through }]
    );
    cluster.heal();
    cluster.block(0, 2, MessageKind::RepairPrepare);
    cluster.block(0, 2, MessageKind::RepairDone);
    cluster.run(110);
    assert_eq!(repair_requests(&cluster).len(), 1);
    cluster.inject(1, 2, 0, Message::repair_done(from, through, Op(0), true));
    assert!(
        cluster
            .ignore_reasons(2)
            .contains(&Ignored::StaleAck { op: through })
    );
}

#[test]
fn truncated_entry_below_a_checkpoint_is_not_served() {
    let knobs = Knobs {
        journal_slots: 12,
        pipeline_max: 2,
        ..Knobs::default()
    };
    let mut cluster = Cluster::with_knobs(3, knobs);
    cluster.warm_up(2);
    cluster.isolate(2);
    for _ in 0..6 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    cluster.run(100);
    assert_eq!(cluster.replica(0).checkpoint(), Op(8));
    // Both peers lost the write that replaced an older entry at op 5.
    for r in [0, 1] {
        cluster.crash(r);
        let parent = Rc::clone(&cluster.wal_prepares(r)[3].header);
        cluster.overwrite_slot(r, 5, Some(entry_after(&parent, 0, "truncated")));
        cluster.restart(r);
    }
    cluster.run(1_000);
    cluster.heal();
    assert!(cluster.run_until(3_000, |it| it.replica(2).commit_min() == Op(9)));
    assert_eq!(cluster.finished_transfers(2), [8]);
}
