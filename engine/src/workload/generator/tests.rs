//! Tests that the request generator is deterministic and reaches every outcome that it targets.

use std::collections::{BTreeMap, BTreeSet};

use vsr::digest::mix;
use vsr::ids::GROUP_PARTITION_0;
use vsr::io::Durability;
use vsr::machine::codec::{Command as PartitionCommand, POLL_MAX};
use vsr::machine::metadata::{self, TopicPath};

use super::*;
use crate::workload::outcome::Coverage;
use crate::workload::testing::FakeCluster;

const LOAD: Load = Load {
    per_million: 1_000_000,
    plane: Plane::Partition,
    ack_quorum_ratio_per_million: 500_000,
    offset_quorum_ratio_per_million: 1_000_000,
    batch: None,
};

fn generator_with_rate(per_million: u32) -> Generator {
    let load = Load {
        per_million,
        ..LOAD
    };
    Generator::new(3, load)
}

fn generator_for(seed: u64, plane: Plane) -> Generator {
    Generator::new(seed, Load { plane, ..LOAD })
}

/// Generates and executes requests from random clients, one at a time. Returns them with replies.
fn run_requests(
    cluster: &mut FakeCluster,
    generator: &mut Generator,
    clients: u8,
    requests: u64,
) -> Vec<(GeneratedRequest, Rc<[u8]>)> {
    let mut results = Vec::new();
    for n in 0..requests {
        let client = u8::try_from(mix(requests, n) % u64::from(clients)).unwrap();
        let client = ClientId(client);
        let free = cluster.groups();
        if let Some(request) = generator.next(client, &free, &cluster.auditors) {
            let result = cluster.round_trip(client, request.group, &request.body);
            results.push((request, result));
        }
    }
    results
}

#[test]
fn every_outcome_is_targeted_and_reached() {
    let mut all = Coverage::default();
    for (plane, requests) in [
        (Plane::Uniform, 30_000),
        (Plane::Metadata, 20_000),
        (Plane::Mixed, 10_000),
        (Plane::Partition, 5_000),
        (Plane::Lifecycle, 5_000),
        (Plane::Consumer, 5_000),
        (Plane::Producer, 500),
    ] {
        let mut cluster = FakeCluster::new(1, 64);
        let mut generator = generator_for(3, plane);
        let mut coverage = Coverage::default();
        for (request, result) in run_requests(&mut cluster, &mut generator, 8, requests) {
            let outcome = Outcome::classify(&request.body, &result);
            assert_eq!(
                outcome,
                Some((request.action, request.aimed_at)),
                "{request:?}"
            );
            coverage.record(request.action, request.aimed_at);
        }
        assert_eq!(cluster.auditors.take_findings(), []);
        assert_eq!(cluster.auditors.coverage(), coverage);
        let missing: Vec<_> = coverage.missing().collect();
        match plane {
            Plane::Uniform => assert_eq!(missing, []),
            Plane::Metadata => assert!(missing.iter().all(|(of, _)| of.targets_partition())),
            Plane::Partition => assert!(!missing.iter().any(|(of, _)| of.targets_partition())),
            Plane::Producer => {
                let there = |action| !missing.iter().any(|&(of, _)| of == action);
                assert!(
                    Action::ALL
                        .into_iter()
                        .all(|of| there(of) == (of == Action::SendMessages))
                );
            }
            Plane::Mixed | Plane::Lifecycle | Plane::Consumer => {}
        }
        all.add(&coverage);
    }
    assert_eq!(all.missing().count(), 0);
}

#[test]
fn other_clients_and_scripts_do_not_perturb_a_clients_requests() {
    for plane in Plane::ALL {
        let cluster = FakeCluster::new(3, 64);
        let free = cluster.groups();
        let mut alone = generator_for(7, plane);
        let mut crowded = generator_for(7, plane);
        for n in 0..200 {
            crowded.next(ClientId(1), &free, &cluster.auditors);
            if n % 3 == 0 {
                crowded.next_send(ClientId(0));
                crowded.next_poll(ClientId(0), PartitionSummary::default());
            }
            assert_eq!(
                alone.next(ClientId(0), &free, &cluster.auditors),
                crowded.next(ClientId(0), &free, &cluster.auditors)
            );
        }
        let mut other_seed = generator_for(8, plane);
        let mut ours = generator_for(7, plane);
        let first = |generator: &mut Generator| -> Vec<_> {
            (0..20)
                .map(|_| generator.next(ClientId(0), &free, &cluster.auditors))
                .collect()
        };
        assert_ne!(first(&mut ours), first(&mut other_seed));
    }
}

#[test]
fn the_same_seed_gives_the_same_requests() {
    for plane in Plane::ALL {
        let [one, other] = [0, 1].map(|_| {
            let mut cluster = FakeCluster::new(2, 64);
            run_requests(&mut cluster, &mut generator_for(5, plane), 3, 2_000)
        });
        assert_eq!(one, other);
    }
}

#[test]
fn action_frequencies_match_their_weights() {
    for plane in Plane::ALL {
        let sum: u32 = plane.weights().iter().sum();
        let mut cluster = FakeCluster::new(1, 64);
        let mut counts = [0_u32; Action::COUNT];
        let requests = 10_000;
        for (request, _) in run_requests(&mut cluster, &mut generator_for(1, plane), 4, requests) {
            counts[request.action.index()] += 1;
        }
        for (count, weight) in counts.into_iter().zip(plane.weights()) {
            let expected = weight * 10_000 / sum;
            assert!(count.abs_diff(expected) < 200, "{plane:?} {counts:?}");
            assert_eq!(count == 0, *weight == 0);
        }
    }
}

#[test]
fn only_partition_and_producer_presets_skip_metadata() {
    for plane in Plane::ALL {
        let has_messages_alone = matches!(plane, Plane::Partition | Plane::Producer);
        assert_eq!(plane.uses_metadata(), !has_messages_alone);
    }
}

#[test]
fn requests_go_only_to_idle_live_groups() {
    let mut cluster = FakeCluster::new(2, 64);
    let mut generator = generator_for(1, Plane::Mixed);
    let (mut to_metadata, mut to_partitions) = (0, 0);
    for _ in 0..500 {
        assert_eq!(generator.next(ClientId(0), &[], &cluster.auditors), None);
        let dead = [GroupId(0x7701)];
        assert_eq!(generator.next(ClientId(0), &dead, &cluster.auditors), None);
        let metadata = [GROUP_METADATA];
        if let Some(request) = generator.next(ClientId(0), &metadata, &cluster.auditors) {
            assert_eq!(request.group, GROUP_METADATA);
            to_metadata += 1;
        }
        let partition = [GroupId(2)];
        if let Some(request) = generator.next(ClientId(0), &partition, &cluster.auditors) {
            assert_eq!(request.group, GroupId(2));
            cluster.round_trip(ClientId(0), request.group, &request.body);
            to_partitions += 1;
        }
    }
    // The mixed preset sends 20% of requests to the metadata group and 80% to partitions.
    assert!((60..140).contains(&to_metadata), "{to_metadata}");
    assert!((360..440).contains(&to_partitions), "{to_partitions}");
}

#[test]
fn requests_are_spread_over_all_partitions() {
    let mut cluster = FakeCluster::new(4, 64);
    let mut groups: BTreeMap<GroupId, u32> = BTreeMap::new();
    for (request, _) in run_requests(
        &mut cluster,
        &mut generator_for(1, Plane::Partition),
        2,
        1_000,
    ) {
        *groups.entry(request.group).or_default() += 1;
    }
    assert_eq!(groups.len(), 4);
    assert!(groups.values().all(|count| *count > 180), "{groups:?}");
}

#[test]
fn message_payloads_are_unique() {
    let mut cluster = FakeCluster::new(2, 64);
    let mut generator = generator_for(1, Plane::Mixed);
    let (mut seen, mut sizes) = (BTreeSet::new(), BTreeSet::new());
    let mut bodies: Vec<_> = run_requests(&mut cluster, &mut generator, 8, 2_000)
        .into_iter()
        .map(|(request, _)| request.body)
        .collect();
    bodies.extend((0..240).map(|n| generator.next_send(ClientId(n % 8))));
    for body in &bodies {
        if let Ok(PartitionCommand::SendMessages { payloads }) = PartitionCommand::decode(body) {
            sizes.insert(payloads.count());
            for payload in payloads.iter() {
                assert!(seen.insert(payload.to_vec()), "{payload:?}");
            }
        }
    }
    assert_eq!(sizes, BTreeSet::from([1, 2, 3, 4]));
}

/// The workload may still read initial or user-created entities, and add to them.
#[test]
fn workload_renames_and_deletes_only_its_own_entities() {
    let mut cluster = FakeCluster::new(3, 64);
    let stream = metadata::Command::CreateStream { name: "mine" }.encode();
    cluster.round_trip(ClientId(7), GROUP_METADATA, &stream);
    let topic = metadata::Command::CreateTopic {
        stream: vsr::ids::StreamId(2),
        name: "mine",
        durability: Durability::Persisted,
        partitions: 1,
    };
    cluster.round_trip(ClientId(7), GROUP_METADATA, &topic.encode());
    let user = metadata::Command::CreateUser {
        name: "me",
        password: metadata::Password {
            hash: b"secret",
            salt: b"",
        },
        permissions: 7,
    };
    cluster.round_trip(ClientId(7), GROUP_METADATA, &user.encode());
    run_requests(
        &mut cluster,
        &mut generator_for(1, Plane::Metadata),
        3,
        10_000,
    );
    let metadata = cluster.machine(GROUP_METADATA).metadata().unwrap().clone();
    let all = metadata.catalogue();
    let names: Vec<&str> = all.streams.iter().map(|of| of.name.as_str()).collect();
    assert_eq!(names[..2], ["stream-1", "mine"]);
    let mine = TopicPath {
        stream: all.streams[1].stream,
        topic: all.streams[1].topics[0].topic,
    };
    let groups = metadata.groups();
    let of_mine = groups.iter().filter(|of| of.topic == mine.topic);
    assert_eq!(of_mine.count(), 1);
    let kept: Vec<u64> = groups.iter().map(|of| of.group.0).take(3).collect();
    assert_eq!(kept, [1, 2, 3]);
    let (_, me) = metadata.user_named("me").unwrap();
    assert_eq!(
        (&*me.password().hash, me.permissions()),
        (&b"secret"[..], 7)
    );
    let made: Vec<&str> = all.streams[2..]
        .iter()
        .map(|of| of.name.as_str())
        .chain(all.users[2..].iter().map(|of| of.name.as_str()))
        .collect();
    assert!(!made.is_empty());
    assert!(made.iter().all(|name| name.starts_with("wl-c")), "{made:?}");
}

#[test]
fn persisted_topic_ratio_is_respected() {
    for (ratio, low, high) in [(0, 0, 0), (250_000, 15, 35), (1_000_000, 100, 100)] {
        let load = Load {
            plane: Plane::Metadata,
            ack_quorum_ratio_per_million: ratio,
            ..LOAD
        };
        let mut cluster = FakeCluster::new(1, 64);
        let results = run_requests(&mut cluster, &mut Generator::new(2, load), 4, 8_000);
        let durabilities: Vec<Durability> = results
            .iter()
            .filter_map(
                |(request, _)| match metadata::Command::decode(&request.body) {
                    Ok(metadata::Command::CreateTopic { durability, .. }) => Some(durability),
                    _ => None,
                },
            )
            .collect();
        let is_persisted = |of: &&Durability| **of == Durability::Persisted;
        let persisted = durabilities.iter().filter(is_persisted).count();
        let percent = persisted * 100 / durabilities.len();
        assert!((low..=high).contains(&percent), "{ratio}: {percent}");
    }
}

#[test]
fn requests_are_valid_for_empty_and_huge_partitions() {
    for (first_offset, next_offset) in [
        (0, 0),
        (0, 1),
        (0, u64::MAX),
        (u64::MAX - 9, u64::MAX),
        (u64::MAX, u64::MAX),
    ] {
        for consumers in [0, u8::MAX] {
            let known = PartitionSummary {
                first_offset,
                next_offset,
                consumers,
            };
            let mut rng = Rng::keyed(1, Purpose::Workload, [0, 0]);
            for action in Action::ALL.into_iter().filter(|of| of.targets_partition()) {
                for outcome in action.outcomes() {
                    let body = ops::build_partition_request(action, *outcome, known, &mut rng);
                    assert!(body.is_none_or(|body| PartitionCommand::decode(&body).is_ok()));
                }
            }
            let poll = ops::poll(known, &mut rng);
            let Ok(PartitionCommand::Poll { count, .. }) = PartitionCommand::decode(&poll) else {
                panic!("no poll");
            };
            assert!(count <= POLL_MAX);
        }
    }
}

#[test]
fn scripted_poll_reads_a_retained_offset() {
    let mut generator = generator_for(1, Plane::Partition);
    let known = PartitionSummary {
        first_offset: 100,
        next_offset: 110,
        consumers: 0,
    };
    for _ in 0..100 {
        let body = generator.next_poll(ClientId(0), known);
        let Ok(PartitionCommand::Poll { from, .. }) = PartitionCommand::decode(&body) else {
            panic!("no poll");
        };
        assert!((100..110).contains(&from));
    }
}

#[test]
fn request_rate_matches_the_load_setting() {
    let sends = |per_million| {
        let generator = generator_with_rate(per_million);
        let wants = |&tick: &u64| generator.should_send(Tick(tick), ClientId(1));
        (0..10_000).filter(wants).count()
    };
    assert_eq!(sends(0), 0);
    assert_eq!(sends(1_000_000), 10_000);
    assert!((180..=220).contains(&sends(20_000)), "{}", sends(20_000));
}

#[test]
fn clients_send_in_different_ticks() {
    let generator = generator_with_rate(500_000);
    let differ = |&tick: &u64| {
        generator.should_send(Tick(tick), ClientId(0))
            != generator.should_send(Tick(tick), ClientId(1))
    };
    assert!((400..600).contains(&(0..1_000).filter(differ).count()));
}

#[test]
fn scripted_messages_have_their_own_labels() {
    let mut generator = generator_for(1, Plane::Partition);
    let body = generator.next_send(ClientId(2));
    let Ok(PartitionCommand::SendMessages { payloads }) = PartitionCommand::decode(&body) else {
        panic!("no send");
    };
    assert_eq!(payloads.iter().next(), Some(b"c2-w1.1".as_slice()));
    let mut cluster = FakeCluster::new(1, 64);
    cluster.round_trip(ClientId(2), GROUP_PARTITION_0, &body);
    assert_eq!(cluster.auditors.take_findings(), []);
}

#[test]
fn workload_never_deletes_a_scripted_topic() {
    let mut cluster = FakeCluster::new(1, 64);
    let mut generator = generator_for(1, Plane::Metadata);
    let body = generator.next_create_topic(ClientId(3), Durability::Replicated, 9);
    cluster.round_trip(ClientId(3), GROUP_METADATA, &body);
    let groups = cluster.auditors.live_groups();
    assert_eq!(groups, [1, 0x201, 0x202, 0x203, 0x204].map(GroupId));
    run_requests(&mut cluster, &mut generator, 3, 3_000);
    assert_eq!(cluster.auditors.live_groups()[..5], groups);
    assert_eq!(cluster.auditors.delete_topic_request(GroupId(0x301)), None);
    let body = cluster
        .auditors
        .delete_topic_request(GroupId(0x203))
        .unwrap();
    cluster.round_trip(ClientId(3), GROUP_METADATA, &body);
    assert!(
        groups[1..]
            .iter()
            .all(|group| !cluster.auditors.is_alive(*group))
    );
    assert!(cluster.auditors.is_alive(GROUP_PARTITION_0));
    assert_eq!(cluster.auditors.take_findings(), []);
}
