//! I15, bounded queues: links, inboxes, inter-shard channels, pipelines and session tables stay within their
//! configured limits.
//!
//! Exception: packets held by the user do not count towards a link's capacity.
//!
//! After the capacity is lowered, packets already in flight may exceed it until they arrive.

use vsr::ReplicaSet;
use vsr::ids::{Process, ReplicaId};

use crate::oracle::invariant::Invariant;
use crate::oracle::view::{Bounds, FullestLink, MemberView};
use crate::oracle::violation::Report;

/// Checks that each replica's queues stay within their limits (I15).
#[derive(Debug)]
pub(in crate::oracle) struct BoundedQueues {
    bounds: Bounds,
    /// Replicas already reported as over a limit, so that an overflow is reported only once.
    over: ReplicaSet,
}

impl BoundedQueues {
    pub(in crate::oracle) fn new(bounds: Bounds) -> Self {
        Self {
            bounds,
            over: ReplicaSet::NONE,
        }
    }

    /// Checks a replica's queue lengths after its state changed.
    pub(in crate::oracle) fn on_state_changed(&mut self, member: &MemberView, report: &mut Report) {
        report.count_check(Invariant::BoundedQueues);
        let one = ReplicaSet::one(member.replica);
        let queues = [
            (
                ("frames in an inbox", "messages in its inbox"),
                member.inbox_high,
                self.bounds.inbox,
            ),
            (
                (
                    "frames in a channel between shards",
                    "messages queued between shards",
                ),
                member.between_high,
                self.bounds.channel,
            ),
            (
                ("Prepares in its pipeline", "uncommitted ops"),
                member.pipeline,
                self.bounds.pipeline,
            ),
            (
                ("sessions", "client sessions"),
                member.sessions,
                self.bounds.sessions,
            ),
        ];
        let over = queues.into_iter().find(|&(_, len, limit)| len > limit);
        let Some(((what, plain), len, limit)) = over else {
            self.over = self.over.without(one);
            return;
        };
        if member.up && !self.over.contains(member.replica) {
            self.over = self.over.with(member.replica);
            let text = format!("R{} has {len} {what}; the limit is {limit}", member.replica);
            report.violated(Invariant::BoundedQueues, None, one, text, |_| {
                format!(
                    "R{} has {len} {plain}; the limit is {limit}",
                    member.replica
                )
            });
        }
    }
}

/// Checks that the fullest link of this tick is within its capacity.
pub(in crate::oracle) fn check_link_capacity(
    fullest: &FullestLink,
    bounds: &Bounds,
    report: &mut Report,
) {
    report.count_check(Invariant::BoundedQueues);
    if fullest.in_flight > bounds.link {
        let ends = [fullest.from, fullest.to];
        let replicas = ends.into_iter().filter_map(replica_of).collect();
        let text = format!(
            "{} packets are in flight on link {}to{}; the limit is {}",
            fullest.in_flight, fullest.from, fullest.to, bounds.link
        );
        report.violated(Invariant::BoundedQueues, None, replicas, text, |_| {
            format!(
                "{} messages are in flight on one link; the limit is {}",
                fullest.in_flight, bounds.link
            )
        });
    }
}

fn replica_of(process: Process) -> Option<ReplicaId> {
    match process {
        Process::Replica(replica) => Some(replica),
        Process::Client(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::FakeCluster;
    use vsr::ids::ClientId;

    #[test]
    fn queue_may_reach_but_not_exceed_its_limit() {
        type Change = fn(&mut MemberView, &Bounds, u32);
        let cases: [Change; 4] = [
            |m, b, more| m.between_high = b.channel + more,
            |m, b, more| m.inbox_high = b.inbox + more,
            |m, b, more| m.pipeline = b.pipeline + more,
            |m, b, more| m.sessions = b.sessions + more,
        ];
        for change in cases {
            let mut world = FakeCluster::new(3);
            let bounds = world.config.bounds;
            change(&mut world.members[1], &bounds, 0);
            world.tick();
            assert_eq!(world.violation_count(Invariant::BoundedQueues), 0);
            change(&mut world.members[1], &bounds, 1);
            world.tick();
            world.tick();
            assert_eq!(world.violation_count(Invariant::BoundedQueues), 1);
        }
    }

    #[test]
    fn a_link_over_its_capacity_is_a_violation() {
        let mut world = FakeCluster::new(3);
        let mut link = FullestLink {
            from: Process::Client(ClientId(0)),
            to: Process::Replica(ReplicaId(2)),
            in_flight: world.config.bounds.link,
        };
        world.fullest_link = Some(link);
        world.tick();
        assert_eq!(world.violation_count(Invariant::BoundedQueues), 0);
        link.in_flight += 1;
        world.fullest_link = Some(link);
        world.tick();
        assert_eq!(
            world.violations()[0].replicas,
            ReplicaSet::one(ReplicaId(2))
        );
        assert!(world.violations()[0].text.contains("link c0to2"));
    }
}
