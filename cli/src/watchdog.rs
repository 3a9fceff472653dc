//! Ends a command whose engine is stuck in an endless loop, and reports the run and the tick.
//!
//! Each simulation marks in its slot when it is inside a tick, and a thread polls the slots. Time outside ticks, such
//! as waiting for a pipe, never counts. Nor does time on the wall clock, which also passes while the process is
//! stopped or starved. Once a tick outlasts a few polls, all other threads pause before their next one. The CPU time
//! of the process is then that of the slow ticks alone, so a hang costs about the same on any number of threads.

use std::cell::Cell;
use std::fmt;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering::Relaxed};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread;
use std::time::Duration;

use engine::ids::Tick;
use engine::run::VerdictKind;
use engine::run::monitor::{Monitor, Watch, link_until};
use engine::scenario::Run;

use crate::runner;

const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// A tick that has lasted for this many polls pauses the other threads.
const SLOW_POLLS: u32 = 4;

/// No tick is a hang before this many polls, since many cores use up the CPU time in a moment.
const HANG_POLLS_MIN: u32 = 14;

/// The CPU time after which a slow tick is a hang, in an optimised build. A sweep's ticks take milliseconds.
const CPU_LIMIT: Duration = Duration::from_secs(5);

/// The limit is that much longer for each this many ticks of the slow runs, since one tick can go through all the
/// state that a run has built. Restarts with a huge WAL have taken 0.4 s after 200,000 ticks.
const TICKS_PER_CPU_LIMIT: u64 = 200_000;

const DEBUG_SLOWDOWN: u32 = 4;
const VALGRIND_SLOWDOWN: u32 = 50;

/// Every simulation of a command needs this.
pub(crate) const MONITOR: Monitor = Monitor::new(|| Box::new(WATCHDOG.watch()));

static WATCHDOG: Watchdog = Watchdog::new();

/// The value of `--memory-limit`, which reaches each simulation through [`MONITOR`].
pub(crate) static MEMORY_LIMIT: OnceLock<Option<u32>> = OnceLock::new();

thread_local! {
    static STRATEGY: Cell<Option<&'static str>> = const { Cell::new(None) };
}

/// Runs `work`. If a tick hangs meanwhile, calls `report` and exits with an engine fault, because a thread cannot be
/// killed. Of nested calls, the innermost reports.
pub(crate) fn supervise<T>(work: impl FnOnce() -> T, report: impl FnOnce(&Hang) + Send) -> T {
    let is_under_valgrind = std::env::var("LD_PRELOAD").is_ok_and(|it| it.contains("vgpreload"));
    let of_valgrind = if is_under_valgrind {
        VALGRIND_SLOWDOWN
    } else {
        1
    };
    let of_build = if cfg!(debug_assertions) {
        DEBUG_SLOWDOWN
    } else {
        1
    };
    let slowdown = of_valgrind * of_build;
    WATCHDOG.supervise(
        POLL_INTERVAL * slowdown,
        CPU_LIMIT * slowdown,
        work,
        |hang| {
            report(&hang);
            std::process::exit(runner::exit_code(VerdictKind::EngineFault).into());
        },
    )
}

/// Names the strategy of the simulations that `work` starts on this thread.
pub(crate) fn with_strategy<T>(strategy: Option<&'static str>, work: impl FnOnce() -> T) -> T {
    let outer = STRATEGY.replace(strategy);
    let result = work();
    STRATEGY.set(outer);
    result
}

/// A tick that did not end.
pub(crate) struct Hang {
    /// With every action that was added up to the tick.
    pub(crate) run: Run,
    pub(crate) strategy: Option<&'static str>,
    /// The seeds of the other simulations in progress.
    pub(crate) other_seeds: Vec<u64>,
    pub(crate) tick: Tick,
    pub(crate) is_replayable: bool,
    pub(crate) cpu_limit: Duration,
}

impl Hang {
    pub(crate) fn explanation(&self) -> String {
        let caveat = match self.is_replayable {
            true => "",
            false => {
                ". The URL may not hang, since it lacks this replay's changes to faults, rules or timing"
            }
        };
        let (tick, seconds) = (self.tick, self.cpu_limit.as_secs());
        format!("the engine hung: tick {tick} did not end within {seconds} s of CPU time{caveat}")
    }

    pub(crate) fn link(&self) -> String {
        link_until(&self.run, self.tick)
    }
}

impl fmt::Display for Hang {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The first line break leaves the line of any progress bar.
        writeln!(
            f,
            "\nengine fault in seed {}: {}",
            self.run.seed,
            self.explanation()
        )?;
        write!(f, "link              {}", self.link())
    }
}

/// What the watchdog knows of one simulation. It has its own cache line, since every tick writes to it.
#[derive(Default)]
#[repr(align(128))]
struct Slot {
    /// Zero between ticks. A tick sets it to 1, and each poll within the tick adds 1.
    age: AtomicU32,
    tick: AtomicU64,
    run: Mutex<Run>,
    is_replayable: AtomicBool,
    strategy: Option<&'static str>,
}

struct Watchdog {
    slots: Mutex<Vec<Arc<Slot>>>,
    /// Changed only with `slots` locked, so that no thread misses `resumed`.
    is_paused: AtomicBool,
    resumed: Condvar,
    /// The number of nested calls of `supervise`.
    depth: AtomicU32,
}

impl Watchdog {
    const fn new() -> Self {
        Self {
            slots: Mutex::new(Vec::new()),
            is_paused: AtomicBool::new(false),
            resumed: Condvar::new(),
            depth: AtomicU32::new(0),
        }
    }

    fn watch(&self) -> SlotWatch<'_> {
        let slot = Arc::new(Slot {
            strategy: STRATEGY.get(),
            ..Slot::default()
        });
        lock(&self.slots).push(slot.clone());
        SlotWatch {
            watchdog: self,
            slot,
        }
    }

    fn supervise<T>(
        &self,
        interval: Duration,
        cpu_limit: Duration,
        work: impl FnOnce() -> T,
        on_hang: impl FnOnce(Hang) + Send,
    ) -> T {
        let depth = self.depth.fetch_add(1, Relaxed) + 1;
        thread::scope(|scope| {
            // Dropping the sender ends the thread, also if `work` panics.
            let (_working, done) = mpsc::channel::<()>();
            scope.spawn(move || {
                let mut timer = TickTimer::new(cpu_limit);
                let mut polled = Duration::ZERO;
                while done.recv_timeout(interval) == Err(RecvTimeoutError::Timeout) {
                    polled += interval;
                    if self.depth.load(Relaxed) == depth
                        && let Some(hang) = self.poll(&mut timer, cpu_time().unwrap_or(polled))
                    {
                        on_hang(hang);
                        break;
                    }
                }
                self.set_paused(&lock(&self.slots), false);
                self.depth.fetch_sub(1, Relaxed);
            });
            work()
        })
    }

    /// `cpu_time` is that of the process so far.
    fn poll(&self, timer: &mut TickTimer, cpu_time: Duration) -> Option<Hang> {
        let slots = lock(&self.slots);
        let aged = slots.iter().filter_map(|slot| {
            let older = |age: u32| (age > 0).then(|| age.saturating_add(1));
            Some((slot.age.try_update(Relaxed, Relaxed, older).ok()?, slot))
        });
        let oldest = aged.max_by_key(|&(polls, _)| polls);
        let polls = oldest.map_or(0, |(polls, _)| polls);
        self.set_paused(&slots, polls >= SLOW_POLLS);
        let running = slots.iter().filter(|slot| slot.age.load(Relaxed) > 0);
        let cpu_limit = timer.limit_after(running.map(|slot| slot.tick.load(Relaxed)).sum());
        let is_hung = timer.measure(polls, cpu_time) >= cpu_limit && polls >= HANG_POLLS_MIN;
        let (_, hung) = oldest.filter(|_| is_hung)?;
        let others = slots
            .iter()
            .filter(|slot| !Arc::ptr_eq(slot, hung) && slot.tick.load(Relaxed) > 0);
        let other_seeds = others.map(|slot| lock(&slot.run).seed).collect();
        Some(Hang {
            run: lock(&hung.run).clone(),
            strategy: hung.strategy,
            other_seeds,
            tick: Tick(hung.tick.load(Relaxed)),
            is_replayable: hung.is_replayable.load(Relaxed),
            cpu_limit,
        })
    }

    fn set_paused(&self, _locked: &MutexGuard<'_, Vec<Arc<Slot>>>, is_paused: bool) {
        if self.is_paused.swap(is_paused, Relaxed) && !is_paused {
            self.resumed.notify_all();
        }
    }
}

/// Measures the CPU time of the oldest running tick, from the poll at which it became slow.
struct TickTimer {
    cpu_limit: Duration,
    polls: u32,
    started: Duration,
}

impl TickTimer {
    fn new(cpu_limit: Duration) -> Self {
        Self {
            cpu_limit,
            polls: 0,
            started: Duration::ZERO,
        }
    }

    fn limit_after(&self, ticks: u64) -> Duration {
        let limits = u32::try_from(1 + ticks / TICKS_PER_CPU_LIMIT).unwrap_or(u32::MAX);
        self.cpu_limit.saturating_mul(limits)
    }

    /// `polls` is how often the oldest tick has been polled. It grows only while that tick is the same one.
    fn measure(&mut self, polls: u32, cpu_time: Duration) -> Duration {
        if polls <= self.polls.max(SLOW_POLLS) {
            self.started = cpu_time;
        }
        self.polls = polls;
        cpu_time.saturating_sub(self.started)
    }
}

struct SlotWatch<'a> {
    watchdog: &'a Watchdog,
    slot: Arc<Slot>,
}

impl Watch for SlotWatch<'_> {
    fn set_run(&mut self, run: &Run, is_replayable: bool) {
        lock(&self.slot.run).clone_from(run);
        self.slot.is_replayable.store(is_replayable, Relaxed);
    }

    fn enter(&mut self, tick: Tick) {
        let Watchdog {
            slots,
            is_paused,
            resumed,
            ..
        } = self.watchdog;
        if is_paused.load(Relaxed) {
            drop(resumed.wait_while(lock(slots), |_| is_paused.load(Relaxed)));
        }
        self.slot.tick.store(tick.0, Relaxed);
        self.slot.age.store(1, Relaxed);
    }

    fn leave(&mut self) {
        self.slot.age.store(0, Relaxed);
    }

    fn memory_limit(&self) -> Option<u32> {
        *MEMORY_LIMIT.get()?
    }
}

impl Drop for SlotWatch<'_> {
    fn drop(&mut self) {
        lock(&self.watchdog.slots).retain(|slot| !Arc::ptr_eq(slot, &self.slot));
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(unix)]
fn cpu_time() -> Option<Duration> {
    use rustix::time::{ClockId, clock_gettime};
    clock_gettime(ClockId::ProcessCPUTime).try_into().ok()
}

/// Counted polls stand in for it. They too stop while the machine sleeps.
#[cfg(not(unix))]
fn cpu_time() -> Option<Duration> {
    None
}

#[cfg(test)]
mod tests;
