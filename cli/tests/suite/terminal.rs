//! The summary that the binary prints on a terminal, read through a real pseudoterminal.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::Read as _;
use std::process::Stdio;

use engine::oracle::Invariant;
use rustix::fs::{Mode, OFlags};
use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};
use serde_json::Value;

use crate::harness::{command, report_value, run_cli, stdout};

const CLEAN: &str = "--seed 211 --ticks 1000 --replicas 5 --crash-prob 0.005 --restart-prob 0.02";

/// Runs the binary with a terminal as standard output. Returns the text and the exit code.
fn on_terminal(arguments: &str) -> (String, i32) {
    let master = openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY).unwrap();
    grantpt(&master).unwrap();
    unlockpt(&master).unwrap();
    let name = ptsname(&master, Vec::new()).unwrap();
    let flags = OFlags::RDWR | OFlags::NOCTTY | OFlags::CLOEXEC;
    let terminal = rustix::fs::open(name, flags, Mode::empty()).unwrap();
    let mut child = command(arguments)
        .stdout(terminal)
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    let mut bytes = Vec::new();
    // Linux reports the end of a pseudoterminal as an I/O error.
    let _ = File::from(master).read_to_end(&mut bytes);
    let text = String::from_utf8(bytes).unwrap().replace('\r', "");
    (text, child.wait().unwrap().code().unwrap())
}

fn run_replay_command(summary: &str) -> (String, i32) {
    let line = report_value(summary, "replay").replace('\'', "");
    on_terminal(line.strip_prefix("workload-fuzz ").unwrap())
}

/// The lines of a summary, without the paragraph that says what happened.
fn other_rows(summary: &str) -> impl Iterator<Item = &str> {
    let paragraphs = summary.split_inclusive("\n\n");
    let others = paragraphs.filter(|it| !it.starts_with("happened "));
    others.flat_map(str::lines)
}

#[test]
fn the_summary_shows_changed_settings_the_verdict_and_a_working_replay_command() {
    let (text, code) = on_terminal(CLEAN);
    assert_eq!(code, 0);
    // The axis, the clients, five replicas and the key.
    let strip = 8;
    assert!(text.lines().count() <= 12 + strip, "{text}");
    assert_eq!(
        report_value(&text, "run"),
        "seed 211, 5 replicas, 1 client, 1000 ticks"
    );
    assert_eq!(
        report_value(&text, "settings"),
        "cluster-crash=0.005 cluster-restart=0.02"
    );
    assert_eq!(report_value(&text, "verdict"), "converged");
    let commits = report_value(&stdout(&run_cli(CLEAN)), "commits");
    assert!(report_value(&text, "workload").starts_with(&format!("{commits} ops committed")));
    let (replayed, _) = run_replay_command(&text);
    assert_eq!(
        report_value(&replayed, "hash"),
        "verified: this replay has the hash in the URL"
    );
    assert!(other_rows(&replayed).count() <= 12 + strip, "{replayed}");
}

#[test]
fn each_violated_invariant_is_named_once() {
    let flags = "--seed 211 --ticks 2000 --faults heavy --mutations M23";
    let full = stdout(&run_cli(flags));
    let violations = full.lines().filter(|line| line.starts_with("violation "));
    let all: Vec<_> = violations
        .filter_map(|line| line.split_whitespace().nth(1))
        .collect();
    let distinct: BTreeSet<_> = all.iter().copied().collect();
    assert!(all.len() > distinct.len(), "{full}");
    let (text, code) = on_terminal(flags);
    assert_eq!(code, 101);
    let lines = other_rows(&text).filter(|line| !line.contains("suspended"));
    let text = Vec::from_iter(lines).join("\n");
    for invariant in Invariant::CHECKED {
        let name = format!("{} ({})", invariant.name(), invariant.id());
        let expected = usize::from(distinct.contains(invariant.id()));
        assert_eq!(text.matches(&name).count(), expected, "{text}");
    }
}

#[test]
fn verbose_and_json_output_is_the_same_on_terminal_and_pipe() {
    let untimed = |text: String| text.replace(&report_value(&text, "wall time"), "");
    let (verbose, _) = on_terminal(&format!("{CLEAN} --verbose"));
    assert_eq!(untimed(verbose), untimed(stdout(&run_cli(CLEAN))));
    let (json, _) = on_terminal(&format!("{CLEAN} --json"));
    assert_eq!(serde_json::from_str::<Value>(&json).unwrap()["seed"], "211");
}

#[test]
fn a_sweep_summary_gives_a_replay_command_for_each_kind_of_failure() {
    let sweep = "fuzz --seeds 1..=8 --ticks 600 --faults heavy --mutations M23";
    let (text, code) = on_terminal(sweep);
    assert_eq!(code, 101);
    assert!(text.lines().count() <= 20, "{text}");
    assert!(
        report_value(&text, "violation").ends_with("of 8 seeds"),
        "{text}"
    );
    assert_eq!(run_replay_command(&text).1, 101);
    assert!(
        on_terminal(&format!("{sweep} -v"))
            .0
            .contains("\nops compared ")
    );
}

#[test]
fn a_suspended_check_is_named_with_its_reason() {
    let run = "--seed 1 --ticks 500 --no-quiesce --regions 3 --region-latency 100 \
        --set view-change-wait=3";
    let reason =
        "view-change-wait=3 is below the checks' minimum of 79 for a round trip of 2.1 seconds";
    assert!(!on_terminal(run).0.contains("suspended"));
    for text in [on_terminal(&format!("{run} -v")).0, stdout(&run_cli(run))] {
        let line = report_value(&text, "suspended");
        assert!(line.starts_with("Availability (I16) for "), "{text}");
        assert!(line.ends_with(reason), "{text}");
    }
    let json: Value = serde_json::from_str(&stdout(&run_cli(&format!("{run} --json")))).unwrap();
    let first = &json["suspensions"][0];
    assert_eq!([&first["invariant"], &first["reason"]], ["I16", "timeouts"]);
}

#[test]
fn a_piped_summary_tells_of_an_unfinished_script_a_refusal_and_the_history_limit() {
    let run = "replay --link v=1&load=1&do=100.crash.1_a0.crash.2_a50.expect-reply&act=5.restart.0&at=2000";
    let text = stdout(&run_cli(&format!("{run} --summary")));
    assert_eq!(text, on_terminal(run).0);
    assert!(report_value(&text, "script").starts_with("has not finished"));
    assert!(report_value(&text, "refused").starts_with("restart.0 at tick 5: "));
    assert!(report_value(&text, "verdict").ends_with("(1 action refused)"));
    let long = stdout(&run_cli(
        "replay --summary --link v=1&replicas=1&clients=8&load=1&delay-mean=1&at=5000",
    ));
    assert!(report_value(&long, "limit").ends_with("first 4096 ops"));
}

#[test]
fn verbs_lists_the_script_language() {
    let text = stdout(&run_cli("verbs"));
    for word in [
        "\n  crash.",
        "\n  r1-primary ",
        "also matches CommitSynced, Ping, Pong",
    ] {
        assert!(text.contains(word), "{text}");
    }
}

#[test]
fn the_json_stall_is_that_of_the_selected_group() {
    let stall = |url: &str| {
        let output = run_cli(&format!("replay --json --link v=1&load=1&{url}&at=3000"));
        let json: Value = serde_json::from_str(&stdout(&output)).unwrap();
        assert!(
            json["account"]
                .as_array()
                .unwrap()
                .iter()
                .any(|it| it["topic"] == "stall")
        );
        json["stall"].as_str().map(str::to_owned)
    };
    assert_eq!(stall("clients=8&sessions=1"), None);
    assert_eq!(stall("partitions=2&act=100.filter.012to012.all.g1"), None);
    let own = stall("partitions=2&act=100.filter.012to012.all.g0").unwrap();
    assert!(own.starts_with("no commit for "), "{own}");
}
