//! Sending acks (protocol sections 2 and 3). Every replica, including the primary, acks each op in the view's
//! log that the primary may not know is committed.
//!
//! An ack can wait on the entry's write and earlier ones, the superblock, a checkpoint, state transfer or the
//! replica's status. These change only on an input, so one function runs after every input and sends each ack
//! that has become ready, once.

use std::collections::VecDeque;
use std::rc::Rc;

use crate::ids::{Checksum, Op};
use crate::protocol::entry::Header;
use crate::protocol::events::mark::Mark;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::AckDurability;
use crate::protocol::events::snapshot::SnapshotEvent;
use crate::protocol::message::Message;
use crate::protocol::mutation::{Mutation, Mutations};
use crate::protocol::replica::assertions::precondition;
use crate::protocol::replica::{Context, Replica};
use crate::protocol::status::Status;

/// The ops of the view's log that this replica has not acked yet.
#[derive(Debug, Default)]
pub(in crate::protocol) struct PendingAcks {
    /// In op order, with checksums because a checkpoint may remove an entry before it is acked.
    entries: VecDeque<(Op, Checksum)>,
    /// The highest op for which an `AckWithheld` event was emitted.
    withheld: Op,
}

impl PendingAcks {
    /// Returns the acks due at the start of a view: every op above the primary's `commit_max`, even
    /// if this replica knows it to be committed.
    pub(in crate::protocol) fn for_new_view(suffix: &[Rc<Header>], commit_max: Op) -> Self {
        let above = suffix.iter().filter(|header| header.op > commit_max);
        Self {
            entries: above.map(|header| (header.op, header.checksum)).collect(),
            withheld: Op(0),
        }
    }

    pub(in crate::protocol) fn add(&mut self, header: &Header) {
        self.entries.push_back((header.op, header.checksum));
    }
}

impl Replica {
    pub(in crate::protocol) fn on_prepare_synced(
        &mut self,
        op: Op,
        checksum: Checksum,
        ctx: &mut Context<'_>,
    ) {
        // The log may have dropped the entry while its write was in flight.
        if !self.log.mark_synced(op, checksum) {
            self.marks.hit(Mark::DroppedEntrySynced);
            return;
        }
        ctx.emit(ProtocolEvent::Journaled { op, checksum });
        self.rebuild_step(ctx);
    }

    pub fn unsent_acks(&self) -> impl Iterator<Item = Op> {
        self.phase.pending_acks.entries.iter().map(|&(op, _)| op)
    }

    /// Whether this replica's status forbids it to ack.
    pub(in crate::protocol) fn withholds_acks(&self) -> bool {
        self.is_recovering() || self.is_rebuilding()
    }

    /// An entry may be acked only once it is fsynced, because an ack promises that it survives a power cut. A
    /// `replicated` group gives up that promise, and acks from memory.
    fn is_stored(&self, op: Op) -> bool {
        self.log.is_synced(op) || (self.acks_from_memory() && self.log.prepare(op).is_some())
    }

    /// Restarts the scan for contiguously stored ops at the head of the durable suffix. Gaps below
    /// that head are harmless, because the superblock lists those headers.
    pub(in crate::protocol) fn reset_stored_through(&mut self) {
        self.stored_through = self.durable.head();
        self.advance_stored_through();
    }

    fn advance_stored_through(&mut self) {
        while self.is_stored(self.stored_through.next()) {
            self.stored_through = self.stored_through.next();
        }
    }

    /// Whether the entry at `op` is verified to be in this view's log, and the status allows acks. The hash chain is
    /// followed only down to the executed ops, which a new primary may not know to be committed.
    fn is_in_view_log(&self, op: Op) -> bool {
        let is_proven =
            op >= self.log.proven_from() || op <= self.checkpoint().max(self.commit_min());
        self.log_view == self.view && is_proven && !self.withholds_acks()
    }

    /// Whether `op` may be acked now. Above the durable suffix, every earlier op must be stored
    /// too. Otherwise the ack would imply an earlier op that a crash can still lose (story a56).
    /// Ops in the durable checkpoint count as stored.
    pub(in crate::protocol) fn may_ack(&self, op: Op, disabled: Mutations) -> bool {
        if !self.is_durable() || !self.is_in_view_log(op) || op > self.ack_limit() {
            return false;
        }
        if op <= self.checkpoint() {
            return self.has_checkpoint_state() && !disabled.contains(Mutation::CheckpointNotAcked);
        }
        if self.handover_awaits_fsync(op) && !disabled.contains(Mutation::AckHandoverFromMemory) {
            return false;
        }
        if op <= self.durable.head() {
            return self.is_stored(op);
        }
        let ignores_order = disabled.contains(Mutation::AckOutOfOrder);
        op <= self.stored_through || (ignores_order && self.is_stored(op))
    }

    /// Sends every pending ack that is now allowed. It runs once after every input.
    pub(in crate::protocol) fn send_ready_acks(&mut self, ctx: &mut Context<'_>) {
        if self.phase.pending_acks.entries.is_empty() || self.withholds_acks() || !self.is_durable()
        {
            return;
        }
        self.advance_stored_through();
        let drops_delayed_ack = self.mutations.contains(Mutation::DropDelayedSelfAck)
            && self.status() == Status::Normal
            && self.is_primary();
        let in_order = !drops_delayed_ack && !self.mutations.contains(Mutation::AckOutOfOrder);
        let mut index = 0;
        while let Some(&(op, checksum)) = self.phase.pending_acks.entries.get(index) {
            let is_out_of_order = op > self.stored_through;
            let may_ack = |disabled| self.may_ack(op, disabled);
            let is_skipped =
                op <= self.checkpoint() && self.mutation_applies(Mutation::CheckpointNotAcked, ctx);
            let early = [Mutation::AckHandoverFromMemory, Mutation::AckOutOfOrder];
            if !is_skipped && self.decide(early, ctx, may_ack) {
                self.phase.pending_acks.entries.remove(index);
                self.send_ack(op, checksum, ctx);
            } else if drops_delayed_ack
                && self.log.is_synced(op)
                && self.mutation_applies(Mutation::DropDelayedSelfAck, ctx)
            {
                self.phase.pending_acks.entries.remove(index);
            } else if is_out_of_order && in_order {
                // No later op can be acked either.
                return;
            } else {
                self.persist_seal(op, ctx);
                self.report_withheld_ack(op, ctx);
                index += 1;
            }
        }
    }

    /// Emits one event for each op whose ack is waiting only for a checkpoint.
    fn report_withheld_ack(&mut self, op: Op, ctx: &mut Context<'_>) {
        if op > self.ack_limit() && op > self.phase.pending_acks.withheld && self.is_stored(op) {
            self.phase.pending_acks.withheld = op;
            let until = self.next_checkpoint();
            ctx.emit_snapshot_event(SnapshotEvent::AckWithheld { op, until });
        }
    }

    pub(in crate::protocol) fn send_ack(
        &mut self,
        op: Op,
        checksum: Checksum,
        ctx: &mut Context<'_>,
    ) {
        precondition!(
            self,
            ctx,
            self.is_durable(),
            "a view must be durable before its ops are acked"
        );
        if !self.is_in_view_log(op) {
            return;
        }
        let primary = self.primary();
        let acked = ProtocolEvent::Acked {
            op,
            checksum,
            to: primary,
            backing: self.ack_durability(op),
        };
        if self.is_primary() {
            if op > self.commit_max {
                ctx.emit(acked);
                self.count_ack(op, primary, ctx);
                self.advance_commit(ctx);
            }
            return;
        }
        if self.status() == Status::Normal {
            ctx.emit(acked);
            self.send(primary, Message::PrepareOk { op, checksum }, ctx);
        }
    }

    /// Returns where the entry at `op` is actually stored at the time of its ack, for the invariant
    /// checkers.
    fn ack_durability(&self, op: Op) -> AckDurability {
        if op <= self.checkpoint() {
            AckDurability::Checkpoint
        } else if self.acks_from_memory()
            && (self.handover_at(op).is_none() || self.handover_awaits_fsync(op))
        {
            AckDurability::Memory
        } else if !self.log.is_synced(op) {
            AckDurability::Writing
        } else if self.durable.log_view != self.log_view {
            AckDurability::OtherLog
        } else if op > self.stored_through.max(self.durable.head()) {
            AckDurability::Gap
        } else {
            AckDurability::Disk
        }
    }
}

#[cfg(test)]
mod tests;
