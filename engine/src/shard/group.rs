//! One group on a shard: the protocol core with its state machine, and the tasks that perform its
//! effects. It decides nothing but the order of writes: one at a time into a slot, and none while a
//! superblock is under way, so that no entry of a new log overwrites one of the old before the disk
//! knows the new log's view.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use crate::collections::VecMap;
use crate::ids::{Checksum, ClientId, GroupId, Incarnation, Op, Process, ReplicaId, View};
use crate::journal::{self, Block, COPIES, Sector, Zone};
use crate::machine::Machine;
use crate::shard::bus::{MessageBus, Task};
use crate::shard::mailbox::{Completion, Mailbox};
use crate::shard::notes::Notes;
use crate::shard::storage;
use crate::shard::task::{TaskKind, borrowing, busy_waiting};
use crate::vsr::events::host_note::Newcomer;
use crate::vsr::events::note::Note;
use crate::vsr::io::{Effect, Input, Superblock};
use crate::vsr::message::{Frame, Message, Prepare};
use crate::vsr::mutation::Mutation;
use crate::vsr::sync::snapshot::Snapshot;
use crate::vsr::{Context, Replica};

/// The state of a group. Borrowed for the length of one input, never across an await.
pub struct Group {
    /// The protocol core.
    pub replica: Replica,
    /// The state machine.
    pub machine: Machine,
    /// What it remembers of consumers outside the log.
    pub(super) notes: Notes,
    /// Whether anything may have changed since somebody last looked.
    has_changed: bool,
    writes: Writes,
    superblock_order: [u32; COPIES as usize],
    effects: Vec<Effect>,
}

/// Prepare writes under way and waiting.
#[derive(Default)]
struct Writes {
    /// By slot.
    slots: VecMap<u32, SlotWrite>,
    /// Snapshots under way.
    snapshots: u32,
    /// Superblocks under way.
    superblocks: u32,
    /// Prepares that wait for a superblock.
    waiting: Vec<Rc<Prepare>>,
}

impl Writes {
    /// Drops the queued write to a slot. If it were left, it could be issued after a newer one and overwrite it.
    fn cancel_queued(&mut self, slot: u32, slot_count: u32) {
        self.waiting
            .retain(|queued| journal::slot(queued.header.op, slot_count) != slot);
        if let Some(write) = self.slots.get_mut(&slot) {
            write.next = None;
        }
    }
}

/// A write into a slot.
struct SlotWrite {
    /// What is under way.
    op: Op,
    /// What waits for the same slot.
    next: Option<Rc<Prepare>>,
}

/// A group shared between the pump and those who look at it.
pub struct GroupHandle<B: MessageBus> {
    id: GroupId,
    group: Rc<RefCell<Group>>,
    mailbox: Rc<Mailbox>,
    bus: B,
    leases: Leases,
    writers: Leases,
}

/// Counts the tasks that rely on something to stay.
#[derive(Clone, Debug, Default)]
pub struct Leases(Rc<Cell<u32>>);

/// Held by a task for as long as it relies on something.
pub struct Lease(Leases);

impl Leases {
    /// One more, until it is dropped.
    #[must_use]
    pub fn take(&self) -> Lease {
        self.0.set(self.0.get() + 1);
        Lease(self.clone())
    }

    /// Whether some task holds one.
    #[must_use]
    pub fn are_out(&self) -> bool {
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
    /// A group around a replica that was just started or booted, whose first effects wait.
    #[must_use]
    pub fn new(replica: Replica, machine: Machine, effects: Vec<Effect>) -> Self {
        Self {
            replica,
            machine,
            notes: Notes::default(),
            has_changed: true,
            writes: Writes::default(),
            superblock_order: [0, 1, 2, 3],
            effects,
        }
    }

    /// The order in which copies of the superblock are written, half by half.
    #[must_use]
    pub fn with_superblock_order(mut self, order: [u32; COPIES as usize]) -> Self {
        self.superblock_order = order;
        self
    }

    /// A frame of this replica, in the name of its group.
    pub(super) fn to_client(&self, client: ClientId, message: Message) -> Frame {
        let roster = self.replica.roster();
        Frame {
            group: roster.group,
            from: Process::Replica(roster.replica),
            to: Process::Client(client),
            replica_count: roster.replica_count,
            view: self.replica.view(),
            incarnation: self.replica.incarnation(),
            message,
        }
    }

    /// Whether anything may have changed since the last call.
    pub fn take_changed(&mut self) -> bool {
        std::mem::take(&mut self.has_changed)
    }

    /// Ops whose prepares are not on disk yet, as far as the pump knows, though the core handed them over:
    /// what a power cut takes now.
    pub fn unwritten(&self) -> impl Iterator<Item = Op> + '_ {
        let of = |prepare: &Rc<Prepare>| prepare.header.op;
        let slots = self.writes.slots.values();
        let under_way = slots.flat_map(move |it| [Some(it.op), it.next.as_ref().map(of)]);
        under_way
            .flatten()
            .chain(self.writes.waiting.iter().map(of))
    }

    /// Writes under way or waiting.
    #[must_use]
    pub fn writes_pending(&self) -> usize {
        let writes = &self.writes;
        let others = writes.superblocks + writes.snapshots;
        writes.slots.len() + writes.waiting.len() + others as usize
    }
}

impl<B: MessageBus> GroupHandle<B> {
    /// Hosts a group and performs its first effects.
    #[must_use]
    pub fn new(group: Rc<RefCell<Group>>, mailbox: Rc<Mailbox>, bus: B) -> Self {
        let id = group.borrow().replica.roster().group;
        let handle = Self {
            id,
            group,
            mailbox,
            bus,
            leases: Leases::default(),
            writers: Leases::default(),
        };
        handle.bus.changed();
        handle.perform();
        handle
    }

    /// Its id.
    #[must_use]
    pub fn id(&self) -> GroupId {
        self.id
    }

    /// Keeps the group where it is until the lease is dropped: for a task that comes back to it.
    #[must_use]
    pub fn lease(&self) -> Lease {
        self.leases.take()
    }

    /// Whether some task holds it.
    #[must_use]
    pub fn is_held(&self) -> bool {
        self.leases.are_out()
    }

    /// The tasks that write its disk. They outlive its being hosted.
    #[must_use]
    pub fn writers(&self) -> &Leases {
        &self.writers
    }

    /// The group.
    #[must_use]
    pub fn group(&self) -> &Rc<RefCell<Group>> {
        &self.group
    }

    /// No timer of the group is due before this tick.
    #[must_use]
    pub fn next_due(&self) -> u64 {
        let replica = &self.group.borrow().replica;
        if replica.is_halted() {
            return u64::MAX;
        }
        replica.timers().next_due()
    }

    /// Hands one input to the core and performs what follows; whether anything did.
    pub fn handle(&self, input: Input) -> bool {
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
            group.replica.handle(input, &mut context);
            if group.effects.is_empty() {
                return false;
            }
        }
        self.perform();
        true
    }

    /// The end of a write: what waited for it goes on, then the core hears of it.
    pub fn complete(&self, completion: Completion) {
        match completion {
            Completion::Prepare { op, checksum, .. } => {
                let next = {
                    let group = &mut *self.group.borrow_mut();
                    let place = journal::slot(op, group.replica.knobs().journal_slots);
                    let written = group.writes.slots.remove(&place);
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

    fn perform(&self) {
        let (mut effects, incarnation, roster) = {
            let group = &mut *self.group.borrow_mut();
            (
                std::mem::take(&mut group.effects),
                group.replica.incarnation(),
                group.replica.roster(),
            )
        };
        let sender = Sender {
            group: self.id,
            from: roster.replica,
            replica_count: roster.replica_count,
            incarnation,
        };
        for effect in effects.drain(..) {
            self.perform_one(effect, sender);
        }
        // The emptied buffer goes back, so that an input allocates nothing.
        self.group.borrow_mut().effects = effects;
    }

    fn perform_one(&self, effect: Effect, sender: Sender) {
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
            } => self.serve(sender, to, (from, through, checkpoint), entries),
        }
    }

    fn write_prepare(&self, prepare: Rc<Prepare>) {
        let op = prepare.header.op;
        let place = {
            let group = &mut *self.group.borrow_mut();
            let slots = group.replica.knobs().journal_slots;
            let place = journal::slot(op, slots);
            group.writes.cancel_queued(place, slots);
            if group.writes.superblocks > 0 {
                group.writes.waiting.push(prepare);
                return;
            }
            if let Some(write) = group.writes.slots.get_mut(&place) {
                write.next = Some(prepare);
                return;
            }
            group
                .writes
                .slots
                .insert(place, SlotWrite { op, next: None });
            place
        };
        let (bus, mailbox, group) = (self.bus.clone(), Rc::clone(&self.mailbox), self.id);
        let writing = self.writers.take();
        let task = Box::pin(async move {
            let checksum = prepare.header.checksum;
            let header = Rc::clone(&prepare.header);
            let prepares = journal::address(group, Zone::Prepares, place);
            let headers = journal::address(group, Zone::Headers, place);
            bus.write(prepares, Block::Prepare(prepare)).await;
            storage::sync(&bus, group).await;
            bus.write(headers, Block::Header(header)).await;
            storage::sync(&bus, group).await;
            drop(writing);
            mailbox.push_completion(Completion::Prepare {
                group,
                op,
                checksum,
            });
        });
        self.spawn_append(op, task);
    }

    fn spawn_append(&self, op: Op, mut task: Task) {
        let mutations = self.group.borrow().replica.mutations();
        let mutation = Mutation::BusyWait;
        if mutations.contains(mutation) {
            self.bus.note(self.id, Note::Mutated { mutation });
            task = busy_waiting(task);
        }
        if mutations.contains(Mutation::BorrowAcrossAwait) {
            task = borrowing(self.lease(), task);
        }
        self.bus.spawn_as(TaskKind::Append(self.id, op), task);
    }

    /// Each snapshot needs room of its own. On a full disk it waits for that, and with it the checkpoint and
    /// the slots that this would free; a group that is deleted meanwhile needs none any more.
    fn write_snapshot(&self, place: u32, snapshot: Rc<Snapshot>) {
        self.group.borrow_mut().writes.snapshots += 1;
        let (bus, mailbox, group) = (self.bus.clone(), Rc::clone(&self.mailbox), self.id);
        let hosted = Rc::downgrade(&self.group);
        let writing = self.writers.take();
        let task = Box::pin(async move {
            let (op, checksum) = (snapshot.op(), snapshot.checksum);
            let address = journal::address(group, Zone::Snapshots, place);
            let newcomer = Newcomer::Snapshot { op };
            let is_needed = || hosted.strong_count() > 0;
            if !storage::make_room(&bus, group, address..address + 1, newcomer, is_needed).await {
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
        self.bus.spawn_as(TaskKind::Snapshot(group), task);
    }

    /// Half of the copies are synced before the others are touched: a crash may tear what is being
    /// written, and two that agree must be left.
    fn write_superblock(&self, superblock: Rc<Superblock>) {
        let mutation = Mutation::SuperblockAtOnce;
        let (order, is_at_once) = {
            let group = &mut *self.group.borrow_mut();
            group.writes.superblocks += 1;
            let mutations = group.replica.mutations();
            (group.superblock_order, mutations.contains(mutation))
        };
        if is_at_once {
            self.bus.note(self.id, Note::Mutated { mutation });
        }
        let written_together = if is_at_once {
            order.len()
        } else {
            order.len() / 2
        };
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
            drop(writing);
            mailbox.push_completion(Completion::Superblock { group, sequence });
        });
        self.bus.spawn_as(TaskKind::Superblock(group), task);
    }

    /// Reads what was asked for from the journal, sends what is still there, and ends the answer.
    fn serve(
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
                    // The asker turns to others, and then perhaps to us again.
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
        self.bus.spawn_as(TaskKind::Repair(group), task);
    }
}

/// Who a group's frames come from.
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
