//! Virtual time: the global clock, its timers, and each replica's skewed wall clock.

use std::cell::{Cell, RefCell};
use std::cmp::Ordering;
use std::collections::BinaryHeap;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use crate::scenario::Skew;
use crate::sim::runtime::oneshot::store_waker;

/// The wall-clock time at which every run starts: 2026-01-01T00:00:00Z, in Unix microseconds.
pub(crate) const EPOCH_REALTIME_MICROS: u64 = 1_767_225_600_000_000;

/// Cancelled timers are purged once they make up most of the heap and reach this number.
const SWEEP_MIN: usize = 64;

/// A shared handle to the virtual clock.
#[derive(Clone, Default)]
pub(crate) struct Clock {
    inner: Rc<Inner>,
}

/// A future that completes at a deadline fixed on creation. Dropping it cancels the timer.
pub(crate) struct Sleep {
    clock: Rc<Inner>,
    cell: Rc<SleepCell>,
}

/// A caller's tag for a timer, returned unchanged when the timer fires.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Alarm {
    /// The replica that set the alarm.
    pub(crate) owner: u16,
    /// An id chosen by the owner, such as a disk operation's number.
    pub(crate) number: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FiredTimer {
    /// The timer's position in creation order.
    pub(crate) sequence: u64,
    /// The deadline, in microseconds since the start of the run.
    pub(crate) deadline_micros: u64,
    /// The alarm's tag, or `None` if the timer woke a sleeping task.
    pub(crate) alarm: Option<Alarm>,
}

/// A replica's wall clock, used for timestamps: true time plus an offset and drift. The skew
/// survives crashes and does not affect timers.
#[derive(Clone)]
pub(crate) struct ReplicaClock {
    clock: Clock,
    error: Rc<Cell<ClockError>>,
}

#[derive(Clone, Copy, Default)]
struct ClockError {
    skew: Skew,
    since_micros: u64,
}

struct Inner {
    now_micros: Cell<u64>,
    /// The earliest deadline, cached so that an idle tick need not touch the heap.
    next_micros: Cell<u64>,
    timers: RefCell<Timers>,
}

#[derive(Default)]
struct Timers {
    heap: BinaryHeap<Timer>,
    next_sequence: u64,
    cancelled: usize,
}

struct Timer {
    deadline_micros: u64,
    sequence: u64,
    kind: TimerKind,
}

enum TimerKind {
    Sleep(Rc<SleepCell>),
    Alarm(Alarm),
}

struct SleepCell {
    state: Cell<SleepState>,
    waker: RefCell<Option<Waker>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum SleepState {
    Waiting,
    Fired,
    Cancelled,
}

impl Clock {
    #[must_use]
    pub(crate) fn new() -> Self {
        Self::default()
    }

    /// Microseconds since the start of the run.
    #[must_use]
    pub(crate) fn now_micros(&self) -> u64 {
        self.inner.now_micros.get()
    }

    /// Returns the true wall-clock time, without skew, in Unix microseconds.
    #[must_use]
    pub(crate) fn realtime_micros(&self) -> u64 {
        EPOCH_REALTIME_MICROS + self.now_micros()
    }

    /// Sleeps for `duration_micros` from this call, not from the first poll. Zero is ready at once.
    #[must_use]
    pub(crate) fn sleep(&self, duration_micros: u64) -> Sleep {
        let state = match duration_micros {
            0 => SleepState::Fired,
            _ => SleepState::Waiting,
        };
        let cell = Rc::new(SleepCell {
            state: Cell::new(state),
            waker: RefCell::default(),
        });
        if state == SleepState::Waiting {
            self.set(duration_micros, TimerKind::Sleep(Rc::clone(&cell)));
        }
        Sleep {
            clock: Rc::clone(&self.inner),
            cell,
        }
    }

    /// Sets an alarm, which [`Clock::fire_next`] returns when it is due. Alarms cannot be
    /// cancelled, so the owner must ignore stale ones.
    pub(crate) fn set_alarm(&self, duration_micros: u64, alarm: Alarm) -> u64 {
        self.set(duration_micros, TimerKind::Alarm(alarm))
    }

    fn set(&self, duration_micros: u64, kind: TimerKind) -> u64 {
        let deadline_micros = self.now_micros().saturating_add(duration_micros);
        let mut timers = self.inner.timers.borrow_mut();
        let sequence = timers.next_sequence;
        timers.next_sequence += 1;
        timers.heap.push(Timer {
            deadline_micros,
            sequence,
            kind,
        });
        let next = self.inner.next_micros.get().min(deadline_micros);
        self.inner.next_micros.set(next);
        sequence
    }

    /// Advances time. Due timers fire only through [`Clock::fire_next`].
    pub(crate) fn advance(&self, micros: u64) {
        self.inner.now_micros.set(self.now_micros() + micros);
    }

    /// Fires the earliest due timer and wakes its task. Ties fire in creation order. Firing one at
    /// a time lets the caller pause between any two.
    #[inline]
    pub(crate) fn fire_next(&self) -> Option<FiredTimer> {
        let now = self.now_micros();
        while self.inner.next_micros.get() <= now {
            let mut timers = self.inner.timers.borrow_mut();
            let timer = timers.heap.pop()?;
            self.inner.next_micros.set(timers.next_micros());
            let fired = FiredTimer {
                sequence: timer.sequence,
                deadline_micros: timer.deadline_micros,
                alarm: match timer.kind {
                    TimerKind::Sleep(_) => None,
                    TimerKind::Alarm(alarm) => Some(alarm),
                },
            };
            let TimerKind::Sleep(cell) = timer.kind else {
                return Some(fired);
            };
            if cell.state.get() == SleepState::Cancelled {
                timers.cancelled -= 1;
                continue;
            }
            drop(timers);
            cell.state.set(SleepState::Fired);
            if let Some(waker) = cell.waker.take() {
                waker.wake();
            }
            return Some(fired);
        }
        None
    }

    /// Returns the earliest deadline, even of a cancelled timer, in microseconds since the start.
    #[must_use]
    pub(crate) fn next_deadline_micros(&self) -> Option<u64> {
        let next = self.inner.next_micros.get();
        (next != u64::MAX).then_some(next)
    }

    /// Returns the earliest deadline of a timer that wakes `task`, in microseconds since the start.
    pub(in crate::sim) fn deadline_of(&self, task: &Waker) -> Option<u64> {
        let timers = self.inner.timers.borrow();
        let own = timers.heap.iter().filter(|timer| match &timer.kind {
            TimerKind::Sleep(cell) => {
                cell.waker.borrow().as_ref().map(Waker::data) == Some(task.data())
            }
            TimerKind::Alarm(_) => false,
        });
        own.map(|timer| timer.deadline_micros).min()
    }

    /// Returns the number of timers in the heap, including cancelled ones not yet purged.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn timers(&self) -> usize {
        self.inner.timers.borrow().heap.len()
    }
}

impl Default for Inner {
    fn default() -> Self {
        Self {
            now_micros: Cell::new(0),
            next_micros: Cell::new(u64::MAX),
            timers: RefCell::default(),
        }
    }
}

impl Timers {
    fn next_micros(&self) -> u64 {
        let top = self.heap.peek();
        top.map_or(u64::MAX, |timer| timer.deadline_micros)
    }

    fn purge_cancelled(&mut self) {
        if self.cancelled >= SWEEP_MIN && self.cancelled * 2 > self.heap.len() {
            self.heap.retain(|timer| !timer.is_cancelled());
            self.cancelled = 0;
        }
    }
}

impl Timer {
    fn is_cancelled(&self) -> bool {
        match &self.kind {
            TimerKind::Sleep(cell) => cell.state.get() == SleepState::Cancelled,
            TimerKind::Alarm(_) => false,
        }
    }

    fn key(&self) -> (u64, u64) {
        (self.deadline_micros, self.sequence)
    }
}

/// Reversed, so that the max-heap yields the earliest timer first.
impl Ord for Timer {
    fn cmp(&self, other: &Self) -> Ordering {
        other.key().cmp(&self.key())
    }
}

impl PartialOrd for Timer {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Timer {
    fn eq(&self, other: &Self) -> bool {
        self.key() == other.key()
    }
}

impl Eq for Timer {}

impl Future for Sleep {
    type Output = ();

    /// Completes only after the timer has fired, not merely once its deadline has passed. Otherwise
    /// tasks could wake in a different order than their timers fire.
    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        if self.cell.state.get() == SleepState::Fired {
            return Poll::Ready(());
        }
        store_waker(&mut self.cell.waker.borrow_mut(), context.waker());
        Poll::Pending
    }
}

impl Drop for Sleep {
    fn drop(&mut self) {
        if self.cell.state.get() != SleepState::Waiting {
            return;
        }
        self.cell.state.set(SleepState::Cancelled);
        self.cell.waker.take();
        let mut timers = self.clock.timers.borrow_mut();
        timers.cancelled += 1;
        timers.purge_cancelled();
        self.clock.next_micros.set(timers.next_micros());
    }
}

impl ReplicaClock {
    #[must_use]
    pub(crate) fn new(clock: Clock) -> Self {
        Self {
            clock,
            error: Rc::default(),
        }
    }

    /// Returns this replica's skewed wall-clock time, in Unix microseconds.
    #[must_use]
    pub(crate) fn realtime_micros(&self) -> u64 {
        let true_time = self.clock.realtime_micros();
        true_time.saturating_add_signed(self.offset_micros())
    }

    /// Returns the current difference from true time, including accumulated drift.
    #[must_use]
    pub(crate) fn offset_micros(&self) -> i64 {
        let ClockError { skew, since_micros } = self.error.get();
        let since = self.clock.now_micros().saturating_sub(since_micros);
        let since = i64::try_from(since).unwrap_or(i64::MAX);
        let drifted = since.saturating_mul(i64::from(skew.drift_ppm));
        i64::from(skew.offset_ms) * 1_000 + drifted.div_euclid(1_000_000)
    }

    #[must_use]
    pub(crate) fn drift_ppm(&self) -> i32 {
        self.error.get().skew.drift_ppm
    }

    /// Sets the clock's offset and drift rate, discarding any accumulated drift.
    pub(crate) fn set_skew(&self, skew: Skew) {
        let since_micros = self.clock.now_micros();
        self.error.set(ClockError { skew, since_micros });
    }
}

#[cfg(test)]
mod tests;
