//! The table of invariants: code, name and definition.

use serde::{Serialize, Serializer};

/// Defines `Invariant` from rows of code, variant, display name, headline of a violation and one-sentence definition.
macro_rules! invariants {
    ($($code:ident $property:ident $name:literal $breach:literal $meaning:literal;)+) => {
        /// The safety and liveness invariants that every run is checked against.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[cfg_attr(test, derive(ts_rs::TS))]
        pub enum Invariant {
            $(#[doc = $meaning] #[cfg_attr(test, ts(rename = stringify!($code)))] $property,)+
        }

        pub(crate) const INVARIANT_COUNT: usize = Invariant::CHECKED.len();

        impl Invariant {
            /// Every invariant, in order of code.
            pub const CHECKED: [Self; [$(stringify!($code)),+].len()] = [$(Self::$property),+];

            $(
                /// The invariant with this code.
                pub const $code: Self = Self::$property;
            )+

            /// Returns the invariant's code, such as `I4`.
            #[must_use]
            pub fn id(self) -> &'static str {
                match self { $(Self::$property => stringify!($code),)+ }
            }

            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$property => $name,)+ }
            }

            /// What a violation means, as a clause.
            pub(crate) fn breach(self) -> &'static str {
                match self { $(Self::$property => $breach,)+ }
            }

            /// Returns a one-sentence definition.
            #[must_use]
            pub(crate) fn meaning(self) -> &'static str {
                match self { $(Self::$property => $meaning,)+ }
            }
        }
    };
}

invariants! {
    I0 Assertions "Assertions" "a replica halted on a failed assertion"
        "No internal assertion of a replica fails.";
    I1 Agreement "Agreement" "replicas disagree about a committed op"
        "All replicas execute the same entry at the same op.";
    I2 HashChain "Hash chain" "a replica executed an entry that breaks the hash chain"
        "Every executed entry has the previous entry's checksum as its parent, and a later timestamp.";
    I3 MonotonicCommits "Monotonic commits" "a committed op was rolled back"
        "A running replica never rolls back a commit, and no view starts without the ops that earlier \
         views committed.";
    I4 Durability "Durability" "an acknowledged op is not durable"
        "An op that was acknowledged to a client is in the log of every later view.";
    I5 ExactlyOnce "Exactly once" "a request did not take effect exactly once"
        "A request takes effect at most once, and never after its session has ended.";
    I6 Linearizability "Linearizability" "a client got a reply that is not linearizable"
        "All replies are consistent with a single order of operations that respects real time.";
    I7 MonotonicViews "Monotonic views" "a replica went back on a view that it had joined"
        "A replica never acts in a view older than one it has joined, even after a restart.";
    I8 OneLogPerView "One primary, one log" "a view had a wrong primary, or two logs"
        "Each view has exactly one primary, the member whose turn it is, and starts with exactly one log.";
    I9 EqualState "Equal state" "replicas with the same log have different states"
        "Replicas that have executed up to the same op have the same state.";
    I10 NoGaps "No gaps" "a replica skipped or repeated an op"
        "A replica executes every op once and in order, and keeps it.";
    I11 DurableAcks "Durable acks" "a replica acked an entry that was not safe on its disk"
        "An entry that a replica acked stays on its disk until a later view replaces it.";
    I12 Convergence "Convergence" "the replicas did not converge after the faults stopped"
        "After faults stop, the running replicas converge on one view and one log.";
    I13 RepairProgress "Repair progress" "a lagging replica is stuck in repair"
        "A lagging replica catches up if a reachable peer has what it is missing.";
    I14 NoLostWakeup "No lost wakeup" "a replica is stuck without a wakeup"
        "Every queued message has a wakeup pending, and every wait has a timeout.";
    I15 BoundedQueues "Bounded queues" "a queue exceeded its limit"
        "Links, inboxes, pipelines and session tables stay within their limits.";
    I16 Availability "Availability" "the cluster became unavailable, although a quorum was healthy"
        "A healthy quorum replies to every client within a time limit.";
    I17 SafeTruncation "Safe truncation" "a view change misjudged an op that may have been committed"
        "A view change never truncates an op that may have been committed, and stalls only when it cannot \
         decide.";
    I18 StorageConsistency "Storage consistency" "a replica’s log does not match its disk"
        "An idle replica's log matches its WAL on disk, except for injected damage.";
    I19 StablePrimary "Stable primary" "a view change began against a healthy primary"
        "A healthy primary that is connected to a healthy quorum is not deposed.";
}

impl Serialize for Invariant {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.id())
    }
}

impl Invariant {
    /// Whether a violation means that a committed op is gone.
    pub(crate) fn reports_lost_op(self) -> bool {
        matches!(self, Self::MonotonicCommits | Self::Durability)
    }

    /// Whether the invariant demands progress. The others are safety invariants.
    pub(crate) fn is_liveness(self) -> bool {
        matches!(
            self,
            Self::Convergence
                | Self::RepairProgress
                | Self::NoLostWakeup
                | Self::Availability
                | Self::StablePrimary
        )
    }

    /// Whether a client can observe a violation: a lost write, a duplicate write or a stale read.
    #[must_use]
    pub(crate) fn is_client_visible(self) -> bool {
        matches!(
            self,
            Self::Durability | Self::ExactlyOnce | Self::Linearizability
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invariant_codes_match_their_indices() {
        for (index, invariant) in Invariant::CHECKED.into_iter().enumerate() {
            assert_eq!(invariant as usize, index);
            assert_eq!(invariant.id(), format!("I{index}"));
            assert!(invariant.meaning().ends_with('.'));
            let link = format!("v=1&do=1.expect-violation-I{index}");
            assert!(crate::scenario::decode(&link).is_ok(), "{link}");
        }
    }
}
