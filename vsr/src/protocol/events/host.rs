//! Events that a shard emits about the consensus groups that it hosts.

use crate::ids::{Op, ReplicaId, ShardId};
use crate::protocol::config::ReplicaConfig;
use crate::protocol::kind::MessageKind;

/// An event of the shard layer: a group was created or deleted, a message could not be routed, or a
/// disk operation failed. `from` is `None` for a message from a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HostEvent {
    /// The replica executed the group's creation and formatted its storage. The group starts in
    /// view 0, however late this happens.
    Created,
    /// The replica refuses to start, because the disk was formatted for a different cluster
    /// configuration. Nothing is written, so it can still start with the right configuration.
    OtherRoster {
        /// The configuration in the superblock.
        disk: ReplicaConfig,
        /// The configuration that the replica was started with.
        started: ReplicaConfig,
    },
    /// The replica executed the group's deletion and stopped hosting it.
    Removed,
    /// A message was queued because its group is not hosted yet.
    Parked {
        kind: MessageKind,
        from: Option<ReplicaId>,
    },
    /// A message was dropped because its group is not hosted yet and the group's queue is full.
    ParkingFull {
        kind: MessageKind,
        from: Option<ReplicaId>,
    },
    /// A message was dropped because the channel to the shard that owns its group is full.
    Overflow {
        kind: MessageKind,
        from: Option<ReplicaId>,
        /// The shard at which the message arrived.
        entry: ShardId,
        owner: ShardId,
        /// The channel's capacity, in messages.
        room: u32,
    },
    /// A message was dropped because its group has been deleted.
    Gone {
        kind: MessageKind,
        from: Option<ReplicaId>,
    },
    /// A deleted group's disk space was freed, now that a metadata checkpoint covers the deletion.
    Freed,
    /// An fsync failed. The replica exits, because it can no longer trust the page cache.
    SyncFailed,
    /// A disk read failed and will be retried.
    ReadFailed,
    /// A write is waiting for space on a full disk.
    NoRoom { newcomer: Allocation },
}

/// A write that needs new disk space. An existing group's WAL and superblock are preallocated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Allocation {
    /// The snapshot at `op`, taken locally or received by state transfer.
    Snapshot { op: Op },
    /// The WAL and superblock of a group that is not on this disk yet.
    Group,
}
