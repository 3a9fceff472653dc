//! Tests of written rules in whole runs, and of their check.

use vsr::ids::{Tick, View};
use vsr::written::RuleName;

use super::*;
use crate::command::{Flag, RunFlags, real};
use crate::frame::{frame, view_change_table, violations};
use crate::fuzz::compare::with_seed;
use crate::fuzz::rotation::SweepStrategy;
use crate::fuzz::{Limit, Reaches, ShrinkInput, shrink};
use crate::oracle::Invariant;
use crate::run::Simulation;
use crate::scenario::ParsedStory;
use crate::scenario::written::tests::Generator;
use crate::testing::simulate;
use crate::trace::{Recorder, Recording};

pub(super) const RIGHT: &str =
    "rule-commit=acks.gt.replicas.div.2&rule-new-request=request.gt.last&rule-log=view.then.length";

pub(super) fn rules(name: &str, expression: &str) -> Run {
    let mut run = Run::default();
    run.write_rule(name, expression).unwrap();
    run
}

pub(super) fn check(rules: &Run, attack: Option<&str>, seeds: Option<u32>) -> RuleOutcome {
    try_check(rules, attack, seeds).unwrap()
}

pub(super) fn try_check(
    rules: &Run,
    attack: Option<&str>,
    seeds: Option<u32>,
) -> Result<RuleOutcome, InputError> {
    let mut check = RuleCheck::new(rules, attack.map(|it| decode(it).unwrap()), seeds)?;
    loop {
        if let Some(outcome) = check.step()? {
            return Ok(outcome);
        }
    }
}

/// Returns the failure, if any, after checking that it names a decision and that its URL fails with the same hash.
pub(super) fn failure(outcome: RuleOutcome) -> Option<RuleFailure> {
    let RuleOutcome::Failed { failure } = outcome else {
        return None;
    };
    let run = decode(&failure.link).unwrap();
    let mut sim = Simulation::new(run.clone(), Recorder::new(Recording::Nothing, 0)).unwrap();
    sim.advance_to(run.at.unwrap());
    assert_eq!(Some(sim.hash()), run.expected_hash, "{failure:?}");
    assert!(
        sim.verdict().kind.is_failure() && !sim.has_failed(),
        "{failure:?}"
    );
    assert!(
        failure
            .decision
            .as_ref()
            .is_some_and(|it| it.tick <= failure.tick),
        "{failure:?}"
    );
    Some(*failure)
}

/// The name, verdict and expression of each rule in the table.
pub(super) fn table() -> Vec<Vec<&'static str>> {
    let lines = include_str!("../../../tests/rules.txt").lines();
    let rows = lines.filter(|it| !it.is_empty() && !it.starts_with('#'));
    rows.map(|it| it.splitn(3, " | ").collect()).collect()
}

fn check_table(seeds_of_a_pass: Option<u32>) {
    assert!(table().len() > 32);
    for cells in table() {
        let (expected, seeds) = match cells[1] {
            "pass" => (None, seeds_of_a_pass),
            "case" => (Some(RuleStage::Case), None),
            "seeds" => (Some(RuleStage::Seeds), None),
            _ => continue,
        };
        let found = failure(check(&rules(cells[0], cells[2]), None, seeds));
        assert_eq!(
            found.as_ref().map(|it| it.stage),
            expected,
            "{cells:?}: {found:?}"
        );
    }
}

#[test]
fn wrong_rules_fail_and_right_ones_pass() {
    check_table(Some(10));
}

#[test]
fn a_rule_that_is_wrong_only_at_its_constant_fails_with_a_violation() {
    for cells in table().iter().filter(|it| it[1] == "sized") {
        let found = failure(check(&rules(cells[0], cells[2]), None, Some(0)));
        assert!(found.is_some_and(|it| it.invariant.is_some()), "{cells:?}");
    }
}

#[test]
fn a_rule_that_needs_too_large_a_run_is_refused() {
    for cells in table().iter().filter(|it| it[1] == "refused") {
        let result = try_check(&rules(cells[0], cells[2]), None, Some(0));
        let error = result.expect_err(cells[2]);
        assert_eq!(error.what, format!("rule-{}", cells[0]));
        assert!(error.found.starts_with("needs a run"), "{error}");
    }
}

#[test]
fn constants_count_when_three_rules_are_checked_together() {
    let mut run = decode(&format!("v=1&{RIGHT}")).unwrap();
    run.write_rule("log", "view, min(length, 1_000_000)")
        .unwrap();
    let error = try_check(&run, None, Some(0)).unwrap_err();
    assert_eq!(
        error.found,
        "needs a run in which a log has 1000001 ops in view 0, and the check has none"
    );

    // A violation comes before a refusal.
    run.write_rule("new-request", "request > last && request != 4321")
        .unwrap();
    let found = failure(check(&run, None, Some(0))).unwrap();
    assert_eq!(
        found.harm_text,
        "C0’s request #4321 was never executed, and is refused."
    );
}

#[test]
fn a_url_with_a_refused_rule_still_replays() {
    let url = "v=1&seed=3&faults=swarm-4";
    let written = simulate(
        &format!("{url}&rule-log=view.then.length.mod.1000000"),
        1_000,
    );
    assert_eq!(written.hash(), simulate(url, 1_000).hash());
}

#[test]
#[ignore = "soak"]
fn soak_right_rules_pass_all_their_seeds() {
    check_table(None);
}

#[test]
fn three_right_rules_pass_together() {
    check_right_rules(Some(50), " 50 random seeds");
}

#[test]
#[ignore = "soak"]
fn soak_three_right_rules_pass_a_thousand_seeds_together() {
    check_right_rules(None, "000 random seeds");
}

fn check_right_rules(seeds: Option<u32>, tried: &str) {
    let outcome = check(&decode(&format!("v=1&{RIGHT}")).unwrap(), None, seeds);
    let RuleOutcome::Passed { summary, .. } = outcome else {
        panic!("{outcome:?}");
    };
    assert!(summary.contains(tried), "{summary}");
    assert!(
        summary.contains("asked the log rule had up to 256 ops"),
        "{summary}"
    );
}

#[test]
#[ignore = "soak"]
fn soak_random_rules_end_in_a_pass_or_a_stated_failure() {
    let mut outcomes = std::collections::BTreeMap::new();
    for seed in 0..2_000 {
        let mut run = Run::default();
        run.written.set(Generator::new(seed).rule());
        let found = try_check(&run, None, None).ok().and_then(failure);
        *outcomes
            .entry(found.map_or("passed or refused", |it| it.headline))
            .or_insert(0) += 1;
        // Few of them get as far as the seeds, and a URL plays on after the first harm.
        let mut stormy = decode(&format!("v=1&seed={seed}&faults=swarm-4")).unwrap();
        stormy.adopt_rules(&run);
        let mut sim = Simulation::new(stormy, Recorder::new(Recording::Everything, 1_000)).unwrap();
        sim.advance_ticks(1_000);
        assert!(!sim.has_failed(), "{}", sim.link());
        assert_eq!(frame(&sim).tick, Tick(1_000));
    }
    assert!(outcomes.len() >= 6, "{outcomes:?}");
}

#[test]
fn a_failure_shows_the_logs_and_what_the_rule_gave() {
    let found = failure(check(&rules("log", "view"), None, None)).unwrap();
    assert_eq!(found.harm_text, "“plum” was acknowledged, and is lost.");
    let rows = found.decision.unwrap().rows;
    let summary = |row: &RuleRow| (row.reads[0].value, row.gives.clone(), row.is_chosen);
    assert_eq!(
        [summary(&rows[0]), summary(&rows[1])],
        [(3, "0".into(), false), (2, "0".into(), true)]
    );
    let lost = rows[0].tiles[1].as_ref().unwrap();
    assert!(rows[1].tiles[1].is_none() && lost.is_lost && lost.text.as_deref() == Some("plum"));
}

#[test]
fn the_wrong_one_of_three_rules_is_blamed_with_its_harm() {
    for (name, expression, harm) in [
        ("commit", "acks == replicas", RuleHarm::StopsServing),
        ("commit", "acks > 1", RuleHarm::LostWrite),
        ("new-request", "request != last", RuleHarm::ExecutedTwice),
        ("new-request", "request / last > 0", RuleHarm::Arithmetic),
        ("log", "view, length - commit", RuleHarm::LostWrite),
    ] {
        let mut run = decode(&format!("v=1&{RIGHT}")).unwrap();
        run.write_rule(name, expression).unwrap();
        let found = failure(check(&run, None, None)).unwrap();
        assert_eq!(
            (found.harm, found.decision.unwrap().rule.name()),
            (harm, name),
            "{expression}"
        );
    }
}

#[test]
fn an_attack_is_replayed_without_its_planted_bug_and_shrunk() {
    let attack = Some(
        "v=1&mutations=M25&act=5.mutate.M01_50.clog.1to2.5_200.cut.0c0-12_210.send.c0.hi&at=900",
    );
    let found = failure(check(&rules("commit", "acks > 0"), attack, None)).unwrap();
    assert_eq!(
        (found.stage, found.harm),
        (RuleStage::Attack, RuleHarm::LostWrite)
    );
    assert!(
        !found.link.contains("clog") && !found.link.contains("mutat"),
        "{}",
        found.link
    );
    assert!(
        failure(check(
            &rules("commit", "2 * acks > replicas"),
            attack,
            Some(0)
        ))
        .is_none()
    );

    let story = Some("v=1&story=two-logs&mutations=M06");
    assert_eq!(
        failure(check(&rules("log", "len"), story, None))
            .unwrap()
            .stage,
        RuleStage::Attack
    );
    assert!(failure(check(&rules("log", "view, len"), story, Some(0))).is_none());
}

#[test]
fn a_pass_notes_an_attack_that_no_rule_survives() {
    let attack = "v=1&story=m01&replication-quorum=1&view-change-quorum=2";
    let outcome = check(&rules("log", "view, len"), Some(attack), Some(0));
    assert!(
        matches!(&outcome, RuleOutcome::Passed { notes, .. } if notes[0].contains("does not count")),
        "{outcome:?}"
    );
}

#[test]
fn a_pass_states_the_sizes_and_lengths_that_ran() {
    let long_attack = "v=1&replicas=5&load=0&do=0.warm.400&at=1";
    for (name, expression, attack, tried) in [
        (
            "commit",
            "acks > min(replicas / 2, 2)",
            None,
            "of 1 to 9 replicas, logs of up to 6 ops,",
        ),
        (
            "log",
            "view, len",
            None,
            "of 3 replicas, logs of up to 256 ops,",
        ),
        (
            "log",
            "view, len",
            Some(long_attack),
            "of 3 and 5 replicas, logs of up to 401 ops,",
        ),
    ] {
        let outcome = check(&rules(name, expression), attack, Some(0));
        assert!(
            matches!(&outcome, RuleOutcome::Passed { summary, notes } if summary.contains(tried) && notes.is_empty()),
            "{outcome:?}"
        );
    }
}

/// A `commit` rule has only 45 inputs, so each can be made wrong by itself.
#[test]
fn a_commit_rule_fails_if_it_is_wrong_for_any_one_count_of_acks() {
    // The fewest acks that every view change and every nack quorum must meet, by cluster size.
    const FEWEST_SAFE: [u8; 9] = [1, 2, 2, 2, 3, 3, 3, 3, 3];
    for (replicas, fewest_safe) in (1..=9).zip(FEWEST_SAFE) {
        for acks in (1..=replicas).filter(|&it| it < fewest_safe || it > replicas / 2) {
            let flipped =
                format!("(acks > replicas / 2) != (acks == {acks} && replicas == {replicas})");
            let found = failure(check(&rules("commit", &flipped), None, Some(0)));
            let harm = match acks < fewest_safe {
                true => RuleHarm::LostWrite,
                false => RuleHarm::StopsServing,
            };
            assert_eq!(found.map(|it| it.harm), Some(harm), "{flipped}");
        }
    }
}

/// Otherwise a replica has caught up before the view change, and the script tests nothing.
#[test]
fn every_log_script_loses_a_write_to_some_wrong_choice() {
    for link in cases::cases(RuleName::Log).iter().flat_map(|it| it.1()) {
        let loses_a_write = |expression: &&str| {
            let mut run = decode(&link).unwrap();
            run.write_rule("log", expression).unwrap();
            let mut trial = Trial::new(run, Ending::Script, Monitor::default()).unwrap();
            while trial.advance().unwrap().is_none() {}
            trial::first_harm(&trial.sim).is_some_and(|it| !it.property.is_liveness())
        };
        let wrong = ["view, -length", "length", "last_op_view, length"];
        assert!(wrong.iter().any(loses_a_write), "{link}");
    }
}

#[test]
fn a_failure_says_what_was_seen_and_not_the_name_of_its_case() {
    let mut check =
        RuleCheck::new(&rules("new-request", "request > last + 1"), None, None).unwrap();
    let outcome = std::iter::repeat_with(|| check.step().unwrap())
        .flatten()
        .next();
    let found = failure(outcome.unwrap()).unwrap();
    assert_eq!(
        found.harm_text,
        "C0’s request #1 was never executed, and is refused."
    );
    assert_eq!(found.steps, ["Every client registers and writes once"]);
    assert_eq!(found.title, "A scripted run with 3 replicas");
    assert_eq!(check.progress().steps[0].name, found.title);
}

#[test]
fn right_rules_decide_as_the_built_in_ones_do() {
    let mut view_changes = 0;
    for seed in 0..12 {
        let url = format!("v=1&seed={seed}&replicas=3&faults=swarm-4");
        let (built_in, written) = (
            simulate(&url, 3_000),
            simulate(&format!("{url}&{RIGHT}"), 3_000),
        );
        assert_eq!(built_in.hash(), written.hash(), "{url}");
        view_changes += written.totals().view_changes;
    }
    assert!(view_changes > 12);
}

#[test]
fn the_starting_log_rule_breaks_a_tie_as_its_planted_bug_does() {
    // R2's stale log is as long as that of R1, which has “plum”.
    let attack = "v=1&clients=2&load=0&retry=100&heartbeat-wait=200&mutations=M06&do=a20.step-down.0\
        _a0.expect-r1-primary_a20.step-down.1_a0.expect-r2-primary_a0.warm.1_a0.cut.2c1-01c0_a0.send.c1.pear\
        _when-r0-primary.send.c0.plum_when-replied-c0-2.crash.0_a0.join.2-1_a0.expect-r1-primary";
    assert!(simulate(attack, 3_000).check_invariants().is_err());
    let found = failure(check(&rules("log", "len"), Some(attack), None)).unwrap();
    assert_eq!(found.stage, RuleStage::Attack);
}

#[test]
fn a_written_rule_replaces_its_planted_bug() {
    for url in [
        "story=m01&mutations=M01",
        "story=retried-payment&mutations=M23",
        "story=two-logs&mutations=M06",
    ] {
        assert!(
            simulate(&format!("v=1&{url}"), 3_000)
                .check_invariants()
                .is_err()
        );
        assert_eq!(
            simulate(&format!("v=1&{url}&{RIGHT}"), 3_000).check_invariants(),
            Ok(())
        );
    }
}

#[test]
fn the_commit_rule_decides_retransmission_abdication_and_the_count() {
    let url =
        "v=1&load=0&rule-commit=acks.eq.replicas&do=0.warm.1_a0.filter.0to2.Prepare_a0.write.c0";
    let frame = serde_json::to_value(frame(&simulate(url, 200))).unwrap();
    assert_eq!(frame["decisions"][0]["compared"]["need"], 3);
    assert_eq!(frame["decisions"][0]["rule"], "acks == replicas");
    assert_eq!(frame["written_rules"][0]["key"], "rule-commit");
    for ending in ["a20.heal_a0.expect-reply.100", "a0.expect-r0-abdicated"] {
        let sim = simulate(&format!("{url}_{ending}"), 3_000);
        assert_eq!(
            sim.story_done(),
            sim.run().story.actions().len(),
            "{ending}"
        );
    }
}

#[test]
fn tables_and_violations_quote_the_rule() {
    let sim = simulate("v=1&story=two-logs&rule-log=length", 2_000);
    assert!(
        violations(&sim)[0]
            .words
            .ends_with("Written log rule: “log.length”.")
    );
    let table = serde_json::to_value(view_change_table(&sim, View(2))).unwrap();
    assert_eq!(table["merge"]["basis"], "written-rule");
    assert_eq!(table["merge"]["winner"], 0);
    assert_eq!(table["rows"][0]["rank"], "8");
}

#[test]
fn shrinking_reseeding_flags_and_sweeps_keep_the_rule() {
    let link = "v=1&story=m01&rule-commit=true";
    let run = decode(link).unwrap();
    let goal = Reaches::violation_of(Invariant::Durability);
    let input = ShrinkInput {
        run: &run,
        goal: &goal,
        limit: Limit::At(Tick(2_000)),
        is_over: &|| false,
    };
    let mut flags = RunFlags::default();
    flags.add(Flag::Set, "rule-commit=true");
    flags.add(Flag::Mutations, "M03");
    let built = Simulation::builder()
        .write_rule("commit", "true")
        .build()
        .unwrap();
    let mut runs = vec![
        shrink(&input, &mut |_| {}).unwrap().run,
        with_seed(link, &run, 5).unwrap(),
        built.run().clone(),
    ];
    runs.extend((0..100).map(|seed| {
        flags
            .to_plan(SweepStrategy::for_seed(seed), seed)
            .unwrap()
            .0
            .run
    }));
    for other in runs {
        assert_eq!(other.written_rules(), run.written_rules());
    }
    assert!(
        flags
            .identity(crate::scenario::EPOCH)
            .unwrap()
            .contains("rule-commit=true")
    );
}

#[test]
fn configured_quorums_and_real_processes_refuse_a_rule() {
    let error = decode("v=1&rule-commit=true&view-change-quorum=3").unwrap_err();
    assert_eq!(error.found, "combined with view-change-quorum");
    let refusal = real::fit(&mut rules("log", "view")).unwrap_err();
    assert_eq!(
        refusal,
        "rule-log: only the simulator supports a written rule"
    );
}

#[test]
fn a_story_can_carry_a_rule_and_ask_for_one() {
    for (line, start) in [
        ("Write: log", Some("log.length")),
        ("**Write:** New request.", Some("true")),
        (
            "Write: commit, from `2*acks > replicas*2`",
            Some("2 * acks > replicas * 2"),
        ),
        ("Write: log entries go to disk", None),
        ("Write: log, from memory", None),
    ] {
        let text = format!(
            "# T\n\nSettings: `rule-log=view.then.length`\n\n## One\n\n    1.warm.1\n\nText.\n\n{line}\n"
        );
        let (story, staging) = ParsedStory::read_staged(&text).unwrap();
        assert_eq!(story.run.written_rules()[0].text, "(log.view, log.length)");
        let staging = serde_json::to_value(staging).unwrap();
        assert_eq!(
            staging["marked"][0]["write"]["start"].as_str(),
            start,
            "{line}"
        );
        assert_eq!(story.cards[0].text.contains("Write"), start.is_none());
    }
}

#[test]
fn a_mistyped_starting_rule_is_a_problem_of_the_story() {
    let text =
        "# T\n\n## One\n\n    1.warm.1\n\nText.\n\nWrite: log, from `view * 1000 + lenght`\n";
    let problems = ParsedStory::read(text).unwrap().problems;
    assert_eq!(problems[0].expected, "log.length");
}
