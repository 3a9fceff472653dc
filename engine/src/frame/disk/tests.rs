//! The disk view shows damage in exactly the affected slots.

use vsr::ids::GROUP_PARTITION_0;

use super::*;
use crate::frame::frame;
use crate::testing::simulate;

/// Runs a cluster in which every replica has written ops 1 to 6, with `acts` applied from tick 400.
fn run_with_actions(actions: &str, ticks: u32) -> Simulation {
    simulate(&format!("v=1&load=0&do=1.warm.5&act={actions}"), ticks)
}

/// Returns each replica's ops that the frame marks as damaged.
fn ops_shown_damaged(sim: &Simulation) -> Vec<Vec<u64>> {
    let replicas = frame(sim).replicas.into_iter();
    let ops = replicas.map(|replica| {
        let log = replica.log.into_iter();
        log.filter(|entry| entry.damaged)
            .map(|entry| entry.op.0)
            .collect()
    });
    ops.collect()
}

const NO_DAMAGE: [Vec<u64>; 3] = [const { Vec::new() }; 3];

fn slot_states(sim: &Simulation, replica: u8, slot: u32) -> (BlockState, BlockState) {
    let view = disk(sim, ReplicaId(replica), GROUP_PARTITION_0);
    let found = view.rings.iter().find(|found| found.slot == slot);
    found.map_or((BlockState::Empty, BlockState::Empty), |found| {
        (found.prepare.state, found.header.state)
    })
}

#[test]
fn healthy_disk_never_shows_damage() {
    let mut sim = run_with_actions("400.write.c0", 0);
    for _ in 0..500 {
        sim.advance_ticks(1);
        assert_eq!(ops_shown_damaged(&sim), NO_DAMAGE, "{}", sim.cursor().tick);
    }
    let view = disk(&sim, ReplicaId(0), GROUP_PARTITION_0);
    assert_eq!(view.rings.len(), 7);
    assert!(
        view.superblocks
            .iter()
            .all(|copy| copy.state == BlockState::Whole)
    );
}

#[test]
fn corruption_is_shown_until_repaired() {
    let corrupt = "400.corrupt.1.op3.prepare";
    let sim = run_with_actions(corrupt, 410);
    assert_eq!(ops_shown_damaged(&sim), [vec![], vec![3], vec![]]);
    assert_eq!(
        slot_states(&sim, 1, 3),
        (BlockState::Damaged, BlockState::Whole)
    );
    let sim = run_with_actions(&format!("{corrupt}_420.crash.1"), 430);
    let log = &frame(&sim).replicas[1].log;
    let entry = log.iter().find(|entry| entry.op == Op(3)).unwrap();
    assert!(entry.damaged && entry.view == Some(View(0)));
    let sim = run_with_actions(&format!("{corrupt}_420.crash.1_440.restart.1"), 2_500);
    assert_eq!(ops_shown_damaged(&sim), NO_DAMAGE);
}

#[test]
fn op_with_a_corrupt_header_is_shown_without_a_view() {
    let sim = run_with_actions("400.corrupt.1.op3.both_420.crash.1", 430);
    let log = &frame(&sim).replicas[1].log;
    let entry = log.iter().find(|entry| entry.op == Op(3)).unwrap();
    assert!(entry.damaged && entry.view.is_none());
    assert_eq!(log.len(), 6);
}

#[test]
fn lost_and_misdirected_writes_show_as_damage() {
    let sim = run_with_actions("400.punch.1.op3", 410);
    assert_eq!(ops_shown_damaged(&sim), [vec![], vec![3], vec![]]);
    let sim = run_with_actions("400.misdirect.1.op5.op6", 410);
    assert_eq!(ops_shown_damaged(&sim), [vec![], vec![5, 6], vec![]]);
    assert_eq!(
        slot_states(&sim, 1, 6),
        (BlockState::Astray, BlockState::Whole)
    );
}

#[test]
fn ignored_fsync_shows_no_damage_before_a_crash() {
    let sim = run_with_actions("400.lie.1_401.write.c0_410.slow.2.20_410.tear.2", 450);
    let replicas = frame(&sim).replicas;
    assert!(replicas[1].disk.lies && replicas[1].disk.unsynced > 0);
    assert_eq!(
        (replicas[2].disk.tears, replicas[2].disk.slow_factor),
        (true, 20)
    );
    assert_eq!(ops_shown_damaged(&sim), NO_DAMAGE);
}
