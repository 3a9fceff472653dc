//! The lanes of known runs, and that they leave no part of a view change unexplained.

use vsr::ids::ReplicaId;
use vsr::io::Status;

use super::arrows::ArrowEffect;
use super::waits::WaitKind;
use super::*;
use crate::testing::{simulate, simulation_from_url};

const FAILOVER: &str = "seed=4&act=200.crash.0_900.restart.0";

fn lanes(url: &str, from: u64, until: u32) -> Sequence {
    let sim = simulate(&format!("v=1&{url}"), until);
    sequence(&sim, Tick(from)..=sim.now(), false)
}

fn waits_of(lanes: &Sequence, lane: &str) -> Vec<String> {
    let own = lanes.waits.iter().filter(|wait| wait.lane == lane);
    own.map(|wait| {
        format!(
            "{}-{} {}",
            wait.from,
            wait.until.unwrap_or_default(),
            wait.labels[0]
        )
    })
    .collect()
}

#[test]
fn a_new_primary_accounts_for_all_of_its_failover() {
    let lanes = lanes(FAILOVER, 690, 724);
    let expected = [
        "196-696 waiting 5 s for a heartbeat from R0",
        "696-702 waiting for more votes",
        "702-707 disk: saving view 1",
        "707-710 waiting for more logs",
        "710-714 disk: saving the chosen log",
        "714-720 waiting for acks of op 6",
    ];
    assert_eq!(waits_of(&lanes, "1"), expected);
    let decisions = lanes
        .decisions
        .iter()
        .filter(|decision| decision.lane == "1");
    let decisions = Vec::from_iter(decisions.map(|it| format!("{} {}", it.tick, it.labels[0])));
    let expected = [
        "696 no heartbeat for 5 s: votes",
        "702 2 of 2 votes: enters view 1",
        "710 2 of 2 logs: chooses the log",
        "720 R1 and R2 acked: commits op 6",
    ];
    assert_eq!(decisions, expected);
}

#[test]
fn only_the_next_primary_counts_a_log() {
    let lanes = lanes(FAILOVER, 690, 724);
    let logs = lanes
        .arrows
        .iter()
        .filter(|arrow| arrow.kind == "DoViewChange");
    let expected = [
        ("1to0", None),
        ("1to2", Some(ArrowEffect::Surplus)),
        ("2to0", None),
        ("2to1", Some(ArrowEffect::Counted)),
    ];
    assert_eq!(
        Vec::from_iter(logs.map(|arrow| (&arrow.key[..4], arrow.effect))),
        expected
    );
}

#[test]
fn a_timeout_shows_while_it_runs() {
    assert_eq!(
        waits_of(&lanes(FAILOVER, 400, 500), "1"),
        ["196-0 waiting for a heartbeat from R0"]
    );
    let healthy = lanes("seed=4&load=0", 0, 2_000);
    assert!(
        healthy
            .waits
            .iter()
            .all(|wait| wait.kind != WaitKind::Timeout)
    );
}

#[test]
fn a_crash_ends_the_waits_of_its_replica() {
    let lanes = lanes("seed=4&act=200.crash.0_704.crash.1", 703, 800);
    assert_eq!(waits_of(&lanes, "1"), ["702-704 disk: saving view 1"]);
}

#[test]
fn a_replica_in_a_view_change_always_waits_for_something() {
    let mut checked = 0;
    for seed in 1..=12 {
        let replicas = [3, 5, 9][seed % 3];
        let url =
            format!("v=1&seed={seed}&replicas={replicas}&faults=heavy&load=0.1&act=200.crash.0");
        let mut sim = simulation_from_url(&url);
        for _ in 0..1_000 {
            sim.advance_ticks(1);
            for id in (0..replicas).map(ReplicaId) {
                let state = sim.simulator().group(id, sim.selected_group());
                if state.is_some_and(|state| state.borrow().replica.status() == Status::ViewChange)
                {
                    let waits = waits::of_replicas(&sim, &(sim.now()..=sim.now()));
                    let is_explained = waits
                        .iter()
                        .any(|wait| wait.lane == id.to_string() && wait.until.is_none());
                    assert!(is_explained, "R{id} in {url}&at={}", sim.now());
                    checked += 1;
                }
            }
        }
    }
    assert!(checked > 500, "{checked}");
}

#[test]
fn what_is_called_retained_reads_the_same_later() {
    let url = "v=1&seed=2&replicas=5&clients=4&load=1";
    let late = simulate(url, 3_000);
    let first = sequence(&late, Tick(0)..=Tick(0), false).retained_from;
    assert!(Tick(100) < first && first < Tick(2_400), "{first}");
    let read = |sim: &Simulation| {
        let lanes = sequence(sim, first..=Tick(first.0 + 20), true);
        format!("{:?}", (lanes.arrows, lanes.waits, lanes.decisions))
    };
    assert_eq!(
        read(&late),
        read(&simulate(url, u32::try_from(first.0).unwrap() + 600))
    );
}

#[test]
fn equal_messages_to_a_paused_replica_have_their_own_responses() {
    let url =
        "seed=57&shards=2&partitions=2&clients=4&load=1&faults=heavy&act=41.pause.0_51.resume.0";
    let lanes = lanes(url, 41, 57);
    let response = |key| {
        lanes
            .arrows
            .iter()
            .find(|arrow| arrow.key == key)
            .unwrap()
            .response
            .unwrap()
    };
    assert!(response("2to0.5") < response("2to0.4"));
}

#[test]
fn a_primarys_backoff_and_a_restarted_replicas_probes_are_timeouts() {
    let backoff = lanes("load=0.2&act=200.cut.0-12_600.heal", 800, 900);
    let waits = waits_of(&backoff, "0");
    assert!(
        waits
            .iter()
            .any(|it| it.contains("-875 waiting") && it.ends_with("its next resend")),
        "{waits:?}"
    );
    let probes = lanes(
        "act=200.crash.0_200.crash.1_200.crash.2_300.restart.0",
        700,
        900,
    );
    let waits = waits_of(&probes, "0");
    assert!(
        waits
            .iter()
            .any(|it| it.ends_with("waiting 5 s for an answer to its probes")),
        "{waits:?}"
    );
}
