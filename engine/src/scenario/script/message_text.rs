//! The text of a `send` action. Scripts spell it in `a-z`, `0-9` and `-`, or else as hex, so that
//! it needs no quoting in a URL, shell or source code, and survives a change of case.

use std::fmt;

use crate::scenario::problem::Problem;

/// The maximum length of a message, in bytes of UTF-8.
pub(crate) const MESSAGE_BYTES_MAX: usize = 100;

/// Non-empty Unicode text, stored inline so that actions stay `Copy`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct MessageText {
    length: u8,
    bytes: [u8; MESSAGE_BYTES_MAX],
}

impl MessageText {
    /// Returns `None` if the text is empty or longer than 100 bytes.
    #[must_use]
    pub fn new(text: &str) -> Option<Self> {
        let length = u8::try_from(text.len()).ok().filter(|&length| length > 0)?;
        let mut bytes = [0; MESSAGE_BYTES_MAX];
        bytes
            .get_mut(..text.len())?
            .copy_from_slice(text.as_bytes());
        Some(Self { length, bytes })
    }

    #[must_use]
    pub fn as_str(&self) -> &str {
        std::str::from_utf8(&self.bytes[..usize::from(self.length)]).unwrap_or_default()
    }

    pub(in crate::scenario) fn parse(words: &[&str]) -> Result<Self, Problem> {
        let text = match words {
            [text] => Some((*text).to_owned()),
            ["hex", digits] => from_hex(digits),
            _ => None,
        };
        let expected = "one word, such as hello, or UTF-8 bytes in hex, such as hex.486921";
        let text = text.ok_or_else(|| Problem::invalid(&words.join("."), expected))?;
        Self::new(&text).ok_or_else(|| {
            let expected = format!("1 to {MESSAGE_BYTES_MAX} bytes of UTF-8");
            Problem::new(format!("a message of {} bytes", text.len()), expected)
        })
    }
}

pub(in crate::scenario) fn from_hex(digits: &str) -> Option<String> {
    let bytes = digits.as_bytes().chunks(2).map(|pair| {
        let digit = |index: usize| char::from(*pair.get(index)?).to_digit(16);
        u8::try_from(digit(0)? * 16 + digit(1)?).ok()
    });
    String::from_utf8(bytes.collect::<Option<_>>()?).ok()
}

pub(in crate::scenario) fn to_hex(text: &str) -> String {
    let digits = text.bytes().flat_map(|byte| [byte >> 4, byte & 15]);
    digits
        .filter_map(|digit| char::from_digit(digit.into(), 16))
        .collect()
}

/// Formats the text in script syntax.
impl fmt::Display for MessageText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = self.as_str();
        let is_plain = |word: &str| {
            !word.is_empty()
                && word
                    .bytes()
                    .all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9'))
        };
        if text.split('-').all(is_plain) {
            f.write_str(text)
        } else {
            write!(f, "hex.{}", to_hex(text))
        }
    }
}

impl fmt::Debug for MessageText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self.as_str(), f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Action, ParsedStory, Verb, encode, find_link};

    fn sent_text(url: &str) -> String {
        match find_link(url).unwrap().run.acts[0].action.verb {
            Verb::Send(_, text) => text.as_str().to_owned(),
            other => panic!("{other}"),
        }
    }

    #[test]
    fn message_text_survives_url_encoding_and_mangling() {
        let longest = "🦀".repeat(MESSAGE_BYTES_MAX / 4);
        let words =
            "hello order-42 meta g0 hex mutate violation-i - a--b Hi 你好 '$(x)'&_.\"<b>%20\n\0";
        for text in words.split(' ').chain([" two words ", &longest]) {
            for group in ["", ".g0"] {
                let url = format!(
                    "v=1&act=9.send.c0.{}{group}",
                    MessageText::new(text).unwrap()
                );
                let url = encode(&find_link(&url).unwrap().run);
                for pasted in [url.to_uppercase(), format!("See #{url}.")] {
                    assert_eq!(sent_text(&pasted), text, "{pasted}");
                }
            }
        }
    }

    #[test]
    fn message_typed_into_a_url_keeps_case_and_unicode() {
        for (typed, text) in [
            ("Hello", "Hello"),
            ("grüße", "grüße"),
            ("caf%C3%A9%20noir", "café noir"),
        ] {
            assert_eq!(
                sent_text(&format!("v=1&act=9.send.c0.{typed}_10.HEAL&at=20")),
                text
            );
        }
        let story = ParsedStory::read("# Title\n\n## Card\n\n    send.c0.Hé\n\nText.\n").unwrap();
        assert!(encode(&story.run).contains("send.c0.hex.48c3a9"));
    }

    #[test]
    fn rejects_empty_oversized_and_malformed_text() {
        let long = "x".repeat(MESSAGE_BYTES_MAX + 1);
        for text in ["", "hex.", "hex.4", "hex.ff", "hex.é", "a.b", &long] {
            let error = Action::from_text(&format!("send.c0.{text}")).unwrap_err();
            assert!(error.expected.contains("UTF-8"), "{error}");
        }
    }
}
