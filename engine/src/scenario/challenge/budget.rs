//! A challenge's budget, and the cost of actions. One click in the UI costs one action even if it
//! produces several script actions, and faults cost the same whether listed together or separately.

use serde::Serialize;

use super::parse_quantity;
use super::tools::Tools;
use crate::scenario::problem::Problem;
use crate::scenario::script::TimedAction;
use crate::scenario::script::verb::Verb;

/// The unit that a challenge's budget is counted in.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "BudgetUnit"))]
#[serde(rename_all = "lowercase")]
pub enum Unit {
    /// Each fault or request that the user triggers.
    #[default]
    Action,
    /// Each direction of each network link that gets a fault. Other actions are free.
    Link,
}

/// The limit on the actions in one attempt at a challenge.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Budget {
    /// `None` is unlimited.
    pub max: Option<usize>,
    pub unit: Unit,
}

impl Budget {
    pub(super) fn parse(text: &str) -> Result<Self, Problem> {
        let (max, unit) = match parse_quantity(text) {
            Some((max, "" | "action" | "actions")) => (max, Unit::Action),
            Some((max, "link" | "links" | "cut" | "cuts" | "one-way cut" | "one-way cuts")) => {
                (max, Unit::Link)
            }
            _ => {
                return Err(Problem::invalid(
                    text,
                    "a budget, such as 2 actions or 3 links",
                ));
            }
        };
        Ok(Self {
            max: Some(max as usize),
            unit,
        })
    }

    /// Formats a count with its unit, such as `3 links`.
    #[must_use]
    pub fn label(self, count: usize) -> String {
        let unit = match self.unit {
            Unit::Action => "action",
            Unit::Link => "link",
        };
        format!("{count} {unit}{}", if count == 1 { "" } else { "s" })
    }

    /// Returns the total cost of `acts`, which are the actions of one tick.
    pub(crate) fn cost(self, timed: &[TimedAction], tools: &Tools) -> usize {
        let (mut actions, mut directions) = (0, 0);
        let (mut heals, mut joins, mut cuts) = (false, false, false);
        // A fault on both directions of a link costs one action.
        let mut paid = Vec::new();
        for verb in timed.iter().map(|action| action.action.verb) {
            match verb {
                Verb::Join(_) => joins = true,
                _ if tools.allows_as_heal(verb) => heals = true,
                Verb::Cut(links) | Verb::Mute(links) => {
                    cuts = true;
                    actions += 1;
                    directions +=
                        links.iter().count() * if matches!(verb, Verb::Cut(_)) { 2 } else { 1 };
                }
                _ if let Some(links) = verb.target()
                    && verb.fault().is_some_and(|it| it.is_on_link())
                    && !matches!(verb, Verb::Release(_)) =>
                {
                    let kind = std::mem::discriminant(&verb);
                    for (from, to) in links.iter() {
                        directions += 1;
                        if !paid.contains(&(kind, from, to)) {
                            paid.extend([(kind, from, to), (kind, to, from)]);
                            actions += 1;
                        }
                    }
                }
                _ => actions += 1,
            }
        }
        match self.unit {
            // The UI replaces a network partition with a `join` plus a `cut`; only `cut` counts.
            Unit::Action => actions + usize::from(heals || (joins && !cuts)),
            Unit::Link => directions,
        }
    }
}
