//! The reasons why a cluster may fail to converge without a protocol bug, and counters for them.

use std::collections::BTreeMap;
use std::ops::Add;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::oracle::Stall;

macro_rules! stall_causes {
    ($($cause:ident $name:literal $meaning:literal;)+) => {
        /// The cause of an expected stall.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(crate) enum StallCause {
            $(#[doc = $meaning] $cause,)+
        }

        impl StallCause {
            pub(crate) const ALL: [Self; [$($name),+].len()] = [$(Self::$cause),+];

            /// The name in reports and JSON.
            #[must_use]
            pub(crate) fn name(self) -> &'static str {
                match self { $(Self::$cause => $name,)+ }
            }
        }
    };
}

stall_causes! {
    TooFewVoters "too-few-voters" "Wiped replicas cannot vote, and the rest are too few to change views or to rebuild them.";
    TooFewTrusted "too-few-trusted" "Too many replicas lost acks that they had sent from memory.";
    UndecidableOp "undecidable-op" "An op may have been committed, and no reachable replica has it.";
    MissingBody "missing-body" "An op is in the log, and no reachable replica has its body.";
    CorruptSnapshot "corrupt-snapshot" "Every reachable snapshot of the newest checkpoint is corrupt.";
    PrimaryUnreachable "primary-unreachable" "A wiped replica cannot reach the primary that must rebuild it.";
    WrongClusterSize "wrong-cluster-size" "A wiped disk was formatted for another cluster size.";
    Timeouts "timeouts" "A timeout is below the checks' minimum for the network, or too long to wait for.";
}

impl From<&Stall> for StallCause {
    fn from(stall: &Stall) -> Self {
        match stall {
            Stall::TooFewVoters { .. } => Self::TooFewVoters,
            Stall::TooFewTrusted { .. } => Self::TooFewTrusted,
            Stall::Undecidable { .. } => Self::UndecidableOp,
            Stall::BodyLost { .. } => Self::MissingBody,
            Stall::SnapshotLost { .. } => Self::CorruptSnapshot,
        }
    }
}

/// A stall that the injected faults explain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ExpectedStall {
    pub(crate) cause: StallCause,
    pub(crate) proof: String,
}

impl ExpectedStall {
    pub(crate) fn new(cause: StallCause, proof: String) -> Self {
        Self { cause, proof }
    }
}

/// Stall counts by cause. Serialized by name, so that adding a cause keeps saved results valid.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(test, derive(ts_rs::TS), ts(type = "Record<string, number>"))]
pub struct StallCounts([u64; StallCause::ALL.len()]);

impl StallCounts {
    pub(in crate::sim) fn count(&mut self, cause: StallCause) {
        self.0[cause as usize] += 1;
    }

    /// The name and count of each cause that occurred.
    #[must_use]
    pub fn named(&self) -> Vec<(&'static str, u64)> {
        let names = StallCause::ALL.into_iter().map(StallCause::name);
        names.zip(self.0).filter(|&(_, count)| count > 0).collect()
    }
}

impl Add for StallCounts {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self(std::array::from_fn(|cause| self.0[cause] + other.0[cause]))
    }
}

impl Serialize for StallCounts {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.named())
    }
}

impl<'de> Deserialize<'de> for StallCounts {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let counts = BTreeMap::<String, u64>::deserialize(deserializer)?;
        Ok(Self(StallCause::ALL.map(|cause| {
            counts.get(cause.name()).copied().unwrap_or(0)
        })))
    }
}
