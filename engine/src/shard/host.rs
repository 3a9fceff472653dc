//! The groups that a replica hosts, and those that it is to host as shard 0 last read them from the
//! metadata group. Shared by its shards, the tasks that boot groups, and those who look at them. Each
//! shard's pump works on its own groups alone. Must never know what a group does.
//!
//! The catalogue is shared rather than sent: shard 0 puts a new one in place of the old, whole, and
//! tells the others that there is one. Each compares it with what it last saw after each thing it does,
//! so it learns of a change when the scheduler next lets it do something. Until then it parks frames for
//! a group that shard 0 knows of, and serves one that shard 0 knows deleted, as if a message were on its
//! way.
//!
//! A deleted group is hosted no more, and its disk stays until a durable checkpoint of the metadata group
//! contains the deletion. Before that a crash makes the replica execute creation and deletion again, and it
//! must find what it promised; from then on it can execute neither.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use crate::collections::{VecMap, VecSet};
use crate::ids::{GROUP_METADATA, GroupId, Op};
use crate::shard::bus::MessageBus;
use crate::shard::group::{GroupHandle, Leases};
use crate::vsr::io::Durability;

/// The groups of one life of a replica. A crash takes it along.
pub struct Host<B: MessageBus> {
    /// Ascending. They are few, and asked for all the time.
    groups: RefCell<Vec<Rc<GroupHandle<B>>>>,
    /// Groups whose disks are being read or formatted.
    coming: RefCell<VecSet<GroupId>>,
    /// Groups that have something on disk, hosted or not.
    stored: RefCell<VecMap<GroupId, Stored>>,
    changes: Cell<u64>,
    catalogue: RefCell<Option<Rc<Catalogue>>>,
}

/// What is known of a group on disk.
#[derive(Default)]
struct Stored {
    /// Tasks that write there.
    writers: Leases,
    /// The first catalogue that listed it no more: the deletion is that op or an earlier one.
    gone_by: Option<Op>,
}

/// The partitions that there are once an op of the metadata group is executed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Catalogue {
    /// The op.
    pub op: Op,
    /// The partitions.
    pub alive: BTreeMap<GroupId, Durability>,
}

impl Catalogue {
    /// Whether a group once was there and is no more.
    #[must_use]
    pub fn is_gone(&self, id: GroupId) -> bool {
        id != GROUP_METADATA && !self.alive.contains_key(&id) && id.made_by() <= self.op
    }
}

/// A task holds the group: it cannot be taken away under it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StillHeld;

impl<B: MessageBus> Default for Host<B> {
    fn default() -> Self {
        Self {
            groups: RefCell::default(),
            coming: RefCell::default(),
            stored: RefCell::default(),
            changes: Cell::new(0),
            catalogue: RefCell::default(),
        }
    }
}

impl<B: MessageBus> Host<B> {
    /// Takes a group in.
    pub fn add(&self, group: GroupHandle<B>) {
        let mut stored = self.stored.borrow_mut();
        stored.entry(group.id()).or_default().writers = group.writers().clone();
        drop(stored);
        let mut groups = self.groups.borrow_mut();
        groups.retain(|known| known.id() != group.id());
        let place = groups.partition_point(|known| known.id() < group.id());
        groups.insert(place, Rc::new(group));
        self.changes.set(self.changes.get() + 1);
    }

    /// Says which groups a boot found on disk, whether or not they can be opened.
    pub fn found(&self, groups: &[GroupId]) {
        let mut stored = self.stored.borrow_mut();
        for &id in groups {
            stored.insert(id, Stored::default());
        }
    }

    /// Says that a task brings a group up; false where it is hosted, another task is at it, or it was
    /// deleted: that a disk still holds it is no reason to serve it again.
    pub fn begin(&self, id: GroupId) -> bool {
        let is_gone = self.catalogue().is_some_and(|known| known.is_gone(id));
        !is_gone && !self.hosts(id) && self.coming.borrow_mut().insert(id)
    }

    /// Says that the task is done. Where it found nothing to host, somebody who knows more of the group may
    /// have been turned away meanwhile, and has to look again.
    pub fn end(&self, id: GroupId) {
        self.coming.borrow_mut().remove(&id);
        self.changes.set(self.changes.get() + 1);
    }

    /// Takes a group away.
    ///
    /// # Errors
    /// Where a task holds it across an await: who removes must have waited for that.
    pub fn remove(&self, id: GroupId) -> Result<(), StillHeld> {
        let mut groups = self.groups.borrow_mut();
        let Some(place) = groups.iter().position(|group| group.id() == id) else {
            return Ok(());
        };
        if groups[place].is_held() {
            return Err(StillHeld);
        }
        groups.remove(place);
        self.changes.set(self.changes.get() + 1);
        Ok(())
    }

    /// The deleted groups whose disks nobody needs, once the metadata group's `checkpoint` is durable;
    /// they are taken for free. And whether others are only waited for.
    pub fn take_free(&self, checkpoint: Op) -> (Vec<GroupId>, bool) {
        let Some(catalogue) = self.catalogue() else {
            return (Vec::new(), false);
        };
        let mut is_awaited = false;
        let mut free = Vec::new();
        self.stored.borrow_mut().retain(|&id, stored| {
            if !catalogue.is_gone(id) {
                return true;
            }
            if checkpoint < *stored.gone_by.get_or_insert(catalogue.op) {
                return true;
            }
            let is_used = self.hosts(id) || self.coming.borrow().contains(&id);
            if is_used || stored.writers.are_out() {
                is_awaited = true;
                return true;
            }
            free.push(id);
            false
        });
        (free, is_awaited)
    }

    /// What shard 0 last read, if it has.
    #[must_use]
    pub fn catalogue(&self) -> Option<Rc<Catalogue>> {
        self.catalogue.borrow().clone()
    }

    /// Puts what shard 0 reads now in place of what it read before.
    pub fn publish(&self, catalogue: Catalogue) {
        *self.catalogue.borrow_mut() = Some(Rc::new(catalogue));
    }

    /// A group, where it is hosted.
    #[must_use]
    pub fn get(&self, id: GroupId) -> Option<Rc<GroupHandle<B>>> {
        let groups = self.groups.borrow();
        groups.iter().find(|group| group.id() == id).cloned()
    }

    /// What is seen of a group, where it is hosted.
    pub fn look_at<T>(&self, id: GroupId, look: impl FnOnce(&GroupHandle<B>) -> T) -> Option<T> {
        let groups = self.groups.borrow();
        let found = groups.iter().find(|group| group.id() == id);
        found.map(|group| look(group))
    }

    /// Whether a group is hosted.
    #[must_use]
    pub fn hosts(&self, id: GroupId) -> bool {
        self.groups.borrow().iter().any(|group| group.id() == id)
    }

    /// The groups hosted, ascending: metadata first.
    #[must_use]
    pub fn all(&self) -> Vec<Rc<GroupHandle<B>>> {
        self.groups.borrow().clone()
    }

    /// How often the groups changed: who keeps a list of them asks again when this has moved.
    #[must_use]
    pub fn changes(&self) -> u64 {
        self.changes.get()
    }
}
