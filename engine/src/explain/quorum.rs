//! Finds when the lasting faults left a group without a quorum.

use std::ops::Range;

use super::footprint::{Footprint, is_blocking};
use crate::collections::sort_by_key;
use crate::ids::{Process, ReplicaId, Tick, View};
use crate::run::Simulation;
use crate::scenario::Run;
use crate::sim::faults::incidents::Incident;
use crate::trace::course::{Course, Step};

/// Later losses within one wait are not told, and neither are further faults within one loss.
const LOSSES_MAX: usize = 2;
const FAULTS_MAX: usize = 12;

pub(super) struct QuorumLoss {
    pub(super) from: Tick,
    pub(super) until: Option<Tick>,
    /// The ids of the faults that took out a member meanwhile, or without which there was a quorum.
    pub(super) faults: Vec<u32>,
}

/// The losses that lasted into these ticks of a client's course. None if faults of that time have been forgotten.
pub(super) fn quorum_losses(
    sim: &Simulation,
    course: &Course,
    ticks: Range<Tick>,
) -> Vec<QuorumLoss> {
    let (run, log) = (sim.run(), &sim.simulator().fault_log().incidents);
    let mut losses: Vec<QuorumLoss> = Vec::new();
    if log.forgotten_until >= Some(ticks.start) {
        return losses;
    }
    let blocks = |it: &&Incident| it.fault.is_some_and(|it| is_blocking(it.kind));
    let incidents = Vec::from_iter(
        log.iter()
            .filter(|it| it.overlaps(ticks.start, ticks.end))
            .filter(blocks),
    );
    let mut changes = Vec::new();
    for incident in &incidents {
        changes.push(incident.from);
        changes.extend(incident.healed.iter().map(|it| it.1).chain(incident.until));
    }
    sort_by_key(&mut changes, |&tick| tick);
    changes.dedup();
    for tick in changes.into_iter().filter(|&tick| tick <= ticks.end) {
        let view = view_at(course, tick).unwrap_or(run.first_view());
        let mut active = incidents.clone();
        active.retain(|it| it.from <= tick && it.until.is_none_or(|end| tick < end));
        let is_lost = !has_quorum(run, view, tick, &active);
        if is_lost && losses.len() < LOSSES_MAX && losses.iter().all(|it| it.until.is_some()) {
            losses.push(QuorumLoss {
                from: tick,
                until: None,
                faults: Vec::new(),
            });
        }
        match losses.last_mut().filter(|it| it.until.is_none()) {
            Some(loss) if is_lost => loss.add_faults(run, view, tick, &active),
            Some(_) if tick < ticks.start => losses.clear(),
            Some(loss) => loss.until = Some(tick),
            None => {}
        }
    }
    losses
}

impl QuorumLoss {
    fn add_faults(&mut self, run: &Run, view: View, tick: Tick, active: &[&Incident]) {
        let count = run.cluster.replicas;
        for &incident in active {
            if self.faults.len() == FAULTS_MAX || self.faults.contains(&incident.id) {
                continue;
            }
            let footprint = Footprint::of(incident, count);
            let others = Vec::from_iter(active.iter().copied().filter(|&it| it != incident));
            if view.members(count).iter().any(|it| footprint.takes_out(it))
                || has_quorum(run, view, tick, &others)
            {
                self.faults.push(incident.id);
            }
        }
    }
}

/// The last view that had started.
fn view_at(course: &Course, tick: Tick) -> Option<View> {
    let started = course
        .steps
        .iter()
        .rev()
        .find_map(|&(at, step)| match step {
            Step::Started(_, view) if at <= tick => Some(view),
            _ => None,
        });
    started.or(course.view)
}

/// Whether the primary reaches a replication quorum, or any member also reaches a view-change quorum.
fn has_quorum(run: &Run, view: View, tick: Tick, blocking: &[&Incident]) -> bool {
    let count = run.cluster.replicas;
    let (members, quorums) = (
        view.members(count),
        run.deployment().quorums_in(view, count),
    );
    // The fault of a replica targets that replica twice.
    let is_free = |from: ReplicaId, to: ReplicaId| {
        let target = (Process::Replica(from), Process::Replica(to));
        !blocking.iter().any(|it| it.covers(target, tick))
    };
    let healthy = || members.iter().filter(|&it| is_free(it, it));
    healthy().any(|hub| {
        let needed = if hub == view.primary(count) {
            quorums.replication
        } else {
            quorums.for_progress()
        };
        healthy()
            .filter(|&peer| is_free(hub, peer) && is_free(peer, hub))
            .count()
            >= usize::from(needed)
    })
}
