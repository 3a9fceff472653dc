//! Opens one group on a replica. It recovers the group from its superblock, WAL and snapshot,
//! formats it if it is new, or starts a rebuild if the disk was wiped.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use crate::collections::VecMap;
use crate::ids::{GROUP_METADATA, GroupId, Incarnation, Op, TICK_MICROS};
use crate::journal::{
    self, Block, COPIES, ClassifiedSlot, RecoveredWal, Sector, SuperblockError, Window, Zone,
    open_superblock, write_order,
};
use crate::machine::{Genesis, Machine, Retention};
use crate::prng::{self, Rng};
use crate::protocol::events::host::{Allocation, HostEvent};
use crate::protocol::events::mark::Marks;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::io::{Checkpoint, Durability, Superblock};
use crate::protocol::message::Prepare;
use crate::protocol::mutation::{Mutation, Rules};
use crate::protocol::sync::snapshot::Snapshot;
use crate::protocol::{Context, DamagedSlot, Recovered, Replica, ReplicaConfig};
use crate::shard::auth::Authenticator;
use crate::shard::bus::MessageBus;
use crate::shard::group::mutation_applies;
use crate::shard::group::{Group, GroupHandle};
use crate::shard::host::Host;
use crate::shard::mesh::Mesh;
use crate::shard::observed::{Observation, Observed, recovered_slots};
use crate::shard::storage;

/// The configuration and shared state of one incarnation of a replica.
pub struct Boot<B: MessageBus> {
    /// The replica's configuration in the metadata group. Other groups differ only in group id.
    pub roster: ReplicaConfig,
    /// The timeouts, limits and mutations. Actions can change them while the replica runs.
    pub rules: RefCell<Rules>,
    /// The seed for retry backoff jitter and for nonces. Together with `life`, it must differ at every boot.
    pub jitter_seed: Cell<u64>,
    /// Distinguishes the boots that share a `jitter_seed`.
    pub life: Incarnation,
    /// The initial state of the metadata group.
    pub genesis: Genesis,
    /// How many messages a topic partition holds, and what happens to further writes.
    pub retention: Retention,
    /// The mailboxes of the replica's shards.
    pub mesh: Rc<Mesh>,
    /// The registry to which groups are added once they are open.
    pub host: Rc<Host<B>>,
    /// The authenticator, or `None` if clients need not log in.
    pub front: Option<Rc<Authenticator>>,
}

impl<B: MessageBus> Boot<B> {
    /// Whether `mutation` is enabled. It records a hit, so call it only where it changes the outcome.
    pub(super) fn mutation_applies(&self, mutation: Mutation, bus: &B, group: GroupId) -> bool {
        let disabled = self.rules.borrow().mutations;
        mutation_applies(disabled, mutation, bus, group)
    }

    fn config(&self, group: GroupId) -> ReplicaConfig {
        ReplicaConfig {
            group,
            ..self.roster
        }
    }
}

/// Returns the PRNG for backoff jitter, keyed by group, replica and incarnation.
#[must_use]
pub fn jitter(seed: u64, config: ReplicaConfig, incarnation: Incarnation) -> Rng {
    let key = [
        config.group.0 << 8 | u64::from(config.replica.0),
        u64::from(incarnation.0),
    ];
    Rng::keyed(seed, prng::JITTER, key)
}

#[derive(Clone, Copy, Debug)]
enum BootError {
    /// No superblock can be opened.
    Unopenable(SuperblockError),
    /// The superblock was written for a different replica id, cluster size or group.
    OtherRoster {
        disk: ReplicaConfig,
        started: ReplicaConfig,
    },
}

impl From<SuperblockError> for BootError {
    fn from(error: SuperblockError) -> Self {
        Self::Unopenable(error)
    }
}

/// Opens a group, unless it is already hosted, being opened or deleted. A group with data on disk
/// is recovered. Otherwise it is formatted or rebuilt with the durability in `catalogued`, or left
/// for later if the catalogue does not list it yet. Returns false if the disk is unusable.
pub(crate) async fn open_group<B: MessageBus>(
    bus: &B,
    boot: &Boot<B>,
    id: GroupId,
    catalogued: Option<Durability>,
) -> bool {
    if !boot.host.begin_open(id) {
        return true;
    }
    let outcome = boot_group(bus, boot, id).await;
    let is_disk_usable = match outcome {
        Ok(()) => true,
        // This is an operator error rather than a bug, so the replica just stays down.
        Err(BootError::OtherRoster { disk, started }) => {
            let note = HostEvent::OtherRoster { disk, started };
            bus.note(id, ProtocolEvent::Hosting(note));
            false
        }
        // The metadata group is formatted before the replica first starts, so its disk must have
        // been wiped. A crash may also have torn the first superblock write after the wipe.
        Err(BootError::Unopenable(_)) if id == GROUP_METADATA && is_blank(bus, id) => {
            rebuild_group(bus, boot, id, Durability::Persisted).await;
            true
        }
        // A crash may have torn the group's initial formatting. That is safe, because a group sends
        // nothing until it is durably formatted. The catalogue supplies the durability level.
        Err(BootError::Unopenable(_)) if id != GROUP_METADATA && is_blank(bus, id) => {
            match catalogued {
                Some(durability) if may_have_served_before_wipe(boot, id) => {
                    rebuild_group(bus, boot, id, durability).await;
                }
                Some(durability) => create_group(bus, boot, id, durability).await,
                None => {}
            }
            true
        }
        Err(BootError::Unopenable(error)) => {
            report_superblock_error(bus, id, error);
            false
        }
    };
    boot.host.finish_open(id);
    boot.mesh.mailbox_of(id).notify_groups_changed();
    is_disk_usable
}

/// Returns whether the group has no WAL entries or snapshots on disk.
fn is_blank<B: MessageBus>(bus: &B, group: GroupId) -> bool {
    let zones = [Zone::Prepares, Zone::Headers, Zone::Snapshots];
    let mut zones = zones.into_iter().map(|zone| journal::zone(group, zone));
    zones.all(|zone| bus.addresses(zone).is_empty())
}

/// Returns whether this replica may have served the group before its disk was wiped. That is
/// possible while the metadata group is rebuilding, and afterwards if the group was created by an
/// op whose commit may have been stable before the wipe.
fn may_have_served_before_wipe<B: MessageBus>(boot: &Boot<B>, id: GroupId) -> bool {
    let Some(metadata) = boot.host.get(GROUP_METADATA) else {
        return true;
    };
    let group = metadata.group().borrow();
    let replica = &group.replica;
    let is_created_by = |rebuilt| id.created_by() <= rebuilt;
    replica.is_rebuilding() || replica.rebuilt_head().is_some_and(is_created_by)
}

/// Reserves disk space for a new group's WAL and superblock, waiting while the disk is full.
/// Returns false if the group is deleted meanwhile.
async fn allocate_group<B: MessageBus>(bus: &B, boot: &Boot<B>, id: GroupId) -> bool {
    let is_needed = || {
        let catalogue = boot.host.catalogue();
        catalogue.is_none_or(|catalogue| !catalogue.is_deleted(id))
    };
    let range = journal::group_range(id);
    storage::allocate(bus, id, range, Allocation::Group, is_needed).await
}

/// Starts rebuilding a group from peers after a disk wipe. This includes groups created at runtime,
/// because an earlier incarnation may have acked ops in them.
async fn rebuild_group<B: MessageBus>(
    bus: &B,
    boot: &Boot<B>,
    id: GroupId,
    durability: Durability,
) {
    if !allocate_group(bus, boot, id).await {
        return;
    }
    // A `replicated` group may have no primary to grant an incarnation until this replica has sent its log.
    let incarnation = match durability {
        Durability::Persisted => None,
        Durability::Replicated => Some(metadata_incarnation(bus, boot).await),
    };
    let config = boot.config(id);
    let group = make_group(bus, boot, config, |jitter, context| {
        let rules = boot.rules.borrow().clone();
        match incarnation {
            None => Replica::boot_blank(config, rules, jitter, context),
            Some(it) => Replica::boot_wiped(config, rules, (it, durability), jitter, context),
        }
    });
    host_group(bus, boot, id, group);
}

/// Waits until the metadata group has an incarnation, which is higher than any used with an earlier disk.
async fn metadata_incarnation<B: MessageBus>(bus: &B, boot: &Boot<B>) -> Incarnation {
    loop {
        let granted = boot.host.with_group(GROUP_METADATA, |metadata| {
            let replica = &metadata.group().borrow().replica;
            (!replica.is_claiming_incarnation()).then(|| replica.incarnation())
        });
        match granted.flatten() {
            Some(incarnation) => return incarnation,
            None => bus.sleep(TICK_MICROS).await,
        }
    }
}

/// Formats and starts a group that was created at runtime. Its `view` and `log_view` are view 0 of the configuration in which it was created, however
/// late the replica learns of it, so its empty log never takes precedence in a view change.
async fn create_group<B: MessageBus>(bus: &B, boot: &Boot<B>, id: GroupId, durability: Durability) {
    if !allocate_group(bus, boot, id).await {
        return;
    }
    let config = boot.config(id);
    let views = boot.host.with_group(GROUP_METADATA, |metadata| {
        let replica = &metadata.group().borrow().replica;
        (replica.configuration_at(id.created_by()), replica.view())
    });
    let (mut view, latest) = views.unwrap_or_default();
    if latest > view && boot.mutation_applies(Mutation::NewGroupInheritsView, bus, id) {
        view = latest;
    }
    let superblock = Superblock {
        durability,
        view,
        log_view: view,
        ..Replica::format(config)
    };
    let shared = Rc::new(superblock.clone());
    let writes: Vec<_> = (0..COPIES)
        .map(|copy| {
            let address = journal::address(id, Zone::Superblock, copy);
            bus.write(address, Block::Superblock(Rc::clone(&shared)))
        })
        .collect();
    for write in writes {
        write.await;
    }
    storage::sync(bus, id).await;
    bus.note(id, ProtocolEvent::Hosting(HostEvent::Created));
    start_group(bus, boot, config, superblock);
}

pub fn start_group<B: MessageBus>(
    bus: &B,
    boot: &Boot<B>,
    config: ReplicaConfig,
    superblock: Superblock,
) {
    let group = make_group(bus, boot, config, |jitter, context| {
        let rules = boot.rules.borrow().clone();
        Replica::start(config, rules, superblock, jitter, context)
    });
    host_group(bus, boot, config.group, group);
}

/// Creates a group's state machine and replica, and collects the replica's startup effects.
fn make_group<B: MessageBus>(
    bus: &B,
    boot: &Boot<B>,
    config: ReplicaConfig,
    start: impl FnOnce(Rng, &mut Context<'_>) -> Replica,
) -> Group {
    let mut machine = Machine::new(config.group, &boot.genesis, boot.retention);
    let mut effects = Vec::new();
    let mut context = Context {
        now_ticks: bus.ticks(),
        now_micros: bus.realtime_micros(),
        machine: &mut machine,
        effects: &mut effects,
    };
    let replica = start(
        jitter(boot.jitter_seed.get(), config, boot.life),
        &mut context,
    );
    Group::new(replica, machine, effects)
}

fn host_group<B: MessageBus>(bus: &B, boot: &Boot<B>, id: GroupId, group: Group) {
    let mailbox = Rc::clone(boot.mesh.mailbox_of(id));
    let group = Rc::new(RefCell::new(group));
    boot.host.add(GroupHandle::new(group, mailbox, bus.clone()));
}

fn report_superblock_error<B: MessageBus>(bus: &B, group: GroupId, error: SuperblockError) {
    let rule = match error {
        SuperblockError::NotFound => "the disk must have a superblock",
        SuperblockError::QuorumLost => "two superblock copies must agree",
    };
    bus.note(group, ProtocolEvent::RuleBroken { rule, op: Op(0) });
}

async fn boot_group<B: MessageBus>(bus: &B, boot: &Boot<B>, id: GroupId) -> Result<(), BootError> {
    let config = boot.config(id);
    let mut slots = bus.is_observed().then(Vec::new);
    let (found, order) = read_disk(bus, boot, config, slots.as_mut()).await?;
    let observed = slots.map(|slots| (slots, found.damaged.clone()));
    let group = make_group(bus, boot, config, |jitter, context| {
        let rules = boot.rules.borrow().clone();
        Replica::boot(config, rules, found, jitter, context)
    });
    if let Some((slots, damaged)) = observed {
        let slots = recovered_slots(&slots, &damaged, &group.replica);
        bus.observe(id, Observation(Observed::Recovery(slots)));
    }
    host_group(bus, boot, id, group.with_superblock_order(order));
    Ok(())
}

/// Recovers a group's durable state, and the order in which to overwrite its superblock copies.
async fn read_disk<B: MessageBus>(
    bus: &B,
    boot: &Boot<B>,
    config: ReplicaConfig,
    classified: Option<&mut Vec<ClassifiedSlot>>,
) -> Result<(Recovered, [u32; COPIES as usize]), BootError> {
    let group = config.group;
    let copies = read_zone(bus, group, Zone::Superblock).await;
    let mut by_index: [Sector<Rc<Superblock>>; COPIES as usize] =
        std::array::from_fn(|_| Sector::Empty);
    for (index, sector) in copies {
        if let Some(copy) = by_index.get_mut(index as usize) {
            *copy = sector.and_then(Block::superblock);
        }
    }
    let superblock = open_superblock(&by_index)?;
    check_config(bus, boot, &superblock, config)?;
    let journal_slots = boot.rules.borrow().knobs.journal_slots;
    let order = write_order(&by_index, &superblock);
    let prepares = read_zone(bus, group, Zone::Prepares).await;
    let headers = read_zone(bus, group, Zone::Headers).await;
    let (prepares, headers) = (
        by_slot(prepares, Block::prepare),
        by_slot(headers, Block::header),
    );
    let window = Window {
        checkpoint: superblock.checkpoint.op(),
        slots: journal_slots,
    };
    let marks = Marks::default();
    let wal = journal::recover_wal(&headers, &prepares, window, &marks, classified);
    bus.reached(&marks);
    rewrite_headers(bus, group, journal_slots, &wal.to_heal).await;
    let damaged = unreadable_slots(bus, boot, group, &wal).cloned();
    let recovered = Recovered {
        superblock: superblock.as_ref().clone(),
        damaged: damaged.collect(),
        prepares: wal.prepares,
        snapshot: read_snapshot(bus, group, &superblock.checkpoint).await,
    };
    Ok((recovered, order))
}

fn by_slot<T>(
    sectors: Vec<(u32, Sector<Block>)>,
    convert: fn(Block) -> Option<T>,
) -> VecMap<u32, Sector<T>> {
    let convert = |(index, sector): (u32, Sector<Block>)| (index, sector.and_then(convert));
    sectors.into_iter().map(convert).collect()
}

/// Returns the WAL slots on which the replica must abstain, except those that a mutation ignores.
fn unreadable_slots<'a, B: MessageBus>(
    bus: &B,
    boot: &Boot<B>,
    group: GroupId,
    wal: &'a RecoveredWal,
) -> impl Iterator<Item = &'a DamagedSlot> {
    let skips =
        move |mutation, applies: bool| applies && boot.mutation_applies(mutation, bus, group);
    let readable = move |op: Op| wal.prepares.iter().any(|prepare| prepare.header.op == op);
    let last = wal
        .prepares
        .last()
        .map_or(Op(0), |prepare| prepare.header.op);
    let slots = wal.unreadable.iter();
    slots
        .filter(move |slot| !skips(Mutation::IgnoreHeaderMismatch, readable(slot.op)))
        .filter(move |slot| !skips(Mutation::TruncateUnreadableTail, slot.op > last))
}

/// Checks the superblock against the startup configuration, before any other disk access.
fn check_config<B: MessageBus>(
    bus: &B,
    boot: &Boot<B>,
    superblock: &Superblock,
    started: ReplicaConfig,
) -> Result<(), BootError> {
    if superblock.matches_config(started)
        || boot.mutation_applies(Mutation::SkipClusterSizeCheck, bus, started.group)
    {
        return Ok(());
    }
    let disk = superblock.config();
    Err(BootError::OtherRoster { disk, started })
}

/// Reads the snapshot that a checkpoint references. `None` if it is absent or unreadable.
async fn read_snapshot<B: MessageBus>(
    bus: &B,
    group: GroupId,
    checkpoint: &Checkpoint,
) -> Option<Rc<Snapshot>> {
    if checkpoint.op() == Op(0) {
        return None;
    }
    let address = journal::address(group, Zone::Snapshots, checkpoint.place);
    let found = storage::read(bus, group, vec![address]).await.pop()?;
    found.block()?.snapshot()
}

/// Rewrites missing or corrupt redundant headers: an entry is durable only if both rings have it.
async fn rewrite_headers<B: MessageBus>(
    bus: &B,
    group: GroupId,
    journal_slots: u32,
    to_heal: &[Rc<Prepare>],
) {
    if to_heal.is_empty() {
        return;
    }
    let writes: Vec<_> = to_heal
        .iter()
        .map(|prepare| {
            let index = journal::slot(prepare.header.op, journal_slots);
            let address = journal::address(group, Zone::Headers, index);
            bus.write(address, Block::Header(Rc::clone(&prepare.header)))
        })
        .collect();
    for write in writes {
        write.await;
    }
    storage::sync(bus, group).await;
}

/// Reads every block that was ever written in a zone, with its index.
async fn read_zone<B: MessageBus>(
    bus: &B,
    group: GroupId,
    zone: Zone,
) -> Vec<(u32, Sector<Block>)> {
    let addresses = bus.addresses(journal::zone(group, zone));
    let sectors = storage::read(bus, group, addresses.clone()).await;
    let indexes = addresses.into_iter().map(journal::block_index);
    indexes.zip(sectors).collect()
}
