//! Lessons, for the page and the CLI: the built-in ones, the progress of an attack, the check of a file, and homework.

use serde::Serialize;
use vsr::mutation::Mutations;
use vsr::written::RuleName;

use crate::error::InputError;
use crate::judge::{Judge, Outcome, PartSpan};
use crate::scenario::challenge::lesson::{GOAL_PART, GoalPart, SHOW_ME};
use crate::scenario::{
    Cluster, LessonPlan, ParsedStory, Run, Staging, StoryProblem, decode, encode, parse_acts,
};

/// The id and Markdown of each built-in lesson.
pub const LESSONS: &[(&str, &str)] = crate::scenario::challenge::LESSONS;

/// When each part of a goal held, up to the tick that the judge has reached.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct GoalProgress {
    spans: Vec<PartSpan>,
}

impl From<&Judge> for GoalProgress {
    fn from(judge: &Judge) -> Self {
        Self {
            spans: judge.parts.spans.clone(),
        }
    }
}

/// Makes `judge` follow the goal parts among a valid challenge's fields.
pub fn follow_parts<'a>(
    judge: &mut Judge,
    fields: impl Iterator<Item = (&'a str, &'a str)>,
    cluster: Cluster,
) {
    let parts = fields.filter(|(name, _)| *name == GOAL_PART);
    judge.parts.parts = parts
        .filter_map(|(_, value)| GoalPart::parse(value, cluster).ok())
        .collect();
}

/// Plays a lesson's own attack on the bug and on each fix, and returns a warning for each goal part that never holds.
/// Any other story passes.
///
/// # Errors
/// The first result that contradicts the lesson, at its line of the file `name`.
pub fn lesson_warnings(name: &str, story: &ParsedStory) -> Result<Vec<StoryProblem>, InputError> {
    let Some(plan) = LessonPlan::of(story) else {
        return Ok(Vec::new());
    };
    let error = |line, found: &str, expected: &str| {
        InputError::new(format!("{name}:{line}"), found, expected)
    };
    let mut spans_on_bug = None;
    for trial in &plan.trials {
        let setup = decode(&trial.setup)?;
        let mut attempt = setup.clone();
        attempt.acts = parse_acts(name, &plan.attack)?;
        let mut judge = Judge::new(story.challenge()?, &setup, &attempt)?;
        let fields = story.challenge_fields.iter();
        follow_parts(
            &mut judge,
            fields.map(|it| (&*it.name, &*it.value)),
            setup.cluster,
        );
        judge.advance(u32::MAX);
        let is_on_bug = spans_on_bug.is_none();
        spans_on_bug.get_or_insert_with(|| judge.parts.spans.clone());
        let ruling = judge.finish();
        let reason = ruling.reason.trim_end_matches('.');
        let limit = match ruling.outcome {
            Outcome::ChangedSetup | Outcome::InvalidChallenge => {
                let expected = "a setup that ends at a fixed tick, with the bug and with each fix";
                return Err(error(trial.problem.line, reason, expected));
            }
            Outcome::OverBudget => Some(&plan.limits.over_budget),
            Outcome::ForbiddenTool => Some(&plan.limits.forbidden_tool),
            Outcome::OutOfTime => Some(&plan.limits.out_of_time),
            Outcome::Solved | Outcome::NoActions | Outcome::NotReached => None,
        };
        if let Some(limit) = limit.filter(|_| is_on_bug) {
            return Err(error(
                limit.line,
                &format!("{} ({reason})", limit.found),
                &limit.expected,
            ));
        }
        if (ruling.outcome == Outcome::Solved) != trial.reaches_goal {
            return Err(error(
                trial.problem.line,
                &trial.problem.found,
                &trial.problem.expected,
            ));
        }
    }
    let spans = spans_on_bug.unwrap_or_default();
    let warnings = plan.part_warnings.into_iter().enumerate();
    let unmet = warnings.filter(|(part, _)| spans.iter().all(|span| span.part != *part));
    Ok(unmet.map(|(_, warning)| warning).collect())
}

/// The change with which a student tried to stop their attack.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Fix {
    /// One of the lesson's answers.
    Chosen { text: String, is_right: bool },
    /// The rule that the lesson asks for, in a run that has nothing else. Only its check can say whether it is right.
    Written { text: String, rules: Box<Run> },
    /// Settings or rules that the lesson does not offer.
    Other,
}

/// Takes apart what a student hands in. The URL of a finished lesson has the attack together with its fix.
pub struct Homework {
    setup: Run,
    plan: LessonPlan,
    rule: Option<RuleName>,
}

impl Homework {
    /// `None` if the story is not a lesson.
    #[must_use]
    pub fn of(story: &ParsedStory, staging: &Staging) -> Option<Self> {
        Some(Self {
            setup: story.run.clone(),
            plan: LessonPlan::of(story)?,
            rule: LessonPlan::rule(story, staging),
        })
    }

    /// Returns the attempt with the lesson's own rules and settings, and the fix that they replace.
    /// Another seed or script stays for the judge to refuse, as does a cluster or fault profile that no answer has.
    #[must_use]
    pub fn split(&self, attempt: &Run) -> (Run, Option<Fix>) {
        if self.has_settings(attempt, &self.setup) {
            return (attempt.clone(), None);
        }
        let is_comparable = attempt.cluster == self.setup.cluster
            && attempt.faults.profile == self.setup.faults.profile;
        let offered = self
            .chosen_fix(attempt)
            .or_else(|| self.written_fix(attempt));
        let fix = offered.or(is_comparable.then_some(Fix::Other));
        let mut attack = attempt.clone();
        if fix.is_some() {
            attack.values.clone_from(&self.setup.values);
        }
        (attack, fix)
    }

    /// Whether the actions include all those of `Show me:` up to `tick`, at the same ticks.
    #[must_use]
    pub fn is_show_me(&self, attempt: &Run, tick: u64) -> bool {
        let shown = parse_acts(SHOW_ME, &self.plan.attack).unwrap_or_default();
        let mut needed = shown.iter().filter(|it| it.tick.0 <= tick).peekable();
        needed.peek().is_some() && needed.all(|it| attempt.acts.contains(it))
    }

    /// Compares them as URLs do, since equal settings can differ in how they were given.
    fn has_settings(&self, attempt: &Run, other: &Run) -> bool {
        let link = |run: &Run| {
            encode(&Run {
                values: run.values.clone(),
                ..self.setup.clone()
            })
        };
        link(attempt) == link(other)
    }

    fn chosen_fix(&self, attempt: &Run) -> Option<Fix> {
        let mut choices = self.plan.choices.iter();
        let choice = choices
            .find(|it| decode(&it.setup).is_ok_and(|setup| self.has_settings(attempt, &setup)))?;
        Some(Fix::Chosen {
            text: choice.text.clone(),
            is_right: choice.is_right,
        })
    }

    fn written_fix(&self, attempt: &Run) -> Option<Fix> {
        let expression = *attempt.written.get(self.rule?)?;
        let mut fixed = self.setup.clone();
        fixed.mutations = Mutations::default();
        fixed.written.set(expression);
        let mut rules = Box::<Run>::default();
        rules.written.set(expression);
        self.has_settings(attempt, &fixed).then(|| Fix::Written {
            text: expression.text(),
            rules,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn first_error(text: &str) -> Option<String> {
        let story = ParsedStory::read(text).unwrap();
        let problem = story
            .problems
            .first()
            .map(|it| format!("{}; {}", it.found, it.expected));
        problem.or_else(|| Some(lesson_warnings("file", &story).err()?.found.to_string()))
    }

    #[test]
    fn built_in_lessons_are_valid() {
        for (id, text) in LESSONS {
            let (story, staging) = ParsedStory::read_staged(text).unwrap();
            assert_eq!(
                (&story.problems[..], staging.warnings()),
                (&[][..], vec![]),
                "{id}"
            );
            assert_eq!(lesson_warnings(id, &story), Ok(vec![]));
            assert!(LessonPlan::of(&story).is_some(), "{id}");
        }
    }

    #[test]
    fn mistakes_in_a_lesson_are_reported() {
        for (from, to, error) in [
            ("`lone-write`", "`lone-writ`", "lone-write"),
            ("Write: commit", "", "without one fix"),
            ("110.cut.0c0-12", "110.crash.2", "does not reach the goal"),
            (
                "Tools: ",
                "Budget: 1 action\n\nTools: ",
                "too small for Show me (Over budget at 1.30 s",
            ),
            (
                "Tools: ",
                "Time limit: 1 s\n\nTools: ",
                "within the time limit",
            ),
            ("crash, partition,", "crash,", "a tool that is not allowed"),
            ("&mutations=M01", "", "without a bug"),
            ("110.cut.0c0-12", "10.cut.0c0-12", "before the setup"),
            ("Goal: `lost-write`", "Goal: `new-view`", "without the bug"),
            (
                "Write: commit",
                "- [x] Wait\n- [ ] Count to two `rule-commit=acks >= 2`",
                "“Count to two” is marked wrongly",
            ),
        ] {
            let found = first_error(&LESSONS[0].1.replace(from, to)).unwrap_or_default();
            assert!(found.contains(error), "{to}: {found}");
        }
    }

    #[test]
    fn a_rule_or_goal_part_that_does_not_fit_gets_a_warning() {
        let warnings = |from, to| {
            let (story, staging) =
                ParsedStory::read_staged(&LESSONS[0].1.replace(from, to)).unwrap();
            let all = staging
                .warnings()
                .into_iter()
                .chain(lesson_warnings("file", &story).unwrap());
            Vec::from_iter(all.map(|it| format!("{}; {}", it.found, it.expected)))
        };
        assert_eq!(
            warnings("Write: commit", "Write: log"),
            ["the log rule does not replace this lesson's bug, M01; \"Write: commit\""]
        );
        let [warning] = &warnings("`lone-write`", "`r2-down`")[..] else {
            panic!("one warning");
        };
        assert!(warning.contains("never holds during Show me"), "{warning}");
    }
}
