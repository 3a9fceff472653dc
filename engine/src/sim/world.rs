//! The environment that all replicas of a run share: virtual time, the executor, disks, outboxes
//! and the event record. Each replica accesses it through its own `SimBus`.

use std::cell::{Cell, RefCell};
use std::ops::Range;
use std::rc::Rc;

use vsr::ReplicaSet;
use vsr::events::mark::Marks;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GroupId, ReplicaId, ShardId, TICK_MICROS};
use vsr::journal::{self, Block, Sector, Zone};
use vsr::message::{Frame, MessageKind};
use vsr::shard::TaskKind;
use vsr::shard::bus::{Admission, DiskFull, MessageBus, ReadFailed, Step, SyncFailed, Task};
use vsr::shard::observed::{Observation, Observed, SlotFinding};
use vsr::step::ReplicaStep;

use crate::sim::disk::page_cache::Layer;
use crate::sim::disk::{Disk, DiskOptions};
use crate::sim::probe::{Probe, task_name};
use crate::sim::record::Record;
use crate::sim::runtime::executor::Executor;
use crate::sim::runtime::oneshot::Promise;
use crate::sim::runtime::timer::{Clock, ReplicaClock, Sleep};
use crate::trace::EventKind;
use crate::trace::schedule::ScheduleEffect;

/// A message in an outbox, waiting to enter the network.
pub(crate) struct Outgoing {
    pub(crate) frame: Rc<Frame>,
    /// The number of the event that triggered the send.
    pub(crate) cause: u64,
}

/// The clock, executor, disks, outboxes and event record that all replicas of a run share.
pub struct World {
    pub(crate) clock: Clock,
    pub(crate) executor: Executor,
    /// Receives every event, for the run hash, the counters and the checkers.
    pub record: RefCell<Record>,
    pub(super) probe: Probe,
    disks: Vec<Disk<Block>>,
    outboxes: Vec<RefCell<Vec<Outgoing>>>,
    /// The replicas whose outbox is not empty.
    pub(super) senders: Cell<ReplicaSet>,
    steps: Cell<u64>,
    /// The replicas that handled an input or emitted a protocol event since `take_dirty` was called.
    dirty: Cell<ReplicaSet>,
    /// Checking each step of the replicas is costly, so it begins with the run's first action, scripted or random.
    pub(super) checks_steps: Cell<bool>,
}

impl World {
    #[must_use]
    pub(crate) fn new(
        replica_count: u8,
        disk_seed: u64,
        disk: DiskOptions,
        record: Record,
    ) -> Self {
        let clock = Clock::new();
        let disks = (0..replica_count)
            .map(|replica| Disk::new(clock.clone(), disk_seed, u16::from(replica), disk))
            .collect();
        Self {
            clock,
            executor: Executor::new(),
            record: RefCell::new(record),
            probe: Probe::default(),
            disks,
            outboxes: (0..replica_count).map(|_| RefCell::default()).collect(),
            senders: Cell::default(),
            steps: Cell::new(0),
            dirty: Cell::default(),
            checks_steps: Cell::new(false),
        }
    }

    /// The elapsed virtual time in ticks.
    #[must_use]
    pub(crate) fn ticks(&self) -> u64 {
        self.clock.now_micros() / TICK_MICROS
    }

    #[must_use]
    pub(crate) fn disk(&self, replica: ReplicaId) -> &Disk<Block> {
        &self.disks[usize::from(replica.0)]
    }

    /// Returns the replicas that handled an input or emitted a protocol event since the last call.
    pub(crate) fn take_dirty(&self) -> ReplicaSet {
        self.dirty.take()
    }

    /// Takes the frames in a replica's outbox, in the order they were sent.
    #[inline]
    pub(crate) fn take_outgoing(&self, replica: ReplicaId) -> Vec<Outgoing> {
        // Leave an empty outbox in place, so that it keeps its allocation.
        if !self.senders.get().contains(replica) {
            return Vec::new();
        }
        self.senders
            .update(|it| it.without(ReplicaSet::one(replica)));
        let mut outbox = self.outboxes[usize::from(replica.0)].borrow_mut();
        std::mem::take(&mut *outbox)
    }

    #[must_use]
    pub(crate) fn has_outgoing(&self) -> bool {
        !self.senders.get().is_empty()
    }

    /// Puts messages that could not be sent yet back into a replica's outbox.
    #[inline]
    pub(crate) fn restore_outgoing(&self, replica: ReplicaId, waiting: Vec<Outgoing>) {
        if !waiting.is_empty() {
            self.senders.update(|it| it.with(replica));
        }
        *self.outboxes[usize::from(replica.0)].borrow_mut() = waiting;
    }

    /// Records an event and returns its number.
    pub(crate) fn push(&self, kind: EventKind) -> u64 {
        self.record.borrow_mut().push(kind)
    }

    /// Counts a step, which is a point within a tick at which a user can pause the run.
    #[inline]
    pub(crate) fn count_step(&self) {
        self.steps.set(self.steps.get() + 1);
        self.record.borrow_mut().next_step();
    }

    #[must_use]
    pub(crate) fn steps(&self) -> u64 {
        self.steps.get()
    }
}

/// The simulated network, disk, clock and task spawner of one replica.
#[derive(Clone)]
pub(crate) struct SimBus {
    world: Rc<World>,
    replica: ReplicaId,
    clock: ReplicaClock,
}

impl SimBus {
    /// Creates a replica's bus. `clock` is the replica's wall clock, which may be skewed.
    #[must_use]
    pub(crate) fn new(world: Rc<World>, replica: ReplicaId, clock: ReplicaClock) -> Self {
        Self {
            world,
            replica,
            clock,
        }
    }

    fn mark_dirty(&self) {
        let dirty = &self.world.dirty;
        dirty.set(dirty.get().with(self.replica));
    }

    fn send(&self, frame: Frame) {
        let record = self.world.record.borrow();
        let outgoing = Outgoing {
            cause: record
                .recorder()
                .cause_of_send(&frame, record.last_number()),
            frame: Rc::new(frame),
        };
        self.world.outboxes[usize::from(self.replica.0)]
            .borrow_mut()
            .push(outgoing);
        self.world.senders.update(|it| it.with(self.replica));
    }
}

impl MessageBus for SimBus {
    type Sleep = Sleep;
    type Written = Promise<()>;
    type Synced = Promise<Result<(), SyncFailed>>;
    type Read = Promise<Result<Vec<Sector<Block>>, ReadFailed>>;

    fn ticks(&self) -> u64 {
        self.world.ticks()
    }

    fn sleep(&self, duration_micros: u64) -> Sleep {
        self.world.clock.sleep(duration_micros)
    }

    fn spawn(&self, task: Task) {
        self.spawn_as(TaskKind::Unnamed, task);
    }

    fn spawn_as(&self, kind: TaskKind, task: Task) {
        let replica = self.replica;
        self.world.probe.record(|| ScheduleEffect::Spawn {
            replica,
            name: task_name(kind),
        });
        self.world
            .executor
            .spawn_as(u16::from(replica.0), kind, task);
    }

    fn realtime_micros(&self) -> u64 {
        self.clock.realtime_micros()
    }

    fn send_to_replica(&self, frame: Frame) {
        self.send(frame);
    }

    fn send_to_client(&self, frame: Frame) {
        self.send(frame);
    }

    fn allocate(&self, range: Range<u64>) -> Result<(), DiskFull> {
        self.world.disk(self.replica).allocate(&range)
    }

    fn write(&self, address: u64, block: Block) -> Promise<()> {
        self.world.disk(self.replica).write(address, block)
    }

    fn sync(&self) -> Promise<Result<(), SyncFailed>> {
        self.world.disk(self.replica).sync()
    }

    fn has_unsynced_writes(&self) -> bool {
        self.world.disk(self.replica).is_dirty()
    }

    fn has_sync_failed(&self) -> bool {
        self.world.disk(self.replica).has_sync_failed()
    }

    fn discard(&self, range: Range<u64>) {
        self.world.disk(self.replica).discard(range);
    }

    fn clear(&self, address: u64) {
        self.discard(address..address + 1);
    }

    fn read(&self, addresses: Vec<u64>) -> Promise<Result<Vec<Sector<Block>>, ReadFailed>> {
        self.world.disk(self.replica).read(addresses)
    }

    fn addresses(&self, range: Range<u64>) -> Vec<u64> {
        let disk = self.world.disk(self.replica);
        disk.addresses_in(Layer::Cached, range)
    }

    fn changed(&self) {
        self.mark_dirty();
    }

    fn note(&self, group: GroupId, note: ProtocolEvent) {
        self.mark_dirty();
        self.world.push(EventKind::Noted {
            replica: self.replica,
            group,
            note,
        });
    }

    fn reached(&self, marks: &Marks) {
        self.world.record.borrow().coverage.marks.add(marks);
    }

    fn is_observed(&self) -> bool {
        self.world.record.borrow().is_observing()
    }

    fn observe(&self, group: GroupId, Observation(mut observed): Observation) {
        if let Observed::Recovery(slots) = &mut observed {
            for slot in slots {
                let ring = match slot.found {
                    SlotFinding::HeaderUnreadable => Zone::Headers,
                    SlotFinding::AppendUnfinished
                    | SlotFinding::PrepareUnreadable
                    | SlotFinding::BothUnreadable => Zone::Prepares,
                    _ => continue,
                };
                let address = journal::address(group, ring, slot.slot);
                slot.is_torn = self.world.disk(self.replica).was_torn(address);
            }
        }
        let mut record = self.world.record.borrow_mut();
        record.observe(self.replica, group, observed);
    }

    fn checks_steps(&self) -> bool {
        self.world.checks_steps.get()
    }

    #[inline(never)]
    fn check_step(&self, step: &ReplicaStep) {
        self.world.record.borrow_mut().oracles.check_step(step);
    }

    fn check_admission(&self, admission: &Admission) {
        let mut record = self.world.record.borrow_mut();
        record.audit_admission(self.replica, admission);
    }

    fn hopped(&self) {
        self.world.record.borrow_mut().counters.hops += 1;
    }

    fn hopped_to(&self, owner: ShardId, kind: MessageKind) {
        self.world.probe.record(|| ScheduleEffect::Hop {
            message: kind.name(),
            owner,
        });
        self.hopped();
    }

    #[inline]
    fn step(&self, step: Step) {
        if let Step::Disk { group, number } = step {
            let mut record = self.world.record.borrow_mut();
            record.fold(u64::from(self.replica.0) << 56 ^ group.0 << 40 ^ number);
        }
        self.world.count_step();
    }
}
