//! Triggers, which decide when a story's action runs.

use std::fmt;

use vsr::ids::Tick;

use super::group_condition::GroupCondition;
use crate::scenario::TICK_MAX;
use crate::scenario::duration::parse_duration;
use crate::scenario::problem::Problem;
use crate::scenario::values::Cluster;

/// When a story's action runs, once the previous action has completed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trigger {
    /// `120`: at this tick, or immediately if it has passed.
    At(Tick),
    /// `a10`: this many ticks after the previous action. `a0` runs in the same tick.
    After(u32),
    /// `when-reply`, `when-primary.meta`: as soon as the condition holds.
    When(GroupCondition),
}

impl Trigger {
    pub(crate) fn parse(text: &str) -> Result<Self, Problem> {
        if let Some(condition) = text.strip_prefix("when-") {
            return GroupCondition::parse(condition).map(Self::When);
        }
        let parsed = match text.strip_prefix('a') {
            Some(ticks) => parse_duration(ticks, 0, 10_000_000).map(Self::After),
            None => parse_duration(text, 0, TICK_MAX).map(|tick| Self::At(Tick(tick))),
        };
        parsed.map_err(|_| {
            Problem::invalid(
                text,
                "a trigger: a tick (120), a delay after the previous action (a10), or a condition \
                 (when-primary)",
            )
        })
    }

    pub(crate) fn check(&self, cluster: Cluster) -> Result<(), Problem> {
        match self {
            Self::At(_) | Self::After(_) => Ok(()),
            Self::When(condition) => condition.check(cluster),
        }
    }
}

impl fmt::Display for Trigger {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::At(tick) => tick.fmt(f),
            Self::After(ticks) => write!(f, "a{ticks}"),
            Self::When(condition) => write!(f, "when-{condition}"),
        }
    }
}
