//! Tests of auditing across groups, including newly created and deleted ones, in bounded memory.

use std::rc::Rc;

use vsr::ids::{ClientId, GROUP_PARTITION_0, StreamId, TopicId};
use vsr::io::Durability;
use vsr::machine::codec::{Answer, Command, send_messages};
use vsr::machine::metadata::{self, TopicPath};
use vsr::message::Reply;

use super::*;
use crate::scenario::Plane;
use crate::workload::testing::FakeCluster;
use crate::workload::{Generator, Load};

const C0: ClientId = ClientId(0);
const C1: ClientId = ClientId(1);

fn create_stream(name: &str) -> Rc<[u8]> {
    metadata::Command::CreateStream { name }.encode()
}

fn create_topic(name: &str) -> Rc<[u8]> {
    let command = metadata::Command::CreateTopic {
        stream: StreamId(1),
        name,
        durability: Durability::Replicated,
        partitions: 1,
    };
    command.encode()
}

fn delete_topic(topic: u32) -> Rc<[u8]> {
    let of = TopicPath {
        stream: StreamId(1),
        topic: TopicId(topic),
    };
    metadata::Command::DeleteTopic { of }.encode()
}

fn send(text: &str) -> Rc<[u8]> {
    send_messages(&[text.as_bytes()])
}

fn take_violations(cluster: &mut FakeCluster) -> Vec<(GroupId, AuditInvariant)> {
    let findings = cluster.auditors.take_findings();
    let found = findings.into_iter();
    found.map(|(group, of)| (group, of.property)).collect()
}

fn with_result(reply: &Reply, result: Rc<[u8]>) -> Reply {
    Reply { result, ..*reply }
}

#[test]
fn correct_cluster_has_no_findings() {
    let mut cluster = FakeCluster::new(2, 32);
    let load = Load {
        per_million: 0,
        plane: Plane::Mixed,
        ack_quorum_ratio_per_million: 500_000,
        offset_quorum_ratio_per_million: 1_000_000,
        batch: None,
    };
    let mut generator = Generator::new(3, load);
    for n in 0..10_000_u32 {
        let client = ClientId(u8::try_from(n % 3).unwrap());
        let groups = cluster.groups();
        if let Some(request) = generator.next(client, &groups, &cluster.auditors) {
            cluster.round_trip(client, request.group, &request.body);
        }
        if n % 100 == 0 {
            let group = groups[n as usize / 100 % groups.len()];
            cluster.round_trip(client, group, &Rc::from(&n.to_le_bytes()[..]));
        }
    }
    assert_eq!(cluster.auditors.take_findings(), []);
    assert!(cluster.auditors.replies_checked() > 10_000);
    assert_eq!(cluster.auditors.unaudited_events(), 0);
    for (group, machine) in cluster.machines {
        let executed = cluster.auditors.executed(group);
        cluster
            .auditors
            .check_machine(group, ReplicaId(1), executed, &machine);
    }
    assert_eq!(cluster.auditors.take_findings(), []);
}

#[test]
fn concurrent_requests_across_groups_pass_the_audit() {
    let mut cluster = FakeCluster::new(2, 32);
    let (g0, g1) = (GROUP_PARTITION_0, GroupId(2));
    let stream = create_stream("s");
    let requests = [
        (C0, g0, send("a")),
        (C0, g1, send("b")),
        (C0, GROUP_METADATA, stream.clone()),
        (C1, g0, send("c")),
        (C1, GROUP_METADATA, stream),
    ];
    for (client, group, body) in &requests {
        cluster.request(*client, *group, body);
    }
    let mut replies: Vec<_> = requests
        .iter()
        .map(|(client, group, body)| (*group, cluster.execute(*client, *group, body)))
        .collect();
    replies.reverse();
    for (group, reply) in &replies {
        cluster.deliver_reply(*group, reply);
    }
    assert_eq!(cluster.auditors.take_findings(), []);
    assert_eq!(cluster.auditors.partition_summary(g0).next_offset, 2);
    assert_eq!(cluster.auditors.partition_summary(g1).next_offset, 1);
}

#[test]
fn wrong_metadata_reply_is_detected() {
    let requests = [
        create_stream("s"),
        create_stream("stream-1"),
        metadata::Command::GetCatalogue.encode(),
    ];
    let wrong_replies = [
        metadata::Answer::Done.encode(),
        metadata::Answer::StreamCreated(StreamId(9)).encode(),
        metadata::Answer::Refused(metadata::Refusal::StreamsFull).encode(),
        metadata::Answer::Catalogue(metadata::Catalogue::default()).encode(),
        Answer::Stored.encode(),
        Rc::from([]),
    ];
    for body in &requests {
        for wrong_reply in &wrong_replies {
            let mut cluster = FakeCluster::new(1, 32);
            cluster.request(C0, GROUP_METADATA, body);
            let reply = cluster.execute(C0, GROUP_METADATA, body);
            cluster.deliver_reply(GROUP_METADATA, &with_result(&reply, Rc::clone(wrong_reply)));
            assert_eq!(
                take_violations(&mut cluster),
                [(GROUP_METADATA, AuditInvariant::I6)],
                "{wrong_reply:?}"
            );
        }
    }
}

#[test]
fn finding_shows_the_name_that_differs() {
    let mut cluster = FakeCluster::new(1, 32);
    let body = metadata::Command::GetCatalogue.encode();
    cluster.request(C0, GROUP_METADATA, &body);
    let reply = cluster.execute(C0, GROUP_METADATA, &body);
    let Ok(metadata::Answer::Catalogue(mut all)) = metadata::Answer::decode(&reply.result) else {
        panic!("no catalogue");
    };
    "topic-2".clone_into(&mut all.streams[0].topics[0].name);
    let altered = metadata::Answer::Catalogue(all).encode();
    cluster.deliver_reply(GROUP_METADATA, &with_result(&reply, altered));
    let findings = cluster.auditors.take_findings();
    let [(_, finding)] = findings.as_slice() else {
        panic!("{findings:?}");
    };
    assert!(finding.text.contains("topic-2"), "{}", finding.text);
}

#[test]
fn new_group_is_audited_from_its_first_op() {
    let mut cluster = FakeCluster::new(1, 32);
    cluster.round_trip(C0, GROUP_METADATA, &create_stream("s"));
    cluster.round_trip(C0, GROUP_METADATA, &create_topic("t"));
    let group = *cluster.auditors.live_groups().last().unwrap();
    assert!(cluster.auditors.get(group).is_none());
    assert_eq!(
        cluster.auditors.partition_summary(group),
        PartitionSummary::default()
    );
    cluster.round_trip(C0, group, &send("a"));
    let poll = Command::Poll { from: 0, count: 1 }.encode();
    cluster.request(C1, group, &poll);
    let reply = cluster.execute(C1, group, &poll);
    cluster.deliver_reply(group, &with_result(&reply, Answer::Stored.encode()));
    assert_eq!(take_violations(&mut cluster), [(group, AuditInvariant::I6)]);
    assert_eq!(cluster.auditors.executed(group), Op(4));
}

#[test]
fn group_executing_before_its_creation_is_detected() {
    let mut cluster = FakeCluster::new(1, 32);
    let group = GroupId(9 << 8 | 1);
    cluster.request(C0, group, &send("a"));
    assert_eq!(
        take_violations(&mut cluster),
        [(GROUP_METADATA, AuditInvariant::I10)]
    );
    assert_eq!(cluster.auditors.unaudited_events(), 3);
}

#[test]
fn only_recently_deleted_groups_are_still_audited() {
    let mut cluster = FakeCluster::new(1, 32);
    cluster.round_trip(C0, GROUP_METADATA, &create_topic("first"));
    let first = *cluster.auditors.live_groups().last().unwrap();
    cluster.round_trip(C0, first, &send("a"));
    cluster.round_trip(C0, GROUP_METADATA, &delete_topic(2));
    assert!(!cluster.auditors.is_alive(first));

    // A lagging replica still serves the deleted group, and sends a wrong reply.
    cluster.request(C0, first, &send("b"));
    let reply = cluster.execute(C0, first, &send("b"));
    cluster.deliver_reply(first, &with_result(&reply, Answer::Stored.encode()));
    assert_eq!(take_violations(&mut cluster), [(first, AuditInvariant::I6)]);

    let compared = cluster.auditors.replies_checked();
    for n in 0..DELETED_MAX {
        let topic = u32::try_from(n + 3).unwrap();
        cluster.round_trip(C0, GROUP_METADATA, &create_topic("next"));
        let group = *cluster.auditors.live_groups().last().unwrap();
        cluster.round_trip(C0, group, &send("a"));
        cluster.round_trip(C0, GROUP_METADATA, &delete_topic(topic));
    }
    assert!(cluster.auditors.get(first).is_none());
    cluster.round_trip(C0, first, &send("c"));
    assert!(cluster.auditors.get(first).is_none());
    assert_eq!(cluster.auditors.unaudited_events(), 3);
    assert_eq!(cluster.auditors.take_findings(), []);
    // Each round has two metadata replies and two partition replies, counting the registration.
    let expected = compared + 4 * DELETED_MAX as u64;
    assert_eq!(cluster.auditors.replies_checked(), expected);
    let sends = cluster.auditors.coverage().get(
        crate::workload::Action::SendMessages,
        crate::workload::Outcome::Success,
    );
    assert_eq!(sends, 1 + DELETED_MAX as u64);
}

#[test]
fn memory_does_not_grow_with_request_count() {
    let mut cluster = FakeCluster::new(1, 16);
    let load = Load {
        per_million: 0,
        plane: Plane::Metadata,
        ack_quorum_ratio_per_million: 0,
        offset_quorum_ratio_per_million: 1_000_000,
        batch: None,
    };
    let mut generator = Generator::new(9, load);
    for n in 0..6_000_u32 {
        let client = ClientId(u8::try_from(n % 8).unwrap());
        let groups = cluster.groups();
        if let Some(request) = generator.next(client, &groups, &cluster.auditors) {
            cluster.round_trip(client, request.group, &request.body);
        }
        let group = groups[n as usize % groups.len()];
        if group != GROUP_METADATA {
            cluster.round_trip(client, group, &send("m"));
        }
    }
    assert_eq!(cluster.auditors.take_findings(), []);
    let alive = cluster.auditors.live_groups().len();
    assert!(cluster.auditors.groups.len() <= 1 + alive + DELETED_MAX);
    for auditor in cluster.auditors.groups.values() {
        assert!(auditor.is_memory_bounded());
    }
}

#[test]
fn replica_with_diverged_metadata_is_detected() {
    let mut cluster = FakeCluster::new(1, 32);
    cluster.round_trip(C0, GROUP_METADATA, &create_stream("s"));
    let other = Machine::new(GROUP_METADATA, &Genesis::default(), 32);
    let ours = cluster.machine(GROUP_METADATA).clone();
    let executed = cluster.auditors.executed(GROUP_METADATA);
    let mut check = |executed, machine: &Machine| {
        cluster
            .auditors
            .check_machine(GROUP_METADATA, ReplicaId(0), executed, machine);
        cluster.auditors.take_findings().len()
    };
    assert_eq!(check(executed, &ours), 0);
    assert_eq!(check(executed, &other), 1);
    // A lagging replica is not compared.
    assert_eq!(check(Op(1), &other), 0);
}

#[test]
fn findings_buffer_is_bounded_across_groups() {
    let mut cluster = FakeCluster::new(2, 32);
    for n in 0..100_u8 {
        for group in [GROUP_PARTITION_0, GroupId(2)] {
            cluster.request(C0, group, &send("a"));
            cluster.execute(C0, group, &send("forged"));
            let _ = n;
        }
    }
    assert_eq!(cluster.auditors.take_findings().len(), FINDINGS_MAX);
    assert_eq!(cluster.auditors.take_findings(), []);
}
