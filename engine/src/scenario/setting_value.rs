//! Converts setting values to and from `u32`, and lists the keywords of enumerated settings.

use vsr::io::Durability;

use super::network::{PartitionMode, PartitionSymmetry};
use super::plane::Plane;
use crate::regions::{Latencies, Placement};

/// A type of setting value that can be represented as a `u32`.
pub(super) trait AsNumber {
    fn to_number(self) -> u32;
    /// `number` must be within the setting's bounds.
    fn from_number(number: u32) -> Self;
}

impl AsNumber for u32 {
    fn to_number(self) -> u32 {
        self
    }

    fn from_number(number: u32) -> Self {
        number
    }
}

impl AsNumber for u8 {
    fn to_number(self) -> u32 {
        self.into()
    }

    fn from_number(number: u32) -> Self {
        number.try_into().unwrap_or(Self::MAX)
    }
}

pub(super) const NO_YES: &[&str] = &["no", "yes"];

impl AsNumber for bool {
    fn to_number(self) -> u32 {
        self.into()
    }

    fn from_number(number: u32) -> Self {
        number != 0
    }
}

/// The keywords of `min-survivors`. `quorum` stands for `None`.
pub(super) const SURVIVORS: &[&str] = &["quorum", "0", "1", "2", "3", "4", "5", "6", "7", "8", "9"];

impl AsNumber for Option<u8> {
    fn to_number(self) -> u32 {
        self.map_or(0, |survivors| u32::from(survivors) + 1)
    }

    fn from_number(number: u32) -> Self {
        number
            .checked_sub(1)
            .and_then(|number| number.try_into().ok())
    }
}

/// The keywords of a quorum size. `auto` stands for 0.
pub(super) const QUORUMS: &[&str] = &["auto", "1", "2", "3", "4", "5", "6", "7", "8", "9"];

impl AsNumber for Placement {
    fn to_number(self) -> u32 {
        self.0
    }

    fn from_number(number: u32) -> Self {
        Self(number)
    }
}

impl AsNumber for Latencies {
    fn to_number(self) -> u32 {
        self.0
    }

    fn from_number(number: u32) -> Self {
        Self(number)
    }
}

/// Maps each enum variant to its number and keyword. Append only: existing URLs depend on them.
macro_rules! choices {
    ($($words:ident $choice:ident [$($number:literal $value:ident $word:literal),+];)+) => {$(
        pub(super) const $words: &[&str] = &[$($word),+];

        impl AsNumber for $choice {
            fn to_number(self) -> u32 {
                match self { $(Self::$value => $number,)+ }
            }

            fn from_number(number: u32) -> Self {
                match number { $($number => Self::$value,)+ _ => Self::default() }
            }
        }
    )+};
}

choices! {
    PARTITION_MODES PartitionMode [
        0 None "none", 1 UniformSize "uniform-size", 2 UniformPartition "uniform-partition",
        3 IsolateSingle "isolate-single"
    ];
    PARTITION_SYMMETRIES PartitionSymmetry [0 Symmetric "symmetric", 1 Asymmetric "asymmetric"];
    DURABILITIES Durability [0 Persisted "persisted", 1 Replicated "replicated"];
    PLANES Plane [
        0 Partition "partition", 1 Metadata "metadata", 2 Mixed "mixed", 3 Uniform "uniform",
        4 Lifecycle "lifecycle", 5 Consumer "consumer", 6 Producer "producer"
    ];
}
