//! Was it bound to happen? From many moments of a run futures are played in which nobody does anything more and
//! luck is another; where the share of those that come to the same jumps, something made the difference.
//! Must never know who plays them, nor how many at a time.

use serde::Serialize;

use super::probe::{POLL_TICKS, should_stop};
use crate::collections::{sort_by, sort_by_key};
use crate::error::InputError;
use crate::ids::Tick;
use crate::run::Session;
use crate::scenario::{Awaited, Baseline, Claim, Cursor, Run};
use crate::trace::{Class, Recorder, Recording, Row};

/// Stretches between the first moments that are asked.
const STRETCHES: u64 = 16;

/// A jump that is spread over more known moments than these is as sharp as it gets: luck itself is spread there.
const INSIDE_MAX: usize = 3;

/// View-change waits that a future has: stories wait as long.
const WAITS: u32 = 5;

/// How often an estimate of 95 % lies farther off, in deviations of a normal one.
const DEVIATIONS: f64 = 1.96;

/// Events of a stretch that are kept, and how many of them are told.
const EVENTS_KEPT: usize = 1 << 14;
const EVENTS_TOLD: usize = 3;

/// What is asked of each future.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Question {
    awaited: Awaited,
    /// Whether it counts that it never comes.
    is_denied: bool,
    within_ticks: u32,
}

impl Question {
    /// Reads a condition as scripts write it, `violation-I4`; `never-reply` asks whether it never holds. Without a
    /// number of ticks a future of the run has as long as a story waits.
    ///
    /// # Errors
    /// If it is no condition.
    pub fn read(text: &str, run: &Run, within_ticks: Option<u32>) -> Result<Self, InputError> {
        let denied = text.strip_prefix("never-");
        let usual = run.knobs.view_change_wait_ticks.saturating_mul(WAITS);
        Ok(Self {
            awaited: Awaited::for_cluster(denied.unwrap_or(text), run.cluster)?,
            is_denied: denied.is_some(),
            within_ticks: within_ticks.unwrap_or(usual),
        })
    }

    /// How long a future has.
    #[must_use]
    pub fn within_ticks(&self) -> u32 {
        self.within_ticks
    }

    /// What is waited for.
    #[must_use]
    pub fn awaited(&self) -> &Awaited {
        &self.awaited
    }

    /// Whether a run comes to it that nobody touches any more. What is lost may show only once all that is broken
    /// is mended: a violation has that long.
    pub fn is_met(&self, future: &mut Session) -> bool {
        self.is_met_unless(future, &|| false) == Some(true)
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
    ) -> Result<Option<bool>, InputError> {
        let mut session = Session::new(run.clone(), Recorder::new(Recording::Nothing, 0))?;
        while session.cursor().tick < after && !session.has_failed() {
            if should_stop(&session, stop) {
                return Ok(None);
            }
            let tick = after.min(Tick(session.cursor().tick.0 + POLL_TICKS));
            session.advance_to(Cursor { tick, step: 0 });
        }
        session.leave_alone(seed);
        Ok(self.is_met_unless(&mut session, stop))
    }

    fn is_met_unless(&self, future: &mut Session, stop: &dyn Fn() -> bool) -> Option<bool> {
        let baseline = Baseline::of(future.simulator());
        let mut holds = false;
        for _ in 0..self.within_ticks {
            if should_stop(future, stop) {
                return None;
            }
            future.advance_ticks(1);
            holds = self.awaited.holds(future.simulator(), &baseline);
            if holds || future.has_failed() {
                break;
            }
        }
        let came = holds
            || self.is_of_violation() && {
                future.heal();
                future.settle();
                let simulator = future.simulator();
                self.awaited.holds(simulator, &Baseline::default())
            };
        Some(came != self.is_denied)
    }

    fn is_of_violation(&self) -> bool {
        matches!(self.awaited.condition.claim, Claim::Violation(_))
    }
}

/// A run as it goes on from the end of a tick, when nobody does anything more and luck is another.
///
/// # Errors
/// If the run contradicts itself.
pub fn future_of(run: &Run, after: Tick, luck: u32) -> Result<Session, InputError> {
    let mut session = Session::new(run.clone(), Recorder::new(Recording::Nothing, 0))?;
    session.advance_ticks(u32::try_from(after.0).unwrap_or(u32::MAX));
    session.leave_alone(luck);
    Ok(session)
}

/// The futures of one moment that were played.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Moment {
    /// They part at the end of this tick.
    pub tick: Tick,
    /// How many.
    pub futures: u32,
    /// The lucks of those that came to what was asked.
    pub came: Vec<u32>,
}

impl Moment {
    /// Of how many futures in one it comes.
    #[must_use]
    pub fn share(&self) -> f64 {
        self.came_count() / f64::from(self.futures.max(1))
    }

    /// Between which shares the true one lies, in 95 of 100 cases: Wilson's interval.
    #[must_use]
    pub fn interval(&self) -> [f64; 2] {
        let count = f64::from(self.futures.max(1));
        let (share, square) = (self.share(), DEVIATIONS * DEVIATIONS);
        let middle = share + square / (2.0 * count);
        let spread = share * (1.0 - share) / count + square / (4.0 * count * count);
        let half = DEVIATIONS * spread.sqrt();
        let whole = 1.0 + square / count;
        [(middle - half) / whole, (middle + half) / whole].map(|end| end.clamp(0.0, 1.0))
    }

    fn came_count(&self) -> f64 {
        f64::from(u32::try_from(self.came.len()).unwrap_or(u32::MAX))
    }

    /// Whether chance alone hardly explains that the shares differ.
    fn differs_from(&self, other: &Self) -> bool {
        let ([low, high], [other_low, other_high]) = (self.interval(), other.interval());
        high < other_low || other_high < low
    }
}

/// The narrowest stretches over which the share changes by more than chance explains: places in `known` of their ends.
fn steps(known: &[Moment]) -> Vec<[usize; 2]> {
    let narrowest = |last: usize| {
        let mut before = (0..last).rev();
        let first = before.find(|&first| known[first].differs_from(&known[last]));
        first.map(|first| [first, last])
    };
    let mut found: Vec<[usize; 2]> = (1..known.len()).filter_map(narrowest).collect();
    sort_by_key(&mut found, |&[first, last]| {
        known[last].tick.0 - known[first].tick.0
    });
    let mut apart: Vec<[usize; 2]> = Vec::new();
    for step in found {
        if apart
            .iter()
            .all(|other| step[1] <= other[0] || other[1] <= step[0])
        {
            apart.push(step);
        }
    }
    apart
}

/// The moments of a run that are asked one after the other, until each jump is found.
#[derive(Clone, Debug)]
pub struct Inquiry {
    end: Tick,
    known: Vec<Moment>,
    /// To be asked now, the first at the end.
    wanted: Vec<Tick>,
}

impl Inquiry {
    /// Asks up to the end of a tick.
    #[must_use]
    pub fn up_to(end: Tick) -> Self {
        Self {
            end,
            known: Vec::new(),
            wanted: Vec::new(),
        }
    }

    /// The moment to ask next; nothing once all that can be known is.
    pub fn next_moment(&mut self) -> Option<Tick> {
        if self.wanted.is_empty() {
            self.wanted = next_moments(&self.known, self.end);
            self.wanted.reverse();
        }
        self.wanted.pop()
    }

    /// Takes in what came of a moment.
    pub fn learn(&mut self, moment: Moment) {
        let place = self.known.partition_point(|other| other.tick < moment.tick);
        self.known.insert(place, moment);
    }

    /// The moments that were asked, in order.
    #[must_use]
    pub fn known(&self) -> &[Moment] {
        &self.known
    }
}

/// Which moments to ask next, given those that were, in their order: first some that are evenly spread up to the end,
/// then the middles of stretches over which the share jumps, until each jump lies in one tick or grows no sharper.
fn next_moments(known: &[Moment], end: Tick) -> Vec<Tick> {
    if known.is_empty() {
        let mut ticks: Vec<Tick> = (0..=STRETCHES)
            .map(|place| Tick(end.0 * place / STRETCHES))
            .collect();
        ticks.dedup();
        return ticks;
    }
    let steps = steps(known);
    let blunt = steps
        .into_iter()
        .filter(|[first, last]| last - first <= INSIDE_MAX);
    blunt
        .filter_map(|[first, last]| {
            let gaps = known[first..=last].windows(2);
            let ticks = gaps.map(|pair| (pair[0].tick.0, pair[1].tick.0));
            let (from, to) = ticks.max_by_key(|(from, to)| to - from)?;
            (to - from > 1).then(|| Tick(u64::midpoint(from, to)))
        })
        .collect()
}

/// A place where the share jumps.
#[derive(Clone, Debug, Serialize)]
pub struct Jump {
    /// The last moment before.
    pub before: Tick,
    /// The first moment after.
    pub after: Tick,
    /// What happened between them: what is big, else what was decided.
    pub events: Vec<Row>,
}

/// Where the share jumps, the largest jump first, with what happened there.
///
/// # Errors
/// If the run contradicts itself.
pub fn jumps(run: &Run, known: &[Moment]) -> Result<Vec<Jump>, InputError> {
    let mut steps = steps(known);
    let height = |&[first, last]: &[usize; 2]| (known[last].share() - known[first].share()).abs();
    sort_by(&mut steps, |a, b| height(b).total_cmp(&height(a)));
    let jump = |[first, last]: [usize; 2]| {
        let (before, after) = (known[first].tick, known[last].tick);
        Ok(Jump {
            before,
            after,
            events: events_between(run, before, after)?,
        })
    };
    steps.into_iter().map(jump).collect()
}

fn events_between(run: &Run, before: Tick, after: Tick) -> Result<Vec<Row>, InputError> {
    let recorder = Recorder::new(Recording::NotesOnly, EVENTS_KEPT);
    let mut session = Session::new(run.clone(), recorder)?;
    session.advance_ticks(u32::try_from(before.0).unwrap_or(u32::MAX));
    let first = {
        let record = session.simulator().world().record.borrow();
        record.recorder().next_number()
    };
    session.advance_ticks(u32::try_from(after.0 - before.0).unwrap_or(u32::MAX));
    let record = session.simulator().world().record.borrow();
    let rows = record
        .recorder()
        .rows(first, EVENTS_KEPT, run.cluster.replicas);
    let (mut big, mut others): (Vec<Row>, Vec<Row>) = rows
        .into_iter()
        .partition(|row| row.big || row.by.is_some());
    others.retain(|row| !matches!(row.class, Class::Timer | Class::Packet));
    // What somebody did is the cause of what it came to.
    sort_by_key(&mut big, |row| row.by.is_none());
    big.extend(others);
    big.truncate(EVENTS_TOLD);
    Ok(big)
}

#[cfg(test)]
mod tests;
