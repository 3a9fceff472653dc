//! Parses a card's `Subject:` line: the replicas, clients, ops and messages that its picture is about.

use std::fmt;

use vsr::ids::{ClientId, Process, ReplicaId};
use vsr::kind::MessageKind;

use super::cue::words_of;
use super::marks::Marks;
use crate::scenario::problem::Problem;

const EXAMPLES: &str =
    "replicas, clients, ops or message types, such as \"Subject: R2, ops 7 to 8, DoViewChange\"";
/// Of a longer range of ops, only the ends are drawn.
const RANGE_OPS_MAX: u32 = 8;

/// One item of a `Subject:` line. A `Marks:` line can have them too.
#[derive(Clone, Copy)]
pub(super) enum SubjectItem {
    Node(Process),
    Op(u32),
    Ops(u32, u32),
    Message(MessageKind),
}

/// Returns the subject in its standard spelling and as values, or `None` for prose. `value` is in
/// lowercase.
pub(super) fn parse(line: &str, value: &str) -> Option<Result<(String, Marks), Problem>> {
    let mut words = words_of(value);
    words.retain(|&word| word != "and");
    let is_known = |word: &&str| {
        ["r", "c", "op", "ops", "to"].contains(word)
            || word.bytes().all(|byte| byte.is_ascii_digit())
            || message_kind(word).is_some()
    };
    let is_subject = value.contains(char::is_alphabetic) && words.iter().all(is_known);
    let is_range = value.contains('-') || value.contains("..");
    is_subject.then(|| read(&words, is_range).ok_or_else(|| Problem::invalid(line, EXAMPLES)))
}

pub(super) fn message_kind(word: &str) -> Option<MessageKind> {
    let spellings = [word, word.trim_end_matches('s')];
    MessageKind::ALL.into_iter().find(|kind| {
        let name = kind.name();
        spellings.iter().any(|it| it.eq_ignore_ascii_case(name))
    })
}

fn read<'a>(mut words: &'a [&'a str], is_range: bool) -> Option<(String, Marks)> {
    let (mut spelled, mut marks, mut previous) = (Vec::new(), Marks::default(), None);
    while !words.is_empty() {
        let (item, rest) = SubjectItem::take(words, is_range, previous)?;
        spelled.push(item.to_string());
        item.add_to(&mut marks);
        (words, previous) = (rest, Some(item));
    }
    (!spelled.is_empty()).then(|| (spelled.join(", "), marks))
}

impl SubjectItem {
    /// Returns the first item of `words`, and the rest. `is_range` says whether two adjacent numbers
    /// were written as `7-9`, and not as `7 and 9`.
    pub(super) fn take<'a>(
        words: &'a [&'a str],
        is_range: bool,
        previous: Option<Self>,
    ) -> Option<(Self, &'a [&'a str])> {
        let op = |word: &str| word.parse::<u32>().ok().filter(|&op| op > 0);
        let range = |first: &str, last: &str| {
            let (first, last) = (op(first)?, op(last)?);
            (first <= last).then_some(Self::Ops(first, last))
        };
        let follows_op = matches!(previous, Some(Self::Op(_) | Self::Ops(..)));
        Some(match words {
            ["r", id, rest @ ..] => (Self::Node(ReplicaId(id.parse().ok()?).into()), rest),
            ["c", id, rest @ ..] => (Self::Node(ClientId(id.parse().ok()?).into()), rest),
            ["op" | "ops", first, "to", last, rest @ ..] => (range(first, last)?, rest),
            ["op" | "ops", first, last, rest @ ..] if is_range && op(last).is_some() => {
                (range(first, last)?, rest)
            }
            ["op" | "ops", number, rest @ ..] => (Self::Op(op(number)?), rest),
            [number, rest @ ..] if follows_op && op(number).is_some() => {
                (Self::Op(op(number)?), rest)
            }
            [word, "to", rest @ ..] | [word, rest @ ..] => {
                (Self::Message(message_kind(word)?), rest)
            }
            [] => return None,
        })
    }

    pub(super) fn add_to(self, marks: &mut Marks) {
        match self {
            Self::Node(node) => marks.nodes.push(node),
            Self::Op(op) => marks.ops.push(op),
            Self::Ops(first, last) if last - first < RANGE_OPS_MAX => {
                marks.ops.extend(first..=last);
            }
            Self::Ops(first, last) => marks.ops.extend([first, last]),
            Self::Message(kind) => marks.add_kind(kind),
        }
    }
}

impl fmt::Display for SubjectItem {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Node(Process::Replica(ReplicaId(id))) => write!(formatter, "R{id}"),
            Self::Node(Process::Client(ClientId(id))) => write!(formatter, "C{id}"),
            Self::Op(op) => write!(formatter, "op {op}"),
            Self::Ops(first, last) => write!(formatter, "ops {first} to {last}"),
            Self::Message(kind) => formatter.write_str(kind.name()),
        }
    }
}
