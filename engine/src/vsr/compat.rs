//! Paths and names of earlier releases.

pub use super::events::host_note;
pub use super::events::note;
pub use super::events::reason;
pub use super::events::state_note;
pub use super::sync::snapshot;

/// Moved to [`super::view_change::dvc_merge`].
pub mod dvc_merge {
    pub use crate::vsr::view_change::dvc_merge::*;

    /// How the merge picks a log. [`merge`] now takes this from its mutations.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Canonical {
        /// The protocol's rule.
        HighestLogView,
        /// The `LongestLogWins` mutation.
        Longest,
    }
}

#[doc(hidden)]
impl super::mutation::Mutation {
    pub const M02: Self = Self::SmallViewQuorum;
    pub const M03: Self = Self::NackByOne;
    pub const M05: Self = Self::StaleAckCounts;
    pub const M06: Self = Self::LongestLogWins;
    pub const M08: Self = Self::OwnLogAlone;
    pub const M09: Self = Self::RotIsAbsence;
    pub const M15: Self = Self::LogBeforeView;
    pub const M16: Self = Self::LogViewLate;
    pub const M17: Self = Self::AckBeforeSync;
    pub const M22: Self = Self::ExecuteUnproven;
    pub const M23: Self = Self::ExecuteAgain;
    pub const M49: Self = Self::AnyRoster;
    pub const M52: Self = Self::AckOutOfOrder;
    pub const M56: Self = Self::CutAtHole;
}

#[doc(hidden)]
impl super::ReplicaSet {
    #[deprecated = "use `union`"]
    #[must_use]
    pub fn and(self, others: Self) -> Self {
        self.union(others)
    }

    #[deprecated = "use `intersection`"]
    #[must_use]
    pub fn within(self, others: Self) -> Self {
        self.intersection(others)
    }

    #[deprecated = "use `len`"]
    #[must_use]
    pub fn count(self) -> u8 {
        self.len()
    }
}
