//! Tells a watchdog which tick of which run is executing, so that it can report a tick that never ends.
//!
//! The engine has no clock or thread, so the watchdogs are in `cli` and `sim-wasm`. It has no statics either, so code
//! that starts a new run must pass a [`Monitor`] on. Replaying ticks that have already ended needs none.

use vsr::ids::Tick;

use super::Simulation;
use crate::scenario::{Cursor, EPOCH, Run, encode};

/// A watchdog's view of one simulation. It cannot change the run, only where that stops.
pub trait Watch {
    /// Precedes the first tick, and the next one after the script has changed. `is_replayable` is false once the
    /// simulation has been altered in a way that `run` does not record.
    fn set_run(&mut self, run: &Run, is_replayable: bool);
    /// A tick begins or continues.
    fn enter(&mut self, tick: Tick);
    fn leave(&mut self) {}
    /// The linearizability search begins. It can take seconds, and has its own step limit.
    fn begin_search(&mut self) {}
    /// Replaces the default [memory limit](Simulation::set_memory_limit), in MiB.
    fn memory_limit(&self) -> Option<u32> {
        None
    }
}

/// Creates a [`Watch`] for each simulation. The default watches nothing.
#[derive(Clone, Copy, Debug, Default)]
pub struct Monitor(Option<fn() -> Box<dyn Watch>>);

impl Monitor {
    #[must_use]
    pub const fn new(watch: fn() -> Box<dyn Watch>) -> Self {
        Self(Some(watch))
    }
}

/// The share link of `run` up to the end of `tick`. It has no hash, since that tick may never have ended.
#[must_use]
pub fn link_until(run: &Run, tick: Tick) -> String {
    encode(&Run {
        at: Some(Cursor { tick, step: 0 }),
        expected_hash: None,
        epoch: EPOCH,
        ..run.clone()
    })
}

/// A simulation's side of its [`Watch`].
#[derive(Default)]
pub(super) struct Monitoring {
    monitor: Monitor,
    watch: Option<Box<dyn Watch>>,
    is_run_sent: bool,
    is_altered: bool,
}

impl Monitoring {
    pub(super) fn on_script_changed(&mut self) {
        self.is_run_sent = false;
    }

    /// The simulation was changed in a way that its run does not record.
    pub(super) fn on_altered(&mut self) {
        self.is_run_sent &= self.is_altered;
        self.is_altered = true;
    }

    #[inline]
    pub(super) fn enter(&mut self, run: &Run, tick: Tick) {
        if let Some(watch) = &mut self.watch {
            if !std::mem::replace(&mut self.is_run_sent, true) {
                watch.set_run(run, !self.is_altered);
            }
            watch.enter(tick);
        }
    }

    #[inline]
    pub(super) fn leave(&mut self) {
        if let Some(watch) = &mut self.watch {
            watch.leave();
        }
    }

    pub(super) fn begin_search(&mut self) {
        if let Some(watch) = &mut self.watch {
            watch.begin_search();
        }
    }
}

impl Simulation {
    /// Reports every further tick to a watchdog.
    #[doc(hidden)]
    #[must_use]
    pub fn monitored(mut self, monitor: Monitor) -> Self {
        self.set_monitor(monitor);
        self
    }

    pub(crate) fn set_monitor(&mut self, monitor: Monitor) {
        self.monitoring.monitor = monitor;
        self.monitoring.watch = monitor.0.map(|watch| watch());
        self.monitoring.on_script_changed();
        if let Some(limit) = self
            .monitoring
            .watch
            .as_ref()
            .and_then(|it| it.memory_limit())
        {
            self.set_memory_limit(limit);
        }
    }

    /// The monitor for simulations that are derived from this one.
    pub(crate) fn monitor(&self) -> Monitor {
        self.monitoring.monitor
    }

    /// Announces the tick that the simulator is about to begin or continue.
    #[inline]
    pub(super) fn enter_tick(&mut self) {
        let tick = Tick(self.now().0 + u64::from(self.simulator.is_between_ticks()));
        self.monitoring.enter(&self.run, tick);
    }
}
