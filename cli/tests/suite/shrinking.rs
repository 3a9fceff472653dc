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
    assert!(text.contains("At tick "), "{text}");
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
