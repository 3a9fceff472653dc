//! What keeps a committed handover final: no merge drops it, and no rebuild forgets what followed it.

use crate::ids::{Op, View};
use crate::protocol::message::DoViewChange;
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::{Context, Replica};

/// Whether a merge that loses ops would, by ending at `head`, drop a handover that may have committed.
///
/// A replica that acked the handover has its header in the superblock, and had every op on disk. So it lacks one only if
/// it was wiped, or reports corruption. Every other replica is a nack, even if it has lost acks from memory.
pub(in crate::protocol) fn may_drop_committed_handover(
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
    pub fn handover_awaits_fsync(&self, op: Op) -> bool {
        self.acks_from_memory()
            && self.handover_at(op).is_some()
            && !(self.is_synced_through(op) && self.durable.head() >= op)
    }

    /// Writes the superblock if that is all that the ack of a handover waits for.
    pub(in crate::protocol) fn persist_seal(&mut self, op: Op, ctx: &mut Context<'_>) {
        if self.handover_awaits_fsync(op)
            && self.is_synced_through(op)
            && !self.is_writing_superblock()
        {
            self.write_superblock(ctx);
        }
    }

    /// Whether the sealed log of a `replicated` group lacks ops, and only in corrupt slots. It may have been whole, and acked.
    pub(in crate::protocol) fn is_sealed_log_corrupt(&self) -> bool {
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
    /// An inherited handover may have committed without its knowledge.
    pub(in crate::protocol) fn may_rebuild_peers(&self, ctx: &mut Context<'_>) -> bool {
        let head = self.log.head();
        let is_own = self.log.header(head).is_some_and(|it| it.view == self.view);
        !self.is_sealed()
            || is_own && self.commit_max < head
            || self.mutation_applies(Mutation::RebuildWhileSealed, ctx)
    }
}
