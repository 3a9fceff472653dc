//! A replica's outgoing messages, flushed at the end of each tick.
//!
//! Multi-part responses get backpressure: parts that do not fit on the link wait here, and are lost in a
//! crash. Waiting parts are deduplicated, or retries would fill a slow link with copies. Other messages are
//! sent at once, and evict a packet if the link is full.

use crate::collections::VecMap;
use crate::ids::{GroupId, Process, ReplicaId};
use crate::process_set::ProcessSet;
use crate::sim::simulator::Simulator;
use crate::vsr::message::{Frame, Message};

/// The part of a link that long answers may fill, so that they push nobody out.
const SHARE_OF_ANSWERS: u32 = 2;

impl Simulator {
    pub(in crate::sim) fn empty_outbox(&mut self, replica: ReplicaId) {
        let mut outbox = self.world.take_outgoing(replica);
        if outbox.is_empty() {
            return;
        }
        let mut waiting = Vec::new();
        let mut places = VecMap::new();
        let mut busy = ProcessSet::default();
        for outgoing in outbox.drain(..) {
            let frame = &outgoing.frame;
            if let Some(part) = part_of(frame) {
                if busy.contains(frame.to) || !self.has_room(frame.from, frame.to) {
                    busy.insert(frame.to);
                    let place = *places.entry(part).or_insert(waiting.len());
                    if let Some(older) = waiting.get_mut(place) {
                        *older = outgoing;
                    } else {
                        waiting.push(outgoing);
                    }
                    continue;
                }
            } else if matches!(frame.message, Message::DoViewChange(_)) {
                let place = &mut self.places[usize::from(replica.0)];
                let known = place.known.entry(frame.group).or_default();
                known.voted = known.voted.max(frame.view);
            }
            self.submit(outgoing);
        }
        // The emptied buffer goes back, so that what is sent next allocates nothing.
        outbox.append(&mut waiting);
        self.world.keep_outgoing(replica, outbox);
    }

    /// Whether a link has room for another part of an answer. One is always let through.
    fn has_room(&self, from: Process, to: Process) -> bool {
        let capacity = self.network.options().link_capacity;
        self.network.backlog(from, to) < (capacity / SHARE_OF_ANSWERS).max(1) as usize
    }
}

/// Which part of a long answer a frame is: to whom, of which group, and two numbers that name it there.
fn part_of(frame: &Frame) -> Option<(Process, GroupId, [u64; 3])> {
    let kind = frame.message.kind() as u64;
    let name = match &frame.message {
        Message::RepairPrepare { prepare } => [kind, prepare.header.checksum.0, 0],
        Message::RepairDone { from, through, .. } => [kind, from.0, through.0],
        Message::StateChunk {
            snapshot, index, ..
        } => [kind, snapshot.0, u64::from(*index)],
        _ => return None,
    };
    Some((frame.to, frame.group, name))
}

#[cfg(test)]
mod tests;
