//! Decides whether the next word continues a line-wrapped URL or belongs to the surrounding text.

use super::keys::{is_key, is_key_prefix};
use crate::scenario::EPOCH;

/// Whether a word continues the URL before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Continuation {
    /// The word has syntax that only occurs in URLs.
    Certain,
    /// The word may be the rest of a value, or ordinary prose.
    Possible,
    No,
}

impl Continuation {
    pub(super) fn classify(word: &str, link: &str) -> Self {
        let last = link.rsplit('&').next().unwrap_or_default();
        let mut pairs = word.split('&');
        let first = pairs.next().unwrap_or_default();
        let more: Vec<&str> = pairs.collect();
        let Some((key, value)) = last.split_once('=') else {
            let is_key = match first.split_once('=') {
                Some((rest, _)) => is_key(&format!("{last}{rest}")),
                None => more.is_empty() && is_key_prefix(&format!("{last}{first}")),
            };
            return if is_key { Self::Certain } else { Self::No };
        };
        let is_pair = |(index, pair): (usize, &&str)| match pair.split_once('=') {
            Some((key, _)) => is_key(key),
            None => index + 1 == more.len() && is_key_prefix(pair),
        };
        if first.contains('=') || !more.iter().enumerate().all(is_pair) {
            return Self::No;
        }
        let is_script = matches!(key.to_ascii_lowercase().as_str(), "act" | "do");
        // The first digit of an epoch is a valid epoch too, and would open the run in another build.
        let is_split_epoch = key == "epoch"
            && format!("{value}{first}")
                .parse()
                .is_ok_and(|it: u32| it <= EPOCH);
        if value.is_empty()
            || !more.is_empty()
            || is_split_epoch
            || (is_script && continues_script(value, first))
        {
            return Self::Certain;
        }
        Self::Possible
    }
}

/// Whether `text` clearly continues a wrapped script: it starts with `._-` or has a new action.
fn continues_script(script: &str, text: &str) -> bool {
    let mut characters = text.chars();
    let begins_with_mark = characters
        .next()
        .is_some_and(|character| "._-".contains(character))
        && characters
            .next()
            .is_some_and(|character| character.is_ascii_alphanumeric());
    let mut actions = text.split('_');
    let first = actions.next().unwrap_or_default();
    begins_with_mark
        || actions.any(begins_action)
        || (script.ends_with('_') && begins_action(first))
}

/// Whether the text starts with a trigger: a tick, a delay or a condition.
fn begins_action(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    let digits = text.strip_prefix('a').unwrap_or(&text);
    let after = digits.trim_start_matches(|character: char| character.is_ascii_digit());
    let is_number = after.len() < digits.len();
    text.starts_with("when-") || (is_number && (after.is_empty() || after.starts_with('.')))
}
