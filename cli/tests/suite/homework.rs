//! Tests of lessons as homework: the author's warnings, and the grades of attacks that come with a fix.

use serde_json::{Value, json};

use crate::challenges::example_below;
use crate::grading::without_checksums;
use crate::harness::{TempFile, command, json_lines, run_cli, stderr, stdout};

const HEADING: &str = "## Break it, fix it, check it";
const SHOW_ME: &str = "110.cut.0c0-12_130.send.c0.pear";
const BY_HAND: &str = "117.cut.0c0-12_160.send.c0.fig";

/// A URL of `fix-commit`, with `rules` in place of its bug.
fn url(rules: &str, act: &str) -> String {
    let listed = json_lines(&stdout(&run_cli("challenge fix-commit --json")));
    let setup = listed[0]["link"].as_str().unwrap();
    assert!(setup.contains("&mutations=M01"), "{setup}");
    format!("{}&act={act}", setup.replace("&mutations=M01", rules))
}

#[test]
fn the_lesson_in_the_docs_is_graded_as_shown() {
    let file = TempFile::with_content("lesson.md", example_below(HEADING, "markdown"));
    let (typed, printed) = example_below(HEADING, "console").split_once('\n').unwrap();
    let url = typed.split('\'').nth(1).unwrap();
    let output = run_cli(&format!("challenge {} {url}", file.path()));
    assert_eq!(
        (stdout(&output), stderr(&output)),
        (printed.to_owned(), String::new())
    );
    assert_eq!(output.status.code(), Some(0));
}

#[test]
fn the_attack_is_graded_on_the_bug_and_the_fix_is_reported() {
    let bug = "&mutations=M01";
    let right = "&rule-commit=2.times.acks.gt.replicas";
    let fix = |text: &str, is_right: bool| json!({ "text": text, "is_right": is_right });
    let other = fix("settings that the lesson does not offer", false);
    let cases = [
        (url(bug, BY_HAND), "not-fixed", false, Value::Null),
        (url(bug, SHOW_ME), "not-fixed", true, Value::Null),
        (
            url(bug, &format!("{SHOW_ME}_150.send.c0.fig")),
            "not-fixed",
            true,
            Value::Null,
        ),
        (
            url(right, BY_HAND),
            "solved",
            false,
            fix("2 * acks > replicas", true),
        ),
        (
            url("&rule-commit=acks.ge.2", SHOW_ME),
            "not-fixed",
            true,
            fix("acks >= 2", false),
        ),
        (url("", BY_HAND), "not-fixed", false, other.clone()),
        (
            url("&rule-log=view.then.length", BY_HAND),
            "not-fixed",
            false,
            other,
        ),
        (
            url(right, "117.cut.0c0-12"),
            "not-reached",
            false,
            Value::Null,
        ),
        // This loses a write only with the second bug.
        (
            url("&mutations=M01-M17", "110.send.c0.fig_150.crash.0"),
            "not-reached",
            false,
            Value::Null,
        ),
        (
            url(right, BY_HAND).replace("seed=211", "seed=5"),
            "changed-setup",
            false,
            Value::Null,
        ),
        (
            url(&format!("{right}&replicas=5"), BY_HAND),
            "changed-setup",
            false,
            Value::Null,
        ),
    ];
    let mut grade = command("challenge fix-commit --json");
    let output = grade
        .args(cases.iter().map(|case| &case.0))
        .output()
        .unwrap();
    let rows = json_lines(&stdout(&output));
    assert_eq!(rows.len(), cases.len(), "{output:?}");
    for (row, (url, outcome, is_show_me, fix)) in rows.iter().zip(cases) {
        let found = json!([row["outcome"], row["is_show_me"], row["fix"]]);
        assert_eq!(found, json!([outcome, is_show_me, fix]), "{url}");
    }
}

#[test]
fn only_a_finished_lesson_is_solved() {
    let rules = [
        "&rule-commit=2.times.acks.gt.replicas",
        "&mutations=M01",
        "&rule-commit=acks.ge.1",
    ];
    let urls = rules.map(|rules| url(rules, BY_HAND));
    let output = command("challenge fix-commit")
        .args(&urls)
        .output()
        .unwrap();
    let report = stdout(&output);
    let verdicts: Vec<_> = report
        .lines()
        .filter_map(|line| line.split("  ").next())
        .collect();
    assert_eq!(
        verdicts,
        [
            "solved",
            "not fixed",
            "not fixed",
            "",
            "1 of 3 solved, 2 not fixed"
        ]
    );
    assert_eq!(output.status.code(), Some(1));
    let output = run_cli(&format!("challenge fix-commit --json {}", urls[1]));
    assert_eq!(json_lines(&stdout(&output))[0]["solved"], false);
}

#[test]
fn the_right_answer_must_also_stop_the_students_own_attack() {
    let lesson = "# Reply\n\nSettings: `load=0&own-client=yes&mutations=M01`\n\nGoal: `reply`\n\n\
        Tools: crash, send\n\nShow me: `110.crash.1 110.crash.2 130.send.c0.pear`\n\n\
        ## Get a reply\n\n    0.warm.1\n    100.expect-primary\n\nIt commits early.\n\n\
        ## Fix it\n\n- [ ] Do nothing\n- [x] Wait for a majority\n\n## Done\n\nYes.\n";
    let file = TempFile::with_content("lesson.md", lesson);
    let grade = |attack: &str| {
        let url = format!("v=1&load=0&own-client=yes&do=0.warm.1_100.expect-primary&act={attack}");
        stdout(&run_cli(&format!("challenge {} {url}", file.path())))
    };
    let stopped = grade("111.crash.1_111.crash.2_130.send.c0.fig");
    assert!(stopped.starts_with("solved"), "{stopped}");
    let survives = grade("130.send.c0.fig");
    assert!(
        survives.starts_with("not fixed") && survives.contains("also works with the fix"),
        "{survives}"
    );
}

#[test]
fn an_answer_may_change_the_cluster() {
    let lesson = example_below(HEADING, "markdown").replace("rule-commit=acks >= 2", "clients=3");
    let file = TempFile::with_content("lesson.md", lesson);
    let url = example_below(HEADING, "console")
        .split('\'')
        .nth(1)
        .unwrap();
    let report = stdout(&run_cli(&format!(
        "challenge {} {url}&mutations=M01&clients=3",
        file.path()
    )));
    assert!(
        report.starts_with("not fixed") && report.contains("Wrong fix: When two"),
        "{report}"
    );
}

#[test]
fn the_gradebook_of_a_lesson_has_its_columns_and_groups_equal_attacks() {
    let rows = [
        format!("ann,{}", url("&mutations=M01", SHOW_ME)),
        format!("bob,{}", url("&rule-commit=acks.ge.1", SHOW_ME)),
        format!("cy,{}", url("&mutations=M01", "").trim_end_matches("&act=")),
    ];
    let class = TempFile::with_content("class.csv", format!("name,url\n{}\n", rows.join("\n")));
    let grades = TempFile::with_content("grades.csv", "");
    run_cli(&format!(
        "challenge fix-commit {} --gradebook {}",
        class.path(),
        grades.path()
    ));
    let text = without_checksums(&grades.text(), ',');
    assert_eq!(text.matches(",not-fixed,").count(), 2, "{text}");
    let endings = [
        "identical solution,show me,fix,fix is right",
        "group 1,yes,,",
        "group 1,yes,acks >= 1,no",
        "ask for the URL from Copy solution URL.,,,,,",
    ];
    assert_eq!(text.lines().count(), endings.len(), "{text}");
    for (line, ending) in text.lines().zip(endings) {
        assert!(line.ends_with(ending), "{line}");
    }
}

#[test]
fn both_commands_print_the_warnings_of_a_lesson() {
    let lesson = example_below(HEADING, "markdown");
    let text = lesson
        .replace("`acked-write`", "`r4-down`")
        .replace("Goal part: `goal`", "Goal prat: `goal`");
    let file = TempFile::with_content("lesson.md", text);
    for name in ["challenge", "story"] {
        let output = run_cli(&format!("{name} {}", file.path()));
        let report = stdout(&output) + &stderr(&output);
        assert_eq!(output.status.code(), Some(0), "{report}");
        assert!(report.contains(":9: warning: the goal part"), "{report}");
        assert!(report.contains(":11: warning: Goal prat"), "{report}");
    }
}

#[test]
fn a_marked_op_that_is_never_written_gets_a_warning() {
    for (op, count) in [(2, 0), (9, 1)] {
        let text = format!(
            "# T\n\nSettings: `load=0`\n\n## One\n\n    0.send.c0.fig expect-executed-c0-1\n\nMarks: op {op}\n"
        );
        let file = TempFile::with_content("story.md", text);
        let report = stdout(&run_cli(&format!("story {}", file.path())));
        assert_eq!(
            report.matches(":5: warning: the marked op").count(),
            count,
            "{report}"
        );
    }
}
