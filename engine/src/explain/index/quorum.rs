//! The losses of the quorum during a wait, as the diagnosis saw them, and the faults that had a part in them.

use vsr::ReplicaSet;
use vsr::ids::{Process, Tick};

use crate::diagnosis::quorum_log::QuorumLoss;
use crate::run::Simulation;
use crate::scenario::fault::Impact;
use crate::sim::faults::incidents::Incident;
use crate::trace::facts::view_sought;
use crate::trace::outage::Wait;

pub(crate) struct QuorumLosses {
    pub(crate) all: Vec<QuorumLoss>,
    /// Of every view in the wait.
    members: ReplicaSet,
    /// The start and end of the wait.
    ticks: (Tick, Tick),
}

impl QuorumLosses {
    pub(crate) fn of(sim: &Simulation, wait: &Wait) -> Self {
        let (record, count) = (sim.record(), sim.run().cluster.replicas);
        let mut members = record
            .facts
            .view_before(wait)
            .unwrap_or(sim.run().first_view())
            .members(count);
        for view in record
            .facts
            .notable(wait)
            .into_iter()
            .filter_map(view_sought)
        {
            members = members.union(view.members(count));
        }
        if !wait.is_answered && sim.groups().contains(&wait.group) {
            members = members.union(sim.members_in(wait.group));
        }
        Self {
            all: sim.quorum_log.during(wait.group, wait.from, wait.until()),
            members,
            ticks: (wait.from, wait.until()),
        }
    }

    /// Whether a fault blocked a member, or a link between two, while the client waited without a quorum.
    pub(crate) fn involve(&self, incident: &Incident) -> bool {
        let impact = incident.fault.map(|it| it.kind.impact());
        let is_member = |it: Process| it.replica().is_some_and(|id| self.members.contains(id));
        let is_during = |loss: &QuorumLoss| {
            incident.overlaps(
                loss.from.max(self.ticks.0),
                loss.until.unwrap_or(self.ticks.1),
            )
        };
        matches!(
            impact,
            Some(Impact::Prevents(_) | Impact::Disconnects | Impact::Interrupts)
        ) && incident
            .targets
            .iter()
            .any(|it| is_member(it.0) && is_member(it.1))
            && self.all.iter().any(is_during)
    }
}
