//! Discarded blocks before and after an fsync or a crash.

use crate::journal::Sector;
use crate::sim::disk::tests::{Bench, bench};

/// A disk with blocks at 1 to 4, all durable.
fn written() -> Bench {
    let bench = bench();
    for address in 1..=4 {
        bench.write(address, 10);
    }
    bench.sync();
    bench
}

#[test]
fn what_is_freed_cannot_be_read_and_its_neighbours_can() {
    let bench = written();
    bench.disk.discard(2..4);
    let found = bench.disk.scan(0..9);
    assert_eq!(found, [(1, Sector::Block(10)), (4, Sector::Block(10))]);
    assert_eq!(bench.sector(2), Sector::Empty);
}

#[test]
fn a_crash_before_the_next_sync_brings_all_of_it_back() {
    let bench = written();
    bench.disk.damage(3);
    bench.disk.discard(2..4);
    assert!(bench.disk.holds_any(&(2..4)));
    bench.disk.crash();
    assert_eq!(bench.disk.durable(2), Sector::Block(10));
    assert_eq!(bench.disk.durable(3), Sector::Damaged);
}

#[test]
fn a_sync_asked_for_afterwards_frees_for_good() {
    let bench = written();
    let before = bench.disk.sync();
    bench.disk.discard(2..4);
    bench.settle();
    drop(before);
    assert!(
        bench.disk.holds_any(&(2..4)),
        "that sync was asked for before"
    );
    bench.sync();
    assert!(!bench.disk.holds_any(&(2..4)));
    bench.disk.crash();
    assert_eq!(bench.disk.scan(2..4), []);
}

#[test]
fn a_lying_disk_frees_nothing_and_gives_back_what_it_had_kept() {
    let bench = written();
    bench.disk.set_lying(true);
    bench.write(3, 11);
    bench.sync();
    bench.disk.discard(2..4);
    bench.sync();
    let outage = bench.disk.crash();
    assert_eq!(outage.unkept, [(3, 11)], "it had called that durable");
    assert_eq!(bench.disk.durable(3), Sector::Block(10));
}

#[test]
fn freeing_moves_no_other_operations_luck() {
    let ends = [false, true].map(|frees| {
        let bench = written();
        if frees {
            bench.disk.discard(2..4);
        }
        bench.write(5, 1);
        bench.clock.now_micros()
    });
    assert_eq!(ends[0], ends[1]);
}
