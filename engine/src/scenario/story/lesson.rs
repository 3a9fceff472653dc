//! Reads a challenge with a `Show me:` line as a lesson: break the cluster, fix it, and check the fix.
//! Its first card is the task, its last but one asks for the fix, and its last is the conclusion.

use serde::Serialize;
use vsr::written::RuleName;

use super::card::Answer;
use super::playback::PlaybackLine;
use super::problems::StoryProblem;
use super::staging::CardLine;
use super::typed_rules::respell_rules;
use super::values::is_url_key;
use super::{ParsedStory, Staging};
use crate::error::InputError;
use crate::scenario::challenge::lesson::{GOAL_PART, GoalPart, SHOW_ME, parse_attack};
use crate::scenario::problem::excerpt_for_error;
use crate::scenario::{TimedAction, decode, encode, write_acts};

/// What a lesson adds to its challenge.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct LessonPlan {
    /// The labels of the goal's parts.
    parts: Vec<String>,
    /// For each part, the warning if it never holds in the first trial.
    pub(crate) part_warnings: Vec<StoryProblem>,
    /// The actions of `Show me:`, as in a URL.
    pub(crate) attack: String,
    /// Empty if the reader writes a rule instead.
    pub(crate) choices: Vec<FixChoice>,
    /// What must come of that attack for the lesson to be valid.
    pub(crate) trials: Vec<LessonTrial>,
    pub(crate) limits: LessonLimits,
}

/// The error if one of the lesson's own terms stops its attack, by the judge's outcome.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) struct LessonLimits {
    pub(crate) over_budget: StoryProblem,
    pub(crate) forbidden_tool: StoryProblem,
    pub(crate) out_of_time: StoryProblem,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct FixChoice {
    pub(crate) text: String,
    pub(crate) is_right: bool,
    /// The link of the setup with this fix.
    pub(crate) setup: String,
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
        let has_rule = Self::rule(story, staging).is_some();
        (has_rule != plan.choices.is_empty()).then(|| {
            let expected = "either a Write: line or a quiz in the last card but one";
            problem(
                story.cards[number - 1].line,
                "a lesson without one fix",
                expected,
            )
        })
    }

    /// The rule that the reader writes as the fix.
    pub(crate) fn rule(story: &ParsedStory, staging: &Staging) -> Option<RuleName> {
        let card = staging
            .marked
            .iter()
            .find(|it| it.card + 1 == story.cards.len())?;
        Some(card.write.as_ref()?.rule)
    }

    /// Warns of a `Write:` line whose rule has nothing to do with the bug, since any right rule would then “fix” it.
    pub(super) fn unrelated_rule(story: &ParsedStory, lines: &[CardLine]) -> Option<StoryProblem> {
        let disabled = story.run.mutations;
        shown_attack(story).filter(|_| !disabled.is_empty())?;
        let replaces_bug = |rule: RuleName| rule.bugs().iter().any(|&bug| disabled.contains(bug));
        let (line, rule) = lines.iter().find_map(|it| match &it.content {
            PlaybackLine::Write(step) if !replaces_bug(step.rule) => Some((it.line, step.rule)),
            _ => None,
        })?;
        let bugs = Vec::from_iter(disabled.iter().map(|it| it.name())).join(" and ");
        let found = format!(
            "the {} rule does not replace this lesson's bug, {bugs}",
            rule.name()
        );
        let expected = match RuleName::ALL.into_iter().find(|&it| replaces_bug(it)) {
            Some(rule) => format!("\"Write: {}\"", rule.name()),
            None => "a quiz, since no written rule replaces it".to_owned(),
        };
        Some(problem(line, &found, &expected))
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
        let Some(attack) = shown_attack(story) else {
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
        let has_bug = !story.run.mutations.is_empty();
        let of_attack = |found, expected| match has_bug {
            true => problem(shown.line, found, expected),
            false => problem(
                shown.line,
                "a lesson without a bug",
                "a disabled rule in Settings:, such as mutations=M01",
            ),
        };
        let fails = of_attack(
            "an attack that does not reach the goal",
            "actions, after the setup, that exploit the bug in Settings:",
        );
        let needs_no_bug = of_attack(
            "an attack that also works without the bug",
            "a goal that only the disabled rule makes possible",
        );
        let mut trials = vec![
            trial(&broken, true, fails),
            trial(&fixed, false, needs_no_bug),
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
        let parts = fields(GOAL_PART)
            .filter_map(|it| Some((it.line, GoalPart::parse(&it.value, cluster).ok()?.label)));
        let part_warnings = parts.clone().map(|(line, label)| {
            let found = format!(
                "the goal part {} never holds during Show me",
                excerpt_for_error(&label)
            );
            problem(
                line,
                &found,
                "a condition that holds on the way to the goal, since later parts stay hidden",
            )
        });
        let limit = |name, found, expected| {
            problem(fields(name).next().unwrap_or(shown).line, found, expected)
        };
        let limits = LessonLimits {
            over_budget: limit(
                "budget",
                "a budget that is too small for Show me",
                "a larger Budget:, or a shorter attack",
            ),
            forbidden_tool: limit(
                "tools",
                "Show me uses a tool that is not allowed",
                "that tool in Tools:, or another attack",
            ),
            out_of_time: limit(
                "time limit",
                "Show me does not reach the goal within the time limit",
                "a longer Time limit:, or another attack",
            ),
        };
        Ok(Some(Self {
            part_warnings: part_warnings.collect(),
            parts: parts.map(|(_, label)| label).collect(),
            limits,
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
        let whole = respell_rules(&answer.text);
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

/// The actions of a valid `Show me:`.
pub(super) fn shown_attack(story: &ParsedStory) -> Option<Vec<TimedAction>> {
    let shown = story
        .challenge_fields
        .iter()
        .find(|it| it.name == SHOW_ME)?;
    parse_attack(&shown.value, story.run.cluster).ok()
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
