//! Each schedule fails with its mutation and passes without it.

use super::*;
use crate::scenario::parse_acts;

#[test]
fn every_mutation_is_caught_by_its_schedule_which_is_clean_without_it() {
    for mutant in MUTANTS {
        let trial = mutant.try_schedule();
        assert!(trial.passed, "{mutant:?}: {trial:#?}");
    }
}

#[test]
fn the_table_has_a_row_for_each_but_the_one_that_stands_beside() {
    let rows = MUTANTS.iter().map(|mutant| mutant.mutation);
    let all = Mutation::ALL.into_iter();
    assert!(rows.eq(all.filter(|&mutation| mutation != Mutation::CutAtHole)));
    for mutant in MUTANTS {
        for property in mutant.breaks {
            assert!(
                mutant.mutation.oracles().contains(&property.id()),
                "{mutant:?}"
            );
        }
    }
}

/// The two guards hide each other: either alone is enough, and at least one has something to do.
#[test]
fn of_a_pair_either_alone_is_harmless() {
    for mutant in MUTANTS.iter().filter(|mutant| !mutant.beside.is_empty()) {
        let mut hits = 0;
        for alone in mutant.mutations().iter() {
            let run = mutant.schedule([alone].into_iter().collect());
            let mut session = start(run);
            session.advance_ticks(SCHEDULE_TICKS);
            session.settle();
            assert_eq!(session.violations(), [], "{alone:?}");
            hits += session.mutations()[alone.place()].hits;
        }
        assert!(hits > 0, "{mutant:?}");
    }
}

/// A rule that is off must end in a violation at most, never in a panic or a task that spins.
#[test]
fn random_runs_with_any_mutation_end_without_an_engine_fault() {
    let all: Mutations = Mutation::ALL.into_iter().collect();
    let each = Mutation::ALL
        .into_iter()
        .map(|one| [one].into_iter().collect());
    for (place, mutations) in (0..).zip(each.chain([all, all])) {
        for seed in [2 * place, 2 * place + 1] {
            let mut run = Run {
                seed,
                ..Run::default()
            };
            run.set_profile(Profile::Swarm);
            run.mutations = mutations;
            let mut session = start(run);
            session.advance_ticks(1_500);
            session.settle();
            assert!(!session.has_failed(), "{mutations:?}, seed {seed}");
        }
    }
}

/// The only place where a run takes up a mutation is its values, whoever writes them.
#[test]
fn an_act_switches_a_rule_off_at_every_replica_and_on_again() {
    let mutant = MUTANTS
        .iter()
        .find(|mutant| mutant.mutation == Mutation::LogBeforeView)
        .unwrap();
    let played = |acts: &str| {
        let mut run = mutant.schedule(Mutations::NONE);
        run.acts = parse_acts("act", acts).unwrap();
        let mut session = start(run);
        session.advance_ticks(2_000);
        session
    };
    let on = played("1.mutate.M15");
    assert!(on.mutations()[Mutation::LogBeforeView.place()].on);
    let broken = firsts(on.violations());
    assert!(
        broken
            .iter()
            .any(|found| found.property == Property::ViewsRise)
    );
    let off = played("1.mutate.M15_2.mutate.M15.off_3.mutate.M15.off");
    assert!(!off.mutations()[Mutation::LogBeforeView.place()].on);
    assert_eq!(off.violations(), []);
    assert_eq!(off.totals().mutated, 0);
}

/// 0 and 2 are told of a log that lacks what they executed: they halt as crashed, and the run goes
/// on to its end.
#[test]
fn a_rule_that_breaks_because_of_a_mutation_halts_its_replica_alone() {
    let mutant = MUTANTS
        .iter()
        .find(|mutant| mutant.mutation == Mutation::LogBeforeView)
        .unwrap();
    let mut session = start(mutant.schedule(mutant.mutations()));
    session.advance_ticks(2_000);
    let broken = firsts(session.violations());
    let halted = broken
        .iter()
        .find(|found| found.property == Property::BrokenRule);
    let halted = halted.expect("a replica cannot take back what it executed");
    let replica = halted.replicas.iter().next().unwrap();
    assert!(!session.simulator().places()[usize::from(replica.0)].up);
    assert!(session.simulator().places()[1].up);
    assert!(!session.has_failed());
}
