//! What `shrink` prints, and that `replay`, `trace` and `test` accept it.

use serde_json::Value;

use crate::harness::{report_value, run_cli, stderr, stdout};

fn shrink(arguments: &str) -> Value {
    let output = run_cli(&format!("shrink {arguments} --json"));
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    serde_json::from_str(&stdout(&output)).unwrap()
}

fn assert_accepted_by_other_commands(shrunk: &Value) {
    let link = shrunk["link"].as_str().unwrap();
    let replayed = stdout(&run_cli(&format!("replay {link} --json")));
    let replayed: Value = serde_json::from_str(&replayed).unwrap();
    assert_eq!(replayed["verified"], true, "{link}");
    let (explanation, stated) = (&replayed["explanation"], &shrunk["failure"]["text"]);
    let [explanation, stated] = [explanation, stated].map(|it| it.as_str().unwrap());
    assert!(explanation.contains(stated), "{link}: {explanation}");
    for command in ["trace --to 5", "test"] {
        let output = run_cli(&format!("{command} {link}"));
        assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    }
}

#[test]
fn failure_without_a_topic_partition_shrinks_and_is_described() {
    let link = "v=1&mutations=M01&load=0&act=1.delete.c0_300.cut.0-12_301.delete.c0&at=2000";
    assert_accepted_by_other_commands(&shrink(link));
    assert_eq!(run_cli(&format!("test {link}")).status.code(), Some(0));
    let text = stdout(&run_cli(&format!("shrink {link} --invariant I4")));
    assert!(text.contains(" s: "), "{text}");
    assert!(report_value(&text, "failure").starts_with("Durability (I4) violated at tick "));
}

#[test]
fn failure_after_more_faults_than_a_url_holds_is_accepted_even_without_time() {
    let link = "v=1&clog=0.1&clog-mean=2&load=1&mutations=M01&act=3000.cut.0-12&at=5000";
    let shrunk = shrink(&format!("{link} --seconds 0"));
    assert!(shrunk["faults"].as_u64().unwrap() > 2_000, "{shrunk}");
    assert!(shrunk["notes"].to_string().contains("Random faults"));
    assert_accepted_by_other_commands(&shrunk);
}

#[test]
fn a_failing_run_is_explained_by_the_history_of_its_op() {
    let link = "v=1&story=a3&mutations=M08&at=700";
    for command in ["replay", "shrink"] {
        let text = stdout(&run_cli(&format!("{command} {link}")));
        assert!(report_value(&text, "cause").starts_with("history of op "));
        let marked: Vec<_> = text.lines().filter(|it| it.contains(">>")).collect();
        assert!(marked.len() == 1 && marked[0].contains("skipped rule M08"));
        let json = stdout(&run_cli(&format!("{command} {link} --json")));
        let json: Value = serde_json::from_str(&json).unwrap();
        for line in json["history"]["lines"].as_array().unwrap() {
            let step = line["text"].as_str().unwrap();
            assert!(text.contains(step), "{step}: {text}");
            assert_eq!(line["departure"]["rule"] == "M08", marked[0].contains(step));
        }
    }
    let clean = stdout(&run_cli("replay v=1&at=100 --json"));
    assert!(clean.contains(r#""history":null"#), "{clean}");
}
