//! The sending side of state transfer (protocol section 7). A replica offers only a durable
//! checkpoint, and pins it for that receiver. The pin has no timeout, so neither a newer checkpoint
//! nor a slow network restarts the transfer. This costs at most one snapshot in memory per peer.
//!
//! A pin lasts until the receiver needs a later snapshot, or this replica restarts.

use std::rc::Rc;

use crate::ids::{Checksum, Op, REPLICAS_MAX, ReplicaId};
use crate::protocol::events::reason::Ignored;
use crate::protocol::events::snapshot::SnapshotEvent;
use crate::protocol::message::Message;
use crate::protocol::mutation::Mutation;
use crate::protocol::normal::abdication::CatchUp;
use crate::protocol::replica::{Context, Replica, Sender};
use crate::protocol::sync::snapshot::Snapshot;

/// Retry intervals of silence from a receiver, after which its transfer counts as over.
const SILENT_RETRIES: u32 = 4;

/// The state transfers that this replica is serving, indexed by receiver.
#[derive(Debug, Default)]
pub(in crate::protocol) struct StateServer {
    receivers: [Receiver; REPLICAS_MAX as usize],
}

#[derive(Debug, Default)]
struct Receiver {
    pinned: Option<Rc<Snapshot>>,
    /// The highest op that the receiver has required its snapshot to include.
    wanted: Op,
    /// The tick at which the receiver is assumed to have finished or crashed.
    active_until: u64,
}

impl Replica {
    /// Every snapshot that this replica keeps in memory. One can be listed several times.
    pub fn held_snapshots(&self) -> impl Iterator<Item = &Rc<Snapshot>> {
        let pinned = self.state_server.receivers.iter().flat_map(|it| &it.pinned);
        self.snapshots.all().chain(pinned)
    }

    /// Returns a peer that has recently requested a state transfer, if there is one.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn peer_in_transfer(&self) -> Option<ReplicaId> {
        let now = self.timers.now();
        let mut receivers = (0_u8..).map(ReplicaId).zip(&self.state_server.receivers);
        let active = receivers.find(|(_, receiver)| now < receiver.active_until);
        active.map(|(replica, _)| replica)
    }

    /// Marks a receiver as active, and returns it.
    fn active_receiver(&mut self, replica: ReplicaId) -> &mut Receiver {
        let retries = SILENT_RETRIES * self.knobs.repair_retry_ticks;
        let receiver = &mut self.state_server.receivers[usize::from(replica.0)];
        receiver.active_until = self.timers.now() + u64::from(retries);
        receiver
    }

    /// Returns the snapshot pinned for a receiver. If there is none that reaches op `wanted`, first
    /// pins the `preferred` one, or failing that the newest.
    pub(in crate::protocol) fn pin(
        &mut self,
        to: ReplicaId,
        wanted: Op,
        preferred: Option<Checksum>,
        ctx: &mut Context<'_>,
    ) -> Option<Rc<Snapshot>> {
        let before = self.active_receiver(to).pinned.take();
        let preferred = preferred.and_then(|checksum| self.snapshots.find(checksum));
        let newest = self.snapshots.newest();
        let candidates = [before.as_ref(), preferred, newest];
        let mut pinned = candidates
            .into_iter()
            .flatten()
            .find(|it| it.op() >= wanted);
        let is_outdated = pinned.is_some_and(|it| Some(it.op()) < newest.map(|it| it.op()));
        if is_outdated && self.mutation_applies(Mutation::UnpinnedSnapshot, ctx) {
            pinned = newest;
        }
        let pinned = pinned.cloned();
        self.active_receiver(to).pinned.clone_from(&pinned);
        pinned
    }

    pub(in crate::protocol) fn on_request_state_transfer(
        &mut self,
        sender: Sender,
        wanted: Op,
        preferred: Option<Checksum>,
        ctx: &mut Context<'_>,
    ) {
        let receiver = self.active_receiver(sender.replica);
        // A new transfer starts from the newest snapshot. A delayed request must not release the pin.
        if preferred.is_none() && wanted > receiver.wanted {
            receiver.pinned = None;
        }
        receiver.wanted = receiver.wanted.max(wanted);
        match self.pin(sender.replica, wanted, preferred, ctx) {
            Some(snapshot) => self.offer(sender.replica, &snapshot, ctx),
            None => {
                sender.ignore(Ignored::NothingToServe, ctx);
            }
        }
    }

    pub(in crate::protocol) fn offer(
        &mut self,
        to: ReplicaId,
        snapshot: &Snapshot,
        ctx: &mut Context<'_>,
    ) {
        ctx.emit_snapshot_event(SnapshotEvent::TransferServed {
            to,
            op: snapshot.op(),
            first: 0,
            count: 0,
        });
        let target = Rc::new(snapshot.manifest(self.knobs.state_chunk_bytes));
        self.send(to, Message::StateTransferTarget(target), ctx);
    }

    /// Sends the requested chunks, or offers the pinned snapshot if they belong to another. A request
    /// for no chunks only reports the sender's progress.
    pub(in crate::protocol) fn on_request_state_chunk(
        &mut self,
        sender: Sender,
        checksum: Checksum,
        (chunk_bytes, first, count): (u32, u32, u32),
        ctx: &mut Context<'_>,
    ) {
        let to = sender.replica;
        self.postpone_abdication(to, CatchUp::Snapshot, first.into());
        if count == 0 {
            self.active_receiver(to);
            return;
        }
        let snapshot = match self.pin(to, Op(0), Some(checksum), ctx) {
            Some(pinned) if pinned.checksum == checksum => pinned,
            other => {
                sender.ignore(Ignored::TargetGone, ctx);
                if let Some(other) = other {
                    self.offer(to, &other, ctx);
                }
                return;
            }
        };
        let last = first.saturating_add(count.min(self.knobs.repair_chunk_max));
        let chunks = (first..last).map_while(|index| {
            let bytes = snapshot.chunk(chunk_bytes, index)?;
            Some((index, bytes))
        });
        let chunks: Vec<_> = chunks.collect();
        ctx.emit_snapshot_event(SnapshotEvent::TransferServed {
            to,
            op: snapshot.op(),
            first,
            count: u32::try_from(chunks.len()).unwrap_or(u32::MAX),
        });
        for (index, bytes) in chunks {
            let message = Message::StateChunk {
                snapshot: checksum,
                index,
                bytes,
            };
            self.send(to, message, ctx);
        }
    }
}
