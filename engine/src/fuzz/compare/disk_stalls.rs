//! Our heartbeats do not wait for the disk, so a disk stall costs less here than in many systems. An experiment that has one
//! says so, and offers the same comparison with pauses.

use serde::Serialize;
use vsr::ids::ReplicaId;

use super::script::Script;
use super::vary::{OMIT, split_axes};
use crate::scenario::fault::{FaultKind, Impact};
use crate::scenario::{Action, Effect, Run, Setting, Story, TimedAction, Verb, encode};

const ASSUMPTION: &str = "These results assume that a replica keeps sending heartbeats while its disk stalls. \
    Where timers can wait behind an fsync, as in Apache Iggy, a disk stall acts like a pause.";

const RANDOM_STALLS: [Setting; 2] = [Setting::Slow, Setting::DiskFull];

/// What an experiment with a hung, slow or full disk assumes.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct DiskStalls {
    /// In words.
    pub assumption: String,
    /// Null if all such faults are random, since no setting pauses replicas at random.
    pub with_pauses: Option<WithPauses>,
}

/// The same comparison, in which a replica is paused for as long as an action has its disk hung, slow or full.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct WithPauses {
    /// The fragment of the run to repeat.
    pub link: String,
    pub vary: String,
}

impl DiskStalls {
    /// `runs` are those of the variants.
    pub(super) fn of(original: &Run, script: &Script, runs: &[Run], vary: &str) -> Option<Self> {
        let has_rate = |run: &Run| {
            run.faults.profile.is_swarm() || RANDOM_STALLS.iter().any(|it| it.read(run) > 0)
        };
        let sets_rate = |(act, _): (TimedAction, bool)| match act.action.verb {
            Verb::Set(setting, rate) => rate > 0 && RANDOM_STALLS.contains(&setting),
            _ => false,
        };
        let is_random = runs.iter().any(has_rate) || script.acts().any(sets_rate);
        let with_pauses = with_pauses(original, script, vary);
        let advice = match with_pauses {
            None if !is_random => return None,
            None => {
                " No setting pauses replicas at random, so add a pause to the run to measure that."
            }
            Some(_) => "",
        };
        Some(Self {
            assumption: format!("{ASSUMPTION}{advice}"),
            with_pauses,
        })
    }
}

/// The disk and the kind of stall that the verb begins or ends.
fn stall_of(verb: Verb) -> Option<(ReplicaId, FaultKind)> {
    let stalls = |kind: &FaultKind| {
        kind.is_on_disk() && matches!(kind.impact(), Impact::Prevents(_) | Impact::Slows)
    };
    verb.victim().zip(verb.fault().filter(stalls))
}

fn with_pauses(original: &Run, script: &Script, vary: &str) -> Option<WithPauses> {
    let mut run = original.clone();
    run.expected_hash = None;
    // A story's script is fixed, so its actions become the user's, at their original ticks.
    let mut acts = script.acts();
    if acts.any(|(act, is_from_story)| is_from_story && stall_of(act.action.verb).is_some()) {
        run.story = Story::default();
        run.acts = script.acts().map(|(act, _)| act).collect();
        run.acts.retain(|it| it.action.verb != Verb::EndStory);
    }
    let mut axes = Vec::from_iter(split_axes(vary).into_iter().map(str::to_owned));
    let (mut stalled, mut has_pause) = (Vec::new(), false);
    run.acts.retain_mut(|act| {
        let Some((id, kind)) = stall_of(act.action.verb) else {
            return true;
        };
        let old = *act;
        let is_stalled = |all: &[(ReplicaId, FaultKind)]| all.iter().any(|it| it.0 == id);
        let was_stalled = is_stalled(&stalled);
        stalled.retain(|&it| it != (id, kind));
        if matches!(act.action.verb.effect(), Effect::Opens(_)) {
            stalled.push((id, kind));
        }
        act.action = Action::of(match (was_stalled, is_stalled(&stalled)) {
            (false, true) => Verb::Pause(id),
            (true, false) => Verb::Resume(id),
            _ => return false,
        });
        if !was_stalled {
            has_pause = true;
            rename(&mut axes, old, *act);
        }
        true
    });
    has_pause.then(|| WithPauses {
        link: encode(&run),
        vary: axes.join(";"),
    })
}

/// `vary` may name the action, or omit its verb.
fn rename(axes: &mut [String], old: TimedAction, pause: TimedAction) {
    let text = old.action.to_string();
    let verb = text.split('.').next().unwrap_or_default();
    for axis in axes {
        *axis = axis.replace(&format!("{old}."), &format!("{pause}."));
        if axis.trim().starts_with(OMIT) {
            *axis = axis.replace(verb, "pause");
        }
    }
}
