//! The rules of a challenge, parsed from a story's header fields: goal, tools, budget and time
//! limit. The `judge` module applies them to an attempt.

mod budget;
mod goal;
pub(crate) mod lesson;
mod library;
mod tools;

pub use budget::{Budget, Unit};
pub(crate) use goal::Term;
pub use library::CHALLENGES;
pub(crate) use library::{CHALLENGE_IDS, LESSON_IDS, LESSONS};
pub use tools::Tools;

use super::duration::parse_duration;
use super::problem::{Problem, parse_u32};
use super::values::{Cluster, Values};
use crate::error::InputError;

/// Maximum length of an attempt at a challenge: one simulated hour.
pub(crate) const ATTEMPT_TICKS_MAX: u32 = 360_000;

/// A goal for the user to reach, with limits on the actions and time that they may use.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Challenge {
    /// Conditions that must all be true at once.
    pub(crate) goal: Vec<Term>,
    /// How long the goal must stay true.
    pub(crate) hold_ticks: u32,
    /// The allowed actions.
    pub tools: Tools,
    pub budget: Budget,
    /// The time limit, counted from the end of the setup script.
    pub(crate) limit_ticks: Option<u32>,
}

impl Challenge {
    /// Parses `(name, value)` pairs. Fields that do not affect the verdict, such as hints, are skipped.
    ///
    /// # Errors
    /// The first invalid field, or a missing goal.
    pub fn from_fields<'a>(
        fields: impl IntoIterator<Item = (&'a str, &'a str)>,
        cluster: Cluster,
    ) -> Result<Self, InputError> {
        let mut challenge = Self::default();
        for (name, value) in fields {
            challenge
                .set(name, value, cluster)
                .map_err(|problem| problem.at(name))?;
        }
        if challenge.goal.is_empty() {
            let expected =
                "a Goal: condition, such as new-view, and Tools: or Budget: above the first card";
            return Err(InputError::new("story", "not a challenge", expected));
        }
        Ok(challenge)
    }

    /// Whether a story's header fields define a challenge. At least one of them must have a valid
    /// value, because ordinary prose may also start with "Goal:" or "Tools:".
    pub(crate) fn is_defined_by(fields: &[(&str, String)]) -> bool {
        let has = |wanted| fields.iter().any(|(name, _)| *name == wanted);
        let cluster = Values::default().cluster;
        let is_valid = |(name, value): &(&str, String)| {
            matches!(*name, "goal" | "tools" | "budget")
                && Self::default().set(name, value, cluster).is_ok()
        };
        has("goal") && (has("tools") || has("budget")) && fields.iter().any(is_valid)
    }

    /// Parses and applies one field. A repeated `goal` or `tools` field adds to the earlier ones.
    pub(crate) fn set(&mut self, name: &str, value: &str, cluster: Cluster) -> Result<(), Problem> {
        match name {
            lesson::GOAL_PART => return lesson::GoalPart::parse(value, cluster).map(drop),
            lesson::SHOW_ME => return lesson::parse_attack(value, cluster).map(drop),
            _ => {}
        }
        let value = value.to_ascii_lowercase();
        let words: Vec<&str> = value
            .split(|mark: char| mark.is_whitespace() || ",;&`\"'[]".contains(mark))
            .map(|word| word.trim_end_matches('.'))
            .filter(|word| !matches!(*word, "" | "and"))
            .collect();
        match name {
            "goal" | "tools" if words.is_empty() => {
                return Err(Problem::new("an empty field", format!("the {name}")));
            }
            "goal" => {
                for word in words {
                    self.goal.push(Term::parse(word, cluster)?);
                }
            }
            "tools" => self.tools.add(&words)?,
            "budget" => self.budget = Budget::parse(&words.join(" "))?,
            "hold" => self.hold_ticks = parse_duration(&words.join(" "), 1, ATTEMPT_TICKS_MAX)?,
            "time limit" => {
                self.limit_ticks = Some(parse_duration(&words.join(" "), 1, ATTEMPT_TICKS_MAX)?)
            }
            _ => return Ok(()),
        }
        if self
            .limit_ticks
            .is_some_and(|limit| limit <= self.hold_ticks)
        {
            self.limit_ticks = None;
            return Err(Problem::invalid(
                &value,
                "a time limit longer than the hold",
            ));
        }
        Ok(())
    }
}

/// Splits `3 links` into a positive number and its unit.
fn parse_quantity(text: &str) -> Option<(u32, &str)> {
    let (digits, unit) = text.split_at(text.bytes().take_while(u8::is_ascii_digit).count());
    Some((parse_u32(digits, 1, ATTEMPT_TICKS_MAX).ok()?, unit.trim()))
}
