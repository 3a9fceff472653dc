//! Decides whether a primary has a quorum now, and whether none can get one while the faults last. Each test says
//! "yes" only if it is certain. If neither is, the diagnosis only reports the replicas' state.

use super::members::{Member, Members};
use crate::ids::{Process, ReplicaId};
use crate::scenario::fault::Ability;
use crate::vsr::ReplicaSet;
use crate::vsr::io::Status;
use crate::vsr::kind::MessageKind;
use crate::vsr::mutation::Mutation;

/// With one of these, a primary can commit with fewer replicas than any quorum size says.
const MISCOUNTING: [Mutation; 7] = [
    Mutation::CountDuplicateAcks,
    Mutation::CountStaleAcks,
    Mutation::ReplyBeforeCommit,
    Mutation::SkipClusterSizeCheck,
    Mutation::PrepareAfterHandover,
    Mutation::EnterBeforeCommit,
    Mutation::CountNonMembers,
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
        let can_repair = self.can(primary.id, Ability::Read);
        // A brief clog only delays acks, unless enough backups time out in it for a view change.
        let voters = self.select(&|it| it.is_running && self.times_out_in_clog(it, primary.id));
        let is_deposed = voters.len() >= self.quorums.view_change;
        self.select(&|it| {
            it.status == Some(Status::Normal)
                && (can_repair || !it.has_gap)
                && it.view == primary.view
                && self.can_ack(it, primary)
                && !(is_deposed && self.times_out_in_clog(it, primary.id))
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
        let stale = self.select(&|it| {
            it.leads
                && is_normal(it)
                && (self.all.iter()).any(|other| is_normal(other) && other.view > it.view)
                && self.followers(it).len() < self.quorums.replication
        });
        match self.all.iter().any(is_normal) {
            true => stale.union(self.former_primaries()),
            false => stale,
        }
    }

    pub(super) fn may_miscount(&self) -> bool {
        let mutations = self.simulator.current_settings().mutations;
        MISCOUNTING.iter().any(|&it| mutations.contains(it))
    }

    pub(super) fn missing_quorum(&self) -> Option<Missing> {
        // A misconfigured replica may commit in a cluster of its own, unless it is still rebuilding.
        let strangers = self.select(&|it| !self.can(it.id, Ability::Join));
        let rebuilding =
            self.select(&|it| it.status == Some(Status::Rebuilding) && !it.has_rebuild_log);
        if self.may_miscount() || !strangers.without(rebuilding).is_empty() {
            return None;
        }
        let running = self.select(&|it| it.is_running).without(strangers);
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
            let votes = self.senders(
                self.loggers(voters, member),
                member.id,
                MessageKind::DoViewChange,
                false,
            );
            most_votes = most_votes.max(votes.len());
            if !candidates.contains(member.id) {
                continue;
            }
            let acked = member
                .uncommitted
                .map(|(_, ackers)| ackers)
                .unwrap_or_default();
            let ackers = self.ackers(voters, member);
            let possible = self.senders(ackers, member.id, MessageKind::PrepareOk, true);
            if possible.union(acked).len() >= self.quorums.replication {
                return None;
            }
            let acks = self.senders(ackers, member.id, MessageKind::PrepareOk, false);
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
            let logs = self.senders(
                self.loggers(voters, it),
                it.id,
                MessageKind::DoViewChange,
                true,
            );
            let has_logs = logs.union(it.do_view_changes).len() >= self.quorums.view_change;
            let is_established = it.leads && (it.is_durable || it.status == Some(Status::Normal));
            voters.contains(it.id)
                && (is_established || it.can_change_view && (it.leads || has_logs))
        })
    }

    /// The voters whose disks let them send a DoViewChange to this replica.
    fn loggers(&self, voters: ReplicaSet, primary: &Member) -> ReplicaSet {
        self.select(&|it| {
            let has_persisted = it.is_durable && it.status == Some(Status::ViewChange);
            let is_ours = self.primary_of(it.view).id == primary.id;
            voters.contains(it.id) && (it.can_change_view || has_persisted && is_ours)
        })
    }

    /// Whether the body of an op can get to this replica from any other.
    fn can_receive_ops(&self, member: &Member) -> bool {
        let mut others = self.all.iter().filter(|it| it.id != member.id);
        others.any(|from| {
            let kinds = [MessageKind::Prepare, MessageKind::RepairPrepare];
            kinds.iter().any(|&it| self.reaches(from.id, member.id, it))
        })
    }

    /// The voters that can get another op from this primary, and whose disks let them ack it.
    fn ackers(&self, voters: ReplicaSet, primary: &Member) -> ReplicaSet {
        let leader = self.primary_of(primary.view);
        let hears = leader.is_running && self.reaches(leader.id, primary.id, MessageKind::Commit);
        let next_op = match hears {
            true => primary.next_op,
            false => primary.own_next_op,
        };
        self.select(&|it| {
            let is_in_view = primary.leads && it.status.is_some() && it.view == primary.view;
            let shared_ops = it.held_ops
                & if self.can_receive_ops(primary) {
                    u64::MAX
                } else {
                    primary.held_ops
                };
            let can_get_op = it.id == primary.id || shared_ops != 0 || self.can_receive_ops(it);
            // A primary that has not learned of a commit collects the acks for that op again.
            let has_op_to_ack = !it.has_acked_all_it_can || next_op < it.next_op;
            voters.contains(it.id)
                && can_get_op
                && has_op_to_ack
                && (it.can_change_view || is_in_view)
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
