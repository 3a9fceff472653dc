//! Quorum sizes, by cluster size or as configured (protocol section 1).

use serde::Serialize;

use crate::protocol::mutation::Mutations;
use crate::protocol::written::WrittenRules;

/// A cluster's quorum sizes. A replication quorum intersects every nack quorum, and unless they are
/// configured otherwise, every view-change quorum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
pub struct Quorums {
    /// Acks needed to commit an op.
    pub replication: u8,
    /// Votes needed to leave a view, and logs needed to start the next.
    pub view_change: u8,
    /// Nacks needed to truncate an op in a view change.
    pub nack: u8,
}

impl Quorums {
    /// Returns the default quorum sizes for a cluster of 1 to 9 replicas.
    #[must_use]
    pub fn of(replica_count: u8) -> Self {
        let n = replica_count;
        let replication = if n == 2 { 2 } else { n.div_ceil(2).min(3) };
        let view_change = if n == 2 { 2 } else { n - replication + 1 };
        Self {
            replication,
            view_change,
            nack: n - replication + 1,
        }
    }

    /// Whether every replication quorum shares a replica with every view-change quorum. If not, a
    /// view change can lose committed ops.
    #[must_use]
    pub fn intersect(self, replica_count: u8) -> bool {
        self.replication + self.view_change > replica_count
    }

    /// The sizes that replicas use, which disabled rules and a written `commit` rule can change.
    pub fn effective(
        self,
        replica_count: u8,
        mutations: Mutations,
        written: &WrittenRules,
    ) -> Self {
        let weakened = mutations.weaken(self, replica_count);
        let written_acks = written.acks_needed(1, replica_count);
        Self {
            replication: written_acks.unwrap_or(weakened.replication),
            ..weakened
        }
    }

    /// The number of replicas that can both change views and commit.
    pub fn for_progress(self) -> u8 {
        self.replication.max(self.view_change)
    }

    /// The number of replicas that intersect every view-change quorum, so that the rest cannot
    /// change views without them.
    pub fn blocking_view_change(self, replica_count: u8) -> u8 {
        replica_count.saturating_sub(self.view_change) + 1
    }

    /// The number of healthy replicas that must make progress, whatever the rest do.
    pub fn for_core(self, replica_count: u8) -> u8 {
        self.for_progress()
            .max(self.blocking_view_change(replica_count))
    }

    /// Explains how one lost disk stops the cluster for ever with these quorums, if it does.
    pub fn disk_loss_warning(self, replica_count: u8) -> Option<String> {
        let reason = match self.view_change {
            _ if replica_count == 1 => return None,
            1 => "a wiped replica is never rebuilt",
            all if all == replica_count => {
                "a wiped primary is never replaced, because it cannot vote"
            }
            _ => return None,
        };
        Some(format!(
            "One lost disk can be fatal: with a view change quorum of {}, {reason}",
            self.view_change
        ))
    }

    /// Explains why these quorums are unsafe, if they are, after the words of `lead`.
    pub fn warning(self, lead: &str, replica_count: u8) -> Option<String> {
        let Self {
            replication,
            view_change,
            ..
        } = self;
        (!self.intersect(replica_count)).then(|| {
            format!(
                "{lead}: with {replica_count} replicas, a replication quorum of {replication} and a \
                 view change quorum of {view_change} need not intersect"
            )
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quorum_sizes_match_the_protocol_docs() {
        let replication = [1, 2, 2, 2, 3, 3, 3, 3, 3];
        let view_change = [1, 2, 2, 3, 3, 4, 5, 6, 7];
        let nack = [1, 1, 2, 3, 3, 4, 5, 6, 7];
        for n in 1..=9_u8 {
            let index = usize::from(n - 1);
            let expected = Quorums {
                replication: replication[index],
                view_change: view_change[index],
                nack: nack[index],
            };
            assert_eq!(Quorums::of(n), expected, "{n} replicas");
        }
    }

    #[test]
    fn quorums_intersect_for_every_cluster_size() {
        for n in 1..=9_u8 {
            let quorums = Quorums::of(n);
            assert!(quorums.replication + quorums.view_change > n);
            assert!(quorums.replication + quorums.nack > n);
            assert!(2 * quorums.view_change > n || n == 1);
        }
    }
}
