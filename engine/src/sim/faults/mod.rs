//! Fault injection: crashes, disk damage, held messages, reseeding and healing.

pub(super) mod active;
pub(super) mod atlas;
pub(super) mod checkpoint_corruption;
pub(super) mod damage;
pub(super) mod healing;
pub(super) mod hold;
pub(super) mod injection;
pub mod nemesis;
pub(super) mod power;
pub(super) mod random_damage;
pub(super) mod reseed;
