//! The superblock's contents: a replica's durable protocol state. `journal` stores it on disk.

use std::rc::Rc;

use serde::Serialize;

use crate::ids::{Checksum, GroupId, Incarnation, Op, REPLICAS_MAX, ReplicaId, View};
use crate::protocol::entry::Header;

/// A replica's durable protocol state for one group (protocol section 2).
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct Superblock {
    /// The version number, which increases by one with each write.
    pub sequence: u64,
    pub replica: ReplicaId,
    pub replica_count: u8,
    pub group: GroupId,
    pub durability: Durability,
    pub incarnation: Incarnation,
    pub view: View,
    /// The last view whose log the replica installed.
    pub log_view: View,
    /// The highest op known to be committed.
    pub commit_max: Op,
    /// The latest checkpoint. Its snapshot covers all ops up to it, so their WAL slots are free.
    pub checkpoint: Checkpoint,
    /// For each replica, the oldest incarnation whose votes count. Zero if it was never wiped.
    pub lives: [Incarnation; REPLICAS_MAX as usize],
    /// Whether this replica's disk was wiped and is not rebuilt yet.
    pub rebuilding: bool,
    /// After a rebuild, the last op whose commit may have been stable before the wipe.
    pub rebuilt: Option<Op>,
    /// The headers of ops `commit_max..=head` in the log of `log_view`. In a `replicated` group, the last header
    /// of each recent view that ends below them comes first (`docs/replicated.md`).
    pub suffix: Rc<[Rc<Header>]>,
}

impl Superblock {
    /// Whether the replica has entered the configuration of `view`, or a later one. A rebuild has a view before it has the state.
    pub fn has_entered(&self, view: View) -> bool {
        self.view.configuration() >= view.configuration() && !self.rebuilding
    }

    /// Returns the last op of the log that this superblock records.
    #[must_use]
    pub fn head(&self) -> Op {
        let last = self.suffix.last().map(|header| header.op);
        last.unwrap_or_default().max(self.checkpoint.op())
    }

    /// Whether the replica has entered a configuration from a snapshot, and has no log of it yet. It has then acked
    /// nothing there, so a corrupt WAL slot hides no op.
    pub fn has_just_entered(&self) -> bool {
        self.view.configuration() > 1
            && self.log_view == self.view.base()
            && self.checkpoint.header.view_after() > self.log_view
    }

    /// Returns the hash-chained headers that end at the head, without the lineage before them.
    pub(crate) fn log(&self) -> &[Rc<Header>] {
        let last = self.suffix.last().map_or(Op(0), |header| header.op);
        let first = self.commit_max.min(last);
        &self.suffix[self.suffix.partition_point(|header| header.op < first)..]
    }
}

/// The number of snapshot areas on disk. They are written alternately.
pub const SNAPSHOT_AREAS: u32 = 2;

/// A superblock's reference to a snapshot.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct Checkpoint {
    /// The header of the snapshot's last op, or of op 0 before the first checkpoint.
    pub header: Rc<Header>,
    /// The snapshot's checksum.
    pub snapshot: Checksum,
    /// Which of the two snapshot areas on disk holds the snapshot.
    pub place: u32,
}

impl Checkpoint {
    /// Returns the checkpoint of a new disk: the state before op 1, which needs no snapshot.
    #[must_use]
    pub(crate) fn root(group: GroupId) -> Self {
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

/// Decides which failures an acknowledged op of a topic survives (`docs/replicated.md`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "encoding", derive(serde::Deserialize))]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum Durability {
    /// A quorum fsyncs the op before the reply, so it survives a power loss on all replicas.
    #[default]
    Persisted,
    /// A quorum holds the op in memory, so it survives while a replication quorum keeps running.
    Replicated,
}
