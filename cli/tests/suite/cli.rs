//! Tests of the binary's output, input errors and exit codes.

use serde_json::Value;

use crate::harness::{TempFile, assert_refused, report_value, run_cli, stderr, stdout};

const SHORT: &str = "--seed 211 --ticks 1000 --crash-prob 0.005 --restart-prob 0.02";

#[test]
fn run_prints_seed_settings_and_share_link() {
    let output = run_cli(SHORT);
    let text = stdout(&output);
    assert!(text.starts_with("seed 211 "), "{text}");
    for name in [
        "replicas 3",
        "clients 1",
        "cluster-crash 0.005",
        "loss 0",
        "heartbeat-wait 500",
    ] {
        assert!(text.contains(name), "{name} in:\n{text}");
    }
    for name in [
        "crashes",
        "restarts",
        "views started",
        "replicas compared",
        "faults injected",
        "commits",
        "replies",
        "ops compared",
        "run hash",
        "schedule hash",
        "verdict",
        "wall time",
    ] {
        assert!(!report_value(&text, name).is_empty());
    }
    let link = report_value(&text, "link");
    let given = "v=1&seed=211&load=1&retry=50&cluster-crash=0.005&cluster-restart=0.02&";
    assert!(link.starts_with(given), "{link}");
}

#[test]
fn the_same_flags_give_the_same_hashes() {
    let (first, second) = (stdout(&run_cli(SHORT)), stdout(&run_cli(SHORT)));
    for name in ["run hash", "schedule hash", "link"] {
        assert_eq!(report_value(&first, name), report_value(&second, name));
    }
}

#[test]
fn default_seed_is_generated_and_printed() {
    let text = stdout(&run_cli("--ticks 10 --no-settle"));
    let seed = text.split_whitespace().nth(1).unwrap();
    assert!(seed.parse::<u64>().is_ok(), "{text}");
    assert!(
        report_value(&text, "link").contains(&format!("&seed={seed}&")),
        "{text}"
    );
}

#[test]
fn json_is_one_object_with_seed_hash_and_link() {
    let output = run_cli("--seed 18446744073709551615 --ticks 300 --json");
    let text = stdout(&output);
    assert_eq!(text.lines().count(), 1, "{text}");
    let object: Value = serde_json::from_str(&text).unwrap();
    assert_eq!(object["seed"], "18446744073709551615");
    assert_eq!(object["hash"].as_str().unwrap().len(), 16);
    assert_eq!(object["settings"]["load"], "1");
    assert!(object["totals"]["replies"].is_u64());
    assert!(object["link"].as_str().unwrap().starts_with("v=1&seed="));
}

#[test]
fn named_flag_is_equivalent_to_set_with_url_key() {
    let flags = stdout(&run_cli(
        "--seed 5 --ticks 50 --no-settle --packet-loss-prob 0.1",
    ));
    let names = stdout(&run_cli("--seed 5 --ticks 50 --no-settle --set loss=0.1"));
    assert_eq!(report_value(&flags, "link"), report_value(&names, "link"));
    assert!(report_value(&flags, "link").contains("&loss=0.1&"));
}

#[test]
fn printed_link_replays_with_same_hash_and_exit_code() {
    let first = run_cli(SHORT);
    let link = report_value(&stdout(&first), "link");
    for given in [
        format!("--link {link}"),
        format!("--link http://127.0.0.1:8080/#{link}"),
        link.clone(),
    ] {
        let again = run_cli(&format!("replay {given}"));
        let text = stdout(&again);
        assert_eq!(report_value(&text, "hash"), "verified", "{text}");
        assert_eq!(again.status.code(), first.status.code(), "{text}");
        assert_eq!(report_value(&text, "link"), link);
    }
}

#[test]
fn link_without_subcommand_suggests_replay() {
    let output = run_cli("v=1&seed=3");
    assert!(stderr(&output).contains("use `workload-fuzz replay`"));
    assert_eq!(output.status.code(), Some(2));
}

#[test]
fn replay_reads_link_from_file() {
    let file = TempFile::with_content("a.link", "v=1&seed=3&at=100\n");
    let output = run_cli(&format!("replay --link {}", file.path()));
    assert!(
        stdout(&output).starts_with("seed 3 "),
        "{}",
        stderr(&output)
    );
    assert_eq!(output.status.code(), Some(0));
}

#[test]
fn invalid_link_file_error_names_the_file() {
    let file = TempFile::with_content("foreign", "Dear diary,\n");
    let output = run_cli(&format!("replay --link {}", file.path()));
    assert_refused(&output, &format!("{}: URL: ", file.path()));
}

#[test]
fn replay_hash_mismatch_is_an_engine_fault() {
    let output = run_cli("replay --link v=1&seed=3&at=100&hash=0123456789abcdef");
    assert!(report_value(&stdout(&output), "hash").starts_with("differs"));
    assert_eq!(output.status.code(), Some(70));
}

#[test]
fn link_from_other_engine_epoch_replays_with_warning() {
    let output = run_cli("replay --link v=1&seed=3&at=100&epoch=99&hash=0123456789abcdef");
    assert!(stderr(&output).contains("epoch 99"), "{}", stderr(&output));
    assert_eq!(output.status.code(), Some(0));
}

/// Invalid arguments, each with the bad input and the expected input that its error must name.
const REFUSED: &[(&str, &str, &str)] = &[
    (
        "--seed 18446744073709551616",
        "--seed: 18446744073709551616",
        "2^64 - 1",
    ),
    ("--seed -1", "--seed: -1", "a whole number"),
    ("--seed x", "--seed: x", "a whole number"),
    ("--ticks 0", "--ticks: 0", "from 1"),
    ("--ticks 1e3", "--ticks: 1e3", "from 1"),
    ("--replicas 10", "--replicas: 10", "from 1 to 9"),
    ("--replicas -3", "--replicas: -3", "from 1 to 9"),
    ("--clients 0", "--clients: 0", "from 1 to 8"),
    (
        "--faults awful",
        "--faults: awful",
        "none, chaos, light, heavy or swarm",
    ),
    (
        "--crash-prob 1.5",
        "--crash-prob: 1.5",
        "a probability from 0 to 1",
    ),
    (
        "--restart-prob -0.1",
        "--restart-prob: -0.1",
        "a probability from 0 to 1",
    ),
    (
        "--packet-loss-prob nan",
        "--packet-loss-prob: nan",
        "a probability",
    ),
    ("--min-survivors 5", "min-survivors: 5", "from 0 to 3"),
    (
        "--one-way-delay-min 9",
        "--one-way-delay-mean: 3 (30 ms), the default",
        "at least --one-way-delay-min, 9",
    ),
    (
        "--set delay-min=9 --one-way-delay-mean 4",
        "--one-way-delay-mean: 4 (40 ms);",
        "at least --set delay-min, 9",
    ),
    (
        "--journal-slots 16",
        "--journal-slots: 16",
        "3 times --set pipeline, 24",
    ),
    (
        "--set heartbeat=600",
        "--set heartbeat-wait: 500 (5 s), the default",
        "more than --set heartbeat, 600",
    ),
    (
        "--partition-prob 0.1 --partition-mode none",
        "--partition-mode: none;",
        "or --partition-prob=0",
    ),
    (
        "--partition-mode half",
        "--partition-mode: half",
        "isolate-single",
    ),
    ("--story a99", "--story: a99", "opening, a1"),
    ("--story a9 --replicas 3", "story, action", "from 0 to 2"),
    ("--set colour=red", "--set: colour=red", "--verbose lists"),
    (
        "--set slot=64",
        "--set: slot=64",
        "NAME=VALUE; similar names: slots",
    ),
    (
        "--mutations M03,M09",
        "--mutations: M03,M09",
        "joined by -: M03-M09",
    ),
    ("--set heartbeat=0", "--set heartbeat: 0", "from 1"),
    ("--plane astral", "--plane: astral", "mixed, uniform"),
    (
        "--ack-quorum-ratio 2",
        "--ack-quorum-ratio: 2",
        "a probability from 0 to 1",
    ),
    ("--journal-slots 3", "--journal-slots: 3", "from 16"),
    (
        "--min-commits some",
        "--min-commits: some",
        "a whole number",
    ),
    (
        "--geo",
        "through object storage, which is not simulated",
        "one cluster",
    ),
    (
        "--packet-loss-prob 0.1 --set loss=0.2",
        "--set: loss=0.2, already set by --packet-loss-prob",
        "each value once",
    ),
    (
        "--crash-prob 0.1 --set crash=0.2",
        "--set: crash=0.2, already set by --crash-prob",
        "each value once",
    ),
    (
        "--set loss=0.2 --set loss=0.2",
        "--set: loss=0.2",
        "each value once",
    ),
    (
        "--shell --set shell=0",
        "already set by --shell",
        "each value once",
    ),
    (
        "--clock-offset-max 1h",
        "--clock-offset-max: 1h",
        "from 0 to",
    ),
    ("sweep --seeds 5..1", "--seeds: 5..1", "1..=200"),
    ("sweep --seeds five", "--seeds: five", "1..=200"),
    (
        "sweep --seeds 1..3 --replicas 0",
        "--replicas: 0",
        "from 1 to 9",
    ),
    ("replay --link v=2", "v: 2", "v=1"),
    ("replay --link v=1&crash=2", "crash: 2", "a probability"),
    (
        "replay --link v=1&act=5.crash.7",
        "replica 7",
        "from 0 to 2",
    ),
    (
        "replay --link v=1&colour=red",
        "colour: unknown URL key",
        "expected v, seed",
    ),
    (
        "replay --link /no/such/file",
        "--link: /no/such/file",
        "the name of a file",
    ),
];

#[test]
fn bad_input_exits_2_with_one_error_line() {
    for (arguments, named, expected) in REFUSED {
        let output = run_cli(arguments);
        assert_refused(&output, named);
        assert_refused(&output, expected);
    }
}

#[test]
fn coverage_is_printed_by_message_type_and_invariant() {
    let text = stdout(&run_cli(SHORT));
    for part in [
        "delivered by type\n  Request ",
        "compared\n  I0 ",
        "   I18 ",
        "\n  send-messages          success ",
    ] {
        assert!(text.contains(part), "{part:?} in:\n{text}");
    }
    let json = stdout(&run_cli(&format!("{SHORT} --json")));
    let object: Value = serde_json::from_str(&json).unwrap();
    assert!(object["delivered_by_type"]["Prepare"].as_u64().unwrap() > 0);
    assert!(object["checks"]["I6"].as_u64().unwrap() > 0);
    assert_eq!(object["totals"]["histories"], 1);
    assert!(object["coverage"]["poll"]["success"].as_u64().unwrap() > 0);
    assert!(object["coverage"]["create-user"].is_null(), "{object}");
}

/// Flags that make a run miss a coverage requirement, each with part of the expected explanation.
const VACUOUS: &[(&str, &str)] = &[
    ("--min-commits 100000", "ops committed"),
    ("--min-ops-compared 100000", "ops compared"),
    (
        "--require-faults --crash-prob 0.000001",
        "crashes were enabled",
    ),
    (
        "--require-faults --faults heavy --restart-prob 0.1",
        "restarts were enabled",
    ),
    ("--min-metadata-ops-compared 1", "too few metadata ops"),
    (
        "--plane metadata --min-polls-compared 1",
        "too few non-empty polls",
    ),
    (
        "--plane uniform --min-owners-compared 9000",
        "too few consumer group assignments",
    ),
    ("--min-data-records-compared 100000", "messages compared"),
    ("--load 0", "too little"),
    ("--no-quiesce --min-commits 100000", "ops committed"),
];

#[test]
fn run_below_required_coverage_is_vacuous() {
    for (flags, expected) in VACUOUS {
        let output = run_cli(&format!("--seed 211 --ticks 300 {flags}"));
        let text = stdout(&output);
        assert_eq!(output.status.code(), Some(3), "{flags}: {text}");
        assert!(text.contains(expected), "{flags}: {text}");
    }
    let nothing = run_cli("--seed 211 --ticks 300 --load 0 --min-commits 0 --min-ops-compared 0");
    assert_eq!(nothing.status.code(), Some(0), "{}", stdout(&nothing));
}

#[test]
fn heal_before_quiesce_restarts_every_replica() {
    let flags = "--seed 5 --ticks 1500 --replicas 5 --crash-prob 0.01 --faults heavy";
    let output = run_cli(&format!("{flags} --heal-before-quiesce --json"));
    let object: Value = serde_json::from_str(&stdout(&output)).unwrap();
    assert_eq!(object["verdict"], "converged", "{object}");
    assert_eq!(object["totals"]["crashes"], object["totals"]["restarts"]);
    assert!(object["totals"]["crashes"].as_u64().unwrap() > 0);
    let link = object["link"].as_str().unwrap();
    let again = run_cli(&format!("replay --link {link}"));
    assert_eq!(report_value(&stdout(&again), "hash"), "verified");
}

#[test]
fn unknown_flag_exits_2_and_is_named() {
    let output = run_cli("--sed 4");
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr(&output).contains("--sed"));
}

#[test]
fn help_has_examples_and_exit_codes() {
    let text = stdout(&run_cli("--help"));
    for part in [
        "Examples:",
        "Exit codes:",
        "1    mutants and story: ",
        "101",
        "130  interrupted",
        "--crash-primary",
        "replay --link",
        "sweep",
    ] {
        assert!(text.contains(part), "{part} in:\n{text}");
    }
}

#[test]
fn short_help_is_short_and_long_help_starts_with_examples() {
    for command in ["", "sweep"] {
        let short = stdout(&run_cli(&format!("{command} -h")));
        assert!(short.lines().count() <= 60, "{short}");
        assert!(
            short.contains("--replicas") && short.contains("--help lists every flag"),
            "{short}"
        );
        let long = stdout(&run_cli(&format!("{command} --help")));
        let examples = long.lines().position(|line| line == "Examples:");
        assert!(examples.is_some_and(|line| line < 10), "{long}");
    }
}

#[test]
fn short_help_describes_five_commands_and_names_the_others() {
    let commands = |help: &str| {
        let (_, list) = help.split_once("Commands:\n").unwrap();
        let lines = list.lines().take_while(|line| !line.is_empty());
        let names = lines.filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
        Vec::from_iter(names.filter(|it| !it.is_empty()).map(str::to_owned))
    };
    let [short, long] = ["-h", "--help"].map(|flag| stdout(&run_cli(flag)));
    let (main, all) = (commands(&short), commands(&long));
    assert_eq!(main, ["replay", "sweep", "shrink", "test", "rule"]);
    assert_eq!(all[..5], main);
    let (_, others) = short.split_once("Other commands:").unwrap();
    for name in all[5..].iter().filter(|name| *name != "help") {
        assert!(others.contains(name), "{name} in:\n{short}");
        let own = stdout(&run_cli(&format!("{name} -h")));
        assert!(own.contains(&format!("workload-fuzz {name}")), "{own}");
    }
}

#[test]
fn subcommand_help_shows_its_own_defaults() {
    let trace = stdout(&run_cli("trace --help"));
    assert!(trace.contains("no quiesce phase follows"), "{trace}");
    assert!(!trace.contains("fault phase"), "{trace}");
    for (command, limit) in [("mutants", "[default: 50]"), ("shrink", "[default: 60]")] {
        let help = stdout(&run_cli(&format!("{command} --help")));
        let help = help.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(help.contains(limit), "{help}");
    }
}

#[test]
fn sweep_totals_verdicts_and_counters() {
    let output = run_cli("sweep --seeds 1..=4 --ticks 500 --json");
    let text = stdout(&output);
    let last: Value = serde_json::from_str(text.lines().last().unwrap()).unwrap();
    assert_eq!(last["seeds"], 4);
    let verdicts = last["verdicts"].as_object().unwrap();
    let counted: u64 = verdicts.values().filter_map(Value::as_u64).sum();
    assert_eq!(counted, 4);
    assert!(last["totals"]["replies"].as_u64().unwrap() > 0, "{text}");
    let plain = stdout(&run_cli("sweep --seeds 1..5 --ticks 500"));
    assert!(plain.contains("4 seeds in"), "{plain}");
    assert!(plain.contains("ops compared"), "{plain}");
    assert!(plain.contains("  send-messages "), "{plain}");
    assert!(
        last["coverage"]["send-messages"]["success"].is_u64(),
        "{text}"
    );
}

#[test]
fn golden_prints_one_json_line_per_run() {
    let output = run_cli("golden --json");
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let text = stdout(&output);
    let runs = text.lines().map(|line| serde_json::from_str(line).unwrap());
    let pinned: Vec<Value> = serde_json::from_str(include_str!("../../../golden.json")).unwrap();
    assert_eq!(runs.collect::<Vec<Value>>(), pinned);
}
