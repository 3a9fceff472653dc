//! Pass and fail counts, parsed from the output of test runners.

use std::fmt;
use std::ops::AddAssign;

/// How many tests or checks passed and failed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Tally {
    pub(crate) passed: u32,
    pub(crate) failed: u32,
    pub(crate) skipped: u32,
    /// Failed at first, and passed when retried.
    pub(crate) flaky: u32,
}

impl Tally {
    pub(crate) const ONE_SKIPPED: Self = Self {
        skipped: 1,
        ..Self::new(0, 0)
    };
    pub(crate) const ONE_PASSED: Self = Self::new(1, 0);
    pub(crate) const ONE_FAILED: Self = Self::new(0, 1);

    pub(crate) const fn new(passed: u32, failed: u32) -> Self {
        Self {
            passed,
            failed,
            skipped: 0,
            flaky: 0,
        }
    }

    /// Returns the tally after the failed tests were retried, with `retry` as their result.
    pub(crate) fn after_retry(self, retry: Self) -> Self {
        Self {
            passed: self
                .passed
                .saturating_sub(retry.failed.saturating_sub(self.failed)),
            failed: retry.failed,
            skipped: self.skipped,
            flaky: self.failed.saturating_sub(retry.failed),
        }
    }

    /// Parses the last lines of `output`, which are in this type's `Display` format.
    pub(crate) fn parse_summary(output: &str) -> Option<Self> {
        let mut lines = output.lines().rev();
        let counts = lines.next()?.replace(',', ";");
        let flaky = lines.next().and_then(|line| line.split_once(" flaky ("));
        Some(Self {
            passed: count_before(&counts, " passed")?,
            failed: count_before(&counts, " failed")?,
            skipped: count_before(&counts, " skipped")?,
            flaky: flaky.map_or(Some(0), |(count, _)| count.parse().ok())?,
        })
    }

    /// Reads a line of `cargo test`: `test result: ok. 3 passed; 0 failed; ...`.
    pub(crate) fn parse_cargo_line(line: &str) -> Option<Self> {
        let counts = line
            .trim()
            .strip_prefix("test result: ")?
            .split_once(". ")?
            .1;
        Some(Self {
            passed: count_before(counts, " passed")?,
            failed: count_before(counts, " failed")?,
            skipped: count_before(counts, " ignored")?,
            flaky: 0,
        })
    }

    /// Parses a TAP summary line of Node's test runner: `# pass 3`, `# fail 0` or `# cancelled 0`.
    pub(crate) fn parse_node_line(line: &str) -> Option<Self> {
        let (word, count) = line.strip_prefix("# ")?.split_once(' ')?;
        let count = count.trim().parse().ok()?;
        match word {
            "pass" => Some(Self::new(count, 0)),
            "fail" | "cancelled" => Some(Self::new(0, count)),
            "skipped" | "todo" => Some(Self {
                skipped: count,
                ..Self::default()
            }),
            _ => None,
        }
    }

    /// Parses the last line of a comparison table: `golden: 24 equal, 1 different`.
    pub(crate) fn parse_table_line(line: &str) -> Option<Self> {
        let (_, counts) = line.split_once(": ")?;
        let (passed, failed) = counts.split_once(", ")?;
        Some(Self::new(first_number(passed)?, first_number(failed)?))
    }
}

impl AddAssign for Tally {
    fn add_assign(&mut self, other: Self) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.skipped += other.skipped;
        self.flaky += other.flaky;
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            passed,
            failed,
            skipped,
            flaky,
        } = self;
        if *flaky > 0 {
            writeln!(out, "{flaky} flaky (failed, then passed when retried)")?;
        }
        write!(out, "{passed} passed, {failed} failed, {skipped} skipped")
    }
}

fn first_number(text: &str) -> Option<u32> {
    text.split(' ').next()?.parse().ok()
}

fn count_before(counts: &str, word: &str) -> Option<u32> {
    counts.split(';').find_map(|part| {
        part.trim()
            .strip_suffix(word.trim_start())?
            .trim()
            .parse()
            .ok()
    })
}

#[cfg(test)]
mod tests {
    use super::Tally;

    #[test]
    fn parses_cargo_test_result_line() {
        let line = "test result: FAILED. 12 passed; 3 failed; 1 ignored; 0 measured; 0 filtered out; finished in 0.01s";
        assert_eq!(
            Tally::parse_cargo_line(line),
            Some(Tally {
                passed: 12,
                failed: 3,
                skipped: 1,
                flaky: 0
            })
        );
        assert_eq!(Tally::parse_cargo_line("test tidy::a ... ok"), None);
    }

    #[test]
    fn skipped_and_retried_tests_do_not_count_as_passed() {
        let mut tally = Tally::new(9, 2);
        tally += Tally::parse_node_line("# skipped 2").expect("a count");
        assert_eq!(tally.to_string(), "9 passed, 2 failed, 2 skipped");
        assert_eq!(
            tally.after_retry(Tally::new(4, 1)).to_string(),
            "1 flaky (failed, then passed when retried)\n9 passed, 1 failed, 2 skipped"
        );
    }

    #[test]
    fn parses_only_the_summary_line_of_a_table() {
        assert_eq!(
            Tally::parse_table_line("golden: 24 equal, 1 different"),
            Some(Tally::new(24, 1))
        );
        let row = "swarm-12  9f3a  9f3a  9f3a  equal";
        assert_eq!(Tally::parse_table_line(row), None);
    }

    #[test]
    fn parses_node_tap_summary_lines() {
        assert_eq!(Tally::parse_node_line("# pass 7"), Some(Tally::new(7, 0)));
        assert_eq!(Tally::parse_node_line("# fail 2"), Some(Tally::new(0, 2)));
        assert_eq!(Tally::parse_node_line("# duration_ms 7.5"), None);
        assert_eq!(Tally::parse_node_line("# Subtest: pass 7"), None);
    }

    #[test]
    fn a_displayed_tally_is_parsed_back() {
        for flaky in [0, 4] {
            let tally = Tally {
                skipped: 3,
                flaky,
                ..Tally::new(1, 2)
            };
            assert_eq!(
                Tally::parse_summary(&format!("output\n{tally}")),
                Some(tally)
            );
        }
        assert_eq!(Tally::parse_summary("Killed"), None);
    }
}
