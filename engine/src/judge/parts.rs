//! Records when each part of a lesson's goal holds.

use serde::Serialize;
use vsr::ids::ReplicaId;
use vsr::machine::codec::pinned_text;

use super::GoalTracker;
use crate::scenario::ObservedCluster;
use crate::scenario::challenge::lesson::{GoalPart, PartTerm, WriteFact};
use crate::sim::Simulator;
use crate::sim::requests::{RequestState, TrackedRequest};

/// The first and last tick of a stretch in which a part of the goal held.
#[derive(Clone, Copy, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct PartSpan {
    pub(crate) part: usize,
    from: u64,
    to: u64,
}

#[derive(Default)]
pub(crate) struct PartLog {
    pub(crate) parts: Vec<GoalPart>,
    pub(crate) spans: Vec<PartSpan>,
}

impl PartLog {
    /// Call this after every tick from the end of the setup on.
    pub(super) fn observe(&mut self, simulator: &Simulator, goal: &GoalTracker, is_reached: bool) {
        let tick = simulator.tick().0;
        let holds = |term: &PartTerm| match term {
            PartTerm::Goal => is_reached,
            PartTerm::Other(term) => goal.holds(term, simulator),
            PartTerm::Write(fact) => {
                let record = simulator.record();
                let requests = record.tracker.requests().iter();
                let mut writes = requests.filter(|it| {
                    pinned_text(&it.body).is_some() && simulator.group_ids().contains(&it.group)
                });
                writes.any(|write| is_true_of(*fact, write, simulator))
            }
        };
        for (part, GoalPart { terms, .. }) in self.parts.iter().enumerate() {
            if !terms.iter().all(holds) {
                continue;
            }
            match self.spans.iter_mut().rfind(|span| span.part == part) {
                Some(span) if span.to + 1 == tick => span.to = tick,
                _ => self.spans.push(PartSpan {
                    part,
                    from: tick,
                    to: tick,
                }),
            }
        }
    }
}

fn is_true_of(fact: WriteFact, write: &TrackedRequest, simulator: &Simulator) -> bool {
    let (group, client) = (write.group, write.client);
    let mut replicas = (0..simulator.current_settings().cluster.replicas).map(ReplicaId);
    let acked = write
        .reply
        .as_ref()
        .map(|(reply, _)| (reply.op, reply.checksum));
    let has_it = |id| acked.is_some_and(|entry| simulator.has_write(id, group, entry));
    match (fact, acked) {
        (WriteFact::Sent, _) | (WriteFact::Acked, Some(_)) => true,
        (WriteFact::Unanswered, _) => {
            let replied = ObservedCluster::client(simulator, group, client).replied;
            write.is_sent
                && write.state == RequestState::Pending
                && replicas
                    .any(|id| ObservedCluster::executed(simulator, group, id, client) > replied)
        }
        (_, None) => false,
        (WriteFact::Lone, _) => replicas.filter(|&id| has_it(id)).count() == 1,
        (WriteFact::Unsynced, Some((op, _))) => {
            !replicas.any(|id| simulator.is_on_disk(group, id, op))
        }
        (WriteFact::Missed, _) => replicas.any(|id| {
            let replica = simulator.replica(group, id);
            replica.up && replica.primary && !has_it(id)
        }),
    }
}
