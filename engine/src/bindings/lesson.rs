//! Lessons, for the page and the CLI: the built-in ones, the progress of an attack, and the check of a file.

use serde::Serialize;

use crate::error::InputError;
use crate::judge::{Judge, Outcome, PartSpan};
use crate::scenario::challenge::lesson::{GOAL_PART, GoalPart};
use crate::scenario::{Cluster, LessonPlan, ParsedStory, decode, parse_acts};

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

/// Plays a lesson's own attack on the bug and on each fix. Any other story passes.
///
/// # Errors
/// The first result that contradicts the lesson, at its line of the file `name`.
pub fn check_lesson(name: &str, story: &ParsedStory) -> Result<(), InputError> {
    let Some(plan) = LessonPlan::of(story) else {
        return Ok(());
    };
    for trial in plan.trials {
        let setup = decode(&trial.setup)?;
        let mut attempt = setup.clone();
        attempt.acts = parse_acts(name, &plan.attack)?;
        let ruling = Judge::new(story.challenge()?, &setup, &attempt)?.finish();
        let place = format!("{name}:{}", trial.problem.line);
        if matches!(
            ruling.outcome,
            Outcome::ChangedSetup | Outcome::InvalidChallenge
        ) {
            let expected = "a setup that ends at a fixed tick, with the bug and with each fix";
            return Err(InputError::new(
                place,
                ruling.reason.trim_end_matches('.'),
                expected,
            ));
        }
        if (ruling.outcome == Outcome::Solved) != trial.reaches_goal {
            return Err(InputError::new(
                place,
                trial.problem.found,
                trial.problem.expected,
            ));
        }
    }
    Ok(())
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
        problem.or_else(|| Some(check_lesson("file", &story).err()?.found.to_string()))
    }

    #[test]
    fn built_in_lessons_are_valid() {
        for (id, text) in LESSONS {
            assert_eq!(first_error(text), None, "{id}");
            assert!(
                LessonPlan::of(&ParsedStory::read(text).unwrap()).is_some(),
                "{id}"
            );
        }
    }

    #[test]
    fn mistakes_in_a_lesson_are_reported() {
        for (from, to, error) in [
            ("`lone-write`", "`lone-writ`", "lone-write"),
            ("Write: commit", "", "without one fix"),
            ("110.cut.0c0-12", "110.crash.2", "does not solve"),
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
}
