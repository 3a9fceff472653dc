//! The WAL recovery table covers every pair of header and prepare states exactly once, and never discards an
//! op that may have been acked.

use std::collections::BTreeMap;

use super::*;
use crate::ids::{Checksum, GROUP_PARTITION_0};

const WINDOW: Window = Window {
    checkpoint: Op(8),
    slots: 8,
};
/// The slot shared by op 2 (checkpointed), op 10 (within the WAL's range) and op 18 (beyond it).
const SLOT: u32 = 2;

fn entry(op: u64, timestamp_micros: u64) -> Rc<Prepare> {
    let mut header = Header::root(GROUP_PARTITION_0);
    header.op = Op(op);
    header.timestamp_micros = timestamp_micros;
    Rc::new(Prepare {
        header: Rc::new(header.with_checksum()),
        body: Rc::from([]),
    })
}

fn corrupt_entry(op: u64) -> Rc<Prepare> {
    let mut header = entry(op, 1).header.as_ref().clone();
    header.checksum = Checksum(header.checksum.0 ^ 1);
    Rc::new(Prepare {
        header: Rc::new(header),
        body: Rc::from([]),
    })
}

/// Returns every state of the slot: invalid in three ways, empty, or a valid entry from one of
/// three passes around the ring. The current pass has two different entries.
fn slot_states() -> Vec<(&'static str, Sector<Rc<Prepare>>)> {
    vec![
        ("damaged", Sector::Damaged),
        ("bad checksum", Sector::Block(corrupt_entry(10))),
        ("misplaced", Sector::Block(entry(11, 1))),
        ("empty", Sector::Empty),
        ("old", Sector::Block(entry(2, 1))),
        ("now", Sector::Block(entry(10, 1))),
        ("now, other view", Sector::Block(entry(10, 2))),
        ("beyond", Sector::Block(entry(18, 1))),
    ]
}

fn header_of(sector: &Sector<Rc<Prepare>>) -> Sector<Rc<Header>> {
    match sector {
        Sector::Empty => Sector::Empty,
        Sector::Damaged => Sector::Damaged,
        Sector::Block(prepare) => Sector::Block(Rc::clone(&prepare.header)),
    }
}

#[test]
fn every_header_and_prepare_pair_maps_to_its_recovery_case() {
    use Case::{A, B, C, D, E, F, G, H, I, J, K, L, M, N, O, P};
    // Rows are headers and columns are prepares, both in the order of `slot_states`. `E` and `F`
    // differ in whether the prepare has the highest op.
    let table: [[Case; 8]; 8] = [
        [A, A, A, D, E, F, F, H],
        [A, A, A, D, E, F, F, H],
        [A, A, A, D, E, F, F, H],
        [B, B, B, L, G, G, G, H],
        [C, C, C, K, P, M, M, H],
        [C, C, C, K, N, P, O, H],
        [C, C, C, K, N, O, P, H],
        [C, C, C, J, I, I, I, H],
    ];
    let mut seen = Vec::new();
    for (row, (header_name, header)) in slot_states().into_iter().enumerate() {
        for (column, (prepare_name, prepare)) in slot_states().into_iter().enumerate() {
            let found = classify_slot(&header_of(&header), &prepare, SLOT, WINDOW, Op(10));
            assert_eq!(
                found, table[row][column],
                "header {header_name}, prepare {prepare_name}"
            );
            seen.push(found);
        }
    }
    seen.sort_unstable();
    seen.dedup();
    assert_eq!(seen.len(), 16, "every case occurs: {seen:?}");
}

#[test]
fn entry_beyond_the_wal_is_discarded() {
    let beyond = Sector::Block(entry(18, 1));
    let headers = [(SLOT, header_of(&beyond))].into_iter().collect();
    let prepares = [(SLOT, beyond)].into_iter().collect();
    let marks = Marks::default();
    let wal = recover_wal(&headers, &prepares, WINDOW, &marks, None);
    marks.assert_hit(Mark::SlotBeyondWal);
    assert_eq!(
        (wal.prepares.len(), wal.unreadable.len(), wal.cut),
        (0, 0, 1)
    );
}

#[test]
fn each_recovery_case_has_the_expected_decision() {
    use Case::{A, B, C, D, E, F, G, H, I, J, K, L, M, N, O, P};
    use Decision::{Empty, Fetch, Keep, KeepAndAbstain, RewriteHeader, Truncate};
    let table = [
        (A, Fetch),
        (B, Truncate),
        (C, Fetch),
        (D, Fetch),
        (E, RewriteHeader),
        (F, RewriteHeader),
        (G, RewriteHeader),
        (H, Truncate),
        (I, Truncate),
        (J, Truncate),
        (K, Fetch),
        (L, Empty),
        (M, RewriteHeader),
        (N, Fetch),
        (O, KeepAndAbstain),
        (P, Keep),
    ];
    for (case, decision) in table {
        assert_eq!(
            recovery_decision(case, Some(Op(10)), WINDOW.checkpoint),
            decision
        );
        // The header's op matters only in case C: it shows what the torn prepare was overwriting.
        let contained = if case == C { Truncate } else { decision };
        assert_eq!(
            recovery_decision(case, Some(Op(8)), WINDOW.checkpoint),
            contained
        );
    }
}

#[test]
fn possibly_acked_slot_is_never_truncated_or_treated_as_empty() {
    // An acked entry was once intact in both rings. Either copy may have been corrupted since.
    let acked = entry(10, 1);
    let states = [
        Sector::Block(Rc::clone(&acked)),
        Sector::Damaged,
        Sector::Block(corrupt_entry(10)),
    ];
    for header in &states {
        for prepare in &states {
            let case = classify_slot(&header_of(header), prepare, SLOT, WINDOW, Op(10));
            let header_op =
                matches!(header, Sector::Block(block) if *block == acked).then_some(Op(10));
            let decision = recovery_decision(case, header_op, WINDOW.checkpoint);
            assert!(
                matches!(
                    decision,
                    Decision::Keep | Decision::RewriteHeader | Decision::Fetch
                ),
                "{case:?} is {decision:?}"
            );
        }
    }
}

#[test]
fn torn_append_is_truncated_in_a_new_or_reused_slot() {
    let used = Sector::Block(Rc::clone(&entry(2, 1).header));
    for header in [Sector::Empty, used] {
        let case = classify_slot(&header, &Sector::Damaged, SLOT, WINDOW, Op(9));
        let header_op = header.block().map(|header| header.op);
        assert_eq!(
            recovery_decision(case, header_op, WINDOW.checkpoint),
            Decision::Truncate
        );
    }
}

#[test]
fn each_slot_maps_to_one_op_after_the_checkpoint() {
    for index in 0..WINDOW.slots {
        let op = WINDOW.op_at(index);
        assert!(op > WINDOW.checkpoint && op <= WINDOW.limit());
        assert_eq!(slot(op, WINDOW.slots), index);
    }
}

#[test]
fn recovery_lists_prepares_header_rewrites_and_unreadable_slots_in_op_order() {
    let prepares: BTreeMap<u32, Sector<Rc<Prepare>>> = [
        (1, Sector::Block(entry(9, 1))),
        (2, Sector::Block(entry(10, 2))),
        (3, Sector::Damaged),
        (4, Sector::Damaged),
        (5, Sector::Damaged),
        (6, Sector::Block(entry(14, 1))),
    ]
    .into();
    let headers: BTreeMap<u32, Sector<Rc<Header>>> = [
        (1, Sector::Block(Rc::clone(&entry(9, 1).header))),
        (2, Sector::Block(Rc::clone(&entry(10, 1).header))),
        (3, Sector::Block(Rc::clone(&entry(11, 1).header))),
        (4, Sector::Damaged),
    ]
    .into();
    let (headers, prepares) = (
        headers.into_iter().collect(),
        prepares.into_iter().collect(),
    );
    let wal = recover_wal(&headers, &prepares, WINDOW, &Marks::default(), None);
    let ops = |found: &[Rc<Prepare>]| -> Vec<u64> {
        found.iter().map(|prepare| prepare.header.op.0).collect()
    };
    assert_eq!(ops(&wal.prepares), [9, 10, 14]);
    let to_heal = ops(&wal.to_heal);
    assert_eq!(to_heal, [14], "case O, op 10, waits for a view's log");
    let unreadable: Vec<(u64, bool)> = wal
        .unreadable
        .iter()
        .map(|slot| (slot.op.0, slot.header.is_some()))
        .collect();
    assert_eq!(unreadable, [(10, true), (11, true), (12, false)]);
    assert_eq!(wal.cut, 1, "slot 5 never had a header");
}
