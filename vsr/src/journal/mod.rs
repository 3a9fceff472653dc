//! The WAL and superblock of one group: disk layout, write ordering and recovery decisions. Performs no I/O.

mod recovery;
mod superblock;

use std::rc::Rc;

pub use recovery::Window;
pub(crate) use recovery::{Case, ClassifiedSlot, Decision, RecoveredWal, recover_wal};
pub(crate) use superblock::write_order;
pub use superblock::{COPIES, SuperblockError, open_superblock};

use crate::ids::{GroupId, Op};
use crate::protocol::io::Superblock;
use crate::protocol::message::{Header, Prepare};
use crate::protocol::sync::snapshot::Snapshot;

/// The contents of one disk block. Payloads are shared with memory, never copied.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub enum Block {
    /// A slot of the WAL's prepare ring.
    Prepare(Rc<Prepare>),
    /// A slot of the WAL's redundant header ring.
    Header(Rc<Header>),
    /// One of the four superblock copies.
    Superblock(Rc<Superblock>),
    /// One of the two snapshot areas.
    Snapshot(Rc<Snapshot>),
}

/// The result of reading a disk address. Checksums are perfect: corruption is always detected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sector<B> {
    /// Nothing was ever written at this address.
    Empty,
    /// An intact block. The reader must still check that it belongs at this address.
    Block(B),
    /// A block that fails its checksum.
    Damaged,
}

impl Block {
    #[must_use]
    pub fn prepare(self) -> Option<Rc<Prepare>> {
        match self {
            Self::Prepare(prepare) => Some(prepare),
            Self::Header(_) | Self::Superblock(_) | Self::Snapshot(_) => None,
        }
    }

    #[must_use]
    pub fn header(self) -> Option<Rc<Header>> {
        match self {
            Self::Header(header) => Some(header),
            Self::Prepare(_) | Self::Superblock(_) | Self::Snapshot(_) => None,
        }
    }

    #[must_use]
    pub fn superblock(self) -> Option<Rc<Superblock>> {
        match self {
            Self::Superblock(superblock) => Some(superblock),
            Self::Prepare(_) | Self::Header(_) | Self::Snapshot(_) => None,
        }
    }

    #[must_use]
    pub fn snapshot(self) -> Option<Rc<Snapshot>> {
        match self {
            Self::Snapshot(snapshot) => Some(snapshot),
            Self::Prepare(_) | Self::Header(_) | Self::Superblock(_) => None,
        }
    }

    /// Returns the op if this is a WAL block.
    #[must_use]
    pub fn op(&self) -> Option<Op> {
        self.entry().map(|header| header.op)
    }

    /// Returns the header if this is a WAL block, from either ring.
    #[must_use]
    pub fn entry(&self) -> Option<&Header> {
        match self {
            Self::Prepare(prepare) => Some(&prepare.header),
            Self::Header(header) => Some(header),
            Self::Superblock(_) | Self::Snapshot(_) => None,
        }
    }
}

impl<B> Sector<B> {
    /// Returns the block if it is readable.
    #[must_use]
    pub fn block(self) -> Option<B> {
        match self {
            Self::Block(block) => Some(block),
            Self::Empty | Self::Damaged => None,
        }
    }

    #[must_use]
    pub(crate) fn as_ref(&self) -> Sector<&B> {
        match self {
            Self::Empty => Sector::Empty,
            Self::Block(block) => Sector::Block(block),
            Self::Damaged => Sector::Damaged,
        }
    }

    /// Maps a readable block with `convert`. A `None`, as for the wrong block type, gives
    /// `Damaged`.
    #[must_use]
    pub fn and_then<C>(self, convert: impl FnOnce(B) -> Option<C>) -> Sector<C> {
        match self {
            Self::Empty => Sector::Empty,
            Self::Damaged => Sector::Damaged,
            Self::Block(block) => convert(block).map_or(Sector::Damaged, Sector::Block),
        }
    }
}

/// The regions of a group's storage on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
pub enum Zone {
    /// The four superblock copies.
    Superblock = 0,
    /// The WAL's ring buffer of prepares.
    Prepares = 1,
    /// The WAL's ring buffer of redundant headers.
    Headers = 2,
    /// The two snapshot areas.
    Snapshots = 3,
}

/// From high bits to low, a disk address is a group id, a 2-bit zone and a 32-bit block index.
const ZONE_SHIFT: u32 = 32;
const GROUP_SHIFT: u32 = 34;

/// Returns the disk address of block `index` in one of a group's zones.
#[must_use]
pub fn address(group: GroupId, zone: Zone, index: u32) -> u64 {
    group.0 << GROUP_SHIFT | (zone as u64) << ZONE_SHIFT | u64::from(index)
}

/// Returns the address range of a zone.
#[must_use]
pub fn zone(group: GroupId, zone: Zone) -> std::ops::Range<u64> {
    address(group, zone, 0)..address(group, zone, u32::MAX)
}

/// Returns the address range that spans all zones of a group.
#[must_use]
pub fn group_range(group: GroupId) -> std::ops::Range<u64> {
    group.0 << GROUP_SHIFT..(group.0 + 1) << GROUP_SHIFT
}

/// Returns the group to which an address belongs.
#[must_use]
pub fn group(address: u64) -> GroupId {
    GroupId(address >> GROUP_SHIFT)
}

#[must_use]
pub fn is_superblock(address: u64) -> bool {
    zone(group(address), Zone::Superblock).contains(&address)
}

/// Returns the block index of an address within its zone.
#[must_use]
pub fn block_index(address: u64) -> u32 {
    u32::try_from(address & u64::from(u32::MAX)).expect("masked to 32 bits")
}

/// Returns the WAL slot of an op, which is the same in both rings.
///
/// # Panics
/// If `journal_slots` is zero, which the settings do not allow.
#[must_use]
pub fn slot(op: Op, journal_slots: u32) -> u32 {
    let index = op.0 % u64::from(journal_slots);
    u32::try_from(index).expect("a remainder of a u32 fits a u32")
}
