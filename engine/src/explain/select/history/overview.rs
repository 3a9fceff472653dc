//! The history of a violation that is not about one op: faults, view changes, and the main
//! decisions of the replicas involved.

use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};
use vsr::ids::View;

use super::{History, HistoryLine};
use crate::explain::index::Index;
use crate::oracle::{Invariant, Violation};
use crate::run::Simulation;
use crate::scenario::Verb;
use crate::trace::{Actor, EventKind, is_major};

const LINES_MAX: usize = 9;

/// Lines kept from just before the departure, however long ago it was.
const LINES_BEFORE_DEPARTURE: usize = 3;

/// What a line means for a stall.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    /// A fault whose effect outlasts it, because it destroyed data.
    Loss,
    /// Any other fault, or its end.
    Fault,
    Decision,
    /// The quiesce phase ends faults, but a stall that outlasts it began earlier.
    Healing,
}

impl Role {
    fn of(kind: &EventKind) -> Self {
        match kind {
            EventKind::Acted(act) => match act.action.verb {
                Verb::Settle => Self::Healing,
                _ if act.by == Actor::Settle => Self::Healing,
                Verb::Wipe(_) | Verb::CorruptSnapshot(_) | Verb::Boot(..) => Self::Loss,
                _ => Self::Fault,
            },
            EventKind::Crashed {
                writes_torn: 1.., ..
            } => Self::Loss,
            EventKind::Crashed { .. } | EventKind::Stopped { .. } => Self::Fault,
            _ => Self::Decision,
        }
    }
}

#[derive(Default)]
pub(super) struct Overview {
    lines: Vec<HistoryLine>,
    /// One for each line.
    roles: Vec<Role>,
    newest_view: View,
}

impl Overview {
    /// The events that its index must also keep.
    pub(super) fn events_for(invariant: Invariant) -> fn(&EventKind) -> bool {
        fn is_wanted(kind: &EventKind) -> bool {
            use ProtocolEvent::{Booted, LogAdopted, RepairRequested};
            is_major(kind)
                || matches!(
                    kind,
                    EventKind::Acted(_)
                        | EventKind::Noted {
                            note: Booted { .. } | LogAdopted { .. } | RepairRequested { .. },
                            ..
                        }
                )
        }
        match invariant {
            Invariant::Linearizability => {
                |it| is_wanted(it) || matches!(it, EventKind::Replied { .. })
            }
            _ => is_wanted,
        }
    }

    pub(super) fn of(sim: &Simulation, index: &Index, violation: &Violation) -> Self {
        let mut this = Self::default();
        for event in &index.events {
            if !this.is_relevant(&event.kind, violation) {
                continue;
            }
            let new = HistoryLine::of(sim, event);
            let mut recent = this.lines.iter_mut().rev().take(LINES_MAX / 2);
            match recent.find(|line| line.text == new.text) {
                // A retry shares the line of its first attempt, but each fault gets its own.
                Some(line) if event.kind.group().is_some() => line.events.push(event.number),
                _ => {
                    this.lines.push(new);
                    this.roles.push(Role::of(&event.kind));
                }
            }
        }
        this
    }

    fn is_relevant(&mut self, kind: &EventKind, violation: &Violation) -> bool {
        let (replica, note) = match kind {
            EventKind::Noted { replica, note, .. } => (*replica, note),
            EventKind::Replied { .. } => return violation.property == Invariant::Linearizability,
            EventKind::Violated(_) => return false,
            // These are too small for the timeline, but enough to stall a group.
            EventKind::Acted(act) if violation.property.is_liveness() => {
                use Verb::{Delay, DelayExactly, Drop, Filter, Set};
                let is_small = matches!(
                    act.action.verb,
                    Delay(..) | DelayExactly(..) | Drop(_) | Filter(..) | Set(..)
                );
                return is_small || is_major(kind);
            }
            other => return is_major(other),
        };
        let is_involved = violation.replicas.contains(replica);
        let is_alone = is_involved && violation.replicas.len() == 1;
        match note {
            ProtocolEvent::ViewEntered { view, .. } => {
                let is_new = *view > self.newest_view;
                self.newest_view = self.newest_view.max(*view);
                is_new || is_alone
            }
            ProtocolEvent::PrimaryStalled { .. } => true,
            ProtocolEvent::LeaveVoted { .. }
            | ProtocolEvent::State(SnapshotEvent::TransferStarted { .. }) => is_involved,
            ProtocolEvent::Booted { .. }
            | ProtocolEvent::LogAdopted { .. }
            | ProtocolEvent::RepairRequested { .. } => is_alone,
            _ => is_major(kind),
        }
    }

    /// Keeps how a stall began, rather than the timeouts that repeat until it is reported: the last
    /// losses and faults, and the decisions around the last of them. Beside the history of a stuck
    /// op, it keeps fewer.
    pub(super) fn stall_summary(&self, violation: &Violation, has_op: bool) -> History {
        let [losses, faults, before, after] = if has_op { [2, 2, 0, 0] } else { [3, 4, 2, 4] };
        let last = match violation.property {
            Invariant::Convergence => 0,
            // The votes that deposed the primary.
            Invariant::StablePrimary => 4,
            _ => 1,
        };
        let with_role = |role| (0..self.roles.len()).filter(move |&it| self.roles[it] == role);
        let onset = with_role(Role::Fault)
            .next_back()
            .max(with_role(Role::Loss).next_back());
        let decisions = || with_role(Role::Decision);
        let mut kept: Vec<usize> = decisions().rev().take(last).collect();
        kept.extend(
            decisions()
                .rev()
                .filter(|&it| Some(it) < onset)
                .take(before),
        );
        kept.extend(decisions().filter(|&it| Some(it) > onset).take(after));
        kept.extend(with_role(Role::Loss).rev().take(losses));
        kept.extend(with_role(Role::Fault).rev().take(faults));
        let lines = self
            .lines
            .iter()
            .enumerate()
            .filter(|it| kept.contains(&it.0));
        let lines: Vec<HistoryLine> = lines.map(|it| it.1.clone()).collect();
        History {
            group: Some(violation.group),
            omitted: self.lines.len() - lines.len(),
            lines,
            ..History::default()
        }
    }

    /// Keeps the last lines, and those just before event number `departure`.
    pub(super) fn summary(&self, violation: &Violation, departure: Option<u64>) -> History {
        let is_earlier = |line: &HistoryLine| line.events.first().copied() < departure;
        let before = self.lines.partition_point(is_earlier);
        let last = self.lines.len().saturating_sub(LINES_MAX);
        let context = before.saturating_sub(LINES_BEFORE_DEPARTURE).min(last)..before.min(last);
        let mut lines = self.lines[context.clone()].to_vec();
        lines.extend_from_slice(&self.lines[last + context.len()..]);
        History {
            group: Some(violation.group),
            omitted: self.lines.len() - lines.len(),
            lines,
            ..History::default()
        }
    }
}
