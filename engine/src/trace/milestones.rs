//! Picks out the moments that deserve a viewer's attention: the phases of a view change, truncations,
//! repairs, recoveries, changes of members and violations. The page slows down for each.

use std::collections::VecDeque;

use serde::Serialize;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GroupId, Op, Process, ReplicaId, Tick, View};

use super::event::{Event, EventKind};
use super::moment::MomentKind;
use super::text::Row;
use crate::process_set::ProcessSet;

const KEPT_MAX: usize = 256;

/// Timeouts, repairs and violations come in bursts. Within this many ticks, only the first counts.
const BURST_TICKS: u64 = 200;

/// What a [`Milestone`] marks. The first six are the phases of a view change, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum MilestoneKind {
    /// A replica is the first to vote to leave its view.
    Timeout,
    /// A replica is the first to enter the new view.
    Votes,
    /// The first DoViewChange is sent to the new primary.
    DoViewChange,
    /// The new primary chooses the log.
    Merge,
    StartView,
    /// The new primary commits for the first time.
    FirstCommit,
    Truncation,
    /// A log repair or a state transfer begins, or a state transfer ends.
    Repair,
    /// A restarted replica boots, or returns to normal status.
    Recovery,
    Violation,
    /// A primary prepares the op that ends its configuration.
    Handover,
    /// A replica is the first to enter a new configuration.
    Configuration,
}

/// An event that deserves a viewer's attention.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Milestone {
    pub(crate) kind: MilestoneKind,
    /// For a phase of a view change or a change of members, the view that it leads to.
    pub(crate) view: Option<View>,
    pub(crate) row: Row,
    /// A few words, without a full stop.
    pub(crate) title: String,
    /// The ops that it is about, most important first.
    pub(crate) ops: Vec<Op>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Entry {
    pub(crate) kind: MilestoneKind,
    pub(crate) view: Option<View>,
    /// The event's number.
    pub(crate) number: u64,
    pub(crate) group: GroupId,
    tick: Tick,
    replica: Option<ReplicaId>,
    /// Whether it ends a repair or a recovery.
    is_end: bool,
}

/// The view to which a step of a view change or of a change of members leads.
fn target_view(event: &ProtocolEvent) -> Option<View> {
    match *event {
        ProtocolEvent::LeaveVoted { view, .. } => Some(View(view.0.saturating_add(1))),
        ProtocolEvent::ViewEntered { view, .. }
        | ProtocolEvent::HandoverPrepared { first: view, .. }
        | ProtocolEvent::ConfigurationEntered { view, .. }
        | ProtocolEvent::Merged { view, .. }
        | ProtocolEvent::ViewStarted { view, .. } => Some(view),
        _ => None,
    }
}

/// The latest milestones of a run.
#[derive(Debug, Default)]
pub(crate) struct Milestones {
    entries: VecDeque<Entry>,
    /// The replicas that have ever restarted. The first boot is not a recovery.
    restarted: ProcessSet,
}

impl Milestones {
    /// The milestones from event number `first` on, oldest first.
    pub(crate) fn since(&self, first: u64) -> impl Iterator<Item = &Entry> {
        let start = self.entries.partition_point(|entry| entry.number < first);
        self.entries.range(start..)
    }

    pub(crate) fn of_event(&self, number: u64) -> Option<&Entry> {
        self.since(number).next().filter(|it| it.number == number)
    }

    pub(super) fn observe(&mut self, event: &Event) {
        if let EventKind::Restarted { replica, .. } = event.kind {
            self.restarted.insert(Process::Replica(replica));
        }
        let Some(entry) = self.candidate(event).filter(|entry| self.is_new(entry)) else {
            return;
        };
        if self.entries.len() == KEPT_MAX {
            self.entries.pop_front();
        }
        self.entries.push_back(entry);
    }

    fn candidate(&self, event: &Event) -> Option<Entry> {
        let (moment, group) = (MomentKind::of(&event.kind)?, event.kind.group()?);
        let (replica, mut view) = match &event.kind {
            EventKind::Noted { replica, note, .. } => (Some(*replica), target_view(note)),
            EventKind::Sent { frame, .. } => (None, Some(frame.view)),
            _ => (None, None),
        };
        let latest = |kind| {
            let mut entries = self.entries.iter().rev();
            entries.find(|it| it.kind == kind && it.group == group && it.replica == replica)
        };
        let kind = match moment {
            MomentKind::Timeout => MilestoneKind::Timeout,
            MomentKind::ViewChange => MilestoneKind::Votes,
            MomentKind::LogSent => MilestoneKind::DoViewChange,
            MomentKind::Merge => MilestoneKind::Merge,
            MomentKind::StartView => MilestoneKind::StartView,
            MomentKind::Commit => {
                view = latest(MilestoneKind::StartView)?.view;
                MilestoneKind::FirstCommit
            }
            MomentKind::Truncation => MilestoneKind::Truncation,
            MomentKind::Repair | MomentKind::Repaired => MilestoneKind::Repair,
            MomentKind::Recovery if self.restarted.contains(replica?.into()) => {
                MilestoneKind::Recovery
            }
            MomentKind::Joined if !latest(MilestoneKind::Recovery)?.is_end => {
                MilestoneKind::Recovery
            }
            MomentKind::Handover => MilestoneKind::Handover,
            MomentKind::Configuration => MilestoneKind::Configuration,
            MomentKind::Violation => MilestoneKind::Violation,
            _ => return None,
        };
        let is_end = matches!(moment, MomentKind::Repaired | MomentKind::Joined);
        Some(Entry {
            kind,
            view,
            number: event.number,
            group,
            tick: event.tick,
            replica,
            is_end,
        })
    }

    /// Whether no earlier milestone already stands for this one.
    fn is_new(&self, new: &Entry) -> bool {
        let earlier = self.entries.iter().rev();
        // A log that is sent after the merge is no phase of the view change.
        let is_late =
            |kind| (kind, new.kind) == (MilestoneKind::Merge, MilestoneKind::DoViewChange);
        let mut alike = earlier
            .filter(|old| (old.kind == new.kind || is_late(old.kind)) && old.group == new.group);
        !alike.any(|old| {
            let is_burst = new.tick.0 - old.tick.0 < BURST_TICKS;
            match new.kind {
                // A vote can be withdrawn, so one view can time out again later.
                MilestoneKind::Timeout => is_burst && old.view >= new.view,
                MilestoneKind::Votes
                | MilestoneKind::DoViewChange
                | MilestoneKind::Merge
                | MilestoneKind::StartView
                | MilestoneKind::FirstCommit => old.view >= new.view,
                MilestoneKind::Truncation => old.tick == new.tick && old.replica == new.replica,
                MilestoneKind::Repair | MilestoneKind::Violation => {
                    is_burst && old.replica == new.replica && old.is_end == new.is_end
                }
                MilestoneKind::Configuration => old.view >= new.view.map(View::base),
                MilestoneKind::Recovery | MilestoneKind::Handover => false,
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::MilestoneKind::{self, *};
    use crate::testing::simulate;

    fn kinds(url: &str, ticks: u32) -> Vec<MilestoneKind> {
        let milestones = simulate(url, ticks).milestones(0);
        milestones.iter().map(|it| it.kind).collect()
    }

    #[test]
    fn a_fault_free_run_has_no_milestones() {
        assert_eq!(kinds("v=1", 600), []);
    }

    #[test]
    fn a_failover_has_each_phase_once_and_in_order() {
        for replicas in [3, 5] {
            let mut kinds = kinds(&format!("v=1&replicas={replicas}&act=100.crash.0"), 1_500);
            kinds.retain(|&kind| kind != Repair);
            let phases = [Timeout, Votes, DoViewChange, Merge, StartView, FirstCommit];
            assert_eq!(kinds, phases, "{replicas} replicas");
        }
    }

    #[test]
    fn a_change_of_members_has_each_phase_once_and_in_order() {
        let mut kinds = kinds("v=1&replicas=5&members=012&act=100.members.134", 1_500);
        kinds.retain(|&kind| kind != Repair);
        let phases = [Handover, Configuration, Merge, StartView, FirstCommit];
        assert_eq!(kinds, phases);
    }

    #[test]
    fn milestones_name_no_protocol_fields() {
        let milestones = simulate("v=1&story=raft", 1_500).milestones(0);
        for kind in [DoViewChange, Recovery, Truncation] {
            assert!(milestones.iter().any(|it| it.kind == kind), "{kind:?}");
        }
        for text in milestones.iter().map(|it| &it.row.text) {
            let fields = ["log_view", "nack", "due in", "incarnation"];
            assert!(!fields.iter().any(|it| text.contains(it)), "{text}");
        }
    }

    #[test]
    fn a_restart_marks_the_boot_the_return_and_one_repair() {
        let kinds = kinds("v=1&act=100.crash.2_500.restart.2", 900);
        assert_eq!(kinds, [Recovery, Recovery, Repair]);
    }
}
