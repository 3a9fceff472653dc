//! I10, no gaps: within an incarnation, a replica executes each op once and in order, and executed
//! ops stay in its log (protocol section 1). Order is checked at every execution. Presence is
//! checked when a commit point moves, and for one op per tick in rotation.
//!
//! Exceptions:
//!
//! - A state machine loaded from a checkpoint resumes after it.
//! - Slots up to the durable checkpoint may be reused.
//! - A replica whose view's log starts beyond its WAL waits for state transfer. Its old entries need only be
//!   on disk or being written.
//! - Injected disk faults do not count against the replica.

use vsr::ReplicaSet;
use vsr::ids::{Op, ReplicaId};

use crate::oracle::faults::DamagedOps;
use crate::oracle::invariant::Invariant;
use crate::oracle::log_scanner::LogScanner;
use crate::oracle::view::{Logs, MemberView};
use crate::oracle::violation::Report;

/// An op executed out of sequence, which is legal only right after loading a checkpoint.
#[derive(Debug)]
struct Jump {
    replica: ReplicaId,
    before: Option<Op>,
    op: Op,
    /// The checkpoint that the replica had loaded then, if it has since loaded another.
    loaded: Option<Op>,
}

/// Checks that replicas execute ops in sequence and keep them in their logs (I10).
#[derive(Debug, Default)]
pub(in crate::oracle) struct NoGaps {
    last: Vec<Option<Op>>,
    jumps: Vec<Jump>,
    scanner: LogScanner,
}

impl NoGaps {
    fn last_executed(&mut self, replica: ReplicaId) -> &mut Option<Op> {
        let index = usize::from(replica.0);
        if self.last.len() <= index {
            self.last.resize(index + 1, None);
        }
        &mut self.last[index]
    }

    /// Resets a replica's state at the start of a new incarnation.
    pub(in crate::oracle) fn on_booted(&mut self, replica: ReplicaId) {
        *self.last_executed(replica) = None;
        // A jump can only be checked against the checkpoint of the incarnation that made it.
        self.jumps.retain(|jump| jump.replica != replica);
    }

    /// Notes that a fetched snapshot replaces the checkpoint that a replica had `loaded`.
    pub(in crate::oracle) fn on_state_replaced(&mut self, replica: ReplicaId, loaded: Op) {
        for jump in self.jumps.iter_mut().filter(|it| it.replica == replica) {
            jump.loaded.get_or_insert(loaded);
        }
    }

    /// Records an execution. An out-of-sequence op is checked at the end of the tick.
    pub(in crate::oracle) fn on_executed(
        &mut self,
        replica: ReplicaId,
        op: Op,
        report: &mut Report,
    ) {
        report.count_check(Invariant::NoGaps);
        let last = self.last_executed(replica);
        let before = last.replace(op);
        if before.map(Op::next) != Some(op) {
            self.jumps.push(Jump {
                replica,
                before,
                op,
                loaded: None,
            });
        }
    }

    /// Checks that each out-of-sequence op of this tick directly follows a loaded checkpoint. Skips
    /// replicas that have since gone down, because their loaded checkpoint is no longer known.
    pub(in crate::oracle) fn check_jumps(&mut self, members: &[MemberView], report: &mut Report) {
        if self.jumps.is_empty() {
            return;
        }
        for jump in self.jumps.drain(..) {
            let member = members
                .iter()
                .find(|member| member.replica == jump.replica && member.up);
            let Some(member) = member else {
                continue;
            };
            let loaded = jump.loaded.unwrap_or(member.restored);
            if loaded.next() == jump.op {
                continue;
            }
            let after = jump.before.map_or_else(
                || format!("first after loading the checkpoint at op {loaded}"),
                |before| format!("right after op {before}"),
            );
            report.violated(
                Invariant::NoGaps,
                Some(jump.op),
                ReplicaSet::one(jump.replica),
                format!("R{} executed op {} {after}", jump.replica, jump.op),
                |owners| {
                    let Jump { replica, op, .. } = jump;
                    let due = jump.before.unwrap_or(loaded).next();
                    let (entry, due_entry) = (owners.describe_op(op), owners.describe_op(due));
                    if op > due {
                        format!("R{replica} executed {entry} but skipped {due_entry}")
                    } else {
                        format!("R{replica} executed {entry} twice")
                    }
                },
            );
        }
    }

    /// Checks that the last executed op is in the log after a replica's commit point moves.
    pub(in crate::oracle) fn check_last_executed(
        member: &MemberView,
        faults: &DamagedOps,
        logs: &dyn Logs,
        report: &mut Report,
    ) {
        if member.up {
            check_present(member, member.commit_min, faults, logs, report);
        }
    }

    /// Checks the next op of the round-robin background scan.
    pub(in crate::oracle) fn scan_next(
        &mut self,
        members: &[MemberView],
        faults: &DamagedOps,
        logs: &dyn Logs,
        report: &mut Report,
    ) {
        if let Some((member, op)) = self.scanner.next(members, Op(1)) {
            check_present(member, op, faults, logs, report);
        }
    }
}

fn check_present(
    member: &MemberView,
    op: Op,
    faults: &DamagedOps,
    logs: &dyn Logs,
    report: &mut Report,
) {
    let replica = member.replica;
    if op <= member.snapshot_op() || faults.contains(replica, op) {
        return;
    }
    // During state transfer, an entry being written may be neither in the log nor on disk.
    if member.needs_state && member.writes_pending > 0 {
        return;
    }
    report.count_check(Invariant::NoGaps);
    let group = member.group;
    let is_there = logs.checksum_at(replica, group, op).is_some()
        || member.needs_state && logs.durable_checksum(replica, group, op).is_some();
    if !is_there {
        report.violated(
            Invariant::NoGaps,
            Some(op),
            ReplicaSet::one(replica),
            format!(
                "R{replica} executed up to op {} but has no entry at op {op}",
                member.commit_min
            ),
            |owners| {
                let entry = owners.describe_op(op);
                format!("R{replica} executed past {entry} but does not have that entry")
            },
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::{FakeCluster, GROUP, chain};

    #[test]
    fn sequential_execution_passes_across_restarts() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(3);
        world.tick();
        world.restart(1);
        world.execute(1, &chain(1)[0], 1);
        world.tick();
        assert_eq!(world.violation_count(Invariant::NoGaps), 0);
        assert!(world.check_count(Invariant::NoGaps) >= 10);
    }

    #[test]
    fn a_skipped_op_and_a_repeated_op_are_violations() {
        let mut world = FakeCluster::new(3);
        let headers = chain(3);
        world.execute(0, &headers[0], 1);
        world.execute(0, &headers[2], 3);
        world.execute(0, &headers[2], 3);
        world.tick();
        let texts: Vec<&str> = world.violations().iter().map(|v| v.text.as_str()).collect();
        assert_eq!(
            texts[..2],
            [
                "R0 executed op 3 right after op 1",
                "R0 executed op 3 right after op 3"
            ]
        );
    }

    #[test]
    fn execution_may_resume_after_a_loaded_checkpoint() {
        let mut world = FakeCluster::new(3);
        for header in &chain(6) {
            world.execute(0, header, header.op.0);
        }
        world.tick();
        world.restart(1);
        world.members[1].restored = Op(4);
        world.members[1].checkpoint = Op(4);
        world.execute(1, &chain(5)[4], 5);
        world.tick();
        assert_eq!(world.violation_count(Invariant::NoGaps), 0);
    }

    #[test]
    fn executed_op_is_not_checked_against_a_later_incarnations_checkpoint() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(6);
        world.tick();
        // R1 resumes after op 2 and restarts again, before the end of the tick checks that jump.
        world.restart(1);
        world.execute(1, &chain(3)[2], 3);
        world.restart(1);
        world.members[1].restored = Op(4);
        world.members[1].checkpoint = Op(4);
        world.execute(1, &chain(5)[4], 5);
        world.tick();
        assert_eq!(world.violation_count(Invariant::NoGaps), 0);
    }

    #[test]
    fn entry_lost_to_injected_damage_is_exempt() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(3);
        world.tick();
        world.logs.remove(1, 2);
        world.oracles.record_disk_damage(ReplicaId(1), GROUP, Op(2));
        for _ in 0..20 {
            world.tick();
        }
        assert_eq!(world.violation_count(Invariant::NoGaps), 0);
    }

    #[test]
    fn entry_only_on_disk_suffices_during_state_transfer() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(3);
        world.tick();
        world.logs.drop_from_memory(1, 2);
        world.members[1].needs_state = true;
        for _ in 0..20 {
            world.tick();
        }
        assert_eq!(world.violation_count(Invariant::NoGaps), 0);
        world.members[1].needs_state = false;
        for _ in 0..20 {
            world.tick();
        }
        assert!(world.violation_count(Invariant::NoGaps) > 0);
    }

    #[test]
    fn pending_write_is_not_a_gap_during_state_transfer() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(3);
        world.tick();
        world.logs.remove(2, 2);
        let late = &mut world.members[2];
        (late.needs_state, late.writes_pending) = (true, 1);
        for _ in 0..20 {
            world.tick();
        }
        assert_eq!(world.violation_count(Invariant::NoGaps), 0);
        world.members[2].writes_pending = 0;
        for _ in 0..20 {
            world.tick();
        }
        assert!(world.violation_count(Invariant::NoGaps) > 0);
    }

    #[test]
    fn an_executed_op_that_vanishes_is_a_violation() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(3);
        world.tick();
        world.logs.remove(1, 2);
        for _ in 0..20 {
            world.tick();
        }
        assert!(world.violation_count(Invariant::NoGaps) > 0);
        assert_eq!(
            world.violations()[0].text,
            "R1 executed up to op 3 but has no entry at op 2"
        );
    }
}
