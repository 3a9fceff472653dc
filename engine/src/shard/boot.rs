//! Bringing up a group of a replica: from its disk, read the superblock and both rings and let the core decide;
//! or formatted, or rebuilt; then host it. Must never decide what a block is worth.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use crate::collections::VecMap;
use crate::ids::{GROUP_METADATA, GroupId, Incarnation, Op, View};
use crate::journal::{
    self, Block, COPIES, Rings, Sector, Unopenable, Unreadable, Window, Zone, open_superblock,
    write_order,
};
use crate::machine::{Genesis, Machine};
use crate::prng::{Purpose, Rng};
use crate::shard::bus::MessageBus;
use crate::shard::front::Front;
use crate::shard::group::{Group, GroupHandle};
use crate::shard::host::Host;
use crate::shard::mesh::Mesh;
use crate::shard::storage;
use crate::vsr::events::host_note::{HostNote, Newcomer};
use crate::vsr::events::note::Note;
use crate::vsr::io::{Checkpoint, Durability, Superblock};
use crate::vsr::message::{Header, Prepare};
use crate::vsr::mutation::{Mutation, Rules};
use crate::vsr::sync::snapshot::Snapshot;
use crate::vsr::{Context, DamagedSlot, Recovered, Replica, Roster};

// A path of an earlier release.
#[doc(hidden)]
pub use super::start::{boot_and_run, start_pumps};

/// What a replica boots with.
pub struct Boot<B: MessageBus> {
    /// Whose part it is in the metadata group; in the others it is the same but for the group.
    pub roster: Roster,
    /// Knobs, and rules that are off; acts change them while the replica runs.
    pub rules: RefCell<Rules>,
    /// The seed of back-off jitter.
    pub jitter_seed: Cell<u64>,
    /// Its new life.
    pub life: Incarnation,
    /// What the metadata group's log begins with.
    pub genesis: Genesis,
    /// Messages that a partition keeps.
    pub retention: u32,
    /// Its shards, and the lanes into each one's pump.
    pub mesh: Rc<Mesh>,
    /// Where groups are put once they are up.
    pub host: Rc<Host<B>>,
    /// Who of the clients is let in; nothing where all are.
    pub front: Option<Rc<Front>>,
}

/// The back-off jitter of a replica in a group for one life.
#[must_use]
pub fn jitter(seed: u64, roster: Roster, life: Incarnation) -> Rng {
    let key = [
        roster.group.0 << 8 | u64::from(roster.replica.0),
        u64::from(life.0),
    ];
    Rng::keyed(seed, Purpose::Jitter, key)
}

/// Why a group does not come up from its disk.
#[derive(Clone, Copy, Debug)]
enum NotBooted {
    /// No superblock can be opened.
    Unopenable(Unopenable),
    /// The superblock is another roster's.
    OtherRoster { disk: Roster, started: Roster },
}

impl From<Unopenable> for NotBooted {
    fn from(unopenable: Unopenable) -> Self {
        Self::Unopenable(unopenable)
    }
}

/// Hosts a group, unless it is hosted, on its way or deleted: from its disk, or where that holds nothing of it,
/// formatted as the catalogue says; what a disk does not tell and no catalogue told yet has to wait
/// for it. Whether nothing is wrong with the disk.
pub async fn bring_up<B: MessageBus>(
    bus: &B,
    boot: &Boot<B>,
    id: GroupId,
    catalogued: Option<Durability>,
) -> bool {
    if !boot.host.begin(id) {
        return true;
    }
    let outcome = boot_group(bus, boot, id).await;
    let is_well = match outcome {
        Ok(()) => true,
        // An operator's mistake, and no fault of the replica: it stays down.
        Err(NotBooted::OtherRoster { disk, started }) => {
            let note = HostNote::OtherRoster { disk, started };
            bus.note(id, Note::Hosting(note));
            false
        }
        // The metadata group is formatted before its replica ever starts: its disk was wiped, perhaps
        // by a crash in the middle of the first write after that.
        Err(NotBooted::Unopenable(_)) if id == GROUP_METADATA && is_blank(bus, id) => {
            rebuild_group(bus, boot, id, Durability::Persisted).await;
            true
        }
        // A crash may have torn the format: nothing was said in the group's name before that was
        // durable. What the disk does not tell the catalogue will.
        Err(NotBooted::Unopenable(_)) if id != GROUP_METADATA && is_blank(bus, id) => {
            match catalogued {
                Some(durability) if may_have_served(boot, id) => {
                    rebuild_group(bus, boot, id, durability).await;
                }
                Some(durability) => found_group(bus, boot, id, durability).await,
                None => {}
            }
            true
        }
        Err(NotBooted::Unopenable(unopenable)) => {
            not_found(bus, id, unopenable);
            false
        }
    };
    boot.host.end(id);
    boot.mesh.mailbox_of(id).push_news();
    is_well
}

/// Whether nothing was ever journaled for a group.
fn is_blank<B: MessageBus>(bus: &B, group: GroupId) -> bool {
    let zones = [Zone::Prepares, Zone::Headers, Zone::Snapshots];
    let mut zones = zones.into_iter().map(|zone| journal::zone(group, zone));
    zones.all(|zone| bus.addresses(zone).is_empty())
}

/// Whether a life that ended with its disk may have served a group: as long as the metadata group is
/// not rebuilt, and afterwards if the group was made by an op up to the head that it was rebuilt to.
/// That life executed none but committed ops, and that head lies at or above all of those.
fn may_have_served<B: MessageBus>(boot: &Boot<B>, id: GroupId) -> bool {
    let Some(metadata) = boot.host.get(GROUP_METADATA) else {
        return true;
    };
    let group = metadata.group().borrow();
    let replica = &group.replica;
    let is_of_then = |rebuilt| id.made_by() <= rebuilt;
    replica.is_rebuilding() || replica.rebuilt().is_some_and(is_of_then)
}

/// Claims room for the rings and superblock of a group that the disk holds nothing of. Whether there is
/// some: a group that is deleted meanwhile waits no longer.
async fn make_room_for<B: MessageBus>(bus: &B, boot: &Boot<B>, id: GroupId) -> bool {
    let is_needed = || {
        let catalogue = boot.host.catalogue();
        catalogue.is_none_or(|catalogue| !catalogue.is_gone(id))
    };
    let range = journal::everything_of(id);
    storage::make_room(bus, id, range, Newcomer::Group, is_needed).await
}

/// Hosts a group of which a wiped disk holds nothing: others must give it back. A group made on the
/// way is no exception, since a former life may have acked in it.
async fn rebuild_group<B: MessageBus>(
    bus: &B,
    boot: &Boot<B>,
    id: GroupId,
    durability: Durability,
) {
    if !make_room_for(bus, boot, id).await {
        return;
    }
    let roster = Roster {
        group: id,
        ..boot.roster
    };
    let group = make_group(bus, boot, roster, |jitter, context| {
        let rules = boot.rules.borrow().clone();
        Replica::boot_wiped(roster, rules, (boot.life, durability), jitter, context)
    });
    host_group(bus, boot, id, group);
}

/// Formats the disk for a group that was created while the cluster runs, and starts it: in view 0,
/// with log_view 0, however late its creation was learnt of. Its log is the floor, not a canonical one.
async fn found_group<B: MessageBus>(bus: &B, boot: &Boot<B>, id: GroupId, durability: Durability) {
    if !make_room_for(bus, boot, id).await {
        return;
    }
    let roster = Roster {
        group: id,
        ..boot.roster
    };
    let mutation = Mutation::FreshLogIsCurrent;
    let is_off = boot.rules.borrow().mutations.contains(mutation);
    let metadata = boot.host.get(GROUP_METADATA).filter(|_| is_off);
    let view = metadata.map_or(View(0), |metadata| metadata.group().borrow().replica.view());
    if view > View(0) {
        bus.note(id, Note::Mutated { mutation });
    }
    let superblock = Superblock {
        durability,
        view,
        log_view: view,
        ..Replica::format(roster)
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
    bus.note(id, Note::Hosting(HostNote::Founded));
    start_group(bus, boot, roster, superblock);
}

/// Hosts a group whose disk was just formatted.
pub fn start_group<B: MessageBus>(bus: &B, boot: &Boot<B>, roster: Roster, superblock: Superblock) {
    let group = make_group(bus, boot, roster, |jitter, context| {
        let rules = boot.rules.borrow().clone();
        Replica::start(roster, rules, superblock, jitter, context)
    });
    host_group(bus, boot, roster.group, group);
}

/// A group's replica and machine, with what the former had to say as it came up.
fn make_group<B: MessageBus>(
    bus: &B,
    boot: &Boot<B>,
    roster: Roster,
    start: impl FnOnce(Rng, &mut Context<'_>) -> Replica,
) -> Group {
    let mut machine = Machine::new(roster.group, &boot.genesis, boot.retention);
    let mut effects = Vec::new();
    let mut context = Context {
        now_ticks: bus.ticks(),
        now_micros: bus.realtime_micros(),
        machine: &mut machine,
        effects: &mut effects,
    };
    let replica = start(
        jitter(boot.jitter_seed.get(), roster, boot.life),
        &mut context,
    );
    Group::new(replica, machine, effects)
}

fn host_group<B: MessageBus>(bus: &B, boot: &Boot<B>, id: GroupId, group: Group) {
    let mailbox = Rc::clone(boot.mesh.mailbox_of(id));
    let group = Rc::new(RefCell::new(group));
    boot.host.add(GroupHandle::new(group, mailbox, bus.clone()));
}

fn not_found<B: MessageBus>(bus: &B, group: GroupId, unopenable: Unopenable) {
    let rule = match unopenable {
        Unopenable::NotFound => "the disk must have a superblock",
        Unopenable::QuorumLost => "two superblock copies must agree",
    };
    bus.note(group, Note::RuleBroken { rule, op: Op(0) });
}

async fn boot_group<B: MessageBus>(bus: &B, boot: &Boot<B>, id: GroupId) -> Result<(), NotBooted> {
    let roster = Roster {
        group: id,
        ..boot.roster
    };
    let (found, order) = read_disk(bus, boot, roster).await?;
    let group = make_group(bus, boot, roster, |jitter, context| {
        let rules = boot.rules.borrow().clone();
        Replica::boot(roster, rules, found, jitter, context)
    });
    host_group(bus, boot, id, group.with_superblock_order(order));
    Ok(())
}

/// What the disk gives back, and the order in which copies of the superblock are written from now on.
async fn read_disk<B: MessageBus>(
    bus: &B,
    boot: &Boot<B>,
    roster: Roster,
) -> Result<(Recovered, [u32; COPIES as usize]), NotBooted> {
    let group = roster.group;
    let copies = read_zone(bus, group, Zone::Superblock).await;
    let mut by_place: [Sector<Rc<Superblock>>; COPIES as usize] =
        std::array::from_fn(|_| Sector::Empty);
    for (place, sector) in copies {
        if let Some(copy) = by_place.get_mut(place as usize) {
            *copy = sector.and_then(Block::superblock);
        }
    }
    let superblock = open_superblock(&by_place)?;
    check_roster(bus, boot, &superblock, roster)?;
    let journal_slots = boot.rules.borrow().knobs.journal_slots;
    let order = write_order(&by_place, &superblock);
    let prepares = read_zone(bus, group, Zone::Prepares).await;
    let headers = read_zone(bus, group, Zone::Headers).await;
    let prepares: VecMap<u32, Sector<Rc<Prepare>>> = prepares
        .into_iter()
        .map(|(place, sector)| (place, sector.and_then(Block::prepare)))
        .collect();
    let headers: VecMap<u32, Sector<Rc<Header>>> = headers
        .into_iter()
        .map(|(place, sector)| (place, sector.and_then(Block::header)))
        .collect();
    let window = Window {
        checkpoint: superblock.checkpoint.op(),
        slots: journal_slots,
    };
    let rings = journal::recover_slots(&headers, &prepares, window);
    heal_headers(bus, group, journal_slots, &rings.to_heal).await;
    let unreadable = unreadable(bus, boot, group, &rings);
    let damaged = unreadable.map(|slot| DamagedSlot {
        op: slot.op,
        header: slot.header.clone(),
    });
    let recovered = Recovered {
        superblock: superblock.as_ref().clone(),
        damaged: damaged.collect(),
        prepares: rings.prepares,
        snapshot: read_snapshot(bus, group, &superblock.checkpoint).await,
    };
    Ok((recovered, order))
}

/// The slots of which nothing may be said, by the rules in force.
fn unreadable<'a, B: MessageBus>(
    bus: &B,
    boot: &Boot<B>,
    group: GroupId,
    rings: &'a Rings,
) -> impl Iterator<Item = &'a Unreadable> {
    let mutations = boot.rules.borrow().mutations;
    let skips = move |mutation, applies: bool| {
        let is_off = applies && mutations.contains(mutation);
        if is_off {
            bus.note(group, Note::Mutated { mutation });
        }
        is_off
    };
    let readable = move |op: Op| rings.prepares.iter().any(|prepare| prepare.header.op == op);
    let last = rings
        .prepares
        .last()
        .map_or(Op(0), |prepare| prepare.header.op);
    let slots = rings.unreadable.iter();
    slots
        .filter(move |slot| !skips(Mutation::OneRingIsEnough, readable(slot.op)))
        .filter(move |slot| !skips(Mutation::TornTailIsCut, slot.op > last))
}

/// Before anything else is read, let alone written: a disk is nobody's but its own roster's.
fn check_roster<B: MessageBus>(
    bus: &B,
    boot: &Boot<B>,
    superblock: &Superblock,
    started: Roster,
) -> Result<(), NotBooted> {
    if superblock.is_for(started) {
        return Ok(());
    }
    let mutation = Mutation::AnyRoster;
    if boot.rules.borrow().mutations.contains(mutation) {
        bus.note(started.group, Note::Mutated { mutation });
        return Ok(());
    }
    let disk = superblock.roster();
    Err(NotBooted::OtherRoster { disk, started })
}

/// What stands in the place that a checkpoint names, where that can be read.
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

/// Writes again the headers that a crash took: an entry counts as synced only in both rings.
async fn heal_headers<B: MessageBus>(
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
            let place = journal::slot(prepare.header.op, journal_slots);
            let address = journal::address(group, Zone::Headers, place);
            bus.write(address, Block::Header(Rc::clone(&prepare.header)))
        })
        .collect();
    for write in writes {
        write.await;
    }
    storage::sync(bus, group).await;
}

/// What stands in a zone, by place; places where nothing was ever written are left out.
async fn read_zone<B: MessageBus>(
    bus: &B,
    group: GroupId,
    zone: Zone,
) -> Vec<(u32, Sector<Block>)> {
    let addresses = bus.addresses(journal::zone(group, zone));
    let sectors = storage::read(bus, group, addresses.clone()).await;
    let places = addresses.into_iter().map(journal::place);
    places.zip(sectors).collect()
}
