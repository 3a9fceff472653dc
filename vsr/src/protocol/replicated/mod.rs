//! `replicated` durability (`docs/replicated.md`): a replica acks from memory, so crashes can destroy every copy of
//! a committed op. Everything that follows from such a loss is in this module.
//!
//! - `inventory`: what a replica reports to a view change beyond its log.
//! - `lineage`: which entry a log has at each op, even if the hash chain is broken.
//! - `survivors`: the merge that keeps the longest prefix with a copy of every op.
//! - `promise`: how a wiped replica takes part in that merge.
//!
//! # Histories
//!
//! A *history* is a sequence of committed ops that only grows. A `persisted` group has one. A view of a `replicated`
//! group that loses ops abandons the old history and begins another, in which the same op numbers mean other entries.
//! A replica cannot always tell which views did that, so each view counts as a history of its own, and the view number
//! in a message says which history it belongs to.
//!
//! A replica therefore fetches and serves data only within one view. That is enough:
//!
//! 1. A merge that loses ops has the inventory of every replica, and keeps every state that those report.
//! 2. Between its DoViewChange and the new log, a replica gains no state. Its offers end when it enters the view, and
//!    it requests nothing until it has that log.
//! 3. So once the log is chosen, no replica has a state outside it. A response in that view answers a request in that
//!    view, which was sent later still.

mod inventory;
pub(super) mod lineage;
mod promise;
pub(super) mod survivors;

use std::rc::Rc;

use crate::ids::{Op, View};
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::mutation::Mutation;
use crate::protocol::recovery::earlier_acks::EarlierAcks;
use crate::protocol::replica::{Context, Replica};
use crate::protocol::status::Status;
use crate::protocol::superblock::Durability;

impl Replica {
    /// Whether acks do not wait for fsync: `replicated` durability.
    #[must_use]
    pub fn acks_from_memory(&self) -> bool {
        self.durable.durability == Durability::Replicated
    }

    /// Whether what was committed in `view` and what is committed in our view belong to one history.
    pub(super) fn shares_history_with(&self, view: View, ctx: &mut Context<'_>) -> bool {
        view == self.view
            || !self.acks_from_memory()
            || self.mutation_applies(Mutation::AcceptOtherHistory, ctx)
    }

    /// Ends the offers of snapshots, before the replica enters a view that may abandon them. The chunks that it has
    /// fetched are kept, and count again if a peer offers the same snapshot in that view.
    pub(super) fn leave_history_for(&mut self, view: View, ctx: &mut Context<'_>) {
        if self.transfer.has_offers() && !self.shares_history_with(view, ctx) {
            self.transfer.end_offers();
        }
    }

    /// Falls back to what this replica has executed, before it installs the log of a new view. That log may lack any
    /// other op that was committed. `checkpoint` is the newest one that a peer serves in the new view.
    pub(super) fn begin_history(&mut self, checkpoint: Op) {
        if !self.acks_from_memory() {
            return;
        }
        self.commit_max = self.commit_min.max(self.checkpoint.op());
        self.transfer.want_at_most(checkpoint);
        if self.log.floor() > self.checkpoint.op() {
            let header = Rc::clone(&self.checkpoint.header);
            self.log.rebase(header, self.knobs.journal_slots);
        }
    }

    /// The commit number to report in a DoViewChange. With acks from memory it is capped at the
    /// head, because every copy of the later ops may have been lost.
    pub(super) fn reported_commit(&self) -> Op {
        if self.acks_from_memory() {
            self.commit_max.min(self.log.head())
        } else {
            self.commit_max
        }
    }

    /// Makes a restarted replica's nacks count again once it holds the complete log of a started
    /// view, as confirmed by the primary. Its earlier incarnation can only have acked ops in that
    /// log, or in an older log that this one supersedes.
    pub(super) fn trust_nacks_if_caught_up(&mut self, ctx: &mut Context<'_>) {
        if self.earlier_acks == EarlierAcks::Refetching
            && self.status() == Status::Normal
            && !self.needs_snapshot()
            && self.log.held_through() >= self.log.head()
        {
            self.earlier_acks = EarlierAcks::Covered;
            let head = self.log.head();
            ctx.emit(ProtocolEvent::TrustRegained { head });
        }
    }
}
