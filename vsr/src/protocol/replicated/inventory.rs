//! The bodies that a replica of a `replicated` group has written, whether or not its log still has them. One that
//! a view truncated may be the last copy of an entry that a later view restored.

use std::rc::Rc;

use crate::ids::{Checksum, Op};
use crate::protocol::entry::Prepare;
use crate::protocol::events::mark::Mark;
use crate::protocol::message::{DvcEntry, Inventory, Vote};
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::{Context, Replica};

impl Replica {
    /// Records an entry that is in the WAL, or is being written to it.
    pub(in crate::protocol) fn track_wal_body(&mut self, prepare: &Rc<Prepare>) {
        if self.acks_from_memory() {
            self.wal_bodies
                .insert(prepare.header.op, Rc::clone(prepare));
            self.wal_bodies.drain(..=self.checkpoint());
        }
    }

    /// Lists this replica's newest state and every later body that it holds, for its DoViewChange.
    pub(in crate::protocol) fn take_inventory(&self, entries: &mut Vec<DvcEntry>) -> Inventory {
        let last_executed = self
            .wal_bodies
            .get(&self.commit_min)
            .map(|prepare| &prepare.header);
        let snapshots = self.snapshots.pending().map(|snapshot| &snapshot.header);
        let mut state = &self.checkpoint.header;
        for header in snapshots.chain(last_executed) {
            if header.op > state.op {
                state = header;
            }
        }
        let later = || self.wal_bodies.iter().filter(|&(&op, _)| op > state.op);
        entries.extend(later().map(|(&op, prepare)| DvcEntry {
            op,
            header: Some(Rc::clone(&prepare.header)),
            vote: Vote::Present,
        }));
        Inventory {
            executed: state.op,
            header: Some(Rc::clone(state)),
            bodies: later().map(|(&op, _)| op).collect(),
        }
    }

    /// The checksum of a body that our DoViewChange lists, until we have the new log. The merge may keep an op for
    /// that copy alone, and a wiped replica gets the new log only after the primary has fetched it.
    pub(in crate::protocol) fn reported_body(
        &self,
        op: Op,
        ctx: &mut Context<'_>,
    ) -> Option<Checksum> {
        let prepare = self
            .wal_bodies
            .get(&op)
            .filter(|_| self.log_view < self.view)?;
        if self.log.prepare(op).is_some()
            || self.mutation_applies(Mutation::WithholdReportedBody, ctx)
        {
            return None;
        }
        self.marks.hit(Mark::ReportedEntryServed);
        Some(prepare.header.checksum)
    }

    /// Fills gaps in the log from this replica's own WAL, which may have the only copy.
    pub(in crate::protocol) fn repair_from_own_wal(&mut self, ctx: &mut Context<'_>) {
        for op in (self.log.held_through().0 + 1..=self.last_fetchable().0).map(Op) {
            if let Some(prepare) = self.wal_bodies.get(&op).cloned() {
                // A body that the log already has, or rejects, needs no further handling.
                let _ = self.fill_missing_body(&prepare, true, ctx);
            }
        }
    }
}
