//! One consensus group on a shard: the protocol core, its state machine, and the tasks that perform
//! its effects.
//!
//! This module decides only the order of writes. Each WAL slot has at most one write in flight, and
//! no WAL write starts during a superblock write. An entry of a new view's log therefore never
//! overwrites an old one before that view is durable.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use crate::collections::VecMap;
use crate::ids::{Checksum, ClientId, GroupId, Incarnation, Op, Process, ReplicaId, View};
use crate::journal::{self, Block, COPIES, Sector, Zone};
use crate::machine::Machine;
use crate::protocol::awaited::PeerWait;
use crate::protocol::events::host::Allocation;
use crate::protocol::events::mark::{Mark, Marks};
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::io::{Effect, Input, Superblock};
use crate::protocol::message::{Frame, Message, Prepare};
use crate::protocol::mutation::{Mutation, Mutations};
use crate::protocol::step::ReplicaStep;
use crate::protocol::sync::snapshot::Snapshot;
use crate::protocol::{Context, Replica};
use crate::shard::bus::{MessageBus, Task};
use crate::shard::mailbox::{Completion, Mailbox};
use crate::shard::observed::{DiskWork, Observation, Observed};
use crate::shard::storage;
use crate::shard::task::{TaskKind, busy_waiting, holding_lease};
use crate::shard::volatile_offsets::VolatileOffsets;

/// The state of one consensus group. It is borrowed to handle one input, never across an await.
pub struct Group {
    pub replica: Replica,
    pub machine: Machine,
    /// The consumer offsets that are kept outside the log.
    pub(super) volatile_offsets: VolatileOffsets,
    /// Whether the group has handled an input since the last call to `take_changed`.
    has_changed: bool,
    writes: Writes,
    superblock_order: [u32; COPIES as usize],
    effects: Vec<Effect>,
    /// What the observer was last told that the replica awaits.
    reported_wait: Option<(PeerWait, View)>,
}

/// A group's in-flight and queued disk writes.
#[derive(Default)]
struct Writes {
    /// The in-flight WAL writes, by slot index.
    slots: VecMap<u32, SlotWrite>,
    /// The number of snapshot writes in flight.
    snapshots: u32,
    /// The number of superblock writes in flight.
    superblocks: u32,
    /// The prepares whose writes are queued until no superblock write is in flight.
    waiting: Vec<Rc<Prepare>>,
    /// The last configuration for which this process has cleared the WAL's corrupt slots.
    cleared_for: View,
}

impl Writes {
    /// Whether a superblock is a new member's first, since it entered its configuration or restarted before joining a view.
    fn take_wal_clearing(&mut self, superblock: &Superblock) -> bool {
        let base = superblock.view.base();
        superblock.has_just_entered()
            && (base.members(superblock.replica_count)).contains(superblock.replica)
            && std::mem::replace(&mut self.cleared_for, base) != base
    }

    /// Drops any queued write to a slot, so that it cannot overwrite a newer write.
    fn cancel_queued(&mut self, slot: u32, slot_count: u32, marks: &Marks) {
        let waiting = self.waiting.len();
        self.waiting
            .retain(|queued| journal::slot(queued.header.op, slot_count) != slot);
        marks.hit_if(self.waiting.len() < waiting, Mark::WaitingWriteReplaced);
        if let Some(write) = self.slots.get_mut(&slot) {
            let was_queued = write.next.take().is_some();
            marks.hit_if(
                was_queued && self.superblocks > 0,
                Mark::QueuedWriteOvertaken,
            );
        }
    }
}

/// The in-flight write to one WAL slot.
struct SlotWrite {
    op: Op,
    /// The next prepare to write to the same slot.
    next: Option<Rc<Prepare>>,
}

/// A shared handle to a hosted group, used by its shard and by observers.
pub struct GroupHandle<B: MessageBus> {
    id: GroupId,
    group: Rc<RefCell<Group>>,
    mailbox: Rc<Mailbox>,
    bus: B,
    leases: Leases,
    writers: Leases,
}

/// Counts the tasks that need a resource to stay alive.
#[derive(Clone, Debug, Default)]
pub struct Leases(Rc<Cell<u32>>);

/// A guard that keeps a resource alive until it is dropped.
pub struct Lease(Leases);

impl Leases {
    #[must_use]
    pub fn take(&self) -> Lease {
        self.0.set(self.0.get() + 1);
        Lease(self.clone())
    }

    #[must_use]
    pub(crate) fn is_held(&self) -> bool {
        self.0.get() > 0
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        let Leases(count) = &self.0;
        count.set(count.get() - 1);
    }
}

impl Group {
    /// Wraps a newly started replica. `effects` are its startup effects, yet to be performed.
    #[must_use]
    pub(crate) fn new(replica: Replica, machine: Machine, effects: Vec<Effect>) -> Self {
        Self {
            replica,
            machine,
            volatile_offsets: VolatileOffsets::default(),
            has_changed: true,
            writes: Writes::default(),
            superblock_order: [0, 1, 2, 3],
            effects,
            reported_wait: None,
        }
    }

    /// Sets the order in which the superblock copies are overwritten, two at a time.
    #[must_use]
    pub(crate) fn with_superblock_order(mut self, order: [u32; COPIES as usize]) -> Self {
        self.superblock_order = order;
        self
    }

    /// Builds a frame from this replica to a client.
    pub(super) fn client_frame(&self, client: ClientId, message: Message) -> Frame {
        let config = self.replica.config();
        Frame {
            group: config.group,
            from: Process::Replica(config.replica),
            to: Process::Client(client),
            replica_count: config.replica_count,
            view: self.replica.view(),
            incarnation: self.replica.incarnation(),
            message,
        }
    }

    /// Returns whether the group's state may have changed since the last call.
    pub fn take_changed(&mut self) -> bool {
        std::mem::take(&mut self.has_changed)
    }

    /// Returns the ops whose WAL writes are queued or in flight, which a power loss could lose now.
    pub fn unsynced_ops(&self) -> impl Iterator<Item = Op> + '_ {
        let of = |prepare: &Rc<Prepare>| prepare.header.op;
        let slots = self.writes.slots.values();
        let in_flight = slots.flat_map(move |it| [Some(it.op), it.next.as_ref().map(of)]);
        in_flight
            .flatten()
            .chain(self.writes.waiting.iter().map(of))
    }

    #[must_use]
    pub fn writes_pending(&self) -> usize {
        let writes = &self.writes;
        let others = writes.superblocks + writes.snapshots;
        writes.slots.len() + writes.waiting.len() + others as usize
    }
}

impl<B: MessageBus> GroupHandle<B> {
    /// Creates a handle and performs the group's startup effects.
    #[must_use]
    pub(crate) fn new(group: Rc<RefCell<Group>>, mailbox: Rc<Mailbox>, bus: B) -> Self {
        let id = group.borrow().replica.config().group;
        if bus.is_observed() {
            group.borrow_mut().replica.start_observing();
        }
        let handle = Self {
            id,
            group,
            mailbox,
            bus,
            leases: Leases::default(),
            writers: Leases::default(),
        };
        handle.bus.changed();
        handle.perform_effects();
        handle
    }

    #[must_use]
    pub(crate) fn id(&self) -> GroupId {
        self.id
    }

    /// Prevents the group's removal until the lease is dropped, for a task that awaits.
    #[must_use]
    pub fn lease(&self) -> Lease {
        self.leases.take()
    }

    #[must_use]
    pub(crate) fn is_held(&self) -> bool {
        self.leases.is_held()
    }

    /// Returns the leases of the tasks writing to the group's storage, which may outlive the group.
    #[must_use]
    pub fn writers(&self) -> &Leases {
        &self.writers
    }

    #[must_use]
    pub fn group(&self) -> &Rc<RefCell<Group>> {
        &self.group
    }

    /// Returns a lower bound on the tick at which the group's next timer fires.
    #[must_use]
    pub(crate) fn next_due(&self) -> u64 {
        let replica = &self.group.borrow().replica;
        if replica.is_halted() {
            return u64::MAX;
        }
        replica.timers().next_due()
    }

    /// Passes one input to the replica and performs its effects. Returns whether there were any.
    pub(crate) fn handle(&self, input: Input) -> bool {
        self.bus.changed();
        {
            let group = &mut *self.group.borrow_mut();
            group.has_changed = true;
            let mut context = Context {
                now_ticks: self.bus.ticks(),
                now_micros: self.bus.realtime_micros(),
                machine: &mut group.machine,
                effects: &mut group.effects,
            };
            if self.bus.checks_steps() {
                self.bus
                    .check_step(&ReplicaStep::take(&mut group.replica, input, &mut context));
            } else {
                group.replica.handle(input, &mut context);
            }
            if let Some(facts) = group.replica.take_facts() {
                for fact in facts {
                    self.bus
                        .observe(self.id, Observation(Observed::Replica(fact)));
                }
                let wait = group
                    .replica
                    .peer_wait()
                    .map(|wait| (wait, group.replica.view()));
                if std::mem::replace(&mut group.reported_wait, wait) != wait {
                    self.bus
                        .observe(self.id, Observation(Observed::Awaits(wait)));
                }
            }
            if group.effects.is_empty() {
                self.bus.reached(&group.replica.marks);
                return false;
            }
        }
        self.perform_effects();
        true
    }

    /// Reports a disk completion to the replica, and starts the writes queued behind it.
    pub(crate) fn complete(&self, completion: Completion) {
        match completion {
            Completion::Prepare { op, checksum, .. } => {
                let next = {
                    let group = &mut *self.group.borrow_mut();
                    let slot = journal::slot(op, group.replica.knobs().journal_slots);
                    let written = group.writes.slots.remove(&slot);
                    written.and_then(|written| written.next)
                };
                if let Some(next) = next {
                    self.write_prepare(next);
                }
                self.handle(Input::PrepareSynced { op, checksum });
            }
            Completion::PrepareLost { op, checksum, .. } => {
                self.handle(Input::PrepareLost { op, checksum });
            }
            Completion::Superblock { sequence, .. } => {
                self.group.borrow_mut().writes.superblocks -= 1;
                self.handle_superblock(sequence);
            }
            Completion::Snapshot { op, checksum, .. } => {
                self.group.borrow_mut().writes.snapshots -= 1;
                self.handle(Input::SnapshotSynced { op, checksum });
            }
        }
    }

    fn handle_superblock(&self, sequence: u64) {
        if self.group.borrow().replica.is_testing_disk() {
            let is_full = self.bus.allocate(journal::group_range(self.id)).is_err();
            self.group.borrow_mut().replica.set_disk_full(is_full);
        }
        self.handle(Input::SuperblockSynced { sequence });
        let waiting = {
            let writes = &mut self.group.borrow_mut().writes;
            if writes.superblocks > 0 {
                return;
            }
            std::mem::take(&mut writes.waiting)
        };
        for prepare in waiting {
            self.write_prepare(prepare);
        }
    }

    fn perform_effects(&self) {
        let mut effects = std::mem::take(&mut self.group.borrow_mut().effects);
        let config = self.group.borrow().replica.config();
        let incarnation = self.group.borrow().replica.incarnation();
        let sender = Sender {
            group: self.id,
            from: config.replica,
            replica_count: config.replica_count,
            incarnation,
        };
        for effect in effects.drain(..) {
            self.perform_effect(effect, sender);
        }
        let group = &mut *self.group.borrow_mut();
        self.bus.reached(&group.replica.marks);
        // Reuses the emptied buffer, so that handling an input does not allocate.
        group.effects = effects;
    }

    fn perform_effect(&self, effect: Effect, sender: Sender) {
        match effect {
            Effect::Note(note) => self.bus.note(self.id, note),
            Effect::SendReplica { to, view, message } => {
                let frame = sender.frame(Process::Replica(to), view, message);
                self.bus.send_to_replica(frame);
            }
            Effect::SendClient { to, view, message } => {
                let frame = sender.frame(Process::Client(to), view, message);
                self.bus.send_to_client(frame);
            }
            Effect::WritePrepare(prepare) => self.write_prepare(prepare),
            Effect::WriteSuperblock(superblock) => self.write_superblock(superblock),
            Effect::WriteSnapshot { place, snapshot } => self.write_snapshot(place, snapshot),
            Effect::ServePrepares {
                to,
                from,
                through,
                entries,
                checkpoint,
            } => self.serve_prepares(sender, to, (from, through, checkpoint), entries),
        }
    }

    fn write_prepare(&self, prepare: Rc<Prepare>) {
        let op = prepare.header.op;
        let slot = {
            let group = &mut *self.group.borrow_mut();
            let slots = group.replica.knobs().journal_slots;
            let slot = journal::slot(op, slots);
            group
                .writes
                .cancel_queued(slot, slots, &group.replica.marks);
            if group.writes.superblocks > 0 {
                group.writes.waiting.push(prepare);
                return;
            }
            if let Some(write) = group.writes.slots.get_mut(&slot) {
                group.replica.marks.hit(Mark::SlotBusy);
                write.next = Some(prepare);
                return;
            }
            group
                .writes
                .slots
                .insert(slot, SlotWrite { op, next: None });
            slot
        };
        let (bus, mailbox, group) = (self.bus.clone(), Rc::clone(&self.mailbox), self.id);
        let writing = self.writers.take();
        let skips_fsync = self.mutation_applies(Mutation::AckFromPageCache);
        let task = Box::pin(async move {
            let checksum = prepare.header.checksum;
            let header = Rc::clone(&prepare.header);
            let prepares = journal::address(group, Zone::Prepares, slot);
            let headers = journal::address(group, Zone::Headers, slot);
            for (address, block) in [
                (prepares, Block::Prepare(prepare)),
                (headers, Block::Header(header)),
            ] {
                bus.write(address, block).await;
                if !skips_fsync {
                    storage::sync(&bus, group).await;
                }
            }
            drop(writing);
            mailbox.push_completion(Completion::Prepare {
                group,
                op,
                checksum,
            });
        });
        self.spawn_append(op, task);
    }

    fn mutation_applies(&self, mutation: Mutation) -> bool {
        let disabled = self.group.borrow().replica.mutations();
        mutation_applies(disabled, mutation, &self.bus, self.id)
    }

    fn spawn_append(&self, op: Op, mut task: Task) {
        let mutations = self.group.borrow().replica.mutations();
        if self.mutation_applies(Mutation::BusyWait) {
            task = busy_waiting(task);
        }
        if mutations.contains(Mutation::BorrowAcrossAwait) {
            task = holding_lease(self.lease(), task);
        }
        let work = DiskWork::of_entry(op, &self.group.borrow().replica);
        self.spawn(TaskKind::Append(self.id, op), work, task);
    }

    fn spawn(&self, kind: TaskKind, work: DiskWork, task: Task) {
        if !self.bus.is_observed() {
            return self.bus.spawn_as(kind, task);
        }
        let (bus, owner) = (
            self.bus.clone(),
            (self.id, Some(self.group.borrow().replica.view())),
        );
        self.bus.spawn_as(
            kind,
            Box::pin(async move { work.report(&bus, owner, task).await }),
        );
    }

    /// Writes a snapshot, which needs newly allocated space. On a full disk it waits, which delays
    /// the checkpoint and the WAL slots that the checkpoint would free. It gives up if the group is
    /// deleted meanwhile.
    fn write_snapshot(&self, area: u32, snapshot: Rc<Snapshot>) {
        self.group.borrow_mut().writes.snapshots += 1;
        let (bus, mailbox, group) = (self.bus.clone(), Rc::clone(&self.mailbox), self.id);
        let hosted = Rc::downgrade(&self.group);
        let writing = self.writers.take();
        let task = Box::pin(async move {
            let (op, checksum) = (snapshot.op(), snapshot.checksum);
            let address = journal::address(group, Zone::Snapshots, area);
            let allocation = Allocation::Snapshot { op };
            let is_needed = || hosted.strong_count() > 0;
            if !storage::allocate(&bus, group, address..address + 1, allocation, is_needed).await {
                return;
            }
            bus.write(address, Block::Snapshot(snapshot)).await;
            storage::sync(&bus, group).await;
            drop(writing);
            mailbox.push_completion(Completion::Snapshot {
                group,
                op,
                checksum,
            });
        });
        self.spawn(TaskKind::Snapshot(group), DiskWork::Snapshot, task);
    }

    /// Writes the superblock copies in two halves, with an fsync after each. Two copies then still
    /// agree if a crash tears the write.
    fn write_superblock(&self, superblock: Rc<Superblock>) {
        let order = {
            let group = &mut *self.group.borrow_mut();
            group.writes.superblocks += 1;
            group.superblock_order
        };
        let is_at_once = self.mutation_applies(Mutation::OverwriteAllSuperblockCopies);
        let clears_wal = self
            .group
            .borrow_mut()
            .writes
            .take_wal_clearing(&superblock);
        let work = DiskWork::of_superblock(&superblock, &self.group.borrow().replica);
        let written_together = order.len() / if is_at_once { 1 } else { 2 };
        let (bus, mailbox, group) = (self.bus.clone(), Rc::clone(&self.mailbox), self.id);
        let writing = self.writers.take();
        let task = Box::pin(async move {
            let sequence = superblock.sequence;
            for half in order.chunks(written_together) {
                let write = |&copy: &u32| {
                    let address = journal::address(group, Zone::Superblock, copy);
                    bus.write(address, Block::Superblock(Rc::clone(&superblock)))
                };
                let writes: Vec<_> = half.iter().map(write).collect();
                for write in writes {
                    write.await;
                }
                storage::sync(&bus, group).await;
            }
            if clears_wal {
                storage::clear_corrupt_slots(&bus, group).await;
            }
            drop(writing);
            mailbox.push_completion(Completion::Superblock { group, sequence });
        });
        self.spawn(TaskKind::Superblock(group), work, task);
    }

    /// Answers a repair request: sends each prepare that is intact in the WAL, then a RepairDone.
    fn serve_prepares(
        &self,
        sender: Sender,
        to: ReplicaId,
        (from, through, checkpoint): (Op, Op, Op),
        entries: Vec<(Op, Checksum)>,
    ) {
        let (view, slots) = {
            let group = self.group.borrow();
            (group.replica.view(), group.replica.knobs().journal_slots)
        };
        #[cfg(feature = "testing")]
        let checkpoint = match self.group.borrow().replica.planted.bug {
            Some(crate::protocol::planted::PlantedBug::HidesCheckpoint) => Op(0),
            _ => checkpoint,
        };
        let (bus, mailbox, group) = (self.bus.clone(), Rc::clone(&self.mailbox), self.id);
        let lease = self.lease();
        let task = Box::pin(async move {
            let addresses = entries
                .iter()
                .map(|&(op, _)| journal::address(group, Zone::Prepares, journal::slot(op, slots)));
            let sectors = storage::read(&bus, group, addresses.collect()).await;
            let receiver = Process::Replica(to);
            let mut has_first = false;
            for (sector, &(op, checksum)) in sectors.into_iter().zip(&entries) {
                match sector {
                    Sector::Block(Block::Prepare(prepare))
                        if (prepare.header.op, prepare.header.checksum) == (op, checksum) =>
                    {
                        has_first |= op == from;
                        let message = Message::RepairPrepare { prepare };
                        bus.send_to_replica(sender.frame(receiver, view, message));
                    }
                    // Report the loss, so that the replica can rewrite the slot from memory before
                    // the requester, having tried other peers, asks again.
                    Sector::Block(_) | Sector::Empty | Sector::Damaged => {
                        mailbox.push_completion(Completion::PrepareLost {
                            group,
                            op,
                            checksum,
                        });
                    }
                }
            }
            let message = Message::repair_done(from, through, checkpoint, has_first);
            bus.send_to_replica(sender.frame(receiver, view, message));
            drop(lease);
        });
        self.spawn(TaskKind::Repair(group), DiskWork::Read(from, through), task);
    }
}

/// The envelope fields that all of a group's outgoing frames share.
#[derive(Clone, Copy)]
struct Sender {
    group: GroupId,
    from: ReplicaId,
    replica_count: u8,
    incarnation: Incarnation,
}

impl Sender {
    fn frame(self, to: Process, view: View, message: Message) -> Frame {
        Frame {
            group: self.group,
            from: Process::Replica(self.from),
            to,
            replica_count: self.replica_count,
            view,
            incarnation: self.incarnation,
            message,
        }
    }
}

/// Like `Replica::mutation_applies`, for the rules that the shard follows.
pub(super) fn mutation_applies(
    disabled: Mutations,
    mutation: Mutation,
    bus: &impl MessageBus,
    group: GroupId,
) -> bool {
    let applies = disabled.contains(mutation);
    if applies {
        bus.note(group, ProtocolEvent::Mutated { mutation });
    }
    applies
}
