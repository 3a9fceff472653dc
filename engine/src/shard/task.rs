//! What each task is for, and the two mutations that make a task misbehave.

use std::future::poll_fn;

use crate::ids::{GroupId, Op, ShardId};
use crate::shard::bus::Task;
use crate::shard::group::Lease;

/// Describes a task to observers. The executor never schedules by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TaskKind {
    /// Spawned without a description.
    Unnamed,
    /// A shard's message loop.
    Pump(ShardId),
    /// Recovers a shard's groups from disk after a restart.
    Boot(ShardId),
    /// Opens or formats a group that the catalogue lists.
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

/// Makes a task wake itself whenever it would sleep.
pub(super) fn busy_waiting(mut task: Task) -> Task {
    Box::pin(poll_fn(move |context| {
        context.waker().wake_by_ref();
        task.as_mut().poll(context)
    }))
}

/// Makes a task keep a group borrowed across all of its awaits.
pub(super) fn borrowing(lease: Lease, task: Task) -> Task {
    Box::pin(async move {
        task.await;
        drop(lease);
    })
}
