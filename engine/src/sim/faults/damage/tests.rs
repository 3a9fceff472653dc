//! Disk damage in a running cluster: effects, rejected actions and fault atlas limits.

use std::rc::Rc;

use vsr::ids::{GROUP_METADATA, GROUP_PARTITION_0};
use vsr::journal::Sector;

use super::*;
use crate::oracle::Invariant;
use crate::scenario::{Action, DiskFaults, Setting};
use crate::sim::faults::{atlas, random_damage};
use crate::sim::{Simulator, settings};
use crate::testing::{simulator, step_ticks};
use crate::trace::Actor;

/// Returns an idle cluster in which every replica has ops 1 to 6 in its WAL.
fn idle_cluster(keys: &str) -> Simulator {
    let mut simulator = simulator(&format!("v=1&load=0&do=1.warm.5{keys}"));
    step_ticks(&mut simulator, 400);
    for replica in simulator.cluster.replica_ids().collect::<Vec<_>>() {
        assert_eq!(simulator.wal_prepares(replica, GROUP_PARTITION_0).len(), 6);
    }
    simulator
}

fn verb(text: &str) -> Verb {
    Action::from_text(text).unwrap().verb
}

/// Applies the action. Returns the reason it was rejected, or an empty string.
fn inject(simulator: &mut Simulator, text: &str) -> String {
    let refused = reason_to_skip(&simulator.cluster, verb(text), GROUP_PARTITION_0);
    simulator.execute(Action::of(verb(text)), Actor::Person);
    refused.unwrap_or_default()
}

fn atlas_allows(simulator: &Simulator, text: &str) -> bool {
    atlas::allows_random_fault(&simulator.cluster, Action::of(verb(text)))
}

fn set(sim: &mut Simulator, setting: Setting, value: u32) {
    settings::set(&mut sim.cluster, &mut sim.clients, setting, value);
}

fn sectors(simulator: &Simulator, replica: u8, op: u64) -> [Sector<Op>; 2] {
    [Zone::Prepares, Zone::Headers].map(|zone| {
        let storage = simulator
            .cluster
            .storage(ReplicaId(replica), GROUP_PARTITION_0);
        let address = storage.address(Op(op), zone);
        let sector = simulator.cluster.disk(ReplicaId(replica)).durable(address);
        sector.and_then(|block| block.op())
    })
}

fn violation_count(simulator: &Simulator, invariant: Invariant) -> u64 {
    let record = simulator.cluster.record();
    record.oracles.violation_log().violation_count(invariant)
}

const INTACT: [Sector<Op>; 2] = [Sector::Block(Op(3)); 2];

#[test]
fn corrupting_a_wal_slot_exempts_its_current_and_next_op_from_checks() {
    let mut simulator = idle_cluster("&slots=24");
    inject(&mut simulator, "corrupt.1.op3.prepare");
    let record = simulator.cluster.record();
    let is_excused = |op| {
        record
            .oracles
            .is_damaged(ReplicaId(1), GROUP_PARTITION_0, Op(op))
    };
    assert_eq!(
        [3, 27, 4, 28, 51].map(is_excused),
        [true, true, false, false, false]
    );
}

#[test]
fn corrupting_a_stale_slot_after_state_transfer_exempts_its_next_op_from_checks() {
    let mut simulator = idle_cluster("&slots=16&pipeline=4");
    simulator.execute(Action::of(verb("crash.1")), Actor::Person);
    for _ in 0..36 {
        simulator.execute(Action::of(verb("write.c0")), Actor::Person);
        step_ticks(&mut simulator, 30);
    }
    simulator.execute(Action::of(verb("restart.1")), Actor::Person);
    step_ticks(&mut simulator, 600);
    let group = simulator.group(ReplicaId(1), GROUP_PARTITION_0).unwrap();
    let checkpoint = group.borrow().replica.checkpoint();
    assert!(
        checkpoint >= Op(32),
        "{checkpoint}: state transfer skipped WAL slots"
    );
    assert_eq!(inject(&mut simulator, "corrupt.1.op5.prepare"), "");
    let record = simulator.cluster.record();
    let due = Op(if checkpoint < Op(37) { 37 } else { 53 });
    let oracles = &record.oracles;
    assert!(oracles.is_damaged(ReplicaId(1), GROUP_PARTITION_0, due));
}

#[test]
fn power_loss_exempts_ops_acked_from_memory_from_durability_checks() {
    // R1's slow disk keeps all its writes in flight or queued while its in-memory log advances.
    let mut simulator = idle_cluster("&durability=replicated&slots=24");
    inject(&mut simulator, "slow.1.1000");
    for _ in 0..3 {
        simulator.execute(Action::of(verb("write.c0")), Actor::Person);
        step_ticks(&mut simulator, 60);
    }
    let group = simulator.group(ReplicaId(1), GROUP_PARTITION_0).unwrap();
    assert_eq!(group.borrow().replica.commit_min(), Op(9));
    let mut unwritten: Vec<u64> = group.borrow().unsynced_ops().map(|op| op.0).collect();
    unwritten.sort_unstable();
    assert_eq!(unwritten, [7, 8, 9]);
    drop(group);
    simulator.execute(Action::of(verb("crash.1")), Actor::Person);
    let record = simulator.cluster.record();
    let is_excused = |op| {
        let oracles = &record.oracles;
        oracles.is_damaged(ReplicaId(1), GROUP_PARTITION_0, Op(op))
    };
    assert_eq!([6, 7, 8, 9].map(is_excused), [false, true, true, true]);
}

#[test]
fn stale_entry_left_by_a_misdirected_write_is_detected_at_every_boot() {
    // A misdirected write of op 15 (view 3) leaves the entry of view 1 in its slot, next to the
    // newer redundant header. R1 boots alone, and then again with R0, which has op 15. If R1 nacked
    // the op, it would be lost.
    let link = "v=1&seed=4000176&replicas=2&clients=6&delay-min=3&load=0.3&prepare-resend=22&probe=65\
                &probe-attempts=3&slots=96&plane=mixed&shards=3&act=26.crash.0_443.restart.0\
                _757.mute.1-0_1874.join.0-1_2042.crash.0_2405.restart.0\
                _2914.misdirect.1.op15.op8.meta_2946.crash.0_3187.crash.1_3676.restart.1\
                _4226.crash.1_9976.settle";
    let mut simulator = simulator(link);
    let read_block = |simulator: &Simulator, zone| {
        let storage = simulator.cluster.storage(ReplicaId(1), GROUP_METADATA);
        let address = storage.address(Op(15), zone);
        let sector = simulator.cluster.disk(ReplicaId(1)).durable(address);
        sector
            .block()
            .expect("the slot is readable in both WAL rings")
    };
    step_ticks(&mut simulator, 4_000);
    let header = read_block(&simulator, Zone::Headers).header().unwrap();
    let older = read_block(&simulator, Zone::Prepares).prepare().unwrap();
    assert!(
        older.header.view < header.view,
        "the slot holds the stale entry"
    );
    step_ticks(&mut simulator, 7_000);
    let repaired = read_block(&simulator, Zone::Prepares).prepare().unwrap();
    assert_eq!(repaired.header.checksum, header.checksum);
    assert_eq!(violation_count(&simulator, Invariant::MonotonicCommits), 0);
    assert_eq!(violation_count(&simulator, Invariant::Durability), 0);
}

#[test]
fn corruption_is_latent_until_restart_and_then_repaired() {
    let mut simulator = idle_cluster("");
    assert_eq!(sectors(&simulator, 1, 3), INTACT);
    assert_eq!(inject(&mut simulator, "corrupt.1.op3.prepare"), "");
    step_ticks(&mut simulator, 200);
    assert_eq!(
        sectors(&simulator, 1, 3),
        [Sector::Damaged, Sector::Block(Op(3))]
    );
    let group = simulator.group(ReplicaId(1), GROUP_PARTITION_0).unwrap();
    assert!(group.borrow().replica.log().prepare(Op(3)).is_some());
    simulator.execute(Action::of(verb("crash.1")), Actor::Person);
    step_ticks(&mut simulator, 10);
    simulator.execute(Action::of(verb("restart.1")), Actor::Person);
    step_ticks(&mut simulator, 2_000);
    assert_eq!(sectors(&simulator, 1, 3), INTACT, "repaired from a peer");
    assert_eq!(violation_count(&simulator, Invariant::NoGaps), 0);
    assert_eq!(violation_count(&simulator, Invariant::DurableAcks), 0);
}

#[test]
fn header_and_prepare_can_be_corrupted_separately() {
    let mut simulator = idle_cluster("");
    assert_eq!(inject(&mut simulator, "corrupt.1.op3.header"), "");
    assert_eq!(
        sectors(&simulator, 1, 3),
        [Sector::Block(Op(3)), Sector::Damaged]
    );
    assert_eq!(inject(&mut simulator, "corrupt.1.op3.both"), "");
    assert_eq!(sectors(&simulator, 1, 3), [Sector::Damaged; 2]);
    assert_eq!(
        inject(&mut simulator, "corrupt.1.op3.both"),
        "op 3 is already corrupt on R1's disk"
    );
}

#[test]
fn erased_wal_entry_reads_as_never_written() {
    let mut simulator = idle_cluster("");
    inject(&mut simulator, "corrupt.1.op3.header");
    assert_eq!(inject(&mut simulator, "punch.1.op3"), "");
    assert_eq!(sectors(&simulator, 1, 3), [Sector::Empty; 2]);
    let gone = "R1's disk has no such block for op 3";
    assert_eq!(inject(&mut simulator, "punch.1.op3"), gone);
    assert_eq!(inject(&mut simulator, "corrupt.1.op3.both"), gone);
    assert_eq!(inject(&mut simulator, "misdirect.1.op3.op4"), gone);
}

#[test]
fn misdirected_prepare_lands_only_in_the_wrong_slot() {
    let mut simulator = idle_cluster("&slots=24&pipeline=8");
    assert_eq!(inject(&mut simulator, "misdirect.1.op5.op6"), "");
    assert_eq!(
        sectors(&simulator, 1, 5),
        [Sector::Empty, Sector::Block(Op(5))]
    );
    assert_eq!(
        sectors(&simulator, 1, 6),
        [Sector::Block(Op(5)), Sector::Block(Op(6))]
    );
    let journaled = simulator.wal_prepares(ReplicaId(1), GROUP_PARTITION_0);
    assert_eq!(journaled.len(), 4, "neither slot holds its own op");
    assert_eq!(
        inject(&mut simulator, "misdirect.1.op4.op28"),
        "ops 4 and 28 use the same WAL slot"
    );
    inject(&mut simulator, "corrupt.1.op4.prepare");
    assert_eq!(
        inject(&mut simulator, "misdirect.1.op4.op3"),
        "op 4 is corrupt on R1's disk"
    );
}

#[test]
fn injecting_an_already_active_disk_fault_is_rejected() {
    let mut simulator = idle_cluster("");
    for (text, refused) in [
        ("tear.1", "R1's disk is already set to tear writes"),
        ("lie.1", "R1's disk is already ignoring fsync"),
        ("lie.1.off", "R1's disk is not ignoring fsync"),
        ("slow.1.20", "R1's disk already runs at that speed"),
        ("slow.1.1", "R1's disk already runs at that speed"),
        ("fill.1", "R1's disk is already full"),
        ("fill.1.off", "R1's disk is not full"),
        ("fail-sync.1", "R1's disk is already set to fail an fsync"),
        ("fail-read.1", "R1's disk is already set to fail a read"),
    ] {
        assert_eq!(inject(&mut simulator, text), "", "{text}");
        assert_eq!(inject(&mut simulator, text), refused);
    }
    simulator.execute(Action::of(verb("crash.1")), Actor::Person);
    assert_eq!(
        inject(&mut simulator, "tear.1"),
        "R1 is down and has no writes in flight"
    );
}

#[test]
fn ignored_fsync_exempts_the_replica_from_ack_and_view_invariants() {
    let mut simulator = simulator("v=1&load=0.2&act=1.lie.1_300.crash.1_310.restart.1");
    step_ticks(&mut simulator, 500);
    assert_eq!(violation_count(&simulator, Invariant::DurableAcks), 0);
    assert_eq!(violation_count(&simulator, Invariant::MonotonicViews), 0);
    let totals = simulator.cluster.record().totals();
    assert_eq!((totals.crashes, totals.restarts), (1, 1));
}

#[test]
fn superblock_survives_torn_writes() {
    let mut torn = 0;
    for seed in 0..12 {
        let mut simulator = simulator(&format!("v=1&seed={seed}&load=0"));
        let mut sequence = 0;
        for delay in [1, 2, 3, 1, 4, 2, 5, 3, 1, 1, 6] {
            inject(&mut simulator, "tear.1");
            simulator.execute(Action::of(verb("crash.1")), Actor::Person);
            let superblock = simulator.superblock_of(ReplicaId(1), GROUP_PARTITION_0);
            let superblock = superblock.unwrap_or_else(|| panic!("seed {seed}, delay {delay}"));
            assert!(superblock.sequence >= sequence);
            sequence = superblock.sequence;
            simulator.execute(Action::of(verb("restart.1")), Actor::Person);
            step_ticks(&mut simulator, delay);
        }
        torn += simulator.cluster.record().totals().torn_writes;
    }
    assert!(torn > 30, "{torn}");
}

#[test]
fn quiesce_phase_clears_disk_faults() {
    let script = "1.lie.0_1.slow.0.1000_50.fill.0_50.fail-sync.0_50.fail-read.0";
    let mut simulator = simulator(&format!("v=1&replicas=1&rot=0.5&act={script}"));
    step_ticks(&mut simulator, 50);
    simulator.execute(Action::of(verb("settle")), Actor::Settle);
    let disk = simulator.cluster.disk(ReplicaId(0));
    assert!(!disk.ignores_fsync());
    assert_eq!(disk.slow_factor(), 1);
    assert!(!disk.is_full() && !disk.fails_sync() && !disk.fails_read());
    assert_eq!(simulator.cluster.run.faults.disk, DiskFaults::default());
}

// Random faults.

#[test]
fn fault_atlas_corrupts_an_op_on_fewer_replicas_than_a_quorum() {
    let mut simulator = idle_cluster("&replicas=5");
    inject(&mut simulator, "corrupt.0.op3.both");
    assert!(atlas_allows(&simulator, "corrupt.1.op3.prepare"));
    inject(&mut simulator, "punch.1.op3");
    assert!(
        atlas_allows(&simulator, "corrupt.2.op3.prepare"),
        "an erased entry does not count as corrupt"
    );
    inject(&mut simulator, "corrupt.2.op3.prepare");
    assert!(
        !atlas_allows(&simulator, "corrupt.3.op3.prepare"),
        "the replication quorum is 3"
    );
    assert!(!atlas_allows(&simulator, "misdirect.3.op4.op3"));
    assert!(atlas_allows(&simulator, "misdirect.3.op4.op5"));
    assert!(atlas_allows(&simulator, "corrupt.0.op4.prepare"));
    assert!(
        !atlas_allows(&simulator, "corrupt.0.op3.prepare"),
        "already corrupt"
    );
    set(&mut simulator, Setting::Atlas, 0);
    assert!(atlas_allows(&simulator, "corrupt.3.op3.prepare"));
}

#[test]
fn fault_atlas_forbids_undetectable_loss_of_an_op() {
    let mut simulator = idle_cluster("");
    inject(&mut simulator, "misdirect.1.op3.op4");
    assert!(!atlas_allows(&simulator, "corrupt.1.op3.header"));
    assert!(atlas_allows(&simulator, "corrupt.1.op5.header"));
    inject(&mut simulator, "corrupt.1.op5.header");
    assert!(!atlas_allows(&simulator, "misdirect.1.op5.op6"));
    assert!(atlas_allows(&simulator, "corrupt.1.op5.prepare"));
}

#[test]
fn fault_atlas_counts_a_stale_entry_as_corrupt() {
    // A misdirected write leaves such a stale entry in its intended slot.
    let simulator = idle_cluster("");
    let disk = simulator.cluster.disk(ReplicaId(0));
    let storage = simulator.cluster.storage(ReplicaId(0), GROUP_PARTITION_0);
    let address = storage.address(Op(3), Zone::Prepares);
    let entry = disk.durable(address).block().unwrap().prepare().unwrap();
    let mut header = entry.header.as_ref().clone();
    header.timestamp_micros += 1;
    header.checksum = header.compute_checksum();
    let older = Rc::new(vsr::message::Prepare {
        header: Rc::new(header),
        body: Rc::clone(&entry.body),
    });
    let is_allowed = |text| atlas_allows(&simulator, text);
    assert!(is_allowed("corrupt.1.op3.prepare") && is_allowed("corrupt.0.op3.header"));
    disk.format(address, vsr::journal::Block::Prepare(older));
    assert!(
        !is_allowed("corrupt.1.op3.prepare"),
        "the replication quorum is 2"
    );
    assert!(
        !is_allowed("corrupt.0.op3.header"),
        "the header is the only evidence of the newer entry"
    );
}

#[test]
fn fault_atlas_allows_fsync_failure_only_if_enough_replicas_can_vote() {
    let mut simulator = idle_cluster("");
    let is_allowed = |simulator: &Simulator| atlas_allows(simulator, "fail-sync.1");
    assert!(is_allowed(&simulator));
    inject(&mut simulator, "fail-sync.2");
    assert!(!is_allowed(&simulator), "R2 counts as down");
    set(&mut simulator, Setting::MinSurvivors, 1);
    assert!(is_allowed(&simulator), "the same limit as for crashes");
    simulator.cluster.run.faults.min_survivors = None;
    assert!(!is_allowed(&simulator));
    set(&mut simulator, Setting::Atlas, 0);
    assert!(is_allowed(&simulator));
}

#[test]
fn fault_atlas_forbids_fsync_failure_while_a_peer_may_lack_acked_ops() {
    // R1 has rejoined as a backup, but still lacks bodies that it may have acked from memory.
    let mut simulator = idle_cluster("&durability=replicated");
    let is_allowed = |simulator: &Simulator| atlas_allows(simulator, "fail-sync.2");
    for text in [
        "crash.1",
        "write.c0",
        "hold.02to1.RepairPrepare",
        "restart.1",
    ] {
        simulator.execute(Action::of(verb(text)), Actor::Person);
        step_ticks(&mut simulator, 40);
    }
    let group = simulator.group(ReplicaId(1), GROUP_PARTITION_0).unwrap();
    assert!(group.borrow().replica.can_vote() && !group.borrow().replica.is_trusted());
    assert!(!is_allowed(&simulator));
    simulator.execute(Action::of(verb("release.02to1")), Actor::Person);
    step_ticks(&mut simulator, 40);
    assert!(group.borrow().replica.is_trusted() && is_allowed(&simulator));
}

#[test]
fn fault_atlas_forbids_single_replica_corruption_and_ignored_fsync() {
    let mut alone = simulator("v=1&replicas=1&load=0.5&rot=1&misdirect=1");
    step_ticks(&mut alone, 300);
    assert_eq!(alone.world().record.borrow().totals().disk_faults, 0);
    let mut ignoring_fsync = simulator("v=1&lie=1");
    step_ticks(&mut ignoring_fsync, 10);
    assert!(!ignoring_fsync.world().disk(ReplicaId(1)).ignores_fsync());
    let mut ignoring_fsync = simulator("v=1&lie=1&atlas=no");
    step_ticks(&mut ignoring_fsync, 10);
    assert!(ignoring_fsync.world().disk(ReplicaId(1)).ignores_fsync());
}

#[test]
fn random_corruption_is_deterministic_and_respects_the_fault_atlas() {
    let run = || {
        let mut simulator = simulator("v=1&load=0.3&rot=0.2&misdirect=0.05&slow=0.002");
        for _ in 0..60 {
            step_ticks(&mut simulator, 10);
            for op in (1..=60).map(Op) {
                let replicas = simulator.cluster.replica_ids();
                let faulty = replicas.filter(|&replica| {
                    !simulator
                        .cluster
                        .storage(replica, GROUP_PARTITION_0)
                        .is_slot_healthy(op)
                });
                assert!(faulty.count() <= 1, "op {op}");
            }
        }
        let record = simulator.cluster.record();
        assert!(record.totals().disk_faults > 6, "{:?}", record.totals());
        (
            record.hash(),
            simulator.cluster.world.executor.schedule_hash(),
        )
    };
    assert_eq!(run(), run());
}

#[test]
fn each_disk_fault_rate_injects_its_fault() {
    let faults = |keys: &str| {
        let mut simulator = simulator(&format!("v=1&clients=4&load=1{keys}"));
        step_ticks(&mut simulator, 5_000);
        let totals = simulator.cluster.record().totals();
        (totals.disk_faults, totals.torn_writes)
    };
    assert!(faults("&rot=0.1").0 > 3);
    assert!(faults("&misdirect=0.1").0 > 3);
    assert!(faults("&tear=1&crash=0.05&restart=0.2&crash-primary=yes").1 > 0);
    assert_eq!(faults("&crash=0.05&restart=0.2&crash-primary=yes"), (0, 0));
}

#[test]
fn random_faults_include_io_errors_and_temporarily_full_disks() {
    let run = |keys: &str| {
        let keys = format!("v=1&clients=4&load=1&slots=16&pipeline=4{keys}");
        let mut simulator = simulator(&keys);
        let mut ended = 0;
        let mut was_full = false;
        for _ in 0..5_000 {
            step_ticks(&mut simulator, 1);
            let is_full = simulator.cluster.disk(ReplicaId(1)).is_full();
            ended += u32::from(was_full && !is_full);
            was_full = is_full;
        }
        let totals = simulator.cluster.record().totals();
        let (syncs, reads) = (totals.failed_syncs, totals.failed_reads);
        (syncs, reads, totals.waits_for_room, ended)
    };
    assert_eq!(run(""), (0, 0, 0, 0));
    let (syncs, reads, waits, ended) = run("&sync-fail=0.001&read-fail=0.01&disk-full=0.001");
    assert!(syncs > 3 && reads > 3, "{syncs}, {reads}");
    assert!(waits > 3 && ended > 0, "{waits}, {ended}");
}

#[test]
fn no_disk_fault_occurs_in_a_tick_predicted_to_be_idle() {
    let link = "v=1&seed=5&clients=2&load=0.2&rot=0.05&lie=0.01&slow=0.01&wipe=0.001&disk-full=0.005&sync-fail=0.002\
                &read-fail=0.002&crash=0.002&restart=0.005";
    let mut simulator = simulator(link);
    let mut quiet = 0;
    for _ in 0..3_000 {
        // Look at the next tick. Draws are keyed by tick, so looking ahead consumes nothing.
        simulator.cluster.tick.0 += 1;
        let (cluster, disks) = (&simulator.cluster, &mut simulator.faults.disks);
        if !random_damage::may_draw(cluster, disks) {
            assert_eq!(
                random_damage::draw(cluster, disks, 0),
                [],
                "{:?}",
                cluster.tick
            );
            quiet += 1;
        }
        simulator.cluster.tick.0 -= 1;
        step_ticks(&mut simulator, 1);
    }
    assert!((1_000..2_900).contains(&quiet), "{quiet}");
}

#[test]
fn zero_fault_rates_do_not_change_the_run() {
    let hash = |keys: &str| {
        let link = format!("v=1&seed=4&faults=heavy&crash=0.005&restart=0.02&load=0.3{keys}");
        let mut simulator = simulator(&link);
        step_ticks(&mut simulator, 1_500);
        let record = simulator.cluster.record();
        assert!(record.totals().crashes > 0);
        (
            record.hash(),
            simulator.cluster.world.executor.schedule_hash(),
        )
    };
    assert_eq!(
        hash(""),
        hash("&tear=0&rot=0&misdirect=0&lie=0&slow=0&sync-fail=0&read-fail=0&disk-full=0&atlas=no")
    );
    // The fault atlas forbids this fault, so its draws have no effect.
    assert_eq!(hash(""), hash("&lie=1"));
}
