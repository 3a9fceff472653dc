//! Labels for the tasks that a shard spawns, and two task wrappers that implement mutations.

use std::future::poll_fn;

use crate::ids::{GroupId, Op, ShardId};
use crate::shard::bus::Task;
use crate::shard::group::Lease;

/// A task's label in schedule traces. It has no effect on scheduling.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TaskKind {
    Unnamed,
    /// A shard's event loop.
    Pump(ShardId),
    /// Recovers a shard's groups from disk after a restart.
    Boot(ShardId),
    /// Opens or formats a group that the metadata catalogue lists.
    Open(GroupId),
    /// Writes one op to the WAL.
    Append(GroupId, Op),
    /// Writes a snapshot.
    Snapshot(GroupId),
    /// Writes the superblock.
    Superblock(GroupId),
    /// Reads WAL entries for a peer.
    Repair(GroupId),
    /// Checks a client's credentials.
    Login,
}

/// Wraps a task so that it spins: it wakes itself whenever it would sleep.
pub(super) fn busy_waiting(mut task: Task) -> Task {
    Box::pin(poll_fn(move |context| {
        context.waker().wake_by_ref();
        task.as_mut().poll(context)
    }))
}

/// Wraps a task so that it holds a lease on its group across every await, a deliberate bug.
pub(super) fn holding_lease(lease: Lease, task: Task) -> Task {
    Box::pin(async move {
        task.await;
        drop(lease);
    })
}
