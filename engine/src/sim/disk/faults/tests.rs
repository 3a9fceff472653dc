//! Each disk fault has its intended effect, and occurs only when injected.

use vsr::journal::Sector::{Block as Intact, Damaged, Empty};

use super::*;
use crate::sim::disk::tests::{Fixture, fixture, fixture_with_seed};

fn write_and_sync(fixture: &Fixture, address: u64, content: u32) {
    fixture.write(address, content);
    fixture.sync();
}

#[test]
fn corruption_is_detectable_and_persists_until_a_rewrite() {
    let fixture = fixture();
    write_and_sync(&fixture, 5, 50);
    assert!(fixture.disk.damage(5));
    assert!(!fixture.disk.damage(5), "already corrupt");
    assert_eq!(fixture.sector(5), Damaged);
    assert_eq!(fixture.disk.original_content(5), Some(50));
    fixture.disk.crash();
    assert_eq!(fixture.disk.scan(0..9), [(5, Damaged)]);
    fixture.write(5, 51);
    assert_eq!(fixture.sector(5), Intact(51), "the cached copy is intact");
    assert_eq!(fixture.disk.durable(5), Damaged, "corrupt until the fsync");
    fixture.sync();
    assert_eq!(
        (fixture.disk.durable(5), fixture.sector(5)),
        (Intact(51), Intact(51))
    );
}

#[test]
fn erased_block_reads_as_never_written() {
    let fixture = fixture();
    write_and_sync(&fixture, 5, 50);
    fixture.disk.damage(5);
    fixture.disk.erase(5);
    assert_eq!(fixture.sector(5), Empty);
    assert_eq!(fixture.disk.scan(0..9), []);
    write_and_sync(&fixture, 5, 51);
    fixture.write(5, 52);
    fixture.disk.erase(5);
    assert_eq!(
        fixture.sector(5),
        Intact(52),
        "a newer write is still in the cache"
    );
}

#[test]
fn misdirected_write_leaves_its_target_stale_and_overwrites_another_block() {
    let fixture = fixture();
    write_and_sync(&fixture, 5, 49);
    write_and_sync(&fixture, 5, 50);
    write_and_sync(&fixture, 6, 60);
    fixture.disk.damage(6);
    assert!(fixture.disk.misdirect(5, 6));
    assert_eq!(fixture.sectors([5, 6]), [Intact(49), Intact(50)]);
    write_and_sync(&fixture, 5, 51);
    write_and_sync(&fixture, 6, 61);
    assert_eq!(fixture.sectors([5, 6]), [Intact(51), Intact(61)]);
    write_and_sync(&fixture, 7, 70);
    assert!(fixture.disk.misdirect(7, 8));
    assert_eq!(fixture.sectors([7, 8]), [Empty, Intact(70)]);
    assert!(!fixture.disk.misdirect(7, 8), "address 7 is empty now");
}

#[test]
fn crash_tears_only_writes_that_are_not_durable() {
    let fixture = fixture();
    write_and_sync(&fixture, 1, 10);
    fixture.write(2, 20);
    let _in_flight = fixture.disk.write(3, 30);
    let _read = fixture.disk.read(vec![1]);
    fixture.disk.set_tears_on_crash(true);
    let loss = fixture.disk.crash();
    assert_eq!((loss.writes_lost, loss.torn), (2, vec![2, 3]));
    assert!(!fixture.disk.tears_on_crash(), "applies to one crash only");
    assert_eq!(
        fixture.disk.scan(0..9),
        [(1, Intact(10)), (2, Damaged), (3, Damaged)]
    );
    write_and_sync(&fixture, 2, 21);
    assert_eq!(fixture.sector(2), Intact(21));
}

#[test]
fn a_torn_rewrite_damages_the_old_block_too() {
    let fixture = fixture();
    write_and_sync(&fixture, 1, 10);
    fixture.write(1, 11);
    fixture.disk.set_tears_on_crash(true);
    fixture.disk.crash();
    assert_eq!(fixture.sector(1), Damaged);
    assert_eq!(fixture.disk.original_content(1), Some(10));
}

#[test]
fn torn_writes_match_their_rate_and_differ_between_crashes() {
    let torn = |seed, chance| {
        let fixture = fixture_with_seed(seed);
        fixture.disk.set_fault_rates(DiskFaultRates {
            tear_per_million: chance,
            ..DiskFaultRates::default()
        });
        let mut torn = Vec::new();
        for _ in 0..20 {
            let _writes: Vec<_> = (0..50).map(|value| fixture.disk.write(value, 1)).collect();
            torn.push(fixture.disk.crash().torn);
        }
        torn
    };
    let some = torn(7, 300_000);
    let count: usize = some.iter().map(Vec::len).sum();
    assert!((230..370).contains(&count), "{count}");
    assert_ne!(some[0], some[1]);
    assert_eq!(some, torn(7, 300_000));
    assert_eq!(torn(7, 0).iter().map(Vec::len).sum::<usize>(), 0);
    assert_eq!(
        torn(7, 1_000_000).iter().map(Vec::len).sum::<usize>(),
        1_000
    );
}

#[test]
fn ignored_fsync_reports_success_but_a_crash_loses_the_writes() {
    let fixture = fixture();
    write_and_sync(&fixture, 1, 10);
    fixture.disk.set_ignores_fsync(true);
    fixture.write(1, 11);
    fixture.write(2, 20);
    assert_eq!(fixture.sync(), 2, "both writes are reported as synced");
    assert_eq!(fixture.sync(), 0, "no write is reported twice");
    fixture.write(3, 30);
    assert_eq!(fixture.sectors([1, 2]), [Intact(11), Intact(20)]);
    fixture.disk.set_tears_on_crash(true);
    let loss = fixture.disk.crash();
    assert_eq!(loss.unkept, [(1, 11), (2, 20)]);
    assert_eq!((loss.writes_lost, loss.torn), (3, vec![3]));
    assert_eq!(fixture.sectors([1, 2]), [Intact(10), Empty]);
    assert!(fixture.disk.ignores_fsync(), "the fault outlasts the crash");
}

#[test]
fn cached_writes_become_durable_once_fsync_is_honored_again() {
    let fixture = fixture();
    fixture.disk.set_ignores_fsync(true);
    write_and_sync(&fixture, 1, 10);
    write_and_sync(&fixture, 1, 11);
    fixture.disk.set_ignores_fsync(false);
    assert_eq!(fixture.sync(), 1);
    assert_eq!(fixture.disk.crash().unkept, []);
    assert_eq!(fixture.sector(1), Intact(11));
}

#[test]
fn disk_that_ignores_fsync_caches_one_version_per_block() {
    let fixture = fixture();
    fixture.disk.set_ignores_fsync(true);
    for value in 0..100 {
        write_and_sync(&fixture, u64::from(value % 4), value);
    }
    assert_eq!(fixture.disk.unsynced(), 4);
    assert_eq!(fixture.sector(3), Intact(99));
}

#[test]
fn slow_disk_multiplies_latency_exactly() {
    let time = |factor| {
        let fixture = fixture();
        fixture.disk.set_slow_factor(factor);
        for value in 0..10 {
            write_and_sync(&fixture, value, 1);
        }
        fixture.clock.now_micros()
    };
    assert_eq!(time(20), 20 * time(1));
}

#[test]
fn random_corruption_and_misdirection_are_proposed_but_not_applied() {
    let fixture = fixture();
    fixture.disk.set_fault_rates(DiskFaultRates {
        rot_per_million: 500_000,
        misdirect_per_million: 500_000,
        ..DiskFaultRates::default()
    });
    for value in 0..200 {
        write_and_sync(&fixture, value, 1);
    }
    let proposals = fixture.disk.take_proposed_faults();
    let (mut corruptions, mut misdirects) = (0, 0);
    for proposal in &proposals {
        match proposal {
            ProposedFault::Rot { .. } => corruptions += 1,
            ProposedFault::Misdirect { .. } => misdirects += 1,
        }
    }
    assert!((70..130).contains(&corruptions), "{corruptions}");
    assert!((70..130).contains(&misdirects), "{misdirects}");
    assert!(fixture.disk.take_proposed_faults().is_empty());
    assert_eq!(
        fixture.sector(1),
        Intact(1),
        "proposed faults are not applied"
    );
}
