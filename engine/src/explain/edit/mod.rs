//! Moves, resizes, adds, repeats and removes the user's faults. Each edit is a pure function from a run to a run of plain
//! actions, in which every other fault keeps its span.

mod input;
pub mod offers;
pub mod outcome;
pub(crate) mod quantity;
mod rewrite;
mod script;
pub mod slider;
#[cfg(test)]
#[cfg(not(target_arch = "wasm32"))]
mod tests;

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::ids::Tick;

pub use self::input::{count_from_text, ticks_from_seconds};
use self::rewrite::Script;
use self::script::ScriptedFault;
use crate::error::InputError;
use crate::run::ActionError;
use crate::scenario::duration::{duration_text, time_text};
use crate::scenario::fault::FaultKind;
use crate::scenario::link_size::free_bytes;
use crate::scenario::{Action, LINK_BYTES_MAX, Run, TimedAction, Verb, write_acts};
use crate::trace::action_summary;
use crate::trace::labels::capitalised;

/// What a view change and its retries take after the heartbeat timeout.
const VIEW_CHANGE_TICKS: u32 = 200;

/// A change of one fault. A tick beyond the fault's room stops at the edge of that room.
#[derive(Clone, Copy, Debug)]
pub enum Edit {
    /// To this start, with the same length.
    Move(Tick),
    /// Moves only its start.
    Start(Tick),
    /// Moves only its end. `None` makes it last.
    End(Option<Tick>),
    /// So that it happens `times` in all, `every` so many ticks, and if `in_turn` on the next replica each time.
    Repeat {
        times: u32,
        every: u32,
        in_turn: bool,
    },
    Remove,
}

/// A fault of the user, or another action that can be moved, as its actions describe it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct FaultHandle {
    /// The actions that begin it, with their ticks. Any of them names it.
    pub acts: Vec<String>,
    /// The actions that end it, and do not begin another fault in its place.
    #[serde(skip)]
    pub(crate) ends: Vec<String>,
    /// Names it in a figure's `adjust` and an experiment's `vary`, before `.start` or `.length`.
    key: String,
    /// Such as `Crash R0`.
    label: String,
    /// Such as `partition`.
    #[serde(skip)]
    pub(crate) noun: &'static str,
    #[serde(skip)]
    least_length: u64,
    /// Such as `crash`.
    verb: String,
    pub from: Tick,
    /// Null if it never ends, or has no length.
    pub until: Option<Tick>,
    has_length: bool,
    is_partition: bool,
    /// The replica that it acts on, unless it acts on links or a client.
    replicas: ReplicaSet,
    /// Whether it can be repeated on each replica in turn.
    can_rotate: bool,
    /// The time that the cluster needs to replace its primary.
    failover_ticks: u32,
    /// Why it cannot be edited.
    lock: Option<&'static str>,
}

/// A run after an edit.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Edited {
    #[serde(skip)]
    pub run: Run,
    /// All of its actions, in script syntax.
    acts: String,
    /// The first tick in which it differs. Null if the edit changed nothing.
    start: Option<Tick>,
    /// Names the edit, for Undo.
    words: String,
    /// Null once it is removed.
    pub fault: Option<FaultHandle>,
    /// What kept the fault from going as far as was asked, as a sentence.
    pub stop: Option<String>,
}

/// The fault that begins with this action, such as `300.cut.0-12`.
#[must_use]
pub fn fault_named(run: &Run, name: &str) -> Option<FaultHandle> {
    let script = Script::of(run);
    Some(handle(&script, script.named(name)?))
}

fn handle(script: &Script, fault: &ScriptedFault) -> FaultHandle {
    let run = script.run;
    let opener = run.acts[fault.opens[0]];
    let (action, text) = (opener.action, opener.action.to_string());
    let in_its_tick = script.faults().iter().filter(|it| it.from == fault.from);
    let is_ending = |verb: Verb| !verb.is_fault() || matches!(verb, Verb::Boot(..));
    let ends = fault.ends.iter().map(|&it| run.acts[it]);
    FaultHandle {
        ends: Vec::from_iter(
            ends.filter(|it| is_ending(it.action.verb))
                .map(|it| it.to_string()),
        ),
        acts: Vec::from_iter(fault.opens.iter().map(|&it| run.acts[it].to_string())),
        key: match in_its_tick.count() {
            1 => fault.from.0.to_string(),
            _ => opener.to_string(),
        },
        label: capitalised(action_summary(action)),
        noun: noun(action.verb),
        least_length: rewrite::least_length(action),
        verb: text.split('.').next().unwrap_or_default().into(),
        from: fault.from,
        until: fault.until,
        has_length: fault.has_length(),
        is_partition: action.verb.fault() == Some(FaultKind::Cut),
        replicas: action.verb.victim().into_iter().collect(),
        can_rotate: run.cluster.replicas > 1 && action.verb.target().is_some(),
        failover_ticks: failover_ticks(run),
        lock: fault.lock,
    }
}

fn failover_ticks(run: &Run) -> u32 {
    run.knobs.heartbeat_wait_ticks + VIEW_CHANGE_TICKS
}

/// A figure says “NOUN of 4 s” about its length, so a noun such as “delay” or “clock skew” would mislead.
fn noun(verb: Verb) -> &'static str {
    match verb {
        Verb::Cut(_) | Verb::Mute(_) => "partition",
        Verb::Clog(..) => "clog",
        Verb::Send(..) => "write",
        Verb::Crash(_) => "crash",
        Verb::Kill(_) => "process kill",
        Verb::Pause(_) => "pause",
        Verb::Hang(..) => "disk stall",
        Verb::FailRegion(..) => "region failure",
        Verb::Boot(..) => "misconfiguration",
        Verb::Delay(..) => "link slowdown",
        Verb::DelayExactly(..) => "fixed-latency period",
        Verb::Filter(..) => "message filter",
        Verb::Hold(..) => "message hold",
        Verb::Slow(..) => "disk slowdown",
        Verb::Fill(..) => "full-disk fault",
        Verb::Lie(..) => "ignored-fsync fault",
        Verb::Skew(..) => "clock fault",
        Verb::Wipe(_) => "disk wipe",
        Verb::Corrupt(..) => "WAL corruption",
        Verb::CorruptSnapshot(_) => "snapshot corruption",
        Verb::CorruptSuperblock(..) => "superblock corruption",
        Verb::Punch(..) => "lost write",
        Verb::Misdirect(..) => "misdirected write",
        Verb::Tear(_) => "torn-write fault",
        Verb::PartialWriteback(_) => "partial writeback",
        Verb::FailSync(_) => "failed fsync",
        Verb::FailRead(_) => "failed read",
        Verb::StepDown(_) => "step-down",
        Verb::Members(_) => "membership change",
        _ if verb.is_fault() => "fault",
        _ => "action",
    }
}

/// Short enough for Undo, and without a clog's length, which an edit would outdate.
fn subject(action: Action) -> String {
    match action.verb {
        Verb::Clog(..) | Verb::Cut(_) | Verb::Mute(_) | Verb::Send(..) => {
            format!("the {}", noun(action.verb))
        }
        verb => match (verb.victim(), verb.fault()) {
            (Some(id), Some(kind)) => format!("“R{id} {}”", kind.description().label),
            _ => format!("“{}”", action_summary(action)),
        },
    }
}

/// Edits the fault that begins with the action `name`.
///
/// # Errors
/// If the run has no such fault, it cannot be edited, a repetition has no room, or the URL would be too long.
pub fn edit(run: &Run, name: &str, edit: Edit) -> Result<Edited, ActionError> {
    let script = Script::of(run);
    let missing = || InputError::new("fault", name, "one of the run's actions");
    let fault = script.named(name).ok_or_else(missing)?;
    if let Some(reason) = fault.lock {
        return Err(
            InputError::new("fault", name, format!("one that can be edited. {reason}")).into(),
        );
    }
    let openers = script.openers(fault);
    let subject = subject(openers[0]);
    let room = script.room(fault);
    let least = rewrite::least_length(openers[0]);
    let length = fault.until.map(|it| (it.0 - fault.from.0).max(least));
    let (from, until, is_stopped) = match edit {
        Edit::Remove => {
            let words = format!("remove {subject}");
            return finish(run, script.without(fault), words, None, None);
        }
        Edit::Repeat {
            times,
            every,
            in_turn,
        } => {
            let acts = repeated(&script, fault, times, every, in_turn)?;
            let words = format!("repeat {subject} {times} times");
            return finish(run, acts, words, Some((fault.from, openers[0])), None);
        }
        Edit::Move(to) => {
            let from = room.fit(to, length.unwrap_or(0));
            (from, length.map(|it| Tick(from.0 + it)), from != to)
        }
        Edit::Start(to) => {
            let last = fault.until.map(|it| Tick(it.0.saturating_sub(least)));
            let wanted = last.map_or(to, |last| to.min(last.max(fault.from)));
            let from = room.fit(wanted, 0);
            let until = fault.until.map(|it| it.max(Tick(from.0 + least)));
            (from, until, from != wanted)
        }
        Edit::End(_) if !fault.has_length() => (fault.from, None, false),
        Edit::End(to) => {
            let wanted = to.map(|it| it.max(Tick(fault.from.0 + least)));
            let until = room.fit_end(wanted);
            (fault.from, until, until != wanted)
        }
    };
    // A fault that began and ended in one tick may have no room to last.
    let is_possible = room.has(from, until) && until.is_none_or(|it| it.0 >= from.0 + least);
    let (from, until) = match is_possible {
        true => (from, until),
        false => (fault.from, fault.until),
    };
    let words = match (edit, until) {
        (Edit::Move(_), _) => format!("move {subject} to {}", time_text(from)),
        (Edit::Start(_), _) => format!("start {subject} at {}", time_text(from)),
        (_, Some(end)) => format!("make {subject} last {}", duration_text(end.0 - from.0)),
        (_, None) => format!("never end {subject}"),
    };
    let is_early = matches!(edit, Edit::Move(to) | Edit::Start(to) if to < from);
    let stop = is_stopped.then(|| room.stop_text(is_early)).flatten();
    let (acts, opener) = script.with_span(fault, &openers, from, until);
    finish(run, acts, words, Some((from, opener)), stop)
}

/// Adds a fault from tick `anchor` to tick `to`, which may be the earlier one. `action` is in script syntax.
///
/// # Errors
/// If the action is invalid or no fault, such a fault is already there, or the URL would be too long.
pub fn add(run: &Run, action: &str, anchor: Tick, to: Tick) -> Result<Edited, ActionError> {
    let action = Action::from_text(action)?;
    action.validate(run.cluster)?;
    if !action.verb.is_fault() {
        return Err(InputError::new("action", action.to_string(), "a fault").into());
    }
    let script = Script::of(run);
    let (fault, room) = script.slot(&[action], anchor.max(Tick(1)))?;
    let least = rewrite::least_length(action);
    let (from, until) = match fault.has_length() {
        false => (room.fit(to, 0), None),
        true => {
            let from = room.fit(to.min(fault.from), least);
            let end = to.max(fault.from).max(Tick(from.0 + least));
            (from, room.fit_end(Some(end)))
        }
    };
    if until.is_some_and(|it| it.0 < from.0 + least) {
        return Err(room.refusal());
    }
    let is_stopped = to < from || until.is_some_and(|it| it < to);
    let stop = is_stopped.then(|| room.stop_text(to < from)).flatten();
    let words = format!("add {} at {}", subject(action), time_text(from));
    let (acts, opener) = script.with_span(&fault, &[action], from, until);
    finish(run, acts, words, Some((from, opener)), stop)
}

fn repeated(
    script: &Script,
    fault: &ScriptedFault,
    times: u32,
    every: u32,
    in_turn: bool,
) -> Result<Vec<TimedAction>, ActionError> {
    if u64::from(times.saturating_sub(1)) * u64::from(every) > input::TICKS_MAX {
        return Err(ActionError::Refused(
            "the repetitions would take over an hour".into(),
        ));
    }
    let mut run = script.run.clone();
    let openers = script.openers(fault);
    let least = rewrite::least_length(openers[0]);
    let length = fault.until.map(|it| (it.0 - fault.from.0).max(least));
    for turn in 1..times {
        let shift = if in_turn { turn } else { 0 };
        let rotate = |&it| rewrite::rotated(it, shift, run.cluster.replicas);
        let copies = Vec::from_iter(openers.iter().map(rotate));
        let from = Tick(fault.from.0 + u64::from(turn) * u64::from(every));
        let until = length.map(|it| Tick(from.0 + it));
        let script = Script::of(&run);
        let (copy, room) = script.slot(&copies, from)?;
        if !room.has(from, until) {
            return Err(room.refusal());
        }
        run.acts = script.with_span(&copy, &copies, from, until).0;
    }
    Ok(run.acts)
}

/// `opener` is the tick and the first action of the edited fault.
fn finish(
    original: &Run,
    acts: Vec<TimedAction>,
    words: String,
    opener: Option<(Tick, Action)>,
    stop: Option<String>,
) -> Result<Edited, ActionError> {
    let same = (acts.iter().zip(&original.acts))
        .take_while(|(a, b)| a == b)
        .count();
    let differing = [acts.get(same), original.acts.get(same)]
        .into_iter()
        .flatten();
    let start = differing.map(|it| it.tick).min();
    let text = write_acts(&acts);
    let run = Run {
        acts,
        at: None,
        expected_hash: None,
        ..original.clone()
    };
    // A stored URL may be over the limit already, and can still get shorter.
    if free_bytes(&run).is_none() && text.len() > write_acts(&original.acts).len() {
        let kib = LINK_BYTES_MAX >> 10;
        let reason = format!("the run's URL would exceed {kib} KiB");
        return Err(ActionError::Refused(reason));
    }
    let name = opener.map(|(tick, action)| TimedAction { tick, action }.to_string());
    Ok(Edited {
        fault: name.and_then(|it| fault_named(&run, &it)),
        run,
        acts: text,
        start,
        words,
        stop,
    })
}
