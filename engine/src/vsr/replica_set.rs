//! A set of replicas.

use crate::ids::ReplicaId;

/// A set of replicas, stored as a bitmask.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReplicaSet(u16);

impl ReplicaSet {
    /// Adds a replica, and returns whether it was absent.
    pub fn insert(&mut self, replica: ReplicaId) -> bool {
        let bit = 1 << replica.0;
        let is_new = self.0 & bit == 0;
        self.0 |= bit;
        is_new
    }

    #[must_use]
    pub fn contains(self, replica: ReplicaId) -> bool {
        self.0 & (1 << replica.0) != 0
    }

    #[must_use]
    pub fn len(self) -> u8 {
        u8::try_from(self.0.count_ones()).expect("16 bits at most")
    }

    #[must_use]
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Iterates over the members in ascending order.
    pub fn iter(self) -> impl Iterator<Item = ReplicaId> {
        (0..16).map(ReplicaId).filter(move |&r| self.contains(r))
    }
}
