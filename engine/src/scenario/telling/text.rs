//! The text of a story, taken apart: words, cards, actions, each with its line. Must never know links, which say
//! what cluster it is: a link may name a story.

use serde::Serialize;

use super::markdown::{BlockKind, blocks};
use crate::error::InputError;
use crate::scenario::mutations::parse_mutation;
use crate::scenario::pasted::coding::as_typed;
use crate::scenario::problem::Problem;
use crate::scenario::script::trigger::Trigger;
use crate::scenario::script::verb::{Action, Verb};
use crate::scenario::script::{StoryAction, parse_story_action};
use crate::vsr::mutation::Mutation;

/// The longest text of a story.
pub const STORY_BYTES_MAX: usize = 64 << 10;

/// The most words of a card: what is read at a glance, beside something that moves.
pub const CARD_WORDS_MAX: usize = 30;

/// The values of `Level:`, easiest first.
const LEVELS: [&str; 3] = ["beginner", "intermediate", "advanced"];

/// What stands in a story.
#[derive(Clone, Debug, Default)]
pub(in crate::scenario) struct StoryText {
    pub(in crate::scenario) title: String,
    pub(in crate::scenario) hook: String,
    /// The library section, from `Topic:` or `Shelf:`.
    pub(in crate::scenario) shelf: String,
    pub(in crate::scenario) tags: Vec<String>,
    pub(in crate::scenario) level: Option<&'static str>,
    /// The settings as they stand, and their line.
    pub(in crate::scenario) settings: (u32, String),
    pub(in crate::scenario) cards: Vec<Card>,
    /// Each with its line.
    pub(in crate::scenario) actions: Vec<(u32, StoryAction)>,
    /// What readers are invited to do, each with its line.
    pub(in crate::scenario) invited: Vec<(u32, Action)>,
    pub(in crate::scenario) rules: Vec<Mutation>,
    pub(in crate::scenario) sources: Vec<String>,
    pub(in crate::scenario) problems: Vec<StoryProblem>,
}

/// What is told at one place of a story.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Card {
    /// Its line in the text, from 1.
    pub line: u32,
    /// Its heading.
    pub title: String,
    /// Its words.
    pub text: String,
    /// What a reader may answer, where it asks.
    pub answers: Vec<Answer>,
    /// What a reader may do, where it invites.
    pub invites: Vec<Invite>,
    /// How many actions of the story are done when it is shown.
    pub after_actions: usize,
}

/// An answer to a card's question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Answer {
    /// Its words.
    pub text: String,
    /// Whether it is right.
    pub is_right: bool,
}

/// An act that a reader does with one press.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Invite {
    /// What the press says.
    pub text: String,
    /// The act, as scripts write it, without its tick.
    pub act: String,
}

/// What is wrong with a line of a story.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct StoryProblem {
    /// The line, from 1.
    pub line: u32,
    /// What stood there.
    pub found: String,
    /// What would have been right.
    pub expected: String,
}

impl StoryText {
    /// Takes a text apart.
    ///
    /// # Errors
    /// If it is no story: too long, or without a title and cards.
    pub(in crate::scenario) fn read(text: &str) -> Result<Self, InputError> {
        if text.len() > STORY_BYTES_MAX {
            // Callers stop reading an oversized file early, so `text.len()` is not its size.
            let kib = STORY_BYTES_MAX >> 10;
            let found = format!("more than {kib} KiB");
            let expected = format!("at most {kib} KiB of Markdown");
            return Err(InputError::new("story", found, expected));
        }
        let mut story = Self::default();
        for block in blocks(text) {
            story.take(block.line, block.kind);
        }
        let lacks = match (story.title.is_empty(), story.cards.is_empty()) {
            (true, _) => "no title",
            (false, true) => "no cards",
            (false, false) => {
                story.check_cards();
                return Ok(story);
            }
        };
        let expected = "a \"# Title\" line, then a \"## Heading\" for each card";
        Err(InputError::new("story", lacks, expected))
    }

    fn take(&mut self, line: u32, kind: BlockKind) {
        match kind {
            BlockKind::Heading { level: 1, text } if self.title.is_empty() => self.title = text,
            BlockKind::Heading { text, .. } => self.cards.push(Card {
                line,
                title: text,
                after_actions: self.actions.len(),
                ..Card::default()
            }),
            BlockKind::Code(text) => self.read_actions(line, &text),
            BlockKind::Item {
                tick: Some(is_right),
                text,
            } => self.read_answer(line, Answer { text, is_right }),
            BlockKind::Item { tick: None, text } | BlockKind::Paragraph(text) => {
                self.read_words(line, &text);
            }
        }
    }

    fn read_answer(&mut self, line: u32, answer: Answer) {
        match self.cards.last_mut() {
            Some(card) => card.answers.push(answer),
            None => self.wrong(
                line,
                Problem::new("a quiz answer outside a card", "a \"## Heading\" above it"),
            ),
        }
    }

    fn read_words(&mut self, line: u32, text: &str) {
        if let Some((name, value)) = field(text)
            && self.read_field(line, &name, value)
        {
            return;
        }
        if let Some((text, act)) = invitation(text) {
            return self.read_invite(line, text, act);
        }
        let words = match self.cards.last_mut() {
            Some(card) => &mut card.text,
            None => &mut self.hook,
        };
        if !words.is_empty() {
            words.push('\n');
        }
        words.push_str(text);
    }

    fn read_invite(&mut self, line: u32, text: &str, act: &str) {
        let act: String = act.chars().filter_map(as_typed).collect();
        let Some(card) = self.cards.last_mut() else {
            let expected = "a \"## Heading\" above it";
            return self.wrong(
                line,
                Problem::new("an action link outside a card", expected),
            );
        };
        match Action::parse(&act) {
            Ok(action) => {
                card.invites.push(Invite {
                    text: text.to_owned(),
                    act: action.to_string(),
                });
                self.invited.push((line, action));
            }
            Err(problem) => self.wrong(line, problem),
        }
    }

    /// Returns false if the paragraph is ordinary text. Stories that predate `Topic:`, `Tags:` and
    /// `Level:` may start a sentence with those words, so they are fields only above the first card.
    fn read_field(&mut self, line: u32, name: &str, value: &str) -> bool {
        let is_header = self.cards.is_empty();
        match name {
            "topic" if is_header && self.shelf.is_empty() => value.clone_into(&mut self.shelf),
            "tags" if is_header => {
                let tags = value
                    .split([',', ';'])
                    .map(|tag| tag.trim_matches(['`', ' ', '\t']));
                self.tags
                    .extend(tags.filter(|tag| !tag.is_empty()).map(str::to_owned));
            }
            "level" if is_header && self.level.is_none() => {
                let value = value.trim_matches(|mark: char| !mark.is_alphanumeric());
                self.level = LEVELS
                    .into_iter()
                    .find(|level| level.eq_ignore_ascii_case(value));
                return self.level.is_some();
            }
            "shelf" => value.clone_into(&mut self.shelf),
            "settings" => self.settings = (line, value.to_owned()),
            "rule" | "rules" => {
                let names = value.split(|mark: char| !mark.is_ascii_alphanumeric());
                for name in names.filter(|name| !name.is_empty()) {
                    match parse_mutation(name) {
                        Ok(rule) => self.rules.push(rule),
                        Err(problem) => self.wrong(line, problem),
                    }
                }
            }
            "source" | "sources" => self.sources.push(value.to_owned()),
            _ => return false,
        }
        true
    }

    /// Actions stand alone in a line, or parted by spaces or `_`.
    fn read_actions(&mut self, line: u32, code: &str) {
        let code: String = code.chars().filter_map(as_typed).collect();
        let parts = code.split([' ', '_']).filter(|part| !part.is_empty());
        for part in parts {
            let begins = self
                .cards
                .last()
                .is_none_or(|card| card.after_actions == self.actions.len());
            match read_action(part, begins) {
                Ok(action) => self.actions.push((line, action)),
                Err(problem) => self.wrong(line, problem),
            }
        }
    }

    pub(in crate::scenario) fn wrong(&mut self, line: u32, problem: Problem) {
        self.problems.push(StoryProblem {
            line,
            found: problem.found,
            expected: problem.expected,
        });
    }

    /// A card is shown after its own actions, which end where the next card begins.
    fn check_cards(&mut self) {
        let starts: Vec<usize> = self.cards.iter().map(|card| card.after_actions).collect();
        for (place, &start) in starts.iter().enumerate() {
            let next = starts.get(place + 1);
            self.cards[place].after_actions = next.copied().unwrap_or(self.actions.len());
            let Card { line, text, .. } = &self.cards[place];
            let (line, words) = (*line, text.split_whitespace().count());
            if words > CARD_WORDS_MAX {
                let expected = format!("at most {CARD_WORDS_MAX} words per card");
                self.wrong(
                    line,
                    Problem::new(format!("a card of {words} words"), expected),
                );
            }
            let first = self.actions.get(start).filter(|_| place > 0 && start > 0);
            if let Some(&(line, action)) = first
                && action.trigger == Trigger::After(0)
                && !matches!(action.action.verb, Verb::Expect(..) | Verb::Never(..))
            {
                let found = format!("{action} runs in the same tick as the previous card");
                self.wrong(
                    line,
                    Problem::new(found, "a delay of at least one tick, such as a1"),
                );
            }
        }
    }
}

/// `Rules: M06, M08`, however it is emphasised.
fn field(text: &str) -> Option<(String, &str)> {
    let (name, value) = text.split_once(':')?;
    let name = name.trim_matches(['*', '_', ' ']).to_lowercase();
    Some((name, value.trim_start_matches(['*', '_']).trim()))
}

/// `[Write something](write.c0)`, alone in a paragraph. What leads to another page is words.
fn invitation(text: &str) -> Option<(&str, &str)> {
    let (words, target) = text
        .strip_prefix('[')?
        .strip_suffix(')')?
        .split_once("](")?;
    let is_act = !words.contains(']') && !target.contains(['/', ':', '#', '(', ' ']);
    is_act.then_some((words.trim(), target))
}

/// An action without a trigger follows the one before: in the same tick, or, as a card's first, in the next one,
/// so that what the card before it shows has not gone on by then.
fn read_action(text: &str, begins_card: bool) -> Result<StoryAction, Problem> {
    let is_delay = |text: &str| text.starts_with(|first: char| first.is_ascii_digit());
    let has_trigger =
        is_delay(text) || text.starts_with("when-") || text.strip_prefix('a').is_some_and(is_delay);
    if has_trigger {
        return parse_story_action(text);
    }
    let trigger = if begins_card { "a1" } else { "a0" };
    parse_story_action(&format!("{trigger}.{text}"))
}
