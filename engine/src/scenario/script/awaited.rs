//! A condition bound to a group, with the baseline recorded when the wait began.

use std::fmt;

use super::condition::{Condition, Observed, Since};
use super::group_name::GroupName;
use crate::error::InputError;
use crate::ids::GroupId;
use crate::scenario::problem::Problem;
use crate::scenario::values::Cluster;

/// `primary`, `primary.meta`: a condition, and in which group it is to hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Awaited {
    /// What.
    pub condition: Condition,
    /// In which group; where not given, the first partition.
    pub group: Option<GroupName>,
}

/// What stood in each group when the waiting began, for conditions about what is new since.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Baseline(Vec<(GroupId, Since)>);

impl Baseline {
    /// Taken when a story's action was done, or when a person starts to run until something.
    #[must_use]
    pub fn of(observed: &impl Observed) -> Self {
        let groups = observed.groups().iter();
        Self(
            groups
                .map(|&group| (group, Since::of(observed, group)))
                .collect(),
        )
    }

    /// What stood in a group; nothing in one that was not there.
    #[must_use]
    pub fn since(&self, group: GroupId) -> Since {
        let known = self.0.iter().find(|&&(known, _)| known == group);
        known.map(|&(_, since)| since).unwrap_or_default()
    }
}

impl Awaited {
    /// Whether it holds now; nothing holds in a group that is not there.
    pub fn holds(&self, now: &impl Observed, baseline: &Baseline) -> bool {
        let name = self.group.unwrap_or(GroupName::Partition(0));
        now.group(name)
            .is_some_and(|group| self.condition.holds(group, now, &baseline.since(group)))
    }

    /// Reads a condition, and behind it a group if wanted.
    ///
    /// # Errors
    /// If it is none; the message lists those there are.
    pub fn from_text(text: &str) -> Result<Self, InputError> {
        Self::parse(text).map_err(|problem| problem.at("condition"))
    }

    /// Parses a condition that is safe to evaluate on this cluster.
    ///
    /// # Errors
    /// If it is invalid, or names a replica or client that the cluster does not have.
    pub fn for_cluster(text: &str, cluster: Cluster) -> Result<Self, InputError> {
        let awaited = Self::from_text(text)?;
        awaited
            .check(cluster)
            .map_err(|problem| problem.at("condition"))?;
        Ok(awaited)
    }

    pub(crate) fn parse(text: &str) -> Result<Self, Problem> {
        let named = text
            .rsplit_once('.')
            .and_then(|(condition, name)| Some((condition, GroupName::parse(name)?)));
        Ok(match named {
            Some((condition, group)) => Self {
                condition: Condition::parse(condition)?,
                group: Some(group),
            },
            None => Condition::parse(text)?.into(),
        })
    }

    pub(crate) fn check(&self, cluster: Cluster) -> Result<(), Problem> {
        self.condition.check(cluster)
    }
}

impl<C: Into<Condition>> From<C> for Awaited {
    fn from(condition: C) -> Self {
        Self {
            condition: condition.into(),
            group: None,
        }
    }
}

impl fmt::Display for Awaited {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.condition.fmt(f)?;
        match self.group {
            Some(group) => write!(f, ".{group}"),
            None => Ok(()),
        }
    }
}
