//! Runs JavaScript test files in parallel, slowest first, which Node's own runner cannot do. A
//! failed file is retried alone, to distinguish flaky tests from broken ones.

use super::schedule;
use crate::failure::Failure;
use crate::files;
use crate::process::{format_duration, run_captured};
use crate::project::Project;
use crate::setup::ToolPaths;
use crate::tally::Tally;
use std::cmp::Reverse;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Instant;

/// Fails a hung test. Node 20 applies this to a whole file, so it must suit the slowest machine.
const TIMEOUT_MS: u32 = 1_200_000;

/// Test files to start first, because they take much longer than their size suggests.
const SLOW: [&str; 9] = [
    "access.test.mjs",
    "access-states.test.mjs",
    "embed/layout.test.mjs",
    "embed/package.test.mjs",
    "random-input.test.mjs",
    "share/pictures.test.mjs",
    "site/trunk.test.mjs",
    "story/opening.test.mjs",
    "tools.test.mjs",
];

/// Runs every `*.test.mjs` below `folder`.
pub(crate) fn run_folder(
    project: &Project,
    tools: &ToolPaths,
    folder: &str,
    workers: usize,
) -> Result<Tally, Failure> {
    let mut files = test_files(&project.root().join(folder))?;
    if files.is_empty() {
        return Err(Failure::work(format!("no test is in {folder}")));
    }
    files.sort_by_cached_key(|file| {
        let is_slow = SLOW.iter().any(|name| file.ends_with(name));
        Reverse((is_slow, fs::metadata(file).map_or(0, |found| found.len())))
    });
    let run = |file: &PathBuf| super::tally_or_failure(run_file(project, tools, file));
    let tallies = schedule::run(&files, workers, |_, _| false, run);
    let mut total = Tally::default();
    for (file, mut tally) in files.iter().zip(tallies) {
        if tally.failed > 0 {
            println!("\nretrying {} alone", file.display());
            tally = tally.after_retry(run(file));
        }
        total += tally;
    }
    check_tally(Ok(()), total)
}

fn run_file(project: &Project, tools: &ToolPaths, file: &Path) -> Result<Tally, Failure> {
    let name = file.strip_prefix(project.root()).unwrap_or(file);
    let [log, tap] = ["log", "tap"].map(|kind| project.scratch().join(name).with_extension(kind));
    files::remove(&tap)?;
    let mut command = tools.node(project);
    // The spec report is printed, and the TAP report is counted.
    command.args([
        "--test",
        "--test-reporter=spec",
        "--test-reporter-destination=stdout",
        "--test-reporter=tap",
    ]);
    command.arg(format!("--test-reporter-destination={}", tap.display()));
    command.arg(format!("--test-timeout={TIMEOUT_MS}"));
    let started = Instant::now();
    let (output, status) = run_captured("node --test", command.arg(file), &log)?;
    // If the file passed, omit Node's closing totals.
    let results = output.rsplit_once("ℹ tests ").filter(|_| status.is_ok());
    let shown = results.map_or(output.as_str(), |(results, _)| results);
    println!(
        "{} ({})\n{shown}",
        name.display(),
        format_duration(started.elapsed())
    );
    let mut tally = Tally::default();
    for line in fs::read_to_string(&tap).unwrap_or_default().lines() {
        tally += Tally::parse_node_line(line).unwrap_or_default();
    }
    // A file that skips all its tests is not a failure.
    status.map_or_else(|failure| check_tally(Err(failure), tally), |()| Ok(tally))
}

/// Fails if the runner failed without counting a failed test, or ran no test at all.
pub(crate) fn check_tally(outcome: Result<(), Failure>, tally: Tally) -> Result<Tally, Failure> {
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
        let crashed = check_tally(Err(Failure::work("it crashed")), Tally::ONE_PASSED);
        assert_eq!(crashed, Err(Failure::work("it crashed")));
        let failed = check_tally(Err(Failure::work("a test failed")), Tally::ONE_FAILED);
        assert_eq!(failed, Ok(Tally::ONE_FAILED));
        assert!(check_tally(Ok(()), Tally::default()).is_err());
    }
}
