//! Tests of the memory limit, which no command may report as a pass.

use crate::harness::{
    TempFile, assert_refused, json_lines, report_value, run_cli, stderr, stdout, totals,
};

const GROWING: &str = "v=1&seed=7&clients=8&load=1&batch=32&retention=65536";
const FLAGS: &str =
    "--clients 8 --retention 65536 --set load=1 --set batch=32 --ticks 100000 --memory-limit 2";
const STOP: &str = "at its memory limit of 2 MiB";

#[test]
fn a_run_stops_at_the_memory_limit_and_its_url_replays_to_there() {
    let output = run_cli(&format!("--seed 7 {FLAGS} --json"));
    assert_eq!(output.status.code(), Some(7), "{}", stderr(&output));
    let report = &json_lines(&stdout(&output))[0];
    assert_eq!(report["verdict"], "memory-limit");
    assert!(report["what_happened"].is_null());

    let link = report["link"].as_str().unwrap();
    for (limit, code) in [(2, 7), (512, 0)] {
        let output = run_cli(&format!("replay {link} --memory-limit {limit}"));
        assert_eq!(output.status.code(), Some(code));
        assert_eq!(report_value(&stdout(&output), "hash  "), "verified");
    }
}

#[test]
fn a_replay_beyond_the_memory_limit_says_why_it_stopped() {
    let link = format!("{GROWING}&at=100000&epoch=10&hash=0123456789abcdef");
    let output = run_cli(&format!("replay {link} --memory-limit 2"));
    let text = stdout(&output);
    assert_eq!(output.status.code(), Some(7), "{text}");
    assert!(
        text.contains(STOP) && text.contains("too large to replay"),
        "{text}"
    );
    assert!(!text.contains("differs"), "{text}");
}

#[test]
fn a_sweep_fails_at_the_memory_limit() {
    let output = run_cli(&format!("sweep --seeds 1..3 {FLAGS} --json"));
    assert_eq!(output.status.code(), Some(7), "{}", stderr(&output));
    assert!(totals(&output).to_string().contains("memory-limit"));
}

#[test]
fn a_resumed_sweep_runs_stopped_seeds_again() {
    let file = TempFile::named("stopped.jsonl");
    let flags = FLAGS.replace("100000 --memory-limit 2", "4000");
    for (limit, code) in [(2, 7), (512, 0)] {
        let resume = file.path();
        let sweep = format!("sweep --seeds 1..2 {flags} --resume {resume} --memory-limit {limit}");
        assert_eq!(run_cli(&sweep).status.code(), Some(code));
    }
}

#[test]
fn an_attack_that_reaches_the_memory_limit_neither_passes_nor_fails_a_rule() {
    let rule = "rule log (view,length) --seeds 0 --memory-limit 2";
    let output = run_cli(&format!("{rule} --attack {GROWING}&at=50000"));
    assert_eq!(output.status.code(), Some(2), "{}", stdout(&output));
    assert!(stderr(&output).contains(STOP), "{}", stderr(&output));
}

#[test]
fn other_commands_give_no_result_beyond_the_memory_limit() {
    let link = format!("{GROWING}&at=100000");
    let output = run_cli(&format!("trace {link} --from 99999 --memory-limit 2"));
    assert_eq!(output.status.code(), Some(7));
    assert!(stderr(&output).contains(STOP));
    assert_refused(&run_cli(&format!("shrink {link} --memory-limit 2")), STOP);
    let output = run_cli(&format!(
        "compare {GROWING} --vary batch=16,32 --seeds 2 --ticks 100000 --memory-limit 2"
    ));
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr(&output).contains(STOP), "{}", stderr(&output));
}

#[test]
fn an_attempt_that_reaches_the_memory_limit_is_not_solved() {
    let settings = "clients=8&load=1&batch=32&slots=1048576";
    let text = format!(
        "# Grow\n\nReplace R0.\n\nSettings: `{settings}`\n\nGoal: `r1-primary`\n\nTools: crash\n"
    );
    let file = TempFile::with_content("grow.md", text);
    let attempt = format!("v=1&{settings}&act=20000.crash.0");
    let output = run_cli(&format!(
        "challenge {} {attempt} --memory-limit 4",
        file.path()
    ));
    assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));
    assert!(
        stdout(&output).contains("memory limit of 4 MiB"),
        "{}",
        stdout(&output)
    );
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "takes a minute and 500 MiB"]
fn soak_the_process_stays_below_the_default_memory_limit() {
    use std::process::Stdio;

    let large = "v=1&seed=7&faults=chaos&replicas=9&clients=8&partitions=8&load=1&batch=32";
    for (link, code) in [
        (format!("{large}&retention=65536&at=100000"), 7),
        (format!("{large}&at=50000"), 0),
        ("v=1&seed=7&faults=chaos&at=1000000".to_owned(), 0),
    ] {
        let mut command = crate::harness::command(&format!("replay {link}"));
        let mut child = command.stdout(Stdio::null()).spawn().unwrap();
        let mut peak_kib = 0;
        while child.try_wait().unwrap().is_none() {
            let status = std::fs::read_to_string(format!("/proc/{}/status", child.id())).unwrap();
            // A process that has just exited no longer has this line.
            if let Some(value) = status.lines().find_map(|it| it.strip_prefix("VmHWM:")) {
                peak_kib = value.trim_end_matches("kB").trim().parse().unwrap();
            }
            std::thread::sleep(std::time::Duration::from_millis(50));
        }
        assert_eq!(child.wait().unwrap().code(), Some(code), "{link}");
        assert!((1..512 << 10).contains(&peak_kib), "{link}: {peak_kib} KiB");
    }
}
