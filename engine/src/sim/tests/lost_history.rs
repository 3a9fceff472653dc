//! Whole runs in which a group loses acknowledged ops, as it may, and must then behave as if they had never been.

use vsr::events::mark::Mark;
use vsr::events::protocol::{Ignored, ProtocolEvent};
use vsr::ids::GROUP_PARTITION_0;
use vsr::kind::MessageKind;

use crate::oracle::Invariant;
use crate::run::{Simulation, VerdictKind};
use crate::testing::{
    assert_converges, assert_reached, assert_verdict, count_protocol_events, filter_map_events,
    simulate, simulate_and_quiesce, simulate_to_convergence, simulation_from_url,
};
use crate::trace::EventKind;

/// Runs with the linearizability search, and asserts that the search covered the history after a loss.
fn lose_ops_and_converge(url: &str) -> Simulation {
    let mut sim = simulation_from_url(url);
    sim.keep_histories();
    sim.advance_ticks(6_000);
    assert_converges(&mut sim);
    sim.search_histories();
    assert_eq!(sim.violations(), []);
    assert!(
        sim.verdict().text.contains("Acknowledged but lost"),
        "{:?}",
        sim.verdict()
    );
    assert_eq!(
        (sim.totals().histories, sim.totals().histories_excused),
        (1, 0)
    );
    sim
}

#[test]
fn a_late_snapshot_of_lost_history_is_ignored() {
    let url = "v=1&durability=replicated&load=0&do=0.warm.1_a20.cut.2-01_a0.load.1000000_when-r1-disk-36.hang.1\
        _when-commit-52.load.0_a30.hold.0to2.StateChunk_a0.join.2-0_when-r2-head-52.delay.0to2.1500\
        _a20.delay.0to2.0_a250.crash.1_a0.hang.1.off_a0.crash.0_a0.wipe.0_a0.join.2-1\
        _a0.filter.2to01.RequestStateTransfer-RequestStateChunk_a1.restart.0_a0.restart.1\
        _when-r1-primary.send.c0.hello_a1300.release.0to2_when-r2-commit-48.heal_a50.crash.1\
        _when-r2-primary.read-back.c0";
    // The script waits for R2 to install the snapshot.
    let sim = lose_ops_and_converge(&url.replace("when-r2-commit-48", "a5"));
    let ignored = count_protocol_events(&sim, |_, event| {
        matches!(
            event,
            ProtocolEvent::MessageIgnored {
                kind: MessageKind::StateTransferTarget,
                reason: Ignored::OlderView { .. },
                ..
            }
        )
    });
    assert!(ignored > 0);

    let mut sim = simulation_from_url(&format!("{url}&mutations=M77"));
    sim.keep_histories();
    sim.advance_ticks(6_000);
    assert_eq!(sim.finish().kind, VerdictKind::Violation);
    let violations = sim.violations();
    assert!(violations[0].text.contains("not offered in its view"));
    assert_eq!(violations[1].property, Invariant::Durability);
    assert_eq!(violations[2].property, Invariant::Agreement);
    assert!(
        violations
            .iter()
            .any(|it| it.text.contains("is not linearizable")),
        "{violations:?}"
    );
}

#[test]
fn a_rebuilding_replica_serves_the_last_copy_even_after_a_second_wipe_or_corruption() {
    let url = "v=1&replicas=5&durability=replicated&load=0&do=0.warm.1_a20.crash.4_a0.wipe.4\
        _a0.filter.0to123.Prepare-RepairPrepare_a0.filter.0123to4.RepairPrepare.op1_a0.write.c0_a20.restart.4\
        _when-r4-disk-3.cut.0c0-1234_a0.filter.1to23.StartView_when-r4-view-1.cut.1-23_a0.join.0-23\
        _when-r3-normal-v2.crash.0_a0.corrupt.0.op3.prepare_a0.crash.2_a1.restart.0_a0.restart.2\
        _when-r4-view-3.heal";
    for url in [
        url.to_owned(),
        url.replace("_a0.wipe.4", "_a0.wipe.4_a0.wipe.4"),
        url.replace("_a0.restart.2", "_a0.restart.2_a0.corrupt.4.op3.prepare"),
    ] {
        let sim = simulate_to_convergence(&url, 4_000);
        assert_reached(&sim, Mark::ReportedEntryServed);
        assert!(
            sim.simulator()
                .world()
                .record
                .borrow()
                .oracles
                .is_within_atlas()
        );
    }
}

#[test]
fn a_repeated_registration_after_a_loss_opens_one_session() {
    let sim = lose_ops_and_converge(
        "v=1&clients=2&durability=replicated&load=0&client-regions=b&region-latency=10&retry=5&retry-to=all\
        &do=0.cut.c1-012_when-session-c0.hang.0_a0.hang.1_a0.hang.2_a0.load.1000000_when-commit-20.load.0\
        _a50.heal_when-session-c1.crash.0_a0.crash.1_a0.crash.2_a0.hang.0.off_a0.hang.1.off_a0.hang.2.off\
        _a1.restart.0_a0.restart.1_a0.restart.2_when-primary.write.c1_a300.write.c1",
    );
    let mut opened = filter_map_events(&sim, |event| match event.kind {
        EventKind::Noted {
            group: GROUP_PARTITION_0,
            note: ProtocolEvent::SessionOpened { client, session },
            ..
        } if client.0 == 1 => Some(session.0),
        _ => None,
    });
    opened.dedup();
    assert_eq!(opened.len(), 2, "{opened:?}");
    assert_eq!(opened[1], opened[0] + 1);
    assert!(sim.outages().iter().all(|it| it.is_answered));
}

#[test]
fn a_repeated_registration_after_a_loss_does_not_reopen_an_evicted_session() {
    let url = "v=1&seed=19016597&replicas=5&clients=8&retry=7&view-change-wait=25&prepare-resend=4&repair-retry=13\
        &repair-chunk=2&slots=128&sessions=4&plane=consumer&durability=replicated&offset-quorum=0.5&retry-to=all\
        &act=31.cut.4-0123_91.load.1000000_91.hang.1_91.hang.2_91.hang.3_121.join.4-0123_121.load.0_157.crash.0\
        _157.wipe.0_157.crash.1_157.hang.1.off_157.crash.2_157.hang.2.off_157.crash.3_157.hang.3.off_159.restart.0\
        _159.restart.1_159.restart.2_159.restart.3_227.load.200000_227.crash.1_227.write.c0.to1_297.load.0_297.restart.1";
    let sim = simulate(url, 700);
    assert_eq!(sim.violations(), []);
    let is_renumbered = |_, event: &ProtocolEvent| matches!(event, ProtocolEvent::Executed { prepare, .. } if prepare.header.request != prepare.header.request_number());
    assert!(count_protocol_events(&sim, is_renumbered) > 0);
}

#[test]
fn a_client_that_has_nothing_to_send_in_its_new_session_is_not_waiting() {
    let url = "v=1&load=0&sessions=1&clients=2&do=0.write.c1.queued_a50.write.c0.queued_a50.write.c1.queued";
    let sim = simulate(url, 3_000);
    assert!(
        sim.events()
            .any(|it| matches!(it.kind, EventKind::SessionLost { .. }))
    );
    assert_eq!(sim.outages(), []);
}

#[test]
fn a_client_whose_session_was_lost_to_ignored_fsyncs_registers_again() {
    let url = "v=1&load=0&do=0.lie.0_a0.lie.1_a0.lie.2_a0.warm.2_a10.crash.0_a0.crash.1_a0.crash.2\
        _a10.restart.0_a0.restart.1_a0.restart.2_when-primary.write.c0_when-session-c0-2.write.c0_a0.expect-reply";
    let mut sim = simulate(url, 3_000);
    assert_eq!(sim.violations(), []);
    sim.quiesce();
    assert_verdict(&sim, VerdictKind::Converged);
}

#[test]
fn a_truncated_copy_that_a_deposed_primary_overwrites_is_no_survivor() {
    lose_ops_and_converge(
        "v=1&replicas=5&clients=2&durability=replicated&load=0&do=0.warm.1\
        _a20.filter.0to123.Prepare-RepairPrepare_a0.write.c0_when-r4-disk-5.cut.0c0-1234\
        _a0.filter.1to23.StartView_a0.filter.4to1.DoViewChange_when-r4-normal-v1.cut.14-23_a0.join.0c0-23\
        _when-r3-normal-v2.expect-r2-view-2_a20.hang.2_a0.hang.3_a0.filter.0to23.none_when-reply.crash.0\
        _a0.crash.2_a0.crash.3_a0.hang.2.off_a0.hang.3.off_a0.corrupt.0.op5.prepare_a0.write.c1.to1_a50.heal\
        _a0.restart.0_a0.restart.2_a0.restart.3",
    );
}

#[test]
fn ops_in_a_wal_are_not_lost_with_every_snapshot() {
    let script = "load=0&do=0.warm.20_a20.crash.0_a0.crash.1_a0.crash.2_a0.corrupt-snapshot.0_a0.corrupt-snapshot.1\
        _a0.corrupt-snapshot.2_a0.restart.0_a0.restart.1_a0.restart.2";
    // After 40 writes, the WALs have overwritten the first ops.
    for (seed, writes) in (1..=10).flat_map(|seed| [(seed, 20), (seed, 40)]) {
        let url = format!("v=1&seed={seed}&{script}").replace("warm.20", &format!("warm.{writes}"));
        let sim = simulate_and_quiesce(&url, 1_500);
        let verdict = sim.verdict().text;
        assert_eq!(
            verdict.contains("Acknowledged but lost"),
            writes == 40,
            "{url}: {verdict}"
        );
    }
}
