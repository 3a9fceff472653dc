//! Whole runs in which the members change.

use crate::run::{Simulation, VerdictKind};
use crate::testing::{
    assert_verdict, filter_map_events, simulate_to_convergence, simulation_from_url,
};
use crate::trace::EventKind;

/// Plays a script to its end and quiesces. No acknowledged write may be lost, and the history must be linearizable.
fn play(settings: &str, script: &str) -> Simulation {
    let quick = "retry=30&heartbeat=6&heartbeat-wait=40&view-change-wait=60&vote-resend=10&vote-expiry=60\
        &prepare-resend=10&abdicate=120&probe=10&repair-retry=20&delay-mean=1";
    let url = format!("v=1&{quick}&{settings}&do={script}");
    let mut sim = simulation_from_url(&url);
    sim.keep_histories();
    let has_ended = sim.run_until(10_000, |it| {
        !it.simulator().script.story.is_active(it.run())
    });
    assert!(has_ended, "{url}: {:?}", sim.verdict());
    sim.quiesce();
    sim.search_histories();
    assert_eq!(sim.violations(), [], "{url}");
    assert_verdict(&sim, VerdictKind::Converged);
    assert!(
        !sim.verdict().text.contains("lost"),
        "{url}: {:?}",
        sim.verdict()
    );
    sim
}

/// Plays a change under load in both durabilities. The `removed` machines are then wiped, and the group must keep
/// serving without the `tolerated` ones.
fn change_under_load(settings: &str, change: &str, removed: &str, tolerated: &str) {
    let each = |ids: &str, verbs: &[&str]| -> String {
        let actions = ids
            .chars()
            .flat_map(|id| verbs.iter().map(move |verb| format!("_a1.{verb}.{id}")));
        actions.collect()
    };
    let (wipes, crashes) = (each(removed, &["wipe"]), each(tolerated, &["crash"]));
    let running = removed
        .chars()
        .filter(|id| !change.contains(&format!("crash.{id}")));
    let off = each(&running.collect::<String>(), &["crash"]);
    for durability in ["persisted", "replicated"] {
        play(
            &format!("{settings}&clients=3&partitions=2&load=0.2&durability={durability}"),
            &format!(
                "{change}_a0.expect-reconfigured{off}{wipes}_a50.expect-reply{crashes}_a20.expect-reply.1000"
            ),
        );
    }
}

#[test]
fn a_cluster_grows() {
    change_under_load("replicas=5&members=012", "200.members.01234", "", "01");
}

#[test]
fn a_cluster_shrinks() {
    change_under_load("replicas=5", "200.members.012", "34", "0");
}

#[test]
fn a_dead_machine_is_replaced() {
    change_under_load(
        "replicas=4&members=012",
        "100.crash.2_200.members.013",
        "2",
        "0",
    );
}

#[test]
fn a_cluster_moves_to_another_region() {
    change_under_load(
        "replicas=6&members=012&regions=aaabbb&region-latency=3",
        "200.members.345",
        "012",
        "3",
    );
}

#[test]
fn the_primary_is_removed() {
    change_under_load("replicas=4&members=012", "200.members.123", "0", "1");
}

#[test]
fn topic_partitions_that_are_created_around_a_change_follow_it() {
    play(
        "replicas=6&members=012&clients=2&load=0&shards=2",
        "0.warm.1_a0.create.c0_a6.members.345_a0.create.c1_a0.expect-reconfigured_a50.expect-reconfigured\
        _a0.crash.0_a0.crash.1_a0.crash.2_a0.write.c0.g1_a0.expect-reply.g1_a0.write.c1.g2_a0.expect-reply.g2",
    );
}

#[test]
fn a_later_request_replaces_one_that_waits_and_the_present_members_withdraw_it() {
    let sim = play(
        "replicas=5&members=012&load=0.1",
        "10.crash.3_20.members.013_a100.expect-reply_a0.members.012_a5.restart.3_a100.expect-not-config-2.0\
        _a0.crash.3_a1.members.013_a50.members.014_a0.expect-reconfigured_a0.expect-r4-member_a0.expect-not-config-3.0",
    );
    assert_eq!(
        sim.simulator().cluster.needed_machines().to_string(),
        "R0, R1 and R4"
    );
}

#[test]
fn backups_report_a_new_member_that_the_primary_cannot_reach() {
    play(
        "replicas=4&members=012&load=0",
        "0.warm.1_a0.cut.0-3_a0.members.013_a0.expect-reconfigured.1000",
    );
}

#[test]
fn an_idle_primary_that_hears_no_backup_makes_way_for_a_change() {
    play(
        "replicas=4&members=012&load=0",
        "0.warm.1_a20.filter.123to0.all_a0.members.123_a0.expect-reconfigured.2000",
    );
}

#[test]
fn a_change_that_waits_for_a_dead_machine_does_not_depose_the_primary() {
    play(
        "replicas=4&members=012&load=0",
        "0.warm.1_a0.crash.3_a0.members.013_a1000.expect-r0-primary-v0.0.meta_a0.expect-not-sealed.0.meta",
    );
}

#[test]
fn a_redirected_client_moves_on_within_a_timeout_that_was_lowered() {
    play(
        "replicas=3&load=0",
        "0.warm.1_a0.set.retry.20000_a0.step-down.0_when-r0-view-change.write.c0.to0_a0.cut.c0-1_a30.crash.1_a0.set.retry.30_a0.expect-reply.1000",
    );
}

#[test]
fn quiesce_heals_a_member_that_must_be_added_again_after_a_prepared_removal() {
    for seed in 1..=6 {
        play(
            &format!("seed={seed}&replicas=5&load=0"),
            "0.warm.1_a0.hold.1234to0.PrepareOk.meta_a0.members.0123_when-sealed.meta.crash.4_a0.members.01234",
        );
    }
}

#[test]
fn only_the_primary_can_rebuild_a_wiped_machine_that_is_being_added() {
    let stalls = (1..=8).filter(|seed| {
        let sim = play(
            &format!("seed={seed}&replicas=4&members=012&load=0"),
            "0.warm.1_a0.cut.0-3_a0.crash.3_a0.wipe.3_a1.restart.3_a0.members.123",
        );
        sim.verdict().text.contains("knows what R3 acked")
    });
    assert!(stalls.count() > 0);
}

#[test]
fn a_delayed_answer_to_a_withdrawn_request_does_not_make_a_dead_machine_ready() {
    play(
        "replicas=4&members=012&load=0",
        "0.warm.1_a0.hold.3to012.Commit_a0.members.013_a30.members.012_a1.crash.3_a1.members.013_a5.release.3to012\
        _a100.expect-not-config-2.0.meta",
    );
}

#[test]
fn a_survey_outlasts_timeouts_that_are_shorter_than_its_round_trips() {
    let mut sim = simulation_from_url(
        "v=1&members=0&regions=3&region-latency=25&heartbeat=7&heartbeat-wait=20&view-change-wait=25&probe=13\
        &act=10.members.12",
    );
    assert!(sim.run_until(3_000, |it| it.simulator().cluster.is_reconfigured()));
}

#[test]
fn a_change_may_wait_for_a_topic_partition_whose_handover_only_a_dead_machine_has_executed() {
    for seed in 1..=10 {
        play(
            &format!("seed={seed}&replicas=6&members=012&durability=replicated&load=0"),
            "0.warm.1_a0.crash.1_a0.members.345_when-config-2.crash.0_a0.crash.2_a1.members.124",
        );
    }
}

#[test]
fn refusals_say_why() {
    let mut sim = simulation_from_url(
        "v=1&replicas=5&members=012&replication-quorum=2&view-change-quorum=2\
        &act=5.members.012_6.members.0123_7.step-down.1_8.crash.3_9.members.013_10.members.013",
    );
    sim.advance_ticks(20);
    let reasons = filter_map_events(&sim, |event| match &event.kind {
        EventKind::Skipped(skipped) => Some(skipped.because.split(':').next()?.to_owned()),
        _ => None,
    });
    let expected = [
        "the members are already R0, R1 and R2",
        "the quorums would be unsafe",
        "R1 is not a primary",
        "the members are already changing to R0, R1 and R3",
    ];
    assert_eq!(reasons, expected);
}

#[test]
fn clients_hardly_wait_for_a_change_or_a_step_down_at_the_default_timeouts() {
    for action in ["members.013", "members.345", "step-down.0"] {
        let mut sim = simulation_from_url(&format!(
            "v=1&replicas=6&members=012&load=1&act=300.{action}"
        ));
        sim.advance_ticks(900);
        let waits = filter_map_events(&sim, |event| match event.kind {
            EventKind::Replied { latency_ticks, .. } => Some(latency_ticks),
            _ => None,
        });
        assert!(
            waits.len() > 40 && waits.iter().all(|&it| it < 100),
            "{action}: {waits:?}"
        );
    }
}

/// The schedules of public reports about Raft systems.
mod reports {
    use super::play;

    /// camunda/camunda#57393: truncating a change did not undo it.
    #[test]
    fn a_truncated_handover_has_no_effect() {
        play(
            "replicas=6&members=01234&load=0",
            "0.warm.1_a0.filter.0to234.Prepare-RepairPrepare.meta_a0.members.01235_when-sealed.meta.members.01234\
            _a5.cut.01-2345_when-r2-primary.meta.heal_a100.crash.2_a0.expect-r3-primary.meta_a100.expect-not-config-2.0.meta\
            _a0.expect-not-sealed.0.meta_a0.expect-not-r5-member.0.meta",
        );
    }

    /// etcd-io/etcd#10998: a new member missed its promotion, and refused a needed vote.
    #[test]
    fn a_new_member_that_missed_the_handover_is_brought_in_for_its_vote() {
        play(
            "replicas=3&members=01&load=0",
            "0.warm.1_a0.members.012_when-sealed.cut.2-01_when-r1-normal-v3.crash.0_a0.expect-not-r2-member.0_a0.heal\
            _a0.write.c0_a0.expect-reply.1000",
        );
    }

    /// hashicorp/raft#476: a removed node kept campaigning.
    #[test]
    fn the_votes_of_a_removed_replica_do_not_count() {
        play(
            "replicas=4&load=0",
            "0.warm.1_a0.cut.3-012_a0.members.012_a0.expect-reconfigured_a100.crash.0_a0.join.3-1\
            _a0.mute.1-3_a0.hold.2to1.all_a0.never-r1-primary_a90.never-r1-primary.off_a0.heal_a0.write.c0_a0.expect-reply.1000",
        );
    }

    /// RedisLabs/redisraft#17: an isolated leader removed its peers one by one.
    #[test]
    fn an_isolated_primary_cannot_make_itself_the_only_member() {
        play(
            "replicas=5&clients=2&load=0",
            "0.warm.1_a0.cut.0c0-1234c1_a0.members.0_a0.write.c0_a0.write.c1_a0.expect-replied-c1-2.1000\
            _a100.expect-not-replied-c0-2.0_a0.expect-not-config-2.0.meta_a0.heal_a0.expect-reconfigured_a0.expect-replied-c0-2",
        );
    }

    /// hashicorp/consul#8118: a rolling reboot lost the quorum during a re-add.
    #[test]
    fn a_reboot_while_a_machine_is_added_again_only_delays_the_change() {
        play(
            "replicas=3&load=0.1",
            "50.kill.1_a0.members.02_a0.expect-reconfigured_a0.restart.1_a0.members.012_when-sealed.meta.kill.2\
            _a200.restart.2_a0.expect-reconfigured.1000_a0.expect-r1-member_a0.expect-reply",
        );
    }

    /// GitHub's availability report of October 2020: new empty hosts elected their own leader.
    #[test]
    fn new_members_without_the_snapshot_start_no_view() {
        play(
            "replicas=6&members=012&clients=2&load=0",
            "0.warm.1_a0.members.345_when-sealed.cut.012c0-345c1_a0.never-r3-primary_a0.never-r4-primary_a0.never-r5-primary\
            _a0.write.c0_a0.write.c1.to3_a400.expect-not-replied-c1-2.0_a0.never-r3-primary.off_a0.never-r4-primary.off\
            _a0.never-r5-primary.off_a0.heal_a0.expect-replied-c0-2.1000_a0.expect-replied-c1-2.1000",
        );
    }
}

#[test]
fn a_redirect_is_described_as_one() {
    let sim = play(
        "load=0",
        "0.warm.1_a0.step-down.0_when-r0-view-change.write.c0.to0_a0.expect-reply",
    );
    let rows = sim.record().recorder().rows(0, usize::MAX, 3);
    let redirect = "sent to C0: Redirect to R1, the primary of view 1";
    assert!(rows.iter().any(|row| row.text.contains(redirect)));
}

#[test]
fn an_idle_primary_with_a_full_disk_hands_over_however_full_its_wal_is() {
    for durability in ["persisted", "replicated"] {
        for writes in 12..=15 {
            let writes = "_a20.write.c0".repeat(writes);
            play(
                &format!(
                    "replicas=4&members=012&load=0&slots=16&pipeline=2&durability={durability}"
                ),
                &format!(
                    "0.warm.1_a20.fill.0_a0.crash.3_a0.members.123{writes}_a20.restart.3_a0.expect-reconfigured"
                ),
            );
        }
    }
}

#[test]
fn an_old_corrupt_slot_is_no_sign_of_having_acked_a_lost_handover() {
    // R1 learns the header of the handover, op 17, but never its body. Op 3 shares its slot with op 19.
    let script = "0.warm.15_a30.filter.0to12.Prepare-RepairPrepare.op17_a0.corrupt.1.op3.both_a0.members.013\
        _when-sealed.crash.1_a1.restart.1_a50.expect-r1-head-17_a0.corrupt.0.op17.prepare\
        _a0.crash.0_a0.crash.1_a1.restart.0_a0.restart.1_a0.heal";
    for durability in ["persisted", "replicated"] {
        let settings = "replicas=4&members=012&load=0&slots=16&pipeline=2";
        let sim = play(&format!("{settings}&durability={durability}"), script);
        assert!(sim.record().oracles.is_within_atlas());
    }
}

#[test]
fn a_removed_machine_is_rebuilt_with_the_handover_while_one_member_has_the_only_copy() {
    // Only R2 can enter, and R1 misses the handover, op 3.
    let script = "0.warm.1_a0.members.123_when-sealed.fill.1_a0.fill.3_a0.filter.02to1.Prepare-RepairPrepare.op3\
        _when-r2-commit-3.crash.0_a0.wipe.0_a1.restart.0_a600.crash.2_a0.wipe.2_a0.crash.1_a0.crash.3";
    for durability in ["persisted", "replicated"] {
        let url = format!("v=1&replicas=4&members=012&load=0&durability={durability}&do={script}");
        let sim = simulate_to_convergence(&url, 1_000);
        assert_eq!(sim.story_done(), sim.run().story.actions().len());
        assert!(sim.record().oracles.is_within_atlas(), "{durability}");
    }
}

#[test]
fn a_wiped_spare_does_not_wait_for_a_snapshot_that_a_checkpoint_has_replaced() {
    // R1 cannot enter, and R0 cannot hear that R3 has.
    play(
        "replicas=4&members=012&durability=replicated&load=0.1",
        "0.warm.1_a0.members.123_when-sealed.fill.1_when-reconfigured.crash.0_a0.wipe.0_a0.cut.0-3\
         _a600.restart.0_a300.members.02_a0.expect-reconfigured.5000",
    );
}

#[test]
fn a_backup_that_reaches_all_can_hand_over_to_members_that_need_every_vote() {
    // R0 makes way if it cannot commit. Otherwise it serves until the operator moves it.
    play(
        "replicas=5&load=0&view-change-quorum=3",
        "0.warm.1_a50.slow.1.60_a0.cut.01-34_a100.members.023_a0.expect-reconfigured.5000",
    );
    play(
        "replicas=4&members=012&view-change-quorum=3",
        "0.warm.1_a0.members.013_when-sealed.meta.cut.0-3_a500.step-down.0_a0.expect-reconfigured",
    );
}
