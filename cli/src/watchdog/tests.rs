//! Tests of the watchdog. They call its polls and supply its CPU time, so none depends on how fast it runs.

use std::cell::RefCell;

use engine::fuzz::compare::Experiment;
use engine::fuzz::crash_points::{CrashPoints, Scope};
use engine::fuzz::rotation::SweepStrategy;
use engine::fuzz::rule_check::RuleCheck;
use engine::fuzz::{
    Explorer, FirstFailure, FuzzRun, Limit, MUTANTS, MonitoredGoal, OutcomeQuery, Reaches, Search,
    SearchTerms, ShrinkInput, shrink,
};
use engine::oracle::Invariant;
use engine::run::Simulation;
use engine::scenario::decode;

use super::*;

const SECOND: Duration = Duration::from_secs(1);

/// A watchdog with a simulated CPU clock.
struct Poller<'a> {
    watchdog: &'a Watchdog,
    timer: TickTimer,
    cpu_time: Duration,
}

impl<'a> Poller<'a> {
    fn new(watchdog: &'a Watchdog) -> Self {
        Self {
            watchdog,
            timer: TickTimer::new(CPU_LIMIT),
            cpu_time: Duration::ZERO,
        }
    }

    /// Polls `count` times, each after `used` more CPU time, and returns the first hang.
    fn poll(&mut self, count: u32, used: Duration) -> Option<Hang> {
        (0..count).find_map(|_| {
            self.cpu_time += used;
            self.watchdog.poll(&mut self.timer, self.cpu_time)
        })
    }
}

fn in_tick(watchdog: &Watchdog, seed: u64, tick: u64) -> SlotWatch<'_> {
    let mut watch = watchdog.watch();
    watch.set_run(
        &Run {
            seed,
            ..Run::default()
        },
        true,
    );
    watch.enter(Tick(tick));
    watch
}

#[test]
fn a_tick_that_uses_up_the_cpu_limit_is_reported_with_its_run() {
    let watchdog = Watchdog::new();
    let mut other = in_tick(&watchdog, 8, 3);
    other.leave();
    let _hung = with_strategy(Some("swarm"), || in_tick(&watchdog, 7, 120));
    let mut poller = Poller::new(&watchdog);
    assert!(poller.poll(SLOW_POLLS + 99, POLL_INTERVAL).is_none());
    let hang = poller.poll(1, POLL_INTERVAL).unwrap();
    assert_eq!(
        (hang.strategy, &hang.other_seeds[..]),
        (Some("swarm"), &[8][..])
    );
    let run = decode(&hang.link()).unwrap();
    assert_eq!((run.seed, run.at.unwrap().tick), (7, Tick(120)));
    assert!(
        hang.to_string()
            .contains("seed 7: the engine hung: tick 120 did not end within 5 s")
    );
}

#[test]
fn long_runs_may_have_slower_ticks() {
    let watchdog = Watchdog::new();
    let _slow = [1, 2].map(|seed| in_tick(&watchdog, seed, 1_000_000));
    let mut poller = Poller::new(&watchdog);
    assert!(poller.poll(SLOW_POLLS + 54, SECOND).is_none());
    assert_eq!(poller.poll(1, SECOND).unwrap().cpu_limit, 55 * SECOND);
}

#[test]
fn a_starved_or_stopped_process_is_no_hang() {
    let watchdog = Watchdog::new();
    let _starved = in_tick(&watchdog, 1, 1);
    assert!(
        Poller::new(&watchdog)
            .poll(100_000, Duration::ZERO)
            .is_none()
    );
}

#[test]
fn a_jump_of_the_cpu_clock_is_no_hang() {
    let watchdog = Watchdog::new();
    let _slow = in_tick(&watchdog, 1, 1);
    assert!(
        Poller::new(&watchdog)
            .poll(HANG_POLLS_MIN - 1, 3_600 * SECOND)
            .is_none()
    );
}

#[test]
fn time_between_ticks_or_after_a_panic_does_not_count() {
    let watchdog = Watchdog::new();
    let mut waiting = in_tick(&watchdog, 1, 1);
    waiting.leave();
    drop(in_tick(&watchdog, 2, 1));
    assert!(Poller::new(&watchdog).poll(1_000, SECOND).is_none());
}

#[test]
fn slow_ticks_do_not_add_up() {
    let watchdog = Watchdog::new();
    let mut poller = Poller::new(&watchdog);
    for _ in 0..10 {
        let mut first = in_tick(&watchdog, 1, 1);
        assert!(poller.poll(1, POLL_INTERVAL).is_none());
        let mut second = in_tick(&watchdog, 2, 1);
        for slow in [&mut first, &mut second] {
            assert!(poller.poll(90, POLL_INTERVAL).is_none());
            slow.leave();
        }
        assert!(poller.poll(1, POLL_INTERVAL).is_none());
    }
}

#[test]
fn other_threads_pause_until_a_slow_tick_ends() {
    let watchdog = Watchdog::new();
    let (mut slow, mut other) = (in_tick(&watchdog, 1, 1), watchdog.watch());
    let mut poller = Poller::new(&watchdog);
    poller.poll(SLOW_POLLS, POLL_INTERVAL);
    let (has_started, has_ended) = (AtomicBool::new(false), AtomicBool::new(false));
    thread::scope(|scope| {
        scope.spawn(|| {
            has_started.store(true, Relaxed);
            other.enter(Tick(1));
            assert!(has_ended.load(Relaxed));
        });
        while !has_started.load(Relaxed) {
            thread::yield_now();
        }
        // Only gives a thread that wrongly goes on the time to do so.
        thread::sleep(POLL_INTERVAL);
        has_ended.store(true, Relaxed);
        slow.leave();
        poller.poll(1, POLL_INTERVAL);
    });
}

#[test]
fn the_innermost_supervisor_reports_a_spinning_thread() {
    let watchdog = Watchdog::new();
    let (short, reported) = (Duration::from_millis(1), AtomicU64::new(0));
    let spin = || {
        let _hung = in_tick(&watchdog, 7, 1);
        while reported.load(Relaxed) == 0 {
            std::hint::spin_loop();
        }
    };
    let inner = || {
        watchdog.supervise(short * 5, short, spin, |hang| {
            reported.store(hang.run.seed, Relaxed)
        })
    };
    // A real report ends the process, so only the first counts.
    let outer = |_| _ = reported.compare_exchange(0, u64::MAX, Relaxed, Relaxed);
    watchdog.supervise(short, short, inner, outer);
    assert_eq!(reported.into_inner(), 7);
}

/// What a hang in the latest tick of a simulation would have reported.
#[derive(Clone, Default)]
struct LatestTick {
    run: Run,
    is_replayable: bool,
    tick: Tick,
    is_inside: bool,
}

thread_local! {
    static ENDED: RefCell<Vec<LatestTick>> = const { RefCell::new(Vec::new()) };
}

struct RecordingWatch(LatestTick);

impl Watch for RecordingWatch {
    fn set_run(&mut self, run: &Run, is_replayable: bool) {
        (self.0.run, self.0.is_replayable) = (run.clone(), is_replayable);
    }

    fn enter(&mut self, tick: Tick) {
        assert!(!self.0.is_inside);
        (self.0.tick, self.0.is_inside) = (tick, true);
    }

    fn leave(&mut self) {
        self.0.is_inside = false;
    }
}

impl Drop for RecordingWatch {
    fn drop(&mut self) {
        ENDED.with_borrow_mut(|ended| ended.push(self.0.clone()));
    }
}

const RECORDING: Monitor = Monitor::new(|| Box::new(RecordingWatch(LatestTick::default())));

/// The simulations that `work` ran under [`RECORDING`].
fn recorded<T>(work: impl FnOnce() -> T) -> Vec<LatestTick> {
    drop(work());
    let ended = ENDED.take();
    assert!(ended.iter().all(|it| it.tick > Tick(0) && !it.is_inside));
    ended
}

#[test]
fn the_url_replays_the_fuzzers_actions_up_to_the_tick() {
    let mut actions = 0;
    for (seed, strategy) in (1..).zip(SweepStrategy::all()) {
        let plan = strategy.plan(seed, None);
        let mut hash = 0;
        let latest = recorded(|| {
            let run = FuzzRun::begin(plan.run.clone(), plan.phases(), runner::null_recorder());
            let mut run = run.unwrap().monitored(RECORDING);
            run.follow(&plan);
            run.advance();
            hash = run.simulation().hash();
        });
        let run = decode(&link_until(&latest[0].run, latest[0].tick)).unwrap();
        actions += run.acts.len() - plan.run.acts.len();
        let mut replay = Simulation::new(run.clone(), runner::null_recorder()).unwrap();
        replay.advance_to(run.at.unwrap());
        assert_eq!(replay.hash(), hash, "{}", strategy.name);
    }
    assert!(actions > 20);
}

#[test]
fn a_run_with_masked_faults_is_not_called_replayable() {
    let latest = recorded(|| {
        let mut sim = Simulation::builder().build().unwrap().monitored(RECORDING);
        sim.tick();
        sim.mask_faults(&[]);
        sim.tick();
    });
    assert!(!latest[0].is_replayable);
}

#[test]
fn the_runs_that_the_engine_starts_are_monitored() {
    const LINK: &str = "v=1&load=0.1&act=20.crash.0&at=40";
    let run = decode(LINK).unwrap();
    let go_on = &|| false;

    let broken = decode("v=1&story=a9&mutations=M02").unwrap();
    let limit = Limit::At(Tick(3_000));
    assert_eq!(
        recorded(|| FirstFailure::find(&broken, limit, go_on, RECORDING)).len(),
        1
    );
    let goal = MonitoredGoal(&Reaches::violation_of(Invariant::Durability), RECORDING);
    let (polls, mut runs) = (Cell::new(0), 0);
    let is_over = &|| polls.replace(polls.get() + 1) > 3;
    let input = ShrinkInput {
        run: &broken,
        goal: &goal,
        limit,
        is_over,
    };
    let shrinking = recorded(|| runs = shrink(&input, &mut |_| {}).unwrap().runs);
    assert_eq!(shrinking.len() as u64, runs);

    let query = OutcomeQuery::parse("reply", &run, Some(10)).unwrap();
    let reseeded = recorded(|| query.sample(&run, Tick(10), 5, go_on, RECORDING));
    assert_eq!(reseeded[0].run.acts[0].to_string(), "11.luck.5");

    let mut terms = SearchTerms::new("view-1", None, None);
    terms.monitor = RECORDING;
    let searching =
        recorded(|| Explorer::new(0, 0, 1).step(&Search::new(&run, &terms, go_on).unwrap(), go_on));
    assert!(searching.len() >= 2);

    let experiment =
        || Experiment::new_monitored(LINK, "replicas=3,5", "1", "", RECORDING).unwrap();
    assert_eq!(recorded(|| experiment().measure(1)).len(), 2);

    let mut scope = Scope::new(1..=10);
    scope.monitor = RECORDING;
    assert_eq!(
        recorded(|| CrashPoints::list(&run, &scope).unwrap().run_case(0)).len(),
        2
    );

    let rules = decode("v=1&rule-commit=acks.ge.1").unwrap();
    let checking = recorded(|| {
        let mut check = RuleCheck::new(&rules, None, Some(0))
            .unwrap()
            .monitored(RECORDING);
        while check.step().unwrap().is_none() {}
    });
    assert!(checking.len() >= 2);

    assert_eq!(recorded(|| MUTANTS[0].try_story(RECORDING)).len(), 2);
}
