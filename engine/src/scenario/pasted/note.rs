//! The sender's note: a line of plain text in the `note` parameter of a share URL's query. The page has the same
//! rules, in `web/pure/share/note.js`. Unstable.

use std::borrow::Cow;
use std::fmt::Write as _;
use std::ops::Range;

use crate::error::InputError;

/// In Unicode code points.
const LENGTH_MAX: usize = 280;
const KEY: &str = "note=";

/// Returns the first note in a text, without the characters that control a terminal or reorder the text around them.
///
/// # Errors
/// If the note is too long.
pub fn sender_note(text: &str) -> Result<Option<String>, InputError> {
    let Some(range) = note_ranges(text).next() else {
        return Ok(None);
    };
    let decoded = decode(&join_lines(&text[range])).replace("\r\n", " ");
    let cleaned = String::from_iter(decoded.chars().filter_map(clean));
    let note = cleaned.trim();
    match note.chars().count() {
        0 => Ok(None),
        1..=LENGTH_MAX => Ok(Some(note.to_owned())),
        length => Err(InputError::new(
            "the sender's note",
            format!("{length} characters"),
            format!("at most {LENGTH_MAX}"),
        )),
    }
}

/// Returns a run's URL with a note, relative to the site. Only letters and digits are left as they are, since Markdown
/// and chat apps read most punctuation.
#[must_use]
pub fn url_with_note(link: &str, note: &str) -> String {
    let mut url = format!("?{KEY}");
    for byte in note.bytes() {
        match byte.is_ascii_alphanumeric() {
            true => url.push(byte.into()),
            false => _ = write!(url, "%{byte:02X}"),
        }
    }
    format!("{url}#{link}")
}

/// A note may quote a run, so it must be taken out before the text is searched for one.
pub(super) fn without_notes(text: &str) -> Cow<'_, str> {
    let (mut rest, mut end) = (String::new(), 0);
    for range in note_ranges(text) {
        rest += &text[end..range.start];
        end = range.end;
    }
    match end {
        0 => Cow::Borrowed(text),
        _ => Cow::Owned(rest + &text[end..]),
    }
}

/// Finds the value of the first `note` in each query that a run follows.
fn note_ranges(text: &str) -> impl Iterator<Item = Range<usize>> {
    let mut next = 0;
    text.match_indices('#').filter_map(move |(hash, _)| {
        let start = std::mem::replace(&mut next, hash + 1);
        let range = note_in(&text[start..hash]).filter(|_| starts_with_key(&text[next..]))?;
        Some(start + range.start..start + range.end)
    })
}

/// Finds the note in the query at the end of a text.
fn note_in(text: &str) -> Option<Range<usize>> {
    let is_whitespace = |c: char| c.is_ascii_whitespace();
    // Only the note's own value may have spaces, so it starts in or just before the last word.
    let last_space = text.rfind(is_whitespace).unwrap_or(0);
    let (from, _) = text
        .rmatch_indices(KEY)
        .filter(|&(at, _)| {
            let before = &text[..at];
            before.ends_with(['?', '&']) || before.ends_with("&amp;")
        })
        .reduce(|later, earlier| {
            if earlier.0 > last_space {
                earlier
            } else {
                later
            }
        })?;
    let from = from + KEY.len();
    let until = text[from..].find('&').map_or(text.len(), |at| from + at);
    let value = &text[from..until];
    // The parameter of some other URL, followed by prose.
    let is_prose = last_space >= until
        || value.contains(is_whitespace) && value.contains("://")
        || value.contains('\n') && join_lines(value).contains(is_whitespace);
    (!is_prose).then_some(from..until)
}

fn starts_with_key(fragment: &str) -> bool {
    let rest = fragment.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || c == '-');
    rest.len() < fragment.len() && (rest.starts_with('=') || rest.starts_with("%3D"))
}

/// Undoes the wrapping and quoting of an email.
fn join_lines(value: &str) -> String {
    let lines = value.split('\n');
    String::from_iter(lines.map(|line| line.trim_start_matches(['>', ' ', '\t']).trim_ascii_end()))
}

/// Decodes as a browser does: `+` is a space, a stray `%` stays, and bad UTF-8 is replaced.
fn decode(value: &str) -> String {
    let digit = |byte: &u8| u8::try_from(char::from(*byte).to_digit(16)?).ok();
    let (mut bytes, mut rest) = (Vec::new(), value.as_bytes());
    while let [first, after @ ..] = rest {
        rest = after;
        if let (b'%', [high, low, after @ ..]) = (first, after)
            && let Some((high, low)) = digit(high).zip(digit(low))
        {
            bytes.push(high * 16 + low);
            rest = after;
        } else {
            bytes.push(if *first == b'+' { b' ' } else { *first });
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

fn clean(c: char) -> Option<char> {
    match c {
        '\t'..='\r' | '\u{85}' | '\u{2028}' | '\u{2029}' => Some(' '),
        // Unicode's `Bidi_Control`, and the byte order mark.
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' => None,
        '\u{2066}'..='\u{2069}' | '\u{feff}' => None,
        _ => Some(c).filter(|c| !c.is_control()),
    }
}

#[cfg(test)]
mod tests {
    use super::{sender_note, url_with_note};
    use crate::scenario::find_link;

    const LINK: &str = "v=1&seed=7&at=40";

    fn note_of(query: &str) -> Option<String> {
        sender_note(&format!("https://vsr.test/{query}#{LINK}")).unwrap()
    }

    #[test]
    fn a_note_survives_a_url_and_leaves_its_run_alone() {
        for note in [
            "Compare #v=1&seed=9&at=5 with rule-log=(view, length)",
            "50% & a+b = 主节点 👩‍👩‍👧 می‌میرد؟",
        ] {
            let url = url_with_note(LINK, note);
            let in_prose = format!("See [the run](https://vsr.test/{url}).");
            for text in [in_prose.replace('&', "&amp;"), in_prose, url] {
                assert_eq!(sender_note(&text).unwrap().as_deref(), Some(note));
                assert_eq!(find_link(&text).unwrap().link, LINK);
            }
        }
    }

    #[test]
    fn a_note_is_one_line_of_text_however_it_was_encoded() {
        for (query, note) in [
            (
                "?note=+a%0D%0Ab%09c%1B[2J%C2%9B%07%E2%80%AEd%E2%81%A7",
                "a b c[2Jd",
            ),
            ("?view=messages&note=a+b%2Bc&note=second", "a b+c"),
            ("?note=100%+%zz%E4%B8&view=messages", "100% %zz\u{fffd}"),
            ("?note=by hand", "by hand"),
            ("?note=wrap%2\r\n> 0ped", "wrap ped"),
            ("?note=no and https://vsr.test/?note=yes", "yes"),
        ] {
            assert_eq!(note_of(query).as_deref(), Some(note), "{query}");
        }
        for query in [
            "",
            "?note=%20",
            "?footnote=no",
            "?note=no and https://vsr.test/",
            "?note=no&a=b and ",
            "?note=no#top https://vsr.test/",
        ] {
            assert_eq!(note_of(query), None, "{query}");
        }
    }

    #[test]
    fn a_note_of_over_280_characters_is_refused_but_not_its_run() {
        let url = |length| url_with_note(LINK, &"🙂".repeat(length));
        assert!(sender_note(&url(280)).is_ok());
        assert_eq!(sender_note(&url(281)).unwrap_err().found, "281 characters");
        assert_eq!(find_link(&url(20_000)).unwrap().link, LINK);
    }
}
