//! Splits one URL into its query and the `key=value` pairs of its run.

use std::borrow::Cow;

use percent_encoding::percent_decode_str;

use crate::scenario::private::is_private;
use crate::scenario::written::rule_of_key;

/// How often a whole URL may have been percent-encoded, as by a chat and then by an email filter's redirect.
const ENCODINGS_MAX: usize = 3;

/// A URL that has a run. Its values are still percent-encoded.
pub(super) struct Url {
    pub(super) query: String,
    /// The pairs that include `v`.
    pub(super) fragment: String,
    /// Whether those pairs follow a `?`, where `v` may be another site's parameter.
    pub(super) is_in_query: bool,
}

impl Url {
    /// Returns `None` if the text has no `v` key with a number.
    pub(super) fn parse(text: &str) -> Option<Self> {
        Self::parse_encoded(text, ENCODINGS_MAX)
    }

    fn parse_encoded(text: &str, encodings: usize) -> Option<Self> {
        let plain =
            Self::parse_fragment(text).or_else(|| text.split('#').find_map(Self::parse_pairs));
        if plain.is_some() || encodings == 0 || !text.contains('%') {
            return plain;
        }
        let parse = |text: &str| Self::parse_encoded(text, encodings - 1);
        let parts = || text.split_inclusive(['&', '#']);
        // A redirect has the URL as one value. Its other parameters are not the run's.
        let target = |part: &str| {
            let (_, value) = part.split_once('=').filter(|_| !may_be_private(part))?;
            let value = percent_decode(value.trim_end_matches(['&', '#']));
            value.contains("://").then(|| parse(&value))?
        };
        let decode = |part| match may_be_private(part) {
            true => Cow::Borrowed(part),
            false => percent_decode(part),
        };
        parts()
            .find_map(target)
            .or_else(|| parse(&String::from_iter(parts().map(decode))))
    }

    /// Reads the pairs after a `#`, which some programs turn into `%23`.
    fn parse_fragment(text: &str) -> Option<Self> {
        let hash = if text.contains('#') { "#" } else { "%23" };
        let starts = text.match_indices(hash).map(|(at, _)| at);
        let mut sections = starts.zip(text.split(hash).skip(1));
        let (at, _) = sections.find(|(_, section)| section.split('&').any(is_version))?;
        let (_, query) = text[..at].split_once('?').unwrap_or_default();
        Some(Self {
            query: query.to_owned(),
            fragment: text[at + hash.len()..].to_owned(),
            is_in_query: false,
        })
    }

    /// Reads pairs without a `#`. Other text may precede the first key, as in `--link=v=1`.
    fn parse_pairs(text: &str) -> Option<Self> {
        let first = text.split('&').next().unwrap_or_default();
        let is_own_key = |&at: &usize| {
            let before = first[..at].trim_end_matches('_');
            is_version(&first[at..]) && !before.ends_with(|c| is_key_character(c) || c == '.')
        };
        let mut versions = first.match_indices(['v', 'V']).map(|(at, _)| at);
        let start = match versions.find(is_own_key) {
            Some(at) if !may_be_private(first) => at,
            _ if text.split('&').any(is_version) => {
                key_of(first).trim_end_matches(is_key_character).len()
            }
            _ => return None,
        };
        Some(Self {
            query: String::new(),
            fragment: text[start..].to_owned(),
            is_in_query: text[..start].ends_with('?'),
        })
    }

    /// The last pair, with its key in lower case.
    pub(super) fn last_pair(&self) -> (String, &str) {
        let last = split_pairs(&self.fragment).pop().unwrap_or_default();
        let (key, value) = last.split_once('=').unwrap_or((last, ""));
        (key.to_ascii_lowercase(), value)
    }
}

/// Splits at each `&`, unless it is an operator of a typed rule.
pub(super) fn split_pairs(text: &str) -> Vec<&str> {
    let (mut pairs, mut start) = (Vec::new(), 0);
    for (at, _) in text.match_indices('&') {
        let pair = &text[start..at];
        let is_rule = rule_of_key(key_of(pair)).is_some();
        if !is_rule || (!pair.ends_with('&') && leading_key(&text[at + 1..]).is_some()) {
            pairs.push(pair);
            start = at + 1;
        }
    }
    pairs.push(&text[start..]);
    pairs
}

/// The key, known or not, of the pair that the text starts with.
pub(super) fn leading_key(text: &str) -> Option<&str> {
    let rest = text.trim_start_matches(is_key_character);
    let key = &text[..text.len() - rest.len()];
    (!key.is_empty() && rest.starts_with('=') && !rest.starts_with("==")).then_some(key)
}

pub(super) fn key_of(pair: &str) -> &str {
    pair.split('=').next().unwrap_or_default()
}

pub(in crate::scenario) fn percent_decode(text: &str) -> Cow<'_, str> {
    percent_decode_str(text).decode_utf8_lossy()
}

pub(in crate::scenario) fn is_key_character(character: char) -> bool {
    character.is_ascii_alphanumeric() || "-_".contains(character)
}

/// A private value may quote a run, so it is never searched for one. An address may precede the pair.
fn may_be_private(pair: &str) -> bool {
    let key = key_of(pair).rsplit('?').next().unwrap_or_default();
    is_private(&key.to_ascii_lowercase(), true)
}

/// Whether the text starts with `v=` and a number. Other sites also have a `v`, as in `watch?v=3xY`.
fn is_version(text: &str) -> bool {
    let value = text
        .strip_prefix(['v', 'V'])
        .and_then(|it| it.strip_prefix('='));
    value.is_some_and(|value| {
        let rest = value.trim_start_matches(|c: char| c.is_ascii_digit());
        rest.len() < value.len() && !rest.starts_with(|c: char| c.is_alphanumeric() || c == '%')
    })
}
