//! Runs JavaScript test files in parallel, slowest first, which Node's own runner cannot do.

use super::schedule;
use super::steps::Outcome;
use crate::files;
use crate::process::{format_duration, run_captured};
use crate::project::Project;
use crate::setup::ToolPaths;
use crate::tally::Tally;
use anyhow::{Result, anyhow};
use fs_err as fs;
use std::cmp::Reverse;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

/// Fails a hung test. It applies to a whole file, so it must suit the slowest machine.
const TIME_LIMIT: Duration = Duration::from_mins(20);
/// In the soak, one file also compiles the site.
const SOAK_TIME_LIMIT: Duration = Duration::from_mins(45);

/// Test files to start first, because they take much longer than their size suggests.
const SLOW: [&str; 9] = [
    "access.test.mjs",
    "bugs/replay.test.mjs",
    "embed/articles.test.mjs",
    "embed/layout.test.mjs",
    "experiment/ready.test.mjs",
    "random-input.test.mjs",
    "story/opening.test.mjs",
    "tools.test.mjs",
    "truth/truth.test.mjs",
];

/// The browser tests of `cargo xtask test`: what most visitors do.
const JOURNEYS: [&str; 5] = [
    "web/e2e/faults.test.mjs",
    "web/e2e/fault-tools.test.mjs",
    "web/e2e/share/links.test.mjs",
    "web/e2e/story/library.test.mjs",
    "web/e2e/smoke.test.mjs",
];

/// The files that need earlier epochs or third-party tools.
const HOSTING: [&str; 8] = [
    "web/e2e/site/hosts.test.mjs",
    "web/e2e/embed/package.test.mjs",
    "web/e2e/site/release.test.mjs",
    "web/e2e/site/trunk.test.mjs",
    "web/e2e/site/epochs.test.mjs",
    "web/e2e/embed/epochs.test.mjs",
    "web/test/museum.test.mjs",
    "web/test/tools/example-scripts.test.mjs",
];

/// The environment variable that `web/test/soak.mjs` reads.
const SOAK_VARIABLE: &str = "VSR_SOAK";

/// Each file compiles the engine anew, and few run it long enough for optimising all of it to pay.
const LATE_WASM_OPTIMISATION: &str = "--wasm-tiering-budget=100000000";

/// Every test file belongs to exactly one suite.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Suite {
    /// Tests in Node, without a browser.
    Script,
    Journeys,
    /// The other browser tests.
    Page,
    /// Firefox and WebKit.
    OtherBrowsers,
    Hosting,
}

impl Suite {
    pub(super) fn of(file: &Path) -> Self {
        let is_in = |names: &[&str]| names.iter().any(|name| file.ends_with(name));
        if is_in(&HOSTING) {
            Self::Hosting
        } else if is_in(&JOURNEYS) {
            Self::Journeys
        } else if file.starts_with("web/e2e/browsers") {
            Self::OtherBrowsers
        } else if file.starts_with("web/test") {
            Self::Script
        } else {
            Self::Page
        }
    }
}

/// Runs the files of `suites`.
pub(super) fn run(project: &Project, tools: &ToolPaths, suites: &[Suite]) -> Outcome {
    run_files(project, tools, suites, false)
}

/// Runs the files of `suites` that do more in the soak.
pub(super) fn soak(project: &Project, tools: &ToolPaths, suites: &[Suite]) -> Outcome {
    run_files(project, tools, suites, true)
}

/// Runs a file's tests, or those whose title contains `title`.
pub(super) fn run_one(
    project: &Project,
    tools: &ToolPaths,
    file: &Path,
    title: Option<&str>,
) -> Outcome {
    let mut command = tools.node(project);
    if let Some(title) = title {
        // Escaping every character makes the regular expression match only that text.
        let escaped = title.encode_utf16().map(|unit| format!("\\u{unit:04x}"));
        command.arg(format!(
            "--test-name-pattern={}",
            String::from_iter(escaped)
        ));
    }
    run_file(project, command, file, SOAK_TIME_LIMIT)
}

/// Whether a file imports more than `test` from the soak's module. A file without any test would run its `before` hook and hang.
fn has_soak_tests(source: &str) -> bool {
    (source.lines()).any(|it| it.ends_with("/soak.mjs\";") && !it.starts_with("import { test }"))
}

fn run_files(project: &Project, tools: &ToolPaths, suites: &[Suite], is_soak: bool) -> Outcome {
    let source = |file: &Path| fs::read_to_string(project.root().join(file)).unwrap_or_default();
    let mut files = test_files(project, Path::new("web/e2e"))?;
    files.extend(test_files(project, Path::new("web/test"))?);
    files.retain(|file| suites.contains(&Suite::of(file)));
    files.retain(|file| !is_soak || has_soak_tests(&source(file)));
    files.sort_by_cached_key(|file| {
        let is_slow = SLOW.iter().any(|name| file.ends_with(name));
        Reverse((is_slow, source(file).len()))
    });
    // A browser test spends part of its time waiting for frames.
    let workers = (schedule::cores() + usize::from(suites != [Suite::Script])).min(8);
    let limit = if is_soak { SOAK_TIME_LIMIT } else { TIME_LIMIT };
    let run = |file: &PathBuf| {
        let mut command = tools.node(project);
        command.env(SOAK_VARIABLE, if is_soak { "1" } else { "" });
        super::tally_or_failure(run_file(project, command, file, limit))
    };
    let mut total = Tally::default();
    let tallies = schedule::run(&files, workers, |_, _| false, run);
    for (file, tally) in files.iter().zip(tallies) {
        if tally.failed > 0 {
            let log = fs::read_to_string(project.scratch().join(file).with_extension("log"));
            let log = log.unwrap_or_default();
            let failures = log.split_once("failing tests:").map_or(&*log, |it| it.1);
            let message = format!("{} failed:{failures}", file.display());
            total.messages.extend(message.lines().map(str::to_owned));
        }
        total += tally;
    }
    check_tally(Ok(()), total)
}

fn run_file(project: &Project, mut command: Command, file: &Path, limit: Duration) -> Outcome {
    let [log, tap] = ["log", "tap"].map(|kind| project.scratch().join(file).with_extension(kind));
    files::remove(&tap)?;
    command.arg(LATE_WASM_OPTIMISATION);
    // The spec report is printed, and the TAP report is counted. With `--test`, Node would run the
    // file in a child process, and wait without limit for any server that the file left running.
    command.args([
        "--test-reporter=spec",
        "--test-reporter-destination=stdout",
        "--test-reporter=tap",
    ]);
    command.arg(format!("--test-reporter-destination={}", tap.display()));
    let (what, started) = (file.display().to_string(), Instant::now());
    let (output, status) = run_captured(&what, command.arg(file), &log, limit)?;
    // If the file passed, omit Node's closing totals.
    let results = output.rsplit_once("ℹ tests ").filter(|_| status.is_ok());
    let shown = results.map_or(output.as_str(), |(results, _)| results);
    println!("{what} ({})\n{shown}", format_duration(started.elapsed()));
    let mut tally = Tally::default();
    let report = fs::read_to_string(&tap).unwrap_or_default();
    for line in report.lines() {
        tally += Tally::parse_node_line(line).unwrap_or_default();
    }
    // A file that skips all its tests is not a failure.
    if status.is_ok() {
        return Ok(tally);
    }
    check_tally(status, tally)
}

/// Fails if the runner failed without counting a failed test, or ran no test at all.
pub(crate) fn check_tally(outcome: Result<()>, tally: Tally) -> Result<Tally> {
    match outcome {
        Err(failure) if tally.failed == 0 => Err(failure),
        Ok(()) if tally.passed + tally.failed == 0 => Err(anyhow!("no test ran")),
        Ok(()) | Err(_) => Ok(tally),
    }
}

/// Returns the test files below `folder`. Paths are relative to the repository.
fn test_files(project: &Project, folder: &Path) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for name in files::names(&project.root().join(folder))? {
        let path = folder.join(&name);
        if project.root().join(&path).is_dir() {
            found.extend(test_files(project, &path)?);
        } else if name.ends_with(".test.mjs") {
            found.push(path);
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_listed_file_exists() {
        let project = Project::locate().expect("cargo runs the test");
        let files = test_files(&project, Path::new("web/e2e")).expect("readable");
        let files = [
            files,
            test_files(&project, Path::new("web/test")).expect("readable"),
        ]
        .concat();
        for name in [&SLOW[..], &JOURNEYS, &HOSTING].concat() {
            assert!(files.iter().any(|file| file.ends_with(name)), "{name}");
        }
    }

    #[test]
    fn a_failed_run_without_a_failed_test_is_a_failure() {
        let crashed = check_tally(Err(anyhow!("it crashed")), Tally::ONE_PASSED);
        assert_eq!(crashed.unwrap_err().to_string(), "it crashed");
        let failed = check_tally(Err(anyhow!("a test failed")), Tally::ONE_FAILED);
        assert_eq!(failed.unwrap(), Tally::ONE_FAILED);
        assert!(check_tally(Ok(()), Tally::default()).is_err());
    }
}
