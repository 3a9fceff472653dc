//! I18 for deleted topic partitions: a replica frees their blocks, even if it restarts in between. It must have done so one
//! liveness bound after a checkpoint of the metadata group covers an op that it executed after the deletion. The deletions
//! are read from the executed log, and the blocks from the disk.
//!
//! Exceptions:
//!
//! - A snapshot does not say at which op a topic partition was deleted. So after a restart, the checkpoint must cover what
//!   the replica has executed by then.
//! - The replica must be healthy, and its disk must have been idle once since the deletion, because it may still be
//!   opening the topic partition.
//! - Faults outside the atlas can undo a deletion.

use vsr::ReplicaSet;
use vsr::ids::{GroupId, Incarnation, Op, REPLICAS_MAX, Tick};

use super::active_faults::Connectivity;
use crate::oracle::invariant::Invariant;
use crate::oracle::view::{Logs, MemberView};
use crate::oracle::violation::Report;

/// How far one replica is with freeing one topic partition.
#[derive(Clone, Copy, Debug, Default)]
enum Stage {
    #[default]
    Unaware,
    /// It has executed the deletion, at this op or before.
    Executed(Op),
    /// Since then it has been healthy, with a checkpoint that covers that op.
    Covered(Tick),
    Judged,
}

#[derive(Debug)]
struct Deletion {
    group: GroupId,
    /// The metadata op that deleted it, or a later one.
    op: Op,
    replicas: [(Incarnation, Stage); REPLICAS_MAX as usize],
}

/// Checks that deleted topic partitions do not stay on disk (I18).
#[derive(Debug, Default)]
pub(in crate::oracle) struct FreedPartitions {
    deletions: Vec<Deletion>,
}

impl FreedPartitions {
    /// Records that `group` no longer exists after the metadata op `executed`.
    pub(in crate::oracle) fn on_deleted(&mut self, group: GroupId, executed: Op) {
        if let Err(index) = self.deletions.binary_search_by_key(&group, |it| it.group) {
            let deletion = Deletion {
                group,
                op: executed,
                replicas: Default::default(),
            };
            self.deletions.insert(index, deletion);
        }
    }

    pub(in crate::oracle) fn forget(&mut self, group: GroupId) {
        self.deletions.retain(|it| it.group != group);
    }

    pub(in crate::oracle) fn is_empty(&self) -> bool {
        self.deletions.is_empty()
    }

    /// `metadata` has each replica's state in the metadata group.
    pub(in crate::oracle) fn check_periodically(
        &mut self,
        metadata: &[MemberView],
        (logs, connectivity): (&dyn Logs, &Connectivity),
        report: &mut Report,
    ) {
        let Some(disks) = logs.synced_disks() else {
            return;
        };
        // Freeing blocks takes no messages.
        let (now, bound) = (report.tick, connectivity.bound(ReplicaSet::NONE, 0));
        for member in metadata {
            let replica = member.replica;
            let is_healthy = member.up && connectivity.healthy.contains(replica);
            let is_idle = is_healthy && logs.is_disk_idle(replica);
            for deletion in &mut self.deletions {
                let (incarnation, stage) = &mut deletion.replicas[usize::from(replica.0)];
                let has_restarted =
                    std::mem::replace(incarnation, member.incarnation) != member.incarnation;
                *stage = match *stage {
                    _ if has_restarted || !member.up => Stage::Unaware,
                    Stage::Unaware if is_idle && member.commit_min >= deletion.op => {
                        Stage::Executed(member.commit_min)
                    }
                    Stage::Executed(op) if member.checkpoint >= op => Stage::Covered(now),
                    Stage::Covered(_) if !is_healthy => Stage::Covered(now),
                    Stage::Covered(since) if now.0 > since.0 + bound => {
                        report.count_check(Invariant::StorageConsistency);
                        if disks.has_blocks(replica, deletion.group) {
                            report_leak(member, report);
                        }
                        Stage::Judged
                    }
                    unchanged => unchanged,
                };
            }
        }
    }
}

fn report_leak(member: &MemberView, report: &mut Report) {
    let (replica, checkpoint) = (member.replica, member.checkpoint);
    let text = format!(
        "R{replica} still stores a deleted topic partition, although its checkpoint at op {checkpoint} covers the deletion"
    );
    let (invariant, replicas) = (Invariant::StorageConsistency, ReplicaSet::one(replica));
    report.violated(invariant, None, replicas, text.clone(), |_| text);
}
