//! What a replica is waiting for, and what it can still do with a faulty disk. Only observers ask.

use crate::ids::{ClientId, Incarnation, Op, View};
use crate::protocol::ReplicaSet;
use crate::protocol::events::reason::{AbdicationCause, MergeOutcome};
use crate::protocol::io::Status;
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::Replica;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Awaited {
    Superblock,
    /// After a wipe, a primary's log and the responses that confirm it.
    Rebuild,
    /// After a restart, a response to its probes.
    CurrentView,
    StartView,
    /// As new primary, what its merge lacks.
    Merge(MergeOutcome),
    /// As primary, what it would abdicate for.
    Primary(AbdicationCause),
    Snapshot,
    Entry(Op),
    /// It has this committed op, but has not executed it.
    Execution(Op),
    Fsync(Op),
    Checkpoint,
    Commit(Op),
}

/// What a replica needs from its peers. Unlike [`Awaited`], it stays the same while the responses come in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PeerWait {
    Acks(Op),
    Votes,
    Logs,
    /// A copy of this op, or a quorum of nacks.
    Verdict(Op),
    StartView,
    CurrentView,
    Rebuild,
    Snapshot,
    Entries,
}

impl Replica {
    /// An observed shard asks after every input, so an up-to-date replica answers without reading its log.
    pub(crate) fn peer_wait(&self) -> Option<PeerWait> {
        let is_complete = !self.needs_snapshot() && self.log.held_through() >= self.last_known_op();
        if self.status() == Status::Normal && is_complete {
            let acks = self.acks().next().map(|(op, _)| PeerWait::Acks(op));
            return self.has_voted().then_some(PeerWait::Votes).or(acks);
        }
        Some(
            match self
                .awaited()
                .filter(|_| self.is_durable() && !self.is_spare())?
            {
                Awaited::Rebuild => PeerWait::Rebuild,
                Awaited::CurrentView => PeerWait::CurrentView,
                Awaited::StartView => PeerWait::StartView,
                Awaited::Merge(outcome) => {
                    outcome.awaited().map_or(PeerWait::Logs, PeerWait::Verdict)
                }
                Awaited::Primary(AbdicationCause::MissingAcks { op, .. }) => PeerWait::Acks(op),
                Awaited::Snapshot => PeerWait::Snapshot,
                Awaited::Entry(_) => PeerWait::Entries,
                _ => return None,
            },
        )
    }

    /// The last op of its view's log that it has heard of.
    pub fn last_known_op(&self) -> Op {
        self.log
            .head()
            .max(self.commit_max)
            .max(self.phase.known_view_head)
    }

    /// The view, log view and incarnation in its last fsynced superblock.
    pub(crate) fn saved_state(&self) -> (View, View, Incarnation) {
        (
            self.durable.view,
            self.durable.log_view,
            self.durable.incarnation,
        )
    }

    /// The first thing that keeps this replica from being up to date in normal status.
    pub fn awaited(&self) -> Option<Awaited> {
        let (head, held) = (self.log.head(), self.log.held_through());
        let is_changing = self.status() == Status::ViewChange;
        if is_changing && self.is_primary() && !self.leads() {
            let (have, need) = (self.do_view_change_senders().len(), self.logs_needed());
            let votes = (have < need).then_some(MergeOutcome::AwaitingVotes { have, need });
            return Some(
                self.phase
                    .merge
                    .or(votes)
                    .map_or(Awaited::Superblock, Awaited::Merge),
            );
        }
        if self.is_normal_primary()
            && let Some(cause) = self.waiting_op().or_else(|| self.idle_stall())
        {
            return Some(Awaited::Primary(cause));
        }
        // Scanning the log comes last, because a lagging replica is asked after every input.
        let mut ops = (self.log.floor().0 + 1..=head.0).map(Op);
        Some(if self.is_rebuilding() && !self.rebuild.has_target() {
            Awaited::Rebuild
        } else if !self.is_durable() {
            Awaited::Superblock
        } else if self.is_recovering() {
            Awaited::CurrentView
        } else if is_changing && !self.is_primary() {
            Awaited::StartView
        } else if self.needs_snapshot() {
            Awaited::Snapshot
        } else if held >= self.journal_limit() {
            Awaited::Checkpoint
        } else if held < self.last_known_op() {
            Awaited::Entry(held.next())
        } else if self.commit_min < self.commit_max {
            Awaited::Execution(self.commit_min.next())
        } else if let Some(op) = ops.find(|&op| !self.log.is_synced(op)) {
            Awaited::Fsync(op)
        } else if head > self.ack_limit() {
            Awaited::Checkpoint
        } else if self.commit_max < head {
            Awaited::Commit(self.commit_max.next())
        } else {
            return None;
        })
    }

    /// The last op that it could execute without fetching anything.
    pub fn complete_through(&self) -> Op {
        match self.needs_snapshot() {
            true => self.commit_min,
            false => self.log.held_through(),
        }
    }

    /// Whether it has chosen its view's log as that view's primary.
    pub fn leads(&self) -> bool {
        let is_in_view = matches!(self.status(), Status::Normal | Status::ViewChange);
        is_in_view && self.is_primary() && self.log_view == self.view
    }

    /// The number of logs that the primary of its view must merge.
    pub fn logs_needed(&self) -> u8 {
        let quorums = self
            .mutations
            .weaken(self.merge_quorums(), self.member_count());
        quorums.view_change
    }

    /// The senders of the collected logs that may have lost acked ops.
    pub fn untrusted_senders(&self) -> ReplicaSet {
        let logs = &self.phase.do_view_changes;
        let senders = self.do_view_change_senders().iter();
        senders
            .filter(|id| {
                logs[usize::from(id.0)]
                    .as_ref()
                    .is_some_and(|it| !it.1.trusted)
            })
            .collect()
    }

    pub fn has_queued(&self, client: ClientId) -> bool {
        self.phase
            .queued_requests
            .iter()
            .any(|it| it.client == client)
    }

    /// The last op that it can ack without a checkpoint, and unless `can_fsync`, without an fsync.
    pub fn last_ackable(&self, can_fsync: bool, is_handover: bool) -> Op {
        let skips = |rule| self.mutations.contains(rule);
        let is_from_memory =
            self.acks_from_memory() && (!is_handover || skips(Mutation::AckHandoverFromMemory));
        if skips(Mutation::AckBeforeSync) {
            return Op(u64::MAX);
        }
        if can_fsync || is_from_memory || skips(Mutation::AckFromPageCache) {
            return self.ack_limit();
        }
        let mut ops = (self.log.floor().0 + 1..=self.log.head().0).map(Op);
        let synced = ops.rfind(|&op| self.log.is_synced(op));
        synced.unwrap_or(self.log.floor()).min(self.ack_limit())
    }
}
