//! The schedule of one tick, poll by poll, as the Executor view and the Perfetto export read it.

use serde::Serialize;

use crate::ids::{Checksum, ReplicaId, ShardId, Tick};

/// A task's slot and generation.
pub type TaskKey = (u32, u32);

/// Everything that the executor did in one tick.
#[derive(Clone, Debug, Serialize)]
pub struct TickSchedule {
    /// The tick.
    pub tick: Tick,
    /// Shards per replica.
    pub shards: u8,
    /// Polls allowed in one round.
    pub budget: u32,
    /// Polls of all earlier ticks.
    pub polls_before: u64,
    /// Polls of this tick. A tick with very many has moments for the first ones only.
    pub polls: u64,
    /// The child seeds by name, as of the end of the tick.
    pub seeds: Vec<(&'static str, Checksum)>,
    /// The state before the tick, then after each poll and each phase without polls.
    pub moments: Vec<Moment>,
}

/// The phases of a tick, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum TickPhase {
    /// Nothing has happened yet.
    Start,
    /// Actions and random faults apply, and clients submit requests.
    Faults,
    /// Time advances and timers fire.
    Time,
    /// Tasks run until none is ready.
    FirstRound,
    /// Due packets enter inboxes.
    Deliver,
    /// Tasks run until none is ready.
    SecondRound,
    /// Outboxes drain into the network, and invariants are checked.
    Drain,
}

/// One poll or one phase, and the state after it.
#[derive(Clone, Debug, Serialize)]
pub struct Moment {
    /// Its phase.
    pub phase: TickPhase,
    /// The poll, if it is one.
    pub poll: Option<TaskPoll>,
    /// Polls that this moment summarises because the tick has too many.
    pub omitted_polls: u64,
    /// What it caused, in order.
    pub effects: Vec<ScheduleEffect>,
    /// The numbers of its events in the event log.
    pub events: std::ops::Range<u64>,
    /// Timeline steps completed in this tick.
    pub step: u32,
    /// Polls used in the latest round.
    pub budget_used: u32,
    /// The schedule hash.
    pub hash: Checksum,
    /// Tasks that are new or changed since the previous moment.
    pub changed: Vec<TaskView>,
    /// Tasks that finished or were dropped.
    pub ended: Vec<TaskKey>,
    /// Queued items, by replica and shard.
    pub inboxes: Vec<Vec<usize>>,
}

/// One scheduling decision.
#[derive(Clone, Debug, Serialize)]
pub struct TaskPoll {
    /// Its number in the tick, from 1.
    pub number: u64,
    /// The task that ran, as it was before the poll.
    pub task: TaskView,
    /// The tasks that could have run, in wake order.
    pub ready: Vec<TaskKey>,
    /// The task that the seed picked. A `pick` action runs another.
    pub drawn: TaskKey,
}

/// A task between polls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TaskView {
    /// Its identity.
    pub id: TaskKey,
    /// Its replica.
    pub replica: ReplicaId,
    /// Its shard.
    pub shard: ShardId,
    /// For example `pump` or `append g0 op 3`.
    pub name: String,
    /// What it waits for; nothing if it is ready.
    pub waits_for: Option<String>,
}

/// Something that the event log does not show.
#[derive(Clone, Debug, Serialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum ScheduleEffect {
    /// A timer fired. With `disk`, it completed an operation on that replica's disk.
    Timer { sequence: u64, disk: Option<u16> },
    /// A replica spawned a task.
    Spawn { replica: ReplicaId, name: String },
    /// A packet entered the inbox of shard `entry`; shard `owner` has its group.
    Arrival {
        replica: ReplicaId,
        message: &'static str,
        entry: ShardId,
        owner: ShardId,
    },
    /// The polled pump forwarded a message to the shard that owns its group.
    Hop {
        message: &'static str,
        owner: ShardId,
    },
    /// A replica's process ended, with these tasks alive and these writes not durable.
    Crash {
        replica: ReplicaId,
        dropped: Vec<TaskView>,
        unsynced: Vec<String>,
    },
}
