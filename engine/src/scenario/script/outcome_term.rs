//! The conditions of a story's `Outcome:` line: any script condition on the present state, and a few
//! that only outcomes can use. `frame::outcome` evaluates them.

use vsr::ids::{Process, ReplicaId};
use vsr::kind::MessageKind;

use super::condition::Predicate;
use super::group_condition::GroupCondition;
use super::targets::{Links, check_process, parse_replica, parse_sides};
use crate::scenario::duration::parse_duration;
use crate::scenario::problem::Problem;
use crate::scenario::suggest;
use crate::scenario::values::Cluster;

/// The names that an outcome's text can put in braces.
pub(crate) const PLACEHOLDERS: [&str; 7] = [
    "write", "op", "copies", "primary", "view", "winner", "damage",
];

const NAMED_TERMS: [(&str, OutcomeTerm); 11] = [
    ("otherwise", OutcomeTerm::Otherwise),
    ("sent-write", WriteTerm::Sent.unnamed()),
    ("pending-write", WriteTerm::Pending.unnamed()),
    ("acked-write", WriteTerm::Acked.unnamed()),
    ("surviving-write", WriteTerm::Surviving.unnamed()),
    ("adopted-write", WriteTerm::Adopted.unnamed()),
    ("truncated-write", WriteTerm::Truncated.unnamed()),
    ("lost-write", WriteTerm::Lost.unnamed()),
    ("serving", OutcomeTerm::Serving),
    ("no-quorum", OutcomeTerm::NoQuorum),
    ("no-other-faults", OutcomeTerm::NoOtherFaults),
];

/// A condition on one write.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum WriteTerm {
    Sent,
    Pending,
    Acked,
    Surviving,
    Adopted,
    Truncated,
    Lost,
    InLogOf(ReplicaId),
}

impl WriteTerm {
    const fn unnamed(self) -> OutcomeTerm<'static> {
        OutcomeTerm::Write(self, None)
    }
}

/// One condition of an outcome. docs/stories.md defines each.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum OutcomeTerm<'a> {
    Script(GroupCondition),
    Otherwise,
    /// With the word of `acked-write.plum`, if it names one.
    Write(WriteTerm, Option<&'a str>),
    /// The links of both directions, or of one direction twice.
    Cut([Links; 2]),
    Clogged([Links; 2]),
    /// The outcome's `Cut` and `Clogged` terms cover every active fault.
    NoOtherFaults,
    Refused(ReplicaId, MessageKind),
    Serving,
    NoQuorum,
    /// The reader has not acted, and this many ticks have passed since the card appeared.
    Idle(u32),
    /// `{winner}`: the placeholder at this index of [`PLACEHOLDERS`] has a value.
    Placeholder(usize),
}

impl<'a> OutcomeTerm<'a> {
    /// Returns the term, and whether `not-` negates it.
    pub(crate) fn parse(word: &'a str, cluster: Cluster) -> Result<(Self, bool), Problem> {
        if let Some(ticks) = word.strip_prefix("idle-") {
            return Ok((Self::Idle(parse_duration(ticks, 1, 10_000_000)?), false));
        }
        if let Some(name) = word.strip_prefix('{') {
            let name = name.trim_end_matches('}');
            let index = PLACEHOLDERS.iter().position(|&known| known == name);
            let unknown = || Problem::invalid(word, "a placeholder");
            return Ok((Self::Placeholder(index.ok_or_else(unknown)?), false));
        }
        let negated = word.strip_prefix("not-");
        let name = negated.unwrap_or(word);
        if let Some(term) = Self::parse_own(name, cluster)? {
            return Ok((term, negated.is_some()));
        }
        let condition = GroupCondition::parse(word).map_err(|problem| {
            let names = NAMED_TERMS.map(|(name, _)| name);
            let expected = suggest::closest_or(name, names, problem.expected);
            Problem::new(problem.found, expected)
        })?;
        condition.check(cluster)?;
        // An outcome depends only on the shown tick, so that a seek and a share URL agree with playback.
        if let Predicate::NewView | Predicate::Reply | Predicate::Commit = condition.condition.claim
        {
            let expected =
                "a condition on the present state, such as view-1, replies-5 or commit-5";
            return Err(Problem::invalid(word, expected));
        }
        Ok((Self::Script(condition), false))
    }

    /// Returns `None` unless it is one of the conditions that only outcomes have.
    fn parse_own(name: &'a str, cluster: Cluster) -> Result<Option<Self>, Problem> {
        if let Some((head, word)) = name.split_once('.') {
            let Some(Self::Write(term, _)) = Self::parse_own(head, cluster)? else {
                return Ok(None);
            };
            if word.is_empty() || word.contains(['-', '.']) {
                return Err(Problem::invalid(name, "one word, as in acked-write.plum"));
            }
            return Ok(Some(Self::Write(term, Some(word))));
        }
        let replica = |text: &str| {
            let id = parse_replica(text.trim_start_matches('r'))?;
            check_process(Process::Replica(id), cluster).map(|()| id)
        };
        Ok(if let Some(links) = name.strip_prefix("cut-") {
            Some(Self::Cut(parse_directions(links, cluster)?))
        } else if let Some(links) = name.strip_prefix("clogged-") {
            Some(Self::Clogged(parse_directions(links, cluster)?))
        } else if let Some(holder) = name.strip_suffix("-has-write") {
            Some(WriteTerm::InLogOf(replica(holder)?).unnamed())
        } else if let Some((receiver, message)) = name.split_once("-refused-") {
            let mut kinds = MessageKind::ALL.into_iter();
            let kind = kinds.find(|kind| kind.name().eq_ignore_ascii_case(message));
            let unknown = || Problem::invalid(message, "a message type, such as Prepare");
            Some(Self::Refused(replica(receiver)?, kind.ok_or_else(unknown)?))
        } else {
            let named = NAMED_TERMS.iter().find(|(known, _)| *known == name);
            named.map(|&(_, term)| term)
        })
    }
}

/// Parses `0-12` as both directions, and `0to12` as one.
fn parse_directions(text: &str, cluster: Cluster) -> Result<[Links; 2], Problem> {
    let directions = if text.contains("to") {
        [Links::parse(text)?; 2]
    } else {
        let Links { from, to } = parse_sides(text)?;
        [Links { from, to }, Links { from: to, to: from }]
    };
    directions[0].check(cluster)?;
    Ok(directions)
}
