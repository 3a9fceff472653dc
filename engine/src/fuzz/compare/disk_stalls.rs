//! Our heartbeats do not wait for the disk, so a disk stall costs less here than in many systems. An experiment that has one
//! says so, and offers the same comparison with pauses.

use serde::Serialize;
use vsr::ids::ReplicaId;

use super::faults::retime;
use super::script::{Script, has_verb};
use super::vary::{self, OMIT, Variant, split_axes};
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
    /// Null if no action hangs or fills a disk, or if pauses would change what is varied.
    pub with_pauses: Option<WithPauses>,
}

/// The same comparison, in which a replica is paused for as long as an action has its disk hung or full.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct WithPauses {
    /// The fragment of the run to repeat.
    pub link: String,
    pub vary: String,
    /// Which faults the pauses replace, as a sentence.
    pub replaced: String,
}

impl DiskStalls {
    /// `runs` are those of the variants.
    pub(super) fn of(
        original: &Run,
        script: &Script,
        runs: &[Run],
        vary: &str,
        variants: &[Variant],
    ) -> Option<Self> {
        let has_rate = |run: &Run| {
            run.faults.profile.is_swarm() || RANDOM_STALLS.iter().any(|it| it.read(run) > 0)
        };
        let sets_rate = |(act, _): (TimedAction, bool)| match act.action.verb {
            Verb::Set(setting, rate) => rate > 0 && RANDOM_STALLS.contains(&setting),
            _ => false,
        };
        let is_random = runs.iter().any(has_rate) || script.acts().any(sets_rate);
        let with_pauses = with_pauses(original, script, vary, variants);
        let is_scripted = script.acts().any(|(act, _)| {
            let verb = act.action.verb;
            verb.is_fault() && (stall_of(verb).is_some() || matches!(verb, Verb::Slow(..)))
        });
        let advice = match with_pauses {
            None if is_scripted => " To measure that, use a pause in the run instead.",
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

/// The disk and the kind of stall that the verb begins or ends. A slow disk still makes progress, so no pause is like it.
fn stall_of(verb: Verb) -> Option<(ReplicaId, FaultKind)> {
    let stalls =
        |kind: &FaultKind| kind.is_on_disk() && matches!(kind.impact(), Impact::Prevents(_));
    verb.victim().zip(verb.fault().filter(stalls))
}

fn with_pauses(
    original: &Run,
    script: &Script,
    vary: &str,
    variants: &[Variant],
) -> Option<WithPauses> {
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
    let before = run.acts.clone();
    let (mut stalled, mut replaced) = (Vec::new(), Vec::new());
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
            let state = if kind == FaultKind::FullDisk {
                "full"
            } else {
                "hung"
            };
            let words = format!("R{id}'s {state} disk");
            if !replaced.contains(&words) {
                replaced.push(words);
            }
        }
        act.action = Action::of(match (was_stalled, is_stalled(&stalled)) {
            (false, true) => Verb::Pause(id),
            (true, false) => Verb::Resume(id),
            _ => return false,
        });
        if !was_stalled {
            rename(&mut axes, old, *act);
        }
        true
    });
    let vary = axes.join(";");
    (!replaced.is_empty() && varies_the_same(&before, variants, &run, &vary)).then(|| WithPauses {
        link: encode(&run),
        vary,
        replaced: format!("A pause replaces {}.", replaced.join(" and ")),
    })
}

/// Whether `vary` is valid for the run with pauses, and does to it what `variants` did to the actions `before`.
fn varies_the_same(before: &[TimedAction], variants: &[Variant], run: &Run, vary: &str) -> bool {
    // Overlapping stalls of one disk became one pause, whose parts cannot be varied.
    let has_merged = before.len() != run.acts.len();
    let becomes_pause = |act: &TimedAction| stall_of(act.action.verb).is_some();
    let is_same = |(old, new): (&Variant, &Variant)| {
        let omits_the_same = old.omitted().zip(new.omitted()).is_none_or(|(old, new)| {
            // Without its pause, a replica has nothing to resume from.
            let is_moot = |(was, is): &(&TimedAction, &TimedAction)| {
                new == "pause" && has_verb(was, old) && becomes_pause(was) && has_verb(is, "resume")
            };
            let mut pairs = before.iter().zip(&run.acts).filter(|it| !is_moot(it));
            !has_merged && pairs.all(|(was, is)| has_verb(was, old) == has_verb(is, new))
        });
        let has_same_spans = old.faults.iter().zip(&new.faults).all(|(old, new)| {
            let (old, new) = (&old.quantity.fault, &new.quantity.fault);
            !has_merged && (old.from, old.until) == (new.from, new.until)
        });
        omits_the_same && has_same_spans && retime(run, &new.faults).is_ok()
    };
    vary::parse(vary, run).is_ok_and(|new| variants.iter().zip(&new).all(is_same))
}

/// `vary` may name the action, or omit its verb.
fn rename(axes: &mut [String], old: TimedAction, pause: TimedAction) {
    let text = old.action.to_string();
    let verb = text.split('.').next().unwrap_or_default();
    for axis in axes {
        *axis = axis.replace(&format!("{old}."), &format!("{pause}."));
        if axis.contains(OMIT) {
            *axis = axis.replace(verb, "pause");
        }
    }
}
