//! Kills, writeback and hangs on a single disk.

use vsr::journal::Sector::{Block, Damaged, Empty};

use crate::scenario::fault::FaultKind;
use std::collections::BTreeSet;

use super::*;
use crate::sim::disk::tests::{fixture, fixture_with_seed};

#[test]
fn kill_keeps_the_cache_until_a_power_loss() {
    let it = fixture();
    it.write(1, 10);
    drop((it.disk.write(2, 20), it.disk.sync()));
    assert_eq!(it.disk.kill(), 1);
    assert_eq!(it.sectors([1, 2]), [Block(10), Empty]);
    assert_eq!(it.disk.addresses_in(Layer::Cached, 0..9), [1]);
    assert!(it.disk.addresses(0..9).is_empty());
    assert_eq!(it.disk.crash().writes_lost, 1);
    assert_eq!(it.sector(1), Empty);
}

#[test]
fn kill_drops_the_pages_of_a_failed_fsync() {
    let it = fixture();
    it.write(1, 10);
    it.disk.set_fault(FaultKind::FailingFsync, true);
    drop(it.disk.sync());
    it.complete_all();
    it.write(2, 20);
    assert_eq!(it.disk.kill(), 1);
    assert!(!it.disk.has_sync_failed());
    assert_eq!(it.sectors([1, 2]), [Empty, Block(20)]);
}

#[test]
fn only_expired_pages_are_written_back_and_not_to_a_hung_disk() {
    let it = fixture();
    it.write(1, 10);
    it.clock.advance(DIRTY_EXPIRY_MICROS);
    it.write(2, 20);
    it.disk.set_fault(FaultKind::HungDisk, true);
    it.disk.write_back_expired();
    assert_eq!(it.disk.unsynced(), 2);
    it.disk.set_fault(FaultKind::HungDisk, false);
    it.disk.write_back_expired();
    it.disk.crash();
    assert_eq!(it.sectors([1, 2]), [Block(10), Empty]);
}

#[test]
fn partial_writeback_keeps_any_subset_and_tears_only_the_rest() {
    let mut subsets = BTreeSet::new();
    for seed in 0..200 {
        let it = fixture_with_seed(seed);
        it.write(4, 40);
        it.sync();
        it.write(1, 10);
        it.write(2, 20);
        it.disk.discard(4..5);
        drop(it.disk.write(3, 30));
        it.disk.set_fault(FaultKind::PartialWriteback, true);
        it.disk.set_tears_on_crash(true);
        let loss = it.disk.crash();
        let [a, b, c, freed] = it.sectors([1, 2, 3, 4]);
        let kept = [(a, 10), (b, 20), (c, 30)].map(|(found, written)| {
            assert!([Block(written), Damaged].contains(&found));
            found != Damaged
        });
        let lost = kept.iter().filter(|&&it| !it).count();
        assert_eq!((loss.writes_lost as usize, loss.torn.len()), (lost, lost));
        assert!(!it.disk.faults().contains(FaultKind::PartialWriteback));
        subsets.insert((kept, freed == Empty));
    }
    assert_eq!(subsets.len(), 16);
}

#[test]
fn hung_disk_completes_only_writes_until_it_is_released() {
    let it = fixture();
    it.disk.set_fault(FaultKind::HungDisk, true);
    it.write(1, 10);
    drop((it.disk.sync(), it.disk.read(vec![1])));
    assert_eq!(it.complete_all(), []);
    assert_eq!((it.disk.pending(), it.disk.durable(1)), (2, Empty));
    it.disk.set_fault(FaultKind::HungDisk, false);
    assert_eq!(it.complete_all().len(), 2);
    assert_eq!(it.disk.durable(1), Block(10));
}

#[test]
fn crash_after_a_wipe_restores_no_discarded_block() {
    let it = fixture();
    it.write(1, 10);
    it.sync();
    it.disk.discard(1..2);
    it.disk.kill();
    it.disk.wipe();
    it.disk.crash();
    assert_eq!(it.sector(1), Empty);
}
