//! Builds a run without some of its faults.

use serde::Serialize;
use vsr::ids::Tick;

use crate::explain::footprint::past_label;
use crate::explain::outage::shortened;
use crate::run::Simulation;
use crate::scenario::{Action, Effect, Run, Setting, TimedAction, Verb, encode, write_acts};
use crate::sim::faults::healing::undo_all;
use crate::sim::faults::incidents::Incident;
use crate::trace::{Actor, Recorder, Recording};

/// The random faults that are too brief to leave out one by one, with their rates.
pub(crate) const RATES: [(&str, &[Setting]); 2] = [
    ("random packet loss", &[Setting::Loss]),
    (
        "brief random clogs or holds",
        &[Setting::Clog, Setting::Hold, Setting::HoldAll],
    ),
];
pub(crate) const PACKET_LOSS: usize = 0;

/// For how long a run is replayed to find the ticks of its script.
const SCRIPT_TICKS_MAX: u32 = 50_000;

/// A run without some of its faults.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Removal {
    /// Such as `R1 crashed`.
    pub label: String,
    /// The ids of those that the strip lists.
    pub(crate) faults: Vec<u32>,
    /// The first tick in which it differs from the run.
    pub(crate) start: Tick,
    /// All of its actions, in script syntax.
    acts: String,
    #[serde(skip)]
    actions: Vec<TimedAction>,
}

/// What a replay can leave out.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Suspect<'a> {
    Incident(&'a Incident),
    /// The part of a fault from this tick on.
    Remainder(&'a Incident, Tick),
    /// An index into [`RATES`], from this tick on.
    Rate(usize, Tick),
}

impl Suspect<'_> {
    pub(crate) fn start(self) -> Tick {
        match self {
            Self::Incident(incident) => incident.from,
            Self::Remainder(_, tick) | Self::Rate(_, tick) => tick,
        }
    }

    /// Whether the other is an action that changed nothing, because this fault was already there.
    fn is_repeated_by(self, other: &Incident) -> bool {
        let (Self::Incident(incident) | Self::Remainder(incident, _)) = self else {
            return false;
        };
        let (Some(fault), None, Some(origin)) =
            (incident.fault, other.fault, other.origins.first())
        else {
            return false;
        };
        let verb = origin.action.verb;
        let is_covered = |(from, to)| {
            incident.covers((from, to), other.from) || incident.covers((to, from), other.from)
        };
        verb.effect() == Effect::Opens(fault.kind)
            && other.id > incident.id
            && other.from >= self.start()
            && incident.overlaps(other.from, other.from)
            && verb
                .target()
                .is_none_or(|links| links.iter().any(is_covered))
    }
}

/// Lists the suspects, given how to name a fault.
pub(crate) fn joint_label(suspects: &[Suspect], name: &dyn Fn(&Incident) -> String) -> String {
    let labels = suspects.iter().filter_map(|suspect| match *suspect {
        Suspect::Incident(incident) => Some(name(incident)),
        Suspect::Remainder(..) => None,
        Suspect::Rate(index, _) => Some(RATES[index].0.to_owned()),
    });
    shortened(labels.collect()).join("; ")
}

impl Removal {
    /// `script` has the ticks of the story's actions. No suspect may begin before `start`.
    ///
    /// An action that was refused, or that repeated a suspect, had no effect. It is left out too, or it would take the
    /// suspect's place.
    pub(crate) fn of(sim: &Simulation, script: &[Tick], suspects: &[Suspect], start: Tick) -> Self {
        let (mut run, mut incidents) = (sim.run().clone(), Vec::new());
        for suspect in suspects {
            match *suspect {
                Suspect::Incident(incident) => {
                    leave_out(&mut run, incident);
                    incidents.push(incident);
                }
                Suspect::Remainder(incident, tick) => {
                    add_acts(&mut run, tick, undo_all(&incident.spans()))
                }
                Suspect::Rate(index, tick) => add_acts(
                    &mut run,
                    tick,
                    RATES[index].1.iter().map(|&it| Verb::Set(it, 0)),
                ),
            }
        }
        for other in sim.simulator().fault_log().incidents.iter() {
            if suspects.iter().any(|it| it.is_repeated_by(other)) && !incidents.contains(&other) {
                leave_out(&mut run, other);
            }
        }
        let mut refused_in_story = Vec::new();
        for (tick, refusal) in sim.record().refusals.iter().filter(|it| it.0 >= start) {
            let act = TimedAction {
                tick: *tick,
                action: refusal.act.action,
            };
            if refusal.act.by == Actor::Story {
                refused_in_story.push(act);
            } else if let Some(index) = run.acts.iter().rposition(|it| *it == act) {
                run.acts.remove(index);
            }
        }
        pin_script(&mut run, script, start, refused_in_story);
        run.acts
            .retain(|act| !incidents.iter().any(|it| is_undo(act, it)));
        Self {
            label: joint_label(suspects, &past_label),
            faults: incidents.iter().map(|it| it.id).collect(),
            start,
            acts: write_acts(&run.acts),
            actions: run.acts,
        }
    }

    /// The fragment of its share URL, given the run that it comes from.
    #[must_use]
    pub fn link(&self, original: &Run) -> String {
        encode(&self.run(original))
    }

    pub(crate) fn run(&self, original: &Run) -> Run {
        Run {
            acts: self.actions.clone(),
            expected_hash: None,
            ..original.clone()
        }
    }
}

fn add_acts(run: &mut Run, tick: Tick, verbs: impl IntoIterator<Item = Verb>) {
    for action in verbs.into_iter().map(Action::of) {
        run.add_act(TimedAction { tick, action });
    }
}

/// Deletes the user's actions that began a fault, and omits anybody else's.
fn leave_out(run: &mut Run, incident: &Incident) {
    for origin in &incident.origins {
        match origin.by {
            Actor::Person => run
                .acts
                .retain(|it| (it.tick, it.action) != (incident.from, origin.action)),
            _ => add_acts(run, incident.from, [Verb::Omit(origin.number)]),
        }
    }
}

fn is_undo(act: &TimedAction, incident: &Incident) -> bool {
    let mut origins = incident.origins.iter();
    Some(act.tick) == incident.until
        && origins.any(|it| it.action.verb.undo().contains(&act.action.verb))
}

/// Ends the story at `start`, and schedules its later actions at their original ticks. Its triggers and assertions would
/// otherwise wait for the fault that is left out. The `refused` ones are dropped.
fn pin_script(run: &mut Run, script: &[Tick], start: Tick, refused: Vec<TimedAction>) {
    let actions = run.story.actions();
    let done = script.partition_point(|&tick| tick < start);
    let forbids = actions
        .iter()
        .any(|it| matches!(it.action.verb, Verb::Never(..)));
    let has_ended =
        (run.acts.iter()).any(|it| it.tick <= start && it.action.verb == Verb::EndStory);
    if has_ended || done == actions.len() && !forbids {
        return;
    }
    let mut pinned = vec![TimedAction {
        tick: start,
        action: Action::of(Verb::EndStory),
    }];
    for (&tick, step) in script.iter().zip(actions).skip(done) {
        let action = step.action;
        let is_omitted = shift_omits(&mut run.acts, tick);
        if !is_omitted && action.verb.effect() != Effect::Asserts {
            pinned.push(TimedAction { tick, action });
        }
    }
    for act in refused {
        if let Some(index) = pinned.iter().rposition(|it| *it == act) {
            pinned.remove(index);
        }
    }
    // Within a tick, the story acts before the user.
    for act in std::mem::replace(&mut run.acts, pinned) {
        run.add_act(act);
    }
}

/// Renumbers the `omit`s of a tick whose first story action is gone. Returns whether one named that action.
fn shift_omits(acts: &mut Vec<TimedAction>, tick: Tick) -> bool {
    let count = acts.len();
    acts.retain_mut(|act| match &mut act.action.verb {
        Verb::Omit(number) if act.tick == tick => {
            *number = number.saturating_sub(1);
            *number > 0
        }
        _ => true,
    });
    acts.len() < count
}

/// The ticks of the story's actions, including future ones, which take a replay to find.
pub(crate) fn whole_script(sim: &Simulation) -> Vec<Tick> {
    let is_over = |sim: &Simulation| !sim.simulator().has_story_actions_left();
    if !is_over(sim)
        && sim.now().0 < SCRIPT_TICKS_MAX.into()
        && let Ok(mut replay) =
            Simulation::new(sim.run().clone(), Recorder::new(Recording::Nothing, 0))
    {
        _ = replay.run_until(SCRIPT_TICKS_MAX, is_over);
        return replay.simulator().story_ticks().to_vec();
    }
    sim.simulator().story_ticks().to_vec()
}

/// The run without one fault of the strip. `None` if no action began that fault.
#[must_use]
pub fn without_fault(sim: &Simulation, id: u32) -> Option<Removal> {
    let mut incidents = sim.simulator().fault_log().incidents.iter();
    let found = incidents.find(|it| it.id == id && it.by().is_some())?;
    let suspects = [Suspect::Incident(found)];
    Some(Removal::of(sim, &whole_script(sim), &suspects, found.from))
}
