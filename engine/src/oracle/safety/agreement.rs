//! I1, agreement: replicas that execute the same op execute the same entry (Viewstamped Replication
//! Revisited, section 4). Every execution is compared, including replay after a restart. To catch entries
//! that change after execution, the log is also checked whenever a commit point moves, and at one more op per
//! tick in rotation.
//!
//! Exception: entries below a loaded or transferred snapshot were not executed in this incarnation, and may
//! be leftovers that a view change discarded.

use crate::ids::{Checksum, Op, ReplicaId};
use crate::oracle::canon::{Canon, Record};
use crate::oracle::patrol::Patrol;
use crate::oracle::property::Property;
use crate::oracle::view::{Logs, MemberView};
use crate::oracle::violation::{Replicas, Report};
use crate::vsr::message::Header;

/// Compares one execution with the first one at that op; says whether they agree.
pub(in crate::oracle) fn executed(
    record: &Record,
    header: &Header,
    replica: ReplicaId,
    report: &mut Report,
) -> bool {
    report.compared(Property::Agreement);
    let agree = record.checksum == header.checksum;
    if !agree {
        differ(header.op, header.checksum, replica, record, report);
    }
    agree
}

/// Compares a log with what was executed, where a commit point moved and where the patrol stands.
#[derive(Debug, Default)]
pub(in crate::oracle) struct Agreement {
    patrol: Patrol,
}

impl Agreement {
    /// A commit point moved.
    pub(in crate::oracle) fn moved(
        member: &MemberView,
        canon: &Canon,
        logs: &dyn Logs,
        report: &mut Report,
    ) {
        if member.commit_min > member.restored {
            compare(member, member.commit_min, canon, logs, report);
        }
    }

    /// One op of one replica, in rotation.
    pub(in crate::oracle) fn walk(
        &mut self,
        members: &[MemberView],
        canon: &Canon,
        logs: &dyn Logs,
        report: &mut Report,
    ) {
        if let Some((member, op)) = self.patrol.next(members, canon.range().0) {
            compare(member, op, canon, logs, report);
        }
    }
}

fn compare(member: &MemberView, op: Op, canon: &Canon, logs: &dyn Logs, report: &mut Report) {
    let Some(record) = canon.get(op) else {
        return;
    };
    let Some(held) = logs.checksum_at(member.replica, member.group, op) else {
        return;
    };
    report.compared(Property::Agreement);
    if held != record.checksum {
        differ(op, held, member.replica, record, report);
    }
}

fn differ(op: Op, held: Checksum, replica: ReplicaId, record: &Record, report: &mut Report) {
    let others = record.executed_by.without(Replicas::one(replica));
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
    let concerned = others.with(replica);
    let carried_out = record.checksum;
    report.violated(Property::Agreement, Some(op), concerned, text, |people| {
        let (ours, theirs) = (people.entry(op, held), people.entry(op, carried_out));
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
    use crate::oracle::testing::{World, chain, fork};

    #[test]
    fn the_same_entries_everywhere_agree() {
        let mut world = World::new(3);
        world.execute_everywhere(5);
        world.tick();
        assert_eq!(world.found(Property::Agreement), 0);
        assert!(world.compared(Property::Agreement) >= 10);
        assert_eq!(world.oracles.ops_compared(), 5);
    }

    #[test]
    fn another_entry_at_an_executed_op_is_a_violation() {
        let mut world = World::new(3);
        world.execute(0, &chain(1)[0], 1);
        world.execute(1, &fork(&chain(1)[0]), 1);
        let found = &world.kept()[0];
        assert_eq!(found.property, Property::Agreement);
        assert_eq!(found.op, Some(Op(1)));
        assert_eq!(found.replicas, [0, 1].map(ReplicaId).into_iter().collect());
        assert!(found.text.contains("where R0 executed"), "{}", found.text);
    }

    #[test]
    fn an_entry_that_changes_after_it_was_executed_is_found_by_the_patrol() {
        let mut world = World::new(3);
        world.execute_everywhere(4);
        world.tick();
        world.logs.put(2, &fork(&chain(2)[1]));
        for _ in 0..20 {
            world.tick();
        }
        assert!(world.found(Property::Agreement) > 0);
        assert_eq!(world.kept()[0].op, Some(Op(2)));
    }

    #[test]
    fn what_stands_below_a_state_that_was_handed_over_was_not_executed() {
        let mut world = World::new(3);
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
        assert_eq!(world.found(Property::Agreement), 0);
        world.members[2].restored = Op(3);
        for _ in 0..20 {
            world.tick();
        }
        assert!(world.found(Property::Agreement) > 0);
    }

    #[test]
    fn a_replica_that_boots_is_walked_again() {
        let mut world = World::new(3);
        world.execute_everywhere(2);
        world.restart(2);
        world.execute(2, &fork(&chain(1)[0]), 1);
        assert_eq!(world.found(Property::Agreement), 1);
    }
}
