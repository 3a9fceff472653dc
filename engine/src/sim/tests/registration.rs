//! A repeated registration returns the same session (protocol section 8).

use vsr::entry::Operation;
use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};
use vsr::ids::{ClientId, Op, RequestNumber};

use crate::run::Simulation;
use crate::testing::{count_protocol_events, filter_map_events, simulate_to_convergence};
use crate::trace::EventKind;

/// Counts the registrations that a replica executed as no-ops.
fn repeats(sim: &Simulation, replica: u8) -> usize {
    count_protocol_events(sim, |by, event| {
        matches!(event, ProtocolEvent::Executed { prepare, effect: false, .. }
            if by.0 == replica && prepare.header.operation == Operation::Register)
    })
}

/// Returns the session of each registration reply that a client accepted.
fn accepted_sessions(sim: &Simulation, client: ClientId) -> Vec<Op> {
    filter_map_events(sim, |event| match &event.kind {
        EventKind::Replied { reply, .. }
            if reply.client == client && reply.request == RequestNumber(0) =>
        {
            Some(reply.session)
        }
        _ => None,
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

/// A power cut loses ops 3 to 5, and with them C1's session 5. Op 3 of the next view rejects C1's request, and op 4
/// registers C1 again.
#[test]
fn session_numbers_rise_even_after_data_loss() {
    let url = "v=1&load=0&clients=2&durability=replicated&do=0.hold.c1to012.Request_when-session-c0.write.c0\
        _a50.hang.0_a0.hang.1_a0.hang.2_a0.write.c0_when-replied-c0-2.write.c0_when-replied-c0-3.release.c1to012\
        _when-session-c1.crash.0_a0.crash.1_a0.crash.2_a0.hang.0.off_a0.hang.1.off_a0.hang.2.off\
        _a1.restart.0_a0.restart.1_a0.restart.2_when-primary.write.c1";
    let sim = simulate_to_convergence(url, 3_000);
    assert_eq!(accepted_sessions(&sim, ClientId(1)), [Op(5), Op(6)]);
}
