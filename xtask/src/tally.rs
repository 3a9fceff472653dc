//! Test results, parsed from the output of test runners.

use std::fmt;
use std::ops::AddAssign;

const SKIPPED: &str = "skipped: ";
const QUOTED: &str = "failure | ";

/// How many tests or checks passed and failed, and which were skipped.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Tally {
    pub(crate) passed: u32,
    pub(crate) failed: u32,
    /// Each is `NAME (REASON)`.
    pub(crate) skipped: Vec<String>,
    /// The lines of failed tests, which the report repeats, because CI keeps only the end of the output.
    pub(crate) messages: Vec<String>,
}

impl Tally {
    pub(crate) const ONE_PASSED: Self = Self::new(1, 0);
    pub(crate) const ONE_FAILED: Self = Self::new(0, 1);

    pub(crate) const fn new(passed: u32, failed: u32) -> Self {
        Self {
            passed,
            failed,
            skipped: Vec::new(),
            messages: Vec::new(),
        }
    }

    pub(crate) fn skip(name: &str, reason: &str) -> Self {
        Self {
            skipped: vec![format!("{name} ({reason})")],
            ..Self::default()
        }
    }

    /// Parses the last lines of `output`, which are in this type's `Display` format.
    pub(crate) fn parse_summary(output: &str) -> Option<Self> {
        let mut lines = output.lines().rev();
        let counts = lines.next()?.replace(',', ";");
        let mut skipped = (0..count_before(&counts, "skipped")?)
            .map(|_| Some(lines.next()?.strip_prefix(SKIPPED)?.to_owned()))
            .collect::<Option<Vec<_>>>()?;
        skipped.reverse();
        let quoted = lines.map_while(|line| line.strip_prefix(QUOTED));
        let mut messages = Vec::from_iter(quoted.map(str::to_owned));
        messages.reverse();
        Some(Self {
            passed: count_before(&counts, "passed")?,
            failed: count_before(&counts, "failed")?,
            skipped,
            messages,
        })
    }

    /// Parses a line of `cargo test`: `test result: ok. 3 passed; 0 failed; ...`, or
    /// `test NAME ... ignored, REASON`.
    pub(crate) fn parse_cargo_line(line: &str) -> Option<Self> {
        let line = line.trim().strip_prefix("test ")?;
        if let Some((name, reason)) = line.split_once(" ... ignored") {
            return Some(Self::skip(
                name,
                reason.strip_prefix(", ").unwrap_or("ignored"),
            ));
        }
        let (_, counts) = line.strip_prefix("result: ")?.split_once(". ")?;
        Some(Self::new(
            count_before(counts, "passed")?,
            count_before(counts, "failed")?,
        ))
    }

    /// Parses a TAP line of Node's test runner: `# pass 3`, `# fail 0`, `# cancelled 0` or
    /// `ok 1 - NAME # SKIP REASON`.
    pub(crate) fn parse_node_line(line: &str) -> Option<Self> {
        let result = line.trim_start().trim_start_matches("not ");
        if let Some((_, test)) = result
            .strip_prefix("ok ")
            .and_then(|it| it.split_once(" - "))
        {
            // Node escapes `#` in names, so this is a directive: a skip, or a test that may fail.
            let (name, directive) = test.split_once(" # ")?;
            let (_, reason) = directive.split_once(' ').unwrap_or_default();
            return Some(Self::skip(name, reason));
        }
        let (word, count) = line.strip_prefix("# ")?.split_once(' ')?;
        let count = count.trim().parse().ok()?;
        match word {
            "pass" => Some(Self::new(count, 0)),
            "fail" | "cancelled" => Some(Self::new(0, count)),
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
        self.skipped.extend(other.skipped);
        self.messages.extend(other.messages);
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        for line in &self.messages {
            writeln!(out, "{QUOTED}{line}")?;
        }
        for skip in &self.skipped {
            writeln!(out, "{SKIPPED}{skip}")?;
        }
        let (passed, failed, skipped) = (self.passed, self.failed, self.skipped.len());
        write!(out, "{passed} passed, {failed} failed, {skipped} skipped")
    }
}

fn first_number(text: &str) -> Option<u32> {
    text.split(' ').next()?.parse().ok()
}

fn count_before(counts: &str, word: &str) -> Option<u32> {
    counts
        .split(';')
        .find_map(|part| part.trim().strip_suffix(word)?.trim().parse().ok())
}

#[cfg(test)]
mod tests {
    use super::Tally;

    #[test]
    fn parses_cargo_test_lines() {
        let line = "test result: FAILED. 12 passed; 3 failed; 1 ignored; 0 measured; 0 filtered out; finished in 0.01s";
        assert_eq!(Tally::parse_cargo_line(line), Some(Tally::new(12, 3)));
        assert_eq!(Tally::parse_cargo_line("test tidy::a ... ok"), None);
        for (line, reason) in [
            ("test tidy::a ... ignored, too slow", "too slow"),
            ("test tidy::a ... ignored", "ignored"),
        ] {
            let expected = Tally::skip("tidy::a", reason);
            assert_eq!(Tally::parse_cargo_line(line), Some(expected));
        }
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
    fn parses_node_tap_lines() {
        assert_eq!(Tally::parse_node_line("# pass 7"), Some(Tally::new(7, 0)));
        assert_eq!(Tally::parse_node_line("# fail 2"), Some(Tally::new(0, 2)));
        for line in [
            "# duration_ms 7.5",
            "# Subtest: pass 7",
            "ok 1 - it \\# works",
        ] {
            assert_eq!(Tally::parse_node_line(line), None);
        }
        for line in [
            "ok 3 - a - b # SKIP no perl",
            "    ok 1 - a - b # SKIP no perl",
        ] {
            let expected = Tally::skip("a - b", "no perl");
            assert_eq!(Tally::parse_node_line(line), Some(expected));
        }
    }

    #[test]
    fn a_displayed_tally_is_parsed_back() {
        let mut tally = Tally::new(1, 2);
        for name in ["first", "second"] {
            let output = format!("skipped: other output\n{tally}");
            assert_eq!(Tally::parse_summary(&output).as_ref(), Some(&tally));
            tally += Tally::skip(name, "no browser");
            tally.messages.push(format!("the {name} test failed"));
        }
        assert_eq!(Tally::parse_summary(&tally.to_string()), Some(tally));
        assert_eq!(Tally::parse_summary("Killed"), None);
    }
}
