//! Disk damage in a running cluster: effects, rejected actions and fault atlas limits.

use std::rc::Rc;

use super::*;
use crate::ids::GROUP_PARTITION_0;
use crate::oracle::Property;
use crate::scenario::{Action, DiskFaults};
use crate::testing::{go, simulator};
use crate::trace::Actor;

/// A cluster that journaled ops 1 to 6 everywhere and is quiet.
fn warm(keys: &str) -> Simulator {
    let mut simulator = simulator(&format!("v=1&load=0&do=1.warm.5{keys}"));
    go(&mut simulator, 400);
    for replica in simulator.replica_ids().collect::<Vec<_>>() {
        assert_eq!(simulator.journaled(replica, GROUP_PARTITION_0).len(), 6);
    }
    simulator
}

fn verb(text: &str) -> Verb {
    Action::from_text(text).unwrap().verb
}

/// Does it, or says why not.
fn act(simulator: &mut Simulator, text: &str) -> String {
    let refused = simulator.refusal_to_damage(verb(text), GROUP_PARTITION_0);
    simulator.act(Action::of(verb(text)), Actor::Person);
    refused.unwrap_or_default()
}

fn sectors(simulator: &Simulator, replica: u8, op: u64) -> [Sector<Op>; 2] {
    [Zone::Prepares, Zone::Headers].map(|zone| {
        let address = simulator.address(GROUP_PARTITION_0, Op(op), zone);
        let sector = simulator.world.disk(ReplicaId(replica)).durable(address);
        sector.and_then(|block| block.op())
    })
}

fn found(simulator: &Simulator, property: Property) -> u64 {
    simulator
        .world
        .record
        .borrow()
        .oracles
        .book()
        .found(property)
}

const WHOLE: [Sector<Op>; 2] = [Sector::Block(Op(3)); 2];

#[test]
fn damage_of_a_slot_excuses_both_ops_that_may_stand_there() {
    let mut simulator = warm("&slots=24");
    act(&mut simulator, "corrupt.1.op3.prepare");
    let record = simulator.world.record.borrow();
    let is_excused = |op| {
        record
            .oracles
            .is_excused(ReplicaId(1), GROUP_PARTITION_0, Op(op))
    };
    assert_eq!(
        [3, 27, 4, 28, 51].map(is_excused),
        [true, true, false, false, false]
    );
}

#[test]
fn damage_below_a_state_from_others_excuses_the_op_whose_turn_the_slot_is() {
    let mut simulator = warm("&slots=16&pipeline=4");
    simulator.act(Action::of(verb("crash.1")), Actor::Person);
    for _ in 0..36 {
        simulator.act(Action::of(verb("write.c0")), Actor::Person);
        go(&mut simulator, 30);
    }
    simulator.act(Action::of(verb("restart.1")), Actor::Person);
    go(&mut simulator, 600);
    let place = simulator.group(ReplicaId(1), GROUP_PARTITION_0).unwrap();
    let checkpoint = place.borrow().replica.checkpoint();
    assert!(checkpoint >= Op(32), "{checkpoint}: slots were left out");
    assert_eq!(act(&mut simulator, "corrupt.1.op5.prepare"), "");
    let record = simulator.world.record.borrow();
    let due = Op(if checkpoint < Op(37) { 37 } else { 53 });
    let oracles = &record.oracles;
    assert!(oracles.is_excused(ReplicaId(1), GROUP_PARTITION_0, due));
}

#[test]
fn a_power_cut_excuses_what_was_acknowledged_from_memory_and_not_yet_written() {
    // All writes of 1 are under way or wait for each other, however far its log has moved on.
    let mut simulator = warm("&durability=replicated&slots=24");
    act(&mut simulator, "slow.1.1000");
    for _ in 0..3 {
        simulator.act(Action::of(verb("write.c0")), Actor::Person);
        go(&mut simulator, 60);
    }
    let group = simulator.group(ReplicaId(1), GROUP_PARTITION_0).unwrap();
    assert_eq!(group.borrow().replica.commit_min(), Op(9));
    let mut unwritten: Vec<u64> = group.borrow().unwritten().map(|op| op.0).collect();
    unwritten.sort_unstable();
    assert_eq!(unwritten, [7, 8, 9]);
    drop(group);
    simulator.act(Action::of(verb("crash.1")), Actor::Person);
    let record = simulator.world.record.borrow();
    let is_excused = |op| {
        let oracles = &record.oracles;
        oracles.is_excused(ReplicaId(1), GROUP_PARTITION_0, Op(op))
    };
    assert_eq!([6, 7, 8, 9].map(is_excused), [false, true, true, true]);
}

#[test]
fn a_lost_write_over_an_older_entry_is_told_after_every_boot() {
    // Op 15 of view 3 went astray and left the one of view 1 in its slot, beside the header of the right
    // one. 1 boots alone, and again with 0, which has op 15: whoever says that 1 never had it loses it.
    let link = "v=1&seed=4000176&replicas=2&clients=6&delay-min=3&load=0.3&prepare-resend=22&probe=65\
                &probe-attempts=3&slots=96&plane=mixed&shards=3&act=26.crash.0_443.restart.0\
                _757.mute.1-0_1874.join.0-1_2042.crash.0_2405.restart.0\
                _2914.misdirect.1.op15.op8.meta_2946.crash.0_3187.crash.1_3676.restart.1\
                _4226.crash.1_9976.settle";
    let mut simulator = simulator(link);
    let place = |simulator: &Simulator, zone| {
        let address = simulator.address(crate::ids::GROUP_METADATA, Op(15), zone);
        let sector = simulator.world.disk(ReplicaId(1)).durable(address);
        sector.block().expect("both rings can be read there")
    };
    go(&mut simulator, 4_000);
    let header = place(&simulator, Zone::Headers).header().unwrap();
    let older = place(&simulator, Zone::Prepares).prepare().unwrap();
    assert!(older.header.view < header.view, "the run shows the case");
    go(&mut simulator, 7_000);
    let whole = place(&simulator, Zone::Prepares).prepare().unwrap();
    assert_eq!(whole.header.checksum, header.checksum);
    assert_eq!(found(&simulator, Property::CommitsRise), 0);
    assert_eq!(found(&simulator, Property::Durability), 0);
}

#[test]
fn corruption_hits_the_disk_alone_until_a_restart_reads_it_and_repair_mends_it() {
    let mut simulator = warm("");
    assert_eq!(sectors(&simulator, 1, 3), WHOLE);
    assert_eq!(act(&mut simulator, "corrupt.1.op3.prepare"), "");
    go(&mut simulator, 200);
    assert_eq!(
        sectors(&simulator, 1, 3),
        [Sector::Damaged, Sector::Block(Op(3))]
    );
    let group = simulator.group(ReplicaId(1), GROUP_PARTITION_0).unwrap();
    assert!(group.borrow().replica.log().prepare(Op(3)).is_some());
    simulator.act(Action::of(verb("crash.1")), Actor::Person);
    go(&mut simulator, 10);
    simulator.act(Action::of(verb("restart.1")), Actor::Person);
    go(&mut simulator, 2_000);
    assert_eq!(sectors(&simulator, 1, 3), WHOLE, "repaired from a peer");
    assert_eq!(found(&simulator, Property::NoGaps), 0);
    assert_eq!(found(&simulator, Property::HonestAcks), 0);
}

#[test]
fn each_ring_can_be_damaged_alone_and_the_rest_of_both_after_it() {
    let mut simulator = warm("");
    assert_eq!(act(&mut simulator, "corrupt.1.op3.header"), "");
    assert_eq!(
        sectors(&simulator, 1, 3),
        [Sector::Block(Op(3)), Sector::Damaged]
    );
    assert_eq!(act(&mut simulator, "corrupt.1.op3.both"), "");
    assert_eq!(sectors(&simulator, 1, 3), [Sector::Damaged; 2]);
    assert_eq!(
        act(&mut simulator, "corrupt.1.op3.both"),
        "op 3 is already corrupt on R1's disk"
    );
}

#[test]
fn a_punched_op_was_never_there() {
    let mut simulator = warm("");
    act(&mut simulator, "corrupt.1.op3.header");
    assert_eq!(act(&mut simulator, "punch.1.op3"), "");
    assert_eq!(sectors(&simulator, 1, 3), [Sector::Empty; 2]);
    let gone = "R1's disk has no such block for op 3";
    assert_eq!(act(&mut simulator, "punch.1.op3"), gone);
    assert_eq!(act(&mut simulator, "corrupt.1.op3.both"), gone);
    assert_eq!(act(&mut simulator, "misdirect.1.op3.op4"), gone);
}

#[test]
fn a_misdirected_prepare_stands_in_the_other_slot_and_not_in_its_own() {
    let mut simulator = warm("&slots=24&pipeline=8");
    assert_eq!(act(&mut simulator, "misdirect.1.op5.op6"), "");
    assert_eq!(
        sectors(&simulator, 1, 5),
        [Sector::Empty, Sector::Block(Op(5))]
    );
    assert_eq!(
        sectors(&simulator, 1, 6),
        [Sector::Block(Op(5)), Sector::Block(Op(6))]
    );
    let journaled = simulator.journaled(ReplicaId(1), GROUP_PARTITION_0);
    assert_eq!(journaled.len(), 4, "a stray is not what belongs there");
    assert_eq!(
        act(&mut simulator, "misdirect.1.op4.op28"),
        "ops 4 and 28 use the same WAL slot"
    );
    act(&mut simulator, "corrupt.1.op4.prepare");
    assert_eq!(
        act(&mut simulator, "misdirect.1.op4.op3"),
        "op 4 is corrupt on R1's disk"
    );
}

#[test]
fn troubles_that_stand_already_are_refused() {
    let mut simulator = warm("");
    for (text, refused) in [
        ("tear.1", "R1's next crash is already set to tear writes"),
        ("lie.1", "R1's disk already ignores fsync"),
        ("lie.1.off", "R1's disk already honours fsync"),
        ("slow.1.20", "R1's disk already runs at that speed"),
        ("slow.1.1", "R1's disk already runs at that speed"),
        ("fill.1", "R1's disk is already full"),
        ("fill.1.off", "R1's disk is not full"),
        ("fail-sync.1", "R1's next fsync is already set to fail"),
        ("fail-read.1", "R1's next disk read is already set to fail"),
    ] {
        assert_eq!(act(&mut simulator, text), "", "{text}");
        assert_eq!(act(&mut simulator, text), refused);
    }
    simulator.act(Action::of(verb("crash.1")), Actor::Person);
    assert_eq!(
        act(&mut simulator, "tear.1"),
        "R1 is down and has no writes in flight"
    );
}

#[test]
fn a_lie_excuses_its_replica_of_what_it_acknowledged_and_promised() {
    let mut simulator = simulator("v=1&load=0.2&act=1.lie.1_300.crash.1_310.restart.1");
    go(&mut simulator, 500);
    assert_eq!(found(&simulator, Property::HonestAcks), 0);
    assert_eq!(found(&simulator, Property::ViewsRise), 0);
    let totals = simulator.world.record.borrow().totals();
    assert_eq!((totals.crashes, totals.restarts), (1, 1));
}

#[test]
fn a_superblock_opens_whatever_crash_tears_it() {
    let mut torn = 0;
    for seed in 0..12 {
        let mut simulator = simulator(&format!("v=1&seed={seed}&load=0"));
        let mut sequence = 0;
        for delay in [1, 2, 3, 1, 4, 2, 5, 3, 1, 1, 6] {
            act(&mut simulator, "tear.1");
            simulator.act(Action::of(verb("crash.1")), Actor::Person);
            let superblock = simulator.superblock_of(ReplicaId(1), GROUP_PARTITION_0);
            let superblock = superblock.unwrap_or_else(|| panic!("seed {seed}, delay {delay}"));
            assert!(superblock.sequence >= sequence);
            sequence = superblock.sequence;
            simulator.act(Action::of(verb("restart.1")), Actor::Person);
            go(&mut simulator, delay);
        }
        torn += simulator.world.record.borrow().totals().torn_writes;
    }
    assert!(torn > 30, "{torn}");
}

#[test]
fn the_end_phase_calms_the_disks_of_its_core() {
    let script = "1.lie.0_1.slow.0.1000_50.fill.0_50.fail-sync.0_50.fail-read.0";
    let mut simulator = simulator(&format!("v=1&replicas=1&rot=0.5&act={script}"));
    go(&mut simulator, 50);
    simulator.act(Action::of(verb("settle")), Actor::Settle);
    let disk = simulator.world.disk(ReplicaId(0));
    assert!(!disk.lies());
    assert_eq!(disk.slow_factor(), 1);
    assert!(!disk.is_full() && !disk.fails_sync() && !disk.fails_read());
    assert_eq!(simulator.run.faults.disk, DiskFaults::default());
}

// Dice.

#[test]
fn the_atlas_leaves_a_whole_copy_beyond_its_budget() {
    let mut simulator = warm("&replicas=5");
    let allowed = |simulator: &Simulator, text| simulator.may_dice_do(Action::of(verb(text)));
    act(&mut simulator, "corrupt.0.op3.both");
    assert!(allowed(&simulator, "corrupt.1.op3.prepare"));
    act(&mut simulator, "punch.1.op3");
    assert!(
        allowed(&simulator, "corrupt.2.op3.prepare"),
        "a punch is no damage"
    );
    act(&mut simulator, "corrupt.2.op3.prepare");
    assert!(!allowed(&simulator, "corrupt.3.op3.prepare"), "r is 3");
    assert!(!allowed(&simulator, "misdirect.3.op4.op3"));
    assert!(allowed(&simulator, "misdirect.3.op4.op5"));
    assert!(allowed(&simulator, "corrupt.0.op4.prepare"));
    assert!(!allowed(&simulator, "corrupt.0.op3.prepare"), "no news");
    simulator.set(crate::scenario::Setting::Atlas, 0);
    assert!(allowed(&simulator, "corrupt.3.op3.prepare"));
}

#[test]
fn the_atlas_lets_no_dice_hide_that_an_op_was_there() {
    let mut simulator = warm("");
    act(&mut simulator, "misdirect.1.op3.op4");
    assert!(!simulator.may_dice_do(Action::of(verb("corrupt.1.op3.header"))));
    assert!(simulator.may_dice_do(Action::of(verb("corrupt.1.op5.header"))));
    act(&mut simulator, "corrupt.1.op5.header");
    assert!(!simulator.may_dice_do(Action::of(verb("misdirect.1.op5.op6"))));
    assert!(simulator.may_dice_do(Action::of(verb("corrupt.1.op5.prepare"))));
}

#[test]
fn the_atlas_counts_an_older_entry_of_the_same_op_as_damage() {
    // What a write that went astray leaves in its slot.
    let simulator = warm("");
    let disk = simulator.world.disk(ReplicaId(0));
    let address = simulator.address(GROUP_PARTITION_0, Op(3), Zone::Prepares);
    let entry = disk.durable(address).block().unwrap().prepare().unwrap();
    let mut header = entry.header.as_ref().clone();
    header.timestamp_micros += 1;
    header.checksum = header.identity();
    let older = Rc::new(crate::vsr::message::Prepare {
        header: Rc::new(header),
        body: Rc::clone(&entry.body),
    });
    let may = |text| simulator.may_dice_do(Action::of(verb(text)));
    assert!(may("corrupt.1.op3.prepare") && may("corrupt.0.op3.header"));
    disk.format(address, crate::journal::Block::Prepare(older));
    assert!(!may("corrupt.1.op3.prepare"), "r is 2");
    assert!(
        !may("corrupt.0.op3.header"),
        "nothing else tells of the newer one"
    );
}

#[test]
fn the_atlas_lets_a_sync_fail_only_where_enough_others_vote() {
    let mut simulator = warm("");
    let may = |simulator: &Simulator| simulator.may_dice_do(Action::of(verb("fail-sync.1")));
    assert!(may(&simulator));
    act(&mut simulator, "fail-sync.2");
    assert!(!may(&simulator), "2 is as good as down");
    simulator.set(crate::scenario::Setting::MinSurvivors, 1);
    assert!(may(&simulator), "as with crashes");
    simulator.run.faults.min_survivors = None;
    assert!(!may(&simulator));
    simulator.set(crate::scenario::Setting::Atlas, 0);
    assert!(may(&simulator));
}

#[test]
fn the_atlas_spares_the_memory_of_those_who_have_lost_none() {
    // 1 follows its primary again, and still lacks bodies that it may have acknowledged from memory.
    let mut simulator = warm("&durability=replicated");
    let may = |simulator: &Simulator| simulator.may_dice_do(Action::of(verb("fail-sync.2")));
    for text in [
        "crash.1",
        "write.c0",
        "hold.02to1.RepairPrepare",
        "restart.1",
    ] {
        simulator.act(Action::of(verb(text)), Actor::Person);
        go(&mut simulator, 40);
    }
    let group = simulator.group(ReplicaId(1), GROUP_PARTITION_0).unwrap();
    assert!(group.borrow().replica.can_vote() && !group.borrow().replica.is_trusted());
    assert!(!may(&simulator));
    simulator.act(Action::of(verb("release.02to1")), Actor::Person);
    go(&mut simulator, 40);
    assert!(group.borrow().replica.is_trusted() && may(&simulator));
}

#[test]
fn alone_or_with_lies_the_atlas_allows_nothing() {
    let mut alone = simulator("v=1&replicas=1&load=0.5&rot=1&misdirect=1");
    go(&mut alone, 300);
    assert_eq!(alone.world.record.borrow().totals().disk_faults, 0);
    let mut lies = simulator("v=1&lie=1");
    go(&mut lies, 10);
    assert!(!lies.world.disk(ReplicaId(1)).lies());
    let mut lies = simulator("v=1&lie=1&atlas=no");
    go(&mut lies, 10);
    assert!(lies.world.disk(ReplicaId(1)).lies());
}

#[test]
fn dice_damage_within_the_atlas_the_same_way_every_time() {
    let run = || {
        let mut simulator = simulator("v=1&load=0.3&rot=0.2&misdirect=0.05&slow=0.002");
        for _ in 0..60 {
            go(&mut simulator, 10);
            for op in (1..=60).map(Op) {
                let replicas = simulator.replica_ids();
                let faulty = replicas
                    .filter(|&replica| !simulator.is_slot_sound((replica, GROUP_PARTITION_0), op));
                assert!(faulty.count() <= 1, "op {op}");
            }
        }
        let record = simulator.world.record.borrow();
        assert!(record.totals().disk_faults > 6, "{:?}", record.totals());
        (record.hash(), simulator.world.executor.schedule_hash())
    };
    assert_eq!(run(), run());
}

#[test]
fn each_of_the_dice_falls_when_its_rate_asks_for_it() {
    let faults = |keys: &str| {
        let mut simulator = simulator(&format!("v=1&clients=4&load=1{keys}"));
        go(&mut simulator, 5_000);
        let totals = simulator.world.record.borrow().totals();
        (totals.disk_faults, totals.torn_writes)
    };
    assert!(faults("&rot=0.1").0 > 3);
    assert!(faults("&misdirect=0.1").0 > 3);
    assert!(faults("&tear=1&crash=0.05&restart=0.2&crash-primary=yes").1 > 0);
    assert_eq!(faults("&crash=0.05&restart=0.2&crash-primary=yes"), (0, 0));
}

#[test]
fn dice_make_syncs_and_reads_fail_and_fill_disks_for_a_while() {
    let run = |keys: &str| {
        let keys = format!("v=1&clients=4&load=1&slots=16&pipeline=4{keys}");
        let mut simulator = simulator(&keys);
        let mut ended = 0;
        let mut was_full = false;
        for _ in 0..5_000 {
            go(&mut simulator, 1);
            let is_full = simulator.world.disk(ReplicaId(1)).is_full();
            ended += u32::from(was_full && !is_full);
            was_full = is_full;
        }
        let totals = simulator.world.record.borrow().totals();
        let (syncs, reads) = (totals.failed_syncs, totals.failed_reads);
        (syncs, reads, totals.waits_for_room, ended)
    };
    assert_eq!(run(""), (0, 0, 0, 0));
    let (syncs, reads, waits, ended) = run("&sync-fail=0.001&read-fail=0.01&disk-full=0.001");
    assert!(syncs > 3 && reads > 3, "{syncs}, {reads}");
    assert!(waits > 3 && ended > 0, "{waits}, {ended}");
}

#[test]
fn whatever_disks_do_was_foreseen() {
    let link = "v=1&seed=5&clients=2&load=0.2&rot=0.05&lie=0.01&slow=0.01&wipe=0.001&disk-full=0.005&sync-fail=0.002\
                &read-fail=0.002&crash=0.002&restart=0.005";
    let mut simulator = simulator(link);
    let mut quiet = 0;
    for _ in 0..3_000 {
        let faults = simulator.run.faults.disk;
        // The tick that comes: nothing is drawn by what has passed.
        simulator.tick.0 += 1;
        if !simulator.may_disks_act(&faults) {
            assert_eq!(simulator.ask_disks(&faults), [], "{:?}", simulator.tick);
            quiet += 1;
        }
        simulator.tick.0 -= 1;
        go(&mut simulator, 1);
    }
    assert!((1_000..2_900).contains(&quiet), "{quiet}");
}

#[test]
fn dice_that_are_never_rolled_change_nothing() {
    let hash = |keys: &str| {
        let link = format!("v=1&seed=4&faults=heavy&crash=0.005&restart=0.02&load=0.3{keys}");
        let mut simulator = simulator(&link);
        go(&mut simulator, 1_500);
        let record = simulator.world.record.borrow();
        assert!(record.totals().crashes > 0);
        (record.hash(), simulator.world.executor.schedule_hash())
    };
    assert_eq!(
        hash(""),
        hash("&tear=0&rot=0&misdirect=0&lie=0&slow=0&sync-fail=0&read-fail=0&disk-full=0&atlas=no")
    );
    // Allowed by nothing, they draw and still change nothing.
    assert_eq!(hash(""), hash("&lie=1"));
}
