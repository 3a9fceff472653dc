//! Evaluates a goal at the end of each tick, and tracks how long it has been true.

use vsr::ids::{GROUP_PARTITION_0, Op, ReplicaId};
use vsr::machine::codec::Command;

use crate::run::goals::has_two_primaries;
use crate::scenario::challenge::{Challenge, Term};
use crate::scenario::{Baseline, ObservedCluster, ReplicaFacts};
use crate::sim::Simulator;
use crate::sim::requests::RequestState;

#[derive(Default)]
pub(crate) struct GoalTracker {
    /// The tick since which every term of the goal has been true.
    pub(crate) true_since: Option<u64>,
    baseline: Baseline,
    /// The highest committed op seen so far. Unlike the replicas' own, it never drops in a crash.
    committed: Op,
    has_just_committed: bool,
}

impl GoalTracker {
    /// Makes conditions such as `new-view` count from now.
    pub(crate) fn start(&mut self, simulator: &Simulator) {
        self.baseline = Baseline::capture(simulator);
    }

    /// Call this after every tick, before [`Self::is_reached`].
    pub(crate) fn observe(&mut self, simulator: &Simulator, challenge: &Challenge) {
        if challenge.goal.contains(&Term::NoCommits) {
            let before = self.committed;
            self.committed = running(simulator).fold(before, |max, it| max.max(it.commit_max));
            self.has_just_committed = self.committed > before;
        }
    }

    /// Evaluates the goal. Returns whether it has now held for long enough.
    pub(crate) fn is_reached(&mut self, simulator: &Simulator, challenge: &Challenge) -> bool {
        let tick = simulator.tick().0;
        let is_true = challenge.goal.iter().all(|it| self.holds(it, simulator));
        self.true_since = is_true.then(|| self.true_since.unwrap_or(tick));
        self.true_since
            .is_some_and(|since| tick - since >= u64::from(challenge.hold_ticks))
    }

    pub(crate) fn holds(&self, term: &Term, simulator: &Simulator) -> bool {
        match term {
            Term::Script(awaited) => awaited.holds(simulator, &self.baseline),
            Term::TwoPrimaries => has_two_primaries(simulator, GROUP_PARTITION_0, true),
            Term::NoCommits => !self.has_just_committed,
            Term::LostWrite => {
                let record = simulator.world().record.borrow();
                record.tracker.requests().iter().any(|request| {
                    simulator.write_state(request) == RequestState::Lost
                        && !matches!(Command::decode(&request.body), Ok(Command::PollPinned))
                })
            }
        }
    }
}

fn running(simulator: &Simulator) -> impl Iterator<Item = ReplicaFacts> {
    (0..simulator.current_settings().cluster.replicas)
        .map(|id| simulator.replica(GROUP_PARTITION_0, ReplicaId(id)))
        .filter(|replica| replica.up)
}
