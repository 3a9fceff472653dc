//! Remembers whose acks committed each recent op, so that the page can draw its quorum.

use std::collections::VecDeque;

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Op, ReplicaId, Tick};

const COMMITS_KEPT: usize = 256;

/// The first commit of an op. A later primary may commit it again, with other acks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct CountedAcks {
    pub(crate) op: Op,
    pub(crate) tick: Tick,
    /// Includes the primary, if its own write had completed.
    pub(crate) from: ReplicaSet,
}

#[derive(Default)]
pub(crate) struct Commits {
    /// In ascending order.
    pub(crate) recent: VecDeque<CountedAcks>,
    /// The acks that each primary has for its uncommitted ops.
    pending: Vec<(ReplicaId, Op, ReplicaSet)>,
}

impl Commits {
    pub(super) fn observe(&mut self, replica: ReplicaId, tick: Tick, event: &ProtocolEvent) {
        match *event {
            ProtocolEvent::AckCounted { op, from, .. } => {
                let mut pending = self.pending.iter_mut();
                match pending.find(|it| (it.0, it.1) == (replica, op)) {
                    Some((.., acks)) => *acks = acks.with(from),
                    None => self.pending.push((replica, op, ReplicaSet::one(from))),
                }
            }
            ProtocolEvent::CommitAdvanced { commit_max } => self.commit(replica, tick, commit_max),
            ProtocolEvent::ViewEntered { .. } | ProtocolEvent::ConfigurationEntered { .. } => {
                self.pending.retain(|it| it.0 != replica);
            }
            _ => {}
        }
    }

    fn commit(&mut self, primary: ReplicaId, tick: Tick, commit_max: Op) {
        let first = self.recent.back().map_or(1, |last| last.op.0 + 1);
        for op in (first..=commit_max.0).map(Op) {
            let counted = self.pending.iter().find(|it| (it.0, it.1) == (primary, op));
            let from = counted.map_or(ReplicaSet::NONE, |it| it.2);
            if self.recent.len() == COMMITS_KEPT {
                self.recent.pop_front();
            }
            self.recent.push_back(CountedAcks { op, tick, from });
        }
        self.pending
            .retain(|it| it.0 != primary || it.1 > commit_max);
    }
}
