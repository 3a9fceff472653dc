//! Verdicts of whole runs: false alarms, stalls and data loss.

use std::collections::BTreeSet;

use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};
use vsr::ids::{GROUP_PARTITION_0, Op, ReplicaId, Tick};
use vsr::journal::Zone;
use vsr::timeout::Timer;

use crate::oracle::Invariant;
use crate::run::{Simulation, VerdictKind};
use crate::testing::{
    act_and_run, assert_converges, assert_verdict, count_protocol_events, filter_map_events,
    inspect_replica, recorded_protocol_events, rejection_reasons, simulate, simulate_and_quiesce,
    simulate_to_convergence, simulation_from_url,
};
use crate::trace::EventKind;

#[test]
fn link_capacity_may_change_during_a_run() {
    let busy = "v=1&clients=8&load=1&delay-mean=10";
    simulate_to_convergence(&format!("{busy}&capacity=2&act=50.profile.heavy"), 400);
    let lowered = simulate_to_convergence(&format!("{busy}&act=100.set.capacity.2"), 400);
    assert_eq!(
        lowered
            .simulator()
            .world()
            .record
            .borrow()
            .oracles
            .link_limit(),
        2
    );
}

#[test]
fn running_timer_keeps_its_deadline_when_its_timeout_is_lowered() {
    // With this seed, quiesce leaves R0 down, so only the backups' old timers can end its view.
    let sim = simulate_to_convergence(
        "v=1&seed=5&heartbeat-wait=12000&view-change-wait=60&abdicate=100&act=100.crash.0_200.set.heartbeat-wait.120",
        4_000,
    );
    assert!(!sim.is_up(ReplicaId(0)));
    assert!(sim.now() > Tick(12_000), "converged at tick {}", sim.now());
}

#[test]
fn timeout_that_is_lowered_between_two_checks_may_end_a_view() {
    let url = "v=1&seed=320187439&retry=25&heartbeat=7&heartbeat-wait=63&plane=lifecycle&durability=replicated\
        &replication-quorum=3&view-change-quorum=1&regions=bbbac&client-regions=3&region-latency=4-1-2\
        &view-change-wait=63&vote-resend=7&vote-expiry=63&prepare-resend=4&abdicate=125&probe=13&repair-retry=13\
        &act=120.set.heartbeat-wait.8_121.set.heartbeat-wait.63";
    let sim = simulate_to_convergence(url, 200);
    let view = inspect_replica(&sim, ReplicaId(0), GROUP_PARTITION_0, |it| it.view().0);
    assert_eq!(view, 1);
}

#[test]
fn repair_does_not_wait_for_packets_from_before_a_delay_was_lifted() {
    for (on, off) in [
        ("delay.01to2.1000000", "heal"),
        ("set.delay-mean.9000", "set.delay-mean.3"),
    ] {
        // R2's repair requests are held until the delay is set, so that the responses fill both links to R2.
        let mut sim = simulation_from_url(&format!(
            "v=1&load=0&repair-retry=10&capacity=8&do=1.crash.2_a0.warm.20_a0.restart.2\
             _a0.hold.2to01.RequestPrepares_when-r2-head-21.expect-r2-normal_a50.{on}_a0.release.2to01"
        ));
        assert!(sim.run_until(2_000, |sim| sim.story_done() == 7), "{on}");
        sim.advance_ticks(300);
        for peer in [ReplicaId(0), ReplicaId(1)] {
            let responses = count_protocol_events(&sim, |by, event| {
                by == peer && matches!(event, ProtocolEvent::RepairServed { .. })
            });
            assert!(responses > 0, "{on}: R{peer}");
        }
        let executed = |sim: &Simulation| sim.replica(ReplicaId(2)).unwrap().commit_min;
        assert!(executed(&sim) < Op(21), "{on}");
        act_and_run(&mut sim, off, 200);
        assert_eq!(executed(&sim), Op(21), "{on}");
        assert_converges(&mut sim);
    }
}

#[test]
fn cluster_tolerates_one_disk_ignoring_fsync_across_wal_wraps() {
    for seed in 1..=4 {
        let url = format!("v=1&seed={seed}&clients=3&act=100.lie.1_2500.crash.1_2600.restart.1");
        let mut sim = simulate(&url, 2_499);
        let head = sim.replica(ReplicaId(1)).unwrap().head;
        sim.advance_ticks(501);
        let slots = u64::from(sim.run().knobs.journal_slots);
        let boots = filter_map_events(&sim, |event| match event.kind {
            EventKind::Noted {
                replica: ReplicaId(1),
                group: GROUP_PARTITION_0,
                note: ProtocolEvent::Booted { head, .. },
            } if event.tick >= Tick(2_600) => Some(head),
            _ => None,
        });
        assert!(
            boots[0].0 + 2 * slots < head.0,
            "{seed}: R1 had op {head}, and booted with {boots:?}"
        );
        assert_converges(&mut sim);
    }
}

#[test]
fn a_violation_names_the_disk_that_ignored_fsync() {
    let sim = simulate(
        "v=1&act=100.lie.1_100.cut.2-01_500.crash.1_500.cut.0-1_500.join.1-2_510.restart.1_1800.heal",
        2_000,
    );
    assert_verdict(&sim, VerdictKind::Violation);
    for violation in sim.violations() {
        assert!(
            violation
                .text
                .ends_with("R1's disk ignored fsync and lost writes at tick 500"),
            "{violation:?}"
        );
    }
}

#[test]
fn actions_work_without_a_topic_partition() {
    let sim = simulate_to_convergence(
        "v=1&act=110.delete.c0_300.crash.1_310.filter.0to2.Commit_320.write.c0",
        400,
    );
    assert_eq!(sim.totals().crashes, 1);
    assert_eq!(rejection_reasons(&sim).len(), 1, "only the write needs g0");
}

#[test]
fn data_loss_allowed_by_replicated_durability_is_counted() {
    let script = "0.warm.3_a100.slow.0.1000_a0.slow.1.1000_a0.slow.2.1000_a0.write.c0_when-replied-c0-4.crash.0\
        _a0.crash.1_a0.crash.2_a0.slow.0.1_a0.slow.1.1_a0.slow.2.1_a10.restart.0_a0.restart.1_a0.restart.2";
    let sim = simulate_to_convergence(
        &format!("v=1&load=0&delay-mean=1&durability=replicated&do={script}"),
        2_000,
    );
    assert_eq!(sim.totals().acked_ops_lost, 1);
    assert!(
        sim.verdict()
            .text
            .ends_with("Acknowledged but lost: op 5 in g0")
    );
}

#[test]
fn heal_clears_disk_faults_and_requires_every_replica_to_converge() {
    for seed in 1..=5 {
        let faults = "10.fill.0_10.slow.1.50_10.lie.2_10.pause.3_10.crash.4_10.cut.0-12";
        let mut sim = simulate(
            &format!("v=1&seed={seed}&replicas=5&load=1&act={faults}"),
            100,
        );
        sim.act("write.c0.queued").unwrap();
        sim.heal();
        assert_converges(&mut sim);
        assert_eq!(sim.simulator().quiesce_state().unwrap().core.len(), 5);
    }
}

#[test]
fn a_permanent_stall_says_which_data_is_gone() {
    let faults = "a0.crash.0_a0.crash.1_a0.crash.2_a0.corrupt.0.op3.both_a0.corrupt.1.op3.both_a0.corrupt.2.op3.both";
    let sim = simulate_and_quiesce(&format!("v=1&load=0&do=0.warm.4_{faults}"), 500);
    assert_verdict(&sim, VerdictKind::Excused);
    assert!(
        sim.verdict()
            .text
            .contains("Acknowledged but lost: op 3 in g0")
    );
    assert_eq!(sim.simulator().quiesce_state().unwrap().core.len(), 3);
    assert_eq!(sim.totals().stalls_permanent.named().len(), 1);
}

#[test]
fn permanent_stall_after_survivable_faults_is_a_failure() {
    let crashes = "a50.crash.0_a0.crash.1_a0.crash.2";
    let mut sim = simulate(&format!("v=1&load=0&do=0.warm.4_{crashes}"), 500);
    // Fakes a bug that leaves a header without its prepare. Every injected fault is survivable.
    let cluster = &sim.simulator().cluster;
    for storage in cluster.storages(GROUP_PARTITION_0) {
        storage.disk.damage(storage.address(Op(5), Zone::Prepares));
        cluster.report_damage(storage, Op(5));
    }
    let verdict = sim.finish();
    assert_eq!(verdict.kind, VerdictKind::Stuck, "{verdict:?}");
    assert!(
        verdict
            .text
            .contains("although every fault was within the fault atlas")
    );
}

#[test]
fn durability_is_audited_while_every_replica_is_down() {
    let script =
        "0.warm.1_a0.cut.0-12_a0.slow.0.1000_a0.write.c0_a50.crash.0_a0.crash.1_a0.crash.2";
    let mut sim = simulate(&format!("v=1&load=0&mutations=M01-M17&do={script}"), 400);
    assert_eq!(sim.violations(), []);
    sim.search_histories();
    assert_eq!(sim.violations()[0].property, Invariant::Durability);
}

#[test]
fn unusable_timeouts_are_reported_and_reset() {
    let sim = simulate_to_convergence(
        "v=1&view-change-wait=100000&vote-resend=7000&vote-expiry=8000&probe=7000&act=200.crash.0_200.crash.1_200.crash.2",
        300,
    );
    assert_eq!(sim.totals().stalls_recovered.named(), [("timeouts", 1)]);
}

#[test]
fn delayed_vote_may_depose_a_healthy_primary() {
    let script =
        "10.hold.1to2.StartViewChange_10.mute.0-1_700.join.0-1_800.mute.0-2_4000.release.1to2";
    let sim = simulate_and_quiesce(&format!("v=1&load=0&act={script}"), 4_200);
    assert!(sim.totals().view_changes > 0);
}

#[test]
fn clients_need_no_retry_on_a_short_pipeline() {
    let sim = simulate_to_convergence(
        "v=1&clients=8&pipeline=1&load=1&delay-mean=1&retry=3000&view-change-wait=60",
        100,
    );
    assert!(sim.now().0 < 3_000);
}

#[test]
fn short_retry_timeout_does_not_livelock_state_transfer() {
    let sim = simulate_to_convergence(
        "v=1&seed=2109703&clients=6&retry=50&heartbeat=13&heartbeat-wait=125&vote-resend=13&prepare-resend=7\
         &abdicate=250&probe=25&act=37.create.c5_297.profile.heavy_297.set.partition.0_516.fill.2\
         _517.set.repair-retry.1_576.create.c3_629.crash.0_1245.crash.2_1246.corrupt-snapshot.2",
        1_366,
    );
    let mut fetched = BTreeSet::new();
    let mut timeouts = 0;
    for event in recorded_protocol_events(&sim) {
        match event.note {
            ProtocolEvent::State(SnapshotEvent::TransferPinned { op, .. }) => {
                fetched.insert(op);
            }
            ProtocolEvent::TimerFired {
                timer: Timer::StateRetry,
                ..
            } => timeouts += 1,
            _ => {}
        }
    }
    assert!(
        timeouts > 0 && fetched.len() > 1,
        "{timeouts} timeouts, snapshots {fetched:?}"
    );
    assert_eq!(sim.totals().transfers, 1);
}

#[test]
fn a_link_that_heartbeats_fill_is_an_expected_stall() {
    let link = "v=1&partitions=3&regions=3&region-latency=20&capacity=2&heartbeat=7&heartbeat-wait=63\
        &view-change-wait=63&vote-resend=7&prepare-resend=4&load=1&act=100.crash.0_150.restart.0";
    let simulation = crate::testing::simulate_and_quiesce(link, 300);
    let outcome = simulation
        .simulator()
        .quiesce_state()
        .and_then(|it| it.outcome.clone());
    let Some(super::Outcome::Excused(proof)) = outcome else {
        panic!("{outcome:?}");
    };
    assert!(
        proof.contains(
            "with heartbeat=7, the heartbeats of all groups can fill a link of capacity=2"
        ),
        "{proof}"
    );
}

#[test]
fn the_healed_network_does_not_fire_a_short_heartbeat_timeout() {
    // One late heartbeat starts a view change, and these clients need four rounds under one primary.
    let link = "v=1&seed=1&ordered=yes&clients=8&pipeline=2&slots=16&retry=400&load=0&delay-mean=1&replication-quorum=3\
        &heartbeat=7&heartbeat-wait=20&view-change-wait=25&act=5.write.c0.queued";
    let simulation = simulate_to_convergence(link, 10);
    assert_eq!(simulation.totals().view_changes, 0);
}

#[test]
fn the_deadline_leaves_time_to_repair_a_long_log_one_op_at_a_time() {
    let link = "v=1&clients=3&delay-mean=1&retry=50&heartbeat=15&heartbeat-wait=60&view-change-wait=60\
        &vote-resend=7&vote-expiry=63&prepare-resend=4&abdicate=125&probe=13&repair-retry=13&repair-chunk=1\
        &slots=1024&regions=aac&region-latency=4&load=1&act=61.mute.01-2_2500.heal";
    let simulation = simulate_to_convergence(link, 2_500);
    let ticks = simulation.simulator().cluster.tick.0 - 2_500;
    assert!(
        ticks > 100 * 60,
        "{ticks} ticks would fit in the view changes"
    );
}

#[test]
fn the_deadline_excludes_the_time_in_which_the_core_needed_an_unhealed_replica() {
    // After a power loss, R0 and R1 need the log of R2, whose disk stays slow.
    let link = "v=1&seed=84&clients=8&partitions=2&retry=400&heartbeat=14&view-change-wait=50&vote-expiry=63\
        &prepare-resend=4&abdicate=500&probe=26&probe-attempts=4&repair-retry=13&pipeline=4&slots=16&plane=mixed\
        &durability=replicated&act=375.filter.02to1.Prepare-RepairPrepare_684.crash.0_684.crash.1_684.crash.2\
        _685.restart.1_685.restart.2_822.filter.02to1.none_822.restart.0_822.cut.2-01_1098.join.2-01_1098.cut.1-02\
        _1238.slow.2.300_1522.crash.1_1525.restart.1_1660.settle";
    let simulation = simulate(link, 20_000);
    assert_eq!(simulation.violations(), []);
    let quiesce = simulation.simulator().quiesce_state().unwrap();
    assert_eq!(quiesce.outcome, Some(super::Outcome::Converged));
    assert_eq!(quiesce.core, [ReplicaId(0), ReplicaId(1)]);
    assert!(quiesce.deadline > Tick(1_660 + quiesce.allowed_ticks));
}

#[test]
fn stall_of_several_groups_names_each() {
    let url = "v=1&view-change-quorum=1&load=0&do=0.warm.1_a20.crash.2_a0.wipe.2_a1.restart.2_a0.write.c0";
    let explanation = simulate_and_quiesce(url, 200).verdict().text;
    for group in ["in the metadata group, R2", "; in topic partition 0, R0"] {
        assert!(explanation.contains(group), "{explanation}");
    }
}

#[test]
fn run_converges_with_a_snapshot_that_the_superblock_does_not_reference_yet() {
    let url = "v=1&seed=1&loss=0.01&retry=6&heartbeat=15&heartbeat-wait=60&view-change-wait=60&vote-resend=7\
        &vote-expiry=63&prepare-resend=4&abdicate=125&probe=13&repair-retry=13&repair-chunk=64&pipeline=5&slots=17&tear=1\
        &retention=32&state-chunk=64&view-change-quorum=2&retry-to=all\
        &act=31.write.c0.to0_61.fill.2_61.write.c0.to0_3691.filter.012to012.Commit_3984.heal_3984.fill.2.off_3984.settle";
    let mut sim = simulate(url, 3_985);
    assert!(sim.run_until(5_000, |it| it.verdict().kind != VerdictKind::Running));
    assert_verdict(&sim, VerdictKind::Converged);
    let snapshots = inspect_replica(&sim, ReplicaId(2), GROUP_PARTITION_0, |it| {
        (it.checkpoint(), it.restored_checkpoint())
    });
    assert_eq!(snapshots, (Op(21), Op(70)));
}

#[test]
fn network_is_healed_while_the_load_goes_on_for_a_change() {
    let url = "v=1&seed=1&replicas=5&load=1&act=50.set.delay-mean.512_100.members.012_101.settle";
    assert_verdict(&simulate(url, 2_500), VerdictKind::Converged);
}

#[test]
fn the_load_goes_on_while_a_change_waits_for_a_slow_rebuild() {
    for seed in 1..=4 {
        let url = format!(
            "v=1&seed={seed}&replicas=4&members=012&load=0.2&slots=256&repair-chunk=1&regions=2&retry=30\
             &heartbeat=7&heartbeat-wait=40&view-change-wait=13&vote-resend=4&vote-expiry=30\
             &prepare-resend=4&abdicate=63&probe=13&repair-retry=26\
             &act=2000.crash.1_2000.wipe.1_2001.restart.1_2001.members.13_2001.load.10000"
        );
        simulate_to_convergence(&url, 2_002);
    }
}

#[test]
fn the_load_goes_on_while_a_change_waits_for_an_old_timer() {
    let url = "v=1&seed=1&load=0.1&view-change-wait=125\
        &act=100.crash.0_100.crash.1_101.set.probe.20000_110.restart.0_110.restart.1_200.set.probe.25_201.members.0";
    simulate_to_convergence(url, 202);
}
