//! The conditions of a challenge's goal: any script condition, plus three that only goals can use.

use crate::scenario::problem::Problem;
use crate::scenario::script::group_condition::GroupCondition;
use crate::scenario::suggest;
use crate::scenario::values::Cluster;

/// One condition of a goal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Term {
    /// A script condition. Conditions such as `new-view` count from the end of the setup script.
    Script(GroupCondition),
    /// At least two running replicas are each primary of their own view.
    TwoPrimaries,
    /// A write that the user sent was acknowledged and then lost from the log.
    LostWrite,
    /// No op was committed in this tick.
    NoCommits,
}

const GOAL_ONLY_TERMS: [(&str, Term); 3] = [
    ("two-primaries", Term::TwoPrimaries),
    ("lost-write", Term::LostWrite),
    ("no-commits", Term::NoCommits),
];

impl Term {
    /// Parses one lowercase goal condition.
    pub(crate) fn parse(word: &str, cluster: Cluster) -> Result<Self, Problem> {
        if let Some(&(_, term)) = GOAL_ONLY_TERMS.iter().find(|(name, _)| *name == word) {
            return Ok(term);
        }
        let condition = GroupCondition::parse(&word.replace("violation-i", "violation-I"))
            .map_err(|problem| {
                let names = GOAL_ONLY_TERMS.map(|(name, _)| name);
                Problem::new(
                    problem.found,
                    suggest::closest_or(word, names, problem.expected),
                )
            })?;
        condition.check(cluster)?;
        Ok(Self::Script(condition))
    }
}
