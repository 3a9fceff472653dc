//! Skips idle ticks in one step. The result must be identical to running them one by one.

use crate::ids::{TICK_MICROS, Tick};
use crate::sim::deleted_groups;
use crate::sim::simulator::Simulator;

impl Simulator {
    /// Passes the ticks before the next in which anything is due, up to `last`. Between ticks alone; everything is
    /// then as if each had been played.
    pub fn pass_quiet_ticks(&mut self, last: Tick) {
        let next = self.next_due();
        if next.0 <= self.tick.0 + 1 || !self.is_quiet() {
            return;
        }
        let last = Tick(next.0.saturating_sub(1)).min(last);
        let mut ticks = (self.tick.0 + 1..=last.0).map(Tick);
        let asked = if self.generator.has_load() {
            ticks.find(|&tick| self.does_load_ask(tick))
        } else {
            None
        };
        let to = asked.map_or(last, |asked| Tick(asked.0 - 1));
        if to <= self.tick {
            return;
        }
        let ticks = to.0 - self.tick.0;
        self.world.clock.advance(ticks * TICK_MICROS);
        self.pass_waiting(ticks);
        self.tick = to;
        let mut record = self.world.record.borrow_mut();
        record.enter_tick(to);
        record.end_steps();
        drop(record);
        self.forget_moves();
    }

    /// The next tick in which anything is due whose time is known.
    fn next_due(&self) -> Tick {
        let act = self.run.acts.get(self.acts_done).map(|act| act.tick);
        let timer = self.world.clock.next_deadline_micros();
        let due = [
            self.hands.due,
            act.unwrap_or(Tick(u64::MAX)),
            Tick(timer.map_or(u64::MAX, |micros| micros.div_ceil(TICK_MICROS))),
            Tick(self.network.next_ready),
            self.world.record.borrow().oracles.next_look(self.tick),
            Tick((self.tick.0 + 1).next_multiple_of(deleted_groups::LOOK_EVERY)),
        ];
        due.into_iter().min().unwrap_or(self.tick)
    }

    /// Whether nobody and nothing acts but at a time that is known.
    fn is_quiet(&self) -> bool {
        self.is_between_ticks()
            && !self.has_livelock()
            && self.tick < self.hands.due
            && self.hands.do_dice_rest
            && self.settle.as_ref().is_none_or(|it| it.outcome.is_some())
            && !self.world.executor.has_ready()
            && !self.world.has_outgoing()
            && self.client_outbox.is_empty()
    }
}
