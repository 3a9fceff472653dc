//! The tables against the replicas' real logs and disks.

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::GROUP_PARTITION_0;
use vsr::shard::observed::{SlotAction, SlotFinding};
use vsr::view_change::dvc_merge::explain::{MergeBasis, OpVerdict};

use super::disks::Stored;
use super::view_change::{LogStanding, MergeFrame, ViewChangeProgress};
use super::*;
use crate::scenario::decode;
use crate::testing::{hashes, simulate};
use crate::trace::{EventKind, Recorder, Recording};

fn verdicts(merge: &MergeFrame) -> Vec<OpVerdict> {
    merge.verdicts.iter().map(|cell| cell.verdict).collect()
}

fn standings(table: &ViewChangeTable) -> Vec<LogStanding> {
    table.rows.iter().map(|row| row.standing).collect()
}

#[test]
fn the_latest_view_wins_and_the_longer_log_is_dropped() {
    let mut sim = simulate("v=1&seed=211&story=a1", 1_622);
    assert_eq!(recent_changes(&sim).current, Some(View(2)));
    let table = view_change_table(&sim, View(2)).unwrap();
    let expected = [LogStanding::Older, LogStanding::Down, LogStanding::Wins];
    assert_eq!(standings(&table), expected);
    let cells = table.rows[0].cells.iter().zip(&table.ops);
    let dropped: Vec<u64> = cells
        .filter(|it| it.0.is_dropped)
        .map(|it| it.1.0)
        .collect();
    assert_eq!(dropped, [9, 10, 11]);
    assert!(table.by_rule.is_none());
    sim.advance_ticks(150);
    let changes = recent_changes(&sim);
    assert_eq!((changes.current, changes.truncated.len()), (None, 3));
    assert_eq!(changes.views, [View(1), View(2)]);
    sim.advance_ticks(300);
    assert_eq!(recent_changes(&sim).truncated.len(), 0);
    let recalled = view_change_table(&sim, View(2)).unwrap();
    assert_eq!(recalled.progress, ViewChangeProgress::Started);
}

#[test]
fn a_skipped_merge_is_reported_as_it_happened_beside_the_rule() {
    let url = "v=1&seed=41&load=0.000312&mutations=M08&act=250.mute.1-02_1139.crash.1_1446.restart.1_2022.crash.0_2023.restart.0";
    let sim = simulate(url, 2_545);
    let table = view_change_table(&sim, View(1)).unwrap();
    let (done, by_rule) = (table.merge.unwrap(), table.by_rule.unwrap());
    assert_eq!(
        (done.basis, done.outcome.head()),
        (MergeBasis::OwnLog, Some(Op(1)))
    );
    assert_eq!(by_rule.outcome.head(), Some(Op(2)));
    assert_eq!(table.mutations, ["M08"]);
    let rows = sim.event_log(0, usize::MAX);
    let said = |text: &str| rows.iter().any(|row| row.text.contains(text));
    assert!(said(
        "skipped the merge for view 1 and kept its own log: head op 1"
    ));
    assert!(!said("kept op 2") && !said("merged the logs for view 1: head op 2"));
}

#[test]
fn a_waiting_merge_names_the_op_and_its_abstention() {
    let sim = simulate("v=1&seed=211&story=a26", 3_000);
    let views = recent_changes(&sim).views.into_iter();
    let mut merges = views.filter_map(|view| view_change_table(&sim, view)?.merge);
    let waiting = merges
        .find(|it| it.outcome.awaited() == Some(Op(4)))
        .unwrap();
    let cell = waiting.verdicts.last().unwrap();
    assert_eq!(cell.verdict, OpVerdict::Awaited);
    assert_eq!((cell.copies, cell.nacks, cell.abstentions), (0, 1, 1));
}

#[test]
fn a_mutated_vote_is_shown_beside_the_merge_of_lawful_votes() {
    let sim = simulate("v=1&seed=211&story=a21&mutations=M09", 3_000);
    let views = recent_changes(&sim).views.into_iter();
    let mut tables = views.filter_map(|view| view_change_table(&sim, view));
    let table = tables.find(|it| it.by_rule.is_some()).unwrap();
    assert!(verdicts(&table.merge.unwrap()).contains(&OpVerdict::Nacked));
    assert!(verdicts(&table.by_rule.unwrap()).contains(&OpVerdict::Awaited));
    assert_eq!(table.mutations, ["M09"]);
}

#[test]
fn the_surviving_prefix_ends_at_the_first_op_without_a_copy() {
    let url = "v=1&load=0&delay-mean=1&durability=replicated&do=0.warm.1_a20.slow.0.999_a0.slow.1.999_a0.warm.5_a20.crash.2_a0.warm.2_a0.restart.2_a40.crash.0_a0.crash.1_a0.slow.0.1_a0.slow.1.1_a1.restart.0_a0.restart.1";
    let sim = simulate(url, 3_000);
    let views = recent_changes(&sim).views.into_iter();
    let mut merges = views.filter_map(|view| view_change_table(&sim, view)?.merge);
    let merge = merges.find(|it| it.outcome.head().is_some()).unwrap();
    assert_eq!(merge.basis, MergeBasis::SurvivingPrefix);
    assert_eq!(merge.outcome.head(), Some(Op(7)));
    assert!(verdicts(&merge).contains(&OpVerdict::NoCopy), "{merge:?}");
}

#[test]
fn an_entry_moves_from_memory_through_the_page_cache_to_the_disk() {
    let mut sim = simulate("v=1&load=0&do=1.warm.1&act=200.slow.2.20_201.write.c0", 200);
    let mut seen = Vec::new();
    for _ in 0..300 {
        sim.advance_ticks(1);
        let table = disk_table(&sim, ReplicaId(2));
        let cell = table.wal.iter().find(|cell| cell.op == Op(3));
        seen.extend(cell.map(|cell| (cell.prepare, cell.header)));
    }
    seen.dedup();
    let expected = [
        (Stored::Memory, Stored::Memory),
        (Stored::Cached, Stored::Memory),
        (Stored::Fsynced, Stored::Memory),
        (Stored::Fsynced, Stored::Cached),
        (Stored::Fsynced, Stored::Fsynced),
    ];
    assert_eq!(seen, expected);
}

#[test]
fn recovery_truncates_a_torn_write_and_fetches_a_corrupt_one() {
    let prepare = |sim: &Simulation, replica, op| {
        let wal = disk_table(sim, ReplicaId(replica)).wal;
        wal.iter()
            .find(|cell| cell.op == Op(op))
            .map(|cell| cell.prepare)
    };
    let decision = |sim: &Simulation, replica| {
        let slot = disk_table(sim, ReplicaId(replica)).recovery.pop().unwrap();
        (slot.op.0, slot.found, slot.is_torn, slot.action)
    };
    let mut sim = simulate("v=1&seed=211&story=a26", 57);
    assert_eq!(prepare(&sim, 2, 3), Some(Stored::Torn));
    sim.advance_ticks(1_000);
    assert_eq!(prepare(&sim, 2, 3), Some(Stored::Fsynced));
    assert_eq!(prepare(&sim, 1, 4), Some(Stored::Corrupt));
    let torn = (3, SlotFinding::AppendUnfinished, true, SlotAction::Truncate);
    assert_eq!(decision(&sim, 2), torn);
    let corrupt = (4, SlotFinding::BothUnreadable, false, SlotAction::Fetch);
    assert_eq!(decision(&sim, 1), corrupt);
    let sim = simulate("v=1&seed=211&story=a26&mutations=M32", 300);
    let slot = disk_table(&sim, ReplicaId(1)).recovery.pop().unwrap();
    assert_eq!(
        (slot.action, slot.mutation),
        (SlotAction::Truncate, Some("M32"))
    );
}

#[test]
fn observing_changes_no_hash_and_no_event_number() {
    let url = "v=1&seed=211&story=a21&mutations=M06-M09";
    let run = |recording| {
        let recorder = Recorder::new(recording, 1_000);
        let mut sim = Simulation::new(decode(url).unwrap(), recorder).unwrap();
        sim.advance_ticks(3_000);
        let events = sim
            .simulator()
            .world()
            .record
            .borrow()
            .recorder()
            .next_number();
        (recent_changes(&sim).views.is_empty(), hashes(&sim), events)
    };
    let (observed, unobserved) = (run(Recording::Everything), run(Recording::Nothing));
    assert_eq!((observed.0, unobserved.0), (false, true));
    assert_eq!((observed.1, observed.2), (unobserved.1, unobserved.2));
}

/// Compares the table with the log that `primary` holds as it announces `view`. Returns whether a
/// mutation changed the result.
fn assert_agrees(sim: &Simulation, primary: ReplicaId, view: View, head: Op, url: &str) -> bool {
    let table = view_change_table(sim, view).unwrap();
    let context = format!("{url} at {}: {table:?}", sim.cursor().tick);
    let member = sim.simulator().group(primary, GROUP_PARTITION_0).unwrap();
    let member = member.borrow();
    let log = member.replica.log();
    let merge = table.merge.as_ref().unwrap();
    assert_eq!(
        (table.primary, merge.outcome.head()),
        (primary, Some(head)),
        "{context}"
    );
    assert!(merge.winner.is_some(), "{context}");
    for (column, (cell, &op)) in merge.verdicts.iter().zip(&table.ops).enumerate() {
        let is_kept = [OpVerdict::Committed, OpVerdict::Kept, OpVerdict::InOwnLog];
        assert_eq!(
            is_kept.contains(&cell.verdict),
            op <= head,
            "op {op} of {context}"
        );
        let real = log
            .identity(op)
            .filter(|_| log.proven_from() <= op && op <= head);
        if let (Some(entry), Some(real)) = (&cell.entry, real) {
            assert_eq!(entry.checksum, real, "op {op} of {context}");
        }
        assert!(
            cell.verdict != OpVerdict::Kept || cell.entry.is_some() && cell.copies > 0,
            "{context}"
        );
        for sent in table.rows.iter().filter_map(|row| row.cells.get(column)) {
            if let Some(entry) = sent.entry.as_ref().filter(|_| real.is_some() || op > head) {
                assert_eq!(
                    sent.is_dropped,
                    Some(entry.checksum) != real,
                    "op {op} of {context}"
                );
            }
        }
    }
    table.by_rule.is_some()
}

#[test]
fn the_table_agrees_with_the_log_that_each_swarm_view_starts_with() {
    assert_swarm_views_agree(100);
}

#[test]
#[ignore = "soak"]
fn soak_the_table_agrees_with_the_log_that_each_swarm_view_starts_with() {
    assert_swarm_views_agree(1_000);
}

fn assert_swarm_views_agree(wanted: u32) {
    const MUTATIONS: [&str; 8] = ["", "M06", "M08", "", "M03", "M07", "M02", "M09-M11"];
    let (mut checked, mut mutated, mut changed) = (0, 0, 0);
    for (seed, mutations) in (1..).zip(MUTATIONS.iter().cycle()) {
        if checked >= wanted && changed >= wanted / 100 {
            break;
        }
        assert!(
            seed <= wanted,
            "too few view changes: {checked}, {changed} changed by a mutation"
        );
        let mut url = format!(
            "v=1&seed={seed}&faults=swarm&heartbeat=5&heartbeat-wait=15&view-change-wait=40&vote-resend=10"
        );
        if !mutations.is_empty() {
            url = format!("{url}&mutations={mutations}");
        }
        let recorder = Recorder::new(Recording::Everything, 2_000);
        let mut sim = Simulation::new(decode(&url).unwrap(), recorder).unwrap();
        sim.select_group("g0").unwrap();
        let mut next = 0;
        while sim.cursor().tick.0 < 1_500 && sim.advance_event(200) {
            let record = sim.simulator().world().record.borrow();
            let events = record.recorder().events().iter().rev();
            for event in events.take_while(|event| event.number >= next) {
                if let EventKind::Noted {
                    replica,
                    group: GROUP_PARTITION_0,
                    note: ProtocolEvent::ViewStarted { view, head, .. },
                } = event.kind
                {
                    changed += u32::from(assert_agrees(&sim, replica, view, head, &url));
                    mutated += u32::from(!mutations.is_empty());
                    checked += 1;
                }
            }
            next = record.recorder().next_number();
        }
    }
    assert!(
        mutated > wanted / 4,
        "{mutated} of {checked}, {changed} changed"
    );
}

#[test]
fn timestamps_are_listed_only_while_a_clock_is_skewed() {
    let steps = |url| {
        let changes = recent_changes(&simulate(url, 1_400));
        let steps = changes.timestamps.iter().map(|it| it.micros);
        steps.collect::<Vec<_>>()
    };
    assert_eq!(steps("v=1&seed=211"), [0; 0]);
    let skewed = steps("v=1&seed=211&story=a44");
    assert_eq!(skewed[1..3], [1, 1]);
    assert!(skewed[3] > 3_600_000_000, "{skewed:?}");
    assert!(steps("v=1&seed=211&story=a44&mutations=M63")[1] < 0);
}

#[test]
fn a_page_that_the_kernel_flushed_is_not_called_fsynced() {
    let stored = |mutations: &str, ticks| {
        let sim = simulate(&format!("v=1&load=0&do=0.warm.1{mutations}"), ticks);
        let table = disk_table(&sim, vsr::ids::ReplicaId(1));
        table.wal.iter().find(|it| it.op.0 == 2).unwrap().prepare
    };
    assert_eq!(stored("&mutations=M74", 100), Stored::Cached);
    assert_eq!(stored("&mutations=M74", 4_000), Stored::WrittenBack);
    assert_eq!(stored("", 4_000), Stored::Fsynced);
}
