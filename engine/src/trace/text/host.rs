//! Event text for replica-level events: creating and deleting groups, routing messages to them, and
//! disk errors.

use crate::ids::ReplicaId;
use crate::vsr::Roster;
use crate::vsr::events::host_note::{HostNote, Newcomer};
use crate::vsr::message::MessageKind;

/// Describes a replica-level event, as a phrase whose subject is the replica.
pub(in crate::trace) fn told(note: HostNote) -> String {
    match note {
        HostNote::Founded => {
            "created this group locally, in view 0 with an empty log"
                .to_string()
        }
        HostNote::Removed => {
            "deleted this group locally".to_string()
        }
        HostNote::OtherRoster { disk, started } => format!(
            "refused to start: its disk belongs to {}, but it was started as {}",
            place(disk),
            place(started)
        ),
        HostNote::Parked { kind, from } => {
            format!(
                "buffered {} until this group is created locally",
                whose(from, kind)
            )
        }
        HostNote::ParkingFull { kind, from } => format!(
            "dropped {}: this group is not created yet and its buffer is full",
            whose(from, kind)
        ),
        HostNote::Overflow {
            kind,
            from,
            entry,
            owner,
            room,
        } => format!(
            "dropped {} on shard {entry}: the channel to shard {owner} is full (capacity {room})",
            whose(from, kind)
        ),
        HostNote::Gone { kind, from } => {
            format!("dropped {}: this group was deleted", whose(from, kind))
        }
        HostNote::Freed => {
            "freed this deleted group's disk space: a durable checkpoint covers the deletion"
                .to_string()
        }
        HostNote::SyncFailed => {
            "stopped after a failed fsync: the page cache may hold data that is not on disk, so a retry \
             is unsafe"
                .to_string()
        }
        HostNote::ReadFailed => {
            "got a disk read error and will retry: the data may still be intact"
                .to_string()
        }
        HostNote::NoRoom { newcomer } => format!(
            "ran out of disk space: {}",
            match newcomer {
                Newcomer::Snapshot { op } => format!(
                    "the snapshot at op {op} must wait, so no checkpoint can free WAL slots"
                ),
                Newcomer::Group => "this group cannot be created yet".to_string(),
            }
        ),
    }
}

fn place(config: Roster) -> String {
    format!(
        "R{} in a cluster of {}",
        config.replica, config.replica_count
    )
}

fn whose(from: Option<ReplicaId>, kind: MessageKind) -> String {
    let whose = from.map_or("a client's".to_string(), |from| format!("R{from}'s"));
    format!("{whose} {}", kind.name())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{GROUP_METADATA, Op, ShardId};

    fn roster(replica_count: u8) -> Roster {
        Roster {
            replica: ReplicaId(1),
            replica_count,
            group: GROUP_METADATA,
        }
    }

    #[test]
    fn describes_every_host_event() {
        let (kind, from) = (MessageKind::Prepare, Some(ReplicaId(2)));
        let texts = [
            HostNote::Founded,
            HostNote::Removed,
            HostNote::OtherRoster {
                disk: roster(5),
                started: roster(3),
            },
            HostNote::Parked { kind, from },
            HostNote::ParkingFull { kind, from: None },
            HostNote::Overflow {
                kind,
                from,
                entry: ShardId(2),
                owner: ShardId(1),
                room: 8,
            },
            HostNote::Gone { kind, from },
            HostNote::Freed,
            HostNote::SyncFailed,
            HostNote::ReadFailed,
            HostNote::NoRoom {
                newcomer: Newcomer::Snapshot { op: Op(48) },
            },
            HostNote::NoRoom {
                newcomer: Newcomer::Group,
            },
        ]
        .map(told);
        assert_eq!(
            texts,
            [
                "created this group locally, in view 0 with an empty log",
                "deleted this group locally",
                "refused to start: its disk belongs to R1 in a cluster of 5, but it was started as R1 in a \
             cluster of 3",
                "buffered R2's Prepare until this group is created locally",
                "dropped a client's Prepare: this group is not created yet and its buffer is full",
                "dropped R2's Prepare on shard 2: the channel to shard 1 is full (capacity 8)",
                "dropped R2's Prepare: this group was deleted",
                "freed this deleted group's disk space: a durable checkpoint covers the deletion",
                "stopped after a failed fsync: the page cache may hold data that is not on disk, so a \
                 retry is unsafe",
                "got a disk read error and will retry: the data may still be intact",
                "ran out of disk space: the snapshot at op 48 must wait, so no checkpoint can free WAL slots",
                "ran out of disk space: this group cannot be created yet",
            ]
        );
    }
}
