//! I18, storage consistency: when the WAL is idle, every entry in a replica's memory can be read back from
//! its disk (TigerBeetle's storage checker). Checks one op of one replica per tick in rotation, and all ops
//! once the cluster is quiescent. In normal status, an executed entry needs its redundant header too, or the
//! replica could not serve it. That is checked under the same conditions as the `prerequisites`.
//!
//! Exceptions:
//!
//! - The replica is not running, or has writes in flight.
//! - Slots up to the checkpoint may be reused.
//! - An op damaged by corruption, a torn or misdirected write or an ignored fsync is exempt until it is
//!   rewritten.
//! - The disk may hold more than memory does: a truncated entry remains until its slot is reused.

use vsr::ReplicaSet;
use vsr::ids::Op;
use vsr::io::Status;

use crate::oracle::faults::DamagedOps;
use crate::oracle::invariant::Invariant;
use crate::oracle::view::{Logs, MemberView};
use crate::oracle::violation::Report;

/// Checks that each idle replica's in-memory log matches its disk (I18). `member` and `op` are the
/// position of the background scan.
#[derive(Debug, Default)]
pub(in crate::oracle) struct StorageConsistency {
    member: usize,
    op: Op,
    reported: ReplicaSet,
}

impl StorageConsistency {
    /// Checks the next op of the round-robin background scan.
    pub(in crate::oracle) fn scan_next(
        &mut self,
        members: &[MemberView],
        faults: &DamagedOps,
        logs: &dyn Logs,
        report: &mut Report,
    ) {
        let Some(member) = members.get(self.member) else {
            self.member = 0;
            return;
        };
        let op = self.op.next().max(member.checkpoint.next());
        if is_idle(member) && op <= member.head {
            self.op = op;
            self.check_entry(member, op, faults, logs, report);
        } else {
            self.op = Op(0);
            self.member = (self.member + 1) % members.len();
        }
    }

    /// Checks every op above the checkpoint on every idle replica.
    pub(in crate::oracle) fn check_after_convergence(
        &mut self,
        members: &[MemberView],
        faults: &DamagedOps,
        logs: &dyn Logs,
        report: &mut Report,
    ) {
        for member in members.iter().filter(|member| is_idle(member)) {
            for op in (member.checkpoint.0 + 1..=member.head.0).map(Op) {
                self.check_entry(member, op, faults, logs, report);
            }
        }
    }

    fn check_entry(
        &mut self,
        member: &MemberView,
        op: Op,
        faults: &DamagedOps,
        logs: &dyn Logs,
        report: &mut Report,
    ) {
        let (replica, group) = (member.replica, member.group);
        let Some(held) = logs.checksum_at(replica, group, op) else {
            return;
        };
        report.count_check(Invariant::StorageConsistency);
        let stored = logs.stored_checksum(replica, group, op);
        let needs_header =
            member.status == Status::Normal && op <= member.commit_min && report.causes.is_empty();
        let is_complete = stored == Some(held)
            && (!needs_header || logs.readable_checksum(replica, group, op) == stored);
        if is_complete || faults.contains(replica, op) || self.reported.contains(replica) {
            return;
        }
        // Report each replica once: a journal bug usually affects many entries.
        self.reported = self.reported.with(replica);
        if stored == Some(held) {
            let text = format!(
                "R{replica} has executed op {op}, but has left its WAL slot without a matching header"
            );
            let replicas = ReplicaSet::one(replica);
            return report.violated(
                Invariant::StorageConsistency,
                Some(op),
                replicas,
                text.clone(),
                |_| text,
            );
        }
        let on_disk = stored.map_or("nothing".to_owned(), |other| other.to_string());
        report.violated(
            Invariant::StorageConsistency,
            Some(op),
            ReplicaSet::one(replica),
            format!(
                "R{replica} has op {op} as {held} with no write in flight, but its disk has {on_disk} there"
            ),
            |owners| {
                let entry = owners.describe_entry(op, held);
                let instead = match stored {
                    Some(other) => format!("has {} instead", owners.describe_entry(op, other)),
                    None => "does not have it".to_string(),
                };
                format!("R{replica} considers {entry} durable, but its disk {instead}")
            },
        );
    }
}

fn is_idle(member: &MemberView) -> bool {
    member.up && !member.paused && member.writes_pending == 0
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::{FakeCluster, GROUP, chain, fork};
    use vsr::ids::ReplicaId;

    fn run_full_scan(world: &mut FakeCluster) {
        for _ in 0..60 {
            world.tick();
        }
    }

    #[test]
    fn matching_memory_and_disk_pass() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(5);
        run_full_scan(&mut world);
        assert_eq!(world.violation_count(Invariant::StorageConsistency), 0);
        assert!(world.check_count(Invariant::StorageConsistency) >= 15);
    }

    #[test]
    fn missing_or_different_disk_entry_is_reported_once() {
        for other in [None, Some(fork(&chain(3)[2]))] {
            let mut world = FakeCluster::new(3);
            world.execute_everywhere(5);
            world
                .logs
                .override_disk_read(1, Op(3), other.map(|header| header.checksum));
            run_full_scan(&mut world);
            assert_eq!(world.violation_count(Invariant::StorageConsistency), 1);
            assert_eq!(world.violations()[0].op, Some(Op(3)));
            run_full_scan(&mut world);
            assert_eq!(world.violation_count(Invariant::StorageConsistency), 1);
        }
    }

    #[test]
    fn executed_entry_needs_its_header_once_the_replica_has_rejoined() {
        for (status, violations) in [(Status::Recovering, 0), (Status::Normal, 1)] {
            let mut world = FakeCluster::new(3);
            world.execute_everywhere(5);
            world.members[1].status = status;
            world.logs.stale_header = Some((ReplicaId(1), Op(3)));
            world.check_after_convergence();
            assert_eq!(
                world.violation_count(Invariant::StorageConsistency),
                violations
            );
        }
    }

    #[test]
    fn every_entry_is_checked_after_convergence() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(5);
        world.logs.override_disk_read(2, Op(5), None);
        world.check_after_convergence();
        assert_eq!(world.violation_count(Invariant::StorageConsistency), 1);
        assert_eq!(world.check_count(Invariant::StorageConsistency), 15);
    }

    #[test]
    fn pending_writes_checkpoints_and_injected_damage_are_exempt() {
        type Change = fn(&mut FakeCluster);
        let exemptions: [Change; 5] = [
            |world| world.members[1].writes_pending = 1,
            |world| world.members[1].paused = true,
            |world| world.members[1].up = false,
            |world| world.members[1].checkpoint = Op(3),
            |world| world.oracles.record_disk_damage(ReplicaId(1), GROUP, Op(3)),
        ];
        for exempt in exemptions {
            let mut world = FakeCluster::new(3);
            world.execute_everywhere(5);
            world.logs.override_disk_read(1, Op(3), None);
            exempt(&mut world);
            run_full_scan(&mut world);
            assert_eq!(world.violation_count(Invariant::StorageConsistency), 0);
        }
    }
}
