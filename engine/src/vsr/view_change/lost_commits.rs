//! Rolls back the commit point of a `replicated` group after crashes destroyed every copy of a committed op
//! (protocol section 9). A replica may know of such an op by its header alone, and repair would wait for it forever.

use std::rc::Rc;

use super::dvc_merge::entry;
use crate::ids::{Op, View};
use crate::vsr::entry::Header;
use crate::vsr::message::{DoViewChange, Inventory, Vote};
use crate::vsr::replica::Replica;

/// If some op up to `committed` is held by no replica, returns the header to roll back to: the last
/// op that any replica has executed. `senders` must be all replicas.
pub(super) fn rollback_point(senders: &[&DoViewChange], committed: Op) -> Option<Rc<Header>> {
    let inventories = || senders.iter().filter_map(|dvc| dvc.inventory.as_ref());
    let furthest = inventories().max_by_key(|it| (it.executed, it.header.is_some()))?;
    let is_held = |op| {
        let mut listed = senders.iter().filter_map(|dvc| entry(dvc, op));
        inventories().any(|it| it.bodies.contains(&op))
            || listed.any(|it| it.vote == Vote::Present && it.header.is_some())
    };
    let is_complete = (furthest.executed.0 + 1..=committed.0).map(Op).all(is_held);
    furthest.header.clone().filter(|_| !is_complete)
}

/// Whether the sender of `dvc` missed a rollback: the logs of the latest `log_view` end before its
/// commit point, or have a different entry there.
pub(super) fn missed_rollback(
    dvc: &DoViewChange,
    senders: &[&DoViewChange],
    log_view: View,
) -> bool {
    if dvc.inventory.is_none() || dvc.log_view >= log_view {
        return false;
    }
    let checksum = |log: &DoViewChange| Some(entry(log, dvc.commit_max)?.header.as_ref()?.checksum);
    let latest = || senders.iter().filter(|it| it.log_view == log_view);
    latest().all(|it| it.head < dvc.commit_max)
        || latest()
            .filter_map(|it| checksum(it).zip(checksum(dvc)))
            .any(|(new, old)| new != old)
}

impl Replica {
    /// Lists the last executed op, and the later committed ops whose bodies this replica has.
    pub(super) fn inventory(&self) -> Inventory {
        let checkpoint = &self.checkpoint.header;
        let (executed, header) = if self.commit_min > checkpoint.op {
            (self.commit_min, self.log.header(self.commit_min))
        } else {
            (checkpoint.op, Some(checkpoint))
        };
        let later = (executed.0 + 1..=self.commit_max.min(self.journal_limit()).0).map(Op);
        Inventory {
            executed,
            header: header.cloned(),
            bodies: later
                .filter(|&op| self.log.held_checksum(op).is_some())
                .collect(),
        }
    }

    /// Before a new view's log is installed, forgets a commit point that this log does not confirm.
    pub(super) fn forget_lost_commits(&mut self, suffix: &[Rc<Header>], head: Op) {
        let ours = self.log.identity(self.commit_max);
        let differs = |it: &Rc<Header>| it.op == self.commit_max && Some(it.checksum) != ours;
        if suffix.iter().any(differs) {
            self.commit_max = self.commit_min.max(self.checkpoint.op());
        }
        if head <= self.log.floor()
            && let Some(first) = suffix.first()
        {
            self.log.undo_skip(first.op.previous());
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::simulate_to_convergence;

    /// R2 learns from a StartView that ops are committed. Then R0 and R1 crash before either has written them.
    const LOSS: &str = "v=1&durability=replicated&load=0&delay-mean=1&heartbeat=10&heartbeat-wait=50\
        &view-change-wait=100&probe=10&vote-resend=10&retry=20&do=0.warm.2_a20.slow.0.1000_a0.slow.1.1000\
        _a0.filter.01to2.Prepare-RepairPrepare_a0.write.c0_a20.write.c0_a60.crash.0_a0.crash.1\
        _a0.slow.0.1_a0.slow.1.1_a0.heal_a1.restart.0_a0.restart.1";

    #[test]
    fn group_recovers_from_lost_commits_and_reports_them() {
        let session = simulate_to_convergence(LOSS, 1_000);
        assert_eq!(session.totals().acked_ops_lost, 2);
    }

    #[test]
    fn a_replica_that_missed_the_rollback_does_not_revive_lost_ops() {
        for writes in 0..3 {
            let writes = "_a100.write.c0".repeat(writes);
            let script = format!(
                "{LOSS}_a0.filter.01to2.StartView_when-r1-primary.cut.01-2{writes}_a100.pause.1_a0.join.01-2"
            );
            assert_eq!(
                simulate_to_convergence(&script, 2_000)
                    .totals()
                    .acked_ops_lost,
                2
            );
        }
    }
}
