//! Turns a paste into plain text.

use pulldown_cmark::{Event, Parser};

/// What HTML and Markdown write for the characters in a URL, in the order in which they are replaced.
const ESCAPES: [(&str, &str); 6] = [
    // HTML may have been escaped more than once.
    ("&amp;amp;", "&"),
    ("&amp;", "&"),
    ("\\&", "&"),
    ("\\_", "_"),
    ("\r\n", "\n"),
    // A long URL in a generated regression test.
    ("\\\n        ", ""),
];

/// Removes escapes, and invisible and lookalike characters.
#[doc(hidden)]
#[must_use]
pub fn plain_text(text: &str) -> String {
    let replace = |text: String, (escape, plain): (&str, &str)| text.replace(escape, plain);
    // UTF-16 that was decoded as UTF-8 has NULs inside its escapes.
    let unescaped = ESCAPES.into_iter().fold(text.replace('\0', ""), replace);
    let decoded = without_entities(&unescaped);
    let plain = decoded.chars().filter_map(|character| match character {
        // A tab separates columns. The others are part of a word or an emoji in a message or a note.
        '\t' | '\u{200c}' | '\u{200d}' | '\u{fe0f}' => Some(character),
        _ => normalize_char(character),
    });
    plain.collect()
}

/// Decodes HTML entities. Markdown has the same ones.
fn without_entities(text: &str) -> String {
    let (mut plain, mut copied) = (String::new(), 0);
    for (at, _) in text.match_indices('&') {
        let name = &text[at + 1..];
        let rest = name.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || c == '#');
        if let Some(rest) = rest.strip_prefix(';') {
            plain += &text[copied..at];
            copied = text.len() - rest.len();
            for event in Parser::new(&text[at..copied]) {
                if let Event::Text(decoded) = event {
                    plain += &decoded;
                }
            }
        }
    }
    plain + &text[copied..]
}

/// Maps a typographic character to its plain equivalent. Returns `None` for an invisible character.
pub(in crate::scenario) fn normalize_char(character: char) -> Option<char> {
    match character {
        // NUL and U+FFFD appear when UTF-16 is decoded as UTF-8.
        '\0' | '\u{fffd}' | '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{180e}' | '\u{feff}' => None,
        '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' => None,
        '\u{fe00}'..='\u{fe0f}' => None,
        '\r' | '\u{85}' | '\u{2028}' | '\u{2029}' => Some('\n'),
        '\u{2010}'..='\u{2013}' | '\u{2212}' => Some('-'),
        // Fullwidth forms of ASCII characters.
        '\u{ff01}'..='\u{ff5e}' => {
            let narrow = char::from_u32(u32::from(character) - 0xfee0);
            let is_ours =
                |&narrow: &char| narrow.is_ascii_alphanumeric() || "&=#._-".contains(narrow);
            narrow.filter(is_ours).or(Some(character))
        }
        other if other.is_whitespace() && other != '\n' => Some(' '),
        other => Some(other),
    }
}
