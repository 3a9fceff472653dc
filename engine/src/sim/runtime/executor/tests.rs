//! The executor is fair and reproducible, and neither loses nor repeats a task.

use std::cell::RefCell;
use std::future::poll_fn;
use std::task::Poll;

use super::*;
use crate::sim::runtime::oneshot::promise;

type Log = Rc<RefCell<Vec<u32>>>;

/// Yields to the executor once.
async fn yield_now() {
    let mut yielded = false;
    poll_fn(|context| {
        if std::mem::replace(&mut yielded, true) {
            return Poll::Ready(());
        }
        context.waker().wake_by_ref();
        Poll::Pending
    })
    .await;
}

fn run_until_idle(executor: &Executor, choices: &mut TaskPicker) -> u32 {
    let mut polls = 0;
    while executor.poll_one(choices).expect("no livelock") != PollOutcome::Idle {
        polls += 1;
    }
    polls
}

fn spawn_logging_task(executor: &Executor, owner: u16, log: &Log, mark: u32, turns: u32) -> TaskId {
    let log = Rc::clone(log);
    executor.spawn(owner, async move {
        for _ in 0..turns {
            log.borrow_mut().push(mark);
            yield_now().await;
        }
        log.borrow_mut().push(mark);
    })
}

fn interleaving(seed: u64, tick: u64) -> (Vec<u32>, u64) {
    let executor = Executor::new();
    let mut choices = TaskPicker::new(seed);
    choices.enter_tick(tick);
    let log = Log::default();
    for mark in 0..6 {
        spawn_logging_task(&executor, 0, &log, mark, 5);
    }
    assert_eq!(run_until_idle(&executor, &mut choices), 36);
    (log.take(), executor.schedule_hash())
}

#[test]
fn interleaving_is_determined_by_seed_and_tick() {
    assert_eq!(interleaving(1, 0), interleaving(1, 0));
    assert_ne!(interleaving(1, 0), interleaving(2, 0));
    assert_ne!(interleaving(1, 0), interleaving(1, 1));
    let (order, _) = interleaving(1, 0);
    assert!(!order.is_sorted(), "{order:?}");
}

#[test]
fn every_ready_task_is_picked_first_about_equally_often() {
    let mut first = [0_u32; 4];
    for seed in 0..2_000 {
        let executor = Executor::new();
        let log = Log::default();
        for mark in 0..4 {
            spawn_logging_task(&executor, 0, &log, mark, 0);
        }
        run_until_idle(&executor, &mut TaskPicker::new(seed));
        first[log.borrow()[0] as usize] += 1;
    }
    assert!(first.iter().all(|&count| count > 400), "{first:?}");
}

#[test]
fn single_ready_task_uses_no_random_draw() {
    let executor = Executor::new();
    let mut choices = TaskPicker::new(1);
    spawn_logging_task(&executor, 0, &Log::default(), 0, 9);
    assert_eq!(run_until_idle(&executor, &mut choices), 10);
    assert_eq!(choices.choices, 0);
}

#[test]
fn waking_twice_polls_once() {
    let executor = Executor::new();
    let mut choices = TaskPicker::new(1);
    let stored_waker: Rc<RefCell<Option<Waker>>> = Rc::default();
    let sink = Rc::clone(&stored_waker);
    executor.spawn(
        0,
        poll_fn(move |context| {
            *sink.borrow_mut() = Some(context.waker().clone());
            Poll::Pending
        }),
    );
    assert_eq!(run_until_idle(&executor, &mut choices), 1);
    let waker = stored_waker.borrow().clone().expect("polled once");
    waker.wake_by_ref();
    waker.wake_by_ref();
    waker.wake();
    assert_eq!(run_until_idle(&executor, &mut choices), 1);
}

#[test]
fn tasks_can_spawn_tasks_and_slots_are_reused() {
    let executor = Executor::new();
    let mut choices = TaskPicker::new(3);
    let log = Log::default();
    let (inner, inner_log) = (executor.clone(), Rc::clone(&log));
    let parent = executor.spawn(7, async move {
        spawn_logging_task(&inner, 7, &inner_log, 5, 0);
    });
    assert_eq!(run_until_idle(&executor, &mut choices), 2);
    assert_eq!(*log.borrow(), [5]);
    assert_eq!(executor.live(), 0);
    let later = spawn_logging_task(&executor, 7, &log, 6, 0);
    let slots = [parent.slot, 1];
    assert!(slots.contains(&later.slot), "{later:?}");
    assert_eq!(later.generation, 1);
}

#[test]
fn stale_waker_does_not_wake_the_task_that_reuses_its_slot() {
    let executor = Executor::new();
    let mut choices = TaskPicker::new(3);
    let stored_waker: Rc<RefCell<Option<Waker>>> = Rc::default();
    let sink = Rc::clone(&stored_waker);
    let first = executor.spawn(
        0,
        poll_fn(move |context| {
            *sink.borrow_mut() = Some(context.waker().clone());
            Poll::Pending
        }),
    );
    run_until_idle(&executor, &mut choices);
    executor.abort_owner(0);
    let second = executor.spawn(0, std::future::pending());
    assert_eq!(second.slot, first.slot);
    assert_eq!(run_until_idle(&executor, &mut choices), 1);
    stored_waker.take().expect("the waker was stored").wake();
    assert!(!executor.has_ready());
}

struct LogOnDrop(Log, u32);

impl Drop for LogOnDrop {
    fn drop(&mut self) {
        self.0.borrow_mut().push(self.1);
    }
}

#[test]
fn abort_drops_only_the_tasks_of_the_given_owner() {
    let executor = Executor::new();
    let mut choices = TaskPicker::new(3);
    let log = Log::default();
    for owner in [1, 2, 1] {
        let guard = LogOnDrop(Rc::clone(&log), u32::from(owner));
        executor.spawn(owner, async move {
            let _guard = guard;
            std::future::pending::<()>().await;
        });
    }
    run_until_idle(&executor, &mut choices);
    spawn_logging_task(&executor, 1, &log, 9, 0);
    executor.abort_owner(1);
    assert_eq!(*log.borrow(), [1, 1]);
    assert_eq!((executor.live_of(1), executor.live_of(2)), (0, 1));
    assert!(
        !executor.has_ready(),
        "the task that was never polled is dropped too"
    );
    executor.abort_all();
    assert_eq!(*log.borrow(), [1, 1, 2]);
}

#[test]
#[should_panic(expected = "cannot abort its own owner")]
fn a_task_cannot_abort_its_own_owner() {
    let executor = Executor::new();
    let inner = executor.clone();
    executor.spawn(4, async move { inner.abort_owner(4) });
    run_until_idle(&executor, &mut TaskPicker::new(0));
}

#[test]
fn waking_a_finished_task_during_an_abort_is_harmless() {
    struct WakeOnDrop(Option<Waker>);
    impl Drop for WakeOnDrop {
        fn drop(&mut self) {
            self.0.take().expect("a waker").wake();
        }
    }
    let executor = Executor::new();
    let mut choices = TaskPicker::new(3);
    let (resolver, awaited) = promise::<u8>();
    executor.spawn(2, async move {
        awaited.await;
    });
    run_until_idle(&executor, &mut choices);
    let inner = executor.clone();
    executor.spawn(
        1,
        poll_fn(move |context| {
            let wake_on_drop = WakeOnDrop(Some(context.waker().clone()));
            inner.spawn(1, async move {
                let _guard = wake_on_drop;
                std::future::pending::<()>().await;
            });
            Poll::Ready(())
        }),
    );
    run_until_idle(&executor, &mut choices);
    executor.abort_owner(1);
    assert!(!executor.has_ready());
    resolver.resolve(1);
    assert_eq!(run_until_idle(&executor, &mut choices), 1);
    assert_eq!(executor.live(), 0);
}

#[test]
fn paused_tasks_are_not_polled_until_resumed() {
    let executor = Executor::new();
    let mut choices = TaskPicker::new(3);
    let log = Log::default();
    spawn_logging_task(&executor, 1, &log, 1, 0);
    executor.pause(1, true);
    spawn_logging_task(&executor, 1, &log, 1, 0);
    spawn_logging_task(&executor, 2, &log, 2, 0);
    assert!(executor.is_paused(1));
    assert_eq!(run_until_idle(&executor, &mut choices), 1);
    assert!(!executor.has_ready());
    assert_eq!(*log.borrow(), [2]);
    executor.pause(1, false);
    assert!(executor.has_ready());
    assert_eq!(run_until_idle(&executor, &mut choices), 2);
    assert_eq!(*log.borrow(), [2, 1, 1]);
}

#[test]
fn exceeding_the_poll_budget_reports_a_livelock() {
    let executor = Executor::new();
    let mut choices = TaskPicker::new(3);
    executor.spawn(0, async {
        loop {
            yield_now().await;
        }
    });
    let mut polls = 0;
    let livelock = loop {
        match executor.poll_one(&mut choices) {
            Ok(_) => polls += 1,
            Err(livelock) => break livelock,
        }
    };
    assert_eq!(polls, POLLS_PER_ROUND_MAX);
    assert_eq!(livelock.polls, POLLS_PER_ROUND_MAX);
    executor.begin_round();
    assert!(executor.poll_one(&mut choices).is_ok());
}

#[test]
fn schedule_hash_distinguishes_polls_timers_and_spawns() {
    let hash_after = |act: &dyn Fn(&Executor)| {
        let executor = Executor::new();
        act(&executor);
        executor.schedule_hash()
    };
    let mut hashes = vec![
        hash_after(&|_| ()),
        hash_after(&|executor| executor.record_timer(1)),
        hash_after(&|executor| executor.record_timer(2)),
        hash_after(&|executor| {
            executor.spawn(1, async {});
        }),
        hash_after(&|executor| {
            executor.spawn(2, async {});
        }),
        hash_after(&|executor| {
            executor.spawn(2, async {});
            run_until_idle(executor, &mut TaskPicker::new(0));
        }),
    ];
    hashes.sort_unstable();
    hashes.dedup();
    assert_eq!(hashes.len(), 6);
}
