//! Tracks replicas that were booted with an explicit cluster size. Such a replica computes
//! primaries and quorums from that size, so the descriptions of its events must do the same.

use super::event::{Event, EventKind};
use crate::ids::ReplicaId;
use crate::scenario::Verb;

/// The history of boots that overrode the cluster size.
#[derive(Debug, Default)]
pub(super) struct Rosters {
    started: Vec<Started>,
    /// The replica and cluster size of the latest `boot` action, until that replica restarts.
    asked: Option<(ReplicaId, u8)>,
}

#[derive(Debug)]
struct Started {
    number: u64,
    replica: ReplicaId,
    /// `None` if the replica booted with the real cluster size.
    count: Option<u8>,
}

impl Rosters {
    pub(super) fn observe(&mut self, event: &Event) {
        match &event.kind {
            EventKind::Acted(act) => {
                self.asked = match act.action.verb {
                    Verb::Boot(replica, count) => Some((replica, count)),
                    _ => None,
                };
            }
            EventKind::Restarted { replica, .. } => {
                let requested = self
                    .asked
                    .take()
                    .filter(|(requested, _)| requested == replica);
                let was_overridden = self.started.iter().any(|start| start.replica == *replica);
                if requested.is_some() || was_overridden {
                    self.started.push(Started {
                        number: event.number,
                        replica: *replica,
                        count: requested.map(|(_, count)| count),
                    });
                }
            }
            _ => {}
        }
    }

    /// Returns the overridden cluster size that `replica` was using at event `number`, if any.
    pub(super) fn count_of(&self, replica: ReplicaId, number: u64) -> Option<u8> {
        let mut before = self.started.iter().rev();
        before
            .find(|start| start.replica == replica && start.number <= number)?
            .count
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{Incarnation, Tick};
    use crate::scenario::Action;
    use crate::trace::{Act, Actor};

    #[test]
    fn cluster_size_override_lasts_until_the_next_restart() {
        let mut overrides = Rosters::default();
        let acted = |text| {
            EventKind::Acted(Box::new(Act {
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
        let counts = (0..7).map(|number| overrides.count_of(ReplicaId(1), number));
        let expected = [None, None, None, Some(5), Some(5), None, None];
        assert!(counts.eq(expected));
        assert_eq!(overrides.count_of(ReplicaId(2), 4), None);
    }
}
