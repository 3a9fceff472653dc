//! Names of consensus groups in scripts.

use std::fmt;

use crate::scenario::problem::parse_u32;

/// A consensus group's name in scripts: `meta` for the metadata group, or `g0`, `g1`, ... for the
/// existing topic partitions in order of their ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GroupName {
    Metadata,
    /// The index among the existing topic partitions.
    Partition(u16),
}

impl GroupName {
    /// Parses `meta` or a name such as `g0`.
    #[must_use]
    pub(crate) fn parse(text: &str) -> Option<Self> {
        if text == "meta" {
            return Some(Self::Metadata);
        }
        let index = parse_u32(text.strip_prefix('g')?, 0, 999).ok()?;
        u16::try_from(index).ok().map(Self::Partition)
    }
}

impl fmt::Display for GroupName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Metadata => f.write_str("meta"),
            Self::Partition(index) => write!(f, "g{index}"),
        }
    }
}
