//! Tests of the DoViewChange merge, one per rule of protocol section 5. `model.rs` checks all small
//! inputs against a brute-force model.

use std::rc::Rc;

use super::{Conflict, Decision, Merge, merge};
use crate::ids::{GROUP_PARTITION_0, Op, View};
use crate::protocol::entry::{Header, Prepare};
use crate::protocol::events::reason::MergeOutcome;
use crate::protocol::message::{DoViewChange, DvcEntry, Vote};
use crate::protocol::testing::{chain_after, entry_after};

fn root() -> Header {
    Header::root(GROUP_PARTITION_0)
}

fn headers(view: u32, length: u64) -> Vec<Rc<Header>> {
    let chain = chain_after(&root(), view, length);
    chain
        .iter()
        .map(|prepare| Rc::clone(&prepare.header))
        .collect()
}

fn header(prepare: &Rc<Prepare>) -> Rc<Header> {
    Rc::clone(&prepare.header)
}

/// Builds the DoViewChange of a replica whose log is `entries` and which holds every body.
fn dvc_holding(log_view: u32, commit_max: u64, entries: &[Rc<Header>]) -> Rc<DoViewChange> {
    let head = entries.last().map_or(Op(0), |header| header.op);
    let first = commit_max.max(1);
    let listed = entries.iter().filter(|header| header.op.0 >= first);
    Rc::new(DoViewChange {
        log_view: View(log_view),
        commit_max: Op(commit_max),
        head,
        entries: listed
            .map(|header| DvcEntry {
                op: header.op,
                header: Some(Rc::clone(header)),
                vote: Vote::Present,
            })
            .collect(),
        uncertain: false,
        trusted: true,
        rebuilding: false,
        inventory: None,
        checkpoint: Op(0),
        lives: Default::default(),
    })
}

/// Returns a copy of `dvc` with `change` applied to the entry of `op`.
fn with_entry(dvc: &DoViewChange, op: u64, change: impl Fn(&mut DvcEntry)) -> Rc<DoViewChange> {
    let mut entries = dvc.entries.clone();
    let listed = entries.iter_mut().find(|entry| entry.op == Op(op));
    change(listed.expect("lists the op"));
    Rc::new(DoViewChange {
        entries,
        inventory: None,
        ..*dvc
    })
}

fn with_vote(dvc: Rc<DoViewChange>, op: u64, vote: Vote) -> Rc<DoViewChange> {
    with_entry(&dvc, op, |entry| entry.vote = vote)
}

/// Returns a copy of `dvc` that nacks `op` and lacks its header.
fn with_gap(dvc: Rc<DoViewChange>, op: u64) -> Rc<DoViewChange> {
    with_entry(&dvc, op, |entry| {
        entry.header = None;
        entry.vote = Vote::Nack;
    })
}

fn with_uncertain_head(dvc: &DoViewChange) -> Rc<DoViewChange> {
    Rc::new(DoViewChange {
        entries: dvc.entries.clone(),
        uncertain: true,
        trusted: true,
        rebuilding: false,
        inventory: None,
        ..*dvc
    })
}

fn merged(votes: &[Rc<DoViewChange>], replica_count: u8) -> Result<Merge, Conflict> {
    let senders: Vec<&DoViewChange> = votes.iter().map(Rc::as_ref).collect();
    merge(&senders, replica_count)
}

fn outcome(votes: &[Rc<DoViewChange>], replica_count: u8) -> MergeOutcome {
    merged(votes, replica_count)
        .expect("the logs do not conflict")
        .outcome
}

fn chosen(head: u64, commit_max: u64) -> MergeOutcome {
    MergeOutcome::Chosen {
        head: Op(head),
        commit_max: Op(commit_max),
    }
}

#[test]
fn merge_waits_for_a_committed_op_that_no_log_contains() {
    // One sender learned from a heartbeat that op 3 is committed, but never received the entry.
    let log = headers(0, 2);
    let heard = DoViewChange {
        commit_max: Op(3),
        entries: Vec::new(),
        inventory: None,
        ..*dvc_holding(0, 2, &log)
    };
    let mut votes = vec![Rc::new(heard), dvc_holding(0, 1, &log)];
    let outcome = merged(&votes, 3).unwrap().outcome;
    let (op, nacks, need) = (Op(3), 0, 2);
    assert_eq!(outcome, MergeOutcome::AwaitingCopy { op, nacks, need });
    votes.push(dvc_holding(0, 2, &headers(0, 3)));
    let outcome = merged(&votes, 3).unwrap().outcome;
    let (head, commit_max) = (Op(3), Op(3));
    assert_eq!(outcome, MergeOutcome::Chosen { head, commit_max });
}

#[test]
fn no_log_is_chosen_without_a_view_change_quorum() {
    let log = headers(0, 2);
    for (replica_count, need) in [(3, 2), (4, 3), (5, 3), (6, 4)] {
        for have in 0..need {
            let votes = vec![dvc_holding(0, 0, &log); usize::from(have)];
            let waits = MergeOutcome::AwaitingVotes { have, need };
            assert_eq!(outcome(&votes, replica_count), waits);
        }
    }
}

#[test]
fn the_highest_log_view_wins_over_the_longest_log() {
    // Story a1: an isolated primary has three writes that no other replica received.
    let shared = chain_after(&root(), 0, 1);
    let unreplicated = chain_after(&shared[0].header, 0, 3);
    let good = entry_after(&shared[0].header, 1, "good");
    let long: Vec<_> = shared.iter().chain(&unreplicated).map(header).collect();
    let short = vec![header(&shared[0]), header(&good)];
    let votes = [dvc_holding(0, 1, &long), dvc_holding(1, 1, &short)];
    let merged = merged(&votes, 3).unwrap();
    assert_eq!(merged.outcome, chosen(2, 1));
    assert_eq!(merged.suffix, short);
}

#[test]
fn logs_are_ranked_by_log_view_not_by_the_view_of_their_last_entry() {
    // Story a2: the log of view 3 ends in an entry of view 0, and still beats an entry of view 2.
    let shared = chain_after(&root(), 0, 1);
    let lone = entry_after(&shared[0].header, 2, "lone");
    let votes = [
        dvc_holding(3, 1, &[header(&shared[0])]),
        dvc_holding(2, 1, &[header(&shared[0]), header(&lone)]),
        dvc_holding(0, 1, &[header(&shared[0])]),
    ];
    assert_eq!(outcome(&votes, 5), chosen(1, 1));
}

#[test]
fn op_is_truncated_only_by_a_nack_quorum() {
    // M03, with five replicas: two nacks do not truncate an op that has one copy, but three do.
    let log = headers(0, 2);
    let holder = dvc_holding(0, 1, &log);
    let without = dvc_holding(0, 1, &log[..1]);
    let two = [holder.clone(), without.clone(), without.clone()];
    assert_eq!(outcome(&two, 5), chosen(2, 1));
    let three = [holder, without.clone(), without.clone(), without];
    assert_eq!(outcome(&three, 5), chosen(1, 1));
}

#[test]
fn six_replicas_need_four_nacks_to_truncate() {
    // With only three nacks, the other three replicas could form a replication quorum.
    let log = headers(0, 2);
    let without = dvc_holding(0, 1, &log[..1]);
    let damaged = with_vote(dvc_holding(0, 1, &log), 2, Vote::Abstain);
    let votes = [without.clone(), without.clone(), without, damaged.clone()];
    let waits = MergeOutcome::AwaitingCopy {
        op: Op(2),
        nacks: 3,
        need: 4,
    };
    assert_eq!(outcome(&votes, 6), waits);
    let mut all = votes.to_vec();
    all.extend([damaged.clone(), damaged]);
    assert_eq!(outcome(&all, 6), MergeOutcome::Undecidable { op: Op(2) });
}

#[test]
fn a_header_whose_body_was_never_journaled_is_a_nack() {
    // Both survivors know the header, but neither wrote the body.
    let log = headers(0, 2);
    let vote = with_vote(dvc_holding(0, 1, &log), 2, Vote::Nack);
    assert_eq!(outcome(&[vote.clone(), vote], 3), chosen(1, 1));
}

#[test]
fn unreadable_or_unlisted_op_is_not_a_nack() {
    // Story a21: the sender abstains on an unreadable slot, and on an op that it does not list.
    let log = headers(0, 2);
    let without = dvc_holding(0, 1, &log[..1]);
    let waits = MergeOutcome::AwaitingCopy {
        op: Op(2),
        nacks: 1,
        need: 2,
    };
    let damaged = with_vote(dvc_holding(0, 1, &log), 2, Vote::Abstain);
    assert_eq!(outcome(&[without.clone(), damaged], 3), waits);
    let silent = Rc::new(DoViewChange {
        entries: without.entries.clone(),
        inventory: None,
        ..*dvc_holding(0, 1, &log)
    });
    assert_eq!(outcome(&[without, silent], 3), waits);
}

#[test]
fn merge_is_undecidable_if_all_logs_give_neither_a_copy_nor_a_nack_quorum() {
    // Op 2 is corrupt on two of the three replicas.
    let log = headers(1, 2);
    let damaged = with_vote(dvc_holding(1, 1, &log), 2, Vote::Abstain);
    let older = dvc_holding(0, 1, &headers(1, 1));
    let votes = [damaged.clone(), damaged, older];
    assert_eq!(outcome(&votes, 3), MergeOutcome::Undecidable { op: Op(2) });
}

#[test]
fn older_log_fills_a_gap_if_the_parent_checksum_matches() {
    let log = headers(0, 3);
    let canonical = with_gap(dvc_holding(2, 1, &log), 2);
    let older = dvc_holding(1, 1, &log[..2]);
    let votes = [canonical, older];
    let merged = merged(&votes, 3).unwrap();
    assert_eq!(merged.outcome, chosen(3, 1));
    assert_eq!(merged.suffix, log);
}

#[test]
fn older_entry_at_a_gap_is_a_nack_if_the_parent_checksum_differs() {
    let log = headers(1, 3);
    let stale = headers(0, 2);
    let canonical = with_gap(dvc_holding(1, 0, &log), 2);
    let older = dvc_holding(0, 0, &[Rc::clone(&log[0]), Rc::clone(&stale[1])]);
    assert_eq!(outcome(&[canonical, older], 3), chosen(1, 0));
}

#[test]
fn older_entry_at_a_gap_with_unknown_checksum_is_a_nack() {
    // Above its durable suffix, a canonical log holds only entries prepared in its own view, which
    // no older log can have. Here a crash lost ops 2 and 3 but kept op 4.
    let log = headers(1, 4);
    let stale = headers(0, 2);
    let canonical = with_gap(with_gap(dvc_holding(1, 0, &log), 2), 3);
    let older = dvc_holding(0, 0, &[Rc::clone(&log[0]), Rc::clone(&stale[1])]);
    assert_eq!(outcome(&[canonical, older], 3), chosen(1, 0));
}

#[test]
fn copy_in_an_older_log_counts_if_its_header_matches() {
    // The primary of view 1 merged the header, but crashed before it fetched the body.
    let log = headers(0, 2);
    let elect = with_vote(dvc_holding(1, 1, &log), 2, Vote::Nack);
    let holder = dvc_holding(0, 1, &log);
    let votes = [elect, holder];
    let merged = merged(&votes, 3).unwrap();
    assert_eq!(merged.outcome, chosen(2, 1));
    let kept = Decision {
        op: Op(2),
        kept: true,
        copies: 1,
        nacks: 1,
    };
    assert_eq!(merged.decisions, [kept]);
}

#[test]
fn commit_max_may_come_from_an_older_log() {
    // The sender with the highest `log_view` reports a lower `commit_max` than the other sender.
    let log = headers(0, 3);
    let canonical = dvc_holding(1, 0, &log);
    let older = dvc_holding(0, 2, &log);
    let votes = [canonical, older];
    let merged = merged(&votes, 3).unwrap();
    assert_eq!(merged.outcome, chosen(3, 2));
    assert_eq!(merged.suffix, log[1..]);
}

#[test]
fn nacks_do_not_truncate_ops_up_to_commit_max() {
    let log = headers(0, 3);
    let forgetful = with_vote(
        with_vote(dvc_holding(0, 0, &log), 1, Vote::Nack),
        2,
        Vote::Nack,
    );
    let knowing = with_vote(dvc_holding(0, 2, &log), 2, Vote::Nack);
    let votes = [forgetful.clone(), knowing, forgetful];
    assert_eq!(outcome(&votes, 3), chosen(3, 2));
}

#[test]
fn commit_number_in_a_kept_header_raises_commit_max() {
    // All replicas restarted with a stale `commit_max`. Without the commit number in the header,
    // the new primary could start with more uncommitted ops than its pipeline allows.
    let mut log = headers(0, 2);
    let parent = log[1].checksum;
    let third = Header {
        op: Op(3),
        parent,
        commit: Op(2),
        ..log[1].as_ref().clone()
    };
    log.push(Rc::new(third.with_checksum()));
    let votes = [dvc_holding(0, 0, &log), dvc_holding(0, 0, &log)];
    assert_eq!(outcome(&votes, 3), chosen(3, 2));
    let cut = [
        with_vote(votes[0].clone(), 3, Vote::Nack),
        dvc_holding(0, 0, &log[..2]),
    ];
    assert_eq!(
        outcome(&cut, 3),
        chosen(2, 0),
        "the commit number in a truncated header is ignored"
    );
}

#[test]
fn uncertain_head_requires_a_nack_quorum_for_the_next_op() {
    let log = headers(0, 1);
    let certain = dvc_holding(0, 1, &log);
    let unsure = with_uncertain_head(&certain);
    let waits = MergeOutcome::AwaitingCopy {
        op: Op(2),
        nacks: 1,
        need: 2,
    };
    assert_eq!(outcome(&[certain.clone(), unsure.clone()], 3), waits);
    let two_sure = [certain.clone(), unsure.clone(), certain.clone()];
    assert_eq!(outcome(&two_sure, 3), chosen(1, 1));
    let all = [certain, unsure.clone(), unsure];
    assert_eq!(outcome(&all, 3), MergeOutcome::Undecidable { op: Op(2) });
}

#[test]
fn nack_quorum_ends_the_log_despite_an_uncertain_head() {
    // Two of the three senders never wrote op 2, although one of them knows its header.
    let log = headers(0, 2);
    let knows_header = with_vote(dvc_holding(0, 1, &log), 2, Vote::Nack);
    let without = dvc_holding(0, 1, &log[..1]);
    let unsure = with_uncertain_head(&without);
    assert_eq!(outcome(&[knows_header, without, unsure], 3), chosen(1, 1));
}

#[test]
fn sender_unsure_of_its_head_does_not_nack_ops_above_it() {
    let log = headers(0, 2);
    let damaged = with_vote(dvc_holding(0, 1, &log), 2, Vote::Abstain);
    let unsure = with_uncertain_head(&dvc_holding(0, 1, &log[..1]));
    let without = dvc_holding(0, 1, &log[..1]);
    let votes = [damaged, unsure, without];
    assert_eq!(outcome(&votes, 3), MergeOutcome::Undecidable { op: Op(2) });
}

#[test]
fn older_log_with_uncertain_head_still_nacks_ops_above_the_newest_log() {
    let log = headers(0, 1);
    let canonical = dvc_holding(1, 1, &log);
    let older = with_uncertain_head(&dvc_holding(0, 1, &log));
    assert_eq!(outcome(&[canonical.clone(), older], 3), chosen(1, 1));
    // The older sender may once have held an op that the newest log lists, so it abstains.
    let two = headers(0, 2);
    let damaged = with_vote(dvc_holding(1, 1, &two), 2, Vote::Abstain);
    let older = with_uncertain_head(&dvc_holding(0, 1, &two[..1]));
    let waits = MergeOutcome::AwaitingCopy {
        op: Op(2),
        nacks: 0,
        need: 2,
    };
    assert_eq!(outcome(&[damaged, older], 3), waits);
}

#[test]
fn older_log_with_uncertain_head_nacks_only_readable_slots() {
    let log = headers(0, 3);
    let corrupt = with_vote(dvc_holding(1, 2, &log), 3, Vote::Abstain);
    let without = with_vote(dvc_holding(1, 2, &log), 3, Vote::Nack);
    for (unreadable, expected) in [
        (2, chosen(2, 2)),
        (3, MergeOutcome::Undecidable { op: Op(3) }),
        (4, chosen(2, 2)),
    ] {
        let mut older = with_uncertain_head(&dvc_holding(0, 1, &log[..1]));
        let above_head = (2..=unreadable).map(|op| DvcEntry {
            op: Op(op),
            header: None,
            vote: if op == unreadable {
                Vote::Abstain
            } else {
                Vote::Nack
            },
        });
        Rc::get_mut(&mut older).unwrap().entries.extend(above_head);
        assert_eq!(
            outcome(&[corrupt.clone(), without.clone(), older], 3),
            expected
        );
    }
}

#[test]
fn different_headers_with_the_same_log_view_are_a_conflict() {
    let shared = chain_after(&root(), 0, 1);
    let one = entry_after(&shared[0].header, 1, "one");
    let other = entry_after(&shared[0].header, 1, "other");
    let a = dvc_holding(1, 1, &[header(&shared[0]), header(&one)]);
    let b = dvc_holding(1, 1, &[header(&shared[0]), header(&other)]);
    assert_eq!(merged(&[a, b], 3), Err(Conflict { op: Op(2) }));
}

#[test]
fn broken_hash_chain_in_the_merged_log_is_a_conflict() {
    let mut log = headers(0, 2);
    log[1] = Rc::new(
        Header {
            parent: root().checksum,
            ..log[1].as_ref().clone()
        }
        .with_checksum(),
    );
    let vote = dvc_holding(0, 0, &log);
    assert_eq!(
        merged(&[Rc::clone(&vote), vote], 3),
        Err(Conflict { op: Op(2) })
    );
}

#[test]
fn truncating_an_op_also_drops_later_ops_that_have_copies() {
    // Story a14: of the two uncommitted prepares, only the second reached a backup.
    let log = headers(0, 3);
    let gapped = with_gap(dvc_holding(0, 1, &log), 2);
    let without = dvc_holding(0, 1, &log[..1]);
    assert_eq!(outcome(&[gapped, without], 3), chosen(1, 1));
}
