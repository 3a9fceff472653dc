//! A shard's input queues: disk completions, messages from the network, messages forwarded by other
//! shards, and a flag for changes to the set of groups.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::task::Waker;

use crate::ids::{Checksum, GroupId, Op};
use crate::protocol::message::Frame;

/// A finished disk operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Completion {
    /// A prepare and its redundant header are both fsynced.
    Prepare {
        group: GroupId,
        op: Op,
        checksum: Checksum,
    },
    /// A prepare that a peer requested is not in its WAL slot: it was lost or overwritten.
    PrepareLost {
        group: GroupId,
        op: Op,
        checksum: Checksum,
    },
    /// A superblock is durable.
    Superblock { group: GroupId, sequence: u64 },
    /// A snapshot is durable.
    Snapshot {
        group: GroupId,
        op: Op,
        checksum: Checksum,
    },
}

impl Completion {
    #[must_use]
    pub(crate) fn group(&self) -> GroupId {
        match self {
            Self::Prepare { group, .. }
            | Self::PrepareLost { group, .. }
            | Self::Superblock { group, .. }
            | Self::Snapshot { group, .. } => *group,
        }
    }

    /// Returns the op of a prepare or snapshot, or the sequence number of a superblock.
    #[must_use]
    pub(crate) fn number(&self) -> u64 {
        match self {
            Self::Prepare { op, .. } | Self::PrepareLost { op, .. } | Self::Snapshot { op, .. } => {
                op.0
            }
            Self::Superblock { sequence, .. } => *sequence,
        }
    }
}

/// An item taken from a shard's mailbox.
#[derive(Debug)]
pub enum Item {
    Completion(Completion),
    Frame(Frame),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MailboxCapacity {
    /// The maximum number of queued messages from the network.
    pub inbox_frames: usize,
    /// The maximum number of queued messages from other shards.
    pub channel_frames: usize,
}

/// The input queues of one shard. Every successful push wakes the shard's event loop.
#[derive(Debug)]
pub struct Mailbox {
    frames: FrameQueue,
    /// The channel from the other shards.
    forwarded: FrameQueue,
    completions: RefCell<VecDeque<Completion>>,
    /// Set when the hosted groups or the catalogue have changed.
    groups_changed: Cell<bool>,
    waker: RefCell<Option<Waker>>,
    capacity: MailboxCapacity,
}

/// A bounded FIFO queue of messages that records its peak length.
#[derive(Debug, Default)]
struct FrameQueue {
    frames: RefCell<VecDeque<Frame>>,
    peak_len: Cell<usize>,
}

impl FrameQueue {
    #[inline]
    fn push(&self, frame: Frame, frames_max: usize) -> bool {
        let mut frames = self.frames.borrow_mut();
        if frames.len() >= frames_max {
            return false;
        }
        frames.push_back(frame);
        self.peak_len.set(self.peak_len.get().max(frames.len()));
        true
    }

    #[inline]
    fn pop(&self) -> Option<Frame> {
        self.frames.borrow_mut().pop_front()
    }

    fn len(&self) -> usize {
        self.frames.borrow().len()
    }
}

impl Mailbox {
    #[must_use]
    pub(crate) fn new(capacity: MailboxCapacity) -> Self {
        Self {
            frames: FrameQueue::default(),
            forwarded: FrameQueue::default(),
            completions: RefCell::default(),
            groups_changed: Cell::new(false),
            waker: RefCell::default(),
            capacity,
        }
    }

    #[must_use]
    pub(crate) fn capacity(&self) -> MailboxCapacity {
        self.capacity
    }

    /// Queues a message from the network. Drops it and returns false if the inbox is full.
    #[inline]
    pub fn push_frame(&self, frame: Frame) -> bool {
        let fits = self.frames.push(frame, self.capacity.inbox_frames);
        if fits {
            self.wake();
        }
        fits
    }

    /// Queues a message from another shard, and wakes the pump, which would otherwise sleep on. Drops the message
    /// and returns false if the channel is full.
    pub(crate) fn push_forwarded(&self, frame: Frame) -> bool {
        let fits = self.forwarded.push(frame, self.capacity.channel_frames);
        if fits {
            self.wake();
        }
        fits
    }

    /// Queues a disk completion. This queue is unbounded.
    pub(crate) fn push_completion(&self, completion: Completion) {
        self.completions.borrow_mut().push_back(completion);
        self.wake();
    }

    /// Notifies the shard that the hosted groups or the catalogue have changed.
    pub(crate) fn notify_groups_changed(&self) {
        if !self.groups_changed.replace(true) {
            self.wake();
        }
    }

    /// Returns whether the groups have changed since the last call.
    pub(crate) fn take_groups_changed(&self) -> bool {
        self.groups_changed.replace(false)
    }

    /// Takes the next item. Disk completions come first, because they release acks. Forwarded
    /// messages come next, because they have already waited in another shard's inbox.
    pub(crate) fn pop(&self) -> Option<Item> {
        if let Some(completion) = self.completions.borrow_mut().pop_front() {
            return Some(Item::Completion(completion));
        }
        let frame = self.forwarded.pop().or_else(|| self.frames.pop());
        frame.map(Item::Frame)
    }

    #[must_use]
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.inbox_len() + self.channel_len() == 0
    }

    /// Returns the number of queued network messages and disk completions, but not forwarded ones.
    #[must_use]
    pub fn inbox_len(&self) -> usize {
        self.frames.len() + self.completions.borrow().len()
    }

    /// Returns the number of queued messages from other shards.
    #[must_use]
    pub fn channel_len(&self) -> usize {
        self.forwarded.len()
    }

    /// Returns and resets the peak lengths of (network inbox, channel from other shards).
    pub(crate) fn take_peak_lengths(&self) -> (usize, usize) {
        (
            self.frames.peak_len.replace(0),
            self.forwarded.peak_len.replace(0),
        )
    }

    /// Sets the task that a push wakes.
    pub(crate) fn set_waker(&self, waker: &Waker) {
        let mut held = self.waker.borrow_mut();
        match &mut *held {
            Some(known) if known.will_wake(waker) => {}
            slot => *slot = Some(waker.clone()),
        }
    }

    /// Returns whether a push would wake `task`.
    pub fn wakes(&self, task: &Waker) -> bool {
        self.waker
            .borrow()
            .as_ref()
            .is_some_and(|it| it.data() == task.data())
    }

    fn wake(&self) {
        if let Some(waker) = &*self.waker.borrow() {
            waker.wake_by_ref();
        }
    }
}
