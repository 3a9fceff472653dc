//! Replays one run tick by tick, and tracks when its setup ends and since when the goal has been true.

use crate::error::InputError;
use crate::ids::{GROUP_PARTITION_0, Op, ReplicaId};
use crate::machine::codec::Command;
use crate::run::Simulation;
use crate::scenario::challenge::{Challenge, Term};
use crate::scenario::{Baseline, ObservedCluster, Run};
use crate::sim::requests::RequestState;
use crate::trace::{Recorder, Recording};

pub(super) struct Replay {
    pub sim: Simulation,
    /// The last tick of the setup script, once it has passed.
    pub start: Option<u64>,
    pub true_since: Option<u64>,
    baseline: Baseline,
    /// The highest committed op seen so far. Unlike the replicas' own, it never drops in a crash.
    committed: Op,
}

impl Replay {
    pub fn new(run: Run) -> Result<Self, InputError> {
        let start = run.story.actions().is_empty().then_some(0);
        let sim = Simulation::new(run, Recorder::new(Recording::Nothing, 1))?;
        Ok(Self {
            baseline: Baseline::capture(sim.simulator()),
            sim,
            start,
            true_since: None,
            committed: Op::default(),
        })
    }

    /// Runs one tick. Returns whether the goal has now held for long enough.
    pub fn step(&mut self, challenge: &Challenge) -> bool {
        self.sim.advance_ticks(1);
        let (simulator, run) = (self.sim.simulator(), self.sim.run());
        let tick = simulator.tick().0;
        let running = || {
            (0..run.cluster.replicas)
                .map(|id| simulator.replica(GROUP_PARTITION_0, ReplicaId(id)))
                .filter(|replica| replica.up)
        };
        let before = self.committed;
        if challenge.goal.contains(&Term::NoCommits) {
            self.committed = running().fold(before, |max, replica| max.max(replica.commit_max));
        }
        if self.start.is_none() {
            if simulator.story_actions_done() == run.story.actions().len()
                && simulator.story_failure().is_none()
            {
                self.start = Some(tick);
                self.baseline = Baseline::capture(simulator);
            }
            return false;
        }
        let is_true = challenge.goal.iter().all(|term| match term {
            Term::Script(awaited) => awaited.holds(simulator, &self.baseline),
            Term::TwoPrimaries => running().filter(|replica| replica.primary).count() >= 2,
            Term::NoCommits => self.committed == before,
            Term::LostWrite => {
                let record = simulator.world().record.borrow();
                record.tracker.requests().iter().any(|request| {
                    request.state == RequestState::Lost
                        && !matches!(Command::decode(&request.body), Ok(Command::PollPinned))
                })
            }
        });
        self.true_since = is_true.then(|| self.true_since.unwrap_or(tick));
        self.true_since
            .is_some_and(|since| tick - since >= u64::from(challenge.hold_ticks))
    }
}
