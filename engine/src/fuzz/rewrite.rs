//! Converts a run with random faults into a script: fault injection is disabled, and each injected
//! fault becomes an action at its tick. Delays, torn writes and (initially) packet loss and
//! duplication stay random. Their draws are keyed by packet and by write, so they come out the
//! same.
//!
//! The script has the same run hash as the random run at every tick, unless user actions affected
//! the same links. A link keeps user faults and random faults in separate layers, and a script can
//! change only the user's.

use vsr::ids::{Process, Tick};

use crate::error::InputError;
use crate::run::Simulation;
use crate::run::monitor::Monitor;
use crate::scenario::{
    Action, PacketName, Profile, Run, Setting, Story, StoryAction, TimedAction, Trigger, Verb,
};
use crate::trace::{EventKind, PacketOutcome, Recorder, Recording};

/// Converts a run into a script, replacing its random faults with the actions in `injected`.
#[must_use]
pub(crate) fn faults_to_script(run: &Run, injected: &[TimedAction]) -> Run {
    let mut script = run.clone();
    script.at = None;
    script.expected_hash = None;
    disable_random_faults(&mut script);
    keep_random_faults_disabled(&mut script);
    for &timed in injected {
        script.add_act(timed);
    }
    script
}

/// Settings that only shape random faults, and so mean nothing in a script.
const FAULT_PARAMETERS: [Setting; 9] = [
    Setting::CrashPrimary,
    Setting::CrashStability,
    Setting::RestartStability,
    Setting::Unpartition,
    Setting::PartitionStability,
    Setting::UnpartitionStability,
    Setting::PartitionMode,
    Setting::PartitionSymmetry,
    Setting::ClogMean,
];

/// Resets the settings that inject random faults. Any other setting may affect the run, and stays.
fn disable_random_faults(run: &mut Run) {
    let defaults = Run::default();
    run.faults.profile = Profile::None;
    for setting in Setting::all() {
        if setting.injects_faults() || FAULT_PARAMETERS.contains(&setting) {
            setting.write(setting.read(&defaults), run);
        }
    }
}

/// After each action that enables random faults mid-run, inserts actions that disable them again.
fn keep_random_faults_disabled(run: &mut Run) {
    let acts = std::mem::take(&mut run.acts);
    for timed in acts {
        run.acts.push(timed);
        let tick = timed.tick;
        let disabling = disabling_actions(timed.action.verb);
        run.acts
            .extend(disabling.map(|action| TimedAction { tick, action }));
    }
    let actions = run.story.actions();
    if !actions
        .iter()
        .any(|action| disabling_actions(action.action.verb).next().is_some())
    {
        return;
    }
    let mut rewritten = Vec::new();
    for &action in actions {
        rewritten.push(action);
        let trigger = Trigger::After(0);
        let disabling = disabling_actions(action.action.verb);
        rewritten.extend(disabling.map(|action| StoryAction { trigger, action }));
    }
    run.story = Story::custom(rewritten);
}

fn disabling_actions(verb: Verb) -> impl Iterator<Item = Action> {
    Setting::all()
        .filter(|setting| setting.injects_faults())
        .filter(move |&injector| match verb {
            Verb::Profile(_) => matches!(injector, Setting::Partition | Setting::Clog),
            Verb::Set(setting, value) => setting == injector && value > 0,
            _ => false,
        })
        .map(|injector| Verb::Set(injector, 0))
        .chain((verb == Verb::Profile(Profile::Chaos)).then_some(Verb::Profile(Profile::None)))
        .map(Action::of)
}

/// Converts random packet loss and duplication up to `until` into actions on individual packets.
/// The resulting run delivers the same packets at the same ticks.
///
/// # Errors
/// If the run is invalid.
pub(super) fn packet_faults_to_script(
    script: &Run,
    until: Tick,
    monitor: Monitor,
) -> Result<Run, InputError> {
    let recorder = Recorder::new(Recording::Everything, 1 << 16);
    let mut sim = Simulation::new(script.clone(), recorder)?.monitored(monitor);
    let mut actions = Vec::new();
    let mut next = 0;
    while sim.cursor().tick < until && !sim.has_failed() {
        sim.advance_ticks(1);
        let record = sim.simulator().world().record.borrow();
        let recorder = record.recorder();
        actions.extend(packet_fault_actions(recorder, next));
        next = recorder.next_number();
    }
    let mut scripted = script.clone();
    scripted.faults.network.loss_per_million = 0;
    scripted.faults.network.replay_per_million = 0;
    for timed in actions {
        scripted.add_act(timed);
    }
    Ok(scripted)
}

/// Returns a `drop` or `dup` action for each packet lost or duplicated since event number `from`.
fn packet_fault_actions(recorder: &Recorder, from: u64) -> Vec<TimedAction> {
    let events = recorder.events();
    let first = events.partition_point(|event| event.number < from);
    let mut actions = Vec::new();
    // A duplicate is recorded directly after the `Ended` event of its original.
    let mut ended: Option<(Process, Process, u64)> = None;
    for event in events.range(first..) {
        let verb = match &event.kind {
            EventKind::Ended {
                from,
                to,
                packet,
                fate,
                ..
            } => {
                ended = Some((*from, *to, *packet));
                (*fate == PacketOutcome::Lost).then(|| Verb::Drop(packet_name(*from, *to, *packet)))
            }
            EventKind::Sent {
                frame, copy: true, ..
            } => ended
                .filter(|&(from, to, _)| (from, to) == (frame.from, frame.to))
                .map(|(from, to, packet)| Verb::Dup(packet_name(from, to, packet))),
            _ => None,
        };
        actions.extend(verb.map(|verb| TimedAction {
            tick: event.tick,
            action: Action { verb, group: None },
        }));
    }
    actions
}

fn packet_name(from: Process, to: Process, number: u64) -> PacketName {
    PacketName { from, to, number }
}
