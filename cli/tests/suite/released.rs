//! Checks that released flags and JSON keys still exist, so that users' scripts keep working.
//! `released.txt` lists them as the released builds printed them, and is append-only.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::harness::{run_cli, stdout};

const RELEASED: &str = include_str!("released.txt");

/// Returns the sections of `released.txt` of one kind (`flags` or `keys`), as (command, names).
fn released(kind: &str) -> impl Iterator<Item = (&str, Vec<&str>)> {
    let lists = RELEASED.split("\n\n").skip(1);
    let of_kind = move |list: &'static str| list.strip_prefix(kind)?.trim_start().split_once('\n');
    lists
        .filter_map(of_kind)
        .map(|(of, words)| (of, words.split_whitespace().collect()))
}

/// Collects the dotted path of every key in `value`. Keys under `coverage` are skipped, since they
/// depend on the random workload.
fn keys(value: &Value, within: &str, found: &mut BTreeSet<String>) {
    match value {
        Value::Object(fields) => {
            for (name, value) in fields {
                let dot = if within.is_empty() { "" } else { "." };
                let path = format!("{within}{dot}{name}");
                if name != "coverage" {
                    keys(value, &path, found);
                }
                found.insert(path);
            }
        }
        Value::Array(values) => {
            for value in values {
                keys(value, &format!("{within}[]"), found);
            }
        }
        _ => {}
    }
}

#[test]
fn every_released_flag_still_exists() {
    let mut commands = 0;
    for (command, flags) in released("flags") {
        commands += 1;
        let help = stdout(&run_cli(&format!("{} --help", command.trim_matches('-'))));
        let offered: BTreeSet<&str> = help.split([' ', ',', '\n', '=', '[', ']']).collect();
        for flag in flags {
            assert!(offered.contains(flag), "{command} {flag}");
        }
    }
    assert_eq!(commands, 69);
}

#[test]
fn every_json_key_of_a_release_is_still_printed() {
    let mut commands = 0;
    for (command, released) in released("keys") {
        commands += 1;
        let text = stdout(&run_cli(command));
        let mut printed = BTreeSet::new();
        let values = serde_json::Deserializer::from_str(&text).into_iter::<Value>();
        for value in values {
            keys(&value.unwrap(), "", &mut printed);
        }
        for key in released {
            assert!(printed.contains(key), "{command}: {key}");
        }
    }
    assert_eq!(commands, 27);
}
