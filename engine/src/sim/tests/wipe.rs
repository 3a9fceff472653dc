//! After a disk wipe, the replica rebuilds every group, or the stall is provably unavoidable.

use vsr::Replica;
use vsr::events::host::HostEvent;
use vsr::events::protocol::{Ignored, ProtocolEvent};
use vsr::ids::{GROUP_METADATA, GROUP_PARTITION_0, ReplicaId};
use vsr::io::Status;
use vsr::kind::MessageKind;

use crate::oracle::Invariant;
use crate::run::{Simulation, VerdictKind};
use crate::scenario::{Action, Verb};
use crate::testing::{
    assert_converges, assert_verdict, count_protocol_events, hashes, hosting_events,
    inspect_replica, rejection_reasons, simulate, simulate_and_quiesce, simulate_to_convergence,
    simulation_from_url,
};

/// Returns the replica of every event that created a new, empty group.
fn group_initializers(sim: &Simulation) -> Vec<ReplicaId> {
    let events = hosting_events(sim).into_iter();
    let created = events.filter(|(_, _, event)| *event == HostEvent::Created);
    created.map(|(replica, ..)| replica).collect()
}

fn rebuild_count(sim: &Simulation) -> usize {
    count_protocol_events(sim, |_, event| {
        matches!(event, ProtocolEvent::Rebuilt { .. })
    })
}

#[test]
fn wiped_backup_rebuilds_every_group_under_load() {
    let script = "a300.crash.2_a20.wipe.2_a20.restart.2";
    let sim = simulate_to_convergence(&format!("v=1&partitions=2&load=1&do={script}"), 3_000);
    let totals = sim.totals();
    assert_eq!((totals.wipes, totals.rebuilds), (1, 3));
    assert!(totals.replies > 100);
    assert_eq!(
        group_initializers(&sim),
        [],
        "a wiped replica initializes no group"
    );
}

/// Only R0 and R2 have the log, which ends at a checkpoint. R2 loses power just after its rebuild.
#[test]
fn disk_that_is_rebuilt_from_a_snapshot_can_replace_the_other_copy() {
    let mut second_wipes = 0;
    for delay in 0..10 {
        let url = format!(
            "v=1&load=0&slots=16&pipeline=4&do=0.warm.1_a0.filter.02to1.Prepare-RepairPrepare-StateChunk\
             _a0.load.1000000_when-commit-32.load.0_a100.crash.2_a0.wipe.2_a1.restart.2\
             _when-r2-normal.expect-r2-commit-32_a{delay}.crash.2_a0.crash.0"
        );
        let mut sim = simulate(&url, 1_000);
        assert_eq!(rebuild_count(&sim), 2);
        if sim
            .simulator()
            .is_within_atlas(Action::of(Verb::Wipe(ReplicaId(0))))
        {
            sim.apply_text("wipe.0").unwrap();
            second_wipes += 1;
        }
        sim.advance_ticks(1);
        sim.heal();
        assert_converges(&mut sim);
        assert_eq!(sim.totals().acked_ops_lost, 0, "{url}");
    }
    assert!((1..10).contains(&second_wipes), "{second_wipes}");
}

#[test]
fn a_wiped_primary_is_replaced_and_rebuilt() {
    for replicas in [3, 4, 5] {
        let script = "a300.crash.0_a1.wipe.0_a1.restart.0";
        let url = format!("v=1&replicas={replicas}&load=1&do={script}");
        let sim = simulate_to_convergence(&url, 4_000);
        assert_eq!(sim.totals().rebuilds, 2, "{replicas}");
        assert!(sim.totals().view_changes >= 2);
    }
}

#[test]
fn rebuild_completes_despite_crashes_and_a_second_wipe() {
    for pause in [1, 3, 5, 10, 20, 40] {
        let script = format!(
            "a300.crash.1_a1.wipe.1_a1.restart.1_a{pause}.crash.1_a1.restart.1_a{pause}.crash.1_a1.wipe.1_a1.restart.1"
        );
        let sim = simulate_to_convergence(&format!("v=1&partitions=2&load=1&do={script}"), 3_000);
        assert!(sim.totals().rebuilds >= 3, "{pause}");
        assert_eq!(group_initializers(&sim), [], "{pause}");
    }
}

#[test]
fn rebuild_uses_state_transfer_for_checkpointed_ops() {
    let script = "a2000.crash.2_a1.wipe.2_a1.restart.2";
    let url = format!("v=1&pipeline=4&slots=16&clients=4&load=1&do={script}");
    let sim = simulate_to_convergence(&url, 6_000);
    assert!(sim.totals().transfers > 0);
}

/// R2 never receives a write. R1 acks it, loses its disk, and recovers the write in its rebuild
/// before the ack arrives. Then the primary, R0, crashes.
const LAST_COPY_IS_REBUILT: &str = "v=1&load=0&retry=100&delay-mean=1&do=0.warm.1\
    _a60.hold.1to0.PrepareOk_a0.filter.0to2.Prepare-RepairPrepare-StartView_a0.write.c0.to0\
    _when-r1-head-3.expect-r0-head-3_a20.crash.1_a0.wipe.1_a0.restart.1\
    _when-r1-normal-v0.expect-r1-head-3_a20.release.1to0\
    _when-replied-c0-2.crash.0_a0.heal_when-r1-primary-v1.expect-r2-normal-v1_a0.expect-same-log-12";

#[test]
fn acked_write_survives_on_a_rebuilt_replica_alone() {
    let sim = simulate_to_convergence(LAST_COPY_IS_REBUILT, 10_000);
    assert_eq!(sim.totals().replies, 2);
    assert_eq!(sim.simulator().story_failure(), None);
}

#[test]
fn write_lost_after_a_wipe_is_a_violation() {
    let url = format!("{LAST_COPY_IS_REBUILT}&mutations=M03");
    let sim = simulate(&url, 10_000);
    let found = sim.violations();
    let found: Vec<Invariant> = found.iter().map(|found| found.property).collect();
    assert!(found.contains(&Invariant::MonotonicCommits), "{found:?}");
    assert!(found.contains(&Invariant::Durability), "{found:?}");
}

#[test]
fn wiping_two_of_three_replicas_is_an_expected_stall() {
    let script = "a300.crash.1_a1.crash.2_a1.wipe.1_a1.wipe.2_a1.restart.1_a1.restart.2";
    let sim = simulate_and_quiesce(&format!("v=1&load=1&do={script}"), 2_000);
    assert_verdict(&sim, VerdictKind::Excused);
}

#[test]
fn restarted_primary_cannot_rebuild_a_peer_before_a_view_change() {
    // Without R3, R0 and R2 are too few for a view change, and the restarted R0 cannot act as
    // primary until one completes.
    let script = "300.crash.1_301.wipe.1_302.crash.0_303.cut.012-3_304.restart.1";
    let mut excused = 0;
    for seed in 1..=12 {
        let url = format!("v=1&seed={seed}&replicas=4&load=0.1&do={script}");
        let verdict = simulate_and_quiesce(&url, 1_000).verdict();
        assert_eq!(verdict.kind, VerdictKind::Converged, "{url}");
        excused += u32::from(
            verdict
                .text
                .contains("Stalled until every fault was healed"),
        );
    }
    assert!(excused > 1, "runs whose core excludes R3: {excused}");
}

#[test]
fn wiped_replica_cannot_vote_out_a_partially_connected_primary() {
    // Only R3 receives R0's messages. While R1 is rebuilding, R2 and R4 supply only two of the
    // three votes needed for a view change.
    let script = "1.warm.3_300.crash.1_301.wipe.1_302.mute.0-124_303.restart.1";
    let mut excused = 0;
    for seed in 1..=20 {
        let url = format!("v=1&seed={seed}&replicas=5&load=0&do={script}");
        let verdict = simulate_and_quiesce(&url, 1_000).verdict();
        excused += u32::from(verdict.text.contains("only the primary R0"));
    }
    assert!(excused > 0, "some run's core excludes R0");
}

#[test]
fn two_replica_cluster_rebuilds_a_wiped_backup_but_not_a_wiped_primary() {
    for (wiped, expected) in [(1, VerdictKind::Converged), (0, VerdictKind::Excused)] {
        let script = format!("a300.crash.{wiped}_a1.wipe.{wiped}_a1.restart.{wiped}");
        let sim = simulate_and_quiesce(&format!("v=1&replicas=2&load=1&do={script}"), 2_000);
        assert_verdict(&sim, expected);
    }
}

#[test]
fn wiped_single_replica_stalls_instead_of_starting_empty() {
    let script = "a300.crash.0_a1.wipe.0_a1.restart.0";
    let sim = simulate_and_quiesce(&format!("v=1&replicas=1&load=1&do={script}"), 1_000);
    assert_verdict(&sim, VerdictKind::Excused);
    let status = inspect_replica(&sim, ReplicaId(0), GROUP_METADATA, Replica::status);
    assert_eq!(status, Status::Rebuilding);
}

#[test]
fn wiping_a_running_replica_is_rejected() {
    let sim = simulate("v=1&load=0&act=10.wipe.1", 20);
    assert_eq!(sim.totals().wipes, 0);
    let expected = "R1 is running; crash it before wiping its disk";
    assert_eq!(rejection_reasons(&sim), [expected]);
}

#[test]
fn groups_created_before_a_wipe_are_rebuilt_and_later_ones_start_empty() {
    let script = "1.warm.2_a50.create.c0_a100.crash.0_a1.wipe.0_a1.restart.0_a1500.create.c1";
    let sim = simulate_to_convergence(&format!("v=1&load=0&clients=2&do={script}"), 4_000);
    assert_eq!(rebuild_count(&sim), 3);
    let group_initializers = group_initializers(&sim);
    let by_zero = group_initializers
        .iter()
        .filter(|&&replica| replica == ReplicaId(0));
    assert_eq!(by_zero.count(), 2, "once before its wipe, once after");
}

#[test]
fn two_disks_may_be_wiped_in_turn_while_a_view_change_carries_over_a_creation() {
    for durability in ["persisted", "replicated"] {
        let url = format!(
            "v=1&plane=mixed&load=0&durability={durability}&act=20.write.c0.meta\
             _90.filter.012to012.PrepareOk_95.create.c0_110.crash.0_111.wipe.0_112.restart.0\
             _500.crash.2_501.wipe.2_502.restart.2_900.filter.012to012.none_1500.write.c0.g1"
        );
        let sim = simulate_to_convergence(&url, 2_000);
        assert!(sim.record().oracles.is_within_atlas());
        assert_eq!(group_initializers(&sim).len(), 3, "{url}");
    }
}

/// Only R0 knows that the creation is committed. Had it opened the group and prepared a request, it would prepare
/// another one at the same op and view after its wipe.
#[test]
fn replica_does_not_serve_a_group_that_a_wipe_would_make_it_forget() {
    let url = "v=1&plane=mixed&load=0&clients=2&delay-mean=1&act=20.write.c0.meta_90.filter.0to12.Commit.meta\
               _95.create.c0_110.write.c0.g1_130.crash.0_130.filter.012to012.PrepareOk.meta_131.wipe.0\
               _132.restart.0_400.write.c1.g1_500.heal";
    let mut sim = simulate(url, 129);
    assert_eq!((sim.groups().len(), group_initializers(&sim).len()), (3, 0));
    sim.advance_ticks(1_000);
    assert_converges(&mut sim);
    assert_eq!(group_initializers(&sim).len(), 3);
}

/// R0 and R1 serve the group without R2, and crash. Only R1's superblock says that the creation is committed.
#[test]
fn served_group_is_rebuilt_although_no_running_replica_knew_of_its_creation() {
    let url = "v=1&plane=mixed&load=0&delay-mean=1&act=20.write.c0.meta_90.cut.01-2_95.create.c0\
               _130.write.c0.g1_180.crash.0_180.crash.1_181.wipe.0_181.heal\
               _182.filter.012to012.PrepareOk.meta_183.restart.0_183.restart.1_2000.heal";
    let sim = simulate_to_convergence(url, 2_500);
    let mut initializers = group_initializers(&sim);
    initializers.sort_unstable();
    assert_eq!(initializers, [0, 1, 2].map(ReplicaId));
    assert_eq!(rebuild_count(&sim), 3);
}

#[test]
fn backups_open_a_group_although_the_metadata_primary_cannot_fsync() {
    let url = "v=1&plane=mixed&load=0&act=20.write.c0.meta_90.slow.0.1000_95.create.c0";
    let mut initializers = group_initializers(&simulate(url, 200));
    initializers.sort_unstable();
    assert_eq!(initializers, [ReplicaId(1), ReplicaId(2)]);
}

#[test]
fn lost_reports_of_a_creation_are_resent() {
    let url = "v=1&plane=mixed&load=0&act=20.write.c0.meta_90.filter.12to012.Commit_95.create.c0\
               _300.filter.12to012.none";
    let mut sim = simulate(url, 299);
    assert!(!group_initializers(&sim).contains(&ReplicaId(0)));
    sim.advance_ticks(200);
    assert_eq!(group_initializers(&sim).len(), 3);
}

#[test]
fn wipes_among_heavy_faults_lose_nothing() {
    let mut rebuilds = 0;
    for seed in 0..12 {
        let replicas = [3, 5][seed as usize % 2];
        let script = "a200.crash.1_a10.wipe.1_a10.restart.1_a900.crash.2_a10.wipe.2_a10.restart.2";
        let url = format!(
            "v=1&seed={seed}&replicas={replicas}&clients=3&partitions=2&faults=heavy&load=1\
             &pipeline=4&slots=16&do={script}"
        );
        let sim = simulate_and_quiesce(&url, 3_000);
        assert_ne!(sim.verdict().kind, VerdictKind::Stuck, "{url}");
        rebuilds += sim.totals().rebuilds;
    }
    assert!(rebuilds > 40, "{rebuilds}");
}

#[test]
fn random_wipes_hit_one_disk_at_a_time_and_need_a_peer() {
    for (replicas, expected) in [(3, true), (5, true), (2, true), (1, false)] {
        let url = format!(
            "v=1&seed=4&replicas={replicas}&load=0.3&crash=0.01&restart=0.02&wipe=0.02&min-survivors=1"
        );
        let mut sim = simulation_from_url(&url);
        let mut wipes = 0;
        for _ in 0..6_000 {
            sim.advance_ticks(1);
            let simulator = sim.simulator();
            let is_unrebuilt = |r: &u8| {
                let superblock = simulator.superblock_of(ReplicaId(*r), GROUP_METADATA);
                superblock.is_none_or(|superblock| superblock.rebuilding)
            };
            let unrebuilt = (0..replicas).filter(is_unrebuilt).count();
            assert!(unrebuilt <= 1, "{replicas}");
            wipes = sim.totals().wipes;
        }
        assert_eq!(wipes > 2, expected, "{replicas}: {wipes}");
    }
}

#[test]
fn runs_with_wipes_are_deterministic() {
    let url = "v=1&seed=3&clients=2&partitions=2&faults=heavy&load=1&do=a200.crash.1_a10.wipe.1_a10.restart.1";
    let [one, other] = [(); 2].map(|()| hashes(&simulate(url, 1_500)));
    assert_eq!(one, other);
}

#[test]
fn replicated_durability_survives_a_wipe_and_a_primary_restart() {
    let url = "v=1&durability=replicated&act=500.crash.2_500.wipe.2_510.crash.0_550.restart.0_550.restart.2";
    let sim = simulate_to_convergence(url, 3_000);
    let totals = sim.totals();
    assert_eq!((totals.crashes, totals.wipes, totals.rebuilds), (2, 1, 2));
    assert_eq!(sim.simulator().loss_report(), None);
}

/// R4 rebuilds from the log of view 0, whose ops 24 and 25 are uncommitted. View 1 replaces both. Before R4 learns
/// of that view, it is offered the snapshot of the new op 24. Neither its own op 25 nor the StartView that is still
/// in flight would fit that.
#[test]
fn a_rebuild_refuses_a_snapshot_from_a_later_view() {
    for (seed, fault) in [(211, "filter"), (6, "hold"), (7, "hold"), (9, "hold")] {
        let url = format!(
            "v=1&seed={seed}&replicas=5&clients=2&load=0&retry=100&pipeline=4&slots=16\
            &do=0.warm.10_a0.write.c0_when-commit-23.crash.4_a0.wipe.4\
            _a20.filter.0to123.Prepare-RepairPrepare_a0.write.c0_a0.write.c1\
            _a0.filter.4to0123.RequestStateTransfer_when-r0-disk-25.restart.4\
            _when-r4-head-25.cut.0-1234_a0.{fault}.123to4.StartView\
            _when-r1-commit-25.expect-same-log-123_a100.filter.4to123.none\
            _a300.heal_a0.expect-same-log-01234"
        );
        let sim = simulate_to_convergence(&url, 2_500);
        let refusals = count_protocol_events(&sim, |_, event| {
            matches!(
                event,
                ProtocolEvent::MessageIgnored {
                    kind: MessageKind::StateTransferTarget,
                    reason: Ignored::NewerView { .. },
                    ..
                }
            )
        });
        assert!(refusals > 0, "{url}");
        assert_eq!(rebuild_count(&sim), 2);
    }
}

#[test]
fn group_that_was_only_prepared_during_two_rebuilds_is_created_as_new() {
    let url = "v=1&seed=1&plane=mixed&load=0&act=20.write.c0.meta_140.filter.012to012.PrepareOk\
               _141.crash.2_142.wipe.2_145.create.c0_160.restart.2\
               _260.crash.1_261.wipe.1_262.restart.1_400.filter.012to012.none";
    let sim = simulate_to_convergence(url, 600);
    assert_eq!(group_initializers(&sim).len(), 3);
}

#[test]
fn each_wipe_gets_a_higher_incarnation_in_every_group() {
    let wipe = "a300.crash.2_a1.wipe.2_a1.restart.2_a300.crash.2_a1.restart.2";
    for durability in ["persisted", "replicated"] {
        let url = format!("v=1&durability={durability}&do={wipe}_{wipe}");
        let sim = simulate_to_convergence(&url, 1_500);
        for &group in sim.simulator().group_ids() {
            let group = sim.simulator().group(ReplicaId(2), group).unwrap();
            assert_eq!(group.borrow().replica.incarnation().0, 2_000_001);
        }
    }
}

/// R2's disk hangs during the write that ends its rebuild, so the power cut restarts the rebuild. If R2's vote had
/// deposed R0, the view change would wait for R2, and R2 for a primary.
#[test]
fn rebuilt_replica_votes_only_once_the_end_of_its_rebuild_is_durable() {
    let url = "v=1&load=0&delay-mean=1&replication-quorum=2&view-change-quorum=3\
        &act=100.crash.2_101.wipe.2_102.restart.2_127.hang.2_130.filter.1to0.PrepareOk_130.write.c0.to0";
    let view =
        |sim: &Simulation| inspect_replica(sim, ReplicaId(0), GROUP_PARTITION_0, Replica::view).0;

    let power_cut = format!("{url}_2000.crash.2_2001.hang.2.off_2002.restart.2_2003.heal");
    let mut sim = simulate(&power_cut, 1_999);
    assert_eq!((rebuild_count(&sim), view(&sim)), (2, 0));
    let votes = count_protocol_events(&sim, |replica, event| {
        replica == ReplicaId(2) && matches!(event, ProtocolEvent::LeaveVoted { .. })
    });
    assert_eq!(votes, 0, "the trace shows no vote that was not sent");
    sim.advance_ticks(10);
    assert_converges(&mut sim);
    assert_eq!((rebuild_count(&sim), sim.totals().replies), (3, 1));

    let write_completes = format!("{url}_1900.filter.2to0.PrepareOk_2000.hang.2.off");
    assert_eq!(view(&simulate(&write_completes, 2_200)), 1);
}

#[test]
fn a_late_request_that_overtakes_the_start_view_does_not_depose_a_rebuilt_primary() {
    let script = "0.warm.1_a0.crash.1_a0.wipe.1_a0.delay.1to02.500_a0.restart.1_a30.delay.1to02.0\
        _a300.hold.1to02.RequestRebuild-StartView_a300.step-down.0";
    let filters = ["StartView", "StartView-DoViewChange"];
    for (seed, dropped) in (1..=20).zip(filters.iter().cycle()) {
        let script =
            format!("{script}_a0.filter.1to02.{dropped}_when-r1-primary.release.1to02_a20.heal");
        let sim = simulate_to_convergence(&format!("v=1&seed={seed}&load=0&do={script}"), 1_500);
        assert_eq!(sim.story_done(), sim.run().story.actions().len());
        assert_eq!(sim.primary(), Some(ReplicaId(1)), "seed {seed}");
    }
}

#[test]
fn a_vote_to_leave_stops_counting_once_its_sender_is_known_to_be_wiped() {
    // R2 votes and is rebuilt. Its vote arrives before or after that, and has not expired when R1 votes alone.
    let cluster = "v=1&load=0&heartbeat=7&heartbeat-wait=40&vote-expiry=2000";
    for hold in ["", "_1.hold.2to01.StartViewChange"] {
        let url = format!(
            "{cluster}&act=1.cut.0-2{hold}_100.crash.2_120.wipe.2_120.join.0-2_121.restart.2_500.heal_510.cut.0-1"
        );
        let sim = simulate(&url, 700);
        assert!(sim.totals().rebuilds > 0, "{url}");
        assert_eq!(sim.totals().view_changes, 0, "{url}");
    }
}
