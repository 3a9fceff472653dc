//! Tests for the classification of stalls as expected or unexpected.

use super::*;
use crate::ids::{GROUP_PARTITION_0, Op};
use crate::scenario::decode;
use crate::sim::{Simulator, StopAt};
use crate::trace::Recorder;

fn run_for(ticks: u64, link: &str) -> Simulator {
    let mut simulator = Simulator::new(decode(link).unwrap(), Recorder::default());
    while simulator.tick().0 < ticks {
        simulator.advance(StopAt::Tick).unwrap();
    }
    simulator
}

/// Whether injected faults can explain that every replica in `core` lacks the body of op 3.
fn is_explained_by_faults(simulator: &Simulator, core: &[u8]) -> bool {
    let disks: Vec<DurableState> = core
        .iter()
        .filter_map(|&replica| {
            simulator
                .cluster
                .storage(ReplicaId(replica), GROUP_PARTITION_0)
                .durable_state()
        })
        .collect();
    assert_eq!(disks.len(), core.len());
    is_caused_by_faults(
        &simulator.cluster,
        &Stall::BodyLost { op: Op(3) },
        disks.len() < simulator.cluster.nodes.len(),
        GROUP_PARTITION_0,
    )
}

#[test]
fn missing_op_body_is_an_expected_stall_only_if_a_fault_caused_it() {
    let run = "v=1&load=0&do=0.warm.4";
    let healthy = run_for(200, run);
    assert!(
        !is_explained_by_faults(&healthy, &[0, 1, 2]),
        "no fault removed the body"
    );
    assert!(
        is_explained_by_faults(&healthy, &[0, 2]),
        "R1 may have the body"
    );
    for fault in [
        "a0.corrupt.1.op3.both",
        "a0.crash.1_a0.wipe.1_a0.cut.1-02_a9.restart.1",
    ] {
        let damaged = run_for(400, &format!("{run}_{fault}"));
        assert!(is_explained_by_faults(&damaged, &[0, 1, 2]), "{fault}");
    }
    let rebuilt = run_for(600, &format!("{run}_a0.crash.1_a0.wipe.1_a9.restart.1"));
    assert!(
        !is_explained_by_faults(&rebuilt, &[0, 1, 2]),
        "R1 recovered the body"
    );
}

/// Corrupts op 3 on every disk, then applies the actions in `next`.
fn with_op_corrupt_on_all_disks(next: &str) -> (Simulator, Vec<ReplicaId>) {
    let faults = "a0.corrupt.0.op3.both_a0.corrupt.1.op3.both_a0.corrupt.2.op3.both";
    let damaged = run_for(400, &format!("v=1&load=0&do=0.warm.4_{faults}_{next}"));
    let all = damaged.cluster.replica_ids().collect();
    (damaged, all)
}

#[test]
fn op_in_the_memory_of_a_running_replica_is_not_lost() {
    let (damaged, all) = with_op_corrupt_on_all_disks("a0.crash.0_a0.crash.1");
    assert_eq!(
        damaged.cluster.proven_stall(GROUP_PARTITION_0, &all[1..]),
        None
    );
}

#[test]
fn stall_proof_works_while_the_record_is_mutably_borrowed() {
    let (damaged, all) = with_op_corrupt_on_all_disks(
        "a0.crash.0_a0.crash.1_a0.crash.2_a9.restart.0_a0.restart.1_a0.restart.2",
    );
    let _oracles = damaged.cluster.world.record.borrow_mut();
    let stall = damaged.cluster.proven_stall(GROUP_PARTITION_0, &all);
    assert_eq!(stall, Some(Stall::BodyLost { op: Op(3) }.to_string()));
}

#[test]
fn backups_keep_their_primary_unless_its_heartbeats_stop() {
    let is_stalled = |held: &str| {
        let wipe = "a0.crash.4_a0.wipe.4_a9.restart.4";
        let holds = format!("a0.hold.0to4.StartView_a0.hold.0to123.{held}");
        let simulator = run_for(
            200,
            &format!("v=1&replicas=5&load=0&do=0.warm.1_{holds}_{wipe}"),
        );
        let core = [1, 2, 3, 4].map(ReplicaId);
        let (cluster, group) = (&simulator.cluster, GROUP_PARTITION_0);
        unreachable_primary(cluster, &core, group, cluster.voters(group)).is_some()
    };
    assert!(is_stalled("StartView"));
    assert!(!is_stalled("Commit"), "the backups will change view");
    assert!(
        !is_stalled("StartView_a0.pause.0"),
        "it sends no heartbeats"
    );
}
