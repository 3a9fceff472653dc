//! Running a cluster by hand, and the mistakes that people make with it.

use std::fs;
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::rc::Rc;

use engine::digest::checksum_bytes;
use engine::ids::{GROUP_PARTITION_0, Incarnation, RequestNumber};
use engine::shard::encoding::Codec;
use engine::vsr::message::{Frame, Message, Operation, Request};
use engine::{ClientId, Op, ReplicaId, View};
use vsr_node::store::DIRECTORY_VERSION;
use vsr_node::wire;

use crate::encoding::with_header_field;
use crate::harness::{CLUSTER, Nodes, error_of, text, wait_for};

#[test]
fn writes_survive_kills_and_a_replaced_disk() {
    let mut nodes = Nodes::started();
    assert!(nodes.client("write hello world").contains("offset 0"));
    nodes.kill(0);
    assert!(nodes.client("write hello world").contains("offset 1"));
    let status = nodes.client("status");
    assert!(status.contains("no reply"), "{status}");

    fs::remove_dir_all(nodes.path("r0")).unwrap();
    let refused = nodes.run(&format!("start r0 {}", nodes.addresses()));
    assert!(error_of(&refused).contains("vsr-node recover"));
    nodes.create("recover", 0);
    nodes.start(0);
    wait_for("the rebuild", || nodes.agree().then_some(()));

    // Now every quorum needs the rebuilt replica.
    (0..3).for_each(|id| nodes.kill(id));
    (0..2).for_each(|id| nodes.start(id));
    assert_eq!(nodes.client("read"), "0\thello world\n1\thello world\n");
    assert_eq!(nodes.client("read --from 1"), "1\thello world\n");
}

#[test]
fn status_says_what_a_replica_without_a_quorum_is_waiting_for() {
    let mut nodes = Nodes::started();
    nodes.client("write hello");
    wait_for("a status without blockers", || {
        (!nodes.client("status").contains("In group")).then_some(())
    });
    (0..3).for_each(|id| nodes.kill(id));
    nodes.start(1);
    let expected = ": R1 is probing for a running primary after a restart.";
    wait_for(expected, || {
        let output = nodes.run(&format!("status {}", nodes.target()));
        text(&output.stdout).contains(expected).then_some(())
    });
}

#[test]
fn each_mistake_gets_one_clear_error() {
    let mut nodes = Nodes::format();
    nodes.start(0);
    wait_for("R0", || nodes.log(0).contains("listens").then_some(()));
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let taken = taken.local_addr().unwrap().port();
    let identity = fs::read(nodes.path("r2/identity")).unwrap();
    let newer = with_header_field(&identity, 4, &(DIRECTORY_VERSION + 1).to_le_bytes());
    fs::write(nodes.path("r2/identity"), newer).unwrap();
    let (all, [a, b, c]) = (nodes.addresses(), nodes.ports);
    for (line, expected) in [
        (format!("start r0 {all}"), "r0 is in use by another"),
        (
            format!("start r1 --addresses {a},{taken},{c}"),
            "the port is in use",
        ),
        (
            format!("start r2 {all}"),
            "format version 3, but this build reads only versions 1 to 2",
        ),
        (
            format!("start r1 --addresses {a},{b}"),
            "the cluster size is 3",
        ),
        ("format r1 --replica 1".into(), "r1 is not empty"),
        ("recover r1 --replica 1".into(), "r1 is not empty"),
        ("format r3 --replica 3".into(), "expected 0 to 2"),
        (
            "format r3 --replica 0 --settings loss=0.1".into(),
            "not a setting of a replica",
        ),
        ("format r3 --replica 0 --settings slot=64".into(), "slots"),
        (format!("write x {all}"), "cluster id 7, expected 0"),
        (
            format!("status --timeout 60s --cluster 7 --addresses {b},{a},{c}"),
            "expected R1, found R0",
        ),
        (
            format!("write x --cluster 7 --timeout 100ms {all}"),
            "no reply within 100ms. The request was not sent",
        ),
        (format!("write {} {all}", "x".repeat(256)), "at most 255"),
    ] {
        let output = nodes.run(&line);
        let error = error_of(&output);
        assert!(error.contains(expected), "{line}: {error}");
    }
    assert!(!nodes.path("r3").exists());
}

#[test]
fn bad_input_closes_only_its_connection() {
    let nodes = Nodes::started();
    nodes.client("write before");
    let request = |bytes: usize| {
        let body: Rc<[u8]> = vec![0; bytes].into();
        Frame {
            group: GROUP_PARTITION_0,
            from: ClientId(0).into(),
            to: ReplicaId(0).into(),
            replica_count: 3,
            view: View(0),
            incarnation: Incarnation(0),
            message: Message::Request(Rc::new(Request {
                client: ClientId(0),
                session: Op(0),
                request: RequestNumber(0),
                operation: Operation::Register,
                body_checksum: checksum_bytes(&body),
                body,
            })),
        }
    };
    let codec = wire::codec(CLUSTER);
    let valid = codec.encode_frame(&request(0));
    let impossible = Frame {
        from: ReplicaId(200).into(),
        ..request(0)
    };
    for (bytes, expected) in [
        (vec![b'x'; 100], "not a VSR record"),
        (
            with_header_field(&valid, 24, &u64::MAX.to_le_bytes()),
            "but the limit is 16777216",
        ),
        (with_header_field(&valid, 4, &[9, 0]), "format version 9"),
        (
            wire::codec(8).encode_frame(&request(0)),
            "cluster id 8, expected 7",
        ),
        (
            codec.encode_frame(&impossible),
            "a replica id is out of range",
        ),
        (
            codec.encode_frame(&request(20_000)),
            "a request of 20000 bytes",
        ),
        (
            Codec::new(CLUSTER).encode_frame(&request(0)),
            "wire format version 1, but this build speaks version 4",
        ),
        (
            with_header_field(&valid, 24, &(1_u64 << 20).to_le_bytes()),
            "1048576 bytes, but the limit is 65536",
        ),
        (
            codec.encode_frame(&Frame {
                from: ReplicaId(1).into(),
                message: Message::StartViewChange,
                ..request(0)
            }),
            "a message of R1 before its hello",
        ),
    ] {
        let mut stream = TcpStream::connect(("127.0.0.1", nodes.ports[0])).unwrap();
        stream.write_all(&bytes).unwrap();
        wait_for(expected, || nodes.log(0).contains(expected).then_some(()));
        // Returns at the end of the stream, or with a reset.
        let _ = stream.read_to_end(&mut Vec::new());
    }
    assert_eq!(nodes.log(0).matches("closed the connection").count(), 9);
    nodes.client("write after");
    assert_eq!(nodes.client("read"), "0\tbefore\n1\tafter\n");
    wait_for("agreement", || nodes.agree().then_some(()));
}
