//! Checks citations in comments: in "protocol sections 2, 4 and 5", each number must be a heading
//! of docs/protocol.md.

use super::Finding;
use super::rules::Source;

pub(super) const PAGE: &str = "docs/protocol.md";
const WORDS: &str = "protocol section";
const COMMENT_MARKS: [&str; 4] = ["//!", "///", "//", "*"];

/// Returns the section numbers from headings such as `## 3. Normal operation`.
pub(super) fn sections(page: &str) -> Vec<u32> {
    let headings = page.lines().filter_map(|line| line.strip_prefix("## "));
    let numbers = headings.filter_map(|heading| heading.split_once('.')?.0.parse().ok());
    numbers.collect()
}

/// Reports every citation of a section that does not exist.
pub(super) fn check(source: &Source<'_>, sections: &[u32]) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (start, _) in source.text.match_indices(WORDS) {
        let line = source.text[..start].matches('\n').count() + 1;
        let missing =
            cited_sections(&source.text[start + WORDS.len()..]).filter(|it| !sections.contains(it));
        findings.extend(missing.map(|section| Finding {
            path: source.path.to_owned(),
            line,
            rule: "cited sections",
            detail: format!("{PAGE} has no section {section}"),
            reason: "a comment that cites a rule leads to it",
        }));
    }
    findings
}

/// Parses the numbers of a list such as `s 2, 4 and 5)`, which may span several comment lines.
fn cited_sections(list: &str) -> impl Iterator<Item = u32> {
    let words = list.strip_prefix('s').unwrap_or(list).split_whitespace();
    let mut words = words.filter(|word| !COMMENT_MARKS.contains(word));
    let mut is_over = false;
    std::iter::from_fn(move || {
        while !is_over {
            let word = words.next()?;
            if ["and", "to"].contains(&word) {
                continue;
            }
            let digits = word.trim_end_matches(|c: char| !c.is_ascii_digit());
            // Any punctuation after a number, except a comma, ends the list.
            is_over = !["", ","].contains(&&word[digits.len()..]);
            return digits.parse().ok();
        }
        None
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const PROTOCOL: &str =
        "# Protocol\n\n## 1. Words\n\n## 2. Disks\n\n### 7. Not one\n\n## Pictures\n";

    fn missing(text: &str) -> Vec<(usize, String)> {
        let path = "vsr/src/protocol/log.rs";
        let findings = check(&Source { path, text }, &sections(PROTOCOL));
        findings
            .into_iter()
            .map(|it| (it.line, it.detail))
            .collect()
    }

    #[test]
    fn existing_sections_may_be_cited() {
        assert_eq!(sections(PROTOCOL), [1, 2]);
        let cited = "//! Logs (protocol sections 1\n//! and 2; 5 others). As protocol section 2, step 4, says.";
        assert_eq!(missing(cited), []);
    }

    #[test]
    fn missing_sections_are_reported_with_their_line() {
        let finding = |line, section| (line, format!("{PAGE} has no section {section}"));
        let cited =
            "\n// Protocol (protocol sections 2, 4\n// and 5). No protocol section 7 either.";
        assert_eq!(
            missing(cited),
            [finding(2, 4), finding(2, 5), finding(3, 7)]
        );
    }
}
