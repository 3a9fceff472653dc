//! Whole runs in which busy clients must all be served.

use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};

use crate::run::VerdictKind;
use crate::testing::{
    assert_verdict, count_protocol_events, filter_map_events, simulate, simulate_and_quiesce,
};
use crate::trace::EventKind;

fn assert_no_outage(url: &str, ticks: u32) {
    let sim = simulate(url, ticks);
    assert_eq!(sim.violations(), [], "{url}");
    assert_eq!(sim.outages(), [], "{url}");
}

#[test]
fn busy_clients_see_no_outage_without_a_fault() {
    assert_no_outage("v=1&seed=4&clients=8&load=1", 6_050);
}

#[test]
#[ignore = "soak"]
fn soak_busy_clients_see_no_outage_at_any_size() {
    for replicas in 1..=9 {
        for clients in 1..=8 {
            assert_no_outage(
                &format!(
                    "v=1&seed={replicas}{clients}&replicas={replicas}&clients={clients}&load=1"
                ),
                6_000,
            );
        }
    }
}

#[test]
fn a_slow_backup_that_the_quorum_does_not_need_causes_no_outage() {
    let sim = simulate("v=1&clients=8&load=1&act=100.slow.2.40", 3_000);
    let transfers = count_protocol_events(&sim, |_, event| {
        matches!(
            event,
            ProtocolEvent::State(SnapshotEvent::TransferStarted { .. })
        )
    });
    assert!(transfers > 0);
    assert_eq!(sim.outages(), []);
}

#[test]
fn a_slow_primary_serves_every_client_equally() {
    let sim = simulate("v=1&clients=4&load=1&act=300.slow.0.100", 6_000);
    assert_eq!((sim.violations(), sim.totals().view_changes), (vec![], 0));
    let served = filter_map_events(&sim, |event| match event.kind {
        EventKind::Replied { client, .. } if event.tick.0 > 500 => Some(client.0),
        _ => None,
    });
    let counts = [0, 1, 2, 3].map(|client| served.iter().filter(|&&it| it == client).count());
    let (least, most) = (counts.iter().min().unwrap(), counts.iter().max().unwrap());
    assert!(*least > 20 && least * 10 >= most * 8, "{counts:?}");
    assert!(
        sim.outages().iter().all(|it| it.ticks < 600),
        "{:?}",
        sim.outages()
    );
}

#[test]
fn clients_that_keep_evicting_each_other_are_an_expected_stall() {
    let sim = simulate_and_quiesce("v=1&clients=8&sessions=1&load=1", 3_000);
    assert_verdict(&sim, VerdictKind::Excused);
    assert!(
        sim.verdict()
            .text
            .starts_with("eviction livelock: with sessions=1, C")
    );
    assert!(sim.suspensions().iter().any(|it| it.reason == "evictions"));
}

#[test]
fn request_for_a_volatile_offset_stays_out_of_the_log_while_its_session_is_unknown() {
    // R0 starts view 3 before it has executed the registration of C0, which then asks for an offset.
    let url = "v=1&seed=38&clients=3&partitions=2&load=0.1&retry=76&heartbeat-wait=60&view-change-wait=128&probe=20\
        &plane=consumer&shell=1&offset-quorum=0.5&view-change-quorum=1&regions=abcca&act=35.cut.02-1\
        _42.hold.0to2.Prepare-PrepareOk-Commit-StartViewChange-DoViewChange-StartView-RequestStartView-RepairPrepare\
        _217.release.0to2_236.join.02-1_272.mute.0-1_304.kill.2_317.restart.2_373.join.12-0";
    let sim = simulate_and_quiesce(url, 409);
    assert_verdict(&sim, VerdictKind::Converged);
    let from_memory = filter_map_events(&sim, |event| match &event.kind {
        EventKind::Replied { client, reply, .. } if reply.op.0 == 0 => {
            Some((client.0, event.tick.0))
        }
        _ => None,
    });
    assert!(
        from_memory
            .iter()
            .any(|&(client, tick)| client == 0 && (377..393).contains(&tick))
    );
}
