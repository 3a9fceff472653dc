//! The task schedule of one tick, poll by poll, for the web UI and the Perfetto export.

use serde::Serialize;
use vsr::ids::{Checksum, Op, ReplicaId, ShardId, Tick};

/// Identifies a task by its executor slot and that slot's generation.
pub type TaskKey = (u32, u32);

/// Everything that the executor did in one tick.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct TickSchedule {
    pub(crate) tick: Tick,
    /// The number of shards per replica.
    pub(crate) shards: u8,
    /// The poll budget of one round, which runs tasks until none is ready.
    pub(crate) budget: u32,
    /// The number of polls in all earlier ticks.
    pub polls_before: u64,
    /// The number of polls in this tick. If there are very many, `moments` lists only the first.
    pub(crate) polls: u64,
    /// The seed of each PRNG stream by name, as of the end of the tick.
    pub(crate) seeds: Vec<(&'static str, Checksum)>,
    /// The state before the tick, then after each poll and each phase without polls.
    pub moments: Vec<ScheduleEntry>,
}

/// The phases of a tick, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum TickPhase {
    /// Before any phase has run.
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

/// One poll or one tick phase, and the executor's state after it.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct ScheduleEntry {
    pub(crate) phase: TickPhase,
    /// `None` for a phase without polls.
    pub poll: Option<TaskPoll>,
    /// The number of polls that this entry summarises because the tick has too many to list.
    pub(crate) omitted_polls: u64,
    /// The side effects of the poll or phase, in order.
    pub effects: Vec<ScheduleEffect>,
    /// The numbers of the events that the poll or phase added to the event log.
    pub(crate) events: std::ops::Range<u64>,
    /// Timeline steps completed in this tick.
    pub(crate) step: u32,
    /// Polls used in the latest round.
    pub(crate) budget_used: u32,
    /// The schedule hash so far.
    pub(crate) hash: Checksum,
    /// Tasks that are new or changed since the previous entry.
    pub changed: Vec<TaskView>,
    /// Tasks that finished or were dropped.
    pub(crate) ended: Vec<TaskKey>,
    /// Inbox lengths, by replica and shard.
    pub(crate) inboxes: Vec<Vec<usize>>,
}

/// One scheduling decision.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct TaskPoll {
    /// The poll's number within the tick, starting at 1.
    pub number: u64,
    /// The task that ran, as it was before the poll.
    pub task: TaskView,
    /// The tasks that could have run, in wake order.
    pub(crate) ready: Vec<TaskKey>,
    /// The scheduler's random choice. It differs from `task` if a `pick` action overrode it.
    pub(crate) drawn: TaskKey,
}

/// A task between polls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct TaskView {
    pub id: TaskKey,
    pub replica: ReplicaId,
    pub(crate) shard: ShardId,
    /// For example `pump` or `append g0 op 3`.
    pub(crate) name: String,
    /// What the task is blocked on, or `None` if it is ready.
    pub(crate) waits_for: Option<String>,
    /// The same as data.
    pub(crate) wait: Option<TaskWait>,
    pub(crate) kind: TaskVerb,
    /// The group for which it works, such as `g0` or `meta`.
    pub(crate) group: Option<String>,
    /// The op that it appends.
    pub(crate) op: Option<Op>,
    /// What else it works on, such as `snapshot`.
    pub(crate) object: Option<&'static str>,
}

/// What a task does. Tasks of one kind can share a lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "lowercase")]
pub(crate) enum TaskVerb {
    Task,
    Pump,
    Boot,
    Check,
    Open,
    Append,
    Write,
    Serve,
}

/// What would wake a task. If nothing is set, nothing will.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct TaskWait {
    /// Whether its replica is paused. Nothing else is then set.
    pub(crate) resume: bool,
    pub(crate) disk: Option<DiskWait>,
    pub(crate) inbox: bool,
    /// When its timer fires.
    pub(crate) timer: Option<Tick>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "lowercase")]
pub(crate) enum DiskWait {
    Write,
    Fsync,
    Read,
}

impl TaskWait {
    /// What completes "waiting for".
    pub(crate) fn text(self, replica: ReplicaId) -> String {
        if self.resume {
            return format!("R{replica} to resume");
        }
        let disk = self.disk.map(|disk| match disk {
            DiskWait::Write => "a disk write",
            DiskWait::Fsync => "fsync",
            DiskWait::Read => "a disk read",
        });
        let timer = self.timer.map(|tick| format!("a timer (tick {tick})"));
        let waits = [disk, self.inbox.then_some("its inbox"), timer.as_deref()];
        let waits = Vec::from_iter(waits.into_iter().flatten());
        if waits.is_empty() {
            return "a wakeup that nothing will send".into();
        }
        waits.join(" or ")
    }
}

/// A side effect of a poll or tick phase that the event log does not show.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum ScheduleEffect {
    /// A timer fired. With `disk`, it completed an operation on that replica's disk.
    Timer { sequence: u64, disk: Option<u16> },
    /// A replica spawned a task.
    Spawn { replica: ReplicaId, name: String },
    /// A packet entered the inbox of shard `entry`. Its group belongs to shard `owner`.
    Arrival {
        replica: ReplicaId,
        message: &'static str,
        entry: ShardId,
        owner: ShardId,
    },
    /// The polled shard forwarded a message to the shard that owns its group.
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
