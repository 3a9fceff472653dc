//! Extracts a share URL from pasted text: prose, email, HTML, a command or a run's JSON. Repairs
//! line wrapping, changed case and tracking parameters before strict decoding. Input that could
//! mean two different runs is an error.

mod belonging;
pub(super) mod coding;
mod keys;
mod messages;
mod pairs;
mod place;

use super::link::decode;
use super::problem::shown;
use super::run::Run;
use crate::error::InputError;
pub use coding::text_from_bytes;
pub(super) use pairs::small_action;
use pairs::{Mended, mended};
use place::{BYTES_MAX, Place, places};

/// The maximum number of URLs examined in one text. A text with more does not single out one run.
const PLACES_MAX: usize = 1_000;

/// The maximum length of the text to search. The URL in it has a separate limit.
pub const TEXT_BYTES_MAX: usize = 16 << 20;

/// A share URL found in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundLink {
    /// The decoded run.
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
    if text.len() > TEXT_BYTES_MAX {
        let found = format!("{} bytes of text", text.len());
        let expected = format!("at most {TEXT_BYTES_MAX}");
        return Err(InputError::new("URL", found, expected));
    }
    let text = coding::undone(&messages::with_hex_messages(text));
    let text = listed(&text).unwrap_or(text);
    let mut best: Option<Candidate> = None;
    for url_match in places(&text).take(PLACES_MAX) {
        let candidate = Candidate {
            rank: Rank::of(&url_match),
            link: read(&url_match),
            is_clash: false,
        };
        let best = match &mut best {
            Some(best) => best.or(candidate),
            none => none.insert(candidate),
        };
        if best.is_clash && best.rank == Rank::Link {
            break;
        }
    }
    best.map_or_else(|| Err(none_in(&text)), |best| best.link)
}

/// A possible result of the search for a URL.
struct Candidate {
    rank: Rank,
    link: Result<FoundLink, InputError>,
    /// Whether two URLs of this rank encode different runs.
    is_clash: bool,
}

impl Candidate {
    /// Replaces `self` with `other` if that ranks higher, or has the same rank and is the only
    /// valid one.
    fn or(&mut self, other: Self) -> &Self {
        match (&self.link, &other.link) {
            _ if other.rank > self.rank => *self = other,
            _ if other.rank < self.rank || self.is_clash => {}
            (Err(_), Ok(_)) => *self = other,
            (Ok(one), Ok(another)) if one.run != another.run => {
                self.link = Err(two_links(&one.link, &another.link));
                self.is_clash = true;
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
    FormAlone,
    /// A URL that was truncated with an ellipsis for display.
    Shortened,
    /// A complete share URL.
    Link,
}

impl Rank {
    fn of(url_match: &Place) -> Self {
        match url_match.sure().contains('&') {
            _ if url_match.is_query => Self::Query,
            _ if url_match.is_shortened => Self::Shortened,
            true => Self::Link,
            false => Self::FormAlone,
        }
    }
}

/// Decodes the most likely valid extent of a matched URL. If none is valid, returns the error for
/// the part that certainly belongs to the URL.
fn read(url_match: &Place) -> Result<FoundLink, InputError> {
    // Generated URLs always end with one of these keys.
    let last = url_match.sure().rsplit('&').next().unwrap_or_default();
    if url_match.is_shortened && !last.starts_with("epoch=") && !last.starts_with("hash=") {
        let expected = "the full URL (this one looks truncated)";
        return Err(InputError::new("URL", "ends with an ellipsis", expected));
    }
    let mut readings = url_match.readings().map(read_text);
    readings
        .find_map(Result::ok)
        .map_or_else(|| read_text(url_match.sure()), Ok)
}

/// Decodes text that consists only of `key=value` pairs joined by `&`.
pub(super) fn read_pairs(text: &str) -> Result<FoundLink, InputError> {
    read_text(&coding::undone(text))
}

fn read_text(text: &str) -> Result<FoundLink, InputError> {
    if text.len() > BYTES_MAX {
        // Fails with the length error, without repairing the text first.
        decode(text)?;
    }
    let Mended { link, left_out } = mended(text)?;
    Ok(FoundLink {
        run: decode(&link)?,
        link,
        passed_over: (!left_out.is_empty()).then(|| format!("ignored {}", left_out.join(", "))),
    })
}

/// If the text is only whitespace-separated `key=value` pairs, joins them with `&`.
fn listed(text: &str) -> Option<String> {
    let is_pair = |word: &str| {
        let key = word.split_once('=').and_then(|(key, _)| keys::own_key(key));
        key.is_some() && !word.contains('&')
    };
    let words = || text.split_whitespace();
    (words().nth(1).is_some() && words().all(is_pair))
        .then(|| words().collect::<Vec<_>>().join("&"))
}

fn two_links(one: &str, other: &str) -> InputError {
    let found = format!("two different URLs, {} and {}", shown(one), shown(other));
    InputError::new("URL", found, "only one")
}

/// Builds the error for a text without a share URL. If the text has known keys, the error is that
/// `v=` is missing.
fn none_in(text: &str) -> InputError {
    let mut words = text.split(|letter: char| letter.is_whitespace() || "#\"'<>?".contains(letter));
    let pairs = words.find(|word| {
        let mut keys = word.split('&').filter_map(|pair| pair.split_once('='));
        keys.any(|(key, _)| keys::own_key(key).is_some_and(|key| key != "v"))
    });
    match pairs.map(decode) {
        Some(Err(error)) => error,
        _ => InputError::new(
            "URL",
            format!("no run found in {}", shown(text.trim())),
            "a URL containing a run, such as v=1&seed=211",
        ),
    }
}

#[cfg(test)]
mod broken_tests;
#[cfg(test)]
mod tests;
