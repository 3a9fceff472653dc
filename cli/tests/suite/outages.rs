//! Tests of the run strip in text, and of the worst outage's facts and proved cause.

use serde_json::Value;

use crate::harness::{TempFile, json_lines, report_value, run_cli, stderr, stdout};

const FAILOVER: &str = "v=1&replicas=5&load=1&act=100.cut.3-4_200.crash.0_400.heal&at=1500";

fn replayed(link: &str) -> Value {
    json_lines(&stdout(&run_cli(&format!("replay --json --link {link}")))).remove(0)
}

#[test]
fn the_summary_draws_a_lane_for_the_clients_and_each_replica() {
    let text = stdout(&run_cli(&format!("replay --summary --link {FAILOVER}")));
    let marks = |name| {
        let mut marks = Vec::from_iter(report_value(&text, name).chars());
        // Whether a column catches the brief view change is chance.
        marks.retain(|&mark| mark != 'v');
        marks.dedup();
        String::from_iter(marks)
    };
    assert_eq!(
        ["clients", "R0", "R1", "R2", "R3"].map(marks),
        [".#.", "Px", "-P", "-", "-!-"],
        "{text}"
    );
    assert!(!stdout(&run_cli("--summary --seed 211 --ticks 300")).contains("\nR0 "));
}

#[test]
fn the_named_cause_comes_with_a_run_that_has_no_outage() {
    let worst = &replayed(FAILOVER)["worst_outage"];
    assert_eq!(worst["facts"][0]["text"], "R0, the primary, crashed");
    let [cause] = &worst["causes"].as_array().unwrap()[..] else {
        panic!("{worst}");
    };
    assert_eq!(cause["faults"], "R0 crashed");
    let without = replayed(cause["link"].as_str().unwrap());
    assert_eq!(without["outages"], Value::Array(Vec::new()));
    assert!(without["worst_outage"].is_null());
}

#[test]
fn no_other_random_crash_replaces_the_one_that_is_left_out() {
    let flags = "--seed 211 --ticks 4000 --crash-prob 0.02 --restart-prob 0.08 --crash-primary --prove quick";
    let reason = report_value(&stdout(&run_cli(flags)), "reason");
    assert!(reason.contains("R0, the primary, crashed"), "{reason}");
    assert!(reason.contains("Cause: R0 crashed."), "{reason}");
}

#[test]
fn a_passed_run_has_the_ok_line_of_iggy_before_its_last() {
    let text = stdout(&run_cli("--seed 0xDEAD_BEEF --ticks 100"));
    let line = text.lines().rev().skip(1).find(|it| it.contains("OK"));
    assert_eq!(line, Some("workload-fuzz: OK (seed=3735928559)"));
    let failed = run_cli("replay --link v=1&story=a3&mutations=M08");
    assert!(!failed.status.success() && !stdout(&failed).contains(": OK"));
}

#[test]
fn a_flag_that_is_spelled_otherwise_gets_a_hint() {
    for (arguments, hint) in [
        ("--durability replicated", "--set durability=VALUE"),
        ("replay --trace --link v=1", "workload-fuzz trace URL"),
    ] {
        assert!(stderr(&run_cli(arguments)).contains(hint), "{arguments}");
    }
    let quiet = run_cli("--seed 211 --crash-prob 0 --restart-prob 0 --ticks 100");
    assert_eq!(stderr(&quiet), "");
}

#[test]
fn a_saved_report_replays_the_original_run_and_not_one_without_a_cause() {
    let link = "v=1&load=1&act=100.crash.1_200.crash.2&at=600";
    let original = replayed(link);
    assert_eq!(
        original["worst_outage"]["causes"].as_array().unwrap().len(),
        2
    );
    for format in ["--json", "--summary", "--verbose", "--summary --prove off"] {
        let report = run_cli(&format!("replay {format} --link {link}"));
        let file = TempFile::with_content("report", report.stdout);
        assert_eq!(
            replayed(&file.path().to_string())["link"],
            original["link"],
            "{format}"
        );
    }
}

#[test]
fn a_plain_run_prints_its_url_once_and_says_how_to_prove_its_cause() {
    let flags = "--seed 211 --ticks 1000 --faults chaos";
    let report = stdout(&run_cli(flags));
    for text in [&report, &stdout(&run_cli(&format!("{flags} --summary")))] {
        assert_eq!(text.matches("v=1&").count(), 1, "{text}");
    }
    let reason = report_value(&report, "reason");
    let facts = reason
        .strip_suffix("To prove its cause, replay this run with `--prove full`.")
        .unwrap();
    assert!(facts.contains("got its reply") && !facts.contains("Cause"));
    let link = report_value(&report, "link");
    let proved = stdout(&run_cli(&format!("replay {link} --prove full")));
    assert!(report_value(&proved, "reason").contains("Cause: R"));
    assert!(report_value(&proved, "wall time").ends_with("s of replays"));
    for (more, is_proved) in [("", true), ("--prove off", false)] {
        let report = json_lines(&stdout(&run_cli(&format!("{flags} --json {more}"))));
        let worst = &report[0]["worst_outage"];
        assert_eq!(worst["is_complete"], is_proved);
        assert_eq!(worst["causes"][0].is_object(), is_proved);
    }
}

#[test]
#[ignore = "soak"]
fn soak_a_proof_says_when_it_stopped_early_and_a_flag_lifts_its_budget() {
    let replay = "replay --link v=1&clients=8&load=1&act=30000.crash.0&at=31000";
    let reason = |more| report_value(&stdout(&run_cli(&format!("{replay} {more}"))), "reason");
    assert!(reason("").contains("too long to tell the cause: the replays stopped early"));
    assert!(reason("--prove full").contains("Cause: R0 crashed."));
}

#[test]
fn no_column_of_a_long_run_has_two_primaries() {
    let text = stdout(&run_cli(
        "replay --summary --prove off --link v=1&faults=chaos&at=150000",
    ));
    let lanes = ["R0", "R1", "R2"].map(|name| report_value(&text, name).into_bytes());
    let primaries = |column: usize| lanes.iter().filter(|lane| lane[column] == b'P').count();
    assert_eq!((0..66).map(primaries).max(), Some(1), "{text}");
    assert!(!report_value(&text, "clients").contains('#'), "{text}");
}
