//! Paths of earlier releases.

/// Moved to [`crate::frame`].
pub mod why {
    pub use crate::frame::{Why, why_nothing_commits};
}

/// Moved to [`crate::frame`].
pub mod disk_view {
    pub use crate::frame::disk::{
        BlockState, BlockView, CopyView, Damage, DiskView, PlaceView, SlotView, Troubles, damages,
        disk, is_damaged, troubles,
    };
}
