//! Ending a configuration: the wish for other members, the check that they are ready, and the handover op.

use super::history;
use crate::digest::{checksum_bytes, mix};
use crate::ids::{ClientId, Op, ReplicaId, RequestNumber, View};
use crate::vsr::entry::Operation;
use crate::vsr::message::{Message, Request};
use crate::vsr::mutation::Mutation;
use crate::vsr::phase::LeaveVotes;
use crate::vsr::replica::{Context, Replica, Sender};
use crate::vsr::replica_set::ReplicaSet;
use crate::vsr::timeout::Timer;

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

    fn has_wish(&self) -> bool {
        self.membership.wish.view.configuration() > self.view.configuration()
    }

    /// Whether the members are about to change, or may be.
    fn expects_change(&self) -> bool {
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
            self.membership.ready = LeaveVotes::default();
            self.membership.reported_ready = LeaveVotes::default();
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

    /// Once a change has waited for a probe interval, every member pings the new members, in case the primary cannot reach one.
    pub(in crate::vsr) fn on_ping_due(&mut self, ctx: &mut Context<'_>) {
        self.send_pings(!self.is_spare(), ctx);
    }

    /// Pings the machines that a change waits for, and repeats that for as long as one may.
    fn send_pings(&mut self, to_new_members: bool, ctx: &mut Context<'_>) {
        let Wish {
            view: wanted,
            is_decided,
            ..
        } = self.membership.wish;
        let mut peers = self.membership.unconfirmed;
        if peers.is_empty() && !self.expects_change() {
            return;
        }
        self.timers.start(Timer::Ping, self.knobs.probe_ticks);
        // The primary may be a machine that no longer hears from the metadata group.
        if self.has_wish() && is_decided || self.expects_change() && self.is_normal_primary() {
            peers = peers.union(self.members());
        }
        if self.has_wish() && to_new_members {
            peers = peers.union(wanted.members(self.config.replica_count));
        }
        if !self.is_rebuilding() && self.durable.view == self.view {
            let nonce = self.ping_nonce();
            self.send_to_each(
                peers,
                &Message::Ping {
                    wanted,
                    is_decided,
                    nonce,
                },
                ctx,
            );
        }
    }

    /// Ties a Pong to the present wish. A machine that answered an earlier request for the same members may have been
    /// switched off or wiped since.
    fn ping_nonce(&self) -> u64 {
        mix(
            mix(1, self.incarnation.0.into()),
            self.membership.wish_changes,
        )
    }

    pub(in crate::vsr) fn on_ping(
        &mut self,
        sender: Sender,
        wanted: View,
        is_decided: bool,
        nonce: u64,
        ctx: &mut Context<'_>,
    ) {
        if is_decided {
            self.set_wish(
                Wish {
                    view: wanted,
                    is_decided,
                    ..self.membership.wish
                },
                ctx,
            );
        }
        let ready = match self.has_wish() && self.membership.wish.view == wanted {
            true => self.answered_recently(&self.membership.ready),
            false => ReplicaSet::NONE,
        };
        self.send_pong(sender.replica, nonce, ready, ctx);
        self.on_configuration_reported(sender, ctx);
    }

    pub(in crate::vsr) fn on_pong(
        &mut self,
        sender: Sender,
        nonce: u64,
        ready: u16,
        ctx: &mut Context<'_>,
    ) {
        if nonce == self.ping_nonce() {
            let now = self.timers.now();
            self.membership.ready.record(sender.replica, now);
            for machine in ReplicaSet::from_bits(ready)
                .intersection(self.machines())
                .iter()
            {
                self.membership.reported_ready.record(machine, now);
            }
        }
        self.on_configuration_reported(sender, ctx);
    }

    /// The answers to Pings for the wish that are no older than the heartbeat timeout.
    fn answered_recently(&self, answers: &LeaveVotes) -> ReplicaSet {
        let ticks = self.knobs.heartbeat_wait_ticks + self.knobs.probe_ticks;
        answers.unexpired(self.timers.now(), ticks)
    }

    /// The machines that respond to this one, and itself.
    fn reachable_machines(&self) -> ReplicaSet {
        self.answered_recently(&self.membership.ready)
            .with(self.config.replica)
    }

    /// The reachable machines, and those that respond to one of them.
    fn ready_machines(&self) -> ReplicaSet {
        self.answered_recently(&self.membership.reported_ready)
            .union(self.reachable_machines())
    }

    /// The members that respond to this primary, if they are too few to commit the handover that it expects.
    pub(in crate::vsr) fn too_few_for_handover(&self) -> Option<ReplicaSet> {
        let members = self.expects_change().then(|| self.reachable_machines())?;
        Some(members.intersection(self.members())).filter(|it| it.len() < self.quorums.replication)
    }

    /// On a primary with a wish, the machines whose silence delays the handover. Clients are served meanwhile.
    ///
    /// The old members must be able to commit it, and the new ones to make progress. The operator also wants every
    /// machine that is added, but a topic partition must follow the metadata group even if one has died since.
    pub(crate) fn unready_machines(&self) -> ReplicaSet {
        let Wish {
            view, is_decided, ..
        } = self.membership.wish;
        let (count, ready) = (self.config.replica_count, self.ready_machines());
        let (old, new) = (self.members(), view.members(count));
        let core = self
            .mutations
            .deployment
            .quorums_in(view, count)
            .for_core(new.len());
        let added = if is_decided {
            ReplicaSet::NONE
        } else {
            new.without(old)
        };
        let mut unready = added.without(ready);
        if new.intersection(ready).len() < core {
            unready = new.without(ready);
        }
        let silent = self.too_few_for_handover().map(|it| old.without(it));
        unready.union(silent.unwrap_or_default())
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
