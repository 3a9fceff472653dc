//! Tests of the `mutants` table, and of shrinking an injected bug to a regression test.

use std::path::Path;
use std::process::Command;

use engine::fuzz::MUTANTS;
use engine::oracle::Invariant;
use engine::run::Simulation;
use engine::scenario::decode;
use engine::trace::{Recorder, Recording};
use serde_json::Value;

use crate::harness::{json_lines, run_cli, stdout};

#[test]
fn mutants_table_has_a_passing_row_per_rule() {
    let output = run_cli("mutants --sweep 0 --json");
    let text = stdout(&output);
    let rows: Vec<Value> = json_lines(&text);
    assert_eq!(rows.len(), MUTANTS.len());
    assert!(rows.iter().all(|row| row["passed"] == true), "{text}");
    assert_eq!(output.status.code(), Some(0));
    let table = stdout(&run_cli("mutants --sweep 1"));
    let total = format!("{} rows, 0 failed", MUTANTS.len());
    assert!(table.contains(&total), "{table}");
    assert!(table.contains("seeds, 1 at most\n"), "{table}");
    assert!(
        table.contains(" of 1\n") || table.contains(" 1, I"),
        "{table}"
    );
}

#[test]
fn invalid_seed_count_is_rejected() {
    for wrong in ["-1", "1000001", "many"] {
        let output = run_cli(&format!("mutants --sweep {wrong}"));
        assert_eq!(output.status.code(), Some(2));
        assert!(output.stdout.is_empty());
    }
}

fn rolling(mutations: &str) -> Vec<Value> {
    let output = run_cli(&format!("rolling --json --mutations={mutations}"));
    assert_eq!(output.status.code(), Some(0));
    json_lines(&stdout(&output))
}

#[test]
fn rolling_restart_loses_acked_data_only_with_rules_disabled() {
    let number = |row: &Value, key: &str| row[key].as_u64().unwrap();
    for row in rolling("") {
        assert_eq!(row["verdict"], "converged", "{row}");
        assert_eq!(row["lost"], 0, "{row}");
        assert!(number(&row, "acknowledged") > 4_000, "{row}");
        assert!(number(&row["asked"], "times") <= 10, "{row}");
    }
    let broken = rolling("M38-M71");
    let lost = |row: &&Value| row["killed"] == "all in turn" && row["repair_chunk"] == 128;
    for row in broken.iter().filter(lost) {
        assert!(number(row, "lost") > 1_000, "{row}");
        assert!(number(&row["asked"], "times") > 100, "{row}");
    }
}

#[test]
fn report_lists_mutations_and_their_hit_counts() {
    let output = run_cli("--story a3 --mutations M56-M08 --seed 211");
    let text = stdout(&output);
    assert_eq!(output.status.code(), Some(101), "{text}");
    for line in [
        "mutation M08: The new primary uses only its own log.",
        "mutation M56: Recovery truncates the log",
        "M08 hits          1\n",
        "M56 hits          0\n",
        "&mutations=M08-M56&story=a3",
    ] {
        assert!(text.contains(line), "{line} in:\n{text}");
    }
}

const HEAVY: &str = "faults=heavy&crash=0.004&restart=0.01&crash-primary=yes";

/// Limits for `find_and_shrink`: seeds to run, and violations to shrink.
const SEEDS: u64 = 200;
const TRIES: u32 = 5;

/// Finds a run with at least 100 random faults in which `mutation` violates `invariant`, and
/// shrinks it to at most ten actions.
fn find_and_shrink(mutation: &str, invariant: &str) -> Value {
    let mut tries = 0;
    for seed in 1..=SEEDS {
        let link = format!("v=1&seed={seed}&{HEAVY}&mutations={mutation}");
        let output = run_cli(&format!(
            "shrink --link {link} --ticks 6000 --property {invariant} --json"
        ));
        if output.status.code() == Some(2) {
            continue;
        }
        let shrunk: Value = serde_json::from_str(&stdout(&output)).unwrap();
        if shrunk["faults"].as_u64().unwrap() < 100 {
            continue;
        }
        assert!(shrunk["seconds"].as_f64().unwrap() < 60.0, "{shrunk}");
        if shrunk["acts"].as_array().unwrap().len() <= 10 {
            return shrunk;
        }
        tries += 1;
        assert!(
            tries < TRIES,
            "none of {TRIES} failures shrank to ten actions: {shrunk}"
        );
    }
    panic!("{mutation} breaks {invariant} in none of {SEEDS} heavy runs");
}

/// Returns the regression test that the CLI generates for a shrunk run.
fn generate_test(shrunk: &Value, invariant: &str) -> String {
    let link = shrunk["link"].as_str().unwrap();
    let output = run_cli(&format!(
        "test --link {link} --property {invariant} --name planted"
    ));
    assert_eq!(output.status.code(), Some(0), "{link}");
    stdout(&output)
}

fn between<'a>(text: &'a str, before: &str, after: &str) -> &'a str {
    let (_, rest) = text.split_once(before).unwrap();
    rest.split_once(after).unwrap().0
}

/// Replays the link in a generated test, and returns whether the test would pass.
fn passes(test: &str, invariant: Invariant) -> bool {
    let link = between(test, "let link = \"", "\";");
    let link: String = link.split("\\\n").map(str::trim_start).collect();
    let ticks = between(test, "advance_ticks(", ")").parse().unwrap();
    let recorder = Recorder::new(Recording::Nothing, 0);
    let mut sim = Simulation::new(decode(&link).unwrap(), recorder).unwrap();
    sim.advance_ticks(ticks);
    let violations = sim.violations();
    violations.iter().all(|found| found.property != invariant)
}

/// Removes the mutation from a generated test's link.
fn without_mutation(test: &str, mutation: &str) -> String {
    let planted = format!("mutations={mutation}&");
    assert!(test.contains(&planted), "{test}");
    test.replace(&planted, "")
}

#[test]
fn injected_bug_shrinks_to_test_that_fails_until_fixed() {
    let shrunk = find_and_shrink("M08", "I4");
    let test = generate_test(&shrunk, "I4");
    assert!(test.contains("Property::I4"), "{test}");
    assert!(!passes(&test, Invariant::Durability), "{test}");
    assert!(
        passes(&without_mutation(&test, "M08"), Invariant::Durability),
        "{test}"
    );
}

#[test]
#[ignore = "builds a crate of its own and shrinks a long run: a minute or two"]
fn generated_test_compiles_and_fails_until_fixed() {
    let folder = std::env::temp_dir().join(format!("planted-{}", std::process::id()));
    let test = generate_test(&find_and_shrink("M03", "I4"), "I4");
    assert!(!cargo_test(&folder, &test), "{test}");
    assert!(
        cargo_test(&folder, &without_mutation(&test, "M03")),
        "{test}"
    );
    std::fs::remove_dir_all(folder).unwrap();
}

/// Builds and runs a generated test in a crate that depends only on the engine. True if it passes.
fn cargo_test(folder: &Path, test: &str) -> bool {
    let workspace = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let engine = workspace.join("engine");
    std::fs::create_dir_all(folder.join("tests")).unwrap();
    std::fs::create_dir_all(folder.join("src")).unwrap();
    let manifest = format!(
        "[package]\nname = \"planted\"\nversion = \"0.0.0\"\nedition = \"2024\"\n\
         [dependencies]\nengine = {{ path = {engine:?} }}\n[workspace]\n"
    );
    std::fs::write(folder.join("Cargo.toml"), manifest).unwrap();
    std::fs::write(folder.join("src/lib.rs"), "").unwrap();
    std::fs::write(folder.join("tests/planted.rs"), test).unwrap();
    std::fs::copy(workspace.join("Cargo.lock"), folder.join("Cargo.lock")).unwrap();
    let output = Command::new(env!("CARGO"))
        .args(["test", "--offline", "--test", "planted"])
        .env("CARGO_TARGET_DIR", folder.join("target"))
        .current_dir(folder)
        .output()
        .unwrap();
    let text = stdout(&output);
    assert!(text.contains("test planted ... "), "{output:?}");
    output.status.success()
}
