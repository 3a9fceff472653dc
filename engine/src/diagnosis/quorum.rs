//! Counts the members that can ack or vote. A quorum is called present or missing only if that is certain, so a message
//! that is in flight or has arrived counts for its sender.

use vsr::ids::{Op, Process, ReplicaId};
use vsr::io::{Status, Timer};
use vsr::journal::{self, Zone};
use vsr::kind::MessageKind::{
    self, Commit, DoViewChange, Prepare, PrepareOk, RepairPrepare, StartView,
};
use vsr::mutation::Mutation;
use vsr::{Replica, ReplicaSet};

use super::blocker::{Blocker, Kind};
use super::members::{Members, select};
use super::wording::Evidence;
use crate::scenario::fault::Ability;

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

/// With one of these, a replica goes through a view change without an fsync.
const SKIP_PERSISTING: [Mutation; 3] = [
    Mutation::SendDoViewChangeBeforeSync,
    Mutation::SkipLogViewPersist,
    Mutation::AckBeforeSync,
];

impl Members<'_> {
    fn is_any_disabled(&self, rules: &[Mutation]) -> bool {
        let disabled = &self.simulator.current_settings().mutations;
        rules.iter().any(|&it| disabled.contains(it))
    }

    pub(super) fn may_miscount(&self) -> bool {
        self.is_any_disabled(&MISCOUNTING)
    }

    fn senders(&self, among: ReplicaSet, to: ReplicaId, kind: MessageKind) -> ReplicaSet {
        select(among, &|from| self.reaches(from, to, kind))
    }

    /// The first op that neither a replica nor its primary knows to be committed, and whether it is a handover.
    fn next_op(&self, replica: &Replica) -> (Op, bool) {
        let state = self
            .simulator
            .group(self.primary_of(replica.view()), self.group);
        let state = state.as_ref().map(|it| it.borrow());
        let primary = state.as_ref().map_or(replica, |it| &it.replica);
        let next = primary.commit_max().max(replica.commit_max()).next();
        (next, primary.is_sealed() && primary.log().head() == next)
    }

    /// The last op that a replica can ack, if its disk sets a limit.
    fn disk_limit(&self, replica: &Replica) -> Option<Op> {
        let id = replica.config().replica;
        let can_fsync = self.can(id, Ability::Fsync);
        (!can_fsync || !self.can(id, Ability::Allocate))
            .then(|| replica.last_ackable(can_fsync, self.next_op(replica).1))
    }

    /// The members whose disks keep them from acking a new op.
    pub(super) fn blocked(&self) -> ReplicaSet {
        self.those(&|it| {
            self.disk_limit(it)
                .is_some_and(|last| last < self.next_op(it).0 || last < it.ack_limit())
        })
    }

    /// The members whose disks and links let them ack for this primary, once they are in its view.
    pub(crate) fn ackers(&self, primary: ReplicaId) -> ReplicaSet {
        let able = self.senders(self.running.without(self.blocked()), primary, PrepareOk);
        select(able, &|to| self.reaches(primary, to, Prepare))
    }

    /// Those of them that are in its view, and will stay there.
    pub(super) fn followers(&self, primary: &Replica) -> ReplicaSet {
        let (id, now) = (primary.config().replica, self.simulator.tick().0);
        // A brief clog only delays acks, unless enough backups time out in it for a view change.
        let leaving = self.those(&|it| {
            let link = (Process::Replica(id), Process::Replica(it.config().replica));
            let mut timers = it.timers().iter(self.simulator.world().ticks());
            let timeout = timers.find(|it| it.0 == Timer::HeartbeatWait);
            let due = now + timeout.map_or(0, |it| it.1);
            link.0 != link.1 && self.simulator.network().is_clogged(due, link)
        });
        let joined = self.those(&|it| {
            // A repair may have to read the primary's disk.
            let can_catch_up =
                it.log().held_through() >= it.log().head() || self.can(id, Ability::Read);
            (it.status(), it.view()) == (Status::Normal, primary.view()) && can_catch_up
        });
        let followers = self.ackers(id).intersection(joined);
        match leaving.len() >= self.quorums.view_change {
            true => followers.without(leaving),
            false => followers,
        }
    }

    pub(super) fn has_quorum(&self, primary: &Replica) -> bool {
        self.followers(primary).len() >= self.quorums.replication
    }

    /// The quorum that no member can get while the faults last, with the most that any one can count on.
    pub(super) fn missing_quorum(&self, it: Evidence) -> Option<Blocker> {
        // A misconfigured replica may commit in a cluster of its own, unless it is still rebuilding.
        let strangers = select(self.all, &|id| !self.can(id, Ability::Join));
        let wiped = self.those(&|it| it.status() == Status::Rebuilding && !it.has_rebuild_log());
        if self.may_miscount() || !strangers.without(wiped).is_empty() {
            return None;
        }
        let running = self.running.without(strangers);
        let voters = running.without(select(wiped, &|id| {
            self.in_flight(id, StartView).is_empty()
        }));
        if !voters.iter().any(|id| self.can_lead(voters, id)) {
            let most = voters.iter().map(|id| self.voters_for(voters, id).len());
            let it = it.share(most.max().unwrap_or(0), self.quorums.view_change);
            return Some(it.by(self.all).is(Kind::TooFewToElect));
        }
        // A primary can rebuild the wiped replicas.
        let (need, mut most) = (self.quorums.replication, 0);
        for id in running.iter().filter(|&id| self.can_lead(running, id)) {
            let able = self.senders(
                select(running, &|from| self.may_ever_ack(from, id)),
                id,
                PrepareOk,
            );
            let acked = self.replica(id).and_then(|it| it.acks().next());
            let sent = self
                .in_flight(id, PrepareOk)
                .union(acked.unwrap_or_default().1);
            if able.union(sent).len() >= need {
                return None;
            }
            most = most.max(able.len());
        }
        Some(it.by(self.all).share(most, need).is(Kind::TooFewToCommit))
    }

    fn can_change_view(&self, id: ReplicaId) -> bool {
        self.can(id, Ability::Fsync) || self.is_any_disabled(&SKIP_PERSISTING)
    }

    /// The voters that can get a DoViewChange to this member.
    fn voters_for(&self, voters: ReplicaSet, id: ReplicaId) -> ReplicaSet {
        let has_persisted = |voter| {
            self.replica(voter).is_some_and(|it| {
                it.is_durable()
                    && it.status() == Status::ViewChange
                    && self.primary_of(it.view()) == id
            })
        };
        select(voters, &|it| {
            self.reaches(it, id, DoViewChange) && (self.can_change_view(it) || has_persisted(it))
        })
    }

    /// Whether a member is a primary, or could collect enough logs to become one.
    fn can_lead(&self, voters: ReplicaSet, id: ReplicaId) -> bool {
        let logs = || {
            self.voters_for(voters, id)
                .union(self.in_flight(id, DoViewChange))
        };
        let has_logs = match self.replica(id) {
            Some(it) if it.leads() && (it.is_durable() || it.status() == Status::Normal) => {
                return true;
            }
            Some(it) if it.is_primary() && it.status() == Status::ViewChange => {
                it.leads() || logs().union(it.do_view_change_senders()).len() >= it.logs_needed()
            }
            // It may be about to start its configuration's first view.
            None if self.newest_view.configuration() > 1 => true,
            _ => logs().len() >= self.quorums.view_change,
        };
        has_logs && self.can_change_view(id)
    }

    /// Whether a member could store and ack the next op of this primary, present or future.
    fn may_ever_ack(&self, id: ReplicaId, primary: ReplicaId) -> bool {
        let (Some(replica), Some(leader)) = (self.replica(id), self.replica(primary)) else {
            return self.can_change_view(id);
        };
        // A primary that has not learned of a commit collects the acks for that op again.
        let source = self.primary_of(leader.view());
        let next = match self.running.contains(source) && self.reaches(source, primary, Commit) {
            true => self.next_op(&leader).0,
            false => leader.commit_max().next(),
        };
        // A checkpoint that has got its space completes, although the disk is full.
        let snapshots = journal::zone(self.group, Zone::Snapshots);
        let is_stuck = !self.can(id, Ability::Fsync)
            || self.simulator.world().disk(id).has_refused(&snapshots);
        let limit = self.disk_limit(&replica).filter(|_| is_stuck);
        let can_receive = |to| {
            let peers = self.running.without(ReplicaSet::one(to));
            [Prepare, RepairPrepare].into_iter().any(|kind| {
                !self.senders(peers, to, kind).is_empty() || !self.in_flight(to, kind).is_empty()
            })
        };
        let open = next.max(self.next_op(&replica).0);
        let [ours, theirs] =
            [&replica, &leader].map(|it| it.log().prepare(open).map(|it| it.header.checksum));
        // The WAL of a `replicated` group can supply ops that the log has dropped.
        let has_op = replica.acks_from_memory()
            || ours.is_some() && (ours == theirs || can_receive(primary));
        // Only its primary can start a view on a backup.
        let has_joined = leader.leads() && replica.log_view() == leader.view();
        (id == primary || has_op || can_receive(id))
            && (has_joined || self.reaches(primary, id, StartView))
            && limit.is_none_or(|last| last.max(replica.commit_max()) >= next)
            && (self.can_change_view(id) || leader.leads() && leader.view() == replica.view())
    }

    /// A merge needs a quorum of logs that lost nothing in a restart, or else every log.
    pub(super) fn missing_witnesses(&self, mut it: Evidence) -> Option<Blocker> {
        (it.who, it.others) = (
            self.those(&|it| !it.is_trusted()),
            self.all.without(self.running),
        );
        let may_start = self.those(&|replica| {
            let id = replica.config().replica;
            let sent = self
                .in_flight(id, DoViewChange)
                .union(self.in_flight(id, StartView));
            let heard = sent.union(replica.do_view_change_senders());
            let is_first =
                replica.is_primary() && replica.is_trusted() && replica.logs_needed() == 1;
            replica.leads()
                || replica.status() == Status::Normal
                || is_first
                || !heard.intersection(it.others).is_empty()
        });
        let is_stuck = !it.who.is_empty()
            && !it.others.is_empty()
            && self.running.without(it.who).len() < self.quorums.view_change
            && may_start.union(self.arriving()).is_empty();
        is_stuck.then(|| it.is(Kind::TooFewTrusted))
    }
}
