//! Simulations with several consensus groups, which change views and boot independently.

use vsr::Replica;
use vsr::events::host::HostEvent;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GROUP_METADATA, GROUP_PARTITION_0, GroupId, Process, ReplicaId, Tick, View};

use crate::frame::{PACKET_STRIDE, frame, packets};
use crate::run::Simulation;
use crate::scenario::{Baseline, GroupCondition};
use crate::sim::Outcome;
use crate::testing::{
    act_and_run, assert_converges, filter_map_events, hashes, inspect_replica, rejection_reasons,
    simulate, simulate_to_convergence, simulation_from_url,
};
use crate::trace::{EventKind, PacketOutcome};

fn view_of(sim: &Simulation, replica: u8, group: GroupId) -> View {
    inspect_replica(sim, ReplicaId(replica), group, Replica::view)
}

fn advance_until(sim: &mut Simulation, condition: &str, ticks: u32) {
    let awaited = GroupCondition::from_text(condition).unwrap();
    let baseline = Baseline::capture(sim.simulator());
    let holds = |sim: &Simulation| awaited.holds(sim.simulator(), &baseline);
    assert!(sim.run_until(ticks, holds), "{condition}");
}

#[test]
fn all_groups_converge_under_heavy_faults() {
    let (mut replies, mut views) = ([0; 4], [0; 4]);
    for seed in 0..6 {
        let url = format!(
            "v=1&seed={seed}&clients=3&partitions=3&faults=heavy&load=1&crash=0.005&restart=0.02\
             &crash-primary=yes&rot=0.001&tear=0.5"
        );
        let sim = simulate_to_convergence(&url, 3_000);
        let record = sim.record();
        for (index, &group) in sim.groups().iter().enumerate() {
            replies[index] += record.group_counters(group).replies;
            views[index] += record.group_counters(group).views_started;
        }
    }
    assert!(replies[1..].iter().all(|&count| count > 20), "{replies:?}");
    assert!(views.iter().all(|&count| count > 5), "{views:?}");
}

#[test]
fn random_disk_faults_hit_every_partition_and_name_its_group() {
    let url = "v=1&seed=2&clients=3&partitions=2&load=1&rot=0.1&misdirect=0.1";
    let sim = simulate(url, 1_000);
    let hits = filter_map_events(&sim, |event| match &event.kind {
        EventKind::Acted(act) => Some(act.action.group.is_some()),
        _ => None,
    });
    let of_second = hits.iter().filter(|&&is_of_second| is_of_second).count();
    let of_first = hits.len() - of_second;
    assert!(of_first > 5 && of_second > 5, "{of_first} {of_second}");
    assert_eq!(rejection_reasons(&sim), [""; 0]);
}

#[test]
fn writes_lost_to_an_ignored_fsync_are_excused_in_the_affected_group() {
    // Only the second topic partition is written to while the disk ignores fsync.
    let writes = "1.warm.2.g1_when-r1-commit-3.g1.lie.1_a1.warm.4.g1_a1.crash.1_a50.restart.1";
    let sim = simulate(&format!("v=1&load=0&partitions=2&do={writes}"), 3_000);
    assert_eq!(sim.story_done(), 5);
    assert!(sim.totals().disk_faults > 0);
    let violations = sim.violations();
    assert!(violations.is_empty(), "{violations:?}");
}

#[test]
fn dropping_one_groups_heartbeats_changes_only_its_view() {
    for (name, moved, still) in [
        ("meta", GROUP_METADATA, GROUP_PARTITION_0),
        ("g0", GROUP_PARTITION_0, GROUP_METADATA),
    ] {
        let url = format!("v=1&load=0&act=10.filter.0to12.Commit.{name}");
        let sim = simulate(&url, 2_000);
        for replica in 1..3 {
            assert!(view_of(&sim, replica, moved) > View(0), "{name}");
            assert_eq!(view_of(&sim, replica, still), View(0), "{name}");
        }
    }
}

#[test]
fn script_conditions_are_evaluated_in_the_named_group() {
    let story = "do=10.filter.0to12.Commit.meta_when-new-view.meta.crash.0_a0.expect-view-0.0";
    let mut sim = simulation_from_url(&format!("v=1&load=0&{story}"));
    advance_until(&mut sim, "r1-normal-v1.meta", 3_000);
    assert_eq!(view_of(&sim, 1, GROUP_PARTITION_0), View(0));
    sim.advance_ticks(5);
    assert_eq!(sim.story_done(), 3);
    advance_until(&mut sim, "r1-primary-v1", 3_000);
}

#[test]
fn first_scripted_write_opens_a_session_and_unknown_groups_are_refused() {
    let mut sim = simulation_from_url(
        "v=1&load=0&partitions=2&act=5.write.c0.g1_6.write.c0.g1_9.write.c0.g2",
    );
    advance_until(&mut sim, "replied-c0-1.g1", 400);
    let refused = rejection_reasons(&sim);
    assert!(refused[0].contains("has no session yet"), "{refused:?}");
    assert_eq!(refused[1], "group g2 does not exist at this tick");
    assert_eq!(sim.totals().replies, 1);
    let record = sim.record();
    assert_eq!(record.group_counters(GroupId(2)).replies, 1);
    assert_eq!(record.group_counters(GROUP_PARTITION_0).replies, 0);
}

#[test]
fn replica_survives_a_crash_between_booting_two_groups() {
    let mut sim = simulation_from_url("v=1&partitions=4&load=0.2&act=300.crash.1_400.restart.1");
    let booted = |sim: &Simulation| {
        let groups = sim.groups().iter();
        let hosted = groups.filter(|&&group| sim.simulator().group(ReplicaId(1), group).is_some());
        hosted.count()
    };
    sim.advance_ticks(400);
    while booted(&sim) < 1 {
        sim.advance_event(1);
    }
    assert_eq!(booted(&sim), 1, "metadata, and no partition yet");
    act_and_run(&mut sim, "crash.1", 50);
    let incarnations = |sim: &Simulation| {
        let groups = sim.groups().iter();
        let superblocks = groups.map(|&group| sim.simulator().superblock_of(ReplicaId(1), group));
        superblocks
            .map(|superblock| superblock.unwrap().incarnation.0)
            .collect::<Vec<u32>>()
    };
    assert!(
        incarnations(&sim).ends_with(&[1, 1, 1]),
        "{:?}",
        incarnations(&sim)
    );
    act_and_run(&mut sim, "restart.1", 500);
    assert_converges(&mut sim);
    assert!(incarnations(&sim).iter().all(|&number| number >= 2));
}

#[test]
fn metadata_boots_first_and_messages_queue_until_their_group_boots() {
    let timers = "heartbeat=1&heartbeat-wait=300&delay-min=1&delay-mean=2";
    let url = format!("v=1&partitions=3&load=0.2&{timers}&act=200.crash.2_300.restart.2");
    let sim = simulate(&url, 400);
    let (mut booted, mut waited) = (Vec::new(), 0);
    for event in sim.events().filter(|event| event.tick >= Tick(300)) {
        match &event.kind {
            EventKind::Noted {
                group,
                note: ProtocolEvent::Booted { .. },
                ..
            } => booted.push(group.0),
            EventKind::Noted {
                replica: ReplicaId(2),
                group,
                note: ProtocolEvent::Hosting(HostEvent::Parked { .. }),
            } => {
                assert!(!booted.contains(&group.0), "{event:?}");
                waited += 1;
            }
            EventKind::Ended {
                to: Process::Replica(ReplicaId(2)),
                fate,
                ..
            } => {
                let expected = if booted.is_empty() {
                    PacketOutcome::TargetDown
                } else {
                    PacketOutcome::Delivered
                };
                assert_eq!(*fate, expected, "{event:?}");
            }
            _ => {}
        }
    }
    assert_eq!(booted[0], 0);
    booted.sort_unstable();
    assert_eq!(booted, [0, 1, 2, 3]);
    assert!(waited > 0, "some groups were up before others");
}

#[test]
fn quiesce_phase_waits_for_every_group() {
    let mut sim = simulation_from_url("v=1&load=0&act=10.filter.0to12.Commit.meta");
    advance_until(&mut sim, "r1-view-change.meta", 3_000);
    act_and_run(&mut sim, "settle", 1);
    let phase = sim.simulator().quiesce_state().unwrap();
    assert!(phase.outcome.is_none(), "{:?}", phase.outcome);
    sim.quiesce();
    let leader = GroupCondition::from_text("primary.meta").unwrap();
    assert!(leader.holds(sim.simulator(), &Baseline::default()));
    assert_eq!(
        sim.simulator().quiesce_state().unwrap().outcome,
        Some(Outcome::Converged)
    );
}

#[test]
fn replies_of_every_partition_are_audited() {
    let sim = simulate("v=1&clients=2&partitions=3&load=1", 500);
    let record = sim.record();
    for &group in &sim.groups()[1..] {
        let auditor = record.auditors.get(group).unwrap();
        // The auditor also compares the replies to registrations.
        assert!(
            auditor.replies_checked() > record.group_counters(group).replies,
            "{group}"
        );
        assert!(record.group_counters(group).replies > 5, "{group}");
    }
}

#[test]
fn selecting_a_group_changes_the_display_but_not_the_run_hash() {
    let url = "v=1&partitions=2&load=0.5";
    let (mut watched, mut other) = (simulation_from_url(url), simulation_from_url(url));
    watched.select_group("meta").unwrap();
    for _ in 0..300 {
        watched.advance_ticks(1);
        let _ = frame(&watched);
        other.advance_ticks(1);
    }
    assert_eq!(hashes(&watched), hashes(&other));
    let (meta, first) = (frame(&watched), frame(&other));
    assert_eq!((meta.group.as_str(), first.group.as_str()), ("meta", "g0"));
    assert_eq!(meta.replicas[0].head.0, 0);
    assert!(first.replicas[0].head.0 > 1);
    let names = Vec::from_iter(meta.groups.iter().map(|it| &it.name));
    assert_eq!(names, ["meta", "g0", "g1"]);
    assert!(
        meta.groups
            .iter()
            .all(|group| group.primary == Some(ReplicaId(0)))
    );
    assert_eq!(meta.groups[1].head, first.replicas[0].head);
    assert!(watched.select_group("g2").is_err());
    assert!(watched.select_group("g1").is_ok());
}

#[test]
fn last_field_of_a_displayed_packet_is_its_group() {
    let sim = simulate("v=1&partitions=2&load=0", 52);
    let packets = packets(&sim);
    let mut groups: Vec<u32> = packets
        .chunks(PACKET_STRIDE)
        .map(|packet| packet[10] as u32)
        .collect();
    groups.sort_unstable();
    groups.dedup();
    assert_eq!(groups, [0, 1, 2], "every group sends heartbeats");
}
