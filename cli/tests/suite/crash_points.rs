//! Tests of `sweep --crash-points`: its output, exit codes and refusals.

use std::process::Output;

use serde_json::Value;

use crate::harness::{
    TempFile, assert_refused, json_lines, report_value, run_cli, stderr, stdout, totals,
};

const COMMIT: &str = "v=1&load=0&do=0.warm.1_200.write.c0&at=300";

fn sweep(url: &str, flags: &str) -> Output {
    run_cli(&format!("sweep --link {url} --crash-points {flags}"))
}

fn replay(case: &Value) -> Value {
    let url = case["link"].as_str().unwrap();
    totals(&run_cli(&format!("replay --link {url} --json")))
}

#[test]
fn json_has_every_case_with_a_url_that_replays_it() {
    let output = sweep(COMMIT, "--crash-ticks 200.. --crash-replica 1 --json");
    assert_eq!(output.status.code(), Some(0));
    let lines = json_lines(&stdout(&output));
    let (totals, cases) = lines.split_last().unwrap();
    assert_eq!(totals["complete"], true);
    assert_eq!(totals["cases"], cases.len());
    assert_eq!(totals["verdicts"]["converged"], cases.len());
    let operations = totals["operations"].as_array().unwrap();
    assert!(!operations.is_empty() && operations.iter().all(|it| it["replica"] == 1));
    for crash in ["none", "kill", "power-cut", "torn-power-cut"] {
        let replayed = replay(cases.iter().find(|it| it["crash"] == crash).unwrap());
        assert_eq!(replayed["verified"], true, "{crash}");
        assert_eq!(replayed["verdict"], "converged", "{crash}");
    }
}

#[test]
fn a_violation_sets_the_exit_code_and_its_url_replays_it() {
    let url = "v=1&load=0&do=0.warm.1_200.crash.0&at=1500";
    let output = sweep(
        url,
        "--crash-ticks 200.. --mutations M30 --fail-fast --json",
    );
    assert_eq!(output.status.code(), Some(101));
    let totals = totals(&output);
    assert_eq!(totals["complete"], false);
    let finding = &totals["findings"][0];
    assert_eq!(finding["crash"], "torn-power-cut");
    let replayed = replay(finding);
    assert_eq!(replayed["verified"], true);
    assert_eq!(replayed["verdict"], "violation");
}

#[test]
fn only_the_verbose_report_lists_the_operations() {
    let (file, flags) = (
        TempFile::named("crash-points"),
        "--crash-ticks 200.. --crash-together",
    );
    let output = sweep(
        COMMIT,
        &format!("{flags} --verbose --output {}", file.path()),
    );
    assert_eq!(
        (output.status.code(), stdout(&output)),
        (Some(0), "".into())
    );
    assert!(report_value(&file.text(), "operation").starts_with("R0's write of g0 op"));
    assert!(report_value(&file.text(), "crashes").ends_with("all replicas together"));
    let summary = stdout(&sweep(COMMIT, flags));
    assert!(summary.contains("fsyncs in ticks 200 to 300") && !summary.contains("operation"));
}

const REPLICATED: &str = "v=1&load=0&durability=replicated";

#[test]
fn permitted_losses_are_counted_and_have_a_url() {
    let url =
        format!("{REPLICATED}&act=20.slow.0.20_20.slow.1.20_20.slow.2.20_20.send.c0.hi&at=100");
    let flags = "--crash-together --crash-ticks 20..";
    let output = sweep(&url, &format!("{flags} --json"));
    assert_eq!(output.status.code(), Some(0));
    let lines = json_lines(&stdout(&output));
    let (sum, cases) = lines.split_last().unwrap();
    let has_loss = |case: &Value| {
        case["explanation"]
            .to_string()
            .contains("Acknowledged but lost")
    };
    assert!(
        cases
            .iter()
            .all(|case| case["lost_acknowledged"] == has_loss(case))
    );
    let count = cases.iter().filter(|case| has_loss(case)).count();
    assert_eq!(sum["losses"]["cases"], count);
    assert!(has_loss(&replay(&sum["losses"])));

    let text = stdout(&sweep(&url, flags));
    assert!(report_value(&text, "data lost").starts_with(&format!("in {count} of")));
    assert!(text.contains(sum["losses"]["link"].as_str().unwrap()));
    let persisted = sweep(COMMIT, "--crash-together --crash-ticks 200.. --json");
    assert_eq!(totals(&persisted).get("losses"), Some(&Value::Null));
}

#[test]
fn a_crash_before_the_first_write_has_the_verdict_of_its_replay() {
    let url = format!("{REPLICATED}&act=20.send.c0.hi&at=60");
    let output = sweep(&url, "--crash-together --crash-ticks 1..=3 --json");
    let lines = json_lines(&stdout(&output));
    for crash in ["kill", "power-cut", "torn-power-cut"] {
        let case = lines.iter().find(|it| it["crash"] == crash).unwrap();
        assert_eq!(case["verdict"], "converged", "{crash}");
        assert_eq!(replay(case)["verdict"], "converged", "{crash}");
    }
}

#[test]
fn a_sweep_that_crashes_nothing_is_vacuous() {
    let idle = sweep(COMMIT, "--crash-ticks 150..160");
    assert_eq!(idle.status.code(), Some(3));
    assert!(stderr(&idle).contains("no write or fsync"));
    assert_eq!(sweep(COMMIT, "--seconds 0").status.code(), Some(3));
}

#[test]
fn too_many_cases_are_refused_with_a_range_that_fits() {
    let refused = sweep("v=1&load=1", "--max-cases 40");
    assert_refused(&refused, "more than 40 cases");
    let message = stderr(&refused);
    let (_, advice) = message.split_once('(').unwrap();
    let (narrower, _) = advice.split_once(" fits").unwrap();
    let output = sweep("v=1&load=1", &format!("--max-cases 40 {narrower} --json"));
    assert_eq!(totals(&output)["complete"], true);
}

#[test]
fn wrong_and_conflicting_flags_are_refused() {
    for flag in [
        "--crash-ticks 7",
        "--crash-ticks ..7",
        "--crash-ticks 7..=",
        "--crash-ticks 7..7",
        "--crash-ticks 301..",
        "--crash-ticks a..b",
        "--crash-replica 3",
        "--max-cases 0",
        "--threads 0",
        "--threads many",
    ] {
        assert_refused(&sweep(COMMIT, flag), flag.split(' ').next().unwrap());
    }
    let alone = run_cli("sweep --seeds 1 --crash-together");
    assert_refused(&alone, "--crash-points");
    for (output, named) in [
        (run_cli("sweep --crash-points"), "--link"),
        (run_cli("sweep --crash-points --all"), "--all"),
        (sweep(COMMIT, "--seeds 5"), "--seeds"),
        (sweep(COMMIT, "--no-quiesce"), "--no-quiesce"),
    ] {
        assert_eq!(output.status.code(), Some(2));
        assert!(stderr(&output).contains(named), "{}", stderr(&output));
    }
}
