//! Two tests with a gap between them: whether a primary has a quorum now, and whether none can get
//! one while the faults last. Each errs towards "no". In the gap, the diagnosis only reports state.

use super::members::{Member, Members};
use crate::ids::{Process, ReplicaId};
use crate::vsr::ReplicaSet;
use crate::vsr::io::Status;
use crate::vsr::kind::MessageKind;
use crate::vsr::mutation::Mutation;

/// With one of these, a primary can commit with fewer replicas than any quorum size says.
const MISCOUNTING: [Mutation; 4] = [
    Mutation::CountDuplicateAcks,
    Mutation::CountStaleAcks,
    Mutation::ReplyBeforeCommit,
    Mutation::SkipClusterSizeCheck,
];

/// The quorum that is out of reach, with the most replicas that any one replica can count on.
pub(super) enum Missing {
    Replication { have: u8 },
    ViewChange { have: u8 },
}

impl Members<'_> {
    /// The replicas in the primary's view that get its Prepares and can ack them, itself included.
    pub(super) fn followers(&self, primary: &Member) -> ReplicaSet {
        // A repair may have to read the primary's disk.
        let can_repair = !self.simulator.world().disk(primary.id).hangs();
        self.select(&|it| {
            it.status == Some(Status::Normal)
                && (can_repair || !it.has_gap)
                && it.view == primary.view
                && self.can_ack(it, primary)
        })
    }

    /// Whether its disk and links let a replica ack for this primary, once it is in that view.
    pub(super) fn can_ack(&self, member: &Member, primary: &Member) -> bool {
        member.is_running
            && !member.is_disk_blocked
            && self.reaches(primary.id, member.id, MessageKind::Prepare)
            && self.reaches(member.id, primary.id, MessageKind::PrepareOk)
    }

    /// The primary of the highest view that has a replication quorum of followers.
    pub(super) fn serving_primary(&self) -> Option<&Member> {
        let primaries = self.all.iter().filter(|it| {
            it.leads
                && it.status == Some(Status::Normal)
                && !it.has_abdicated
                && self.followers(it).len() >= self.quorums.replication
        });
        primaries.max_by_key(|it| it.view)
    }

    pub(super) fn stale_primaries(&self) -> ReplicaSet {
        let is_normal = |it: &Member| it.status == Some(Status::Normal);
        self.select(&|it| {
            it.leads
                && is_normal(it)
                && (self.all.iter()).any(|other| is_normal(other) && other.view > it.view)
                && self.followers(it).len() < self.quorums.replication
        })
    }

    pub(super) fn may_miscount(&self) -> bool {
        let mutations = self.simulator.current_settings().mutations;
        MISCOUNTING.iter().any(|&it| mutations.contains(it))
    }

    pub(super) fn missing_quorum(&self) -> Option<Missing> {
        let mut ids = self.all.iter().map(|it| it.id);
        if self.may_miscount() || ids.any(|it| self.simulator.has_wrong_cluster_size(it)) {
            return None;
        }
        let running = self.select(&|it| it.is_running);
        let wiped = self.select(&|it| {
            let to = Process::Replica(it.id);
            let has_sent_log = |from: &Member| {
                self.is_in_flight(Process::Replica(from.id), to, MessageKind::StartView)
            };
            it.status == Some(Status::Rebuilding)
                && !it.has_rebuild_log
                && !self.all.iter().any(has_sent_log)
        });
        let mut voters = running.without(wiped);
        // A primary can rebuild the wiped replicas.
        if !self.candidates(voters).is_empty() {
            voters = running;
        }
        let candidates = self.candidates(voters);
        let (mut most_votes, mut most_acks) = (0, 0);
        for member in self.all.iter().filter(|it| voters.contains(it.id)) {
            let votes = self.senders(voters, member.id, MessageKind::DoViewChange, false);
            most_votes = most_votes.max(votes.len());
            if !candidates.contains(member.id) {
                continue;
            }
            let acked = member
                .uncommitted
                .map(|(_, ackers)| ackers)
                .unwrap_or_default();
            let possible = self.senders(voters, member.id, MessageKind::PrepareOk, true);
            if possible.union(acked).len() >= self.quorums.replication {
                return None;
            }
            let acks = self.senders(voters, member.id, MessageKind::PrepareOk, false);
            most_acks = most_acks.max(acks.len());
        }
        Some(match candidates.is_empty() {
            true => Missing::ViewChange { have: most_votes },
            false => Missing::Replication { have: most_acks },
        })
    }

    /// The voters that are primaries, or could collect enough logs to become one.
    fn candidates(&self, voters: ReplicaSet) -> ReplicaSet {
        self.select(&|it| {
            let logs = self.senders(voters, it.id, MessageKind::DoViewChange, true);
            let is_electable = logs.union(it.do_view_changes).len() >= self.quorums.view_change;
            voters.contains(it.id) && (it.leads || is_electable)
        })
    }

    /// The voters whose messages reach a replica, and optionally the senders of those in flight.
    fn senders(
        &self,
        voters: ReplicaSet,
        to: ReplicaId,
        kind: MessageKind,
        in_flight: bool,
    ) -> ReplicaSet {
        self.select(&|it| {
            if voters.contains(it.id) {
                return self.reaches(it.id, to, kind);
            }
            in_flight && self.is_in_flight(Process::Replica(it.id), Process::Replica(to), kind)
        })
    }
}
