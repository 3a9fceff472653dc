//! Remembers recent view changes, truncations, recoveries, repair requests and handled messages for the page. It
//! exists only in runs that record every event, and nothing in a run depends on it.

use std::collections::VecDeque;
use std::ops::Range;
use std::rc::Rc;

use serde::Serialize;
use vsr::entry::Header;
use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};
use vsr::ids::{Checksum, GroupId, Op, REPLICAS_MAX, ReplicaId, Tick, View};
use vsr::observed::{Fact, MergeAttempt, Misreport};
use vsr::shard::observed::{Observed, RecoveredSlot};
use vsr::written::Asked;

use super::commits::Commits;
use super::waits::{Waited, Waits};
use crate::trace::{Event, EventKind};

const VIEW_CHANGES_KEPT: usize = 16;
const ASKED_KEPT: usize = 4_096;
const DROPPED_KEPT: usize = 256;
pub(super) const HANDLED_KEPT: usize = 2_048;

#[derive(Default)]
pub(crate) struct Mechanisms {
    groups: Vec<(GroupId, GroupMechanisms)>,
    pub(super) handled: VecDeque<Handled>,
    pub(super) waits: Waits,
}

/// A message that a replica took from its inbox.
pub(crate) struct Handled {
    pub(crate) replica: ReplicaId,
    pub(crate) frame: Checksum,
    /// The numbers of the events that it emitted in response.
    pub(crate) events: Range<u64>,
}

#[derive(Default)]
pub(crate) struct GroupMechanisms {
    /// In ascending view order.
    pub(crate) view_changes: Vec<ViewChange>,
    pub(crate) dropped: Vec<(ReplicaId, Tick, Rc<Header>)>,
    /// Each replica's last boot from disk.
    pub(crate) recoveries: Vec<(ReplicaId, Tick, Vec<RecoveredSlot>)>,
    /// Each replica's last request for entries or a snapshot.
    pub(crate) fetches: Vec<Fetch>,
    pub(crate) commits: Commits,
    /// The latest questions to written rules.
    pub(crate) asked: VecDeque<(ReplicaId, Tick, Asked)>,
}

#[derive(Default)]
pub(crate) struct ViewChange {
    pub(crate) view: View,
    pub(crate) attempt: Option<MergeAttempt>,
    /// The tick of the last attempt, or of the view change's beginning.
    pub(crate) tick: Tick,
    pub(crate) misreports: Vec<Misreport>,
    pub(crate) is_forfeited: bool,
    /// When the primary broadcast StartView.
    pub(crate) started: Option<Tick>,
}

/// A request for the ops `from..=through`, by log repair or state transfer.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct Fetch {
    pub(crate) replica: ReplicaId,
    /// `None` while a state transfer has no source yet.
    pub(crate) peer: Option<ReplicaId>,
    pub(crate) is_snapshot: bool,
    pub(crate) from: Op,
    pub(crate) through: Op,
    pub(crate) tick: Tick,
    /// How many requests in a row have started at `from`, since the replica booted.
    attempts: u32,
    /// How many of those a peer has served.
    served: u32,
    /// The last op that any of those responses covered, or zero.
    served_through: Op,
    /// The most ops in one response. Filled in when it is read, like `needed`.
    pub(crate) limit: u32,
    /// The last op that the replica knows of and lacks, or zero.
    pub(crate) needed: Op,
}

impl Mechanisms {
    pub(crate) fn of(&self, group: GroupId) -> Option<&GroupMechanisms> {
        let found = self.groups.iter().find(|(id, _)| *id == group);
        found.map(|(_, mechanisms)| mechanisms)
    }

    fn entry(&mut self, group: GroupId) -> &mut GroupMechanisms {
        let found = self.groups.iter().position(|(id, _)| *id == group);
        let index = found.unwrap_or(self.groups.len());
        if found.is_none() {
            self.groups.push((group, GroupMechanisms::default()));
        }
        &mut self.groups[index].1
    }

    pub(super) fn drop_group(&mut self, group: GroupId) {
        self.groups.retain(|(id, _)| *id != group);
        self.waits.drop_group(group);
    }

    pub(super) fn observe_event(&mut self, event: &Event) {
        if let EventKind::Crashed { replica, .. } | EventKind::Stopped { replica, .. } = event.kind
        {
            self.waits.interrupt(replica, event.tick);
        }
        let EventKind::Noted {
            replica,
            group,
            ref note,
        } = event.kind
        else {
            return;
        };
        let tick = event.tick;
        self.entry(group).commits.observe(replica, tick, note);
        let (peer, is_snapshot, from, through) = match *note {
            ProtocolEvent::ViewEntered { view, .. } => {
                self.entry(group).view_change(view, tick);
                return;
            }
            ProtocolEvent::ConfigurationEntered { view, .. }
                if view.members(REPLICAS_MAX).contains(replica) =>
            {
                self.entry(group).view_change(view, tick);
                return;
            }
            ProtocolEvent::Forfeited { view, .. } => {
                self.entry(group).view_change(view, tick).is_forfeited = true;
                return;
            }
            ProtocolEvent::ViewStarted { view, .. } => {
                self.entry(group).view_change(view, tick).started = Some(tick);
                return;
            }
            ProtocolEvent::Booted { .. } => {
                return self.entry(group).fetches.retain(|it| it.replica != replica);
            }
            ProtocolEvent::RepairServed {
                to, from, through, ..
            } => {
                let mut fetches = self.entry(group).fetches.iter_mut();
                if let Some(fetch) =
                    fetches.find(|it| (it.replica, it.from) == (to, from) && !it.is_snapshot)
                {
                    fetch.served += 1;
                    fetch.served_through = fetch.served_through.max(through);
                }
                return;
            }
            ProtocolEvent::RepairRequested { to, from, through } => {
                (Some(to), false, from, through)
            }
            ProtocolEvent::State(SnapshotEvent::TransferStarted { wanted, .. }) => {
                (None, true, Op(1), wanted)
            }
            ProtocolEvent::State(SnapshotEvent::TransferPinned { op, from, .. }) => {
                (Some(from), true, Op(1), op)
            }
            _ => return,
        };
        let fetches = &mut self.entry(group).fetches;
        let known = fetches
            .iter()
            .position(|it| (it.replica, it.is_snapshot) == (replica, is_snapshot));
        let last = known.map(|index| fetches.remove(index));
        let repeated = last
            .filter(|last| last.from == from && !is_snapshot)
            .unwrap_or_default();
        fetches.push(Fetch {
            replica,
            peer,
            is_snapshot,
            from,
            through,
            tick,
            attempts: repeated.attempts + 1,
            ..repeated
        });
    }

    pub(super) fn observe(
        &mut self,
        replica: ReplicaId,
        group: GroupId,
        (tick, next_event): (Tick, u64),
        it: Observed,
    ) {
        let owner = (replica, group);
        let group = self.entry(group);
        match it {
            Observed::DiskBegan(work, view) => {
                self.waits.begin(owner, view, Waited::Disk(work), tick)
            }
            Observed::DiskEnded(work) => {
                self.waits
                    .end(owner, &|open| open == Waited::Disk(work), tick)
            }
            Observed::Awaits(next) => {
                self.waits
                    .end(owner, &|open| matches!(open, Waited::Peers(_)), tick);
                if let Some((wait, view)) = next {
                    self.waits
                        .begin(owner, Some(view), Waited::Peers(wait), tick);
                }
            }
            Observed::Replica(Fact::Merge(attempt)) => {
                let change = group.view_change(attempt.view, tick);
                // A primary that restarts collects logs again, but never gets to start the view twice.
                if change.started.is_none() {
                    change.tick = tick;
                    change.attempt = Some(*attempt);
                }
            }
            Observed::Replica(Fact::Misreport(report)) => {
                let reports = &mut group.view_change(report.view, tick).misreports;
                if reports.iter().all(|known| known.sent != report.sent) {
                    reports.push(*report);
                }
            }
            Observed::Replica(Fact::Asked(asked)) => {
                if group.asked.len() == ASKED_KEPT {
                    group.asked.pop_front();
                }
                group.asked.push_back((replica, tick, asked));
            }
            Observed::Replica(Fact::Dropped(header)) => {
                if group.dropped.len() == DROPPED_KEPT {
                    group.dropped.remove(0);
                }
                group.dropped.push((replica, tick, header));
            }
            Observed::Handling(frame) => {
                if self.handled.len() == HANDLED_KEPT {
                    self.handled.pop_front();
                }
                self.handled.push_back(Handled {
                    replica,
                    frame,
                    events: next_event..next_event,
                });
            }
            Observed::Handled => {
                if let Some(last) = self.handled.back_mut() {
                    last.events.end = next_event;
                }
            }
            Observed::Recovery(slots) => {
                group.recoveries.retain(|(id, ..)| *id != replica);
                group.recoveries.push((replica, tick, slots));
            }
        }
    }
}

impl GroupMechanisms {
    fn view_change(&mut self, view: View, tick: Tick) -> &mut ViewChange {
        let changes = &mut self.view_changes;
        if changes.iter().all(|it| it.view != view) {
            if changes.len() == VIEW_CHANGES_KEPT {
                changes.remove(0);
            }
            let change = ViewChange {
                view,
                tick,
                ..ViewChange::default()
            };
            changes.insert(changes.partition_point(|it| it.view < view), change);
        }
        let index = changes.partition_point(|it| it.view < view);
        &mut changes[index]
    }
}
