//! Replica state that is reset whenever the replica enters a view or adopts a view's log.

use std::collections::VecDeque;
use std::rc::Rc;

use crate::ids::{Incarnation, Op, REPLICAS_MAX, ReplicaId};
use crate::protocol::events::reason::MergeOutcome;
use crate::protocol::message::{DoViewChange, Request};
use crate::protocol::normal::abdication::{CatchUpProgress, PrimaryVote};
use crate::protocol::normal::acks::PendingAcks;
use crate::protocol::normal::stable_commit::CommitReports;
use crate::protocol::recovery::rebuilding::RebuildRequest;
use crate::protocol::replica_set::ReplicaSet;
use crate::protocol::view_change::lagging_primary::PrimaryLag;

/// The state that lasts only until the replica enters a view or adopts a view's log.
#[derive(Default)]
pub(super) struct Phase {
    // Voting to leave the view.
    pub(super) leave_votes: LastSeen,
    pub(super) own_vote: OwnVote,
    pub(super) primary_lag: Option<PrimaryLag>,
    pub(super) primary_vote: Option<PrimaryVote>,
    /// The highest op in a Prepare from the current primary.
    pub(super) newest_prepare: Op,
    /// Until this tick, only an op that serves a client withdraws our vote.
    pub(super) vote_held_until: u64,
    pub(super) catch_up: CatchUpProgress,

    // Choosing the log of a new view.
    /// The latest DoViewChange from each replica, with its sender's incarnation.
    pub(super) do_view_changes: Vec<Option<(Incarnation, Rc<DoViewChange>)>>,
    pub(super) stage: ViewChangeStage,
    /// The outcome of the last attempt to merge them.
    pub(super) merge: Option<MergeOutcome>,
    /// How often our DoViewChange was due again, which measures the wait for the remaining logs.
    pub(super) log_resends: u32,

    // Probing for the current view.
    pub(super) probe_attempts: u32,
    /// Probes since the last message from any peer.
    pub(super) silent_probes: u32,
    /// The highest op known to be in the view's log. The replica lags if its head is lower.
    pub(super) known_view_head: Op,

    // Rebuilding wiped peers.
    /// On the primary, the request that last raised each peer's incarnation in this view.
    pub(super) granted: [RebuildRequest; REPLICAS_MAX as usize],

    // Sending and counting acks.
    pub(super) pending_acks: PendingAcks,
    /// On the primary, the replicas that have acked each op above `commit_max`.
    pub(super) acks: VecDeque<ReplicaSet>,
    pub(super) resend_attempts: u32,
    pub(super) commit_reports: CommitReports,
    /// On the primary, the requests that wait for room in the pipeline or the WAL, oldest first.
    pub(super) queued_requests: VecDeque<Rc<Request>>,
}

impl Phase {
    pub(super) fn new(replica_count: u8) -> Self {
        Self {
            do_view_changes: vec![None; usize::from(replica_count)],
            ..Self::default()
        }
    }
}

/// This replica's own vote to leave the current view.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum OwnVote {
    #[default]
    NotCast,
    Cast,
    /// Cast by a primary that has also stopped its heartbeats.
    Abdicated,
}

/// A new primary's progress in starting its view. A backup never gets past collecting.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum ViewChangeStage {
    /// Collecting DoViewChange messages.
    #[default]
    Collecting,
    /// A log could be chosen, but the remaining ones may nack an op that cannot be fetched.
    AwaitingRest,
    /// The merged log is installed, and is being persisted.
    LogChosen,
    /// The log is durable, and StartView has been broadcast.
    Announced,
}

impl ViewChangeStage {
    pub(super) fn has_chosen_log(self) -> bool {
        matches!(self, Self::LogChosen | Self::Announced)
    }
}

/// For each replica, the tick of its latest message of some kind, such as a vote.
#[derive(Debug, Default)]
pub(super) struct LastSeen {
    seen_at: [Option<u64>; crate::ids::REPLICAS_MAX as usize],
}

impl LastSeen {
    /// Returns the replicas whose latest message is more recent than `expiry_ticks`.
    pub(super) fn unexpired(&self, now: u64, expiry_ticks: u32) -> ReplicaSet {
        let mut set = ReplicaSet::default();
        for (replica, seen_at) in (0_u8..).map(ReplicaId).zip(self.seen_at) {
            if seen_at.is_some_and(|seen_at| now < seen_at + u64::from(expiry_ticks)) {
                set.insert(replica);
            }
        }
        set
    }

    pub(super) fn record(&mut self, from: ReplicaId, now: u64) {
        self.seen_at[usize::from(from.0)] = Some(now);
    }

    pub(super) fn withdraw(&mut self, from: ReplicaId) {
        self.seen_at[usize::from(from.0)] = None;
    }
}
