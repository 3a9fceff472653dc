//! Ids of replicas, clients, groups, views, ops and ticks. They are fixed-width, so native and wasm builds
//! agree.

use std::fmt;

use serde::{Deserialize, Serialize};

macro_rules! id {
    ($(#[$doc:meta])* $name:ident($inner:ty)) => {
        $(#[$doc])*
        #[derive(
            Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
        )]
        #[serde(transparent)]
        pub struct $name(pub $inner);

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }
    };
}

id!(
    /// A replica's index, from 0.
    ReplicaId(u8)
);
id!(
    /// A client's index, from 0.
    ClientId(u8)
);
id!(
    /// A shard of a replica, 0 to 3.
    ShardId(u8)
);
id!(
    /// A consensus group, with its own log, views and primary.
    ///
    /// The low eight bits number the groups created by one metadata op, and the rest is that op. Formatting
    /// counts as op 0. Ids are never reused.
    GroupId(u64)
);
id!(
    /// A view number, like a term in Raft. The primary is the view modulo the replica count.
    View(u32)
);
id!(
    /// A position in a group's log, from 1. Op 0 is the root of the hash chain.
    Op(u64)
);
id!(
    /// Simulated time in ticks of 10 ms.
    Tick(u64)
);

/// The last tick that a run can name: 115 days of virtual time. It keeps sums of ticks from
/// overflowing and inside what JavaScript holds exactly.
pub const TICK_MAX: u64 = 1_000_000_000;

id!(
    /// The number a client gives to a request within its session; it only rises.
    RequestNumber(u64)
);
id!(
    /// How often a replica has booted from its disk; it tells one life from the next.
    Incarnation(u32)
);

id!(
    /// A stream: a name over topics.
    StreamId(u32)
);
id!(
    /// A topic: a name over partitions.
    TopicId(u32)
);
id!(
    /// A user of the cluster.
    UserId(u32)
);
id!(
    /// A consumer group: clients that share the partitions of a topic.
    ConsumerGroupId(u32)
);

/// A 64-bit checksum. Shown and serialised as 16 hex digits, since JavaScript holds only 53 bits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Checksum(pub u64);

impl fmt::Display for Checksum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

impl Serialize for Checksum {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// The metadata group, which tracks the other groups.
pub const GROUP_METADATA: GroupId = GroupId(0);
/// The first partition that a cluster is formatted with.
pub const GROUP_PARTITION_0: GroupId = GroupId(1);

/// Length of a tick in microseconds of virtual time.
pub const TICK_MICROS: u64 = 10_000;

/// The groups that a cluster of so many partitions is formatted with, metadata first.
pub fn formatted_groups(partitions: u8) -> impl Iterator<Item = GroupId> {
    (0..=u64::from(partitions)).map(GroupId)
}

impl GroupId {
    /// The metadata op that made the group; formatting counts as op 0.
    #[must_use]
    pub fn made_by(self) -> Op {
        Op(self.0 >> 8)
    }
}

impl Op {
    /// The next position.
    #[must_use]
    pub fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// The previous position, saturating at 0.
    #[must_use]
    pub fn previous(self) -> Self {
        Self(self.0.saturating_sub(1))
    }
}

impl View {
    /// The primary of this view among `replica_count` replicas.
    #[must_use]
    pub fn primary(self, replica_count: u8) -> ReplicaId {
        let place = self.0 % u32::from(replica_count);
        ReplicaId(u8::try_from(place).expect("a remainder of a u8 fits a u8"))
    }

    /// The next view.
    #[must_use]
    pub fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

/// One end of a link: a replica or a client. Ordered replicas first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Process {
    /// A replica.
    Replica(ReplicaId),
    /// A client.
    Client(ClientId),
}

impl From<ReplicaId> for Process {
    fn from(replica: ReplicaId) -> Self {
        Self::Replica(replica)
    }
}

impl From<ClientId> for Process {
    fn from(client: ClientId) -> Self {
        Self::Client(client)
    }
}

/// Most replicas in a cluster.
pub const REPLICAS_MAX: u8 = 9;
/// Most clients of a cluster.
pub const CLIENTS_MAX: u8 = 8;
/// Most shards of a replica.
pub const SHARDS_MAX: u8 = 4;
/// Most partitions that a cluster is formatted with.
pub const PARTITIONS_MAX: u8 = 8;

impl Process {
    /// A dense number, replicas first: 0..9 for replicas, 9..17 for clients. For tables and keys.
    #[must_use]
    pub fn index(self) -> u8 {
        match self {
            Self::Replica(ReplicaId(r)) => r,
            Self::Client(ClientId(c)) => REPLICAS_MAX + c,
        }
    }

    /// The process of a dense number, or nothing where there is none.
    #[must_use]
    pub fn from_index(index: u8) -> Option<Self> {
        if index < REPLICAS_MAX {
            Some(Self::Replica(ReplicaId(index)))
        } else if index < REPLICAS_MAX + CLIENTS_MAX {
            Some(Self::Client(ClientId(index - REPLICAS_MAX)))
        } else {
            None
        }
    }
}

/// `0` for a replica, `c0` for a client, as in scripts and links.
impl fmt::Display for Process {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Replica(replica) => replica.fmt(f),
            Self::Client(client) => {
                f.write_str("c")?;
                client.fmt(f)
            }
        }
    }
}
