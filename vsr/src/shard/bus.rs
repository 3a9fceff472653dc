//! A shard's interface to time, tasks, the network and the disk. A simulator or a real server implements it.

use std::future::Future;
use std::ops::Range;
use std::pin::Pin;

use crate::ids::{GroupId, Op, ShardId};
use crate::journal::{Block, Sector};
use crate::protocol::events::mark::Marks;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::message::{Frame, MessageKind, Rejection, Request};
use crate::protocol::step::ReplicaStep;
use crate::shard::observed::Observation;
use crate::shard::task::TaskKind;

/// A task that runs concurrently with a shard's event loop.
pub type Task = Pin<Box<dyn Future<Output = ()>>>;

/// A unit of work that a shard has finished. Single-stepping pauses after each one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// The shard handled a message.
    Frame,
    /// The shard handled a disk completion.
    Disk {
        group: GroupId,
        /// The op of a prepare or snapshot, or the sequence number of a superblock.
        number: u64,
    },
    /// A timer expired and had an effect.
    Timer,
}

/// An fsync failed. The disk reports this only once: it marks the affected pages clean and still
/// serves them from its cache, and later fsyncs succeed without writing them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SyncFailed;

/// A transient read error, which says nothing about the block's contents. A retry may succeed.
/// Corruption is different: the read succeeds and the checksum fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReadFailed;

/// The disk has no space for a new allocation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskFull;

/// A shard's interface to its environment. Every wait and all I/O go through it.
pub trait MessageBus: Clone + 'static {
    type Sleep: Future<Output = ()> + Unpin + 'static;
    type Written: Future<Output = ()> + 'static;
    type Synced: Future<Output = Result<(), SyncFailed>> + 'static;
    /// A pending read, which yields one sector per address.
    type Read: Future<Output = Result<Vec<Sector<Block>>, ReadFailed>> + 'static;

    /// Returns the ticks since a fixed start. Clock skew does not affect them.
    fn ticks(&self) -> u64;
    /// Sleeps for a duration, measured from this call rather than from the first poll.
    fn sleep(&self, duration_micros: u64) -> Self::Sleep;
    /// Spawns a task that runs until it finishes or the replica crashes.
    fn spawn(&self, task: Task);
    /// Like `spawn`, but labels the task for observers.
    fn spawn_as(&self, _kind: TaskKind, task: Task) {
        self.spawn(task);
    }
    /// Returns this replica's wall-clock time, in microseconds since the Unix epoch.
    fn realtime_micros(&self) -> u64;
    fn send_to_replica(&self, frame: Frame);
    fn send_to_client(&self, frame: Frame);
    /// Reserves disk space for the addresses in `range` that are not yet reserved or written. If a block's
    /// size is not known until it is written, the write may wait for space instead. It must not fail for lack of it.
    fn allocate(&self, range: Range<u64>) -> Result<(), DiskFull>;
    /// Starts a write to reserved space. The write is not durable until it is synced.
    fn write(&self, address: u64, block: Block) -> Self::Written;
    /// Starts an fsync, which makes all earlier writes durable.
    fn sync(&self) -> Self::Synced;
    /// Returns whether an fsync may have anything to do. If not, it can be skipped.
    fn has_unsynced_writes(&self) -> bool {
        true
    }
    /// Returns whether any fsync has failed since this replica booted, even if the task that issued
    /// it has not seen the error yet. Disk operations complete in order, but their tasks may run in
    /// any order.
    fn has_sync_failed(&self) -> bool;
    /// Atomically frees the blocks in a range. They are unreadable at once, but a crash before the
    /// next fsync restores all of them. No I/O may be in flight in the range.
    fn discard(&self, range: Range<u64>);
    /// Makes a WAL block read as empty, and keeps its space. It is durable after the next fsync. Without this, a corrupt
    /// slot outlasts a change of members, and can stall a configuration with a smaller replication quorum.
    fn clear(&self, _address: u64) {}
    fn read(&self, addresses: Vec<u64>) -> Self::Read;
    /// Returns the addresses in a range that hold a block, whether or not it is readable or durable.
    fn addresses(&self, range: Range<u64>) -> Vec<u64>;
    /// Notifies observers that a group has handled an input, so its state may have changed.
    fn changed(&self);
    fn note(&self, group: GroupId, note: ProtocolEvent);
    /// Reports the rare branches that were taken, for protocol coverage.
    fn reached(&self, _marks: &Marks) {}
    /// Whether anybody wants observations. If not, the shard and its replicas collect none.
    fn is_observed(&self) -> bool {
        false
    }
    fn observe(&self, _group: GroupId, _observation: Observation) {}
    /// Whether to report each step of a replica to [`Self::check_step`].
    #[doc(hidden)]
    fn checks_steps(&self) -> bool {
        false
    }
    #[doc(hidden)]
    fn check_step(&self, _step: &ReplicaStep) {}
    /// Reports whether the login layer let a request pass.
    #[doc(hidden)]
    fn check_admission(&self, _admission: &Admission) {}
    /// Notifies observers that a shard forwarded a message to another shard.
    fn hopped(&self);
    /// Like `hopped`, and also reports the destination shard and the message type.
    fn hopped_to(&self, _owner: ShardId, _kind: MessageKind) {
        self.hopped();
    }
    /// Notifies observers that a unit of work has finished.
    fn step(&self, step: Step);
}

/// The login layer's answer to a request, for the simulator's auditor.
#[doc(hidden)]
pub struct Admission<'a> {
    pub group: GroupId,
    pub request: &'a Request,
    /// The request as the group gets it, or the reason for refusing it.
    pub answer: Result<&'a Request, Rejection>,
    /// The last op that the replica has executed in the request's group, and in the metadata group.
    pub executed: Op,
    pub metadata_executed: Op,
    /// The replica's wall-clock time.
    pub now_micros: u64,
}
