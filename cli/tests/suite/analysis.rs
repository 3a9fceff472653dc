//! Tests of swarm runs, resumed sweeps, `shrink`, `odds`, `trace` and `test`.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use engine::scenario::Setting;
use serde_json::Value;

use crate::harness::{TempFile, assert_refused, command, kill, run_cli, stderr, stdout, totals};

const SWEEP: &str = "--faults swarm --ticks 500 --no-settle --json";

#[test]
fn swarm_prints_randomized_settings_and_short_link() {
    let text = stdout(&run_cli(
        "--seed 211 --faults swarm --ticks 200 --no-settle",
    ));
    let drawn = engine::scenario::decode("v=1&seed=211&faults=swarm-4").unwrap();
    let sizes = [
        format!("replicas {}", drawn.cluster.replicas),
        format!("clients {}", drawn.cluster.clients),
    ];
    let values = Setting::all().map(|setting| {
        let value = setting.text_for_link(setting.read(&drawn));
        format!("{} {value}", setting.name())
    });
    for value in sizes.iter().cloned().chain(values) {
        assert!(text.contains(&value), "{value} in:\n{text}");
    }
    assert!(
        text.contains("v=1&seed=211&faults=swarm-4&at=200"),
        "{text}"
    );
    let given = stdout(&run_cli(
        "--seed 211 --faults swarm --replicas 3 --min-survivors 2 --one-way-delay-min 30 --ticks 9 --no-settle",
    ));
    for value in ["replicas 3", &sizes[1], "delay-min 30", "delay-mean 30"] {
        assert!(given.contains(value), "{value} in:\n{given}");
    }
}

#[test]
fn resumed_sweep_counts_each_seed_exactly_once() {
    let file = TempFile::named("resume.jsonl");
    let name = file.path();
    let whole = totals(&run_cli(&format!("sweep --seeds 1..=12 {SWEEP}")));
    let first = totals(&run_cli(&format!(
        "sweep --seeds 1..=5 {SWEEP} --resume {name}"
    )));
    assert_eq!((&first["seeds"], &first["resumed"]), (&5.into(), &0.into()));
    // Simulate an interrupt that tears the last line.
    let text = file.text();
    file.write(&text[..text.len() - 20]);
    let second = totals(&run_cli(&format!(
        "sweep --seeds 1..=12 {SWEEP} --resume {name}"
    )));
    assert_eq!(
        (&second["seeds"], &second["resumed"]),
        (&12.into(), &4.into())
    );
    assert_eq!(second["totals"], whole["totals"]);
    let third = totals(&run_cli(&format!(
        "sweep --seeds 1..=12 {SWEEP} --resume {name}"
    )));
    assert_eq!(third["resumed"], 12);
    assert_eq!(third["totals"], whole["totals"]);
    let other = run_cli(&format!("sweep --seeds 1..=12 --ticks 500 --resume {name}"));
    assert_refused(&other, "another sweep");
}

#[test]
fn concatenated_shard_files_equal_one_sweep() {
    let mut joined = String::new();
    for index in 0..3 {
        let shard = TempFile::named("shard.jsonl");
        let flags = format!(
            "--shard-index {index} --shard-count 3 --resume {}",
            shard.path()
        );
        let part = totals(&run_cli(&format!("sweep --seeds 10..20 {SWEEP} {flags}")));
        assert_eq!(part["seeds"], if index == 0 { 4 } else { 3 });
        joined += &shard.text();
    }
    let all = TempFile::with_content("all.jsonl", joined);
    let sum = totals(&run_cli(&format!(
        "sweep --seeds 10..20 {SWEEP} --resume {}",
        all.path()
    )));
    assert_eq!((&sum["seeds"], &sum["resumed"]), (&10.into(), &10.into()));
    assert_eq!(
        sum["totals"],
        totals(&run_cli(&format!("sweep --seeds 10..20 {SWEEP}")))["totals"]
    );
}

const HEAVY: &str = "v=1&seed=2&faults=heavy&crash=0.01&restart=0.02&crash-primary=yes&replicas=5";

#[test]
fn shrink_prints_short_script_and_replayable_link() {
    let output = run_cli(&format!(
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
    let again = stdout(&run_cli(&format!("replay --link {link}")));
    assert!(again.contains("hash              verified"), "{again}");
}

#[test]
fn shrink_that_runs_out_of_time_prints_the_best_so_far() {
    let output = run_cli(&format!(
        "shrink --link {HEAVY} --until r2-primary-v2 --seconds 0 --json"
    ));
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let errors = stderr(&output);
    assert!(errors.contains("may not be minimal yet"), "{errors}");
    let shrunk: Value = serde_json::from_str(&stdout(&output)).unwrap();
    assert_eq!(shrunk["minimal"], false);
    assert!(shrunk["acts"].as_array().unwrap().len() > 10, "{shrunk}");
}

#[test]
#[cfg_attr(not(unix), ignore = "needs signals")]
fn interrupted_shrink_prints_best_so_far_and_exits_130() {
    let long = format!("shrink --link {HEAVY} --until r0-voted-v12 --ticks 60000 --json");
    let mut child = command(&long)
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut errors = BufReader::new(child.stderr.take().unwrap());
    errors.read_line(&mut String::new()).unwrap();
    kill(&mut child, "-INT");
    // Keep stderr open so that the child can report the interrupt.
    let output = child.wait_with_output().unwrap();
    drop(errors);
    assert_eq!(output.status.code(), Some(130));
    let shrunk: Value = serde_json::from_str(&stdout(&output)).unwrap();
    assert_eq!(shrunk["minimal"], false);
}

#[test]
fn trace_respects_tick_range_and_formats_parse() {
    let trace = |rest: &str| stdout(&run_cli(&format!("trace --link v=1&seed=3 {rest}")));
    let text = trace("--from 3 --to 9");
    assert!(text.lines().all(|line| line.starts_with('#')), "{text}");
    assert!(!text.contains(" 1.0 ") && text.contains(" 3.0 "), "{text}");
    let jsonl = trace("--to 30 --format jsonl");
    assert!(jsonl.lines().count() > 20, "{jsonl}");
    for line in jsonl.lines() {
        let _: Value = serde_json::from_str(line).unwrap();
    }
    let perfetto: Value = serde_json::from_str(&trace("--to 30 --format perfetto")).unwrap();
    assert!(perfetto["traceEvents"].as_array().unwrap().len() > 50);
    assert!(trace("--to 30 --format shiviz").starts_with("(?<event>"));
}

#[test]
fn perfetto_shows_downtime_that_began_before_the_trace() {
    for (from, to) in [(0, 400), (200, 400), (200, 250), (201, 400), (101, 400)] {
        let link = "v=1&seed=3&load=0&act=100.crash.1_300.restart.1";
        let output = run_cli(&format!(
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
fn generated_test_matches_checked_in_copy() {
    let link = "v=1&seed=211&replicas=5&clients=2&faults=heavy&crash=0.01&restart=0.05&load=0.1\
                &act=100.crash.0_700.cut.1-2_800.restart.0_1400.heal";
    let output = run_cli(&format!("test --link {link}&at=3000 --property I4"));
    let kept = include_str!("../../../engine/tests/library/printed_by_workload_fuzz.rs");
    assert_eq!(stdout(&output), kept, "{}", stderr(&output));
    // Only documented names keep working, so its imports must be in the guide.
    let guide = include_str!("../../../docs/library.md");
    let (guide, _) = guide.split_once("## Compatibility").unwrap();
    let imports = kept
        .lines()
        .filter_map(|line| line.strip_prefix("use engine::"));
    let names = imports.flat_map(|path| path.rsplit("::").next().unwrap().split(", "));
    for name in names.map(|name| name.trim_matches(['{', '}', ';'])) {
        assert!(guide.contains(name), "{name}");
    }
}

/// Invalid arguments, each with part of its error message.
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
fn odds_finds_the_crash_that_made_data_loss_inevitable() {
    let output = run_cli("odds --link v=1&story=a3&mutations=M08 --futures 8 --json");
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let odds: Value = serde_json::from_str(&stdout(&output)).unwrap();
    let event = &odds["jumps"][0]["events"][0];
    assert_eq!(event["text"], "story: crash R0", "{odds}");
    assert_eq!(odds["jumps"][0]["after"], event["tick"], "{odds}");
}

#[test]
fn bad_input_exits_2_with_one_error_line() {
    for (arguments, named) in REFUSED {
        assert_refused(&run_cli(arguments), named);
    }
}

#[test]
fn help_examples_with_links_succeed() {
    let help = stdout(&run_cli("--help"));
    let examples = help.lines().filter_map(|line| {
        let command = line.trim().strip_prefix("workload-fuzz ")?;
        let command = command.split(" --output ").next()?;
        command
            .contains("--link")
            .then(|| command.replace('\'', ""))
    });
    let mut count = 0;
    for example in examples {
        let output = run_cli(&example);
        assert_eq!(
            output.status.code(),
            Some(0),
            "{example}: {}",
            stderr(&output)
        );
        assert!(output.stdout.len() > 100, "{example}");
        count += 1;
    }
    assert_eq!(count, 7);
}

#[cfg(target_os = "linux")]
#[test]
fn unwritable_stdout_exits_2() {
    for arguments in [
        "--seed 3 --ticks 50",
        "sweep --seeds 1..3 --ticks 50 --json",
        "trace --link v=1&seed=3 --to 30 --format perfetto",
        "golden",
    ] {
        let full = std::fs::File::options().write(true).open("/dev/full");
        let output = command(arguments).stdout(full.unwrap()).output().unwrap();
        assert_eq!(output.status.code(), Some(2), "{arguments}");
        let errors = stderr(&output);
        assert!(
            errors.contains("error: standard output: "),
            "{arguments}: {errors}"
        );
    }
}

#[test]
fn timeout_without_result_is_reported_and_exits_3() {
    for arguments in [
        "odds v=1&story=a3&mutations=M08 --futures 10000 --seconds 0",
        "odds v=1&seed=1 --ticks 100000000 --seconds 0",
        "odds v=1&load=1&clients=8&at=9 --within 1000000 --seconds 1",
        "shrink v=1&seed=1 --ticks 100000000 --seconds 0",
        "shrink v=1&seed=1 --ticks 100000000 --seconds 0 --invariant I4",
    ] {
        let output = run_cli(arguments);
        let text = stdout(&output) + &stderr(&output);
        assert_eq!(output.status.code(), Some(3), "{arguments}: {text}");
        assert!(text.contains("ran out of time"), "{text}");
        assert!(!text.contains("does not change"), "{text}");
    }
}

#[test]
#[cfg_attr(not(unix), ignore = "needs signals")]
fn the_first_interrupt_stops_the_search_for_a_failure() {
    let mut child = command("odds v=1&seed=1 --ticks 100000000")
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
    // The header is printed after the signal handler is installed.
    lines.next();
    kill(&mut child, "-INT");
    assert!(lines.any(|line| line.unwrap().starts_with("interrupted")));
    assert_eq!(child.wait().unwrap().code(), Some(130));
}
