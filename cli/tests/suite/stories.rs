//! Tests of the `story` command on story files.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use crate::harness::{TempFile, assert_refused, command, run_cli, stderr, stdout};

/// Returns the example story from `docs/stories.md`, with `from` replaced by `to`.
fn example(from: &str, to: &str) -> String {
    let manual = include_str!("../../../docs/stories.md");
    let example = manual.split("```markdown\n").nth(1).unwrap();
    let example = example.split("\n```\n").next().unwrap();
    assert!(example.contains(from), "{from}");
    example.replace(from, to)
}

#[test]
fn docs_example_story_passes_and_fails_with_rule_disabled() {
    let file = TempFile::with_content("story.md", example("", ""));
    let output = run_cli(&format!("story {}", file.path()));
    let report = stdout(&output);
    assert_eq!(output.status.code(), Some(0), "{report}");
    let positions = [
        "tags           data loss, view change",
        "Op 3 commits",
        "The primary crashes\n",
        "The committed op survives",
        "without M08",
    ];
    let positions = positions.map(|card| {
        report
            .find(card)
            .unwrap_or_else(|| panic!("{card}: {report}"))
    });
    assert!(positions.is_sorted(), "{report}");
}

#[test]
fn story_errors_name_the_bad_line_and_unreached_card() {
    let file = TempFile::with_content("wrong.md", example("crash.0", "crush.0"));
    let output = run_cli(&format!("story {}", file.path()));
    assert_eq!(output.status.code(), Some(2));
    let report = stdout(&output);
    assert!(report.contains("wrong.md:27: crush; expected"), "{report}");

    let file = TempFile::with_content("stuck.md", example("r1-primary-v1", "r2-primary-v1"));
    let output = run_cli(&format!("story {}", file.path()));
    assert_eq!(output.status.code(), Some(6));
    let report = stdout(&output);
    assert!(
        report.contains("never   The committed op survives (line 34)"),
        "{report}"
    );

    assert_refused(&run_cli("story no-such-file.md"), "no-such-file.md");
}

#[test]
fn wait_lines_place_the_cards_of_both_runs() {
    let run = |wait: &str| {
        let tail = format!("\n\n## Break it\n\n## Op 3 is gone\n\nWait: {wait}\n");
        let text = example("Which replica", "Wait: 7 ticks\n\nWhich replica") + &tail;
        let file = TempFile::with_content("wait.md", text);
        let output = run_cli(&format!("story {}", file.path()));
        (output.status.code(), stdout(&output))
    };
    let (code, report) = run("violation");
    assert_eq!(code, Some(0), "{report}");
    let tick = |title: &str| -> u32 {
        let line = report.lines().find(|line| line.ends_with(title)).unwrap();
        line.split_whitespace().nth(1).unwrap().parse().unwrap()
    };
    assert_eq!(tick(" The primary crashes"), tick(" Op 3 commits") + 8);
    let violation = format!("I3 at tick {}:", tick(" Op 3 is gone"));
    assert!(report.contains(&violation), "{report}");

    let (code, report) = run("r2-primary-v9");
    assert_eq!(code, Some(6), "{report}");
    assert!(report.contains("never   Op 3 is gone"), "{report}");
}

#[test]
fn an_oversized_story_is_reported_by_the_limit_it_exceeds() {
    let file = TempFile::with_content("large.md", example("", "") + &"word ".repeat(240_000));
    assert_refused(
        &run_cli(&format!("story {}", file.path())),
        "more than 64 KiB",
    );
}

#[test]
fn watch_reruns_story_when_file_is_saved() {
    let file = TempFile::with_content("watched.md", example("", ""));
    let mut child = command(&format!("story --watch {}", file.path()))
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
    let mut next = |words: &str| {
        lines
            .by_ref()
            .find(|line| line.as_ref().unwrap().contains(words))
    };
    assert!(next("The new primary lacks a committed op").is_some());
    assert!(next("waiting for a change").is_some());
    file.write(example("lacks a committed op", "is behind"));
    assert!(next("The new primary is behind").is_some());
    child.kill().unwrap();
    child.wait().unwrap();
}

#[test]
fn mutations_in_settings_combine_with_story_rules() {
    let settings = "load=0&retry=100&delay-mean=1";
    let text = example(settings, &format!("{settings}&mutations=M26"));
    let file = TempFile::with_content("two.md", text);
    let output = run_cli(&format!("story --json {}", file.path()));
    let row: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    let link = row["without"]["link"].as_str().unwrap();
    assert!(link.contains("mutations=M08-M26"), "{link}");
}

#[test]
fn each_button_of_a_waiting_card_must_get_an_outcome() {
    let manual = include_str!("../../../docs/stories.md");
    let example = manual.split("```md\n").nth(1).unwrap();
    let example = format!("# T\n\n{}", example.split("\n```\n").next().unwrap());
    let run = |from: &str, to: &str| {
        assert!(example.contains(from), "{from}");
        let file = TempFile::with_content("question.md", example.replace(from, to));
        let output = run_cli(&format!("story {}", file.path()));
        (output.status.code(), stdout(&output))
    };
    let (code, report) = run("", "");
    assert_eq!(code, Some(0), "{report}");
    assert!(report.contains("after [Crash the primary]:"), "{report}");
    assert!(report.contains("had op 2, and its log won"), "{report}");

    let (code, report) = run("(crash.0)", "(restart.0)");
    assert_eq!(code, Some(2), "{report}");
    assert!(report.contains(":3: [Crash the primary] fails"), "{report}");

    let (code, report) = run("Outcome:", "Outcome: lost-write,");
    assert_eq!(code, Some(2), "{report}");
    assert!(report.contains(":3: no outcome holds"), "{report}");
}

#[test]
fn every_answer_of_a_decision_is_played_and_checked() {
    let lesson = include_str!("../../../engine/stories/two-logs.md");
    for (from, to, code, expected) in [
        ("", "", 0, ".mutate.M06"),
        ("mutate.M06", "restart.0", 2, "an action that is possible"),
        ("6 ticks before", "before", 2, "violated no invariant"),
        ("Wait: r2-primary-v2", "Wait: r2-up", 2, "before its answer"),
    ] {
        let file = TempFile::with_content("decision.md", lesson.replace(from, to));
        let output = run_cli(&format!("story {}", file.path()));
        let report = stdout(&output);
        assert_eq!(output.status.code(), Some(code), "{report}");
        assert!(report.contains(expected), "{report}");
    }
}

fn check(text: &str, flags: &str) -> (Option<i32>, String) {
    let file = TempFile::with_content("story.md", text);
    let output = run_cli(&format!("story {flags} {}", file.path()));
    (output.status.code(), stdout(&output) + &stderr(&output))
}

#[test]
fn the_verdict_covers_the_last_card_and_the_outcomes_after_it() {
    let start =
        "# T\n\nSettings: `faults=chaos&seed=3&mutations=M25`\n\n## Start\n\n    10.heal\n\n";
    for (rest, code) in [
        ("## Early\n\nWait: tick 20\n", 0),
        ("## Late\n\nWait: tick 6000\n", 101),
        (
            "## Ask\n\nWait: tick 2500\nWait: reader\nPause: no\n\n### Lost\n\nOutcome: violation, idle-30\n",
            101,
        ),
    ] {
        let (found, report) = check(&format!("{start}{rest}"), "");
        assert_eq!(found, Some(code), "{report}");
        assert_eq!(
            report.contains("all replicas converged"),
            code == 0,
            "{report}"
        );
    }
}

#[test]
fn disabled_rules_have_until_the_last_card_that_narrates_them() {
    let story = "# T\n\nSettings: `load=0`\nRules: M01\n\n\
        ## Late\n\n    0.warm.1 11000.cut.0c0-12 send.c0.hi a600.heal\n\n\
        ## Break it\n\n## Lost\n\nWait: violation\n";
    let (code, report) = check(story, "");
    assert_eq!(code, Some(0), "{report}");
}

/// `web/test/story/checkers.test.mjs` covers the limit on answers.
#[test]
fn a_story_that_exceeds_the_limit_says_where_also_with_json() {
    let buttons = "[Crash](crash.0) ".repeat(500);
    let story = format!(
        "# T\n\n## Ask\n\n    5.heal\n\n{buttons}\n\nWait: reader\n\n### Done\n\nOutcome: otherwise\n"
    );
    let (code, report) = check(&story, "--json");
    assert_eq!(code, Some(2), "{report}");
    assert!(report.contains(":3: checking stopped here"), "{report}");
}
