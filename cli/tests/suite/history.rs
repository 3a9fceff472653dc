//! Checks the output of `trace --format history` with an independent linearizability checker, and
//! compares its verdicts with the engine's. The model here reads only the exported JSON.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use engine::oracle::SearchResult;
use engine::run::Simulation;
use engine::scenario::decode;
use engine::trace::{Recorder, Recording};
use serde_json::{Value, json};
use todc_utils::linearizability::WGLChecker;
use todc_utils::linearizability::history::{Action, History};
use todc_utils::specifications::Specification;

use crate::harness::{json_lines, run_cli, stderr, stdout};

/// A small retention limit, so that some polls ask for expired messages.
const RETENTION: usize = 32;

/// Concurrent clients, packet loss and duplication, and a primary that crashes and returns.
const FAULTY: &str = "clients=3&load=0.5&retry=20&loss=0.03&replay=0.05&heartbeat=10&heartbeat-wait=40\
    &prepare-resend=10&act=200.crash.0_300.restart.0&at=600";

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct TopicPartition {
    messages: Vec<Rc<str>>,
    offsets: BTreeMap<usize, usize>,
}

fn number(value: &Value) -> usize {
    usize::try_from(value.as_u64().unwrap()).unwrap()
}

impl Specification for TopicPartition {
    type State = Self;
    type Operation = Value;

    fn init() -> Self {
        Self::default()
    }

    fn apply(operation: &Value, state: &Self) -> (bool, Self) {
        let mut state = state.clone();
        let (value, end) = (&operation["value"], state.messages.len());
        let ok = operation["type"] == "ok" && operation["error"].is_null();
        let failed = operation["type"] == "fail";
        let consumer = || number(&value["consumer"]);
        let is_valid = match operation["f"].as_str().unwrap() {
            "send" => {
                let sent = value["messages"].as_array().unwrap();
                state
                    .messages
                    .extend(sent.iter().map(|text| text.as_str().unwrap().into()));
                ok && value["first"] == end && value["count"] == sent.len()
            }
            "poll" => {
                let first = number(&value["from"]).max(end.saturating_sub(RETENTION));
                let read = state
                    .messages
                    .iter()
                    .skip(first)
                    .take(number(&value["count"]));
                ok && value["first"] == first
                    && value["messages"] == json!(read.collect::<Vec<_>>())
            }
            "store-offset" if number(&value["offset"]) >= end => failed && value["next"] == end,
            "store-offset" => {
                state.offsets.insert(consumer(), number(&value["offset"]));
                ok
            }
            "get-offset" => ok && value["offset"] == json!(state.offsets.get(&consumer())),
            "delete-offset" => state.offsets.remove(&consumer()).map_or(failed, |_| ok),
            other => panic!("unknown function {other}"),
        };
        (is_valid || operation["type"] == "info", state)
    }
}

/// Asserts Jepsen's rules for a history. Returns the most operations that were in flight at once.
fn assert_well_formed(history: &[Value]) -> usize {
    let (mut open, mut retired, mut concurrency) = (BTreeMap::new(), BTreeSet::new(), 0);
    for (index, operation) in history.iter().enumerate() {
        let process = number(&operation["process"]);
        assert_eq!(operation["index"], index);
        assert!(!retired.contains(&process), "{operation}");
        if operation["type"] == "invoke" {
            assert_eq!(open.insert(process, &operation["f"]), None);
        } else {
            assert_eq!(open.remove(&process), Some(&operation["f"]));
        }
        if operation["type"] == "info" {
            retired.insert(process);
        }
        concurrency = concurrency.max(open.len());
    }
    assert!(open.is_empty());
    assert!(history.is_sorted_by_key(|operation| operation["time"].as_u64().unwrap()));
    concurrency
}

fn is_linearizable(history: &[Value]) -> bool {
    let mut by_key: BTreeMap<usize, Vec<_>> = BTreeMap::new();
    // An `info` op (unknown outcome) may take effect at any later time or never, so put it last.
    let (unknown, known): (Vec<_>, Vec<_>) = history.iter().partition(|op| op["type"] == "info");
    for operation in known.into_iter().chain(unknown) {
        let action = match operation["type"].as_str() {
            Some("invoke") => Action::Call(operation.clone()),
            _ => Action::Response(operation.clone()),
        };
        let actions = by_key.entry(number(&operation["key"])).or_default();
        actions.push((number(&operation["process"]), action));
    }
    by_key
        .into_values()
        .map(History::from_actions)
        .all(WGLChecker::<TopicPartition>::is_linearizable)
}

/// The verdict of the engine's linearizability checker alone. The reply auditor is left out,
/// because it reads the log and so also finds I6 violations that no client history shows.
fn engine_accepts(link: &str) -> bool {
    let run = decode(link).unwrap();
    let end = run.at.unwrap();
    let mut sim = Simulation::new(run, Recorder::new(Recording::Nothing, 0)).unwrap();
    sim.keep_histories();
    sim.advance_to(end);
    let record = sim.simulator().world().record.borrow();
    let findings = record.histories.as_ref().unwrap().search();
    assert!(!findings.is_empty(), "{link}");
    findings.iter().all(|finding| match finding.searched {
        SearchResult::Fits => true,
        SearchResult::FitsNot { .. } => false,
        SearchResult::GaveUp { .. } => panic!("no verdict for {link}"),
    })
}

/// Exports a run's history, and returns it with the verdict that both checkers must agree on.
fn check(seed: u64, settings: &str) -> (Vec<Value>, bool) {
    let link = format!("v=1&seed={seed}&retention={RETENTION}&{settings}");
    let output = run_cli(&format!("trace --link {link} --format history"));
    assert!(output.status.success(), "{}", stderr(&output));
    let text = stdout(&output);
    let history: Vec<Value> = json_lines(&text);
    assert_well_formed(&history);
    let verdict = is_linearizable(&history);
    assert_eq!(verdict, engine_accepts(&link), "{link}");
    (history, verdict)
}

fn count(history: &[Value], field: &str, value: &str) -> usize {
    history.iter().filter(|op| op[field] == value).count()
}

#[test]
fn both_checkers_accept_clean_histories() {
    // Each of the five operation types has invoke and ok entries.
    assert!(check_clean_histories(20).len() >= 10);
}

#[test]
#[ignore = "soak"]
fn soak_both_checkers_accept_500_clean_histories() {
    let kinds = check_clean_histories(500);
    // Five operation types each have invoke, ok and info entries, and two also have fail.
    assert_eq!(kinds.len(), 17, "{kinds:?}");
}

/// Checks `wanted` substantial histories, and returns the kinds of entry that they had.
fn check_clean_histories(wanted: usize) -> BTreeSet<String> {
    let mut kinds = BTreeSet::new();
    let substantial = (1..=600).filter(|&seed| {
        let (history, verdict) = check(seed, FAULTY);
        assert!(verdict, "seed {seed}");
        kinds.extend(
            history
                .iter()
                .map(|op| format!("{} {}", op["type"], op["f"])),
        );
        let reads_data = |op: &Value| op["f"] == "poll" && op["value"]["messages"][0].is_string();
        count(&history, "type", "ok") >= 30
            && assert_well_formed(&history) == 3
            && history.iter().any(reads_data)
    });
    assert_eq!(substantial.take(wanted).count(), wanted);
    kinds
}

#[test]
fn both_checkers_reject_duplicate_execution_and_stale_reads() {
    for (settings, rule) in [(FAULTY, "M23"), ("story=a42&at=1500", "M26")] {
        let rejected = (1..=20).filter(|&seed| {
            assert!(check(seed, settings).1);
            !check(seed, &format!("{settings}&mutations={rule}")).1
        });
        let rejected = rejected.count();
        println!("{rule}: {rejected} of 20 histories rejected");
        assert!(rejected >= 10);
    }
}

#[test]
fn lost_sessions_logins_and_several_topic_partitions_are_exported() {
    let mut lost = 0;
    for seed in 1..=10 {
        let (history, verdict) = check(seed, "clients=3&sessions=2&load=1&at=100");
        assert!(verdict);
        lost += count(&history, "error", "session-lost");
        let (history, verdict) = check(
            seed,
            "clients=2&partitions=2&shell=1&offset-quorum=0.5&load=1&at=300",
        );
        assert!(verdict);
        assert!(history.iter().any(|op| op["key"] != history[0]["key"]));
    }
    assert!(lost > 0);
}
