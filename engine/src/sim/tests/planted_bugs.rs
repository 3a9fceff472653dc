//! Bugs that an exception of a checker could hide. Each run passes without its bug.

use vsr::ids::{Op, ReplicaId};

use crate::oracle::Invariant;
use crate::run::Simulation;
use crate::testing::{PlantedBug, simulate, simulate_with_bug};

/// Runs `url` with and without the bug, and asserts that only the bug causes a violation, which begins with `text`.
#[track_caller]
fn assert_caught(url: &str, bug: PlantedBug, (invariant, text): (Invariant, &str)) -> Simulation {
    let correct = simulate(url, 10_000);
    assert_eq!(correct.violations(), []);
    let broken = simulate_with_bug(url, bug, 10_000);
    let violations = broken.violations();
    let first = violations.first().expect("the bug went unnoticed");
    assert_eq!(first.property, invariant, "{first:?}");
    assert!(first.text.starts_with(text), "{first:?}");
    correct
}

/// R0 holds an op 3 of view 0, R1's op 3 of view 1 is corrupt, and R3 is down. Only R1 and R3 can have acked the latter.
#[test]
fn an_older_logs_entry_is_no_possible_ack_of_an_unknown_one() {
    let url = "v=1&replicas=4&replication-quorum=3&view-change-quorum=3&load=0&retry=20&view-change-wait=100\
        &do=0.warm.1_a20.cut.0-123_a0.cut.c0-123_a0.write.c0_a700.cut.1-23_a0.join.c0-1\
        _a100.crash.1_a0.crash.2_a0.crash.3_a0.corrupt.1.op3.both_a0.join.0-123_a0.join.1-23_a0.join.c0-23\
        _a1.restart.1_a0.restart.2";
    let expected = (Invariant::Availability, "no log advanced");
    let correct = assert_caught(url, PlantedBug::OlderLogAbstains, expected);
    assert_eq!(correct.totals().replies, 2);
}

/// R2 lacks op 3, which its peers have only in their checkpoints.
#[test]
fn a_peers_checkpoint_is_a_source_for_a_replica_that_never_asks_for_it() {
    let url = "v=1&load=0&slots=16&pipeline=4&do=0.warm.1_a20.crash.2_a0.warm.9\
        _a50.corrupt.0.op3.both_a0.corrupt.1.op3.both_a0.restart.2";
    let expected = (
        Invariant::RepairProgress,
        "R2 has been missing the body of op 3",
    );
    let correct = assert_caught(url, PlantedBug::HidesCheckpoint, expected);
    assert!(correct.replica(ReplicaId(2)).unwrap().commit_min > Op(8));
}

/// R1's second restart replays the deletion at once, so it never opens the topic partition that is still on its disk.
#[test]
fn a_deleted_topic_partition_must_be_freed_after_a_restart() {
    let url = "v=1&load=0&plane=metadata&act=20.create.c0_200.delete.c0_400.crash.1_410.restart.1\
        _700.crash.1_710.restart.1_1000.load.100000_2000.load.0";
    let expected = (Invariant::StorageConsistency, "R1 still stores");
    assert_caught(url, PlantedBug::ForgetsStoredGroups, expected);
}

/// R0's offers reach R2 only after it has restarted.
#[test]
fn a_wiped_replica_must_not_keep_the_log_of_a_stale_offer() {
    let url = "v=1&load=0&durability=replicated&do=0.warm.1_a20.crash.2_a0.wipe.2_a0.hold.0to2.StartView.g0_a0.restart.2\
        _a300.crash.2_a0.filter.2to0.RequestRebuild.g0_a1.restart.2_a200.release.0to2_a200.heal";
    let expected = (Invariant::MonotonicViews, "R2 acted on a stale message");
    assert_caught(url, PlantedBug::KeepsStaleOffer, expected);
}
