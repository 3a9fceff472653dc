//! Executes committed ops, on primaries and backups (protocol section 3).

use std::rc::Rc;

use crate::ids::Op;
use crate::protocol::entry::{Operation, Prepare};
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::io::Effect;
use crate::protocol::message::{Message, Rejection};
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::assertions::precondition;
use crate::protocol::replica::{Context, Replica};
use crate::protocol::status::Status;

impl Replica {
    /// Extends the verified part of the hash chain downwards, and drops any entry that contradicts
    /// it.
    pub(in crate::protocol) fn verify_hash_chain(&mut self, ctx: &mut Context<'_>) {
        let before = self.log.proven_from();
        let dropped = self.log.prove(self.commit_min);
        if !dropped.is_empty() {
            self.reset_stored_through();
        }
        self.emit_dropped_entries(dropped, ctx);
        if self.log.proven_from() < before {
            ctx.emit(ProtocolEvent::Proven {
                from: self.log.proven_from(),
            });
        }
        // Only a view's log, not the one recovered at boot, can resolve a half-written slot.
        if self.may_repair() {
            let executed = self.log.take_executed_disputed(self.commit_min);
            for prepare in executed.into_iter().chain(self.log.take_proven_disputed()) {
                self.write_prepare(&prepare, ctx);
            }
        }
        if !self.log.links_to(self.commit_min) {
            let rule = "a view's log must chain to the last executed op";
            self.fail_assertion(rule, self.commit_min, ctx);
        }
    }

    /// Executes every op that is committed, held and proven, in order.
    pub(in crate::protocol) fn execute(&mut self, ctx: &mut Context<'_>) {
        let sends_reply = self.is_normal_primary();
        while self.commit_min < self.commit_max {
            let next = self.commit_min.next();
            let Some(prepare) = self.next_entry_to_execute(next, ctx) else {
                return;
            };
            let op = prepare.header.op;
            let may_execute = op >= self.log.proven_from()
                || self.mutation_applies(Mutation::ExecuteUnproven, ctx);
            if !may_execute {
                return;
            }
            self.commit_min = op;
            self.record_service(&prepare.header);
            self.execute_one(&prepare, sends_reply, ctx);
            self.snapshot_if_due(&prepare.header, ctx);
        }
        let stable_ticks = u64::from(self.knobs.view_change_wait_ticks);
        // A view that cannot commit the ops that it inherited has failed too.
        if self.failed_views > 0
            && self.status() == Status::Normal
            && self.timers.now() > self.normal_since + stable_ticks
            && (self.log.header(self.commit_min.next())).is_none_or(|it| it.view == self.view)
        {
            self.failed_views = 0;
        }
    }

    /// Returns the next entry to execute, if its body is held.
    fn next_entry_to_execute(&self, next: Op, ctx: &mut Context<'_>) -> Option<Rc<Prepare>> {
        let found = self.log.prepare(next).map(Rc::clone);
        let may_skip = self.mutations.contains(Mutation::ExecutePastGaps) && !self.needs_snapshot();
        if found.is_some() || !may_skip {
            return found;
        }
        let mut after = (next.0 + 1..=self.commit_max.0).map(Op);
        let other = after.find_map(|op| self.log.prepare(op));
        other
            .filter(|_| self.mutation_applies(Mutation::ExecutePastGaps, ctx))
            .cloned()
    }

    fn execute_one(&mut self, prepare: &Rc<Prepare>, sends_reply: bool, ctx: &mut Context<'_>) {
        precondition!(
            self,
            ctx,
            (self.log.proven_from()..=self.commit_max).contains(&prepare.header.op),
            "only a proven, committed op may be executed"
        );
        let header = &prepare.header;
        let mut is_new = self.executes_by_written_rule(header, ctx);
        if is_new.is_some() && self.is_halted() {
            return;
        }
        if is_new.is_none()
            && self.sessions.has_executed(header)
            && self.mutation_applies(Mutation::ExecuteDuplicates, ctx)
        {
            is_new = Some(true);
        }
        let mut executed = self.sessions.execute_as(prepare, is_new, ctx.machine);
        let is_refused = matches!(
            executed.answer,
            Err(Rejection::NoSession | Rejection::SessionTooOld | Rejection::RequestTooOld)
        );
        if is_refused
            && header.operation == Operation::Machine
            && self.mutation_applies(Mutation::SkipSessionRecheck, ctx)
        {
            ctx.machine.apply(prepare);
            executed.effect = true;
        }
        let digest = self.digest(ctx.machine);
        ctx.emit(ProtocolEvent::Executed {
            prepare: Rc::clone(prepare),
            effect: executed.effect,
            digest,
        });
        if let Some((client, session)) = executed.evicted {
            ctx.emit(ProtocolEvent::SessionEvicted { client, session });
        }
        if let Ok(reply) = &executed.answer
            && header.operation == Operation::Register
            && executed.effect
        {
            let (client, session) = (header.client, reply.session);
            ctx.emit(ProtocolEvent::SessionOpened { client, session });
        }
        if header.operation == Operation::Reconfigure {
            return self.on_handover_executed(ctx);
        }
        if !sends_reply {
            return;
        }
        let message = match executed.answer {
            Ok(reply) => Message::Reply(reply),
            Err(rejection) => Message::Eviction {
                session: header.session,
                request: header.request,
                rejection,
            },
        };
        ctx.effects.push(Effect::SendClient {
            to: header.client,
            view: self.view,
            message,
        });
    }
}
