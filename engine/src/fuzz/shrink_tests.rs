//! Shrinks runs with heavy faults, and checks that the results are minimal and reproducible.

use std::cell::Cell;

use vsr::ids::Tick;

use crate::fuzz::{
    FuzzOptions, FuzzRun, Goal, Limit, Reaches, Scope, ShrinkError, ShrinkInput, Shrunk, play,
    shrink, shrink_within,
};
use crate::run::Simulation;
use crate::scenario::{GroupCondition, Run, decode, encode};
use crate::sim::record::Totals;
use crate::trace::{Recorder, Recording};

fn shrink_url(link: &str, goal: &dyn Goal, ticks: u64) -> Shrunk {
    let input = ShrinkInput {
        run: &decode(link).unwrap(),
        goal,
        limit: Limit::At(Tick(ticks)),
        is_over: &|| false,
    };
    shrink(&input, &mut |_| ()).unwrap()
}

/// Asserts that the run meets the goal at its recorded tick and hash, and needs every action.
fn assert_minimal(shrunk: &Shrunk, goal: &dyn Goal) {
    let run = decode(&encode(&shrunk.run)).unwrap();
    assert_eq!(
        run, shrunk.run,
        "the run survives a round trip through its URL"
    );
    let at = run.at.unwrap().tick;
    let found = play(&run, None, goal, Limit::At(at))
        .unwrap()
        .found
        .unwrap();
    assert_eq!((found.tick, Some(found.hash)), (at, run.expected_hash));
    for index in 0..run.acts.len() {
        let mut fewer = run.clone();
        fewer.acts.remove(index);
        let probe = play(&fewer, None, goal, Limit::At(at)).unwrap();
        // An action is also needed if another invariant fails first without it.
        let is_needed = probe.found.is_none()
            || goal.invariant().is_some_and(|wanted| {
                let sim = crate::testing::simulate(&encode(&fewer), at.0.try_into().unwrap());
                sim.violations()[0].property != wanted
            });
        assert!(is_needed, "action {index} of {}", encode(&run));
    }
}

const HEAVY: &str = "faults=heavy&crash=0.01&restart=0.02&crash-primary=yes&clients=4&replicas=5";

#[test]
fn run_with_heavy_faults_shrinks_to_a_few_actions() {
    for (seed, condition) in [
        (7, "r2-primary-v2"),
        (2, "r1-primary-v1"),
        (3, "r0-voted-v4"),
    ] {
        let goal = Reaches(GroupCondition::from_text(condition).unwrap());
        let shrunk = shrink_url(&format!("v=1&seed={seed}&{HEAVY}"), &goal, 10_000);
        assert!(shrunk.faults > 20, "{}", shrunk.faults);
        assert!(shrunk.is_exact && shrunk.is_minimal);
        assert!(shrunk.run.acts.len() <= 10, "{}", encode(&shrunk.run));
        assert!(shrunk.runs < 3_000, "{}", shrunk.runs);
        assert_eq!(shrunk.run.faults.crash_per_million, 0);
        assert_minimal(&shrunk, &goal);
    }
}

/// A synthetic failure: a link is clogged after at least three crashes and one restart.
struct SyntheticFailure;

impl Goal for SyntheticFailure {
    fn name(&self) -> String {
        "planted".into()
    }

    fn is_met(&self, sim: &Simulation) -> bool {
        let Totals {
            crashes, restarts, ..
        } = sim.totals();
        let network = sim.simulator().network();
        let mut links = network.links(sim.cursor().tick.0);
        crashes >= 3 && restarts >= 1 && links.any(|link| link.clogged_until.is_some())
    }
}

#[test]
fn shrinking_keeps_only_the_actions_that_the_goal_needs() {
    let shrunk = shrink_url(&format!("v=1&seed=7&{HEAVY}"), &SyntheticFailure, 10_000);
    let actions: Vec<String> = shrunk.run.acts.iter().map(ToString::to_string).collect();
    let count = |verb: &str| actions.iter().filter(|act| act.contains(verb)).count();
    assert_eq!(
        (count(".crash."), count(".restart."), count(".clog.")),
        (3, 1, 1),
        "{actions:?}"
    );
    assert_eq!(actions.len(), 5, "{actions:?}");
    assert_eq!(shrunk.run.workload.load_per_million, 0);
    assert_eq!(shrunk.run.cluster.clients, 1);
    assert_minimal(&shrunk, &SyntheticFailure);
}

#[test]
fn interrupted_shrink_still_meets_the_goal() {
    let goal = Reaches(GroupCondition::from_text("r1-primary-v1").unwrap());
    let run = decode(&format!("v=1&seed=2&{HEAVY}")).unwrap();
    let mut sizes = Vec::new();
    for runs in [0, 10, 30] {
        let polls = Cell::new(0);
        let is_over = || polls.replace(polls.get() + 1) >= runs;
        let input = ShrinkInput {
            run: &run,
            goal: &goal,
            limit: Limit::At(Tick(10_000)),
            is_over: &is_over,
        };
        let shrunk = shrink(&input, &mut |_| ()).unwrap();
        assert!(!shrunk.is_minimal);
        // The original run, and the runs that verify a script, ignore the limit.
        assert!((runs + 2..=runs + 3).contains(&shrunk.runs), "{shrunk:?}");
        let limit = Limit::At(shrunk.run.at.unwrap().tick);
        let found = play(&shrunk.run, None, &goal, limit).unwrap().found;
        assert_eq!(found.map(|found| found.hash), shrunk.run.expected_hash);
        sizes.push(shrunk.run.acts.len());
    }
    assert!(sizes[0] > sizes[2], "{sizes:?}");
}

#[test]
fn shrinking_fails_if_the_goal_is_never_met() {
    let goal = Reaches(GroupCondition::from_text("r1-primary-v9").unwrap());
    let run = Run::default();
    let limit = Limit::At(Tick(200));
    let input = ShrinkInput {
        run: &run,
        goal: &goal,
        limit,
        is_over: &|| false,
    };
    assert_eq!(shrink(&input, &mut |_| ()), Err(ShrinkError::Never));
}

#[test]
fn shrinking_stays_within_the_fault_model() {
    struct TwoDiskFaults;
    impl Goal for TwoDiskFaults {
        fn name(&self) -> String {
            "two disk faults".into()
        }

        fn is_met(&self, sim: &Simulation) -> bool {
            sim.totals().disk_faults >= 2
        }
    }
    // The restart repairs R1's copy. Without it, two of three copies would be damaged at once.
    let actions = "100.corrupt.1.op1.prepare_110.crash.1_120.restart.1_900.corrupt.2.op1.prepare";
    let shrunk = shrink_url(&format!("v=1&load=0&act={actions}"), &TwoDiskFaults, 1_000);
    let link = encode(&shrunk.run);
    assert!(link.contains("restart.1"), "{link}");
}

#[test]
fn failure_that_only_the_final_checks_find_ends_no_later() {
    /// Like the linearizability search, this is met only when the histories are checked.
    struct LongHistory;
    impl Goal for LongHistory {
        fn name(&self) -> String {
            "a long history".into()
        }

        fn is_met(&self, sim: &Simulation) -> bool {
            sim.totals().history_ops >= 3
        }

        fn needs_histories(&self) -> bool {
            true
        }
    }
    let link = "v=1&load=0.5&act=5.slow.1.2_6.slow.2.2";
    let shrunk = shrink_url(link, &LongHistory, 2_000);
    let tick = shrunk.run.at.unwrap().tick;
    assert!(tick < Tick(1_000), "{}", encode(&shrunk.run));
}

#[test]
fn a_lost_write_does_not_shrink_to_a_lost_session_registration() {
    let goal = Reaches(GroupCondition::from_text("violation-I4").unwrap());
    let power_cut = "40.crash.0_40.crash.1_40.crash.2_50.restart.0_50.restart.1_50.restart.2";
    let link = format!("v=1&seed=1&load=0.2&mutations=M74&act={power_cut}");
    let shrunk = shrink_url(&link, &goal, 900);
    let sim = crate::testing::simulate(&encode(&shrunk.run), 900);
    // Op 1 is the only client's registration.
    let violations = sim.violations();
    let lost = violations.iter().find(|it| it.property.id() == "I4");
    assert!(lost.unwrap().op > Some(vsr::ids::Op(1)));
}

#[test]
fn late_failure_among_many_faults_moves_to_a_seed_that_fails_sooner() {
    let goal = Reaches::violation_of(crate::Invariant::SafeTruncation);
    let input = ShrinkInput {
        run: &decode("v=1&seed=5&faults=swarm-4&mutations=M11").unwrap(),
        goal: &goal,
        limit: Limit::At(Tick(10_000)),
        is_over: &|| false,
    };
    let (shrunk, described) = super::shrink_and_describe(&input, &mut |_| ()).unwrap();
    let note = format!("The shrunk run has seed {},", shrunk.run.seed);
    assert!(described.notes.iter().any(|it| it.starts_with(&note)));
    assert!(shrunk.faults > 400, "{}", shrunk.faults);
    assert_ne!(shrunk.run.seed, 5);
    assert!(shrunk.run.acts.len() <= 20, "{}", encode(&shrunk.run));
    assert_minimal(&shrunk, &goal);
}

const EARLY_REPLY: &str = "v=1&seed=7&load=0.05&heartbeat=6&heartbeat-wait=30&mutations=M25\
    &partition=0.008&unpartition=0.02&partition-mode=isolate-single";

#[test]
fn removing_only_faults_keeps_the_settings_and_the_ticks() {
    let (run, limit) = (decode(EARLY_REPLY).unwrap(), Limit::At(Tick(6_000)));
    let goal = Reaches::violation_of(crate::oracle::Invariant::Durability);
    let injected = play(&run, None, &goal, limit).unwrap().injected;
    let input = ShrinkInput {
        run: &run,
        goal: &goal,
        limit,
        is_over: &|| false,
    };
    let mut sizes = Vec::new();
    let mut watch = |_, run: &Run| sizes.push(run.acts.len());
    let (shrunk, _) = shrink_within(&input, Scope::Faults, &mut watch).unwrap();
    assert_minimal(&shrunk, &goal);
    assert_eq!(
        (&shrunk.run.knobs, &shrunk.run.workload),
        (&run.knobs, &run.workload)
    );
    assert!(shrunk.run.acts.iter().all(|it| injected.contains(it)));
    assert_eq!(sizes.last(), Some(&shrunk.run.acts.len()));
}

#[test]
fn stopping_at_a_violation_keeps_the_first_one() {
    let finish = |stops: bool| {
        let options = FuzzOptions {
            ticks: 6_000,
            settle: true,
            ..FuzzOptions::default()
        };
        let recorder = Recorder::new(Recording::Nothing, 0);
        let mut run = FuzzRun::begin(decode(EARLY_REPLY).unwrap(), options, recorder).unwrap();
        if stops {
            run.stop_at_violation();
        }
        while !run.advance() {}
        let sim = run.simulation();
        (sim.violations().remove(0), sim.verdict().kind, sim.now())
    };
    let (stopped, whole) = (finish(true), finish(false));
    assert_eq!((&stopped.0, stopped.1), (&whole.0, whole.1));
    assert!(stopped.2.0 < stopped.0.tick.0 + 100 && stopped.2 < whole.2);
}
