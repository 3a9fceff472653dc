//! Tests of view change (protocol sections 2, 4 and 5).

use std::rc::Rc;

use crate::ids::{Incarnation, Op, RequestNumber, View};
use crate::protocol::entry::Header;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{Ignored, LeaveCause, MergeOutcome, RequestDropped};
use crate::protocol::kind::MessageKind;
use crate::protocol::log::SlotState;
use crate::protocol::message::{Message, StartView};
use crate::protocol::status::Status;
use crate::protocol::testing::{Cluster, entry_after, request};

const TIMEOUT_TICKS: u64 = 500;

/// Returns three replicas that have all committed ops 1 to `writes + 1`.
fn three_replicas(writes: u64) -> Cluster {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(writes);
    cluster
}

fn start_view(commit_max: u64, suffix: &[Rc<Header>]) -> Message {
    Message::StartView(Rc::new(StartView {
        commit_max: Op(commit_max),
        suffix: suffix.to_vec(),
        answers: Incarnation(0),
        checkpoint: Op(0),
    }))
}

fn header_at(cluster: &Cluster, r: u8, op: u64) -> Rc<Header> {
    Rc::clone(
        cluster
            .replica(r)
            .log()
            .header(Op(op))
            .expect("the header is in the log"),
    )
}

fn primary_is(r: u8) -> impl Fn(&Cluster) -> bool {
    move |cluster| cluster.primary() == Some(r)
}

// State that must be durable before a message is sent.

#[test]
fn do_view_change_is_sent_only_after_its_view_is_durable() {
    // Story a10: a replica must remember its vote after a crash.
    let mut cluster = three_replicas(1);
    cluster.crash(0);
    cluster.slow_disk(1);
    cluster.run(TIMEOUT_TICKS + 1);
    assert_eq!(cluster.replica(1).view(), View(1));
    cluster.run(200);
    assert_eq!(cluster.count_sent(1, MessageKind::DoViewChange), 0);
    assert_eq!(cluster.disk_superblock(1).view, View(0));
    cluster.finish_superblock(1);
    assert_eq!(cluster.disk_superblock(1).view, View(1));
    assert_eq!(cluster.count_sent(1, MessageKind::DoViewChange), 2);
}

#[test]
fn start_view_is_sent_only_after_its_log_and_log_view_are_durable() {
    // Story a20: a primary must not announce a log that a crash could make it forget.
    let mut cluster = three_replicas(1);
    cluster.crash(0);
    cluster.slow_disk(1);
    cluster.run(TIMEOUT_TICKS + 1);
    cluster.finish_superblock(1);
    cluster.run_until_idle();
    assert_eq!(
        cluster.replica(1).log_view(),
        View(1),
        "R1 has merged the logs"
    );
    cluster.run(200);
    assert_eq!(cluster.count_sent(1, MessageKind::StartView), 0);
    assert!(
        cluster.ignore_reasons(1).contains(&Ignored::NotDurableYet),
        "RequestStartView is ignored"
    );
    cluster.finish_superblock(1);
    let disk = cluster.disk_superblock(1);
    assert_eq!((disk.view, disk.log_view), (View(1), View(1)));
    assert_eq!(disk.head(), Op(2));
    assert_eq!(cluster.count_sent(1, MessageKind::StartView), 2);
}

#[test]
fn backup_acks_an_adopted_log_only_after_it_is_durable() {
    let mut cluster = three_replicas(1);
    let prepare = entry_after(&header_at(&cluster, 2, 2), 0, "kept");
    let commit_max = Op(2);
    let suffix = [header_at(&cluster, 2, 2), Rc::clone(&prepare.header)];
    cluster.inject(
        0,
        2,
        0,
        Message::Prepare {
            prepare,
            commit_max,
        },
    );
    cluster.run_until_idle();
    cluster.slow_disk(2);
    let before = cluster.acks_sent(2).len();
    cluster.inject(1, 2, 1, start_view(2, &suffix));
    cluster.run(100);
    assert_eq!(cluster.acks_sent(2).len(), before);
    cluster.finish_superblock(2);
    assert_eq!(cluster.acks_sent(2).last(), Some(&3));
    assert_eq!(
        cluster.sent.last().map(|sent| sent.1),
        Some(1),
        "the ack goes to the new primary"
    );
}

#[test]
fn new_primary_drops_requests_until_its_view_is_durable() {
    // A client registers while the superblock is being fsynced.
    let mut cluster = three_replicas(1);
    cluster.crash(0);
    cluster.slow_disk(1);
    cluster.run(TIMEOUT_TICKS + 1);
    cluster.finish_superblock(1);
    cluster.run_until_idle();
    cluster.send_request(1, &request(7, Op(0), 0, ""));
    assert_eq!(cluster.replica(1).log().head(), Op(2));
    assert!(matches!(
        cluster.request_drop_reasons()[..],
        [RequestDropped::NotPrimary { .. }]
    ));
    cluster.fast_disk(1);
    cluster.open_session(1, 7);
    cluster.run(100);
    assert_eq!(cluster.replica(2).sessions().len(), 2);
}

#[test]
fn do_view_change_reports_commit_max_even_above_the_head() {
    // Otherwise the replicas that lack the committed op could truncate it.
    let mut cluster = three_replicas(1);
    let commit_max = Op(3);
    cluster.inject(0, 2, 0, Message::Commit { commit_max });
    cluster.run_until_idle();
    assert_eq!(cluster.replica(2).log().head(), Op(2));
    cluster.crash(0);
    cluster.hold(2, 1);
    cluster.run(TIMEOUT_TICKS + 50);
    let dvc = cluster.take(2, 1, MessageKind::DoViewChange).message;
    let Message::DoViewChange(dvc) = dvc else {
        panic!("expected a DoViewChange");
    };
    assert_eq!((dvc.head, dvc.commit_max), (Op(2), commit_max));
}

// Votes to leave a view (StartViewChange).

#[test]
fn view_change_needs_a_quorum_of_distinct_voters_not_its_own_vote() {
    let mut cluster = Cluster::new(5);
    for from in [1, 1, 1, 2, 2] {
        cluster.inject(from, 0, 0, Message::StartViewChange);
        assert_eq!(cluster.replica(0).view(), View(0));
    }
    cluster.inject(3, 0, 0, Message::StartViewChange);
    assert_eq!(cluster.replica(0).view(), View(1));
    assert_eq!(cluster.replica(0).status(), Status::ViewChange);
    assert_eq!(cluster.count_sent(0, MessageKind::StartViewChange), 0);
}

#[test]
fn vote_expires_after_500_ticks() {
    let mut cluster = Cluster::new(3);
    cluster.inject(1, 0, 0, Message::StartViewChange);
    cluster.tick_at(0, TIMEOUT_TICKS);
    cluster.inject(2, 0, 0, Message::StartViewChange);
    assert_eq!(
        cluster.replica(0).view(),
        View(0),
        "the first vote has expired"
    );
    cluster.tick_at(0, TIMEOUT_TICKS - 1);
    cluster.inject(1, 0, 0, Message::StartViewChange);
    assert_eq!(cluster.replica(0).view(), View(1));
}

#[test]
fn isolated_replica_does_not_increment_its_view() {
    let mut cluster = three_replicas(1);
    cluster.isolate(2);
    cluster.run(20 * TIMEOUT_TICKS);
    assert_eq!(cluster.replica(2).view(), View(0));
    assert_eq!(cluster.replica(2).status(), Status::Normal);
    cluster.heal();
    cluster.run(200);
    assert_eq!(cluster.primary(), Some(0));
    assert_eq!(cluster.replica(2).view(), View(0));
}

#[test]
fn vote_is_resent_every_50_ticks_and_withdrawn_on_a_heartbeat() {
    let mut cluster = three_replicas(0);
    cluster.cut_one_way(0, 2);
    cluster.run(TIMEOUT_TICKS + 200);
    let votes = cluster.count_sent(2, MessageKind::StartViewChange);
    assert!((8..=10).contains(&votes), "{votes} to two receivers");
    let commit_max = Op(1);
    cluster.inject(0, 2, 0, Message::Commit { commit_max });
    let withdrawn = (2, ProtocolEvent::VoteWithdrawn { view: View(0) });
    assert!(cluster.events.contains(&withdrawn));
    cluster.run(TIMEOUT_TICKS - 10);
    assert_eq!(cluster.count_sent(2, MessageKind::StartViewChange), votes);
    assert!(cluster.leave_votes(2).is_empty());
}

#[test]
fn backup_that_cannot_receive_does_not_depose_the_primary() {
    // R2 receives from no replica (story a31), or from all but the primary (story a33).
    for cut_senders in [&[0, 1][..], &[0]] {
        let mut cluster = three_replicas(1);
        for &from in cut_senders {
            cluster.cut_one_way(from, 2);
        }
        for _ in 0..10 {
            cluster.write(0, 0);
            cluster.run(TIMEOUT_TICKS);
        }
        assert_eq!(cluster.primary(), Some(0));
        assert_eq!(cluster.replica(0).view(), View(0));
        assert_eq!(cluster.replica(0).commit_max(), Op(12));
    }
}

#[test]
fn view_change_message_moves_the_receiver_to_exactly_its_view() {
    let mut cluster = three_replicas(0);
    for kind in [MessageKind::StartViewChange, MessageKind::DoViewChange] {
        let before = cluster.replica(1).view();
        let view = before.0 + 4;
        let message = if kind == MessageKind::DoViewChange {
            let messages = cluster.sent.iter().rev().map(|(_, _, _, message)| message);
            let mut logs = messages.filter(|message| message.kind() == kind);
            logs.next().cloned().expect("R1 has sent a DoViewChange")
        } else {
            Message::StartViewChange
        };
        cluster.inject(2, 1, view, message);
        assert_eq!(cluster.replica(1).view(), View(view), "by {kind:?}");
        assert_eq!(cluster.replica(1).status(), Status::ViewChange);
        cluster.tick_at(1, 40);
        assert_eq!(cluster.replica(1).view(), View(view));
        cluster.finish_superblock(1);
        assert_eq!(cluster.disk_superblock(1).view, View(view));
        cluster.drop_in_flight();
    }
}

#[test]
fn replica_joining_a_view_change_sends_its_log_and_probes_before_timing_out() {
    let mut cluster = three_replicas(0);
    cluster.isolate(1);
    cluster.inject(2, 1, 3, Message::StartViewChange);
    cluster.run_until_idle();
    assert_eq!(cluster.count_sent(1, MessageKind::DoViewChange), 2);
    cluster.tick_at(1, 100);
    assert_eq!(cluster.count_sent(1, MessageKind::RequestStartView), 1);
    cluster.tick_at(1, TIMEOUT_TICKS - 101);
    assert_eq!(cluster.count_sent(1, MessageKind::StartViewChange), 0);
    cluster.tick_at(1, 1);
    assert_eq!(cluster.count_sent(1, MessageKind::StartViewChange), 2);
    let cause = LeaveCause::ViewChangeTooLong { ticks: 500 };
    let view = View(3);
    assert!(
        cluster
            .events
            .contains(&(1, ProtocolEvent::LeaveVoted { view, cause }))
    );
    assert_eq!(
        cluster.replica(1).view(),
        View(3),
        "voting does not change the view"
    );
}

#[test]
fn vote_from_an_older_view_is_ignored() {
    let mut cluster = three_replicas(0);
    cluster.inject(2, 1, 3, Message::StartViewChange);
    cluster.inject(0, 1, 2, Message::StartViewChange);
    let older = Ignored::OlderView {
        view: View(2),
        ours: View(3),
    };
    assert_eq!(cluster.ignore_reasons(1), [older]);
    assert_eq!(cluster.leave_votes(1).len(), 1);
}

#[test]
fn view_change_timeout_doubles_every_n_failed_views_up_to_16x() {
    let mut cluster = three_replicas(0);
    cluster.crash(0);
    cluster.block(1, 2, MessageKind::DoViewChange);
    cluster.block(2, 1, MessageKind::DoViewChange);
    let mut lengths = Vec::new();
    let mut entered = None;
    for tick in 0..80_000_u64 {
        let before = cluster.replica(1).view();
        cluster.run(1);
        if cluster.replica(1).view() != before
            && let Some(start) = entered.replace(tick)
        {
            lengths.push(tick - start);
        }
    }
    let steps = [500, 500, 500, 1_000, 1_000, 1_000, 2_000, 2_000, 2_000];
    assert_eq!(lengths[..9], steps);
    assert_eq!(lengths[12..], [8_000; 8][..lengths.len() - 12]);
}

#[test]
fn replicas_split_across_two_views_converge() {
    // M53, with five replicas: the StartView of view 1 reaches only R2, then R1 and R3 crash.
    let mut cluster = Cluster::new(5);
    cluster.warm_up(1);
    cluster.isolate(0);
    for to in [3, 4] {
        cluster.block(1, to, MessageKind::StartView);
    }
    let adopted = |cluster: &Cluster| cluster.replica(2).log_view() == View(1);
    assert!(cluster.run_until(3 * TIMEOUT_TICKS, adopted));
    cluster.crash(1);
    cluster.crash(3);
    cluster.heal();
    assert_eq!(cluster.replica(0).view(), View(0));
    let has_new_primary = |cluster: &Cluster| cluster.primary().is_some_and(|r| r != 0);
    assert!(cluster.run_until(10 * TIMEOUT_TICKS, has_new_primary));
    let primary = cluster.primary().unwrap();
    cluster.open_session(primary, 5);
    cluster.run(100);
    cluster.assert_replicas_agree();
}

// Merging the logs and starting the view.

#[test]
fn retry_after_primary_crash_gets_the_original_reply() {
    // Story a45: a retried request must not be executed twice.
    let mut cluster = three_replicas(1);
    cluster.block(0, 1, MessageKind::Prepare);
    let write = cluster.write(0, 0);
    cluster.run_until_idle();
    let first = cluster.last_reply(0).unwrap().checksum;
    cluster.crash(0);
    assert!(cluster.run_until(3 * TIMEOUT_TICKS, primary_is(1)));
    cluster.send_request(1, &write);
    let again = cluster.last_reply(0).unwrap();
    assert_eq!((again.request, again.checksum), (RequestNumber(2), first));
    cluster.run(100);
    assert_eq!(cluster.applied(1), [Op(2), Op(3)]);
    cluster.assert_replicas_agree();
}

#[test]
fn new_primary_fetches_missing_entries_before_entering_normal_status() {
    // Story a3: the new primary is the replica with the shortest log.
    let mut cluster = three_replicas(1);
    cluster.block(0, 1, MessageKind::Prepare);
    cluster.write(0, 0);
    cluster.run_until_idle();
    cluster.crash(0);
    cluster.block(2, 1, MessageKind::RepairPrepare);
    let announced = |cluster: &Cluster| cluster.count_sent(1, MessageKind::StartView) > 0;
    assert!(cluster.run_until(3 * TIMEOUT_TICKS, announced));
    cluster.run(100);
    assert_eq!(cluster.replica(1).status(), Status::ViewChange);
    assert_eq!(cluster.replica(1).log().state(Op(3)), SlotState::Known);
    assert_eq!(cluster.count_sent(1, MessageKind::Commit), 0);
    assert_eq!(
        cluster.replica(2).log_view(),
        View(1),
        "R2 has already adopted the new log"
    );
    cluster.heal();
    assert!(cluster.run_until(TIMEOUT_TICKS, primary_is(1)));
    assert_eq!(
        cluster.replica(1).log().state(Op(3)),
        SlotState::Held { synced: true }
    );
}

#[test]
fn higher_log_view_wins_over_a_longer_log() {
    // Story a1: the longest log holds only uncommitted writes of a deposed primary.
    let mut cluster = three_replicas(0);
    cluster.isolate(0);
    for _ in 0..3 {
        cluster.write(0, 0);
    }
    assert!(cluster.run_until(3 * TIMEOUT_TICKS, primary_is(1)));
    cluster.open_session(1, 4);
    cluster.run(100);
    cluster.crash(1);
    cluster.heal();
    assert!(cluster.run_until(6 * TIMEOUT_TICKS, primary_is(2)));
    cluster.run(300);
    assert_eq!(cluster.replica(0).commit_min(), Op(2));
    assert_eq!(
        cluster.replica(0).sessions().len(),
        2,
        "op 2 of view 1 survived"
    );
    assert_eq!(cluster.applied(0), []);
    cluster.assert_replicas_agree();
}

#[test]
fn unreplicated_entry_of_deposed_primary_is_replaced() {
    let mut cluster = three_replicas(1);
    cluster.isolate(0);
    let orphan = cluster.write(0, 0);
    assert!(cluster.run_until(3 * TIMEOUT_TICKS, primary_is(1)));
    cluster.open_session(1, 4);
    cluster.heal();
    cluster.run(500);
    let gone = |(r, note): &(u8, ProtocolEvent)| {
        *r == 0
            && matches!(note, ProtocolEvent::EntryDropped { op, view, .. } if *op == Op(3) && *view == View(0))
    };
    assert!(cluster.events.iter().any(gone));
    assert_eq!(cluster.replica(0).view(), View(1));
    assert_eq!(cluster.reply_count(&orphan), 0);
    cluster.assert_replicas_agree();
}

#[test]
fn a_minority_never_starts_a_view() {
    let mut cluster = Cluster::new(5);
    cluster.warm_up(1);
    for a in [0, 1, 2] {
        for b in [3, 4] {
            cluster.cut(a, b);
        }
    }
    cluster.run(10 * TIMEOUT_TICKS);
    for r in [3, 4] {
        assert_eq!(cluster.replica(r).view(), View(0));
        assert_eq!(cluster.replica(r).log_view(), View(0));
    }
    assert_eq!(cluster.primary(), Some(0));
}

#[test]
fn merge_reports_that_it_awaits_a_quorum_of_logs() {
    let mut cluster = three_replicas(0);
    cluster.crash(0);
    cluster.block(2, 1, MessageKind::DoViewChange);
    cluster.run(TIMEOUT_TICKS + 10);
    let awaits = ProtocolEvent::Merged {
        view: View(1),
        outcome: MergeOutcome::AwaitingVotes { have: 1, need: 2 },
    };
    assert!(cluster.events.contains(&(1, awaits)));
}

#[test]
fn do_view_change_after_the_merge_is_ignored() {
    let mut cluster = three_replicas(1);
    cluster.isolate(0);
    assert!(cluster.run_until(3 * TIMEOUT_TICKS, primary_is(1)));
    let messages = cluster.sent.iter().map(|(_, _, _, message)| message);
    let mut logs = messages.filter(|message| message.kind() == MessageKind::DoViewChange);
    let late = logs.next().cloned().unwrap();
    cluster.inject(0, 1, 1, late);
    assert_eq!(cluster.replica(1).status(), Status::Normal);
    assert!(cluster.ignore_reasons(1).contains(&Ignored::AlreadyChosen));
}

// A replica that can vote but cannot send entries.

#[test]
fn unfetchable_op_fails_at_most_one_view_change_per_primary() {
    let mut cluster = three_replicas(1);
    cluster.block_heartbeats_and_prepares(0);
    let first = cluster.replica(0).log().head().next();
    cluster.write(0, 0);
    cluster.run_until_idle();
    assert_eq!(cluster.replica(0).log().head(), first);
    let has_new_primary = |cluster: &Cluster| matches!(cluster.primary(), Some(1 | 2));
    assert!(cluster.run_until(10 * TIMEOUT_TICKS, has_new_primary));
    assert!(
        cluster.replica(1).view() <= View(5),
        "{}",
        cluster.replica(1).view()
    );
    let waited = |(_, note): &(_, ProtocolEvent)| {
        let rest = |outcome| matches!(outcome, MergeOutcome::AwaitingRest { .. });
        matches!(note, ProtocolEvent::Merged { outcome, .. } if rest(*outcome))
    };
    assert!(cluster.events.iter().any(waited));
}
