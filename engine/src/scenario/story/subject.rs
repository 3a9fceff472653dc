//! Parses a card's `Subject:` line: the replicas, clients, ops and messages that its picture is about.

use super::cue::words_of;
use crate::scenario::problem::Problem;
use crate::scenario::values::Cluster;
use crate::vsr::kind::{MessageKind, MessageType};

const EXAMPLES: &str =
    "replicas, clients, ops or message types, such as \"Subject: R2, ops 7 to 8, DoViewChange\"";

/// Returns the subject in its standard spelling, or `None` for prose. `value` is in lowercase.
pub(super) fn parse(line: &str, value: &str) -> Option<Result<String, Problem>> {
    let mut words = words_of(value);
    words.retain(|&word| word != "and");
    let is_known = |word: &&str| {
        ["r", "c", "op", "ops", "to"].contains(word)
            || word.bytes().all(|byte| byte.is_ascii_digit())
            || message_name(word).is_some()
    };
    let is_subject = value.contains(char::is_alphabetic) && words.iter().all(is_known);
    let is_range = value.contains('-') || value.contains("..");
    is_subject.then(|| spell(&words, is_range).ok_or_else(|| Problem::invalid(line, EXAMPLES)))
}

fn message_name(word: &str) -> Option<&'static str> {
    let kinds = MessageType::TABLE.iter().take(MessageKind::ALL.len());
    let spellings = [word, word.trim_end_matches('s')];
    kinds
        .map(|row| row.1)
        .find(|name| spellings.iter().any(|it| it.eq_ignore_ascii_case(name)))
}

/// `is_range` says whether two adjacent numbers were written as `7-9`, and not as `7 and 9`.
fn spell(mut words: &[&str], is_range: bool) -> Option<String> {
    let op = |word: &str| word.parse::<u32>().ok().filter(|&op| op > 0);
    let range = |first: &str, last: &str| {
        let (first, last) = (op(first)?, op(last)?);
        (first <= last).then(|| format!("ops {first} to {last}"))
    };
    let mut parts: Vec<String> = Vec::new();
    while !words.is_empty() {
        let follows_op = parts.last().is_some_and(|part| part.starts_with("op"));
        let (part, rest) = match words {
            [letter @ ("r" | "c"), id, rest @ ..] => {
                let id = id.parse::<u8>().ok()?;
                (format!("{}{id}", letter.to_uppercase()), rest)
            }
            ["op" | "ops", first, "to", last, rest @ ..] => (range(first, last)?, rest),
            ["op" | "ops", first, last, rest @ ..] if is_range && op(last).is_some() => {
                (range(first, last)?, rest)
            }
            ["op" | "ops", number, rest @ ..] => (format!("op {}", op(number)?), rest),
            [number, rest @ ..] if follows_op && op(number).is_some() => {
                (format!("op {number}"), rest)
            }
            [word, "to", rest @ ..] | [word, rest @ ..] => (message_name(word)?.to_owned(), rest),
            [] => break,
        };
        parts.push(part);
        words = rest;
    }
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// Checks that the cluster has the replicas and clients of a parsed subject.
pub(super) fn check(subject: &str, cluster: Cluster) -> Result<(), Problem> {
    for part in subject.split(", ") {
        for (letter, count) in [('R', cluster.replicas), ('C', cluster.clients)] {
            let id = part.strip_prefix(letter).and_then(|id| id.parse().ok());
            if id.is_some_and(|id: u8| id >= count) {
                let expected = format!("{letter}0 to {letter}{}", count.saturating_sub(1));
                return Err(Problem::invalid(part, expected));
            }
        }
    }
    Ok(())
}
