//! Describes tasks and disk operations, for schedule traces and crash points. What a task waits for
//! is found by searching for its waker, so tasks need no instrumentation.

use vsr::ids::{GroupId, Op, ReplicaId, TICK_MICROS, Tick};
use vsr::journal::{self, Block};
use vsr::shard::{METADATA_SHARD, TaskKind, owner};

use super::Cluster;
use crate::sim::disk::Operation;
use crate::sim::probe::task_name;
use crate::sim::runtime::executor::{LiveTask, TaskId};
use crate::trace::group_label;
use crate::trace::schedule::{DiskWait, ScheduleEffect, TaskKey, TaskVerb, TaskView, TaskWait};

pub(crate) fn task_key(id: TaskId) -> TaskKey {
    (id.slot, id.generation)
}

/// A disk block, in words.
pub(crate) struct BlockName {
    /// Such as `g0`.
    pub(crate) group: String,
    /// Such as `op 3 header`.
    pub(crate) part: String,
}

impl BlockName {
    fn of(address: u64, block: &Block) -> Self {
        Self {
            group: group_label(journal::group(address)),
            part: match block {
                Block::Prepare(prepare) => format!("op {} prepare", prepare.header.op),
                Block::Header(header) => format!("op {} header", header.op),
                Block::Superblock(_) => {
                    format!("superblock copy {}", journal::block_index(address))
                }
                Block::Snapshot(snapshot) => format!("snapshot of op {}", snapshot.op()),
            },
        }
    }

    pub(crate) fn text(&self) -> String {
        format!("{} {}", self.group, self.part)
    }
}

/// What a task does, and the group, op and other object that it works on.
fn task_parts(kind: TaskKind) -> (TaskVerb, Option<GroupId>, Option<Op>, Option<&'static str>) {
    match kind {
        TaskKind::Unnamed => (TaskVerb::Task, None, None, None),
        TaskKind::Pump(_) => (TaskVerb::Pump, None, None, None),
        TaskKind::Boot(_) => (TaskVerb::Boot, None, None, None),
        TaskKind::Login => (TaskVerb::Check, None, None, Some("login")),
        TaskKind::Open(group) => (TaskVerb::Open, Some(group), None, None),
        TaskKind::Append(group, op) => (TaskVerb::Append, Some(group), Some(op), None),
        TaskKind::Snapshot(group) => (TaskVerb::Write, Some(group), None, Some("snapshot")),
        TaskKind::Superblock(group) => (TaskVerb::Write, Some(group), None, Some("superblock")),
        TaskKind::Repair(group) => (TaskVerb::Serve, Some(group), None, Some("repair")),
    }
}

impl Cluster {
    pub(crate) fn task_views(&self) -> Vec<TaskView> {
        let ready = self.world.executor.ready_set();
        let view = |task: &LiveTask| {
            let replica = ReplicaId(u8::try_from(task.owner).unwrap_or(u8::MAX));
            let wait = (!ready.contains(&task.id)).then(|| self.find_wait(replica, task));
            let (kind, group, op, object) = task_parts(task.kind);
            TaskView {
                id: task_key(task.id),
                replica,
                shard: match task.kind {
                    TaskKind::Unnamed | TaskKind::Login => METADATA_SHARD,
                    TaskKind::Pump(shard) | TaskKind::Boot(shard) => shard,
                    TaskKind::Open(group)
                    | TaskKind::Append(group, _)
                    | TaskKind::Snapshot(group)
                    | TaskKind::Superblock(group)
                    | TaskKind::Repair(group) => owner(group, self.run.shards.count),
                },
                name: task_name(task.kind),
                waits_for: wait.map(|wait| wait.text(replica)),
                wait,
                kind,
                group: group.map(group_label),
                op,
                object,
            }
        };
        self.world.executor.live_tasks().iter().map(view).collect()
    }

    fn find_wait(&self, replica: ReplicaId, task: &LiveTask) -> TaskWait {
        if self.world.executor.is_paused(task.owner) {
            return TaskWait {
                resume: true,
                ..TaskWait::default()
            };
        }
        let disk = self.disk(replica).state.borrow();
        let io = disk
            .in_flight
            .iter()
            .find_map(|(_, operation)| match operation {
                Operation::Write { resolver, .. } => {
                    resolver.wakes(&task.waker).then_some(DiskWait::Write)
                }
                Operation::Sync { resolver, .. } => {
                    resolver.wakes(&task.waker).then_some(DiskWait::Fsync)
                }
                Operation::Read { resolver, .. } => {
                    resolver.wakes(&task.waker).then_some(DiskWait::Read)
                }
            });
        let inbox = match task.kind {
            TaskKind::Pump(shard) => self.node(replica).mesh.mailbox(shard).wakes(&task.waker),
            _ => false,
        };
        let deadline = self.world.clock.deadline_of(&task.waker);
        TaskWait {
            resume: false,
            disk: io,
            inbox,
            timer: deadline.map(|micros| Tick(micros.div_ceil(TICK_MICROS))),
        }
    }

    /// The writes and fsyncs in flight on a replica's disk: each one's number, and a write's block.
    pub(crate) fn writes_and_fsyncs(&self, replica: ReplicaId) -> Vec<(u64, Option<BlockName>)> {
        let disk = self.disk(replica).state.borrow();
        let in_flight = disk.in_flight.iter();
        let described = in_flight.filter_map(|(number, operation)| match operation {
            Operation::Write {
                address, content, ..
            } => Some((*number, Some(BlockName::of(*address, content)))),
            Operation::Sync { .. } => Some((*number, None)),
            Operation::Read { .. } => None,
        });
        described.collect()
    }

    /// Lists the tasks and unsynced writes that a replica would lose if it crashed now.
    pub(super) fn crash_effect(&self, replica: ReplicaId) -> ScheduleEffect {
        let mut dropped = self.task_views();
        dropped.retain(|task| task.replica == replica);
        let disk = self.disk(replica).state.borrow();
        let cached = disk
            .volatile
            .iter()
            .map(|write| BlockName::of(write.address, &write.block.content).text());
        let in_flight = disk
            .in_flight
            .iter()
            .filter_map(|(_, operation)| match operation {
                Operation::Write {
                    address, content, ..
                } => Some(BlockName::of(*address, content).text()),
                Operation::Sync { .. } | Operation::Read { .. } => None,
            });
        ScheduleEffect::Crash {
            replica,
            dropped,
            unsynced: cached.chain(in_flight).collect(),
        }
    }
}
