//! Simulates a run until it meets a goal, and records the random faults injected along the way.

use vsr::ids::Tick;

use crate::error::InputError;
use crate::fuzz::Goal;
use crate::fuzz::caveats::Caveats;
use crate::run::Simulation;
use crate::scenario::{Run, TimedAction};
use crate::trace::{Actor, EventKind, Recorder, Recording};

/// When to stop simulating a run that has not met its goal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// Stop at the end of this tick.
    At(Tick),
    /// Stop when the quiesce phase ends, or at this tick if it has not begun by then.
    Settled(Tick),
}

/// The point at which a run first met its goal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GoalMet {
    /// The first tick at whose end the goal was met.
    pub tick: Tick,
    pub(crate) hash: u64,
}

/// The result of simulating a run in search of a goal.
#[derive(Clone, Debug)]
pub struct Probe {
    /// Where the goal was met, or `None` if it never was.
    pub found: Option<GoalMet>,
    /// The random faults injected up to that point, as equivalent script actions.
    pub(crate) injected: Vec<TimedAction>,
}

/// Ticks between two checks of a time limit.
pub(super) const POLL_TICKS: u64 = 1_000;

/// The capacity of the event buffer. It must hold one tick's events, a few thousand at most.
const EVENTS_KEPT: usize = 1 << 16;

/// Simulates a run until it meets `goal` or reaches `limit`. If `kept` is given, all random faults
/// other than those are suppressed.
///
/// # Errors
/// If the run is invalid.
pub fn play(
    run: &Run,
    kept: Option<&[TimedAction]>,
    goal: &dyn Goal,
    limit: Limit,
) -> Result<Probe, InputError> {
    let probe = play_unless(run, kept, goal, limit, &|| false)?;
    Ok(probe.expect("only `stop` abandons a run"))
}

/// Whether to abandon a run at this tick. Runs of the default length always finish, so that even a
/// short time limit gives a result.
pub(super) fn should_stop(sim: &Simulation, stop: &dyn Fn() -> bool) -> bool {
    const GRACE_TICKS: u64 = 15_000;
    let tick = sim.cursor().tick.0;
    tick >= GRACE_TICKS && tick.is_multiple_of(POLL_TICKS) && stop()
}

/// Like [`play`], but abandons a long run and returns `None` once `stop` is true.
///
/// # Errors
/// If the run is invalid.
pub fn play_unless(
    run: &Run,
    kept: Option<&[TimedAction]>,
    goal: &dyn Goal,
    limit: Limit,
    stop: &dyn Fn() -> bool,
) -> Result<Option<Probe>, InputError> {
    Ok(simulate(run, kept, goal, limit, stop)?.map(|attempt| attempt.probe))
}

/// A probe, with the simulation as it ended.
pub(super) struct Attempt {
    pub(super) probe: Probe,
    pub(super) caveats: Caveats,
    pub(super) session: Simulation,
}

/// Like [`play_unless`], with the details that shrinking needs.
pub(super) fn simulate(
    run: &Run,
    kept: Option<&[TimedAction]>,
    goal: &dyn Goal,
    limit: Limit,
    stop: &dyn Fn() -> bool,
) -> Result<Option<Attempt>, InputError> {
    let recorder = Recorder::new(Recording::ActionsOnly, EVENTS_KEPT);
    let mut sim = Simulation::new(run.clone(), recorder)?.monitored(goal.monitor());
    if let Some(kept) = kept {
        sim.mask_faults(kept);
    }
    if goal.needs_histories() {
        sim.keep_histories();
    }
    let mut injected = Vec::new();
    let mut next = 0;
    let mut is_met = false;
    while !is_met && !has_reached_limit(&sim, limit) {
        if should_stop(&sim, stop) {
            return Ok(None);
        }
        sim.advance_ticks(1);
        next = collect_injected_faults(&sim, next, &mut injected);
        is_met = goal.is_met(&sim);
    }
    let needs_final_checks = !is_met;
    if needs_final_checks {
        sim.search_histories();
        is_met = goal.is_met(&sim);
    }
    let found = is_met.then(|| GoalMet {
        tick: sim.cursor().tick,
        hash: sim.hash(),
    });
    Ok(Some(Attempt {
        probe: Probe { found, injected },
        caveats: Caveats::of(&sim, goal, needs_final_checks),
        session: sim,
    }))
}

fn has_reached_limit(sim: &Simulation, limit: Limit) -> bool {
    let tick = sim.cursor().tick;
    sim.has_failed()
        || match limit {
            Limit::At(last) => tick >= last,
            Limit::Settled(last) => match sim.simulator().quiesce_state() {
                Some(settle) => settle.outcome.is_some(),
                None => tick >= last,
            },
        }
}

/// Appends the random faults from event number `next` on. Returns the number to continue from.
fn collect_injected_faults(sim: &Simulation, next: u64, injected: &mut Vec<TimedAction>) -> u64 {
    let record = sim.simulator().world().record.borrow();
    let recorder = record.recorder();
    let events = recorder.events();
    let first = events.partition_point(|event| event.number < next);
    for event in events.range(first..) {
        if let EventKind::Acted(act) = &event.kind
            && act.by == Actor::Nemesis
        {
            injected.push(TimedAction {
                tick: event.tick,
                action: act.action,
            });
        }
    }
    recorder.next_number()
}
