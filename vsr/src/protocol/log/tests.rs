//! Log retention, truncation and hash chain verification (protocol sections 1, 5 and 7).

use std::rc::Rc;

use super::{FillError, Log, SlotState};
use crate::ids::{GROUP_PARTITION_0, Op};
use crate::protocol::entry::{Header, Prepare};
use crate::protocol::testing::{chain_after, entry_after};

const HELD: SlotState = SlotState::Held { synced: false };
const SYNCED: SlotState = SlotState::Held { synced: true };

fn root() -> Header {
    Header::root(GROUP_PARTITION_0)
}

/// Builds a hash chain of `length` entries of one view, starting at op 1.
fn chain(view: u32, length: u64) -> Vec<Rc<Prepare>> {
    chain_after(&root(), view, length)
}

/// Builds a chain of `length` entries that starts with `shared` and then diverges.
fn fork(shared: &[Rc<Prepare>], view: u32, length: u64) -> Vec<Rc<Prepare>> {
    let parent = shared
        .last()
        .map_or_else(root, |last| last.header.as_ref().clone());
    let mut chain = shared.to_vec();
    chain.extend(chain_after(&parent, view, length - shared.len() as u64));
    chain
}

fn headers(prepares: &[Rc<Prepare>]) -> Vec<Rc<Header>> {
    prepares
        .iter()
        .map(|prepare| Rc::clone(&prepare.header))
        .collect()
}

fn log_of(prepares: &[Rc<Prepare>]) -> Log {
    let mut log = Log::new(GROUP_PARTITION_0);
    for prepare in prepares {
        assert!(log.append(Rc::clone(prepare)));
    }
    log
}

fn states(log: &Log) -> Vec<SlotState> {
    (1..=log.head().0).map(|op| log.state(Op(op))).collect()
}

#[test]
fn entry_is_marked_synced_only_if_its_checksum_matches() {
    let entries = chain(0, 2);
    let mut log = log_of(&entries[..1]);
    assert_eq!(states(&log), [HELD]);
    let other = entry_after(&root(), 1, "other");
    assert!(!log.mark_synced(Op(1), other.header.checksum));
    assert!(!log.mark_synced(Op(2), entries[1].header.checksum));
    assert_eq!(states(&log), [HELD]);
    assert!(log.mark_synced(Op(1), entries[0].header.checksum));
    assert_eq!(states(&log), [SYNCED]);
}

#[test]
fn installing_a_log_keeps_matching_entries() {
    let entries = chain(0, 4);
    let mut log = log_of(&entries);
    log.mark_synced(Op(3), entries[2].header.checksum);
    let dropped = log.install(&headers(&entries[1..]), Op(4));
    assert_eq!(dropped, []);
    assert_eq!(states(&log), [HELD, HELD, SYNCED, HELD]);
    assert_eq!(log.held_through(), Op(4));
}

#[test]
fn installing_a_log_replaces_conflicting_entries_with_headers() {
    let ours = chain(0, 3);
    let theirs = fork(&ours[..1], 1, 3);
    let mut log = log_of(&ours);
    let dropped = log.install(&headers(&theirs), Op(3));
    let gone: Vec<_> = dropped
        .iter()
        .map(|entry| Rc::clone(&entry.header))
        .collect();
    assert_eq!(gone, headers(&ours[1..]));
    assert_eq!(states(&log), [HELD, SlotState::Known, SlotState::Known]);
    assert_eq!(log.identity(Op(3)), Some(theirs[2].header.checksum));
    assert_eq!(log.held_through(), Op(1));
}

#[test]
fn installing_a_log_drops_entries_above_its_head() {
    let entries = chain(0, 5);
    let mut log = log_of(&entries);
    let dropped = log.install(&headers(&entries[1..3]), Op(3));
    let gone: Vec<u64> = dropped.iter().map(|entry| entry.header.op.0).collect();
    assert_eq!(gone, [5, 4]);
    assert_eq!(log.head(), Op(3));
    assert_eq!(log.held_through(), Op(3));
    assert_eq!(log.state(Op(4)), SlotState::Missing);
}

#[test]
fn installing_a_log_leaves_gaps_for_unlisted_ops() {
    let entries = chain(0, 6);
    let mut log = log_of(&entries[..2]);
    log.install(&headers(&entries[4..]), Op(6));
    let expected = [
        HELD,
        HELD,
        SlotState::Missing,
        SlotState::Missing,
        SlotState::Known,
        SlotState::Known,
    ];
    assert_eq!(states(&log), expected);
    assert_eq!(log.held_through(), Op(2));
    assert_eq!(log.proven_from(), Op(5));
}

#[test]
fn hash_chain_is_verified_downward_as_gaps_fill() {
    let entries = chain(0, 6);
    let mut log = log_of(&entries[..2]);
    log.install(&headers(&entries[4..]), Op(6));
    assert_eq!(log.prove(Op(0)), []);
    assert_eq!(log.proven_from(), Op(5), "op 4 is unknown");
    log.fill(&entries[2]).unwrap();
    log.prove(Op(0));
    assert_eq!(log.proven_from(), Op(5), "op 4 is still missing");
    log.fill(&entries[3]).unwrap();
    log.prove(Op(0));
    assert_eq!(log.proven_from(), Op(1), "ops 1 to 4 link at once");
    assert!(log.links_to(Op(0)));
}

#[test]
fn hash_chain_verification_needs_only_headers_and_stops_at_executed_ops() {
    let entries = chain(0, 4);
    let mut log = log_of(&entries);
    log.install(&headers(&entries[3..]), Op(4));
    log.prove(Op(2));
    assert_eq!(log.proven_from(), Op(3));
    assert!(log.links_to(Op(2)));
}

#[test]
fn entry_that_breaks_the_hash_chain_is_dropped() {
    // Story a15: op 2 is the old primary's unreplicated prepare. The conflict shows only once op 3
    // arrives with a different parent checksum.
    let theirs = chain(1, 4);
    let stale = fork(&theirs[..1], 0, 2);
    let mut log = log_of(&stale);
    log.install(&headers(&theirs[3..]), Op(4));
    log.fill(&theirs[3]).unwrap();
    assert_eq!(log.prove(Op(0)), []);
    assert_eq!(log.held_through(), Op(2));
    log.fill(&theirs[2]).unwrap();
    assert_eq!(
        log.held_through(),
        Op(4),
        "the stale entry still counts as held"
    );
    let dropped = log.prove(Op(0));
    assert_eq!(dropped.len(), 1);
    assert_eq!(dropped[0].header, stale[1].header);
    assert_eq!(log.state(Op(2)), SlotState::Missing);
    assert_eq!(log.proven_from(), Op(3));
    assert_eq!(log.held_through(), Op(1), "repair restarts at the gap");
    assert_eq!(log.fill(&stale[1]), Err(FillError::ChecksumMismatch));
    log.fill(&theirs[1]).unwrap();
    log.prove(Op(0));
    assert_eq!(log.proven_from(), Op(1));
    assert_eq!(log.held_through(), Op(4));
}

#[test]
fn log_that_does_not_chain_to_the_executed_op_is_detected() {
    let ours = chain(0, 2);
    let theirs = chain(1, 4);
    let mut log = log_of(&ours);
    log.install(&headers(&theirs[2..]), Op(4));
    log.prove(Op(2));
    assert_eq!(log.proven_from(), Op(3));
    assert!(!log.links_to(Op(2)));
}

#[test]
fn fill_rejects_duplicate_conflicting_and_above_head_entries() {
    let entries = chain(0, 3);
    let other = fork(&entries[..1], 1, 3);
    let mut log = log_of(&entries[..1]);
    log.install(&headers(&entries), Op(3));
    assert_eq!(log.fill(&entries[0]), Err(FillError::Duplicate));
    assert_eq!(log.fill(&other[1]), Err(FillError::ChecksumMismatch));
    assert_eq!(log.fill(&entries[1]), Ok(()));
    assert_eq!(log.fill(&entries[1]), Err(FillError::Duplicate));
    let above = entry_after(&entries[2].header, 0, "above");
    assert_eq!(log.fill(&above), Err(FillError::AboveHead));
}

#[test]
fn fill_rejects_entry_that_is_not_the_parent_of_the_verified_chain() {
    let entries = chain(0, 3);
    let other = fork(&entries[..1], 1, 3);
    let mut log = Log::new(GROUP_PARTITION_0);
    log.install(&headers(&entries[2..]), Op(3));
    assert_eq!(log.fill(&other[1]), Err(FillError::ChecksumMismatch));
    assert_eq!(log.fill(&entries[1]), Ok(()));
}

#[test]
fn repair_cursor_advances_over_unverified_entries() {
    // If the cursor advanced only over verified entries, repair would repeat one range forever.
    let entries = chain(0, 9);
    let mut log = Log::new(GROUP_PARTITION_0);
    log.install(&headers(&entries[8..]), Op(9));
    for held in 1..=7 {
        log.fill(&entries[held - 1]).unwrap();
        log.prove(Op(0));
        assert_eq!(log.held_through(), Op(held as u64));
        assert_eq!(log.proven_from(), Op(9), "nothing is proven meanwhile");
    }
    log.fill(&entries[7]).unwrap();
    log.prove(Op(0));
    assert_eq!(log.proven_from(), Op(1));
}

#[test]
fn repair_cursor_stops_at_the_first_gap() {
    let entries = chain(0, 4);
    let mut log = Log::new(GROUP_PARTITION_0);
    log.install(&headers(&entries), Op(4));
    for (op, through) in [(3, 0), (1, 1), (4, 1), (2, 4)] {
        log.fill(&entries[op - 1]).unwrap();
        assert_eq!(log.held_through(), Op(through), "after op {op}");
    }
}

#[test]
fn headers_from_stops_at_the_first_gap_and_omits_op_zero() {
    let entries = chain(0, 4);
    let mut log = log_of(&entries[..2]);
    log.insert_recovered(Rc::clone(&entries[3]));
    assert_eq!(log.headers_from(Op(0)), headers(&entries[..2]));
    assert_eq!(log.headers_from(Op(2)), headers(&entries[1..2]));
    assert_eq!(log.headers_from(Op(3)), []);
    assert_eq!(log.headers_from(Op(4)), headers(&entries[3..]));
}

#[test]
fn learned_headers_do_not_replace_entries_recovered_at_boot() {
    let entries = chain(0, 3);
    let other = fork(&entries[..1], 1, 3);
    let mut log = Log::new(GROUP_PARTITION_0);
    log.insert_recovered(Rc::clone(&entries[1]));
    log.insert_header(&other[1].header);
    log.insert_header(&other[2].header);
    assert_eq!(states(&log), [SlotState::Missing, SYNCED, SlotState::Known]);
    assert_eq!(log.identity(Op(2)), Some(entries[1].header.checksum));
    assert_eq!(log.held_through(), Op(0));
}

#[test]
fn installed_empty_log_is_fully_verified() {
    let mut log = Log::new(GROUP_PARTITION_0);
    assert_eq!(log.install(&[], Op(0)), []);
    assert_eq!(log.proven_from(), Op(1));
    assert_eq!(log.identity(Op(0)), Some(root().checksum));
}

#[cfg(not(target_arch = "wasm32"))]
mod properties {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    const LENGTH: u64 = 8;

    #[derive(Clone, Copy, Debug)]
    enum Step {
        /// An entry arrives from one of the two diverging logs.
        Fill { theirs: bool, op: u64 },
        /// A StartView installs ops `from..=head` of one of the two logs.
        Install { theirs: bool, from: u64, head: u64 },
    }

    fn step() -> impl Strategy<Value = Step> {
        let fill = (any::<bool>(), 1..=LENGTH).prop_map(|(theirs, op)| Step::Fill { theirs, op });
        let install = (any::<bool>(), 1..=LENGTH, 1..=LENGTH).prop_map(|(theirs, a, b)| {
            let (from, head) = (a.min(b), a.max(b));
            Step::Install { theirs, from, head }
        });
        prop_oneof![6 => fill, 1 => install]
    }

    proptest! {
        #[test]
        fn repair_cursor_and_hash_chain_stay_consistent_under_random_input(
            shared in 0_usize..8,
            steps in vec(step(), 1..40),
        ) {
            let ours = chain(0, LENGTH);
            let theirs = fork(&ours[..shared], 1, LENGTH);
            let mut log = log_of(&ours[..3]);
            for step in steps {
                match step {
                    Step::Fill { theirs: is_theirs, op } => {
                        let source = if is_theirs { &theirs } else { &ours };
                        let _ = log.fill(&source[usize::try_from(op).unwrap() - 1]);
                    }
                    Step::Install { theirs: is_theirs, from, head } => {
                        let source = if is_theirs { &theirs } else { &ours };
                        let (from, head) = (usize::try_from(from).unwrap(), usize::try_from(head).unwrap());
                        log.install(&headers(&source[from - 1..head]), Op(head as u64));
                    }
                }
                log.prove(Op(0));
                let hole = (1..=log.head().0).map(Op).find(|&op| log.prepare(op).is_none());
                let held = hole.map_or(log.head(), Op::previous);
                prop_assert_eq!(log.held_through(), held);
                let proven: Vec<_> = (log.proven_from().0..=log.head().0)
                    .map(|op| log.header(Op(op)))
                    .collect();
                for pair in proven.windows(2) {
                    let (Some(below), Some(above)) = (pair[0], pair[1]) else {
                        return Err(TestCaseError::fail("a proven op has no header"));
                    };
                    prop_assert_eq!(below.checksum, above.parent);
                }
            }
        }
    }
}

#[test]
fn half_written_entry_is_rewritten_once_after_it_is_verified() {
    let entries = chain(0, 3);
    let mut log = Log::new(GROUP_PARTITION_0);
    for entry in &entries {
        log.insert_recovered(Rc::clone(entry));
    }
    log.mark_damaged(Op(2));
    assert_eq!(states(&log), [SYNCED, HELD, SYNCED]);
    log.set_proven_from(Op(3));
    assert_eq!(log.take_proven_disputed(), [], "op 2 is not verified yet");
    log.set_proven_from(Op(2));
    assert_eq!(log.take_proven_disputed(), [Rc::clone(&entries[1])]);
    assert_eq!(log.take_proven_disputed(), []);
    assert!(log.is_damaged(Op(2)), "the rewrite is not synced yet");
    assert!(log.mark_synced(Op(2), entries[1].header.checksum));
    assert!(!log.is_damaged(Op(2)));
}

#[test]
fn skipped_entries_are_served_again_after_rebasing_on_an_earlier_snapshot() {
    let entries = chain(0, 12);
    let mut log = log_of(&entries[..6]);
    log.skip_to(Op(10));
    log.install(&headers(&entries[10..]), Op(12));
    log.rebase(Rc::clone(&entries[3].header), 6);
    assert_eq!(log.on_disk(Op(5)), Some(entries[4].header.checksum));
    assert_eq!(log.on_disk(Op(7)), None);
}
