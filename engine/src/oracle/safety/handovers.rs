//! What a change of members adds to the invariants (`docs/membership.md`):
//!
//! - I3: a handover is the last op of its configuration. Not even a `replicated` group may lose it.
//! - I7: a wiped replica is not rebuilt in an earlier configuration than it has voted in, nor with an incarnation that has voted.
//! - I8: a configuration has one set of members, and only they vote and ack.
//! - I11: a handover is acked from the WAL and the superblock, and a vote in the next configuration needs a checkpoint at or after it.
//! - I16: a primary does not hand over to machines that are down, and have never responded to it or to a peer that then
//!   responded to it.
//!
//! There are no exceptions, except that I11 does not count injected damage against a replica.

use vsr::ReplicaSet;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Checksum, Incarnation, Op, Process, REPLICAS_MAX, ReplicaId, View};
use vsr::message::{Frame, Header, Message};

use crate::oracle::claims::report_false_claim;
use crate::oracle::configurations::{Configurations, Sizes};
use crate::oracle::faults::DamagedOps;
use crate::oracle::invariant::Invariant;
use crate::oracle::view::{ClusterView, MemberView};
use crate::oracle::violation::Report;

/// A step that is checked against the disks and the other replicas at the end of its tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Prepared(View),
    Acked(Op),
    Voted(View),
}

#[derive(Debug, Default)]
pub(in crate::oracle) struct Handovers {
    /// Every handover that was prepared.
    entries: Vec<Checksum>,
    /// For each replica, the highest view and incarnation in which it has voted or acked.
    voted: [(View, Incarnation); REPLICAS_MAX as usize],
    /// The same when its disk was last wiped, until that has been compared.
    voted_before_wipe: [(View, Incarnation); REPLICAS_MAX as usize],
    /// For each replica, the machines that have ever sent it a Pong.
    responded: [ReplicaSet; REPLICAS_MAX as usize],
    /// The same, and the machines that had sent one to those.
    heard_of: [ReplicaSet; REPLICAS_MAX as usize],
    unchecked: Vec<(ReplicaId, Step)>,
    /// The replicas that were reported as voting without being members, since they would go on doing so.
    intruders: ReplicaSet,
}

impl Handovers {
    pub(in crate::oracle) fn on_prepared(
        &mut self,
        replica: ReplicaId,
        first: View,
        checksum: Checksum,
    ) {
        self.entries.push(checksum);
        self.unchecked.push((replica, Step::Prepared(first)));
    }

    #[inline]
    pub(in crate::oracle) fn on_protocol_event(
        &self,
        replica: ReplicaId,
        event: &ProtocolEvent,
        report: &mut Report,
    ) {
        if let ProtocolEvent::Rebuilt { view, .. } = event {
            let (voted, _) = self.voted_before_wipe[usize::from(replica.0)];
            let (now, before) = (view.configuration(), voted.configuration());
            if now < before {
                let reason = format!(
                    "was rebuilt in configuration {now}, although it had voted in configuration {before}"
                );
                report_false_claim(replica, (Invariant::MonotonicViews, &reason), report);
            }
        }
    }

    pub(in crate::oracle) fn on_disk_wiped(&mut self, replica: ReplicaId) {
        let index = usize::from(replica.0);
        self.voted_before_wipe[index] = self.voted[index];
        self.unchecked.retain(|it| it.0 != replica);
    }

    pub(in crate::oracle) fn on_acked(&mut self, replica: ReplicaId, op: Op, checksum: Checksum) {
        if self.entries.contains(&checksum) {
            self.unchecked.push((replica, Step::Acked(op)));
        }
    }

    #[inline]
    pub(in crate::oracle) fn on_sent(
        &mut self,
        replica: ReplicaId,
        frame: &Frame,
        known: &Configurations,
        report: &mut Report,
    ) {
        let Process::Replica(to) = frame.to else {
            return;
        };
        let view = frame.view;
        match frame.message {
            Message::Pong { .. } => {
                let known = self.responded[usize::from(replica.0)].with(replica);
                let to = usize::from(to.0);
                if let Some(theirs) = self.heard_of.get_mut(to) {
                    *theirs = theirs.union(known);
                    self.responded[to].insert(replica);
                }
            }
            Message::StartViewChange | Message::DoViewChange(_) | Message::PrepareOk { .. }
                if view.is_packed() =>
            {
                let index = usize::from(replica.0);
                if frame.incarnation <= std::mem::take(&mut self.voted_before_wipe[index].1) {
                    let reason =
                        "came back from a disk wipe with an incarnation that had already voted";
                    report_false_claim(replica, (Invariant::MonotonicViews, reason), report);
                }
                self.voted[index] = (view.max(self.voted[index].0), frame.incarnation);
                report.count_check(Invariant::OneLogPerView);
                let mut chain = known.chain.iter();
                let is_member = chain.any(|it| it.view == view.base())
                    && view.members(REPLICAS_MAX).contains(replica);
                if !is_member && self.intruders.insert(replica) {
                    let (kind, number) = (frame.message.own_type().name(), view.configuration());
                    let reason = format!(
                        "sent a {kind} in configuration {number}, of which it is not a member"
                    );
                    report_false_claim(replica, (Invariant::OneLogPerView, &reason), report);
                }
                let step = (replica, Step::Voted(view));
                if matches!(&frame.message, Message::DoViewChange(it) if !it.rebuilding)
                    && !self.unchecked.contains(&step)
                {
                    self.unchecked.push(step);
                }
            }
            _ => {}
        }
    }

    /// Checks an entry when its op is first executed.
    pub(in crate::oracle) fn check_execution(
        header: &Header,
        replica: ReplicaId,
        known: &Configurations,
        report: &mut Report,
    ) {
        let Some(end) = known
            .end_of(header.view)
            .filter(|&end| header.op == end.next())
        else {
            return;
        };
        let (op, number) = (header.op, header.view.configuration());
        let after =
            format!("in configuration {number}, which had ended with the handover at op {end}");
        let text = format!("R{replica} executed op {op} {after}");
        report.violated(
            Invariant::MonotonicCommits,
            Some(op),
            ReplicaSet::one(replica),
            text,
            |owners| {
                format!(
                    "R{replica} executed {} {after}",
                    owners.describe_entry(op, header.checksum)
                )
            },
        );
    }

    pub(in crate::oracle) fn end_of_tick(
        &mut self,
        (members, view): (&[MemberView], &ClusterView),
        (known, sizes, damaged): (&Configurations, Sizes, &DamagedOps),
        report: &mut Report,
    ) {
        if self.unchecked.is_empty() {
            return;
        }
        let Some(disks) = view.logs.synced_disks() else {
            return self.unchecked.clear();
        };
        for (replica, step) in self.unchecked.drain(..) {
            let group = report.group;
            let superblock = || disks.superblock(replica, group);
            let checkpoint = superblock().map_or(Op(0), |it| it.checkpoint.op());
            let (invariant, reason) = match step {
                Step::Acked(handover) => {
                    let is_lost = |op: &Op| {
                        disks.synced_checksum(replica, group, *op).is_none()
                            && !damaged.contains(replica, *op)
                    };
                    let unlisted = superblock()
                        .filter(|it| it.head() < handover)
                        .map(|_| handover);
                    let Some(op) = (checkpoint.0 + 1..=handover.0)
                        .map(Op)
                        .find(is_lost)
                        .or(unlisted)
                    else {
                        continue;
                    };
                    (
                        Invariant::DurableAcks,
                        format!(
                            "acked the handover at op {handover} before it had fsynced op {op}"
                        ),
                    )
                }
                Step::Voted(voted) => {
                    let mut chain = known.chain.iter();
                    let Some(own) =
                        chain.find(|it| it.view == voted.base() && it.handover > checkpoint)
                    else {
                        continue;
                    };
                    let (number, op) = (voted.configuration(), own.handover);
                    (
                        Invariant::DurableAcks,
                        format!(
                            "voted in configuration {number} without a checkpoint of the handover at op {op}"
                        ),
                    )
                }
                Step::Prepared(first) => {
                    let down = members
                        .iter()
                        .filter(|it| !it.up)
                        .map(|it| it.replica)
                        .collect::<ReplicaSet>();
                    let new = sizes.members(first);
                    let absent = new
                        .intersection(down)
                        .without(self.heard_of[usize::from(replica.0)]);
                    if new.without(absent).len() >= sizes.quorums(first).for_core(new.len()) {
                        continue;
                    }
                    (
                        Invariant::Availability,
                        format!(
                            "handed over to {new}, which cannot form a quorum without {absent}"
                        ),
                    )
                }
            };
            report_false_claim(replica, (invariant, &reason), report);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::formatted;

    /// Counts the violations when `primary` hands over to R0 alone, which is down, and whose Pong has gone round the ring.
    fn violations_after_handover_by(primary: u8) -> u64 {
        let mut world = formatted(4);
        for replica in 0..3 {
            world.send(replica, 0, Message::PONG);
        }
        world.crash(0);
        let (op, checksum, first) = (Op(1), Checksum(1), View::pack(2, 0b1));
        world.protocol_event(
            primary,
            ProtocolEvent::HandoverPrepared {
                op,
                checksum,
                first,
            },
        );
        world.tick();
        world.violation_count(Invariant::Availability)
    }

    #[test]
    fn readiness_may_be_relayed_once() {
        assert_eq!([1, 2, 3].map(violations_after_handover_by), [0, 0, 1]);
    }
}
