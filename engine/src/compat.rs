//! Paths of earlier releases.

#![expect(non_upper_case_globals, reason = "aliases of renamed variants")]

use crate::ids::{GroupId, Op};
use crate::prng::{Draw, Purpose, Rng, Seeds, TickTrials};

/// Moved to [`crate::frame`].
pub mod why {
    pub use crate::frame::{StallReason, why_nothing_commits};

    pub use self::StallReason as Why;
}

/// Moved to [`crate::frame`].
pub mod disk_view {
    pub use crate::frame::disk::{
        BlockState, BlockView, DamagedOp, DiskStatus, DiskView, SlotView, SnapshotSlotView,
        SuperblockCopyView, damaged_ops, disk, disk_status, is_damaged,
    };

    pub use self::{
        DamagedOp as Damage, DiskStatus as Troubles, SnapshotSlotView as PlaceView,
        SuperblockCopyView as CopyView, damaged_ops as damages, disk_status as troubles,
    };
}

#[doc(hidden)]
impl GroupId {
    #[deprecated = "use `created_by`"]
    pub fn made_by(self) -> Op {
        self.created_by()
    }
}

#[doc(hidden)]
impl Seeds {
    #[deprecated = "use `reseeded`"]
    pub fn with_luck(self, luck: u32) -> Self {
        self.reseeded(luck)
    }
}

#[doc(hidden)]
impl Purpose {
    #[deprecated = "use `IgnoreFsync`"]
    pub const Lie: Self = Self::IgnoreFsync;
}

#[doc(hidden)]
impl Draw {
    #[deprecated = "use `exponential_at_least`"]
    pub fn exponential_from(self, min: u32, mean: u32) -> u64 {
        self.exponential_at_least(min, mean)
    }
}

#[doc(hidden)]
impl TickTrials {
    #[deprecated = "use `new`"]
    pub fn of(child_seed: u64, purpose: Purpose, tick: u64) -> Self {
        Self::new(child_seed, purpose, tick)
    }
    #[deprecated = "use `fires`"]
    pub fn strikes(self, key: u64, per_million: u32) -> bool {
        self.fires(key, per_million)
    }
}

#[doc(hidden)]
impl Rng {
    #[deprecated = "use `keyed_if_fires`"]
    pub fn strike(
        child_seed: u64,
        purpose: Purpose,
        key: [u64; 2],
        per_million: u32,
    ) -> Option<Self> {
        Self::keyed_if_fires(child_seed, purpose, key, per_million)
    }
}
