//! A program written against `8be19705`. It asserts values, so it also catches an item that keeps its signature but
//! changes its meaning. Never edit it.

use engine::bindings::SettingRefusal;
use engine::fuzz::compare::{Experiment, Results};
use engine::fuzz::rule_check::{RuleCheck, RuleHarm, RuleOutcome, RuleStepState, SEEDS_MAX};
use engine::scenario::{Action, Run, decode, encode};
use engine::trace::Recorder;
use engine::{Invariant, Recording, Simulation, VerdictKind};

fn with_commit_rule(expression: &str) -> Run {
    let mut run = decode("v=1&epoch=10").unwrap();
    run.write_rule("commit", expression).unwrap();
    run
}

fn check(run: &Run) -> (RuleOutcome, RuleCheck) {
    let mut check = RuleCheck::new(run, None, Some(2)).unwrap();
    loop {
        if let Some(outcome) = check.step().unwrap() {
            return (outcome, check);
        }
    }
}

#[test]
fn a_written_rule_decides_when_the_primary_commits() {
    for (expression, replies) in [("acks > replicas / 2", 0), ("acks >= 1", 1)] {
        let builder = Simulation::builder().replicas(3);
        let mut sim = builder.write_rule("commit", expression).build().unwrap();
        sim.advance_ticks(200);
        sim.apply(Action::from_text("load.0").unwrap().verb)
            .unwrap();
        sim.advance_ticks(100);
        let before = sim.totals().replies;
        for action in ["cut.0-12", "write.c0"] {
            sim.apply(Action::from_text(action).unwrap().verb).unwrap();
        }
        sim.advance_ticks(100);
        assert_eq!(sim.totals().replies - before, replies, "{expression}");
        assert_eq!(sim.loss_reason(), None);
    }
    let misspelled = Simulation::builder().write_rule("commit", "akcs > 1");
    assert!(misspelled.build().is_err());
}

#[test]
fn a_written_rule_is_part_of_its_run() {
    let run = with_commit_rule("2 * acks >= replicas");
    let url = "v=1&seed=211&rule-commit=2.times.acks.ge.replicas&epoch=10";
    assert_eq!(encode(&run), url);
    assert_eq!(decode(url).unwrap(), run);

    let mut other = decode("v=1&replicas=5").unwrap();
    other.adopt_rules(&run);
    let [rule] = &other.written_rules()[..] else {
        panic!("expected one rule");
    };
    assert_eq!(
        (rule.key, rule.text.as_str()),
        ("rule-commit", "2 * acks >= replicas")
    );
    assert!(other.write_rule("abort", "1").is_err());
}

#[test]
fn the_check_passes_a_right_rule_and_gives_a_url_for_a_wrong_one() {
    let right = with_commit_rule("acks > replicas / 2");
    let (outcome, finished) = check(&right);
    assert!(matches!(outcome, RuleOutcome::Passed { .. }));
    let progress = finished.progress();
    assert_eq!((progress.seeds_passed, progress.seeds), (2, 2));
    assert!(
        progress
            .steps
            .iter()
            .all(|it| it.state == RuleStepState::Passed)
    );
    assert!(RuleCheck::new(&right, None, Some(SEEDS_MAX + 1)).is_err());

    let (RuleOutcome::Failed { failure }, _) = check(&with_commit_rule("acks >= 1")) else {
        panic!("a primary must not commit alone");
    };
    assert_eq!((failure.harm, failure.seed), (RuleHarm::LostWrite, None));
    let run = decode(&failure.link).unwrap();
    let mut sim = Simulation::new(run, Recorder::new(Recording::Nothing, 0)).unwrap();
    sim.advance_ticks(u32::try_from(failure.tick.0).unwrap());
    assert_eq!(sim.verdict().kind, VerdictKind::Violation);
    let violations = sim.violations();
    assert!(
        violations
            .iter()
            .any(|it| it.property == Invariant::Durability)
    );
}

#[test]
fn a_comparison_tells_a_stranded_client_from_a_stopped_cluster() {
    for (acts, is_stranded) in [("", true), ("_700.crash.0_700.crash.1", false)] {
        let url = format!(
            "v=1&clients=2&load=0.1&retry=50&own-client=yes&act=100.cut.c0-012_110.send.c0.hi{acts}&at=900"
        );
        let experiment = Experiment::new(&url, "replicas=3", "1", "").unwrap();
        let mut results = Results::new(&experiment);
        results.add(experiment.measure(0).unwrap());
        assert_eq!(results.figures(0)[0].stranded_client, is_stranded);
        let summary = &results.summaries()[0];
        assert_eq!(
            (summary.never_recovered, summary.runs_with_stranded_clients),
            (1, u32::from(is_stranded))
        );
    }
}

#[test]
fn only_an_invalid_setting_is_refused() {
    let run = decode("v=1").unwrap();
    assert_eq!(SettingRefusal::of_url("v=1&heartbeat=10"), None);
    assert_eq!(SettingRefusal::of_change(&run, "heartbeat", "10"), None);
    let refusal = SettingRefusal::of_change(&run, "heartbeat", "0");
    assert_eq!(serde_json::json!(refusal)["key"], "heartbeat");
}
