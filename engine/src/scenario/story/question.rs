//! Parses a card that waits for the reader (`Wait: reader`), and the `Outcome:` cards below it. Each
//! line counts only together with the other, so that in other stories it stays narration.

use serde::Serialize;

use super::card::{Card, Formatted};
use super::markdown::{Block, Kind};
use super::marks::MarkedCard;
use super::problems::Problems;
use super::values::normalize_typography;
use crate::scenario::problem::Problem;
use crate::scenario::run::Run;
use crate::scenario::script::outcome_term::{OutcomeTerm, PLACEHOLDERS};
use crate::scenario::values::Cluster;

/// A card that waits for the reader, and the cards that can answer it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "StoryQuestion"))]
#[non_exhaustive]
pub struct Question {
    /// The 1-based number of the card that waits.
    pub card: usize,
    /// For `frame::choose_outcome`: each outcome's conditions and placeholders, such as
    /// `lost-write serving_{primary}`.
    pub conditions: String,
    pub outcomes: Vec<Outcome>,
}

/// A card that replaces a [`Question`] while its conditions hold. Its text may have placeholders.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "StoryOutcome"))]
#[non_exhaustive]
pub struct Outcome {
    #[serde(flatten)]
    pub card: Card,
    pub(crate) formatted: Vec<Formatted>,
    /// Its `Subject:`, in place of the waiting card's.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) subject: String,
    /// Its `Subject:` and `Marks:` as values.
    pub(crate) marked: MarkedCard,
    /// Whether it says `Pause: yes`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub pauses: bool,
    /// The number and value of each `Outcome:` line.
    #[serde(skip)]
    pub(super) lines: Vec<(u32, String)>,
}

/// What a section of the file is.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Role {
    #[default]
    Plain,
    Question,
    Outcome,
}

impl Role {
    /// The role of a card with these blocks, which comes after a card of role `self` and before `next`.
    pub(super) fn of_next(self, blocks: &[Block], next: &[Block]) -> Self {
        let is_outcome = |line: &str| outcome_value(line).is_some();
        if self != Self::Plain && has_line(blocks, is_outcome) {
            Self::Outcome
        } else if has_line(blocks, is_reader_wait) && has_line(next, is_outcome) {
            Self::Question
        } else {
            Self::Plain
        }
    }
}

fn has_line(blocks: &[Block], is_wanted: impl Fn(&str) -> bool) -> bool {
    let mut prose = blocks
        .iter()
        .filter(|block| matches!(block.kind, Kind::Paragraph | Kind::Item { .. }));
    prose.any(|block| block.content.trimmed().lines().any(|it| is_wanted(it.text)))
}

/// The lowercase value of a line such as `Label: value.`
fn value_of(line: &str, label: &str) -> Option<String> {
    let (found, value) = line.split_once([':', '：'])?;
    let value = normalize_typography(value).to_lowercase();
    let is_label = found.trim().eq_ignore_ascii_case(label);
    is_label.then(|| value.trim().trim_end_matches('.').to_owned())
}

pub(super) fn is_reader_wait(line: &str) -> bool {
    value_of(line, "wait").is_some_and(|value| {
        let words = value.split_whitespace();
        words
            .filter(|word| !["for", "the"].contains(word))
            .eq(["reader"])
    })
}

pub(super) fn outcome_value(line: &str) -> Option<String> {
    value_of(line, "outcome")
}

/// Says what a line lacks if it looks like half of a question.
pub(super) fn missing_half(line: &str) -> Option<&'static str> {
    if is_reader_wait(line) {
        return Some("a card with an \"Outcome:\" line right after this card");
    }
    let value = outcome_value(line)?;
    let is_meant = parse_conditions(&value, Run::default().cluster).is_ok();
    is_meant.then_some("\"Wait: reader\" in the card above the outcomes")
}

/// Accepts `r0-down, serving`, `r0-down and serving`, `r0-down serving` and `R0 down, serving`.
fn parse_conditions(value: &str, cluster: Cluster) -> Result<Vec<String>, Problem> {
    let value = value.replace("violation-i", "violation-I");
    let value = value.replace(" and ", ",");
    let mut conditions = Vec::new();
    for part in value.split([',', ';', '，', '_']) {
        let words = part.split_whitespace();
        let words: Vec<&str> = words.map(|it| it.trim_start_matches("when-")).collect();
        let parse = |word: &str| OutcomeTerm::parse(word, cluster).map(|_| word.to_owned());
        let separate: Result<Vec<_>, _> = words.iter().map(|word| parse(word)).collect();
        match parse(&words.join("-")) {
            Ok(condition) => conditions.push(condition),
            Err(_) => conditions.extend(separate?),
        }
    }
    if conditions.is_empty() {
        let expected = "conditions, such as \"Outcome: r0-down, serving\", or \"otherwise\"";
        return Err(Problem::new("an empty \"Outcome:\" line", expected));
    }
    Ok(conditions)
}

/// The words in braces, such as `{op}`.
fn placeholders(text: &str) -> impl Iterator<Item = &str> {
    let names = text.split('{').skip(1);
    let names = names.filter_map(|rest| Some(rest.split_once('}')?.0));
    names.filter(|name| !name.is_empty() && name.bytes().all(|it| it.is_ascii_alphabetic()))
}

impl Question {
    /// Fills in [`Self::conditions`], which can be checked only once the cluster is known.
    pub(super) fn compile(&mut self, cluster: Cluster, problems: &mut Problems) {
        let mut compiled = Vec::new();
        for Outcome {
            card,
            lines,
            marked,
            ..
        } in &self.outcomes
        {
            if let Some(subject) = &marked.subject {
                problems.check(card.line, subject.check(cluster));
            }
            let mut terms = Vec::new();
            if let Some(&(line, _)) = lines.get(1) {
                let expected = "a heading above it, or all conditions on one line";
                problems.add(line, "a second \"Outcome:\" line in one card", expected);
            }
            for (line, value) in lines {
                let conditions = problems.check(*line, parse_conditions(value, cluster));
                terms.extend(conditions.unwrap_or_default());
                if terms.is_empty() {
                    // An outcome with an error is never shown.
                    terms.push("not-otherwise".to_owned());
                }
            }
            for name in placeholders(&card.title).chain(placeholders(&card.text)) {
                let term = format!("{{{name}}}");
                if !PLACEHOLDERS.contains(&name) {
                    let expected = format!("one of {{{}}}", PLACEHOLDERS.join("}, {"));
                    problems.add(card.line, format!("the placeholder {term}"), expected);
                } else if !terms.contains(&term) {
                    terms.push(term);
                }
            }
            compiled.push(terms.join("_"));
        }
        self.conditions = compiled.join(" ");
    }
}

#[cfg(test)]
mod tests {
    use crate::scenario::{ParsedStory, Staging};

    const HEAD: &str = "# T\n\nRules: M08\n\n## Ask\n\n    1.warm.1\n\nText.\n";

    fn read(wait: &str, tail: &str) -> (ParsedStory, Staging) {
        ParsedStory::read_staged(&format!("{HEAD}{wait}\n\n### Answer\n\n{tail}\n")).unwrap()
    }

    #[test]
    fn outcomes_leave_the_sequence_of_cards() {
        let tail = "Outcome: lost-write\n\n*{op}* is on {copies}.\n\n[Heal](heal)\n\n\
            ### Else\n\nOutcome: otherwise\n\n## *Next*\n\n    crash.0\n\nShow: disk";
        let (story, staging) = read("Wait: reader", tail);
        assert_eq!(story.problems, []);
        let titles = story.cards.iter().map(|card| &*card.title);
        assert_eq!(titles.collect::<Vec<_>>(), ["Ask", "Next"]);
        assert_eq!((&*story.cards[0].text, &*staging.stops), ("Text.", "1 2"));
        assert_eq!((story.formatted[0].card, staging.cues[0].card), (2, 2));
        let [question] = &staging.questions[..] else {
            panic!("{:?}", staging.questions);
        };
        assert_eq!(question.conditions, "lost-write_{op}_{copies} otherwise");
        let lost = &question.outcomes[0];
        assert_eq!(lost.card.text, "{op} is on {copies}.");
        assert_eq!((question.card, lost.formatted.len()), (1, 1));
        assert_eq!(lost.card.invites[0].act, "heal");
    }

    #[test]
    fn an_outcome_has_its_own_subject_and_pause() {
        let tail = "Outcome: cut-0-12 acked-write.plum\n\nSubject: r1, op 3\n\nPause: yes";
        let (story, staging) = read("Wait: reader", tail);
        assert_eq!((story.problems.len(), staging.playback.len()), (0, 0));
        let question = &staging.questions[0];
        assert_eq!(question.conditions, "cut-0-12_acked-write.plum");
        let outcome = &question.outcomes[0];
        assert_eq!((&*outcome.subject, outcome.pauses), ("R1, op 3", true));
    }

    #[test]
    fn conditions_are_read_as_people_write_them() {
        for line in [
            "Outcome: r0-down, not-serving",
            "**Outcome:** `R0–down` and `not-serving`.",
            "- outcome: R0 down; not serving",
            "Outcome: when-r0-down not-serving",
        ] {
            let (story, staging) = read("**Wait:** for the reader.", line);
            assert_eq!(story.problems, [], "{line}");
            assert_eq!(staging.questions[0].conditions, "r0-down_not-serving");
        }
    }

    #[test]
    fn either_line_alone_stays_narration() {
        for (wait, line, warnings) in [
            ("Wait: reader", "Text.", 1),
            ("More.", "Outcome: no-primary", 1),
            ("More.", "Outcome: op 3 survives", 0),
        ] {
            let (story, staging) = read(wait, line);
            assert_eq!((story.problems.len(), staging.questions.len()), (0, 0));
            assert_eq!(story.cards[0].text, format!("Text. {wait}"));
            assert_eq!(story.cards[1].text, line);
            assert_eq!(staging.warnings().len(), warnings, "{line}");
        }
    }

    #[test]
    fn a_mistake_names_its_line_and_the_fix() {
        for (tail, line, expected) in [
            ("Outcome: lost-wirte", 14, "lost-write"),
            ("Outcome: r7-up", 14, ""),
            ("Outcome: new-view", 14, "view-1"),
            ("Outcome: idle-soon", 14, "2s"),
            ("Outcome: serving\n\nSubject: R7", 12, "R0 to R2"),
            ("Outcome:", 14, "otherwise"),
            ("Outcome: serving\n\nOutcome: r0-down", 16, "a heading"),
            ("Outcome: serving\n\n{leader} leads.", 12, "{primary}"),
            ("Outcome: serving\n\n    crash.0", 12, "[label](action)"),
            ("Outcome: serving\n\nShow: disk", 12, "text and buttons"),
            ("Outcome: serving\n\n- [x] Yes", 12, "text and buttons"),
            ("Outcome: serving\n\n[Crash](crash.7)", 16, ""),
            (
                "Outcome: serving\n\n## Break it\n\n## A\n\nWait: violation\nWait: reader\n\n## B\n\nOutcome: serving",
                18,
                "above",
            ),
        ] {
            let (story, _) = read("Wait: reader", tail);
            let [problem] = &story.problems[..] else {
                panic!("{tail}: {:?}", story.problems);
            };
            assert_eq!(problem.line, line, "{tail}");
            assert!(problem.expected.contains(expected), "{problem:?}");
        }
    }
}
