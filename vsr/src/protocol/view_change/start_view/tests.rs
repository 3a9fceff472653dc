//! Tests of adopting a StartView (protocol section 5).

use std::rc::Rc;

use crate::ids::{Incarnation, Op, View};
use crate::protocol::entry::Header;
use crate::protocol::events::mark::Mark;
use crate::protocol::events::reason::Ignored;
use crate::protocol::kind::MessageKind;
use crate::protocol::log::SlotState;
use crate::protocol::message::{Message, StartView};
use crate::protocol::status::Status;
use crate::protocol::testing::{Cluster, chain_after, entry_after, request};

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

/// Builds `length` headers of `view` that chain onto `op` in the log of replica `r`.
fn headers_after(cluster: &Cluster, r: u8, op: u64, view: u32, length: u64) -> Vec<Rc<Header>> {
    let chain = chain_after(&header_at(cluster, r, op), view, length);
    chain
        .iter()
        .map(|prepare| Rc::clone(&prepare.header))
        .collect()
}

fn primary_is(r: u8) -> impl Fn(&Cluster) -> bool {
    move |cluster| cluster.primary() == Some(r)
}

#[test]
fn start_view_keeps_matching_entries_and_discards_conflicting_ones() {
    let mut cluster = three_replicas(2);
    cluster.isolate(2);
    let ours = headers_after(&cluster, 2, 3, 0, 2);
    for prepare in chain_after(&header_at(&cluster, 2, 3), 0, 2) {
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
    }
    cluster.run_until_idle();
    let other = entry_after(&ours[0], 1, "other");
    let suffix = [
        header_at(&cluster, 2, 3),
        Rc::clone(&ours[0]),
        Rc::clone(&other.header),
    ];
    cluster.inject(1, 2, 1, start_view(3, &suffix));
    let log = cluster.replica(2).log();
    assert_eq!(log.state(Op(4)), SlotState::Held { synced: true });
    assert_eq!(log.state(Op(5)), SlotState::Known);
    assert_eq!(log.identity(Op(5)), Some(other.header.checksum));
    cluster.run_until_idle();
    let disk = cluster.disk_superblock(2);
    assert_eq!((disk.view, disk.log_view), (View(1), View(1)));
    assert_eq!(disk.suffix.as_ref(), suffix);
    assert_eq!(
        cluster.acks_sent(2).last(),
        Some(&4),
        "R2 acks only the synced entries"
    );
}

#[test]
fn a_delayed_start_view_causes_no_ack_of_a_truncated_entry() {
    let mut cluster = three_replicas(1);
    cluster.isolate(2);
    let shared = header_at(&cluster, 2, 2);
    let (prepare, commit_max) = (entry_after(&shared, 0, "truncated"), Op(2));
    let truncated = prepare.header.checksum;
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
    // R2 joins view 1 at op 5. Without op 4, it cannot tell that its op 3 was replaced.
    let replacements = chain_after(&shared, 1, 3);
    cluster.inject(
        1,
        2,
        1,
        start_view(5, &[Rc::clone(&replacements[2].header)]),
    );
    cluster.run_until_idle();
    cluster.crash(2);
    cluster.restart(2);
    cluster.run_until_idle();
    cluster.clear_history();

    cluster.inject(1, 2, 1, start_view(2, &[shared]));
    for prepare in replacements.into_iter().rev() {
        cluster.inject(1, 2, 1, Message::RepairPrepare { prepare });
    }
    cluster.run_until_idle();
    assert_eq!(cluster.replica(2).commit_min(), Op(5));
    for (.., message) in &cluster.sent {
        assert!(!matches!(message, Message::PrepareOk { checksum, .. } if *checksum == truncated));
    }
    cluster.replica(2).marks.assert_hit(Mark::LeftoverEntry);
}

#[test]
fn start_view_drops_older_entries_above_its_head() {
    let mut cluster = three_replicas(1);
    for prepare in chain_after(&header_at(&cluster, 2, 2), 0, 3) {
        let commit_max = Op(2);
        cluster.inject(
            0,
            2,
            0,
            Message::Prepare {
                prepare,
                commit_max,
            },
        );
    }
    assert_eq!(cluster.replica(2).log().head(), Op(5));
    let suffix = [header_at(&cluster, 2, 2)];
    cluster.inject(1, 2, 1, start_view(2, &suffix));
    assert_eq!(cluster.replica(2).log().head(), Op(2));
}

#[test]
fn entry_is_not_executed_until_the_hash_chain_verifies_it() {
    // Story a15: the deposed primary's unreplicated prepare lies below the StartView's headers.
    let mut cluster = three_replicas(1);
    cluster.isolate(0);
    let stale = cluster.write(0, 0);
    assert!(cluster.run_until(3 * TIMEOUT_TICKS, primary_is(1)));
    cluster.open_session(1, 4);
    for number in 1..=3 {
        cluster.send_request(1, &request(4, Op(3), number, "new"));
        cluster.run_until_idle();
    }
    cluster.run(50);
    assert_eq!(cluster.replica(1).commit_max(), Op(6));
    let suffix = [header_at(&cluster, 1, 6)];
    cluster.inject(1, 0, 1, start_view(6, &suffix));
    cluster.run_until_idle();
    let held = cluster.replica(0).log().prepare(Op(3)).is_some();
    assert!(held, "the stale op 3 is still in the log, unverified");
    assert_eq!(cluster.replica(0).commit_max(), Op(6));
    assert_eq!(cluster.replica(0).commit_min(), Op(2));
    cluster.heal();
    cluster.run(300);
    assert_eq!(cluster.replica(0).commit_min(), Op(6));
    assert_eq!(cluster.reply_count(&stale), 0);
    cluster.assert_replicas_agree();
}

#[test]
fn an_old_start_view_does_not_rewind_a_replica() {
    let mut cluster = three_replicas(1);
    cluster.inject(1, 2, 3, Message::StartViewChange);
    cluster.run_until_idle();
    let view = cluster.replica(2).view();
    let suffix = [header_at(&cluster, 2, 1)];
    cluster.inject(1, 2, 1, start_view(1, &suffix));
    assert_eq!(cluster.replica(2).view(), view);
    assert_eq!(cluster.replica(2).log().head(), Op(2));
    let older = Ignored::OlderView {
        view: View(1),
        ours: view,
    };
    assert_eq!(cluster.ignore_reasons(2).last(), Some(&older));
}

#[test]
fn relayed_start_view_is_accepted_except_by_the_primary_of_that_view() {
    let mut cluster = three_replicas(1);
    let suffix = [header_at(&cluster, 2, 2)];
    cluster.inject(0, 1, 1, start_view(2, &suffix));
    assert_eq!(cluster.replica(1).view(), View(0));
    assert_eq!(cluster.ignore_reasons(1), [Ignored::NotFromPrimary]);
    cluster.inject(0, 2, 1, start_view(2, &suffix));
    assert_eq!(cluster.replica(2).view(), View(1));
    assert_eq!(cluster.replica(2).status(), Status::Normal);
}

#[test]
fn start_view_for_the_current_view_is_accepted_only_with_a_higher_head() {
    let mut cluster = three_replicas(2);
    let suffix = [header_at(&cluster, 2, 1), header_at(&cluster, 2, 2)];
    cluster.inject(0, 2, 0, start_view(1, &suffix));
    assert_eq!(cluster.replica(2).log().head(), Op(3));
    let nothing = Ignored::NothingNew {
        head: Op(2),
        ours: Op(3),
    };
    assert_eq!(cluster.ignore_reasons(2), [nothing]);
    let mut longer = vec![header_at(&cluster, 2, 3)];
    longer.extend(headers_after(&cluster, 2, 3, 0, 1));
    cluster.inject(0, 2, 0, start_view(3, &longer));
    assert_eq!(cluster.replica(2).log().head(), Op(4));
    assert_eq!(cluster.replica(2).status(), Status::Normal);
}

#[test]
fn delayed_start_view_below_commit_max_does_not_halt_the_replica() {
    // The backup lags at op 2 and learns that op 5 is committed. Only then does it receive a
    // StartView that was sent when the head was op 3.
    let mut cluster = three_replicas(1);
    cluster.isolate(2);
    for _ in 0..3 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    let suffix = [header_at(&cluster, 0, 2), header_at(&cluster, 0, 3)];
    cluster.inject(0, 2, 0, Message::Commit { commit_max: Op(5) });
    assert_eq!(cluster.replica(2).commit_max(), Op(5));
    cluster.inject(0, 2, 0, start_view(2, &suffix));
    assert!(!cluster.replica(2).is_halted());
    cluster.heal();
    cluster.run(300);
    assert_eq!(cluster.replica(2).commit_min(), Op(5));
}

#[test]
fn backup_acks_every_synced_op_listed_in_a_start_view() {
    // M54: R0's commit number is ahead of the new primary's, which needs these acks to catch up.
    let mut cluster = three_replicas(0);
    for _ in 0..4 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    assert_eq!(cluster.replica(0).commit_max(), Op(5));
    assert_eq!(
        cluster.replica(1).commit_max(),
        Op(4),
        "R1 has not received the next heartbeat"
    );
    cluster.isolate(0);
    assert!(
        cluster.run_until(3 * TIMEOUT_TICKS, |cluster| cluster.replica(1).log_view()
            == View(1))
    );
    let suffix: Vec<_> = (1..=5).map(|op| header_at(&cluster, 1, op)).collect();
    let before = cluster.acks_sent(0).len();
    cluster.inject(1, 0, 1, start_view(1, &suffix));
    cluster.run_until_idle();
    assert!(cluster.acks_sent(0)[before..].ends_with(&[2, 3, 4, 5]));
}

// Backups that the primary cannot reach.

#[test]
fn backup_cut_off_from_the_primary_catches_up_from_another_backup() {
    let mut cluster = three_replicas(1);
    cluster.cut_one_way(0, 2);
    for _ in 0..3 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    cluster.run(TIMEOUT_TICKS);
    assert_eq!(
        cluster.replica(2).log().head(),
        Op(2),
        "R2 still waits for the primary"
    );
    cluster.run(TIMEOUT_TICKS);
    assert_eq!(cluster.replica(2).commit_min(), Op(5));
    assert_eq!(cluster.primary(), Some(0), "R1 hears R0 and does not vote");
    assert_eq!(cluster.replica(2).view(), View(0));
    cluster.assert_replicas_agree();
}

#[test]
fn backup_relays_start_view_only_if_the_primary_does_not_respond() {
    let mut cluster = three_replicas(1);
    cluster.crash(2);
    cluster.restart(2);
    cluster.run_until_idle();
    assert_eq!(cluster.count_sent(1, MessageKind::StartView), 0);
    cluster.crash(2);
    cluster.cut_one_way(0, 2);
    cluster.restart(2);
    cluster.run(150);
    assert_eq!(cluster.count_sent(1, MessageKind::StartView), 1);
    assert_eq!(cluster.replica(2).status(), Status::Normal);
}

/// Commits op 3 on R0 and R2. R1 learns only the commit number. Then crashes R2 and cuts R0 to R2.
fn crash_the_only_backup_holding_op_3(mut cluster: Cluster) -> Cluster {
    cluster.warm_up(1);
    cluster.block(0, 1, MessageKind::Prepare);
    cluster.block(0, 1, MessageKind::StartView);
    let write = cluster.write(0, 0);
    cluster.run(60);
    assert_eq!(cluster.reply_count(&write), 1);
    assert_eq!(cluster.replica(1).log().head(), Op(2));
    cluster.crash(2);
    cluster.cut_one_way(0, 2);
    cluster
}

#[test]
fn relayed_start_view_caps_commit_max_at_its_head() {
    let cluster = crash_the_only_backup_holding_op_3(Cluster::new(3));
    assert_eq!(
        cluster.replica(1).commit_max,
        Op(3),
        "R1 knows of the commit"
    );
    let start = cluster.replica(1).build_start_view(Incarnation(0));
    assert_eq!((start.head(), start.commit_max), (Op(2), Op(2)));
}

#[test]
fn shorter_relayed_start_view_does_not_truncate_a_restarted_backup() {
    let cluster = crash_the_only_backup_holding_op_3(Cluster::new(3));
    let mut cluster = cluster;
    cluster.restart(2);
    cluster.run(150);
    assert_eq!(cluster.replica(2).status(), Status::Normal);
    assert_eq!(cluster.replica(2).log().head(), Op(3), "R2 acked op 3");
    cluster.run(300);
    assert_eq!(
        cluster.replica(1).commit_min(),
        Op(3),
        "R1 fetched op 3 from R2"
    );
    cluster.crash(0);
    assert!(cluster.run_until(3 * TIMEOUT_TICKS, |cluster| cluster.primary() == Some(1)));
    assert_eq!(cluster.replica(1).log().head(), Op(3));
    cluster.assert_replicas_agree();
}

/// Crashes R0 and asserts that R1 and R2 start no view until it returns, because neither has the
/// committed op 3. `nacks_count` returns whether R2's nacks count, which requires a StartView from
/// the primary.
fn assert_view_change_waits_for_old_primary(
    mut cluster: Cluster,
    nacks_count: fn(&Cluster) -> bool,
) {
    cluster.run(350);
    assert_eq!(cluster.replica(2).status(), Status::Normal);
    assert_eq!(cluster.replica(2).log().head(), Op(2));
    assert!(!nacks_count(&cluster));
    cluster.crash(0);
    cluster.run(5 * TIMEOUT_TICKS);
    assert_eq!(cluster.primary(), None);
    cluster.heal();
    cluster.restart(0);
    assert!(cluster.run_until(20 * TIMEOUT_TICKS, |cluster| cluster.primary().is_some()));
    cluster.run(TIMEOUT_TICKS);
    for r in 0..3 {
        assert_eq!(cluster.replica(r).commit_min(), Op(3), "at replica {r}");
    }
    assert!(nacks_count(&cluster));
    cluster.assert_replicas_agree();
}

#[test]
fn corrupt_backup_rejoins_without_nacking() {
    let cluster = crash_the_only_backup_holding_op_3(Cluster::new(3));
    let mut cluster = cluster;
    cluster.corrupt_slot(2, 3);
    cluster.restart(2);
    assert_view_change_waits_for_old_primary(cluster, |cluster| {
        !cluster.replica(2).earlier_acks.is_unconfirmed()
    });
}

#[test]
fn backup_that_acked_before_fsync_rejoins_without_nacking() {
    let cluster = crash_the_only_backup_holding_op_3(Cluster::replicated(3));
    let mut cluster = cluster;
    cluster.corrupt_slot(2, 3);
    cluster.restart(2);
    assert_view_change_waits_for_old_primary(cluster, |cluster| cluster.replica(2).is_trusted());
}

#[test]
fn restarted_backup_is_trusted_once_the_primary_reaches_it() {
    let cluster = crash_the_only_backup_holding_op_3(Cluster::replicated(3));
    let mut cluster = cluster;
    cluster.restart(2);
    cluster.run(350);
    assert_eq!(cluster.replica(2).status(), Status::Normal);
    assert!(!cluster.replica(2).is_trusted());
    cluster.heal();
    cluster.run(150);
    assert!(cluster.replica(2).is_trusted());
}
