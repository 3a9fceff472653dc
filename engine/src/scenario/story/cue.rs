//! Parses the lines of a card that tell the page what to display. `Show: view change 2, ops 9 to 11`
//! chooses the mode and range of the logs picture, and `Follow: op 9` opens a history.

use std::fmt::Write as _;

use serde::Serialize;

use super::picture::{self, are_known};
use crate::scenario::problem::Problem;
use crate::scenario::script::condition::INVARIANT_MAX;

const FOLLOW_WORDS: [&str; 6] = ["op", "ops", "invariant", "i", "to", "and"];
const SHOW_WORDS: [&str; 13] = [
    "auto", "log", "logs", "disk", "disks", "view", "change", "table", "op", "ops", "to",
    "through", "and",
];

/// A `Show:` or `Follow:` line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct Cue {
    /// The 1-based card number, or 0 for a line above the first card.
    pub(crate) card: usize,
    /// The share URL's `table` and `ops`, or its `follow`, or else a `picture`. Empty for `Show: auto`.
    pub(crate) query: String,
}

/// Returns the line's URL query, or `None` if it is prose such as "Show: what the backups hold".
pub(super) fn parse(line: &str) -> Option<Result<String, Problem>> {
    let (label, value) = line.split_once([':', '：'])?;
    let lowercase = value.to_lowercase();
    let words = words_of(&lowercase);
    let label = label.trim().to_ascii_lowercase();
    if label == "show"
        && let Some(query) = picture::parse(line, &words)
    {
        return Some(query);
    }
    let (known, query, expected): (&[&str], _, _) = match &*label {
        "show" => (
            &SHOW_WORDS,
            table_query(&words),
            "logs, disk, view change or auto, then an optional range, such as \"Show: disk, ops 3 to 5\"",
        ),
        "follow" => (
            &FOLLOW_WORDS,
            follow_query(&words),
            "one op or one invariant, such as \"Follow: op 9\" or \"Follow: I4\"",
        ),
        _ => return None,
    };
    let is_cue = !words.is_empty() && are_known(&words, known);
    is_cue.then(|| query.ok_or_else(|| Problem::invalid(line, expected)))
}

/// Splits at punctuation and before a number, so that `op9` reads as `op 9`.
pub(super) fn words_of(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    for word in text.split(|c: char| !c.is_alphanumeric()) {
        let name = word.trim_end_matches(|c: char| c.is_ascii_digit());
        words.extend([name, &word[name.len()..]]);
    }
    words.retain(|word| !word.is_empty());
    words
}

fn follow_query(words: &[&str]) -> Option<String> {
    match words {
        ["invariant", "i", number] | ["invariant" | "i", number] => {
            let number = number.parse::<u64>().ok()?;
            (number <= INVARIANT_MAX).then(|| format!("follow=I{number}"))
        }
        ["op", op] | [op] => {
            let op = op.parse::<u32>().ok()?;
            (op > 0).then(|| format!("follow={op}"))
        }
        _ => None,
    }
}

fn table_query(words: &[&str]) -> Option<String> {
    let words: Vec<&str> = words.iter().copied().filter(|&it| it != "table").collect();
    let ops_at = words.iter().position(|&word| word == "op" || word == "ops");
    let (table, ops) = words.split_at(ops_at.unwrap_or(words.len()));
    let mut query = match table.strip_suffix(&["and"]).unwrap_or(table) {
        [] | ["auto"] => String::new(),
        ["log" | "logs"] => "table=logs".to_owned(),
        ["disk" | "disks"] => "table=disk".to_owned(),
        ["view", "change"] => "table=view-change".to_owned(),
        ["view", "change", view] | ["view", "change", "to", "view", view] => {
            format!("table=view-change.{}", view.parse::<u32>().ok()?)
        }
        _ => return None,
    };
    let (first, last) = match ops {
        [] => return Some(query),
        [_, op] => (op, op),
        [_, first, last] | [_, first, "to" | "through" | "and", last] => (first, last),
        _ => return None,
    };
    let (first, last) = (first.parse::<u32>().ok()?, last.parse::<u32>().ok()?);
    if first == 0 || last < first {
        return None;
    }
    let separator = if query.is_empty() { "" } else { "&" };
    write!(query, "{separator}ops={first}-{last}").ok()?;
    Some(query)
}

#[cfg(test)]
mod tests {
    use crate::scenario::ParsedStory;

    fn read(line: &str) -> (ParsedStory, Vec<(usize, String)>) {
        let text = format!("# T\n\n## One\n\n    1.warm.1\n\n## Two\n\nText.\n{line}\n");
        let (story, staging) = ParsedStory::read_staged(&text).unwrap();
        let cues = staging
            .cues
            .into_iter()
            .map(|cue| (cue.card, cue.query))
            .collect();
        (story, cues)
    }

    #[test]
    fn a_cue_becomes_a_query_and_leaves_the_narration() {
        for (line, query) in [
            ("Show: disk", "table=disk"),
            ("**Show:** Disks, op 3.", "table=disk&ops=3-3"),
            ("show: logs ops 9–11", "table=logs&ops=9-11"),
            ("Show: `view-change`", "table=view-change"),
            (
                "\n- Show: view change 2, ops 9 to 11",
                "table=view-change.2&ops=9-11",
            ),
            ("Show: ops 1..10", "ops=1-10"),
            ("Show: auto", ""),
            ("Show: cluster", "picture=cluster"),
            ("Show: Tasks", "picture=tasks"),
            ("Show: tasks, poll 2", "picture=tasks&poll=2"),
            (
                "Show: tasks before poll 1 of the next tick",
                "picture=tasks&before=1&tick=next",
            ),
            (
                "Show: seeds 7 and 8, this run",
                "picture=runs&runs=7.8.this",
            ),
            ("Follow: op 9", "follow=9"),
            ("follow: Op9.", "follow=9"),
            ("- Follow: 9", "follow=9"),
            ("**Follow:** `i4`", "follow=I4"),
            ("Follow: invariant I12", "follow=I12"),
        ] {
            let (story, cues) = read(line);
            assert_eq!(cues, [(2, query.to_owned())], "{line}");
            assert_eq!((&*story.cards[1].text, story.problems.len()), ("Text.", 0));
        }
    }

    #[test]
    fn prose_stays_prose_and_a_bad_range_names_its_line() {
        let (story, cues) = read("Show: what the disk holds");
        assert_eq!(story.cards[1].text, "Text. Show: what the disk holds");
        assert_eq!((cues.len(), story.problems.len()), (0, 0));
        let (story, cues) = read("Follow: the primary");
        assert_eq!(story.cards[1].text, "Text. Follow: the primary");
        assert_eq!((cues.len(), story.problems.len()), (0, 0));
        for line in [
            "Follow: op 0",
            "Follow: ops 3 to 5",
            "Follow: I99",
            "Show: disk, ops 5 to 3",
            "Show: ops 0",
            "Show: tasks, poll 0",
            "Show: tasks 2",
            "Show: seeds 1, 2, 3, 4",
            "Show: disk 3",
            "Show: op 99999999999",
        ] {
            let (story, cues) = read(line);
            assert_eq!((cues.len(), story.problems[0].line), (0, 10), "{line}");
        }
    }
}
