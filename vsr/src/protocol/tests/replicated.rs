//! Tests of `replicated` groups, which ack ops before they are fsynced (`docs/replicated.md`). The
//! log merge is checked on every small history: an op acked by a quorum is never dropped silently.

use std::rc::Rc;

use crate::ids::{GROUP_PARTITION_0, Op, View};
use crate::protocol::entry::Header;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::MergeOutcome;
use crate::protocol::kind::MessageKind;
use crate::protocol::message::{DoViewChange, DvcEntry, Message, Rejection, Vote};
use crate::protocol::quorum::Quorums;
use crate::protocol::status::Status;
use crate::protocol::testing::{Cluster, chain_after};
use crate::protocol::view_change::dvc_merge::merge;

const TIMEOUT_TICKS: u64 = 500;

/// Returns three replicas with ops 1 and 2 committed.
fn three_replicas() -> Cluster {
    let mut cluster = Cluster::replicated(3);
    cluster.warm_up(1);
    cluster
}

fn merge_outcomes(cluster: &Cluster) -> Vec<MergeOutcome> {
    let notes = cluster.events.iter();
    notes
        .filter_map(|(_, note)| match note {
            ProtocolEvent::Merged { outcome, .. } => Some(*outcome),
            _ => None,
        })
        .collect()
}

fn has_regained_trust(cluster: &Cluster, r: u8) -> bool {
    let is_match = |(emitter, note): &(u8, ProtocolEvent)| {
        *emitter == r && matches!(note, ProtocolEvent::TrustRegained { .. })
    };
    cluster.events.iter().any(is_match)
}

/// Returns a cluster in which R0 and R1 acked op 3 and the client got its reply. R1 has the op only
/// in memory, and R2 never received it.
fn cluster_with_op_acked_from_memory() -> Cluster {
    let mut cluster = three_replicas();
    cluster.block(0, 2, MessageKind::Prepare);
    cluster.slow_disk(1);
    let write = cluster.write(0, 0);
    cluster.run_until_idle();
    assert_eq!(cluster.reply_count(&write), 1);
    assert_eq!(cluster.replica(0).commit_max(), Op(3));
    assert_eq!(cluster.replica(2).log().head(), Op(2));
    cluster
}

#[test]
fn only_replicated_durability_acks_before_fsync() {
    for (mut cluster, acked) in [(Cluster::replicated(3), 1), (Cluster::new(3), 0)] {
        cluster.warm_up(1);
        cluster.slow_disk(1);
        let before = cluster.acks_sent(1).len();
        cluster.write(0, 0);
        cluster.run_until_idle();
        assert_eq!(cluster.acks_sent(1).len() - before, acked);
        assert!(!cluster.replica(1).log().is_synced(Op(3)));
    }
}

#[test]
fn nacks_of_restarted_replica_do_not_count() {
    let mut cluster = cluster_with_op_acked_from_memory();
    cluster.crash(1);
    cluster.crash(0);
    cluster.fast_disk(1);
    cluster.restart(1);
    cluster.run(6 * TIMEOUT_TICKS);
    let waits = MergeOutcome::AwaitingTrust {
        trusted: 1,
        need: 2,
    };
    assert!(merge_outcomes(&cluster).contains(&waits));
    assert_eq!(
        cluster.primary(),
        None,
        "op 3 may be lost, so no view starts"
    );
    cluster.heal();
    cluster.restart(0);
    assert!(cluster.run_until(40 * TIMEOUT_TICKS, |cluster| cluster.primary().is_some()));
    cluster.run(200);
    let kept = |outcome: &MergeOutcome| matches!(outcome, MergeOutcome::ChosenAtRisk { head, .. } if *head == Op(3));
    assert!(merge_outcomes(&cluster).iter().any(kept));
    cluster.assert_replicas_agree();
}

#[test]
fn lost_op_is_reported_and_a_new_view_starts() {
    let mut cluster = three_replicas();
    cluster.block(0, 2, MessageKind::Prepare);
    cluster.slow_disk(0);
    cluster.slow_disk(1);
    let write = cluster.write(0, 0);
    cluster.run_until_idle();
    assert_eq!(cluster.reply_count(&write), 1);
    for r in [0, 1] {
        cluster.crash(r);
        cluster.fast_disk(r);
        cluster.restart(r);
    }
    cluster.heal();
    assert!(cluster.run_until(40 * TIMEOUT_TICKS, |cluster| cluster.primary().is_some()));
    let reported = |outcome: &MergeOutcome| matches!(outcome, MergeOutcome::ChosenAtRisk { head, .. } if *head == Op(2));
    assert!(merge_outcomes(&cluster).iter().any(reported));
}

#[test]
fn view_starts_after_losing_an_op_known_to_be_committed() {
    // R2 learns that op 3 is committed, but never receives its header or body.
    let mut cluster = three_replicas();
    for kind in [MessageKind::Prepare, MessageKind::StartView] {
        cluster.block(0, 2, kind);
    }
    cluster.slow_disk(0);
    cluster.slow_disk(1);
    cluster.write(0, 0);
    cluster.run(100);
    assert_eq!(cluster.replica(2).commit_max(), Op(3));
    assert_eq!(cluster.replica(2).log().head(), Op(2));
    for r in [0, 1] {
        cluster.crash(r);
        cluster.fast_disk(r);
        cluster.restart(r);
    }
    cluster.heal();
    assert!(cluster.run_until(40 * TIMEOUT_TICKS, |cluster| cluster.primary().is_some()));
    cluster.run(200);
    cluster.assert_replicas_agree();
    assert!(cluster.replica(2).commit_max() <= cluster.replica(2).log().head());
}

#[test]
fn restarted_replica_nacks_count_again_once_it_holds_the_current_log() {
    let mut cluster = cluster_with_op_acked_from_memory();
    cluster.crash(1);
    cluster.fast_disk(1);
    cluster.restart(1);
    assert!(!has_regained_trust(&cluster, 1));
    assert!(cluster.run_until(TIMEOUT_TICKS, |cluster| has_regained_trust(cluster, 1)));
    assert_eq!(cluster.replica(1).log().head(), Op(3));
    cluster.crash(0);
    cluster.heal();
    assert!(cluster.run_until(6 * TIMEOUT_TICKS, |cluster| cluster.primary().is_some()));
    let at_risk = |outcome: &MergeOutcome| matches!(outcome, MergeOutcome::ChosenAtRisk { .. });
    assert!(!merge_outcomes(&cluster).iter().any(at_risk));
    assert_eq!(cluster.replica(2).log().head(), Op(3));
}

#[test]
fn restarted_replica_stays_untrusted_while_its_log_has_a_gap() {
    let mut cluster = cluster_with_op_acked_from_memory();
    cluster.crash(1);
    cluster.fast_disk(1);
    cluster.cut(1, 2);
    for kind in [MessageKind::RepairPrepare, MessageKind::Prepare] {
        cluster.block(0, 1, kind);
    }
    cluster.restart(1);
    cluster.run(TIMEOUT_TICKS);
    assert_eq!(cluster.replica(1).status(), Status::Normal);
    assert_eq!(cluster.replica(1).log().head(), Op(3));
    assert!(!has_regained_trust(&cluster, 1));
}

#[test]
fn single_replica_reports_possible_data_loss_after_restart() {
    let mut cluster = Cluster::replicated(1);
    cluster.warm_up(1);
    cluster.crash(0);
    cluster.restart(0);
    assert!(cluster.run_until(6 * TIMEOUT_TICKS, |cluster| cluster.primary() == Some(0)));
    let at_risk = |outcome: &MergeOutcome| matches!(outcome, MergeOutcome::ChosenAtRisk { .. });
    assert!(merge_outcomes(&cluster).iter().all(at_risk));
    assert!(!merge_outcomes(&cluster).is_empty());
}

#[test]
fn client_is_evicted_when_a_crash_loses_its_session() {
    let mut cluster = Cluster::replicated(1);
    cluster.warm_up(1);
    cluster.slow_disk(0);
    let session = cluster.open_session(0, 1);
    cluster.crash(0);
    cluster.fast_disk(0);
    cluster.restart(0);
    assert!(cluster.run_until(6 * TIMEOUT_TICKS, |cluster| cluster.primary() == Some(0)));
    assert!(
        cluster.replica(0).log().head() < session,
        "the registration never reached the disk"
    );
    let write = cluster.write(0, 1);
    cluster.run_until_idle();
    assert_eq!(cluster.reply_count(&write), 0);
    let is_eviction = |message: &Message| {
        matches!(message, Message::Eviction { session: named, rejection, .. }
            if *named == session && *rejection == Rejection::NoSession)
    };
    assert!(
        cluster
            .client_messages
            .iter()
            .any(|(_, _, message)| is_eviction(message))
    );
    assert!(cluster.open_session(0, 1) > session);
}

/// Wipes R2 and restarts the primary. R1 is then the only replica that remembers all its acks.
fn wipe_a_backup_and_restart_the_primary(cluster: &mut Cluster) {
    cluster.crash(2);
    cluster.wipe(2);
    cluster.crash(0);
    cluster.restart(0);
    cluster.restart(2);
}

#[test]
fn wiped_replica_sends_its_log_when_the_view_change_needs_all_logs() {
    let mut cluster = cluster_with_op_acked_from_memory();
    cluster.fast_disk(1);
    cluster.heal();
    wipe_a_backup_and_restart_the_primary(&mut cluster);
    assert!(cluster.run_until(10 * TIMEOUT_TICKS, |cluster| cluster.is_disk_intact(2)));
    cluster.run(200);
    assert_eq!(cluster.replica(2).commit_min(), Op(3));
    cluster.assert_replicas_agree();
}

#[test]
fn a_wiped_replica_persists_the_view_before_it_sends_its_log() {
    let mut cluster = three_replicas();
    wipe_a_backup_and_restart_the_primary(&mut cluster);
    cluster.run_until_idle();
    cluster.slow_disk(2);
    assert!(
        cluster.run_until(10 * TIMEOUT_TICKS, |cluster| cluster.replica(2).view()
            == View(1))
    );
    cluster.run(200);
    assert_eq!(cluster.count_sent(2, MessageKind::DoViewChange), 0);
    cluster.finish_superblock(2);
    assert_eq!(cluster.disk_superblock(2).view, View(1));
    assert!(cluster.count_sent(2, MessageKind::DoViewChange) > 0);
    assert_eq!(cluster.count_sent(2, MessageKind::StartViewChange), 0);
}

#[test]
fn wiped_replica_ignores_an_offer_older_than_its_promised_view() {
    let mut cluster = three_replicas();
    cluster.crash(2);
    cluster.wipe(2);
    cluster.block(0, 2, MessageKind::StartView);
    cluster.restart(2);
    cluster.run(50);
    let mut sent = cluster.sent.iter().map(|it| &it.3);
    let delayed = sent
        .rfind(|it| matches!(it, Message::RebuildOffer { .. }))
        .unwrap()
        .clone();
    // R2 keeps the rebuild responses from view 0, and view 1 cannot start without R2's log.
    cluster.cut_one_way(2, 0);
    cluster.cut_one_way(2, 1);
    cluster.crash(0);
    cluster.restart(0);
    assert!(cluster.run_until(10 * TIMEOUT_TICKS, |cluster| {
        cluster.count_sent(2, MessageKind::DoViewChange) > 0
    }));
    cluster.inject(0, 2, 0, delayed);
    assert_eq!(cluster.replica(2).view(), View(1));
    assert_eq!(cluster.replica(2).log().head(), Op(0));
}

#[test]
fn wiped_replicas_do_not_count_towards_the_view_change_quorum() {
    let empty = ReplicaHistory {
        acked: 0,
        surviving: 0,
        has_restarted: true,
    };
    let restarted = do_view_change_for(empty, &[]);
    let wiped = DoViewChange {
        rebuilding: true,
        ..do_view_change_for(empty, &[])
    };
    let merged = merge(&[&restarted, &wiped, &wiped], 3).unwrap();
    assert_eq!(
        merged.outcome,
        MergeOutcome::AwaitingVotes { have: 1, need: 2 }
    );
}

/// One replica's history in view 0.
#[derive(Clone, Copy, Debug)]
struct ReplicaHistory {
    /// The replica acked ops 1 to `acked`.
    acked: u64,
    /// A bit set of the acked ops that the replica still has: all of them, unless it restarted.
    surviving: u64,
    has_restarted: bool,
}

const OPS: u64 = 2;

fn all_replica_histories() -> Vec<ReplicaHistory> {
    let mut pasts = Vec::new();
    for acked in 0..=OPS {
        let all = (1 << acked) - 1;
        pasts.push(ReplicaHistory {
            acked,
            surviving: all,
            has_restarted: false,
        });
        pasts.extend((0..=all).map(|landed| ReplicaHistory {
            acked,
            surviving: landed,
            has_restarted: true,
        }));
    }
    pasts
}

fn do_view_change_for(past: ReplicaHistory, log: &[Rc<Header>]) -> DoViewChange {
    let head = (1..=OPS)
        .rev()
        .find(|op| past.surviving >> (op - 1) & 1 == 1);
    let head = head.unwrap_or(0);
    let entries = (1..=head).map(|op| {
        let is_held = past.surviving >> (op - 1) & 1 == 1;
        DvcEntry {
            op: Op(op),
            header: is_held.then(|| Rc::clone(&log[usize::try_from(op - 1).unwrap()])),
            vote: if is_held { Vote::Present } else { Vote::Nack },
        }
    });
    DoViewChange {
        lives: Default::default(),
        log_view: View(0),
        commit_max: Op(0),
        head: Op(head),
        entries: entries.collect(),
        uncertain: false,
        trusted: !past.has_restarted,
        rebuilding: false,
        inventory: None,
        checkpoint: Op(0),
    }
}

/// Returns the last op that a replication quorum acked.
fn committed(pasts: &[ReplicaHistory], quorums: Quorums) -> u64 {
    let acked = |op: &u64| {
        let holders = pasts.iter().filter(|past| past.acked >= *op).count();
        holders >= usize::from(quorums.replication)
    };
    (1..=OPS).rev().find(acked).unwrap_or(0)
}

#[test]
fn merge_never_silently_drops_an_acknowledged_op() {
    let chain = chain_after(&Header::root(GROUP_PARTITION_0), 0, OPS);
    let log: Vec<Rc<Header>> = chain.iter().map(|p| Rc::clone(&p.header)).collect();
    let every = all_replica_histories();
    let quorums = Quorums::of(3);
    let (mut kept, mut at_risk, mut lost) = (0_u32, 0_u32, 0_u32);
    for (a, b, c) in every.iter().flat_map(|a| {
        let every = &every;
        every
            .iter()
            .flat_map(move |b| every.iter().map(move |c| (a, b, c)))
    }) {
        let history = [*a, *b, *c];
        let needed = committed(&history, quorums);
        let votes: Vec<DoViewChange> = history
            .iter()
            .map(|past| do_view_change_for(*past, &log))
            .collect();
        for silent in 0..=3 {
            let heard = votes
                .iter()
                .enumerate()
                .filter(|(index, _)| *index != silent);
            let heard: Vec<&DoViewChange> = heard.map(|(_, vote)| vote).collect();
            let merged = merge(&heard, 3);
            match merged.expect("the logs do not conflict").outcome {
                MergeOutcome::Chosen { head, .. } => {
                    assert!(head.0 >= needed, "{history:?} without R{silent}");
                    kept += u32::from(needed > 0);
                }
                MergeOutcome::ChosenAtRisk { head, .. } => {
                    assert_eq!(heard.len(), 3, "{history:?}");
                    let surviving = history.iter().fold(0_u64, |all, it| all | it.surviving);
                    assert_eq!(head.0, u64::from(surviving.trailing_ones()), "{history:?}");
                    at_risk += 1;
                    lost += u32::from(head.0 < needed);
                }
                MergeOutcome::AwaitingVotes { .. }
                | MergeOutcome::AwaitingCopy { .. }
                | MergeOutcome::AwaitingRest { .. }
                | MergeOutcome::Undecidable { .. }
                | MergeOutcome::AwaitingTrust { .. } => {}
            }
        }
    }
    assert!(
        kept > 100 && at_risk > 100 && lost > 10,
        "{kept} {at_risk} {lost}"
    );
}
