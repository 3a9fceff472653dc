//! The history of one op, or of what led to a violation, in about ten lines.
//!
//! A history comes from a replay of the run, so it reaches further back than the event log, and
//! the run that it describes is never touched.

mod op;
mod overview;
mod stalled_request;
mod stuck_op;
#[cfg(test)]
#[cfg(not(target_arch = "wasm32"))]
mod tests;
mod violation;

use serde::Serialize;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GroupId, Op, Tick};
use vsr::mutation::Mutation;

use crate::error::InputError;
use crate::explain::index::entries::OpFacts;
use crate::explain::words::{events, with_curly_apostrophes};
use crate::oracle::Invariant;
use crate::run::Simulation;
use crate::run::monitor::Monitor;
use crate::scenario::Run;
use crate::trace::{Event, EventKind, MomentKind, Recorder, Recording};
use op::Selection;
use violation::ViolationReplay;
pub(crate) use violation::subject_op;

/// How far back a replay can look from the event that it is reading.
const EVENTS_KEPT: usize = 30_000;

/// A replay reads its events this often, well before any is evicted.
const READ_TICKS: u64 = 8;

/// What happened to an op, or what led to a violation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct History {
    /// Absent if the invariant was not violated.
    pub group: Option<GroupId>,
    /// Absent if the violation is not about one op. For a stall, an op that a running replica lacks, or else one that it has not executed.
    pub op: Option<Op>,
    /// The violation, expected stall or permitted loss that the history explains, in plain language.
    pub violation: Option<String>,
    /// Oldest first. Empty if the op was never prepared, or the invariant was not violated.
    pub lines: Vec<HistoryLine>,
    /// The number of lines left out to keep the history short.
    pub omitted: usize,
    /// The numbers of the events that sent a message about the op.
    pub messages: Vec<u64>,
}

/// One step of a history. If several replicas took the step within a moment, its position is that of the first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct HistoryLine {
    pub tick: Tick,
    /// The step within the tick, or zero for the end of the tick.
    pub step: u32,
    /// The kind of its first event, if that is a moment.
    pub(crate) kind: Option<MomentKind>,
    pub text: String,
    /// The numbers of the events that the line summarizes.
    pub events: Vec<u64>,
    /// Set if this step departs from the protocol or its fault model.
    pub departure: Option<Departure>,
    pub is_violation: bool,
}

/// How a step departs from the protocol or its fault model.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Departure {
    /// The disabled rule, or none for a fault outside the fault model.
    pub rule: Option<Mutation>,
    /// What the rule demands, or what the fault was.
    pub text: String,
    /// For a disabled rule, what replays showed of this step, or that there were none.
    pub evidence: Option<String>,
}

impl HistoryLine {
    pub(crate) fn of(sim: &Simulation, event: &Event) -> Self {
        Self::new(event, events::event(sim, event).clause(None))
    }

    pub(crate) fn new(event: &Event, text: String) -> Self {
        Self {
            tick: event.tick,
            step: event.step,
            kind: MomentKind::of(&event.kind),
            text: with_curly_apostrophes(&text),
            events: vec![event.number],
            departure: None,
            is_violation: false,
        }
    }
}

/// Replays a run in slices to build a [`History`].
pub struct HistoryReplay(Subject);

enum Subject {
    Op(Box<(Replay, OpFacts)>),
    Violation(Box<ViolationReplay>),
}

impl HistoryReplay {
    /// Follows one op of a group.
    ///
    /// # Errors
    /// If the run is invalid.
    pub fn of_op(run: &Run, group: GroupId, op: Op) -> Result<Self, InputError> {
        run.validate()?;
        let facts = OpFacts::new(group, op);
        let replay = Replay::new(run, Recording::Everything);
        Ok(Self(Subject::Op(Box::new((replay, facts)))))
    }

    /// Explains the first violation of an invariant. For convergence, an expected stall that ends
    /// the run counts too, and for durability a permitted loss.
    ///
    /// # Errors
    /// If the run is invalid.
    pub fn of_violation(run: &Run, invariant: Invariant) -> Result<Self, InputError> {
        run.validate()?;
        let replay = ViolationReplay::new(run.clone(), invariant);
        Ok(Self(Subject::Violation(Box::new(replay))))
    }

    /// Reports the ticks of the replays that enable rules to a watchdog.
    #[doc(hidden)]
    #[must_use]
    pub fn monitored(mut self, monitor: Monitor) -> Self {
        if let Subject::Violation(replay) = &mut self.0 {
            replay.monitor = monitor;
        }
        self
    }

    /// Simulates a few ticks. Returns the history once it covers the run up to `until`. An op's
    /// history can then be extended with a later `until`.
    pub fn advance(&mut self, until: Tick) -> Option<History> {
        match &mut self.0 {
            Subject::Op(subject) => {
                let (replay, facts) = &mut **subject;
                let is_done = replay.advance(until);
                replay.read(&mut |sim, event| {
                    facts.observe(sim, event);
                });
                is_done.then(|| Selection::PLAIN.of(&replay.sim, facts))
            }
            Subject::Violation(replay) => replay.advance(until),
        }
    }

    /// Returns the history of the run up to `until`.
    #[must_use]
    pub fn finish(mut self, until: Tick) -> History {
        loop {
            if let Some(history) = self.advance(until) {
                return history;
            }
        }
    }
}

/// The history of an op of the selected group, without a replay. `None` if the retained events may not have all of it.
#[must_use]
pub fn recent_history(sim: &Simulation, op: Op) -> Option<History> {
    let (record, group) = (sim.record(), sim.selected_group());
    let events = record.recorder().events();
    let first_commit = events.iter().find_map(|event| match event.kind {
        EventKind::Noted {
            note: ProtocolEvent::CommitAdvanced { commit_max },
            ..
        } if event.concerns(group) => Some(commit_max),
        _ => None,
    });
    // No primary prepares further than one pipeline beyond the commit number.
    let pipeline = u64::from(sim.current_settings().knobs.pipeline_max);
    if record.recorder().first_kept() > 0 && first_commit?.0 + pipeline >= op.0 {
        return None;
    }
    let mut facts = OpFacts::new(group, op);
    for event in events {
        facts.observe(sim, event);
    }
    Some(Selection::PLAIN.of(sim, &facts))
}

/// A simulation whose events are each read once.
pub(crate) struct Replay {
    pub(crate) sim: Simulation,
    unread: u64,
}

impl Replay {
    /// `run` must be valid.
    pub(crate) fn new(run: &Run, recording: Recording) -> Self {
        let sim = Simulation::new(run.clone(), Recorder::new(recording, EVENTS_KEPT));
        Self {
            sim: sim.expect("the run was validated"),
            unread: 0,
        }
    }

    /// Simulates a few ticks. Returns whether the run has reached `until`, or cannot continue.
    pub(crate) fn advance(&mut self, until: Tick) -> bool {
        let ticks = until.0.saturating_sub(self.sim.now().0).min(READ_TICKS);
        self.sim.advance_ticks(u32::try_from(ticks).unwrap_or(1));
        self.sim.now() >= until || self.sim.has_failed()
    }

    fn read(&mut self, observe: &mut dyn FnMut(&Simulation, &Event)) {
        let record = self.sim.record();
        let events = record.recorder().events();
        let first = events.partition_point(|event| event.number < self.unread);
        for event in events.range(first..) {
            observe(&self.sim, event);
        }
        self.unread = record.recorder().next_number();
    }
}
