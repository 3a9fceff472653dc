//! Runs the trials of an outage from tick 0, within a budget. The budget counts simulated events, so that the result does not
//! depend on the machine.

pub mod cause;
#[cfg(test)]
mod cause_tests;
pub(crate) mod divergence;
pub(crate) mod last_chance;
pub mod removal;
pub mod trial;

use vsr::ids::Tick;

use self::cause::{OutageCard, search};
use self::trial::{Trial, TrialRun};
use super::outage::{SharedOutage, shared_outages};
use crate::run::Simulation;
use crate::run::monitor::Monitor;
use crate::scenario::Run;
use crate::trace::{Recorder, Recording};

/// The budget of [`prove_worst`], which is about a second.
pub const PROOF_EVENTS: u64 = 1_000_000;

/// The card of the run's longest outage. It is incomplete if its replays take more than this many events.
#[must_use]
pub fn prove_worst(sim: &Simulation, events: u64) -> Option<OutageCard> {
    let worst = shared_outages(sim)
        .into_iter()
        .max_by_key(|it| it.worst.ticks)?;
    prove(sim, &worst, events)
}

pub(super) fn prove(sim: &Simulation, outage: &SharedOutage, events: u64) -> Option<OutageCard> {
    let (monitor, script) = (sim.monitor(), sim.simulator().story_ticks());
    let mut budget = Budget { events, monitor };
    let first = search(sim, script, outage.from, &[])?;
    // A copy that stops at the outage's end still knows the faults that the run has since forgotten.
    let copy = match first.is_forgotten && outage.is_over {
        true => budget.copy_at(sim.run(), outage.until),
        false => None,
    };
    let mut results = Vec::new();
    loop {
        let card = search(copy.as_ref().unwrap_or(sim), script, outage.from, &results)?;
        match card.trial.as_ref().and_then(|it| budget.run(sim.run(), it)) {
            Some(left) => results.push(left),
            None => return Some(card),
        }
    }
}

/// Its methods return `None` once it is spent.
struct Budget {
    events: u64,
    monitor: Monitor,
}

impl Budget {
    fn begin(&self, run: Run) -> Option<Simulation> {
        let recorder = Recorder::new(Recording::ActionsOnly, 0);
        let replay = (self.events > 0).then(|| Simulation::new(run, recorder).ok())??;
        Some(replay.monitored(self.monitor))
    }

    fn charge(&mut self, replay: &Simulation) {
        self.events = self.events.saturating_sub(replay.event_count());
    }

    fn copy_at(&mut self, run: &Run, tick: Tick) -> Option<Simulation> {
        let mut copy = self.begin(run.clone())?;
        _ = copy.run_until(u32::MAX, |it| {
            it.now() >= tick || it.event_count() >= self.events
        });
        self.charge(&copy);
        (copy.now() >= tick).then_some(copy)
    }

    fn run(&mut self, original: &Run, trial: &Trial) -> Option<u32> {
        let mut replay = self.begin(trial.removal.run(original))?;
        let mut trial_run = TrialRun::new(
            &replay,
            trial.from..trial.until,
            trial.ticks,
            &trial.clients,
        );
        trial_run.configure(trial.group, trial.removal.start, trial.salt);
        let mut left = None;
        while left.is_none() && replay.event_count() < self.events {
            left = trial_run.advance(&mut replay);
        }
        self.charge(&replay);
        left
    }
}
