//! How a replica asks its written rules. A rule that overflows or divides by zero halts the replica, like a failed
//! assertion.

use super::RuleName;
use super::expression::ArithmeticError;
use crate::ids::{ClientId, Op, RequestNumber};
use crate::protocol::ReplicaSet;
use crate::protocol::entry::{Header, Operation};
use crate::protocol::message::{DoViewChange, Request};
use crate::protocol::observed::Fact;
use crate::protocol::replica::{Context, Replica};
use crate::protocol::view_change::dvc_merge::last_prepared_in;
use std::rc::Rc;

/// A question that a replica put to a written rule. A merge reports its logs by itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Asked {
    Commit {
        op: Op,
        header: Option<Rc<Header>>,
        ackers: ReplicaSet,
        replicas: u8,
    },
    NewRequest {
        client: ClientId,
        request: RequestNumber,
        last: RequestNumber,
    },
}

impl Asked {
    pub fn rule(&self) -> RuleName {
        match self {
            Self::Commit { .. } => RuleName::Commit,
            Self::NewRequest { .. } => RuleName::NewRequest,
        }
    }

    pub fn values(&self) -> [u64; 2] {
        match *self {
            Self::Commit {
                ackers, replicas, ..
            } => [ackers.len().into(), replicas.into()],
            Self::NewRequest { request, last, .. } => [request.0, last.0],
        }
    }
}

/// What the `log` rule reads of a log.
pub fn log_values(log: &DoViewChange) -> [u64; 4] {
    [
        log.head.0,
        log.log_view.0.into(),
        last_prepared_in(log).0.into(),
        log.commit_max.0,
    ]
}

impl Replica {
    /// Whether the written `commit` rule commits the next op. It is asked from the first ack on.
    #[cold]
    pub(in crate::protocol) fn commits_by_written_rule(
        &mut self,
        ackers: ReplicaSet,
        ctx: &mut Context<'_>,
    ) -> bool {
        let op = self.commit_max.next();
        let asked = Asked::Commit {
            op,
            header: self.log.header(op).cloned(),
            ackers,
            replicas: self.member_count(),
        };
        !ackers.is_empty() && self.ask(asked, ctx)
    }

    /// Whether a written rule takes an arriving request for new. `None` if none decides that.
    #[inline]
    pub(in crate::protocol) fn is_new_by_written_rule(
        &mut self,
        request: &Request,
        ctx: &mut Context<'_>,
    ) -> Option<bool> {
        if !self.written.has(RuleName::NewRequest) || request.operation != Operation::Machine {
            return None;
        }
        self.ask_if_new(request.client, request.session, request.request, ctx)
    }

    /// The same for a committed entry, where the built-in rule would otherwise hide a wrong one.
    #[inline]
    pub(in crate::protocol) fn executes_by_written_rule(
        &mut self,
        entry: &Header,
        ctx: &mut Context<'_>,
    ) -> Option<bool> {
        if !self.written.has(RuleName::NewRequest) || entry.operation != Operation::Machine {
            return None;
        }
        self.ask_if_new(entry.client, entry.session, entry.request, ctx)
    }

    #[cold]
    fn ask_if_new(
        &mut self,
        client: ClientId,
        session: Op,
        request: RequestNumber,
        ctx: &mut Context<'_>,
    ) -> Option<bool> {
        let (.., last) = self
            .sessions
            .iter()
            .find(|it| (it.0, it.1) == (client, session))?;
        Some(self.ask(
            Asked::NewRequest {
                client,
                request,
                last,
            },
            ctx,
        ))
    }

    /// The error of a written `log` rule that cannot rank one of these logs.
    pub(in crate::protocol) fn ranking_error(
        &self,
        logs: &[&DoViewChange],
    ) -> Option<ArithmeticError> {
        let rule = self.written.get(RuleName::Log)?;
        logs.iter()
            .find_map(|log| rule.evaluate(&log_values(log)).err())
    }

    fn ask(&mut self, asked: Asked, ctx: &mut Context<'_>) -> bool {
        let Some(rule) = self.written.get(asked.rule()) else {
            return false;
        };
        let result = rule.evaluate(&asked.values());
        self.report(|_| Fact::Asked(asked));
        if let Err(error) = result {
            self.halt_on(error, ctx);
        }
        result.is_ok_and(|it| it.is_true())
    }

    pub(in crate::protocol) fn halt_on(&mut self, error: ArithmeticError, ctx: &mut Context<'_>) {
        let assertion = match error {
            ArithmeticError::Overflow => "a written rule must not overflow a 64-bit integer",
            ArithmeticError::DivisionByZero => "a written rule must not divide by zero",
        };
        if !self.is_halted() {
            self.fail_assertion(assertion, Op(0), ctx);
        }
    }
}
