//! Sending acks (protocol sections 2 and 3). Every replica, including the primary, acks each op in the view's
//! log that the primary may not know is committed.
//!
//! An ack can wait on the entry's write and earlier ones, the superblock, a checkpoint, state transfer or the
//! replica's status. These change only on an input, so one function runs after every input and sends each ack
//! that has become ready, once.

use std::collections::VecDeque;
use std::rc::Rc;

use crate::ids::{Checksum, Op};
use crate::vsr::entry::Header;
use crate::vsr::events::note::Note;
use crate::vsr::events::reason::Backing;
use crate::vsr::events::state_note::StateNote;
use crate::vsr::message::Message;
use crate::vsr::mutation::Mutation;
use crate::vsr::replica::{Context, Replica};
use crate::vsr::status::Status;
use crate::vsr::superblock::Durability;

/// The ops of the view's log that were not acknowledged yet.
#[derive(Debug, Default)]
pub(in crate::vsr) struct AcksOwed {
    /// Ascending. The identity is kept since our checkpoint may contain the op by the time.
    entries: VecDeque<(Op, Checksum)>,
    /// The highest op of which was said that its ack waits for a checkpoint.
    withheld: Op,
}

impl AcksOwed {
    /// Of the log that a view begins with: all that its primary does not know committed, however much
    /// is committed here.
    pub(in crate::vsr) fn of(suffix: &[Rc<Header>], commit_max: Op) -> Self {
        let above = suffix.iter().filter(|header| header.op > commit_max);
        Self {
            entries: above.map(|header| (header.op, header.checksum)).collect(),
            withheld: Op(0),
        }
    }

    pub(in crate::vsr) fn add(&mut self, header: &Header) {
        self.entries.push_back((header.op, header.checksum));
    }
}

impl Replica {
    pub(in crate::vsr) fn on_prepare_synced(
        &mut self,
        op: Op,
        checksum: Checksum,
        ctx: &mut Context<'_>,
    ) {
        // The log may have dropped the entry while its write was under way.
        if !self.log.mark_synced(op, checksum) {
            return;
        }
        ctx.note(Note::Journaled { op, checksum });
        self.rebuild_step(ctx);
    }

    /// Whether acks leave before writes land (protocol section 9).
    #[must_use]
    pub fn acks_from_memory(&self) -> bool {
        self.durable.durability == Durability::Replicated
    }

    /// Whether it acknowledges nothing now, whatever its disk holds.
    pub(in crate::vsr) fn withholds_acks(&self) -> bool {
        self.is_recovering() || self.status == Status::Rebuilding
    }

    /// Whether an entry is where an ack says it is: in both rings, or where the group acknowledges
    /// from memory, there.
    fn is_safe(&self, op: Op) -> bool {
        self.log.is_synced(op) || self.acks_from_memory() && self.log.prepare(op).is_some()
    }

    /// Another superblock is durable: what it names needs no unbroken run of entries below.
    pub(in crate::vsr) fn count_safe_from_suffix(&mut self) {
        self.safe_through = self.durable.head();
        self.advance_safe();
    }

    fn advance_safe(&mut self) {
        while self.is_safe(self.safe_through.next()) {
            self.safe_through = self.safe_through.next();
        }
    }

    /// Whether what stands at an op here is known to be of the view's log, in which it has a say.
    fn speaks_for(&self, op: Op) -> bool {
        let is_proven = op >= self.log.proven_from() || op <= self.checkpoint();
        self.log_view == self.view && is_proven && !self.withholds_acks()
    }

    /// Acks go out in the order of ops: every op from the head of the durable suffix up to this one
    /// is safe. Without it an ack of a later op claims an earlier one that a crash can still take
    /// (story a56). What the durable checkpoint contains is held for good.
    pub(in crate::vsr) fn may_ack(&self, op: Op) -> bool {
        if !self.is_durable() || !self.speaks_for(op) || op > self.ack_limit() {
            return false;
        }
        if op <= self.checkpoint() {
            return self.has_state() && !self.mutations.contains(Mutation::CheckpointNotAcked);
        }
        if op <= self.durable.head() {
            return self.is_safe(op);
        }
        let may_jump_the_queue = self.mutations.contains(Mutation::AckOutOfOrder);
        op <= self.safe_through || (may_jump_the_queue && self.is_safe(op))
    }

    /// Gives every ack that is owed and allowed now. Called after every input, and nowhere else.
    pub(in crate::vsr) fn give_acks(&mut self, ctx: &mut Context<'_>) {
        if self.phase.acks_owed.entries.is_empty() || self.withholds_acks() || !self.is_durable() {
            return;
        }
        self.advance_safe();
        let looks_once = self.mutations.contains(Mutation::LateWriteForgotten)
            && self.status == Status::Normal
            && self.is_primary();
        let in_order = !looks_once && !self.mutations.contains(Mutation::AckOutOfOrder);
        let mut place = 0;
        while let Some(&(op, checksum)) = self.phase.acks_owed.entries.get(place) {
            let is_out_of_order = op > self.safe_through;
            if op <= self.checkpoint() {
                self.skips(Mutation::CheckpointNotAcked, ctx);
            }
            if self.may_ack(op) {
                if is_out_of_order {
                    self.skips(Mutation::AckOutOfOrder, ctx);
                }
                self.phase.acks_owed.entries.remove(place);
                self.send_ack(op, checksum, ctx);
            } else if looks_once && self.log.is_synced(op) {
                self.skips(Mutation::LateWriteForgotten, ctx);
                self.phase.acks_owed.entries.remove(place);
            } else if is_out_of_order && in_order {
                // Nor is anything above it.
                return;
            } else {
                self.note_withheld(op, ctx);
                place += 1;
            }
        }
    }

    /// Says once of each op that only a checkpoint keeps it from being acknowledged.
    fn note_withheld(&mut self, op: Op, ctx: &mut Context<'_>) {
        if op > self.ack_limit() && op > self.phase.acks_owed.withheld && self.is_safe(op) {
            self.phase.acks_owed.withheld = op;
            let until = self.next_checkpoint();
            ctx.note_state(StateNote::AckWithheld { op, until });
        }
    }

    pub(in crate::vsr) fn send_ack(&mut self, op: Op, checksum: Checksum, ctx: &mut Context<'_>) {
        if !self.speaks_for(op) {
            return;
        }
        let primary = self.primary();
        let acked = Note::Acked {
            op,
            checksum,
            to: primary,
            backing: self.backing(op),
        };
        if self.is_primary() {
            if op > self.commit_max {
                ctx.note(acked);
                self.count_ack(op, primary, ctx);
                self.advance_commit(ctx);
            }
            return;
        }
        if self.status == Status::Normal {
            ctx.note(acked);
            self.send(primary, Message::PrepareOk { op, checksum }, ctx);
        }
    }

    /// What an ack of an op stands on now, whichever rule let it leave.
    fn backing(&self, op: Op) -> Backing {
        if op <= self.checkpoint() {
            Backing::Checkpoint
        } else if self.acks_from_memory() {
            Backing::Memory
        } else if !self.log.is_synced(op) {
            Backing::Writing
        } else if self.durable.log_view != self.log_view {
            Backing::OtherLog
        } else if op > self.safe_through.max(self.durable.head()) {
            Backing::Gap
        } else {
            Backing::Disk
        }
    }
}

#[cfg(test)]
mod tests;
