//! The registry of the consensus groups that a replica hosts, and the catalogue of those that it
//! should host, which shard 0 reads from the metadata group. Shards, boot tasks and observers share
//! the registry, but each shard works only on its own groups.
//!
//! Shard 0 replaces the shared catalogue as a whole, and then wakes the other shards. Each shard
//! checks it after every unit of work, so it sees a change only when it is next scheduled. Until
//! then it queues messages for a new group and keeps serving a deleted one, just as if the
//! catalogue were a message in flight.
//!
//! A deleted group's data stays on disk until a durable checkpoint of the metadata group covers the
//! deletion. Before that, a crash makes the replica replay both the creation and the deletion, and
//! the recreated group must still find its votes and acks.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use crate::collections::{VecMap, VecSet};
use crate::ids::{GROUP_METADATA, GroupId, Op};
use crate::protocol::io::Durability;
use crate::shard::bus::MessageBus;
use crate::shard::group::{GroupHandle, Leases};
use crate::shard::orders::Orders;

/// The groups hosted by one incarnation of a replica. This in-memory state is lost in a crash.
pub struct Host<B: MessageBus> {
    /// Sorted by id. A vector suffices, because groups are few and lookups are frequent.
    groups: RefCell<Vec<Rc<GroupHandle<B>>>>,
    /// The groups that are being read from disk or formatted.
    opening: RefCell<VecSet<GroupId>>,
    /// The groups that have data on disk, whether or not they are hosted.
    stored: RefCell<VecMap<GroupId, StoredGroup>>,
    changes: Cell<u64>,
    catalogue: RefCell<Option<Rc<Catalogue>>>,
    /// The stable commit number of the metadata group.
    stable_commit: Cell<Op>,
    pub(super) orders: Cell<Orders>,
    /// How often `orders` has changed. A pump compares this around every input.
    pub(super) orders_given: Cell<u64>,
}

/// Tracks when a group's disk space can be freed.
#[derive(Default)]
struct StoredGroup {
    /// The tasks that are writing to the group's storage.
    writers: Leases,
    /// The metadata op at which the group was first seen to be deleted, so at or after the
    /// deletion.
    deleted_by: Option<Op>,
}

/// The topic partitions that exist after a given op of the metadata group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Catalogue {
    /// The last executed metadata op.
    pub op: Op,
    /// The existing topic partitions, with their durability levels.
    pub alive: BTreeMap<GroupId, Durability>,
}

impl Catalogue {
    /// Returns whether the group was created at or before `self.op` and has since been deleted.
    #[must_use]
    pub(crate) fn is_deleted(&self, id: GroupId) -> bool {
        id != GROUP_METADATA && !self.alive.contains_key(&id) && id.created_by() <= self.op
    }
}

/// The group cannot be removed, because a task still holds a lease on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StillHeld;

impl<B: MessageBus> Default for Host<B> {
    fn default() -> Self {
        Self {
            groups: RefCell::default(),
            opening: RefCell::default(),
            stored: RefCell::default(),
            changes: Cell::new(0),
            catalogue: RefCell::default(),
            stable_commit: Cell::default(),
            orders: Cell::default(),
            orders_given: Cell::new(0),
        }
    }
}

impl<B: MessageBus> Host<B> {
    /// Starts hosting a group, replacing any hosted group with the same id.
    pub(crate) fn add(&self, group: GroupHandle<B>) {
        let mut stored = self.stored.borrow_mut();
        stored.entry(group.id()).or_default().writers = group.writers().clone();
        drop(stored);
        let mut groups = self.groups.borrow_mut();
        groups.retain(|known| known.id() != group.id());
        let index = groups.partition_point(|known| known.id() < group.id());
        groups.insert(index, Rc::new(group));
        self.changes.set(self.changes.get() + 1);
    }

    /// Records the groups that were found on disk at boot, whether or not they can be opened.
    pub(crate) fn record_found_on_disk(&self, groups: &[GroupId]) {
        let mut stored = self.stored.borrow_mut();
        for &id in groups {
            stored.insert(id, StoredGroup::default());
        }
    }

    /// Marks a group as being opened. Returns false if it is already hosted, another task is
    /// opening it, or it was deleted. A deleted group must not be served again just because its
    /// data is still on disk.
    pub fn begin_open(&self, id: GroupId) -> bool {
        let is_gone = self.catalogue().is_some_and(|known| known.is_deleted(id));
        !is_gone && !self.hosts(id) && self.opening.borrow_mut().insert(id)
    }

    /// Marks the opening of a group as finished. This counts as a change even if the group is not
    /// hosted, so that a shard whose own attempt was refused meanwhile tries again.
    pub(crate) fn finish_open(&self, id: GroupId) {
        self.opening.borrow_mut().remove(&id);
        self.changes.set(self.changes.get() + 1);
    }

    /// Stops hosting a group.
    ///
    /// # Errors
    /// Fails if a task still holds a lease on the group.
    pub fn remove(&self, id: GroupId) -> Result<(), StillHeld> {
        let mut groups = self.groups.borrow_mut();
        let Some(index) = groups.iter().position(|group| group.id() == id) else {
            return Ok(());
        };
        if groups[index].is_held() {
            return Err(StillHeld);
        }
        groups.remove(index);
        self.changes.set(self.changes.get() + 1);
        Ok(())
    }

    /// Removes and returns the deleted groups whose disk space can be freed, given the metadata
    /// group's durable `checkpoint`. The flag is true if further groups qualify but are still in
    /// use.
    pub fn take_reclaimable(&self, checkpoint: Op) -> (Vec<GroupId>, bool) {
        let Some(catalogue) = self.catalogue() else {
            return (Vec::new(), false);
        };
        let mut has_pending = false;
        let mut free = Vec::new();
        self.stored.borrow_mut().retain(|&id, stored| {
            if !catalogue.is_deleted(id) {
                return true;
            }
            if checkpoint < *stored.deleted_by.get_or_insert(catalogue.op) {
                return true;
            }
            let is_used = self.hosts(id) || self.opening.borrow().contains(&id);
            if is_used || stored.writers.is_held() {
                has_pending = true;
                return true;
            }
            free.push(id);
            false
        });
        (free, has_pending)
    }

    /// Returns the catalogue that shard 0 last published, if any.
    #[must_use]
    pub fn catalogue(&self) -> Option<Rc<Catalogue>> {
        self.catalogue.borrow().clone()
    }

    /// Replaces the catalogue. Only shard 0 calls this.
    pub fn publish(&self, catalogue: Catalogue) {
        *self.catalogue.borrow_mut() = Some(Rc::new(catalogue));
    }

    /// Records the metadata group's stable commit number, and returns whether it is new. Only shard 0 calls this.
    pub(super) fn publish_stable_commit(&self, op: Op) -> bool {
        let is_new = self.stable_commit.replace(op) != op;
        self.changes.set(self.changes.get() + u64::from(is_new));
        is_new
    }

    /// Returns whether the group's creation is stable. Until then the replica must not open it, because it
    /// would not know after a wipe that it had.
    pub fn is_creation_stable(&self, id: GroupId) -> bool {
        id.created_by() <= self.stable_commit.get()
    }

    #[must_use]
    pub fn get(&self, id: GroupId) -> Option<Rc<GroupHandle<B>>> {
        let groups = self.groups.borrow();
        groups.iter().find(|group| group.id() == id).cloned()
    }

    /// Calls `inspect` on the group if it is hosted.
    #[inline]
    pub fn with_group<T>(
        &self,
        id: GroupId,
        inspect: impl FnOnce(&GroupHandle<B>) -> T,
    ) -> Option<T> {
        let groups = self.groups.borrow();
        let found = groups.iter().find(|group| group.id() == id);
        found.map(|group| inspect(group))
    }

    #[must_use]
    pub fn hosts(&self, id: GroupId) -> bool {
        self.groups.borrow().iter().any(|group| group.id() == id)
    }

    /// Returns the hosted groups in id order, so the metadata group comes first.
    #[must_use]
    pub fn all(&self) -> Vec<Rc<GroupHandle<B>>> {
        self.groups.borrow().clone()
    }

    /// Returns a counter that increases whenever the set of groups may have changed, for caching.
    #[must_use]
    pub(crate) fn changes(&self) -> u64 {
        self.changes.get()
    }
}
