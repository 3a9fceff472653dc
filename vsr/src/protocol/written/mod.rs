//! Written rules: expressions from the run that make three of a replica's decisions in place of the built-in
//! code (`docs/writing-rules.md`). A run has none by default, so a reader of the protocol can skip this module.

mod decide;
pub mod expression;
mod print;

use serde::Serialize;

use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::MergeOutcome;
use crate::protocol::message::Rejection;
use crate::protocol::mutation::Mutation;
pub use decide::{Asked, log_values};
use expression::Expression;

/// A decision that a written rule can make.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum RuleName {
    Commit,
    NewRequest,
    Log,
}

impl RuleName {
    pub const ALL: [Self; 3] = [Self::Commit, Self::NewRequest, Self::Log];

    /// The rule's URL key.
    pub const fn key(self) -> &'static str {
        match self {
            Self::Commit => "rule-commit",
            Self::NewRequest => "rule-new-request",
            Self::Log => "rule-log",
        }
    }

    pub fn name(self) -> &'static str {
        &self.key()["rule-".len()..]
    }

    /// The names that the rule can read, in the order in which it gets their values.
    pub fn inputs(self) -> &'static [&'static str] {
        match self {
            Self::Commit => &["acks", "replicas"],
            Self::NewRequest => &["request", "last"],
            Self::Log => &["log.length", "log.view", "log.last_op_view", "log.commit"],
        }
    }

    /// The start of a sentence that the expression completes.
    pub fn lead(self) -> &'static str {
        match self {
            Self::Commit => "The primary commits an op when",
            Self::NewRequest => "A request is new, and is executed, when",
            Self::Log => "The new primary takes the log with the highest",
        }
    }

    /// The wrong expression that an exercise starts from. It behaves like the rule's planted bug.
    pub fn buggy_text(self) -> &'static str {
        match self {
            Self::Commit => "acks >= 1",
            Self::NewRequest => "true",
            Self::Log => "log.length",
        }
    }

    /// The planted bugs whose place the rule takes.
    pub fn bugs(self) -> &'static [Mutation] {
        match self {
            Self::Commit => &[Mutation::CommitWithoutQuorum],
            Self::NewRequest => &[Mutation::ExecuteDuplicates],
            Self::Log => &[Mutation::LongestLogWins, Mutation::LastEntryWins],
        }
    }

    /// The rule whose decision an event reports.
    pub fn of_event(event: &ProtocolEvent) -> Option<Self> {
        match event {
            ProtocolEvent::AckCounted { .. } | ProtocolEvent::CommitAdvanced { .. } => {
                Some(Self::Commit)
            }
            ProtocolEvent::ReplyRepeated { .. }
            | ProtocolEvent::RequestRejected {
                rejection: Rejection::RequestTooOld,
                ..
            } => Some(Self::NewRequest),
            ProtocolEvent::Merged {
                outcome: MergeOutcome::Chosen { .. },
                ..
            } => Some(Self::Log),
            _ => None,
        }
    }
}

/// The written rules of a run. They are stored inline, so that each replica has its own copy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct WrittenRules([Option<Expression>; 3]);

impl WrittenRules {
    pub const NONE: Self = Self([None; 3]);

    #[inline]
    pub fn get(&self, rule: RuleName) -> Option<&Expression> {
        self.0[rule as usize].as_ref()
    }

    #[inline]
    pub fn has(&self, rule: RuleName) -> bool {
        self.get(rule).is_some()
    }

    pub fn set(&mut self, expression: Expression) {
        self.0[expression.rule as usize] = Some(expression);
    }

    pub fn iter(&self) -> impl Iterator<Item = &Expression> {
        self.0.iter().flatten()
    }

    pub fn is_empty(&self) -> bool {
        self.iter().next().is_none()
    }

    pub fn text(&self, rule: RuleName) -> Option<String> {
        self.get(rule).map(Expression::text)
    }

    /// The fewest acks, from `have` up, with which a written `commit` rule commits. It exceeds `replicas` if the
    /// rule never does.
    #[inline]
    pub(crate) fn acks_needed(&self, have: u8, replicas: u8) -> Option<u8> {
        Some(self.get(RuleName::Commit)?.acks_needed(have, replicas))
    }
}
