//! Checks the replica id, replica count and group of a disk or an incoming message (protocol section 6). A
//! mismatch is always rejected, because quorums of different cluster configurations need not intersect.

use crate::ids::Process;
use crate::vsr::events::reason::Ignored;
use crate::vsr::message::Frame;
use crate::vsr::mutation::Mutation;
use crate::vsr::replica::{Context, Replica};
use crate::vsr::roster::Roster;
use crate::vsr::superblock::Superblock;

impl Superblock {
    /// Whose disk it says this is.
    #[must_use]
    pub fn roster(&self) -> Roster {
        Roster {
            replica: self.replica,
            replica_count: self.replica_count,
            group: self.group,
        }
    }

    /// Whether a replica of this roster may boot from it. A disk that is still to be rebuilt vouches for
    /// nothing, and so for no count either: who was started wrongly on a wiped one is started again.
    #[must_use]
    pub fn is_for(&self, roster: Roster) -> bool {
        let found = self.roster();
        let of_this_count = Roster {
            replica_count: roster.replica_count,
            ..found
        };
        found == roster || (self.rebuilding && of_this_count == roster)
    }
}

impl Replica {
    /// Who sent a frame, where it is meant for this replica in this group by one of its roster.
    pub(in crate::vsr) fn identify(&self, frame: &Frame, ctx: &mut Context<'_>) -> Option<Process> {
        let kind = frame.message.kind();
        let from = match frame.from {
            Process::Replica(from) => Some(from),
            Process::Client(_) => None,
        };
        if frame.group != self.roster.group || frame.to != Process::Replica(self.roster.replica) {
            self.ignore(kind, None, Ignored::Foreign, ctx);
            return None;
        }
        let (theirs, ours) = (frame.replica_count, self.roster.replica_count);
        if theirs != ours && !self.skips(Mutation::AnyRoster, ctx) {
            self.ignore(kind, from, Ignored::OtherRoster { theirs, ours }, ctx);
            return None;
        }
        if from.is_some_and(|from| from.0 >= ours || from == self.roster.replica) {
            self.ignore(kind, from, Ignored::Foreign, ctx);
            return None;
        }
        Some(frame.from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::GROUP_METADATA;
    use crate::vsr::testing::roster;

    #[test]
    fn a_disk_is_for_its_own_replica_count_and_group_alone() {
        let disk = Replica::format(roster(1, 3));
        assert!(disk.is_for(roster(1, 3)));
        let other_group = Roster {
            group: GROUP_METADATA,
            ..roster(1, 3)
        };
        for other in [roster(0, 3), roster(1, 5), other_group] {
            assert!(!disk.is_for(other), "{other:?}");
        }
    }

    #[test]
    fn a_disk_still_to_be_rebuilt_binds_nobody_to_a_count() {
        let disk = Superblock {
            rebuilding: true,
            ..Replica::format(roster(1, 5))
        };
        assert!(disk.is_for(roster(1, 3)));
        assert!(!disk.is_for(roster(0, 3)));
    }
}
