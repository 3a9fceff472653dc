//! What a replica knows of the phase it is in: of its present view and status, and of nothing else. A new phase
//! begins with none of it. Must never hold what a view or a status outlives.

use std::collections::VecDeque;
use std::rc::Rc;

use crate::ids::{Incarnation, Op, ReplicaId};
use crate::vsr::message::DoViewChange;
use crate::vsr::normal::acks::AcksOwed;
use crate::vsr::replica_set::ReplicaSet;
use crate::vsr::view_change::lagging_primary::PrimaryLag;

/// What belongs to one view and status alone.
#[derive(Default)]
pub(super) struct Phase {
    // Leaving the view.
    pub(super) leave: LeaveVotes,
    pub(super) has_voted: bool,
    /// The life in which the primary of our view was last heard.
    pub(super) primary_life: Incarnation,
    pub(super) primary_lag: Option<PrimaryLag>,

    // Choosing the log of the next one.
    pub(super) brought: Vec<Option<(Incarnation, Rc<DoViewChange>)>>,
    /// Votes were sent again since the view was entered: whose log is not here may be down.
    pub(super) has_waited: bool,
    pub(super) is_chosen: bool,
    pub(super) is_announced: bool,

    // Asking who leads.
    pub(super) probe_attempts: u32,
    /// Probes since the last message from any peer.
    pub(super) silent_probes: u32,
    pub(super) behind_of: Op,

    // Acknowledging, and leading.
    pub(super) acks_owed: AcksOwed,
    /// Holders of each op above `commit_max`, at the primary.
    pub(super) acks: VecDeque<ReplicaSet>,
    pub(super) resend_attempts: u32,
    pub(super) has_abdicated: bool,
}

impl Phase {
    pub(super) fn new(replica_count: u8) -> Self {
        Self {
            brought: vec![None; usize::from(replica_count)],
            ..Self::default()
        }
    }
}

/// Votes to leave the current view: when each sender was last heard casting one.
#[derive(Debug, Default)]
pub(super) struct LeaveVotes {
    heard: [Option<u64>; crate::ids::REPLICAS_MAX as usize],
}

impl LeaveVotes {
    /// Senders whose vote is younger than the expiry.
    pub(super) fn counting(&self, now: u64, expiry_ticks: u32) -> ReplicaSet {
        let mut set = ReplicaSet::default();
        for (replica, heard) in (0_u8..).map(ReplicaId).zip(self.heard) {
            if heard.is_some_and(|heard| now < heard + u64::from(expiry_ticks)) {
                set.insert(replica);
            }
        }
        set
    }

    pub(super) fn record(&mut self, from: ReplicaId, now: u64) {
        self.heard[usize::from(from.0)] = Some(now);
    }

    pub(super) fn withdraw(&mut self, from: ReplicaId) {
        self.heard[usize::from(from.0)] = None;
    }
}
