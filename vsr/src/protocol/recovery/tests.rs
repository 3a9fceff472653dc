//! Tests of recovery and finding the primary (protocol section 6).

use std::rc::Rc;

use crate::ids::{Incarnation, Op, View};
use crate::protocol::entry::Header;
use crate::protocol::events::mark::Mark;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{Ignored, LeaveCause};
use crate::protocol::kind::MessageKind;
use crate::protocol::log::SlotState;
use crate::protocol::message::{Message, StartView};
use crate::protocol::status::Status;
use crate::protocol::testing::{Cluster, chain_after};

const TIMEOUT_TICKS: u64 = 500;

fn three_replicas(writes: u64) -> Cluster {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(writes);
    cluster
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

fn start_view(commit_max: u64, suffix: &[Rc<Header>], incarnation: u32) -> Message {
    Message::StartView(Rc::new(StartView {
        commit_max: Op(commit_max),
        suffix: suffix.to_vec(),
        answers: Incarnation(incarnation),
        checkpoint: Op(0),
    }))
}

fn has_voted(cluster: &Cluster, r: u8) -> bool {
    let voted = |(emitter, note): &(u8, ProtocolEvent)| {
        *emitter == r && matches!(note, ProtocolEvent::LeaveVoted { .. })
    };
    cluster.events.iter().any(voted)
}

#[test]
fn retries_slow_down_while_no_peer_answers() {
    // A lagging replica may host dozens of deleted groups, whose retries would fill its links.
    let mut cluster = three_replicas(1);
    cluster.isolate(2);
    cluster.crash(2);
    cluster.restart(2);
    let mut sent_during = |ticks| {
        cluster.clear_history();
        cluster.run(ticks);
        [MessageKind::RequestStartView, MessageKind::StartViewChange]
            .map(|kind| cluster.count_sent(2, kind))
    };
    let [early, _, late] = [4_000, 7_000, 4_000].map(&mut sent_during);
    for (early, late) in early.into_iter().zip(late) {
        assert!(late > 0 && late * 4 < early, "{early}, then {late}");
    }
    cluster.replica(2).marks.assert_hit(Mark::ProbeBackoff);
}

#[test]
fn restarted_replica_probes_only_after_its_incarnation_is_durable() {
    let mut cluster = three_replicas(1);
    cluster.crash(2);
    cluster.slow_disk(2);
    cluster.restart(2);
    cluster.run(300);
    let probes = MessageKind::RequestStartView;
    assert_eq!(cluster.count_sent(2, probes), 0);
    cluster.finish_superblock(2);
    assert_eq!(cluster.disk_superblock(2).incarnation, Incarnation(2));
    assert_eq!(cluster.count_sent(2, probes), 2);
    cluster.run_until_idle();
    assert_eq!(cluster.replica(2).status(), Status::Normal);
}

#[test]
fn recovering_replica_probes_every_100_ticks_and_votes_after_five_attempts() {
    let mut cluster = three_replicas(1);
    cluster.crash(2);
    cluster.isolate(2);
    cluster.restart(2);
    cluster.run_until_idle();
    cluster.tick_at(2, 5 * 100 - 1);
    assert_eq!(cluster.count_sent(2, MessageKind::RequestStartView), 2 * 5);
    assert!(!has_voted(&cluster, 2));
    cluster.tick_at(2, 1);
    let view = View(0);
    let cause = LeaveCause::ProbesUnanswered { attempts: 5 };
    assert!(
        cluster
            .events
            .contains(&(2, ProtocolEvent::LeaveVoted { view, cause }))
    );
    assert_eq!(cluster.replica(2).status(), Status::Recovering);
}

#[test]
fn recovering_replica_joins_a_view_change_only_after_its_probes_time_out() {
    // Story a12: a replica does not vote until it has tried to find the current view.
    let mut cluster = three_replicas(1);
    cluster.crash(2);
    cluster.isolate(2);
    cluster.restart(2);
    cluster.run_until_idle();
    cluster.inject(1, 2, 4, Message::StartViewChange);
    assert_eq!(cluster.replica(2).view(), View(0));
    assert_eq!(cluster.ignore_reasons(2), [Ignored::RecoveringNotPulled]);
    cluster.tick_at(2, 500);
    cluster.inject(1, 2, 4, Message::StartViewChange);
    assert_eq!(cluster.replica(2).view(), View(4));
    assert_eq!(cluster.replica(2).status(), Status::ViewChange);
}

#[test]
fn recovering_replica_ignores_prepares_and_commits() {
    let mut cluster = three_replicas(1);
    cluster.crash(2);
    cluster.isolate(2);
    cluster.restart(2);
    cluster.run_until_idle();
    let prepare = Rc::clone(&chain_after(&header_at(&cluster, 0, 2), 0, 1)[0]);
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
    cluster.inject(0, 2, 0, Message::Commit { commit_max });
    let status = Status::Recovering;
    assert_eq!(
        cluster.ignore_reasons(2),
        [Ignored::WrongStatus { status }; 2]
    );
    assert_eq!(cluster.replica(2).log().head(), Op(2));
    assert_eq!(cluster.replica(2).commit_max(), Op(0));
}

#[test]
fn start_view_for_an_earlier_incarnation_is_ignored() {
    // The StartView may predate ops that the earlier incarnation acked.
    let mut cluster = three_replicas(1);
    let old = start_view(
        1,
        &[header_at(&cluster, 0, 1), header_at(&cluster, 0, 2)],
        1,
    );
    cluster.write(0, 0);
    cluster.run_until_idle();
    cluster.crash(2);
    cluster.isolate(2);
    cluster.restart(2);
    cluster.run_until_idle();
    cluster.inject(0, 2, 0, old);
    assert_eq!(cluster.replica(2).status(), Status::Recovering);
    assert_eq!(cluster.replica(2).log().head(), Op(3));
    let other = Ignored::OtherIncarnation {
        answers: Incarnation(1),
        ours: Incarnation(2),
    };
    assert_eq!(cluster.ignore_reasons(2), [other]);
    let suffix = [header_at(&cluster, 0, 2), header_at(&cluster, 0, 3)];
    cluster.inject(0, 2, 0, start_view(2, &suffix, 2));
    assert_eq!(cluster.replica(2).status(), Status::Normal);
}

#[test]
fn start_view_of_a_newer_view_is_accepted_for_any_incarnation() {
    let mut cluster = three_replicas(1);
    cluster.crash(2);
    cluster.isolate(2);
    cluster.restart(2);
    cluster.run_until_idle();
    let suffix = [header_at(&cluster, 0, 2)];
    cluster.inject(1, 2, 1, start_view(2, &suffix, 0));
    assert_eq!(cluster.replica(2).status(), Status::Normal);
    assert_eq!(cluster.replica(2).view(), View(1));
}

#[test]
fn start_view_echoes_the_incarnation_that_requested_it() {
    let mut cluster = three_replicas(1);
    cluster.crash(2);
    cluster.restart(2);
    cluster.run_until_idle();
    let (to, view, start) = cluster.start_views(0).pop().unwrap();
    assert_eq!((to, view, start.answers), (2, View(0), Incarnation(2)));
    assert_eq!(start.head(), Op(2));
}

#[test]
fn restarted_primary_triggers_an_immediate_view_change() {
    let mut cluster = three_replicas(1);
    cluster.crash(0);
    cluster.restart(0);
    cluster.run_until_idle();
    for r in [1, 2] {
        let view = View(0);
        let cause = LeaveCause::PrimaryRestarted;
        assert!(
            cluster
                .events
                .contains(&(r, ProtocolEvent::LeaveVoted { view, cause }))
        );
    }
    let has_primary = |cluster: &Cluster| cluster.primary() == Some(1);
    assert!(
        cluster.run_until(TIMEOUT_TICKS, has_primary),
        "without any timeout"
    );
    assert!(
        cluster.run_until(TIMEOUT_TICKS, |cluster| cluster.replica(0).status()
            == Status::Normal)
    );
    assert_eq!(cluster.replica(0).view(), View(1));
}

#[test]
fn cluster_resumes_from_disk_after_power_loss() {
    // Story a11: every replica is recovering, yet the cluster must resume with op 5 committed.
    let mut cluster = three_replicas(4);
    for r in 0..3 {
        cluster.crash(r);
    }
    for r in 0..3 {
        cluster.restart(r);
    }
    let has_primary = |cluster: &Cluster| cluster.primary().is_some();
    assert!(cluster.run_until(10 * TIMEOUT_TICKS, has_primary));
    cluster.run(500);
    for r in 0..3 {
        assert_eq!(cluster.replica(r).commit_min(), Op(5), "at replica {r}");
    }
    cluster.assert_replicas_agree();
}

#[test]
fn two_of_three_are_enough_to_resume_after_a_power_cut() {
    let mut cluster = three_replicas(2);
    for r in 0..3 {
        cluster.crash(r);
    }
    cluster.restart(1);
    cluster.restart(2);
    let has_primary = |cluster: &Cluster| cluster.primary().is_some();
    assert!(cluster.run_until(10 * TIMEOUT_TICKS, has_primary));
    cluster.run(500);
    assert_eq!(cluster.replica(1).commit_min(), Op(3));
    cluster.assert_replicas_agree();
}

#[test]
fn single_replica_resumes_after_a_restart() {
    let mut cluster = Cluster::new(1);
    cluster.warm_up(2);
    cluster.crash(0);
    cluster.restart(0);
    cluster.run(10);
    assert_eq!(cluster.primary(), Some(0));
    assert_eq!(cluster.replica(0).view(), View(1));
    assert_eq!(cluster.replica(0).commit_min(), Op(3));
    cluster.open_session(0, 3);
}

#[test]
fn two_replica_cluster_resumes_only_when_both_are_up() {
    let mut cluster = Cluster::new(2);
    cluster.warm_up(2);
    cluster.crash(0);
    cluster.run(3 * TIMEOUT_TICKS);
    assert_eq!(
        cluster.replica(1).view(),
        View(0),
        "one of two is not a quorum"
    );
    cluster.restart(0);
    let has_primary = |cluster: &Cluster| cluster.primary().is_some();
    assert!(cluster.run_until(10 * TIMEOUT_TICKS, has_primary));
    cluster.run(200);
    cluster.assert_replicas_agree();
}

#[test]
fn boot_executes_nothing_beyond_the_durable_commit_point() {
    let mut cluster = three_replicas(3);
    cluster.crash(2);
    cluster.isolate(2);
    cluster.restart(2);
    cluster.run(200);
    assert_eq!(cluster.replica(2).log().head(), Op(4));
    assert_eq!(cluster.replica(2).commit_min(), Op(0));
    assert_eq!(cluster.applied(2), []);
}

#[test]
fn boot_keeps_entries_after_a_gap_and_reports_them_in_do_view_change() {
    let mut cluster = three_replicas(3);
    cluster.crash(2);
    cluster.overwrite_slot(2, 3, None);
    cluster.isolate(2);
    cluster.restart(2);
    let log = cluster.replica(2).log();
    assert_eq!(log.head(), Op(4));
    assert_eq!(log.state(Op(3)), SlotState::Missing);
    assert_eq!(log.state(Op(4)), SlotState::Held { synced: true });
    cluster.run(600);
    cluster.inject(1, 2, 1, Message::StartViewChange);
    cluster.run_until_idle();
    let messages = cluster.sent.iter().rev().map(|(_, _, _, message)| message);
    let dvc = messages
        .filter_map(|message| match message {
            Message::DoViewChange(dvc) => Some(Rc::clone(dvc)),
            _ => None,
        })
        .next()
        .expect("R2 sends a DoViewChange");
    let known: Vec<bool> = dvc
        .entries
        .iter()
        .map(|entry| entry.header.is_some())
        .collect();
    assert_eq!(known, [true, true, false, true]);
    assert_eq!(dvc.head, Op(4));
}

#[test]
fn boot_discards_entries_of_another_view_above_the_head() {
    let mut cluster = three_replicas(1);
    let stray = Rc::clone(&chain_after(&header_at(&cluster, 2, 2), 7, 1)[0]);
    cluster.crash(2);
    cluster.overwrite_slot(2, 3, Some(stray));
    cluster.isolate(2);
    cluster.restart(2);
    assert_eq!(cluster.replica(2).log().head(), Op(2));
}

#[test]
fn boot_discards_entries_that_conflict_with_the_superblock_headers() {
    // The superblock has the new view's log, but the WAL slot still holds the old view's entry.
    let mut cluster = three_replicas(1);
    cluster.isolate(0);
    cluster.write(0, 0);
    cluster.run_until_idle();
    assert!(cluster.run_until(3 * TIMEOUT_TICKS, |cluster| cluster.primary() == Some(1)));
    cluster.open_session(1, 4);
    let suffix = [header_at(&cluster, 1, 2), header_at(&cluster, 1, 3)];
    cluster.inject(1, 0, 1, start_view(2, &suffix, 0));
    cluster.run_until_idle();
    cluster.crash(0);
    cluster.restart(0);
    let log = cluster.replica(0).log();
    assert_eq!(log.state(Op(3)), SlotState::Known);
    assert_eq!(log.identity(Op(3)), Some(suffix[1].checksum));
}

#[test]
fn a_recovering_replica_acks_nothing() {
    let mut cluster = three_replicas(1);
    let before = cluster.acks_sent(2).len();
    cluster.crash(2);
    cluster.isolate(2);
    cluster.restart(2);
    cluster.run(400);
    assert_eq!(cluster.acks_sent(2).len(), before);
}

#[test]
fn entries_lost_in_a_crash_are_fetched_again() {
    let mut cluster = three_replicas(3);
    cluster.crash(2);
    for op in 2..=4 {
        cluster.overwrite_slot(2, op, None);
    }
    cluster.restart(2);
    cluster.run(300);
    assert_eq!(cluster.replica(2).commit_min(), Op(4));
    cluster.assert_replicas_agree();
}

#[test]
fn acked_op_survives_primary_crash_and_restart_of_its_only_other_holder() {
    let mut cluster = three_replicas(1);
    cluster.isolate(2);
    let write = cluster.write(0, 0);
    cluster.run_until_idle();
    assert_eq!(cluster.reply_count(&write), 1);
    cluster.crash(0);
    cluster.crash(1);
    cluster.heal();
    cluster.restart(1);
    let has_primary = |cluster: &Cluster| cluster.primary().is_some();
    assert!(cluster.run_until(10 * TIMEOUT_TICKS, has_primary));
    cluster.run(300);
    for r in [1, 2] {
        assert_eq!(cluster.replica(r).commit_min(), Op(3));
    }
    cluster.assert_replicas_agree();
}

#[test]
fn restarted_replica_remembers_the_view_it_voted_for() {
    // Story a10: R2 remembers view 1 and acks nothing in view 0.
    let mut cluster = three_replicas(1);
    cluster.isolate(0);
    cluster.block(2, 1, MessageKind::DoViewChange);
    let voted = |cluster: &Cluster| cluster.disk_superblock(2).view == View(1);
    assert!(cluster.run_until(2 * TIMEOUT_TICKS, voted));
    cluster.crash(2);
    cluster.heal();
    cluster.cut(1, 2);
    cluster.restart(2);
    let before = cluster.acks_sent(2).len();
    cluster.write(0, 0);
    cluster.run(40);
    assert_eq!(cluster.replica(2).view(), View(1));
    assert_eq!(cluster.acks_sent(2).len(), before);
}

#[test]
fn lagging_backup_catches_up_after_a_partition_heals() {
    let mut cluster = three_replicas(1);
    cluster.isolate(2);
    for _ in 0..4 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    cluster.heal();
    cluster.run(300);
    assert_eq!(cluster.replica(2).commit_min(), Op(6));
    assert_eq!(cluster.replica(2).view(), View(0));
    cluster.assert_replicas_agree();
}

#[test]
fn lost_start_view_is_requested_again() {
    // M41: R0 notices the newer view, but the first StartView is lost.
    let mut cluster = three_replicas(1);
    cluster.isolate(0);
    assert!(cluster.run_until(3 * TIMEOUT_TICKS, |cluster| cluster.primary() == Some(1)));
    cluster.heal();
    cluster.block(1, 0, MessageKind::StartView);
    cluster.run(300);
    assert_eq!(cluster.replica(0).view(), View(0));
    cluster.heal();
    cluster.run(200);
    assert_eq!(cluster.replica(0).view(), View(1));
    assert_eq!(cluster.replica(0).status(), Status::Normal);
}

#[test]
fn a_gap_above_the_commit_point_is_not_filled_from_an_older_log() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(0);
    // R0 prepares ops 2 to 4 alone. View 1 replaces them, and R2 fsyncs only op 4.
    cluster.isolate(0);
    (0..3).for_each(|_| drop(cluster.write(0, 0)));
    assert!(cluster.run_until(2_000, |it| it.primary() == Some(1)));
    cluster.slow_disk(2);
    (0..3).for_each(|_| drop(cluster.write(1, 0)));
    cluster.run_until_idle();
    cluster.finish_op(2, 4);
    cluster.crash(2);
    cluster.fast_disk(2);
    cluster.block(1, 2, MessageKind::Prepare);
    cluster.block(1, 2, MessageKind::RepairPrepare);
    cluster.block(1, 2, MessageKind::StartView);
    cluster.restart(2);
    cluster.run(1);
    // A StartView from the start of the view, delayed, lets R2 rejoin with its own log and repair it.
    let (_, view, start) = cluster.start_views(1).remove(0);
    cluster.inject(1, 2, view.0, Message::StartView(start));
    let prepare = Rc::clone(&cluster.wal_prepares(0)[1]);
    cluster.inject(0, 2, 0, Message::RepairPrepare { prepare });
    // Both DoViewChanges now describe view 1.
    cluster.inject(1, 2, 2, Message::StartViewChange);
    cluster.run(200);
    assert_eq!(cluster.replica(2).log_view(), View(2));
    cluster.assert_replicas_agree();
}
