//! Extracts a share URL from pasted text: prose, email, HTML, a command or a run's JSON. Repairs line
//! wrapping, changed case and foreign query keys before strict decoding. Input that could mean two runs is an
//! error.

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
use pairs::{Mended, mended};
use place::{BYTES_MAX, Place, places};

/// How many links are looked at; who saved more than that in one text means none of them.
const PLACES_MAX: usize = 1_000;

/// Longest text that is looked through. The link in it has a limit of its own.
pub const TEXT_BYTES_MAX: usize = 16 << 20;

/// A link that was found in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundLink {
    /// What it means.
    pub run: Run,
    /// Its text in the form that is decoded.
    pub link: String,
    /// What was passed over in it, in a few words.
    pub passed_over: Option<String>,
}

/// Finds the link in a text and reads it.
///
/// # Errors
/// If there is none, if it is wrong, or if the text holds several that mean different runs.
pub fn find_link(text: &str) -> Result<FoundLink, InputError> {
    if text.len() > TEXT_BYTES_MAX {
        let found = format!("{} bytes of text", text.len());
        let expected = format!("at most {TEXT_BYTES_MAX}");
        return Err(InputError::new("URL", found, expected));
    }
    let text = coding::undone(&messages::with_hex_messages(text));
    let text = listed(&text).unwrap_or(text);
    let mut best: Option<Candidate> = None;
    for place in places(&text).take(PLACES_MAX) {
        let candidate = Candidate {
            rank: Rank::of(&place),
            link: read(&place),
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

/// What a text has shown so far.
struct Candidate {
    rank: Rank,
    link: Result<FoundLink, InputError>,
    /// Whether two links were equally likely.
    is_clash: bool,
}

impl Candidate {
    /// Takes the other one where it is likelier.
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

/// How likely it is that a place is meant, the likeliest last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// In the query of an address, where sites have their own versions.
    Query,
    /// The key that all links have, and no other.
    FormAlone,
    /// The part of a link that a site shows.
    Shortened,
    /// A link.
    Link,
}

impl Rank {
    fn of(place: &Place) -> Self {
        match place.sure().contains('&') {
            _ if place.is_query => Self::Query,
            _ if place.is_shortened => Self::Shortened,
            true => Self::Link,
            false => Self::FormAlone,
        }
    }
}

/// Reads the link at a place: the likeliest of its readings that is a run, else what is wrong with what
/// surely belongs to it.
fn read(place: &Place) -> Result<FoundLink, InputError> {
    // These stand at the end of each link that a build writes.
    let last = place.sure().rsplit('&').next().unwrap_or_default();
    if place.is_shortened && !last.starts_with("epoch=") && !last.starts_with("hash=") {
        let expected = "the full URL (this one looks truncated)";
        return Err(InputError::new("URL", "ends with an ellipsis", expected));
    }
    let mut readings = place.readings().map(read_text);
    readings
        .find_map(Result::ok)
        .map_or_else(|| read_text(place.sure()), Ok)
}

/// Reads text that consists only of `key=value` pairs joined by `&`.
pub(super) fn read_pairs(text: &str) -> Result<FoundLink, InputError> {
    read_text(&coding::undone(text))
}

fn read_text(text: &str) -> Result<FoundLink, InputError> {
    if text.len() > BYTES_MAX {
        // Whatever is in it, it is refused for its length.
        decode(text)?;
    }
    let Mended { link, left_out } = mended(text)?;
    Ok(FoundLink {
        run: decode(&link)?,
        link,
        passed_over: (!left_out.is_empty()).then(|| format!("ignored {}", left_out.join(", "))),
    })
}

/// The link of a text that is nothing but a list of pairs, one a line for instance.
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

/// What is said of a text without a link. Pairs alone lack their form.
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
