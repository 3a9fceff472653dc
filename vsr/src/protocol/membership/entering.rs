//! Entering a configuration, and bringing the other machines and the clients along.
//!
//! One rule says when: a replica enters a configuration in the superblock write that makes a snapshot of it the
//! checkpoint. It takes that snapshot itself when it executes the handover, or fetches it from a machine that has
//! entered. No primary is needed for that.
//!
//! A member clears its corrupt WAL slots after it has entered, and before it stores a view's log. It has acked
//! nothing in the new configuration, so they hide no op. After a restart they would look like the loss of an
//! acked op, which a smaller replication quorum may not survive.
//!
//! For a topic partition that it does not have, a spare redirects clients to the metadata group's members.

use std::rc::Rc;

use crate::ids::{ClientId, Op, ReplicaId, View};
use crate::protocol::entry::Header;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{Ignored, TransferEnd};
use crate::protocol::io::Effect;
use crate::protocol::message::Message;
use crate::protocol::mutation::Mutation;
use crate::protocol::recovery::earlier_acks::EarlierAcks;
use crate::protocol::replica::{Context, Replica, Sender};
use crate::protocol::replica_set::ReplicaSet;
use crate::protocol::replicated::lineage::Lineage;
use crate::protocol::status::Status;
use crate::protocol::sync::snapshot::SnapshotManifest;
use crate::protocol::timeout::Timer;

/// Whether the state after an entry belongs to a later configuration than that of `view`.
pub(in crate::protocol) fn is_beyond(header: &Header, view: View) -> bool {
    header.view_after().configuration() > view.configuration()
}

impl Replica {
    // Getting the snapshot.

    /// Whether this machine is fetching a snapshot of a later configuration than that of its state.
    #[must_use]
    pub fn is_joining(&self) -> bool {
        self.transfer.has_offer_beyond(self.view) && !self.is_about_to_enter()
            || self.is_restoring_handover()
    }

    fn is_about_to_enter(&self) -> bool {
        self.snapshots
            .pending()
            .any(|it| is_beyond(&it.header, self.view))
    }

    /// Handles the offer of a snapshot from a later configuration.
    pub(in crate::protocol) fn on_later_snapshot(
        &mut self,
        sender: Sender,
        target: Rc<SnapshotManifest>,
        ctx: &mut Context<'_>,
    ) {
        if self.is_about_to_enter() || self.snapshots.has_pending_beyond(self.commit_min) {
            return sender.ignore(Ignored::StateUnasked, ctx);
        }
        // A checkpoint after the handover shows that the new members no longer need the old ones.
        let needs_state =
            self.may_hold_state_of(sender.view) || target.header.hands_over_to().is_some();
        if !needs_state || self.mutation_applies(Mutation::VoteWithoutSnapshot, ctx) {
            self.enter_configuration(sender.view.max(target.header.view_after()), ctx);
            return self.write_superblock(ctx);
        }
        let offered_in = &mut self.membership.offered_in[usize::from(sender.replica.0)];
        *offered_in = sender.view.max(*offered_in);
        self.accept_offer(sender.replica, target, ctx);
    }

    /// Whether this is a spare whose snapshot is corrupt. It fetches another, since the metadata group's may name a
    /// topic partition that still needs this machine.
    pub(in crate::protocol) fn is_spare_without_state(&self) -> bool {
        self.view.configuration() > 1
            && self.is_spare()
            && self.status() == Status::Normal
            && self.needs_snapshot()
            && self.may_hold_state_of(self.view)
    }

    /// Whether such a spare can use a snapshot. A rebuild may have left it entries that a later view has replaced.
    pub(super) fn can_restore_spare(&self, view: View, header: &Header) -> bool {
        let next = self.log.header(header.op.next());
        self.is_spare_without_state()
            && view <= self.view
            && next.is_none_or(|it| it.parent == header.checksum)
    }

    /// Moves a spare to a peer's view, because it may not take a snapshot from a newer view than its own.
    fn follow_as_spare(&mut self, view: View, ctx: &mut Context<'_>) {
        if view > self.view && view.base() == self.view.base() {
            self.reset_for_view(view, ctx);
            self.write_superblock(ctx);
            self.repair_step(ctx);
        }
    }

    /// The machines that may have a snapshot. Spares keep that of the handover.
    pub(in crate::protocol) fn snapshot_sources(&self) -> ReplicaSet {
        match self.is_joining() || self.view.configuration() > 1 {
            true => self.machines(),
            false => self.members(),
        }
    }

    /// Whether a StartView ends before the snapshot with which this replica has entered, and so is older.
    pub(in crate::protocol) fn has_entered_beyond(&self, head: Op) -> bool {
        self.view.configuration() > 1
            && self.log_view == self.view.base()
            && head < self.checkpoint.op()
    }

    /// Whether the superblock write that enters this configuration is queued behind another. It must not also record a
    /// view's log: a crash before the WAL is cleared would leave old damage that looks like the loss of an acked op.
    pub(in crate::protocol) fn is_entering_queued(&self) -> bool {
        let writing = self.superblock_in_flight.as_ref();
        writing.is_some_and(|it| it.view.base() != self.view.base()) && !self.is_rebuilding()
    }

    // Entering.

    /// Enters the configuration of a new checkpoint, if that is a later one. The caller writes the superblock.
    pub(in crate::protocol) fn enter_checkpoint_configuration(&mut self, ctx: &mut Context<'_>) {
        if !is_beyond(&self.checkpoint.header, self.view) || self.is_rebuilding() {
            return;
        }
        // A replica's state must not be ahead of its view, and the source may have executed it in any view up to its own.
        let first = self.checkpoint.header.view_after();
        let offered_in = self.membership.offered_in.into_iter();
        let view = offered_in
            .filter(|it| it.base() == first.base())
            .fold(first, View::max);
        let dropped = self.log.install(&[], self.commit_min);
        self.emit_dropped_entries(dropped, ctx);
        self.log.forget_damage_above_head();
        self.commit_max = self.commit_min;
        self.wal_bodies.drain(self.commit_min.next()..);
        self.lineage = Lineage::of(view.base(), &[Rc::clone(&self.checkpoint.header)]);
        let old = self.members();
        self.enter_configuration(view, ctx);
        let others = self
            .machines()
            .without(ReplicaSet::one(self.config.replica));
        self.membership.to_tell = old.union(self.members()).intersection(others);
        self.resume_announcing();
    }

    fn enter_configuration(&mut self, view: View, ctx: &mut Context<'_>) {
        let (from, clients) = (self.view, self.waiting_clients());
        self.abandon_transfer(TransferEnd::Unneeded, ctx);
        self.transfer = Default::default();
        self.snapshots.forget_before(view);
        self.state_server = Default::default();
        self.reset_for_view(view, ctx);
        (self.log_view, self.failed_views) = (view.base(), 0);
        self.peer_in_older_view = None;
        self.earlier_acks = EarlierAcks::Covered;
        (self.membership.unconfirmed, self.membership.replay) = (ReplicaSet::NONE, None);
        let op = self.commit_min;
        ctx.emit(ProtocolEvent::ConfigurationEntered { from, view, op });
        let count = self.config.replica_count;
        self.quorums = self.decide([Mutation::KeepQuorumSizes], ctx, |it| {
            self.deployment.replica_quorums(view, count, it)
        });
        if self.decide([Mutation::CountNonMembers], ctx, |it| {
            self.is_spare_with(it)
        }) {
            self.transition_to_spare();
        } else {
            self.begin_view_change();
        }
        self.begin_redirecting(&clients, ctx);
    }

    // Telling other machines.

    /// Starts pinging the members until each has entered. One that was a spare sends nothing by itself.
    pub(in crate::protocol) fn resume_announcing(&mut self) {
        if self.checkpoint.header.view_after().configuration() > 1 {
            self.membership.unconfirmed = self
                .machines()
                .without(ReplicaSet::one(self.config.replica));
            self.timers.start(Timer::Ping, self.knobs.probe_ticks);
        }
    }

    /// The machines that must still enter. A previous member learns from the metadata group's snapshot which topic
    /// partitions exist, and one of those may need it for its own handover.
    pub(super) fn unconfirmed_machines(&self) -> ReplicaSet {
        let mut needed = self.members();
        if self.awaits_topic_partitions() {
            let before = Op(self.sessions.handovers.last_op().0.saturating_sub(1));
            needed = needed.union(
                self.configuration_at(before)
                    .members(self.config.replica_count),
            );
        }
        needed.intersection(self.membership.unconfirmed)
    }

    /// The highest view that this replica is in, or has heard of in a later configuration.
    pub(crate) fn newest_known_view(&self) -> View {
        self.view.max(self.membership.later_view)
    }

    /// Offers the snapshot with which this replica has entered, now that it is durable.
    pub(in crate::protocol) fn announce_configuration(&mut self, ctx: &mut Context<'_>) {
        if self.durable.view.base() == self.view.base() {
            for to in std::mem::take(&mut self.membership.to_tell).iter() {
                self.offer_configuration(to, ctx);
            }
        }
    }

    fn offer_configuration(&mut self, to: ReplicaId, ctx: &mut Context<'_>) {
        let is_current = |header: &Header| header.view_after().base() == self.view.base();
        if self
            .snapshots
            .newest()
            .is_some_and(|it| is_current(&it.header))
            && !self.mutation_applies(Mutation::NoAnnouncement, ctx)
            && let Some(snapshot) =
                self.pin(to, self.sessions.handovers.last_op().max(Op(1)), None, ctx)
        {
            self.offer(to, &snapshot, ctx);
        }
    }

    /// Notes that a peer has entered our configuration, or helps it to.
    pub(super) fn on_configuration_reported(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        if sender.view.configuration() < self.view.configuration() {
            return self.tell_configuration(sender, ctx);
        }
        if self.is_spare_without_state() {
            self.follow_as_spare(sender.view, ctx);
        }
        let peer = ReplicaSet::one(sender.replica);
        self.membership.unconfirmed = self.membership.unconfirmed.without(peer);
    }

    /// Responds to a peer in another configuration, once per probe interval, so that whichever is behind gets an offer.
    pub(super) fn tell_configuration(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        let now = self.timers.now();
        let told = &mut self.membership.told;
        if told
            .unexpired(now, self.knobs.probe_ticks)
            .contains(sender.replica)
        {
            return;
        }
        told.record(sender.replica, now);
        if sender.view < self.view && self.has_checkpoint_state() {
            self.offer_configuration(sender.replica, ctx);
        } else {
            self.send_pong(sender.replica, ctx);
        }
    }

    // Telling clients.

    /// The clients whose requests this primary has queued or prepared.
    pub fn waiting_clients(&self) -> Vec<ClientId> {
        let prepared = self
            .pending_headers()
            .filter(|it| self.is_primary() && it.hands_over_to().is_none());
        let queued = self.phase.queued_requests.iter().map(|it| it.client);
        prepared.map(|it| it.client).chain(queued).collect()
    }

    /// After a planned end of a view, clients need not wait for their timeout to look for the next primary.
    pub(in crate::protocol) fn begin_redirecting(
        &mut self,
        clients: &[ClientId],
        ctx: &mut Context<'_>,
    ) {
        self.membership.redirects = true;
        for &client in clients {
            self.redirect(client, ctx);
        }
    }

    /// A primary with a slow or full disk cannot enter, but its clients can follow the others.
    pub(super) fn on_later_view(&mut self, view: View, ctx: &mut Context<'_>) {
        if view > self.membership.later_view {
            self.membership.later_view = view;
            self.begin_redirecting(&self.waiting_clients(), ctx);
        }
    }

    /// Whether this replica knows that its configuration has ended.
    pub(in crate::protocol) fn is_superseded(&self) -> bool {
        self.membership.later_view.configuration() > self.view.configuration()
    }

    /// Tells a client of the newest view, if it has turned to a spare or to a replica that has given up its role.
    pub(in crate::protocol) fn redirect(&self, to: ClientId, ctx: &mut Context<'_>) {
        if (self.is_spare() || self.membership.redirects) && !self.is_rebuilding() {
            let (view, message) = (self.newest_known_view(), Message::PONG);
            ctx.effects.push(Effect::SendClient { to, view, message });
        }
    }
}
