//! Extracts a share URL from pasted text: prose, email, HTML, a command or a run's JSON. Repairs
//! line wrapping, changed case and tracking parameters before strict decoding. Input that could
//! mean two different runs is an error.

mod continuation;
mod keys;
mod messages;
mod note;
mod pairs;
mod rules;
mod scan;
pub(super) mod unescape;

use super::link::decode;
use super::problem::excerpt_for_error;
use super::run::Run;
use crate::error::InputError;
pub use note::{sender_note, url_with_note};
pub(super) use pairs::normalize_action_case;
use pairs::{RepairedUrl, repair};
pub(super) use rules::{Within, respell_rules};
use scan::{BYTES_MAX, UrlMatch, find_matches};
pub use unescape::text_from_bytes;

/// The maximum number of URLs examined in one text.
const URLS_MAX: usize = 1_000;

/// The maximum length of the text to search. The URL in it has a separate limit.
pub const TEXT_BYTES_MAX: usize = 16 << 20;

/// A share URL found in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundLink {
    pub run: Run,
    /// The repaired URL fragment that was decoded.
    pub link: String,
    /// A notice that lists the ignored keys, such as "ignored fbclid".
    pub passed_over: Option<String>,
}

/// Finds a share URL in a text and decodes it.
///
/// # Errors
/// If there is no URL, the URL is invalid, or several URLs encode different runs.
pub fn find_link(text: &str) -> Result<FoundLink, InputError> {
    best_candidate(text)?.link
}

/// Whether [`find_link`] fails because two URLs in the text encode different runs. Unstable.
#[must_use]
pub fn has_different_runs(text: &str) -> bool {
    best_candidate(text).is_ok_and(|best| best.is_ambiguous)
}

fn best_candidate(text: &str) -> Result<Candidate, InputError> {
    if text.len() > TEXT_BYTES_MAX {
        let found = format!("{} bytes of text", text.len());
        let expected = format!("at most {TEXT_BYTES_MAX}");
        return Err(InputError::new("URL", found, expected));
    }
    let text = messages::with_hex_messages(&note::without_notes(text));
    let text = with_url_rules(&text, Within::Text)?;
    let text = join_listed_pairs(&text).unwrap_or(text);
    let matches = find_matches(&text).take(URLS_MAX);
    let mut candidates = Vec::from_iter(matches.map(|url_match| Candidate {
        rank: Rank::classify(&url_match),
        link: decode_match(&url_match),
        is_ambiguous: false,
    }));
    drop_variants(&mut candidates);
    let best = candidates.into_iter().reduce(Candidate::keep_best);
    best.ok_or_else(|| no_url_error(&text))
}

/// Unescapes a text, and spells its rules as a URL does.
pub(super) fn with_url_rules(text: &str, within: Within) -> Result<String, InputError> {
    let text = unescape::unescape_all(&rules::with_wide_remainders(text)?);
    Ok(respell_rules(&text, within))
}

/// A run's report also links to that run without each cause of its outage. Those URLs have no hash, and otherwise differ only
/// in their actions.
fn drop_variants(candidates: &mut Vec<Candidate>) {
    let mut runs = candidates
        .iter()
        .filter_map(|it| Some(&it.link.as_ref().ok()?.run));
    let Some(reported) = runs.find(|run| run.expected_hash.is_some()).cloned() else {
        return;
    };
    let is_variant = |run: &Run| {
        run.acts != reported.acts
            && *run
                == Run {
                    acts: run.acts.clone(),
                    expected_hash: None,
                    ..reported.clone()
                }
    };
    candidates.retain(|it| !it.link.as_ref().is_ok_and(|found| is_variant(&found.run)));
}

/// A possible result of the search for a URL.
struct Candidate {
    rank: Rank,
    link: Result<FoundLink, InputError>,
    /// Whether two equally likely URLs encode different runs.
    is_ambiguous: bool,
}

impl Candidate {
    /// Keeps the more likely URL or, on a tie, the valid one. Two different runs are an error.
    fn keep_best(mut self, other: Self) -> Self {
        match (&self.link, &other.link) {
            _ if other.rank > self.rank => self = other,
            _ if other.rank < self.rank || self.is_ambiguous => {}
            (Err(_), Ok(_)) => self = other,
            (Ok(one), Ok(another)) if one.run != another.run => {
                self.link = Err(two_urls_error(&one.link, &another.link));
                self.is_ambiguous = true;
            }
            _ => {}
        }
        self
    }
}

/// How likely a match is to be the intended URL, from least to most likely.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// In the query string of a URL, where `v=` may be another site's parameter.
    Query,
    /// Only the `v=` key, with no other pairs.
    VersionOnly,
    /// A URL that was truncated with an ellipsis for display.
    Shortened,
    /// A complete share URL.
    Complete,
}

impl Rank {
    fn classify(url_match: &UrlMatch) -> Self {
        match url_match.certain_text().contains('&') {
            _ if url_match.is_query => Self::Query,
            _ if url_match.is_shortened => Self::Shortened,
            true => Self::Complete,
            false => Self::VersionOnly,
        }
    }
}

/// Decodes the first valid candidate for a possibly line-wrapped URL, or returns an error for the
/// part that certainly belongs to it.
fn decode_match(url_match: &UrlMatch) -> Result<FoundLink, InputError> {
    // A generated URL that is not truncated ends with `epoch=` or `hash=`.
    let last = url_match
        .certain_text()
        .rsplit('&')
        .next()
        .unwrap_or_default();
    if url_match.is_shortened && !last.starts_with("epoch=") && !last.starts_with("hash=") {
        let expected = "the full URL (this one looks truncated)";
        return Err(InputError::new("URL", "ends with an ellipsis", expected));
    }
    if let Some(dropped) = &url_match.dropped_pairs {
        let found = format!(
            "a space or another character interrupts it before {}",
            excerpt_for_error(dropped)
        );
        let expected = "letters, digits, and . _ - & = only";
        return Err(InputError::new("URL", found, expected));
    }
    let mut readings = url_match.candidates().map(repair_and_decode);
    readings
        .find_map(Result::ok)
        .map_or_else(|| repair_and_decode(url_match.certain_text()), Ok)
}

/// Decodes text that consists only of `key=value` pairs joined by `&`.
pub(super) fn read_pairs(text: &str) -> Result<FoundLink, InputError> {
    repair_and_decode(&unescape::unescape_all(text))
}

fn repair_and_decode(text: &str) -> Result<FoundLink, InputError> {
    if text.len() > BYTES_MAX {
        // Fails with the length error, without repairing the text first.
        decode(text)?;
    }
    let RepairedUrl { link, ignored } = repair(text)?;
    Ok(FoundLink {
        run: decode(&link)?,
        link,
        passed_over: (!ignored.is_empty()).then(|| format!("ignored {}", ignored.join(", "))),
    })
}

/// If the text is only whitespace-separated `key=value` pairs, joins them with `&`.
fn join_listed_pairs(text: &str) -> Option<String> {
    let is_pair = |word: &str| {
        let key = word.split_once('=').and_then(|(key, _)| keys::run_key(key));
        key.is_some() && !word.contains('&')
    };
    let words = || text.split_whitespace();
    (words().nth(1).is_some() && words().all(is_pair))
        .then(|| words().collect::<Vec<_>>().join("&"))
}

fn two_urls_error(one: &str, other: &str) -> InputError {
    let found = format!(
        "two different URLs, {} and {}",
        excerpt_for_error(one),
        excerpt_for_error(other)
    );
    InputError::new("URL", found, "only one")
}

/// Builds the error for a text without a share URL. If it has URL keys, reports the missing `v=`.
fn no_url_error(text: &str) -> InputError {
    let mut words = text.split(|c: char| c.is_whitespace() || "#\"'<>?".contains(c));
    let pairs = words.find(|word| {
        let mut keys = word.split('&').filter_map(|pair| pair.split_once('='));
        keys.any(|(key, _)| keys::run_key(key).is_some_and(|key| key != "v"))
    });
    match pairs.map(decode) {
        Some(Err(error)) => error,
        _ => InputError::new(
            "URL",
            format!("no run found in {}", excerpt_for_error(text.trim())),
            "a URL containing a run, such as v=1&seed=211",
        ),
    }
}

#[cfg(test)]
mod tests;
#[cfg(test)]
mod wrapping_tests;
