//! The history of one op: its facts, with a shared line for replicas that did the same, shortened to a budget.

use vsr::ReplicaSet;

use super::{History, HistoryLine};
use crate::explain::index::MOMENT_TICKS;
use crate::explain::index::entries::{Did, OnDisk, OpFact, OpFacts};
use crate::explain::words::{self, Words};
use crate::run::Simulation;

pub(super) const LINES_MAX: usize = 14;

/// A long history always keeps this many lines at its start and its end.
const FIRST_LINES: usize = 2;
const LAST_LINES: usize = 2;

/// How a step shares its line, and how long it survives when a history is shortened.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Weight {
    /// Like `Normal`, but left out first.
    Minor,
    /// Replicas that take the same step share a line.
    Normal,
    /// No line is shared across this step.
    Major,
    /// Like `Major`, but left out last: a fault that destroyed a copy of the op.
    Loss,
}

struct Step<'a> {
    first: &'a OpFact,
    words: Words,
    events: Vec<u64>,
    weight: Weight,
}

impl Step<'_> {
    /// A line has one time, so it takes in only a repetition, or a routine step of another replica within a moment.
    fn absorb(&mut self, later: &Self) -> bool {
        let delay = later
            .first
            .event
            .tick
            .0
            .saturating_sub(self.first.event.tick.0);
        let is_repeat = later
            .words
            .replicas()
            .without(self.words.replicas())
            .is_empty();
        let is_timely = match later.first.did {
            Did::Stopped { .. } | Did::Damaged | Did::BootedWithout { .. } => delay == 0,
            _ => is_repeat || delay <= MOMENT_TICKS,
        };
        // The same words can describe a harmless crash and one that destroyed a copy.
        let is_alike = (self.weight == Weight::Loss) == (later.weight == Weight::Loss)
            && self.words.is_like(&later.words);
        if is_timely && is_alike {
            self.words.merge(&later.words);
            self.events.extend(&later.events);
        }
        is_timely && is_alike
    }
}

/// What to select of an op's facts.
#[derive(Clone, Copy)]
pub(super) struct Selection {
    pub(super) lines_max: usize,
    /// The steps of these replicas are left out later than others.
    pub(super) focus: ReplicaSet,
    /// Whether to tell the crashes of replicas that have executed the op.
    pub(super) has_late_crashes: bool,
}

impl Selection {
    pub(super) const PLAIN: Self = Self {
        lines_max: LINES_MAX,
        focus: ReplicaSet::NONE,
        has_late_crashes: false,
    };

    /// `None` for a fact that is not told.
    fn weight(self, fact: &OpFact, previous: Option<&Step>) -> Option<Weight> {
        Some(match fact.did {
            Did::Judged(_) => return None,
            Did::Damaged
            | Did::Stopped {
                on_disk: OnDisk::Pending | OnDisk::FsyncSkipped,
                was_running: true,
                ..
            } => Weight::Loss,
            Did::Stopped {
                lost_fsynced: true, ..
            } if self.has_late_crashes => Weight::Loss,
            Did::Stopped {
                had_executed: true, ..
            } if !self.has_late_crashes => return None,
            Did::Stopped { .. }
            | Did::Received { by_repair: false }
            | Did::MissedPrepare
            | Did::Repeated => Weight::Minor,
            // The primary's execution is implied by its commit.
            Did::Executed { .. }
                if previous.is_some_and(|it| {
                    (it.first.event.tick, it.first.by, it.weight)
                        == (fact.event.tick, fact.by, Weight::Major)
                }) =>
            {
                Weight::Minor
            }
            Did::Received { .. }
            | Did::Wrote { .. }
            | Did::Acked(_)
            | Did::Executed { .. }
            | Did::EnteredConfiguration(_)
            | Did::Truncated { .. }
            | Did::GotSnapshot => Weight::Normal,
            Did::Sent
            | Did::Prepared { .. }
            | Did::Committed { .. }
            | Did::GotReply
            | Did::CouldNotJudge
            | Did::StartedView(_)
            | Did::BootedWithout { .. } => Weight::Major,
        })
    }

    fn steps<'a>(self, sim: &Simulation, op: &'a OpFacts) -> Vec<Step<'a>> {
        let mut steps: Vec<Step> = Vec::new();
        for fact in &op.facts {
            let Some(weight) = self.weight(fact, steps.last()) else {
                continue;
            };
            let header = fact
                .version
                .and_then(|it| op.versions[it].header.as_deref());
            let name = match header.filter(|_| op.versions.len() > 1) {
                Some(header) => format!("op {} of view {}", op.op, header.view),
                None => format!("op {}", op.op),
            };
            let words = words::entries::fact(sim, op.op, header, fact, &name);
            let new = Step {
                first: fact,
                words,
                events: vec![fact.event.number],
                weight,
            };
            // Each replica's own steps stay in order.
            let is_barrier = |it: &Step| {
                it.weight >= Weight::Major
                    || !it
                        .words
                        .replicas()
                        .intersection(new.words.replicas())
                        .is_empty()
            };
            let earliest = steps.iter().rposition(is_barrier).unwrap_or(0);
            if !steps[earliest..].iter_mut().rev().any(|it| it.absorb(&new)) {
                steps.push(new);
            }
        }
        steps
    }

    pub(super) fn of(self, sim: &Simulation, op: &OpFacts) -> History {
        let rank = |step: &Step| {
            let is_focus = step.weight > Weight::Minor
                && !step.words.replicas().intersection(self.focus).is_empty();
            (
                if is_focus {
                    step.weight.max(Weight::Major)
                } else {
                    step.weight
                },
                is_focus,
            )
        };
        let last_lines = if self.focus.is_empty() { LAST_LINES } else { 0 };
        let mut steps = self.steps(sim, op);
        let total = steps.len();
        while steps.len() > self.lines_max {
            let least =
                (FIRST_LINES..steps.len() - last_lines).min_by_key(|&index| rank(&steps[index]));
            steps.remove(least.unwrap_or(FIRST_LINES));
        }
        let line = |step: Step| HistoryLine {
            events: step.events,
            ..HistoryLine::new(&step.first.event, step.words.clause(None))
        };
        History {
            group: Some(op.group),
            op: Some(op.op),
            violation: None,
            omitted: total - steps.len(),
            lines: steps.into_iter().map(line).collect(),
            messages: op.messages.clone(),
        }
    }
}
