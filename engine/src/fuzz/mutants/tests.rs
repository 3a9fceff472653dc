//! Each story fails with its mutation and passes without it.

use super::*;
use crate::scenario::parse_acts;

#[test]
fn each_story_fails_with_its_mutation_and_passes_without() {
    for mutant in MUTANTS {
        let trial = mutant.try_story(Default::default());
        assert!(trial.passed, "{mutant:?}: {trial:#?}");
    }
}

#[test]
fn every_standalone_mutation_has_a_test() {
    let rows = MUTANTS.iter().map(|mutant| mutant.mutation);
    let all = Mutation::all();
    assert!(rows.eq(all.filter(|&mutation| mutation != Mutation::TruncateAtGap)));
    for mutant in MUTANTS {
        for invariant in mutant.breaks {
            assert!(
                mutant
                    .mutation
                    .invariants_at_risk()
                    .contains(&invariant.id()),
                "{mutant:?}"
            );
        }
    }
}

/// Paired rules mask each other: either one keeps the run correct. At least one must be exercised.
#[test]
fn disabling_one_of_two_redundant_rules_is_harmless() {
    for mutant in MUTANTS.iter().filter(|mutant| !mutant.beside.is_empty()) {
        let mut hits = 0;
        for alone in mutant.mutations().iter() {
            let run = mutant.story_run([alone].into_iter().collect());
            let mut sim = start_simulation(run, Monitor::default());
            sim.advance_ticks(STORY_TICKS);
            sim.quiesce();
            let mut violations = sim.violations();
            // M62 keeps the duplicate from executing, but the client is then wrongly evicted.
            if alone == Mutation::AcceptRequestsEarly {
                assert!(violations.remove(0).text.contains("rejected request #2"));
            }
            assert_eq!(violations, [], "{alone:?}");
            hits += sim.mutations()[alone.index()].hits;
        }
        assert!(hits > 0, "{mutant:?}");
    }
}

/// A disabled rule may cause a violation, but never a panic or a livelocked task.
#[test]
fn random_runs_with_any_mutation_end_without_an_engine_fault() {
    assert_no_engine_fault(10);
}

#[test]
#[ignore = "soak"]
fn soak_random_runs_with_any_mutation_end_without_an_engine_fault() {
    assert_no_engine_fault(1);
}

/// Disables one rule in every `stride`, and then all rules together.
fn assert_no_engine_fault(stride: usize) {
    let all: Mutations = Mutation::all().collect();
    let each = Mutation::all()
        .step_by(stride)
        .map(|one| [one].into_iter().collect());
    for (index, mutations) in (0..).zip(each.chain([all, all])) {
        for seed in [2 * index, 2 * index + 1] {
            let mut run = Run {
                seed,
                ..Run::default()
            };
            run.set_profile(Profile::Swarm);
            run.mutations = mutations;
            let mut sim = start_simulation(run, Monitor::default());
            sim.advance_ticks(1_500);
            sim.quiesce();
            assert!(!sim.has_failed(), "{mutations:?}, seed {seed}");
        }
    }
}

/// Replicas read mutations only from the run's current settings, so a script action can toggle one.
#[test]
fn mutate_action_disables_and_reenables_a_rule() {
    let mutant = MUTANTS
        .iter()
        .find(|mutant| mutant.mutation == Mutation::SendDoViewChangeBeforeSync)
        .unwrap();
    let played = |actions: &str| {
        let mut run = mutant.story_run(Mutations::NONE);
        run.acts = parse_acts("act", actions).unwrap();
        let mut sim = start_simulation(run, Monitor::default());
        sim.advance_ticks(2_000);
        sim
    };
    let on = played("1.mutate.M15");
    assert!(on.mutations()[Mutation::SendDoViewChangeBeforeSync.index()].on);
    let broken = first_per_invariant(on.violations());
    assert!(
        broken
            .iter()
            .any(|found| found.property == Invariant::MonotonicViews)
    );
    let off = played("1.mutate.M15_2.mutate.M15.off_3.mutate.M15.off");
    assert!(!off.mutations()[Mutation::SendDoViewChangeBeforeSync.index()].on);
    assert_eq!(off.violations(), []);
    assert_eq!(off.totals().mutated, 0);
}

/// R0 and R2 receive a log that lacks ops they executed. They halt, and the run continues.
#[test]
fn failed_assertion_halts_only_its_replica() {
    let mutant = MUTANTS
        .iter()
        .find(|mutant| mutant.mutation == Mutation::SendDoViewChangeBeforeSync)
        .unwrap();
    let mut sim = start_simulation(mutant.story_run(mutant.mutations()), Monitor::default());
    sim.advance_ticks(2_000);
    let broken = first_per_invariant(sim.violations());
    let halted = broken
        .iter()
        .find(|found| found.property == Invariant::Assertions);
    let halted = halted.expect("a replica cannot roll back an executed op");
    let replica = halted.replicas.iter().next().unwrap();
    assert!(!sim.simulator().nodes()[usize::from(replica.0)].up);
    assert!(sim.simulator().nodes()[1].up);
    assert!(!sim.has_failed());
}
