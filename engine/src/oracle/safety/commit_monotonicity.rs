//! I3, commit monotonicity: a replica's executed op never decreases within an incarnation, and no view starts
//! with a head below the last op committed in an earlier view.
//!
//! If the quorums need not intersect, an old view can also commit after a later one has started, and a view can
//! start with another entry in place of a committed one. Both are checked then, or the first sign of the loss
//! would be a replica's failed assertion.
//!
//! Exceptions:
//!
//! - A restart may lower the executed op, because the state machine is in memory.
//! - The cluster's highest known commit may fall when the only replica that knew it crashes.
//! - An old view may start late with a short log, since it can no longer make progress.
//! - An op lost to disks that ignore fsync is not required, nor are later ops (see I4). Neither are the ops
//!   of a `replicated` group from one whose every copy was destroyed.

use std::collections::VecDeque;
use std::rc::Rc;

use vsr::ReplicaSet;
use vsr::ids::{Checksum, Incarnation, Op, ReplicaId, View};
use vsr::message::Header;

use super::durability::Durability;
use crate::oracle::canonical_log::CanonicalLog;
use crate::oracle::invariant::Invariant;
use crate::oracle::view::MemberView;
use crate::oracle::violation::Report;

/// How many views' commit points are kept. An older view that starts late is not checked.
const VIEWS_KEPT: usize = 64;

/// Checks that commits are never rolled back, within a replica or across views (I3).
#[derive(Debug, Default)]
pub(in crate::oracle) struct MonotonicCommits {
    executed: Vec<(Incarnation, Op)>,
    /// The commit points of the views that committed more than all earlier ones, ascending.
    committed: VecDeque<(View, Op)>,
    /// Whether committed entries are compared with later views. The first loss ends that, since
    /// every later op is lost with it.
    compares_entries: bool,
}

impl MonotonicCommits {
    pub(in crate::oracle) fn new(has_unsafe_quorums: bool) -> Self {
        Self {
            compares_entries: has_unsafe_quorums,
            ..Self::default()
        }
    }

    /// Checks an entry that was committed in `view` or earlier against the later views that have started.
    pub(in crate::oracle) fn check_entry(
        &mut self,
        view: View,
        (op, checksum): (Op, Checksum),
        durability: &Durability,
        report: &mut Report,
    ) {
        if !self.compares_entries {
            return;
        }
        let Some((later, by)) = durability.later_view_without(view, op, checksum) else {
            return;
        };
        self.compares_entries = false;
        let text =
            format!("view {view} committed op {op}, but R{by} started view {later} without it");
        report.violated(
            Invariant::MonotonicCommits,
            Some(op),
            ReplicaSet::one(by),
            text,
            |owners| {
                let entry = owners.describe_entry(op, checksum);
                format!("view {view} committed {entry}, but R{by} started view {later} without it")
            },
        );
    }

    /// Checks the headers that `view` has started with against the entries that earlier views committed.
    pub(in crate::oracle) fn check_suffix(
        &mut self,
        view: View,
        suffix: &[Rc<Header>],
        (executed, durability): (&CanonicalLog, &Durability),
        report: &mut Report,
    ) {
        for header in suffix {
            let commit = self.committed.iter().find(|&&(_, op)| op >= header.op);
            if let Some(&(lower, _)) = commit.filter(|(lower, _)| *lower < view)
                && let Some(checksum) = executed
                    .checksum(header.op)
                    .filter(|&it| it != header.checksum)
            {
                self.check_entry(lower, (header.op, checksum), durability, report);
            }
        }
    }

    pub(in crate::oracle) fn on_commit(&mut self, view: View, commit_max: Op) {
        let index = self.committed.partition_point(|&(v, _)| v < view);
        let below = index
            .checked_sub(1)
            .map_or(Op(0), |before| self.committed[before].1);
        if commit_max <= below {
            return;
        }
        match self.committed.get_mut(index) {
            Some((v, op)) if *v == view => *op = commit_max.max(*op),
            Some(_) | None => self.committed.insert(index, (view, commit_max)),
        }
        let reached = self.committed[index].1;
        while self
            .committed
            .get(index + 1)
            .is_some_and(|&(_, op)| op <= reached)
        {
            self.committed.remove(index + 1);
        }
        if self.committed.len() > VIEWS_KEPT {
            self.committed.pop_front();
        }
    }

    /// Checks that a new view's log, ending at `head`, covers every op committed in earlier views.
    pub(in crate::oracle) fn on_view_started(
        &self,
        view: View,
        head: Op,
        by: ReplicaId,
        durability: &Durability,
        report: &mut Report,
    ) {
        let index = self.committed.partition_point(|&(v, _)| v < view);
        let Some(&(lower, op)) = index
            .checked_sub(1)
            .and_then(|before| self.committed.get(before))
        else {
            return;
        };
        report.count_check(Invariant::MonotonicCommits);
        if head < op && !durability.may_end_at(head) {
            report.violated(
                Invariant::MonotonicCommits,
                Some(op),
                ReplicaSet::one(by),
                format!(
                    "R{by} started view {view} with its head at op {head}, but view {lower} committed op \
                     {op}"
                ),
                |owners| {
                    let lost = match durability.replied_checksum(op) {
                        Some(checksum) => owners.acknowledged_phrase(op, checksum),
                        None => format!("{}, which was committed", owners.describe_op(op)),
                    };
                    format!("R{by} started view {view} without {lost}")
                },
            );
        }
    }

    /// Lowers the recorded commit points to `head` after a permitted data loss.
    pub(in crate::oracle) fn truncate_above(&mut self, head: Op) {
        for (_, op) in &mut self.committed {
            *op = head.min(*op);
        }
    }

    /// Resets a replica's executed op when it goes down or begins to boot. Comparing incarnations
    /// is not enough, because an ignored fsync can make the next incarnation reuse the number.
    pub(in crate::oracle) fn on_down_or_booting(&mut self, replica: ReplicaId) {
        if let Some(executed) = self.executed.get_mut(usize::from(replica.0)) {
            *executed = Default::default();
        }
    }

    /// Checks that a running replica's executed op has not decreased.
    pub(in crate::oracle) fn on_state_changed(&mut self, member: &MemberView, report: &mut Report) {
        let index = usize::from(member.replica.0);
        if self.executed.len() <= index {
            self.executed.resize(index + 1, Default::default());
        }
        let (incarnation, before) = self.executed[index];
        self.executed[index] = (member.incarnation, member.commit_min);
        if incarnation != member.incarnation {
            return;
        }
        report.count_check(Invariant::MonotonicCommits);
        if member.commit_min < before {
            report.violated(
                Invariant::MonotonicCommits,
                Some(before),
                ReplicaSet::one(member.replica),
                format!(
                    "R{} had executed op {before} and went back to op {} without a restart",
                    member.replica, member.commit_min
                ),
                |owners| {
                    let entry = owners.describe_op(before);
                    format!(
                        "R{} executed {entry} and then rolled it back",
                        member.replica
                    )
                },
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::{FakeCluster, chain};
    use vsr::events::protocol::ProtocolEvent;

    fn commit(world: &mut FakeCluster, replica: u8, op: u64) {
        world.protocol_event(
            replica,
            ProtocolEvent::CommitAdvanced { commit_max: Op(op) },
        );
    }

    #[test]
    fn restart_is_detected_despite_a_reused_incarnation_number() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(3);
        world.tick();
        world.crash(1);
        world.tick();
        world.members[1].incarnation.0 -= 1;
        world.boot(1);
        world.tick();
        assert_eq!(world.violation_count(Invariant::MonotonicCommits), 0);
    }

    #[test]
    fn commit_rollback_without_restart_is_a_violation() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(5);
        world.tick();
        world.members[1].commit_min = Op(4);
        world.members[1].commit_max = Op(4);
        world.tick();
        assert_eq!(world.violation_count(Invariant::MonotonicCommits), 1);
        assert!(world.violations()[0].text.contains("went back to op 4"));
    }

    #[test]
    fn restart_may_lower_the_commit_point() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(5);
        world.tick();
        world.restart(1);
        world.tick();
        world.execute(1, &chain(1)[0], 1);
        world.tick();
        assert_eq!(world.violation_count(Invariant::MonotonicCommits), 0);
        assert!(world.check_count(Invariant::MonotonicCommits) > 0);
    }

    #[test]
    fn new_view_missing_a_committed_op_is_a_violation() {
        let mut world = FakeCluster::new(3);
        commit(&mut world, 0, 3);
        world.start_view(1, &chain(2), 2);
        assert_eq!(world.violation_count(Invariant::MonotonicCommits), 1);
        assert_eq!(
            world.violations()[0].text,
            "R1 started view 1 with its head at op 2, but view 0 committed op 3"
        );
    }

    #[test]
    fn view_needs_only_the_commits_of_lower_views() {
        let mut world = FakeCluster::new(3);
        commit(&mut world, 0, 3);
        world.start_view(2, &chain(4), 3);
        commit(&mut world, 2, 4);
        world.start_view(1, &chain(3), 3);
        assert_eq!(world.violation_count(Invariant::MonotonicCommits), 0);
    }

    #[test]
    fn only_views_that_raise_the_commit_point_are_kept() {
        let mut checker = MonotonicCommits::default();
        checker.on_commit(View(0), Op(3));
        checker.on_commit(View(4), Op(9));
        checker.on_commit(View(2), Op(5));
        checker.on_commit(View(3), Op(4));
        checker.on_commit(View(1), Op(9));
        assert_eq!(
            checker.committed,
            [(View(0), Op(3)), (View(1), Op(9))],
            "an earlier view's commit point subsumes the same one in a later view"
        );
    }
}
