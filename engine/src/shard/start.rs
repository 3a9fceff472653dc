//! Starting a replica: a pump for each of its shards, and every group that its disk holds. Must never know
//! how a group comes up.

use std::rc::Rc;

use crate::ids::{GROUP_METADATA, GroupId, ShardId};
use crate::journal;
use crate::shard::boot::{Boot, bring_up};
use crate::shard::bus::MessageBus;
use crate::shard::mesh::METADATA_SHARD;
use crate::shard::pump::Shard;
use crate::shard::task::TaskKind;

/// Starts a pump a shard.
pub fn start_pumps<B: MessageBus>(bus: &B, boot: &Rc<Boot<B>>) {
    for id in boot.mesh.shards() {
        let shard = Shard::new(bus.clone(), Rc::clone(boot), id);
        bus.spawn_as(TaskKind::Pump(id), Box::pin(shard.pump()));
    }
}

/// Starts the pumps, then boots every group that the disk holds: the metadata group first, then each
/// shard its own, one after the other. A group works while the others are read.
pub async fn boot_and_run<B: MessageBus>(bus: B, boot: Rc<Boot<B>>) {
    start_pumps(&bus, &boot);
    let found = groups_on(&bus);
    boot.host.found(&found);
    if !bring_up(&bus, &boot, GROUP_METADATA, None).await {
        return;
    }
    for shard in boot.mesh.shards().filter(|&shard| shard != METADATA_SHARD) {
        let own = owned(&boot, &found, shard);
        let (bus, boot) = (bus.clone(), Rc::clone(&boot));
        bus.clone().spawn_as(
            TaskKind::Boot(shard),
            Box::pin(async move { bring_up_all(&bus, &boot, own).await }),
        );
    }
    let own = owned(&boot, &found, METADATA_SHARD);
    bring_up_all(&bus, &boot, own).await;
}

fn owned<B: MessageBus>(boot: &Boot<B>, groups: &[GroupId], shard: ShardId) -> Vec<GroupId> {
    let groups = groups.iter().copied();
    groups
        .filter(|&group| boot.mesh.owner(group) == shard)
        .collect()
}

/// Up to the first whose disk is past use: the replica halts for it.
async fn bring_up_all<B: MessageBus>(bus: &B, boot: &Boot<B>, groups: Vec<GroupId>) {
    for id in groups {
        if !bring_up(bus, boot, id, None).await {
            return;
        }
    }
}

/// The groups whose superblocks a disk holds, ascending.
fn groups_on<B: MessageBus>(bus: &B) -> Vec<GroupId> {
    let addresses = bus.addresses(0..u64::MAX).into_iter();
    let mut groups: Vec<GroupId> = addresses
        .filter(|&address| journal::is_superblock(address))
        .map(journal::group)
        .collect();
    groups.dedup();
    groups
}
