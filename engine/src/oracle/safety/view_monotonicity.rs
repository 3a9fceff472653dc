//! I7, view monotonicity: the view in a replica's Prepare, PrepareOk, DoViewChange, StartView and heartbeat
//! messages never decreases, even across restarts. Neither does the view in its superblock, or in its memory
//! within an incarnation (protocol section 2; Michael et al., appendix B.1, where a replica forgets its
//! vote).
//!
//! Exceptions:
//!
//! - StartViewChange, RequestStartView, repair messages and replies do not bind the sender to a view.
//! - A wipe, or an ignored fsync of the superblock, resets the bound.
//! - A replica has nothing to rebuild in a group that was created at run time, and that it has never run.
//!
//! A wiped replica must send no binding message until it is rebuilt, since only that makes it safe to void
//! its old votes. It may send an untrusted DoViewChange marked `rebuilding`, which is no vote, and is then
//! held to that view like any other replica (`docs/replicated.md`).

use vsr::ReplicaSet;
use vsr::ids::{GroupId, Incarnation, ReplicaId, View};
use vsr::message::{Message, MessageKind};

use crate::oracle::invariant::Invariant;
use crate::oracle::view::MemberView;
use crate::oracle::violation::Report;

/// The highest view that a replica's messages have bound it to, and its last observed views.
#[derive(Clone, Copy, Debug)]
struct ViewState {
    view: View,
    bound_by: MessageKind,
    incarnation: Incarnation,
    seen: View,
    durable: View,
    durable_log: View,
    /// The replica's disk was wiped and has not been rebuilt yet.
    awaits_rebuild: bool,
}

impl Default for ViewState {
    fn default() -> Self {
        Self {
            view: View(0),
            bound_by: MessageKind::Prepare,
            incarnation: Incarnation(0),
            seen: View(0),
            durable: View(0),
            durable_log: View(0),
            awaits_rebuild: false,
        }
    }
}

/// Checks that no replica returns to an older view (I7).
#[derive(Debug, Default)]
pub(in crate::oracle) struct MonotonicViews {
    replicas: Vec<ViewState>,
    /// The replicas that have run the group, on any disk.
    has_run: ReplicaSet,
}

/// Whether sending a message of this kind binds the sender to the message's view.
fn binds_to_view(kind: MessageKind) -> bool {
    match kind {
        MessageKind::Prepare
        | MessageKind::PrepareOk
        | MessageKind::Commit
        | MessageKind::DoViewChange
        | MessageKind::StartView => true,
        MessageKind::Request
        | MessageKind::Reply
        | MessageKind::Eviction
        | MessageKind::StartViewChange
        | MessageKind::RequestStartView
        | MessageKind::RequestPrepares
        | MessageKind::RepairPrepare
        | MessageKind::RepairDone
        | MessageKind::RequestStateTransfer
        | MessageKind::StateTransferTarget
        | MessageKind::RequestStateChunk
        | MessageKind::StateChunk
        | MessageKind::RequestRebuild
        | MessageKind::RebuildAnswer
        | MessageKind::Login
        | MessageKind::LoginReply => false,
    }
}

impl MonotonicViews {
    fn state_of(&mut self, replica: ReplicaId) -> &mut ViewState {
        let index = usize::from(replica.0);
        if self.replicas.len() <= index {
            self.replicas.resize(index + 1, ViewState::default());
        }
        &mut self.replicas[index]
    }

    /// Resets a replica's recorded views, after its disk lost the superblock.
    pub(in crate::oracle) fn reset(&mut self, replica: ReplicaId) {
        *self.state_of(replica) = ViewState::default();
    }

    pub(in crate::oracle) fn on_disk_wiped(&mut self, replica: ReplicaId, group: GroupId) {
        self.reset(replica);
        let was_member = group.created_by().0 == 0 || self.has_run.contains(replica);
        self.state_of(replica).awaits_rebuild = was_member;
    }

    pub(in crate::oracle) fn on_rebuilt(&mut self, replica: ReplicaId) {
        self.state_of(replica).awaits_rebuild = false;
    }

    /// Checks that a binding message is not from an older view or a replica awaiting its rebuild.
    #[inline]
    pub(in crate::oracle) fn on_sent(
        &mut self,
        replica: ReplicaId,
        message: &Message,
        view: View,
        report: &mut Report,
    ) {
        self.has_run.insert(replica);
        let kind = message.kind();
        if !binds_to_view(kind) {
            return;
        }
        report.count_check(Invariant::MonotonicViews);
        let state = self.state_of(replica);
        let is_non_voting =
            matches!(message, Message::DoViewChange(dvc) if dvc.rebuilding && !dvc.trusted);
        if state.awaits_rebuild && !is_non_voting {
            let text = format!(
                "R{replica} sent a {} in view {view} before its wiped disk was rebuilt",
                kind.name()
            );
            let one = ReplicaSet::one(replica);
            report.violated(Invariant::MonotonicViews, None, one, text, |_| {
                format!("R{replica} took part in view {view} before its wiped disk was rebuilt")
            });
            return;
        }
        if view >= state.view {
            if view > state.view {
                state.view = view;
                state.bound_by = kind;
            }
            return;
        }
        let text = format!(
            "R{replica} sent a {} in view {view} after joining view {} with a {}",
            kind.name(),
            state.view,
            state.bound_by.name()
        );
        let (one, joined) = (ReplicaSet::one(replica), state.view);
        report.violated(Invariant::MonotonicViews, None, one, text, |_| {
            format!("R{replica} had joined view {joined} but went back to view {view}")
        });
    }

    /// Checks that a replica's view, durable view and durable log_view have not decreased.
    pub(in crate::oracle) fn on_state_changed(&mut self, member: &MemberView, report: &mut Report) {
        let replica = member.replica;
        if member.up {
            self.has_run.insert(replica);
        }
        let state = self.state_of(replica);
        let before = *state;
        let same_incarnation = member.up && before.incarnation == member.incarnation;
        if member.up {
            state.incarnation = member.incarnation;
            state.seen = member.view;
        } else {
            // The next incarnation reuses this one's number if that number was never persisted.
            state.incarnation = Incarnation(0);
        }
        state.durable = member.durable_view;
        state.durable_log = member.durable_log_view;
        if member.view >= before.seen
            && member.durable_view >= before.durable
            && member.durable_log_view >= before.durable_log
        {
            return;
        }
        let comparisons = [
            (same_incarnation, ("view", ""), before.seen, member.view),
            (
                true,
                ("durable view", " on its disk"),
                before.durable,
                member.durable_view,
            ),
            (
                true,
                ("durable log_view", " in its durable log_view"),
                before.durable_log,
                member.durable_log_view,
            ),
        ];
        for (applies, (what, location), from, to) in comparisons {
            if applies && to < from {
                report.violated(
                    Invariant::MonotonicViews,
                    None,
                    ReplicaSet::one(replica),
                    format!("the {what} of R{replica} decreased from {from} to {to}"),
                    |_| format!("R{replica} went back from view {from} to view {to}{location}"),
                );
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::{FakeCluster, GROUP};
    use vsr::events::protocol::ProtocolEvent;
    use vsr::ids::{Checksum, Op};
    use vsr::message::Message;

    fn ack() -> Message {
        Message::PrepareOk {
            op: Op(1),
            checksum: Checksum(1),
        }
    }

    #[test]
    fn ack_in_an_older_view_after_restart_is_a_violation() {
        let mut world = FakeCluster::new(3);
        world.send(2, 1, Message::Commit { commit_max: Op(0) });
        world.restart(2);
        world.send(2, 0, ack());
        assert_eq!(
            world.violations()[0].text,
            "R2 sent a PrepareOk in view 0 after joining view 1 with a Commit"
        );
    }

    #[test]
    fn view_may_decrease_after_an_ignored_superblock_fsync() {
        let mut world = FakeCluster::new(3);
        world.send(2, 1, Message::Commit { commit_max: Op(0) });
        world.members[2].durable_view = View(1);
        world.tick();
        world.crash(2);
        world.oracles.superblock_lost(ReplicaId(2), GROUP);
        world.members[2].durable_view = View(0);
        world.boot(2);
        world.send(2, 0, ack());
        world.tick();
        assert_eq!(world.violation_count(Invariant::MonotonicViews), 0);
    }

    #[test]
    fn a_new_group_must_be_rebuilt_only_by_replicas_that_have_run_it() {
        let mut views = MonotonicViews::default();
        views.has_run.insert(ReplicaId(0));
        let (initial, created) = (GroupId(1), GroupId(3 << 8 | 1));
        for (replica, group, expected) in
            [(0, created, true), (1, created, false), (1, initial, true)]
        {
            views.on_disk_wiped(ReplicaId(replica), group);
            assert_eq!(views.state_of(ReplicaId(replica)).awaits_rebuild, expected);
        }
    }

    #[test]
    fn wiped_replica_may_ack_only_after_it_is_rebuilt() {
        let mut world = FakeCluster::new(3);
        world.send(2, 1, Message::Commit { commit_max: Op(0) });
        world.crash(2);
        world.oracles.disk_wiped(ReplicaId(2));
        world.boot(2);
        world.send(2, 0, Message::RequestRebuild);
        assert_eq!(world.violation_count(Invariant::MonotonicViews), 0);
        world.send(2, 0, ack());
        assert_eq!(
            world.violations()[0].text,
            "R2 sent a PrepareOk in view 0 before its wiped disk was rebuilt"
        );
        let (view, head) = (View(0), Op(1));
        world.protocol_event(2, ProtocolEvent::Rebuilt { view, head });
        world.send(2, 0, ack());
        assert_eq!(world.violation_count(Invariant::MonotonicViews), 1);
    }

    #[test]
    fn restart_is_detected_despite_a_reused_incarnation_number() {
        let mut world = FakeCluster::new(3);
        world.members[1].view = View(4);
        world.tick();
        world.members[1].up = false;
        world.tick();
        world.members[1].up = true;
        world.members[1].view = View(3);
        world.tick();
        assert_eq!(world.violation_count(Invariant::MonotonicViews), 0);
        world.members[1].view = View(2);
        world.tick();
        assert_eq!(
            world.violation_count(Invariant::MonotonicViews),
            1,
            "the view decreased without a restart"
        );
    }

    #[test]
    fn network_duplicate_from_an_older_view_is_ignored() {
        let mut world = FakeCluster::new(3);
        world.send(2, 0, ack());
        world.send(2, 1, Message::Commit { commit_max: Op(0) });
        world.send_packet(2, 0, ack(), true);
        assert_eq!(world.violation_count(Invariant::MonotonicViews), 0);
        world.send(2, 0, ack());
        assert_eq!(world.violation_count(Invariant::MonotonicViews), 1);
    }

    #[test]
    fn start_view_change_for_an_older_view_is_allowed() {
        let mut world = FakeCluster::new(3);
        world.send(2, 1, ack());
        world.send(2, 0, Message::StartViewChange);
        world.send(2, 1, ack());
        world.send(0, 0, ack());
        assert_eq!(world.violation_count(Invariant::MonotonicViews), 0);
        assert_eq!(world.check_count(Invariant::MonotonicViews), 3);
    }

    #[test]
    fn restart_may_lower_the_view_but_not_the_durable_view() {
        let mut world = FakeCluster::new(3);
        world.members[1].view = View(5);
        world.members[1].durable_view = View(3);
        world.tick();
        world.restart(1);
        world.members[1].view = View(3);
        world.tick();
        assert_eq!(world.violation_count(Invariant::MonotonicViews), 0);
        world.members[1].durable_view = View(2);
        world.tick();
        assert_eq!(
            world.violations()[0].text,
            "the durable view of R1 decreased from 3 to 2"
        );
    }
}
