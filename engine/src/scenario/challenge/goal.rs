//! The conditions of a goal: those of scripts, and three that only the judge evaluates.

use crate::scenario::problem::Problem;
use crate::scenario::script::awaited::Awaited;
use crate::scenario::suggest;
use crate::scenario::values::Cluster;

/// One condition of a goal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Term {
    /// A script condition. Those that refer to the start of a wait refer to the end of the setup.
    Script(Awaited),
    /// At least two running replicas are each primary of their own view.
    TwoPrimaries,
    /// A write that an action sent was acknowledged, and the log went on without it.
    LostWrite,
    /// No op was committed in this tick.
    NoCommits,
}

const NAMED: [(&str, Term); 3] = [
    ("two-primaries", Term::TwoPrimaries),
    ("lost-write", Term::LostWrite),
    ("no-commits", Term::NoCommits),
];

impl Term {
    /// `word` is lowercase.
    pub(super) fn parse(word: &str, cluster: Cluster) -> Result<Self, Problem> {
        if let Some(&(_, term)) = NAMED.iter().find(|(name, _)| *name == word) {
            return Ok(term);
        }
        let awaited =
            Awaited::parse(&word.replace("violation-i", "violation-I")).map_err(|problem| {
                let names = NAMED.map(|(name, _)| name);
                Problem::new(
                    problem.found,
                    suggest::expected(word, names, problem.expected),
                )
            })?;
        awaited.check(cluster)?;
        Ok(Self::Script(awaited))
    }
}
