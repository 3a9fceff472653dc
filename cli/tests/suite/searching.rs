//! Tests of `search` and `challenge --solve`.

use serde_json::Value;

use crate::harness::{TempFile, assert_refused, command, report_value, run_cli, stderr, stdout};

const MANUAL: &str = include_str!("../../../docs/experiments.md");

fn search_json(arguments: &str, threads: &str) -> Value {
    let mut search = command(&format!("search --json {arguments}"));
    let output = search.env("RAYON_NUM_THREADS", threads).output().unwrap();
    serde_json::from_str(&stdout(&output)).unwrap()
}

/// Splits a command line whose only quoting is `'`.
fn words(line: &str) -> Vec<&str> {
    let parts = line.split('\'').enumerate();
    parts
        .flat_map(|(index, part)| match index % 2 {
            0 => part.split_whitespace().collect(),
            _ => vec![part],
        })
        .collect()
}

#[test]
fn examples_in_the_manual_and_the_help_find_their_goals() {
    let text = format!("{MANUAL}{}", stdout(&run_cli("search --help")));
    let lines = text.lines().map(|line| line.trim_start_matches([' ', '$']));
    let examples: Vec<&str> = lines
        .filter_map(|it| it.strip_prefix("workload-fuzz "))
        .collect();
    assert!(examples.len() >= 5, "{examples:?}");
    for example in examples {
        let output = command("").args(words(example)).output().unwrap();
        assert_eq!(
            output.status.code(),
            Some(0),
            "{example}: {}",
            stderr(&output)
        );
        let link = report_value(&stdout(&output), "link");
        let replay = stdout(&run_cli(&format!("replay --json --link {link}")));
        let replay: Value = serde_json::from_str(&replay).unwrap();
        assert_eq!(replay["verified"], true, "{example}");
    }
}

#[test]
fn the_result_is_the_same_on_any_number_of_threads() {
    let arguments = "v=1&replicas=5&load=0&delay-mean=1&at=50 --attempts 9000 --budget 3 \
        --until r0-down,r1-up,r2-down,r3-up,r4-down-within-9-ticks --tools crash,pause,clog,send,read,slow";
    let [one, three] = ["1", "3"].map(|threads| search_json(arguments, threads));
    assert!(one["attempts"].as_u64().unwrap() > 64, "{one}");
    assert_eq!(one["used"], 3);
    assert_eq!(one["link"], three["link"]);
}

#[test]
fn a_fruitless_search_says_how_much_it_tried() {
    let arguments = "v=1&load=0 --attempts 70";
    let json = search_json(arguments, "2");
    assert!(
        json["found"] == false && json["attempts"] == 70 && json["link"].is_null(),
        "{json}"
    );
    let output = run_cli("search v=1&load=0 --attempts 3");
    let text = stdout(&output);
    assert_eq!(output.status.code(), Some(1));
    assert!(
        report_value(&text, "tried").starts_with("3 attempts ("),
        "{text}"
    );
    assert!(
        report_value(&text, "result").contains("may still be reachable"),
        "{text}"
    );
}

#[test]
fn bad_input_gets_one_error() {
    for (arguments, named) in [
        ("search v=1&seed=1 --until r5-primary", "--until"),
        ("search v=1&seed=1 --tools crash,nuke", "--tools"),
        ("search v=1&seed=1 --budget -1", "--budget"),
        ("search v=1&seed=1 --attempts 0", "--attempts"),
        ("search v=1&seed=1 --seconds soon", "--seconds"),
        ("search v=1&replicas=12", "replicas"),
        ("search v=1&at=90000000 --seconds 0", "time ran out"),
        ("challenge failover --seconds 5", "--solve"),
    ] {
        assert_refused(&run_cli(arguments), named);
    }
}

#[test]
fn solve_prints_a_url_that_the_judge_accepts() {
    let text = "# Skip a primary\n\nSettings: `replicas=5&load=0`\n\nGoal: `r2-primary`\n\n\
                Tools: crash\n\nBudget: 2 actions\n";
    let file = TempFile::with_content("homework.md", text);
    for name in [&file.path().to_string(), "two-primaries"] {
        let solved = run_cli(&format!("challenge {name} --solve"));
        assert_eq!(solved.status.code(), Some(0), "{}", stderr(&solved));
        let graded = run_cli(&format!("challenge {name} {}", stdout(&solved)));
        assert_eq!(graded.status.code(), Some(0), "{}", stdout(&graded));
    }
    file.write(text.replace("2 actions", "1 action"));
    let failed = run_cli(&format!("challenge {} --solve --attempts 10", file.path()));
    assert_eq!(
        (failed.status.code(), stdout(&failed)),
        (Some(1), String::new())
    );
    assert!(stderr(&failed).contains("No solution found in 10 attempts"));
}
