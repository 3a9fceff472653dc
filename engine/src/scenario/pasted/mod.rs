//! Finds the run in a share URL, or in other text that has one: prose, an email, HTML, a command or a report.
//!
//! `scan` decides where a URL ends, `url` finds its pairs, and `pairs` repairs them for the strict decoder. Input that
//! could mean two different runs is an error.

pub(super) mod keys;
mod note;
mod pairs;
mod scan;
pub(super) mod text;
pub(super) mod units;
pub(super) mod url;

use super::link::decode;
use super::problem::excerpt_for_error;
use super::run::Run;
use crate::error::InputError;
pub use note::{sender_note, url_with_note};
pub(super) use pairs::normalize_action_case;
use pairs::{RepairedUrl, repair};
use scan::{UrlMatch, find_in_prose, find_matches};
pub use text::plain_text;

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
    best_candidate(text, find_matches)?.link
}

/// Like [`find_link`], for a text that is known to allow a remark after its URL.
pub(super) fn find_link_in_prose(text: &str) -> Result<FoundLink, InputError> {
    best_candidate(text, find_in_prose)?.link
}

/// Whether [`find_link`] fails because two URLs in the text encode different runs.
#[must_use]
pub fn has_different_runs(text: &str) -> bool {
    best_candidate(text, find_matches).is_ok_and(|best| best.is_ambiguous)
}

/// Returns the decoded value of a page's parameter, such as `note`, from the first share URL in a text that has it.
/// New URLs have private parameters in the fragment, and stored ones in the query.
#[must_use]
pub fn url_parameter(text: &str, key: &str) -> Option<String> {
    let matches = find_matches(&text::plain_text(text));
    let parts = matches
        .iter()
        .flat_map(|it| [&it.url.fragment, &it.url.query]);
    let mut pairs = parts.flat_map(|part| part.split('&'));
    let encoded = pairs.find_map(|pair| pair.strip_prefix(key)?.strip_prefix('='))?;
    Some(url::percent_decode(&encoded.replace('+', " ")).into_owned())
}

fn best_candidate(text: &str, find: fn(&str) -> Vec<UrlMatch>) -> Result<Candidate, InputError> {
    if text.len() > TEXT_BYTES_MAX {
        let found = format!("{} bytes of text", text.len());
        let expected = format!("at most {TEXT_BYTES_MAX}");
        return Err(InputError::new("URL", found, expected));
    }
    let text = text::plain_text(text);
    let matches = find(&text);
    let mut candidates = Vec::from_iter(
        matches
            .iter()
            .filter(|it| !is_cut_copy(it, &matches))
            .map(Candidate::new),
    );
    drop_variants(&mut candidates);
    let best = candidates.into_iter().reduce(Candidate::keep_best);
    best.ok_or_else(|| no_url_error(&text))
}

/// Whether the text also has this interrupted URL in one piece, as when a reply quotes and wraps it.
fn is_cut_copy(cut: &UrlMatch, all: &[UrlMatch]) -> bool {
    let is_original =
        |it: &UrlMatch| it.interruption.is_none() && it.url.fragment.starts_with(&cut.url.fragment);
    cut.interruption.is_some() && all.iter().any(is_original)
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
    fn new(url_match: &UrlMatch) -> Self {
        let link = match &url_match.interruption {
            Some(error) => Err(error.clone()),
            None if url_match.is_shortened => {
                let expected = "the full URL (this one looks truncated)";
                Err(InputError::new("URL", "ends with an ellipsis", expected))
            }
            None => read_pairs(&url_match.url.fragment),
        };
        Self {
            rank: Rank::classify(url_match),
            link,
            is_ambiguous: false,
        }
    }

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
    /// One that may be the intended URL, so another must not silently take its place.
    Interrupted,
}

impl Rank {
    fn classify(url_match: &UrlMatch) -> Self {
        match url_match.url.fragment.contains('&') {
            _ if url_match.url.is_in_query => Self::Query,
            _ if url_match.is_shortened => Self::Shortened,
            true if url_match.interruption.is_some() => Self::Interrupted,
            true => Self::Complete,
            false => Self::VersionOnly,
        }
    }
}

/// Decodes text that consists only of `key=value` pairs joined by `&`.
pub(super) fn read_pairs(text: &str) -> Result<FoundLink, InputError> {
    let RepairedUrl { link, ignored } = repair(text)?;
    Ok(FoundLink {
        run: decode(&link)?,
        link,
        passed_over: (!ignored.is_empty()).then(|| format!("ignored {}", ignored.join(", "))),
    })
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
    if text.contains("v=3D1") {
        let expected = "the URL as an email program shows it";
        return InputError::new("URL", "quoted-printable text, with =3D for =", expected);
    }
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
mod boundary_tests;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod url_end_tests;
