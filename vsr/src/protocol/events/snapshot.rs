//! Checkpoint and state transfer events.

use crate::ids::{Checksum, Op, ReplicaId};
use crate::protocol::events::reason::{TransferCause, TransferEnd};

/// A checkpoint or state transfer event. `op` is the snapshot's op, unless stated otherwise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SnapshotEvent {
    /// The replica took a snapshot in memory, which it will write to disk.
    SnapshotTaken {
        op: Op,
        checksum: Checksum,
        bytes: u64,
    },
    /// A snapshot is durable, but the superblock does not reference it yet.
    SnapshotWritten {
        op: Op,
        /// Which of the two snapshot areas on disk holds it.
        place: u32,
    },
    /// A checkpoint is durable, so the WAL slots that it covers are free.
    Checkpointed {
        op: Op,
        /// The highest op that now fits in the WAL.
        limit: Op,
    },
    /// The ack for `op` waits, so that its commit implies that a quorum has the next checkpoint.
    AckWithheld {
        op: Op,
        /// The checkpoint that must be durable first.
        until: Op,
    },
    /// The snapshot that the superblock references is unreadable. The replica still has its log.
    StateUnreadable { checkpoint: Op },
    /// The replica needs a snapshot from a peer.
    TransferStarted {
        /// The oldest acceptable checkpoint.
        wanted: Op,
        cause: TransferCause,
    },
    /// The replica chose the snapshot to fetch.
    TransferPinned {
        op: Op,
        /// The peer that offered the snapshot.
        from: ReplicaId,
        chunks: u32,
        /// The number of chunks reused from an earlier snapshot.
        kept: u32,
    },
    TransferChunk {
        op: Op,
        index: u32,
        /// The number of chunks received so far.
        have: u32,
        /// The total number of chunks.
        of: u32,
    },
    /// The replica offered a snapshot to a peer, or sent chunks of it.
    TransferServed {
        to: ReplicaId,
        op: Op,
        /// The index of the first chunk sent.
        first: u32,
        /// The number of chunks sent, or zero for an offer.
        count: u32,
    },
    /// The replica stopped fetching a snapshot.
    TransferAbandoned { op: Op, because: TransferEnd },
    /// The replica installed a fetched snapshot, and resumes execution after its op.
    TransferFinished {
        op: Op,
        /// The last op that the replica had executed before.
        executed: Op,
    },
}

impl SnapshotEvent {
    /// Returns the op of the snapshot, or of the withheld ack.
    #[must_use]
    pub fn op(&self) -> Op {
        match *self {
            Self::SnapshotTaken { op, .. }
            | Self::SnapshotWritten { op, .. }
            | Self::Checkpointed { op, .. }
            | Self::AckWithheld { op, .. }
            | Self::StateUnreadable { checkpoint: op }
            | Self::TransferStarted { wanted: op, .. }
            | Self::TransferPinned { op, .. }
            | Self::TransferChunk { op, .. }
            | Self::TransferServed { op, .. }
            | Self::TransferAbandoned { op, .. }
            | Self::TransferFinished { op, .. } => op,
        }
    }
}
