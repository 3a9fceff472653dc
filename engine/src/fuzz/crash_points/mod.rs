//! Crashes a run at each of its writes and fsyncs, in each way that the fault model has, and checks
//! the recovery.
//!
//! A crash point is the start of a tick that follows the issue or the completion of such an
//! operation. Every operation spans a tick boundary, so a case needs only ordinary timed actions,
//! and its URL replays it. `listing` finds the points, and `ways` the crashes at each.

mod listing;
#[cfg(test)]
mod tests;
mod ways;

use std::fmt;
use std::ops::RangeInclusive;

use serde::Serialize;
use thiserror::Error;
use vsr::ids::{ClientId, ReplicaId, Tick};

use super::{FuzzOptions, FuzzRun};
use crate::error::InputError;
use crate::gates::Gates;
use crate::oracle::Invariant;
use crate::run::monitor::Monitor;
use crate::run::{Simulation, VerdictKind};
use crate::scenario::duration::time_text;
use crate::scenario::{Action, Run, TimedAction, Verb};
use crate::trace::{Recorder, Recording};
use listing::Point;
pub(crate) use ways::CrashKind;
use ways::Way;

/// The default limit on the number of cases.
pub const CASES_MAX: u32 = 50_000;

/// Which crash points of a run to test.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Scope {
    /// The ticks at whose start a crash may happen. The run is cut after the last.
    pub ticks: RangeInclusive<u32>,
    /// If given, only this replica's writes and fsyncs are crash points.
    pub replica: Option<ReplicaId>,
    /// Whether all replicas crash at each point.
    pub together: bool,
    pub cases_max: u32,
    /// The minimum activity of the run without a crash. The other cases get the default, as their URLs do.
    pub gates: Gates,
    /// Gets every tick of the listing and of the cases.
    pub monitor: Monitor,
}

impl Scope {
    /// Crashes of one replica at a time, on every replica.
    #[must_use]
    pub fn new(ticks: RangeInclusive<u32>) -> Self {
        Self {
            ticks,
            replica: None,
            together: false,
            cases_max: CASES_MAX,
            gates: Gates::default(),
            monitor: Monitor::default(),
        }
    }
}

/// Why the crash points of a run were not listed.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum ListError {
    #[error(transparent)]
    Input(#[from] InputError),
    /// The cases up to the tick before `tick` are within the limit.
    #[error("more than {cases_max} cases by {} (tick {tick}); choose a shorter range", time_text(Tick((*tick).into())))]
    TooManyCases { cases_max: u32, tick: u32 },
}

/// A write or an fsync, with its crash points. A point is absent if it is outside the chosen
/// ticks, or if the run itself stops the replica first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct DiskOperation {
    pub replica: ReplicaId,
    /// The block that is written, in words. An fsync has none.
    pub block: Option<String>,
    /// The block's group, such as `g0`.
    pub(crate) group: Option<String>,
    /// The block within its group, such as `op 3 header`.
    pub(crate) part: Option<String>,
    /// The tick of the crashes that find it in flight.
    pub before: Option<u32>,
    /// The tick of the crashes that follow its completion.
    pub after: Option<u32>,
}

impl fmt::Display for DiskOperation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.block {
            Some(block) => write!(f, "R{}'s write of {block}", self.replica),
            None => write!(f, "R{}'s fsync", self.replica),
        }
    }
}

/// One crash, and the verdict on the recovery from it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct CaseResult {
    /// The case's number. Case 0 is the run without a crash.
    pub case: u32,
    /// The tick of the crash, or in case 0 of the quiesce phase.
    pub tick: u32,
    /// The replicas that crash.
    pub replicas: Vec<ReplicaId>,
    pub crash: CrashKind,
    /// The writes and discards that were not durable on those replicas.
    pub unsynced: u32,
    /// How many of them reached the disk before the power cut.
    pub written_back: u32,
    /// The crash and its place, in words.
    pub description: String,
    pub verdict: VerdictKind,
    /// The id of the invariant, if the verdict is a violation.
    pub property: Option<&'static str>,
    pub explanation: String,
    /// Whether an acknowledged op is gone, although no invariant forbids that, as with `replicated` durability.
    pub lost_acknowledged: bool,
    /// Replays the case to its end.
    pub link: String,
}

/// The crash points of a run, and its cases. Cases are independent, and may run on any thread.
#[derive(Debug)]
pub struct CrashPoints {
    run: Run,
    gates: Gates,
    monitor: Monitor,
    operations: Vec<DiskOperation>,
    points: Vec<Point>,
    /// The index of each case's point, and its way to crash.
    cases: Vec<(usize, Way)>,
}

impl CrashPoints {
    /// Simulates the run once, and lists its crash points.
    ///
    /// # Errors
    /// If the run is invalid, or has too many cases.
    pub fn list(run: &Run, scope: &Scope) -> Result<Self, ListError> {
        let run = Run {
            at: None,
            expected_hash: None,
            ..run.clone()
        };
        listing::list(run, scope)
    }

    /// The writes and fsyncs, in the order of their ticks of issue.
    #[must_use]
    pub fn operations(&self) -> &[DiskOperation] {
        &self.operations
    }

    #[must_use]
    pub fn point_count(&self) -> u32 {
        count(self.points.len() - 1)
    }

    /// The number of cases, including the run without a crash.
    #[must_use]
    pub fn case_count(&self) -> u32 {
        count(self.cases.len())
    }

    /// Runs a case to its verdict.
    ///
    /// # Errors
    /// As for [`Self::begin`].
    pub fn run_case(&self, case: u32) -> Result<CaseResult, InputError> {
        let mut run = self.begin(case)?;
        while !run.advance() {}
        Ok(self.result(case, run.simulation()))
    }

    /// Starts a case. The crash replaces the rest of the script. In the next tick every fault is
    /// healed, which restarts the replicas, so the whole cluster must converge.
    ///
    /// # Errors
    /// If the run with the case's actions is invalid.
    ///
    /// # Panics
    /// If there is no such case.
    pub fn begin(&self, case: u32) -> Result<FuzzRun, InputError> {
        let (point, way) = self.case(case);
        let (mut run, tick) = (self.run.clone(), Tick(point.tick.into()));
        run.acts.retain(|it| it.tick < tick);
        let end_story = point.has_story.then_some(Verb::EndStory);
        let write = point.needs_write.then_some(Verb::Enqueue(ClientId(0)));
        let crash = way.verbs(&point.victims);
        for verb in end_story.into_iter().chain(crash).chain(write) {
            let action = Action::of(verb);
            run.add_act(TimedAction { tick, action });
        }
        let (ticks, gates) = match way.kind {
            CrashKind::None => (point.tick - 1, self.gates),
            _ => (point.tick, Gates::default()),
        };
        let options = FuzzOptions {
            ticks,
            settle: true,
            heal: true,
            gates,
        };
        Ok(
            FuzzRun::begin(run, options, Recorder::new(Recording::Nothing, 0))?
                .monitored(self.monitor),
        )
    }

    /// The result of a case that [`Self::begin`] started and that has finished.
    #[must_use]
    pub fn result(&self, case: u32, sim: &Simulation) -> CaseResult {
        let verdict = sim.verdict();
        let mut violated = sim.violations().into_iter().map(|it| it.property);
        let property = violated
            .find(|&it| it != Invariant::Convergence)
            .filter(|_| verdict.kind == VerdictKind::Violation);
        CaseResult {
            property: property.map(Invariant::id),
            lost_acknowledged: !verdict.kind.is_failure() && !sim.simulator().losses().is_empty(),
            ..self.result_with(case, verdict.kind, verdict.text, sim.link())
        }
    }

    /// The result of a case whose verdict the caller has, as after a panic.
    #[must_use]
    pub fn result_with(
        &self,
        case: u32,
        verdict: VerdictKind,
        explanation: String,
        link: String,
    ) -> CaseResult {
        let (point, way) = self.case(case);
        CaseResult {
            case,
            tick: point.tick,
            replicas: Vec::from_iter(way.affected(&point.victims).map(|it| it.replica)),
            crash: way.kind,
            unsynced: way.unsynced,
            written_back: way.written_back,
            description: way.describe(&point.victims, point.tick, &point.place),
            verdict,
            property: None,
            explanation,
            lost_acknowledged: false,
            link,
        }
    }

    fn case(&self, case: u32) -> (&Point, Way) {
        let (point, way) = self.cases[case as usize];
        (&self.points[point], way)
    }
}

fn count(length: usize) -> u32 {
    u32::try_from(length).unwrap_or(u32::MAX)
}
