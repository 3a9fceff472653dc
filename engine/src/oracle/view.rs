//! The read-only cluster state that checkers get once per tick, with lookups into logs and disks.

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::ids::{Checksum, GroupId, Incarnation, Op, Process, ReplicaId, Tick, View};
use vsr::io::{Status, Timer};
use vsr::quorum::Quorums;

use super::liveness::active_faults::ActiveFaults;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Timers(pub(crate) u16);

impl Timers {
    #[must_use]
    pub(crate) fn with(self, timer: Timer) -> Self {
        Self(self.0 | 1 << timer as u16)
    }

    #[must_use]
    pub(crate) fn contains(self, timer: Timer) -> bool {
        self.0 & (1 << timer as u16) != 0
    }
}

impl FromIterator<Timer> for Timers {
    fn from_iter<I: IntoIterator<Item = Timer>>(timers: I) -> Self {
        timers.into_iter().fold(Self::default(), Self::with)
    }
}

/// The state of one replica in one consensus group at the end of a tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct MemberView {
    pub(crate) replica: ReplicaId,
    pub(crate) group: GroupId,
    /// Whether the replica is running. If not, only the durable fields are meaningful.
    pub(crate) up: bool,
    /// Whether the replica is up but frozen, processing nothing.
    pub(crate) paused: bool,
    pub(crate) incarnation: Incarnation,
    pub(crate) status: Status,
    pub(crate) view: View,
    /// The last view whose log the replica installed.
    pub(crate) log_view: View,
    /// The view in the superblock.
    pub(crate) durable_view: View,
    /// The log_view in the superblock.
    pub(crate) durable_log_view: View,
    /// The highest op in the log.
    pub(crate) head: Op,
    /// The replica has the body of every entry up to this op.
    pub(crate) held: Op,
    /// The view change timeout in ticks, including backoff.
    pub(crate) view_change_wait: u32,
    /// The last executed op.
    pub(crate) commit_min: Op,
    /// The highest op known to be committed.
    pub(crate) commit_max: Op,
    /// The op of the durable checkpoint.
    pub(crate) checkpoint: Op,
    /// The checkpoint last loaded, at boot or by state transfer. Execution resumes after it.
    pub(crate) restored: Op,
    /// Digest of the state after executing `commit_min`.
    pub(crate) digest: Checksum,
    pub(crate) timers: Timers,
    /// Whether the replica is a primary that has deliberately stopped sending heartbeats.
    pub(crate) abdicated: bool,
    /// Whether the replica has every op that it acked. A restart loses ops acked before fsync.
    pub(crate) trusted: bool,
    /// Whether an op in (checkpoint, head] is missing its body.
    pub(crate) holes: bool,
    /// Whether one of the missing bodies has a WAL slot available, so that repair can fetch it.
    pub(crate) fetchable: bool,
    /// Whether the replica can catch up only by state transfer.
    pub(crate) needs_state: bool,
    /// Disk writes in flight.
    pub(crate) writes_pending: u32,
    /// Prepares waiting for a quorum of acks.
    pub(crate) pipeline: u32,
    pub(crate) sessions: u32,
    /// Frames currently in the inboxes of the replica's shards.
    pub(crate) inbox: u32,
    /// The peak length of any inbox during this tick, if it exceeded the limit.
    pub(crate) inbox_high: u32,
    /// Frames currently in the channels between the replica's shards.
    pub(crate) between: u32,
    /// The peak length of any inter-shard channel during this tick, if it exceeded the limit.
    pub(crate) between_high: u32,
}

impl MemberView {
    /// The last op in a snapshot on its disk. State transfer loads a snapshot before the superblock references it.
    pub(super) fn snapshot_op(&self) -> Op {
        self.checkpoint.max(self.restored)
    }

    /// Whether the replica is running, and not a member of the configuration that it is in.
    pub(crate) fn is_spare(&self) -> bool {
        !self
            .view
            .members(vsr::ids::REPLICAS_MAX)
            .contains(self.replica)
    }

    /// Returns the state of a replica that is not running.
    #[must_use]
    pub(crate) fn down(replica: ReplicaId, group: GroupId) -> Self {
        Self {
            replica,
            group,
            up: false,
            paused: false,
            incarnation: Incarnation(0),
            status: Status::Recovering,
            view: View(0),
            log_view: View(0),
            durable_view: View(0),
            durable_log_view: View(0),
            head: Op(0),
            held: Op(0),
            view_change_wait: 0,
            commit_min: Op(0),
            commit_max: Op(0),
            checkpoint: Op(0),
            restored: Op(0),
            digest: Checksum(0),
            timers: Timers::default(),
            abdicated: false,
            trusted: true,
            holes: false,
            fetchable: false,
            needs_state: false,
            writes_pending: 0,
            pipeline: 0,
            sessions: 0,
            inbox: 0,
            inbox_high: 0,
            between: 0,
            between_high: 0,
        }
    }
}

/// The configured size limits of queues and tables.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct Bounds {
    /// Packets on one directed link, excluding those stopped by a `hold` action.
    pub(crate) link: u32,
    /// Frames in one inbox.
    pub(crate) inbox: u32,
    /// Frames in the channel to one shard.
    pub(crate) channel: u32,
    /// Prepares waiting for a quorum of acks.
    pub(crate) pipeline: u32,
    pub(crate) sessions: u32,
}

/// The directed link with the most packets in flight during a tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FullestLink {
    pub(crate) from: Process,
    pub(crate) to: Process,
    /// The peak number of packets in flight, excluding those stopped by a `hold` action.
    pub(crate) in_flight: u32,
}

/// Read-only lookups into the replicas' logs and disks.
pub(crate) trait Logs {
    /// The checksum of a running replica's entry at `op`, if held and above the checkpoint.
    fn checksum_at(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum>;

    /// Returns the checksum of the entry at `op` on the replica's disk, if it is readable and
    /// fsynced in both WAL rings. The replica need not be running.
    fn durable_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum>;

    /// The checksum that a disk read would find now, including writes that are not durable.
    fn stored_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum>;

    /// Like `durable_checksum`, but either ring's block may still be in the page cache.
    fn readable_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        self.durable_checksum(replica, group, op)
    }

    /// Whether a snapshot at `op` or later was written to the replica's disk, even if it is corrupt now.
    fn was_snapshot_written(&self, _replica: ReplicaId, _group: GroupId, _op: Op) -> bool {
        true
    }

    fn synced_disks(&self) -> Option<&dyn super::SyncedDisks> {
        None
    }

    /// Whether the replica's disk is known to have no operation in flight.
    fn is_disk_idle(&self, _replica: ReplicaId) -> bool {
        false
    }
}

/// The cluster at the end of a tick.
#[derive(Clone, Copy)]
pub(crate) struct ClusterView<'a> {
    pub(crate) tick: Tick,
    /// The state of every replica in every group, ordered by group and then by replica.
    pub(crate) members: &'a [MemberView],
    /// For each group, the replicas whose state changed in this tick.
    pub(crate) moved: &'a [ReplicaSet],
    /// The fullest link, if a packet moved in this tick.
    pub(crate) fullest_link: Option<FullestLink>,
    pub(crate) logs: &'a dyn Logs,
    /// The faults currently affecting replicas and links.
    pub(crate) weather: &'a dyn ActiveFaults,
}

impl<'a> ClusterView<'a> {
    /// Returns each group's members, with the set of those that changed in this tick.
    pub(super) fn groups(&self) -> impl Iterator<Item = (&'a [MemberView], ReplicaSet)> + use<'a> {
        let count = self.members.len() / self.moved.len().max(1);
        let members = self.members.chunks(count.max(1));
        members.zip(self.moved.iter().copied())
    }

    #[must_use]
    pub(crate) fn member(&self, replica: ReplicaId, group: GroupId) -> Option<&MemberView> {
        self.members
            .iter()
            .find(|member| member.replica == replica && member.group == group)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ClusterConfig {
    pub(crate) replica_count: u8,
    pub(crate) quorums: Quorums,
    pub(crate) bounds: Bounds,
}
