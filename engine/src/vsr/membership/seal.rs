//! What keeps a committed handover final: no merge drops it, and no rebuild forgets what followed it.

use crate::ids::{Op, View};
use crate::vsr::message::{DoViewChange, StartView};
use crate::vsr::mutation::Mutation;
use crate::vsr::replica::{Context, Replica, Sender};

/// Whether a merge that loses ops would, by ending at `head`, drop a handover that may have committed.
///
/// A replica that acked the handover has its header in the superblock, and had every op on disk. So it lacks one only if
/// it was wiped, or reports corruption. Every other replica is a nack, even if it has lost acks from memory.
pub(in crate::vsr) fn may_drop_committed_handover(
    senders: &[&DoViewChange],
    head: Op,
    nack_quorum: u8,
) -> bool {
    let is_sealed = |dvc: &DoViewChange| {
        let last = dvc.entry(dvc.head).and_then(|it| it.header.as_ref());
        dvc.head > head && last.is_some_and(|it| super::is_beyond(it, dvc.log_view))
    };
    let canonical = senders.iter().map(|it| it.log_view).max();
    let may_have_acked = |dvc: &DoViewChange| dvc.rebuilding || dvc.uncertain && is_sealed(dvc);
    (senders.iter()).any(|it| Some(it.log_view) == canonical && is_sealed(it))
        && senders.iter().filter(|it| !may_have_acked(it)).count() < usize::from(nack_quorum)
}

impl Replica {
    /// Whether a view's replication quorum is larger than intersection needs. Only then can it have enough members to
    /// rebuild a wiped one, but too few to commit.
    pub(in crate::vsr) fn may_need_wiped_to_commit(&self, view: View) -> bool {
        let count = self.config.replica_count;
        let quorums = self.mutations.quorums_in(view, count);
        quorums.replication > quorums.blocking_view_change(view.members(count).len())
    }

    /// Whether this wiped member must promise a view whose primary [cannot rebuild it](Self::may_rebuild_peers), so that
    /// the handover can commit.
    pub(in crate::vsr) fn should_promise_sealed_view(&self, view: View, start: &StartView) -> bool {
        let head = start.suffix.last();
        view > self.view
            && view
                .members(self.config.replica_count)
                .contains(self.config.replica)
            && head.is_some_and(|it| it.view < view && super::is_beyond(it, view))
            && self.may_need_wiped_to_commit(view)
    }

    /// Whether all ops up to the handover lack only the acks of wiped members that have promised this view. Like members
    /// that acked and were then wiped, they can only be rebuilt from a later view's log, and so never nack these ops.
    pub(in crate::vsr) fn may_commit_without_wiped(&self) -> bool {
        let wiped = self.phase.refused_rebuilds;
        !wiped.is_empty()
            && self.acks().all(|(_, ackers)| {
                ackers.len() >= self.quorums.blocking_view_change(self.member_count())
                    && ackers.union(wiped).len() >= self.quorums.replication
            })
    }

    /// Counts the promise of a wiped member that this primary must not rebuild, or sends the log that asks for it.
    pub(in crate::vsr) fn count_wiped_member(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        let is_needed = self.accepts_requests()
            && self.is_durable()
            && self.commit_max < self.log.head()
            && self.members().contains(sender.replica)
            && self.may_need_wiped_to_commit(self.view)
            && !self.may_rebuild_peers(ctx);
        if is_needed && sender.view == self.view {
            self.phase.refused_rebuilds.insert(sender.replica);
            self.advance_commit(ctx);
        } else if is_needed {
            self.answer_probe(sender.replica, sender.incarnation, ctx);
        }
    }

    /// The first view that the entry at `op` names, if it is a handover.
    pub(crate) fn handover_at(&self, op: Op) -> Option<View> {
        self.log.header(op)?.hands_over_to()
    }

    /// Whether the log ends with the handover of this replica's configuration.
    #[must_use]
    pub fn is_sealed(&self) -> bool {
        let first = self.handover_at(self.log.head());
        first.is_some_and(|it| it.configuration() > self.view.configuration())
    }

    fn is_synced_through(&self, op: Op) -> bool {
        (self.checkpoint().0 + 1..=op.0).all(|it| self.log.is_synced(Op(it)))
    }

    /// Whether `op` is the handover of a `replicated` group, and is not yet in the superblock, or in the WAL with every earlier op.
    pub(in crate::vsr) fn handover_awaits_fsync(&self, op: Op) -> bool {
        self.acks_from_memory()
            && self.handover_at(op).is_some()
            && !(self.is_synced_through(op) && self.durable.head() >= op)
    }

    /// Writes the superblock if that is all that the ack of a handover waits for.
    pub(in crate::vsr) fn persist_seal(&mut self, op: Op, ctx: &mut Context<'_>) {
        if self.handover_awaits_fsync(op)
            && self.is_synced_through(op)
            && !self.is_writing_superblock()
        {
            self.write_superblock(ctx);
        }
    }

    /// Whether the sealed log of a `replicated` group lacks ops, and only in corrupt slots. It may have been whole, and acked.
    pub(in crate::vsr) fn is_sealed_log_corrupt(&self) -> bool {
        let ops = (self.log.floor().0 + 1..=self.log.head().0).map(Op);
        let mut missing = ops.filter(|&op| self.log.prepare(op).is_none()).peekable();
        self.acks_from_memory()
            && self.is_sealed()
            && missing.peek().is_some()
            && missing.all(|op| self.log.is_damaged(op))
    }

    /// Whether this primary knows that no machine has entered the next configuration by way of its view or an earlier
    /// one. Otherwise a wiped replica may have voted there.
    ///
    /// An inherited handover may have committed without its knowledge, unless every member took part in the view change.
    pub(in crate::vsr) fn may_rebuild_peers(&self, ctx: &mut Context<'_>) -> bool {
        let head = self.log.head();
        let would_know = self.log.header(head).is_some_and(|it| it.view == self.view)
            || self.quorums.view_change == self.member_count();
        !self.is_sealed()
            || would_know && self.commit_max < head
            || self.mutation_applies(Mutation::RebuildWhileSealed, ctx)
    }
}
