//! Checkpoints (protocol section 7). At fixed ops a replica writes a snapshot, then a superblock that refers
//! to it. The WAL slots that it covers must not be reused until that superblock is durable.

use std::rc::Rc;

use crate::ids::{Checksum, Op, View};
use crate::protocol::entry::Header;
use crate::protocol::events::mark::Mark;
use crate::protocol::events::reason::{TransferCause, TransferEnd};
use crate::protocol::events::snapshot::SnapshotEvent;
use crate::protocol::io::Effect;
use crate::protocol::mutation::{Mutation, Mutations};
use crate::protocol::replica::{Context, Replica};
use crate::protocol::superblock::{Checkpoint, SNAPSHOT_AREAS};
use crate::protocol::sync::snapshot::Snapshot;

/// A replica's snapshots: durable, being written, and queued.
#[derive(Debug, Default)]
pub(in crate::protocol) struct Snapshots {
    /// The snapshots that a durable superblock has referenced, oldest first, to serve to peers.
    kept: Vec<Rc<Snapshot>>,
    /// The snapshot that is being written, or that no durable superblock references yet. Until one
    /// does, neither snapshot area on disk is free.
    writing: Option<Rc<Snapshot>>,
    /// The newest snapshot that was taken or fetched while `writing` was in progress.
    next: Option<Rc<Snapshot>>,
}

impl Snapshots {
    pub(in crate::protocol) fn newest(&self) -> Option<&Rc<Snapshot>> {
        self.kept.last()
    }

    pub(in crate::protocol) fn find(&self, checksum: Checksum) -> Option<&Rc<Snapshot>> {
        self.kept.iter().find(|kept| kept.checksum == checksum)
    }

    /// The snapshots that are waiting to become durable.
    pub(in crate::protocol) fn pending(&self) -> impl Iterator<Item = &Rc<Snapshot>> {
        self.writing.iter().chain(&self.next)
    }

    pub(in crate::protocol) fn all(&self) -> impl Iterator<Item = &Rc<Snapshot>> {
        self.kept.iter().chain(self.pending())
    }

    /// Whether a snapshot beyond the op `executed` is waiting to become durable.
    pub(in crate::protocol) fn has_pending_beyond(&self, executed: Op) -> bool {
        self.pending().any(|snapshot| snapshot.op() > executed)
    }

    /// Stops serving the snapshots of configurations before that of `view`.
    pub(in crate::protocol) fn forget_before(&mut self, view: View) {
        self.kept.retain(|it| it.header.view_after() >= view.base());
    }

    fn keep(&mut self, snapshot: Rc<Snapshot>) {
        if self.kept.len() >= SNAPSHOT_AREAS as usize {
            self.kept.remove(0);
        }
        self.kept.push(snapshot);
    }
}

impl Replica {
    // WAL limits.

    /// The highest op that fits in the WAL without overwriting an entry above the checkpoint.
    #[must_use]
    pub fn journal_limit(&self) -> Op {
        self.journal_limit_with(self.mutations)
    }

    pub(in crate::protocol) fn journal_limit_with(&self, disabled: Mutations) -> Op {
        let reusable_through = if disabled.contains(Mutation::ReuseSlotBeforeCheckpoint) {
            self.commit_min.max(self.checkpoint())
        } else {
            self.checkpoint()
        };
        Op(reusable_through.0 + u64::from(self.knobs.journal_slots))
    }

    /// The op of the checkpoint after the durable one.
    pub(in crate::protocol) fn next_checkpoint(&self) -> Op {
        Op((self.checkpoint().0 + 1).next_multiple_of(self.knobs.checkpoint_interval()))
    }

    /// The highest op that may be acked before the next checkpoint is durable. A commit above it
    /// therefore proves that a quorum has that checkpoint.
    pub fn ack_limit(&self) -> Op {
        Op(self.next_checkpoint().0 + u64::from(self.knobs.pipeline_max))
    }

    /// Whether the state machine has reached the checkpoint. False if its snapshot was corrupt.
    #[must_use]
    pub fn has_checkpoint_state(&self) -> bool {
        self.commit_min >= self.checkpoint()
    }

    /// The newest checkpoint that this replica can serve for state transfer.
    pub(in crate::protocol) fn servable_checkpoint(&self) -> Op {
        self.snapshots
            .newest()
            .map_or(Op(0), |snapshot| snapshot.op())
    }

    // Taking and writing snapshots.

    /// Takes a snapshot if the op just executed is a multiple of the checkpoint interval, or a handover.
    pub(in crate::protocol) fn snapshot_if_due(
        &mut self,
        header: &Rc<Header>,
        ctx: &mut Context<'_>,
    ) {
        let is_on_grid = header.op.0.is_multiple_of(self.knobs.checkpoint_interval());
        if !is_on_grid && header.hands_over_to().is_none() {
            return;
        }
        let snapshot = Snapshot::new(
            Rc::clone(header),
            ctx.machine.snapshot(),
            self.sessions.encode(),
        );
        ctx.emit_snapshot_event(SnapshotEvent::SnapshotTaken {
            op: snapshot.op(),
            checksum: snapshot.checksum,
            bytes: snapshot.bytes(),
        });
        self.write_snapshot(Rc::new(snapshot), ctx);
    }

    /// Writes a snapshot to the free disk area, or queues it behind the write in progress.
    pub(in crate::protocol) fn write_snapshot(
        &mut self,
        snapshot: Rc<Snapshot>,
        ctx: &mut Context<'_>,
    ) {
        if self.snapshots.writing.is_some() {
            self.marks.hit(Mark::SnapshotQueued);
            let next = self.snapshots.next.take();
            self.snapshots.next = next
                .filter(|next| next.op() > snapshot.op())
                .or(Some(snapshot));
            return;
        }
        self.snapshots.writing = Some(Rc::clone(&snapshot));
        let place = self.free_snapshot_area();
        ctx.effects.push(Effect::WriteSnapshot { place, snapshot });
    }

    /// Writes the queued snapshot, unless a fetched checkpoint has overtaken it. The checkpoint
    /// must never move backwards, because the WAL slots above an older one have been reused.
    fn write_next_snapshot(&mut self, ctx: &mut Context<'_>) {
        match self.snapshots.next.take() {
            Some(next) if next.op() > self.checkpoint() => self.write_snapshot(next, ctx),
            Some(_) => self.marks.hit(Mark::SnapshotOvertaken),
            None => {}
        }
    }

    fn free_snapshot_area(&self) -> u32 {
        (self.durable.checkpoint.place + 1) % SNAPSHOT_AREAS
    }

    /// Writes a superblock that references a newly durable snapshot, after installing the snapshot
    /// if it came from a peer. The previous snapshot stays on disk until that write completes.
    pub(in crate::protocol) fn on_snapshot_synced(
        &mut self,
        op: Op,
        checksum: Checksum,
        ctx: &mut Context<'_>,
    ) {
        let written = self.snapshots.writing.clone();
        let Some(snapshot) = written.filter(|it| it.op() == op && it.checksum == checksum) else {
            return self.fail_assertion(
                "a completed snapshot write must have been in flight",
                op,
                ctx,
            );
        };
        let place = self.free_snapshot_area();
        ctx.emit_snapshot_event(SnapshotEvent::SnapshotWritten { op, place });
        let is_fetched = op > self.commit_min;
        if is_fetched && !self.install_fetched_snapshot(&snapshot, ctx) {
            self.snapshots.writing = None;
            self.abandon_transfer(TransferEnd::OtherContent, ctx);
            self.write_next_snapshot(ctx);
            return self.repair_step(ctx);
        }
        self.checkpoint = Checkpoint {
            header: Rc::clone(&snapshot.header),
            snapshot: checksum,
            place,
        };
        self.enter_checkpoint_configuration(ctx);
        if is_fetched {
            self.resume_after_transfer(ctx);
        }
        self.write_superblock(ctx);
        self.verify_hash_chain(ctx);
        self.execute(ctx);
        self.repair_step(ctx);
        self.finish_view_start(ctx);
    }

    /// Frees the WAL slots that a new checkpoint covers, and resumes the work waiting for them.
    pub(in crate::protocol) fn on_checkpoint_durable(&mut self, ctx: &mut Context<'_>) {
        let checkpoint = self.durable.checkpoint.clone();
        let written = self.snapshots.writing.take();
        match written.filter(|written| written.checksum == checkpoint.snapshot) {
            Some(written) => self.snapshots.keep(written),
            None => {
                let op = checkpoint.op();
                return self.fail_assertion(
                    "the superblock must reference the snapshot just written",
                    op,
                    ctx,
                );
            }
        }
        self.log
            .rebase(Rc::clone(&checkpoint.header), self.knobs.journal_slots);
        ctx.emit_snapshot_event(SnapshotEvent::Checkpointed {
            op: checkpoint.op(),
            limit: self.journal_limit(),
        });
        // A primary with no uncommitted op abdicates only because its WAL is full.
        if self.phase.acks.is_empty() {
            self.end_abdication(ctx);
        }
        self.write_next_snapshot(ctx);
        self.announce_configuration(ctx);
        self.require_snapshot_if_still_behind(ctx);
        self.repair_step(ctx);
        self.finish_view_start(ctx);
        self.rebuild_step(ctx);
    }

    // Loading snapshots.

    /// Loads the checkpoint's snapshot at boot. If it is corrupt, the replica requests one from its
    /// peers, and its log still counts in view changes.
    pub(in crate::protocol) fn restore_checkpoint(
        &mut self,
        found: Option<Rc<Snapshot>>,
        ctx: &mut Context<'_>,
    ) {
        let checkpoint = self.checkpoint();
        if checkpoint == Op(0) {
            return;
        }
        let found = found.filter(|snapshot| snapshot.matches_checkpoint(&self.durable.checkpoint));
        if let Some(snapshot) = found
            && self.load_snapshot(&snapshot, ctx)
        {
            self.snapshots.keep(snapshot);
            return;
        }
        self.commit_min = Op(0);
        self.restored_checkpoint = Op(0);
        ctx.emit_snapshot_event(SnapshotEvent::StateUnreadable { checkpoint });
        self.require_snapshot(checkpoint, TransferCause::Unreadable, ctx);
    }

    /// Loads the state machine and sessions from a snapshot. If malformed, only returns false.
    pub(in crate::protocol) fn load_snapshot(
        &mut self,
        snapshot: &Snapshot,
        ctx: &mut Context<'_>,
    ) -> bool {
        let Ok(sessions) = self.sessions.decode(&snapshot.sessions) else {
            return false;
        };
        if ctx.machine.restore(&snapshot.machine).is_err() {
            return false;
        }

        self.commit_min = snapshot.op();
        self.commit_max = self.commit_max.max(snapshot.op());
        self.restored_checkpoint = snapshot.op();
        if self.mutation_applies(Mutation::SnapshotWithoutSessions, ctx) {
            return true;
        }
        self.sessions = sessions;
        true
    }
}

#[cfg(test)]
mod tests;
