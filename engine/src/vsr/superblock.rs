//! The contents of the superblock, which holds a replica's durable protocol state. `journal`
//! manages its copies on disk.

use std::rc::Rc;

use serde::Serialize;

use crate::ids::{Checksum, GroupId, Incarnation, Op, REPLICAS_MAX, ReplicaId, View};
use crate::vsr::entry::Header;

// Names of earlier releases.
#[doc(hidden)]
pub use self::SNAPSHOT_AREAS as SNAPSHOT_PLACES;

/// A replica's durable protocol state for one group (protocol section 2).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Superblock {
    /// The version number, which increases by one with each write.
    pub sequence: u64,
    pub replica: ReplicaId,
    pub replica_count: u8,
    pub group: GroupId,
    pub durability: Durability,
    /// The incarnation that wrote this superblock.
    pub incarnation: Incarnation,
    pub view: View,
    /// The last view whose log the replica installed.
    pub log_view: View,
    /// The highest op known to be committed.
    pub commit_max: Op,
    /// The latest checkpoint. Its snapshot covers all ops up to it, so their WAL slots are free.
    pub checkpoint: Checkpoint,
    /// For each replica, the oldest incarnation whose votes still count, or zero if that replica's
    /// disk was never wiped.
    pub lives: [Incarnation; REPLICAS_MAX as usize],
    /// Whether this replica's disk was wiped and is not rebuilt yet.
    pub rebuilding: bool,
    /// The head of the log to which the replica was rebuilt after a wipe, if any. An earlier
    /// incarnation may have acked ops up to it.
    pub rebuilt: Option<Op>,
    /// The headers of ops `commit_max..=head` in the log of `log_view`.
    pub suffix: Rc<[Rc<Header>]>,
}

impl Superblock {
    /// Returns the last op of the log that this superblock records.
    #[must_use]
    pub fn head(&self) -> Op {
        self.suffix
            .last()
            .map_or(self.checkpoint.op(), |header| header.op)
    }
}

/// The number of snapshot areas on disk. They are written alternately.
pub const SNAPSHOT_AREAS: u32 = 2;

/// A superblock's reference to a snapshot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Checkpoint {
    /// The header of the last op in the snapshot, to which the next entry chains. Before the first
    /// checkpoint, this is op 0.
    pub header: Rc<Header>,
    /// The snapshot's checksum.
    pub snapshot: Checksum,
    /// Which of the two snapshot areas on disk holds the snapshot.
    pub place: u32,
}

impl Checkpoint {
    /// Returns the checkpoint of a newly formatted disk: the state before op 1, which needs no
    /// snapshot.
    #[must_use]
    pub fn root(group: GroupId) -> Self {
        Self {
            header: Rc::new(Header::root(group)),
            snapshot: Checksum(0),
            place: 0,
        }
    }

    /// Returns the last op that the checkpoint covers.
    #[must_use]
    pub fn op(&self) -> Op {
        self.header.op
    }
}

/// A topic's durability level, which decides the failures that an acknowledged op survives
/// (protocol section 9).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Durability {
    /// A quorum fsyncs the op before the client gets its reply. It survives a simultaneous power
    /// loss on all replicas.
    #[default]
    Persisted,
    /// A quorum holds the op in memory. It survives any failure that leaves a replication quorum
    /// running.
    Replicated,
}
