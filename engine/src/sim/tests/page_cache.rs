//! Process kills, recovery from a dirty page cache, and hung disks.

use vsr::events::mark::Mark;
use vsr::ids::{GROUP_METADATA, GROUP_PARTITION_0, GroupId, Op, ReplicaId};
use vsr::journal::{self, COPIES, Zone};

use crate::oracle::{ActiveFaults, Invariant};
use crate::run::Simulation;
use crate::scenario::fault::FaultKind;
use crate::sim::cluster::storage::{BlockState, Storage};
use crate::testing::{
    act_and_run, assert_converges, assert_reached, rejection_reasons, simulate,
    simulate_to_convergence,
};

const RULES_ON: &str = "";
const WITHOUT_BOOT_FSYNC: &str = "&mutations=M75";

fn storage(sim: &Simulation, group: GroupId) -> Storage<'_> {
    sim.simulator().cluster.storage(ReplicaId(1), group)
}

/// Applies space-separated actions in one tick.
fn act(sim: &mut Simulation, actions: &str) {
    for action in actions.split(' ') {
        sim.act(action).unwrap();
    }
    sim.advance_ticks(1);
}

/// Runs until R1's storage of the metadata group, the first to boot, is in the given state.
fn reach(sim: &mut Simulation, state: impl Fn(Storage) -> bool) -> bool {
    sim.run_until(400, |sim| state(storage(sim, GROUP_METADATA)))
}

/// The number of superblock copies that are only cached, and newer than `sequence`.
fn cached_copies(storage: Storage, sequence: u64) -> usize {
    let address = |copy| journal::address(storage.group, Zone::Superblock, copy);
    let copies = (0..COPIES).filter_map(|copy| storage.disk.cached(address(copy))?.superblock());
    copies.filter(|it| it.sequence > sequence).count()
}

fn violates(sim: &Simulation, invariant: Invariant) -> bool {
    sim.violations().iter().any(|it| it.property == invariant)
}

fn stop_all(seed: u64, verb: &str) -> Simulation {
    let url = format!("v=1&seed={seed}&clients=2&load=0.3&mutations=M74&heartbeat=10&probe=10");
    let mut sim = simulate(&url, 60 + u32::try_from(seed).unwrap());
    assert!(sim.totals().replies > 0);
    act(&mut sim, &format!("{verb}.0 {verb}.1 {verb}.2"));
    act(&mut sim, "restart.0 restart.1 restart.2");
    sim
}

#[test]
fn acks_from_the_page_cache_survive_kills_but_not_power_cuts() {
    for seed in 1..=200 {
        let mut sim = stop_all(seed, "kill");
        assert_converges(&mut sim);
        assert_eq!(sim.totals().acked_ops_lost, 0);
    }
    let mut cut = stop_all(1, "crash");
    cut.advance_ticks(1_000);
    assert!(violates(&cut, Invariant::Durability));
}

#[test]
fn power_cut_of_a_killed_replica_takes_its_cache_unless_that_was_written_back() {
    for (down_ticks, prepares) in [(2_800, 0), (3_100, 3)] {
        let mut sim = simulate(
            "v=1&load=0&mutations=M74&do=0.warm.2_a20.kill.1",
            down_ticks,
        );
        let killed = storage(&sim, GROUP_PARTITION_0);
        assert!(killed.node.is_killed());
        assert_eq!(killed.at_boot().prepares().len(), 3);
        act(&mut sim, "kill.1 tear.1 crash.1 crash.1");
        assert_eq!(rejection_reasons(&sim), ["R1 is already down"; 2]);
        let cut = storage(&sim, GROUP_PARTITION_0);
        assert!(!cut.node.is_killed());
        assert_eq!(cut.prepares().len(), prepares);
    }
}

#[test]
fn boot_never_overwrites_the_only_durable_superblock_copies() {
    for rules in [RULES_ON, WITHOUT_BOOT_FSYNC] {
        let url = format!("v=1&load=0&do=0.slow.1.20_a0.crash.1_a0.restart.1{rules}");
        let mut sim = simulate(&url, 2);
        assert!(reach(&mut sim, |it| cached_copies(it, 1) == 2));
        act(&mut sim, "kill.1 restart.1");
        assert!(reach(&mut sim, |it| cached_copies(it, 2) == 2));
        act(&mut sim, "tear.1 crash.1 slow.1.1 restart.1");
        assert_reached(&sim, Mark::DirtyPageCache);
        let opens = storage(&sim, GROUP_METADATA).superblock().is_some();
        assert_eq!(opens, rules == RULES_ON);
        if opens {
            act_and_run(&mut sim, "warm.1", 200);
            assert_converges(&mut sim);
        }
    }
}

#[test]
fn rewritten_header_never_outlives_its_prepare() {
    let is_orphaned = |rules: &str, seed: u64| {
        let url = format!("v=1&seed={seed}&load=0&do=0.slow.1.20_a0.create.c0{rules}");
        let mut sim = simulate(&url, 1);
        let is_cached = |zone| move |it: Storage| it.disk.cached(it.address(Op(1), zone)).is_some();
        assert!(reach(&mut sim, is_cached(Zone::Prepares)));
        act(&mut sim, "kill.1 restart.1");
        assert!(reach(&mut sim, is_cached(Zone::Headers)));
        act(&mut sim, "partial-writeback.1 crash.1");
        assert_reached(&sim, Mark::HeaderNotWritten);
        let state = |zone| storage(&sim, GROUP_METADATA).block_state(Op(1), zone);
        (state(Zone::Headers), state(Zone::Prepares)) == (BlockState::Intact, BlockState::Absent)
    };
    assert!((1..=16).any(|seed| is_orphaned(WITHOUT_BOOT_FSYNC, seed)));
    assert!(!(1..=16).any(|seed| is_orphaned(RULES_ON, seed)));
}

#[test]
fn replicated_op_survives_in_a_page_cache_and_is_lost_with_it() {
    let write =
        "0.warm.1_a20.hang.0_a0.hang.1_a0.hang.2_a0.write.c0_a50.crash.0_a0.crash.1_a0.kill.2";
    let restart =
        "a0.hang.0.off_a0.hang.1.off_a0.hang.2.off_a1.restart.0_a0.restart.1_a0.restart.2";
    for (then, lost) in [("", 0), ("_a5.crash.2", 1)] {
        let url = format!("v=1&load=0&durability=replicated&do={write}{then}_{restart}");
        let sim = simulate_to_convergence(&url, 3_000);
        assert_eq!(sim.totals().replies, 2);
        assert_eq!(sim.totals().acked_ops_lost, lost);
    }
}

#[test]
fn disk_that_ignores_fsync_loses_nothing_in_a_kill() {
    let script = "0.lie.0_a0.lie.1_a0.lie.2_a0.warm.2_a0.kill.0_a0.restart.0_when-r1-primary.warm.2\
                  _a0.kill.0_a0.kill.1_a0.kill.2_a1.restart.0_a0.restart.1_a0.restart.2";
    let sim = simulate_to_convergence(&format!("v=1&load=0&do={script}"), 3_000);
    assert_reached(&sim, Mark::DirtyPageCache);
    assert_eq!(sim.totals().crashes, 4);
}

#[test]
fn hung_disks_stop_commits_until_they_are_released() {
    let mut sim = simulate(
        "v=1&load=0&do=0.warm.1_a20.hang.1_a0.hang.2_a0.write.c0",
        6_000,
    );
    let is_healthy = |sim: &Simulation| sim.simulator().cluster.is_hale(ReplicaId(1));
    assert!(!is_healthy(&sim));
    assert_eq!(sim.totals().replies, 1);
    act_and_run(&mut sim, "hang.1.off", 1);
    assert!(is_healthy(&sim));
    assert!(sim.run_until(3_000, |sim| sim.totals().replies == 2));
    sim.heal();
    assert_converges(&mut sim);
    assert!(
        !sim.simulator()
            .cluster
            .disk(ReplicaId(2))
            .faults()
            .contains(FaultKind::HungDisk)
    );
}
