//! Parses the values of `Settings:`, `Rules:` and `Level:`.

use super::typed_rules::{respell_rules, respell_url_rules};
use crate::error::InputError;
use crate::scenario::link::keys;
use crate::scenario::pasted::text::{normalize_char, plain_text};
use crate::scenario::pasted::units::{starts_with_unit, with_joined_units};
use crate::scenario::pasted::url::is_key_character;
use crate::scenario::pasted::{FoundLink, find_link, find_link_in_prose, read_pairs};
use crate::scenario::problem::{Problem, excerpt_for_error};
use crate::scenario::run::Run;

pub(super) fn is_url_key(text: &str) -> bool {
    keys().any(|key| key.eq_ignore_ascii_case(text))
}

/// Replaces typographic characters, such as en dashes, with their ASCII equivalents.
pub(super) fn normalize_typography(text: &str) -> String {
    text.chars().filter_map(normalize_char).collect()
}

/// Whether the text starts with a setting, as in `load=0` or `load: 0`, or contains a share URL.
pub(super) fn starts_with_setting(text: &str) -> bool {
    let text = normalize_typography(text);
    let key = text
        .split_once(['=', ':'])
        .map(|(key, _)| key.trim_matches([' ', '&', '#', '?', '\n']));
    // A misspelled key counts too, so that it gets reported.
    let is_pair = text.split_once('=').is_some_and(|(key, _)| {
        !key.is_empty()
            && key
                .bytes()
                .all(|byte| byte.is_ascii_alphabetic() || byte == b'-')
    });
    is_pair || key.is_some_and(is_url_key) || text.contains("#v=")
}

/// Parses a share URL, or `key=value` pairs split by `&`, `,` or spaces. Free text may follow.
pub(super) fn parse_settings(text: &str) -> Result<Run, Problem> {
    let text = normalize_typography(text);
    let found = if text.contains("://") || text.contains("#v=") || text.contains("(v=") {
        let respelled = with_joined_units(&respell_url_rules(&plain_text(&text)), is_unit);
        // Without a remark, the URL is by itself.
        let found = find_link_in_prose(&respelled).or_else(|_| find_link(&text));
        // A URL that spaces or line breaks interrupt is a list of pairs.
        let listed = || read_listed(text.split_once('#')?.1).ok();
        found.or_else(|error| listed().ok_or_else(|| problem(error)))?
    } else {
        read_listed(&text)?
    };
    let run = found.run;
    if run.story.actions().is_empty() && run.acts.is_empty() {
        Ok(run)
    } else {
        Err(Problem::new(
            "settings that include a script",
            "settings only (put the actions in cards)",
        ))
    }
}

fn problem(error: InputError) -> Problem {
    Problem::new(format!("{}: {}", error.what, error.found), error.expected)
}

fn read_listed(text: &str) -> Result<FoundLink, Problem> {
    let text = with_joined_units(&respell_rules(&plain_text(text)), is_unit);
    read_pairs(&split_pairs(&text)?.join("&")).map_err(problem)
}

/// Whether `after` starts with a unit for the setting that `before` ends with, and not with a remark.
fn is_unit(before: &str, after: &str) -> bool {
    let before = before.trim_end_matches(|c: char| c.is_ascii_digit() || ". ".contains(c));
    let Some(before) = before.strip_suffix(['=', ':']) else {
        return false;
    };
    let key = before.trim_end().rsplit(|c| !is_key_character(c)).next();
    // As in `retry=50 second example`.
    let is_ordinal = after.strip_prefix("second ").is_some_and(|rest| {
        let word = rest.split(' ').next().unwrap_or_default();
        word.starts_with(char::is_alphabetic) && word != "and" && !word.contains(['=', ':'])
    });
    !is_ordinal && key.is_some_and(|key| starts_with_unit(&key.to_ascii_lowercase(), after))
}

fn split_pairs(text: &str) -> Result<Vec<String>, Problem> {
    let joined = without_parentheses(text).replace(['"', '\'', '“', '”', '`', '\\'], "");
    let joined = joined
        .split(['=', ':'])
        .map(str::trim)
        .collect::<Vec<_>>()
        .join("=");
    let words = joined.split(|c: char| c.is_whitespace() || ",;，；、。?".contains(c));
    let words = words.map(|word| word.trim_matches(['&', '.']));
    let words: Vec<&str> = words.filter(|word| !["", "and"].contains(word)).collect();
    let (pairs, remark) =
        words.split_at(words.iter().take_while(|word| word.contains('=')).count());
    let is_wrong = match remark {
        [] => pairs.is_empty() && text.contains('='),
        [word] if pairs.is_empty() => !is_none(word),
        [first, rest @ ..] => {
            let is_broken_pair = is_url_key(first)
                && rest
                    .first()
                    .is_none_or(|word| word.starts_with(char::is_numeric));
            pairs.is_empty()
                || is_broken_pair
                || first.starts_with(|c: char| c.is_numeric() || c == '%')
                || rest.iter().any(|word| word.contains('='))
        }
    };
    if is_wrong {
        let found = excerpt_for_error(remark.first().unwrap_or(&text));
        return Err(Problem::new(
            format!("{found} in the settings"),
            "key=value pairs, such as clients=1&load=0",
        ));
    }
    Ok(["v=1"]
        .iter()
        .chain(pairs)
        .map(|&pair| pair.to_owned())
        .collect())
}

/// Splits a list such as `M06, M08 (remark)` into rule names, dropping any remark.
pub(super) fn rule_names(text: &str) -> Vec<String> {
    let words = |text: &str| -> Vec<String> {
        let words = text.split(|c: char| !c.is_ascii_alphanumeric());
        let words = words.filter(|word| !["", "and"].contains(word) && !is_none(word));
        words
            .map(|word| {
                if is_rule_code(word) {
                    word.to_uppercase()
                } else {
                    word.to_owned()
                }
            })
            .collect()
    };
    let text = normalize_typography(text);
    let bare = without_parentheses(&text).replace(" - ", ":");
    let (all, listed) = (
        words(&text),
        words(bare.split([':', '—']).next().unwrap_or_default()),
    );
    let codes = |words: &[String]| words.iter().filter(|word| is_rule_code(word)).count();
    if codes(&listed) == codes(&all) {
        listed
    } else {
        all
    }
}

pub(super) fn starts_with_rule(text: &str) -> bool {
    rule_names(text)
        .first()
        .is_some_and(|word| is_rule_code(word))
}

pub(super) fn is_rule_list(text: &str) -> bool {
    let names = rule_names(text);
    !names.is_empty() && names.iter().all(|word| is_rule_code(word))
}

fn is_rule_code(word: &str) -> bool {
    word.strip_prefix(['M', 'm'])
        .is_some_and(|number| number.starts_with(char::is_numeric))
}

pub(super) fn parse_level(text: &str) -> Option<&'static str> {
    let text = text.trim_matches(|c: char| !c.is_alphanumeric());
    ["beginner", "intermediate", "advanced"]
        .into_iter()
        .find(|level| level.eq_ignore_ascii_case(text))
}

fn is_none(word: &str) -> bool {
    ["none", "default", "defaults", "-"]
        .iter()
        .any(|none| none.eq_ignore_ascii_case(word))
}

fn without_parentheses(text: &str) -> String {
    let parts = text.split_inclusive(')');
    parts
        .map(|part| match part.rsplit_once('(') {
            Some((before, _)) if part.ends_with(')') => before,
            _ => part,
        })
        .collect()
}
