//! Remembers each group's latest commit and view change decisions, for the diagnosis of a stall.

use vsr::events::protocol::{MergeOutcome, ProtocolEvent};
use vsr::events::reason::RequestDropped;
use vsr::ids::{CLIENTS_MAX, GroupId, Op, REPLICAS_MAX, ReplicaId, RequestNumber, Tick, View};
use vsr::io::Status;

use super::Record;

/// A replica that lacks an op this long after its commit is lagging, and not just waiting for a packet.
const LAG_TICKS: u64 = 40;

#[derive(Clone, Copy, Default)]
pub(crate) struct Progress {
    /// The tick of the last commit.
    pub(crate) committed_at: Tick,
    /// The primary that made the last commit, and the op that it committed.
    pub(crate) committed: Option<(ReplicaId, Op)>,
    /// Two commits at least [`LAG_TICKS`] apart, the later one first.
    sampled: [(Tick, Op); 2],
    /// The view that the last handover names.
    pub(crate) first_view: Option<View>,
    pub(crate) abdicated_at: Tick,
    pub(crate) abdicated_by: ReplicaId,
    /// The last tick in which a replica began a view change, and the highest view entered in it.
    pub(crate) entered: (Tick, View),
    /// The outcome of the last attempt to merge logs, in the highest view that had one.
    pub(crate) merge: Option<(View, MergeOutcome)>,
    /// The highest view that has started, after view 0.
    pub(crate) started: Option<StartedView>,
    /// When the last handover was prepared, and the view that it names, until a view of that configuration starts.
    sealed: Option<(Tick, View)>,
    /// The ticks from the last completed handover to the first view after it.
    pub(crate) pause: Option<(Tick, Tick)>,
    /// By client, the last request that a primary in normal status dropped without having prepared it.
    pub(crate) dropped: [(Tick, ReplicaId, RequestNumber); CLIENTS_MAX as usize],
}

#[derive(Clone, Copy)]
pub(crate) struct StartedView {
    pub(crate) view: View,
    pub(crate) primary: ReplicaId,
    pub(crate) tick: Tick,
    pub(crate) head: Op,
    pub(crate) first_commit: Option<Op>,
}

impl Progress {
    /// How many committed ops a log that ends at `held` lacks. Zero if they are all recent.
    pub(crate) fn lag(&self, held: Op, now: Tick) -> u64 {
        let newest = self.committed.map_or(Op(0), |it| it.1);
        let commits = [
            (self.committed_at, newest),
            self.sampled[0],
            self.sampled[1],
        ];
        let is_late = commits
            .iter()
            .any(|&(at, op)| op > held && at.0 + LAG_TICKS <= now.0);
        if is_late {
            newest.0.saturating_sub(held.0)
        } else {
            0
        }
    }
}

impl Record {
    pub(crate) fn progress(&self, group: GroupId) -> Progress {
        self.progress.get(&group).copied().unwrap_or_default()
    }

    #[inline]
    pub(super) fn note_progress(
        &mut self,
        replica: ReplicaId,
        group: GroupId,
        event: &ProtocolEvent,
    ) {
        if matches!(
            event,
            ProtocolEvent::CommitAdvanced { .. }
                | ProtocolEvent::Abdicated { .. }
                | ProtocolEvent::ViewEntered { .. }
                | ProtocolEvent::HandoverPrepared { .. }
                | ProtocolEvent::ConfigurationEntered { .. }
                | ProtocolEvent::Merged { .. }
                | ProtocolEvent::RequestDropped { .. }
                | ProtocolEvent::ViewStarted { .. }
        ) {
            self.update_progress(replica, group, event);
        }
    }

    fn update_progress(&mut self, replica: ReplicaId, group: GroupId, event: &ProtocolEvent) {
        let (progress, tick) = (self.progress.entry(group).or_default(), self.tick);
        match *event {
            // A deposed primary that wakes up can still commit an old op.
            ProtocolEvent::CommitAdvanced { commit_max }
                if progress.started.is_some_and(|it| it.primary != replica)
                    && progress.committed.is_some_and(|it| it.1 > commit_max) => {}
            ProtocolEvent::CommitAdvanced { commit_max } => {
                progress.committed_at = tick;
                if progress.sampled[0].0.0 + LAG_TICKS <= tick.0 {
                    progress.sampled = [(tick, commit_max), progress.sampled[0]];
                }
                progress.committed = Some((replica, commit_max));
                if let Some(started) = progress.started.as_mut().filter(|it| it.primary == replica)
                {
                    started.first_commit.get_or_insert(commit_max);
                }
            }
            ProtocolEvent::RequestDropped {
                client,
                request,
                reason,
            } => {
                let is_routine = match reason {
                    RequestDropped::NotPrimary { primary, status } => {
                        (primary, status) != (replica, Status::Normal)
                    }
                    _ => matches!(reason, RequestDropped::InFlight { .. }),
                };
                if !is_routine && let Some(last) = progress.dropped.get_mut(usize::from(client.0)) {
                    *last = (tick, replica, request);
                }
            }
            ProtocolEvent::Abdicated { .. } => {
                (progress.abdicated_at, progress.abdicated_by) = (tick, replica)
            }
            ProtocolEvent::ViewEntered { view, .. } => {
                progress.entered = progress.entered.max((tick, view));
            }
            ProtocolEvent::ConfigurationEntered { view, .. }
                if view.members(REPLICAS_MAX).contains(replica) =>
            {
                progress.entered = progress.entered.max((tick, view));
            }
            ProtocolEvent::HandoverPrepared { first, .. } => {
                progress.first_view = Some(first);
                (progress.sealed, progress.pause) = (Some((tick, first)), None)
            }
            ProtocolEvent::Merged { view, outcome }
                if progress.merge.is_none_or(|it| it.0 <= view) =>
            {
                progress.merge = Some((view, outcome));
            }
            ProtocolEvent::ViewStarted { view, head, .. }
                if progress.started.is_none_or(|it| it.view < view) =>
            {
                if let Some((from, _)) = progress.sealed.take_if(|it| it.1 <= view) {
                    progress.pause = Some((from, tick));
                }
                progress.started = Some(StartedView {
                    view,
                    primary: replica,
                    tick,
                    head,
                    first_commit: None,
                });
            }
            _ => {}
        }
    }
}
