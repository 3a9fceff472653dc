//! The one seam between a shard and the world: time, tasks, frames, disk. Must never know which
//! world is behind it.

use std::future::Future;
use std::ops::Range;
use std::pin::Pin;

use crate::ids::{GroupId, ShardId};
use crate::journal::{Block, Sector};
use crate::shard::task::TaskKind;
use crate::vsr::events::note::Note;
use crate::vsr::message::{Frame, MessageKind};

/// A task that runs beside the pump.
pub type Task = Pin<Box<dyn Future<Output = ()>>>;

/// Something the shard did that a person can step to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// It handled a frame.
    Frame,
    /// It handled the end of a disk operation.
    Disk {
        /// Of which group.
        group: GroupId,
        /// The op of a prepare, or the sequence of a superblock.
        number: u64,
    },
    /// A timer ran out and had an effect.
    Timer,
}

/// A sync failed. The disk says so once: the cache calls clean what it was to make durable, still shows
/// it, and later syncs succeed without it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SyncFailed;

/// A read failed, and nothing is known of what stands there: asked again, it may well succeed. What is
/// damaged for good is read, and told by its checksum.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReadFailed;

/// The disk has no room for anything new.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskFull;

/// What a shard asks of the world. Every wait goes through here.
pub trait MessageBus: Clone + 'static {
    /// A wait.
    type Sleep: Future<Output = ()> + Unpin + 'static;
    /// A write under way.
    type Written: Future<Output = ()> + 'static;
    /// A sync under way.
    type Synced: Future<Output = Result<(), SyncFailed>> + 'static;
    /// A read under way; it answers what stands at each address.
    type Read: Future<Output = Result<Vec<Sector<Block>>, ReadFailed>> + 'static;

    /// Ticks since the world began. No clock that is wrong moves them.
    fn ticks(&self) -> u64;
    /// Waits for a time; the deadline is fixed now.
    fn sleep(&self, duration_micros: u64) -> Self::Sleep;
    /// Runs a task beside the pump, until it ends or the replica crashes.
    fn spawn(&self, task: Task);
    /// Like `spawn`, and tells observers what the task is for.
    fn spawn_as(&self, _kind: TaskKind, task: Task) {
        self.spawn(task);
    }
    /// The time of day as this replica believes, in microseconds since 1970.
    fn realtime_micros(&self) -> u64;
    /// Sends a frame to a replica.
    fn send_to_replica(&self, frame: Frame);
    /// Sends a frame to a client.
    fn send_to_client(&self, frame: Frame);
    /// Claims room for something new in a range. What was claimed before, or written there, has its room.
    ///
    /// # Errors
    /// Where the disk is full.
    fn allocate(&self, range: Range<u64>) -> Result<(), DiskFull>;
    /// Begins a write into claimed room; volatile until synced.
    fn write(&self, address: u64, block: Block) -> Self::Written;
    /// Begins a sync: what was written before it is durable after it.
    fn sync(&self) -> Self::Synced;
    /// Whether a sync has failed in this life, though the task that waits for it may still have to hear of
    /// it: ends of operations are known in the order in which they came, and tasks run in any.
    fn has_sync_failed(&self) -> bool;
    /// Frees the blocks in a range, all or none: they cannot be read from now on, and are gone for good
    /// with the next sync. A crash before that brings every one back. Nothing may be under way there.
    fn discard(&self, range: Range<u64>);
    /// Reads the blocks at some addresses.
    fn read(&self, addresses: Vec<u64>) -> Self::Read;
    /// The addresses in a range where something durable stands, readable or not.
    fn addresses(&self, range: Range<u64>) -> Vec<u64>;
    /// Tells that a group took something in: what it shows of itself may have changed.
    fn changed(&self);
    /// Tells what was decided, refused or done.
    fn note(&self, group: GroupId, note: Note);
    /// Tells that a shard forwarded a frame to another.
    fn hopped(&self);
    /// Like `hopped`, and tells observers what went where.
    fn hopped_to(&self, _owner: ShardId, _kind: MessageKind) {
        self.hopped();
    }
    /// Tells that something was done to its end.
    fn step(&self, step: Step);
}
