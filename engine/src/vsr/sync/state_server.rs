//! The sending side of state transfer (protocol section 7). A replica offers only a durable
//! checkpoint, and pins it while the receiver keeps requesting chunks, so that newer checkpoints do
//! not restart the transfer.

use std::rc::Rc;

use crate::ids::{Checksum, Op, ReplicaId};
use crate::vsr::events::reason::Ignored;
use crate::vsr::events::snapshot::SnapshotEvent;
use crate::vsr::kind::MessageKind;
use crate::vsr::message::Message;
use crate::vsr::mutation::Mutation;
use crate::vsr::replica::{Context, Replica, Sender};
use crate::vsr::sync::snapshot::Snapshot;

/// A receiver that is silent for this many retry intervals is assumed to have finished or crashed.
const SILENT_RETRIES: u32 = 4;

/// The state transfers that this replica is serving, indexed by receiver.
#[derive(Debug)]
pub(in crate::vsr) struct StateServer {
    receivers: Vec<Option<Receiver>>,
}

#[derive(Debug)]
struct Receiver {
    /// The snapshot offered to the receiver, or `None` if we had no suitable one.
    pinned: Option<Rc<Snapshot>>,
    /// The tick at which the receiver is considered gone.
    expires_at: u64,
}

impl StateServer {
    pub(in crate::vsr) fn new(replica_count: u8) -> Self {
        Self {
            receivers: (0..replica_count).map(|_| None).collect(),
        }
    }

    pub(in crate::vsr) fn remove_expired(&mut self, now: u64) {
        for receiver in &mut self.receivers {
            if receiver
                .as_ref()
                .is_some_and(|receiver| receiver.expires_at <= now)
            {
                *receiver = None;
            }
        }
    }

    fn receiver(&mut self, replica: ReplicaId) -> Option<&mut Option<Receiver>> {
        self.receivers.get_mut(usize::from(replica.0))
    }

    fn find(&self, checksum: Checksum) -> Option<&Rc<Snapshot>> {
        let pinned = self.receivers.iter().flatten();
        let mut pinned = pinned.filter_map(|receiver| receiver.pinned.as_ref());
        pinned.find(|pinned| pinned.checksum == checksum)
    }
}

impl Replica {
    /// Returns a peer that has recently requested a state transfer, if there is one.
    #[must_use]
    pub fn peer_in_transfer(&self) -> Option<ReplicaId> {
        let now = self.timers.now();
        let receivers = (0_u8..).map(ReplicaId).zip(&self.state_server.receivers);
        let mut active = receivers.filter(|(_, receiver)| {
            let expires_at = receiver.as_ref().map(|receiver| receiver.expires_at);
            expires_at.is_some_and(|expires_at| now < expires_at)
        });
        active.next().map(|(replica, _)| replica)
    }

    fn find_snapshot(&self, checksum: Checksum, ctx: &mut Context<'_>) -> Option<Rc<Snapshot>> {
        if let Some(kept) = self.snapshots.find(checksum) {
            return Some(Rc::clone(kept));
        }
        let pinned = self.state_server.find(checksum)?;
        if self.mutation_applies(Mutation::UnpinnedSnapshot, ctx) {
            return None;
        }
        Some(Rc::clone(pinned))
    }

    fn track_receiver(&mut self, replica: ReplicaId, pinned: Option<Rc<Snapshot>>) {
        let retries = SILENT_RETRIES * self.knobs.repair_retry_ticks;
        let expires_at = self.timers.now() + u64::from(retries);
        if let Some(receiver) = self.state_server.receiver(replica) {
            *receiver = Some(Receiver { pinned, expires_at });
        }
    }

    pub(in crate::vsr) fn on_request_state_transfer(
        &mut self,
        sender: Sender,
        wanted: Op,
        pinned: Option<Checksum>,
        ctx: &mut Context<'_>,
    ) {
        let same = pinned.and_then(|checksum| self.find_snapshot(checksum, ctx));
        let newest = self.snapshots.newest().cloned();
        let offered = same.or(newest).filter(|snapshot| snapshot.op() >= wanted);
        self.track_receiver(sender.replica, offered.clone());
        match offered {
            Some(snapshot) => self.offer(sender.replica, &snapshot, ctx),
            None => {
                let kind = MessageKind::RequestStateTransfer;
                self.ignore(kind, Some(sender.replica), Ignored::NothingToServe, ctx);
            }
        }
    }

    fn offer(&mut self, to: ReplicaId, snapshot: &Snapshot, ctx: &mut Context<'_>) {
        ctx.emit_snapshot_event(SnapshotEvent::TransferServed {
            to,
            op: snapshot.op(),
            first: 0,
            count: 0,
        });
        let target = Rc::new(snapshot.manifest(self.knobs.state_chunk_bytes));
        self.send(to, Message::StateTransferTarget(target), ctx);
    }

    /// Sends the requested chunks. If their snapshot is no longer available, offers the newest one
    /// instead.
    pub(in crate::vsr) fn on_request_state_chunk(
        &mut self,
        sender: Sender,
        checksum: Checksum,
        (chunk_bytes, first, count): (u32, u32, u32),
        ctx: &mut Context<'_>,
    ) {
        let to = sender.replica;
        let Some(snapshot) = self.find_snapshot(checksum, ctx) else {
            let kind = MessageKind::RequestStateChunk;
            self.ignore(kind, Some(to), Ignored::TargetGone, ctx);
            let newest = self.snapshots.newest().cloned();
            self.track_receiver(to, newest.clone());
            if let Some(newest) = newest {
                self.offer(to, &newest, ctx);
            }
            return;
        };
        self.track_receiver(to, Some(Rc::clone(&snapshot)));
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
