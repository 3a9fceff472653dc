//! The versions of directories, blocks and connections: golden bytes, a released cluster, and unknown versions.

use std::fs;
use std::path::Path;
use std::process::Command;

use engine::vsr::message::Message;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use vsr_node::settings;
use vsr_node::store::{BLOCK_VERSION, DIRECTORY_VERSION, Identity};
use vsr_node::wire::{self, Control, WIRE_VERSION};

use crate::encoding::{golden_records, with_header_field};
use crate::harness::{CLUSTER, Nodes, SETTINGS, error_of, read_tree};

/// The directories that `a8d6c22b` left after `kill -9`. It had formatted them with [`SETTINGS`] and written 14
/// messages, with two checkpoints, and R2's disk was replaced after the eighth.
fn released_cluster() -> Nodes {
    unpack("format-1")
}

pub fn messages(count: usize) -> String {
    String::from_iter((0..count).map(|it| format!("{it}\tmessage {it}\n")))
}

pub fn unpack<const N: usize>(name: &str) -> Nodes<N> {
    let mut nodes = Nodes::reserve("");
    nodes.cluster = 0;
    let archive = format!("{}/tests/suite/{name}.tar.gz", env!("CARGO_MANIFEST_DIR"));
    let unpacked = Command::new("tar")
        .args(["-xzf", &archive])
        .current_dir(&nodes.root)
        .status();
    assert!(unpacked.unwrap().success());
    nodes
}

pub fn identity_of(root: &Path) -> (Identity, u16) {
    Identity::decode(root, &fs::read(root.join("identity")).unwrap()).unwrap()
}

#[test]
fn a_released_cluster_keeps_its_messages_and_takes_new_ones() {
    let mut nodes = released_cluster();
    let (old, version) = identity_of(&nodes.path("r0"));
    assert_eq!(
        (version, &old.run),
        (1, &settings::parse(3, SETTINGS).unwrap())
    );
    // What a kill during the upgrade leaves, before and after its write.
    fs::write(nodes.path("r1/identity.new"), b"VSRP").unwrap();
    fs::write(nodes.path("r0/identity.new"), old.encode()).unwrap();
    // Every quorum needs the replaced disk, and the last replica is upgraded later than the others.
    for (ids, count) in [([1, 2], 14), ([0, 2], 15)] {
        ids.into_iter().for_each(|id| nodes.start(id));
        assert_eq!(
            nodes.succeed(&format!("read {}", nodes.addresses())),
            messages(count)
        );
        nodes.succeed(&format!("write message {count} {}", nodes.addresses()));
        ids.into_iter().for_each(|id| nodes.kill(id));
    }
    (0..3).for_each(|id| nodes.start(id));
    nodes.wait_for_agreement();
    assert_eq!(nodes.client("read"), messages(16));
    let (new, version) = identity_of(&nodes.path("r0"));
    assert_eq!((version, new.run), (DIRECTORY_VERSION, old.run));
}

/// `1548e669` formatted five machines with the members 012, replaced R2's disk, and changed the members to 234 after
/// six messages. Then it replaced R3's disk and wrote two more.
#[test]
fn a_released_cluster_goes_on_after_a_change_of_members() {
    let mut nodes = unpack::<5>("format-2-changed");
    (2..4).for_each(|id| nodes.start(id));
    assert_eq!(nodes.client("read"), messages(8));
    nodes.client("write message 8");
    [0, 1, 4].into_iter().for_each(|id| nodes.start(id));
    nodes.client("members 013");
    (0..2).for_each(|id| nodes.wait_for_configuration(id, 3));
    (2..5).for_each(|id| nodes.kill(id));
    nodes.client("write message 9");
    assert_eq!(nodes.client("read"), messages(10));
}

/// The same cluster with eight messages, killed during `members 234`. The old members have entered the metadata group's
/// new configuration, only R1 has the topic partition's handover, and R3 and R4 know of neither.
#[test]
fn a_released_cluster_finishes_its_change_of_members_unasked() {
    let mut nodes = unpack::<5>("format-2-changing");
    (0..5).for_each(|id| nodes.start(id));
    assert_eq!(nodes.client("read"), messages(8));
    nodes.client("write message 8");
    (2..5).for_each(|id| nodes.wait_for_configuration(id, 2));
    nodes.client("members 234");
    (0..3).for_each(|id| nodes.kill(id));
    nodes.client("write message 9");
    assert_eq!(nodes.client("read"), messages(10));
}

/// `98a744f2` formatted four machines with the members 012, wrote 14 messages, and changed the
/// members to 013. It replaced R1's disk, wrote two more, and was killed.
#[test]
fn a_cluster_of_epoch_7_opens_whole_and_changes_its_members() {
    let mut nodes = unpack::<4>("format-2-epoch-7");
    [1, 3].into_iter().for_each(|id| nodes.start(id));
    assert_eq!(nodes.client("read"), messages(16));
    nodes.client("write message 16");
    [0, 2].into_iter().for_each(|id| nodes.start(id));
    nodes.client("members 012");
    (0..3).for_each(|id| nodes.wait_for_configuration(id, 3));
    [0, 3].into_iter().for_each(|id| nodes.kill(id));
    assert_eq!(nodes.client("read"), messages(17));
}

#[test]
fn a_block_of_an_unknown_version_is_never_overwritten() {
    for name in ["superblock-3", "wal-prepares", "wal-headers", "snapshot-0"] {
        let nodes = released_cluster();
        let path = nodes.path("r0/group-1").join(name);
        let version = (BLOCK_VERSION + 1).to_le_bytes();
        fs::write(
            &path,
            with_header_field(&fs::read(&path).unwrap(), 4, &version),
        )
        .unwrap();
        let before = read_tree(&nodes.path("r0"));
        let start = nodes.run(&format!("start r0 {}", nodes.addresses()));
        let expected = format!("{name} has a block of format version 2");
        assert!(error_of(&start).contains(&expected));
        assert!(read_tree(&nodes.path("r0")) == before);
    }
}

#[test]
fn every_version_of_the_identity_is_unchanged() {
    let mut versions = Vec::new();
    for (record, value) in golden_records(include_str!("identity.txt")) {
        let (it, version) = Identity::decode(Path::new("r0"), &record).unwrap();
        let found = json!({
            "cluster": it.cluster, "replica": it.replica, "origin": it.origin, "members": it.members,
            "replicas": it.run.cluster.replicas, "slots": it.run.knobs.journal_slots,
        });
        assert_eq!(found, serde_json::from_str::<Value>(value).unwrap());
        if version == DIRECTORY_VERSION {
            // A new setting adds to the text, and needs no new version.
            let again = Identity::decode(Path::new("r0"), &it.encode()).unwrap().0;
            assert_eq!((again.run, again.members), (it.run, it.members));
        }
        versions.push(version);
    }
    versions.dedup();
    assert_eq!(versions, Vec::from_iter(1..=DIRECTORY_VERSION));
}

#[test]
fn every_control_record_is_unchanged() {
    let codec = wire::codec(CLUSTER);
    let (golden, mut found) = (include_str!("control.txt"), String::new());
    for (_, value) in golden_records(golden) {
        let control: Control = serde_json::from_str(value).unwrap();
        let record = codec.encode_custom(&control);
        let decoded: Control = codec.decode_custom(&record).unwrap();
        assert_eq!(json!(decoded), json!(control));
        found.extend(record.iter().map(|it| format!("{it:02x}")));
        found += &format!(" {value}\n");
    }
    assert!(
        found == golden,
        "increase WIRE_VERSION from {WIRE_VERSION}, and update control.txt:\n{found}"
    );
}

/// Checks that a file of golden records names every variant of an enum, which serde lists in its error.
fn assert_covers<T: DeserializeOwned>(golden: &str, prefix: &str) {
    let error = serde_json::from_str::<T>("\"?\"")
        .err()
        .unwrap()
        .to_string();
    let names = Vec::from_iter(error.split('`').skip(3).step_by(2));
    assert!(names.len() > 3, "{error}");
    let is_named = |name: &&str| {
        ["", "{"]
            .iter()
            .any(|it| golden.contains(&format!("{prefix}{it}\"{name}\"")))
    };
    let missing = Vec::from_iter(names.into_iter().filter(|it| !is_named(it)));
    assert_eq!(missing, [""; 0], "these have no golden bytes");
}

#[test]
fn every_kind_of_record_has_golden_bytes() {
    assert_covers::<Message>(include_str!("format-1.txt"), "\"message\":");
    assert_covers::<engine::journal::Block>(include_str!("format-1.txt"), " ");
    assert_covers::<Control>(include_str!("control.txt"), " ");
}
