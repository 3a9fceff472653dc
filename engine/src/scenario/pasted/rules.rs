//! Respells a rule that was typed among other settings, such as `rule-log=(view, length)`, in the words of a URL.
//! A comma or a space would otherwise end the value, and what comes before it may be a different rule.

use super::unescape::unescape_all;
use crate::error::InputError;
use crate::scenario::link::keys;
use crate::scenario::written::CHARACTERS_MAX;
use crate::vsr::written::RuleName;

/// # Errors
/// If a typed rule does not parse.
pub(in crate::scenario) fn with_url_rules(text: &str) -> Result<String, InputError> {
    let mut text = text.to_owned();
    for rule in RuleName::ALL {
        let Some(key) = text.to_ascii_lowercase().find(rule.key()) else {
            continue;
        };
        let after_key = text[key + rule.key().len()..].trim_start();
        let Some(rest) = after_key.strip_prefix(['=', ':']) else {
            continue;
        };
        let (start, length) = (text.len() - rest.len(), value_length(rest));
        let value = rest[..length].trim();
        // Words stay as they are, because a wrapped URL may continue them on its next line.
        let words = value.trim_end_matches(|c: char| !c.is_ascii_alphanumeric());
        if words.chars().all(|c| c.is_ascii_alphanumeric() || c == '.') {
            continue;
        }
        let expression = rule
            .read(value)
            .or_else(|_| rule.read(&unescape_all(value)))?;
        text.replace_range(start..start + length, &expression.url_value());
    }
    Ok(text)
}

/// A value ends with its line, at a single `&`, or before the next setting.
fn value_length(text: &str) -> usize {
    let is_end = |&(at, character): &(usize, char)| match character {
        '\n' => true,
        '&' => !text[..at].ends_with('&') && !text[at + 1..].starts_with('&'),
        ' ' | ',' | ';' => starts_with_pair(&text[at + 1..]),
        _ => false,
    };
    let end = text.char_indices().take(CHARACTERS_MAX + 1).find(is_end);
    end.map_or(text.len(), |(at, _)| at)
}

fn starts_with_pair(text: &str) -> bool {
    let mut rests = keys().filter_map(|key| text.strip_prefix(key));
    rests.any(|rest| rest.starts_with(['=', ':']) && !rest.starts_with("=="))
}
