//! The planted bugs that replace the primary's rules for requests and commits. None applies unless its mutation is
//! enabled, so a reader of the protocol can skip this file.

use std::rc::Rc;

use crate::protocol::events::reason::RequestDropped;
use crate::protocol::io::Effect;
use crate::protocol::message::{Message, Rejection, Reply, Request};
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::{Context, Replica};
use crate::protocol::sessions::Verdict;
use crate::protocol::written::RuleName;

impl Replica {
    /// Mutations M01, M25 and M81: whether the next op commits although it lacks a quorum.
    pub(super) fn commits_without_quorum(&self, acks: u8, ctx: &mut Context<'_>) -> bool {
        let is_built_in = !self.written.has(RuleName::Commit);
        (acks > 0 && is_built_in && self.mutation_applies(Mutation::CommitWithoutQuorum, ctx))
            || self.mutation_applies(Mutation::ReplyBeforeCommit, ctx)
            || (acks > 0 && self.skips_handover_quorum(ctx))
    }

    /// Mutation M68: whether a primary accepts a request before its view has started.
    pub(super) fn accepts_requests_early(&self, ctx: &mut Context<'_>) -> bool {
        self.is_starting_view() && self.mutation_applies(Mutation::AcceptRequestsEarly, ctx)
    }

    /// Returns the verdict to act on, or `None` if a mutation has handled the request.
    pub(super) fn apply_request_mutations(
        &self,
        request: &Request,
        verdict: Verdict,
        ctx: &mut Context<'_>,
    ) -> Option<Verdict> {
        use Rejection::{NumberReused, RequestTooOld};
        match verdict {
            Verdict::New => {}
            Verdict::Duplicate(_) | Verdict::Rejected(RequestTooOld | NumberReused)
                if !self.written.has(RuleName::NewRequest)
                    && self.mutation_applies(Mutation::ExecuteDuplicates, ctx) => {}
            verdict => return Some(verdict),
        }
        if self.rejects_request_number_gap(request, ctx) {
            Self::drop_request(request, RequestDropped::NumberMissing, ctx);
            return None;
        }
        (!self.serve_local_read(request, ctx)).then_some(Verdict::New)
    }

    /// Mutation M69: whether a request is dropped because its client skipped a request number.
    fn rejects_request_number_gap(&self, request: &Request, ctx: &mut Context<'_>) -> bool {
        self.sessions.has_gap_before(request)
            && self.mutation_applies(Mutation::RejectRequestNumberGaps, ctx)
    }

    /// Mutation M26: serves a read from local state, bypassing the log. Returns whether it did.
    fn serve_local_read(&self, request: &Request, ctx: &mut Context<'_>) -> bool {
        let is_enabled = self.mutations.contains(Mutation::ServeLocalReads);
        let result = is_enabled
            .then(|| ctx.machine.read(&request.body))
            .flatten();
        let (Some(result), Some(checksum)) = (result, self.log.identity(self.commit_min)) else {
            return false;
        };
        if !self.mutation_applies(Mutation::ServeLocalReads, ctx) {
            return false;
        }
        let reply = Reply {
            client: request.client,
            session: request.session,
            request: request.request,
            op: self.commit_min,
            checksum,
            result,
        };
        ctx.effects.push(Effect::SendClient {
            to: request.client,
            view: self.view,
            message: Message::Reply(Rc::new(reply)),
        });
        true
    }
}
