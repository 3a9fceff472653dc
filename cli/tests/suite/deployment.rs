//! The flags for quorums, regions and retries, and the commands in `docs/deployment.md`.

use crate::harness::{assert_refused, run_cli, stderr, stdout};

#[test]
fn flags_reach_the_url_whatever_rules_are_disabled() {
    let output = run_cli(
        "--seed 1 --ticks 200 --faults swarm --replicas 4 --mutations M63 --replication-quorum 3 --regions aabc \
         --client-regions b --region-latency 4-7-10 --retry-to all",
    );
    let keys = "replication-quorum=3&regions=aabc&client-regions=b&region-latency=4-7-10&retry-to=all&mutations=M63";
    assert!(stdout(&output).contains(keys), "{}", stdout(&output));
    assert!(!stderr(&output).contains("Unsafe"));
    assert_refused(&run_cli("--view-change-quorum 4"), "--view-change-quorum");
    assert_refused(&run_cli("--regions 4"), "--regions");
}

#[test]
fn the_documented_counterexample_is_marked_unsafe_and_shrinks_with_its_quorums() {
    let manual = include_str!("../../../docs/deployment.md");
    let command = manual
        .lines()
        .find_map(|line| line.strip_prefix("workload-fuzz replay "));
    let link = command.unwrap().replace('\'', "");
    let replayed = run_cli(&format!("replay {link}"));
    assert!(stderr(&replayed).contains("Unsafe quorums"));
    assert!(stdout(&replayed).contains("I4"), "{}", stdout(&replayed));

    let safe = link.replace("view-change-quorum=2", "view-change-quorum=3");
    assert!(run_cli(&format!("replay {safe}")).status.success());

    let shrunk = stdout(&run_cli(&format!("shrink {link}")));
    assert!(
        shrunk.contains("replication-quorum=2&view-change-quorum=2"),
        "{shrunk}"
    );
}

#[test]
fn the_own_client_is_a_setting_of_any_run() {
    let output = run_cli("--seed 1 --ticks 500 --clients 2 --set own-client=yes");
    assert!(output.status.success(), "{}", stderr(&output));
    assert!(stdout(&output).contains("&own-client=yes"));
}

#[test]
fn a_run_whose_only_client_sends_no_load_is_vacuous() {
    for (arguments, code) in [
        ("--seed 1 --ticks 500 --set own-client=yes", 3),
        ("--seed 1 --ticks 500 --set own-client=yes --no-quiesce", 3),
        ("sweep --seeds 2 --ticks 500 --set own-client=yes", 3),
        ("replay --ticks 500 v=1&own-client=yes", 3),
        (
            "replay --ticks 500 v=1&own-client=yes&act=100.send.c0.hi",
            0,
        ),
    ] {
        let output = run_cli(arguments);
        let text = stdout(&output);
        assert_eq!(output.status.code(), Some(code), "{arguments}: {text}");
        assert_eq!(text.contains("Add a second client"), code == 3, "{text}");
    }
}
