//! Log repair (protocol section 7): fetches missing bodies, starting at the lowest missing op, executed or
//! not. Requests do not wait for hash chain verification or commit. While a served body may still be in
//! flight, repair moves on to later ops instead of requesting it again.

use std::rc::Rc;

use crate::ids::{Checksum, Op, ReplicaId};
use crate::protocol::entry::Prepare;
use crate::protocol::events::mark::Mark;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{Ignored, TransferEnd};
use crate::protocol::io::Effect;
use crate::protocol::message::Message;
use crate::protocol::mutation::Mutation;
use crate::protocol::normal::abdication::CatchUp;
use crate::protocol::replica::{Context, Replica, Sender};
use crate::protocol::timeout::Timer;

/// The minimum time to wait for the reordered remainder of a repair response.
const TRAILING_TICKS_MIN: u32 = 20;

/// The state of log repair. At most one request is outstanding.
#[derive(Debug, Default)]
pub(in crate::protocol) struct Repair {
    request: Option<Request>,
    /// Peers have sent all they hold up to this op. Bodies still missing are in flight or lost.
    served_through: Op,
    /// How long to wait for bodies that were served but have not arrived.
    trailing_ticks: u32,
    /// Whether the last request has yielded a new body.
    made_progress: bool,
    /// Selects the peer to ask, as an offset from the primary.
    peer_offset: u8,
    /// The first op of the last request, and how many consecutive requests started there.
    last_start: (Op, u32),
}

/// An outstanding RequestPrepares.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RepairRequest {
    /// The peer that was asked.
    pub to: ReplicaId,
    pub from: Op,
    pub through: Op,
    /// How many consecutive requests started at `from`.
    pub times: u32,
}

#[derive(Clone, Copy, Debug)]
struct Request {
    to: ReplicaId,
    from: Op,
    through: Op,
    sent_at: u64,
    /// How long to wait for the next part of the response before retrying.
    timeout_ticks: u32,
    /// Whether RepairDone has arrived. It may overtake the bodies.
    is_answered: bool,
}

impl Replica {
    pub(in crate::protocol) fn cancel_repair(&mut self) {
        self.repair.request = None;
        self.repair.served_through = Op(0);
        self.timers.stop(Timer::RepairRetry);
    }

    /// Advances any state transfer, and requests the lowest bodies that are neither held nor in flight. Both go on at
    /// once, because the source of either may die.
    pub(in crate::protocol) fn repair_step(&mut self, ctx: &mut Context<'_>) {
        if self.awaits_snapshot() || self.is_joining() {
            self.transfer_step(ctx);
        } else if self.may_repair() && self.transfer.is_active() {
            self.abandon_transfer(TransferEnd::Unneeded, ctx);
            // Probes stopped while it needed a snapshot. A heartbeat restarts only those for a lag.
            if self.has_voted() || self.earlier_acks.is_unconfirmed() {
                self.timers
                    .start_if_stopped(Timer::Probe, self.knobs.probe_ticks);
            }
        }
        if !self.may_repair() {
            return;
        }
        self.repair_from_own_wal(ctx);
        if self.repair.request.is_some() {
            return;
        }
        if !self.lacks_bodies() {
            return self.cancel_repair();
        }
        let Some((hole, through)) = self.next_missing_range() else {
            let wait = self.cap_repair_timeout(self.repair.trailing_ticks);
            return self.timers.start_if_stopped(Timer::RepairRetry, wait);
        };
        let unexecuted = self.commit_min.next();
        let is_ahead = unexecuted < hole;
        let from = if is_ahead && self.mutation_applies(Mutation::RepairFromExecuted, ctx) {
            if self.repair.last_start.0 == unexecuted && self.timers.is_running(Timer::RepairRetry)
            {
                // Nothing was executed since the last request, so wait for the retry timer.
                return;
            }
            unexecuted
        } else {
            hole
        };
        let Some(to) = self.repair_peer(from) else {
            return;
        };
        let wait = self.knobs.repair_retry_ticks;
        let timeout_ticks = wait + self.draw_jitter(wait);
        self.repair.made_progress = false;
        self.repair.request = Some(Request {
            to,
            from,
            through,
            sent_at: self.timers.now(),
            timeout_ticks,
            is_answered: false,
        });
        let (before, times) = self.repair.last_start;
        self.repair.last_start = (from, if before == from { times + 1 } else { 1 });
        self.timers.start(Timer::RepairRetry, timeout_ticks);
        ctx.emit(ProtocolEvent::RepairRequested { to, from, through });
        self.send(to, Message::RequestPrepares { from, to: through }, ctx);
    }

    #[must_use]
    pub fn pending_repair(&self) -> Option<RepairRequest> {
        let Request {
            to, from, through, ..
        } = self.repair.request?;
        let (_, times) = self.repair.last_start;
        Some(RepairRequest {
            to,
            from,
            through,
            times,
        })
    }

    /// Whether the replica knows the current view's log, as repair and state transfer require.
    pub(in crate::protocol) fn may_repair(&self) -> bool {
        let knows_log = match self.is_rebuilding() {
            true => self.rebuild.has_target() && self.may_hold_state_of(self.view),
            false => !self.is_spare(),
        };
        self.log_view == self.view && !self.is_recovering() && knows_log
    }

    /// The highest op in the log that fits in the WAL. Later ops wait for the next checkpoint.
    pub(in crate::protocol) fn last_fetchable(&self) -> Op {
        self.log.head().min(self.journal_limit())
    }

    /// Whether any op that fits in the WAL is missing its body.
    #[must_use]
    pub fn lacks_bodies(&self) -> bool {
        self.log.held_through() < self.last_fetchable()
    }

    /// Returns the lowest range of ops neither held nor in flight, up to one request's size. It does not depend on
    /// what has been executed, because execution may itself be waiting for the repair.
    fn next_missing_range(&self) -> Option<(Op, Op)> {
        let end = self.last_fetchable();
        let is_missing = |op: &Op| self.log.prepare(*op).is_none();
        let first = self
            .log
            .held_through()
            .max(self.repair.served_through)
            .next();
        let from = (first.0..=end.0).map(Op).find(is_missing)?;
        let last = Op(from.0 + u64::from(self.knobs.repair_chunk_max) - 1).min(end);
        let run = (from.0..=last.0).map(Op).take_while(is_missing);
        Some((from, run.last()?))
    }

    /// Returns the peer to request bodies from: the primary first, then each other member in turn. A new primary
    /// begins with one that has reported `op`, because the others may be down.
    fn repair_peer(&self, op: Op) -> Option<ReplicaId> {
        let members = self.members();
        let offset =
            (self.view.count() + u32::from(self.repair.peer_offset)) % u32::from(members.len());
        let peers = members.iter().chain(members.iter()).skip(offset as usize);
        let is_first_try = self.phase.stage.has_chosen_log() && self.repair.last_start.0 != op;
        peers
            .filter(|&peer| peer != self.config.replica)
            .min_by_key(|&peer| is_first_try && !self.has_reported_body(peer, op))
    }

    fn next_peer(&mut self) {
        self.repair.peer_offset = (self.repair.peer_offset + 1) % self.member_count();
    }

    /// Restarts repair at the lowest missing op, with the next peer if this one supplied nothing.
    pub(in crate::protocol) fn on_repair_retry_due(&mut self, ctx: &mut Context<'_>) {
        if !self.repair.made_progress {
            self.next_peer();
        }
        self.repair.request = None;
        self.repair.served_through = Op(0);
        self.repair_step(ctx);
    }

    pub(in crate::protocol) fn on_repair_prepare(
        &mut self,
        sender: Sender,
        prepare: &Rc<Prepare>,
        ctx: &mut Context<'_>,
    ) {
        self.keep_for_replay(prepare, ctx);
        if !self.may_repair() {
            return sender.ignore(self.wrong_status(), ctx);
        }
        let taken = self.fill_missing_body(prepare, true, ctx);
        let first = self.repair.request.map_or(Op(0), |request| request.from);
        self.repair.made_progress |= taken.is_ok() && prepare.header.op >= first;
        if let Err(reason) = taken {
            sender.ignore(reason, ctx);
        }
        // The response is still arriving, so extend the timeout.
        let timeout_ticks = self.repair.request.map(|request| request.timeout_ticks);
        let wait = self.cap_repair_timeout(timeout_ticks.unwrap_or(self.repair.trailing_ticks));
        if self.timers.is_running(Timer::RepairRetry) {
            self.timers.start(Timer::RepairRetry, wait);
        }
        self.continue_repair(ctx);
    }

    /// Limits a timeout that was computed earlier to what the current setting allows, including jitter.
    fn cap_repair_timeout(&self, ticks: u32) -> u32 {
        ticks.min((2 * self.knobs.repair_retry_ticks).max(TRAILING_TICKS_MIN))
    }

    /// Returns how long to wait for the rest of a response. Packets can be reordered by an unknown
    /// amount, so the estimate is the time that the response has taken so far.
    pub(in crate::protocol) fn trailing_ticks(&self, asked_at: u64) -> u32 {
        let took = u32::try_from(self.timers.now() - asked_at).unwrap_or(u32::MAX);
        took.min(self.knobs.repair_retry_ticks)
            .max(TRAILING_TICKS_MIN)
    }

    /// Sends the next request once this one is complete, or its RepairDone and a body have arrived.
    fn continue_repair(&mut self, ctx: &mut Context<'_>) {
        if let Some(request) = self.repair.request {
            if self.log.held_through() >= request.through {
                self.repair.request = None;
            } else if request.is_answered && self.repair.made_progress {
                self.repair.served_through = request.through;
                self.repair.request = None;
                self.timers.stop(Timer::RepairRetry);
            }
        }
        self.repair_step(ctx);
    }

    pub(in crate::protocol) fn on_repair_done(
        &mut self,
        sender: Sender,
        (from, through): (Op, Op),
        evicted: Option<Op>,
        ctx: &mut Context<'_>,
    ) {
        let asked_at = self.repair.request.map(|request| request.sent_at);
        let trailing_ticks = self.trailing_ticks(asked_at.unwrap_or_default());
        let Some(request) = &mut self.repair.request else {
            let op = through;
            return sender.ignore(Ignored::Duplicate { op }, ctx);
        };
        let is_lacking = self.log.held_through() < from && self.log.prepare(from).is_none();
        let evicted = evicted.filter(|_| is_lacking);
        // If the timeout is shorter than a round trip, every response arrives after the next peer was asked.
        if request.from != from || request.to != sender.replica && evicted.is_none() {
            let op = through;
            return sender.ignore(Ignored::StaleAck { op }, ctx);
        }
        if let Some(checkpoint) = evicted {
            return self.on_op_overwritten(sender.replica, from, checkpoint, ctx);
        }
        request.through = through.min(request.through);
        request.timeout_ticks = trailing_ticks;
        request.is_answered = true;
        self.repair.trailing_ticks = trailing_ticks;
        self.timers.start(Timer::RepairRetry, trailing_ticks);
        self.continue_repair(ctx);
    }

    /// Rewrites an entry from memory after a repair read found its WAL slot corrupt or unwritten.
    pub(in crate::protocol) fn on_prepare_lost(
        &mut self,
        op: Op,
        checksum: Checksum,
        ctx: &mut Context<'_>,
    ) {
        let held = match self.log.prepare(op) {
            Some(prepare) => self.log.is_synced(op).then_some(prepare),
            // Every DoViewChange reports this body, so every merge may keep its op.
            None => self.wal_bodies.get(&op).filter(|_| op > self.checkpoint()),
        };
        let Some(prepare) = held.filter(|it| it.header.checksum == checksum).cloned() else {
            return;
        };
        if self.mutation_applies(Mutation::NoCorruptSlotRewrite, ctx) {
            return;
        }
        ctx.emit(ProtocolEvent::WrittenAgain { op });
        ctx.effects.push(Effect::WritePrepare(prepare));
    }

    /// Serves every requested body on disk, executed or not. The requester verifies checksums.
    pub(in crate::protocol) fn on_request_prepares(
        &mut self,
        sender: Sender,
        from: Op,
        to: Op,
        ctx: &mut Context<'_>,
    ) {
        self.postpone_abdication(sender.replica, CatchUp::Log, from.0);
        let chunk = u64::from(self.knobs.repair_chunk_max);
        let last = Op(from.0.saturating_add(chunk - 1)).min(to);
        let mut entries: Vec<_> = (from.0..=last.0)
            .map(Op)
            .filter_map(|op| {
                Some((
                    op,
                    self.log
                        .on_disk(op)
                        .or_else(|| self.reported_body(op, ctx))?,
                ))
            })
            .collect();
        // The requester would reject a truncated entry for ever. Leaving it out directs it to the snapshot.
        let is_wal_only = |op| self.log.prepare(op).is_none();
        if let Some(snapshot) = self.snapshots.newest()
            && entries.iter().any(|&(op, _)| is_wal_only(op))
        {
            let chained = self.log.chained_from(&snapshot.header, from);
            entries.retain(|&(op, _)| op >= chained || !is_wal_only(op));
        }
        let is_skipped = |&(op, _): &(Op, _)| {
            op > self.log.floor() && is_wal_only(op) && self.log.on_disk(op).is_some()
        };
        self.marks
            .hit_if(entries.iter().any(is_skipped), Mark::SkippedEntryServed);
        let executed = entries.partition_point(|&(op, _)| op <= self.commit_min);
        if executed < entries.len() && self.mutation_applies(Mutation::ServeOnlyExecutedOps, ctx) {
            entries.truncate(executed);
        }
        if entries.is_empty() {
            sender.ignore(Ignored::NothingToServe, ctx);
        } else {
            ctx.emit(ProtocolEvent::RepairServed {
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
