//! End-to-end runs of the workload presets, and of more clients than session slots.

use super::{Action, Coverage, Outcome};
use crate::run::{Simulation, VerdictKind};
use crate::testing::{assert_verdict, simulate_to_convergence, simulation_from_url};

/// Runs a simulation to the end, checks linearizability, and asserts that no invariant failed.
fn run_and_check_histories(link: &str) -> Simulation {
    let mut sim = simulation_from_url(link);
    sim.keep_histories();
    sim.advance_ticks(3_000);
    sim.quiesce();
    sim.search_histories();
    assert_eq!(sim.violations(), [], "{link}");
    sim
}

/// Returns the combined coverage of four seeds. Fails on a violation or an unexpected stall.
fn coverage_of_runs(plane: &str, faults: &str) -> Coverage {
    let mut coverage = Coverage::default();
    for seed in 1..=4 {
        let link = format!(
            "v=1&seed={seed}&clients=4&partitions=2&load=0.5&plane={plane}&retention=16&{faults}"
        );
        let sim = simulate_to_convergence(&link, 3_000);
        let record = sim.simulator().world().record.borrow();
        let of_run = record.auditors.coverage();
        assert_eq!(of_run.total(), sim.totals().replies, "{link}");
        coverage.add(&of_run);
    }
    coverage
}

fn reply_count(coverage: &Coverage, for_partitions: bool) -> u64 {
    let of_plane = Action::ALL
        .into_iter()
        .filter(|action| action.targets_partition() == for_partitions);
    let pairs = of_plane.flat_map(|action| {
        let outcomes = action.outcomes().iter();
        outcomes.map(move |outcome| (action, *outcome))
    });
    pairs
        .map(|(action, outcome)| coverage.get(action, outcome))
        .sum()
}

const NO_FAULTS: &str = "faults=none";
const WITH_FAULTS: &str = "faults=light&crash=0.002&restart=0.02&crash-primary=yes";

#[test]
fn partition_preset_uses_only_partitions_and_hits_retention() {
    for faults in [NO_FAULTS, WITH_FAULTS] {
        let coverage = coverage_of_runs("partition", faults);
        assert_eq!(reply_count(&coverage, false), 0);
        assert!(reply_count(&coverage, true) > 400);
        assert!(coverage.get(Action::Poll, Outcome::Trimmed) > 0);
        assert!(coverage.get(Action::StoreOffset, Outcome::OutOfRange) > 0);
    }
}

#[test]
fn full_partitions_refuse_writes_and_discard_nothing_under_faults() {
    for seed in 1..=6 {
        let faults = [WITH_FAULTS, "faults=chaos"][seed % 2];
        let link = format!(
            "v=1&seed={seed}&clients=3&load=0.5&retention=8&when-full=refuse&{faults}&act=2500.send.c0.hi"
        );
        let sim = run_and_check_histories(&link);
        let record = sim.simulator().world().record.borrow();
        let coverage = record.auditors.coverage();
        let refused = coverage.get(Action::SendMessages, Outcome::RetentionFull);
        assert!(refused > 0, "{link}");
        assert_eq!(coverage.get(Action::Poll, Outcome::Trimmed), 0, "{link}");
    }
}

#[test]
fn metadata_preset_uses_only_the_metadata_group() {
    for faults in [NO_FAULTS, WITH_FAULTS] {
        let coverage = coverage_of_runs("metadata", faults);
        assert_eq!(reply_count(&coverage, true), 0);
        assert!(reply_count(&coverage, false) > 400);
        let metadata = Action::ALL.into_iter().filter(|of| !of.targets_partition());
        let missing: Vec<Action> = metadata
            .filter(|action| coverage.get(*action, Outcome::Success) == 0)
            .collect();
        assert_eq!(missing, [], "{faults}");
    }
}

#[test]
fn ci_mixed_presets_use_metadata_and_partitions() {
    for plane in ["mixed", "uniform"] {
        for faults in [NO_FAULTS, WITH_FAULTS] {
            let coverage = coverage_of_runs(plane, faults);
            let (partition, metadata) =
                (reply_count(&coverage, true), reply_count(&coverage, false));
            assert!(partition > 50 && metadata > 50, "{partition} {metadata}");
        }
    }
}

#[test]
fn unreplicated_offsets_bypass_the_log() {
    for faults in [NO_FAULTS, WITH_FAULTS] {
        let ops = |ratio: &str| {
            let link =
                format!("v=1&seed=5&clients=4&load=1&retry=50&offset-quorum={ratio}&{faults}");
            let sim = run_and_check_histories(&link);
            assert_verdict(&sim, VerdictKind::Converged);
            let record = sim.simulator().world().record.borrow();
            let coverage = record.auditors.coverage();
            let replies = sim.totals().replies;
            assert_eq!(coverage.total(), replies, "{link}");
            let stored = coverage.get(Action::StoreOffset, Outcome::Success);
            let read = coverage.get(Action::GetOffset, Outcome::Success);
            assert!(stored > 4 && read > 4, "{stored} {read} {link}");
            // At least four of the commits are session registrations.
            (replies, sim.totals().commits)
        };
        let (replies, commits) = ops("1");
        assert!(commits >= replies, "{commits} {replies}");
        let (replies, commits) = ops("0");
        assert!(commits + 10 < replies, "{commits} {replies}");
    }
}

#[test]
fn serial_client_has_one_request_in_flight() {
    let waiting_max = |serial: &str| {
        let link = format!("v=1&seed=2&partitions=3&load=1&plane=mixed&serial={serial}");
        let mut sim = simulation_from_url(&link);
        let waiting = (0..1_000).map(|_| {
            sim.advance_ticks(1);
            let simulator = sim.simulator();
            let client = &simulator.clients()[0];
            let groups = simulator.group_ids().iter();
            groups.filter(|&&group| !client.is_ready(group)).count()
        });
        waiting.max()
    };
    assert_eq!(waiting_max("yes"), Some(1));
    assert!(waiting_max("no") > Some(2));
}

#[test]
fn ci_topics_and_group_members_change_during_message_traffic() {
    use Action::{CreateTopic, DeleteTopic, JoinConsumerGroup, LeaveConsumerGroup, Poll};
    for faults in [NO_FAULTS, WITH_FAULTS] {
        let lifecycle = coverage_of_runs("lifecycle", faults);
        for action in [CreateTopic, DeleteTopic, JoinConsumerGroup] {
            assert!(lifecycle.get(action, Outcome::Success) > 0, "{action:?}");
        }
        let consumer = coverage_of_runs("consumer", faults);
        for action in [JoinConsumerGroup, LeaveConsumerGroup] {
            assert!(consumer.get(action, Outcome::Success) > 0, "{action:?}");
        }
        assert_eq!(consumer.get(DeleteTopic, Outcome::Success), 0);
        assert!(consumer.get(Poll, Outcome::Success) > lifecycle.get(Poll, Outcome::Success));
    }
}

#[test]
fn ci_unsynced_data_lost_in_a_full_crash_is_not_a_violation() {
    let each = |verb: &str| {
        [0, 1, 2]
            .map(|r| verb.replace('R', &r.to_string()))
            .join("_")
    };
    let actions = [
        each("1900.slow.R.300"),
        each("2000.crash.R"),
        each("2020.restart.R"),
    ];
    let mut lost = 0;
    for seed in 1..=6 {
        let link = format!(
            "v=1&seed={seed}&clients=4&load=1&plane=mixed&ack-quorum-ratio=0&act={}",
            actions.join("_")
        );
        let totals = run_and_check_histories(&link).totals();
        assert_eq!(totals.histories_excused, 0);
        lost += totals.acked_ops_lost;
    }
    assert!(lost > 0, "no seed lost data, so the test is vacuous");
}

#[test]
fn session_eviction_under_faults_stays_linearizable() {
    let (mut lost, mut transfers) = (0, 0);
    for seed in 1..=8 {
        let link = format!(
            "v=1&seed={seed}&clients=5&sessions=2&load=0.3&plane=mixed&slots=16&pipeline=4&faults=light\
             &crash=0.002&restart=0.01&crash-primary=yes"
        );
        let totals = run_and_check_histories(&link).totals();
        assert_eq!(totals.histories_given_up, 0);
        assert!(totals.histories > 0);
        assert!(totals.replies > 20, "{link}");
        lost += totals.sessions_lost;
        transfers += totals.transfers;
    }
    assert!(lost > 100 && transfers > 4, "{lost} {transfers}");
}

#[test]
fn no_session_is_evicted_when_the_table_fits_all_clients() {
    let sim = run_and_check_histories("v=1&clients=5&sessions=5&load=0.3");
    assert_eq!(sim.totals().sessions_lost, 0);
}
