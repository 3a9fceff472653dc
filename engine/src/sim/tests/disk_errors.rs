//! Replicas handle disk I/O errors without losing data.

use std::future::Future;
use std::task::{Context, Waker};

use vsr::Replica;
use vsr::events::host::{Allocation, HostEvent};
use vsr::events::mark::Mark;
use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};
use vsr::ids::{GROUP_PARTITION_0, ReplicaId, Tick};
use vsr::shard::storage::sync;

use crate::run::Simulation;
use crate::scenario::fault::FaultKind;
use crate::testing::{
    assert_converges, assert_reached, count_protocol_events, filter_map_events, hashes,
    inspect_replica, simulate, simulate_to_convergence, simulation_from_url,
};
use crate::trace::EventKind;

const R1: ReplicaId = ReplicaId(1);

/// Returns the tick of the first event at or after `since` that matches `predicate`.
fn first_event_tick(
    sim: &Simulation,
    since: Tick,
    predicate: impl Fn(&EventKind) -> bool,
) -> Option<Tick> {
    let ticks = filter_map_events(sim, |event| {
        (event.tick >= since && predicate(&event.kind)).then_some(event.tick)
    });
    ticks.first().copied()
}

// Failed fsyncs.

#[test]
fn failed_fsync_stops_the_replica_and_it_restarts_after_100_ticks() {
    let sim = simulate_to_convergence("v=1&load=0.5&act=300.fail-sync.1", 1_000);
    let failed = |kind: &EventKind| {
        matches!(
            kind,
            EventKind::Noted {
                replica: R1,
                note: ProtocolEvent::Hosting(HostEvent::SyncFailed),
                ..
            }
        )
    };
    let failed =
        first_event_tick(&sim, Tick(300), failed).expect("there is always something to sync");
    let stopped = first_event_tick(&sim, Tick(0), |kind| {
        matches!(kind, EventKind::Stopped { replica: R1, .. })
    });
    let restarted = first_event_tick(&sim, Tick(0), |kind| {
        matches!(kind, EventKind::Restarted { replica: R1, .. })
    });
    assert_eq!(stopped, Some(failed));
    assert_eq!(restarted, Some(Tick(failed.0 + 100)));
    let totals = sim.totals();
    assert_eq!((totals.failed_syncs, totals.crashes), (1, 0));
}

#[test]
fn ops_acked_after_a_failed_fsync_survive_power_loss() {
    // If the replica kept trusting its page cache, the power loss would expose the lost writes.
    let mut failed = 0;
    for seed in 1..=8 {
        let script = "300.fail-sync.1_330.crash.1_340.restart.1";
        let url = format!("v=1&seed={seed}&clients=4&load=1&delay-mean=1&act={script}");
        failed += simulate_to_convergence(&url, 400).totals().failed_syncs;
    }
    assert_eq!(failed, 8);
}

#[test]
fn successful_fsync_after_a_failed_one_never_returns() {
    let sim = simulation_from_url("v=1&load=0");
    let simulator = sim.simulator();
    let (bus, world) = (simulator.bus(R1), simulator.world());
    world.disk(R1).set_fault(FaultKind::FailingFsync, true);
    let mut syncs = [(); 2].map(|()| Box::pin(sync(&bus, GROUP_PARTITION_0)));
    let mut context = Context::from_waker(Waker::noop());
    let mut are_pending = || {
        let mut polls = syncs
            .iter_mut()
            .map(|sync| sync.as_mut().poll(&mut context));
        polls.all(|poll| poll.is_pending())
    };
    assert!(are_pending(), "both fsyncs have started");
    world.clock.advance(10_000_000);
    while let Some(fired) = world.clock.fire_next() {
        if let Some(alarm) = fired.alarm {
            world.disk(R1).complete(alarm.number);
        }
    }
    assert!(are_pending());
    assert_eq!(sim.totals().failed_syncs, 1);
}

#[test]
fn script_can_wait_for_the_restart_after_a_failed_fsync() {
    let script = "0.warm.1_a0.fail-sync.1_a0.write.c0_when-r1-down.write.c1\
                  _when-r1-normal.write.c2_a0.expect-same-log";
    let sim = simulate(&format!("v=1&clients=3&load=0&do={script}"), 600);
    assert_eq!(sim.simulator().story_failure(), None);
    assert_eq!(sim.story_done(), 6);
    assert_eq!(sim.totals().replies, 3 + 3);
}

#[test]
fn failed_fsync_during_boot_restarts_the_boot() {
    let script = "300.crash.1_310.fail-sync.1_320.restart.1";
    let sim = simulate_to_convergence(&format!("v=1&load=0.5&act={script}"), 1_000);
    let totals = sim.totals();
    assert_eq!((totals.failed_syncs, totals.restarts), (1, 2));
}

#[test]
fn quiesce_phase_restarts_replicas_stopped_by_a_failed_fsync() {
    for seed in 1..=10 {
        let script = "300.fail-sync.0_300.fail-sync.1_300.fail-sync.2_310.settle";
        let sim = simulate_to_convergence(&format!("v=1&seed={seed}&load=1&act={script}"), 320);
        assert!(sim.totals().failed_syncs > 0, "{seed}");
        // Without the quiesce phase, a stopped replica would stay down for 100 ticks.
        let is_restart = |kind: &EventKind| matches!(kind, EventKind::Restarted { .. });
        assert_eq!(
            first_event_tick(&sim, Tick(300), is_restart),
            Some(Tick(310)),
            "{seed}"
        );
    }
}

#[test]
fn single_stepping_through_failed_fsyncs_keeps_the_run_hash() {
    let url = "v=1&partitions=3&clients=4&load=1&act=200.fail-sync.0_400.fail-sync.1";
    let whole = simulate(url, 800);
    let mut stepped = simulation_from_url(url);
    while stepped.cursor().tick < Tick(800) {
        stepped.advance_event(10);
    }
    stepped.advance_to(whole.cursor());
    assert_eq!(whole.totals().failed_syncs, 2);
    assert_eq!(hashes(&stepped), hashes(&whole));
}

// Failed reads.

#[test]
fn boot_retries_failed_reads() {
    // The snapshot is read last. Treating a failed read as corruption would cause a state transfer.
    let mut failed = 0;
    for wait in 0..12 {
        let script = format!("2000.crash.1_2010.restart.1_{}.fail-read.1", 2010 + wait);
        let url = format!("v=1&pipeline=4&slots=16&load=1&act={script}");
        let sim = simulate_to_convergence(&url, 3_000);
        failed += sim.totals().failed_reads;
        assert_eq!(sim.totals().transfers, 0, "{wait}");
        assert_eq!(count_protocol_events(&sim, is_unreadable), 0, "{wait}");
    }
    assert!(failed >= 8, "{failed}");
}

fn is_unreadable(_: ReplicaId, event: &ProtocolEvent) -> bool {
    matches!(
        event,
        ProtocolEvent::State(SnapshotEvent::StateUnreadable { .. })
    )
}

#[test]
fn repair_server_retries_a_failed_read_without_a_second_request() {
    let script = "100.crash.1_400.crash.2_400.fail-read.0_410.restart.1";
    let sim = simulate_to_convergence(&format!("v=1&load=0.3&delay-mean=1&act={script}"), 1_500);
    // R1 has eight ops.
    let is_asking = |replica, event: &ProtocolEvent| {
        replica == R1 && matches!(event, ProtocolEvent::RepairRequested { from, .. } if from.0 == 9)
    };
    assert_eq!(sim.totals().failed_reads, 1);
    assert_eq!(count_protocol_events(&sim, is_asking), 1);
}

// Full disks.

fn checkpoint(sim: &Simulation, replica: ReplicaId) -> u64 {
    inspect_replica(sim, replica, GROUP_PARTITION_0, Replica::checkpoint).0
}

#[test]
fn full_disk_blocks_checkpoints_until_space_is_freed() {
    let mut sim = simulate(
        "v=1&load=1&delay-mean=1&act=200.fill.1_4000.fill.1.off",
        200,
    );
    let before = checkpoint(&sim, R1);
    sim.advance_ticks(3_799);
    assert_eq!(checkpoint(&sim, R1), before);
    assert!(
        checkpoint(&sim, ReplicaId(2)) > before + 100,
        "the other replicas keep checkpointing"
    );
    let is_waiting = |replica, event: &ProtocolEvent| {
        let newcomer = match event {
            ProtocolEvent::Hosting(HostEvent::NoRoom { newcomer }) => newcomer,
            _ => return false,
        };
        replica == R1 && matches!(newcomer, Allocation::Snapshot { .. })
    };
    assert_eq!(
        count_protocol_events(&sim, is_waiting),
        1,
        "the full disk is reported once"
    );
    sim.advance_ticks(1_000);
    let behind = checkpoint(&sim, ReplicaId(2)) - checkpoint(&sim, R1);
    assert!(behind <= 32, "{behind}");
    assert_converges(&mut sim);
}

#[test]
fn primary_with_a_full_disk_is_replaced() {
    let mut sim = simulate("v=1&load=1&delay-mean=1&act=200.fill.0", 4_000);
    let is_primary = inspect_replica(&sim, R1, GROUP_PARTITION_0, Replica::is_primary);
    assert!(is_primary);
    let replies = sim.totals().replies;
    sim.advance_ticks(500);
    assert!(sim.totals().replies > replies + 20);
    assert_eq!(sim.violations(), []);
}

#[test]
fn cluster_with_full_disks_stalls_until_space_is_freed() {
    let fill = "200.fill.0_200.fill.1_200.fill.2";
    let free = "6000.fill.0.off_6000.fill.1.off_6000.fill.2.off";
    let url = format!("v=1&load=1&delay-mean=1&act={fill}_{free}");
    let mut sim = simulate(&url, 3_000);
    let replies = sim.totals().replies;
    sim.advance_ticks(2_900);
    assert_eq!(sim.totals().replies, replies);
    sim.advance_ticks(3_000);
    assert!(sim.totals().replies > replies + 100);
    assert_converges(&mut sim);
}

#[test]
fn rebuild_on_a_full_disk_waits_until_space_is_freed() {
    let script = "300.crash.1_301.wipe.1_302.fill.1_303.restart.1";
    let url = format!("v=1&load=0.5&partitions=2&act={script}_2000.fill.1.off");
    let mut sim = simulate(&url, 1_999);
    assert_eq!(sim.totals().rebuilds, 0);
    sim.advance_ticks(1_500);
    assert_eq!(sim.totals().rebuilds, 3);
    assert_converges(&mut sim);
}

// Overwriting truncated entries.

/// Fast view changes, and no request but those in the script.
const SCRIPTED: &str = "load=0&delay-mean=1&heartbeat=5&heartbeat-wait=20&retry=10000";

#[test]
fn a_write_that_waited_for_a_superblock_does_not_overwrite_a_newer_op() {
    check_overtaken_write(1);
}

#[test]
fn ci_a_write_that_waited_for_a_superblock_does_not_overwrite_a_newer_op() {
    check_overtaken_write(6);
}

fn check_overtaken_write(seeds: u64) {
    // R4 receives op 7 from three primaries. The first write is slow, the second waits for its
    // slot, and the third for a slow superblock write. Either slow write may complete first.
    let script = "0.warm.1_a20.cut.04-123_a0.slow.4.1000_a0.write.c0.to0_when-r4-head-7.slow.4.1\
        _when-r1-primary.heal_when-r4-normal-v1.expect-r0-normal-v1_a8.cut.14-023_a0.write.c1.to1\
        _when-r2-primary.slow.4.1000_a0.heal_when-r4-normal-v2.slow.4.1_a0.write.c2.to2";
    for seed in 1..=seeds {
        let link = format!("v=1&seed={seed}&replicas=5&clients=3&{SCRIPTED}&do={script}");
        let mut sim = simulate(&link, 2_500);
        assert_reached(&sim, Mark::QueuedWriteOvertaken);
        let wal = |replica| {
            sim.simulator()
                .wal_prepares(ReplicaId(replica), GROUP_PARTITION_0)
        };
        assert_eq!(wal(4), wal(2), "{link}");
        assert_converges(&mut sim);
    }
}

#[test]
fn a_torn_overwrite_of_a_truncated_entry_does_not_block_a_view_change() {
    // R0 tears the write that replaces its op 5. Without R1, the next view needs R0's nack.
    let script = "0.warm.1_a20.cut.0-12_a0.write.c0.to0_when-r1-primary.heal\
        _when-r0-normal-v1.filter.1to2.Prepare_a20.slow.0.100_a0.tear.0_a0.write.c1.to1\
        _when-r0-head-5.crash.1_a1.crash.0_a0.slow.0.1_a1.restart.0_a0.expect-r2-primary";
    let mut sim = simulate(&format!("v=1&clients=2&{SCRIPTED}&do={script}"), 2_000);
    assert!(inspect_replica(
        &sim,
        ReplicaId(2),
        GROUP_PARTITION_0,
        Replica::accepts_requests
    ));
    assert_reached(&sim, Mark::TornOverwrite);
    assert_converges(&mut sim);
}
