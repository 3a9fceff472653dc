//! Which events are moments, and of what kind.

use serde::{Deserialize, Serialize};
use vsr::events::protocol::{Ignored, MergeOutcome, ProtocolEvent, SnapshotEvent};
use vsr::ids::Process;
use vsr::message::MessageKind;

use crate::trace::class::is_major;
use crate::trace::event::{EventKind, PacketOutcome};

/// What happened in a moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum MomentKind {
    /// An action that is not a `Fault`. A crash, kill or restart follows its action as another moment.
    Action,
    /// An action that belongs on the timeline.
    Fault,
    Crash,
    /// A process was killed, or exited.
    Kill,
    Restart,
    Request,
    Retry,
    Queued,
    Prepared,
    /// A backup put an entry in its log.
    Stored,
    Synced,
    /// A primary counted an ack.
    Ack,
    Commit,
    Executed,
    Reply,
    /// A replica served a read from its own state.
    Read,
    Refusal,
    PacketLost,
    SessionLost,
    Abdication,
    /// A replica voted to leave its view.
    Timeout,
    /// A replica counted another's vote.
    Vote,
    ViewChange,
    /// A DoViewChange was sent to the next primary.
    LogSent,
    /// The next primary counted its logs, and could not choose yet.
    Logs,
    Merge,
    StartView,
    Adopted,
    /// A replica entered normal status.
    Joined,
    Truncation,
    Repair,
    /// A state transfer ended.
    Repaired,
    /// A replica booted from its disk.
    Recovery,
    Handover,
    Configuration,
    /// A disabled rule changed a decision.
    Mutation,
    Violation,
    /// The log went on without an acknowledged write. It follows the moment that showed this.
    WriteLost,
    /// Any other event. Only the effects of a message include these.
    Other,
}

impl MomentKind {
    /// `None` for bookkeeping, such as a timer or a packet that was delivered.
    pub(crate) fn of(event: &EventKind) -> Option<Self> {
        Some(match event {
            EventKind::Noted { note, .. } => return Self::of_decision(note),
            EventKind::Sent { frame, .. }
                if frame.message.kind() == MessageKind::DoViewChange
                    && frame.to
                        == Process::Replica(frame.view.primary(frame.replica_count.max(1))) =>
            {
                Self::LogSent
            }
            EventKind::Ended { fate, .. } if *fate != PacketOutcome::Delivered => Self::PacketLost,
            EventKind::Sent { .. } | EventKind::Ended { .. } | EventKind::Skipped(_) => {
                return None;
            }
            EventKind::Acted(_) if is_major(event) => Self::Fault,
            EventKind::Acted(_) => Self::Action,
            EventKind::Crashed { .. } => Self::Crash,
            EventKind::Stopped { .. } => Self::Kill,
            EventKind::Restarted { .. } => Self::Restart,
            EventKind::Requested { attempts: 0, .. } => Self::Request,
            EventKind::Requested { .. } => Self::Retry,
            EventKind::Replied { .. } => Self::Reply,
            EventKind::SessionLost { .. } => Self::SessionLost,
            EventKind::Violated(_) => Self::Violation,
        })
    }

    fn of_decision(event: &ProtocolEvent) -> Option<Self> {
        use ProtocolEvent as E;
        Some(match event {
            E::MessageIgnored { reason, .. } if is_surplus(reason) => return None,
            E::MessageIgnored { .. }
            | E::RequestDropped { .. }
            | E::RequestRejected { .. }
            | E::VoteVoid { .. }
            | E::StepDownRefused { .. } => Self::Refusal,
            E::RequestQueued { .. } => Self::Queued,
            E::Prepared { .. } => Self::Prepared,
            E::Appended { .. } | E::Filled { .. } => Self::Stored,
            E::Journaled { .. } => Self::Synced,
            E::AckCounted { .. } => Self::Ack,
            E::CommitAdvanced { .. } => Self::Commit,
            E::Executed { .. } => Self::Executed,
            E::ReadLocally { .. } => Self::Read,
            E::Abdicated { .. } | E::Forfeited { .. } => Self::Abdication,
            E::LeaveVoted { .. } => Self::Timeout,
            E::LeaveCounted { .. } => Self::Vote,
            E::ViewEntered { .. } => Self::ViewChange,
            E::Merged {
                outcome: MergeOutcome::Chosen { .. } | MergeOutcome::ChosenAtRisk { .. },
                ..
            } => Self::Merge,
            E::Merged { .. } => Self::Logs,
            E::ViewStarted { .. } => Self::StartView,
            E::LogAdopted { .. } => Self::Adopted,
            E::BecameNormal { .. } | E::Rebuilt { .. } => Self::Joined,
            E::EntryDropped { .. } | E::OpDecided { kept: false, .. } => Self::Truncation,
            E::RepairRequested { .. }
            | E::WrittenAgain { .. }
            | E::State(SnapshotEvent::TransferStarted { .. }) => Self::Repair,
            E::State(SnapshotEvent::TransferFinished { .. }) => Self::Repaired,
            E::Booted { .. } => Self::Recovery,
            E::HandoverPrepared { .. } => Self::Handover,
            E::ConfigurationEntered { .. } => Self::Configuration,
            E::Mutated { .. } => Self::Mutation,
            _ => return None,
        })
    }
}

/// Whether a message was ignored only because it was not needed, as after any broadcast.
fn is_surplus(reason: &Ignored) -> bool {
    use Ignored::*;
    matches!(
        reason,
        StaleAck { .. }
            | Duplicate { .. }
            | NotPrimary { .. }
            | NothingNew { .. }
            | Contained { .. }
            | AlreadyChosen
            | StateUnasked
    )
}
