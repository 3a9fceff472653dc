//! I/O errors, and the disk's state after a process exit.

use std::future::Future;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};

use super::*;
use crate::journal::Sector::{Block as Whole, Empty};
use crate::shard::bus::{ReadFailed, SyncFailed};
use crate::sim::disk::tests::{Bench, bench};
use crate::sim::disk::{CompletionKind, DiskOptions};
use crate::sim::runtime::oneshot::Promise;

/// What came of an operation that is done.
fn outcome<T>(bench: &Bench, mut promise: Promise<T>) -> T {
    bench.settle();
    match Pin::new(&mut promise).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(outcome) => outcome,
        Poll::Pending => panic!("it is done"),
    }
}

/// A disk that holds 10 at 1, and whose sync of what was written at 1 and 2 has failed.
fn failed() -> Bench {
    let bench = bench();
    bench.write(1, 10);
    bench.sync();
    bench.write(1, 11);
    bench.write(2, 20);
    bench.disk.set_sync_failing(true);
    assert!(!bench.disk.has_sync_failed(), "it is still to come");
    assert_eq!(outcome(&bench, bench.disk.sync()), Err(SyncFailed));
    bench
}

#[test]
fn a_sync_fails_once_and_later_ones_succeed_without_what_it_covered() {
    let bench = failed();
    assert!(bench.disk.has_sync_failed() && !bench.disk.fails_sync());
    bench.write(3, 30);
    assert_eq!(outcome(&bench, bench.disk.sync()), Ok(()));
    assert_eq!(
        [1, 2, 3].map(|at| bench.sector(at)),
        [11, 20, 30].map(Whole)
    );
    let outage = bench.disk.crash();
    assert_eq!((outage.writes_lost, outage.unkept), (2, vec![]));
    assert_eq!(
        [1, 2, 3].map(|at| bench.sector(at)),
        [Whole(10), Empty, Whole(30)]
    );
}

#[test]
fn what_is_written_again_after_a_failed_sync_is_kept() {
    let bench = failed();
    bench.write(2, 21);
    assert_eq!(bench.sync(), 1);
    assert_eq!(bench.sector(2), Whole(21));
    bench.disk.crash();
    assert_eq!((bench.sector(1), bench.sector(2)), (Whole(10), Whole(21)));
}

#[test]
fn a_write_that_nobody_was_to_make_durable_any_more_is_not_torn() {
    let bench = failed();
    bench.disk.set_tearing(true);
    assert!(bench.disk.crash().torn.is_empty());
}

#[test]
fn a_sync_that_was_faster_than_the_failed_one_has_kept_what_both_cover() {
    let bench = bench();
    bench.write(1, 10);
    let sync_after = |sync_min_micros| {
        bench.disk.set_options(DiskOptions {
            sync_min_micros,
            ..DiskOptions::default()
        });
        bench.disk.sync()
    };
    let slow = sync_after(2_000_000);
    let quick = sync_after(1_000_000);
    let next = || bench.settle_one().map(|done| done.kind);
    assert_eq!(next(), Some(CompletionKind::Synced { writes: 1 }));
    bench.disk.set_sync_failing(true);
    assert_eq!(next(), Some(CompletionKind::SyncFailed { writes: 0 }));
    assert_eq!(outcome(&bench, quick), Ok(()));
    assert_eq!(outcome(&bench, slow), Err(SyncFailed));
    bench.disk.crash();
    assert_eq!(bench.sector(1), Whole(10));
}

#[test]
fn the_end_of_a_process_leaves_what_was_written_but_for_what_a_failed_sync_forgot() {
    let bench = failed();
    bench.write(3, 30);
    let mut under_way = bench.disk.write(4, 40);
    let outage = bench.disk.end_process();
    assert_eq!((outage.writes_lost, outage.torn), (3, vec![]));
    assert_eq!(
        bench.settle(),
        [],
        "its operations are never heard of again"
    );
    let mut context = Context::from_waker(Waker::noop());
    assert!(Pin::new(&mut under_way).poll(&mut context).is_pending());
    assert_eq!(
        [1, 2, 3, 4].map(|at| bench.sector(at)),
        [Whole(10), Empty, Whole(30), Empty],
        "the cache is gone with it"
    );
    assert!(!bench.disk.has_sync_failed(), "the next one starts anew");
}

#[test]
fn a_lying_disk_loses_its_cache_with_the_process_and_is_told_on() {
    let bench = bench();
    bench.disk.set_lying(true);
    bench.write(1, 10);
    bench.sync();
    bench.write(2, 20);
    let outage = bench.disk.end_process();
    assert_eq!((outage.writes_lost, outage.unkept), (2, vec![(1, 10)]));
    assert_eq!((bench.sector(1), bench.sector(2)), (Empty, Empty));
}

#[test]
fn a_read_fails_once_and_a_damaged_block_for_good() {
    let bench = bench();
    bench.write(1, 10);
    bench.sync();
    bench.disk.damage(1);
    bench.disk.set_read_failing(true);
    let read = || outcome(&bench, bench.disk.read(vec![1, 2]));
    assert_eq!(read(), Err(ReadFailed));
    assert_eq!(read(), Ok(vec![crate::journal::Sector::Damaged, Empty]));
}

#[test]
fn a_full_disk_gives_no_new_room_and_takes_what_has_its_own() {
    let bench = bench();
    assert_eq!(bench.disk.allocate(&(1..2)), Ok(()));
    bench.disk.set_full(true);
    assert_eq!(bench.disk.allocate(&(2..3)), Err(DiskFull));
    bench.write(1, 10);
    assert_eq!(bench.sync(), 1);
    bench.disk.set_full(false);
    assert_eq!(bench.disk.allocate(&(2..3)), Ok(()));
}
