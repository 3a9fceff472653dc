//! Tests of which reports say what happened, and where. Its sentences are the engine's to test.

use serde_json::Value;

use crate::harness::{json_lines, report_value, run_cli, stdout};

const FAILOVER: &str = "v=1&clients=2&load=0.1&own-client=yes&act=200.send.c0.milk_300.crash.0";
const FAILING: &str = "v=1&story=a3&mutations=M08&at=700";

fn told(command: &str) -> Value {
    json_lines(&stdout(&run_cli(&format!("{command} --json"))))[0]["what_happened"].take()
}

/// Asserts that the JSON has only its documented keys, and that the text has the same steps above the line `next`.
#[track_caller]
fn assert_leads(command: &str, format: &str, next: &str) -> String {
    let (told, text) = (
        told(command),
        stdout(&run_cli(&format!("{command} {format}"))),
    );
    let keys = |value: &Value| {
        let mut keys = Vec::from_iter(value.as_object().unwrap().keys().cloned());
        keys.sort();
        keys
    };
    assert_eq!(keys(&told), ["headline", "steps"]);
    let (lead, _) = text.split_once(&format!("\n\n{next}")).expect(&text);
    let headline = told["headline"].as_str().unwrap();
    assert_eq!(report_value(lead, "happened"), format!("{headline}."));
    let steps = told["steps"].as_array().unwrap();
    assert!((2..=8).contains(&steps.len()), "{told}");
    for step in steps {
        assert_eq!(keys(step), ["text", "tick"]);
        assert!(step["tick"].is_u64() && lead.contains(step["text"].as_str().unwrap()));
    }
    text
}

#[test]
fn a_replay_a_shrunk_run_and_a_failed_rule_lead_with_it() {
    assert_leads(&format!("replay {FAILOVER}&at=1300"), "--summary", "time");
    assert_leads(&format!("replay {FAILING}"), "--summary", "violated");
    assert_leads(&format!("replay {FAILING}"), "--verbose", "crashes");
    assert_leads(&format!("shrink {FAILING}"), "", "goal");
    let rule = assert_leads("rule log (last_op_view,length)", "", "Your rule loses");
    assert!(report_value(&rule, "happened").contains("plum"), "{rule}");
    assert!(told("rule log view,len --seeds 0").is_null());
}

#[test]
fn a_report_without_a_proof_has_it_only_after_a_violation_or_a_loss() {
    let has_it = |command: &str| stdout(&run_cli(command)).contains("\nhappened ");
    let chaos = "--seed 211 --ticks 1000 --faults chaos";
    assert!(!has_it(chaos) && !has_it(&format!("{chaos} --summary")));
    assert!(told(&format!("{chaos} --prove off")).is_null());
    assert!(has_it(&format!("{chaos} --prove quick")) && told(chaos).is_object());
    assert!(has_it(&format!("replay {FAILING} --prove off")));
    let loss = "v=1&load=1&act=100.crash.0_100.crash.1_100.crash.2_101.wipe.0_101.wipe.1_101.wipe.2&at=600";
    let report = stdout(&run_cli(&format!("replay {loss} --prove off")));
    assert_ne!(report_value(&report, "acked ops lost"), "0");
    assert!(report.contains("\nhappened ") && !report.contains("\nviolation "));
    assert!(!has_it(
        "sweep --seeds 1..3 --ticks 700 --story a3 --mutations M08"
    ));
}

#[test]
fn a_replay_tells_the_actions_after_its_position_and_says_so() {
    let text = assert_leads(
        &format!("replay {FAILOVER}&at=100"),
        "--summary",
        "workload",
    );
    assert!(text.contains("milk") && text.contains("The URL opens at tick 100"));
}

#[test]
fn the_summary_leaves_out_the_steps_that_it_repeats() {
    let summary = |link: &str| stdout(&run_cli(&format!("replay --summary {link}")));
    let outage = summary("v=1&load=1&act=100.crash.0&at=1000");
    assert!(report_value(&outage, "reason").starts_with("Cause: R0 crashed."));
    let failure = summary(FAILING);
    assert!(failure.contains("Replayed with M08 enabled"), "{failure}");
    assert!(!failure.contains("fsynced op 3"), "{failure}");
}
