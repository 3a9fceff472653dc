//! Tests of `rule`, and of written rules in the other commands.

use crate::harness::{assert_refused, json_lines, run_cli, stdout};

#[test]
fn right_rules_exit_with_0_and_say_what_was_tried() {
    let output = run_cli("rule log view,len commit acks>replicas/2 --seeds 5");
    let text = stdout(&output);
    assert_eq!(output.status.code(), Some(0), "{text}");
    assert!(
        text.contains("ok      5 random seeds") && text.contains("clusters of 1 to 9 replicas"),
        "{text}"
    );
    let output = run_cli("rule new-request request>last --seeds 0 --json");
    let tried = &json_lines(&stdout(&output))[0]["tried"];
    assert_eq!(tried["cluster_sizes"], serde_json::json!([3]));
    assert!(tried["longest_log"].as_u64().unwrap() > 100);
}

#[test]
fn a_wrong_rule_exits_with_101_and_its_url_replays() {
    let output = run_cli("rule log -view --json");
    assert_eq!(output.status.code(), Some(101));
    let report = &json_lines(&stdout(&output))[0];
    let link = report["outcome"]["failure"]["link"].as_str().unwrap();
    assert!(stdout(&run_cli("rule log -view")).contains(link));
    let replay = run_cli(&format!("replay {link}"));
    assert_eq!(replay.status.code(), Some(101));
    assert!(stdout(&replay).contains("rule-log: -log.view"));
    assert!(stdout(&run_cli(&format!("test {link}"))).contains("rule-log=minus.view"));
}

#[test]
fn a_large_constant_fails_in_a_run_of_its_size_or_is_refused() {
    let output = run_cli("rule log view,length%512 --seeds 0 --json");
    assert_eq!(output.status.code(), Some(101));
    let report = &json_lines(&stdout(&output))[0];
    let link = report["outcome"]["failure"]["link"].as_str().unwrap();
    assert_eq!(run_cli(&format!("replay {link}")).status.code(), Some(101));

    let output = run_cli("rule log view,length%65536 --seeds 0 --json");
    assert_refused(&output, "a log has 65536 ops");
}

#[test]
fn bad_input_exits_with_2() {
    for (arguments, message) in [
        (
            "rule log view,lenght",
            "at character 6; expected log.length",
        ),
        (
            "replay v=1&rule-log=view*1000+lenght&seed=5",
            "at character 11; expected log.length",
        ),
        (
            "compare v=1&at=300 --vary rule-log=none,(view,lenght)",
            "at character 7; expected log.length",
        ),
        ("rule logs view", "commit, new-request or log"),
        ("rule log view len", "in quotes"),
        ("rule log view log len", "each rule once"),
        ("--set rule-commit=true --replication-quorum 2", "not both"),
    ] {
        assert_refused(&run_cli(arguments), message);
    }
}

#[test]
fn compare_varies_a_rule() {
    let text = stdout(&run_cli(
        "compare v=1&at=300 --vary rule-commit=none,acks==replicas,acks>replicas/2&&true --seeds 2",
    ));
    assert!(
        text.contains("built-in commit rule") && text.contains("acks > replicas / 2 && true"),
        "{text}"
    );
}
