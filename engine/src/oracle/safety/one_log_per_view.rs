//! I8, one primary and one log per view: the primary of view v is the member whose turn it is. Only it starts v, and with
//! only one head, even across restarts (Viewstamped Replication Revisited, section 4.2). There are no
//! exceptions. View 0 starts at formatting and is not announced.

use std::collections::VecDeque;

use vsr::ReplicaSet;
use vsr::ids::{Checksum, Op, ReplicaId, View};
use vsr::message::Header;

use crate::oracle::invariant::Invariant;
use crate::oracle::violation::Report;
use std::rc::Rc;

/// How many started views are kept for comparison.
const VIEWS_KEPT: usize = 64;

#[derive(Debug)]
struct Start {
    view: View,
    by: ReplicaId,
    head: Op,
    /// The checksum of the head entry, or `None` if the view started without suffix headers.
    checksum: Option<Checksum>,
}

/// Checks that each view has one primary and starts with one log (I8).
#[derive(Debug)]
pub(in crate::oracle) struct OneLogPerView {
    replica_count: u8,
    starts: VecDeque<Start>,
}

impl OneLogPerView {
    pub(in crate::oracle) fn new(replica_count: u8) -> Self {
        Self {
            replica_count,
            starts: VecDeque::new(),
        }
    }

    /// Checks that a replica acting as primary is the designated primary of `view`.
    pub(in crate::oracle) fn check_primary(
        &self,
        replica: ReplicaId,
        view: View,
        report: &mut Report,
    ) {
        report.count_check(Invariant::OneLogPerView);
        let primary = view.primary(self.replica_count);
        if replica != primary {
            let text = format!(
                "R{replica} acts as primary of view {view}, which belongs to R{primary} ({} mod {})",
                view.count(),
                view.members(self.replica_count).len()
            );
            let one = ReplicaSet::one(replica);
            report.violated(Invariant::OneLogPerView, None, one, text, |_| {
                format!("R{replica} acts as primary of view {view}, which belongs to R{primary}")
            });
        }
    }

    /// Checks that a view is started by its primary, and always with the same log.
    pub(in crate::oracle) fn on_view_started(
        &mut self,
        replica: ReplicaId,
        view: View,
        head: Op,
        suffix: &[Rc<Header>],
        report: &mut Report,
    ) {
        self.check_primary(replica, view, report);
        let checksum = suffix.last().map(|header| header.checksum);
        let Some(before) = self.starts.iter().find(|start| start.view == view) else {
            self.starts.push_back(Start {
                view,
                by: replica,
                head,
                checksum,
            });
            if self.starts.len() > VIEWS_KEPT {
                self.starts.pop_front();
            }
            return;
        };
        let same_entry = match (before.checksum, checksum) {
            (Some(one), Some(other)) => one == other,
            (None, _) | (_, None) => true,
        };
        if before.head != head || !same_entry {
            let text = format!(
                "R{replica} started view {view} with its head at op {head}, but R{} had started it with \
                 {} head at op {}",
                before.by,
                if before.head == head { "another" } else { "a" },
                before.head
            );
            let both = ReplicaSet::one(replica).with(before.by);
            let first = before.by;
            report.violated(Invariant::OneLogPerView, Some(head), both, text, |_| {
                if first == replica {
                    format!("R{replica} started view {view} twice, with different logs")
                } else {
                    format!("{both} both started view {view}, with different logs")
                }
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::{FakeCluster, chain, fork};
    use vsr::events::protocol::ProtocolEvent;

    #[test]
    fn primary_must_be_view_mod_replica_count() {
        let mut world = FakeCluster::new(3);
        let lead = |view, primary| ProtocolEvent::BecameNormal {
            view: View(view),
            head: Op(0),
            primary,
        };
        world.protocol_event(1, lead(4, true));
        world.protocol_event(2, lead(4, false));
        assert_eq!(world.violation_count(Invariant::OneLogPerView), 0);
        world.protocol_event(2, lead(4, true));
        assert_eq!(
            world.violations()[0].text,
            "R2 acts as primary of view 4, which belongs to R1 (4 mod 3)"
        );
    }

    #[test]
    fn view_may_start_twice_with_the_same_log() {
        let mut world = FakeCluster::new(3);
        world.start_view(1, &chain(3), 1);
        world.start_view(1, &chain(3), 2);
        assert_eq!(world.violation_count(Invariant::OneLogPerView), 0);
        assert_eq!(world.check_count(Invariant::OneLogPerView), 2);
    }

    #[test]
    fn a_view_that_starts_with_two_heads_is_a_violation() {
        let mut world = FakeCluster::new(3);
        let mut headers = chain(3);
        world.start_view(1, &headers, 1);
        headers[2] = fork(&headers[2]);
        world.start_view(1, &headers, 1);
        world.start_view(1, &chain(2), 1);
        assert_eq!(world.violation_count(Invariant::OneLogPerView), 2);
        assert!(world.violations()[0].text.contains("another head at op 3"));
    }
}
