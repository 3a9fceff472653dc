//! Ending a configuration: the wish for other members, and the handover op.
//!
//! A primary abdicates, as if the handover were waiting to commit, if it hears no replication
//! quorum or its WAL has no room for the handover. So does one whose survey shows that it would get
//! too few acks while a backup could hand over, and it then steps down to that backup.

use std::rc::Rc;

use crate::digest::checksum_bytes;
use crate::ids::{ClientId, Op, RequestNumber, View};
use crate::protocol::entry::Operation;
use crate::protocol::message::Request;
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::{Context, Replica};

/// A configuration that a group should change to. It has no effect once the group has reached that number, so it can be
/// repeated freely.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Wish {
    /// View 0 of the configuration, or zero for no change.
    pub view: View,
    /// Whether the metadata group already has the configuration. Otherwise the operator may still replace the wish.
    pub is_decided: bool,
    /// What the operator has asked of the metadata group. The primary of a topic partition cannot act on that yet, but
    /// it checks that it has a quorum: if it hears no peer, it would never learn of the decision.
    pub requested: View,
    /// For the metadata group, the last configuration that every topic partition has handed over to.
    pub followed: View,
}

impl Replica {
    pub fn wish(&self) -> Wish {
        self.membership.wish
    }

    /// Whether there is a wish that this group may act on.
    pub(super) fn has_wish(&self) -> bool {
        self.membership.wish.view.configuration() > self.view.configuration()
            && !self.awaits_topic_partitions()
    }

    /// Whether this is the metadata group, and a topic partition may still need the previous members.
    pub(super) fn awaits_topic_partitions(&self) -> bool {
        let wish = self.membership.wish;
        !wish.is_decided && wish.followed.configuration() < self.view.configuration()
    }

    /// Whether the members are about to change, or may be.
    pub(super) fn expects_change(&self) -> bool {
        self.has_wish()
            || self.membership.wish.requested.configuration() > self.view.configuration()
    }

    pub(in crate::protocol) fn set_wish(&mut self, mut wish: Wish, ctx: &mut Context<'_>) {
        let known = self.membership.wish;
        if known.is_decided && wish.view < known.view {
            wish.view = known.view;
        }
        if wish != known {
            self.membership.wish = wish;
            if wish.view != known.view && !self.is_stepping_down() {
                self.membership.survey = None;
            }
            self.send_pings(ctx);
            self.watch_idle_stall(ctx);
        }
    }

    /// Mutation M81: whether the next op is a handover that commits without the other members.
    pub(in crate::protocol) fn skips_handover_quorum(&self, ctx: &mut Context<'_>) -> bool {
        self.mutations.contains(Mutation::EnterBeforeCommit)
            && self.handover_at(self.commit_max.next()).is_some()
            && self.mutation_applies(Mutation::EnterBeforeCommit, ctx)
    }

    /// Advances what the operator has asked for. It runs after every input.
    pub(in crate::protocol) fn follow_orders(&mut self, ctx: &mut Context<'_>) {
        if self.is_stepping_down() && !self.is_halted() {
            self.step_down_if_ready(ctx);
        }
        if self.expects_change() && !self.is_stepping_down() && !self.is_halted() {
            self.hand_over_if_ready(ctx);
        }
    }

    /// Prepares the handover, ahead of any queued request.
    fn hand_over_if_ready(&mut self, ctx: &mut Context<'_>) {
        self.watch_idle_stall(ctx);
        if !self.has_wish() || !self.accepts_requests() {
            return;
        }
        let has_handover = self
            .pending_headers()
            .any(|it| it.hands_over_to().is_some())
            || self.configuration_at(self.commit_min).configuration() > self.view.configuration();
        if has_handover {
            return;
        }
        let new = self.membership.wish.view.members(self.config.replica_count);
        self.continue_survey(self.members().union(new), ctx);
        if self.wait_for_room() {
            return;
        }
        let mut first = self.ready_successor();
        if first.is_none() && self.mutation_applies(Mutation::SkipReadiness, ctx) {
            first = self.candidates().first().copied();
        }
        if let Some(first) = first {
            let handover = Request {
                client: ClientId(0),
                session: Op(0),
                request: RequestNumber(first.0.into()),
                operation: Operation::Reconfigure,
                body_checksum: checksum_bytes(&[]),
                body: Rc::from([]),
            };
            self.prepare(&handover, ctx);
        }
    }

    /// Tells the backups of the commit at once, so that they need not fetch the snapshot.
    pub(in crate::protocol) fn on_handover_executed(&mut self, ctx: &mut Context<'_>) {
        self.on_heartbeat_due(0, ctx);
    }
}
