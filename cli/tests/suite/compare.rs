//! `compare`: its figures against the runs' traces and client histories, its input, and its CSV.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Stdio;
use std::time::Duration;

use serde_json::{Value, json};

use crate::harness::{
    assert_refused, command, json_lines, kill, report_value, run_cli, stderr, stdout,
};

const QUICK: &str = "load=0.1&retry=30&heartbeat=6&heartbeat-wait=40&view-change-wait=60&vote-resend=10&abdicate=120";

/// A longer wait is an outage.
const OUTAGE_TICKS: u64 = 100;

fn compare(arguments: &str) -> Vec<Value> {
    let output = run_cli(&format!("compare --json {arguments}"));
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    json_lines(&stdout(&output))
}

fn number(value: &Value) -> u64 {
    value.as_u64().unwrap()
}

fn text(row: &Value) -> &str {
    row["text"].as_str().unwrap()
}

/// Replays a run's link, checks that it reaches the same hash, and returns its events.
fn trace(run: &Value) -> Vec<Value> {
    let link = run["link"].as_str().unwrap();
    let mut rows = json_lines(&stdout(&run_cli(&format!(
        "trace --format jsonl --link {link}"
    ))));
    let end = rows.pop().unwrap();
    assert!(link.ends_with(end["hash"].as_str().unwrap()), "{link}");
    rows.retain(|row| row["line"] == "event" && row["class"] != "packet");
    rows
}

fn is_view_start(row: &Value) -> bool {
    row["group"] == 1 && text(row).starts_with("started view")
}

fn percentiles(mut samples: Vec<u64>) -> Value {
    samples.sort_unstable();
    let finite = |value: &u64| *value != u64::MAX;
    let at =
        |percent: usize| Some(samples[(samples.len() * percent).div_ceil(100) - 1]).filter(finite);
    let sum: u64 = samples.iter().copied().filter(finite).sum();
    json!({ "count": samples.len(), "sum": sum, "p50": at(50), "p90": at(90), "p99": at(99), "max": at(100) })
}

/// Each client's waits that began by tick `length`, from a run's exported history alone: when each
/// began, how long it took, and whether it was answered.
fn waits_in_history(run: &Value, length: u64) -> Vec<Vec<(u64, u64, bool)>> {
    let link = run["link"].as_str().unwrap();
    let history = json_lines(&stdout(&run_cli(&format!(
        "trace --format history --link {link}"
    ))));
    let mut clients: BTreeMap<u64, Vec<(u64, u64, bool)>> = BTreeMap::new();
    for operation in &history {
        let waits = clients.entry(number(&operation["client"])).or_default();
        let tick = number(&operation["time"]) / 10_000_000;
        match waits.last_mut().filter(|(.., is_answered)| !is_answered) {
            Some(wait) => {
                *wait = (
                    wait.0,
                    tick - wait.0,
                    operation["type"] == "ok" || operation["type"] == "fail",
                )
            }
            None => waits.push((tick, 0, false)),
        }
    }
    let begun = |waits: Vec<_>| {
        waits
            .into_iter()
            .filter(|&(from, _, _)| from <= length)
            .collect()
    };
    clients.into_values().map(begun).collect()
}

/// Computes a variant's outage and latency figures as docs/experiments.md defines them.
fn figures_from_histories(variant: &Value) -> Value {
    let length = number(&variant["ticks"]);
    let (mut longest, mut normal, mut corrected) = (vec![], vec![], vec![]);
    let (mut client_ticks, mut available) = (0, 0);
    for run in variant["runs"].as_array().unwrap() {
        let mut worst = 0;
        for waits in waits_in_history(run, length) {
            let (outages, quick): (Vec<_>, Vec<_>) = waits
                .iter()
                .partition(|&&(_, ticks, is_answered)| !is_answered || ticks > OUTAGE_TICKS);
            let lost = outages
                .iter()
                .map(|&&(from, ticks, _)| (from + ticks).min(length) - from);
            let up = length - lost.sum::<u64>();
            (client_ticks, available) = (client_ticks + length, available + up);
            normal.extend(quick.iter().map(|it| it.1));
            let lengths = outages.iter().map(|it| if it.2 { it.1 } else { u64::MAX });
            worst = lengths.fold(worst, u64::max);
            let interval = up / quick.len() as u64;
            for &(_, mut ticks, is_answered) in &waits {
                if !is_answered {
                    corrected.extend(
                        (0..length + ticks)
                            .step_by(interval as usize)
                            .map(|_| u64::MAX),
                    );
                    continue;
                }
                corrected.push(ticks);
                while ticks >= 2 * interval {
                    ticks -= interval;
                    corrected.push(ticks);
                }
            }
        }
        longest.push(worst);
    }
    json!({
        "never_recovered": longest.iter().filter(|&&it| it == u64::MAX).count(),
        "longest_outage_ticks": percentiles(longest),
        "availability_ppm": available * 1_000_000 / client_ticks,
        "normal_latency_ticks": percentiles(normal),
        "latency_ticks": percentiles(corrected),
    })
}

#[test]
fn outage_and_latency_equal_those_computed_from_the_client_history() {
    for (actions, vary) in [
        (
            "100.crash.0",
            "replicas/heartbeat-wait=2/40,3/40,3/150,5/900",
        ),
        (
            "100.cut.c1-012_400.join.c1-012_500.cut.c0-012",
            "retry=5,200",
        ),
    ] {
        let arguments = format!(
            "--link v=1&{QUICK}&clients=2&prepare-resend=5&act={actions} --vary {vary} --seeds 2"
        );
        for variant in &compare(&arguments) {
            for (key, expected) in figures_from_histories(variant).as_object().unwrap() {
                assert_eq!(&variant[key], expected, "{key} of {}", variant["variant"]);
            }
        }
    }
}

/// A run's replies within `length` and its longest wait, from the clients' rows of its trace alone.
fn replies_and_longest_wait(run: &Value, length: u64) -> (u64, u64) {
    let (mut replies, mut longest) = (0, 0);
    let mut waiting_since = BTreeMap::new();
    for row in trace(run).iter().filter(|row| row["class"] == "client") {
        let (tick, connection) = (
            number(&row["tick"]),
            (row["client"].as_u64(), row["group"].as_u64()),
        );
        if ["sent request", "requested a session"]
            .iter()
            .any(|it| text(row).starts_with(it))
        {
            waiting_since.entry(connection).or_insert(tick);
        } else if !row["waited_ticks"].is_null() {
            replies += u64::from(tick <= length && !text(row).contains("session registration"));
            let from = waiting_since.remove(&connection).filter(|&it| it <= length);
            longest = longest.max(from.map_or(0, |from| tick - from));
        }
    }
    let is_unanswered = waiting_since.values().any(|&from| from <= length);
    (replies, if is_unanswered { u64::MAX } else { longest })
}

#[test]
fn throughput_and_the_longest_wait_equal_those_computed_from_the_traces() {
    let mut all_waits = Vec::new();
    for arguments in [
        format!(
            "v=1&{QUICK}&clients=2&act=100.cut.0-12_150.heal --vary 100.length=200ms,3s;replicas=3,5 --ticks 730"
        ),
        format!("v=1&{QUICK}&act=100.crash.0_100.crash.1 --vary 100.crash.1.length=2s,forever"),
        "v=1&load=1&retry=50 --vary faults=none,heavy --ticks 900 --threshold 1min".to_owned(),
    ] {
        for variant in &compare(&format!("--seeds 2 --link {arguments}")) {
            let length = number(&variant["ticks"]);
            let is_close = |value: &Value, replies: f64| {
                (value.as_f64().unwrap() - replies * 100.0 / length as f64).abs() <= 0.001
            };
            let (mut total, mut waits) = (0, Vec::new());
            for run in variant["runs"].as_array().unwrap() {
                let (replies, wait) = replies_and_longest_wait(run, length);
                assert!(
                    replies > 0 && is_close(&run["throughput"], replies as f64),
                    "{replies} {run}"
                );
                assert_eq!(
                    run["longest_wait_ticks"].as_u64().unwrap_or(u64::MAX),
                    wait,
                    "{run}"
                );
                total += replies;
                waits.push(wait);
            }
            assert!(is_close(&variant["throughput"], total as f64 / 2.0));
            all_waits.extend(&waits);
            assert_eq!(variant["longest_wait_ticks"], percentiles(waits));
        }
    }
    assert!(all_waits.contains(&u64::MAX) && all_waits.iter().any(|&it| it < OUTAGE_TICKS));
}

#[test]
fn one_threshold_holds_for_all_variants_and_comes_from_the_flag_or_the_url() {
    let url =
        "https://example.org/?view=experiment#v=1&load=1&vary=faults=none,heavy&seeds=1&ticks=300";
    for (rest, ticks) in [
        ("", 200),
        ("&threshold=500ms", 50),
        ("&threshold=1s --threshold 30", 30),
    ] {
        let variants = compare(&format!("{url}{rest}"));
        let thresholds = variants
            .iter()
            .map(|it| number(&it["outage_threshold_ticks"]));
        assert_eq!(Vec::from_iter(thresholds), [ticks; 2], "{rest}");
    }
}

#[test]
fn a_disk_stall_states_its_assumption_and_the_offered_command_finds_a_view_change() {
    let report = stdout(&run_cli(
        "compare v=1&load=0.2&act=500.hang.0_700.hang.0.off --vary heartbeat-wait=600ms,5s --seeds 2",
    ));
    assert!(
        report.contains("keeps sending heartbeats while its disk stalls"),
        "{report}"
    );
    let (_, offer) = report
        .split_once("with pauses: workload-fuzz compare ")
        .unwrap();
    let variants = compare(&offer.lines().next().unwrap().replace('\'', ""));
    assert_eq!(
        [&variants[0]["view_changes"], &variants[1]["view_changes"]],
        [2, 0]
    );
}

#[test]
fn replay_of_a_run_reports_the_same_outage() {
    let run = &compare("--link v=1&act=300.crash.0 --vary replicas=3 --seeds 1 --ticks 1500")[0]["runs"]
        [0];
    let replay = format!("replay --link {}", run["link"].as_str().unwrap());
    let outages = &json_lines(&stdout(&run_cli(&format!("{replay} --json"))))[0]["outages"];
    assert_eq!(outages[0]["ticks"], run["longest_outage_ticks"]);
    assert!(
        report_value(&stdout(&run_cli(&replay)), "outages").starts_with("1; at worst, C0 waited")
    );
}

#[test]
#[cfg_attr(not(unix), ignore = "needs signals")]
fn interrupt_abandons_long_runs_and_counts_only_finished_ones() {
    let mut command =
        command("compare --link v=1&load=1&clients=8 --vary replicas=9 --ticks 1000000");
    let mut child = command
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    std::thread::sleep(Duration::from_secs(1));
    kill(&mut child, "-INT");
    let output = child.wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(130));
    assert!(
        stderr(&output).contains("interrupted after 0 of 200 runs"),
        "{}",
        stderr(&output)
    );
}

/// The acknowledged ops that lie beyond the head of a later view's log.
fn lost_ops(rows: &[Value]) -> usize {
    let replies = rows
        .iter()
        .filter(|row| !row["waited_ticks"].is_null() && !row["op"].is_null());
    let is_lost = |reply: &&Value| {
        let mut starts = rows.iter().filter(|row| is_view_start(row));
        starts.any(|it| {
            number(&it["view"]) > number(&reply["view"]) && number(&it["op"]) < number(&reply["op"])
        })
    };
    replies.filter(is_lost).count()
}

/// Computes a variant's figures from its traces, in which the first action is a fault on the primary.
fn figures_from_traces(variant: &Value) -> Value {
    let (mut failovers, mut new_views, mut phases) = (vec![], vec![], [vec![], vec![], vec![]]);
    let (mut view_changes, mut lost, mut violations) = (0, 0, 0);
    for run in variant["runs"].as_array().unwrap() {
        let rows = trace(run);
        let (before, after) =
            rows.split_at(rows.iter().position(|row| row["by"] == "person").unwrap());
        let old_views = before.iter().filter(|row| is_view_start(row));
        let old_view = old_views.map(|row| number(&row["view"])).max().unwrap_or(0);
        let later = || {
            after
                .iter()
                .filter(|row| row["group"] == 1 && row["view"].as_u64() > Some(old_view))
        };
        let fault = number(&after[0]["tick"]);
        if let Some(reply) = later().find(|row| !row["waited_ticks"].is_null()) {
            let entered = later().find(|row| text(row).starts_with("began a view change"));
            let started = later().find(|row| is_view_start(row) && row["view"] == reply["view"]);
            let [entered, started, replied] =
                [entered.unwrap(), started.unwrap(), reply].map(|row| number(&row["tick"]));
            assert_eq!(run["failover_ticks"], replied - fault);
            failovers.push(replied - fault);
            for (samples, part) in
                phases
                    .iter_mut()
                    .zip([entered - fault, started - entered, replied - started])
            {
                samples.push(part);
            }
        } else {
            failovers.push(u64::MAX);
        }
        let new_view = later().find(|row| is_view_start(row));
        new_views.push(new_view.map_or(u64::MAX, |row| number(&row["tick"]) - fault));
        view_changes += rows.iter().filter(|row| is_view_start(row)).count();
        lost += lost_ops(&rows);
        violations += usize::from(rows.iter().any(|row| row["class"] == "violation"));
    }
    let [detection, view_change, retry] =
        phases.map(|it| (!it.is_empty()).then(|| percentiles(it)));
    json!({
        "never_recovered": failovers.iter().filter(|&&it| it == u64::MAX).count(),
        "failover_ticks": percentiles(failovers),
        "detection_ticks": detection,
        "view_change_ticks": view_change,
        "client_retry_ticks": retry,
        "new_view_ticks": percentiles(new_views),
        "view_changes": view_changes,
        "lost_ops": lost,
        "violations": violations,
    })
}

#[test]
fn figures_equal_those_computed_from_the_traces() {
    let crash = format!(
        "--link v=1&{QUICK}&clients=2&loss=0.03&act=100.crash.0 --vary replicas=2,3,5 --seeds 1..=5"
    );
    let loss = format!(
        "--link v=1&{QUICK}&act=100.cut.0-12_130.crash.0 --vary mutations=M01 --seeds 1..=3"
    );
    let (sizes, broken) = (compare(&crash), compare(&loss));
    for variant in &sizes {
        for (key, expected) in figures_from_traces(variant).as_object().unwrap() {
            assert_eq!(&variant[key], expected, "{key} of {}", variant["variant"]);
        }
    }
    assert_eq!(sizes[0]["variant"], "replicas=2");
    assert_eq!(
        [&sizes[0]["never_recovered"], &sizes[1]["never_recovered"]],
        [5, 0]
    );
    let traces = broken[0]["runs"].as_array().unwrap().iter().map(trace);
    let lost: Vec<usize> = traces.map(|rows| lost_ops(&rows)).collect();
    assert!(lost.iter().sum::<usize>() > 0);
    assert_eq!(broken[0]["lost_ops"], lost.iter().sum::<usize>());
    assert_eq!(
        broken[0]["violations"],
        lost.iter().filter(|&&it| it > 0).count()
    );
}

#[test]
fn crash_hits_the_primary_of_each_run_and_the_restart_follows_it() {
    // A short timeout under heavy loss moves the primary before the crash.
    for script in [
        "act=300.crash.0_400.restart.0",
        "do=300.crash.0_a100.restart.0",
    ] {
        let vary = "--vary loss/heartbeat-wait=30%/12 --seeds 6";
        let variant = &compare(&format!("--link v=1&{QUICK}&{script} {vary}"))[0];
        let mut victims = BTreeSet::new();
        for run in variant["runs"].as_array().unwrap() {
            let rows = trace(run);
            let changes: Vec<&Value> = rows
                .iter()
                .filter(|row| !row["up"].is_null() && row["tick"] != 0)
                .collect();
            let before = rows.iter().take_while(|row| row["up"] != false);
            let view = before
                .filter(|row| is_view_start(row))
                .map(|row| number(&row["view"]))
                .max();
            let primary = view.unwrap_or(0) % 3;
            assert_eq!(
                changes
                    .iter()
                    .map(|row| number(&row["replica"]))
                    .collect::<Vec<_>>(),
                [primary; 2]
            );
            victims.insert(primary);
        }
        assert!(victims.len() > 1, "{script}: the primary never moved");
    }
}

#[test]
fn url_of_an_experiment_needs_no_flags_and_csv_has_a_row_per_run() {
    let url = "https://example.org/vsr/?view=experiment&vary=replicas%3D3%2C5&seeds=4..%3D5#v=1&story=opening&at=90000";
    let output = run_cli(&format!("compare {url} --csv"));
    let private = "https://example.org/vsr/?view=experiment#v=1&story=opening&at=90000&vary=replicas%3D3%2C5&seeds=4..%3D5";
    assert_eq!(run_cli(&format!("compare {private} --csv")), output);
    let mut reader = csv::Reader::from_reader(&output.stdout[..]);
    let header = reader.headers().unwrap().clone();
    let rows: Vec<_> = reader.records().map(Result::unwrap).collect();
    let variants = compare("--link v=1&story=opening --vary replicas=3,5 --seeds 4..6");
    assert_eq!(rows.len(), 4, "{}", stderr(&output));
    for (index, row) in rows.iter().enumerate() {
        let variant = &variants[index / 2];
        assert_eq!(&row[0], variant["variant"]);
        for (key, cell) in header
            .iter()
            .zip(row)
            .skip(1)
            .filter(|(key, _)| *key != "violations")
        {
            let value = variant["runs"][index % 2][key].to_string();
            let value = value.strip_suffix(".0").unwrap_or(&value);
            assert_eq!(cell, value.trim_matches('"'), "{key}");
        }
    }
}

#[test]
fn run_without_a_crash_has_no_failover() {
    let arguments = "--link v=1&at=3000 --vary durability=persisted,replicated --seeds 2";
    assert!(
        compare(arguments)
            .iter()
            .all(|it| it["failover_ticks"].is_null() && it["ticks"] == 3000)
    );
    let report = stdout(&run_cli(&format!("compare {arguments}")));
    assert!(
        report.contains("Failover: none") && report.contains("no CPU time, bandwidth"),
        "{report}"
    );
}

#[test]
fn bad_input_gets_one_error() {
    for (arguments, named) in [
        ("v=1&seed=1", "--vary: nothing"),
        (
            "v=1&seed=1 --vary loss=0 --threshold soon",
            "--threshold: soon",
        ),
        (
            "v=1&act=9.crash.0 --vary 8.length=1s",
            "--vary: 8.length names no fault",
        ),
        ("v=1&seed=1 --vary hartbeat=1,2", "expected heartbeat"),
        (
            "v=1&replicas=5&act=9.crash.4 --vary replicas=5,3",
            "variant replicas=3: the run's action 9.crash.4",
        ),
        (
            "v=1&seed=1 --vary replicas=3,5 --seeds 1..=1000000",
            "--seeds: 1..=1000000; expected at most 10000 seeds",
        ),
    ] {
        assert_refused(&run_cli(&format!("compare --link {arguments}")), named);
    }
}

#[test]
fn examples_in_the_help_run() {
    let help = stdout(&run_cli("compare --help"));
    let lines = help
        .lines()
        .filter_map(|line| line.strip_prefix("  workload-fuzz "));
    let examples: Vec<String> = lines.map(|line| line.replace('\'', "")).collect();
    assert_eq!(examples.len(), 3, "{help}");
    for example in examples {
        assert!(run_cli(&example).status.success(), "{example}");
    }
}
