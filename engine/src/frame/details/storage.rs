//! A replica's memory, page cache and disk, apart, so that one sees what a kill or a power cut would leave.

use serde::Serialize;
use vsr::Replica;
use vsr::collections::sort_by_key;
use vsr::entry::{Header, Prepare};
use vsr::ids::{Checksum, Op, ReplicaId, View};
use vsr::io::Superblock;
use vsr::journal::{COPIES, Zone};
use vsr::machine::codec::pinned_text;

use crate::frame::disk::{damaged_ops, superblock_copy_view};
use crate::run::Simulation;
use crate::scenario::fault::FaultKind;
use crate::sim::disk::page_cache::Layer;

const ENTRIES_MAX: usize = 12;

/// What a replica has of one group in one place.
#[derive(Debug, Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct StorageLayer {
    name: &'static str,
    /// What a crash does to it.
    fate: &'static str,
    /// Such as `view 1`.
    view: Option<String>,
    /// The last op of an intact snapshot.
    snapshot: Option<Op>,
    /// How many entries before `entries` are not listed.
    earlier: usize,
    /// In ascending order: the last ones, and the first that is damaged or missing.
    entries: Vec<StoredEntry>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct StoredEntry {
    op: Op,
    view: Option<View>,
    checksum: Option<Checksum>,
    word: Option<String>,
    state: StoredState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
enum StoredState {
    Committed,
    Uncommitted,
    /// Without its body.
    Header,
    Missing,
    Damaged,
    /// Its slot is being overwritten, so a crash may replace or tear it.
    AtRisk,
    /// In the WAL, but no longer in the log.
    Stale,
}

impl StoredEntry {
    fn of(prepare: &Prepare, state: StoredState) -> Self {
        let word = pinned_text(&prepare.body).map(str::to_owned);
        let header = &prepare.header;
        Self {
            word,
            ..Self::without_body(header.op, Some((header.view, header.checksum)), state)
        }
    }

    fn without_body(op: Op, header: Option<(View, Checksum)>, state: StoredState) -> Self {
        let (view, checksum) = header.unzip();
        Self {
            op,
            view,
            checksum,
            word: None,
            state,
        }
    }
}

impl StorageLayer {
    fn new(
        name: &'static str,
        fate: &'static str,
        view: Option<View>,
        snapshot: Option<Op>,
        mut entries: Vec<StoredEntry>,
    ) -> Self {
        sort_by_key(&mut entries, |it| it.op);
        let mut last = entries.split_off(entries.len().saturating_sub(ENTRIES_MAX));
        let earlier = entries.len();
        let is_gap = |it: &StoredEntry| {
            matches!(
                it.state,
                StoredState::Header | StoredState::Missing | StoredState::Damaged
            )
        };
        if let Some(gap) = entries.into_iter().find(is_gap) {
            last[0] = gap;
        }
        Self {
            name,
            fate,
            view: view.map(|it| format!("view {it}")),
            snapshot,
            earlier,
            entries: last,
        }
    }
}

pub(super) fn layers(sim: &Simulation, id: ReplicaId) -> Vec<StorageLayer> {
    let (simulator, group) = (sim.simulator(), sim.selected_group());
    let state = simulator.group(id, group);
    let state = state.as_ref().map(|it| it.borrow());
    let replica = state.as_ref().map(|it| &it.replica);
    let disk = simulator.storage(id, group);
    let cache = disk.through(Layer::AfterKill);
    let [durable, cached] = [disk, cache].map(|it| it.superblock());
    let [on_disk, in_cache] =
        [disk, cache].map(|it| it.snapshot().filter(|it| it.is_intact).map(|it| it.op));
    let state_of = |header: &Header| match replica {
        Some(replica) => state_in_log(replica, header),
        None => state_in_superblock(cached.as_deref(), header),
    };

    let stored = disk.prepares();
    let mut written = Vec::new();
    for prepare in cache.prepares() {
        if Some(prepare.header.op) > in_cache && !disk.has_prepare(&prepare.header) {
            written.push(StoredEntry::of(&prepare, state_of(&prepare.header)));
        }
    }
    let mut synced = Vec::new();
    for prepare in &stored {
        let is_at_risk = disk
            .disk
            .is_being_overwritten(disk.address(prepare.header.op, Zone::Prepares));
        synced.push(StoredEntry::of(
            prepare,
            if is_at_risk {
                StoredState::AtRisk
            } else {
                state_of(&prepare.header)
            },
        ));
    }
    // Recovery needs only the prepare, so a damaged redundant header does not count.
    for damaged in damaged_ops(simulator, id, group)
        .iter()
        .filter(|it| stored.iter().all(|intact| intact.header.op != it.op))
    {
        synced.push(StoredEntry::without_body(
            damaged.op,
            damaged.header,
            StoredState::Damaged,
        ));
    }
    synced.retain(|it| Some(it.op) > on_disk);

    let cache_fate = match simulator
        .faults_of(id)
        .contains(FaultKind::PartialWriteback)
    {
        true => "partly lost in a power cut",
        false => "lost in a power cut",
    };
    let [durable_view, cached_view] = [&durable, &cached].map(|it| it.as_ref().map(|it| it.view));
    vec![
        memory(replica),
        StorageLayer::new(
            "Page cache",
            cache_fate,
            cached_view.filter(|_| cached_view != durable_view),
            in_cache.filter(|_| in_cache != on_disk),
            written,
        ),
        StorageLayer {
            view: durable_view.map(|it| view_on_disk(sim, id, it)),
            ..StorageLayer::new("Disk", "survives", None, on_disk, synced)
        },
    ]
}

/// A boot already finds a view that is in some copies of the superblock, but the replica waits for all of them.
fn view_on_disk(sim: &Simulation, id: ReplicaId, view: View) -> String {
    let copies = (0..COPIES)
        .map(|copy| superblock_copy_view(sim.simulator(), id, sim.selected_group(), copy));
    match copies.filter(|it| it.view >= Some(view)).count() {
        saved if saved < COPIES as usize => format!("view {view}, in {saved} of {COPIES} copies"),
        _ => format!("view {view}"),
    }
}

fn memory(replica: Option<&Replica>) -> StorageLayer {
    let (mut entries, mut snapshot) = (Vec::new(), None);
    if let Some(replica) = replica {
        let log = replica.log();
        snapshot = Some(log.floor().min(replica.commit_min())).filter(|it| it.0 > 0);
        for op in (log.floor().0 + 1..=log.head().0).map(Op) {
            let header = log.header(op).map(|it| (it.view, it.checksum));
            entries.push(match log.prepare(op) {
                Some(prepare) => StoredEntry::of(prepare, state_in_log(replica, &prepare.header)),
                None if header.is_some() => {
                    StoredEntry::without_body(op, header, StoredState::Header)
                }
                None => StoredEntry::without_body(op, None, StoredState::Missing),
            });
        }
    }
    StorageLayer::new(
        "Memory",
        "lost in any crash",
        replica.map(Replica::view),
        snapshot,
        entries,
    )
}

fn state_in_log(replica: &Replica, header: &Header) -> StoredState {
    let log = replica.log();
    let expected = log.held_checksum(header.op).or(log.identity(header.op));
    let is_stale = header.op > log.head() || expected.is_some_and(|it| it != header.checksum);
    stored_state(is_stale, header.op <= replica.commit_min())
}

/// The superblock lists the log as it was when its view began. Only entries of that view can follow.
fn state_in_superblock(superblock: Option<&Superblock>, header: &Header) -> StoredState {
    superblock.map_or(StoredState::Uncommitted, |superblock| {
        let is_replaced = superblock
            .suffix
            .iter()
            .any(|it| it.op == header.op && it.checksum != header.checksum);
        let is_beyond = header.op > superblock.head() && header.view < superblock.log_view;
        stored_state(is_replaced || is_beyond, header.op <= superblock.commit_max)
    })
}

fn stored_state(is_stale: bool, is_committed: bool) -> StoredState {
    match (is_stale, is_committed) {
        (true, _) => StoredState::Stale,
        (false, true) => StoredState::Committed,
        (false, false) => StoredState::Uncommitted,
    }
}
