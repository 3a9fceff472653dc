//! Repairs a pasted URL's `key=value` pairs: fixes case, drops tracking parameters and duplicates.

use super::keys::{is_ignored_key, run_key};
use crate::collections::sort_by;
use crate::error::InputError;
use crate::scenario::problem::excerpt_for_error;
use crate::scenario::script::{parse_acts, parse_story};
use crate::scenario::setting::Setting;
use crate::vsr::message::MessageKind;

/// A URL fragment that is ready for strict decoding.
#[derive(Debug)]
pub(super) struct RepairedUrl {
    pub(super) link: String,
    /// The keys that were dropped.
    pub(super) ignored: Vec<String>,
}

/// Repairs a URL fragment. Anything that cannot be repaired is left for the decoder to report.
///
/// # Errors
/// If a key has two different values.
pub(super) fn repair(text: &str) -> Result<RepairedUrl, InputError> {
    // Strip sentence punctuation, but keep a trailing `&=_-%` as evidence of truncation.
    let is_of_link = |last: char| last.is_ascii_alphanumeric() || "&=_-%".contains(last);
    let text = text.trim_end_matches(|last| !is_of_link(last));
    let mut ignored: Vec<String> = Vec::new();
    let mut parts: Vec<String> = Vec::new();
    let mut given: Vec<(&str, String)> = Vec::new();
    let is_truncated = text.ends_with('&');
    let pairs = text.split('&').filter(|part| !part.is_empty());
    for part in pairs.chain(is_truncated.then_some("")) {
        let pair = part.split_once('=');
        let Some((key, value)) = pair.and_then(|(key, value)| Some((run_key(key)?, value))) else {
            match part.split('=').next() {
                Some(key) if is_ignored_key(key) => ignored.push(key.to_owned()),
                _ => parts.push(part.to_owned()),
            }
            continue;
        };
        let value = repair_value(key, value);
        match given.iter().find(|&&(other, _)| other == key) {
            None => {
                parts.push(format!("{key}={value}"));
                given.push((key, value));
            }
            Some((_, other)) if *other == value => {}
            Some((_, other)) => {
                let found = format!(
                    "given twice, as {} and as {}",
                    excerpt_for_error(other),
                    excerpt_for_error(&value)
                );
                return Err(InputError::new(key, found, "one value"));
            }
        }
    }
    sort_by(&mut ignored, Ord::cmp);
    ignored.dedup();
    Ok(RepairedUrl {
        link: parts.join("&"),
        ignored,
    })
}

fn repair_value(key: &str, value: &str) -> String {
    match key {
        "act" if parse_acts(key, value).is_ok() => value.to_owned(),
        "do" if parse_story(key, value).is_ok() => value.to_owned(),
        "act" | "do" => {
            let actions: Vec<String> = value.split('_').map(normalize_action_case).collect();
            actions.join("_")
        }
        "mutations" => value.to_ascii_uppercase(),
        _ => {
            let value = value.to_ascii_lowercase();
            // The strict URL syntax has no percent sign.
            let setting = Setting::from_name(key).filter(|_| value.ends_with('%'));
            let number = setting.and_then(|setting| {
                let number = setting.parse_for_url(&value).ok()?;
                Some(setting.text_for_link(number))
            });
            number.unwrap_or(value)
        }
    }
}

/// Lowercases an action, but gives mutation, message type and invariant names their usual case.
pub(in crate::scenario) fn normalize_action_case(action: &str) -> String {
    let action = action.to_ascii_lowercase();
    let mut words: Vec<String> = Vec::new();
    for word in action.split('.') {
        let has = |verb: &str| words.iter().any(|word| word == verb);
        let named = if has("send") {
            word.to_owned()
        } else if (has("mutate") || has("disable-rule")) && word != "off" {
            word.to_ascii_uppercase()
        } else if has("filter") || has("hold") {
            let kinds: Vec<&str> = word.split('-').map(canonical_message_type).collect();
            kinds.join("-")
        } else {
            word.replace("violation-i", "violation-I")
        };
        words.push(named);
    }
    words.join(".")
}

/// Returns the canonical spelling of a message type, or `text` if it is not one.
fn canonical_message_type(text: &str) -> &str {
    let mut names = MessageKind::ALL.into_iter().map(MessageKind::name);
    let name = names.find(|name| name.eq_ignore_ascii_case(text));
    name.unwrap_or(text)
}
