//! Simulations with several shards per replica. Messages are forwarded to the shard that owns their
//! group, and the outcome is the same as with one shard.

use vsr::Replica;
use vsr::events::host::HostEvent;
use vsr::ids::{Checksum, GROUP_METADATA, GroupId, Op, Process, ReplicaId};
use vsr::shard::owner;

use super::late_groups::assert_queued_then_served;
use crate::frame::frame;
use crate::run::Simulation;
use crate::testing::{
    assert_converges, hashes, hosting_events, inspect_replica, simulate, simulation_from_url,
};

/// Returns the last executed op and the state digest of every replica in every group.
fn executed_state(sim: &Simulation) -> Vec<(GroupId, Op, Checksum)> {
    let simulator = sim.simulator();
    let groups = simulator.group_ids().iter();
    let of = groups.flat_map(|&id| {
        (0..3).map(ReplicaId).map(move |replica| {
            let group = simulator.group(replica, id).unwrap();
            let group = group.borrow();
            let core = &group.replica;
            (id, core.commit_min(), core.digest(&group.machine))
        })
    });
    of.collect()
}

/// A run with one scripted client, so that the requests do not depend on when replies arrive.
const ORDERED: &str = "v=1&seed=5&partitions=3&load=0&act=50.write.c0.g0_200.write.c0.g1\
                       _350.write.c0.g2_500.create.c0_900.write.c0.g0_1100.write.c0.g1_1300.write.c0.g3";

#[test]
fn fault_free_run_ends_in_the_same_state_with_any_shard_count() {
    let mut ends = Vec::new();
    for shards in 1..=4 {
        let mut sim = simulate(&format!("{ORDERED}&shards={shards}"), 2_500);
        assert_eq!(sim.groups().len(), 5, "{shards}");
        let totals = sim.totals();
        assert_eq!(totals.hops > 0, shards > 1, "{shards}: {}", totals.hops);
        assert_eq!(totals.overflows, 0);
        ends.push(executed_state(&sim));
        assert_converges(&mut sim);
    }
    assert!(ends[0].iter().any(|&(_, op, _)| op > Op(1)));
    for (index, end) in ends.iter().enumerate() {
        assert_eq!(*end, ends[0], "{} shards", index + 1);
    }
}

#[test]
fn display_frame_reports_each_groups_shard() {
    let sim = simulation_from_url("v=1&seed=1&partitions=8&shards=4");
    let frame = frame(&sim);
    assert_eq!(frame.shards.count, 4);
    assert_eq!(frame.groups[0].shard, 0);
    for group in &frame.groups {
        assert_eq!(group.shard, owner(group.id, 4).0);
    }
    assert!(frame.groups.iter().any(|group| group.shard == 3));
}

#[test]
fn a_channel_that_overflows_drops_frames_and_the_run_converges() {
    let url = "v=1&seed=7&partitions=4&clients=4&load=1&retry=100&shards=4&mesh=1&delay-mean=3";
    let mut sim = simulate(url, 2_000);
    let overflows = sim.totals().overflows;
    assert!(overflows > 50, "{overflows}");
    assert!(sim.totals().commits > 50);
    let events = hosting_events(&sim);
    let mut count = 0;
    for (_, group, note) in events {
        if let HostEvent::Overflow {
            entry,
            owner: to,
            room,
            ..
        } = note
        {
            count += 1;
            assert_eq!((to, room), (owner(group, 4), 1));
            assert_ne!(entry, to);
        }
    }
    assert!(count > 50, "{count}");
    assert_converges(&mut sim);
}

#[test]
fn messages_are_queued_on_the_owning_shard_until_the_group_is_created() {
    // R2 misses the metadata group's messages for a while, but receives the new group's, on another
    // shard.
    let mut sim = simulation_from_url(
        "v=1&seed=5&plane=metadata&load=0&shards=4&act=50.filter.01to2.Prepare-Commit.meta\
         _60.create.c0_200.write.c0.g1_260.filter.01to2.none.meta",
    );
    sim.advance_ticks(250);
    let group = sim.groups()[2];
    assert_ne!(owner(group, 4), owner(GROUP_METADATA, 4));
    assert!(sim.totals().hops > 0);
    sim.advance_ticks(1_250);
    assert_queued_then_served(&sim, ReplicaId(2), group);
    assert_converges(&mut sim);
}

#[test]
fn crash_and_pause_stop_every_shard() {
    let mut sim = simulation_from_url(
        "v=1&seed=3&partitions=4&clients=2&load=0.5&shards=4\
         &act=300.crash.1_500.restart.1_700.pause.2_900.resume.2",
    );
    sim.advance_ticks(302);
    let live = |sim: &Simulation, replica| sim.simulator().world().executor.live_of(replica);
    assert_eq!(live(&sim, 1), 0);
    sim.advance_ticks(300);
    assert!(live(&sim, 1) >= 4);
    for group in 0..=4 {
        let group = sim.simulator().group(ReplicaId(1), GroupId(group));
        assert!(group.is_some());
    }
    sim.advance_ticks(110);
    let executed = |sim: &Simulation| -> Vec<Op> {
        let groups = (0..=4).map(GroupId);
        let ops =
            groups.map(|group| inspect_replica(sim, ReplicaId(2), group, Replica::commit_min));
        ops.collect()
    };
    let before = executed(&sim);
    sim.advance_ticks(150);
    assert_eq!(executed(&sim), before);
    sim.advance_ticks(500);
    assert_ne!(executed(&sim), before);
    assert_converges(&mut sim);
}

#[test]
fn sharded_runs_with_faults_converge_deterministically() {
    for seed in 0..6 {
        let shards = 2 + seed % 3;
        let url = format!(
            "v=1&seed={seed}&clients=3&plane=mixed&faults=heavy&load=0.5&crash=0.005&restart=0.02\
             &crash-primary=yes&tear=0.5&partitions=2&shards={shards}"
        );
        let (mut one, other) = (simulate(&url, 3_000), simulate(&url, 3_000));
        assert_eq!(hashes(&one), hashes(&other), "{url}");
        assert_eq!(one.totals(), other.totals(), "{url}");
        assert!(one.totals().hops > 200, "{url}: {}", one.totals().hops);
        assert_converges(&mut one);
    }
}

#[test]
fn duplicating_a_packet_does_not_change_which_shard_other_packets_reach() {
    let url = "v=1&seed=6&shards=4&partitions=4&clients=2&load=1";
    let (mut plain, mut copied) = (simulate(url, 300), simulate(url, 300));
    let ends = (
        Process::Replica(ReplicaId(0)),
        Process::Replica(ReplicaId(1)),
    );
    let packets = copied.simulator().network().packets();
    let of_link = packets.filter(|view| (view.from, view.to) == ends);
    let original = of_link.map(|view| view.packet.number).max().unwrap();
    copied.act(&format!("dup.0to1.{original}")).unwrap();
    copied.act(&format!("drop.0to1.{}", original + 1)).unwrap();
    for tick in 0..300 {
        for sim in [&mut plain, &mut copied] {
            sim.advance_ticks(1);
        }
        assert_eq!(plain.schedule_hash(), copied.schedule_hash(), "{tick}");
        assert_eq!(plain.totals().hops, copied.totals().hops, "{tick}");
    }
    let actions = copied.totals().acts - plain.totals().acts;
    assert!(plain.totals().hops > 500 && actions == 2);
}
