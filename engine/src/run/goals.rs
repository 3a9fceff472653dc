//! The goals of free play's "Try this". They are judged as the run advances, so a rewind takes them back.
//!
//! A goal counts only during a fault of the user, or soon after one. Random faults and stories alone reach none.

use serde::Serialize;
use vsr::collections::VecMap;
use vsr::ids::{GroupId, ReplicaId, Tick};
use vsr::io::Status;
use vsr::machine::codec::pinned_text;

use crate::diagnosis::longest_wait;
use crate::scenario::{Baseline, Condition, Effect, ObservedCluster, Predicate};
use crate::sim::Simulator;
use crate::sim::faults::incidents::Incident;
use crate::trace::Actor;

/// A truncation or a state transfer follows the end of its fault.
const AFTERMATH_TICKS: u64 = 2_000;
/// Twice the default heartbeat timeout, so that free play's failover is no stall.
const STALL_TICKS: u64 = 1_000;
/// Longer than a StartView takes to reach a connected primary.
const TWO_PRIMARIES_TICKS: u64 = 50;

/// A goal of free play.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum FreePlayGoal {
    NewPrimary,
    TwoPrimaries,
    Stall,
    Truncation,
    StateTransfer,
}

/// Each goal, and for how many ticks it must hold.
const GOALS: [(FreePlayGoal, u64); 5] = [
    (FreePlayGoal::NewPrimary, 0),
    (FreePlayGoal::TwoPrimaries, TWO_PRIMARIES_TICKS),
    (FreePlayGoal::Stall, STALL_TICKS),
    (FreePlayGoal::Truncation, 0),
    (FreePlayGoal::StateTransfer, 0),
];

#[derive(Default)]
pub(crate) struct GoalLog {
    reached: Vec<(GroupId, FreePlayGoal)>,
    /// Empty while goals do not count.
    attempts: VecMap<GroupId, Attempt>,
    counts_until: Tick,
    /// The ticks of the last action and the last change of faults that `counts_until` reflects.
    faults_seen: (Tick, Tick),
    events_seen: u64,
}

impl GoalLog {
    /// In the order in which they were reached.
    pub(crate) fn reached_in(&self, group: GroupId) -> Vec<FreePlayGoal> {
        let reached = self.reached.iter().filter(|it| it.0 == group);
        reached.map(|it| it.1).collect()
    }

    /// Call it after each tick. It ignores those without events, so skipping idle ticks makes no difference.
    #[inline]
    pub(super) fn observe(&mut self, simulator: &Simulator) {
        if simulator.fault_log().scripted_at == Tick(0) || !simulator.record().is_observing() {
            return;
        }
        let events = simulator.record().recorder().next_number();
        if std::mem::replace(&mut self.events_seen, events) < events {
            self.judge(simulator);
        }
    }

    fn judge(&mut self, simulator: &Simulator) {
        let (now, faults) = (simulator.tick(), simulator.fault_log());
        let latest = (faults.scripted_at, faults.changed_at);
        if std::mem::replace(&mut self.faults_seen, latest) != latest {
            let ends = faults.incidents.iter().filter_map(counts_until);
            self.counts_until = ends.max().unwrap_or_default();
        }
        if now > self.counts_until {
            self.attempts.clear();
            return;
        }
        for &group in simulator.group_ids() {
            let attempt = self
                .attempts
                .entry(group)
                .or_insert_with(|| Attempt::begin(simulator, group));
            for (index, (goal, hold_ticks)) in GOALS.into_iter().enumerate() {
                if self.reached.contains(&(group, goal)) {
                    continue;
                }
                let holds = attempt.holds(goal, simulator, group);
                let since = &mut attempt.true_since[index];
                *since = holds.then(|| since.unwrap_or(now));
                if since.is_some_and(|since| now.0 - since.0 >= hold_ticks) {
                    self.reached.push((group, goal));
                }
            }
        }
    }
}

/// `None` unless it is the user's fault. Changing a setting, such as the fault profile, is not one.
fn counts_until(incident: &Incident) -> Option<Tick> {
    let origin = incident.origins.first()?;
    let is_own = origin.by == Actor::Person && origin.action.verb.effect() != Effect::Configures;
    let end = incident.until.map_or(u64::MAX, |end| end.0);
    is_own.then_some(Tick(end.saturating_add(AFTERMATH_TICKS)))
}

/// A group's state when goals began to count, and the progress since.
struct Attempt {
    from: Tick,
    baseline: Baseline,
    primary: ReplicaId,
    truncated_writes: usize,
    true_since: [Option<Tick>; GOALS.len()],
}

impl Attempt {
    fn begin(simulator: &Simulator, group: GroupId) -> Self {
        Self {
            from: simulator.tick(),
            baseline: Baseline::capture(simulator),
            primary: latest_primary(simulator, group),
            truncated_writes: truncated_writes(simulator, group),
            true_since: Default::default(),
        }
    }

    fn holds(&mut self, goal: FreePlayGoal, simulator: &Simulator, group: GroupId) -> bool {
        let has_new_view = || {
            Condition::from(Predicate::NewView).holds(group, simulator, &self.baseline.since(group))
        };
        match goal {
            FreePlayGoal::NewPrimary => {
                has_new_view() && latest_primary(simulator, group) != self.primary
            }
            FreePlayGoal::TwoPrimaries => {
                has_new_view() && has_two_primaries(simulator, group, false)
            }
            FreePlayGoal::Stall => {
                // A commit restarts the wait.
                let is_waiting = longest_wait(simulator, group)
                    .is_some_and(|(_, since)| since < simulator.tick());
                is_waiting
                    && simulator
                        .voters(group)
                        .members
                        .iter()
                        .all(|id| simulator.nodes()[usize::from(id.0)].up)
            }
            FreePlayGoal::Truncation => {
                // The count also falls, as old requests are forgotten.
                let count = truncated_writes(simulator, group);
                std::mem::replace(&mut self.truncated_writes, count) < count
            }
            FreePlayGoal::StateTransfer => {
                simulator.record().mechanisms(group).is_some_and(|known| {
                    known
                        .fetches
                        .iter()
                        .any(|it| it.is_snapshot && it.tick >= self.from)
                })
            }
        }
    }
}

/// Whether two running replicas are each primary of their own view. The released condition `two-primaries` counts one
/// that has abdicated, so stored solutions may rely on that.
pub(crate) fn has_two_primaries(
    simulator: &Simulator,
    group: GroupId,
    counts_abdicated: bool,
) -> bool {
    let ids = (0..simulator.current_settings().cluster.replicas).map(ReplicaId);
    let running = ids
        .filter(|&id| simulator.nodes()[usize::from(id.0)].up)
        .filter_map(|id| simulator.group(id, group));
    let primaries = running.filter(|state| {
        let replica = &state.borrow().replica;
        replica.is_primary()
            && replica.status() == Status::Normal
            && (counts_abdicated || !replica.has_abdicated())
    });
    primaries.count() >= 2
}

/// The primary of the highest view that has started.
fn latest_primary(simulator: &Simulator, group: GroupId) -> ReplicaId {
    let replicas = simulator.current_settings().cluster.replicas;
    let started = simulator.record().progress(group).started;
    started.map_or_else(
        || simulator.configuration(group).primary(replicas),
        |it| it.primary,
    )
}

/// How many times a primary has dropped its entry of a write from `send`.
fn truncated_writes(simulator: &Simulator, group: GroupId) -> usize {
    let record = simulator.record();
    let requests = record
        .tracker
        .requests()
        .iter()
        .filter(|it| it.group == group);
    let truncated = requests.flat_map(|request| {
        let entries = request.progress.entries.iter();
        entries.filter(|entry| entry.is_truncated() && pinned_text(&request.body).is_some())
    });
    truncated.count()
}
