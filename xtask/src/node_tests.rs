//! Tests under Node's own runner, two files at a time: most of them wait for a page. One that fails beside another gets
//! a second chance alone, since a page that shares its cores may miss a moment that a person would see.
//!
//! It must never know what is tested.

use crate::failure::Failure;
use crate::process::run;
use crate::project::Project;
use crate::setup::Ready;
use crate::tally::Tally;
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// A page that hangs must end in a report. Node 20 gives this time to a file as a whole, and it must do for the slowest
/// machine.
const TIMEOUT_MS: u32 = 1_200_000;

/// What came of some files.
struct Played {
    tally: Tally,
    outcome: Result<(), Failure>,
    failed: BTreeSet<PathBuf>,
}

/// Runs every `*.test.mjs` below `folder`.
pub(crate) fn run_below(project: &Project, ready: &Ready, folder: &str) -> Result<Tally, Failure> {
    let files = test_files(&project.root().join(folder))?;
    if files.is_empty() {
        return Err(Failure::work(format!("no test is in {folder}")));
    }
    let beside = play(project, ready, folder, &files, 2)?;
    if beside.failed.is_empty() {
        return judge(beside.outcome, beside.tally);
    }
    println!("\nretrying the failed files one at a time");
    let failed: Vec<PathBuf> = beside.failed.into_iter().collect();
    let alone = play(project, ready, folder, &failed, 1)?;
    judge(alone.outcome, beside.tally.with_failures_of(alone.tally))
}

fn play(
    project: &Project,
    ready: &Ready,
    folder: &str,
    files: &[PathBuf],
    at_once: u32,
) -> Result<Played, Failure> {
    // A person reads the one report; the counts are read from the other.
    let counts = project
        .scratch()
        .join(format!("{}.tap", folder.replace('/', "-")));
    fs::create_dir_all(project.scratch())
        .map_err(|error| Failure::work(format!("no scratch folder: {error}")))?;
    let mut command = ready.node(project);
    command.args([
        "--test",
        "--test-reporter=spec",
        "--test-reporter-destination=stdout",
        "--test-reporter=tap",
    ]);
    command.arg(format!("--test-reporter-destination={}", counts.display()));
    command.arg(format!("--test-timeout={TIMEOUT_MS}"));
    command.arg(format!("--test-concurrency={at_once}"));
    command.args(files);
    let outcome = run(&format!("the tests in {folder}"), &mut command);
    let report = fs::read_to_string(&counts).unwrap_or_default();
    let mut tally = Tally::default();
    for line in report.lines() {
        tally += Tally::of_node_line(line).unwrap_or_default();
    }
    Ok(Played {
        tally,
        outcome,
        failed: failed_files(&report),
    })
}

/// The files of the tests that failed: the report says of those alone where they stand.
fn failed_files(report: &str) -> BTreeSet<PathBuf> {
    let places = report
        .lines()
        .filter_map(|line| line.trim().strip_prefix("location: '")?.strip_suffix('\''));
    let files = places.filter_map(|place| Some(place.rsplitn(3, ':').nth(2)?.into()));
    files.collect()
}

/// A run that failed must show in its counts, and a run that counted nothing has tested nothing.
pub(crate) fn judge(outcome: Result<(), Failure>, tally: Tally) -> Result<Tally, Failure> {
    match outcome {
        Err(failure) if tally.failed == 0 => Err(failure),
        Ok(()) if tally.passed + tally.failed + tally.flaky == 0 => {
            Err(Failure::work("no test ran"))
        }
        Ok(()) | Err(_) => Ok(tally),
    }
}

fn test_files(folder: &Path) -> Result<Vec<PathBuf>, Failure> {
    let unreadable =
        |error: std::io::Error| Failure::work(format!("cannot read {}: {error}", folder.display()));
    if !folder.is_dir() {
        return Ok(Vec::new());
    }
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).map_err(unreadable)? {
        let path = entry.map_err(unreadable)?.path();
        if path.is_dir() {
            files.extend(test_files(&path)?);
        } else if path.to_string_lossy().ends_with(".test.mjs") {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_run_without_a_failed_test_is_a_failure() {
        let crashed = judge(Err(Failure::work("it crashed")), Tally::ONE_PASSED);
        assert_eq!(crashed, Err(Failure::work("it crashed")));
        let failed = judge(Err(Failure::work("a test failed")), Tally::ONE_FAILED);
        assert_eq!(failed, Ok(Tally::ONE_FAILED));
        assert!(judge(Ok(()), Tally::default()).is_err());
    }

    #[test]
    fn the_files_of_failed_tests_are_found_once() {
        let report = "ok 1 - good\n  ---\n  duration_ms: 2.1\n  ...\n\
                      not ok 2 - bad\n  ---\n  location: '/a b/c:d/one.test.mjs:2:25'\n\
                      not ok 3 - worse\n  ---\n    location: '/a b/c:d/one.test.mjs:9:1'\n";
        let expected = BTreeSet::from([PathBuf::from("/a b/c:d/one.test.mjs")]);
        assert_eq!(failed_files(report), expected);
    }
}
