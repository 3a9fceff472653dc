//! Ping and Pong, with which a primary finds out whether the old and new members are ready for a handover.

use super::Wish;
use crate::digest::mix;
use crate::ids::View;
use crate::vsr::message::Message;
use crate::vsr::phase::LastSeen;
use crate::vsr::replica::{Context, Replica, Sender};
use crate::vsr::replica_set::ReplicaSet;
use crate::vsr::timeout::Timer;

impl Replica {
    /// Once a change has waited for a probe interval, every member pings the new members, in case the primary cannot reach one.
    pub(in crate::vsr) fn on_ping_due(&mut self, ctx: &mut Context<'_>) {
        self.send_pings(!self.is_spare(), ctx);
    }

    /// Pings the machines that a change waits for, and repeats that for as long as one may.
    pub(super) fn send_pings(&mut self, to_new_members: bool, ctx: &mut Context<'_>) {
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
    fn answered_recently(&self, answers: &LastSeen) -> ReplicaSet {
        let ticks = self.knobs.heartbeat_wait_ticks + self.knobs.probe_ticks;
        answers.unexpired(self.timers.now(), ticks)
    }

    /// The machines that respond to this one, and itself.
    fn reachable_machines(&self) -> ReplicaSet {
        self.answered_recently(&self.membership.ready)
            .with(self.config.replica)
    }

    /// The reachable machines, and those that respond to one of them.
    pub(super) fn ready_machines(&self) -> ReplicaSet {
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
}
