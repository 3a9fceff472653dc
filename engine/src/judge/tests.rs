//! Tests every built-in challenge with its solution and with cheats, then each judging rule.

use vsr::ids::Tick;

use super::*;
use crate::scenario::challenge::CHALLENGES;
use crate::scenario::{ParsedStory, decode, encode, parse_acts};

const SOLUTIONS: [(&str, &str); 13] = [
    ("failover", "100.crash.0"),
    (
        "view-change",
        "100.clog.0to1.0_100.clog.1to0.0_300.clog.0to2.0_300.clog.2to0.0",
    ),
    ("two-primaries", "100.cut.04-123"),
    (
        "choose-primary",
        "100.crash.0_800.restart.0_900.crash.1_1600.restart.1",
    ),
    ("duplicate-write", "100.mute.0-c0_200.send.c0.a"),
    ("disruptive-backup", "100.mute.0-3"),
    ("stale-read", "100.cut.0-12_200.send.c0.a_1200.read-back.c1"),
    (
        "lost-write",
        "100.send.c0.a_200.crash.0_300.crash.1_400.crash.2_500.restart.0_500.slow.0.1_500.restart.1_500.slow.1.1_500.restart.2_500.slow.2.1",
    ),
    ("fewest-cuts", "100.mute.0-1_200.mute.1-2_300.mute.2-0"),
    (
        "forget-view",
        "600.kill.1_600.hang.1.off_600.restart.1_860.crash.1",
    ),
    (
        "repair-loop",
        "100.crash.2_110.send.c0.a_120.send.c0.b_130.send.c0.c_140.send.c0.d_150.send.c0.e_400.restart.2",
    ),
    (
        "lose-hi",
        "200.corrupt.0.op2.prepare_201.corrupt.2.op2.prepare_202.crash.0_203.crash.2_204.corrupt.1.op2.prepare_205.crash.1",
    ),
    (
        "dare",
        "100.crash.0_200.corrupt.0.op2.prepare_300.corrupt.1.op2.prepare_400.crash.1_500.crash.2_600.corrupt.2.op2.prepare",
    ),
];

fn built_in(id: &str) -> ParsedStory {
    let (_, text) = CHALLENGES.iter().find(|(known, _)| *known == id).unwrap();
    ParsedStory::read(text).unwrap()
}

fn custom(fields: &str) -> ParsedStory {
    let fields = fields.replace(" | ", "\n\n");
    ParsedStory::read(&format!(
        "# Title\n\nSettings: `load=0`\n\n{fields}\n\n## Setup\n\n    0.warm.1\n"
    ))
    .unwrap()
}

fn judge_changed(story: &ParsedStory, actions: &str, change: impl Fn(&mut Run)) -> Ruling {
    let mut attempt = decode(&encode(&story.run)).unwrap();
    if !actions.is_empty() {
        attempt.acts = parse_acts("act", actions).unwrap();
    }
    change(&mut attempt);
    Judge::new(story.challenge().unwrap(), &story.run, &attempt)
        .unwrap()
        .finish()
}

fn judge(story: &ParsedStory, actions: &str) -> Ruling {
    judge_changed(story, actions, |_| ())
}

#[test]
fn every_built_in_challenge_is_solvable_without_exact_timing() {
    assert!(
        CHALLENGES
            .iter()
            .map(|it| it.0)
            .eq(SOLUTIONS.map(|it| it.0))
    );
    for (id, solution) in SOLUTIONS {
        let story = built_in(id);
        assert_eq!(story.problems, [], "{id}");
        for (stretch, shift) in [(1, 0), (1, 777), (2, 13), (3, 131)] {
            let ruling = judge_changed(&story, solution, |run| {
                for action in &mut run.acts {
                    action.tick = Tick(action.tick.0 * stretch + shift);
                }
            });
            assert_eq!(ruling.outcome, Outcome::Solved, "{id} x{stretch} +{shift}");
        }
    }
}

#[test]
fn no_built_in_challenge_is_solved_by_idling_or_cheating() {
    for (id, solution) in SOLUTIONS {
        let story = built_in(id);
        assert_eq!(judge(&story, "").outcome, Outcome::NoActions, "{id}");

        let first = parse_acts("act", solution).unwrap()[0];
        let (early, first) = (first.tick.0 - 10, first.action);
        let waste: Vec<String> = (early - 10..early)
            .map(|tick| format!("{tick}.{first}"))
            .collect();
        let ruling = judge(&story, &format!("{}_{solution}", waste.join("_")));
        let has_budget = story.challenge().unwrap().budget.max.is_some();
        assert_eq!(ruling.outcome == Outcome::OverBudget, has_budget, "{id}");

        for action in [
            "pause.1",
            "set.heartbeat.60",
            "mutate.M01",
            "luck.2",
            "load.0",
            "profile.heavy",
            "end-story",
        ] {
            let ruling = judge(&story, &format!("{early}.{action}_{solution}"));
            assert_eq!(ruling.outcome, Outcome::ForbiddenTool, "{id} {action}");
        }

        let refuses = |what: &str, change: fn(&mut Run)| {
            let ruling = judge_changed(&story, solution, change);
            assert_eq!(ruling.outcome, Outcome::ChangedSetup, "{id} {what}");
            assert!(ruling.reason.contains(what), "{id}: {}", ruling.reason);
        };
        refuses("seed", |run| run.seed += 1);
        refuses("protocol rules", |run| run.write_rule("log", "0").unwrap());
        refuses("cluster size", |run| run.cluster.replicas += 2);
        refuses("view-change-wait", |run| {
            run.knobs.view_change_wait_ticks += 1
        });
        refuses("rules", |run| {
            run.mutations = decode("v=1&mutations=M01").unwrap().mutations
        });
        refuses("setup script", |run| {
            run.story = decode("v=1&do=0.crash.0").unwrap().story
        });
    }
}

#[test]
fn a_stored_solution_may_count_a_primary_that_has_abdicated() {
    // R0 abdicates long before view 1 starts.
    let story = custom("Goal: two-primaries | Tools: one-way, send");
    let ruling = judge(&story, "100.mute.12-0_110.send.c0.a");
    assert_eq!(ruling.outcome, Outcome::Solved, "{ruling:?}");
}

#[test]
fn near_misses_do_not_reach_the_goal() {
    for (id, actions) in [
        ("failover", "100.crash.1"),
        ("two-primaries", "100.crash.0"),
        ("fewest-cuts", "100.mute.12-0"),
        ("lost-write", "100.send.c0.a_200.crash.0_300.restart.0"),
        (
            "forget-view",
            "600.crash.1_600.hang.1.off_600.restart.1_1100.crash.1",
        ),
        (
            "forget-view",
            "600.kill.1_700.crash.1_700.hang.1.off_700.restart.1",
        ),
        ("forget-view", "600.kill.1_600.restart.1_1100.crash.1"),
        ("repair-loop", "100.crash.2_110.send.c0.a_400.restart.2"),
    ] {
        assert_eq!(
            judge(&built_in(id), actions).outcome,
            Outcome::NotReached,
            "{id}"
        );
    }
}

#[test]
fn the_game_rewards_speed_or_isolation_and_repairs_the_rest() {
    let moves = |actions: &str| {
        let ruling = judge(&built_in("lose-hi"), &actions.replace('!', ".op2.prepare"));
        (ruling.outcome == Outcome::Solved).then(|| ruling.used())
    };
    let at_once = "145.crash.0_153.crash.2_165.corrupt.0!_177.corrupt.2!";
    assert_eq!(moves(at_once), Some(4));
    let slowly = "300.corrupt.0!_500.corrupt.2!_700.crash.0_730.crash.2";
    assert_eq!(moves(&format!("145.cut.1-02_{slowly}")), Some(5));
    assert_eq!(moves(slowly), None);
    let one_by_one = "145.corrupt.0!_155.crash.0_300.corrupt.2!_310.crash.2";
    assert_eq!(moves(one_by_one), None);
}

#[test]
fn budget_counts_each_ui_action_or_affected_link() {
    for (acts, actions, links) in [
        ("90.cut.0-12", 1, 4),
        ("90.mute.c0-012", 1, 3),
        ("90.join.0-12_90.cut.1-02", 1, 4),
        ("90.mute.0-1_90.mute.1-2", 2, 2),
        ("90.clog.0to1.0_90.clog.1to0.0", 1, 2),
        ("90.clog.012to012.0", 3, 6),
        (
            "90.crash.0_90.crash.1_91.heal_91.restart.0_91.restart.1",
            3,
            0,
        ),
    ] {
        for (unit, cost) in [("actions", actions), ("links", links)] {
            let story = custom(&format!(
                "Goal: new-view | Budget: 9 {unit} | Time limit: 1 s"
            ));
            assert_eq!(judge(&story, acts).used(), cost, "{acts} in {unit}");
        }
    }
    let packed = judge(&built_in("fewest-cuts"), "100.mute.c0c1c2c3-012");
    assert_eq!(
        packed.reason,
        "Over budget at 1.00 s: 12 links used, 3 allowed."
    );
}

#[test]
fn only_actions_between_the_setup_and_the_verdict_count() {
    let story = custom("Goal: new-view | Tools: crash | Time limit: 10 s");
    assert_eq!(judge(&story, "1.crash.0").outcome, Outcome::ChangedSetup);
    assert_eq!(
        judge(&story, "100.crash.0_900.heal"),
        judge(&story, "100.crash.0")
    );
    let late = judge(&story, "9000000.crash.0");
    assert_eq!(
        (late.outcome, late.tick),
        (Outcome::OutOfTime, late.start + 1_000)
    );
}

#[test]
fn a_goal_that_is_reached_anyway_makes_the_challenge_invalid() {
    let story = custom("Goal: primary | Hold: 2 s | Tools: crash");
    for actions in ["", "100.crash.2"] {
        let ruling = judge(&story, actions);
        assert_eq!(ruling.outcome, Outcome::InvalidChallenge);
        assert!(ruling.reason.contains("doing nothing"));
    }
    let stuck = custom("Goal: new-view | Tools: crash | ## Stuck |     expect-r0-down.5");
    assert!(judge(&stuck, "").reason.contains("never finishes"));
}

#[test]
fn judging_does_not_change_the_run_hash() {
    let story = built_in("fewest-cuts");
    let run = decode(&format!("{}&act=100.mute.0-1", encode(&story.run))).unwrap();
    let mut judge = Judge::new(story.challenge().unwrap(), &story.run, &run).unwrap();
    assert_eq!(judge.advance(700), None);
    let mut plain = Replay::new(run).unwrap().sim;
    plain.advance_ticks(700);
    assert_eq!(judge.attempt.sim.hash(), plain.hash());
}

#[test]
fn fields_accept_ordinary_spellings_and_report_errors_by_line() {
    assert_eq!(
        custom("**Goal:** `New-View`, `violation-i4`. | Tools: One-way cuts and Write | Budget: 2 | Hold: 3s").challenge().unwrap(),
        custom("Goal: new-view and violation-I4 | Tools: one-way, send | Budget: 2 actions | Hold: 300").challenge().unwrap(),
    );
    for (fields, line, expected) in [
        ("Goal: two-primarys | Tools: crash", 5, "two-primaries"),
        ("Goal: r7-primary | Tools: crash", 5, "0 to 2"),
        ("Goal: new-view | Tools: crsh", 7, "crash"),
        ("Goal: new-view | Budget: lots", 7, "2 actions"),
        ("Goal: new-view | Budget: 1 | Hold: 999 min", 9, "3600 s"),
    ] {
        let problems = custom(fields).problems;
        assert_eq!(problems.len(), 1, "{fields}");
        assert_eq!(problems[0].line, line, "{fields}");
        assert!(problems[0].expected.contains(expected), "{problems:?}");
    }
}

#[test]
fn prose_starting_with_field_name_is_not_parsed_as_field() {
    for prose in [
        "Goal: understand view changes.",
        "Hint: watch R1.",
        "Goal: commit | Hint: watch R1.",
        "Goal: understand view changes. | Tools: a browser. | Budget: ten minutes.",
    ] {
        let story = custom(prose);
        assert_eq!(story.problems, [], "{prose}");
        assert_eq!(story.hook, prose.replace(" | ", "\n"));
        assert_eq!(story.run, custom("").run);
        assert!(story.challenge().is_err());
    }
}
