//! The commands that hunt, as a person uses them: sweeps that are taken up again, shrinking, traces,
//! printed tests.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use engine::scenario::Setting;
use serde_json::Value;

use crate::harness::{Scratch, assert_refused, command, fuzz, kill, stderr, stdout, totals};

const SWEEP: &str = "--faults swarm --ticks 500 --no-settle --json";

#[test]
fn swarm_prints_every_value_it_drew_and_a_short_link() {
    let text = stdout(&fuzz("--seed 211 --faults swarm --ticks 200 --no-settle"));
    let drawn = engine::scenario::decode("v=1&seed=211&faults=swarm-3").unwrap();
    let sizes = [
        format!("replicas {}", drawn.cluster.replicas),
        format!("clients {}", drawn.cluster.clients),
    ];
    let values = Setting::ALL.map(|setting| {
        let value = setting.text_for_link(setting.read(&drawn));
        format!("{} {value}", setting.name())
    });
    for value in sizes.iter().chain(&values) {
        assert!(text.contains(value), "{value} in:\n{text}");
    }
    assert!(
        text.contains("v=1&seed=211&faults=swarm-3&at=200"),
        "{text}"
    );
    let given = stdout(&fuzz(
        "--seed 211 --faults swarm --replicas 3 --min-survivors 2 --one-way-delay-min 30 --ticks 9 --no-settle",
    ));
    for value in ["replicas 3", &sizes[1], "delay-min 30", "delay-mean 30"] {
        assert!(given.contains(value), "{value} in:\n{given}");
    }
}

#[test]
fn an_interrupted_sweep_loses_nothing_and_plays_no_seed_twice() {
    let file = Scratch::named("resume.jsonl");
    let name = file.name();
    let whole = totals(&fuzz(&format!("sweep --seeds 1..=12 {SWEEP}")));
    let first = totals(&fuzz(&format!(
        "sweep --seeds 1..=5 {SWEEP} --resume {name}"
    )));
    assert_eq!((&first["seeds"], &first["resumed"]), (&5.into(), &0.into()));
    // The interruption tears the last line.
    let text = file.text();
    file.write(&text[..text.len() - 20]);
    let second = totals(&fuzz(&format!(
        "sweep --seeds 1..=12 {SWEEP} --resume {name}"
    )));
    assert_eq!(
        (&second["seeds"], &second["resumed"]),
        (&12.into(), &4.into())
    );
    assert_eq!(second["totals"], whole["totals"]);
    let third = totals(&fuzz(&format!(
        "sweep --seeds 1..=12 {SWEEP} --resume {name}"
    )));
    assert_eq!(third["resumed"], 12);
    assert_eq!(third["totals"], whole["totals"]);
    let other = fuzz(&format!("sweep --seeds 1..=12 --ticks 500 --resume {name}"));
    assert_refused(&other, "another sweep");
}

#[test]
fn shards_share_the_seeds_and_their_files_add_up() {
    let mut joined = String::new();
    for index in 0..3 {
        let shard = Scratch::named("shard.jsonl");
        let flags = format!(
            "--shard-index {index} --shard-count 3 --resume {}",
            shard.name()
        );
        let part = totals(&fuzz(&format!("sweep --seeds 10..20 {SWEEP} {flags}")));
        assert_eq!(part["seeds"], if index == 0 { 4 } else { 3 });
        joined += &shard.text();
    }
    let all = Scratch::holding("all.jsonl", joined);
    let sum = totals(&fuzz(&format!(
        "sweep --seeds 10..20 {SWEEP} --resume {}",
        all.name()
    )));
    assert_eq!((&sum["seeds"], &sum["resumed"]), (&10.into(), &10.into()));
    assert_eq!(
        sum["totals"],
        totals(&fuzz(&format!("sweep --seeds 10..20 {SWEEP}")))["totals"]
    );
}

const HEAVY: &str = "v=1&seed=2&faults=heavy&crash=0.01&restart=0.02&crash-primary=yes&replicas=5";

#[test]
fn shrink_prints_the_few_acts_and_a_link_that_replays() {
    let output = fuzz(&format!(
        "shrink --link {HEAVY} --until r2-primary-v2 --json"
    ));
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert!(
        stderr(&output).contains("removing random faults"),
        "{}",
        stderr(&output)
    );
    let shrunk: Value = serde_json::from_str(&stdout(&output)).unwrap();
    assert!(shrunk["faults"].as_u64().unwrap() > 50, "{shrunk}");
    assert!(shrunk["acts"].as_array().unwrap().len() <= 10, "{shrunk}");
    assert_eq!(shrunk["exact"], true);
    assert_eq!(shrunk["minimal"], true);
    let link = shrunk["link"].as_str().unwrap();
    let again = stdout(&fuzz(&format!("replay --link {link}")));
    assert!(again.contains("hash              verified"), "{again}");
}

#[test]
fn shrink_that_runs_out_of_time_prints_the_best_so_far() {
    let output = fuzz(&format!(
        "shrink --link {HEAVY} --until r2-primary-v2 --seconds 0 --json"
    ));
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let said = stderr(&output);
    assert!(said.contains("may not be minimal yet"), "{said}");
    let shrunk: Value = serde_json::from_str(&stdout(&output)).unwrap();
    assert_eq!(shrunk["minimal"], false);
    assert!(shrunk["acts"].as_array().unwrap().len() > 10, "{shrunk}");
}

#[test]
fn shrink_that_is_interrupted_prints_the_best_so_far_and_ends_with_130() {
    let long = format!("shrink --link {HEAVY} --until r0-voted-v12 --ticks 60000 --json");
    let mut child = command(&long)
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut said = BufReader::new(child.stderr.take().unwrap());
    said.read_line(&mut String::new()).unwrap();
    kill(&child, "-INT");
    // Standard error stays open, or the child could not say that it stopped.
    let output = child.wait_with_output().unwrap();
    drop(said);
    assert_eq!(output.status.code(), Some(130));
    let shrunk: Value = serde_json::from_str(&stdout(&output)).unwrap();
    assert_eq!(shrunk["minimal"], false);
}

#[test]
fn traces_are_cut_to_their_ticks_and_programs_can_read_them() {
    let trace = |rest: &str| stdout(&fuzz(&format!("trace --link v=1&seed=3 {rest}")));
    let text = trace("--from 3 --to 9");
    assert!(text.lines().all(|line| line.starts_with('#')), "{text}");
    assert!(!text.contains(" 1.0 ") && text.contains(" 3.0 "), "{text}");
    for line in trace("--to 30 --format jsonl").lines() {
        let _: Value = serde_json::from_str(line).unwrap();
    }
    let perfetto: Value = serde_json::from_str(&trace("--to 30 --format perfetto")).unwrap();
    assert!(perfetto["traceEvents"].as_array().unwrap().len() > 50);
    assert!(trace("--to 30 --format shiviz").starts_with("(?<event>"));
}

#[test]
fn an_outage_is_seen_wherever_a_trace_for_perfetto_begins() {
    for (from, to) in [(0, 400), (200, 400), (200, 250), (201, 400), (101, 400)] {
        let link = "v=1&seed=3&load=0&act=100.crash.1_300.restart.1";
        let output = fuzz(&format!(
            "trace --link {link} --format perfetto --from {from} --to {to}"
        ));
        let trace: Value = serde_json::from_str(&stdout(&output)).unwrap();
        let events = trace["traceEvents"].as_array().unwrap();
        let down = events.iter().filter(|event| event["name"] == "down");
        let found: Vec<(&str, u64)> = down
            .map(|event| (event["ph"].as_str().unwrap(), event["ts"].as_u64().unwrap()))
            .map(|(phase, micros)| (phase, micros / 10_000))
            .collect();
        let mut expected = vec![("B", from.max(100))];
        expected.extend((to > 300).then_some(("E", 300)));
        assert_eq!(found, expected, "from {from} to {to}");
    }
}

#[test]
fn the_printed_test_is_the_one_that_is_compiled_and_run_in_the_engine() {
    let link = "v=1&seed=211&replicas=5&clients=2&faults=heavy&crash=0.01&restart=0.05&load=0.1\
                &act=100.crash.0_700.cut.1-2_800.restart.0_1400.heal";
    let output = fuzz(&format!("test --link {link}&at=3000 --property I4"));
    let kept = include_str!("../../../engine/tests/printed_by_workload_fuzz.rs");
    assert_eq!(stdout(&output), kept, "{}", stderr(&output));
}

/// What is refused, and what the message must name.
const REFUSED: &[(&str, &str)] = &[
    (
        "sweep --seeds 1..3 --shard-index 3 --shard-count 3",
        "--shard-index: 3",
    ),
    (
        "sweep --seeds 1..3 --shard-index 0 --shard-count 0",
        "--shard-count: 0",
    ),
    (
        "sweep --seeds 1..3 --shard-index -1 --shard-count 2",
        "--shard-index: -1",
    ),
    (
        "sweep --seeds 1..3 --resume /no/such/folder/x",
        "--resume: /no/such/folder/x",
    ),
    ("shrink --link v=1&at=100", "never reaches a violation"),
    ("shrink --link v=1&at=100 --property I99", "--property: I99"),
    ("shrink --link v=1&at=100 --until never", "--until: never"),
    (
        "shrink --link v=1&at=100 --until r1-primary-v3",
        "never reaches r1-primary-v3",
    ),
    (
        "shrink --link v=1&at=100 --until r9-primary",
        "--until: r9-primary; expected a replica of this run, r0 to r2\n",
    ),
    ("shrink --link v=1&at=100 --seconds -1", "--seconds: -1"),
    ("trace --link v=1&seed=1 --from 9 --to 3", "--from: 9"),
    ("trace --link v=1&seed=1 --to x", "--to: x"),
    ("test --link v=1&at=100", "never reaches a violation"),
    ("odds --link v=1&at=100 --of leader", "--of"),
    ("odds --link v=1&at=100 --of r7-primary", "--of"),
    ("trace v=1&at=100 --format history --from 5", "--from: 5"),
    ("odds --link v=1&at=100 --futures 0", "--futures"),
    (
        "test --link v=1&at=100 --property I4 --name 4x",
        "--name: 4x",
    ),
];

#[test]
fn odds_name_the_crash_that_doomed_a_write() {
    let output = fuzz("odds --link v=1&story=a3&mutations=M08 --futures 8 --json");
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let odds: Value = serde_json::from_str(&stdout(&output)).unwrap();
    let event = &odds["jumps"][0]["events"][0];
    assert_eq!(event["text"], "story: crash R0", "{odds}");
    assert_eq!(odds["jumps"][0]["after"], event["tick"], "{odds}");
}

#[test]
fn bad_input_ends_with_2_and_one_message() {
    for (arguments, named) in REFUSED {
        assert_refused(&fuzz(arguments), named);
    }
}

#[test]
fn the_links_among_the_examples_of_the_help_do_what_is_said_of_them() {
    let help = stdout(&fuzz("--help"));
    let examples = help.lines().filter_map(|line| {
        let command = line.trim().strip_prefix("workload-fuzz ")?;
        let command = command.split(" > ").next()?;
        command
            .contains("--link")
            .then(|| command.replace('\'', ""))
    });
    let mut played = 0;
    for example in examples {
        let output = fuzz(&example);
        assert_eq!(
            output.status.code(),
            Some(0),
            "{example}: {}",
            stderr(&output)
        );
        assert!(output.stdout.len() > 100, "{example}");
        played += 1;
    }
    assert_eq!(played, 4);
}

#[cfg(target_os = "linux")]
#[test]
fn results_that_cannot_be_written_are_no_success() {
    for arguments in [
        "--seed 3 --ticks 50",
        "sweep --seeds 1..3 --ticks 50 --json",
        "trace --link v=1&seed=3 --to 30 --format perfetto",
        "golden",
    ] {
        let full = std::fs::File::options().write(true).open("/dev/full");
        let output = command(arguments).stdout(full.unwrap()).output().unwrap();
        assert_eq!(output.status.code(), Some(2), "{arguments}");
        let said = stderr(&output);
        assert!(
            said.contains("error: standard output: "),
            "{arguments}: {said}"
        );
    }
}

#[test]
fn running_out_of_time_without_a_result_says_so_and_is_not_a_success() {
    for arguments in [
        "odds v=1&story=a3&mutations=M08 --futures 10000 --seconds 0",
        "odds v=1&seed=1 --ticks 100000000 --seconds 0",
        "odds v=1&load=1&clients=8&at=9 --within 1000000 --seconds 1",
        "shrink v=1&seed=1 --ticks 100000000 --seconds 0",
        "shrink v=1&seed=1 --ticks 100000000 --seconds 0 --invariant I4",
    ] {
        let output = fuzz(arguments);
        let text = stdout(&output) + &stderr(&output);
        assert_eq!(output.status.code(), Some(3), "{arguments}: {text}");
        assert!(text.contains("ran out of time"), "{text}");
        assert!(!text.contains("does not change"), "{text}");
    }
}

#[test]
fn the_first_interrupt_stops_the_search_for_a_failure() {
    let mut child = command("odds v=1&seed=1 --ticks 100000000")
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
    // The header is printed after the signal handler is installed.
    lines.next();
    kill(&child, "-INT");
    assert!(lines.any(|line| line.unwrap().starts_with("interrupted")));
    assert_eq!(child.wait().unwrap().code(), Some(130));
}
