//! The summary of a test run: the duration of each step, and the counts by kind of test.

use super::steps::Step;
use crate::failure::Failure;
use crate::process::format_duration;
use crate::tally::Tally;
use std::time::Duration;

/// The result of one step.
pub(super) struct Entry {
    pub(super) step: &'static Step,
    pub(super) tally: Tally,
    /// Measured from the start of the run.
    pub(super) start: Duration,
    pub(super) took: Duration,
}

/// Prints the summary, and fails if a step did.
pub(super) fn print(entries: &[Entry], elapsed: Duration) -> Result<(), Failure> {
    println!(
        "\n== report\n{:<10} {:>12} {:>12}",
        "step", "start", "duration"
    );
    for entry in entries {
        let mark = if entry.tally.failed == 0 {
            ""
        } else {
            "  FAILED"
        };
        let (start, took) = (format_duration(entry.start), format_duration(entry.took));
        println!("{:<10} {start:>12} {took:>12}{mark}", entry.step.name);
    }
    println!("{:<23} {:>12}", "total", format_duration(elapsed));
    println!("\n{:<18}   passed   failed  skipped    flaky", "");
    let mut total = Tally::default();
    for (kind, tally) in by_kind(entries) {
        let Tally {
            passed,
            failed,
            skipped,
            flaky,
        } = tally;
        println!("{kind:<18} {passed:>8} {failed:>8} {skipped:>8} {flaky:>8}");
        total += tally;
    }
    println!();
    println!("{total}");
    if total.failed == 0 {
        return Ok(());
    }
    let failed: Vec<&str> = entries
        .iter()
        .filter(|entry| entry.tally.failed > 0)
        .map(|entry| entry.step.name)
        .collect();
    Err(Failure::work(format!("failed: {}", failed.join(", "))))
}

fn by_kind(entries: &[Entry]) -> Vec<(&'static str, Tally)> {
    let mut kinds: Vec<(&'static str, Tally)> = Vec::new();
    for entry in entries {
        match kinds.iter_mut().find(|(kind, _)| *kind == entry.step.kind) {
            Some((_, tally)) => *tally += entry.tally,
            None => kinds.push((entry.step.kind, entry.tally)),
        }
    }
    kinds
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
            took: Duration::ZERO,
            start: Duration::ZERO,
        }
    }

    #[test]
    fn counts_are_kept_by_kind() {
        let entries = [
            entry("format", Tally::ONE_PASSED),
            entry("native", Tally::new(9, 0)),
            entry("lints", Tally::ONE_FAILED),
        ];
        let expected = [
            ("checks", Tally::new(1, 1)),
            ("native tests", Tally::new(9, 0)),
        ];
        assert_eq!(by_kind(&entries), expected);
    }

    #[test]
    fn one_failure_fails_the_report() {
        let entries = [
            entry("format", Tally::ONE_PASSED),
            entry("lints", Tally::ONE_FAILED),
        ];
        let failure = print(&entries, Duration::ZERO).expect_err("lints failed");
        assert_eq!(failure.to_string(), "failed: lints");
    }
}
