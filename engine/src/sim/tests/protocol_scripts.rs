//! Scripted cases of recovery, view changes and data loss that need the simulator's disks or clients.

use vsr::events::protocol::ProtocolEvent;
use vsr::events::reason::LeaveCause;

use crate::testing::{
    assert_converges, count_protocol_events, simulate_to_convergence, simulation_from_url,
};

#[test]
fn a_member_can_be_rebuilt_over_a_hundred_times_after_a_change() {
    let wipes = "_a150.crash.3_a0.wipe.3_a0.restart.3".repeat(120);
    let url = format!(
        "v=1&replicas=4&members=012&load=0&probe=13&do=0.warm.1_a0.members.013_a100.write.c0{wipes}"
    );
    let simulation = simulate_to_convergence(&url, 19_000);
    assert_eq!(simulation.totals().wipes, 120);
}

#[test]
fn a_half_overwritten_entry_that_executes_at_boot_is_rewritten() {
    // R4 crashes between the prepare and the header of the entry that replaces op 5, during its rebuild.
    let link = "v=1&replicas=5&clients=2&load=0&do=0.warm.1_a60.crash.4_a0.wipe.4_a0.filter.0to123.Prepare\
        _a0.filter.0123to4.RepairPrepare.op1_a0.write.c0_a20.restart.4_when-r4-disk-5.cut.04c0-123\
        _when-r1-primary.write.c1.to1_when-reply.write.c1_when-reply.filter.0123to4.none.op1\
        _a0.filter.0123to4.RepairPrepare.op5_a0.join.4-123_when-r4-disk-6.filter.123to4.none.op5\
        _when-r4-commit-6.heal_a2.crash.4_a1.restart.4";
    let simulation = simulate_to_convergence(link, 2_000);
    assert_eq!(simulation.totals().acked_ops_lost, 0);
}

#[test]
fn a_primary_that_lost_its_whole_group_is_replaced() {
    let link = "v=1&act=100.lie.0_200.create.c0_1000.crash.0_1100.restart.0";
    // With R2 down, the view change needs the vote of R0 itself.
    for link in [link.to_owned(), format!("{link}_1400.crash.2")] {
        let sim = simulate_to_convergence(&link, 3_000);
        let votes = count_protocol_events(&sim, |_, note| {
            matches!(
                note,
                ProtocolEvent::LeaveVoted {
                    cause: LeaveCause::PrimaryBehind { .. },
                    ..
                }
            )
        });
        assert!(votes >= 2, "{link}");
    }
}

#[test]
fn a_new_primary_keeps_a_nacked_op_that_it_holds() {
    // R0's disk ignores fsync and loses an acknowledged op, so R0 and R2 nack it. R1 has it.
    let link = "v=1&load=0&probe=10&do=0.warm.1_a60.lie.0_a0.cut.2-01_a0.filter.0to1.Commit_a0.write.c0\
        _when-reply.crash.0_a0.lie.0.off_a0.hang.1_a0.heal_a1.restart.0_a200.hang.1.off";
    let simulation = simulate_to_convergence(link, 2_000);
    assert_eq!(simulation.totals().acked_ops_lost, 0);
}

/// The timeouts are equal, so a backup stays in each failed view for long enough to take it for a stable one.
#[test]
fn an_op_whose_only_holder_cannot_send_it_is_truncated() {
    let settings = "replicas=5&load=0&delay-mean=1&retry=43&heartbeat=15&heartbeat-wait=60&view-change-wait=60\
        &vote-resend=7&prepare-resend=4&abdicate=125&probe=13&repair-retry=13";
    let script = "0.warm.1_a30.crash.4_a0.filter.0to123.Prepare-RepairPrepare_a0.write.c0";
    // The last nack comes with the other logs, or after several resends.
    for delay in [2, 16] {
        for (seed, durability) in (1..=10).zip(["persisted", "replicated"].iter().cycle()) {
            let link = format!(
                "v=1&seed={seed}&{settings}&durability={durability}&do={script}_a0.delay.3to12.{delay}_a0.delay.2to3.{delay}"
            );
            let mut sim = simulation_from_url(&link);
            assert!(
                sim.run_until(2_000, |sim| sim.totals().replies == 2),
                "{link}"
            );
            assert_converges(&mut sim);
        }
    }
}

/// R2 learns that ops are committed. Then R0 and R1 crash before either has written them.
const LOSS: &str = "v=1&durability=replicated&load=0&delay-mean=1&heartbeat=10&heartbeat-wait=50\
    &view-change-wait=100&probe=10&vote-resend=10&retry=20&do=0.warm.2_a20.slow.0.1000_a0.slow.1.1000\
    _a0.filter.01to2.Prepare-RepairPrepare_a0.write.c0_a20.write.c0_a60.crash.0_a0.crash.1\
    _a0.slow.0.1_a0.slow.1.1_a0.heal_a1.restart.0_a0.restart.1";

fn acked_ops_lost(link: &str) -> u64 {
    simulate_to_convergence(link, 3_000).totals().acked_ops_lost
}

#[test]
fn group_recovers_from_lost_commits_and_reports_them() {
    assert_eq!(acked_ops_lost(LOSS), 2);
}

#[test]
fn a_replica_that_missed_the_loss_does_not_revive_lost_ops() {
    for writes in 0..3 {
        let writes = "_a100.write.c0".repeat(writes);
        let link = format!(
            "{LOSS}_a0.filter.01to2.StartView_when-r1-primary.cut.01-2{writes}_a100.pause.1_a0.join.01-2"
        );
        assert_eq!(acked_ops_lost(&link), 2);
    }
}

#[test]
fn fsynced_ops_below_a_lost_op_survive_although_no_replica_has_executed_them() {
    // R2 has ops 1 to 7 on disk and knows the header of op 9. Ops 8 and 9 (requests #7 and #8) reach no disk.
    let link = "v=1&load=0&delay-mean=1&durability=replicated&do=0.warm.1_a20.slow.0.999_a0.slow.1.999\
        _a0.warm.5_a20.crash.2_a0.warm.2_a0.restart.2_a40.crash.0_a0.crash.1_a0.slow.0.1_a0.slow.1.1\
        _a1.restart.0_a0.restart.1_a0.expect-executed-c0-6-012_a0.expect-not-r0-head-8";
    assert_eq!(acked_ops_lost(link), 2);
}

#[test]
fn an_entry_that_a_later_view_restored_survives_the_loss_of_the_entries_above_it() {
    // View 1 replaces op 7, and a later view restores and commits it. A power cut then takes ops 8 and 9.
    let link = "v=1&clients=3&delay-mean=1&load=0&heartbeat=5&heartbeat-wait=30&view-change-wait=60\
        &durability=replicated&do=0.warm.1_a20.cut.0-12_a0.write.c0_a0.filter.1to2.Prepare-Commit-StartView\
        _when-r1-primary.write.c1.to1_when-r1-disk-7.cut.1c1-02_a0.join.0-2_when-r2-disk-7.expect-replied-c0-2\
        _a0.slow.0.1000_a0.slow.2.1000_a0.write.c2_when-reply.write.c2_when-reply.slow.0.1_a0.slow.2.1\
        _a10.join.1-02_a0.filter.02to012.Prepare-Commit-RepairPrepare_when-new-view.crash.1_a15.crash.0\
        _a0.crash.2_a0.heal_a1.restart.0_a0.restart.1_a0.restart.2";
    assert_eq!(acked_ops_lost(link), 2);
}
