//! Queues messages for groups that are not hosted yet, because a peer may create a group before
//! this replica does. The queues are bounded and drop any excess, as the network might.

use crate::collections::VecMap;
use crate::ids::GroupId;
use crate::protocol::message::Frame;

/// The maximum number of messages queued for one group that is not hosted yet.
pub(crate) const PARKED_FRAMES_MAX: usize = 128;

/// The queued messages of each group, in arrival order.
#[derive(Debug, Default)]
pub(crate) struct Parked {
    frames: VecMap<GroupId, Vec<Frame>>,
}

impl Parked {
    /// Queues a frame. Returns false, dropping the frame, if its group's queue is full.
    pub(crate) fn park(&mut self, frame: Frame) -> bool {
        let waiting = self.frames.entry(frame.group).or_default();
        if waiting.len() >= PARKED_FRAMES_MAX {
            return false;
        }
        waiting.push(frame);
        true
    }

    /// Removes and returns the frames of the groups that match `predicate`, each in arrival order.
    pub(crate) fn take(&mut self, mut predicate: impl FnMut(GroupId) -> bool) -> Vec<Frame> {
        let groups: Vec<GroupId> = self
            .frames
            .keys()
            .copied()
            .filter(|&id| predicate(id))
            .collect();
        groups
            .iter()
            .filter_map(|group| self.frames.remove(group))
            .flatten()
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{Incarnation, Process, ReplicaId, View};
    use crate::protocol::message::Message;

    fn frame(group: u64, view: u32) -> Frame {
        Frame {
            group: GroupId(group),
            from: Process::Replica(ReplicaId(1)),
            to: Process::Replica(ReplicaId(0)),
            replica_count: 3,
            view: View(view),
            incarnation: Incarnation(1),
            message: Message::StartViewChange,
        }
    }

    #[test]
    fn messages_are_queued_per_group_in_arrival_order() {
        let mut parked = Parked::default();
        for (group, view) in [(513, 0), (514, 1), (513, 2)] {
            assert!(parked.park(frame(group, view)));
        }
        let taken = parked.take(|group| group == GroupId(513));
        let views: Vec<u32> = taken.iter().map(|frame| frame.view.0).collect();
        assert_eq!(views, [0, 2]);
        assert!(parked.take(|group| group == GroupId(513)).is_empty());
        assert_eq!(parked.take(|_| true).len(), 1);
    }

    #[test]
    fn full_queue_drops_messages_for_that_group_only() {
        let mut parked = Parked::default();
        for view in 0..128 {
            assert!(parked.park(frame(513, view)));
        }
        assert!(!parked.park(frame(513, 128)));
        assert!(parked.park(frame(514, 0)), "each group has its own limit");
    }
}
