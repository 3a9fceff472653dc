//! Tests of the `mutants` table, and of shrinking an injected bug to a regression test.

use std::path::Path;
use std::process::Command;

use engine::fuzz::MUTANTS;
use serde_json::Value;

use crate::harness::{TempFile, json_lines, run_cli, stderr, stdout};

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

fn rolling(mutations: &str, rates: &str) -> Vec<Value> {
    let output = run_cli(&format!(
        "rolling --json --mutations={mutations} --rate {rates}"
    ));
    assert_eq!(output.status.code(), Some(0));
    json_lines(&stdout(&output))
}

#[test]
fn rolling_restart_loses_nothing_with_all_rules() {
    let rows = rolling("", "150,500");
    assert_eq!(rows.len(), 6);
    for row in rows {
        assert_eq!(row["verdict"], "converged", "{row}");
        assert_eq!(row["lost"], 0, "{row}");
        assert_eq!(row["stalled"], serde_json::json!([]), "{row}");
        assert!(row["acknowledged"].as_u64().unwrap() > 1_000, "{row}");
    }
}

#[test]
fn rolling_restart_matches_the_report_of_iggy_4433() {
    // Messages per second, repair chunk, kills, whether all are unreadable, and stalled replicas.
    let reported = [
        (150, 128, "all in turn", true, 2),
        (500, 128, "all in turn", true, 2),
        (150, 1_024, "all in turn", false, 0),
        (500, 1_024, "all in turn", false, 1),
        (150, 128, "one", false, 1),
        (150, 128, "all, no load", false, 0),
    ];
    let rows = rolling("M38-M76", "150,500");
    assert_eq!(rows.len(), reported.len());
    for (row, (rate, chunk, killed, fails, stalled)) in rows.iter().zip(reported) {
        assert_eq!(row["messages_per_second"], rate, "{row}");
        assert_eq!(row["repair_chunk"], chunk, "{row}");
        assert_eq!(row["killed"], killed, "{row}");
        let acknowledged = row["acknowledged"].as_u64().unwrap();
        assert!(acknowledged > 1_000, "{row}");
        assert_eq!(
            row["unreadable"],
            if fails { acknowledged } else { 0 },
            "{row}"
        );
        assert_eq!(row["lost"], row["unreadable"], "{row}");
        assert_eq!(row["erased"], 0, "{row}");
        assert_eq!(row["stalled"].as_array().unwrap().len(), stalled, "{row}");
        let url = row["url"].as_str().unwrap();
        let note = engine::scenario::sender_note(url).unwrap().unwrap();
        let count = format!(" {} of {acknowledged} ", row["unreadable"]);
        assert!(note.contains(&count), "{note}");
        assert_eq!(url[1..].split_once("&note=").unwrap().0, row["link"]);
    }
}

#[test]
fn rolling_counts_truncated_messages_as_erased() {
    let row = &rolling("M38-M71", "150")[0];
    assert!(row["erased"].as_u64().unwrap() > 1_000, "{row}");
    assert_eq!(run_cli("rolling --rate 7").status.code(), Some(2));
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

/// Removes the mutation from a generated test's link.
fn without_mutation(test: &str, mutation: &str) -> String {
    let planted = format!("mutations={mutation}&");
    assert!(test.contains(&planted), "{test}");
    test.replace(&planted, "")
}

#[test]
fn injected_bug_shrinks_to_test_that_fails_until_fixed() {
    let test = generate_test(&find_and_shrink("M08", "I4"), "I4");
    let broken = compile_and_run(&test);
    assert!(broken.contains("test planted ... FAILED"), "{broken}");
    assert!(broken.contains("property: Durability"), "{broken}");
    let fixed = compile_and_run(&without_mutation(&test, "M08"));
    assert!(fixed.contains("test planted ... ok"), "{fixed}");
}

/// Compiles a generated test against the engine library that cargo has just built, which saves
/// building it again. Returns the test's output.
fn compile_and_run(test: &str) -> String {
    let suite = std::env::current_exe().unwrap();
    // Cargo writes each compiled crate to `build/PACKAGE/HASH/out`.
    let build = suite.ancestors().nth(4).unwrap();
    let list = |folder: &Path| std::fs::read_dir(folder).into_iter().flatten();
    let outputs = |package: &Path| list(package).map(|unit| unit.unwrap().path().join("out"));
    let engine = outputs(&build.join("engine"))
        .flat_map(|folder| list(&folder).map(|file| file.unwrap().path()))
        .filter(|file| file.extension().is_some_and(|it| it == "rlib"))
        .max_by_key(|file| file.metadata().unwrap().modified().unwrap())
        .unwrap();
    let dependencies = list(build).flat_map(|package| outputs(&package.unwrap().path()));
    // The search paths would not fit on a command line in Windows.
    let paths = dependencies.map(|folder| format!("-Ldependency={}\n", folder.display()));
    let paths = TempFile::with_content("planted.args", String::from_iter(paths));
    let source = TempFile::with_content("planted.rs", test);
    let binary = TempFile::named("planted.exe");
    let compiled = Command::new(std::env::var_os("RUSTC").unwrap_or("rustc".into()))
        .args(["--edition=2024", "--test", "--crate-name=planted"])
        .arg(format!("--extern=engine={}", engine.display()))
        .arg(format!(
            "--extern=engine={}",
            engine.with_extension("rmeta").display()
        ))
        .arg(format!("@{}", paths.path()))
        .args(["-o", &binary.path().to_string(), &source.path().to_string()])
        .output()
        .unwrap();
    assert!(compiled.status.success(), "{}", stderr(&compiled));
    stdout(&Command::new(binary.path().to_string()).output().unwrap())
}
