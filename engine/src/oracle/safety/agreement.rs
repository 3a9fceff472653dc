//! I1, agreement: replicas that execute the same op execute the same entry (Viewstamped Replication
//! Revisited, section 4). Every execution is compared, including replay after a restart. To catch entries
//! that change after execution, the log is also checked whenever a commit point moves, and at one more op per
//! tick in rotation.
//!
//! Exception: entries below a loaded or transferred snapshot were not executed in this incarnation, and may
//! be leftovers that a view change discarded.

use vsr::ReplicaSet;
use vsr::ids::{Checksum, Op, ReplicaId};
use vsr::message::Header;

use crate::oracle::canonical_log::{CanonicalLog, Record};
use crate::oracle::invariant::Invariant;
use crate::oracle::log_scanner::LogScanner;
use crate::oracle::view::{Logs, MemberView};
use crate::oracle::violation::Report;

/// Compares an executed entry with the first one executed at that op. Returns whether they match.
pub(in crate::oracle) fn check_execution(
    record: &Record,
    header: &Header,
    replica: ReplicaId,
    report: &mut Report,
) -> bool {
    report.count_check(Invariant::Agreement);
    let agree = record.checksum == header.checksum;
    if !agree {
        report_mismatch(header.op, header.checksum, replica, record, report);
    }
    agree
}

/// Checks that the replicas' logs still contain the entries that were executed (I1).
#[derive(Debug, Default)]
pub(in crate::oracle) struct Agreement {
    scanner: LogScanner,
}

impl Agreement {
    /// Checks the last executed entry after a replica's commit point moves.
    pub(in crate::oracle) fn check_last_executed(
        member: &MemberView,
        canonical: &CanonicalLog,
        logs: &dyn Logs,
        report: &mut Report,
    ) {
        if member.commit_min > member.restored {
            check_entry(member, member.commit_min, canonical, logs, report);
        }
    }

    /// Checks the next op of the round-robin background scan.
    pub(in crate::oracle) fn scan_next(
        &mut self,
        members: &[MemberView],
        canonical: &CanonicalLog,
        logs: &dyn Logs,
        report: &mut Report,
    ) {
        if let Some((member, op)) = self.scanner.next(members, canonical.range().0) {
            check_entry(member, op, canonical, logs, report);
        }
    }
}

fn check_entry(
    member: &MemberView,
    op: Op,
    canonical: &CanonicalLog,
    logs: &dyn Logs,
    report: &mut Report,
) {
    let Some(record) = canonical.get(op) else {
        return;
    };
    let Some(held) = logs.checksum_at(member.replica, member.group, op) else {
        return;
    };
    report.count_check(Invariant::Agreement);
    if held != record.checksum {
        report_mismatch(op, held, member.replica, record, report);
    }
}

fn report_mismatch(
    op: Op,
    held: Checksum,
    replica: ReplicaId,
    record: &Record,
    report: &mut Report,
) {
    let others = record.executed_by.without(ReplicaSet::one(replica));
    let text = if others.is_empty() {
        format!(
            "R{replica} executed {} at op {op} but now has {held} there",
            record.checksum
        )
    } else {
        format!(
            "R{replica} has {held} at op {op}, where {others} executed {}",
            record.checksum
        )
    };
    let involved = others.with(replica);
    let executed = record.checksum;
    report.violated(Invariant::Agreement, Some(op), involved, text, |owners| {
        let (ours, theirs) = (
            owners.describe_entry(op, held),
            owners.describe_entry(op, executed),
        );
        let who = if others.is_empty() {
            "it previously".to_string()
        } else {
            others.to_string()
        };
        if ours == theirs {
            format!("R{replica} has a different version of {ours} than {who} executed")
        } else {
            format!("R{replica} has {ours} where {who} executed {theirs}")
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::{FakeCluster, chain, fork};

    #[test]
    fn identical_logs_satisfy_agreement() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(5);
        world.tick();
        assert_eq!(world.violation_count(Invariant::Agreement), 0);
        assert!(world.check_count(Invariant::Agreement) >= 10);
        assert_eq!(world.oracles.ops_compared(), 5);
    }

    #[test]
    fn different_entries_at_one_op_violate_agreement() {
        let mut world = FakeCluster::new(3);
        world.execute(0, &chain(1)[0], 1);
        world.execute(1, &fork(&chain(1)[0]), 1);
        let found = &world.violations()[0];
        assert_eq!(found.property, Invariant::Agreement);
        assert_eq!(found.op, Some(Op(1)));
        assert_eq!(found.replicas, [0, 1].map(ReplicaId).into_iter().collect());
        assert!(found.text.contains("where R0 executed"), "{}", found.text);
    }

    #[test]
    fn scan_finds_an_entry_changed_after_execution() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(4);
        world.tick();
        world.logs.put(2, &fork(&chain(2)[1]));
        for _ in 0..20 {
            world.tick();
        }
        assert!(world.violation_count(Invariant::Agreement) > 0);
        assert_eq!(world.violations()[0].op, Some(Op(2)));
    }

    #[test]
    fn entries_below_a_transferred_snapshot_are_not_compared() {
        let mut world = FakeCluster::new(3);
        for header in chain(4) {
            world.execute(0, &header, 1);
            world.execute(1, &header, 1);
        }
        world.logs.put(2, &fork(&chain(4)[3]));
        let late = &mut world.members[2];
        (late.commit_min, late.restored) = (Op(4), Op(4));
        for _ in 0..20 {
            world.tick();
        }
        assert_eq!(world.violation_count(Invariant::Agreement), 0);
        world.members[2].restored = Op(3);
        for _ in 0..20 {
            world.tick();
        }
        assert!(world.violation_count(Invariant::Agreement) > 0);
    }

    #[test]
    fn log_replay_after_restart_is_checked() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(2);
        world.restart(2);
        world.execute(2, &fork(&chain(1)[0]), 1);
        assert_eq!(world.violation_count(Invariant::Agreement), 1);
    }
}
