//! Every failure shrinks to a URL that replays to the stated failure, however early shrinking stops.

use std::cell::Cell;

use crate::fuzz::{
    FuzzOptions, FuzzRun, Limit, Reaches, Reproduction, ShrinkInput, Shrunk, Strategy,
    faults_to_script, play, shrink_and_describe,
};
use crate::oracle::{Invariant, Violation};
use crate::run::Simulation;
use crate::scenario::{GroupCondition, LINK_BYTES_MAX, Run, decode, encode};
use crate::testing::{rejection_reasons, simulate, simulation_from_run};
use crate::trace::{Recorder, Recording};

/// Shrinks until the time limit has been polled `polls` times.
fn shrink_for(run: &Run, goal: Reaches, polls: u32) -> (Shrunk, Reproduction) {
    let count = Cell::new(0);
    let input = ShrinkInput {
        run,
        goal: &goal,
        limit: Limit::At(run.at.unwrap().tick),
        is_over: &|| count.replace(count.get() + 1) >= polls,
    };
    shrink_and_describe(&input, &mut |_| ()).unwrap()
}

fn shrink_url(link: &str, invariant: Invariant) -> (Shrunk, Reproduction) {
    let goal = Reaches::violation_of(invariant);
    shrink_for(&decode(link).unwrap(), goal, u32::MAX)
}

/// Replays the URL of a shrunk run as `workload-fuzz replay` does, and verifies its hash.
fn replay(shrunk: &Shrunk) -> Simulation {
    let link = encode(&shrunk.run);
    let run = decode(&link).unwrap();
    let mut session = simulation_from_run(run.clone());
    session.keep_histories();
    session.advance_to(run.at.unwrap());
    session.search_histories();
    assert_eq!(Some(session.hash()), run.expected_hash, "{link}");
    session
}

fn assert_replays_to_its_failure((shrunk, reproduction): &(Shrunk, Reproduction)) {
    let stated = &reproduction.failure.as_ref().unwrap().violation;
    let (violations, link) = (replay(shrunk).violations(), encode(&shrunk.run));
    assert_eq!(&violations[0], stated, "{link}");
}

/// Fuzzes a run as a sweep does. Returns it with its first violation, if it has one.
fn fuzz(link: &str, strategy: Option<Strategy>) -> Option<(Run, Violation)> {
    let options = FuzzOptions {
        ticks: 1_000,
        settle: true,
        ..FuzzOptions::default()
    };
    let recorder = Recorder::new(Recording::Nothing, 0);
    let mut run = FuzzRun::begin(decode(link).unwrap(), options, recorder).unwrap();
    if let Some(strategy) = strategy {
        run.fuzz_actions(strategy);
    }
    while !run.advance() {}
    let first = run.simulation().violations().into_iter().next()?;
    Some((decode(&run.simulation().link()).unwrap(), first))
}

#[test]
fn failures_from_mixed_sweeps_shrink_and_replay() {
    assert_failures_shrink_and_replay(&["M01"], 1);
}

#[test]
#[ignore = "soak"]
fn soak_failures_from_mixed_sweeps_shrink_and_replay() {
    assert_failures_shrink_and_replay(&["M01", "M08", "M23"], 2);
}

fn assert_failures_shrink_and_replay(mutations: &[&str], count: usize) {
    for strategy in [None, Some(Strategy::Random), Some(Strategy::ViewChange)] {
        for mutation in mutations {
            let link = |seed| format!("v=1&seed={seed}&faults=swarm-3&mutations={mutation}");
            let failures = (1..=200).filter_map(|seed| fuzz(&link(seed), strategy));
            let failures: Vec<_> = failures.take(count).collect();
            assert_eq!(failures.len(), count, "{mutation} {strategy:?}");
            for (run, violation) in failures {
                let goal = Reaches::violation_of(violation.property);
                let [stopped, reduced] = [0, 30].map(|polls| shrink_for(&run, goal, polls));
                assert_replays_to_its_failure(&stopped);
                assert_replays_to_its_failure(&reduced);
                let original = stopped.1.original_failure.as_ref().unwrap();
                assert_eq!(original.violation, violation);
            }
        }
    }
}

#[test]
fn failure_with_actions_and_random_faults_on_the_same_links_shrinks() {
    // As an action, the end of a random partition would also undo the cut.
    let link = "v=1&mutations=M01&partition=0.05&unpartition=0.2&act=100.cut.0-12&at=2000";
    let goal = Reaches::violation_of(Invariant::Durability);
    let (stopped, reproduction) = shrink_for(&decode(link).unwrap(), goal, 0);
    assert!(reproduction.random_faults > 0);
    assert!(replay(&stopped).check_invariants().is_err());

    let (shrunk, reproduction) = shrink_url(link, Invariant::Durability);
    assert_eq!(
        (reproduction.steps.len(), reproduction.random_faults),
        (1, 0)
    );
    assert!(replay(&shrunk).check_invariants().is_err());
}

#[test]
fn run_whose_script_is_too_long_for_a_url_keeps_its_random_faults() {
    let run = decode("v=1&clog=0.1&clog-mean=2&load=1&at=9000").unwrap();
    let goal = Reaches(GroupCondition::from_text("replies-150").unwrap());
    let faults = play(&run, None, &goal, Limit::At(run.at.unwrap().tick));
    let script = faults_to_script(&run, &faults.unwrap().injected);
    assert!(encode(&script).len() > LINK_BYTES_MAX);

    let (shrunk, reproduction) = shrink_for(&run, goal, 0);
    assert!(replay(&shrunk).totals().injected > 500);
    assert!(reproduction.notes[0].starts_with("Random faults that"));

    let (shrunk, reproduction) = shrink_for(&run, goal, 5);
    assert_eq!(replay(&shrunk).totals().injected, 0);
    assert_eq!(reproduction.notes, [""; 0]);
}

#[test]
fn violations_are_found_after_the_first_topic_partition_is_deleted() {
    let link = "v=1&mutations=M01&load=0&act=1.delete.c0_300.cut.0-12_301.delete.c0";
    let (shrunk, reproduction) = shrink_url(&format!("{link}&at=2000"), Invariant::Durability);
    let stated = reproduction.failure.unwrap().violation;
    assert_eq!(stated.property, Invariant::Durability);
    assert!(replay(&shrunk).violations().contains(&stated));

    let checks = "1990.crash.1_1999.expect-violation-I4_1999.expect-r1-down_1999.expect-primary";
    let session = simulate(&format!("{link}_{checks}"), 2_000);
    let reasons = rejection_reasons(&session);
    assert_eq!(reasons, ["group g0 does not exist at this tick"]);
}

#[test]
fn steps_on_packets_name_their_messages() {
    let link = "v=1&seed=3&loss=0.3&load=0.1&mutations=M23&at=3000";
    let (_, reproduction) = shrink_url(link, Invariant::ExactlyOnce);
    let steps = reproduction.steps.join("\n");
    assert!(steps.contains("drop R0's message to "), "{steps}");
    assert!(steps.contains(" for op "), "{steps}");
    assert!(!steps.contains("packet #"), "{steps}");
}

#[test]
fn changed_failure_is_stated_but_changed_numbers_are_not() {
    let run = decode("v=1&load=0&mutations=M13&act=1.crash.0_2.wipe.0_3.restart.0&at=100").unwrap();
    let goal = Reaches::violation_of(Invariant::I7);
    let failure = Reproduction::of(&run, &goal, None)
        .unwrap()
        .failure
        .unwrap();
    let notes_if_it_was = |from: &str, to: &str| {
        let mut original = failure.clone();
        assert!(original.violation.text.contains(from));
        original.violation.text = original.violation.text.replace(from, to);
        Reproduction::of(&run, &goal, Some(original)).unwrap().notes
    };
    assert_eq!(notes_if_it_was("R0", "R1 and R2"), [""; 0]);
    let notes = notes_if_it_was("sent a", "sent a different");
    assert!(notes[0].starts_with("The failure changed"), "{notes:?}");
    assert!(notes[0].ends_with(&failure.words), "{notes:?}");
}
