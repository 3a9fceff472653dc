//! Describes a shrunk run for the CLI and the page: its steps, its failure, and how that failure
//! differs from the original one.

use crate::error::InputError;
use crate::frame::{ViolationFrame, violations};
use crate::fuzz::Goal;
use crate::run::Simulation;
use crate::scenario::duration::time_text;
use crate::scenario::{Action, Run, TimedAction, Verb};
use crate::trace::{Recorder, Recording, describe_action, describe_packet_action, story_step};

/// A shrunk run in plain language.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Reproduction {
    /// The story's actions and then the timed ones, each with its trigger.
    pub steps: Vec<String>,
    /// The violation that the run ends in. `None` if the goal is not a violation.
    pub failure: Option<ViolationFrame>,
    /// The violation that the original, unshrunk run ends in.
    pub original_failure: Option<ViolationFrame>,
    /// The number of random faults that the run still injects, besides its steps.
    pub random_faults: u64,
    /// Sentences on what the steps and the failure leave out: a changed failure, other violated
    /// invariants and remaining random faults.
    pub notes: Vec<String>,
}

impl Reproduction {
    /// Replays a shrunk run to its `at` position, with the same checks as `workload-fuzz replay`.
    pub(super) fn of(
        run: &Run,
        goal: &dyn Goal,
        original_failure: Option<ViolationFrame>,
    ) -> Result<Self, InputError> {
        let mut sim = Simulation::new(run.clone(), Recorder::new(Recording::Nothing, 0))?
            .monitored(goal.monitor());
        sim.keep_histories();
        let mut steps: Vec<String> = run.story.actions().iter().map(story_step).collect();
        steps.extend(describe_actions(&mut sim, &run.acts));
        advance_to_tick(&mut sim, run.at.map_or(0, |at| at.tick.0));
        sim.search_histories();
        let failure = failure_of(&sim, goal);
        let mut notes = Vec::new();
        if let (Some(now), Some(before)) = (&failure, &original_failure)
            && !are_alike(&now.violation.text, &before.violation.text)
        {
            let (id, tick) = (before.violation.property.id(), before.violation.tick);
            notes.push(format!(
                "The failure changed while shrinking. The original run violated {id} differently, \
                 at {}: {}",
                time_text(tick),
                before.words
            ));
        }
        let mut stated = Vec::from_iter(goal.invariant());
        for other in sim.violations() {
            let (invariant, tick) = (other.property, other.tick);
            if !stated.contains(&invariant) {
                stated.push(invariant);
                let (name, id) = (invariant.name(), invariant.id());
                notes.push(format!(
                    "{name} ({id}) is also violated, at {}.",
                    time_text(tick)
                ));
            }
        }
        let random_faults = sim.totals().injected;
        if random_faults > 0 {
            notes.push(format!(
                "Random faults that could not be written as steps in one URL: {random_faults}. \
                 The seed reproduces them."
            ));
        }
        Ok(Self {
            steps,
            failure,
            original_failure,
            random_faults,
            notes,
        })
    }
}

/// Describes actions of the run that are still to come, each after its time, and advances to just before the last.
pub(super) fn describe_actions(sim: &mut Simulation, actions: &[TimedAction]) -> Vec<String> {
    let mut steps = Vec::new();
    for act in actions {
        advance_to_tick(sim, act.tick.0.saturating_sub(1));
        let text = packet_step(sim, act.action).unwrap_or_else(|| describe_action(act.action));
        steps.push(format!("At {}: {text}", time_text(act.tick)));
    }
    steps
}

/// Returns the first violation of the invariant that `goal` looks for.
pub(super) fn failure_of(sim: &Simulation, goal: &dyn Goal) -> Option<ViolationFrame> {
    let invariant = goal.invariant()?;
    let mut all = violations(sim).into_iter();
    all.find(|found| found.violation.property == invariant)
}

pub(super) fn advance_to_tick(sim: &mut Simulation, tick: u64) {
    while sim.cursor().tick.0 < tick && !sim.has_failed() {
        sim.advance_ticks(1);
    }
}

/// Describes an action on one packet by its message, if that packet is in flight.
fn packet_step(sim: &Simulation, action: Action) -> Option<String> {
    let (Verb::Drop(name) | Verb::Dup(name) | Verb::Deliver(name) | Verb::DelayPacket(name, _)) =
        action.verb
    else {
        return None;
    };
    let mut packets = sim.simulator().network().packets();
    let named = (name.from, name.to, name.number);
    let found = packets.find(|it| (it.from, it.to, it.packet.number) == named)?;
    describe_packet_action(action.verb, &found.packet.payload.frame)
}

/// Whether two reports differ only in their numbers, replicas and checksums.
fn are_alike(one: &str, other: &str) -> bool {
    fn words(text: &str) -> Vec<&str> {
        let is_plain = |word: &&str| *word != "and" && !word.bytes().any(|it| it.is_ascii_digit());
        text.split(' ').filter(is_plain).collect()
    }
    words(one) == words(other)
}
