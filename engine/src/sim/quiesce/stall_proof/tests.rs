//! Tests for the classification of stalls as expected or unexpected.

use std::collections::BTreeMap;
use std::ops::Range;

use vsr::ids::{GROUP_PARTITION_0, Op};

use super::*;
use crate::prng::{Purpose, Rng};
use crate::scenario::decode;
use crate::sim::{Outcome, Quiesce, Simulator, StopAt};
use crate::testing::step_ticks;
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

/// A run in which one write reaches some replicas, and then most of them crash and suffer random damage. It begins to
/// quiesce in tick 401.
fn damaged_run(seed: u64) -> String {
    let mut rng = Rng::keyed(seed, Purpose::Pick, [0, 0]);
    let (replicas, writes) = (rng.between(3, 5), rng.between(2, 14));
    let durability = ["persisted", "persisted", "replicated"][rng.below(3) as usize];
    // A view change stores the commit number in the superblocks.
    let primary = rng.below(2);
    let mut acts = Vec::from_iter((primary == 1).then(|| "300.step-down.0".to_owned()));
    let backup = rng.between(2, replicas - 1);
    acts.push(format!(
        "380.mute.{primary}-{backup}_380.write.c0.to{primary}"
    ));
    let (tick, op) = (rng.between(381, 390), writes + rng.below(3));
    let usual = rng.below(4);
    for replica in 0..replicas {
        if rng.below(10) == 0 {
            continue;
        }
        acts.push(format!("{tick}.crash.{replica}"));
        let damage = if rng.below(4) > 0 {
            usual
        } else {
            rng.below(8)
        };
        acts.extend(match damage {
            0 => Some(format!("{tick}.corrupt.{replica}.op{op}.prepare")),
            1 => Some(format!("{tick}.corrupt.{replica}.op{op}.both")),
            2 => Some(format!("{tick}.corrupt-snapshot.{replica}")),
            3 => Some(format!("{tick}.wipe.{replica}")),
            _ => None,
        });
    }
    format!(
        "v=1&seed={seed}&replicas={replicas}&durability={durability}&load=0&delay-mean=1&slots=16&pipeline=4&retry=30\
         &heartbeat=15&heartbeat-wait=60&view-change-wait=30&vote-resend=15&vote-expiry=60&prepare-resend=4\
         &abdicate=125&probe=13&repair-retry=13&do=0.warm.{writes}&act={}_400.write.c0.queued_401.settle",
        acts.join("_")
    )
}

/// Whether the core has executed one log in one view, and no client waits. It reads nothing from the disks.
fn has_recovered(simulator: &Simulator, core: &[ReplicaId], group: GroupId) -> bool {
    let state = simulator.cluster.view();
    let position = |&replica: &ReplicaId| {
        let it = state.member(replica, group)?;
        let is_done = it.up && it.status == Status::Normal && it.commit_min == it.head;
        is_done.then_some((it.view, it.head))
    };
    let first = position(&core[0]);
    first.is_some()
        && core.iter().all(|it| position(it) == first)
        && simulator.clients.all.iter().all(|it| it.is_ready(group))
}

/// Plays each run with only its core, until quiesce reports an expected stall. The run must contain a fault that can
/// have that cause, and the core must not recover if it plays on. Counts the stalls by cause.
fn play_on_after_stalls(seeds: Range<u64>) -> BTreeMap<&'static str, u32> {
    let mut counts = BTreeMap::new();
    for url in seeds.map(damaged_run) {
        let mut simulator = run_for(401, &url);
        let core = simulator.quiesce_state().expect(&url).core.clone();
        for replica in simulator.cluster.replica_ids() {
            if !core.contains(&replica) && simulator.cluster.node(replica).up {
                simulator.cluster.crash(replica);
            }
        }
        let is_decided = |it: &mut Quiesce| it.is_heal_due || it.outcome.is_some();
        // Without its quiesce phase, the run heals nothing more.
        let quiesce = loop {
            step_ticks(&mut simulator, 1);
            if let Some(quiesce) = simulator.quiesce.take_if(is_decided) {
                break quiesce;
            }
        };
        let has_core_recovered = |simulator: &Simulator| {
            let mut groups = simulator.cluster.groups.iter();
            groups.all(|&group| has_recovered(simulator, &core, group))
        };
        let cause = match (&quiesce.stall, &quiesce.outcome) {
            (Some(stall), _) => stall.cause.name(),
            (None, Some(Outcome::Excused(_))) => {
                simulator.record().totals().stalls_permanent.named()[0].0
            }
            (None, outcome) => {
                assert_eq!(outcome, &Some(Outcome::Converged), "{url}");
                assert!(has_core_recovered(&simulator), "{url}");
                *counts.entry("converged").or_default() += 1;
                continue;
            }
        };
        let has_fault = match cause {
            "too-few-voters" => url.contains(".wipe."),
            "too-few-trusted" => url.contains("=replicated"),
            "corrupt-snapshot" => url.contains(".corrupt-snapshot."),
            _ => url.contains(".corrupt.") || url.contains(".wipe."),
        };
        assert!(has_fault, "{cause}: {url}");
        step_ticks(&mut simulator, 3_000);
        assert!(!has_core_recovered(&simulator), "{cause}: {url}");
        *counts.entry(cause).or_default() += 1;
    }
    counts
}

fn assert_each_cause_was_tested(seeds: Range<u64>, times: u32) {
    let counts = play_on_after_stalls(seeds);
    for name in [
        "converged",
        "too-few-voters",
        "too-few-trusted",
        "undecidable-op",
        "missing-body",
        "corrupt-snapshot",
    ] {
        assert!(counts.get(name) >= Some(&times), "{name}: {counts:?}");
    }
}

#[test]
fn a_core_in_an_expected_stall_never_recovers_by_itself() {
    assert_each_cause_was_tested(0..120, 1);
}

#[test]
#[ignore = "soak"]
fn soak_a_core_in_an_expected_stall_never_recovers_by_itself() {
    assert_each_cause_was_tested(120..1_500, 10);
}
