//! Describes tasks and unsynced writes. A task's wait is found by looking for its waker, so tasks record nothing.

use crate::ids::{ReplicaId, TICK_MICROS};
use crate::journal::{self, Block};
use crate::shard::{METADATA_SHARD, TaskKind, owner};
use crate::sim::Simulator;
use crate::sim::disk::Operation;
use crate::sim::runtime::executor::{LiveTask, TaskId};
use crate::trace::group_label;
use crate::trace::schedule::{ScheduleEffect, TaskKey, TaskView};

pub(super) fn key(id: TaskId) -> TaskKey {
    (id.slot, id.generation)
}

pub(in crate::sim) fn task_name(kind: TaskKind) -> String {
    match kind {
        TaskKind::Unnamed => "task".into(),
        TaskKind::Pump(_) => "pump".into(),
        TaskKind::Boot(_) => "boot".into(),
        TaskKind::Login => "check login".into(),
        TaskKind::Open(group) => format!("open {}", group_label(group)),
        TaskKind::Append(group, op) => format!("append {} op {op}", group_label(group)),
        TaskKind::Snapshot(group) => format!("write {} snapshot", group_label(group)),
        TaskKind::Superblock(group) => format!("write {} superblock", group_label(group)),
        TaskKind::Repair(group) => format!("serve {} repair", group_label(group)),
    }
}

fn block_name(address: u64, block: &Block) -> String {
    let group = group_label(journal::group(address));
    match block {
        Block::Prepare(prepare) => format!("{group} op {} prepare", prepare.header.op),
        Block::Header(header) => format!("{group} op {} header", header.op),
        Block::Superblock(_) => format!("{group} superblock copy {}", journal::place(address)),
        Block::Snapshot(snapshot) => format!("{group} snapshot of op {}", snapshot.op()),
    }
}

impl Simulator {
    pub(super) fn task_views(&self) -> Vec<TaskView> {
        let ready = self.world.executor.ready_set();
        let view = |task: &LiveTask| {
            let replica = ReplicaId(u8::try_from(task.owner).unwrap_or(u8::MAX));
            TaskView {
                id: key(task.id),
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
                waits_for: (!ready.contains(&task.id)).then(|| self.wait_of(replica, task)),
            }
        };
        self.world.executor.live_tasks().iter().map(view).collect()
    }

    fn wait_of(&self, replica: ReplicaId, task: &LiveTask) -> String {
        if self.world.executor.is_paused(task.owner) {
            return format!("R{replica} to resume");
        }
        let disk = self.world.disk(replica).state.borrow();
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
                let mailbox = self.places[usize::from(replica.0)].mesh.mailbox(shard);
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

    /// What a replica would lose if its process ended now.
    pub(in crate::sim) fn crash_effect(&self, replica: ReplicaId) -> ScheduleEffect {
        let mut dropped = self.task_views();
        dropped.retain(|task| task.replica == replica);
        let disk = self.world.disk(replica).state.borrow();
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
