//! Checkers relax their demands on a replica that says it is, for example, rebuilding a wiped disk.
//! This module verifies such claims, so that a buggy replica cannot use one to avoid a check.
//!
//! These claims are false:
//!
//! - A checkpoint or a loaded snapshot that was never written to its disk (I18).
//! - The end of a rebuild, without an op that was executed before the wipe (I7).
//! - A write in flight, while its disk is idle and has space (I14).
//! - Rebuilding, although no fault has destroyed its superblock (I16).
//! - Having lost acks from memory, if it never crashed in a `replicated` group, or has since
//!   regained the whole log and a healthy primary (I16).
//! - Needing state transfer, with a healthy primary and no newer checkpoint anywhere (I13).
//!
//! The last four are violations only once they have been false on a healthy replica for longer than
//! the liveness bound.

use vsr::ReplicaSet;
use vsr::ids::{Op, REPLICAS_MAX, ReplicaId, Tick};
use vsr::io::Status;

use super::invariant::Invariant;
use super::liveness::active_faults::Connectivity;
use super::view::{ClusterView, Logs, MemberView};
use super::violation::Report;

/// The least time for which a claim may be outdated. It covers the retries of a write on a disk that was full.
const GRACE_TICKS: u64 = 400;

/// The invariant that a replica's false report would suspend, and why the report is false.
type Objection = (Invariant, &'static str);

#[derive(Debug, Default)]
pub(super) struct Claims {
    /// The replicas that have crashed in a `replicated` group.
    pub(super) lost_memory: ReplicaSet,
    /// The replicas that a fault has left without a superblock.
    pub(super) lost_disk: ReplicaSet,
    /// For a wiped replica, the last op that was executed before the wipe.
    owed: [Op; REPLICAS_MAX as usize],
    /// Since when each replica has misreported its state, or `Tick(u64::MAX)` after the violation.
    false_since: [Option<Tick>; REPLICAS_MAX as usize],
}

impl Claims {
    pub(super) fn on_disk_wiped(&mut self, replica: ReplicaId, executed: Op) {
        self.owed[usize::from(replica.0)] = executed;
    }

    /// Called when faults have destroyed the ops above `head`, so that no rebuild can restore them.
    pub(super) fn truncate_above(&mut self, head: Op) {
        self.owed = self.owed.map(|op| op.min(head));
    }

    /// Checks a new checkpoint or loaded snapshot (I1, I10, I11, I18), and the end of a rebuild (I7).
    pub(super) fn on_state_changed(
        &mut self,
        before: Option<&MemberView>,
        member: &MemberView,
        logs: &dyn Logs,
        report: &mut Report,
    ) {
        let replica = member.replica;
        if before.is_some_and(|it| it.up && member.up && it.snapshot_op() < member.snapshot_op())
            && !logs.was_snapshot_written(replica, member.group, member.snapshot_op())
        {
            let reason = "relies on a snapshot that it never wrote";
            report_false_claim(replica, (Invariant::StorageConsistency, reason), report);
        }
        let owed = &mut self.owed[usize::from(replica.0)];
        if member.up
            && member.status != Status::Rebuilding
            && member.held < std::mem::take(owed)
            && !member.is_spare()
        {
            let reason = "ended its rebuild without the ops committed before its disk was wiped";
            report_false_claim(replica, (Invariant::MonotonicViews, reason), report);
        }
    }

    /// Checks the reasons that replicas give for waiting. News takes time to arrive, so a reason may be outdated
    /// for as long as the liveness bound.
    pub(super) fn check_periodically(
        &mut self,
        members: &[MemberView],
        (view, connectivity): (&ClusterView, &Connectivity),
        report: &mut Report,
    ) {
        let now = view.tick;
        for member in members {
            let objection = self.find_false_claim(member, members, view.logs, connectivity);
            let since = &mut self.false_since[usize::from(member.replica.0)];
            let Some(objection) = objection else {
                *since = None;
                continue;
            };
            let since = since.get_or_insert(now);
            let waited = now
                .0
                .saturating_sub(connectivity.frozen_since(now).max(*since).0);
            if waited
                > connectivity
                    .bound(connectivity.healthy, member.view_change_wait)
                    .max(GRACE_TICKS)
            {
                *since = Tick(u64::MAX);
                report_false_claim(member.replica, objection, report);
            }
        }
    }

    fn find_false_claim(
        &self,
        member: &MemberView,
        members: &[MemberView],
        logs: &dyn Logs,
        connectivity: &Connectivity,
    ) -> Option<Objection> {
        let replica = member.replica;
        if !member.up || !connectivity.healthy.contains(replica) {
            return None;
        }
        let peers = connectivity
            .connected_to(replica)
            .intersection(connectivity.healthy);
        let primary = members.get(usize::from(
            member.view.primary(u8::try_from(members.len()).ok()?).0,
        ))?;
        let is_led = [member, primary]
            .iter()
            .all(|it| it.up && it.status == Status::Normal && it.view == member.view)
            && peers.contains(primary.replica);
        let has_whole_log = is_led && !member.holes && !member.needs_state;
        Some(if member.writes_pending > 0 && logs.is_disk_idle(replica) {
            (
                Invariant::NoLostWakeup,
                "waits for a write, but its disk is idle",
            )
        } else if member.status == Status::Rebuilding {
            let reason = "is rebuilding, but its disk was never wiped";
            (!self.lost_disk.contains(replica)).then_some((Invariant::Availability, reason))?
        } else if !member.trusted && (has_whole_log || !self.lost_memory.contains(replica)) {
            (
                Invariant::Availability,
                "withholds its nacks, but lacks no op that it acked",
            )
        } else if member.needs_state
            && is_led
            && members.iter().all(|it| it.checkpoint <= member.commit_min)
        {
            (
                Invariant::RepairProgress,
                "waits for a snapshot, but no replica has a newer one",
            )
        } else {
            return None;
        })
    }
}

pub(super) fn report_false_claim(
    replica: ReplicaId,
    (invariant, reason): (Invariant, &str),
    report: &mut Report,
) {
    let text = format!("R{replica} {reason}");
    report.violated(
        invariant,
        None,
        ReplicaSet::one(replica),
        text.clone(),
        |_| text,
    );
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::{FakeCluster, GROUP};
    use vsr::io::Timer;

    /// Applies `change` to R1, waits, and returns the invariants that are violated.
    fn violations_after(mut world: FakeCluster, change: fn(&mut MemberView)) -> Vec<Invariant> {
        world.tick();
        let timers = world.members[1].timers;
        world.members[1].timers = timers.with(Timer::Probe).with(Timer::StateRetry);
        change(&mut world.members[1]);
        (0..3_500).for_each(|_| world.tick());
        world.violations().iter().map(|it| it.property).collect()
    }

    #[test]
    fn falsely_reported_replica_state_is_a_violation() {
        let cases: [(fn(&mut MemberView), _); 6] = [
            (|it| it.checkpoint = Op(16), Invariant::StorageConsistency),
            (|it| it.restored = Op(16), Invariant::StorageConsistency),
            (|it| it.writes_pending = 1, Invariant::NoLostWakeup),
            (|it| it.status = Status::Rebuilding, Invariant::Availability),
            (|it| it.trusted = false, Invariant::Availability),
            (|it| it.needs_state = true, Invariant::RepairProgress),
        ];
        for (change, invariant) in cases {
            let mut world = FakeCluster::new(3);
            world.logs.is_disk_unused = true;
            // A false rebuild makes no progress either.
            assert_eq!(violations_after(world, change).last(), Some(&invariant));
        }
    }

    #[test]
    fn restarted_replica_must_nack_again_once_a_primary_can_update_it() {
        for (unhealthy, expected) in [(0, vec![]), (2, vec![Invariant::Availability])] {
            let mut world = FakeCluster::new(3);
            world.oracles.set_replicated(GROUP);
            world.restart(1);
            world.active_faults.unhealthy = vec![ReplicaId(unhealthy)];
            assert_eq!(violations_after(world, |it| it.trusted = false), expected);
        }
    }

    #[test]
    fn rebuild_must_restore_the_ops_committed_before_the_wipe() {
        for (held, violations) in [(3, 0), (2, 1)] {
            let mut world = FakeCluster::new(3);
            world.execute_everywhere(3);
            world.crash(1);
            world.oracles.disk_wiped(ReplicaId(1));
            world.tick();
            world.boot(1);
            world.members[1].held = Op(held);
            world.tick();
            assert_eq!(world.violation_count(Invariant::MonotonicViews), violations);
        }
    }
}
