//! Fault injection: drawing random faults, damaging disks, the fault atlas, and healing.

pub(super) mod atlas;
mod chaos;
mod checkpoint_corruption;
pub(super) mod damage;
pub(crate) mod healing;
pub(super) mod hold;
pub(crate) mod incidents;
pub(super) mod injection;
mod kills;
pub(crate) mod nemesis;
mod random_damage;
pub(crate) mod spans;
