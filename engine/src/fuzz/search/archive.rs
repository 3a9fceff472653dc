//! Remembers how each distinct cluster state was reached, so that later attempts can continue from
//! the rare ones. A goal that takes many steps is then not a matter of guessing all of them at once.

use vsr::digest::mix;
use vsr::ids::{GroupId, REPLICAS_MAX, ReplicaId, Tick};

use super::trial::Trial;
use crate::fuzz::actions::Sampler;
use crate::scenario::{ObservedCluster, TimedAction};

/// The size of the table that finds a state by its fingerprint. States that collide count as one.
const SLOTS: usize = 1 << 14;
/// An attempt continues from the best of this many random states.
const TOURNAMENT: u32 = 6;

/// A state, and the cheapest known way to it.
pub(super) struct Entry {
    pub(super) actions: Vec<TimedAction>,
    pub(super) tick: Tick,
    cost: usize,
    promise: u32,
    /// How many attempts have reached the state or continued from it.
    visits: u32,
    last_attempt: u64,
}

/// A coarse summary of a cluster's state. It ignores which replica is which.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Summary {
    fingerprint: u64,
    /// How many signs there are that the goal is near.
    promise: u32,
}

#[derive(Default)]
pub(super) struct Archive {
    entries: Vec<Entry>,
    /// One more than the index of each fingerprint's entry, or zero.
    slots: Vec<u16>,
}

impl Archive {
    /// Records that a trial is in this state now.
    pub(super) fn record(&mut self, summary: Summary, trial: &Trial<'_>, attempt: u64) {
        self.slots.resize(SLOTS, 0);
        let slot = &mut self.slots[(summary.fingerprint % SLOTS as u64) as usize];
        let known = usize::from(*slot).checked_sub(1);
        let known = known.and_then(|index| self.entries.get_mut(index));
        if known.as_ref().is_some_and(|it| it.last_attempt == attempt) {
            return;
        }
        let (actions, tick) = (trial.actions(), trial.sim.now());
        let cost = trial.search.cost(actions);
        if trial.actions_left() == Some(0) {
            return;
        }
        let entry = |visits| Entry {
            actions: actions.to_vec(),
            tick,
            cost,
            promise: summary.promise,
            visits,
            last_attempt: attempt,
        };
        let Some(known) = known else {
            self.entries.push(entry(1));
            *slot = u16::try_from(self.entries.len()).unwrap_or(0);
            return;
        };
        known.visits += 1;
        known.last_attempt = attempt;
        // Another way at the same cost has other faults in place, and so other futures.
        if (cost, actions.len()) <= (known.cost, known.actions.len()) && actions != known.actions {
            *known = entry(known.visits);
        }
    }

    /// Picks a state to continue from, preferring rare, cheap and promising ones.
    pub(super) fn pick(&mut self, sampler: &mut Sampler) -> Option<&Entry> {
        let last = u32::try_from(self.entries.len().checked_sub(1)?).ok()?;
        let penalty = |&index: &usize| {
            let entry: &Entry = &self.entries[index];
            let effort = u64::from(entry.visits + 1) * (entry.cost as u64 + 1);
            (effort << 16) >> (2 * entry.promise.min(8))
        };
        let drawn = (0..TOURNAMENT).map(|_| sampler.uniform(0..=last) as usize);
        let best = drawn.min_by_key(penalty)?;
        let entry = &mut self.entries[best];
        entry.visits += 1;
        Some(entry)
    }
}

impl Summary {
    pub(super) fn of(trial: &Trial<'_>, group: GroupId) -> Self {
        let simulator = trial.sim.simulator();
        let mut all = [None; REPLICAS_MAX as usize];
        let (mut view, mut head) = (0, 0);
        for id in 0..simulator.current_settings().cluster.replicas {
            let facts = simulator.replica(group, ReplicaId(id));
            (view, head) = (view.max(facts.view.0), head.max(facts.head.0));
            all[usize::from(id)] = Some(facts);
        }
        let executed = trial.sim.record().oracles.executed_max(group);
        let voters = simulator.voters(group);
        let (mut replicas, mut copies) = (0_u64, 0);
        for ((id, node), facts) in (0..).zip(simulator.nodes()).zip(all.iter().flatten()) {
            let disk = simulator.world().disk(ReplicaId(id));
            let is_durable =
                executed.0 == 0 || simulator.is_on_disk(group, ReplicaId(id), executed);
            let is_member = voters.members.contains(ReplicaId(id));
            copies += u8::from(is_durable && is_member);
            let flags = [
                is_durable,
                node.up,
                node.paused,
                node.is_killed(),
                facts.up,
                facts.primary,
                facts.view.0 < view,
                facts.log_view < facts.view,
                facts.commit_min < facts.head,
                (!disk.faults().allows(crate::scenario::fault::Ability::Fsync)
                    || disk.slow_factor() > 1
                    || !node.up)
                    && disk.is_dirty(),
            ];
            let lag = magnitude(head - facts.head.0) << 2 | facts.status as u64;
            let word = flags
                .iter()
                .fold(lag, |word, &it| word << 1 | u64::from(it));
            replicas = replicas.wrapping_add(mix(u64::from(is_member), word));
        }
        let mut summary = Self {
            fingerprint: mix(replicas, u64::from(view)),
            promise: 0,
        };
        let has_used_disabled_rule = trial.sim.record().hits.iter().any(|&hits| hits > 0);
        let terms = trial.search.terms.goal.iter();
        let signs = terms.map(|term| trial.goal.holds(term, simulator));
        let quorum = voters.quorums.replication;
        let at_risk = [copies < quorum, copies == 0].map(|it| it && trial.search.seeks_harm());
        let signs = signs.chain(at_risk).chain([has_used_disabled_rule]);
        for sign in signs {
            summary.fingerprint = mix(summary.fingerprint, u64::from(sign));
            summary.promise += u32::from(sign);
        }
        summary
    }
}

/// Sorts a count into 0, 1, 2 to 4, 5 to 16, and more.
fn magnitude(count: u64) -> u64 {
    [0, 1, 4, 16].iter().filter(|&&step| count > step).count() as u64
}
