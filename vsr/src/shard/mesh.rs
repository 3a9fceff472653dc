//! Assigns groups to a replica's shards, and forwards a message that arrives at the wrong shard
//! through a bounded channel. Sending never blocks: a full channel drops the message, as the
//! network might.

use std::rc::Rc;

use crate::digest::mix;
use crate::ids::{GROUP_METADATA, GroupId, ShardId};
use crate::protocol::message::Frame;
use crate::shard::mailbox::{Mailbox, MailboxCapacity};

pub const METADATA_SHARD: ShardId = ShardId(0);

/// Separates the group-to-shard hash from other uses of `mix`.
const OWNER_SALT: u64 = 0x5AAD;

/// The channel to a shard is full.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Overflow {
    /// The shard whose channel is full.
    pub(crate) owner: ShardId,
    /// The channel's capacity, in messages.
    pub(crate) room: usize,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QueueDepths {
    /// The number of messages and disk completions in all inboxes.
    pub inbox: usize,
    /// The number of messages in all channels between shards.
    pub between: usize,
    /// The peak number of messages in any one inbox.
    pub inbox_high: usize,
    /// The peak number of messages in any one channel.
    pub between_high: usize,
}

/// The mailboxes of a replica's shards. Their contents are lost in a crash.
#[derive(Debug)]
pub struct Mesh {
    /// Indexed by shard id.
    mailboxes: Vec<Rc<Mailbox>>,
}

/// Returns the shard that owns a group. The metadata group is always on shard 0, and a topic
/// partition is assigned by a hash of its id. The assignment is therefore the same on every replica
/// and after every restart, and does not depend on other groups.
#[must_use]
pub fn owner(group: GroupId, shards: u8) -> ShardId {
    if group == GROUP_METADATA {
        return METADATA_SHARD;
    }
    let shard = mix(OWNER_SALT, group.0) % u64::from(shards.max(1));
    ShardId(u8::try_from(shard).unwrap_or(0))
}

impl Mesh {
    #[must_use]
    pub fn new(shards: u8, capacity: MailboxCapacity) -> Self {
        let mailboxes = (0..shards.max(1)).map(|_| Rc::new(Mailbox::new(capacity)));
        Self {
            mailboxes: mailboxes.collect(),
        }
    }

    pub fn shards(&self) -> impl Iterator<Item = ShardId> + use<> {
        (0..self.count()).map(ShardId)
    }

    #[must_use]
    pub(crate) fn count(&self) -> u8 {
        u8::try_from(self.mailboxes.len()).unwrap_or(u8::MAX)
    }

    #[must_use]
    pub fn owner(&self, group: GroupId) -> ShardId {
        owner(group, self.count())
    }

    #[must_use]
    pub fn mailbox(&self, shard: ShardId) -> &Rc<Mailbox> {
        let last = self.mailboxes.len() - 1;
        &self.mailboxes[usize::from(shard.0).min(last)]
    }

    /// Returns the mailbox of the shard that owns a group.
    #[must_use]
    pub fn mailbox_of(&self, group: GroupId) -> &Rc<Mailbox> {
        self.mailbox(self.owner(group))
    }

    /// Notifies every shard except shard 0 that the catalogue of groups has changed.
    pub(crate) fn notify_groups_changed(&self) {
        for mailbox in &self.mailboxes[1..] {
            mailbox.notify_groups_changed();
        }
    }

    /// Forwards a frame to the shard that owns its group.
    ///
    /// # Errors
    /// Fails if the channel is full, in which case the frame is dropped.
    pub(crate) fn forward(&self, frame: Frame) -> Result<(), Overflow> {
        let owner = self.owner(frame.group);
        let mailbox = self.mailbox(owner);
        if mailbox.push_forwarded(frame) {
            return Ok(());
        }
        let room = mailbox.capacity().channel_frames;
        Err(Overflow { owner, room })
    }

    /// Returns the number of network messages and disk completions queued at all shards.
    #[must_use]
    pub fn inbox_len(&self) -> usize {
        self.mailboxes
            .iter()
            .map(|mailbox| mailbox.inbox_len())
            .sum()
    }

    /// Returns the number of messages in all channels between shards.
    #[must_use]
    pub fn channel_len(&self) -> usize {
        self.mailboxes
            .iter()
            .map(|mailbox| mailbox.channel_len())
            .sum()
    }

    /// Returns the current queue depths and their peaks since the last call, and resets the peaks.
    #[inline]
    pub fn take_queue_depths(&self) -> QueueDepths {
        let mut depths = QueueDepths::default();
        for mailbox in &self.mailboxes {
            let (inbox_high, between_high) = mailbox.take_peak_lengths();
            depths.inbox += mailbox.inbox_len();
            depths.between += mailbox.channel_len();
            depths.inbox_high = depths.inbox_high.max(inbox_high);
            depths.between_high = depths.between_high.max(between_high);
        }
        depths
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{Incarnation, Process, ReplicaId, View};
    use crate::protocol::message::Message;

    const CAPACITY: MailboxCapacity = MailboxCapacity {
        inbox_frames: 8,
        channel_frames: 2,
    };

    fn frame(group: GroupId) -> Frame {
        Frame {
            group,
            from: Process::Replica(ReplicaId(1)),
            to: Process::Replica(ReplicaId(0)),
            replica_count: 3,
            view: View(0),
            incarnation: Incarnation(1),
            message: Message::StartViewChange,
        }
    }

    #[test]
    fn metadata_is_on_shard_0_and_partitions_are_spread() {
        for shards in 1..=4 {
            assert_eq!(owner(GROUP_METADATA, shards), METADATA_SHARD);
            let mut owned = [0; 4];
            for group in (1..=8).chain((1..=64).map(|op| op << 8)).map(GroupId) {
                owned[usize::from(owner(group, shards).0)] += 1;
            }
            let (used, unused) = owned.split_at(usize::from(shards));
            assert!(used.iter().all(|&count| count >= 8), "{shards}: {owned:?}");
            assert!(unused.iter().all(|&count| count == 0), "{shards}");
        }
    }

    #[test]
    fn group_to_shard_assignment_is_stable() {
        // The assignment affects scheduling, so a change alters every multi-shard run's hash.
        let owners = (0..=8).map(|group| owner(GroupId(group), 4).0);
        assert_eq!(owners.collect::<Vec<u8>>(), PINNED);
    }

    const PINNED: [u8; 9] = [0, 2, 1, 1, 3, 0, 3, 0, 0];

    #[test]
    fn a_full_channel_drops_the_frame_and_leaves_the_inbox_alone() {
        let mesh = Mesh::new(4, CAPACITY);
        let group = (1..).map(GroupId).find(|&group| mesh.owner(group).0 == 3);
        let group = group.unwrap();
        assert_eq!(mesh.forward(frame(group)), Ok(()));
        assert_eq!(mesh.forward(frame(group)), Ok(()));
        let overflow = Overflow {
            owner: ShardId(3),
            room: 2,
        };
        assert_eq!(mesh.forward(frame(group)), Err(overflow));
        assert_eq!((mesh.inbox_len(), mesh.channel_len()), (0, 2));
        assert!(mesh.mailbox(ShardId(3)).push_frame(frame(group)));
        let depths = QueueDepths {
            inbox: 1,
            between: 2,
            inbox_high: 1,
            between_high: 2,
        };
        assert_eq!(mesh.take_queue_depths(), depths);
        assert!(mesh.forward(frame(GROUP_METADATA)).is_ok());
        assert_eq!(mesh.mailbox(METADATA_SHARD).channel_len(), 1);
    }
}
