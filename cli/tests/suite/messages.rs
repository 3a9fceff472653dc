//! A user-supplied message payload stays intact and readable in every CLI output.

use serde_json::{Value, json};

use crate::harness::{json_lines, run_cli, stderr, stdout};

const TEXT: &str = "\"é'\\\n$x";
const SEND: &str = "send.c0.hex.22c3a9275c0a2478";

#[test]
fn a_message_survives_failover_and_every_trace_format() {
    let url = format!("v=1&act=100.{SEND}_200.crash.0_210.read-back.c0&at=1500");
    let trace = |format: &str| {
        let output = run_cli(&format!("trace --link {url} --format {format}"));
        assert!(output.status.success(), "{}", stderr(&output));
        stdout(&output)
    };
    let lines = |format: &str| json_lines(&trace(format));
    let history = lines("history");
    let read = history.iter().rfind(|it| it["f"] == "read-back").unwrap();
    assert_eq!(read["value"]["messages"], json!([TEXT]));
    let event = format!("action: C0 sends “{}”", TEXT.replace('\n', "\\n"));
    assert!(trace("text").contains(&event));
    assert!(trace("shiviz").contains(&event));
    assert!(lines("jsonl").iter().any(|it| it["text"] == event));
    let perfetto: Value = serde_json::from_str(&trace("perfetto")).unwrap();
    assert!(perfetto.to_string().contains(&json!(event).to_string()));
}

#[test]
fn payload_is_kept_by_replay_shrink_and_generated_test() {
    let url = format!("v=1&load=0&mutations=M01&act=100.cut.0-12_110.{SEND}&at=1000");
    let replay = run_cli(&format!("replay --link {url}"));
    assert_eq!(replay.status.code(), Some(101));
    assert!(stdout(&replay).contains(SEND));
    for command in ["shrink --until replied-c0-1", "test --property I4"] {
        let output = run_cli(&format!("{command} --link {url}"));
        assert!(
            stdout(&output).contains(SEND),
            "{}{}",
            stdout(&output),
            stderr(&output)
        );
    }
}
