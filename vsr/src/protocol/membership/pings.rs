//! Ping and Pong. They carry a [survey](super::survey), spread a decided change, and show who is in which configuration.

use std::rc::Rc;

use super::{Health, Round, Wish};
use crate::ids::{Checksum, ReplicaId, View};
use crate::protocol::io::Effect;
use crate::protocol::message::{Message, Prepare};
use crate::protocol::replica::{Context, Replica, Sender};
use crate::protocol::replica_set::ReplicaSet;
use crate::protocol::timeout::Timer;

impl Message {
    /// A Pong that says nothing but its sender's view.
    pub const PONG: Self = Self::pong(None);

    const fn pong(handover: Option<Checksum>) -> Self {
        Self::Pong {
            nonce: 0,
            ready: 0,
            health: None,
            handover,
        }
    }

    pub(super) fn health(nonce: u64, heard: ReplicaSet, health: Health) -> Self {
        Self::Pong {
            nonce,
            ready: heard.bits(),
            health: Some(health),
            handover: None,
        }
    }
}

impl Replica {
    /// Pings the machines that may be unaware of a change, and repeats that for as long as one may be.
    pub(in crate::protocol) fn send_pings(&mut self, ctx: &mut Context<'_>) {
        let mut peers = match self.is_spare_without_state() {
            true => self.machines(),
            false => self.unconfirmed_machines(),
        };
        if peers.is_empty() && !self.expects_change() && !self.is_stepping_down() {
            return;
        }
        self.timers.start(Timer::Ping, self.knobs.probe_ticks);
        let pings_members = match self.is_normal_primary() {
            // A survey shows whether it has a quorum.
            true => self.expects_change() && (!self.has_wish() || self.is_sealed()),
            // The primary may be a machine that no longer hears from the metadata group.
            false => self.has_wish() && self.membership.wish.is_decided,
        };
        if pings_members {
            peers = peers.union(self.members());
        }
        self.send_from_durable_view(peers, &self.ping(0, None), ctx);
    }

    pub(super) fn ping(&self, nonce: u64, round: Option<Round>) -> Message {
        Message::Ping {
            wanted: self.membership.wish.view,
            is_decided: self.membership.wish.is_decided,
            nonce,
            round,
        }
    }

    /// Without a snapshot to offer, the Pong names the handover, from which a peer can [compute one](super::replay).
    pub(super) fn send_pong(&self, to: ReplicaId, ctx: &mut Context<'_>) {
        let header = &self.durable.checkpoint.header;
        let is_lost = header.hands_over_to().is_some() && !self.has_checkpoint_state();
        let pong = Message::pong(is_lost.then_some(header.checksum));
        self.send_from_durable_view(ReplicaSet::one(to), &pong, ctx);
        if is_lost {
            let (header, body) = (Rc::clone(header), Rc::from([]));
            let prepare = Rc::new(Prepare { header, body });
            self.send(to, Message::RepairPrepare { prepare }, ctx);
        }
    }

    /// A wiped machine stays silent, because it is not ready and must not enter.
    pub(super) fn send_from_durable_view(
        &self,
        to: ReplicaSet,
        message: &Message,
        ctx: &mut Context<'_>,
    ) {
        if self.is_rebuilding() || self.durable.rebuilding {
            return;
        }
        let peers = to.intersection(self.machines()).iter();
        for to in peers.filter(|&it| it != self.config.replica) {
            let (view, message) = (self.durable.view, message.clone());
            ctx.effects.push(Effect::SendReplica { to, view, message });
        }
    }

    pub(in crate::protocol) fn on_ping(
        &mut self,
        sender: Sender,
        (wanted, is_decided): (View, bool),
        (nonce, round): (u64, Option<Round>),
        ctx: &mut Context<'_>,
    ) {
        if is_decided {
            let wish = Wish {
                view: wanted,
                is_decided,
                ..self.membership.wish
            };
            self.set_wish(wish, ctx);
        } else {
            self.follow_step_down(sender, wanted, ctx);
        }
        match round.filter(|it| it.view.configuration() >= self.view.configuration()) {
            Some(round) if !self.is_rebuilding() => {
                self.take_part(sender.replica, round, nonce, ctx);
            }
            _ => self.send_pong(sender.replica, ctx),
        }
        self.on_configuration_reported(sender, ctx);
    }

    pub(in crate::protocol) fn on_pong(
        &mut self,
        sender: Sender,
        (nonce, heard, health): (u64, u16, Option<Health>),
        handover: Option<Checksum>,
        ctx: &mut Context<'_>,
    ) {
        if health.is_none_or(|it| it.of == sender.replica) {
            let now = self.timers.now();
            self.membership.responded.record(sender.replica, now);
        }
        if let Some(health) = health {
            let heard = ReplicaSet::from_bits(heard).intersection(self.machines());
            self.on_health(nonce, heard, health, ctx);
        }
        if let Some(handover) = handover.filter(|_| sender.view.base() > self.view.base()) {
            self.on_handover_committed(handover, ctx);
        }
        self.on_configuration_reported(sender, ctx);
    }
}
