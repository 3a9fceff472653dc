//! Flipped bytes and truncated files, as the disk layer reads them and as a restarted replica handles them.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use engine::ids::{GROUP_METADATA, GROUP_PARTITION_0};
use engine::journal::{self, Block, Sector, Zone};
use engine::prng::{Purpose, Rng};
use engine::shard::encoding::HEADER_BYTES;
use engine::vsr::entry::Header;
use engine::{GroupId, ReplicaId, Run};
use vsr_node::store::{Disk, Layout, Origin, Store};

use crate::harness::{Nodes, read_tree, wait_for};

fn new_store(root: &Path) -> Store {
    Store::create(root, 1, ReplicaId(0), &Run::default(), Origin::NewCluster).unwrap()
}

fn root_block(group: GroupId) -> Block {
    Block::Header(Rc::new(Header::root(group)))
}

fn truncate(path: &Path, length: u64) {
    let file = File::options().write(true).open(path).unwrap();
    file.set_len(length).unwrap();
}

async fn reopen_and_write(layout: &Layout, address: u64, block: &Block) {
    let disk = Disk::open(layout.clone()).unwrap();
    disk.write(address, block.clone()).await;
    disk.sync().await.unwrap();
}

#[tokio::test]
async fn a_truncated_slot_stays_damaged_when_the_file_grows_again() {
    let root = tempfile::tempdir().unwrap();
    let layout = new_store(root.path()).layout;
    let slots = [0, 1, 2, 3].map(|it| journal::address(GROUP_METADATA, Zone::Headers, it));
    let block = root_block(GROUP_METADATA);
    reopen_and_write(&layout, slots[1], &block).await;
    let lost = layout.slot(slots[1]);
    truncate(&lost.path, lost.offset);
    reopen_and_write(&layout, slots[3], &block).await;
    let expected = vec![
        Sector::Empty,
        Sector::Damaged,
        Sector::Damaged,
        Sector::Block(block),
    ];
    assert_eq!(Disk::open(layout).unwrap().read(&slots).await, Ok(expected));
}

#[tokio::test]
async fn groups_are_allocated_and_discarded_whole() {
    let root = tempfile::tempdir().unwrap();
    let layout = new_store(root.path()).layout;
    let disk = Disk::open(layout.clone()).unwrap();
    let (group, everything) = (GroupId(256), 0..u64::MAX);
    let address = journal::address(group, Zone::Headers, 3);
    disk.allocate(journal::group_range(group)).unwrap();
    assert_eq!(disk.addresses(journal::group_range(group)), [0; 0]);
    disk.write(address, root_block(group)).await;
    disk.discard(journal::group_range(GROUP_PARTITION_0));
    assert_eq!(disk.sync().await, Ok(()));
    let kept = disk.addresses(everything.clone());
    assert_eq!(kept, [0, 1, 2, 3, address]);
    let reopened = Disk::open(Store::open(root.path()).unwrap().layout).unwrap();
    assert_eq!(reopened.addresses(everything), kept);
}

#[tokio::test]
async fn a_failed_write_fails_every_later_fsync() {
    let root = tempfile::tempdir().unwrap();
    let disk = Disk::open(new_store(root.path()).layout).unwrap();
    let unallocated = GroupId(256);
    disk.write(
        journal::address(unallocated, Zone::Headers, 0),
        root_block(unallocated),
    )
    .await;
    assert!(disk.sync().await.is_err());
    assert!(disk.sync().await.is_err() && disk.has_sync_failed());
}

#[derive(Debug)]
enum Damage {
    Flip(PathBuf, usize),
    Truncate(PathBuf, usize),
    Remove(PathBuf),
}

/// A flip in every block, and several truncations of every file, at random offsets.
fn every_damage(layout: &Layout, files: &BTreeMap<PathBuf, Vec<u8>>) -> Vec<Damage> {
    let mut rng = Rng::keyed(1, Purpose::Rot, [0, 0]);
    let mut below = |bound: usize| rng.below(bound as u32) as usize;
    let mut all = Vec::new();
    for address in [GROUP_METADATA, GROUP_PARTITION_0]
        .into_iter()
        .flat_map(|it| layout.addresses(it))
    {
        let slot = layout.slot(address);
        let length = layout
            .codec
            .encode_block(address, &layout.inspect(address))
            .len();
        all.push(Damage::Flip(
            slot.path,
            slot.offset as usize + below(length),
        ));
    }
    for (path, bytes) in files {
        let lengths = [
            0,
            below(HEADER_BYTES),
            HEADER_BYTES + 1,
            below(bytes.len()),
            below(bytes.len()),
        ];
        all.extend(lengths.map(|length| Damage::Truncate(path.clone(), length)));
    }
    all
}

#[test]
fn a_damaged_replica_repairs_itself_or_says_why_it_cannot() {
    try_damage(11);
}

#[test]
#[ignore = "soak"]
fn soak_a_damaged_replica_repairs_itself_or_says_why_it_cannot() {
    try_damage(1);
}

/// Tries one kind of damage in every `stride`.
fn try_damage(stride: usize) {
    let mut nodes = Nodes::started();
    // Enough for two checkpoints, and for the WAL to wrap around.
    (0..14).for_each(|index| drop(nodes.client(&format!("write message {index}"))));
    let written = nodes.client("read");
    wait_for("agreement", || nodes.agree().then_some(()));
    nodes.kill(2);
    let root = nodes.path("r2");
    let layout = Store::open(&root).unwrap().layout;
    let files = read_tree(&root);
    let sampled = every_damage(&layout, &files).into_iter().step_by(stride);
    let fatal = [
        Damage::Flip(root.join("identity"), 5),
        Damage::Remove(root.join("group-1/wal-headers")),
        Damage::Remove(root.join("group-1")),
        Damage::Remove(root.join("identity")),
    ];
    let (mut repaired, mut refused) = (0, 0);
    for damage in fatal.into_iter().chain(sampled) {
        for (path, bytes) in &files {
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, bytes).unwrap();
        }
        match &damage {
            Damage::Flip(path, index) => {
                let mut bytes = files[path].clone();
                bytes[*index] ^= 1 << (index % 8);
                fs::write(path, bytes).unwrap();
            }
            Damage::Truncate(path, length) => truncate(path, *length as u64),
            Damage::Remove(path) if path.is_dir() => fs::remove_dir_all(path).unwrap(),
            Damage::Remove(path) => fs::remove_file(path).unwrap(),
        }
        nodes.start(2);
        let exit = wait_for(&format!("{damage:?}"), || {
            let exit = nodes.running[2].as_mut().unwrap().0.try_wait().unwrap();
            (exit.is_some() || nodes.agree()).then_some(exit)
        });
        let may_refuse = match &damage {
            Damage::Flip(path, _) | Damage::Truncate(path, _) => path.ends_with("identity"),
            Damage::Remove(_) => true,
        };
        assert_eq!(exit.is_some(), may_refuse, "{damage:?}: {}", nodes.log(2));
        if let Some(exit) = exit {
            assert_eq!(exit.code(), Some(1));
            assert!(
                nodes.log(2).contains("vsr-node recover"),
                "{}",
                nodes.log(2)
            );
        }
        *(if may_refuse {
            &mut refused
        } else {
            &mut repaired
        }) += 1;
        nodes.kill(2);
    }
    println!("{repaired} repaired, {refused} refused");
    assert_eq!(nodes.client("read"), written);
}
