//! I9, equal state: replicas that executed the same op have the same digest of state machine,
//! sessions and replies (TigerBeetle's storage checker does the same for bytes). Each execution is
//! compared with the first.
//!
//! Exception: if the entries themselves differ, I1 reports it.

use vsr::ReplicaSet;
use vsr::ids::{Checksum, Op, ReplicaId};

use crate::oracle::canonical_log::Record;
use crate::oracle::invariant::Invariant;
use crate::oracle::violation::Report;

/// Compares a state digest with the first one recorded at that op. Returns whether they match.
pub(in crate::oracle) fn check_execution(
    record: &Record,
    op: Op,
    digest: Checksum,
    replica: ReplicaId,
    report: &mut Report,
) -> bool {
    report.count_check(Invariant::EqualState);
    if record.digest == digest {
        return true;
    }
    let others = record.executed_by.without(ReplicaSet::one(replica));
    let whose = if others.is_empty() {
        "its previous incarnation".to_string()
    } else {
        others.to_string()
    };
    report.violated(
        Invariant::EqualState,
        Some(op),
        others.with(replica),
        format!("after op {op}, the state of R{replica} differs from that of {whose}"),
        |owners| {
            let entry = owners.describe_entry(op, record.checksum);
            if others.is_empty() {
                return format!(
                    "R{replica} replayed {entry} after a restart and reached a different state"
                );
            }
            let all = others.with(replica);
            format!("{all} executed the same log up to {entry} but have different states")
        },
    );
    false
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::{FakeCluster, chain, fork};

    #[test]
    fn equal_state_digests_pass() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(3);
        assert_eq!(world.violation_count(Invariant::EqualState), 0);
        assert_eq!(world.check_count(Invariant::EqualState), 6);
    }

    #[test]
    fn different_states_after_the_same_entry_are_a_violation() {
        let mut world = FakeCluster::new(3);
        world.execute(0, &chain(1)[0], 7);
        world.execute(2, &chain(1)[0], 8);
        assert_eq!(world.violation_count(Invariant::EqualState), 1);
        assert_eq!(world.violation_count(Invariant::Agreement), 0);
        assert_eq!(
            world.violations()[0].replicas,
            [0, 2].map(ReplicaId).into_iter().collect()
        );
    }

    #[test]
    fn different_entries_violate_agreement_not_equal_state() {
        let mut world = FakeCluster::new(3);
        world.execute(0, &chain(1)[0], 7);
        world.execute(1, &fork(&chain(1)[0]), 8);
        assert_eq!(world.violation_count(Invariant::EqualState), 0);
        assert_eq!(world.violation_count(Invariant::Agreement), 1);
    }
}
