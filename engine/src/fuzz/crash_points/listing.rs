//! Finds the crash points of a run, by comparing the disk operations in flight at the ends of
//! successive ticks.

use std::ops::Range;

use vsr::ids::{ReplicaId, Tick};

use super::ways::{self, Victim, Way};
use super::{CrashPoints, DiskOperation, ListError, Scope, count};
use crate::error::InputError;
use crate::run::Simulation;
use crate::scenario::Run;
use crate::scenario::TICK_MAX;
use crate::sim::Simulator;
use crate::trace::{Recorder, Recording};

/// How many operations the description of a point names. It counts the others.
const NAMES_MAX: usize = 4;

/// The start of a tick, at which some replicas crash.
#[derive(Debug, Default)]
pub(super) struct Point {
    pub(super) tick: u32,
    pub(super) victims: Vec<Victim>,
    /// Whether a story is still running, and must be cancelled.
    pub(super) has_story: bool,
    /// Whether no request has had a reply yet, so that a crash here could leave nothing to check.
    pub(super) needs_write: bool,
    /// The operations that the crash comes before and after, in words.
    pub(super) place: String,
}

pub(super) fn list(run: Run, scope: &Scope) -> Result<CrashPoints, ListError> {
    let (first, last) = (*scope.ticks.start(), *scope.ticks.end());
    if first == 0 || first > last || u64::from(last) >= TICK_MAX {
        let expected = format!("a range of ticks above 0 and below {TICK_MAX}");
        return Err(InputError::new("ticks", format!("{first} to {last}"), expected).into());
    }
    let mut sim = Simulation::new(run.clone(), Recorder::new(Recording::Nothing, 0))?
        .monitored(scope.monitor);
    let replicas = (0..run.cluster.replicas).map(ReplicaId);
    let watched = replicas.filter(|&it| scope.replica.is_none_or(|only| only == it));
    let mut watches = Vec::from_iter(watched.map(DiskWatch::new));
    let mut listed = CrashPoints {
        run,
        gates: scope.gates,
        monitor: scope.monitor,
        operations: Vec::new(),
        points: vec![Point::default()],
        cases: vec![(0, Way::NO_CRASH)],
    };
    // The tick before the range shows which operations are already in flight.
    sim.advance_ticks(first.saturating_sub(2));
    for watch in watches.iter_mut().filter(|_| first > 1) {
        watch.update(sim.simulator(), None, &mut listed.operations);
    }
    for tick in first..=last {
        sim.advance_ticks(u32::from(tick > 1));
        if sim.has_failed() {
            break;
        }
        add_points(&mut listed, sim.simulator(), tick, &mut watches, scope);
        if count(listed.cases.len()) > scope.cases_max {
            let cases_max = scope.cases_max;
            return Err(ListError::TooManyCases { cases_max, tick });
        }
    }
    sim.tick();
    sim.check_memory()?;
    listed.points[0].tick = last + 1;
    listed.points[0].has_story = has_story(sim.simulator());
    let has_point = |it: &DiskOperation| it.before.or(it.after).is_some();
    listed.operations.retain(has_point);
    Ok(listed)
}

/// Adds the points at the start of `tick`. The simulator stands at the end of the tick before.
fn add_points(
    listed: &mut CrashPoints,
    simulator: &Simulator,
    tick: u32,
    watches: &mut [DiskWatch],
    scope: &Scope,
) {
    let mut add = |replicas: Range<u8>, changes: &[String]| {
        let victims = replicas.filter_map(|it| Victim::of(simulator, ReplicaId(it)));
        let victims = Vec::from_iter(victims);
        let point = listed.points.len();
        let ways = ways::all(&victims, listed.run.seed).into_iter();
        listed.cases.extend(ways.map(|way| (point, way)));
        listed.points.push(Point {
            tick,
            victims,
            has_story: has_story(simulator),
            needs_write: simulator.record().totals().replies == 0,
            place: abridge(changes),
        });
    };
    let mut on_any_disk = Vec::new();
    for watch in watches {
        let changes = watch.update(simulator, Some(tick), &mut listed.operations);
        if scope.together {
            on_any_disk.extend(changes);
        } else if !changes.is_empty() {
            add(watch.replica.0..watch.replica.0 + 1, &changes);
        }
    }
    if !on_any_disk.is_empty() {
        add(
            0..simulator.current_settings().cluster.replicas,
            &on_any_disk,
        );
    }
}

/// A story that ends with a warm-up is inactive before it has finished.
fn has_story(simulator: &Simulator) -> bool {
    let actions = simulator.current_settings().story.actions().len();
    let is_unfinished = simulator.story_actions_done() < actions;
    simulator.is_story_active() || is_unfinished && !simulator.is_story_cancelled()
}

fn abridge(changes: &[String]) -> String {
    let (named, others) = changes.split_at(changes.len().min(NAMES_MAX));
    match others.len() {
        0 => named.join(", "),
        more => format!("{} and {more} more", named.join(", ")),
    }
}

/// Follows the writes and fsyncs of one replica.
struct DiskWatch {
    replica: ReplicaId,
    /// The tick of its last crash or restart. A crash cancels the operations in flight.
    since: Tick,
    /// The number of each operation on its disk, and its index in the run's list.
    in_flight: Vec<(u64, usize)>,
}

impl DiskWatch {
    fn new(replica: ReplicaId) -> Self {
        Self {
            replica,
            since: Tick(0),
            in_flight: Vec::new(),
        }
    }

    /// Gives the operations that were completed or issued since the last call the crash point
    /// `tick`, and describes them.
    fn update(
        &mut self,
        simulator: &Simulator,
        tick: Option<u32>,
        operations: &mut Vec<DiskOperation>,
    ) -> Vec<String> {
        let replica = self.replica;
        let since = simulator.nodes()[usize::from(replica.0)].since;
        if std::mem::replace(&mut self.since, since) != since {
            self.in_flight.clear();
        }
        let current = simulator.writes_and_fsyncs(replica);
        let mut changes = Vec::new();
        let is_complete = |it: &mut (u64, usize)| current.iter().all(|other| other.0 != it.0);
        for (_, index) in self.in_flight.extract_if(.., is_complete) {
            operations[index].after = tick;
            changes.push(format!("after {}", operations[index]));
        }
        for (number, block) in current {
            if self.in_flight.iter().all(|it| it.0 != number) {
                self.in_flight.push((number, operations.len()));
                let operation = DiskOperation {
                    replica,
                    block: block.as_ref().map(|it| it.text()),
                    group: block.as_ref().map(|it| it.group.clone()),
                    part: block.map(|it| it.part),
                    before: tick,
                    after: None,
                };
                changes.push(format!("during {operation}"));
                operations.push(operation);
            }
        }
        changes
    }
}
