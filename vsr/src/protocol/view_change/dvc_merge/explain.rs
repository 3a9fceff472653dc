//! Explains a finished merge: the log that won, and each op's verdict with the votes behind it. It
//! decides nothing. Verdicts come from the merge's result, and votes from the functions that it ran.

use std::rc::Rc;

use serde::Serialize;

use super::{Merge, MergeInput, MergeRules};
use crate::ids::{Op, View};
use crate::protocol::entry::Header;
use crate::protocol::events::reason::MergeOutcome;
use crate::protocol::message::{DoViewChange, Vote};
use crate::protocol::mutation::Mutation;
use crate::protocol::replicated::lineage::Lineage;

/// How a merge picks the log that the new view continues.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum MergeBasis {
    /// The highest `log_view`, then the highest head.
    LatestView,
    /// The same, but only as far as some replica still holds each body.
    SurvivingPrefix,
    LongestLog,
    LastEntry,
    OwnLog,
    /// The highest value of the run's written `log` rule.
    WrittenRule,
}

/// What a merge did with one op.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum OpVerdict {
    /// Kept without a vote, because a sender knows that it is committed.
    Committed,
    /// Kept, because it has a copy and no nack quorum, or the new primary holds it.
    Kept,
    /// Kept without a vote, because the primary's own log has it.
    InOwnLog,
    /// Dropped by a nack quorum.
    Nacked,
    /// Dropped, because no replica holds a body that continues the log.
    NoCopy,
    /// Dropped with neither a copy nor a nack quorum.
    Unproven,
    /// Dropped, because an earlier op was.
    AfterDropped,
    /// Dropped, because the winning log ends before it.
    BeyondWinner,
    /// The merge is waiting for a copy or a nack quorum.
    Awaited,
    /// The merge has not reached this op.
    Pending,
}

pub struct Explanation {
    pub basis: MergeBasis,
    /// The `log_view` and head of the winning log, once enough logs have arrived to name one.
    pub winner: Option<(View, Op)>,
    pub ops: Vec<ExplainedOp>,
}

pub struct ExplainedOp {
    pub verdict: OpVerdict,
    /// The entry that the verdict is about, if a sender lists it.
    pub header: Option<Rc<Header>>,
    /// Each sender's vote as it was counted. Empty if the op was not put to a vote.
    pub votes: Vec<Vote>,
}

impl MergeOutcome {
    /// The head of the chosen log, if there is one.
    pub fn head(self) -> Option<Op> {
        match self {
            Self::Chosen { head, .. } | Self::ChosenAtRisk { head, .. } => Some(head),
            _ => None,
        }
    }

    /// The op that keeps the merge from choosing a log.
    pub fn awaited(self) -> Option<Op> {
        match self {
            Self::AwaitingCopy { op, .. }
            | Self::AwaitingRest { op, .. }
            | Self::Undecidable { op } => Some(op),
            _ => None,
        }
    }
}

/// Explains `merge`, which was made from `senders` under `rules`, for each of `ops`. `own_log` is
/// the primary's `log_view` if it kept its own log instead.
pub fn explain(
    merge: &Merge,
    senders: &[&DoViewChange],
    rules: &MergeRules,
    nack_quorum: u8,
    own_log: Option<View>,
    ops: &[Op],
) -> Explanation {
    let is_at_risk = matches!(merge.outcome, MergeOutcome::ChosenAtRisk { .. });
    // The surviving prefix rule ignores the mutations of the ordinary merge.
    let rules = if is_at_risk {
        &MergeRules::default()
    } else {
        rules
    };
    let input = MergeInput::new(senders, rules);
    let (head, awaited) = (merge.outcome.head(), merge.outcome.awaited());
    let basis = if own_log.is_some() {
        MergeBasis::OwnLog
    } else if is_at_risk {
        MergeBasis::SurvivingPrefix
    } else if rules.log_rule.is_some() {
        MergeBasis::WrittenRule
    } else if rules.mutations.contains(Mutation::LongestLogWins) {
        MergeBasis::LongestLog
    } else if rules.mutations.contains(Mutation::LastEntryWins) {
        MergeBasis::LastEntry
    } else {
        MergeBasis::LatestView
    };
    let winner = match own_log {
        Some(log_view) => head.map(|head| (log_view, head)),
        None => head.or(awaited).map(|_| (input.log_view, input.head_max)),
    };
    let committed = match merge.decisions.first() {
        Some(first) => first.op.previous(),
        None if is_at_risk => head.unwrap_or_default(),
        None => input.commit_max,
    };
    let lineage = Lineage::canonical(senders);
    let mut explained = Vec::new();
    for &op in ops {
        let decision = merge.decisions.iter().find(|decision| decision.op == op);
        let verdict = match (decision, head) {
            _ if awaited == Some(op) => OpVerdict::Awaited,
            _ if winner.is_none() => OpVerdict::Pending,
            (_, Some(head)) if own_log.is_some() && op <= head => OpVerdict::InOwnLog,
            _ if own_log.is_some() => OpVerdict::BeyondWinner,
            (Some(decision), _) if decision.kept => OpVerdict::Kept,
            (Some(_), _) if is_at_risk => OpVerdict::NoCopy,
            (Some(decision), _) if decision.nacks >= nack_quorum => OpVerdict::Nacked,
            (Some(_), _) => OpVerdict::Unproven,
            (None, _) if op <= committed => OpVerdict::Committed,
            (None, None) => OpVerdict::Pending,
            (None, Some(_)) if op > input.head_max => OpVerdict::BeyondWinner,
            (None, Some(_)) => OpVerdict::AfterDropped,
        };
        let mut header = merge.suffix.iter().find(|header| header.op == op).cloned();
        let mut votes = Vec::new();
        if verdict == OpVerdict::Committed && !is_at_risk {
            header = header.or_else(|| input.committed_header(op));
        } else if decision.is_some() && is_at_risk {
            for dvc in senders {
                votes.push(match lineage.body(dvc, op) {
                    Some(_) => Vote::Present,
                    None => counted(Vote::Nack, dvc),
                });
            }
        } else if (decision.is_some() || awaited == Some(op))
            && op > committed
            && let Ok((expected, wanted)) = input.expected_entry(op)
        {
            header = header.or(expected);
            for dvc in senders {
                votes.push(counted(input.vote(dvc, op, wanted), dvc));
            }
        }
        explained.push(ExplainedOp {
            verdict,
            header,
            votes,
        });
    }
    Explanation {
        basis,
        winner,
        ops: explained,
    }
}

/// The nack of a sender that may have lost acked ops counts as an abstention.
fn counted(vote: Vote, dvc: &DoViewChange) -> Vote {
    if vote == Vote::Nack && !dvc.trusted {
        Vote::Abstain
    } else {
        vote
    }
}
