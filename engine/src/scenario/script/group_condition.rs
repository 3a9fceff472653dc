//! A condition on one consensus group, and the counters that conditions like `new-view` compare to.

use std::fmt;

use vsr::ids::{GROUP_METADATA, GroupId};

use super::condition::{Condition, GroupBaseline, ObservedCluster};
use super::group_name::GroupName;
use crate::error::InputError;
use crate::scenario::problem::Problem;
use crate::scenario::values::Cluster;

/// A condition and the consensus group to evaluate it in, such as `primary` or `primary.meta`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GroupCondition {
    pub condition: Condition,
    /// `None` means the first topic partition.
    pub group: Option<GroupName>,
}

/// Each group's counters at the start of a wait, for conditions such as `new-view` and `reply`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Baseline(Vec<(GroupId, GroupBaseline)>);

impl Baseline {
    /// Records the counters when a wait begins: after a story's action, or on "run until".
    #[must_use]
    pub(crate) fn capture(observed: &impl ObservedCluster) -> Self {
        let groups = observed.groups().iter();
        Self(
            groups
                .map(|&group| (group, GroupBaseline::capture(observed, group)))
                .collect(),
        )
    }

    /// Returns a group's recorded counters, which are zero if the group did not exist then.
    #[must_use]
    pub(crate) fn since(&self, group: GroupId) -> GroupBaseline {
        let known = self.0.iter().find(|&&(known, _)| known == group);
        known.map(|&(_, since)| since).unwrap_or_default()
    }
}

impl GroupCondition {
    /// Whether the condition holds now. Always false if it needs a group that does not exist.
    pub(crate) fn holds(&self, now: &impl ObservedCluster, baseline: &Baseline) -> bool {
        let name = self.group.unwrap_or(GroupName::Partition(0));
        let needs_group = self.group.is_some() || self.condition.needs_group();
        now.group(name)
            .or((!needs_group).then_some(GROUP_METADATA))
            .is_some_and(|group| self.condition.holds(group, now, &baseline.since(group)))
    }

    /// Parses a condition with an optional group suffix.
    ///
    /// # Errors
    /// If the text is not a condition. The message lists the valid conditions.
    pub fn from_text(text: &str) -> Result<Self, InputError> {
        Self::parse(text).map_err(|problem| problem.at("condition"))
    }

    /// Parses a condition that is safe to evaluate on this cluster.
    ///
    /// # Errors
    /// If the condition is invalid, or names a replica or client that the cluster does not have.
    pub fn for_cluster(text: &str, cluster: Cluster) -> Result<Self, InputError> {
        let condition = Self::from_text(text)?;
        condition
            .check(cluster)
            .map_err(|problem| problem.at("condition"))?;
        Ok(condition)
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

impl<C: Into<Condition>> From<C> for GroupCondition {
    fn from(condition: C) -> Self {
        Self {
            condition: condition.into(),
            group: None,
        }
    }
}

impl fmt::Display for GroupCondition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.condition.fmt(f)?;
        match self.group {
            Some(group) => write!(f, ".{group}"),
            None => Ok(()),
        }
    }
}
