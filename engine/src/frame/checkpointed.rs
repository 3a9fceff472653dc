//! Log cells for entries that a running replica has outside its in-memory log: those that a checkpoint
//! has removed, and those that are only in its WAL.

use vsr::ids::{GroupId, Op, ReplicaId};
use vsr::machine::codec::pinned_text;
use vsr::shard::Group;

use super::data::{EntryLabel, entry_label, pinned_ops};
use super::disk::{damaged_ops, is_damaged};
use super::replicas::{OpFrame, OpState};
use crate::sim::Simulator;
use crate::sim::requests::RequestState;

/// How many ops behind the head to read from the WAL: about one screen of the log display.
const RECENT_OPS: u64 = 20;

pub(super) fn checkpointed_entries(
    simulator: &Simulator,
    id: ReplicaId,
    group: &Group,
) -> Vec<OpFrame> {
    let mut entries = entries_still_in_wal(simulator, id, group);
    for op in pinned_ops(simulator, group.replica.config().group) {
        if op <= group.replica.log().floor() && entries.iter().all(|entry| entry.op != op) {
            entries.extend(entry_from_state_machine(simulator, group, op));
        }
    }
    entries
}

/// Returns the unexecuted ops that are in the WAL but not in the log: entries that the replica
/// can still serve, and unreadable ones above its head.
pub(super) fn unlogged_entries(
    simulator: &Simulator,
    id: ReplicaId,
    group: &Group,
) -> Vec<OpFrame> {
    let core = &group.replica;
    let (log, group) = (core.log(), core.config().group);
    let mut entries = Vec::new();
    // Only a group that acks from memory ever uses an entry that its log has dropped.
    if core.acks_from_memory() || log.held_through() < log.head() || core.commit_min() < log.floor()
    {
        for prepare in simulator.wal_prepares(id, group) {
            let (op, checksum) = (prepare.header.op, prepare.header.checksum);
            let is_served = core.acks_from_memory() || log.on_disk(op) == Some(checksum);
            let is_replaced = log.identity(op).is_some_and(|known| known != checksum);
            if op > core.commit_min() && log.prepare(op).is_none() && is_served && !is_replaced {
                entries.push(OpFrame {
                    op,
                    view: Some(prepare.header.view),
                    checksum: Some(checksum),
                    state: OpState::Unproven,
                    label: Some(entry_label(&prepare)),
                    damaged: is_damaged(simulator, id, group, op, false),
                });
            }
        }
    }
    for op in (log.head().0 + 1..=log.damaged_max().map_or(0, |op| op.0)).map(Op) {
        let is_listed = entries.iter().any(|entry| entry.op == op);
        if !is_listed && log.is_damaged(op) && was_corrupted(simulator, id, group, op) {
            entries.push(OpFrame {
                op,
                view: None,
                checksum: None,
                state: OpState::Missing,
                label: None,
                damaged: true,
            });
        }
    }
    entries
}

/// A replica suspects every op that maps to an unreadable slot, including ones that it never wrote.
fn was_corrupted(simulator: &Simulator, id: ReplicaId, group: GroupId, op: Op) -> bool {
    let damages = damaged_ops(simulator, id, group);
    damages.iter().any(|damage| damage.op == op)
}

/// Follows the hash chain down from the checkpoint, because the WAL may also hold truncated entries.
fn entries_still_in_wal(simulator: &Simulator, id: ReplicaId, group: &Group) -> Vec<OpFrame> {
    let log = group.replica.log();
    let is_recent = |op: Op| op.0 > 0 && op.0 + RECENT_OPS > log.head().0;
    let mut entries = Vec::new();
    let Some(mut expected) = log.identity(log.floor()).filter(|_| is_recent(log.floor())) else {
        return entries;
    };
    let wal = simulator.wal_prepares(id, group.replica.config().group);
    for prepare in wal.iter().rev().take_while(|it| is_recent(it.header.op)) {
        let header = &prepare.header;
        if header.checksum == expected {
            expected = header.parent;
            entries.push(OpFrame {
                op: header.op,
                view: Some(header.view),
                checksum: Some(header.checksum),
                state: OpState::Committed,
                label: Some(entry_label(prepare)),
                damaged: false,
            });
        }
    }
    entries
}

/// Returns a log cell for the message acknowledged at `op`, if this replica's state machine has it.
fn entry_from_state_machine(simulator: &Simulator, group: &Group, op: Op) -> Option<OpFrame> {
    let partition = group.machine.partition()?;
    let record = simulator.world().record.borrow();
    let requests = record
        .tracker
        .requests()
        .iter()
        .filter(|it| it.group == group.replica.config().group);
    requests.clone().find_map(|request| {
        let (reply, _) = request.reply.as_ref().filter(|(reply, _)| reply.op == op)?;
        let text = pinned_text(&request.body)?;
        // Stored messages have no op numbers, so a lost one could match another with the same text.
        let is_ambiguous = request.state == RequestState::Lost
            && requests
                .clone()
                .filter(|it| it.body == request.body)
                .count()
                > 1;
        (partition.has_pinned(text.as_bytes()) && !is_ambiguous).then(|| OpFrame {
            op,
            view: None,
            checksum: Some(reply.checksum),
            state: OpState::Committed,
            label: Some(EntryLabel {
                kind: "write",
                client: reply.client,
                request: reply.request,
                text: Some(text.to_owned()),
                hands_over_to: None,
            }),
            damaged: false,
        })
    })
}
