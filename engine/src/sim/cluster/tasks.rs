//! Describes tasks and disk operations, for schedule traces and crash points. What a task waits for
//! is found by searching for its waker, so tasks need no instrumentation.

use super::Cluster;
use crate::ids::{ReplicaId, TICK_MICROS};
use crate::journal::{self, Block};
use crate::shard::{METADATA_SHARD, TaskKind, owner};
use crate::sim::disk::Operation;
use crate::sim::probe::task_name;
use crate::sim::runtime::executor::{LiveTask, TaskId};
use crate::trace::group_label;
use crate::trace::schedule::{ScheduleEffect, TaskKey, TaskView};

pub(crate) fn task_key(id: TaskId) -> TaskKey {
    (id.slot, id.generation)
}

fn block_name(address: u64, block: &Block) -> String {
    let group = group_label(journal::group(address));
    match block {
        Block::Prepare(prepare) => format!("{group} op {} prepare", prepare.header.op),
        Block::Header(header) => format!("{group} op {} header", header.op),
        Block::Superblock(_) => {
            format!("{group} superblock copy {}", journal::block_index(address))
        }
        Block::Snapshot(snapshot) => format!("{group} snapshot of op {}", snapshot.op()),
    }
}

impl Cluster {
    pub(crate) fn task_views(&self) -> Vec<TaskView> {
        let ready = self.world.executor.ready_set();
        let view = |task: &LiveTask| {
            let replica = ReplicaId(u8::try_from(task.owner).unwrap_or(u8::MAX));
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
                waits_for: (!ready.contains(&task.id)).then(|| self.describe_wait(replica, task)),
            }
        };
        self.world.executor.live_tasks().iter().map(view).collect()
    }

    fn describe_wait(&self, replica: ReplicaId, task: &LiveTask) -> String {
        if self.world.executor.is_paused(task.owner) {
            return format!("R{replica} to resume");
        }
        let disk = self.disk(replica).state.borrow();
        let io = disk
            .in_flight
            .iter()
            .find_map(|(_, operation)| match operation {
                Operation::Write { resolver, .. } => {
                    resolver.wakes(&task.waker).then_some("a disk write")
                }
                Operation::Sync { resolver, .. } => resolver.wakes(&task.waker).then_some("fsync"),
                Operation::Read { resolver, .. } => {
                    resolver.wakes(&task.waker).then_some("a disk read")
                }
            });
        let inbox = match task.kind {
            TaskKind::Pump(shard) => {
                let mailbox = self.node(replica).mesh.mailbox(shard);
                mailbox.wakes(&task.waker).then_some("its inbox")
            }
            _ => None,
        };
        let deadline = self.world.clock.deadline_of(&task.waker);
        let timer =
            deadline.map(|micros| format!("a timer (tick {})", micros.div_ceil(TICK_MICROS)));
        let waits: Vec<&str> = [io, inbox, timer.as_deref()]
            .into_iter()
            .flatten()
            .collect();
        if waits.is_empty() {
            return "a wakeup that nothing will send".into();
        }
        waits.join(" or ")
    }

    /// The writes and fsyncs in flight on a replica's disk: each one's number, and a write's block.
    pub(crate) fn writes_and_fsyncs(&self, replica: ReplicaId) -> Vec<(u64, Option<String>)> {
        let disk = self.disk(replica).state.borrow();
        let in_flight = disk.in_flight.iter();
        let described = in_flight.filter_map(|(number, operation)| match operation {
            Operation::Write {
                address, content, ..
            } => Some((*number, Some(block_name(*address, content)))),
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
            .map(|write| block_name(write.address, &write.block.content));
        let in_flight = disk
            .in_flight
            .iter()
            .filter_map(|(_, operation)| match operation {
                Operation::Write {
                    address, content, ..
                } => Some(block_name(*address, content)),
                Operation::Sync { .. } | Operation::Read { .. } => None,
            });
        ScheduleEffect::Crash {
            replica,
            dropped,
            unsynced: cached.chain(in_flight).collect(),
        }
    }
}
