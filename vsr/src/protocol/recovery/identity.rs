//! Checks the replica id, replica count and group of a disk or an incoming message (protocol section 6). A
//! mismatch is always rejected, because quorums of different cluster configurations need not intersect.

use crate::ids::Process;
use crate::protocol::config::ReplicaConfig;
use crate::protocol::events::reason::Ignored;
use crate::protocol::message::Frame;
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::{Context, Replica};
use crate::protocol::superblock::Superblock;

impl Superblock {
    /// The cluster configuration that this disk was formatted for.
    #[must_use]
    pub fn config(&self) -> ReplicaConfig {
        ReplicaConfig {
            replica: self.replica,
            replica_count: self.replica_count,
            group: self.group,
        }
    }

    /// Whether a replica with this configuration may boot from the disk. A disk that awaits
    /// rebuilding holds no promises, so its replica count is ignored. This lets a wiped replica
    /// that was started with the wrong count be restarted with the right one.
    #[must_use]
    pub fn matches_config(&self, config: ReplicaConfig) -> bool {
        let found = self.config();
        let with_same_count = ReplicaConfig {
            replica_count: config.replica_count,
            ..found
        };
        found == config || (self.rebuilding && with_same_count == config)
    }
}

impl Replica {
    /// Returns a frame's sender, or `None` if it is misaddressed or from another configuration.
    pub(in crate::protocol) fn validate_sender(
        &self,
        frame: &Frame,
        ctx: &mut Context<'_>,
    ) -> Option<Process> {
        let kind = frame.message.kind();
        let from = match frame.from {
            Process::Replica(from) => Some(from),
            Process::Client(_) => None,
        };
        if frame.group != self.config.group || frame.to != Process::Replica(self.config.replica) {
            ctx.ignore(kind, None, Ignored::Foreign);
            return None;
        }
        let (theirs, ours) = (frame.replica_count, self.config.replica_count);
        let accepts_size =
            theirs == ours || self.mutation_applies(Mutation::SkipClusterSizeCheck, ctx);
        if !accepts_size {
            ctx.ignore(kind, from, Ignored::OtherRoster { theirs, ours });
            return None;
        }
        if from.is_some_and(|from| from.0 >= ours || from == self.config.replica) {
            ctx.ignore(kind, from, Ignored::Foreign);
            return None;
        }
        Some(frame.from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::GROUP_METADATA;
    use crate::protocol::testing::replica_config;

    #[test]
    fn disk_matches_only_its_own_replica_id_count_and_group() {
        let disk = Replica::format(replica_config(1, 3));
        assert!(disk.matches_config(replica_config(1, 3)));
        let other_group = ReplicaConfig {
            group: GROUP_METADATA,
            ..replica_config(1, 3)
        };
        for other in [replica_config(0, 3), replica_config(1, 5), other_group] {
            assert!(!disk.matches_config(other), "{other:?}");
        }
    }

    #[test]
    fn disk_awaiting_rebuild_matches_any_replica_count() {
        let disk = Superblock {
            rebuilding: true,
            ..Replica::format(replica_config(1, 5))
        };
        assert!(disk.matches_config(replica_config(1, 3)));
        assert!(!disk.matches_config(replica_config(0, 3)));
    }
}
