//! Violations become events without affecting causal links or the run hash.

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GROUP_PARTITION_0, Op};
use vsr::machine::Genesis;
use vsr::quorum::Quorums;

use super::*;
use crate::oracle::{Bounds, ClusterConfig, Invariant, Violation};
use crate::run::Simulation;
use crate::trace::{EventClass, Recording};
use crate::workload::AuditorOptions;

fn record() -> Record {
    let config = ClusterConfig {
        replica_count: 3,
        quorums: Quorums::of(3),
        bounds: Bounds {
            link: 64,
            inbox: 64,
            channel: 64,
            pipeline: 8,
            sessions: 8,
        },
    };
    let auditors = Auditors::new(AuditorOptions {
        sessions_max: 8,
        retention: 128.into(),
        genesis: Genesis::default(),
    });
    Record::new(
        Recorder::default(),
        Oracles::new(config, &Default::default()),
        auditors,
    )
}

fn failed_assertion() -> EventKind {
    EventKind::Noted {
        replica: ReplicaId(1),
        group: GROUP_PARTITION_0,
        note: ProtocolEvent::RuleBroken {
            rule: "commits are contiguous",
            op: Op(7),
        },
    }
}

#[test]
fn violation_is_recorded_right_after_the_event_that_triggered_it() {
    let mut record = record();
    record.enter_tick(Tick(9));
    record.push(failed_assertion());
    record.push(EventKind::SessionLost {
        group: GROUP_PARTITION_0,
        client: vsr::ids::ClientId(0),
    });
    let rows = record.recorder().rows(0, 10, 3);
    let read: Vec<(EventClass, u64)> = rows.iter().map(|row| (row.class, row.number)).collect();
    assert_eq!(
        read,
        [
            (EventClass::Violation, 0),
            (EventClass::Violation, 1),
            (EventClass::Client, 2)
        ]
    );
    assert!(
        rows[1].text.starts_with("I0 assertions: "),
        "{}",
        rows[1].text
    );
    assert!(rows[1].big && rows[1].tick == Tick(9));
    assert_eq!(record.recorder().timeline_rows(0, 10, 3).len(), 2);
}

#[test]
fn violation_affects_neither_causal_links_nor_the_run_hash() {
    let mut record = record();
    let number = record.push(failed_assertion());
    assert_eq!(record.last_number(), number);
    assert_eq!(record.hash(), RunHash::default().value());
}

#[test]
fn violation_found_outside_an_event_is_recorded_once_at_end_of_tick() {
    let mut record = record();
    record.oracles.report(Violation::new(
        Invariant::Convergence,
        Tick(0),
        GROUP_PARTITION_0,
        "it did not converge".to_owned(),
    ));
    assert_eq!(record.recorder().next_number(), 0);
    record.record_violations();
    record.record_violations();
    assert_eq!(record.recorder().next_number(), 1);
}

#[test]
fn skipping_the_events_of_packets_changes_no_check_counter_or_number() {
    for seed in 0..12 {
        let swept = crate::testing::swept(seed);
        let run = swept.simulation().run();
        let [skipped, kept] = [Recording::Nothing, Recording::Everything].map(|recording| {
            let mut sim = Simulation::new(run.clone(), Recorder::new(recording, 100)).unwrap();
            sim.advance_to(swept.simulation().cursor());
            assert_eq!(
                sim.record().skips_packet_events(),
                recording == Recording::Nothing
            );
            let numbered = sim.record().recorder().next_number();
            (
                sim.checks(),
                sim.totals(),
                numbered,
                crate::testing::hashes(&sim),
            )
        });
        assert!(skipped.1.delivered > 0);
        assert_eq!(skipped, kept, "seed {seed}");
    }
}

#[test]
fn only_the_search_says_that_no_order_explains_the_replies() {
    let violation = |property, text: &str| {
        Violation::new(property, Tick(1), GROUP_PARTITION_0, text.to_owned())
    };
    let oracles = &mut record().oracles;
    oracles.report(violation(
        Invariant::Linearizability,
        "R0 admitted request #1 of C0",
    ));
    oracles.report(violation(Invariant::EqualState, "R1 has 2 of 3 messages"));
    oracles.report_failed_search(violation(Invariant::Linearizability, "3 operations"));
    let summaries = Vec::from_iter(oracles.violations().iter().map(|it| &it.summary));
    assert!(
        summaries[0].starts_with("R0 admitted request #1 of C0"),
        "{summaries:?}"
    );
    assert!(
        summaries[1].starts_with("R1 has 2 of 3 messages"),
        "{summaries:?}"
    );
    assert!(
        summaries[2].contains("no order of the requests"),
        "{summaries:?}"
    );
}
