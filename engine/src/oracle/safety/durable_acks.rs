//! I11, durable acks: after a replica sends PrepareOk, that entry stays on its disk until a later view
//! replaces it (protocol section 2). Checked at restart, for the ops acked above the replica's last commit.
//! An entry that is only in the page cache after a kill is checked again after a power cut.
//!
//! Exceptions:
//!
//! - The replica dropped or replaced the entry after a later view change began, even if that view
//!   is not yet durable (TigerBeetle needed both relaxations: pull requests 2654 and 3411).
//!   Truncation during recovery does not qualify.
//! - Slots up to the durable checkpoint may be reused.
//! - The entry was lost to an injected disk fault or a wipe.

use std::collections::VecDeque;

use vsr::ReplicaSet;
use vsr::ids::{Checksum, Op, ReplicaId, View};

use crate::oracle::faults::DamagedOps;
use crate::oracle::invariant::Invariant;
use crate::oracle::view::{Logs, MemberView};
use crate::oracle::violation::Report;

/// Acks of executed ops are discarded once a replica has more than this many recorded.
const ACKS_KEPT: usize = 64;

/// The entries that one replica acked, in ascending op order.
#[derive(Debug, Default)]
struct Acks {
    /// Each entry's op and checksum, and the view in which it was acked.
    entries: VecDeque<(Op, Checksum, View)>,
    executed: Op,
    booting: bool,
    needs_check: bool,
}

/// Checks that acked entries are still on a replica's disk after a restart (I11).
#[derive(Debug, Default)]
pub(in crate::oracle) struct DurableAcks {
    acks: Vec<Acks>,
    pending_checks: u32,
    /// The highest view for which any replica has sent a DoViewChange.
    newest_view: View,
}

impl DurableAcks {
    fn acks_of(&mut self, replica: ReplicaId) -> &mut Acks {
        let index = usize::from(replica.0);
        if self.acks.len() <= index {
            self.acks.resize_with(index + 1, Acks::default);
        }
        &mut self.acks[index]
    }

    pub(in crate::oracle) fn on_do_view_change(&mut self, view: View) {
        self.newest_view = self.newest_view.max(view);
    }

    pub(in crate::oracle) fn on_acked(&mut self, replica: ReplicaId, ack: (Op, Checksum, View)) {
        let acks = self.acks_of(replica);
        match acks.entries.binary_search_by_key(&ack.0, |&(op, ..)| op) {
            Ok(index) => acks.entries[index] = ack,
            Err(index) => acks.entries.insert(index, ack),
        }
        while acks.entries.len() > ACKS_KEPT
            && acks
                .entries
                .front()
                .is_some_and(|&(op, ..)| op <= acks.executed)
        {
            acks.entries.pop_front();
        }
    }

    pub(in crate::oracle) fn on_executed(&mut self, replica: ReplicaId, op: Op) {
        self.acks_of(replica).executed = op;
    }

    /// Called when a replica puts an entry at `op`. Releases its ack of a different entry there.
    pub(in crate::oracle) fn on_entry_placed(
        &mut self,
        replica: ReplicaId,
        op: Op,
        checksum: Checksum,
    ) {
        self.release_ack_if(replica, op, |acked| acked != checksum);
    }

    /// Releases the ack of an entry that a replica dropped, unless boot recovery dropped it.
    pub(in crate::oracle) fn on_entry_dropped(
        &mut self,
        replica: ReplicaId,
        op: Op,
        checksum: Checksum,
    ) {
        if !self.acks_of(replica).booting {
            self.release_ack_if(replica, op, |acked| acked == checksum);
        }
    }

    fn release_ack_if(&mut self, replica: ReplicaId, op: Op, which: impl Fn(Checksum) -> bool) {
        let newest_view = self.newest_view;
        let acks = self.acks_of(replica);
        if acks.entries.back().is_none_or(|&(last, ..)| last < op) {
            return;
        }
        if let Ok(index) = acks.entries.binary_search_by_key(&op, |&(op, ..)| op)
            && which(acks.entries[index].1)
            && acks.entries[index].2 < newest_view
        {
            acks.entries.remove(index);
        }
    }

    /// Releases all acks of a replica whose disk was wiped.
    pub(in crate::oracle) fn on_disk_wiped(&mut self, replica: ReplicaId) {
        self.acks_of(replica).entries.clear();
    }

    pub(in crate::oracle) fn on_down_or_booting(&mut self, replica: ReplicaId) {
        self.acks_of(replica).booting = true;
    }

    /// Schedules a check of the replica's disk for the end of the tick.
    pub(in crate::oracle) fn on_booted(&mut self, replica: ReplicaId) {
        let acks = self.acks_of(replica);
        acks.booting = false;
        acks.executed = Op(0);
        acks.needs_check = true;
        self.pending_checks += 1;
    }

    pub(in crate::oracle) fn check_booted_replicas(
        &mut self,
        members: &[MemberView],
        faults: &DamagedOps,
        logs: &dyn Logs,
        report: &mut Report,
    ) {
        if self.pending_checks == 0 {
            return;
        }
        self.pending_checks = 0;
        for member in members {
            let acks = self.acks_of(member.replica);
            if !std::mem::take(&mut acks.needs_check) {
                continue;
            }
            let mut lost = 0;
            acks.entries.retain(|&(op, checksum, _)| {
                if op <= member.checkpoint {
                    return true;
                }
                report.count_check(Invariant::DurableAcks);
                let found = logs.readable_checksum(member.replica, member.group, op);
                if found == Some(checksum) {
                    return true;
                }
                if faults.contains(member.replica, op) {
                    return false;
                }
                lost += 1;
                // Report only the first lost op: the others usually have the same cause.
                if lost == 1 {
                    let what = found.map_or("nothing".to_string(), |other| format!("{other}"));
                    report.violated(
                        Invariant::DurableAcks,
                        Some(op),
                        ReplicaSet::one(member.replica),
                        format!(
                            "R{} acked op {op} as {checksum}, but restarted with {what} in that WAL slot",
                            member.replica
                        ),
                        |owners| {
                            let replica = member.replica;
                            let entry = owners.describe_entry(op, checksum);
                            let instead = match found {
                                Some(other) => format!("has {} instead", owners.describe_entry(op, other)),
                                None => "does not have it".to_string(),
                            };
                            format!(
                                "R{replica} acked {entry} as durable, but after a restart its disk {instead}"
                            )
                        },
                    );
                }
                false
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::{FakeCluster, GROUP, chain, fork};
    use vsr::events::protocol::{AckDurability, EnterCause, ProtocolEvent};

    fn ack(world: &mut FakeCluster, op: u64) {
        let header = chain(op).pop().expect("a chain of ops has a last");
        world.protocol_event(
            1,
            ProtocolEvent::Acked {
                op: header.op,
                checksum: header.checksum,
                to: ReplicaId(0),
                backing: AckDurability::Disk,
            },
        );
    }

    #[test]
    fn acked_entries_that_survive_a_restart_pass() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(3);
        for op in 1..=3 {
            ack(&mut world, op);
        }
        world.restart(1);
        world.tick();
        assert_eq!(world.violation_count(Invariant::DurableAcks), 0);
        assert_eq!(world.check_count(Invariant::DurableAcks), 3);
    }

    #[test]
    fn acked_entry_missing_after_restart_is_a_violation() {
        let mut world = FakeCluster::new(3);
        ack(&mut world, 1);
        world.restart(1);
        world.tick();
        assert_eq!(world.violation_count(Invariant::DurableAcks), 1);
        assert!(
            world.violations()[0]
                .text
                .contains("with nothing in that WAL slot")
        );
    }

    #[test]
    fn damaged_op_is_exempt_until_journaled_again() {
        let mut world = FakeCluster::new(3);
        let header = chain(1).remove(0);
        ack(&mut world, 1);
        world.oracles.record_disk_damage(ReplicaId(1), GROUP, Op(1));
        // Re-acking a duplicate Prepare writes nothing, so the op stays damaged.
        ack(&mut world, 1);
        world.restart(1);
        world.tick();
        assert_eq!(world.violation_count(Invariant::DurableAcks), 0);
        world.protocol_event(
            1,
            ProtocolEvent::Journaled {
                op: header.op,
                checksum: header.checksum,
            },
        );
        world.logs.put(1, &header);
        world.tick();
        ack(&mut world, 1);
        world.logs.remove(1, 1);
        world.restart(1);
        world.tick();
        assert_eq!(
            world.violation_count(Invariant::DurableAcks),
            1,
            "no injected fault explains this loss"
        );
    }

    #[test]
    fn acked_entry_lost_to_ignored_fsync_is_exempt() {
        let mut world = FakeCluster::new(3);
        ack(&mut world, 1);
        world
            .oracles
            .record_ignored_fsync(ReplicaId(1), GROUP, Op(1));
        world.restart(1);
        world.tick();
        assert_eq!(world.violation_count(Invariant::DurableAcks), 0);
    }

    #[test]
    fn entry_may_be_dropped_or_replaced_only_after_a_view_change() {
        assert_eq!(violations_after_dropping_acked_entries(View(1)), 0);
        assert_eq!(violations_after_dropping_acked_entries(View(0)), 1);
    }

    fn violations_after_dropping_acked_entries(newest: View) -> u64 {
        let mut world = FakeCluster::new(3);
        ack(&mut world, 1);
        ack(&mut world, 2);
        world.oracles.groups[0]
            .durable_acks
            .on_do_view_change(newest);
        let headers = chain(2);
        world.protocol_event(
            1,
            ProtocolEvent::EntryDropped {
                op: Op(1),
                checksum: headers[0].checksum,
                view: View(0),
            },
        );
        world.protocol_event(
            1,
            ProtocolEvent::Appended {
                op: Op(2),
                checksum: fork(&headers[1]).checksum,
            },
        );
        world.restart(1);
        world.tick();
        world.violation_count(Invariant::DurableAcks)
    }

    #[test]
    fn a_single_replica_may_drop_an_acked_entry_without_sending_its_log() {
        let mut world = FakeCluster::new(1);
        let (op, checksum) = (Op(1), chain(1)[0].checksum);
        let events = [
            ProtocolEvent::Acked {
                op,
                checksum,
                to: ReplicaId(0),
                backing: AckDurability::Disk,
            },
            ProtocolEvent::ViewEntered {
                from: View(0),
                view: View(1),
                cause: EnterCause::Votes { have: 1, need: 1 },
            },
            ProtocolEvent::EntryDropped {
                op,
                checksum,
                view: View(0),
            },
        ];
        for event in events {
            world.protocol_event(0, event);
        }
        world.restart(0);
        world.tick();
        assert_eq!(world.violation_count(Invariant::DurableAcks), 0);
    }

    #[test]
    fn acked_entry_truncated_by_recovery_is_a_violation() {
        let mut world = FakeCluster::new(3);
        ack(&mut world, 1);
        world.crash(1);
        world.protocol_event(
            1,
            ProtocolEvent::EntryDropped {
                op: Op(1),
                checksum: chain(1)[0].checksum,
                view: View(0),
            },
        );
        world.boot(1);
        world.tick();
        assert_eq!(world.violation_count(Invariant::DurableAcks), 1);
    }

    #[test]
    fn only_acks_of_executed_ops_are_discarded() {
        let mut acks = DurableAcks::default();
        for op in 1..=500 {
            acks.on_acked(ReplicaId(0), (Op(op), Checksum(op), View(0)));
        }
        assert_eq!(acks.acks[0].entries.len(), 500);
        acks.on_executed(ReplicaId(0), Op(500));
        acks.on_acked(ReplicaId(0), (Op(501), Checksum(501), View(0)));
        assert_eq!(acks.acks[0].entries.len(), ACKS_KEPT);
    }
}
