//! A repeated registration returns the same session (protocol section 8).

use crate::run::Simulation;
use crate::testing::{count_protocol_events, simulate_to_convergence};
use crate::vsr::entry::Operation;
use crate::vsr::events::protocol::{ProtocolEvent, SnapshotEvent};

/// Counts the registrations that a replica executed as no-ops.
fn repeats(sim: &Simulation, replica: u8) -> usize {
    count_protocol_events(sim, |by, event| {
        matches!(event, ProtocolEvent::Executed { prepare, effect: false, .. }
            if by.0 == replica && prepare.header.operation == Operation::Register)
    })
}

#[test]
fn clients_that_retry_quickly_keep_their_sessions() {
    for keys in [
        "retry=15&retry-to=all",
        "retry=5",
        "retry=5&clients=4&plane=mixed&partitions=2&replay=0.3&delay-mean=8",
        "retry=3&retry-to=all&durability=replicated&replay=0.3&act=30.crash.0_700.restart.0",
    ] {
        let url = format!("v=1&client-regions=b&region-latency=10&{keys}");
        let sim = simulate_to_convergence(&url, 1_500);
        let totals = sim.totals();
        assert!(repeats(&sim, 1) > 0, "{keys}");
        assert!(totals.replies >= 5, "{keys}: {} replies", totals.replies);
        assert_eq!(totals.sessions_lost, 0, "{keys}");
    }
}

#[test]
fn clients_that_change_their_user_get_replies_despite_late_registrations() {
    let url = "v=1&client-regions=b&region-latency=10&retry=5&retry-to=all&clients=3&shell=1\
               &plane=metadata&load=0.5&replay=0.3";
    let sim = simulate_to_convergence(url, 3_000);
    let opened = count_protocol_events(&sim, |by, event| {
        by.0 == 0 && matches!(event, ProtocolEvent::SessionOpened { .. })
    });
    assert!(opened > 6 && repeats(&sim, 0) > 6, "{opened} sessions");
    assert!(sim.totals().replies > 100, "{:?}", sim.totals());
}

#[test]
fn late_registration_changes_nothing_after_state_transfer_and_a_view_change() {
    // C0's retry to R1 is held until R1 has rebuilt from a snapshot and become the primary.
    let script = "0.hold.c0to1.Request_0.delay.0toc0.20_100.set.retry.200_100.delay.0toc0.0\
                  _100.warm.40_a0.crash.1_a0.wipe.1_a0.restart.1_a600.crash.0\
                  _when-r1-primary.release.c0to1_a50.warm.2";
    let sim = simulate_to_convergence(&format!("v=1&load=0&retry=10&do={script}"), 3_000);
    let transfers = count_protocol_events(&sim, |by, event| {
        by.0 == 1
            && matches!(
                event,
                ProtocolEvent::State(SnapshotEvent::TransferFinished { .. })
            )
    });
    assert!(transfers > 0 && repeats(&sim, 1) > 0);
    assert_eq!((sim.totals().replies, sim.totals().sessions_lost), (42, 0));
}

/// A power cut empties the log of a group in which C6 had session 7. Its next registration is op 2.
#[test]
fn a_client_accepts_a_lower_session_number_after_data_loss() {
    let url = "v=1&seed=90001268&replicas=5&clients=7&partitions=3&delay-mean=1&retry=400&heartbeat=7&heartbeat-wait=20&view-change-wait=25\
        &prepare-resend=4&abdicate=125&probe=13&pipeline=4&slots=16&plane=uniform\
        &act=31.cut.04-123_32.write.c2.to0_59.join.04-123_59.cut.1-234_102.join.01-234_102.mute.23-014_411.join.34-012\
        _411.mute.04-123_452.join.04-123_452.filter.0234to1.Prepare-RepairPrepare_522.slow.0.113_522.slow.2.150\
        _522.slow.3.150_522.slow.4.150_663.crash.0_663.crash.2_663.crash.3_663.crash.4_733.settle";
    let sim = crate::testing::simulate(url, 7_000);
    crate::testing::assert_verdict(&sim, crate::run::VerdictKind::Converged);
}

/// A power cut loses C2's session 6. Op 5 of the next view rejects its request, and op 6 registers C2 again
/// before that rejection is sent.
#[test]
fn a_request_of_a_lost_session_may_be_rejected_after_its_number_is_reused() {
    let url = "v=1&seed=110059909&replicas=1&clients=4&faults=light&crash=0.5&restart=1&crash-primary=yes&min-survivors=0&load=1&retry=60\
        &heartbeat=14&heartbeat-wait=40&view-change-wait=50&vote-resend=14&vote-expiry=126&prepare-resend=8&abdicate=250&probe=26\
        &repair-retry=26&repair-chunk=1&pipeline=6&slots=24&rot=0.01&slow=0.02&state-chunk=4096&wipe=0.002&durability=replicated\
        &crash-stability=20&restart-stability=150&regions=3&act=1500.settle";
    let sim = crate::testing::simulate(url, 7_000);
    crate::testing::assert_verdict(&sim, crate::run::VerdictKind::Converged);
}
