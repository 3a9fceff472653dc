//! Executes committed ops, on primaries and backups (protocol section 3).

use std::rc::Rc;

use crate::ids::Op;
use crate::vsr::entry::{Operation, Prepare};
use crate::vsr::events::note::Note;
use crate::vsr::io::Effect;
use crate::vsr::message::{Message, Rejection};
use crate::vsr::mutation::Mutation;
use crate::vsr::replica::{Context, Replica};
use crate::vsr::status::Status;

impl Replica {
    /// What it may tell a view change to be committed: where acks come from memory, no more than its
    /// own log reaches, since nobody may have the rest any more.
    pub(in crate::vsr) fn vouched_commit(&self) -> Op {
        if self.acks_from_memory() {
            self.commit_max.min(self.log.head())
        } else {
            self.commit_max
        }
    }

    pub(in crate::vsr) fn prove(&mut self, ctx: &mut Context<'_>) {
        let before = self.log.proven_from();
        let dropped = self.log.prove(self.commit_min);
        Self::note_dropped(dropped, ctx);
        if self.log.proven_from() < before {
            ctx.note(Note::Proven {
                from: self.log.proven_from(),
            });
        }
        // The log of a view says which of two entries is right, not what a restarted replica believes.
        if self.may_repair() {
            for prepare in self.log.take_settled() {
                self.write_prepare(&prepare, ctx);
            }
        }
        if !self.log.links_to(self.commit_min) {
            self.break_rule(
                "a view's log must chain to the last executed op",
                self.commit_min,
                ctx,
            );
        }
    }

    /// Executes while the next op is held, proven and known committed. Where that makes a state
    /// needless, what is still missing is asked for as bodies: nobody waits for an answer to that yet.
    pub(in crate::vsr) fn execute(&mut self, ctx: &mut Context<'_>) {
        let needed_state = self.needs_state();
        self.execute_ready(ctx);
        if needed_state && !self.needs_state() {
            self.repair_step(ctx);
        }
    }

    fn execute_ready(&mut self, ctx: &mut Context<'_>) {
        let answers = self.status == Status::Normal && self.is_primary();
        while self.commit_min < self.commit_max {
            let next = self.commit_min.next();
            let Some(prepare) = self.next_held(next, ctx) else {
                return;
            };
            let op = prepare.header.op;
            if op < self.log.proven_from() && !self.skips(Mutation::ExecuteUnproven, ctx) {
                return;
            }
            self.commit_min = op;
            self.execute_one(&prepare, answers, ctx);
            self.snapshot_if_due(&prepare.header, ctx);
        }
        let settled_ticks = u64::from(self.knobs.view_change_wait_ticks);
        if self.status == Status::Normal && self.timers.now() > self.normal_since + settled_ticks {
            self.failed_views = 0;
        }
    }

    /// The entry to be executed next, where it is here.
    fn next_held(&self, next: Op, ctx: &mut Context<'_>) -> Option<Rc<Prepare>> {
        let found = self.log.prepare(next).map(Rc::clone);
        let may_skip = self.mutations.contains(Mutation::SkipHoles) && !self.needs_state();
        if found.is_some() || !may_skip {
            return found;
        }
        let mut after = (next.0 + 1..=self.commit_max.0).map(Op);
        let other = after.find_map(|op| self.log.prepare(op));
        other
            .filter(|_| self.skips(Mutation::SkipHoles, ctx))
            .cloned()
    }

    fn execute_one(&mut self, prepare: &Rc<Prepare>, answers: bool, ctx: &mut Context<'_>) {
        let header = &prepare.header;
        let repeats = self.sessions.has_executed(header) && self.skips(Mutation::ExecuteAgain, ctx);
        let mut executed = self.sessions.execute(prepare, repeats, ctx.machine);
        let is_refused = matches!(
            executed.answer,
            Err(Rejection::NoSession | Rejection::SessionTooOld | Rejection::RequestTooOld)
        );
        if is_refused
            && header.operation == Operation::Machine
            && self.skips(Mutation::SessionJudgedOnce, ctx)
        {
            ctx.machine.apply(prepare);
            executed.effect = true;
        }
        let digest = self.digest(ctx.machine);
        ctx.note(Note::Executed {
            prepare: Rc::clone(prepare),
            effect: executed.effect,
            digest,
        });
        if let Some((client, session)) = executed.evicted {
            ctx.note(Note::SessionEvicted { client, session });
        }
        if header.operation == Operation::Register {
            ctx.note(Note::SessionOpened {
                client: header.client,
                session: header.op,
            });
        }
        if !answers {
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
