//! A replica's outgoing messages, flushed at the end of each tick.
//!
//! Multi-part responses get backpressure: parts that do not fit on the link wait here, and are lost
//! in a crash. Waiting parts are deduplicated, or retries would fill a slow link with copies. Other
//! messages are sent at once, and evict a packet if the link is full.

use vsr::collections::VecMap;
use vsr::ids::{GroupId, Process, ReplicaId};
use vsr::message::{Frame, Message};

use super::{Cluster, WireFrame};
use crate::process_set::ProcessSet;

/// Multi-part responses may fill half of a link. Other packets do not count towards that half, or
/// the heartbeats of many groups could starve repair and state transfer.
const RESPONSE_CAPACITY_DIVISOR: u32 = 2;

impl Cluster {
    pub(crate) fn drain_outbox(&mut self, replica: ReplicaId) {
        let mut outbox = self.world.take_outgoing(replica);
        if outbox.is_empty() {
            return;
        }
        let mut waiting = Vec::new();
        let mut indexes = VecMap::new();
        let mut busy = ProcessSet::default();
        for outgoing in outbox.drain(..) {
            let frame = &outgoing.frame;
            if let Some(part) = response_part_key(frame) {
                if busy.contains(frame.to) || !self.has_capacity(frame.from, frame.to) {
                    busy.insert(frame.to);
                    let index = *indexes.entry(part).or_insert(waiting.len());
                    if let Some(older) = waiting.get_mut(index) {
                        *older = outgoing;
                    } else {
                        waiting.push(outgoing);
                    }
                    continue;
                }
            } else if matches!(frame.message, Message::DoViewChange(_)) {
                let durable = self
                    .node_mut(replica)
                    .durable
                    .entry(frame.group)
                    .or_default();
                durable.voted = durable.voted.max(frame.view);
            }
            self.send(outgoing);
        }
        // Reuse the buffer, so that the next send does not allocate.
        outbox.append(&mut waiting);
        self.world.restore_outgoing(replica, outbox);
    }

    /// Whether a link can take another part of a response. An empty link always can.
    fn has_capacity(&self, from: Process, to: Process) -> bool {
        let capacity = self.network.options().link_capacity;
        let is_part = |packet: &WireFrame| response_part_key(&packet.frame).is_some();
        self.network.backlog(from, to, is_part)
            < (capacity / RESPONSE_CAPACITY_DIVISOR).max(1) as usize
    }
}

/// Identifies a part of a repair or state transfer response. Returns `None` for other messages.
fn response_part_key(frame: &Frame) -> Option<(Process, GroupId, [u64; 3])> {
    let kind = frame.message.kind() as u64;
    let id = match &frame.message {
        Message::RepairPrepare { prepare } => [kind, prepare.header.checksum.0, 0],
        Message::RepairDone { from, through, .. } => [kind, from.0, through.0],
        Message::StateChunk {
            snapshot, index, ..
        } => [kind, snapshot.0, u64::from(*index)],
        _ => return None,
    };
    Some((frame.to, frame.group, id))
}

#[cfg(test)]
mod tests;
