//! Remembers when the diagnosis of each group was "No quorum", so that the facts of an outage can quote it.

use vsr::ReplicaSet;
use vsr::ids::{GroupId, Process, ReplicaId, Tick};
use vsr::io::Status;

use super::members::{Members, longest_wait};
use crate::scenario::fault::Ability::{Allocate, Fsync, Join, Run};
use crate::sim::Simulator;
use crate::sim::network::BRIEF_CLOG_TICKS;

/// A group is diagnosed for this long after each fault, while messages are still in flight, and once a request has
/// waited longer.
const SETTLING_TICKS: u64 = 20;

const POLL_TICKS: u64 = 5;

#[derive(Clone, Copy, Debug)]
pub(crate) struct QuorumLoss {
    pub(crate) group: GroupId,
    pub(crate) from: Tick,
    pub(crate) until: Option<Tick>,
}

#[derive(Debug, Default)]
pub(crate) struct QuorumLog {
    /// Oldest first.
    losses: Vec<QuorumLoss>,
    events_seen: u64,
    is_polled: bool,
    is_stopped: bool,
    /// The last change of the faults, and the [`unimpaired_machines`] since then.
    unimpaired: Option<(Tick, ReplicaSet)>,
}

impl QuorumLog {
    /// The losses that lasted beyond `from`, and had begun by `until`.
    pub(crate) fn during(&self, group: GroupId, from: Tick, until: Tick) -> Vec<QuorumLoss> {
        let mut losses = self.losses.clone();
        losses.retain(|it| {
            it.group == group && it.from <= until && it.until.is_none_or(|end| end > from)
        });
        losses
    }

    /// Saves the cost of the log in a replay that will not read it.
    pub(crate) fn stop(&mut self) {
        self.is_stopped = true;
    }

    /// Also diagnoses ticks without events, in which a clog can end. The replay must then skip no tick.
    pub(crate) fn poll(&mut self) {
        self.is_polled = true;
    }

    /// Call it after each tick. Unless it is polled, it ignores those without events, so skipping idle ticks makes no difference.
    #[inline]
    pub(crate) fn observe(&mut self, simulator: &Simulator) {
        let faults = simulator.fault_log();
        let has_had_faults = faults.changed_at.0 > 0 || faults.frequent_since.is_some();
        if !faults.is_kept() || !has_had_faults || self.is_stopped {
            return;
        }
        let events = simulator.record().recorder().next_number();
        let is_due = self.is_polled && simulator.tick().0.is_multiple_of(POLL_TICKS);
        if std::mem::replace(&mut self.events_seen, events) < events || is_due {
            if self.unimpaired.is_none_or(|it| it.0 != faults.changed_at) {
                self.unimpaired = Some((faults.changed_at, unimpaired_machines(simulator)));
            }
            for &group in simulator.group_ids() {
                self.observe_group(simulator, group);
            }
        }
    }

    fn observe_group(&mut self, simulator: &Simulator, group: GroupId) {
        let (now, changed_at) = (simulator.tick(), simulator.fault_log().changed_at);
        let last = self.losses.iter_mut().rfind(|it| it.group == group);
        let was_lost = last.as_ref().is_some_and(|it| it.until.is_none());
        let is_recent = |tick: Tick| now.0 <= tick.0 + SETTLING_TICKS;
        let is_serving = || longest_wait(simulator, group).is_none_or(|it| is_recent(it.1));
        if !was_lost && !is_recent(changed_at) && is_serving() {
            return;
        }
        let unimpaired = self.unimpaired.unwrap_or_default().1;
        let is_lost = !has_healthy_quorum(simulator, group, unimpaired)
            && Members::new(simulator, group).lacks_quorum();
        match last {
            _ if is_lost == was_lost => {}
            Some(loss) if was_lost => loss.until = (!is_clog_ending(simulator)).then_some(now),
            // Without a new fault, the quorum had only seemed to return, as while a wiped replica boots.
            Some(loss) if loss.until >= Some(changed_at) && loss.until.is_some_and(is_recent) => {
                loss.until = None
            }
            _ => self.losses.push(QuorumLoss {
                group,
                from: now,
                until: None,
            }),
        }
    }
}

/// The machines that have no fault that could keep them from acking or voting.
fn unimpaired_machines(simulator: &Simulator) -> ReplicaSet {
    let machines = ReplicaSet::first(simulator.current_settings().cluster.replicas);
    let is_unimpaired = |&id: &ReplicaId| {
        let faults = simulator.faults_of(id);
        [Run, Join, Fsync, Allocate]
            .iter()
            .all(|&it| faults.allows(it))
    };
    machines.iter().filter(is_unimpaired).collect()
}

/// Whether an `unimpaired` member has open links to enough others to commit, and to become primary unless it already is. That
/// rules out "No quorum", at a fraction of the cost of a diagnosis.
fn has_healthy_quorum(simulator: &Simulator, group: GroupId, unimpaired: ReplicaSet) -> bool {
    let (network, now) = (simulator.network(), simulator.tick().0);
    let voters = simulator.voters(group);
    let quorums = simulator.effective_quorums_of(voters);
    let states = simulator.member_views(group);
    let is_healthy = |&id: &ReplicaId| {
        let state = &states[usize::from(id.0)];
        state.up && state.status != Status::Rebuilding && state.view >= voters.view
    };
    let healthy: ReplicaSet = unimpaired
        .intersection(voters.members)
        .iter()
        .filter(is_healthy)
        .collect();
    let is_open =
        |from, to| network.blocks_nothing(now, Process::Replica(from), Process::Replica(to));
    for id in healthy.iter() {
        let state = &states[usize::from(id.0)];
        let is_primary = state
            .view
            .primary(simulator.current_settings().cluster.replicas)
            == id;
        let needed = match state.status {
            Status::Normal if is_primary && state.log_view == state.view => quorums.replication,
            // Its merge may need more logs than a quorum.
            Status::ViewChange if is_primary => continue,
            _ => quorums.for_progress(),
        };
        let is_linked =
            |&other: &ReplicaId| other == id || is_open(id, other) && is_open(other, id);
        if healthy.len() >= needed
            && healthy
                .iter()
                .filter(is_linked)
                .nth(usize::from(needed).saturating_sub(1))
                .is_some()
        {
            return true;
        }
    }
    false
}

/// The diagnosis counts on a link shortly before its clog ends, but the quorum is not connected until then.
fn is_clog_ending(simulator: &Simulator) -> bool {
    let now = simulator.tick().0;
    let is_inner = |it: &(Process, Process)| it.0.replica().and(it.1.replica()).is_some();
    let mut incidents = simulator.fault_log().incidents.iter();
    incidents.any(|it| {
        it.until
            .is_some_and(|end| now < end.0 && end.0 <= now + BRIEF_CLOG_TICKS)
            && it.targets.iter().any(is_inner)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{simulation_from_run, swept};

    fn compare_with_diagnosis(seeds: std::ops::Range<u64>) {
        let (mut healthy, mut lost) = (0, 0);
        for seed in seeds {
            let swept = swept(seed);
            let mut sim = simulation_from_run(swept.simulation().run().clone());
            while sim.now() < swept.simulation().now().min(Tick(1_500)) {
                sim.tick();
                let (simulator, now) = (sim.simulator(), sim.now());
                let unimpaired = unimpaired_machines(simulator);
                let kept = sim
                    .quorum_log
                    .unimpaired
                    .filter(|it| it.0 == simulator.fault_log().changed_at);
                assert!(
                    kept.is_none_or(|it| it.1 == unimpaired),
                    "seed {seed}, tick {now}"
                );
                for &group in simulator.group_ids() {
                    let is_healthy = has_healthy_quorum(simulator, group, unimpaired);
                    let is_lost = Members::new(simulator, group).lacks_quorum();
                    assert!(!(is_healthy && is_lost), "seed {seed}, tick {now}");
                    (healthy, lost) = (healthy + u32::from(is_healthy), lost + u32::from(is_lost));
                }
            }
        }
        assert!(healthy > 10_000 && lost > 1_000, "{healthy}, {lost}");
    }

    #[test]
    fn a_healthy_quorum_is_never_diagnosed_as_no_quorum() {
        compare_with_diagnosis(0..25);
    }

    #[test]
    #[ignore = "soak"]
    fn soak_a_healthy_quorum_is_never_diagnosed_as_no_quorum() {
        compare_with_diagnosis(25..1_500);
    }
}
