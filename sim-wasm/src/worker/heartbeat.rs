//! Tells the page that a worker's ticks still end, so that its watchdog in `web/sim/jobs.js` can terminate a worker
//! that hangs. A hung worker cannot be asked, so each heartbeat says beforehand where it is.

use std::cell::OnceCell;

use engine::bindings::job::Heartbeat;
use engine::ids::Tick;
use engine::run::monitor::{Monitor, Watch};
use engine::scenario::{Run, encode};
use web_sys::DedicatedWorkerGlobalScope;

use super::protocol::tick_number;
use super::{now, to_js};

const INTERVAL_MS: f64 = 250.0;

/// Reading the clock costs as much as a quiet tick.
const TICKS_PER_CLOCK_READ: u32 = 64;

/// Sends a heartbeat when a run begins, and then a few each second. Every simulation of a job needs a monitor.
pub(super) const MONITOR: Monitor = Monitor::new(|| Box::<Heartbeats>::default());

/// Sends one before every tick, with the run's link whenever that has changed. It is slow, and locates a failure.
pub(super) const EVERY_TICK: Monitor = Monitor::new(|| {
    Box::new(Heartbeats {
        is_every_tick: true,
        ..Heartbeats::default()
    })
});

thread_local! {
    /// Empty on the main thread, where nothing could interrupt a job.
    static PAGE: OnceCell<DedicatedWorkerGlobalScope> = const { OnceCell::new() };
}

pub(super) fn send_to(page: DedicatedWorkerGlobalScope) {
    _ = PAGE.with(|it| it.set(page));
}

fn send(heartbeat: &Heartbeat) {
    PAGE.with(|page| {
        _ = page
            .get()
            .and_then(|it| it.post_message(&to_js(heartbeat).ok()?).ok())
    });
}

#[derive(Default)]
struct Heartbeats {
    is_every_tick: bool,
    seed: u64,
    unsent_link: Option<String>,
    ticks: u32,
    due_ms: f64,
}

impl Heartbeats {
    fn is_due(&mut self) -> bool {
        let reads_clock = self.ticks.is_multiple_of(TICKS_PER_CLOCK_READ);
        self.ticks = self.ticks.wrapping_add(1);
        if !reads_clock || PAGE.with(|it| it.get().is_none()) || now() < self.due_ms {
            return false;
        }
        self.due_ms = now() + INTERVAL_MS;
        true
    }
}

impl Watch for Heartbeats {
    fn set_run(&mut self, run: &Run, _is_replayable: bool) {
        self.seed = run.seed;
        let without_position = || Run {
            at: None,
            expected_hash: None,
            ..run.clone()
        };
        self.unsent_link = self.is_every_tick.then(|| encode(&without_position()));
    }

    fn enter(&mut self, tick: Tick) {
        if self.is_every_tick || self.is_due() {
            send(&Heartbeat::Ticking {
                seed: self.seed.to_string(),
                tick: tick_number(tick),
                link: self.unsent_link.take(),
            });
        }
    }

    fn begin_search(&mut self) {
        send(&Heartbeat::Linearizing);
        // The next tick must start the watchdog again.
        (self.ticks, self.due_ms) = (0, 0.0);
    }
}
