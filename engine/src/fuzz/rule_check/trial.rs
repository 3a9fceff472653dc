//! Plays one run of a check, and decides whether it passed. It never looks at the rule.

use super::ATTACK_TICKS_MAX;
use crate::error::InputError;
use crate::oracle::{Invariant, Violation};
use crate::run::Simulation;
use crate::run::monitor::Monitor;
use crate::scenario::Run;
use crate::trace::{Recorder, Recording};

const SLICE_TICKS: u32 = 200;

#[derive(Clone, Copy)]
pub(super) enum Ending {
    /// The run ends with its script, whose expectations demand replies.
    Script,
    /// After this tick and any script, the cluster must converge. The script may expect a bug, so it may fail.
    Quiesce(u64),
}

pub(super) struct Trial {
    pub(super) sim: Simulation,
    ending: Ending,
}

impl Trial {
    pub(super) fn new(run: Run, ending: Ending, monitor: Monitor) -> Result<Self, InputError> {
        let sim = Simulation::new(run, Recorder::new(Recording::Nothing, 0))?.monitored(monitor);
        Ok(Self { sim, ending })
    }

    /// Simulates one slice. Returns whether the run passed, once that is known. A run that stops at its memory
    /// limit without a violation has no result.
    pub(super) fn advance(&mut self) -> Result<Option<bool>, InputError> {
        let sim = &mut self.sim;
        let now = sim.now().0;
        let mut result = None;
        if !is_script_over(sim) && now < ATTACK_TICKS_MAX {
            let _ = sim.run_until(SLICE_TICKS, is_script_over);
        } else {
            match self.ending {
                Ending::Script => result = Some(sim.story_stuck().is_none()),
                Ending::Quiesce(last) if now < last => {
                    sim.advance_ticks((last - now).min(SLICE_TICKS.into()) as u32)
                }
                Ending::Quiesce(_) => result = sim.quiesce_for(SLICE_TICKS).then_some(true),
            }
        }
        if first_harm(sim).is_some() {
            return Ok(Some(false));
        }
        sim.check_memory()?;
        Ok(if sim.has_failed() {
            Some(false)
        } else {
            result
        })
    }
}

fn is_script_over(sim: &Simulation) -> bool {
    let simulator = sim.simulator();
    sim.story_done() == sim.run().story.actions().len()
        || simulator.story_failure().is_some()
        || simulator.is_story_cancelled()
}

/// The first violation. Within a tick, one that a client notices comes first.
///
/// I19 does not count. It expects a primary to stay with the built-in quorum, such as 2 of 4, where one whose rule
/// waits for a majority is right to abdicate.
pub(super) fn first_harm(sim: &Simulation) -> Option<Violation> {
    let record = sim.record();
    let violations = record.oracles.violations().iter();
    let harms = violations.filter(|it| it.property != Invariant::StablePrimary);
    harms
        .min_by_key(|it| (it.tick, !it.property.is_client_visible()))
        .cloned()
}
