//! I7, view monotonicity: the view in a replica's Prepare, PrepareOk, DoViewChange, StartView and heartbeat
//! messages never decreases, even across restarts. Neither does the view in its superblock, or in its memory
//! within an incarnation (protocol section 2; Michael et al., appendix B.1, where a replica forgets its
//! vote).
//!
//! Exceptions:
//!
//! - StartViewChange, RequestStartView, repair messages and replies do not bind the sender to a view.
//! - A wipe, or an ignored fsync of the superblock, resets the bound.
//!
//! A wiped replica must send no binding message until it is rebuilt, since only that makes it safe to void
//! its old votes. It may send an untrusted DoViewChange marked `rebuilding`, which is no vote, and is then
//! held to that view like any other replica (protocol section 9).

use crate::ids::{Incarnation, ReplicaId, View};
use crate::oracle::property::Property;
use crate::oracle::view::MemberView;
use crate::oracle::violation::{Replicas, Report};
use crate::vsr::message::{Message, MessageKind};

/// The highest promise of a replica, and what was last seen of its views.
#[derive(Clone, Copy, Debug)]
struct Promise {
    view: View,
    by: MessageKind,
    incarnation: Incarnation,
    seen: View,
    durable: View,
    durable_log: View,
    /// Its disk was wiped, and nobody has rebuilt it yet.
    must_be_silent: bool,
}

impl Default for Promise {
    fn default() -> Self {
        Self {
            view: View(0),
            by: MessageKind::Prepare,
            incarnation: Incarnation(0),
            seen: View(0),
            durable: View(0),
            durable_log: View(0),
            must_be_silent: false,
        }
    }
}

/// Promises by replica.
#[derive(Debug, Default)]
pub(in crate::oracle) struct ViewsRise {
    promises: Vec<Promise>,
}

/// Whether a message of this kind promises its view.
fn promises(kind: MessageKind) -> bool {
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

impl ViewsRise {
    fn promise(&mut self, replica: ReplicaId) -> &mut Promise {
        let place = usize::from(replica.0);
        if self.promises.len() <= place {
            self.promises.resize(place + 1, Promise::default());
        }
        &mut self.promises[place]
    }

    /// A replica's disk lied about a superblock: what it promised cannot be asked of it.
    pub(in crate::oracle) fn forget(&mut self, replica: ReplicaId) {
        *self.promise(replica) = Promise::default();
    }

    /// A replica's disk was wiped.
    pub(in crate::oracle) fn wiped(&mut self, replica: ReplicaId) {
        self.forget(replica);
        self.promise(replica).must_be_silent = true;
    }

    /// Others have given a wiped replica back what it had.
    pub(in crate::oracle) fn rebuilt(&mut self, replica: ReplicaId) {
        self.promise(replica).must_be_silent = false;
    }

    /// A replica sent a message.
    pub(in crate::oracle) fn sent(
        &mut self,
        replica: ReplicaId,
        message: &Message,
        view: View,
        report: &mut Report,
    ) {
        let kind = message.kind();
        if !promises(kind) {
            return;
        }
        report.compared(Property::ViewsRise);
        let promise = self.promise(replica);
        let is_non_voting =
            matches!(message, Message::DoViewChange(dvc) if dvc.rebuilding && !dvc.trusted);
        if promise.must_be_silent && !is_non_voting {
            let text = format!(
                "R{replica} sent a {} in view {view} before its wiped disk was rebuilt",
                kind.name()
            );
            let one = Replicas::one(replica);
            report.violated(Property::ViewsRise, None, one, text, |_| {
                format!("R{replica} took part in view {view} before its wiped disk was rebuilt")
            });
            return;
        }
        if view >= promise.view {
            if view > promise.view {
                promise.view = view;
                promise.by = kind;
            }
            return;
        }
        let text = format!(
            "R{replica} sent a {} in view {view} after joining view {} with a {}",
            kind.name(),
            promise.view,
            promise.by.name()
        );
        let (one, promised) = (Replicas::one(replica), promise.view);
        report.violated(Property::ViewsRise, None, one, text, |_| {
            format!("R{replica} had joined view {promised} but went back to view {view}")
        });
    }

    /// A replica changed.
    pub(in crate::oracle) fn moved(&mut self, member: &MemberView, report: &mut Report) {
        let replica = member.replica;
        let promise = self.promise(replica);
        let before = *promise;
        let same_life = member.up && before.incarnation == member.incarnation;
        if member.up {
            promise.incarnation = member.incarnation;
            promise.seen = member.view;
        } else {
            // Its next life has the same number where this one's never got to the disk.
            promise.incarnation = Incarnation(0);
        }
        promise.durable = member.durable_view;
        promise.durable_log = member.durable_log_view;
        let falls = [
            (same_life, ("view", ""), before.seen, member.view),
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
        for (looked_at, (what, place), from, to) in falls {
            if looked_at && to < from {
                report.violated(
                    Property::ViewsRise,
                    None,
                    Replicas::one(replica),
                    format!("the {what} of R{replica} decreased from {from} to {to}"),
                    |_| format!("R{replica} went back from view {from} to view {to}{place}"),
                );
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{Checksum, Op};
    use crate::oracle::testing::{GROUP, World};
    use crate::vsr::events::note::Note;
    use crate::vsr::message::Message;

    fn ack() -> Message {
        Message::PrepareOk {
            op: Op(1),
            checksum: Checksum(1),
        }
    }

    #[test]
    fn a_message_below_a_promise_is_a_violation_across_a_restart() {
        let mut world = World::new(3);
        world.send(2, 1, Message::Commit { commit_max: Op(0) });
        world.restart(2);
        world.send(2, 0, ack());
        assert_eq!(
            world.kept()[0].text,
            "R2 sent a PrepareOk in view 0 after joining view 1 with a Commit"
        );
    }

    #[test]
    fn a_superblock_that_the_disk_lied_about_excuses_its_replica() {
        let mut world = World::new(3);
        world.send(2, 1, Message::Commit { commit_max: Op(0) });
        world.members[2].durable_view = View(1);
        world.tick();
        world.crash(2);
        world.oracles.superblock_lost(ReplicaId(2), GROUP);
        world.members[2].durable_view = View(0);
        world.boot(2);
        world.send(2, 0, ack());
        world.tick();
        assert_eq!(world.found(Property::ViewsRise), 0);
    }

    #[test]
    fn who_was_wiped_says_nothing_before_it_is_rebuilt_and_then_may_begin_lower() {
        let mut world = World::new(3);
        world.send(2, 1, Message::Commit { commit_max: Op(0) });
        world.crash(2);
        world.oracles.disk_wiped(ReplicaId(2));
        world.boot(2);
        world.send(2, 0, Message::RequestRebuild);
        assert_eq!(world.found(Property::ViewsRise), 0);
        world.send(2, 0, ack());
        assert_eq!(
            world.kept()[0].text,
            "R2 sent a PrepareOk in view 0 before its wiped disk was rebuilt"
        );
        let (view, head) = (View(0), Op(1));
        world.note(2, Note::Rebuilt { view, head });
        world.send(2, 0, ack());
        assert_eq!(world.found(Property::ViewsRise), 1);
    }

    #[test]
    fn a_life_that_never_got_to_the_disk_may_be_followed_by_one_of_its_number() {
        let mut world = World::new(3);
        world.members[1].view = View(4);
        world.tick();
        world.members[1].up = false;
        world.tick();
        world.members[1].up = true;
        world.members[1].view = View(3);
        world.tick();
        assert_eq!(world.found(Property::ViewsRise), 0);
        world.members[1].view = View(2);
        world.tick();
        assert_eq!(
            world.found(Property::ViewsRise),
            1,
            "it was up all the time"
        );
    }

    #[test]
    fn a_packet_that_the_network_copies_is_not_said_again() {
        let mut world = World::new(3);
        world.send(2, 0, ack());
        world.send(2, 1, Message::Commit { commit_max: Op(0) });
        world.carry(2, 0, ack(), true);
        assert_eq!(world.found(Property::ViewsRise), 0);
        world.send(2, 0, ack());
        assert_eq!(world.found(Property::ViewsRise), 1);
    }

    #[test]
    fn rising_views_and_votes_that_promise_nothing_hold() {
        let mut world = World::new(3);
        world.send(2, 1, ack());
        world.send(2, 0, Message::StartViewChange);
        world.send(2, 1, ack());
        world.send(0, 0, ack());
        assert_eq!(world.found(Property::ViewsRise), 0);
        assert_eq!(world.compared(Property::ViewsRise), 3);
    }

    #[test]
    fn a_durable_view_that_falls_is_a_violation_and_a_view_may_fall_with_a_life() {
        let mut world = World::new(3);
        world.members[1].view = View(5);
        world.members[1].durable_view = View(3);
        world.tick();
        world.restart(1);
        world.members[1].view = View(3);
        world.tick();
        assert_eq!(world.found(Property::ViewsRise), 0);
        world.members[1].durable_view = View(2);
        world.tick();
        assert_eq!(
            world.kept()[0].text,
            "the durable view of R1 decreased from 3 to 2"
        );
    }
}
