//! Advances a simulation by ticks, by steps or until a condition holds.

use vsr::ids::Tick;

use super::Simulation;
use crate::diagnosis;
use crate::oracle::Invariant;
use crate::scenario::{Action, Cursor, Verb};
use crate::sim::StopAt;
use crate::trace::schedule::TickSchedule;

/// # Advancing time
impl Simulation {
    #[must_use]
    pub fn now(&self) -> Tick {
        self.simulator.tick()
    }

    pub fn tick(&mut self) {
        self.advance_ticks(1);
    }

    /// Advances by whole ticks. A partly executed tick counts as the first.
    pub fn advance_ticks(&mut self, ticks: u32) {
        if ticks > 0 {
            let begun = u64::from(!self.simulator.is_between_ticks());
            let last = self.simulator.tick().0 + u64::from(ticks) - begun;
            self.advance_to_end_of(Tick(last));
        }
    }

    /// Advances until `condition` is true, for at most `ticks_max` ticks. Returns whether it became true.
    ///
    /// The condition is checked at once and after every tick.
    #[must_use = "false means that the condition was never met"]
    pub fn run_until(&mut self, ticks_max: u32, mut condition: impl FnMut(&Self) -> bool) -> bool {
        for _ in 0..ticks_max {
            if condition(self) {
                return true;
            }
            if self.advance(StopAt::Tick).is_none() {
                return false;
            }
        }
        condition(self)
    }

    /// Advances by one step: a delivery, a disk completion, a timer that has an effect, or an action. Returns
    /// false if there was none within `quiet_ticks_max` ticks.
    pub fn advance_event(&mut self, quiet_ticks_max: u32) -> bool {
        let mut quiet_ticks = 0;
        loop {
            match self.advance(StopAt::Event) {
                None => return false,
                Some(false) => return true,
                Some(true) => {
                    quiet_ticks += 1;
                    if quiet_ticks >= quiet_ticks_max {
                        return false;
                    }
                }
            }
        }
    }

    /// The current position: the tick, and the step within it.
    #[must_use]
    pub fn cursor(&self) -> Cursor {
        let is_whole = self.simulator.is_between_ticks();
        Cursor {
            tick: self.simulator.tick(),
            step: if is_whole { 0 } else { self.simulator.step() },
        }
    }

    /// Advances to a position in the run. It cannot go backwards.
    pub fn advance_to(&mut self, cursor: Cursor) {
        let before = Tick(cursor.tick.0.saturating_sub(1));
        let whole = if cursor.step == 0 {
            cursor.tick
        } else {
            before
        };
        if !self.advance_to_end_of(whole) {
            return;
        }
        for _ in 0..cursor.step {
            if self.advance(StopAt::Event) != Some(false) {
                return;
            }
        }
    }

    /// Runs one tick and returns its task schedule, or `None` if the simulation [has failed](Self::has_failed).
    pub fn trace_tick(&mut self) -> Option<TickSchedule> {
        if self.is_at_memory_limit() {
            return None;
        }
        self.enter_tick();
        let traced = self.simulator.trace_tick();
        self.diagnose_tick();
        self.monitoring.leave();
        traced
            .inspect_err(|&livelock| self.fault = Some(livelock))
            .ok()
    }

    /// Runs the quiesce phase: fault injection stops, and a core of replicas is healed and must converge. If
    /// a scheduled action disturbs the core, the phase starts again.
    pub fn quiesce(&mut self) {
        while !self.quiesce_for(u32::MAX) {}
    }

    /// Starts or continues the quiesce phase for at most `ticks` ticks. Returns whether it has finished.
    pub(crate) fn quiesce_for(&mut self, ticks: u32) -> bool {
        for _ in 0..ticks {
            if self.is_quiesced() {
                return true;
            }
            if self.simulator.quiesce_state().is_none() {
                self.schedule_action(Action::of(Verb::Settle));
            }
            if self.advance(StopAt::Tick).is_none() {
                return true;
            }
        }
        self.is_quiesced()
    }

    pub(super) fn is_quiesced(&self) -> bool {
        let phase = self.simulator.quiesce_state();
        let next = Tick(self.simulator.tick().0 + 1);
        phase.is_some_and(|quiesce| quiesce.outcome.is_some())
            && !self.run.acts.iter().any(|timed| timed.tick == next)
    }

    /// Returns false if the simulator failed first.
    fn advance_to_end_of(&mut self, last: Tick) -> bool {
        while !self.is_at_memory_limit() {
            self.simulator.skip_idle_ticks(last);
            if self.simulator.tick() >= last && self.simulator.is_between_ticks() {
                return true;
            }
            if self.advance(StopAt::Tick).is_none() {
                return false;
            }
        }
        false
    }

    /// Keeps what only this moment shows: the quorum, the goals reached, the memory in use, and the blockers of a new
    /// liveness violation.
    #[inline]
    fn diagnose_tick(&mut self) {
        self.quorum_log.observe(&self.simulator);
        self.goal_log.observe(&self.simulator);
        self.memory.observe(&self.simulator);
        while self.violations_seen < self.record().oracles.violations().len() {
            self.quote_diagnosis(self.violations_seen);
            self.violations_seen += 1;
        }
    }

    #[cold]
    fn quote_diagnosis(&mut self, index: usize) {
        use Invariant::{Availability, Convergence, RepairProgress};
        let it = self.record().oracles.violations()[index].clone();
        if matches!(it.property, Availability | Convergence | RepairProgress)
            && self.groups().contains(&it.group)
        {
            let quote = diagnosis::quote(&self.simulator, &it);
            let mut record = self.simulator.world().record.borrow_mut();
            record.oracles.extend_summary(index, &quote);
            if it.property == Convergence {
                self.stuck_quote = quote;
            }
        }
    }

    /// Advances to the next `stop`. Returns whether a tick ended, or `None` after a livelock or at the memory limit.
    pub(super) fn advance(&mut self, stop: StopAt) -> Option<bool> {
        if self.is_at_memory_limit() {
            return None;
        }
        self.enter_tick();
        let ended = match self.simulator.advance(stop) {
            Ok(ended) => {
                if ended {
                    self.diagnose_tick();
                }
                Some(ended)
            }
            Err(livelock) => {
                self.fault = Some(livelock);
                None
            }
        };
        self.monitoring.leave();
        ended
    }
}
