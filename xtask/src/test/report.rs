//! The summary of a test run: the duration and the counts of each step, and the skipped tests.

use super::history;
use super::steps::Step;
use crate::process::format_duration;
use crate::tally::Tally;
use anyhow::{Result, bail};
use std::time::Duration;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Ending {
    Ran,
    /// It did not run, because a step that it needs failed.
    Blocked,
    SetupFailed(String),
}

/// The result of one step.
pub(super) struct Entry {
    pub(super) step: &'static Step,
    pub(super) tally: Tally,
    pub(super) ending: Ending,
    /// Measured from the start of the run.
    pub(super) start: Duration,
    pub(super) took: Duration,
}

/// The tests that `--strict` may skip: a name per line, with `#` before a comment.
const ALLOWED_SKIPS: &str = include_str!("../../../.ci/allowed-skips");

/// Which skipped tests do not fail a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Skips {
    Any,
    Listed,
    /// Also those that need the commit of a release.
    ListedOrNoHistory,
}

impl Skips {
    fn allow(self, skip: &str) -> bool {
        match self {
            Self::Any => true,
            Self::Listed => is_listed(skip),
            Self::ListedOrNoHistory => is_listed(skip) || history::is_skip(skip),
        }
    }
}

/// Prints the summary, and fails if a step did, or if a skip is not allowed.
pub(super) fn print(entries: &[Entry], elapsed: Duration, skips: Skips) -> Result<()> {
    println!(
        "\n== report\n{:<14} {:>12} {:>12}   passed   failed  skipped",
        "step", "start", "duration"
    );
    for Entry {
        step,
        tally,
        ending,
        start,
        took,
    } in entries
    {
        let (start, took) = (format_duration(*start), format_duration(*took));
        let (passed, failed, skipped) = (tally.passed, tally.failed, tally.skipped.len());
        let mark = match (ending, failed) {
            (Ending::Blocked, _) => "  NOT RUN",
            (_, 0) => "",
            _ => "  FAILED",
        };
        let name = step.name;
        println!("{name:<14} {start:>12} {took:>12} {passed:>8} {failed:>8} {skipped:>8}{mark}");
    }
    println!("{:<27} {:>12}\n", "total", format_duration(elapsed));
    let total = total(entries, skips);
    if skips == Skips::ListedOrNoHistory && total.skipped.iter().any(|it| history::is_skip(it)) {
        history::warn();
    }
    println!("{total}");
    if total.failed == 0 {
        return Ok(());
    }
    bail!(explain_failure(entries))
}

/// Names the steps that failed or did not run. It repeats a set-up error, which has scrolled away.
fn explain_failure(entries: &[Entry]) -> String {
    let names = |is_wanted: fn(&&Entry) -> bool| {
        Vec::from_iter(entries.iter().filter(is_wanted).map(|it| it.step.name)).join(", ")
    };
    let failed = names(|entry| entry.tally.failed > 0);
    if failed.is_empty() {
        return "a test was skipped that .ci/allowed-skips does not list; \
                if it needs the git history, run `git fetch --unshallow`"
            .to_owned();
    }
    let mut text = format!("failed: {failed}");
    let blocked = names(|entry| entry.ending == Ending::Blocked);
    if !blocked.is_empty() {
        text += &format!("; did not run: {blocked}");
    }
    for entry in entries {
        if let Ending::SetupFailed(failure) = &entry.ending {
            text += &format!("\n{failure}");
        }
    }
    text
}

/// Adds up the steps. A skip that is not allowed also counts as a failure.
pub(super) fn total(entries: &[Entry], skips: Skips) -> Tally {
    let mut total = Tally::default();
    for entry in entries {
        let mut tally = entry.tally.clone();
        // The cause of a blocked step is already counted.
        for skip in &mut tally.skipped {
            if entry.ending != Ending::Blocked && !skips.allow(skip) {
                *skip += ", which .ci/allowed-skips does not list";
                tally.failed += 1;
            }
        }
        total += tally;
    }
    total
}

fn is_listed(skip: &str) -> bool {
    ALLOWED_SKIPS
        .lines()
        .filter(|name| !name.is_empty() && !name.starts_with('#'))
        .any(|name| skip.starts_with(&format!("{name} (")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test::steps::STEPS;

    fn entry(name: &str, tally: Tally) -> Entry {
        let step = STEPS.iter().find(|step| step.name == name);
        Entry {
            step: step.expect("a step of that name"),
            tally,
            ending: Ending::Ran,
            took: Duration::ZERO,
            start: Duration::ZERO,
        }
    }

    #[test]
    fn a_strict_run_fails_on_a_skip_that_is_not_listed() {
        let report = |name, skips| {
            let entries = [entry("format", Tally::skip(name, "a reason"))];
            print(&entries, Duration::ZERO, skips)
        };
        let listed = ALLOWED_SKIPS.lines().last().expect("a name");
        assert!(report(listed, Skips::Listed).is_ok());
        assert!(report("epoch 4", Skips::Any).is_ok());
        for unlisted in ["epoch 4", &format!("{listed} too"), ""] {
            for skips in [Skips::Listed, Skips::ListedOrNoHistory] {
                assert!(report(unlisted, skips).is_err(), "{unlisted}");
            }
        }
    }

    #[test]
    fn only_a_copy_without_the_history_may_skip_the_tests_that_need_it() {
        let entries = [entry("epochs", history::skip("epoch 4", "a reason"))];
        let report = |skips| print(&entries, Duration::ZERO, skips);
        assert!(report(Skips::ListedOrNoHistory).is_ok());
        assert!(report(Skips::Listed).is_err());
    }

    #[test]
    fn one_failure_fails_the_report() {
        let entries = [
            entry("format", Tally::ONE_PASSED),
            entry("lints", Tally::ONE_FAILED),
        ];
        let failure = print(&entries, Duration::ZERO, Skips::Any).expect_err("lints failed");
        assert_eq!(failure.to_string(), "failed: lints");
    }
}
