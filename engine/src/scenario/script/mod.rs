//! Parses and formats scripts: actions with their triggers, joined by `_`. A run has two scripts:
//! the story, which runs in sequence, and the user's actions, which run at fixed ticks.

pub(super) mod condition;
pub(super) mod group_condition;
pub(super) mod group_name;
pub(super) mod message_text;
pub(super) mod outcome_term;
pub(super) mod skew;
pub(super) mod targets;
pub(super) mod trigger;
pub(super) mod verb;
pub(crate) mod words;

use std::fmt;

use vsr::collections::sort_by_key;
use vsr::ids::Tick;

use super::duration::parse_duration;
use super::problem::{Problem, excerpt_for_error};
use super::values::Cluster;
use crate::error::InputError;
use crate::scenario::TICK_MAX;
use group_name::GroupName;
use trigger::Trigger;
use verb::Action;

/// An action in a story. It waits for the previous action, then for its trigger.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoryAction {
    pub trigger: Trigger,
    pub action: Action,
}

/// A user's action, which runs at a fixed tick, whatever a scripted scenario is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimedAction {
    /// At least 1, which is the first tick.
    pub tick: Tick,
    pub action: Action,
}

impl StoryAction {
    pub(crate) fn check(&self, cluster: Cluster) -> Result<(), Problem> {
        self.trigger.check(cluster)?;
        self.action.check(cluster)
    }
}

impl fmt::Display for StoryAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.trigger, self.action)
    }
}

impl fmt::Display for TimedAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.tick, self.action)
    }
}

/// Parses a story's script. `what` names the URL key or file in errors.
///
/// # Errors
/// The first invalid action.
pub(crate) fn parse_story(what: &str, text: &str) -> Result<Vec<StoryAction>, InputError> {
    parse_each(what, text, parse_story_action)
}

pub(super) fn parse_story_action(text: &str) -> Result<StoryAction, Problem> {
    let (trigger, action) = split_trigger(text)?;
    Ok(StoryAction {
        trigger: Trigger::parse(trigger)?,
        action: Action::parse(action)?,
    })
}

/// Parses the user's actions and sorts them by tick. Actions of the same tick keep their order.
///
/// # Errors
/// The first invalid action.
pub(crate) fn parse_acts(what: &str, text: &str) -> Result<Vec<TimedAction>, InputError> {
    let mut actions = parse_each(what, text, |part| {
        let (trigger, action) = split_trigger(part)?;
        let tick = parse_duration(trigger, 1, TICK_MAX)
            .map_err(|_| Problem::invalid(trigger, format!("a tick from 1 to {TICK_MAX}")))?;
        Ok(TimedAction {
            tick: Tick(tick),
            action: Action::parse(action)?,
        })
    })?;
    sort_by_key(&mut actions, |timed| timed.tick);
    Ok(actions)
}

/// Formats a story's actions in script syntax.
#[must_use]
pub fn write_story(actions: &[StoryAction]) -> String {
    join_actions(actions)
}

/// Formats the user's actions in script syntax.
#[must_use]
pub fn write_acts(acts: &[TimedAction]) -> String {
    join_actions(acts)
}

fn join_actions<T: fmt::Display>(parts: &[T]) -> String {
    let parts: Vec<String> = parts.iter().map(T::to_string).collect();
    parts.join("_")
}

/// Splits an action into its trigger and verb. A `when-` trigger may end in a group name, as in
/// `when-primary.meta.crash.0`, and a time may have decimals, as in `1.5s.heal`. No verb has such a name.
fn split_trigger(part: &str) -> Result<(&str, &str), Problem> {
    let expected = "TRIGGER.VERB, such as 120.crash.2";
    let none = || Problem::invalid(part, expected);
    let (trigger, action) = part.split_once('.').ok_or_else(none)?;
    let (word, rest) = action.split_once('.').unwrap_or((action, ""));
    let has_decimals = word.starts_with(char::is_numeric) && word.ends_with(char::is_alphabetic);
    if has_decimals || trigger.starts_with("when-") && GroupName::parse(word).is_some() {
        let both = trigger.len() + 1 + word.len();
        return if rest.is_empty() {
            Err(none())
        } else {
            Ok((&part[..both], rest))
        };
    }
    Ok((trigger, action))
}

fn parse_each<T>(
    what: &str,
    text: &str,
    parse: impl Fn(&str) -> Result<T, Problem>,
) -> Result<Vec<T>, InputError> {
    text.split('_')
        .enumerate()
        .map(|(index, part)| {
            parse(part).map_err(|problem| {
                problem.at(format!(
                    "{what}, action {} ({})",
                    index + 1,
                    excerpt_for_error(part)
                ))
            })
        })
        .collect()
}

#[cfg(test)]
mod tests;
