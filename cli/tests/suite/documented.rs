//! Checks that the flags and JSON keys in the manual and in `--help` exist, since users' scripts rely on them.

use std::collections::BTreeSet;
use std::fs;

use serde_json::Value;

use crate::harness::{json_lines, run_cli, stdout};

/// Every subcommand and its aliases, with the flags that only `--help` shows.
const COMMANDS: [(&str, &str); 17] = [
    ("", "--version"),
    ("replay", "--url"),
    (
        "sweep fuzz",
        "--crash-replica --crash-together --max-cases --url",
    ),
    ("shrink", "--invariant --property --url"),
    (
        "test regression-test",
        "--invariant --name --property --url",
    ),
    ("rule", ""),
    ("trace", "--url"),
    (
        "odds probability reseed",
        "--condition --futures --of --url --within",
    ),
    ("search", "--attempts --goal --search-seed --url"),
    ("compare", "--url"),
    ("story", ""),
    (
        "challenge verify",
        "--attempts --encoding --search-seed --url",
    ),
    ("mutants mutations", "--max-seeds --sweep"),
    ("rolling rolling-restart", "--rate"),
    ("golden bench", ""),
    ("verbs", ""),
    ("completions", ""),
];

/// These pages describe the flags of `vsr-node`, xtask and cargo.
const OTHER_PROGRAMS: [&str; 4] = ["node.md", "hosting.md", "library.md", "performance.md"];

/// A command, and the keys of its output that the manual names. `a.b` is `b` in `a`, or in an item of `a`.
const KEYS: [(&str, &str); 13] = [
    (
        "replay v=1&load=0.5&act=100.crash.0&at=1000 --prove full --json",
        "note totals.acked_ops_lost suspensions account.topic account.text outages.text outages.parts
        worst_outage.from worst_outage.facts worst_outage.causes worst_outage.is_complete
        unfinished_script",
    ),
    (
        "replay v=1&story=a9&mutations=M02&rule-log=view,len&at=1500 --json",
        "what_happened.headline what_happened.steps.tick what_happened.steps.text
        written_rules.name written_rules.text history.lines.departure.evidence",
    ),
    (
        "shrink v=1&mutations=M01&load=0&act=100.cut.0-12_110.write.c0&at=1000 --json",
        "what_happened history link steps failure minimal",
    ),
    (
        "search v=1&at=100 --until r0-down --json",
        "link steps failure minimal found acts used",
    ),
    (
        "sweep --seeds 1..=2 --ticks 200 --json",
        "totals protocol_coverage.decisions protocol_coverage.unreached seeds_checked suspensions
        configurations strategies permitted_losses",
    ),
    (
        "sweep --link v=1&load=0&act=20.write.c0&at=60 --crash-points --crash-ticks 1..4 --json",
        "crash written_back lost_acknowledged",
    ),
    (
        "challenge failover v=1&delay-mean=1&load=0&retry=100&do=0.warm.1&act=100.crash.0 --json",
        "name solved outcome reason used resubmission identical_group",
    ),
    (
        "rule commit acks>replicas/2 --seeds 1 --json",
        "rules progress outcome what_happened tried.cluster_sizes tried.longest_log tried.highest_view",
    ),
    (
        "compare v=1&act=100.crash.0 --vary replicas=3,5 --seeds 2 --ticks 1000 --json",
        "variant unsafe_quorums versus_first runs.recovered runs.stranded_client lost_ops violations
        invariants never_recovered unanswered runs_with_stranded_clients outage_threshold_ticks
        outage_per_fault_ticks longest_outage_ticks availability_ppm failover_ticks new_view_ticks
        detection_ticks view_change_ticks client_retry_ticks view_changes normal_latency_ticks replies
        latency_histogram latency_ticks.count latency_ticks.sum latency_ticks.p50 latency_ticks.p90
        latency_ticks.p99 latency_ticks.max throughput longest_wait_ticks.p50 runs.throughput
        runs.longest_wait_ticks",
    ),
    ("replay v=1&act=100.crash.0_101.crash.1&at=1500 --json", "stall"),
    ("story two-logs --json", "answers"),
    ("trace v=1&at=300 --format jsonl", "cause view"),
    (
        "trace v=1&load=0.5&at=300 --format history",
        "index time type process client key f value",
    ),
];

fn flags_in(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|it: char| !it.is_ascii_alphanumeric() && it != '-');
    words.filter(|word| word.starts_with("--") && !word.ends_with('-'))
}

fn has_key(value: &Value, path: &str) -> bool {
    match (value, path.split_once('.')) {
        (Value::Array(items), _) => items.iter().any(|item| has_key(item, path)),
        (_, Some((key, rest))) => has_key(&value[key], rest),
        (_, None) => value.get(path).is_some(),
    }
}

#[test]
fn every_documented_flag_exists() {
    let mut offered = BTreeSet::new();
    let pages = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs")).unwrap();
    let manual: String = pages
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.extension().is_some_and(|it| it == "md"))
        .filter(|path| !OTHER_PROGRAMS.iter().any(|page| path.ends_with(page)))
        .map(|path| fs::read_to_string(path).unwrap())
        .collect();
    for (names, unlisted) in COMMANDS {
        for name in names.split(' ') {
            let output = run_cli(&format!("{name} --help"));
            assert!(output.status.success(), "{name}");
            let help = stdout(&output);
            let flags = BTreeSet::from_iter(flags_in(&help));
            let start = if name.is_empty() { "--" } else { name };
            let examples = manual
                .split("workload-fuzz ")
                .filter_map(|rest| rest.split(['\n', '`', '|']).next())
                .filter(|example| example.starts_with(start));
            for flag in examples.chain([unlisted]).flat_map(flags_in) {
                assert!(flags.contains(flag), "{name} {flag}");
            }
            offered.extend(flags.into_iter().map(str::to_owned));
        }
    }
    // Prose and tables name a flag without its command.
    let spans = manual.split('`').filter(|span| span.starts_with("--"));
    let named = BTreeSet::from_iter(spans.flat_map(flags_in));
    assert!(named.len() >= 80, "{named:?}");
    for flag in named {
        assert!(offered.contains(flag), "{flag}");
    }
}

#[test]
fn every_documented_json_key_is_printed() {
    let mut missing = Vec::new();
    for (command, keys) in KEYS {
        let printed = Value::from(json_lines(&stdout(&run_cli(command))));
        let absent = keys
            .split_whitespace()
            .filter(|key| !has_key(&printed, key));
        missing.extend(absent.map(|key| format!("{command}: {key}")));
    }
    assert!(missing.is_empty(), "{missing:#?}");
}
