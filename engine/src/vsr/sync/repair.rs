//! Log repair (protocol section 7): fetches missing bodies, starting at the lowest missing op, executed or
//! not. Requests do not wait for hash chain verification or commit. While a served body may still be in
//! flight, repair moves on to later ops instead of requesting it again.

use std::rc::Rc;

use crate::ids::{Checksum, Op, ReplicaId};
use crate::vsr::entry::Prepare;
use crate::vsr::events::note::Note;
use crate::vsr::events::reason::{Ignored, TransferEnd};
use crate::vsr::io::Effect;
use crate::vsr::kind::MessageKind;
use crate::vsr::message::Message;
use crate::vsr::mutation::Mutation;
use crate::vsr::replica::{Context, Replica, Sender};
use crate::vsr::status::Status;
use crate::vsr::timeout::Timer;

/// How long parts of an answer may trail behind the others at least.
const TRAILING_TICKS_MIN: u32 = 20;

/// The one request under way, what was served before it, and whose turn it is to be asked.
#[derive(Debug, Default)]
pub(in crate::vsr) struct Repair {
    asked: Option<Asked>,
    /// Up to here others sent what they hold: what is not here is on its way, or lost.
    served: Op,
    /// How long that may take.
    trailing_ticks: u32,
    /// Whether anything came of the last request.
    has_gained: bool,
    turns: u8,
    /// Where the last request began, and how many in a row began there.
    again: (Op, u32),
}

/// A request for bodies that is under way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RepairAsked {
    /// Who is asked.
    pub to: ReplicaId,
    /// The first op.
    pub from: Op,
    /// The last one.
    pub through: Op,
    /// How many requests in a row began with that op.
    pub times: u32,
}

#[derive(Clone, Copy, Debug)]
struct Asked {
    to: ReplicaId,
    from: Op,
    through: Op,
    at: u64,
    /// How long nothing may come before others are asked.
    patience_ticks: u32,
    /// The end of the answer has come, perhaps before the rest of it.
    is_answered: bool,
}

impl Replica {
    pub(in crate::vsr) fn cancel_repair(&mut self) {
        self.repair.asked = None;
        self.repair.served = Op(0);
        self.timers.stop(Timer::RepairRetry);
    }

    /// Asks for the lowest run of ops that are not held and not on their way, unless an answer is awaited.
    pub(in crate::vsr) fn repair_step(&mut self, ctx: &mut Context<'_>) {
        if !self.may_repair() {
            return;
        }
        if self.needs_state() {
            self.cancel_repair();
            return self.transfer_step(ctx);
        }
        if self.transfer.is_active() {
            self.abandon_transfer(TransferEnd::Unneeded, ctx);
        }
        if self.repair.asked.is_some() {
            return;
        }
        if !self.lacks_bodies() {
            return self.cancel_repair();
        }
        let Some((hole, through)) = self.next_hole() else {
            let wait = self.repair.trailing_ticks;
            return self.timers.ensure(Timer::RepairRetry, wait);
        };
        let unexecuted = self.commit_min.next();
        let is_ahead = unexecuted < hole;
        let from = if is_ahead && self.skips(Mutation::RepairFromExecuted, ctx) {
            if self.repair.again.0 == unexecuted && self.timers.is_running(Timer::RepairRetry) {
                // Nothing was executed since, so the next request waits for its time.
                return;
            }
            unexecuted
        } else {
            hole
        };
        let Some(to) = self.repair_peer() else {
            return;
        };
        let wait = self.knobs.repair_retry_ticks;
        let patience_ticks = wait + self.draw_jitter(wait);
        self.repair.has_gained = false;
        self.repair.asked = Some(Asked {
            to,
            from,
            through,
            at: self.timers.now(),
            patience_ticks,
            is_answered: false,
        });
        let (before, times) = self.repair.again;
        self.repair.again = (from, if before == from { times + 1 } else { 1 });
        self.timers.start(Timer::RepairRetry, patience_ticks);
        ctx.note(Note::RepairRequested { to, from, through });
        self.send(to, Message::RequestPrepares { from, to: through }, ctx);
    }

    /// The request for bodies under way, to look at.
    #[must_use]
    pub fn repair_asked(&self) -> Option<RepairAsked> {
        let Asked {
            to, from, through, ..
        } = self.repair.asked?;
        let (_, times) = self.repair.again;
        Some(RepairAsked {
            to,
            from,
            through,
            times,
        })
    }

    /// Bodies and states are asked for once the log of the view is known.
    pub(in crate::vsr) fn may_repair(&self) -> bool {
        let knows_log = self.status != Status::Rebuilding || self.rebuild.is_aimed();
        self.log_view == self.view && !self.is_recovering() && knows_log
    }

    /// The last op that has a slot. What has none before the next checkpoint waits for it.
    fn last_fetchable(&self) -> Op {
        self.log.head().min(self.journal_limit())
    }

    /// Whether an op that has a slot lacks its body.
    #[must_use]
    pub fn lacks_bodies(&self) -> bool {
        self.log.held_through() < self.last_fetchable()
    }

    /// The lowest op whose body is neither held nor on its way, with those after it, at most a chunk.
    fn next_hole(&self) -> Option<(Op, Op)> {
        let end = self.last_fetchable();
        let is_missing = |op: &Op| self.log.prepare(*op).is_none();
        let first = self.log.held_through().max(self.repair.served).next();
        let from = (first.0..=end.0).map(Op).find(is_missing)?;
        let last = Op(from.0 + u64::from(self.knobs.repair_chunk_max) - 1).min(end);
        let run = (from.0..=last.0).map(Op).take_while(is_missing);
        Some((from, run.last()?))
    }

    /// The primary first, then each other replica in turn.
    fn repair_peer(&self) -> Option<ReplicaId> {
        let count = self.roster.replica_count;
        let first = self.primary().0 + self.repair.turns;
        (0..count)
            .map(|step| ReplicaId((first + step) % count))
            .find(|&peer| peer != self.roster.replica)
    }

    fn next_peer(&mut self) {
        self.repair.turns = (self.repair.turns + 1) % self.roster.replica_count;
    }

    /// Nothing has come for long enough: whatever is missing is asked for, from the lowest on.
    pub(in crate::vsr) fn on_repair_retry_due(&mut self, ctx: &mut Context<'_>) {
        if !self.repair.has_gained {
            self.next_peer();
        }
        self.repair.asked = None;
        self.repair.served = Op(0);
        self.repair_step(ctx);
    }

    pub(in crate::vsr) fn on_repair_prepare(
        &mut self,
        sender: Sender,
        prepare: &Rc<Prepare>,
        ctx: &mut Context<'_>,
    ) {
        let kind = MessageKind::RepairPrepare;
        let from = Some(sender.replica);
        if !self.may_repair() {
            let reason = Ignored::WrongStatus {
                status: self.status,
            };
            return self.ignore(kind, from, reason, ctx);
        }
        let taken = self.take_body(prepare, true, ctx);
        let first = self.repair.asked.map_or(Op(0), |asked| asked.from);
        self.repair.has_gained |= taken.is_ok() && prepare.header.op >= first;
        if let Err(reason) = taken {
            self.ignore(kind, from, reason, ctx);
        }
        // The answer is still coming, however long it takes.
        let patience_ticks = self.repair.asked.map(|asked| asked.patience_ticks);
        let wait = patience_ticks.unwrap_or(self.repair.trailing_ticks);
        if self.timers.is_running(Timer::RepairRetry) {
            self.timers.start(Timer::RepairRetry, wait);
        }
        self.go_on_after_answer(ctx);
    }

    /// How long the last parts of an answer may trail behind the others: packets overtake each other, and
    /// by how much nobody knows. As long as the answer took so far is long enough.
    pub(in crate::vsr) fn trailing_ticks(&self, asked_at: u64) -> u32 {
        let took = u32::try_from(self.timers.now() - asked_at).unwrap_or(u32::MAX);
        took.min(self.knobs.repair_retry_ticks)
            .max(TRAILING_TICKS_MIN)
    }

    /// Goes on after an answer that is here, or that others are sending: then its end has come, and
    /// some of it.
    fn go_on_after_answer(&mut self, ctx: &mut Context<'_>) {
        if let Some(asked) = self.repair.asked {
            if self.log.held_through() >= asked.through {
                self.repair.asked = None;
            } else if asked.is_answered && self.repair.has_gained {
                self.repair.served = asked.through;
                self.repair.asked = None;
                self.timers.stop(Timer::RepairRetry);
            }
        }
        self.repair_step(ctx);
    }

    pub(in crate::vsr) fn on_repair_done(
        &mut self,
        sender: Sender,
        (from, through): (Op, Op),
        evicted: Option<Op>,
        ctx: &mut Context<'_>,
    ) {
        let kind = MessageKind::RepairDone;
        let asked_at = self.repair.asked.map(|asked| asked.at);
        let trailing_ticks = self.trailing_ticks(asked_at.unwrap_or_default());
        let Some(asked) = &mut self.repair.asked else {
            let op = through;
            return self.ignore(kind, Some(sender.replica), Ignored::Duplicate { op }, ctx);
        };
        if asked.to != sender.replica || asked.from != from {
            let op = through;
            return self.ignore(kind, Some(sender.replica), Ignored::StaleAck { op }, ctx);
        }
        asked.through = through.min(asked.through);
        asked.patience_ticks = trailing_ticks;
        asked.is_answered = true;
        self.repair.trailing_ticks = trailing_ticks;
        self.timers.start(Timer::RepairRetry, trailing_ticks);
        if let Some(checkpoint) = evicted
            && self.log.held_through() < from
            && self.log.prepare(from).is_none()
        {
            let by = sender.replica;
            return self.on_evicted(by, from, checkpoint, ctx);
        }
        self.go_on_after_answer(ctx);
    }

    /// A slot did not hold what somebody asked for: it rotted, or the write never came there. Whoever still has
    /// that in memory writes it again, and the asker, who asks again, gets it then.
    pub(in crate::vsr) fn write_again(
        &mut self,
        op: Op,
        checksum: Checksum,
        ctx: &mut Context<'_>,
    ) {
        let held = self.log.prepare(op).map(Rc::clone);
        let Some(prepare) = held.filter(|held| held.header.checksum == checksum) else {
            return;
        };
        if self.log.is_synced(op) && !self.skips(Mutation::DamageStays, ctx) {
            ctx.note(Note::WrittenAgain { op });
            ctx.effects.push(Effect::WritePrepare(prepare));
        }
    }

    /// Whoever holds a body may serve it; the asker checks.
    pub(in crate::vsr) fn on_request_prepares(
        &mut self,
        sender: Sender,
        from: Op,
        to: Op,
        ctx: &mut Context<'_>,
    ) {
        let chunk = u64::from(self.knobs.repair_chunk_max);
        let last = Op(from.0.saturating_add(chunk - 1)).min(to);
        let mut entries: Vec<_> = (from.0..=last.0)
            .map(Op)
            .filter_map(|op| Some((op, self.log.on_disk(op)?)))
            .collect();
        let executed = entries.partition_point(|&(op, _)| op <= self.commit_min);
        if executed < entries.len() && self.skips(Mutation::ServesExecutedAlone, ctx) {
            entries.truncate(executed);
        }
        if entries.is_empty() {
            self.ignore(
                MessageKind::RequestPrepares,
                Some(sender.replica),
                Ignored::NothingToServe,
                ctx,
            );
        } else {
            ctx.note(Note::RepairServed {
                to: sender.replica,
                from,
                through: last,
                held: u32::try_from(entries.len()).unwrap_or(u32::MAX),
            });
        }
        ctx.effects.push(Effect::ServePrepares {
            to: sender.replica,
            from,
            through: last,
            entries,
            checkpoint: self.servable_checkpoint(),
        });
    }
}

#[cfg(test)]
mod tests;
