//! Reads a paragraph line by line. Besides narration, it may hold quiz answers, buttons and actions
//! that the author did not set apart with blank lines.

use std::mem::take;

use super::Reader;
use crate::scenario::problem::excerpt_for_error;
use crate::scenario::story::actions::{is_script, link_action, parse_button, resembles_action};
use crate::scenario::story::card::{ActionButton, Answer};
use crate::scenario::story::cue::{self, Cue};
use crate::scenario::story::fields::{Name, misspelled_field, split_field_name};
use crate::scenario::story::inline::{Inline, InlineBuf, Mark};
use crate::scenario::story::marks;
use crate::scenario::story::playback;

use crate::scenario::story::question::{self, Role};
use crate::scenario::story::staging::CardLine;

const BULLETS: [char; 8] = ['-', '*', '+', '•', '◦', '·', '–', '\u{f0b7}'];
const NEEDS_CARD: &str = "a \"## Heading\" above it";

/// The lines read so far of one quiz answer or one paragraph of narration.
#[derive(Default)]
struct Pending {
    text: InlineBuf,
    is_right: Option<bool>,
}

impl Reader {
    /// Reads a paragraph of a story card. `number` is set for an item of an ordered list.
    pub(super) fn read_prose(&mut self, paragraph: Inline<'_>, mut number: Option<u64>) {
        let lines = paragraph
            .lines()
            .map(without_annotations)
            .filter(|line| !line.text.is_empty());
        let mut lines = lines.peekable();
        let mut pending = Pending::default();
        while let Some(line) = lines.next() {
            let number = number.take();
            if self.read_question_line(line) {
                continue;
            }
            // A word alone on a line may be a wrapped part of a sentence rather than an action.
            let before = pending.text.trimmed().text;
            let starts_sentence = before.is_empty()
                || pending.is_right.is_some()
                || before.ends_with(['.', '?', '!', ':', '。', '？']);
            let ends_sentence = lines.peek().is_none_or(|next| {
                !next.text.starts_with(char::is_lowercase)
                    || next.link().is_some()
                    || is_script(next.text)
            });
            let stands_alone = starts_sentence && ends_sentence;
            if let Some((is_right, text)) = parse_answer(line) {
                self.flush(take(&mut pending));
                self.section.first_answer_line.get_or_insert(line.line());
                pending.is_right = Some(is_right);
                pending.text.append("", text);
            } else if let Some(query) = cue::parse(line.text) {
                let card = self.cards.len();
                let query = self.problems.check(line.line(), query);
                self.cues.extend(query.map(|query| Cue { card, query }));
            } else if let Some(content) = playback::parse(line.text) {
                let (card, line) = (self.cards.len(), line.line());
                if let Some(content) = self.problems.check(line, content) {
                    self.playback.push(CardLine {
                        card,
                        line,
                        content,
                    });
                }
            } else if (stands_alone || line.is_indented()) && self.is_actions(line, before) {
                self.flush(take(&mut pending));
                self.read_actions(line);
            } else if !self.read_buttons(line, ends_sentence) && !is_table_of_contents(line) {
                self.check_near_misses(line, stands_alone);
                if let Some(number) = number {
                    pending.text.push(&format!("{number}."), &Mark::default());
                }
                let item = line.text.strip_prefix('•');
                if item.is_some() {
                    self.flush(take(&mut pending));
                }
                pending
                    .text
                    .append(" ", line.tail(item.unwrap_or(line.text)).trim());
            }
        }
        self.flush(pending);
    }

    /// Returns `true` if the line is the `Wait: reader` of a question, or the conditions of an outcome.
    fn read_question_line(&mut self, line: Inline<'_>) -> bool {
        match (self.section.role, question::outcome_value(line.text)) {
            (Role::Outcome, Some(value)) => self.section.outcome_lines.push((line.line(), value)),
            (Role::Question, _) if question::is_reader_wait(line.text) => {}
            _ => {
                let missing = question::missing_half(line.text).filter(|_| !self.is_challenge);
                if let Some(expected) = missing {
                    let found = format!("{} is read as narration", excerpt_for_error(line.text));
                    self.advice.add(line.line(), found, expected);
                }
                return false;
            }
        }
        true
    }

    /// Whether the line holds script actions to run. If the card has a code block, only that runs.
    fn is_actions(&mut self, line: Inline<'_>, before: &str) -> bool {
        let is_button = line.link().and_then(link_action).is_some();
        if is_button || !is_script(line.text) {
            return false;
        }
        if line.is_indented() || !self.section.has_code_block {
            return true;
        }
        let is_quoted = before.ends_with(':')
            || self
                .cards
                .last()
                .is_some_and(|card| card.text.ends_with(':'));
        if !is_quoted {
            let found = format!(
                "{} is outside the card's code block",
                excerpt_for_error(line.text)
            );
            self.problems.add(
                line.line(),
                found,
                "it in the code block to run it, or in a sentence to mention it",
            );
        }
        false
    }

    /// Adds the line's action links to the card as buttons. Returns `true` if that was all of it.
    fn read_buttons(&mut self, line: Inline<'_>, ends_sentence: bool) -> bool {
        let runs: Vec<_> = line
            .style_runs()
            .map(|run| (run, run.link().and_then(link_action)))
            .collect();
        let only_buttons = ends_sentence
            && runs.iter().any(|(_, target)| target.is_some())
            && runs
                .iter()
                .all(|(run, target)| target.is_some() || !run.text.contains(char::is_alphanumeric));
        for (run, target) in runs {
            let Some(target) = target.filter(|_| !self.problems.is_full()) else {
                continue;
            };
            let action = parse_button(&target);
            if !only_buttons && action.is_err() && !resembles_action(&target) {
                continue;
            }
            let Some(card) = self.cards.last_mut() else {
                self.problems
                    .add(run.line(), "an action link outside a card", NEEDS_CARD);
                continue;
            };
            if let Some(actions) = self.problems.check(run.line(), action) {
                card.invites.push(ActionButton {
                    text: run.trim().to_single_line(),
                    act: Vec::from_iter(actions.iter().map(ToString::to_string)).join("_"),
                });
                self.buttons
                    .extend(actions.into_iter().map(|it| (run.line(), it)));
            }
        }
        only_buttons
    }

    fn check_near_misses(&mut self, line: Inline<'_>, stands_alone: bool) {
        if let Some(problem) = marks::near_miss(line.text) {
            self.advice
                .add(line.line(), problem.found, problem.expected);
        }
        let style = line.style();
        let takes_settings = self.cards.is_empty() || self.is_challenge;
        if takes_settings && style.del == 0 && (stands_alone || line.text.contains(':')) {
            self.near_misses
                .extend(misspelled_field(line.text).map(|name| (line.line(), name)));
        }
        let target = line
            .text
            .strip_prefix('[')
            .and_then(|rest| rest.split_once(']'));
        let is_broken_link = target.is_some_and(|(_, target)| {
            let is_reference = target.starts_with('[') && target.ends_with(']');
            let word = target
                .trim_start_matches([' ', '(', ':'])
                .split([' ', ')'])
                .next();
            is_reference || word.is_some_and(resembles_action)
        });
        if is_broken_link && stands_alone && style.code == 0 {
            let expected = "[label](action) without spaces in the action, or a [reference]: line after a blank line";
            self.problems.add(
                line.line(),
                format!("a broken link, {}", excerpt_for_error(line.text)),
                expected,
            );
        }
    }

    fn flush(&mut self, pending: Pending) {
        let content = pending.text.trimmed();
        if content.text.is_empty() {
            return;
        }
        let text = self.format(self.cards.len(), content);
        let narration = match (self.cards.last_mut(), pending.is_right) {
            (Some(card), Some(is_right)) => return card.answers.push(Answer { text, is_right }),
            (None, Some(_)) => {
                return self.problems.add(
                    content.line(),
                    "a quiz answer outside a card",
                    NEEDS_CARD,
                );
            }
            (Some(card), None) => &mut card.text,
            (None, None) => &mut self.summary,
        };
        if !narration.is_empty() {
            narration.push('\n');
        }
        narration.push_str(&text);
        // Record a `Source:` line as a story field, in addition to showing it on the card.
        if let Some((name @ Name::Source, value)) = split_field_name(content)
            && name.is_plausible_value(value)
        {
            self.add_field(content.line(), name, value);
        }
    }
}

/// Parses a quiz answer. Returns whether its checkbox is ticked, and the text after the checkbox.
pub(super) fn parse_answer(line: Inline<'_>) -> Option<(bool, Inline<'_>)> {
    let unlettered = match line.text.as_bytes() {
        [letter, b'.' | b')', ..] if letter.is_ascii_alphanumeric() => &line.text[2..],
        _ => line.text,
    };
    let text = unlettered.trim_start_matches(BULLETS).trim_start();
    let mut characters = text.chars();
    let (is_right, rest) = match characters.next().filter(|_| line.style().code == 0)? {
        '☐' | '⬜' => (false, characters.as_str()),
        '☒' | '☑' => (true, characters.as_str()),
        '[' | '(' | '［' | '【' => {
            let (tick, rest) = characters.as_str().split_once([']', ')', '］', '】'])?;
            let is_right = ["x", "X", "×", "х", "ｘ", "✓", "✔", "√"].contains(&tick.trim());
            (is_right || tick.trim().is_empty()).then_some((is_right, rest))?
        }
        _ => return None,
    };
    Some((
        is_right,
        line.tail(rest.trim_start_matches('\u{fe0f}')).trim(),
    ))
}

/// Strips a callout marker (`[!NOTE]`), an Obsidian block id (`^a1b2c3`) and the date of a ticked task.
fn without_annotations(line: Inline<'_>) -> Inline<'_> {
    let callout = line
        .text
        .strip_prefix("[!")
        .and_then(|rest| rest.split_once(']'));
    let line = callout.map_or(line, |(_, rest)| {
        line.tail(rest.trim_start_matches(['+', '-']))
    });
    let is_id = |id: &str| {
        id.len() >= 4
            && id
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
    };
    let suffix = line
        .text
        .rsplit_once(" ^")
        .or_else(|| line.text.rsplit_once(" ✅ 20"));
    let text = suffix
        .filter(|(_, id)| is_id(id))
        .map_or(line.text, |(text, _)| text);
    line.slice(0..text.len()).trim()
}

fn is_table_of_contents(line: Inline<'_>) -> bool {
    line.style_runs().all(|run| {
        run.link()
            .is_some_and(|target| target.starts_with('#') && !target.contains('='))
    })
}
