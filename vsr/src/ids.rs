//! Id types. They are fixed-width, so that native and wasm builds agree.

use std::fmt;

use serde::{Deserialize, Serialize};

macro_rules! id {
    ($(#[$doc:meta])* $name:ident($inner:ty)) => {
        $(#[$doc])*
        #[derive(
            Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
        )]
        #[cfg_attr(feature = "testing", derive(ts_rs::TS))]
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
    /// A shard's index within its replica, 0 to 3.
    ShardId(u8)
);
id!(
    /// A consensus group, with its own log, views and primary.
    ///
    /// The high bits are the metadata op that created the group (0 for the initial groups), and the
    /// low eight bits distinguish the groups created by that op. Ids are never reused.
    GroupId(u64)
);

/// A view number, like a term in Raft. The primary is the view modulo the replica count.
///
/// If some machines are spares, or the members have changed, the number also encodes the view's configuration and
/// members. Views still compare in order. Use [`View::count`] and [`View::primary`] to read one.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
#[serde(transparent)]
pub struct View(pub u32);

id!(
    /// A position in a group's log, from 1. Op 0 is the root of the hash chain.
    Op(u64)
);
id!(
    /// Time in ticks of 10 ms.
    Tick(u64)
);

id!(
    /// A client's sequence number for a request. It increases within a session.
    RequestNumber(u64)
);
id!(
    /// Identifies one lifetime of a replica's process. It increases by one at a restart, and jumps after a wipe.
    Incarnation(u32)
);

id!(
    /// A stream, which is a named collection of topics.
    StreamId(u32)
);
id!(
    /// A topic, which is a named collection of partitions.
    TopicId(u32)
);
id!(UserId(u32));
id!(
    /// A consumer group: clients that share the partitions of a topic.
    ConsumerGroupId(u32)
);

/// A 64-bit checksum. Serialised as 16 hex digits, since JavaScript numbers hold only 53 bits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS), ts(type = "string"))]
pub struct Checksum(pub u64);

impl fmt::Display for Checksum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

impl Serialize for Checksum {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        #[cfg(feature = "encoding")]
        if !serializer.is_human_readable() {
            return self.0.to_le_bytes().serialize(serializer);
        }
        serializer.collect_str(self)
    }
}

#[cfg(feature = "encoding")]
impl<'de> Deserialize<'de> for Checksum {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if !deserializer.is_human_readable() {
            return Deserialize::deserialize(deserializer).map(|it| Self(u64::from_le_bytes(it)));
        }
        let digits = String::deserialize(deserializer)?;
        let value = u64::from_str_radix(&digits, 16);
        value.map(Self).map_err(serde::de::Error::custom)
    }
}

/// The metadata group, which tracks the other groups.
pub const GROUP_METADATA: GroupId = GroupId(0);
/// The first topic partition of a newly formatted cluster.
pub const GROUP_PARTITION_0: GroupId = GroupId(1);

/// Length of a tick in microseconds of virtual time.
pub const TICK_MICROS: u64 = 10_000;

/// Returns the groups of a newly formatted cluster: metadata first, then each topic partition.
pub fn formatted_groups(partitions: u8) -> impl Iterator<Item = GroupId> {
    (0..=u64::from(partitions)).map(GroupId)
}

impl GroupId {
    /// Returns the metadata op that created the group, or op 0 for an initial group.
    #[must_use]
    pub fn created_by(self) -> Op {
        Op(self.0 >> 8)
    }
}

impl Op {
    #[must_use]
    pub fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// Returns the previous op number, saturating at 0.
    #[must_use]
    pub fn previous(self) -> Self {
        Self(self.0.saturating_sub(1))
    }
}

/// From its lowest bit, a packed view has a count, a bit for each member, and the configuration number. Any view below
/// the first packed one is a plain count, in a configuration of every machine.
impl View {
    const MEMBERS_SHIFT: u32 = 16;
    const CONFIGURATION_SHIFT: u32 = Self::MEMBERS_SHIFT + REPLICAS_MAX as u32;
    /// The highest configuration number, which allows 30 changes.
    pub const CONFIGURATION_MAX: u8 = 31;

    /// View 0 of a configuration.
    pub fn pack(configuration: u8, member_bits: u16) -> Self {
        let members = u32::from(member_bits) << Self::MEMBERS_SHIFT;
        Self(u32::from(configuration) << Self::CONFIGURATION_SHIFT | members)
    }

    pub fn is_packed(self) -> bool {
        self.0 >> Self::CONFIGURATION_SHIFT > 0
    }

    pub(crate) fn member_bits(self, replica_count: u8) -> u16 {
        let bits = match self.is_packed() {
            true => (self.0 >> Self::MEMBERS_SHIFT) % (1 << REPLICAS_MAX),
            false => (1 << replica_count.min(REPLICAS_MAX)) - 1,
        };
        u16::try_from(bits).unwrap_or_default()
    }

    /// The number of the view's configuration. It is 1 until the members first change.
    #[must_use]
    pub fn configuration(self) -> u8 {
        u8::try_from(self.0 >> Self::CONFIGURATION_SHIFT).map_or(u8::MAX, |it| it.max(1))
    }

    /// The view's number within its configuration.
    #[must_use]
    pub fn count(self) -> u32 {
        match self.is_packed() {
            true => self.0 % (1 << Self::MEMBERS_SHIFT),
            false => self.0,
        }
    }

    /// View 0 of this view's configuration.
    pub fn base(self) -> Self {
        Self(self.0 - self.count())
    }

    /// Whether the configuration has no further view.
    pub(crate) fn is_last(self) -> bool {
        self.next().base() != self.base()
    }

    /// The members take turns, in the order of their ids. `replica_count` includes any spares.
    #[must_use]
    pub fn primary(self, replica_count: u8) -> ReplicaId {
        let index = if self.is_packed() {
            let mut bits = self.member_bits(replica_count);
            for _ in 0..self.count() % bits.count_ones().max(1) {
                bits &= bits - 1;
            }
            bits.trailing_zeros() % u16::BITS
        } else {
            self.0 % u32::from(replica_count)
        };
        ReplicaId(u8::try_from(index).expect("a remainder of a u8 fits a u8"))
    }

    #[must_use]
    pub fn next(self) -> Self {
        Self(self.0.wrapping_add(1))
    }
}

/// Formats as `3`, or after a change of members as `3 of configuration 2`.
impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.configuration() {
            1 => self.count().fmt(f),
            later => write!(f, "{} of configuration {later}", self.count()),
        }
    }
}

/// An endpoint of a network link: a replica or a client. Replicas sort before clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Process {
    Replica(ReplicaId),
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

pub const REPLICAS_MAX: u8 = 9;
pub const CLIENTS_MAX: u8 = 8;
/// The maximum number of shards per replica.
pub const SHARDS_MAX: u8 = 4;
/// The maximum initial number of topic partitions.
pub const PARTITIONS_MAX: u8 = 8;

impl Process {
    pub fn replica(self) -> Option<ReplicaId> {
        match self {
            Self::Replica(replica) => Some(replica),
            Self::Client(_) => None,
        }
    }

    /// Returns a dense index for tables and PRNG keys: 0..9 for replicas, 9..17 for clients.
    #[must_use]
    pub fn index(self) -> u8 {
        match self {
            Self::Replica(ReplicaId(r)) => r,
            Self::Client(ClientId(c)) => REPLICAS_MAX + c,
        }
    }

    /// The inverse of [`Self::index`]. Returns `None` if the index is out of range.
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

/// Formats as in scripts and URLs: `0` for a replica, `c0` for a client.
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
