//! Which runs `vsr-node cluster` can play on real processes, according to the tables of settings and verbs. The page
//! asks too, before it offers that command.

use vsr::ids::Tick;

use crate::scenario::{Action, Cursor, Effect, GroupName, Plane, Profile, Run, Setting, Verb};

/// One hour.
pub const TICKS_MAX: u64 = 360_000;

/// How long a URL without `at` or a story runs after its last action.
const TAIL_TICKS: u64 = 1_000;

/// A real WAL is written out in full when it is created, at 16 KiB per slot.
const SLOTS_MAX: u32 = 8_192;

/// The settings that each replica stores and applies. The clients and the relay apply the others.
pub fn replica_settings() -> impl Iterator<Item = Setting> {
    Setting::all().filter(|it| it.is_of_replicas())
}

/// Removes the actions after the fault phase, and returns its last tick. A story may take longer.
///
/// # Errors
/// Names the first thing in the fault phase that only the simulator supports.
pub fn fit(run: &mut Run) -> Result<Tick, String> {
    let settle = run.acts.iter().find(|it| it.action.verb == Verb::Settle);
    // A URL that was shared before it played has `at=0`.
    let at = run.at.map(|at| at.tick).filter(|&tick| tick > Tick(0));
    let stop = [at, settle.map(|it| it.tick)].into_iter().flatten().min();
    let end = stop.unwrap_or_else(|| match run.acts.last() {
        Some(last) => Tick(last.tick.0 + TAIL_TICKS),
        None if run.story.actions().is_empty() => Tick(TAIL_TICKS),
        None => Tick(0),
    });
    if end.0 > TICKS_MAX {
        return Err(format!(
            "the run lasts {end} ticks, and real processes need real time; expected at most {TICKS_MAX} (one hour)"
        ));
    }
    run.at = stop.map(|tick| Cursor { tick, step: 0 });
    let acts = &mut run.acts;
    acts.retain(|it| it.tick <= end && it.action.verb != Verb::Settle);
    check_profile(run.faults.profile)?;
    check_settings(run)?;
    let story = run.story.actions().iter().map(|it| it.action);
    for action in story.chain(run.acts.iter().map(|it| it.action)) {
        check_action(action)?;
    }
    Ok(end)
}

/// # Errors
/// Names the first setting whose value only the simulator supports.
pub fn check_settings(run: &Run) -> Result<(), String> {
    if let Some(written) = run.written.iter().next() {
        return Err(format!(
            "{}: only the simulator supports a written rule",
            written.rule.key()
        ));
    }
    Setting::all().try_for_each(|it| check_setting(it, it.read(run)))
}

fn check_setting(setting: Setting, value: u32) -> Result<(), String> {
    let mut run = Run::default();
    let is_default = setting.read(&run) == value;
    setting.write(value, &mut run);
    // The other request mixes create groups, or use consumer offsets.
    let is_mix = setting == Setting::Plane && run.workload.plane != Plane::Producer;
    let problem = if !is_default && (is_mix || !setting.is_real()) {
        "only the simulator supports this setting".to_owned()
    } else if run.knobs.journal_slots > SLOTS_MAX {
        format!("vsr-node supports at most {SLOTS_MAX}")
    } else {
        return Ok(());
    };
    let (name, value) = (setting.name(), setting.text_for_link(value));
    Err(format!("{name}={value}: {problem}"))
}

fn check_profile(profile: Profile) -> Result<(), String> {
    match profile.is_network_only() {
        false => Err(format!(
            "faults={}: only the simulator supports this profile; expected none, light or heavy",
            profile.name()
        )),
        true => Ok(()),
    }
}

fn check_action(action: Action) -> Result<(), String> {
    let is_metadata_request =
        action.verb.effect() == Effect::Request && action.group == Some(GroupName::Metadata);
    match action.verb {
        Verb::Set(setting, value) => check_setting(setting, value),
        Verb::Profile(profile) => check_profile(profile),
        verb if verb.is_real() && !is_metadata_request => Ok(()),
        _ => Err(format!("{action}: only the simulator supports this action")),
    }
}
