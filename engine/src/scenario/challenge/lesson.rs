//! The two fields that make a challenge a lesson: `Goal part:` and `Show me:`.

use super::Term;
use crate::scenario::problem::Problem;
use crate::scenario::script::{TimedAction, parse_acts};
use crate::scenario::suggest;
use crate::scenario::values::Cluster;

pub(crate) const GOAL_PART: &str = "goal part";
pub(crate) const SHOW_ME: &str = "show me";

/// A state that some scripted write is in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WriteFact {
    Sent,
    /// Executed, while its client has no reply.
    Unanswered,
    Acked,
    /// Acknowledged, and on exactly one replica.
    Lone,
    /// Acknowledged, and on no disk.
    Unsynced,
    /// Acknowledged, while a primary lacks it.
    Missed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PartTerm {
    /// The whole goal is reached.
    Goal,
    Write(WriteFact),
    Other(Term),
}

const PART_ONLY_TERMS: [(&str, PartTerm); 7] = [
    ("goal", PartTerm::Goal),
    ("sent-write", PartTerm::Write(WriteFact::Sent)),
    ("unanswered-write", PartTerm::Write(WriteFact::Unanswered)),
    ("acked-write", PartTerm::Write(WriteFact::Acked)),
    ("lone-write", PartTerm::Write(WriteFact::Lone)),
    ("unsynced-write", PartTerm::Write(WriteFact::Unsynced)),
    ("missed-write", PartTerm::Write(WriteFact::Missed)),
];

/// A step towards the goal. It shows progress, and has no effect on the verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct GoalPart {
    pub(crate) terms: Vec<PartTerm>,
    pub(crate) label: String,
}

impl GoalPart {
    /// Reads conditions joined by `+`, and then a label.
    pub(crate) fn parse(value: &str, cluster: Cluster) -> Result<Self, Problem> {
        let mut terms = Vec::new();
        let mut rest = value.trim();
        loop {
            let end = rest.find(|c: char| c == '+' || c.is_whitespace());
            let end = end.ok_or_else(|| {
                Problem::invalid(
                    value,
                    "a condition and a label, as in: new-view A view starts",
                )
            })?;
            let word = rest[..end].trim_matches(['`', ':', ',']);
            terms.push(parse_term(&word.to_ascii_lowercase(), cluster)?);
            rest = rest[end..].trim_start();
            let Some(more) = rest.strip_prefix('+') else {
                let label = rest.replace('\n', " ");
                return Ok(Self { terms, label });
            };
            rest = more.trim_start();
        }
    }
}

fn parse_term(word: &str, cluster: Cluster) -> Result<PartTerm, Problem> {
    if let Some(&(_, term)) = PART_ONLY_TERMS.iter().find(|(name, _)| *name == word) {
        return Ok(term);
    }
    Term::parse(word, cluster)
        .map(PartTerm::Other)
        .map_err(|problem| {
            let names = PART_ONLY_TERMS.map(|(name, _)| name);
            Problem::new(
                problem.found,
                suggest::closest_or(word, names, problem.expected),
            )
        })
}

/// Reads the actions of `Show me:`, which have fixed ticks like those of a solution URL.
pub(crate) fn parse_attack(value: &str, cluster: Cluster) -> Result<Vec<TimedAction>, Problem> {
    let words = value.split(|c: char| c.is_whitespace() || "`,".contains(c));
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    if words.is_empty() {
        return Err(Problem::new(
            "an empty field",
            "actions, such as 110.crash.0",
        ));
    }
    let attack = parse_acts(SHOW_ME, &words.join("_"))
        .map_err(|error| Problem::new(error.found, error.expected))?;
    for timed in &attack {
        timed.action.check(cluster)?;
    }
    Ok(attack)
}
