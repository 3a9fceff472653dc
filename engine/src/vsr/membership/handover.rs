//! Ending a configuration: the wish for other members, and the handover op.

use super::history;
use crate::digest::checksum_bytes;
use crate::ids::{ClientId, Op, ReplicaId, RequestNumber, View};
use crate::vsr::entry::Operation;
use crate::vsr::message::Request;
use crate::vsr::mutation::Mutation;
use crate::vsr::phase::LastSeen;
use crate::vsr::replica::{Context, Replica};

/// A configuration that a group should change to. It has no effect once the group has reached that number, so it can be
/// repeated freely.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Wish {
    /// View 0 of the configuration, or zero for no change.
    pub(crate) view: View,
    /// Whether the metadata group already has the configuration. Otherwise the operator may still replace the wish.
    pub(crate) is_decided: bool,
    /// What the operator has asked of the metadata group. The primary of a topic partition cannot act on that yet, but
    /// it checks that it has a quorum: if it hears no peer, it would never learn of the decision.
    pub(crate) requested: View,
}

impl Replica {
    pub(crate) fn wish(&self) -> Wish {
        self.membership.wish
    }

    pub(super) fn has_wish(&self) -> bool {
        self.membership.wish.view.configuration() > self.view.configuration()
    }

    /// Whether the members are about to change, or may be.
    pub(super) fn expects_change(&self) -> bool {
        self.has_wish()
            || self.membership.wish.requested.configuration() > self.view.configuration()
    }

    pub(in crate::vsr) fn set_wish(&mut self, mut wish: Wish, ctx: &mut Context<'_>) {
        let known = self.membership.wish;
        if known.is_decided && wish.view < known.view {
            wish.view = known.view;
        }
        if wish != known {
            self.membership.wish = wish;
            self.membership.wish_changes += 1;
            self.membership.ready = LastSeen::default();
            self.membership.reported_ready = LastSeen::default();
            self.send_pings(self.is_normal_primary(), ctx);
            self.watch_idle_stall(ctx);
        }
    }

    /// The first view that the entry at `op` names, if it is a handover.
    pub(in crate::vsr) fn handover_at(&self, op: Op) -> Option<View> {
        self.log.header(op)?.hands_over_to()
    }

    /// Whether the log ends with the handover of this replica's configuration.
    #[must_use]
    pub fn is_sealed(&self) -> bool {
        let first = self.handover_at(self.log.head());
        first.is_some_and(|it| it.configuration() > self.view.configuration())
    }

    /// Whether `op` is a handover that a power cut could still take from this replica, or take an earlier op from.
    pub(in crate::vsr) fn handover_awaits_fsync(&self, op: Op) -> bool {
        self.acks_from_memory()
            && self.handover_at(op).is_some()
            && !(self.checkpoint().0 + 1..=op.0).all(|it| self.log.is_synced(Op(it)))
    }

    /// Mutation M81: whether the next op is a handover that commits without the other members.
    pub(in crate::vsr) fn skips_handover_quorum(&self, ctx: &mut Context<'_>) -> bool {
        self.mutations.contains(Mutation::EnterBeforeCommit)
            && self.handover_at(self.commit_max.next()).is_some()
            && self.mutation_applies(Mutation::EnterBeforeCommit, ctx)
    }

    /// Prepares the handover, ahead of any queued request. It runs after every input.
    pub(in crate::vsr) fn hand_over_if_ready(&mut self, ctx: &mut Context<'_>) {
        if !self.expects_change() || self.is_halted() {
            return;
        }
        self.watch_idle_stall(ctx);
        if !self.has_wish() || !self.accepts_requests() {
            return;
        }
        let has_handover = || {
            self.pending_headers()
                .any(|it| it.hands_over_to().is_some())
                || self.configuration_at(self.commit_min).configuration()
                    > self.view.configuration()
        };
        if self.lack_of_room().is_some() || has_handover() {
            return;
        }
        if !self.unready_machines().is_empty()
            && !self.mutation_applies(Mutation::SkipReadiness, ctx)
        {
            return;
        }
        let mut incarnations = self.min_incarnations;
        if incarnations.iter().any(|it| it.0 > 0)
            && self.mutation_applies(Mutation::HandoverWithoutIncarnations, ctx)
        {
            incarnations = Default::default();
        }
        let body = history::body(&incarnations);
        let handover = Request {
            client: ClientId(0),
            session: Op(0),
            request: RequestNumber(self.first_view_of_wish().0.into()),
            operation: Operation::Reconfigure,
            body_checksum: checksum_bytes(&body),
            body,
        };
        self.prepare(&handover, ctx);
    }

    /// Chooses a view whose primary can start soonest: this replica, or else one that has the log. View 0 stands for the
    /// checkpoint, as the `log_view` of a member that has entered.
    fn first_view_of_wish(&self) -> View {
        let (base, count) = (self.membership.wish.view, self.config.replica_count);
        let (ready, old) = (self.ready_machines(), self.members());
        let rank = |it: ReplicaId| {
            (
                it != self.config.replica,
                !ready.contains(it),
                !old.contains(it),
            )
        };
        let views = (1..=base.members(count).len()).map(|it| View(base.0 + u32::from(it)));
        views
            .min_by_key(|it| rank(it.primary(count)))
            .unwrap_or(base)
    }

    /// Tells the backups of the commit at once, so that they need not fetch the snapshot.
    pub(in crate::vsr) fn on_handover_executed(&mut self, ctx: &mut Context<'_>) {
        self.on_heartbeat_due(ctx);
    }
}
