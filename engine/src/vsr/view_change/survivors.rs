//! Recovery from data loss in a `replicated` group (protocol section 9). With all logs present, the new
//! view keeps the longest surviving prefix of the canonical log.
//!
//! Any op that no running replica has executed may have lost its last copy, even if it is known to be
//! committed. So the rule ignores commit numbers, and a replica forgets its own when it installs a new log.

use std::rc::Rc;

use super::dvc_merge::{Decision, Merge, highest_known_commit};
use super::lineage::Lineage;
use crate::ids::Op;
use crate::vsr::entry::Prepare;
use crate::vsr::events::reason::MergeOutcome;
use crate::vsr::message::{DoViewChange, DvcEntry, Inventory, Vote};
use crate::vsr::replica::{Context, Replica};

/// Starts at the newest state that any replica has, and follows the canonical log for as long as
/// some replica holds the next body. `senders` must be all replicas.
pub(super) fn longest_surviving_prefix(senders: &[&DoViewChange]) -> Merge {
    let states = senders.iter().filter_map(|dvc| match &dvc.inventory {
        Some(inventory) => inventory.header.as_ref(),
        None => dvc.entry(dvc.commit_max)?.header.as_ref(),
    });
    let mut tip = states.max_by_key(|header| header.op);
    let executed = tip.map_or(Op(0), |header| header.op);
    let mut suffix = Vec::from_iter(tip.filter(|_| executed.0 > 0).cloned());
    let mut decisions = Vec::new();
    let lineage = Lineage::canonical(senders);
    let (_, canonical_head) = senders
        .iter()
        .map(|dvc| (dvc.log_view, dvc.head))
        .max()
        .unwrap_or_default();
    for op in (executed.0 + 1..).map(Op) {
        let (mut copies, mut nacks, mut next) = (0, 0, None);
        for dvc in senders {
            let body = lineage.body(dvc, op);
            copies += u8::from(body.is_some());
            nacks += u8::from(body.is_none() && dvc.trusted);
            next = next.or(body);
        }
        tip = next.filter(|next| tip.is_none_or(|tip| tip.checksum == next.parent));
        let kept = tip.is_some();
        // A backup can write an entry before its `log_view` is durable, so copies may lie beyond the canonical head.
        if !kept && op > canonical_head {
            break;
        }
        decisions.push(Decision {
            op,
            kept,
            copies,
            nacks,
        });
        let Some(header) = tip else { break };
        suffix.push(Rc::clone(header));
    }
    let head = suffix.last().map_or(Op(0), |header| header.op);
    let commit_max = highest_known_commit(executed, &suffix);
    Merge {
        outcome: MergeOutcome::ChosenAtRisk { head, commit_max },
        decisions,
        suffix,
    }
}

impl Replica {
    /// Records an entry that is in the WAL, or is being written to it.
    pub(in crate::vsr) fn track_wal_body(&mut self, prepare: &Rc<Prepare>) {
        if self.acks_from_memory() {
            self.wal_bodies
                .insert(prepare.header.op, Rc::clone(prepare));
            self.wal_bodies.drain(..=self.checkpoint());
        }
    }

    /// Lists this replica's newest state and every later body that it holds, for its DoViewChange.
    pub(super) fn take_inventory(&self, entries: &mut Vec<DvcEntry>) -> Inventory {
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

    /// The highest op that every later view must contain.
    pub(super) fn irrevocable_commit(&self) -> Op {
        if self.acks_from_memory() {
            self.commit_min.max(self.checkpoint.op())
        } else {
            self.commit_max
        }
    }

    /// Resets the commit point and its pending fetches before a new view's log, which may lack
    /// those ops, is installed. `checkpoint` is the newest one that a peer is known to serve.
    pub(super) fn forget_revocable_commits(&mut self, checkpoint: Op, ctx: &mut Context<'_>) {
        self.commit_max = self.irrevocable_commit();
        self.cancel_transfer_beyond(checkpoint, ctx);
        if self.log.floor() > self.checkpoint.op() {
            let header = Rc::clone(&self.checkpoint.header);
            self.log.rebase(header, self.knobs.journal_slots);
        }
    }

    /// Fills gaps in the log from this replica's own WAL, which may have the only copy.
    pub(in crate::vsr) fn repair_from_own_wal(&mut self, ctx: &mut Context<'_>) {
        for op in (self.log.held_through().0 + 1..=self.last_fetchable().0).map(Op) {
            if let Some(prepare) = self.wal_bodies.get(&op).cloned() {
                // A body that the log already has, or rejects, needs no further handling.
                let _ = self.fill_missing_body(&prepare, true, ctx);
            }
        }
    }
}

#[cfg(test)]
mod tests;

#[cfg(test)]
mod choices;

#[cfg(test)]
mod deep_model;

#[cfg(test)]
mod model;
