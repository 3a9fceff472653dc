//! Tracks injected disk damage by replica and op, so that checkers do not blame a replica for a
//! missing entry.
//!
//! An op counts as repaired once the replica has journaled it again and it is on disk at the end of
//! that tick. The second condition matters because new damage can strike between the write and its
//! event.

use vsr::collections::VecMap;
use vsr::ids::{Op, ReplicaId};

use super::view::{Logs, MemberView};

/// Beyond this many damaged ops, a replica's lowest are forgotten once its checkpoint covers them.
const FAULTS_KEPT: usize = 1_024;

/// The damaged ops of each replica. The flag is set if the op was journaled again in this tick.
#[derive(Debug, Default)]
pub(super) struct DamagedOps {
    by_replica: Vec<VecMap<Op, bool>>,
    /// Whether `clear_repaired` may have anything to remove.
    needs_pruning: bool,
    /// Number of damaged ops that have been repaired.
    repaired: u64,
}

impl DamagedOps {
    /// Records that a replica's disk lost `op` or cannot read it.
    pub(super) fn insert(&mut self, replica: ReplicaId, op: Op) {
        let index = usize::from(replica.0);
        if self.by_replica.len() <= index {
            self.by_replica.resize_with(index + 1, VecMap::new);
        }
        let faults = &mut self.by_replica[index];
        faults.insert(op, false);
        self.needs_pruning |= faults.len() > FAULTS_KEPT;
    }

    /// Whether `op` is damaged on the replica's disk and not yet repaired.
    pub(super) fn contains(&self, replica: ReplicaId, op: Op) -> bool {
        let faults = self.by_replica.get(usize::from(replica.0));
        faults.is_some_and(|faults| faults.contains_key(&op))
    }

    pub(super) fn repaired_count(&self) -> u64 {
        self.repaired
    }

    pub(super) fn on_journaled(&mut self, replica: ReplicaId, op: Op) {
        let faults = self.by_replica.get_mut(usize::from(replica.0));
        if let Some(journaled) = faults.and_then(|faults| faults.get_mut(&op)) {
            *journaled = true;
            self.needs_pruning = true;
        }
    }

    /// Marks as repaired the damaged ops that were journaled in this tick and are now on disk.
    pub(super) fn clear_repaired(&mut self, members: &[MemberView], logs: &dyn Logs) {
        if !std::mem::take(&mut self.needs_pruning) {
            return;
        }
        for member in members {
            let Some(faults) = self.by_replica.get_mut(usize::from(member.replica.0)) else {
                continue;
            };
            let before = faults.len();
            faults.retain(|&op, journaled| {
                let is_repaired = std::mem::take(journaled)
                    && logs
                        .durable_checksum(member.replica, member.group, op)
                        .is_some();
                !is_repaired
            });
            self.repaired += (before - faults.len()) as u64;
            let is_covered = |op: &Op| *op <= member.checkpoint;
            while faults.len() > FAULTS_KEPT && faults.keys().next().is_some_and(is_covered) {
                faults.pop_first();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{FakeCluster, FakeLogs, chain};
    use super::*;

    const ONE: ReplicaId = ReplicaId(1);

    #[test]
    fn damage_clears_once_the_op_is_rewritten_to_disk() {
        let world = FakeCluster::new(3);
        let mut logs = FakeLogs::default();
        let mut faults = DamagedOps::default();
        faults.insert(ONE, Op(2));
        faults.clear_repaired(&world.members, &logs);
        assert!(faults.contains(ONE, Op(2)));
        // Journaled, but damaged again before the end of the tick.
        faults.on_journaled(ONE, Op(2));
        faults.clear_repaired(&world.members, &logs);
        assert!(faults.contains(ONE, Op(2)));
        logs.put(1, &chain(2)[1]);
        faults.clear_repaired(&world.members, &logs);
        assert!(
            faults.contains(ONE, Op(2)),
            "the op was not journaled again"
        );
        faults.on_journaled(ONE, Op(2));
        faults.clear_repaired(&world.members, &logs);
        assert!(!faults.contains(ONE, Op(2)));
    }

    #[test]
    fn damaged_ops_are_bounded_but_never_forgotten_above_the_checkpoint() {
        let mut world = FakeCluster::new(3);
        let mut faults = DamagedOps::default();
        for op in 1..=5_000 {
            faults.insert(ONE, Op(op));
        }
        faults.clear_repaired(&world.members, &world.logs);
        assert!(faults.contains(ONE, Op(1)));
        world.members[1].checkpoint = Op(4_990);
        faults.insert(ONE, Op(5_001));
        faults.clear_repaired(&world.members, &world.logs);
        assert_eq!(faults.by_replica[1].len(), FAULTS_KEPT);
        assert!(faults.contains(ONE, Op(5_000)));
        assert!(!faults.contains(ReplicaId(0), Op(5_000)));
    }
}
