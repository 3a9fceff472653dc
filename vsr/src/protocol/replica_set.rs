//! A set of replicas.

use serde::{Serialize, Serializer};

use crate::collections::set_bit_indices;
use crate::ids::{ReplicaId, View};

/// A set of replicas, stored as a bitmask and serialized as a list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS), ts(as = "Vec<ReplicaId>"))]
pub struct ReplicaSet(u16);

impl ReplicaSet {
    pub const NONE: Self = Self(0);
    pub const ALL: Self = Self(u16::MAX);

    /// Replicas 0 to `count - 1`.
    pub fn first(count: u8) -> Self {
        Self(View(0).member_bits(count))
    }

    pub fn from_bits(bits: u16) -> Self {
        Self(bits)
    }

    pub fn bits(self) -> u16 {
        self.0
    }

    /// The replicas after `replica` in the order of their ids, and then the others, ending with `replica` itself.
    pub fn after(self, replica: ReplicaId) -> impl Iterator<Item = ReplicaId> {
        let later = self.iter().filter(move |&it| it > replica);
        later.chain(self.iter().filter(move |&it| it <= replica))
    }

    #[must_use]
    pub fn one(replica: ReplicaId) -> Self {
        Self(1 << replica.0)
    }

    #[must_use]
    pub fn with(self, replica: ReplicaId) -> Self {
        Self(self.0 | 1 << replica.0)
    }

    /// Adds a replica, and returns whether it was absent.
    pub fn insert(&mut self, replica: ReplicaId) -> bool {
        let is_new = !self.contains(replica);
        *self = self.with(replica);
        is_new
    }

    #[must_use]
    pub fn union(self, others: Self) -> Self {
        Self(self.0 | others.0)
    }

    #[must_use]
    pub fn without(self, others: Self) -> Self {
        Self(self.0 & !others.0)
    }

    #[must_use]
    pub fn intersection(self, others: Self) -> Self {
        Self(self.0 & others.0)
    }

    #[must_use]
    pub fn contains(self, replica: ReplicaId) -> bool {
        self.0 & (1 << replica.0) != 0
    }

    #[must_use]
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    #[must_use]
    pub fn len(self) -> u8 {
        u8::try_from(self.0.count_ones()).expect("sixteen bits have at most sixteen ones")
    }

    pub fn iter(self) -> impl Iterator<Item = ReplicaId> {
        set_bit_indices(u32::from(self.0)).map(ReplicaId)
    }
}

impl FromIterator<ReplicaId> for ReplicaSet {
    fn from_iter<I: IntoIterator<Item = ReplicaId>>(replicas: I) -> Self {
        replicas.into_iter().fold(Self::NONE, Self::with)
    }
}

impl Serialize for ReplicaSet {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

/// Formats as `R0`, `R0 and R2` or `R0, R1 and R2`.
impl std::fmt::Display for ReplicaSet {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let last = self.len().saturating_sub(1);
        for (index, replica) in (0_u8..).zip(self.iter()) {
            let separator = match index {
                0 => "",
                index if index == last => " and ",
                _ => ", ",
            };
            write!(f, "{separator}R{replica}")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replica_sets_format_as_english_lists() {
        let set = |ids: &[u8]| ids.iter().copied().map(ReplicaId).collect::<ReplicaSet>();
        let read: Vec<String> = [&[][..], &[2], &[0, 2], &[3, 0, 1]]
            .iter()
            .map(|ids| set(ids).to_string())
            .collect();
        assert_eq!(read, ["", "R2", "R0 and R2", "R0, R1 and R3"]);
    }
}
