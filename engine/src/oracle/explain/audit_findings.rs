//! Describes the reply auditor's findings, naming the client and request that were being audited.

use std::rc::Rc;

use vsr::entry::Operation;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{ClientId, Op};
use vsr::message::{Prepare, Reply};

use super::request_owners::{self, RequestOwners};
use crate::oracle::invariant::Invariant;
use crate::oracle::violation::Violation;
use crate::trace::EventKind;

/// An event that the auditor checks, kept to describe a violation that it may cause.
#[derive(Debug)]
pub(in crate::oracle) enum AuditedEvent {
    /// A client accepted a reply.
    Replied { client: ClientId, reply: Rc<Reply> },
    /// An entry was executed. `effect` is false if its request was skipped.
    Executed { prepare: Rc<Prepare>, effect: bool },
}

impl AuditedEvent {
    pub(in crate::oracle) fn from_event(event: &EventKind) -> Option<Self> {
        match event {
            EventKind::Replied { client, reply, .. } => Some(Self::Replied {
                client: *client,
                reply: Rc::clone(reply),
            }),
            EventKind::Noted {
                note:
                    ProtocolEvent::Executed {
                        prepare, effect, ..
                    },
                ..
            } => Some(Self::Executed {
                prepare: Rc::clone(prepare),
                effect: *effect,
            }),
            _ => None,
        }
    }

    fn op(&self) -> Op {
        match self {
            Self::Replied { reply, .. } => reply.op,
            Self::Executed { prepare, .. } => prepare.header.op,
        }
    }
}

/// The summary of a violation that the linearizability search found.
pub(in crate::oracle) const NOT_LINEARIZABLE: &str =
    "the client history is not linearizable: no order of the requests explains the replies";

/// Summarizes an auditor's violation in plain language, stating only what is certain. `executed` is
/// the highest op that any replica has executed.
pub(in crate::oracle) fn summarize(
    violation: &Violation,
    latest: Option<&AuditedEvent>,
    executed: Op,
    owners: &RequestOwners,
) -> String {
    let latest = latest.filter(|latest| violation.op == Some(latest.op()));
    match (violation.property, latest) {
        (Invariant::Durability, Some(AuditedEvent::Replied { reply, .. }))
            if reply.op > executed =>
        {
            let acknowledged = owners.acknowledged_clause(reply.op, reply.checksum);
            format!("{acknowledged} before any replica had executed it")
        }
        (Invariant::Durability, _) => {
            "a replica is missing messages that were acknowledged to clients".to_string()
        }
        (Invariant::ExactlyOnce, Some(AuditedEvent::Executed { prepare, effect }))
            if prepare.header.operation == Operation::Machine =>
        {
            let request = request_owners::describe_prepare(prepare);
            if *effect {
                format!(
                    "{request} took effect although it was a duplicate or its session had ended"
                )
            } else {
                format!("{request} was skipped although it was new and its session was open")
            }
        }
        (Invariant::ExactlyOnce, _) => violation.text.clone(),
        (Invariant::Linearizability, Some(AuditedEvent::Replied { client, reply })) => {
            let what = match reply.request.0 {
                0 => "to its session registration".to_string(),
                number => format!("to request #{number}"),
            };
            format!("C{client} got a reply {what} that contradicts the committed history")
        }
        (Invariant::Linearizability, Some(AuditedEvent::Executed { prepare, .. })) => format!(
            "a request that C{} never sent was executed",
            prepare.header.client
        ),
        // A login, an admission or an unreplicated offset.
        (Invariant::Linearizability, None) if violation.op.is_none() => violation.text.clone(),
        (Invariant::NoGaps, Some(AuditedEvent::Executed { prepare, .. })) => format!(
            "{} was executed, but an earlier op was skipped",
            request_owners::describe_prepare(prepare)
        ),
        (Invariant::EqualState, _) => violation.text.clone(),
        (invariant, _) => generic_summary(invariant),
    }
}

/// The fallback summary, which just quotes the invariant's definition.
fn generic_summary(invariant: Invariant) -> String {
    let meaning = invariant.meaning().trim_end_matches('.');
    format!("this invariant was violated: {meaning}")
}
