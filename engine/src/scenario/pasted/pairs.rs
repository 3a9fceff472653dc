//! Repairs a pasted URL's `key=value` pairs: decodes each value, spells it as a generated URL does, and drops what is
//! not part of the run.

use vsr::collections::sort_by;
use vsr::message::MessageKind;
use vsr::written::RuleName;

use super::keys::{is_ignored_key, run_key};
use super::text::normalize_char;
use super::units::{starts_with_unit, with_joined_units};
use super::url::{key_of, percent_decode, split_pairs};
use crate::error::InputError;
use crate::scenario::link::{LINK_BYTES_MAX, parse_cursor, too_long_error, without_private};
use crate::scenario::problem::excerpt_for_error;
use crate::scenario::script::message_text::to_hex;
use crate::scenario::script::{parse_acts, parse_story};
use crate::scenario::setting::Setting;
use crate::scenario::written::{read_url_rule, rule_of_key};

/// Percent-encoding triples the length, and the decoder has the exact limit.
const ENCODED_BYTES_MAX: usize = 4 * LINK_BYTES_MAX;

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
/// If a key has two different values, or a value has a space or is an invalid rule.
pub(super) fn repair(fragment: &str) -> Result<RepairedUrl, InputError> {
    let mut ignored: Vec<String> = Vec::new();
    let encoded = own_pairs(split_pairs(fragment), &mut ignored);
    let split = Vec::from_iter(encoded.into_iter().flat_map(with_plain_separators));
    let pairs = own_pairs(split.iter().map(String::as_str).collect(), &mut ignored);
    let length: usize = pairs.iter().map(|pair| pair.len() + 1).sum();
    if length > ENCODED_BYTES_MAX {
        return Err(too_long_error(length - 1));
    }
    let mut parts: Vec<String> = Vec::new();
    let mut given: Vec<(&str, String)> = Vec::new();
    // A final `&` stays, as evidence of truncation.
    let is_truncated = fragment.ends_with('&') || pairs.last() == Some(&"");
    let pairs = pairs.into_iter().filter(|pair| !pair.is_empty());
    for part in pairs.chain(is_truncated.then_some("")) {
        let pair = part.split_once('=').and_then(|(key, value)| {
            Some((run_key(normalized(&percent_decode(key)).trim())?, value))
        });
        let Some((key, value)) = pair else {
            parts.push(percent_decode(part).into_owned());
            continue;
        };
        let value = repair_value(key, value)?;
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

/// Drops private and foreign pairs, and adds the foreign keys to `ignored`.
fn own_pairs<'a>(pairs: Vec<&'a str>, ignored: &mut Vec<String>) -> Vec<&'a str> {
    let mut pairs = without_private(pairs);
    for pair in &mut pairs {
        // Some programs append their own query, as in `seed=5?utm_source=chat`.
        let (own, appended) = pair.split_once('?').unwrap_or((pair, ""));
        if is_ignored_key(key_of(appended)) {
            ignored.push(key_of(appended).to_owned());
            *pair = own;
        }
    }
    let foreign = pairs.extract_if(.., |pair| is_ignored_key(key_of(pair)));
    ignored.extend(foreign.map(|pair| key_of(pair).to_owned()));
    pairs
}

/// Splits a pair whose `=` or `&` is percent-encoded. Any other stays encoded, since a rule's `%` may be a remainder.
fn with_plain_separators(pair: &str) -> Vec<String> {
    let decoded = percent_decode(pair);
    let pairs = split_pairs(&decoded);
    match pairs.len() == 1 && !percent_decode(key_of(pair)).contains('=') {
        true => vec![pair.to_owned()],
        false => Vec::from_iter(pairs.into_iter().map(str::to_owned)),
    }
}

fn repair_value(key: &str, encoded: &str) -> Result<String, InputError> {
    if let Some(rule) = rule_of_key(key) {
        return repair_rule(rule, encoded);
    }
    let decoded = percent_decode(encoded);
    let value = match key {
        "act" | "do" => plain_value(key, &with_hex_messages(&decoded)),
        _ => plain_value(key, &decoded),
    };
    if value.contains(char::is_whitespace) {
        let found = format!("a space interrupts {}", excerpt_for_error(&value));
        return Err(InputError::new(key, found, "one value, and no other text"));
    }
    let lowercase = value.to_ascii_lowercase();
    Ok(match key {
        "act" | "do" => {
            let actions = value.split('_').map(|action| repair_action(key, action));
            Vec::from_iter(actions).join("_")
        }
        "mutations" => value.to_ascii_uppercase(),
        // The page reads only ticks, so that durations have one parser.
        "at" => parse_cursor(&lowercase).map_or(lowercase, |at| at.url_value()),
        _ => {
            // The strict URL syntax has no percent sign.
            let setting = Setting::from_name(key).filter(|_| value.ends_with('%'));
            let number = setting.and_then(|setting| {
                let number = setting.parse_for_url(&lowercase).ok()?;
                Some(setting.text_for_link(number))
            });
            number.unwrap_or(lowercase)
        }
    })
}

fn normalized(text: &str) -> String {
    text.chars().filter_map(normalize_char).collect()
}

fn plain_value(key: &str, text: &str) -> String {
    with_joined_units(normalized(text).trim(), |_, unit| {
        starts_with_unit(key, unit)
    })
}

fn repair_rule(rule: RuleName, encoded: &str) -> Result<String, InputError> {
    let decoded = percent_decode(encoded);
    let (as_typed, as_decoded) = (read_url_rule(rule, encoded), read_url_rule(rule, &decoded));
    let is_ambiguous = match (&as_typed, &as_decoded) {
        // An encoder leaves no space, and most leave no comma.
        (Ok(typed), Ok(other)) => typed != other && !encoded.contains([' ', ',']),
        // A browser encodes the space of `(view, length%256)`, but not its `%`.
        (Err(_), Ok(_)) => encoded
            .split("%25")
            .skip(1)
            .any(|it| it.starts_with(char::is_numeric)),
        (_, Err(_)) => false,
    };
    if is_ambiguous {
        let found = format!(
            "the % in {} may be a remainder or percent-encoding",
            excerpt_for_error(encoded)
        );
        let expected = "mod for a remainder, as in x.mod.256, and no percent-encoding";
        return Err(InputError::new(rule.key(), found, expected));
    }
    Ok(as_typed.or(as_decoded)?.url_value())
}

/// Spells typed messages in hex, so that they keep their capitals, spaces and non-ASCII letters.
fn with_hex_messages(script: &str) -> String {
    let is_plain = |c| matches!(c, 'a'..='z' | '0'..='9' | '-');
    let is_punctuation = |c: char| c.is_ascii_punctuation() && c != '-';
    let respell = |action: &str| {
        let (before, arguments) = action.split_once(".send.c")?;
        let (client, rest) = arguments.split_once('.')?;
        let (text, group) = rest.split_at(rest.find(is_punctuation).unwrap_or(rest.len()));
        (!text.chars().all(is_plain))
            .then(|| format!("{before}.send.c{client}.hex.{}{group}", to_hex(text)))
    };
    let actions = script
        .split('_')
        .map(|action| respell(action).unwrap_or_else(|| action.to_owned()));
    Vec::from_iter(actions).join("_")
}

fn repair_action(key: &str, typed: &str) -> String {
    let action = match parse_story(key, typed) {
        Ok(_) => typed.to_owned(),
        Err(_) => normalize_action_case(typed),
    };
    // As for `at`, the page reads only ticks.
    match parse_acts(key, &action).as_deref() {
        Ok([timed]) if key == "act" && !action.starts_with(&format!("{}.", timed.tick)) => {
            timed.to_string()
        }
        _ => action,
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
