//! Reads a challenge with a `Show me:` line as a lesson: break the cluster, fix it, and check the fix.
//! Its first card is the task, its last but one asks for the fix, and its last is the conclusion.

use serde::Serialize;

use super::card::Answer;
use super::problems::StoryProblem;
use super::values::is_url_key;
use super::{ParsedStory, Staging};
use crate::error::InputError;
use crate::scenario::challenge::lesson::{GOAL_PART, GoalPart, SHOW_ME, parse_attack};
use crate::scenario::pasted::{Within, respell_rules};
use crate::scenario::{decode, encode, write_acts};

/// What a lesson adds to its challenge.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct LessonPlan {
    /// The labels of the goal's parts.
    parts: Vec<String>,
    /// The actions of `Show me:`, as in a URL.
    pub(crate) attack: String,
    /// Empty if the reader writes a rule instead.
    choices: Vec<FixChoice>,
    /// What must come of that attack for the lesson to be valid.
    pub(crate) trials: Vec<LessonTrial>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct FixChoice {
    text: String,
    is_right: bool,
    /// The link of the setup with this fix.
    setup: String,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct LessonTrial {
    pub(crate) setup: String,
    pub(crate) reaches_goal: bool,
    /// The error if it turns out otherwise.
    pub(crate) problem: StoryProblem,
}

impl LessonPlan {
    /// `None` for any other story, and for a lesson with errors.
    pub(crate) fn of(story: &ParsedStory) -> Option<Self> {
        Self::read(story).ok()?
    }

    /// The error in a lesson's structure, if any. Its fields are checked with the challenge's.
    pub(super) fn problem(story: &ParsedStory, staging: &Staging) -> Option<StoryProblem> {
        let plan = match Self::read(story) {
            Ok(plan) => plan?,
            Err(problem) => return Some(problem),
        };
        let number = story.cards.len() - 1;
        let has_rule = staging
            .marked
            .iter()
            .any(|it| it.card == number && it.write.is_some());
        (has_rule != plan.choices.is_empty()).then(|| {
            let expected = "either a Write: line or a quiz in the last card but one";
            problem(
                story.cards[number - 1].line,
                "a lesson without one fix",
                expected,
            )
        })
    }

    fn read(story: &ParsedStory) -> Result<Option<Self>, StoryProblem> {
        let cluster = story.run.cluster;
        let fields = |name: &'static str| {
            story
                .challenge_fields
                .iter()
                .filter(move |it| it.name == name)
        };
        let Some(shown) = fields(SHOW_ME).next() else {
            return match fields(GOAL_PART).next() {
                Some(part) => Err(problem(
                    part.line,
                    "a goal part outside a lesson",
                    "a Show me: line too",
                )),
                None => Ok(None),
            };
        };
        let Ok(attack) = parse_attack(&shown.value, cluster) else {
            return Ok(None);
        };
        let [_, .., fix, _] = &story.cards[..] else {
            let expected = "three cards: the task, the fix and the conclusion";
            return Err(problem(shown.line, "a lesson with too few cards", expected));
        };
        let broken = encode(&story.run);
        let fixed = without_keys(&broken, &["mutations"]);
        let trial = |setup: &str, reaches_goal, problem| LessonTrial {
            setup: setup.to_owned(),
            reaches_goal,
            problem,
        };
        let mut trials = vec![
            trial(
                &broken,
                true,
                problem(
                    shown.line,
                    "an attack that does not solve the challenge",
                    "allowed actions, after the setup, that reach the goal",
                ),
            ),
            trial(
                &fixed,
                false,
                problem(
                    shown.line,
                    "an attack that also works without the bug",
                    "a goal that needs a rule disabled in Settings:, such as mutations=M01",
                ),
            ),
        ];
        let mut choices = Vec::new();
        for answer in &fix.answers {
            let (base, expected) = match answer.is_right {
                true => (&fixed, "a right answer to stop the attack"),
                false => (&broken, "the attack to get past a wrong answer"),
            };
            let choice = FixChoice::read(answer, base)
                .map_err(|error| problem(fix.line, &error.found, &error.expected))?;
            let found = format!("the answer “{}” is marked wrongly", choice.text);
            trials.push(trial(
                &choice.setup,
                !choice.is_right,
                problem(fix.line, &found, expected),
            ));
            choices.push(choice);
        }
        let parts = fields(GOAL_PART).filter_map(|it| GoalPart::parse(&it.value, cluster).ok());
        Ok(Some(Self {
            parts: parts.map(|part| part.label).collect(),
            attack: write_acts(&attack),
            choices,
            trials,
        }))
    }
}

impl FixChoice {
    /// An answer may end with settings, which replace those of the link `base`.
    fn read(answer: &Answer, base: &str) -> Result<Self, InputError> {
        // A rule may have spaces.
        let whole = respell_rules(&answer.text, Within::Settings);
        let (text, setup) = match whole.rsplit_once(' ') {
            Some((text, settings)) if settings.contains('=') && is_url_key(key_of(settings)) => {
                let keys: Vec<&str> = settings.split('&').map(key_of).collect();
                (text, format!("{}&{settings}", without_keys(base, &keys)))
            }
            _ => (answer.text.as_str(), base.to_owned()),
        };
        Ok(Self {
            text: text.to_owned(),
            is_right: answer.is_right,
            setup: encode(&decode(&setup)?),
        })
    }
}

fn key_of(pair: &str) -> &str {
    pair.split_once('=').map_or(pair, |(key, _)| key)
}

fn without_keys(link: &str, keys: &[&str]) -> String {
    let pairs = link.split('&').filter(|pair| !keys.contains(&key_of(pair)));
    pairs.collect::<Vec<_>>().join("&")
}

fn problem(line: u32, found: &str, expected: &str) -> StoryProblem {
    StoryProblem {
        line,
        found: found.to_owned(),
        expected: expected.to_owned(),
    }
}
