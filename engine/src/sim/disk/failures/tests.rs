//! I/O errors, and the disk's state after a process exit.

use std::future::Future;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};

use vsr::journal::Sector::{Block as Intact, Empty};
use vsr::shard::bus::{ReadFailed, SyncFailed};

use super::*;
use crate::sim::disk::tests::{Fixture, fixture};
use crate::sim::disk::{CompletionKind, DiskOptions};
use crate::sim::runtime::oneshot::Promise;

/// Completes all in-flight operations and returns the result of `promise`.
fn await_result<T>(fixture: &Fixture, mut promise: Promise<T>) -> T {
    fixture.complete_all();
    match Pin::new(&mut promise).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(outcome) => outcome,
        Poll::Pending => panic!("the operation should have completed"),
    }
}

/// Returns a disk with 10 durable at address 1, after a failed fsync of addresses 1 and 2.
fn after_failed_fsync() -> Fixture {
    let fixture = fixture();
    fixture.write(1, 10);
    fixture.sync();
    fixture.write(1, 11);
    fixture.write(2, 20);
    fixture.disk.set_fault(FaultKind::FailingFsync, true);
    assert!(!fixture.disk.has_sync_failed(), "no fsync has failed yet");
    assert_eq!(await_result(&fixture, fixture.disk.sync()), Err(SyncFailed));
    fixture
}

#[test]
fn fsync_after_a_failed_fsync_succeeds_without_persisting_the_earlier_writes() {
    let fixture = after_failed_fsync();
    assert!(fixture.disk.has_sync_failed() && !fixture.disk.fails_sync());
    fixture.write(3, 30);
    assert_eq!(await_result(&fixture, fixture.disk.sync()), Ok(()));
    assert_eq!(fixture.sectors([1, 2, 3]), [11, 20, 30].map(Intact));
    let loss = fixture.disk.crash();
    assert_eq!((loss.writes_lost, loss.unkept), (2, vec![]));
    assert_eq!(fixture.sectors([1, 2, 3]), [Intact(10), Empty, Intact(30)]);
}

#[test]
fn rewrite_after_a_failed_fsync_becomes_durable() {
    let fixture = after_failed_fsync();
    fixture.write(2, 21);
    assert_eq!(fixture.sync(), 1);
    assert_eq!(fixture.sector(2), Intact(21));
    fixture.disk.crash();
    assert_eq!(fixture.sectors([1, 2]), [Intact(10), Intact(21)]);
}

#[test]
fn write_dropped_by_a_failed_fsync_is_not_torn_by_a_crash() {
    let fixture = after_failed_fsync();
    fixture.disk.set_tears_on_crash(true);
    assert!(fixture.disk.crash().torn.is_empty());
}

#[test]
fn failed_fsync_does_not_undo_a_concurrent_successful_one() {
    let fixture = fixture();
    fixture.write(1, 10);
    let sync_after = |sync_min_micros| {
        fixture.disk.set_options(DiskOptions {
            sync_min_micros,
            ..DiskOptions::default()
        });
        fixture.disk.sync()
    };
    let slow = sync_after(2_000_000);
    let quick = sync_after(1_000_000);
    let next = || fixture.complete_next().map(|done| done.kind);
    assert_eq!(next(), Some(CompletionKind::Synced { writes: 1 }));
    fixture.disk.set_fault(FaultKind::FailingFsync, true);
    assert_eq!(next(), Some(CompletionKind::SyncFailed { writes: 0 }));
    assert_eq!(await_result(&fixture, quick), Ok(()));
    assert_eq!(await_result(&fixture, slow), Err(SyncFailed));
    fixture.disk.crash();
    assert_eq!(fixture.sector(1), Intact(10));
}

#[test]
fn process_exit_keeps_completed_writes_except_those_of_a_failed_fsync() {
    let fixture = after_failed_fsync();
    fixture.write(3, 30);
    let mut in_flight = fixture.disk.write(4, 40);
    let loss = fixture.disk.end_process();
    assert_eq!((loss.writes_lost, loss.torn), (3, vec![]));
    assert_eq!(
        fixture.complete_all(),
        [],
        "in-flight operations never complete"
    );
    let mut context = Context::from_waker(Waker::noop());
    assert!(Pin::new(&mut in_flight).poll(&mut context).is_pending());
    assert_eq!(
        fixture.sectors([1, 2, 3, 4]),
        [Intact(10), Empty, Intact(30), Empty],
        "reads no longer come from the cache"
    );
    assert!(
        !fixture.disk.has_sync_failed(),
        "the next process starts without the error"
    );
}

#[test]
fn process_exit_loses_and_reports_writes_whose_fsync_was_ignored() {
    let fixture = fixture();
    fixture.disk.set_ignores_fsync(true);
    fixture.write(1, 10);
    fixture.sync();
    fixture.write(2, 20);
    let loss = fixture.disk.end_process();
    assert_eq!((loss.writes_lost, loss.unkept), (2, vec![(1, 10)]));
    assert_eq!(fixture.sectors([1, 2]), [Empty, Empty]);
}

#[test]
fn read_error_is_transient_but_corruption_persists() {
    let fixture = fixture();
    fixture.write(1, 10);
    fixture.sync();
    fixture.disk.damage(1);
    fixture.disk.set_fault(FaultKind::FailingRead, true);
    let read = || await_result(&fixture, fixture.disk.read(vec![1, 2]));
    assert_eq!(read(), Err(ReadFailed));
    assert_eq!(read(), Ok(vec![vsr::journal::Sector::Damaged, Empty]));
}

#[test]
fn full_disk_rejects_allocation_but_accepts_writes_to_allocated_space() {
    let fixture = fixture();
    assert_eq!(fixture.disk.allocate(&(1..2)), Ok(()));
    fixture.disk.set_fault(FaultKind::FullDisk, true);
    assert_eq!(fixture.disk.allocate(&(2..3)), Err(DiskFull));
    fixture.write(1, 10);
    assert_eq!(fixture.sync(), 1);
    fixture.disk.set_fault(FaultKind::FullDisk, false);
    assert_eq!(fixture.disk.allocate(&(2..3)), Ok(()));
}
