//! How a cluster is deployed: its first members, and its quorum sizes in each configuration.

use crate::ids::View;
use crate::protocol::mutation::{Mutation, Mutations};
use crate::protocol::quorum::Quorums;
use crate::protocol::replica_set::ReplicaSet;

/// The settings that must be equal on all replicas, and never change. By default, every machine is a member and the
/// quorum sizes follow from their number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Deployment {
    /// Acks needed to commit an op, or 0 to derive it.
    pub replication_quorum: u8,
    /// Votes and logs needed for a view change, or 0 to derive it.
    pub view_change_quorum: u8,
    /// A bit for each machine that starts as a member, or 0 for all of them.
    pub members: u32,
}

impl Deployment {
    /// Returns the quorum sizes for a cluster of 1 to 9 replicas. If only one is configured, the
    /// other is the smallest that intersects it.
    #[must_use]
    pub fn quorums(self, replica_count: u8) -> Quorums {
        let n = replica_count;
        let intersecting = |size: u8| n - size + 1;
        // A replica can be booted with a cluster size below the configured quorums.
        let (replication, view_change) = match (
            self.replication_quorum.min(n),
            self.view_change_quorum.min(n),
        ) {
            (0, 0) => return Quorums::of(n),
            (replication, 0) => (replication, intersecting(replication)),
            (0, view_change) => (intersecting(view_change), view_change),
            both => both,
        };
        Quorums {
            replication,
            view_change,
            nack: intersecting(replication),
        }
    }

    /// The view in which a new cluster of `replica_count` machines starts.
    #[must_use]
    pub fn first_view(self, replica_count: u8) -> View {
        let all = ReplicaSet::first(replica_count);
        let members = ReplicaSet::from_bits(u16::try_from(self.members).unwrap_or(0));
        match members.intersection(all) {
            members if members.is_empty() || members == all => View(0),
            members => View::pack(1, members.bits()),
        }
    }

    /// The quorum sizes in a view's configuration.
    pub fn quorums_in(self, view: View, replica_count: u8) -> Quorums {
        self.quorums(view.members(replica_count).len())
    }

    /// The quorum sizes that a replica uses in a view, before [`Mutations::weaken`].
    pub(super) fn replica_quorums(
        self,
        mut view: View,
        replica_count: u8,
        mutations: Mutations,
    ) -> Quorums {
        if mutations.contains(Mutation::KeepQuorumSizes) {
            view = self.first_view(replica_count);
        }
        self.quorums_in(view, replica_count)
    }

    /// Returns view 0 of the configuration that follows that of `view` with these members.
    ///
    /// # Errors
    /// Says why the change cannot be made.
    pub fn next_configuration(
        self,
        view: View,
        members: ReplicaSet,
        replica_count: u8,
    ) -> Result<View, String> {
        let (now, size) = (view.members(replica_count), members.len());
        if let Some(unknown) = members.iter().find(|it| it.0 >= replica_count) {
            return Err(format!("there is no machine R{unknown}"));
        }
        if members.is_empty() {
            return Err("a cluster needs at least one member".into());
        }
        if members == now {
            return Err(format!("the members are already {members}"));
        }
        let is_safe = self.quorums(now.len()).intersect(now.len());
        let lead = "the quorums would be unsafe";
        if let Some(warning) = self.quorums(size).warning(lead, size).filter(|_| is_safe) {
            return Err(warning);
        }
        (view.successor(members)).ok_or_else(|| "the members can change at most 30 times".into())
    }
}
