//! A few seeds of action fuzzing, and tests that it covers every action and setting.

use std::collections::BTreeSet;

use vsr::mutation::Mutation;

use super::arguments::draw_action;
use super::*;
use crate::fuzz::{FuzzOptions, FuzzRun, Limit, Reaches, ShrinkInput, shrink};
use crate::run::VerdictKind;
use crate::scenario::{Setting, decode};
use crate::testing::{hashes, simulate, simulation_from_url};
use crate::trace::{Recorder, Recording};

fn fuzzed(strategy: Strategy, run: Run) -> FuzzRun {
    let options = FuzzOptions {
        ticks: 1_000,
        settle: true,
        heal: run.seed.is_multiple_of(2),
        ..FuzzOptions::default()
    };
    let mut fuzz_run = FuzzRun::begin(run, options, Recorder::new(Recording::Nothing, 0)).unwrap();
    fuzz_run.fuzz_actions(strategy);
    while !fuzz_run.advance() {}
    fuzz_run
}

#[test]
fn fuzzed_runs_within_the_fault_model_converge() {
    check_convergence(5);
}

#[test]
#[ignore = "soak"]
fn soak_fuzzed_runs_within_the_fault_model_converge() {
    check_convergence(20);
}

fn check_convergence(staged_seeds: u64) {
    // The fuzzer may stop the workload before any client has a reply.
    let mut vacuous = Vec::new();
    for (strategy, seeds) in [
        (Strategy::Random, 5 * staged_seeds),
        (Strategy::ViewChange, staged_seeds),
        (Strategy::Recovery, staged_seeds),
    ] {
        for seed in 1..=seeds {
            let run = fuzzed(strategy, strategy.initial_run(seed));
            let (verdict, link) = (run.simulation().verdict(), run.simulation().link());
            match verdict.kind {
                VerdictKind::Converged => {}
                VerdictKind::Vacuous => vacuous.push(link),
                _ => panic!("{}: {link}", verdict.text),
            }
        }
    }
    assert!(vacuous.len() <= 2, "{vacuous:?}");
}

#[test]
fn failures_outside_the_fault_model_name_the_fault() {
    let failures = (1..=2_000).filter_map(|seed| {
        let mut run = Strategy::Random.initial_run(seed);
        run.faults.disk.atlas = false;
        run.cluster.replicas = 1;
        let verdict = fuzzed(Strategy::Random, run).simulation().verdict();
        verdict.kind.is_failure().then_some(verdict.text)
    });
    let failures: Vec<String> = failures.take(5).collect();
    assert_eq!(failures.len(), 5);
    for text in failures {
        assert!(text.contains("Outside the fault model: "), "{text}");
    }
}

#[test]
fn draws_every_verb_and_both_bounds_of_every_setting() {
    let sim = simulate("v=1&load=1&clients=8", 100);
    let sampler = &mut Sampler::for_actions(1);
    let mut skipped = Vec::new();
    let mut values = BTreeSet::new();
    for (row, name) in Verb::row_names().enumerate() {
        let draws = 0..if name == "set" { 20_000 } else { 5 };
        let actions: Vec<_> = draws
            .filter_map(|_| draw_action(row, sim.simulator(), sampler))
            .collect();
        skipped.extend(actions.is_empty().then_some(name));
        for action in actions {
            if let Verb::Set(setting, value) = action.verb {
                values.insert((setting.name(), value));
            }
        }
    }
    assert_eq!(skipped, ["mutate", "expect-", "never-"]);
    for setting in Setting::all().filter(|it| it.changes_while_running() && !it.is_deployment()) {
        let (name, (low, high)) = (setting.name(), setting.range().into_inner());
        assert!(
            values.contains(&(name, low)) && values.contains(&(name, high)),
            "{name}"
        );
    }
}

#[test]
fn the_url_replays_without_the_fuzzer() {
    for strategy in Strategy::all() {
        for seed in 1..=5 {
            let run = fuzzed(strategy, strategy.initial_run(seed));
            let mut replay = simulation_from_url(&run.simulation().link());
            replay.advance_to(run.simulation().cursor());
            assert_eq!(replay.hash(), run.simulation().hash());
            assert_eq!(replay.verdict(), run.simulation().verdict());
        }
    }
}

#[test]
fn finds_a_boot_that_trusts_the_page_cache() {
    assert!((1..=20).any(|seed| {
        let mut run = Strategy::Recovery.initial_run(seed);
        run.mutations = run.mutations.with(Mutation::TrustPageCacheAtBoot, true);
        let run = fuzzed(Strategy::Recovery, run);
        !run.simulation().violations().is_empty()
    }));
}

#[test]
fn finds_and_shrinks_a_log_selection_bug() {
    let found = (1..=500).find_map(|seed| {
        let mut run = Strategy::ViewChange.initial_run(seed);
        run.mutations = run.mutations.with(Mutation::SkipLogMerge, true);
        let run = fuzzed(Strategy::ViewChange, run);
        let first = run.simulation().violations().into_iter().next()?;
        Some((decode(&run.simulation().link()).unwrap(), first))
            .filter(|(_, first)| first.tick.0 < 300)
    });
    let (run, violation) = found.unwrap();
    let input = ShrinkInput {
        run: &run,
        goal: &Reaches::violation_of(violation.property),
        limit: Limit::At(violation.tick),
        is_over: &|| false,
    };
    let shrunk = shrink(&input, &mut |_| {}).unwrap();
    assert!(shrunk.run.acts.len() * 3 < run.acts.len());
}

#[test]
fn faults_of_one_tick_share_their_budget() {
    for (replicas, batch, kept) in [
        (3, "crash.2 wipe.1 wipe.2", 2),
        (3, "corrupt.0.op2.prepare wipe.1", 1),
        (3, "corrupt.0.op2.prepare corrupt.1.op2.prepare", 1),
        (3, "corrupt.0.op2.prepare corrupt.1.op1.prepare", 2),
        (5, "corrupt.0.op2.prepare corrupt.1.op2.prepare", 2),
        (3, "wipe.1 crash.0", 2),
        (3, "restart.0 heal write.c0", 3),
        (2, "wipe.1 kill.0", 1),
        (2, "crash.0 wipe.1", 1),
    ] {
        let url = format!("v=1&replicas={replicas}&load=0&do=0.warm.1_a60.crash.1");
        let mut sim = simulate(&url, 300);
        let actions = batch.split(' ').map(|it| Action::from_text(it).unwrap());
        let actions: Vec<_> = actions.collect();
        let applied = sim.apply_within_atlas(&actions);
        let applied: Vec<_> = applied.iter().map(|it| it.action).collect();
        assert_eq!(applied, actions[..kept], "{batch}");
        sim.advance_ticks(1);
        assert!(sim.record().oracles.is_within_atlas(), "{batch}");
        let replay = simulate(&sim.link(), 301);
        assert_eq!(hashes(&replay), hashes(&sim), "{batch}");
    }
}
