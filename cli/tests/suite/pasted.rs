//! A CLI command pasted into the web UI opens the same run as the binary executes, and vice versa.

use engine::command::{Flag, read_pasted};

use crate::harness::{report_value, run_cli, stderr, stdout};

fn assert_same_run(arguments: &str) {
    let output = run_cli(arguments);
    match read_pasted(&format!("$ workload-fuzz {arguments}")) {
        Ok(pasted) => assert_eq!(pasted.found.link, report_value(&stdout(&output), "link ")),
        Err(error) => assert_eq!(stderr(&output), format!("error: {error}\n")),
    }
}

#[test]
fn pasted_command_gives_same_run_as_the_binary() {
    for arguments in [
        "--seed 211 --ticks 4000 --plane metadata --faults none --journal-slots 80 --crash-prob 0.02 \
         --restart-prob 0.08 --crash-primary",
        "--seed=5 --ticks=900 --faults=swarm --heal-before-quiesce",
        "--seed 211 --ticks 1500 --story a3 --disable-rules M08",
        "--seed 1 --ticks 200 --set loss=0.1 --set slots=64 --partition-mode isolate-single --partition-prob 1%",
        "replay --link v=1&seed=3&act=20.crash.1",
        "replay v=1&seed=3 --ticks=70",
    ] {
        assert!(read_pasted(&format!("workload-fuzz {arguments}")).is_ok());
        assert_same_run(arguments);
    }
}

#[test]
fn every_flag_parses_the_same_in_web_ui_and_cli() {
    for flag in Flag::ALL.iter().filter(|flag| **flag != Flag::Ticks) {
        let value = match flag.value_name() {
            None => "",
            Some("PROBABILITY" | "FRACTION") => "0.01",
            Some(_) => "2",
        };
        for name in flag.alias().into_iter().chain([flag.name()]) {
            assert_same_run(&format!("--seed 3 --ticks 40 {name} {value}"));
        }
    }
}

#[cfg(unix)]
#[test]
fn the_replay_command_survives_a_real_shell() {
    let in_shell = |link: &str, program: &str| {
        let line = engine::command::replay_command(link).replacen("workload-fuzz", "\"$0\"", 1);
        let mut shell = crate::harness::shell();
        stdout(&shell.args(["-c", &line, program]).output().unwrap())
    };
    let link = report_value(&stdout(&run_cli("--seed 3 --ticks 100")), "link ");
    let replayed = in_shell(&link, env!("CARGO_BIN_EXE_workload-fuzz"));
    assert_eq!(report_value(&replayed, "hash"), "verified");
    assert_eq!(
        in_shell("it's $x & *", "echo"),
        "replay --link it's $x & *\n"
    );
}
