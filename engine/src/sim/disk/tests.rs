//! Disk latency, and durability across crashes.

use std::future::Future;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};

use super::*;
use crate::sim::runtime::executor::{Executor, PollOutcome, TaskPicker};

pub(in crate::sim) struct Fixture {
    pub(in crate::sim) clock: Clock,
    pub(in crate::sim) disk: Disk<u32>,
}

pub(in crate::sim) fn fixture() -> Fixture {
    fixture_with_seed(7)
}

pub(in crate::sim) fn fixture_with_seed(seed: u64) -> Fixture {
    let clock = Clock::new();
    let disk = Disk::new(clock.clone(), seed, 1, DiskOptions::default());
    Fixture { clock, disk }
}

impl Fixture {
    /// Completes all in-flight operations in deadline order.
    pub(in crate::sim) fn complete_all(&self) -> Vec<Completion> {
        let mut done = Vec::new();
        while self.clock.next_deadline_micros().is_some() {
            done.extend(self.complete_next());
        }
        done
    }

    /// Completes the next operation. Returns `None` if a crash cancelled it.
    pub(in crate::sim) fn complete_next(&self) -> Option<Completion> {
        let deadline = self.clock.next_deadline_micros()?;
        self.clock.advance(deadline - self.clock.now_micros());
        let alarm = self.clock.fire_next().and_then(|fired| fired.alarm);
        let alarm = alarm.expect("every timer is a disk alarm");
        assert_eq!(alarm.owner, 1);
        self.disk.complete(alarm.number)
    }

    pub(in crate::sim) fn write(&self, address: u64, content: u32) {
        let mut done = self.disk.write(address, content);
        assert!(!is_done(&mut done));
        self.complete_all();
        assert!(is_done(&mut done));
    }

    pub(in crate::sim) fn sync(&self) -> u32 {
        drop(self.disk.sync());
        let done = self.complete_all();
        assert_eq!(done.len(), 1);
        let CompletionKind::Synced { writes } = done[0].kind else {
            panic!("{done:?}");
        };
        writes
    }

    fn read(&self, address: u64) -> Option<u32> {
        self.sector(address).block()
    }

    pub(in crate::sim) fn sectors<const N: usize>(&self, addresses: [u64; N]) -> [Sector<u32>; N] {
        addresses.map(|address| self.sector(address))
    }

    pub(in crate::sim) fn sector(&self, address: u64) -> Sector<u32> {
        let mut read = self.disk.read(vec![address]);
        self.complete_all();
        match poll(&mut read) {
            Poll::Ready(Ok(sectors)) => sectors[0],
            other => panic!("expected a successful read: {other:?}"),
        }
    }
}

fn poll<T>(promise: &mut Promise<T>) -> Poll<T> {
    Pin::new(promise).poll(&mut Context::from_waker(Waker::noop()))
}

fn is_done(promise: &mut Promise<()>) -> bool {
    poll(promise).is_ready()
}

#[test]
fn write_is_readable_at_once_but_durable_only_after_fsync() {
    let fixture = fixture();
    fixture.write(5, 50);
    assert_eq!((fixture.read(5), fixture.read(6)), (Some(50), None));
    assert_eq!(fixture.sync(), 1);
    fixture.write(6, 60);
    fixture.write(5, 51);
    assert_eq!(fixture.read(5), Some(51));
    assert_eq!(fixture.disk.unsynced(), 2);
    assert_eq!(fixture.disk.crash().writes_lost, 2);
    assert_eq!((fixture.read(5), fixture.read(6)), (Some(50), None));
    assert_eq!(fixture.disk.scan(0..100), [(5, Sector::Block(50))]);
}

#[test]
fn operations_in_flight_at_a_crash_never_complete() {
    let fixture = fixture();
    fixture.write(1, 10);
    let mut lost = [fixture.disk.write(2, 20), fixture.disk.write(3, 30)];
    let mut sync = fixture.disk.sync();
    assert_eq!(fixture.disk.pending(), 3);
    assert_eq!(
        fixture.disk.crash().writes_lost,
        3,
        "two in flight, one not synced"
    );
    assert_eq!(fixture.complete_all(), []);
    assert!(lost.iter_mut().all(|promise| !is_done(promise)));
    assert!(poll(&mut sync).is_pending());
    assert_eq!((fixture.disk.pending(), fixture.read(2)), (0, None));
    fixture.write(2, 21);
    assert_eq!(fixture.sync(), 1);
    assert_eq!(fixture.disk.durable(2).block(), Some(21));
}

#[test]
fn fsync_covers_only_writes_completed_before_it_was_issued() {
    let (mut covered, mut left) = (0, 0);
    for seed in 0..200 {
        let fixture = fixture_with_seed(seed);
        fixture.write(1, 10);
        let _early = fixture.disk.write(2, 20);
        let _sync = fixture.disk.sync();
        fixture.complete_all();
        assert_eq!(fixture.disk.durable(1).block(), Some(10));
        assert_eq!(
            fixture.disk.durable(2).block(),
            None,
            "completed after the fsync was issued"
        );
        covered += 1;
        left += fixture.disk.crash().writes_lost;
    }
    assert_eq!((covered, left), (200, 200));
}

#[test]
fn overwrite_during_an_fsync_is_not_made_durable_by_it() {
    let fixture = fixture();
    fixture.write(1, 10);
    // Slow the fsync down, so that the second write completes first.
    fixture.disk.set_options(DiskOptions {
        sync_min_micros: 1_000_000,
        ..DiskOptions::default()
    });
    let _sync = fixture.disk.sync();
    let _again = fixture.disk.write(1, 11);
    let done = fixture.complete_all();
    assert_eq!(done[0].kind, CompletionKind::Wrote { address: 1 });
    assert_eq!(done[1].kind, CompletionKind::Synced { writes: 1 });
    assert_eq!(fixture.read(1), Some(11));
    assert_eq!(fixture.disk.durable(1).block(), Some(10));
    fixture.disk.crash();
    assert_eq!(fixture.read(1), Some(10));
}

#[test]
fn last_issued_write_to_an_address_wins() {
    let mut overtaken = 0;
    for seed in 0..100 {
        let fixture = fixture_with_seed(seed);
        let _first = fixture.disk.write(1, 10);
        let _second = fixture.disk.write(1, 11);
        let done = fixture.complete_all();
        overtaken += u32::from(done[0].number == 2);
        assert_eq!(fixture.read(1), Some(11));
        assert_eq!(fixture.sync(), 2);
        assert_eq!(fixture.disk.durable(1).block(), Some(11));
    }
    assert!((20..80).contains(&overtaken), "{overtaken}");
}

#[test]
fn write_and_fsync_take_about_one_tick() {
    let fixture = fixture_with_seed(3);
    for value in 0..500 {
        fixture.write(u64::from(value), value);
        fixture.sync();
    }
    let mean = fixture.clock.now_micros() / 500;
    assert!((8_000..10_500).contains(&mean), "{mean}");
}

#[test]
fn latencies_are_deterministic_and_differ_between_replicas() {
    let order = |replica| {
        let clock = Clock::new();
        let disk = Disk::new(clock.clone(), 7, replica, DiskOptions::default());
        let writes: Vec<_> = (0..20).map(|value| disk.write(value, value)).collect();
        assert_eq!(writes.len(), disk.pending());
        clock.advance(1_000_000);
        let fired = std::iter::from_fn(|| clock.fire_next());
        fired.map(|fired| fired.deadline_micros).collect::<Vec<_>>()
    };
    assert_eq!(order(1).len(), 20);
    assert_eq!(order(1), order(1));
    assert_ne!(order(1), order(2));
}

#[test]
fn a_formatted_block_is_durable_at_once_and_can_be_overwritten() {
    let fixture = fixture();
    fixture.disk.format(9, 90);
    assert_eq!(
        (fixture.disk.durable(9).block(), fixture.read(9)),
        (Some(90), Some(90))
    );
    fixture.write(9, 91);
    assert_eq!(fixture.read(9), Some(91));
    assert_eq!(fixture.sync(), 1);
    assert_eq!(fixture.disk.durable(9).block(), Some(91));
}

#[test]
fn a_task_that_awaits_the_disk_is_woken_by_its_alarm() {
    let fixture = fixture();
    let executor = Executor::new();
    let mut choices = TaskPicker::new(1);
    let disk = fixture.disk.clone();
    executor.spawn(1, async move {
        disk.write(1, 10).await;
        assert_eq!(disk.sync().await, Ok(()));
        assert_eq!(
            disk.read(vec![1, 2]).await,
            Ok(vec![Sector::Block(10), Sector::Empty])
        );
        disk.write(2, 20).await;
    });
    let mut completions = 0;
    loop {
        while executor.poll_one(&mut choices).expect("no livelock") != PollOutcome::Idle {}
        if fixture.clock.next_deadline_micros().is_none() {
            break;
        }
        completions += u32::from(fixture.complete_next().is_some());
    }
    assert_eq!((completions, executor.live()), (4, 0));
    assert_eq!(fixture.disk.scan(0..9), [(1, Sector::Block(10))]);
}
