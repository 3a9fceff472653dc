//! Grades the course's finale, a code review. Its URL has three rules instead of a run.

use std::collections::{BTreeMap, BTreeSet};

use engine::error::InputError;
use engine::judge::Outcome;
use engine::scenario::{Run, plain_text};
use rayon::prelude::*;

use super::fixes::{GradedFix, passes_check};
use super::grade::{Grade, PUZZLE_ADVICE, catch_errors, mark_repeats};
use super::input::Submission;

pub(super) const ID: &str = "finale";

/// In the order of the lines of `expr`.
const RULES: [&str; 3] = ["commit", "new-request", "log"];

/// The review that was set. Without a seed, any review counts.
pub(super) struct Review(Option<u64>);

/// What the URL of a review holds.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Answer {
    /// The rule that was named, and the rules as edited. The page offers them for editing only after that.
    solution: Option<(String, String)>,
    seed: Option<u64>,
}

pub(super) fn needs_solutions() -> InputError {
    let expected =
        "solution URLs, a list or a folder after it; a code review has no actions to search for";
    InputError::new(ID, "no solutions to grade", expected)
}

impl Review {
    /// The review that an id or a URL names.
    pub(super) fn named(name: &str) -> Option<Self> {
        match name {
            ID => Some(Self(None)),
            _ => Answer::parse(name.trim()).map(|it| Self(it.seed)),
        }
    }

    pub(super) fn grade(&self, submissions: &[Submission]) -> Vec<Grade> {
        let answers = Vec::from_iter(submissions.iter().map(|it| Answer::find(&it.text()?)));
        let solutions = || answers.iter().map(|it| it.as_ref().ok()?.solution.as_ref());
        let passes: BTreeMap<_, _> =
            BTreeSet::from_iter(solutions().flatten().map(|it| it.1.as_str()))
                .into_par_iter()
                .map(|rules| (rules, catch_errors(|| passes_check(&run_with(rules)?))))
                .collect();
        let mut grades = Vec::from_iter(answers.iter().map(|answer| {
            let (judged, reason, fix) = match answer {
                Err(error) => (None, error.to_string(), None),
                Ok(Answer { seed, .. }) if self.0.is_some_and(|set| Some(set) != *seed) => {
                    let reason = "The URL is of another review.".to_owned();
                    (Some(Outcome::ChangedSetup), reason, None)
                }
                Ok(Answer { solution: None, .. }) => {
                    let reason = format!("The URL has no answer. {PUZZLE_ADVICE}");
                    (Some(Outcome::NoActions), reason, None)
                }
                Ok(Answer {
                    solution: Some((guess, rules)),
                    ..
                }) => {
                    let fix =
                        (!rules.is_empty()).then(|| graded_fix(rules, &passes[rules.as_str()]));
                    (
                        Some(Outcome::Solved),
                        format!("Named the {guess} rule."),
                        fix,
                    )
                }
            };
            Grade {
                judged,
                reason,
                fix,
                is_lesson: true,
                ..Grade::default()
            }
        }));
        let edits = solutions().map(|it| Some(it?.1.as_str()).filter(|it| !it.is_empty()));
        mark_repeats(&mut grades, submissions, edits);
        grades
    }
}

impl Answer {
    /// A solution wins over the puzzle's own URL in the same text.
    fn find(text: &str) -> Result<Self, InputError> {
        let error = |found| {
            InputError::new(
                "URL",
                found,
                "one URL from the finale's Copy solution URL, on one line",
            )
        };
        let text = plain_text(text);
        let words = text.split(|c: char| c.is_whitespace() || "\"<>[]".contains(c));
        let words = Vec::from_iter(words.filter(|it| !it.is_empty()));
        let mut answers = BTreeSet::new();
        for (index, word) in words.iter().enumerate() {
            let Some(answer) = Self::parse(word) else {
                continue;
            };
            let is_continued = words
                .get(index + 1)
                .is_some_and(|next| next.contains('%') && Self::parse(next).is_none());
            let lacks_rules = |(_, rules): &(String, String)| {
                !rules.is_empty() && rules.split('\n').count() < RULES.len()
            };
            if is_continued || answer.solution.as_ref().is_some_and(lacks_rules) {
                return Err(error("cut off or wrapped"));
            }
            answers.insert(answer);
        }
        let last = answers.pop_last();
        if answers.iter().any(|it| it.solution.is_some()) {
            return Err(error("two different solutions"));
        }
        last.ok_or_else(|| error("no code review"))
    }

    fn parse(word: &str) -> Option<Self> {
        // No rule ends with these, so they belong to the text around the URL.
        let trim = |text: &str| text.trim_end_matches(|c| ".,;:!?*_'`’”".contains(c)).len();
        let mut url = &word[..trim(word)];
        let own = url.split_once("review").map_or("", |it| it.1);
        let opened = own.matches('(').count() + own.matches("%28").count();
        let closed = own.matches(')').count() + own.matches("%29").count();
        if let Some(inner) = url.strip_suffix(')').filter(|_| closed > opened) {
            url = &inner[..trim(inner)];
        }
        let parts = url.split(['?', '#']).map(str::as_bytes);
        let mut pairs = BTreeMap::from_iter(parts.flat_map(form_urlencoded::parse));
        let Some(seed) = pairs.remove("review") else {
            // An email filter's redirect has the URL as one value.
            let target = pairs.values().find(|it| it.contains("&review="));
            return Self::parse(target?);
        };
        let rules = pairs.remove("expr").unwrap_or_default();
        let guess = pairs.remove("guess").filter(|it| RULES.contains(&&**it));
        Some(Self {
            solution: guess.map(|guess| (guess.into_owned(), rules.into_owned())),
            seed: seed.parse().ok(),
        })
    }
}

fn run_with(rules: &str) -> Result<Run, InputError> {
    let (mut run, mut lines) = (Run::default(), rules.lines());
    for name in RULES {
        run.write_rule(name, lines.next().unwrap_or_default())?;
    }
    Ok(run)
}

fn graded_fix(rules: &str, passes: &Result<bool, String>) -> GradedFix {
    let text = Vec::from_iter(rules.lines()).join("; ");
    GradedFix {
        text: match passes {
            Ok(_) => text,
            Err(error) => format!("{text} (not checked: {error})"),
        },
        is_right: *passes == Ok(true),
        finishes_lesson: *passes == Ok(true),
    }
}
