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
use crate::oracle::violation::{Replicas, Report};

/// Where the walk stands.
#[derive(Debug, Default)]
pub(in crate::oracle) struct SaneStorage {
    member: usize,
    op: Op,
    told: Replicas,
}

impl SaneStorage {
    /// One op of one replica.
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

    /// Everything, once.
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
        // One finding a replica: where its journal is wrong, much of it is.
        self.told = self.told.with(replica);
        let stands = stored.map_or("nothing".to_owned(), |other| other.to_string());
        report.violated(
            Property::SaneStorage,
            Some(op),
            Replicas::one(replica),
            format!(
                "R{replica} has op {op} as {held} with no write in flight, but its disk has {stands} there"
            ),
            |people| {
                let entry = people.entry(op, held);
                let instead = match stored {
                    Some(other) => format!("has {} instead", people.entry(op, other)),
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
    fn memory_and_disk_that_agree_hold() {
        let mut world = World::new(3);
        world.execute_everywhere(5);
        walk(&mut world);
        assert_eq!(world.found(Property::SaneStorage), 0);
        assert!(world.compared(Property::SaneStorage) >= 15);
    }

    #[test]
    fn an_entry_that_is_not_on_disk_or_is_another_there_is_found_once() {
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
    fn all_is_looked_at_once_the_cluster_is_at_rest() {
        let mut world = World::new(3);
        world.execute_everywhere(5);
        world.logs.stored(2, Op(5), None);
        world.at_rest();
        assert_eq!(world.found(Property::SaneStorage), 1);
        assert_eq!(world.compared(Property::SaneStorage), 15);
    }

    #[test]
    fn writes_under_way_checkpoints_and_recorded_faults_are_excuses() {
        type Change = fn(&mut World);
        let excuses: [Change; 5] = [
            |world| world.members[1].writes_pending = 1,
            |world| world.members[1].paused = true,
            |world| world.members[1].up = false,
            |world| world.members[1].checkpoint = Op(3),
            |world| world.oracles.fault(ReplicaId(1), GROUP, Op(3)),
        ];
        for excuse in excuses {
            let mut world = World::new(3);
            world.execute_everywhere(5);
            world.logs.stored(1, Op(3), None);
            excuse(&mut world);
            walk(&mut world);
            assert_eq!(world.found(Property::SaneStorage), 0);
        }
    }
}
