//! Event text for checkpoints and state transfer.

use vsr::events::protocol::{SnapshotEvent, TransferCause, TransferEnd};

use super::labels::{chunks, count};

/// Describes a checkpoint or state transfer event, as a phrase whose subject is the replica.
pub(in crate::trace) fn describe(event: &SnapshotEvent) -> String {
    match event {
        SnapshotEvent::SnapshotTaken { op, bytes, .. } => {
            format!("took a snapshot at op {op}: {}", count(*bytes, "byte"))
        }
        SnapshotEvent::SnapshotWritten { op, .. } => {
            format!("wrote the snapshot at op {op}; the superblock update is next")
        }
        SnapshotEvent::Checkpointed { op, limit } => {
            format!("completed the checkpoint at op {op}: the WAL now has room up to op {limit}")
        }
        SnapshotEvent::AckWithheld { op, until } => format!(
            "withheld its ack for op {op} until the checkpoint at op {until} is durable, so that a commit \
             implies a quorum has that checkpoint"
        ),
        SnapshotEvent::StateUnreadable { checkpoint } => format!(
            "cannot read its snapshot at op {checkpoint}: it has the later log but needs state transfer"
        ),
        SnapshotEvent::TransferStarted { wanted, cause } => format!(
            "started state transfer for op {wanted} or later: {}",
            transfer_cause(*cause)
        ),
        SnapshotEvent::TransferPinned {
            op,
            from,
            chunks,
            kept: 0,
        } => format!(
            "is fetching the snapshot at op {op} from R{from}: {}",
            count(u64::from(*chunks), "chunk")
        ),
        SnapshotEvent::TransferPinned {
            op,
            from,
            chunks,
            kept,
        } => format!(
            "is fetching the snapshot at op {op} from R{from}: {}, {kept} already received",
            count(u64::from(*chunks), "chunk")
        ),
        SnapshotEvent::TransferChunk {
            op,
            index,
            have,
            of,
        } => format!("received chunk {index} of the snapshot at op {op}: {have} of {of}"),
        SnapshotEvent::TransferServed {
            to, op, count: 0, ..
        } => format!("offered R{to} its snapshot at op {op} and retained it for the transfer"),
        SnapshotEvent::TransferServed {
            to,
            op,
            first,
            count,
        } => format!(
            "sent R{to} {} of the snapshot at op {op}",
            chunks(*first, *count)
        ),
        SnapshotEvent::TransferAbandoned { op, because } => {
            let because = match because {
                TransferEnd::TargetGone => "no replica has it any more",
                TransferEnd::OtherContent => "the chunks do not match the offered snapshot",
                TransferEnd::Unneeded => "it caught up without the snapshot",
            };
            format!("abandoned the transfer of the snapshot at op {op}: {because}")
        }
        SnapshotEvent::TransferFinished { op, executed } => {
            format!("finished state transfer and advanced from op {executed} to op {op}")
        }
    }
}

fn transfer_cause(cause: TransferCause) -> String {
    match cause {
        TransferCause::Evicted { by, op } => {
            format!("op {op} is missing locally and no longer in R{by}'s WAL")
        }
        TransferCause::LogAhead { head, .. } => {
            format!("the head, op {head}, is too far ahead for WAL repair")
        }
        TransferCause::Unreadable => "its own snapshot is unreadable".to_string(),
    }
}
