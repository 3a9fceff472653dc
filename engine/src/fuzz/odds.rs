//! Failure probability over time. The run is forked at many ticks, and each fork is reseeded and
//! gets no further actions. A jump in the forks' failure rate shows when failure became inevitable.

use serde::Serialize;
use vsr::collections::{sort_by, sort_by_key};
use vsr::ids::Tick;

use super::probe::{POLL_TICKS, should_stop};
use crate::error::InputError;
use crate::run::Simulation;
use crate::run::monitor::Monitor;
use crate::scenario::{Baseline, Cursor, GroupCondition, Predicate, Run};
use crate::trace::{EventClass, Recorder, Recording, Row};

/// The number of equal intervals between the ticks that are sampled first.
const INITIAL_INTERVALS: u64 = 16;

/// A jump in probability over more sample intervals than this is gradual, and is not bisected.
const JUMP_SPAN_MAX: usize = 3;

/// The default length of a reseeded run, in view change timeouts.
const DEFAULT_TIMEOUTS: u32 = 5;

/// The z-score of a 95% confidence interval.
const Z_95: f64 = 1.96;

/// How many events are recorded during a jump in probability, and how many of them are shown.
const EVENTS_KEPT: usize = 1 << 14;
const EVENTS_SHOWN: usize = 3;

/// The outcome whose probability is estimated: a condition, and a time limit for reaching it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OutcomeQuery {
    awaited: GroupCondition,
    /// Whether the outcome is that the condition never holds.
    is_negated: bool,
    within_ticks: u32,
}

impl OutcomeQuery {
    /// Parses a script condition such as `violation-I4`. A `never-` prefix, as in `never-reply`,
    /// negates it. `within_ticks` defaults to five view change timeouts.
    ///
    /// # Errors
    /// If `text` is not a valid condition.
    pub fn parse(text: &str, run: &Run, within_ticks: Option<u32>) -> Result<Self, InputError> {
        let negated = text.strip_prefix("never-");
        let usual = run
            .knobs
            .view_change_wait_ticks
            .saturating_mul(DEFAULT_TIMEOUTS);
        Ok(Self {
            awaited: GroupCondition::for_cluster(negated.unwrap_or(text), run.cluster)?,
            is_negated: negated.is_some(),
            within_ticks: within_ticks.unwrap_or(usual),
        })
    }

    /// Returns how many ticks a reseeded run has to reach the condition.
    #[must_use]
    pub fn within_ticks(&self) -> u32 {
        self.within_ticks
    }

    /// Returns the condition, without any `never-` prefix.
    #[must_use]
    pub fn awaited(&self) -> &GroupCondition {
        &self.awaited
    }

    /// Reseeds a run after a tick and tests the outcome. Abandons a long run and returns `None` once
    /// `stop` is true.
    ///
    /// # Errors
    /// If the run is invalid.
    pub fn sample(
        &self,
        run: &Run,
        after: Tick,
        seed: u32,
        stop: &dyn Fn() -> bool,
        monitor: Monitor,
    ) -> Result<Option<bool>, InputError> {
        let mut sim =
            Simulation::new(run.clone(), Recorder::new(Recording::Nothing, 0))?.monitored(monitor);
        while sim.cursor().tick < after && !sim.has_failed() {
            if should_stop(&sim, stop) {
                return Ok(None);
            }
            let tick = after.min(Tick(sim.cursor().tick.0 + POLL_TICKS));
            sim.advance_to(Cursor { tick, step: 0 });
        }
        sim.cancel_actions_and_reseed(seed);
        let is_met = self.is_met_unless(&mut sim, stop);
        sim.check_memory()?;
        Ok(is_met)
    }

    fn is_met_unless(&self, fork: &mut Simulation, stop: &dyn Fn() -> bool) -> Option<bool> {
        let baseline = Baseline::capture(fork.simulator());
        let mut holds = false;
        for _ in 0..self.within_ticks {
            if should_stop(fork, stop) {
                return None;
            }
            fork.advance_ticks(1);
            holds = self.awaited.holds(fork.simulator(), &baseline);
            if holds || fork.has_failed() {
                break;
            }
        }
        let reached = holds
            || self.awaits_violation() && {
                fork.heal();
                fork.quiesce();
                let simulator = fork.simulator();
                self.awaited.holds(simulator, &Baseline::default())
            };
        Some(reached != self.is_negated)
    }

    fn awaits_violation(&self) -> bool {
        matches!(self.awaited.condition.claim, Predicate::Violation(_))
    }
}

/// The outcomes of the reseeded runs forked at one tick.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TickSample {
    /// The runs are forked at the end of this tick.
    pub tick: Tick,
    /// The number of reseeded runs.
    pub futures: u32,
    /// The seeds of the runs that had the outcome.
    pub came: Vec<u32>,
}

impl TickSample {
    /// Returns the fraction of reseeded runs that had the outcome.
    #[must_use]
    pub fn probability(&self) -> f64 {
        self.hit_count() / f64::from(self.futures.max(1))
    }

    /// Returns the 95% confidence interval of the probability (Wilson score interval).
    #[must_use]
    pub fn interval(&self) -> [f64; 2] {
        let count = f64::from(self.futures.max(1));
        let (p, square) = (self.probability(), Z_95 * Z_95);
        let middle = p + square / (2.0 * count);
        let spread = p * (1.0 - p) / count + square / (4.0 * count * count);
        let half = Z_95 * spread.sqrt();
        let whole = 1.0 + square / count;
        [(middle - half) / whole, (middle + half) / whole].map(|end| end.clamp(0.0, 1.0))
    }

    fn hit_count(&self) -> f64 {
        f64::from(u32::try_from(self.came.len()).unwrap_or(u32::MAX))
    }

    /// Whether the probabilities differ significantly: their confidence intervals do not overlap.
    fn differs_from(&self, other: &Self) -> bool {
        let ([low, high], [other_low, other_high]) = (self.interval(), other.interval());
        high < other_low || other_high < low
    }
}

/// Returns the narrowest disjoint index ranges in `known` with a significant change in probability.
fn significant_changes(known: &[TickSample]) -> Vec<[usize; 2]> {
    let narrowest = |last: usize| {
        let mut before = (0..last).rev();
        let first = before.find(|&first| known[first].differs_from(&known[last]));
        first.map(|first| [first, last])
    };
    let mut found: Vec<[usize; 2]> = (1..known.len()).filter_map(narrowest).collect();
    sort_by_key(&mut found, |&[first, last]| {
        known[last].tick.0 - known[first].tick.0
    });
    let mut disjoint: Vec<[usize; 2]> = Vec::new();
    for step in found {
        if disjoint
            .iter()
            .all(|other| step[1] <= other[0] || other[1] <= step[0])
        {
            disjoint.push(step);
        }
    }
    disjoint
}

/// Chooses the ticks to sample, bisecting until each jump in probability is located.
#[derive(Clone, Debug)]
pub struct JumpSearch {
    end: Tick,
    samples: Vec<TickSample>,
    /// The ticks still to sample in this round, in reverse order.
    pending: Vec<Tick>,
}

impl JumpSearch {
    #[must_use]
    pub fn up_to(end: Tick) -> Self {
        Self {
            end,
            samples: Vec::new(),
            pending: Vec::new(),
        }
    }

    /// Returns the next tick to sample, or `None` when the search is complete.
    pub fn next_tick(&mut self) -> Option<Tick> {
        if self.pending.is_empty() {
            self.pending = next_sample_ticks(&self.samples, self.end);
            self.pending.reverse();
        }
        self.pending.pop()
    }

    pub fn record(&mut self, sample: TickSample) {
        let index = self
            .samples
            .partition_point(|other| other.tick < sample.tick);
        self.samples.insert(index, sample);
    }

    /// Returns the samples so far, in tick order.
    #[must_use]
    pub fn samples(&self) -> &[TickSample] {
        &self.samples
    }
}

/// Returns the ticks to sample next. The first round is evenly spaced up to `end`. Later rounds
/// bisect each jump in probability, until it is one tick wide or cannot be narrowed.
fn next_sample_ticks(known: &[TickSample], end: Tick) -> Vec<Tick> {
    if known.is_empty() {
        let mut ticks: Vec<Tick> = (0..=INITIAL_INTERVALS)
            .map(|index| Tick(end.0 * index / INITIAL_INTERVALS))
            .collect();
        ticks.dedup();
        return ticks;
    }
    let steps = significant_changes(known);
    let refinable = steps
        .into_iter()
        .filter(|[first, last]| last - first <= JUMP_SPAN_MAX);
    refinable
        .filter_map(|[first, last]| {
            let gaps = known[first..=last].windows(2);
            let ticks = gaps.map(|pair| (pair[0].tick.0, pair[1].tick.0));
            let (from, to) = ticks.max_by_key(|(from, to)| to - from)?;
            (to - from > 1).then(|| Tick(u64::midpoint(from, to)))
        })
        .collect()
}

/// An interval in which the probability changes significantly.
#[derive(Clone, Debug, Serialize)]
pub struct Jump {
    /// The last sampled tick before the jump.
    pub before: Tick,
    /// The first sampled tick after the jump.
    pub after: Tick,
    /// The most notable events during the jump: actions and major events first.
    pub events: Vec<Row>,
}

/// Returns the jumps in probability, largest first, each with the events that happened during it.
///
/// # Errors
/// If the run is invalid.
pub fn jumps(run: &Run, known: &[TickSample], monitor: Monitor) -> Result<Vec<Jump>, InputError> {
    let mut steps = significant_changes(known);
    let height = |&[first, last]: &[usize; 2]| {
        (known[last].probability() - known[first].probability()).abs()
    };
    sort_by(&mut steps, |a, b| height(b).total_cmp(&height(a)));
    let jump = |[first, last]: [usize; 2]| {
        let (before, after) = (known[first].tick, known[last].tick);
        Ok(Jump {
            before,
            after,
            events: events_between(run, before, after, monitor)?,
        })
    };
    steps.into_iter().map(jump).collect()
}

fn events_between(
    run: &Run,
    before: Tick,
    after: Tick,
    monitor: Monitor,
) -> Result<Vec<Row>, InputError> {
    let recorder = Recorder::new(Recording::NoPackets, EVENTS_KEPT);
    let mut sim = Simulation::new(run.clone(), recorder)?.monitored(monitor);
    sim.advance_ticks(u32::try_from(before.0).unwrap_or(u32::MAX));
    let first = {
        let record = sim.simulator().world().record.borrow();
        record.recorder().next_number()
    };
    sim.advance_ticks(u32::try_from(after.0 - before.0).unwrap_or(u32::MAX));
    let record = sim.simulator().world().record.borrow();
    let rows = record
        .recorder()
        .rows(first, EVENTS_KEPT, run.cluster.replicas);
    let (mut big, mut others): (Vec<Row>, Vec<Row>) = rows
        .into_iter()
        .partition(|row| row.big || row.by.is_some());
    others.retain(|row| !matches!(row.class, EventClass::Timer | EventClass::Packet));
    // List actions first, since they cause the other events.
    sort_by_key(&mut big, |row| row.by.is_none());
    big.extend(others);
    big.truncate(EVENTS_SHOWN);
    Ok(big)
}

#[cfg(test)]
mod tests;
