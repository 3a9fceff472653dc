//! Parses the `Show:` lines that choose what stands in the cluster's place: the tasks at one poll,
//! several runs with their hashes, the messages so far, or the cluster again.

use crate::scenario::problem::Problem;

const TASK_WORDS: [&str; 8] = ["at", "after", "before", "poll", "of", "the", "next", "tick"];
const RUN_WORDS: [&str; 5] = ["seed", "seeds", "this", "run", "and"];
/// More would be unreadable on a phone.
const RUNS_MAX: usize = 3;

/// Returns the cue's query, or `None` if `words`, which follow the label, name no such picture.
pub(super) fn parse(line: &str, words: &[&str]) -> Option<Result<String, Problem>> {
    let (query, expected) = match words {
        ["cluster"] => return Some(Ok("picture=cluster".to_owned())),
        ["messages", "from" | "since", "tick", tick] => {
            let tick = tick.parse::<u32>().ok()?;
            return Some(Ok(format!("picture=messages&from={tick}")));
        }
        ["tasks", place @ ..] if are_known(place, &TASK_WORDS) => (
            tasks_query(place),
            "a poll from 1, such as \"Show: tasks, poll 2\" or \"Show: tasks, before poll 1 of the next tick\"",
        ),
        ["seed" | "seeds", ..] | ["this", "run", ..] if are_known(words, &RUN_WORDS) => (
            runs_query(words),
            "one to three runs, such as \"Show: seed 7, seed 8, this run\"",
        ),
        _ => return None,
    };
    Some(query.ok_or_else(|| Problem::invalid(line, expected)))
}

/// Whether each word is a number or one of `known`.
pub(super) fn are_known(words: &[&str], known: &[&str]) -> bool {
    let is_number = |word: &str| word.bytes().all(|byte| byte.is_ascii_digit());
    words
        .iter()
        .all(|word| known.contains(word) || is_number(word))
}

fn tasks_query(place: &[&str]) -> Option<String> {
    let (poll, tick) = match place {
        [] => return Some("picture=tasks".to_owned()),
        [poll @ .., "of", "the", "next", "tick"] => (poll, "&tick=next"),
        poll => (poll, ""),
    };
    let (key, number) = match poll {
        ["poll", number] | ["at" | "after", "poll", number] => ("poll", number),
        ["before", "poll", number] => ("before", number),
        _ => return None,
    };
    let number = number.parse::<u32>().ok()?;
    (number > 0).then(|| format!("picture=tasks&{key}={number}{tick}"))
}

fn runs_query(words: &[&str]) -> Option<String> {
    let mut runs = Vec::new();
    for &word in words {
        if word == "this" {
            runs.push(word.to_owned());
        } else if !RUN_WORDS.contains(&word) {
            runs.push(word.parse::<u64>().ok()?.to_string());
        }
    }
    let fits = (1..=RUNS_MAX).contains(&runs.len());
    fits.then(|| format!("picture=runs&runs={}", runs.join(".")))
}
