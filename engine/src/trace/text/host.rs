//! Event text for creating and deleting groups, routing messages to them, and disk errors.

use vsr::ReplicaConfig;
use vsr::events::host::{Allocation, HostEvent};
use vsr::ids::ReplicaId;
use vsr::message::MessageKind;

/// Describes a replica-level event, as a phrase whose subject is the replica.
pub(in crate::trace) fn describe(event: HostEvent) -> String {
    match event {
        HostEvent::Created => {
            "created this group locally, in view 0 with an empty log"
                .to_string()
        }
        HostEvent::Removed => {
            "deleted this group locally".to_string()
        }
        HostEvent::OtherRoster { disk, started } => format!(
            "refused to start: its disk belongs to {}, but it was started as {}",
            describe_configuration(disk),
            describe_configuration(started)
        ),
        HostEvent::Parked { kind, from } => {
            format!(
                "buffered {} until this group is created locally",
                describe_message(from, kind)
            )
        }
        HostEvent::ParkingFull { kind, from } => format!(
            "dropped {}: this group is not created yet and its buffer is full",
            describe_message(from, kind)
        ),
        HostEvent::Overflow {
            kind,
            from,
            entry,
            owner,
            room,
        } => format!(
            "dropped {} on shard {entry}: the channel to shard {owner} is full (capacity {room})",
            describe_message(from, kind)
        ),
        HostEvent::Gone { kind, from } => {
            format!("dropped {}: this group was deleted", describe_message(from, kind))
        }
        HostEvent::Freed => {
            "freed this deleted group's disk space: a durable checkpoint covers the deletion"
                .to_string()
        }
        HostEvent::SyncFailed => {
            "stopped after a failed fsync: the page cache may hold data that is not on disk, so a retry \
             is unsafe"
                .to_string()
        }
        HostEvent::ReadFailed => {
            "got a disk read error and will retry: the data may still be intact"
                .to_string()
        }
        HostEvent::NoRoom { newcomer } => format!(
            "ran out of disk space: {}",
            match newcomer {
                Allocation::Snapshot { op } => format!(
                    "the snapshot at op {op} must wait, so no checkpoint can free WAL slots"
                ),
                Allocation::Group => "this group cannot be created yet".to_string(),
            }
        ),
    }
}

fn describe_configuration(config: ReplicaConfig) -> String {
    format!(
        "R{} in a cluster of {}",
        config.replica, config.replica_count
    )
}

fn describe_message(from: Option<ReplicaId>, kind: MessageKind) -> String {
    let whose = from.map_or("a client's".to_string(), |from| format!("R{from}'s"));
    format!("{whose} {}", kind.name())
}

#[cfg(test)]
mod tests {
    use super::*;
    use vsr::ids::{GROUP_METADATA, Op, ShardId};

    fn cluster_config(replica_count: u8) -> ReplicaConfig {
        ReplicaConfig {
            replica: ReplicaId(1),
            replica_count,
            group: GROUP_METADATA,
        }
    }

    #[test]
    fn describes_every_host_event() {
        let (kind, from) = (MessageKind::Prepare, Some(ReplicaId(2)));
        let texts = [
            HostEvent::Created,
            HostEvent::Removed,
            HostEvent::OtherRoster {
                disk: cluster_config(5),
                started: cluster_config(3),
            },
            HostEvent::Parked { kind, from },
            HostEvent::ParkingFull { kind, from: None },
            HostEvent::Overflow {
                kind,
                from,
                entry: ShardId(2),
                owner: ShardId(1),
                room: 8,
            },
            HostEvent::Gone { kind, from },
            HostEvent::Freed,
            HostEvent::SyncFailed,
            HostEvent::ReadFailed,
            HostEvent::NoRoom {
                newcomer: Allocation::Snapshot { op: Op(48) },
            },
            HostEvent::NoRoom {
                newcomer: Allocation::Group,
            },
        ]
        .map(describe);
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
