//! Discarded blocks before and after an fsync or a crash.

use vsr::journal::Sector;

use crate::sim::disk::tests::{Fixture, fixture};

/// Returns a disk with durable blocks at addresses 1 to 4.
fn with_durable_blocks() -> Fixture {
    let fixture = fixture();
    for address in 1..=4 {
        fixture.write(address, 10);
    }
    fixture.sync();
    fixture
}

#[test]
fn discard_empties_only_the_given_range() {
    let fixture = with_durable_blocks();
    fixture.disk.discard(2..4);
    let found = fixture.disk.scan(0..9);
    assert_eq!(found, [(1, Sector::Block(10)), (4, Sector::Block(10))]);
    assert_eq!(fixture.sector(2), Sector::Empty);
}

#[test]
fn crash_before_fsync_undoes_a_discard() {
    let fixture = with_durable_blocks();
    fixture.disk.damage(3);
    fixture.disk.discard(2..4);
    assert!(fixture.disk.holds_any(&(2..4)));
    fixture.disk.crash();
    assert_eq!(fixture.disk.durable(2), Sector::Block(10));
    assert_eq!(fixture.disk.durable(3), Sector::Damaged);
}

#[test]
fn fsync_issued_after_a_discard_makes_it_durable() {
    let fixture = with_durable_blocks();
    let before = fixture.disk.sync();
    fixture.disk.discard(2..4);
    fixture.complete_all();
    drop(before);
    assert!(
        fixture.disk.holds_any(&(2..4)),
        "that fsync was issued before the discard"
    );
    fixture.sync();
    assert!(!fixture.disk.holds_any(&(2..4)));
    fixture.disk.crash();
    assert_eq!(fixture.disk.scan(2..4), []);
}

#[test]
fn crash_undoes_a_discard_on_a_disk_that_ignores_fsync() {
    let fixture = with_durable_blocks();
    fixture.disk.set_ignores_fsync(true);
    fixture.write(3, 11);
    fixture.sync();
    fixture.disk.discard(2..4);
    fixture.sync();
    let loss = fixture.disk.crash();
    assert_eq!(
        loss.unkept,
        [(3, 11)],
        "the disk reported this write as durable"
    );
    assert_eq!(fixture.disk.durable(3), Sector::Block(10));
}

#[test]
fn discard_does_not_change_the_latency_of_other_operations() {
    let ends = [false, true].map(|frees| {
        let fixture = with_durable_blocks();
        if frees {
            fixture.disk.discard(2..4);
        }
        fixture.write(5, 1);
        fixture.clock.now_micros()
    });
    assert_eq!(ends[0], ends[1]);
}
