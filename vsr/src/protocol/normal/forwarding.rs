//! Heartbeat forwarding (protocol section 3): backups tell the replicas that the primary cannot reach about its view.

use crate::ids::ReplicaId;
use crate::protocol::message::Message;
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::{Context, Replica};

impl Replica {
    /// Forwards the primary's heartbeat to a peer that may still be in an older view, which makes that
    /// peer request the new view. The primary may be unable to reach it, and without client
    /// requests nothing else would tell it.
    pub(super) fn forward_heartbeat(&mut self, ctx: &mut Context<'_>) {
        let Some(to) = self
            .peer_in_older_view
            .take()
            .or_else(|| self.backup_to_remind())
        else {
            return;
        };
        if !self.is_durable() || self.mutation_applies(Mutation::NoHeartbeatForwarding, ctx) {
            return;
        }
        let commit_max = self.commit_max;
        self.send(to, Message::Commit { commit_max }, ctx);
    }

    /// Picks the next backup to forward a heartbeat to, once per heartbeat timeout. A backup that
    /// follows an idle, deposed primary sends nothing, so its view is unknown.
    fn backup_to_remind(&mut self) -> Option<ReplicaId> {
        let (at, last) = self.last_reminder;
        let due = at.max(self.normal_since) + u64::from(self.knobs.heartbeat_wait_ticks);
        if self.view.count() == 0 || self.timers.now() < due {
            return None;
        }
        let mut peers = self.members().after(last);
        let next = peers.find(|&peer| peer != self.config.replica && peer != self.primary())?;
        self.last_reminder = (self.timers.now(), next);
        Some(next)
    }
}
