//! The values on which a replica based a decision, and the few words that show them beside it.

use serde::Serialize;
use vsr::events::protocol::{EnterCause, Ignored, MergeOutcome, ProtocolEvent, RequestDropped};
use vsr::io::Status;
use vsr::message::Rejection;

use crate::trace::labels::count;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Counted {
    Votes,
    Logs,
    Acks,
    Nacks,
    /// Logs whose senders have lost nothing in a restart.
    IntactLogs,
}

impl Counted {
    pub(crate) fn noun(self) -> &'static str {
        ["vote", "log", "ack", "nack", "intact log"][self as usize]
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(tag = "is", rename_all = "kebab-case")]
pub(crate) enum Compared {
    /// A count against a quorum.
    Tally { of: Counted, have: u8, need: u8 },
    /// A value in a message against the receiver's own.
    Values {
        of: &'static str,
        theirs: String,
        ours: String,
    },
}

impl Compared {
    pub(crate) fn of(event: &ProtocolEvent) -> Option<Self> {
        use ProtocolEvent as E;
        let (of, have, need) = match *event {
            E::AckCounted { have, need, .. } => (Counted::Acks, have, need),
            E::LeaveCounted { have, need, .. }
            | E::ViewEntered {
                cause: EnterCause::Votes { have, need },
                ..
            } => (Counted::Votes, have, need),
            E::Merged { outcome, .. } => return Self::of_merge(outcome),
            E::MessageIgnored { reason, .. } => return Self::of_refusal(reason),
            _ => return None,
        };
        Some(Self::Tally { of, have, need })
    }

    /// What a merge is short of.
    pub(crate) fn of_merge(outcome: MergeOutcome) -> Option<Self> {
        use MergeOutcome::*;
        let (of, have, need) = match outcome {
            AwaitingVotes { have, need } => (Counted::Logs, have, need),
            AwaitingTrust { trusted, need } => (Counted::IntactLogs, trusted, need),
            AwaitingCopy { nacks, need, .. } | AwaitingRest { nacks, need, .. } => {
                (Counted::Nacks, nacks, need)
            }
            _ => return None,
        };
        Some(Self::Tally { of, have, need })
    }

    fn of_refusal(reason: Ignored) -> Option<Self> {
        let (of, theirs, ours): (_, &dyn ToString, &dyn ToString) = match &reason {
            Ignored::OlderView { view, ours } | Ignored::NewerView { view, ours } => {
                ("view", view, ours)
            }
            Ignored::Gap { op, head } if op > head => ("op", op, head),
            Ignored::OtherRoster { theirs, ours } => ("cluster size", theirs, ours),
            Ignored::OtherConfiguration { theirs, ours } => ("configuration", theirs, ours),
            Ignored::OtherIncarnation { answers, ours } => ("incarnation", answers, ours),
            _ => return None,
        };
        Some(Self::Values {
            of,
            theirs: theirs.to_string(),
            ours: ours.to_string(),
        })
    }

    pub(crate) fn label(&self) -> String {
        match self {
            Self::Tally { of, have, need } if have > need => {
                format!("{}, needs {need}", count((*have).into(), of.noun()))
            }
            Self::Tally { of, have, need } => {
                format!("{have} of {}", count((*need).into(), of.noun()))
            }
            Self::Values { of, theirs, ours } => format!("{of} {theirs} is not mine, {ours}"),
        }
    }
}

/// Why a replica refused a message, in its own words. `None` if a few words cannot say it.
pub(crate) fn refusal_label(event: &ProtocolEvent) -> Option<String> {
    Some(match *event {
        ProtocolEvent::MessageIgnored { reason, .. } => match reason {
            Ignored::OlderView { view, ours } => format!("view {view} is older than mine, {ours}"),
            Ignored::NewerView { view, ours } => format!("view {view} is newer than mine, {ours}"),
            Ignored::Gap { op, head } if op <= head => format!("my log has a gap at op {op}"),
            Ignored::Gap { op, head } => format!("op {op} does not follow my op {head}"),
            Ignored::BrokenChain { op } => format!("op {op} has another parent"),
            Ignored::OtherIdentity { op } => format!("not the op {op} that my log lists"),
            Ignored::OtherIncarnation { answers, ours } => {
                format!("incarnation {answers} is not the current one, {ours}")
            }
            Ignored::WrongStatus { status } => status_label(status)?.into(),
            Ignored::RecoveringNotPulled => "I cannot vote yet".into(),
            Ignored::JournalFull { .. } => "my WAL is full".into(),
            Ignored::NotMember { spare } => format!("R{spare} is a spare"),
            _ => Compared::of_refusal(reason)?.label(),
        },
        ProtocolEvent::RequestDropped { reason, .. } => match reason {
            RequestDropped::NotPrimary { primary, status } => status_label(status)
                .map_or_else(|| format!("the primary is R{primary}"), String::from),
            RequestDropped::Sealed { op } => format!("nothing follows op {op}"),
            _ => return None,
        },
        ProtocolEvent::RequestRejected {
            request, rejection, ..
        } => match rejection {
            Rejection::NoSession | Rejection::SessionTooOld => "that session has ended".into(),
            Rejection::RequestTooOld | Rejection::NumberReused => {
                format!("request #{request} is not new")
            }
            Rejection::NotLoggedIn | Rejection::SessionOfAnother => return None,
        },
        ProtocolEvent::VoteVoid { of, .. } => format!("R{of}’s log predates its wipe"),
        _ => return None,
    })
}

fn status_label(status: Status) -> Option<&'static str> {
    Some(match status {
        Status::Normal => return None,
        Status::ViewChange => "I am changing views",
        Status::Recovering | Status::RecoveringHead => "I am recovering",
        Status::Rebuilding => "I am rebuilding",
    })
}
