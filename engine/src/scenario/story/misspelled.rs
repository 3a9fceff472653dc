//! Finds misspelled challenge fields. Read as prose, they would drop a limit or reveal a hint.

use super::fields::{CHALLENGE_FIELDS, Name, RawField, is_valid_field};
use super::marks::Marks;
use super::problems::Problems;
use crate::scenario::problem::excerpt_for_error;

const LABEL_WORDS_MAX: usize = 3;
const LINE_BYTES_MAX: usize = 200;
/// Common words that are one typo away from a field name, and must not be reported as typos.
const ORDINARY_WORDS: [&str; 6] = ["hit", "hunt", "held", "hole", "took", "too"];

/// A line that resembles a challenge field.
#[derive(Clone)]
pub(super) struct Misspelled {
    pub(super) line: u32,
    pub(super) field: &'static str,
    /// Both the label and the value look like the field. Otherwise, the line is an error only if
    /// the challenge has no such field.
    pub(super) is_certain: bool,
    text: String,
}

impl Misspelled {
    /// Recognises a field line, even a mistyped one such as `Tols: crash` or `Tools - crash`.
    pub(super) fn find(line: u32, text: &str) -> Option<Self> {
        let text = text.trim_start_matches(|c: char| !c.is_alphanumeric());
        let text = &text[..text.floor_char_boundary(LINE_BYTES_MAX)];
        let found = |field, is_certain| Self {
            line,
            field,
            is_certain,
            text: excerpt_for_error(text),
        };
        let separators = [":", "：", "=", ";", "|", " - ", "–", "—"];
        let labelled = separators.iter().filter_map(|mark| text.split_once(mark));
        let labelled = labelled.min_by_key(|(label, _)| label.len());
        let (label, value) = labelled.unwrap_or((text, ""));
        if let Some(field) = resembled_field(label) {
            let is_text = Name::Challenge(field).is_spoiler();
            return Some(found(field, is_text || is_valid_field(field, value)));
        }
        if labelled.is_none() {
            let mut spaces = text.match_indices(' ').take(LABEL_WORDS_MAX);
            return spaces.find_map(|(at, _)| {
                let field = resembled_field(&text[..at])?;
                is_valid_field(field, &text[at..]).then(|| found(field, true))
            });
        }
        if Name::parse(label).is_some() || label.split_whitespace().count() > LABEL_WORDS_MAX {
            return None;
        }
        if label.eq_ignore_ascii_case("marks") && Marks::parse(value).is_some() {
            return None;
        }
        // Labels like "Points: 10" or "Estimated time: 15 min" are prose, not simulation limits.
        let label = label.to_lowercase();
        let is_limit = ["limit", "max", "deadline", "timeout"]
            .iter()
            .any(|word| label.contains(word));
        let has_unit = value.contains(char::is_alphabetic) && !value.contains("min");
        let field = ["tools", "goal", "budget", "time limit"]
            .into_iter()
            .find(|field| (has_unit || is_limit) && is_valid_field(field, value))?;
        let is_hold = field == "time limit" && label.contains("hold");
        Some(found(if is_hold { "hold" } else { field }, false))
    }

    /// Reports this line as a misspelled field, unless one of the parsed `fields` explains it.
    pub(super) fn report(&self, fields: &[RawField], problems: &mut Problems) {
        let name = Name::Challenge(self.field);
        let mut same = fields.iter().filter(|field| field.name == name);
        if same.any(|field| !self.is_certain || field.line == self.line) {
            return;
        }
        let example = match self.field {
            "goal" => "Goal: new-view",
            "tools" => "Tools: crash, partition",
            "budget" => "Budget: 2 actions",
            "hold" => "Hold: 30 s",
            "time limit" => "Time limit: 30 s",
            "goal part" => "Goal part: new-view A view starts",
            "show me" => "Show me: 110.crash.0",
            "hint" => "Hint: text",
            _ => "Explanation: text",
        };
        problems.add(
            self.line,
            format!("a misspelled or incomplete field, {}", self.text),
            format!("a line such as {example:?}, or other wording if this is not a field"),
        );
    }
}

/// Returns the challenge field that `label` names, allowing one typo, or two in a long name.
fn resembled_field(label: &str) -> Option<&'static str> {
    match Name::parse(label) {
        Some(Name::Challenge(field)) => return Some(field),
        Some(_) => return None,
        None => {}
    }
    let label = label
        .to_lowercase()
        .replace(|c: char| !c.is_alphabetic(), "");
    let singular = label.strip_suffix('s').unwrap_or(&label);
    if ORDINARY_WORDS.contains(&singular) || singular == "exploration" {
        return None;
    }
    CHALLENGE_FIELDS.into_iter().find(|field| {
        let field = field.trim_end_matches('s').replace(' ', "");
        let typos =
            strsim::osa_distance(singular, &field).min(strsim::osa_distance(&label, &field));
        // Changing the first letter of a short word usually gives another word: bold, mint, pool.
        let is_other_word = singular.len() == field.len()
            && field.len() < 5
            && singular.get(1..) == field.get(1..)
            && singular != field;
        typos <= 1 + field.len() / 8 && !is_other_word
    })
}
