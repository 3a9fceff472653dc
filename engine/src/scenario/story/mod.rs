//! Parses a story from Markdown. The format is described in docs/stories.md.
//!
//! `front_matter` and `dialects` reduce the file to standard Markdown, `markdown` parses that,
//! `outline` finds the title and cards, and `reader` collects their content. Errors are reported by
//! line, and the rest of the story still runs.
//!
//! The page loads this parser on demand as a separate wasm module, so code used by `sim-wasm` must
//! not call it.

mod actions;
mod alternative;
mod card;
mod control;
mod cue;
mod dialects;
mod fields;
mod front_matter;
mod inline;
mod language;
mod lesson;
mod markdown;
mod marks;
mod misspelled;
mod mistyped;
mod outline;
mod picture;
mod playback;
mod problems;
mod question;
mod reader;
mod staging;
mod subject;
mod typed_rules;
mod values;
mod write_step;

use vsr::mutation::Mutation;

use super::challenge::Challenge;
use super::link::{LINK_BYTES_MAX, encode};
use super::mutations::parse_mutation;
use super::run::{Run, Story};
use super::stories::BuiltIn;
use crate::error::InputError;
pub use alternative::Alternative;
pub use card::{ActionButton, Answer, Card, Formatted, Span};
pub use fields::Field;
use fields::{Name, RawField, is_valid_field};
pub(crate) use lesson::LessonPlan;
pub(crate) use marks::{CARD_MARKS, Marks, STORY_TERMS};
pub use problems::StoryProblem;
use problems::{LineIndex, Problems};
pub use question::{Outcome, Question};
use reader::Reader;
pub use staging::{BrokenRun, Staging};

/// The maximum size of a story, in bytes of UTF-8.
pub const STORY_BYTES_MAX: usize = 64 << 10;

/// A parsed story: a scripted run, and the cards that narrate it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ParsedStory {
    pub title: String,
    /// The summary, one paragraph per line.
    pub hook: String,
    /// The section of the story library, from `Topic:` or `Shelf:`. Empty if there is none.
    pub shelf: String,
    /// Search terms, most relevant first.
    pub tags: Vec<String>,
    /// `beginner`, `intermediate` or `advanced`.
    pub level: Option<&'static str>,
    /// The run, with the actions of all cards as its script.
    pub run: Run,
    /// The source line of each action of the script.
    pub action_lines: Vec<u32>,
    pub cards: Vec<Card>,
    /// Emphasis, code and links in the title, summary and cards.
    pub formatted: Vec<Formatted>,
    /// The protocol rules that the story demonstrates, from `Rules:`.
    pub rules: Vec<Mutation>,
    /// The references from `Source:` fields. Links have the form `[label](url)`.
    pub sources: Vec<String>,
    /// Empty unless the story has `Goal:` and either `Tools:` or `Budget:`.
    pub challenge_fields: Vec<Field>,
    /// Errors, in line order.
    pub problems: Vec<StoryProblem>,
}

impl ParsedStory {
    /// Parses a story.
    ///
    /// # Errors
    /// If the text is too long, or lacks a title or cards. Other errors are in [`Self::problems`].
    pub fn read(text: &str) -> Result<Self, InputError> {
        Self::read_staged(text).map(|(story, _)| story)
    }

    /// Parses a story, and also returns how it is presented.
    ///
    /// # Errors
    /// As for [`Self::read`].
    pub fn read_staged(text: &str) -> Result<(Self, Staging), InputError> {
        Self::read_or_locate(text).map_err(|(error, _)| error)
    }

    /// Like [`Self::read`], with the error's line if it has one.
    pub(crate) fn read_or_locate(text: &str) -> Result<(Self, Staging), (InputError, Option<u32>)> {
        if text.len() > STORY_BYTES_MAX {
            // Callers stop reading an oversized file early, so `text.len()` is not its size.
            let kib = STORY_BYTES_MAX >> 10;
            let error = InputError::new(
                "story",
                format!("more than {kib} KiB"),
                format!("at most {kib} KiB of Markdown"),
            );
            return Err((error, None));
        }
        let text = dialects::clean_lines(text);
        let mut problems = Problems::default();
        if let Some(offset) = text.find(char::REPLACEMENT_CHARACTER) {
            problems.add(
                LineIndex::new(&text).line(offset),
                "text in an unknown encoding",
                "a plain text file saved as UTF-8",
            );
        }
        let (mut front, body) = front_matter::split(&text, &mut problems);
        let mut blocks = markdown::blocks(&dialects::normalize(&body, &mut problems));
        let heading = outline::take_title(&mut blocks, &front.title);

        let mut reader = Reader::read(
            &outline::with_challenge_fields(&blocks),
            true,
            front.fields.clone(),
            problems.clone(),
        );
        reader.misspelled.append(&mut front.misspelled);
        let is_challenge = defines_challenge(&reader);
        let first_term = challenge_fields(&reader)
            .find_map(|(line, name, value)| is_valid_field(name, &value).then_some(line));
        if !is_challenge {
            // In an ordinary story, "Goal:" and "Hint:" are prose, not fields.
            front
                .fields
                .retain(|field| !matches!(field.name, Name::Challenge(_)));
            reader = Reader::read(&blocks, false, front.fields, problems.clone());
        }
        let title = heading.map_or(front.title, |heading| {
            reader.format(0, heading.content.trimmed())
        });
        if title.is_empty() || (reader.cards.is_empty() && !is_challenge) {
            if let Some(line) = first_term.filter(|_| !title.is_empty()) {
                let expected = "Goal: and at least one of Tools: and Budget:";
                problems.add(line, "an incomplete challenge", expected);
            }
            let line = problems.0.first().map(|problem| problem.line);
            return Err((not_a_story_error(&title, &problems), line));
        }
        if reader.summary.is_empty() {
            reader.summary = front.description;
        }
        let cues = std::mem::take(&mut reader.cues);
        let lines = std::mem::take(&mut reader.playback);
        let questions = std::mem::take(&mut reader.questions);
        let advice = std::mem::take(&mut reader.advice);
        let writes = reader.writes();
        let language = reader.first_value(Name::Language, language::Language::parse);
        let terms = reader.first_value(Name::Terms, marks::parse_terms);
        let mut story = Self::assemble(title, reader);
        let mut staging = Staging {
            writes,
            language,
            terms,
            ..Staging::extract(&mut story, cues, &lines, questions)
        };
        staging.advice.extend(advice.0);
        staging.check_marked_writes(&story, &lines);
        if story.problems.is_empty() {
            let problem = LessonPlan::problem(&story, &staging);
            story.problems.extend(problem);
            staging
                .advice
                .extend(LessonPlan::unrelated_rule(&story, &lines));
        }
        if !is_challenge {
            staging.check_language(&story);
        }
        Ok((story, staging))
    }

    /// Returns the formatting of `text` on the given 1-based card, if it has any.
    #[must_use]
    pub fn spans(&self, card: usize, text: &str) -> Option<&[Span]> {
        let of_card = self
            .formatted
            .iter()
            .filter(|formatted| formatted.card == card);
        of_card.map(|formatted| &formatted.spans[..]).find(|spans| {
            spans
                .iter()
                .flat_map(|span| span.text.bytes())
                .eq(text.bytes())
        })
    }

    /// Returns style advice, which unlike [`Self::problems`] does not make the story invalid.
    #[must_use]
    pub fn warnings(&self) -> Vec<StoryProblem> {
        self.cards.iter().filter_map(Card::length_warning).collect()
    }

    /// Returns the challenge that the story defines.
    ///
    /// # Errors
    /// If the story is not a challenge, or a challenge field is invalid.
    pub fn challenge(&self) -> Result<Challenge, InputError> {
        let fields = self.challenge_fields.iter();
        Challenge::from_fields(
            fields.map(|field| (&*field.name, &*field.value)),
            self.run.cluster,
        )
    }

    fn assemble(title: String, reader: Reader) -> Self {
        let Reader {
            fields,
            mut problems,
            ..
        } = reader;
        let mut story = Self {
            title,
            hook: reader.summary,
            cards: reader.cards,
            formatted: reader.formatted,
            ..Self::default()
        };
        let mut settings_line = None;
        for field in &fields {
            story.apply_field(field, &mut settings_line, &mut problems);
        }
        for (name, example) in [
            (Name::Settings, "Settings: key=value"),
            (Name::Rules, "Rules: M08"),
        ] {
            if let Some(&(line, _)) = reader
                .near_misses
                .iter()
                .find(|(_, missed)| *missed == name)
                && !fields.iter().any(|field| field.name == name)
            {
                problems.add(
                    line,
                    "a missing or misspelled field name",
                    format!("a line such as {example:?}"),
                );
            }
        }
        for misspelled in &reader.misspelled {
            misspelled.report(&fields, &mut problems);
        }
        story.check_challenge_fields(&mut problems);
        for (line, action) in &reader.actions {
            problems.check(*line, action.check(story.run.cluster));
            problems.check(*line, story.run.check_region(action.action));
        }
        for (line, action) in reader.buttons {
            problems.check(line, action.check(story.run.cluster));
            problems.check(line, story.run.check_region(action));
        }
        let (lines, actions) = reader.actions.into_iter().unzip();
        story.action_lines = lines;
        story.run.story = Story::custom(actions);
        if problems.0.is_empty()
            && let Err(error) = story.run.validate()
        {
            problems.add(settings_line.unwrap_or(1), error.found, error.expected);
        }
        story.check_url_size(&mut problems);
        story.problems = problems.0;
        story.problems.sort_by_key(|problem| problem.line);
        story
    }

    /// A story's text may be longer than its URL, which has the whole script.
    fn check_url_size(&self, problems: &mut Problems) {
        let bytes = encode(&self.run).len();
        if bytes > LINK_BYTES_MAX {
            problems.add(
                self.action_lines.last().copied().unwrap_or(1),
                format!("a script whose URL has {bytes} bytes"),
                format!("fewer actions, for a URL of at most {LINK_BYTES_MAX} bytes"),
            );
        }
    }

    fn check_challenge_fields(&self, problems: &mut Problems) {
        let mut challenge = Challenge::default();
        for Field { line, name, value } in &self.challenge_fields {
            let before = challenge.clone();
            problems.check(*line, challenge.set(name, value, self.run.cluster));
            let mut fields = self.challenge_fields.iter();
            if matches!(name.as_str(), "budget" | "hold" | "time limit")
                && challenge != before
                && let Some(first) = fields.find(|first| first.name == *name)
                && first.value != *value
            {
                let found = format!("a {name} that differs from the one on line {}", first.line);
                problems.add(*line, found, format!("one {name}"));
            }
        }
    }

    fn apply_field(
        &mut self,
        field: &RawField,
        settings_line: &mut Option<u32>,
        problems: &mut Problems,
    ) {
        let line = field.line;
        let joined = field.values.join(", ");
        match field.name {
            // These two belong to the staging.
            Name::Language | Name::Terms => {}
            Name::Topic if !self.shelf.is_empty() => {}
            Name::Topic | Name::Shelf => self.shelf = joined,
            Name::Level => self.level = self.level.or(values::parse_level(&joined)),
            Name::Tags => {
                let list = joined.replace(" #", ",");
                let list = if joined.starts_with('#') {
                    &list[1..]
                } else {
                    &joined
                };
                let tags = list.split([',', ';', '，', '、']).map(str::trim);
                self.tags
                    .extend(tags.filter(|tag| !tag.is_empty()).map(str::to_owned));
            }
            Name::Source => self.sources.extend_from_slice(&field.values),
            Name::Rules => {
                for name in field
                    .values
                    .iter()
                    .flat_map(|value| values::rule_names(value))
                {
                    let rule = problems.check(line, parse_mutation(&name));
                    self.rules
                        .extend(rule.filter(|rule| !self.rules.contains(rule)));
                }
            }
            Name::Settings => {
                let Some(run) = problems.check(line, values::parse_settings(&joined)) else {
                    return;
                };
                if let Some(first) = settings_line.replace(line)
                    && run != self.run
                {
                    problems.add(
                        line,
                        format!("settings that differ from those on line {first}"),
                        "all settings in one field",
                    );
                }
                self.run = run;
            }
            Name::Challenge(name) => {
                let values = match name {
                    "hint" | "goal part" => field.values.clone(),
                    "explanation" => vec![field.values.join("\n")],
                    _ => vec![joined],
                };
                let fields = values.into_iter().map(|value| Field {
                    line,
                    name: name.to_owned(),
                    value,
                });
                self.challenge_fields.extend(fields);
            }
        }
    }
}

/// Whether the story defines a challenge. Prose may also start with "Goal:" or "Tools:", so below
/// the header such a line counts only if its value is valid.
fn defines_challenge(reader: &Reader) -> bool {
    let header_end = reader.cards.first().map_or(u32::MAX, |card| card.line);
    let in_header = challenge_fields(reader).filter(|&(line, ..)| line < header_end);
    let in_header: Vec<_> = in_header.map(|(_, name, value)| (name, value)).collect();
    let is_valid = |wanted| {
        challenge_fields(reader)
            .any(|(_, name, value)| name == wanted && is_valid_field(name, &value))
    };
    let is_meant = |wanted| {
        let mut lines = reader.misspelled.iter();
        is_valid(wanted)
            || lines
                .any(|line| line.field == wanted && (line.is_certain || reader.cards.is_empty()))
    };
    let defining = ["goal", "tools", "budget"];
    let [goal, tools, budget] = defining.map(is_meant);
    Challenge::is_defined_by(&in_header)
        || (goal && (tools || budget) && defining.into_iter().any(is_valid))
}

/// The line, name and value of each challenge field.
fn challenge_fields(reader: &Reader) -> impl Iterator<Item = (u32, &'static str, String)> {
    reader.fields.iter().filter_map(|field| match field.name {
        Name::Challenge(name) => Some((field.line, name, field.values.join(", "))),
        _ => None,
    })
}

/// Builds the error for text without a title or cards, preferring an earlier error as the cause.
fn not_a_story_error(title: &str, problems: &Problems) -> InputError {
    if let Some(StoryProblem {
        line,
        found,
        expected,
    }) = problems.0.first()
    {
        return InputError::new(format!("story, line {line}"), found, expected);
    }
    let found = if title.is_empty() {
        "no title"
    } else {
        "no cards"
    };
    InputError::new(
        "story",
        found,
        "a \"# Title\" line, then a \"## Heading\" for each card",
    )
}

impl BuiltIn {
    /// Parses the story. The resulting run refers to the story by name.
    ///
    /// # Panics
    /// If the text does not parse, which a test rules out.
    #[must_use]
    pub(crate) fn parse(&self) -> ParsedStory {
        self.parse_staged().0
    }

    /// Like `parse`, and also returns how the story is presented.
    ///
    /// # Panics
    /// As for `parse`.
    #[must_use]
    pub fn parse_staged(&self) -> (ParsedStory, Staging) {
        let parsed = ParsedStory::read_staged(self.text);
        let (mut story, staging) = parsed.expect("a built-in story parses");
        story.run.story = Story::built_in(self.name, story.run.story.actions().to_vec());
        (story, staging)
    }

    #[must_use]
    pub fn run(&self) -> Run {
        self.parse().run
    }
}

#[cfg(test)]
mod challenge_tests;
#[cfg(test)]
mod syntax_tests;
#[cfg(test)]
mod tests;
