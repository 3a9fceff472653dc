//! The timers of one replica in one group, measured in ticks.

use serde::Serialize;

use crate::collections::set_bit_indices;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum Timer {
    /// Primary: send a heartbeat.
    Heartbeat,
    /// Backup: the primary has been silent for too long.
    HeartbeatWait,
    /// The view change has taken too long.
    ViewChangeWait,
    /// Retransmit StartViewChange.
    StartViewChangeResend,
    /// Retransmit DoViewChange.
    DoViewChangeResend,
    /// Primary: retransmit the Prepares that lack a quorum.
    PrepareResend,
    /// Primary: nothing has committed for too long.
    Abdicate,
    /// Ask peers for the current view.
    Probe,
    /// Retry a log repair request.
    RepairRetry,
    /// Retry a state transfer request.
    StateRetry,
    /// Ping the machines that a change of members waits for.
    Ping,
}

const TIMERS: [Timer; 11] = [
    Timer::Heartbeat,
    Timer::HeartbeatWait,
    Timer::ViewChangeWait,
    Timer::StartViewChangeResend,
    Timer::DoViewChangeResend,
    Timer::PrepareResend,
    Timer::Abdicate,
    Timer::Probe,
    Timer::RepairRetry,
    Timer::StateRetry,
    Timer::Ping,
];

#[derive(Clone, Copy, Debug, Default)]
struct Deadline {
    due: u64,
    length: u32,
}

/// A replica's timers. Those that expire in one tick fire in the declaration order of [`Timer`].
#[derive(Debug)]
pub struct Timers {
    now: u64,
    next_due: u64,
    /// One bit for each running timer. The deadlines of the others mean nothing.
    running: u16,
    deadlines: [Deadline; TIMERS.len()],
}

impl Default for Timers {
    fn default() -> Self {
        Self {
            now: 0,
            next_due: u64::MAX,
            running: 0,
            deadlines: Default::default(),
        }
    }
}

impl Timers {
    /// The tick of the last input.
    #[must_use]
    pub fn now(&self) -> u64 {
        self.now
    }

    pub(crate) fn set_now(&mut self, now: u64) {
        self.now = now;
    }

    /// Starts or restarts a timer.
    pub fn start(&mut self, timer: Timer, ticks: u32) {
        let due = self.now + u64::from(ticks.max(1));
        self.running |= 1 << timer as u16;
        self.deadlines[timer as usize] = Deadline { due, length: ticks };
        self.next_due = self.next_due.min(due);
    }

    pub(crate) fn start_if_stopped(&mut self, timer: Timer, ticks: u32) {
        if !self.is_running(timer) {
            self.start(timer, ticks);
        }
    }

    pub(crate) fn stop(&mut self, timer: Timer) {
        self.running &= !(1 << timer as u16);
    }

    #[must_use]
    pub fn is_running(&self, timer: Timer) -> bool {
        self.running & 1 << timer as u16 != 0
    }

    /// Whether a timer is running, and was started with more than `ticks`.
    pub fn is_longer(&self, timer: Timer, ticks: u32) -> bool {
        self.is_running(timer) && self.deadlines[timer as usize].length > ticks
    }

    /// The tick at which a timer expires, if it is running.
    pub fn deadline(&self, timer: Timer) -> Option<u64> {
        self.is_running(timer)
            .then(|| self.deadlines[timer as usize].due)
    }

    /// The timers that were started, stopped or moved since the `earlier` copy.
    pub fn changed_since(&self, earlier: &Self) -> impl Iterator<Item = Timer> {
        let running = set_bit_indices(u32::from(self.running | earlier.running));
        let timers = running.map(|it| TIMERS[usize::from(it)]);
        timers.filter(|&it| self.deadline(it) != earlier.deadline(it))
    }

    pub(super) fn copy(&self) -> Self {
        Self { ..*self }
    }

    /// The running timers, with bit `n` for the `n`th variant of [`Timer`].
    pub fn running_bits(&self) -> u16 {
        self.running
    }

    fn running(&self) -> impl Iterator<Item = (Timer, Deadline)> + '_ {
        let indices = set_bit_indices(self.running.into()).map(usize::from);
        indices.map(|index| (TIMERS[index], self.deadlines[index]))
    }

    /// A lower bound on the next deadline. It can be early after a timer is stopped or restarted.
    #[must_use]
    pub(crate) fn next_due(&self) -> u64 {
        self.next_due
    }

    /// Stops and returns the next expired timer, with the ticks that it was started with: its setting may have changed
    /// since. Once none is left, recomputes `next_due`.
    pub(super) fn take_due(&mut self) -> Option<(Timer, u32)> {
        if self.now < self.next_due {
            return None;
        }
        let expired = self.running().find(|(_, it)| it.due <= self.now);
        if let Some((timer, deadline)) = expired {
            self.stop(timer);
            return Some((timer, deadline.length));
        }
        let deadlines = self.running().map(|(_, it)| it.due);
        self.next_due = deadlines.min().unwrap_or(u64::MAX);
        None
    }

    /// Iterates over the running timers as (timer, ticks left at `now`, total ticks).
    pub fn iter(&self, now: u64) -> impl Iterator<Item = (Timer, u64, u32)> + '_ {
        self.running()
            .map(move |(timer, it)| (timer, it.due.saturating_sub(now), it.length))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expired_timers_fire_once_in_declaration_order() {
        let mut timers = Timers::default();
        timers.start(Timer::Probe, 2);
        timers.start(Timer::Heartbeat, 2);
        timers.set_now(1);
        assert_eq!(timers.take_due(), None);
        timers.set_now(2);
        assert_eq!(timers.take_due().map(|it| it.0), Some(Timer::Heartbeat));
        assert_eq!(timers.take_due().map(|it| it.0), Some(Timer::Probe));
        assert_eq!(timers.take_due(), None);
        assert_eq!(timers.next_due(), u64::MAX);
    }

    #[test]
    fn timer_discriminant_is_its_array_index() {
        for (index, timer) in TIMERS.into_iter().enumerate() {
            assert_eq!(timer as usize, index);
        }
    }

    #[test]
    fn restarting_a_timer_resets_its_deadline() {
        let mut timers = Timers::default();
        timers.start(Timer::Probe, 2);
        timers.set_now(1);
        timers.start(Timer::Probe, 2);
        timers.set_now(2);
        assert_eq!(timers.take_due(), None);
        timers.set_now(3);
        assert_eq!(timers.take_due().map(|it| it.0), Some(Timer::Probe));
    }
}
