//! Tests of the run strip in text, and of the worst outage's facts and proved cause.

use serde_json::Value;

use crate::harness::{json_lines, report_value, run_cli, stderr, stdout};

const FAILOVER: &str = "v=1&replicas=5&load=1&act=100.cut.3-4_200.crash.0_400.heal&at=1500";

fn replayed(link: &str) -> Value {
    json_lines(&stdout(&run_cli(&format!("replay --json --link {link}")))).remove(0)
}

#[test]
fn the_summary_draws_a_lane_for_the_clients_and_each_replica() {
    let text = stdout(&run_cli(&format!("replay --summary --link {FAILOVER}")));
    let marks = |name| {
        let mut marks = Vec::from_iter(report_value(&text, name).chars());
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
    assert_eq!(worst["facts"][0]["text"], "R0 (primary) crashed");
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
    let flags = "--seed 211 --ticks 4000 --crash-prob 0.02 --restart-prob 0.08 --crash-primary";
    let reason = report_value(&stdout(&run_cli(flags)), "reason");
    assert!(reason.contains("R0 (primary) crashed"), "{reason}");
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
