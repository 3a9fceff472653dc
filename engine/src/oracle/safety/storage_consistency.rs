//! I18, storage consistency: when the WAL is idle, every entry in a replica's memory can be read back from
//! its disk (TigerBeetle's storage checker). Checks one op of one replica per tick in rotation, and all ops
//! once the cluster is quiescent.
//!
//! Exceptions:
//!
//! - The replica is not running, or has writes in flight.
//! - Slots up to the checkpoint may be reused.
//! - An op damaged by corruption, a torn or misdirected write or an ignored fsync is exempt until it is
//!   rewritten.
//! - The disk may hold more than memory does: a truncated entry remains until its slot is reused.

use crate::ids::Op;
use crate::oracle::faults::Faults;
use crate::oracle::property::Property;
use crate::oracle::view::{Logs, MemberView};
use crate::oracle::violation::Report;
use crate::vsr::ReplicaSet;

/// Checks that each idle replica's in-memory log matches its disk (I18). `member` and `op` are the
/// position of the background scan.
#[derive(Debug, Default)]
pub(in crate::oracle) struct SaneStorage {
    member: usize,
    op: Op,
    told: ReplicaSet,
}

impl SaneStorage {
    /// Checks the next op of the round-robin background scan.
    pub(in crate::oracle) fn walk(
        &mut self,
        members: &[MemberView],
        faults: &Faults,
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
            self.compare(member, op, faults, logs, report);
        } else {
            self.op = Op(0);
            self.member = (self.member + 1) % members.len();
        }
    }

    /// Checks every op above the checkpoint on every idle replica.
    pub(in crate::oracle) fn at_rest(
        &mut self,
        members: &[MemberView],
        faults: &Faults,
        logs: &dyn Logs,
        report: &mut Report,
    ) {
        for member in members.iter().filter(|member| is_idle(member)) {
            for op in (member.checkpoint.0 + 1..=member.head.0).map(Op) {
                self.compare(member, op, faults, logs, report);
            }
        }
    }

    fn compare(
        &mut self,
        member: &MemberView,
        op: Op,
        faults: &Faults,
        logs: &dyn Logs,
        report: &mut Report,
    ) {
        let (replica, group) = (member.replica, member.group);
        let Some(held) = logs.checksum_at(replica, group, op) else {
            return;
        };
        report.compared(Property::SaneStorage);
        let stored = logs.stored_checksum(replica, group, op);
        if stored == Some(held) || faults.contains(replica, op) || self.told.contains(replica) {
            return;
        }
        // Report each replica once: a journal bug usually affects many entries.
        self.told = self.told.with(replica);
        let on_disk = stored.map_or("nothing".to_owned(), |other| other.to_string());
        report.violated(
            Property::SaneStorage,
            Some(op),
            ReplicaSet::one(replica),
            format!(
                "R{replica} has op {op} as {held} with no write in flight, but its disk has {on_disk} there"
            ),
            |owners| {
                let entry = owners.entry(op, held);
                let instead = match stored {
                    Some(other) => format!("has {} instead", owners.entry(op, other)),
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
    use crate::ids::ReplicaId;
    use crate::oracle::testing::{GROUP, World, chain, fork};

    fn walk(world: &mut World) {
        for _ in 0..60 {
            world.tick();
        }
    }

    #[test]
    fn matching_memory_and_disk_pass() {
        let mut world = World::new(3);
        world.execute_everywhere(5);
        walk(&mut world);
        assert_eq!(world.found(Property::SaneStorage), 0);
        assert!(world.compared(Property::SaneStorage) >= 15);
    }

    #[test]
    fn missing_or_different_disk_entry_is_reported_once() {
        for other in [None, Some(fork(&chain(3)[2]))] {
            let mut world = World::new(3);
            world.execute_everywhere(5);
            world
                .logs
                .stored(1, Op(3), other.map(|header| header.checksum));
            walk(&mut world);
            assert_eq!(world.found(Property::SaneStorage), 1);
            assert_eq!(world.kept()[0].op, Some(Op(3)));
            walk(&mut world);
            assert_eq!(world.found(Property::SaneStorage), 1);
        }
    }

    #[test]
    fn every_entry_is_checked_after_convergence() {
        let mut world = World::new(3);
        world.execute_everywhere(5);
        world.logs.stored(2, Op(5), None);
        world.at_rest();
        assert_eq!(world.found(Property::SaneStorage), 1);
        assert_eq!(world.compared(Property::SaneStorage), 15);
    }

    #[test]
    fn pending_writes_checkpoints_and_injected_damage_are_exempt() {
        type Change = fn(&mut World);
        let exemptions: [Change; 5] = [
            |world| world.members[1].writes_pending = 1,
            |world| world.members[1].paused = true,
            |world| world.members[1].up = false,
            |world| world.members[1].checkpoint = Op(3),
            |world| world.oracles.fault(ReplicaId(1), GROUP, Op(3)),
        ];
        for exempt in exemptions {
            let mut world = World::new(3);
            world.execute_everywhere(5);
            world.logs.stored(1, Op(3), None);
            exempt(&mut world);
            walk(&mut world);
            assert_eq!(world.found(Property::SaneStorage), 0);
        }
    }
}
