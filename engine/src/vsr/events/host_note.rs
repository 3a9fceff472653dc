//! Events that a replica's host emits about one of its groups. They share the stream and format of protocol
//! events.

use crate::ids::{Op, ReplicaId, ShardId};
use crate::vsr::kind::MessageKind;
use crate::vsr::roster::Roster;

/// A group comes, goes, or is spoken to while it is not there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HostNote {
    /// Its creation was executed here: the disk is formatted for it, and it starts in view 0, however
    /// late that is.
    Founded,
    /// The disk was formatted for another roster than the replica is started with: it does not start.
    /// Nothing was written, so that the right one may still.
    OtherRoster {
        /// Whose disk it is.
        disk: Roster,
        /// As whom the replica was started.
        started: Roster,
    },
    /// Its deletion was executed here: it is hosted no more.
    Removed,
    /// It is not hosted yet; the frame waits for it.
    Parked {
        /// The frame's type.
        kind: MessageKind,
        /// The sender, where it is a replica.
        from: Option<ReplicaId>,
    },
    /// It is not hosted yet, and too many frames wait for it already.
    ParkingFull {
        /// The frame's type.
        kind: MessageKind,
        /// The sender, where it is a replica.
        from: Option<ReplicaId>,
    },
    /// The channel to the shard that owns it is full: the frame goes nowhere.
    Overflow {
        /// The frame's type.
        kind: MessageKind,
        /// The sender, where it is a replica.
        from: Option<ReplicaId>,
        /// The shard where the frame landed.
        entry: ShardId,
        /// The shard that owns the group.
        owner: ShardId,
        /// The most frames that may wait in the channel.
        room: u32,
    },
    /// It was deleted: the frame goes nowhere.
    Gone {
        /// The frame's type.
        kind: MessageKind,
        /// The sender, where it is a replica.
        from: Option<ReplicaId>,
    },
    /// A durable checkpoint contains its deletion: its place on disk is free.
    Freed,
    /// A sync failed: the replica ends its process, since its cache cannot be trusted any more.
    SyncFailed,
    /// A read failed, and is asked for again.
    ReadFailed,
    /// The disk is full: something new waits for room.
    NoRoom {
        /// What waits.
        newcomer: Newcomer,
    },
}

/// What needs new room on a disk. Rings and superblocks have theirs from when the disk was formatted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Newcomer {
    /// The snapshot of the state after an op, its own or from others.
    Snapshot {
        /// The op.
        op: Op,
    },
    /// Rings and superblock of a group that the disk holds nothing of.
    Group,
}
