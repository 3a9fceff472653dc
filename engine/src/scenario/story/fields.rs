//! Finds `Name: value` fields in a paragraph. Formatters rewrap adjacent lines, so a field can start
//! in the middle of a line and continue on the next.

use serde::Serialize;
use vsr::ids::{CLIENTS_MAX, PARTITIONS_MAX, REPLICAS_MAX};

use super::inline::{Inline, is_web_url};
use super::language::Language;
use super::marks::parse_terms;
use super::misspelled::Misspelled;
use super::values::{is_rule_list, is_url_key, parse_level, starts_with_rule, starts_with_setting};
use crate::scenario::challenge::Challenge;
use crate::scenario::challenge::lesson::{GOAL_PART, SHOW_ME};
use crate::scenario::values::Cluster;

pub(super) const CHALLENGE_FIELDS: [&str; 7] = [
    "goal",
    "tools",
    "budget",
    "hint",
    "hold",
    "time limit",
    "explanation",
];
const SENTENCE_ENDS: [char; 5] = ['.', '!', '?', '。', '？'];
const NAME_CHARS_MAX: usize = 18;
/// Bytes of a value examined to distinguish a field from prose. The limit keeps the scan linear.
const LOOKAHEAD_BYTES: usize = 160;
/// A line shorter than this ends in a deliberate line break, not in word wrap.
const WRAPPED_BYTES_MIN: usize = 50;

/// A field of a challenge, with its value still unparsed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Field {
    /// The 1-based line number.
    pub(crate) line: u32,
    /// The field name, in lowercase.
    pub(crate) name: String,
    pub(crate) value: String,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Name {
    Topic,
    Shelf,
    Level,
    Tags,
    Settings,
    Rules,
    Source,
    Language,
    Terms,
    Challenge(&'static str),
}

impl Name {
    pub(super) fn parse(text: &str) -> Option<Self> {
        let text = text
            .trim_matches(|c: char| c.is_whitespace() || "*_:：".contains(c))
            .to_lowercase();
        Some(match text.as_str() {
            "topic" => Self::Topic,
            "shelf" => Self::Shelf,
            "level" => Self::Level,
            "tags" => Self::Tags,
            "settings" => Self::Settings,
            "rule" | "rules" => Self::Rules,
            "source" | "sources" => Self::Source,
            "language" | "lang" => Self::Language,
            "terms" => Self::Terms,
            other => Self::Challenge(challenge_field(other)?),
        })
    }

    /// Whether this is a hint or an explanation, which the page hides at first.
    pub(super) fn is_spoiler(self) -> bool {
        matches!(self, Self::Challenge("hint" | "explanation"))
    }

    /// Returns a field value as text. Link targets are kept only for settings and sources.
    pub(super) fn value(self, value: Inline<'_>) -> String {
        value.with_links(|url| match self {
            Self::Settings => url.contains("v="),
            Self::Source => is_web_url(url) || url.starts_with("docs/"),
            _ => false,
        })
    }

    /// Whether `value` starts like a value of this field, and not like prose.
    pub(super) fn is_plausible_value(self, value: Inline<'_>) -> bool {
        let value = value.slice(0..value.text.floor_char_boundary(LOOKAHEAD_BYTES));
        match self {
            Self::Settings => starts_with_setting(&self.value(value)),
            Self::Rules => starts_with_rule(value.text),
            Self::Level => value
                .text
                .split_whitespace()
                .next()
                .and_then(parse_level)
                .is_some(),
            Self::Source => value
                .style_runs()
                .any(|run| run.link().is_some_and(is_web_url)),
            Self::Language => Language::parse(own_line(value)).is_some(),
            Self::Terms => parse_terms(own_line(value)).is_some(),
            Self::Challenge(name) => is_valid_field(name, own_line(value)),
            _ => false,
        }
    }

    /// Whether the line `next` continues a wrapped field value. `whole` ends at the next field.
    fn continues_value(self, previous: &str, next: &str, whole: &str) -> bool {
        let first_word = next.split_whitespace().next().unwrap_or_default();
        let ends_with_url = |text: &str| text.rsplit([' ', '\n']).next().is_some_and(is_web_url);
        let is_capitalized = next.starts_with(|c: char| c.is_alphabetic() && !c.is_lowercase());
        let is_sentence = || {
            previous.len() < WRAPPED_BYTES_MIN
                && whole.ends_with(SENTENCE_ENDS)
                && !ends_with_url(whole)
        };
        if Misspelled::find(0, next).is_some_and(|line| line.is_certain) && !self.is_spoiler() {
            return false;
        }
        previous.ends_with([',', '&'])
            || match self {
                Self::Settings => {
                    !first_word.starts_with(char::is_alphabetic)
                        || starts_with_setting(next)
                        || (!is_capitalized && (is_url_key(first_word) || next.contains('=')))
                }
                Self::Rules => !is_capitalized || is_rule_list(next),
                Self::Level | Self::Language | Self::Terms => false,
                Self::Challenge("hint" | "explanation") => true,
                _ => !is_capitalized || !(ends_with_url(previous) || is_sentence()),
            }
    }
}

/// The first line of a value, up to another field that follows on that line.
fn own_line(value: Inline<'_>) -> &str {
    let line = value.text.lines().next().unwrap_or_default();
    let next_field = line
        .match_indices(' ')
        .map(|(at, _)| at + 1)
        .find(|&at| split_field_name(value.slice(at..line.len())).is_some());
    line[..next_field.unwrap_or(line.len())].trim_end_matches([' ', '|', '·'])
}

/// Resolves a lowercase label such as `tool`, `time-limit` or `hint 2`.
fn challenge_field(label: &str) -> Option<&'static str> {
    let unnumbered = label.trim_end_matches(|c: char| c.is_ascii_digit() || " #".contains(c));
    let label = if unnumbered == "hint" {
        unnumbered
    } else {
        label
    };
    let label = label.replace([' ', '-', '_', '\u{a0}'], "");
    let label = label.strip_prefix("allowed").unwrap_or(&label);
    CHALLENGE_FIELDS
        .into_iter()
        .chain([GOAL_PART, SHOW_ME])
        .find(|name| name.replace(' ', "").trim_end_matches('s') == label.trim_end_matches('s'))
}

/// Whether `value` is a valid goal, tool list, budget or duration for some cluster.
pub(super) fn is_valid_field(name: &'static str, value: &str) -> bool {
    let largest = Cluster {
        replicas: REPLICAS_MAX,
        clients: CLIENTS_MAX,
        partitions: PARTITIONS_MAX,
    };
    !Name::Challenge(name).is_spoiler() && Challenge::default().set(name, value, largest).is_ok()
}

/// Whether `name` is a field of lessons, and `value` is valid for it.
pub(super) fn is_valid_lesson_field(name: &'static str, value: &str) -> bool {
    [GOAL_PART, SHOW_ME].contains(&name) && is_valid_field(name, value)
}

/// An unparsed `Name: value` field of a story. A list gives one value per item.
#[derive(Clone)]
pub(super) struct RawField {
    pub(super) line: u32,
    pub(super) name: Name,
    pub(super) values: Vec<String>,
}

/// A paragraph's location in the story, which decides the fields allowed in it.
#[derive(Clone, Copy)]
pub(super) struct Scope {
    pub(super) region: Region,
    pub(super) is_challenge: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Region {
    Header,
    Card,
    /// The end of the last card, where an author may also put the story's fields.
    Footer,
}

impl Scope {
    pub(super) fn allows(self, name: Name, value: Inline<'_>) -> bool {
        match (self.region, name) {
            (region, Name::Challenge(_)) => {
                self.is_challenge
                    && (region == Region::Header
                        || name.is_spoiler()
                        || name.is_plausible_value(value))
            }
            (Region::Card | Region::Footer, Name::Settings) => {
                name.is_plausible_value(value) || value.style().code > 0
            }
            (Region::Card | Region::Footer, Name::Rules) => name.is_plausible_value(value),
            (Region::Card, _) => name == Name::Shelf,
            (_, Name::Level | Name::Language | Name::Terms) => name.is_plausible_value(value),
            _ => true,
        }
    }
}

pub(super) enum Part<'a> {
    Prose(Inline<'a>),
    Field {
        line: u32,
        name: Name,
        value: Inline<'a>,
    },
}

/// Splits `Name: value` (or Obsidian's `Name:: value`) into the field name and the rest.
pub(super) fn split_field_name(text: Inline<'_>) -> Option<(Name, Inline<'_>)> {
    let (colon, _) = text
        .text
        .char_indices()
        .take(NAME_CHARS_MAX)
        .find(|(_, c)| ":：".contains(*c))?;
    let name = Name::parse(&text.text[..colon]).filter(|_| text.style().del == 0)?;
    // After a space, `*` and `_` belong to the text of a hint.
    let is_skipped = |c: char| (c.is_whitespace() && !name.is_spoiler()) || ":：*_".contains(c);
    let value = text.text[colon..]
        .trim_start_matches(is_skipped)
        .trim_start();
    Some((name, text.tail(value)))
}

pub(super) fn split(paragraph: Inline<'_>, scope: Scope) -> Vec<Part<'_>> {
    let text = paragraph.text;
    let labels = find_labels(paragraph, scope);
    let start_of = |index: usize| labels.get(index).map_or(text.len(), |label| label.start);
    let mut parts = vec![Part::Prose(paragraph.slice(0..start_of(0)).trim())];
    for (index, &Label { start, name, value }) in labels.iter().enumerate() {
        let end = start_of(index + 1);
        let rest = paragraph.slice(value.min(end)..end);
        let mut previous = None;
        let lines = rest.text.split_inclusive('\n').take_while(|line| {
            previous.replace(line.trim()).is_none_or(|previous| {
                name.continues_value(previous, line.trim(), rest.text.trim_end())
            })
        });
        let length = lines.map(str::len).sum();
        let value = rest.slice(
            0..rest.text[..length]
                .trim_end_matches([' ', '\n', '|', '·'])
                .len(),
        );
        if name == Name::Level && parse_level(value.text).is_none() {
            parts.push(Part::Prose(paragraph.slice(start..end).trim()));
        } else {
            parts.push(Part::Field {
                line: paragraph.marks[start].line,
                name,
                value,
            });
            parts.push(Part::Prose(rest.tail(&rest.text[length..]).trim()));
        }
    }
    parts.retain(|part| !matches!(part, Part::Prose(prose) if prose.text.is_empty()));
    parts
}

/// The byte offsets of a field's name and value in a paragraph.
struct Label {
    start: usize,
    name: Name,
    value: usize,
}

fn find_labels(paragraph: Inline<'_>, scope: Scope) -> Vec<Label> {
    let text = paragraph.text;
    let mut labels: Vec<Label> = Vec::new();
    // The current line's offset, until its first word. A bullet or emoji may precede a field.
    let mut line_start = Some(0);
    for (at, character) in text.char_indices() {
        if character == '\n' {
            line_start = Some(at + 1);
        }
        if !character.is_alphanumeric() || text[..at].ends_with(char::is_alphanumeric) {
            continue;
        }
        let line_start = line_start.take();
        let rest = paragraph.tail(&text[at..]);
        let Some((name, value)) =
            split_field_name(rest).filter(|&(name, value)| scope.allows(name, value))
        else {
            continue;
        };
        let previous = labels.last().map(|label| label.name);
        let in_sentences = matches!(
            previous,
            None | Some(Name::Source | Name::Challenge("hint" | "explanation"))
        );
        let follows_sentence = text[..at].trim_end().ends_with(SENTENCE_ENDS);
        let is_field = match line_start {
            Some(0) => true,
            Some(_) => {
                character.is_uppercase()
                    || previous.is_some()
                    || (follows_sentence && name.is_plausible_value(value))
            }
            None if rest.style().code > 0 || rest.link().is_some() => false,
            None if previous.is_some() => {
                character.is_uppercase()
                    && (!in_sentences || follows_sentence || name.is_plausible_value(value))
            }
            None if matches!(name, Name::Challenge(_)) => {
                character.is_uppercase()
                    && follows_sentence
                    && (name.is_spoiler() || name.is_plausible_value(value))
            }
            None => {
                character.is_uppercase()
                    && scope.region != Region::Card
                    && name.is_plausible_value(value)
            }
        };
        if is_field {
            labels.push(Label {
                start: line_start.unwrap_or(at),
                name,
                value: text.len() - value.text.len(),
            });
        }
    }
    labels
}

/// Guesses which field a line was meant to be, as in `Setings: load=0` or `Rules - M08`.
pub(super) fn misspelled_field(line: &str) -> Option<Name> {
    let is_pairs = |text: &str| {
        text.split(['=', '&', ' ']).any(is_url_key)
            && text.split_whitespace().all(|word| word.contains('='))
    };
    let (label, value) = line
        .split_once([':', '：'])
        .or_else(|| line.split_once(' '))
        .unwrap_or_default();
    let value = value.trim_start_matches(|c: char| !c.is_alphanumeric());
    let label = label.to_lowercase();
    let names = |stems: &[&str]| stems.iter().any(|stem| label.contains(stem));
    if is_pairs(line) || is_pairs(value) || (names(&["setting"]) && starts_with_setting(value)) {
        Some(Name::Settings)
    } else {
        (names(&["ru", "mutation"]) && is_rule_list(value)).then_some(Name::Rules)
    }
}
