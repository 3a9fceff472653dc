//! Which stalls are expected.

use super::*;
use crate::ids::{GROUP_PARTITION_0, Op};
use crate::scenario::decode;
use crate::sim::StopAt;
use crate::trace::Recorder;

fn after(ticks: u64, link: &str) -> Simulator {
    let mut simulator = Simulator::new(decode(link).unwrap(), Recorder::default());
    while simulator.tick().0 < ticks {
        simulator.advance(StopAt::Tick).unwrap();
    }
    simulator
}

/// Whether it is an excuse that these replicas all lack the body of op 3.
fn is_excuse(simulator: &Simulator, core: &[u8]) -> bool {
    let disks: Vec<DiskFacts> = core
        .iter()
        .filter_map(|&replica| simulator.disk_facts(ReplicaId(replica), GROUP_PARTITION_0))
        .collect();
    assert_eq!(disks.len(), core.len());
    simulator.is_of_the_world(&Stall::BodyLost { op: Op(3) }, &disks, GROUP_PARTITION_0)
}

#[test]
fn a_body_that_nobody_has_is_an_excuse_only_where_the_world_took_it() {
    let run = "v=1&load=0&do=0.warm.4";
    let healthy = after(200, run);
    assert!(!is_excuse(&healthy, &[0, 1, 2]), "nobody ever held it");
    assert!(is_excuse(&healthy, &[0, 2]), "1 may have it");
    for fault in [
        "a0.corrupt.1.op3.both",
        "a0.crash.1_a0.wipe.1_a0.cut.1-02_a9.restart.1",
    ] {
        let damaged = after(400, &format!("{run}_{fault}"));
        assert!(is_excuse(&damaged, &[0, 1, 2]), "{fault}");
    }
    let rebuilt = after(600, &format!("{run}_a0.crash.1_a0.wipe.1_a9.restart.1"));
    assert!(!is_excuse(&rebuilt, &[0, 1, 2]), "1 was given it back");
}

/// A run whose replicas all lost op 3 from their disks, and what they did next.
fn with_rot_on_all_disks(next: &str) -> (Simulator, Vec<ReplicaId>) {
    let faults = "a0.corrupt.0.op3.both_a0.corrupt.1.op3.both_a0.corrupt.2.op3.both";
    let damaged = after(400, &format!("v=1&load=0&do=0.warm.4_{faults}_{next}"));
    let all = damaged.replica_ids().collect();
    (damaged, all)
}

#[test]
fn what_a_running_replica_has_in_memory_is_not_lost() {
    let (damaged, all) = with_rot_on_all_disks("a0.crash.0_a0.crash.1");
    assert_eq!(damaged.proven_stall(GROUP_PARTITION_0, &all[1..]), None);
}

#[test]
fn oracles_may_ask_for_a_stall_while_they_hold_the_record() {
    let (damaged, all) = with_rot_on_all_disks(
        "a0.crash.0_a0.crash.1_a0.crash.2_a9.restart.0_a0.restart.1_a0.restart.2",
    );
    let _oracles = damaged.world.record.borrow_mut();
    let stall = damaged.proven_stall(GROUP_PARTITION_0, &all);
    assert_eq!(stall, Some(Stall::BodyLost { op: Op(3) }.to_string()));
}

#[test]
fn whoever_hears_heartbeats_stays_loyal_whatever_else_a_link_holds_back() {
    let is_parted = |held: &str| {
        let wipe = "a0.crash.4_a0.wipe.4_a9.restart.4";
        let holds = format!("a0.hold.0to4.StartView_a0.hold.0to123.{held}");
        let simulator = after(
            200,
            &format!("v=1&replicas=5&load=0&do=0.warm.1_{holds}_{wipe}"),
        );
        let core = [1, 2, 3, 4].map(ReplicaId);
        let proof = simulator.parted_from_its_past(&core, GROUP_PARTITION_0);
        proof.is_some()
    };
    assert!(is_parted("StartView"));
    assert!(!is_parted("Commit"), "they will leave it");
}
