//! The cards of a story, and the limit on their length.

use serde::Serialize;

use super::fields::Name;
use super::problems::StoryProblem;

/// Longer narration on a story card gets a warning, since readers also watch the cluster.
pub(crate) const CARD_WORDS_MAX: usize = 30;

/// One step of a story. Its strings are plain text; see [`Formatted`] for emphasis and links.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Card {
    /// The 1-based line number of the card's heading.
    pub line: u32,
    pub title: String,
    /// The narration, one paragraph per line.
    pub text: String,
    /// The choices of the card's quiz, if it has one.
    pub answers: Vec<Answer>,
    /// The card's action buttons.
    pub invites: Vec<ActionButton>,
    /// The number of script actions that have run when the card appears.
    pub after_actions: usize,
}

impl Card {
    /// Warns of narration that is longer than [`CARD_WORDS_MAX`]. Citations do not count.
    pub(super) fn length_warning(&self) -> Option<StoryProblem> {
        let is_citation = |paragraph: &str| {
            let label = paragraph.split_once([':', '：']);
            label.is_some_and(|(label, _)| Name::parse(label) == Some(Name::Source))
        };
        let narration = self.text.lines().filter(|text| !is_citation(text));
        let words: usize = narration.map(count_words).sum();
        let note = if self.text.split_whitespace().count() >= words {
            ""
        } else {
            " (two Chinese characters or three kana count as a word)"
        };
        (words > CARD_WORDS_MAX).then(|| StoryProblem {
            line: self.line,
            found: format!("a card of {words} words"),
            expected: format!("at most {CARD_WORDS_MAX} words per card{note}"),
        })
    }
}

/// One choice of a quiz.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Answer {
    pub text: String,
    pub is_right: bool,
}

/// A button on a story card that performs a script action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct ActionButton {
    pub text: String,
    /// The script actions, without triggers and joined by `_`.
    pub act: String,
}

/// A heading, paragraph or answer that has emphasis, code or links.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Formatted {
    /// The 1-based card number, or 0 for the title and summary.
    pub(crate) card: usize,
    /// Concatenated, these give the plain text.
    pub(crate) spans: Vec<Span>,
}

/// A stretch of text in one style.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Span {
    /// Plain text, never markup.
    pub text: String,
    /// Any of `em`, `strong`, `del` and `code`.
    #[cfg_attr(test, ts(type = r#"Array<"em" | "strong" | "del" | "code">"#))]
    pub(crate) styles: Vec<&'static str>,
    /// An HTTP or HTTPS URL. Links with other schemes are dropped.
    pub url: Option<String>,
}

/// Counts words. Languages written without spaces are counted by character, weighted by reading
/// time. The page's `countWords` uses the same weights.
fn count_words(text: &str) -> usize {
    const WORD: usize = 6;
    let weight = |character| match character {
        // Chinese characters
        '\u{3400}'..='\u{9fff}' | '\u{20000}'..='\u{3ffff}' => 3,
        // Japanese kana
        '\u{3040}'..='\u{30ff}' => 2,
        // Thai, Lao, Tibetan, Myanmar, Khmer
        '\u{e00}'..='\u{109f}' | '\u{1780}'..='\u{17ff}' => 1,
        _ => 0,
    };
    let words = text.split_whitespace();
    let weights = words.map(|word| word.chars().map(weight).sum::<usize>().max(WORD));
    weights.sum::<usize>().div_ceil(WORD)
}
