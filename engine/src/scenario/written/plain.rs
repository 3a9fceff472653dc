//! Removes what a keyboard or a paste adds to a rule, and remembers where the rest was typed.

use std::ops::Range;

use crate::scenario::pasted::text::normalize_char;

/// A rule in lower case, without invisible characters, and with ASCII for full-width ones.
pub(super) struct Plain {
    pub(super) text: String,
    /// For each byte of `text`, the range of its character in the typed text.
    sources: Vec<Range<usize>>,
}

impl Plain {
    pub(super) fn of(typed: &str) -> Self {
        let (mut text, mut sources) = (String::new(), Vec::new());
        for (at, character) in typed.char_indices() {
            text.extend(narrow(character).map(|it| it.to_ascii_lowercase()));
            sources.resize(text.len(), at..at + character.len_utf8());
        }
        Self { text, sources }
    }

    /// Where this part of the plain text was typed.
    pub(super) fn typed_range(&self, range: Range<usize>) -> Range<usize> {
        let last = range.end.checked_sub(1);
        let end = last.map_or(0, |last| self.sources[last].end);
        match range.is_empty() {
            true => end..end,
            false => self.sources[range.start].start..end,
        }
    }
}

fn narrow(character: char) -> Option<char> {
    const FULL_WIDTH_OFFSET: u32 = 0xfee0;
    match character {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(u32::from(character) - FULL_WIDTH_OFFSET),
        // An input method types these for `,` and `.`.
        '、' | '،' => Some(','),
        '。' => Some('.'),
        _ => normalize_char(character),
    }
}
