//! The sender's note: a line of plain text in a share URL's `note` parameter. The page has the same rules, in
//! `web/pure/share/note.js`.

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};

use super::url_parameter;
use crate::error::InputError;

/// In Unicode code points.
const LENGTH_MAX: usize = 280;
const NOTE_KEY: &str = "note";

/// Returns the first note in a text, without the characters that control a terminal or reorder the text around them.
///
/// # Errors
/// If the note is too long.
pub fn sender_note(text: &str) -> Result<Option<String>, InputError> {
    let given = url_parameter(text, NOTE_KEY).unwrap_or_default();
    let decoded = given.replace("\r\n", " ");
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
    format!(
        "#{link}&{NOTE_KEY}={}",
        utf8_percent_encode(note, NON_ALPHANUMERIC)
    )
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
    fn the_fragments_note_replaces_the_querys() {
        for (url, note) in [
            ("?note=old#v=1&note=new+one&seed=7", Some("new one")),
            ("?note=old#note=new&v=1", Some("new")),
            ("?note=old#v=1&note=", None),
            ("?note=old#v=1&name=A", Some("old")),
            (
                "?note=Why%20so%20slow%3F%23v=1&seed=7",
                Some("Why so slow?"),
            ),
            ("#v=1&text=eJz&note=Why?", Some("Why?")),
            ("v=1&note=by hand", Some("by hand")),
            (
                "https://vsr.test/#v=1&note=Why so slow?",
                Some("Why so slow?"),
            ),
            ("https://vsr.test/#v=1&note=It's slow", Some("It's slow")),
            (
                "https://vsr.test/#v=1&note=Too%20slow look at this",
                Some("Too slow"),
            ),
            ("See https://vsr.test/#v=1&note=Hi look at this", Some("Hi")),
            ("See https://vsr.test/#v=1&note=太慢 now", Some("太慢")),
            (
                "https://r.test/?url=https%3A%2F%2Fvsr.test%2F%23v%3D1%26note%3Da%2526b&note=no",
                Some("a&b"),
            ),
        ] {
            assert_eq!(sender_note(url).unwrap().as_deref(), note, "{url}");
        }
    }

    #[test]
    fn a_stored_url_keeps_a_parameter_with_a_semicolon() {
        let url = format!("https://vsr.test/?vary=replicas=3,5;clients=1,2#{LINK}");
        let vary = super::url_parameter(&url, "vary");
        assert_eq!(vary.as_deref(), Some("replicas=3,5;clients=1,2"));
    }

    #[test]
    fn a_note_of_over_280_characters_is_refused_but_not_its_run() {
        let url = |length| url_with_note(LINK, &"🙂".repeat(length));
        assert!(sender_note(&url(280)).is_ok());
        assert_eq!(sender_note(&url(281)).unwrap_err().found, "281 characters");
        assert_eq!(find_link(&url(20_000)).unwrap().link, LINK);
    }
}
