//! Replica startup: spawns each shard's event loop, and boots every group found on disk.

use std::rc::Rc;

use crate::ids::{GROUP_METADATA, GroupId, ShardId};
use crate::journal;
use crate::protocol::events::mark::{Mark, Marks};
use crate::protocol::mutation::Mutation;
use crate::shard::boot::{Boot, open_group};
use crate::shard::bus::MessageBus;
use crate::shard::mesh::METADATA_SHARD;
use crate::shard::observed::DiskWork;
use crate::shard::pump::Shard;
use crate::shard::storage;
use crate::shard::task::TaskKind;

/// Spawns the event loop (pump) of every shard.
pub fn start_pumps<B: MessageBus>(bus: &B, boot: &Rc<Boot<B>>) {
    for id in boot.mesh.shards() {
        let shard = Shard::new(bus.clone(), Rc::clone(boot), id);
        bus.spawn_as(TaskKind::Pump(id), Box::pin(shard.pump()));
    }
}

/// Spawns the shards' event loops, then boots every group on disk. The metadata group comes first,
/// and then each shard boots its own groups one at a time. A booted group runs while the others are
/// still being read.
pub async fn boot_and_run<B: MessageBus>(bus: B, boot: Rc<Boot<B>>) {
    start_pumps(&bus, &boot);
    let found = groups_on_disk(&bus);
    let stored = &found[..];
    #[cfg(feature = "testing")]
    let stored = match boot.rules.borrow().planted.bug {
        Some(crate::protocol::planted::PlantedBug::ForgetsStoredGroups) => &[],
        _ => stored,
    };
    boot.host.record_found_on_disk(stored);
    let open_metadata = async {
        sync_inherited_writes(&bus, &boot).await;
        open_group(&bus, &boot, GROUP_METADATA, None).await
    };
    if !DiskWork::Boot
        .report(&bus, (GROUP_METADATA, None), open_metadata)
        .await
    {
        return;
    }
    for shard in boot.mesh.shards().filter(|&shard| shard != METADATA_SHARD) {
        let own = groups_owned_by(&boot, &found, shard);
        let (bus, boot) = (bus.clone(), Rc::clone(&boot));
        bus.clone().spawn_as(
            TaskKind::Boot(shard),
            Box::pin(async move { open_groups(&bus, &boot, own).await }),
        );
    }
    let own = groups_owned_by(&boot, &found, METADATA_SHARD);
    open_groups(&bus, &boot, own).await;
}

/// Makes the writes that a killed process left in the page cache durable. Reads cannot tell them
/// from durable ones, and recovery overwrites whatever they supersede: the older superblock copies,
/// the older snapshot and checkpointed WAL slots. A power cut could then take both versions.
async fn sync_inherited_writes<B: MessageBus>(bus: &B, boot: &Boot<B>) {
    if !bus.has_unsynced_writes() {
        return;
    }
    let marks = Marks::default();
    marks.hit(Mark::DirtyPageCache);
    bus.reached(&marks);
    if !boot.mutation_applies(Mutation::TrustPageCacheAtBoot, bus, GROUP_METADATA) {
        storage::sync(bus, GROUP_METADATA).await;
    }
}

fn groups_owned_by<B: MessageBus>(
    boot: &Boot<B>,
    groups: &[GroupId],
    shard: ShardId,
) -> Vec<GroupId> {
    let groups = groups.iter().copied();
    groups
        .filter(|&group| boot.mesh.owner(group) == shard)
        .collect()
}

/// Opens the groups in order. Stops at the first with unusable storage, which halts the replica.
async fn open_groups<B: MessageBus>(bus: &B, boot: &Boot<B>, groups: Vec<GroupId>) {
    for id in groups {
        if !DiskWork::Boot
            .report(bus, (id, None), open_group(bus, boot, id, None))
            .await
        {
            return;
        }
    }
}

/// Returns the groups that have a superblock on disk, in id order.
fn groups_on_disk<B: MessageBus>(bus: &B) -> Vec<GroupId> {
    let addresses = bus.addresses(0..u64::MAX).into_iter();
    let mut groups: Vec<GroupId> = addresses
        .filter(|&address| journal::is_superblock(address))
        .map(journal::group)
        .collect();
    groups.dedup();
    groups
}
