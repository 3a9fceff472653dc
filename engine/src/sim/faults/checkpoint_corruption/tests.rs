//! Recovery from corrupt snapshots and superblocks, inside and outside the fault atlas.

use vsr::events::protocol::ProtocolEvent;
use vsr::events::snapshot::SnapshotEvent;
use vsr::ids::{GROUP_PARTITION_0, Op};

use super::*;
use crate::run::{Simulation, VerdictKind};
use crate::scenario::Action;
use crate::testing::{
    assert_verdict, count_protocol_events, rejection_reasons, simulate, simulate_and_quiesce,
    simulate_to_convergence,
};

const TICKS: u32 = 1_500;

/// Returns a URL that applies `actions` once all replicas checkpointed op 32 and wrapped the WAL.
fn url_after_checkpoint(actions: &str) -> String {
    let actions = actions.replace(' ', "_a20.");
    format!("v=1&load=0&delay-mean=1&do=0.warm.40_a20.{actions}")
}

fn storage_of_r1(sim: &Simulation) -> Storage<'_> {
    let cluster = &sim.simulator().cluster;
    cluster.storage(ReplicaId(1), GROUP_PARTITION_0)
}

fn unreadable_snapshots(sim: &Simulation) -> usize {
    count_protocol_events(sim, |_, note| {
        matches!(
            note,
            ProtocolEvent::State(SnapshotEvent::StateUnreadable { .. })
        )
    })
}

#[test]
fn a_corrupt_snapshot_is_replaced_by_state_transfer() {
    // In the second run, the replica without a snapshot is next in line as primary.
    for actions in [
        "corrupt-snapshot.1 crash.1 restart.1",
        "crash.0 crash.1 corrupt-snapshot.1 restart.1 restart.0",
    ] {
        let sim = simulate_to_convergence(&url_after_checkpoint(actions), 2 * TICKS);
        assert_eq!(unreadable_snapshots(&sim), 1);
        assert!(!storage_of_r1(&sim).is_snapshot_corrupt());
    }
}

#[test]
fn losing_every_snapshot_stalls_the_group_and_the_verdict_says_so() {
    let actions =
        "crash.0 crash.1 crash.2 corrupt-snapshot.0 corrupt-snapshot.1 corrupt-snapshot.2";
    let sim = simulate_and_quiesce(&url_after_checkpoint(actions), TICKS);
    assert_verdict(&sim, VerdictKind::Excused);
    let text = sim.verdict().text;
    assert!(text.contains("snapshot of op 32"), "{text}");
}

#[test]
fn boot_repairs_any_two_corrupt_superblock_copies() {
    for (a, b) in [(0, 1), (0, 2), (0, 3), (1, 2), (1, 3), (2, 3)] {
        let actions =
            format!("crash.1 corrupt-superblock.1.{a} corrupt-superblock.1.{b} restart.1");
        let sim = simulate_to_convergence(&url_after_checkpoint(&actions), TICKS);
        assert_eq!(
            sim.simulator().world().record.borrow().counters.disk_faults,
            2
        );
        assert!(
            (0..COPIES)
                .all(|copy| { superblock_copy(storage_of_r1(&sim), copy).block().is_some() })
        );
    }
}

#[test]
fn a_replica_with_one_superblock_copy_refuses_to_start_until_it_is_wiped() {
    let actions =
        "crash.1 corrupt-superblock.1.0 corrupt-superblock.1.1 corrupt-superblock.1.2 restart.1";
    let sim = simulate(&url_after_checkpoint(actions), TICKS);
    assert!(!sim.simulator().nodes()[1].up);
    let text = format!("{:?}", sim.violations());
    assert!(text.contains("corrupt-superblock.1.2"), "{text}");
    let sim = simulate(
        &url_after_checkpoint(&format!("{actions} heal wipe.1 restart.1")),
        TICKS,
    );
    assert_eq!(storage_of_r1(&sim).snapshot().unwrap().op, Op(32));
}

#[test]
fn fault_atlas_preserves_a_snapshot_and_two_superblock_copies() {
    let sim = simulate(
        &url_after_checkpoint(
            "crash.1 crash.2 corrupt-snapshot.1 corrupt-superblock.1.0 corrupt-superblock.1.1",
        ),
        TICKS,
    );
    for (action, expected) in [
        ("corrupt-snapshot.2", false),
        ("wipe.2", false),
        ("wipe.1", true),
        ("corrupt-superblock.0.0", false),
        ("corrupt-superblock.1.2", false),
        ("corrupt-superblock.2.2", true),
    ] {
        let is_within = sim
            .simulator()
            .is_within_atlas(Action::from_text(action).unwrap());
        assert_eq!(is_within, expected, "{action}");
    }
}

#[test]
fn corrupting_a_missing_or_corrupt_block_is_skipped_with_a_reason() {
    let sim = simulate(
        "v=1&act=1.corrupt-snapshot.1_2.corrupt-superblock.1.3_3.corrupt-superblock.1.3",
        5,
    );
    assert_eq!(
        rejection_reasons(&sim),
        [
            "R1 has no snapshot yet",
            "copy 3 of R1's superblock is already corrupt"
        ]
    );
}

#[test]
fn cluster_survives_random_corruption_within_the_fault_atlas() {
    let link = "v=1&load=0.3&crash=0.01&restart=0.05&crash-primary=yes&tear=1&snapshot-rot=0.05&superblock-rot=0.05";
    assert!(unreadable_snapshots(&simulate_to_convergence(link, 4_000)) > 0);
}
