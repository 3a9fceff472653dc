//! Schedules that attack the promises of `docs/membership.md`, each on ten seeds.

use vsr::events::mark::Mark;
use vsr::ids::ReplicaId;

use crate::explain::account::account;
use crate::run::{Simulation, VerdictKind};
use crate::scenario::Setting;
use crate::testing::{
    assert_converges, assert_reached, simulate, simulate_and_quiesce, simulation_from_url,
};

/// Plays a script to its end, calls `check`, and quiesces. The run must converge with nothing lost.
fn play_and(script: &str, check: impl Fn(&mut Simulation)) {
    for seed in 1..=10 {
        let url = format!("v=1&seed={seed}&{script}");
        let mut sim = simulation_from_url(&url);
        let has_ended = sim.run_until(20_000, |it| {
            !it.simulator().script.story.is_active(it.run())
        });
        assert!(has_ended, "{url}: {:?}", sim.verdict());
        check(&mut sim);
        sim.quiesce();
        let verdict = sim.verdict();
        assert_eq!(sim.violations(), [], "{url}");
        assert!(
            verdict.kind == VerdictKind::Converged && !verdict.text.contains("lost"),
            "{url}: {verdict:?}"
        );
    }
}

fn play(script: &str) {
    play_and(script, |_| {});
}

fn assert_told(sim: &Simulation, words: &str) {
    let lines = account(sim);
    assert!(lines.iter().any(|it| it.text.contains(words)), "{lines:?}");
}

fn assert_no_outage(sim: &Simulation) {
    let waits = sim.outages();
    assert!(waits.iter().all(|it| it.ticks < 100), "{waits:?}");
}

#[test]
fn a_restored_handover_does_not_let_a_wiped_replica_reuse_an_incarnation() {
    play(
        "replicas=6&members=012&load=0&delay-mean=1&do=0.warm.1_a20.filter.0to12.Prepare.g0\
        _a0.filter.1to02.StartView-Commit.g0_a0.members.345_when-r0-disk-3.crash.0_when-r1-primary.crash.3_a0.wipe.3\
        _a0.restart.3_a50.crash.1_a0.restart.0_a0.filter.3to45.DoViewChange.g0_when-r4-primary.expect-same-log-345\
        _a20.filter.4to35.Commit.g0_a0.filter.3to4.StartViewChange-DoViewChange.g0_a0.filter.3to5.StartViewChange.g0\
        _a0.hold.3to5.DoViewChange.g0_when-r3-voted-v2.crash.3_a0.wipe.3_a0.filter.4to35.none.g0_a0.restart.3\
        _when-r3-normal.filter.4to5.Prepare.g0_a0.write.c0.to4_when-replied-c0-2.release.3to5_a10.heal",
    );
}

#[test]
fn a_retired_replicated_configuration_does_not_come_back() {
    play(
        "replicas=6&members=012&durability=replicated&load=0&do=0.warm.1_a20.crash.2_a0.members.345_when-config-2.crash.1\
        _a0.corrupt.1.op3.prepare_when-reconfigured.crash.0_a0.wipe.0_a0.cut.12-345_a0.restart.1_a0.restart.2\
        _a600.restart.0_a200.write.c0.to1_a50.heal",
    );
}

#[test]
fn a_seal_outlasts_the_corruption_of_its_whole_wal_slot() {
    play(
        "replicas=6&members=012&durability=replicated&load=0&do=0.warm.1_a20.crash.2_a0.members.345_when-config-2.crash.1\
        _a0.corrupt.1.op3.prepare_a0.corrupt.1.op3.header_when-reconfigured.crash.0_a0.wipe.0_a0.cut.12-345_a0.restart.1\
        _a0.restart.2_a600.restart.0_a200.write.c0.to1_a50.heal",
    );
}

#[test]
fn the_members_change_again_only_once_every_topic_partition_has_followed() {
    play(
        "replicas=9&members=012&load=0&do=0.warm.1_a0.pause.8_a0.members.345_when-config-2.meta.crash.0_a0.members.678\
        _a200.cut.012-345678_a0.resume.8_a400.expect-not-config-3.0.meta_a0.heal_a0.restart.0_when-reconfigured.crash.3\
        _a0.wipe.3_a0.crash.4_a0.wipe.4_a0.write.c0_a0.expect-reply",
    );
}

#[test]
fn a_removed_member_learns_of_a_topic_partition_that_still_needs_it() {
    play(
        "replicas=4&members=012&durability=replicated&load=0&do=0.warm.1_a0.members.013_when-sealed.meta.crash.3\
        _when-reconfigured.create.c0_a200.members.012_when-config-3.meta.crash.0_a0.crash.1_a1.restart.0_a0.restart.1\
        _a2000.restart.3",
    );
}

#[test]
fn a_new_member_ignores_a_start_view_that_is_older_than_its_snapshot() {
    play(
        "replicas=4&members=012&load=0&do=0.warm.1_a0.hold.0to3.StartView.g0_a0.filter.012to3.StateTransferTarget.g0\
        _a0.members.013_when-reconfigured.load.1000000_when-commit-18.crash.1_a0.restart.1\
        _when-r1-normal.filter.1to3.none.g0_when-r3-member.release.0to3",
    );
}

#[test]
fn growing_from_two_members_survives_a_wipe() {
    play(
        "members=01&load=0&do=0.warm.1_a0.members.012_when-sealed.meta.crash.1_a0.wipe.1_a1.restart.1",
    );
}

#[test]
fn shrinking_to_two_members_survives_a_wipe_of_the_backup() {
    play(
        "load=0&do=0.warm.1_a0.members.01_when-sealed.meta.crash.1_a0.wipe.1_when-config-2.meta.restart.1\
        _a0.expect-reconfigured",
    );
}

#[test]
fn the_old_members_replace_the_only_snapshot_of_a_handover() {
    play(
        "replicas=4&members=012&durability=replicated&load=0&do=0.warm.1_a0.members.013_when-config-2.crash.1_a0.crash.2\
        _a0.crash.3_a50.crash.0_a0.corrupt-snapshot.0_a0.restart.0_a0.restart.1_a0.restart.2_a0.restart.3",
    );
}

#[test]
fn a_spare_replaces_the_only_members_corrupt_snapshot() {
    play(
        "load=0&do=0.warm.1_a0.members.0_a200.crash.0_a0.corrupt-snapshot.0_a0.restart.0_a0.write.c0_a0.expect-reply",
    );
}

#[test]
fn a_withdrawn_handover_stops_counting_once_no_view_can_restore_it() {
    play(
        "replicas=4&members=012&load=0&do=0.warm.1_a0.filter.0to12.Prepare_a0.members.013_when-sealed.meta.crash.0\
        _a0.members.012_when-r1-primary.meta.heal_a0.write.c0.meta_a1000.restart.0_a0.expect-reconfigured",
    );
}

#[test]
fn the_only_member_rebuilds_a_wiped_spare() {
    play(
        "load=0&do=0.warm.1_a0.members.0_when-reconfigured.crash.1_a0.wipe.1_a1.restart.1_a0.members.01\
        _a0.expect-reconfigured",
    );
}

#[test]
fn a_machine_that_slept_through_a_change_finds_the_new_members() {
    play(
        "replicas=6&members=012&load=0&do=0.warm.1_a0.crash.2_a0.members.345_when-reconfigured.crash.0_a0.crash.1\
        _a500.restart.2_a0.expect-r2-normal_a0.expect-not-r2-member",
    );
}

#[test]
fn a_change_to_members_that_cannot_serve_waits_says_why_and_can_be_withdrawn() {
    for (faults, members, reason) in [
        ("100.hang.1", "01", "R1 to fsync in time"),
        ("100.slow.3.100", "013", "R3 to fsync in time"),
        ("100.fill.3_a0.fill.4", "034", "disk space on R3 and R4"),
        ("100.mute.3-4", "34", "working links between R3 and R4"),
    ] {
        let script = format!(
            "replicas=5&members=012&load=0.1&do={faults}_a100.members.{members}_a700.expect-reply"
        );
        play_and(&script, |sim| {
            assert_told(sim, &format!("is waiting for {reason}"));
            sim.act("members.012").unwrap();
            sim.advance_ticks(5);
            assert!(sim.simulator().cluster.is_reconfigured());
            assert_no_outage(sim);
        });
    }
}

#[test]
fn a_primary_without_a_successor_keeps_serving_and_says_why() {
    play_and(
        "replicas=4&load=0.1&do=100.crash.2_a0.crash.3_a100.step-down.0_a700.expect-r0-primary-v0.0",
        |sim| {
            assert_told(
                sim,
                "R0 did not step down, because a successor needed R2 and R3 to respond",
            );
            assert_no_outage(sim);
        },
    );
}

#[test]
fn stepping_down_skips_a_dead_successor() {
    play_and(
        "load=1&do=100.crash.1_a100.step-down.0_a200.expect-r2-primary-v2.0",
        |sim| assert_no_outage(sim),
    );
}

#[test]
fn a_primary_with_a_hung_disk_steps_down() {
    play("load=0&do=0.warm.1_a50.hang.0_a0.step-down.0_a0.expect-r1-primary.100");
}

#[test]
fn an_idle_client_is_redirected_long_after_a_step_down() {
    play("load=0&do=0.warm.1_a50.step-down.0_a1000.write.c0_a0.expect-reply.100");
}

#[test]
fn a_request_that_comes_too_late_for_the_last_change_is_never_reported_as_done() {
    let changes = "_when-reconfigured.members.013_when-reconfigured.members.012".repeat(14);
    let script = format!(
        "replicas=5&members=012&load=0&do=0.warm.1_a0.members.013_when-reconfigured.members.012{changes}\
        _when-sealed.meta.members.234_a300.expect-config-31.0_a0.expect-not-reconfigured.0"
    );
    play_and(&script, |sim| assert_told(sim, "have changed 30 times"));
}

#[test]
fn the_first_view_starts_despite_a_cut_link_and_a_wipe() {
    play(
        "replicas=4&members=012&load=0&do=0.warm.1_a20.members.013_when-config-2.cut.0-3_a0.crash.1_a0.wipe.1\
        _a1.restart.1_a300.write.c0_a0.expect-reply",
    );
}

#[test]
fn the_first_replicated_view_starts_despite_a_death_and_a_restart() {
    play(
        "replicas=4&members=012&durability=replicated&load=0&do=0.warm.1_a20.members.013_when-sealed.crash.3\
        _a18.crash.1_a5.restart.1_a300.write.c0_a0.expect-reply",
    );
}

#[test]
fn a_topic_partition_keeps_serving_until_the_new_members_have_both_quorums() {
    play(
        "replicas=5&members=012&load=0&do=0.warm.1_a20.crash.2_a0.members.0123_when-sealed.meta.crash.3\
        _a500.members.014_a500.expect-not-config-2.0_a0.write.c0_a0.expect-reply_a0.restart.3_a0.expect-reconfigured",
    );
}

/// A limit: the commit and the rebuild wait for each other.
#[test]
fn an_inherited_handover_stalls_safely_if_an_oversized_quorum_needs_a_wiped_member() {
    let url = "v=1&replicas=4&members=012&replication-quorum=3&view-change-quorum=2&load=0&do=0.warm.1\
        _a0.filter.12to0.PrepareOk.meta_a0.members.013_when-sealed.meta.write.c0_a30.crash.0_a0.wipe.0_a0.heal_a0.restart.0";
    let verdict = simulate_and_quiesce(url, 1_000).verdict();
    assert_eq!(verdict.kind, VerdictKind::Excused);
    assert!(
        verdict.text.contains("must wait for a handover"),
        "{verdict:?}"
    );
}

#[test]
fn a_primary_makes_way_only_for_a_backup_that_can_hand_over() {
    play(
        "replicas=6&members=01234&load=0&do=0.warm.1_a50.crash.5_a0.slow.1.60_a0.cut.01-34_a100.members.01235\
        _a3000.expect-r0-primary-v0.0.meta_a0.restart.5_a0.expect-r2-primary-v2.1500.meta_a0.expect-reconfigured",
    );
}

#[test]
fn a_rebuilding_spare_does_not_enter_before_the_old_members() {
    let script = "replicas=5&members=01&load=0&do=0.warm.40_a0.hold.01to01.PrepareOk.g0_a0.members.234_when-sealed.crash.3\
        _a0.wipe.3_a0.filter.01to3.StateTransferTarget.g0_a0.restart.3_a60.hold.3to1.RequestStartView.g0\
        _a0.filter.1to3.StartView-StateTransferTarget.g0_a0.crash.0_a0.restart.0\
        _when-r1-primary.filter.1to3.StartView.g0_a300.filter.3to01.RequestRebuild.g0_a20.fill.0_a0.fill.1\
        _a0.release.0to1_when-config-2.filter.01to3.none.g0_a0.release.3to1_when-r3-primary.filter.3to4.Prepare.g0\
        _a0.write.c0.to3_when-reply.cut.01-24_a0.cut.24-3_a0.cut.2-4_a0.crash.3_a0.wipe.3_a0.crash.0_a0.crash.1\
        _a0.fill.0.off_a0.fill.1.off_a0.hold.01to01.PrepareOk.g0_a20.restart.0_a0.restart.1\
        _when-r0-primary.filter.3to01.none.g0_a0.restart.3_when-r3-normal.release.01to01_when-r3-primary.join.3-4\
        _a0.filter.3to4.none.g0_a0.write.c0.to3_when-reply.heal";
    // The rest of the script would lose a write if R3 became the primary.
    for seed in 1..=10 {
        let sim = simulate_and_quiesce(&format!("v=1&seed={seed}&{script}"), 5_000);
        assert!(
            sim.verdict().text.starts_with("when-r3-primary.filter"),
            "{:?}",
            sim.verdict()
        );
    }
}

#[test]
fn two_members_that_have_forgotten_their_commit_rebuild_nobody() {
    play(
        "replicas=5&members=01&load=0&do=0.warm.1_a0.hold.01to01.PrepareOk.g0_a0.members.234_when-sealed.expect-r1-disk-3\
        _a20.fill.0_a0.fill.1_a0.release.01to01_when-config-2.crash.0_a0.crash.1_a0.hold.01to01.PrepareOk.g0\
        _a0.crash.3_a0.wipe.3_a0.fill.0.off_a0.fill.1.off_a20.restart.0_a0.restart.1_when-r1-primary.restart.3\
        _a0.never-r3-normal_a600.never-r3-normal.off_a0.heal_a0.expect-reconfigured",
    );
}

#[test]
fn a_lost_snapshot_of_the_handover_is_computed_from_the_entries_of_several_machines() {
    let script = "replicas=4&members=012&load=0&do=0.crash.2_a0.warm.1_a0.members.013_when-config-2.crash.1_a0.crash.3\
        _a50.crash.0_a0.corrupt-snapshot.0_a0.corrupt.1.op2.prepare_a0.restart.0_a0.restart.1_a0.restart.3\
        _a0.restart.2";
    // R1 lacks an op before the handover, or the handover itself.
    for damage in ["op2.prepare", "op3.both", "op1.both"] {
        let script = script.replace("op2.prepare", damage);
        play_and(&format!("{script}_a0.expect-reconfigured"), |sim| {
            assert_reached(sim, Mark::HandoverSnapshotComputed);
        });
    }
}

#[test]
fn a_member_that_is_still_rebuilding_does_not_make_a_change_complete() {
    play(
        "replicas=4&members=012&load=0&do=0.filter.0to1.Prepare-RepairPrepare.g0_a0.send.c0.paid_when-reply.members.013\
        _when-sealed.fill.1_a0.crash.3_a0.wipe.3_a0.filter.012to3.StateChunk-RepairPrepare.g0_a0.restart.3\
        _a0.never-reconfigured_a400.never-reconfigured.off_a0.heal_a0.fill.1.off_a0.expect-reconfigured",
    );
}

#[test]
fn load_does_not_starve_a_change() {
    for cluster in [
        "members=0",
        "members=0&durability=replicated",
        "members=013&replication-quorum=1&view-change-quorum=3",
    ] {
        play(&format!(
            "replicas=4&{cluster}&clients=8&pipeline=1&load=1&do=100.members.012_a0.expect-reconfigured.300"
        ));
    }
}

#[test]
fn the_load_goes_on_during_quiesce_until_the_members_have_changed() {
    let mut sim = simulate(
        "v=1&replicas=4&members=012&clients=3&load=1&act=100.members.123_100.settle",
        102,
    );
    let load = |sim: &Simulation| Setting::Load.read(sim.simulator().current_settings());
    assert!(load(&sim) > 0);
    assert!(sim.run_until(1_000, |it| load(it) == 0));
    assert!(
        sim.groups()
            .iter()
            .all(|&it| sim.members_in(it).contains(ReplicaId(3)))
    );
    assert_converges(&mut sim);
}

#[test]
fn a_new_topic_partition_is_found_without_a_timeout_after_a_move() {
    let moved = "replicas=6&members=012&clients=2&load=0&do=0.warm.1_a0.members.345_when-reconfigured.create.c0";
    // C0 has heard of the move, and C1 has not.
    for rest in ["write.c0.g1", "write.c1.g1", "crash.0_a0.write.c0.g1"] {
        play(&format!("{moved}_a100.{rest}_a0.expect-reply.150.g1"));
    }
}

/// A limit: the old members have ended their configuration, and the new ones have no state.
#[test]
fn a_cut_between_the_old_and_new_members_after_the_seal_stops_service_until_it_heals() {
    play(
        "replicas=6&members=012&load=0&do=0.warm.1_a0.members.345_when-sealed.cut.012-345_a100.write.c0_a0.never-reply\
        _a3000.never-reply.off_a0.heal_a0.expect-reply",
    );
}
