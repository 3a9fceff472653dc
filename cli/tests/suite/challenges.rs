//! Tests of `challenge`: listing challenges and grading solutions.

use std::fs::File;

use engine::bindings::lesson::LESSONS;
use serde_json::Value;

use crate::harness::{TempFile, assert_refused, command, run_cli, stderr, stdout};

const SOLUTION: &str = "https://example.org/#v=1&replicas=5&load=0&act=100.cut.01-234";

fn docs_example(language: &str) -> &'static str {
    let heading = if language == "markdown" {
        "# Challenges"
    } else {
        "## Verifying solutions"
    };
    example_below(heading, language)
}

pub(crate) fn example_below(heading: &str, language: &str) -> &'static str {
    let manual = include_str!("../../../docs/challenges.md");
    let (_, section) = manual.split_once(heading).unwrap();
    let (_, rest) = section.split_once(&format!("```{language}\n")).unwrap();
    rest.split_once("```").unwrap().0
}

#[test]
fn grading_example_in_docs_matches_output() {
    let file = TempFile::with_content("homework.md", docs_example("markdown"));
    let class = TempFile::with_content("class.csv", docs_example("csv"));
    let output = run_cli(&format!("challenge {} {}", file.path(), class.path()));
    assert_eq!(
        stdout(&output),
        docs_example("console").split_once('\n').unwrap().1
    );
    assert_eq!(output.status.code(), Some(1));
    for arguments in [
        "challenge FILE",
        "story FILE",
        &format!("challenge FILE {SOLUTION}"),
    ] {
        let output = run_cli(&arguments.replace("FILE", &file.path().to_string()));
        assert_eq!(
            output.status.code(),
            Some(0),
            "{arguments}: {}",
            stdout(&output)
        );
    }
}

#[test]
fn messy_submission_list_gets_one_verdict_per_row() {
    let file = TempFile::with_content("homework.md", docs_example("markdown"));
    let rows = [
        (
            format!("\u{feff}\"One, É\",\"{SOLUTION}\""),
            "One É",
            "solved",
        ),
        ("two;v=1&act=100.crsh.0".to_owned(), "two", "unreadable"),
        (
            format!("{SOLUTION}&text={}z\tthree", "A-b_".repeat(20_000)),
            "three",
            "solved",
        ),
        (
            format!("- four: <{SOLUTION}&challenge=failover&at=9000000>"),
            "four",
            "solved",
        ),
        (
            format!("[five]({SOLUTION}&seed=1)"),
            "five",
            "changed-setup",
        ),
        (
            format!("six,{SOLUTION},{SOLUTION}_101.heal"),
            "six",
            "unreadable",
        ),
    ];
    let lines: Vec<&str> = rows.iter().map(|row| row.0.as_str()).collect();
    let list = TempFile::with_content("list.txt", lines.join("\r\n\r\n"));
    let mut grade = command(&format!("challenge {} - --json", file.path()));
    let text = stdout(
        &grade
            .stdin(File::open(list.path().to_string()).unwrap())
            .output()
            .unwrap(),
    );
    assert_eq!(text.lines().count(), rows.len());
    for (line, (_, name, outcome)) in text.lines().zip(rows) {
        let row: Value = serde_json::from_str(line).unwrap();
        assert!(row["name"] == name && row["outcome"] == outcome, "{line}");
    }
}

#[test]
fn built_in_challenges_are_listed_and_verified_by_id() {
    let text = stdout(&run_cli("challenge --json"));
    let first: Value = serde_json::from_str(text.lines().next().unwrap()).unwrap();
    let link = first["link"].as_str().unwrap();
    for (id, code) in [("failover", 0), ("view-change", 1)] {
        let output = run_cli(&format!(
            "challenge {id} {link}&act=100.crash.0&challenge=failover"
        ));
        assert_eq!(output.status.code(), Some(code), "{}", stdout(&output));
    }
}

#[test]
fn the_list_and_the_error_for_an_unknown_id_name_the_lessons() {
    let (listed, error) = (
        stdout(&run_cli("challenge")),
        stderr(&run_cli("challenge fix")),
    );
    for id in LESSONS.iter().map(|it| it.0).chain(["finale"]) {
        assert!(
            listed.contains(&format!("\n{id} ")) && error.contains(id),
            "{id}"
        );
    }
}

#[test]
fn the_finale_is_solved_if_all_three_rules_pass() {
    let puzzle = "https://example.org/vsr/?rule=all&review=7";
    let answer = |second| {
        format!(
            "guess=new-request&expr=acks+%3E+replicas+-+acks%0A{second}%0A%28log.view%2C+log.length%29"
        )
    };
    let (right, wrong) = (
        answer("request+%3E+last"),
        answer("request+-+last+%3D%3D+1"),
    );
    let redirected = String::from_iter(form_urlencoded::byte_serialize(
        format!("{puzzle}#{right}").as_bytes(),
    ));
    let rows = [
        (format!("{puzzle}#{right}"), "solved"),
        (format!("Mine ({puzzle}&{right})."), "solved"),
        (
            format!("{puzzle} is solved by {puzzle}#v=1&seed=211&{right}"),
            "solved",
        ),
        (
            format!("<a href='{puzzle}&{right}'>here</a>").replace('&', "&amp;"),
            "solved",
        ),
        (format!("**{puzzle}#{right}**"), "solved"),
        (
            format!(
                "({puzzle}#{})",
                right.replace("%28", "(").replace("%29", ")")
            ),
            "solved",
        ),
        (
            format!("https://example.org/safe?url={redirected}&data=1"),
            "solved",
        ),
        (
            format!("{puzzle}#{}", right.replace("%2C", " %2C")),
            "unreadable",
        ),
        (format!("{puzzle}#{}", &right[..40]), "unreadable"),
        (format!("{puzzle}#{wrong}"), "not-fixed"),
        (format!("{puzzle}#{}", answer("request+%3E")), "not-fixed"),
        (format!("{puzzle}#guess=log"), "not-fixed"),
        (puzzle.to_owned(), "no-actions"),
        (format!("{puzzle}1#{right}"), "changed-setup"),
        (format!("{puzzle}#{right} {puzzle}#{wrong}"), "unreadable"),
        (SOLUTION.to_owned(), "unreadable"),
    ];
    let lines = (b'A'..)
        .zip(&rows)
        .map(|(it, row)| format!("Ada {}oe,{}\n", char::from(it), row.0));
    let class = TempFile::with_content(
        "finale.csv",
        format!("name,url\n{}", String::from_iter(lines)),
    );
    let output = run_cli(&format!("challenge {puzzle} {} --json", class.path()));
    let text = stdout(&output);
    assert_eq!(text.lines().count(), rows.len(), "{}", stderr(&output));
    for (line, (url, outcome)) in text.lines().zip(&rows) {
        let row: Value = serde_json::from_str(line).unwrap();
        assert_eq!(row["outcome"], *outcome, "{url}: {line}");
    }
    assert_eq!(output.status.code(), Some(1));
    let output = run_cli(&format!("challenge finale {puzzle}1#{wrong}"));
    assert_eq!(
        (output.status.code(), stdout(&output).as_str()),
        (
            Some(1),
            "not fixed   Named the new-request rule. Wrong fix: acks > replicas - acks; request - last == 1; (log.view, log.length)\n"
        )
    );
}

#[test]
fn a_list_with_a_challenge_and_the_finale_needs_no_column() {
    let review = "https://example.org/?rule=all&review=7#guess=log";
    let class = TempFile::with_content(
        "both.csv",
        format!("name,week 1,week 2\nAda Roe,{SOLUTION},{review}\n"),
    );
    let file = TempFile::with_content("homework.md", docs_example("markdown"));
    for (challenge, verdict) in [
        (file.path().to_string(), "Ada Roe  solved"),
        ("finale".into(), "Ada Roe  not fixed"),
    ] {
        let output = run_cli(&format!("challenge {challenge} {}", class.path()));
        assert!(stdout(&output).starts_with(verdict), "{}", stderr(&output));
    }
}

#[test]
fn solution_url_copied_from_the_site_of_epoch_3_is_verified() {
    let url = "https://example.org/vsr/#v=1&seed=211&delay-mean=1&load=0&retry=100&do=0.warm.1&epoch=3\
               &act=53.crash.0&at=564&challenge=failover";
    let output = run_cli(&format!("challenge failover {url}"));
    assert_eq!(output.status.code(), Some(0), "{}", stdout(&output));
    let wrong = url.replace("crash.0", "crash.2");
    let output = run_cli(&format!("challenge failover {wrong} --json"));
    let grade: Value = serde_json::from_str(&stdout(&output)).unwrap();
    assert_eq!(grade["outcome"], "other-epoch");
    let commit = engine::scenario::commit_of_epoch(3).unwrap();
    assert!(grade["reason"].to_string().contains(commit), "{grade}");
}

#[test]
fn invalid_challenges_and_lists_are_refused() {
    for (goal, message) in [("r0-primary", "doing nothing"), ("r2-primry", ".md:7")] {
        let file = TempFile::with_content(
            "bad.md",
            docs_example("markdown").replace("r2-primary", goal),
        );
        assert_refused(
            &run_cli(&format!("challenge {} {SOLUTION}", file.path())),
            message,
        );
        assert_eq!(
            run_cli(&format!("story {}", file.path())).status.code(),
            Some(2)
        );
    }
    assert_refused(&run_cli("challenge nonesuch"), "view-change");
    assert_refused(&run_cli("challenge failover missing.csv"), "no such file");
    assert_refused(&run_cli("challenge failover -"), "no URLs");
}
