//! Parses the "If chosen:" sections at the end of a story. Each gives one answer of a quiz its own
//! actions and cards, which makes that quiz a decision. The story itself plays the remaining answer.

use std::mem::take;

use serde::Serialize;

use super::ParsedStory;
use super::card::{Card, Formatted};
use super::cue::Cue;
use super::playback::PlaybackLine;
use super::problems::Problems;
use super::staging::{CardLine, Staging, is_break_heading, split};
use crate::scenario::problem::{Problem, excerpt_for_error};
use crate::scenario::run::Story;
use crate::scenario::script::trigger::Trigger;
use crate::scenario::script::verb::Verb;

const LABEL: &str = "if chosen";

/// An answer of a quiz that changes the run, and the cards that narrate the result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "StoryAlternative"))]
#[non_exhaustive]
pub struct Alternative {
    /// The 1-based line number of its heading.
    pub line: u32,
    /// The 1-based number of the card with the quiz.
    pub card: usize,
    /// The index of the answer in that quiz.
    pub answer: usize,
    /// Each action, with the number of ticks from that card to it.
    pub actions: Vec<(u32, String)>,
    /// The text below its heading.
    pub hook: String,
    /// The first one's wait starts at the card with the quiz.
    pub cards: Vec<Card>,
    pub formatted: Vec<Formatted>,
    pub staging: Staging,
}

/// Moves the sections out of `story` and `cues`. One with an error is dropped.
pub(super) fn extract(
    story: &mut ParsedStory,
    cues: &mut Vec<Cue>,
    lines: &[CardLine],
    problems: &mut Problems,
) -> Vec<Alternative> {
    let starts = section_starts(story);
    let mut alternatives = Vec::new();
    for &start in starts.iter().rev() {
        let (own_cues, formatted);
        (*cues, own_cues) = split(take(cues), start + 1, |cue| &mut cue.card);
        (story.formatted, formatted) =
            split(take(&mut story.formatted), start + 1, |it| &mut it.card);
        let mut cards = story.cards.split_off(start);
        let heading = cards.remove(0);
        let actions = take_actions(story, &heading, problems);
        check_cards(&heading, &cards, start + 1, lines, problems);
        for card in &mut cards {
            card.after_actions = 0;
        }
        let found = find_answer(&story.cards[..starts[0]], &heading);
        if let Some((card, answer)) = problems.check(heading.line, found)
            && !actions.is_empty()
            && !cards.is_empty()
        {
            alternatives.push(Alternative {
                line: heading.line,
                card,
                answer,
                actions,
                hook: heading.text,
                staging: Staging::new(&cards, start + 1, own_cues, lines),
                cards,
                formatted,
            });
        }
    }
    alternatives.reverse();
    if problems.0.is_empty() {
        check_coverage(&story.cards, &alternatives, problems);
    }
    alternatives
}

/// The indices of the headings. One that has no actions and names no answer is an ordinary card.
fn section_starts(story: &ParsedStory) -> Vec<usize> {
    let cards = &story.cards;
    let quiz = cards.iter().position(|card| !card.answers.is_empty());
    let Some(quiz) = quiz.filter(|_| story.challenge_fields.is_empty()) else {
        return Vec::new();
    };
    let starts_section = |&index: &usize| {
        let card = &cards[index];
        let has_actions = card.after_actions > cards[index - 1].after_actions;
        named_answer(card).is_some() && (has_actions || find_answer(&cards[..index], card).is_ok())
    };
    (quiz + 1..cards.len()).filter(starts_section).collect()
}

fn named_answer(heading: &Card) -> Option<&str> {
    let (label, name) = heading.title.split_once([':', '：'])?;
    (letters(label) == letters(LABEL)).then_some(name)
}

/// Drops case, spacing and punctuation, which editors change.
fn letters(text: &str) -> String {
    let mut letters = text.to_lowercase();
    letters.retain(char::is_alphanumeric);
    letters
}

/// Returns the card number and index of the one answer that equals the name, or else starts with it.
fn find_answer(cards: &[Card], heading: &Card) -> Result<(usize, usize), Problem> {
    let name = letters(named_answer(heading).unwrap_or_default());
    let (mut equal, mut longer) = (Vec::new(), Vec::new());
    for (number, card) in (1..).zip(cards) {
        for (index, answer) in card.answers.iter().enumerate() {
            match letters(&answer.text).strip_prefix(&name) {
                Some("") => equal.push((number, index)),
                Some(_) => longer.push((number, index)),
                None => {}
            }
        }
    }
    let matches = if equal.is_empty() { longer } else { equal };
    if let [found] = matches[..] {
        return Ok(found);
    }
    let title = excerpt_for_error(&heading.title);
    Err(Problem::new(
        format!("{title} matches {} answers", matches.len()),
        "the first words of exactly one answer of a quiz above",
    ))
}

/// Cuts the section's actions off the end of the script. `story` no longer has its cards.
fn take_actions(
    story: &mut ParsedStory,
    heading: &Card,
    problems: &mut Problems,
) -> Vec<(u32, String)> {
    let first = story.cards.last().map_or(0, |card| card.after_actions);
    let mut script = story.run.story.actions().to_vec();
    let (actions, lines) = (script.split_off(first), story.action_lines.split_off(first));
    story.run.story = Story::custom(script);
    let count = heading.after_actions - first;
    if let Some(&line) = lines.get(count) {
        let expected = "it directly below the \"If chosen:\" heading, and a Wait: line here";
        problems.add(line, "an action in a card of an answer", expected);
    } else if count == 0 && problems.0.iter().all(|it| it.line < heading.line) {
        let expected = "a code block below this heading, with an action such as mutate.M06";
        problems.add(heading.line, "an answer without actions", expected);
    }
    let (mut timed, mut delay) = (Vec::new(), 0u32);
    for (action, line) in actions.iter().zip(lines).take(count) {
        let expected = match (action.trigger, action.action.verb) {
            (_, Verb::Expect(..) | Verb::Never(..)) => "a Wait: line in one of its cards instead",
            (Trigger::After(ticks), _) => {
                delay = delay.saturating_add(ticks).max(1);
                timed.push((delay, action.action.to_string()));
                continue;
            }
            _ => "no trigger, or a delay such as a10",
        };
        problems.add(line, format!("{action} in an answer"), expected);
    }
    timed
}

/// `number` is that of the heading, among the cards of the file.
fn check_cards(
    heading: &Card,
    cards: &[Card],
    number: usize,
    lines: &[CardLine],
    problems: &mut Problems,
) {
    let wait_in = |card| {
        let mut lines = lines.iter();
        lines.find(|line| line.card == card && matches!(line.content, PlaybackLine::Wait(..)))
    };
    let expected = "a \"## Heading\" for the answer's first card, with a Wait: line";
    if let Some(wait) = wait_in(number) {
        problems.add(wait.line, "Wait: directly below \"If chosen:\"", expected);
    } else if let Some(card) = cards.iter().find(|card| is_break_heading(card)) {
        let found = "\"Break it\" below \"If chosen:\"";
        problems.add(card.line, found, "the answers at the end of the story");
    } else if cards.is_empty() {
        problems.add(heading.line, "an answer without cards", expected);
    } else if wait_in(number + 1).is_none() && problems.0.iter().all(|it| it.line < cards[0].line) {
        let found = "this card appears before its answer has run";
        problems.add(cards[0].line, found, "a line such as \"Wait: violation\"");
    }
}

/// Each answer of a decision must have one continuation: a section, or else the story itself.
fn check_coverage(cards: &[Card], alternatives: &[Alternative], problems: &mut Problems) {
    for (number, card) in (1..).zip(cards) {
        let mut remaining: Vec<_> = card.answers.iter().map(Some).collect();
        for alternative in alternatives.iter().filter(|it| it.card == number) {
            if remaining[alternative.answer].take().is_none() {
                let found = "a second section for this answer";
                return problems.add(alternative.line, found, "one for each answer");
            }
        }
        let remaining: Vec<_> = remaining.into_iter().flatten().collect();
        let found = match remaining[..] {
            _ if remaining.len() == card.answers.len() => continue,
            [own] if own.is_right => continue,
            [_] => "a wrong answer without a section".to_owned(),
            _ => format!("{} answers without a section", remaining.len()),
        };
        let expected = "\"## If chosen:\" for all but one right answer, which the story plays";
        problems.add(card.line, found, expected);
    }
}

#[cfg(test)]
mod tests {
    use crate::scenario::ParsedStory;

    const STORY: &str = "# T\n\n## Ask\n\n    1.warm.1\n\n- [ ] Keep R0's log\n- [x] Keep mine\n\n\
        ## Kept\n\n    crash.0\n\n";
    const SECTION: &str = "## If chosen: keep R0’s\n\n    mutate.M06 a5.heal\n\nA bug.\n\n\
        ## *Lost*\n\nWait: violation\nShow: disk\n";

    #[test]
    fn a_section_leaves_the_script_and_the_cards() {
        let (story, staging) = ParsedStory::read_staged(&format!("{STORY}{SECTION}")).unwrap();
        assert_eq!(story, ParsedStory::read(STORY).unwrap());
        assert_eq!((&*staging.stops, staging.cues.len()), ("1 2", 0));
        let other = &staging.alternatives[0];
        assert_eq!((other.card, other.answer, &*other.hook), (1, 0, "A bug."));
        let actions = [(1, "mutate.M06".to_owned()), (6, "heal".to_owned())];
        assert_eq!(other.actions, actions);
        assert_eq!(other.staging.stops, "0_when-violation");
        assert_eq!(other.formatted[0].card, 1);
        assert_eq!(other.staging.cues[0].card, 1);
    }

    #[test]
    fn a_heading_without_actions_or_an_answer_is_an_ordinary_card() {
        let story = ParsedStory::read(&format!("{STORY}## If chosen: R1 leads")).unwrap();
        assert_eq!((story.cards.len(), story.problems.len()), (3, 0));
    }

    #[test]
    fn a_mistake_gets_one_error_with_its_line() {
        for (from, to, line, found) in [
            ("keep R0’s", "Drop it", 14, "0 answers"),
            ("keep R0’s", "Keep", 14, "2 answers"),
            ("keep R0’s", "Keep mine", 3, "wrong answer"),
            ("- [x]", "- [ ] Neither\n- [x]", 3, "2 answers"),
            ("mutate.M06 a5.heal", "", 14, "without actions"),
            ("mutate.M06 a5.heal", "crush.0", 16, "crush"),
            ("a5.heal", "when-reply.heal", 16, "in an answer"),
            ("a5.heal", "expect-reply", 16, "in an answer"),
            ("## *Lost*", "", 22, "directly below"),
            ("Wait: violation", "", 20, "before its answer"),
            ("Wait: violation", "Wait: r1-primry", 22, "primry"),
            ("Show: disk", "\n    crash.1", 24, "in a card"),
            ("Show: disk", "## Break it", 23, "Break it"),
            ("Show: disk", SECTION, 23, "second section"),
            ("## Kept\n\n    crash.0", "", 3, "no card after it"),
        ] {
            let story = ParsedStory::read(&format!("{STORY}{SECTION}").replace(from, to)).unwrap();
            let [problem] = &story.problems[..] else {
                panic!("{to}: {:?}", story.problems);
            };
            assert_eq!(problem.line, line, "{problem:?}");
            assert!(problem.found.contains(found), "{problem:?}");
        }
    }
}
