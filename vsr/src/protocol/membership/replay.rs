//! Computing the snapshot of a committed handover from entries, if the machines that have entered have lost theirs.
//!
//! The entries may come from anyone, in any view, because the hash chain down from the handover verifies them. They stay
//! out of the log, and the result is installed like a fetched snapshot, so that no state is ever ahead of its view.

use std::rc::Rc;

use crate::collections::VecMap;
use crate::ids::{Checksum, Op};
use crate::protocol::entry::Prepare;
use crate::protocol::events::mark::Mark;
use crate::protocol::message::Message;
use crate::protocol::replica::{Context, Replica};
use crate::protocol::sync::snapshot::Snapshot;

#[derive(Debug, Default)]
pub(super) struct Replay {
    handover: Checksum,
    fetched: VecMap<u64, Rc<Prepare>>,
}

impl Replica {
    /// Handles a peer's word, which it repeats until we have entered.
    pub(super) fn on_handover_committed(&mut self, handover: Checksum, ctx: &mut Context<'_>) {
        self.membership.replay.get_or_insert_default().handover = handover;
        if let Some(to) = self.replay_handover(ctx) {
            let before = to.0.saturating_sub(self.knobs.repair_chunk_max.into());
            let from = Op(before).max(self.commit_min).next();
            self.send_to_each(self.machines(), &Message::RequestPrepares { from, to }, ctx);
        }
    }

    pub(in crate::protocol) fn keep_for_replay(
        &mut self,
        entry: &Rc<Prepare>,
        ctx: &mut Context<'_>,
    ) {
        if let Some(replay) = &mut self.membership.replay {
            replay
                .fetched
                .insert(entry.header.checksum.0, Rc::clone(entry));
            self.replay_handover(ctx);
        }
    }

    /// Writes the snapshot, or returns the highest op that is missing.
    fn replay_handover(&mut self, ctx: &mut Context<'_>) -> Option<Op> {
        let replay = self.membership.replay.as_ref()?;
        let executed = self.log.identity(self.commit_min)?;
        if self.is_rebuilding() || self.snapshots.has_pending_beyond(self.commit_min) {
            return None;
        }
        let (mut entries, mut wanted, mut op) = (Vec::new(), replay.handover, self.log.head());
        while entries.is_empty() || op > self.commit_min {
            let own = self
                .log
                .prepare(op)
                .filter(|it| it.header.checksum == wanted);
            let Some(entry) = own.or(replay.fetched.get(&wanted.0)) else {
                // The handover itself comes with the peer's word.
                return entries.first().map(|_| op);
            };
            (wanted, op) = (entry.header.parent, entry.header.op.previous());
            entries.push(entry);
        }
        let header = Rc::clone(&entries.first().filter(|_| wanted == executed)?.header);
        let mut sessions = self.sessions.decode(&self.sessions.encode()).ok()?;
        let before = ctx.machine.snapshot();
        for entry in entries.iter().rev() {
            sessions.execute(entry, false, ctx.machine);
        }
        let snapshot = Snapshot::new(header, ctx.machine.snapshot(), sessions.encode());
        if ctx.machine.restore(&before).is_err() {
            self.fail_assertion("a state machine must load its own snapshot", op, ctx);
        } else {
            self.marks.hit(Mark::HandoverSnapshotComputed);
            self.write_snapshot(Rc::new(snapshot), ctx);
        }
        None
    }
}
