//! Tracks the configuration of each replica, and the replicas that were booted with an explicit cluster size. A replica
//! computes primaries and quorums from these, so the descriptions of its events must do the same.

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GroupId, Process, ReplicaId, View};
use vsr::message::Message;

use super::event::{Event, EventKind};
use crate::scenario::Verb;

/// The history of boots that overrode the cluster size, and of configurations with listed members.
#[derive(Debug, Default)]
pub(super) struct ClusterSizeOverrides {
    boots: Vec<Boot>,
    /// The replica and cluster size of the latest `boot` action, until that replica restarts.
    pending: Option<(ReplicaId, u8)>,
    /// View 0 of each configuration that a replica has been in, with the number of its first event there.
    configurations: Vec<(u64, (ReplicaId, GroupId), View)>,
}

#[derive(Debug)]
struct Boot {
    event_number: u64,
    replica: ReplicaId,
    /// `None` if the replica booted with the real cluster size.
    replica_count: Option<u8>,
}

impl ClusterSizeOverrides {
    pub(super) fn observe(&mut self, event: &Event) {
        match &event.kind {
            EventKind::Acted(sourced) => {
                self.pending = match sourced.action.verb {
                    Verb::Boot(replica, count) => Some((replica, count)),
                    _ => None,
                };
            }
            EventKind::Restarted { replica, .. } => {
                let requested = self
                    .pending
                    .take()
                    .filter(|(requested, _)| requested == replica);
                let was_overridden = self.boots.iter().any(|start| start.replica == *replica);
                if requested.is_some() || was_overridden {
                    self.boots.push(Boot {
                        event_number: event.number,
                        replica: *replica,
                        replica_count: requested.map(|(_, count)| count),
                    });
                }
            }
            &EventKind::Noted {
                replica,
                group,
                note:
                    ProtocolEvent::Booted { view, .. }
                    | ProtocolEvent::ViewEntered { view, .. }
                    | ProtocolEvent::ConfigurationEntered { view, .. },
            } => self.note_view(event.number, (replica, group), view),
            // A new group reports no boot, so its first primary is known only by what it sends.
            EventKind::Sent { frame, .. } => {
                if let (Process::Replica(from), Message::Prepare { .. }) =
                    (frame.from, &frame.message)
                {
                    self.note_view(event.number, (from, frame.group), frame.view);
                }
            }
            _ => {}
        }
    }

    fn note_view(&mut self, number: u64, member: (ReplicaId, GroupId), view: View) {
        if view.is_packed() && self.configuration_at(member, number) != Some(view.base()) {
            self.configurations.push((number, member, view.base()));
        }
    }

    /// Returns view 0 of the configuration that a replica was in at event `number`, if it has named one.
    pub(super) fn configuration_at(
        &self,
        member: (ReplicaId, GroupId),
        number: u64,
    ) -> Option<View> {
        let mut before = self.configurations.iter().rev();
        Some(before.find(|it| it.1 == member && it.0 <= number)?.2)
    }

    /// Returns the overridden cluster size that `replica` was using at event `number`, if any.
    pub(super) fn size_at(&self, replica: ReplicaId, number: u64) -> Option<u8> {
        let mut before = self.boots.iter().rev();
        before
            .find(|start| start.replica == replica && start.event_number <= number)?
            .replica_count
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::Action;
    use crate::trace::{Actor, SourcedAction};
    use vsr::ids::{Incarnation, Tick};

    #[test]
    fn cluster_size_override_lasts_until_the_next_restart() {
        let mut overrides = ClusterSizeOverrides::default();
        let acted = |text| {
            EventKind::Acted(Box::new(SourcedAction {
                action: Action::from_text(text).unwrap(),
                by: Actor::Person,
            }))
        };
        let restarted = |replica| EventKind::Restarted {
            replica: ReplicaId(replica),
            incarnation: Incarnation(2),
        };
        let happened = [
            acted("restart.1"),
            restarted(1),
            acted("boot.1.5"),
            restarted(1),
            acted("restart.1"),
            restarted(1),
        ];
        for (number, kind) in (0..).zip(happened) {
            let (tick, step) = (Tick(1), 1);
            overrides.observe(&Event {
                number,
                tick,
                step,
                kind,
            });
        }
        let counts = (0..7).map(|number| overrides.size_at(ReplicaId(1), number));
        let expected = [None, None, None, Some(5), Some(5), None, None];
        assert!(counts.eq(expected));
        assert_eq!(overrides.size_at(ReplicaId(2), 4), None);
    }
}
