//! Tests of rebuilding a replica after a disk wipe (protocol section 6).

use std::rc::Rc;

use crate::ids::{GROUP_PARTITION_0, Incarnation, Op, Process, ReplicaId, View};
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::Ignored;
use crate::protocol::io::Input;
use crate::protocol::kind::MessageKind;
use crate::protocol::message::{Frame, Message, MinIncarnations};
use crate::protocol::quorum::Quorums;
use crate::protocol::status::Status;
use crate::protocol::testing::{Cluster, SMALL_WAL};

fn wipe_and_restart(cluster: &mut Cluster, r: u8) {
    cluster.crash(r);
    cluster.wipe(r);
    cluster.restart(r);
}

fn generation(number: u32) -> Incarnation {
    Incarnation(number * 1_000_000)
}

fn ack_count(cluster: &Cluster, r: u8) -> usize {
    let is_ack = |message: &Message| matches!(message, Message::PrepareOk { .. });
    let sent = cluster.sent.iter();
    sent.filter(|(from, _, _, message)| *from == r && is_ack(message))
        .count()
}

fn is_normal(cluster: &Cluster, r: u8) -> bool {
    cluster.replica(r).status() == Status::Normal
}

#[test]
fn wiped_backup_rebuilds_under_load_and_acks_again() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(5);
    wipe_and_restart(&mut cluster, 2);
    let acks = ack_count(&cluster, 2);
    assert_eq!(cluster.replica(2).status(), Status::Rebuilding);
    cluster.write(0, 0);
    assert!(cluster.run_until(1_000, |cluster| is_normal(cluster, 2)));
    assert!(cluster.replica(2).rebuilt_head() >= Some(Op(6)));
    cluster.run_until_idle();
    assert!(!cluster.disk_superblock(2).rebuilding);
    cluster.write(0, 0);
    cluster.run(200);
    assert!(ack_count(&cluster, 2) > acks);
    assert_eq!(cluster.replica(2).commit_min(), Op(8));
    cluster.assert_replicas_agree();
}

#[test]
fn wiped_replica_neither_acks_nor_votes_until_rebuilt() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(5);
    cluster.crash(2);
    cluster.wipe(2);
    for from in [0, 1] {
        cluster.block(from, 2, MessageKind::RepairPrepare);
    }
    cluster.restart(2);
    let acks = ack_count(&cluster, 2);
    cluster.run(300);
    cluster.crash(0);
    cluster.run(3_000);
    assert_eq!(cluster.replica(2).status(), Status::Rebuilding);
    assert!(!cluster.replica(2).can_vote());
    assert_eq!(ack_count(&cluster, 2), acks);
    let voted = |(from, _, _, message): &(u8, u8, View, Message)| {
        *from == 2 && matches!(message, Message::DoViewChange(_) | Message::StartViewChange)
    };
    assert!(!cluster.sent.iter().any(voted));
    assert_eq!(
        cluster.replica(1).view(),
        View(0),
        "one vote is not a quorum"
    );
}

#[test]
fn rebuild_needs_more_responses_than_the_primary_alone() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(2);
    cluster.crash(2);
    cluster.wipe(2);
    cluster.cut(1, 2);
    cluster.restart(2);
    cluster.run(400);
    assert_eq!(cluster.replica(2).status(), Status::Rebuilding);
    assert!(cluster.events.iter().any(|(r, note)| *r == 2
        && matches!(
            note,
            ProtocolEvent::MessageIgnored {
                reason: Ignored::RebuildUnsure { have: 1, need: 2 },
                ..
            }
        )));
    cluster.heal();
    assert!(cluster.run_until(1_000, |cluster| is_normal(cluster, 2)));
}

#[test]
fn peer_persists_the_new_incarnation_before_responding_to_a_rebuild() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(1);
    cluster.slow_disk(0);
    wipe_and_restart(&mut cluster, 2);
    cluster.run(50);
    let answered = |cluster: &Cluster| {
        cluster.sent.iter().any(|(from, _, _, message)| {
            *from == 0 && matches!(message, Message::RebuildOffer { .. })
        })
    };
    assert!(!answered(&cluster));
    cluster.fast_disk(0);
    cluster.run(200);
    assert!(answered(&cluster));
    assert_eq!(cluster.disk_superblock(0).lives[2], generation(1));
}

#[test]
fn vote_sent_before_a_wipe_is_discarded() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(1);
    // R2's DoViewChange for view 1 reaches only R1, and arrives late.
    cluster.hold(2, 1);
    cluster.cut_one_way(2, 0);
    cluster.crash(0);
    cluster.run(700);
    cluster.restart(0);
    let has_voted = cluster.sent.iter().any(|(from, to, _, message)| {
        (*from, *to) == (2, 1) && matches!(message, Message::DoViewChange(_))
    });
    wipe_and_restart(&mut cluster, 2);
    cluster.run(300);
    cluster.heal();
    cluster.run(4_000);
    cluster.assert_replicas_agree();
    assert!(has_voted);
    assert!(cluster.events.iter().any(|(_, note)| matches!(
        note,
        ProtocolEvent::VoteVoid {
            of: ReplicaId(2),
            ..
        }
    )));
}

#[test]
fn a_wiped_primary_of_three_is_replaced_and_rebuilt() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(3);
    wipe_and_restart(&mut cluster, 0);
    let all = |cluster: &Cluster| (0..3).all(|r| is_normal(cluster, r));
    assert!(cluster.run_until(5_000, all));
    assert!(cluster.replica(0).view() > View(0));
    assert!(cluster.replica(0).rebuilt_head() >= Some(Op(4)));
    cluster.assert_replicas_agree();
}

#[test]
fn rebuild_stalls_without_enough_intact_peers() {
    for (count, victims) in [(3, &[1_u8, 2][..]), (2, &[0]), (1, &[0])] {
        let mut cluster = Cluster::new(count);
        cluster.warm_up(2);
        for &r in victims {
            wipe_and_restart(&mut cluster, r);
        }
        cluster.run(5_000);
        for &r in victims {
            assert_eq!(cluster.replica(r).status(), Status::Rebuilding, "{count}");
        }
    }
}

#[test]
fn rebuild_restarts_with_a_newer_incarnation_after_a_crash_or_second_wipe() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(4);
    cluster.crash(2);
    cluster.wipe(2);
    cluster.block(0, 2, MessageKind::RepairPrepare);
    cluster.block(1, 2, MessageKind::RepairPrepare);
    cluster.restart(2);
    cluster.run(300);
    cluster.crash(2);
    cluster.restart(2);
    cluster.run(10);
    assert_eq!(cluster.replica(2).status(), Status::Rebuilding);
    wipe_and_restart(&mut cluster, 2);
    cluster.heal();
    assert!(cluster.run_until(2_000, |cluster| is_normal(cluster, 2)));
    assert_eq!(cluster.disk_superblock(0).lives[2], generation(2));
}

#[test]
fn rebuild_uses_state_transfer_for_overwritten_ops() {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(3 * u64::from(SMALL_WAL.journal_slots));
    wipe_and_restart(&mut cluster, 2);
    assert!(cluster.run_until(5_000, |cluster| is_normal(cluster, 2)));
    assert!(cluster.replica(2).checkpoint() > Op(0));
    cluster.assert_replicas_agree();
}

/// Makes only the last replica enter view 1, then crashes and wipes it. Returns the cluster and
/// that replica's undelivered DoViewChange to R1.
fn cluster_with_delayed_vote(count: u8) -> (Cluster, Frame) {
    let mut cluster = Cluster::new(count);
    cluster.warm_up(1);
    let last = count - 1;
    cluster.hold(last, 1);
    for r in (0..last).filter(|&r| r != 1) {
        cluster.cut_one_way(last, r);
    }
    for r in 1..count {
        cluster.block(0, r, MessageKind::Commit);
        for to in (0..last).filter(|&to| to != r && r != last) {
            cluster.block(r, to, MessageKind::StartViewChange);
        }
    }
    let has_voted = |cluster: &Cluster| {
        cluster.sent.iter().any(|(from, to, _, message)| {
            (*from, *to) == (last, 1) && matches!(message, Message::DoViewChange(_))
        })
    };
    assert!(cluster.run_until(700, has_voted));
    let vote = cluster.take(last, 1, MessageKind::DoViewChange);
    cluster.crash(last);
    cluster.wipe(last);
    cluster.cut_one_way(last, 1);
    cluster.heal();
    (cluster, vote)
}

/// Rebuilds the wiped replica `r` while it can reach only the peers in `answering`.
fn rebuild_from_peers(cluster: &mut Cluster, r: u8, answering: &[u8]) {
    for other in
        (0..cluster.replica_count()).filter(|other| *other != r && !answering.contains(other))
    {
        cluster.cut(r, other);
    }
    cluster.restart(r);
    assert!(cluster.run_until(1_000, |cluster| is_normal(cluster, r)));
    assert_eq!(cluster.replica(r).view(), View(0));
    cluster.heal();
}

/// The last replica is rebuilt from the fewest possible peers, including R1. R1 is then wiped and
/// rebuilt likewise. The delayed DoViewChange must not count, or it could truncate an op that only
/// a minimal quorum holds.
#[test]
fn vote_sent_before_a_wipe_is_discarded_even_if_its_receiver_is_wiped_too() {
    for count in [3, 5, 7, 9] {
        let (mut cluster, vote) = cluster_with_delayed_vote(count);
        let last = count - 1;
        let need = usize::from(count - Quorums::of(count).view_change + 1);
        let first = [&[0, 1][..], &[last - 1]].concat();
        rebuild_from_peers(&mut cluster, last, &first[..need]);
        cluster.crash(1);
        cluster.wipe(1);
        let others: Vec<u8> = (0..count).filter(|&r| r != 1).take(need).collect();
        rebuild_from_peers(&mut cluster, 1, &others);
        let holders = [&[0, last][..], &[last - 1]].concat();
        let holders = &holders[..need];
        for r in 0..count {
            for holder in holders.iter().filter(|_| !holders.contains(&r)) {
                cluster.cut(r, *holder);
            }
        }
        let write = cluster.write(0, 0);
        cluster.run_until_idle();
        assert_eq!(cluster.reply_count(&write), 1, "{count}");
        cluster.input(1, Input::Frame(vote));
        cluster.run(300);
        cluster.heal();
        cluster.run(4_000);
        cluster.assert_replicas_agree();
        for r in 0..count {
            assert!(cluster.replica(r).commit_min() >= Op(3), "{r} of {count}");
        }
        let is_void = |(r, note): &(u8, ProtocolEvent)| {
            *r == 1 && matches!(note, ProtocolEvent::VoteVoid { of, .. } if *of == ReplicaId(last))
        };
        assert!(cluster.events.iter().any(is_void), "{count}");
    }
}

#[test]
fn new_primary_persists_the_incarnations_reported_in_do_view_changes() {
    let mut cluster = Cluster::new(5);
    cluster.warm_up(1);
    cluster.crash(4);
    cluster.wipe(4);
    rebuild_from_peers(&mut cluster, 4, &[0, 1, 3]);
    assert_eq!(cluster.disk_superblock(2).lives[4], Incarnation(0));
    cluster.crash(0);
    cluster.crash(1);
    assert!(cluster.run_until(3_000, |cluster| is_normal(cluster, 2)
        && cluster.replica(2).is_primary()));
    assert_eq!(cluster.disk_superblock(2).lives[4], generation(1));
}

#[test]
fn rebuild_response_is_discarded_if_its_sender_was_wiped_since() {
    let mut cluster = Cluster::new(5);
    cluster.warm_up(1);
    cluster.crash(4);
    cluster.wipe(4);
    cluster.isolate(4);
    cluster.restart(4);
    cluster.run(10);
    let nonce = cluster.replica(4).rebuild.nonce;
    let mut incarnations = MinIncarnations::default();
    let answer = Message::ClaimAnswer {
        nonce,
        granted: false,
        answers: generation(1),
        leads: false,
        lives: incarnations.into(),
    };
    cluster.inject(1, 4, 0, answer.clone());
    cluster.inject(2, 4, 0, answer);
    incarnations[1] = Incarnation(2);
    let log = Rc::new(cluster.replica(0).build_start_view(generation(1)));
    let (nonce, lives) = (Some(nonce), incarnations.into());
    cluster.inject(0, 4, 0, Message::RebuildOffer { nonce, lives, log });
    let unsure = Ignored::RebuildUnsure { have: 2, need: 3 };
    assert_eq!(cluster.ignore_reasons(4), [unsure]);
}

#[test]
fn delayed_request_rebuild_does_not_depose_its_sender_once_primary() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(2);
    wipe_and_restart(&mut cluster, 1);
    assert!(cluster.run_until(1_000, |cluster| is_normal(cluster, 1)));
    cluster.crash(0);
    assert!(cluster.run_until(2_000, |cluster| cluster.primary() == Some(1)));
    cluster.restart(0);
    cluster.run(300);
    for r in [0, 2] {
        let frame = Frame {
            group: GROUP_PARTITION_0,
            from: Process::Replica(ReplicaId(1)),
            to: Process::Replica(ReplicaId(r)),
            replica_count: 3,
            view: View(0),
            incarnation: cluster.replica(1).incarnation(),
            message: Message::RequestRebuild,
        };
        cluster.input(r, Input::Frame(frame));
    }
    cluster.run(100);
    assert_eq!(cluster.primary(), Some(1));
    assert_eq!(cluster.replica(2).view(), View(1));
}

#[test]
fn peer_that_is_alone_in_a_higher_view_does_not_block_a_rebuild() {
    let mut cluster = Cluster::new(5);
    cluster.warm_up(2);
    for to in [0, 1, 2, 4] {
        cluster.block(3, to, MessageKind::StartViewChange);
        cluster.block(3, to, MessageKind::DoViewChange);
    }
    for from in [1, 2, 4] {
        cluster.inject(from, 3, 0, Message::StartViewChange);
    }
    wipe_and_restart(&mut cluster, 2);
    assert!(cluster.run_until(1_000, |cluster| is_normal(cluster, 2)));
    let views = [2, 3].map(|r| cluster.replica(r).view());
    assert_eq!(views, [View(0), View(1)]);
}

#[test]
fn an_idle_primary_with_a_hung_disk_abdicates_so_that_a_wiped_replica_can_rebuild() {
    let mut cluster = Cluster::new(5);
    cluster.warm_up(1);
    cluster.slow_disk(0);
    cluster.crash(4);
    cluster.wipe(4);
    cluster.restart(4);
    assert!(cluster.run_until(3_000, |it| !it.replica(4).is_rebuilding()));
    assert_eq!(cluster.primary(), Some(1));
}

#[test]
fn responses_to_an_earlier_wipe_do_not_grant_its_incarnation_again() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(2);
    wipe_and_restart(&mut cluster, 2);
    assert!(cluster.run_until(1_000, |it| is_normal(it, 2)));
    let earlier = cluster.sent.clone();
    cluster.isolate(2);
    wipe_and_restart(&mut cluster, 2);
    cluster.run(10);
    for (from, _, view, message) in earlier.into_iter().filter(|it| it.1 == 2) {
        cluster.inject(from, 2, view.0, message);
    }
    assert!(cluster.replica(2).is_claiming_incarnation());
    cluster.heal();
    assert!(cluster.run_until(1_000, |it| is_normal(it, 2)));
    assert_eq!(cluster.replica(2).incarnation(), generation(2));
}

#[test]
fn backup_that_missed_a_rebuild_does_not_grant_its_incarnation_once_primary() {
    let mut cluster = Cluster::new(7);
    cluster.warm_up(1);
    cluster.crash(6);
    cluster.wipe(6);
    rebuild_from_peers(&mut cluster, 6, &[0, 2, 3]);
    for r in [0, 2, 3] {
        cluster.cut(6, r);
    }
    wipe_and_restart(&mut cluster, 6);
    cluster.run(100);
    assert_eq!(cluster.disk_superblock(1).lives[6], generation(1));
    cluster.crash(0);
    assert!(cluster.run_until(3_000, |it| is_normal(it, 6)));
    assert_eq!(cluster.replica(6).incarnation(), generation(2));
}

#[test]
fn claim_does_not_rise_while_too_few_peers_have_recorded_it() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(1);
    cluster.cut(1, 2);
    for _ in 0..3 {
        wipe_and_restart(&mut cluster, 2);
        cluster.run(200);
        cluster.crash(2);
        cluster.restart(2);
        cluster.run(200);
    }
    assert_eq!(cluster.disk_superblock(0).lives[2], generation(1));
    cluster.heal();
    assert!(cluster.run_until(1_000, |it| is_normal(it, 2)));
    assert_eq!(cluster.replica(2).incarnation(), generation(2));
}
