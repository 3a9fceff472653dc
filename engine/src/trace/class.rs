//! Categorises events, and selects the major ones for the timeline and screen readers.

use serde::Serialize;
use vsr::events::host::HostEvent;
use vsr::events::protocol::{Ignored, ProtocolEvent, SnapshotEvent};

use super::event::{Actor, EventKind, SourcedAction};
use crate::scenario::{Effect, Verb};

/// An event's category, for filtering and colouring the event log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum EventClass {
    /// A packet was sent, delivered or dropped.
    Packet,
    /// A replica's local decision, such as ignoring a message or taking a checkpoint.
    Decision,
    /// Progress of an op from prepare to execution.
    Replication,
    ViewChange,
    /// Log repair, state transfer or rebuilding after a wipe.
    Repair,
    /// Client requests, replies, sessions and logins.
    Client,
    /// An action, injected fault, crash or restart.
    Fault,
    /// A failed assertion or violated invariant.
    Violation,
    Timer,
}

#[must_use]
pub fn class_of(kind: &EventKind) -> EventClass {
    match kind {
        EventKind::Sent { .. } | EventKind::Ended { .. } => EventClass::Packet,
        EventKind::Noted { note: event, .. } => class_of_protocol_event(event),
        EventKind::Acted(_)
        | EventKind::Skipped(_)
        | EventKind::Crashed { .. }
        | EventKind::Stopped { .. }
        | EventKind::Restarted { .. } => EventClass::Fault,
        EventKind::Requested { .. } | EventKind::Replied { .. } | EventKind::SessionLost { .. } => {
            EventClass::Client
        }
        EventKind::Violated(_) => EventClass::Violation,
    }
}

fn class_of_protocol_event(event: &ProtocolEvent) -> EventClass {
    match event {
        ProtocolEvent::Hosting(
            HostEvent::SyncFailed | HostEvent::ReadFailed | HostEvent::NoRoom { .. },
        ) => EventClass::Fault,
        ProtocolEvent::MessageIgnored { .. }
        | ProtocolEvent::Hosting(_)
        | ProtocolEvent::SuperblockDurable { .. } => EventClass::Decision,
        ProtocolEvent::RequestDropped { .. }
        | ProtocolEvent::RequestQueued { .. }
        | ProtocolEvent::ReadLocally { .. }
        | ProtocolEvent::RequestRejected { .. }
        | ProtocolEvent::ReplyRepeated { .. }
        | ProtocolEvent::SessionOpened { .. }
        | ProtocolEvent::SessionEvicted { .. }
        | ProtocolEvent::LoginJudged(_) => EventClass::Client,
        ProtocolEvent::Prepared { .. }
        | ProtocolEvent::Appended { .. }
        | ProtocolEvent::Journaled { .. }
        | ProtocolEvent::Acked { .. }
        | ProtocolEvent::AckCounted { .. }
        | ProtocolEvent::CommitAdvanced { .. }
        | ProtocolEvent::Executed { .. } => EventClass::Replication,
        ProtocolEvent::Filled { repair: true, .. } => EventClass::Repair,
        ProtocolEvent::Filled { repair: false, .. } => EventClass::Replication,
        ProtocolEvent::LeaveVoted { .. }
        | ProtocolEvent::VoteWithdrawn { .. }
        | ProtocolEvent::LeaveCounted { .. }
        | ProtocolEvent::ViewEntered { .. }
        | ProtocolEvent::Merged { .. }
        | ProtocolEvent::OpDecided { .. }
        | ProtocolEvent::ViewStarted { .. }
        | ProtocolEvent::BecameNormal { .. }
        | ProtocolEvent::LogAdopted { .. }
        | ProtocolEvent::EntryDropped { .. }
        | ProtocolEvent::Probed { .. }
        | ProtocolEvent::ProbeAnswered { .. }
        | ProtocolEvent::PrimaryStalled { .. }
        | ProtocolEvent::StepDownRefused { .. }
        | ProtocolEvent::Abdicated { .. }
        | ProtocolEvent::VoteVoid { .. }
        | ProtocolEvent::Forfeited { .. }
        | ProtocolEvent::HandoverPrepared { .. }
        | ProtocolEvent::ConfigurationEntered { .. }
        | ProtocolEvent::TrustRegained { .. } => EventClass::ViewChange,
        ProtocolEvent::WrittenAgain { .. }
        | ProtocolEvent::Proven { .. }
        | ProtocolEvent::RepairRequested { .. }
        | ProtocolEvent::RepairServed { .. } => EventClass::Repair,
        ProtocolEvent::LifeRecorded { .. }
        | ProtocolEvent::RebuildAimed { .. }
        | ProtocolEvent::Rebuilt { .. } => EventClass::Repair,
        ProtocolEvent::State(event) => class_of_checkpoint_event(event),
        ProtocolEvent::Booted { .. }
        | ProtocolEvent::RebuildBegan { .. }
        | ProtocolEvent::Mutated { .. } => EventClass::Fault,
        ProtocolEvent::TimerFired { .. } => EventClass::Timer,
        ProtocolEvent::RuleBroken { .. } => EventClass::Violation,
    }
}

fn class_of_checkpoint_event(event: &SnapshotEvent) -> EventClass {
    match event {
        SnapshotEvent::SnapshotTaken { .. }
        | SnapshotEvent::SnapshotWritten { .. }
        | SnapshotEvent::Checkpointed { .. }
        | SnapshotEvent::AckWithheld { .. } => EventClass::Decision,
        SnapshotEvent::StateUnreadable { .. }
        | SnapshotEvent::TransferStarted { .. }
        | SnapshotEvent::TransferPinned { .. }
        | SnapshotEvent::TransferChunk { .. }
        | SnapshotEvent::TransferServed { .. }
        | SnapshotEvent::TransferAbandoned { .. }
        | SnapshotEvent::TransferFinished { .. } => EventClass::Repair,
    }
}

/// Whether an event is bookkeeping: a primary's ack to itself, an ack that came after the commit, or
/// a script's expectation.
pub(crate) fn is_routine(kind: &EventKind) -> bool {
    match kind {
        EventKind::Noted { replica, note, .. } => match note {
            ProtocolEvent::Acked { to: other, .. }
            | ProtocolEvent::AckCounted { from: other, .. } => other == replica,
            ProtocolEvent::MessageIgnored { reason, .. } => {
                matches!(reason, Ignored::StaleAck { .. })
            }
            _ => false,
        },
        EventKind::Acted(act) => matches!(act.action.verb, Verb::Expect(..) | Verb::Never(..)),
        _ => false,
    }
}

/// Whether an action belongs on the timeline. Crashes and restarts have their own events instead.
fn is_major_action(sourced: &SourcedAction) -> bool {
    let verb = sourced.action.verb;
    match (verb, verb.effect()) {
        (Verb::Crash(_) | Verb::Kill(_) | Verb::Restart(_) | Verb::Load(_) | Verb::Set(..), _) => {
            false
        }
        // Random clogs and clock skew are so frequent that they would clutter the timeline.
        (Verb::Clog(..) | Verb::Skew(..), _) => sourced.by != Actor::Nemesis,
        (_, effect) => !matches!(effect, Effect::Packet | Effect::Request | Effect::Asserts),
    }
}

/// Whether an event is important enough to show on the timeline and announce to screen readers.
#[must_use]
pub(crate) fn is_major(kind: &EventKind) -> bool {
    match kind {
        EventKind::Crashed { .. }
        | EventKind::Stopped { .. }
        | EventKind::Restarted { .. }
        | EventKind::Violated(_) => true,
        EventKind::Acted(sourced) => is_major_action(sourced),
        EventKind::Noted { note: event, .. } => matches!(
            event,
            ProtocolEvent::ViewEntered { .. }
                | ProtocolEvent::ViewStarted { .. }
                | ProtocolEvent::RuleBroken { .. }
                | ProtocolEvent::Rebuilt { .. }
                | ProtocolEvent::HandoverPrepared { .. }
                | ProtocolEvent::ConfigurationEntered { .. }
                | ProtocolEvent::State(SnapshotEvent::TransferFinished { .. })
        ),
        EventKind::Sent { .. }
        | EventKind::Ended { .. }
        | EventKind::Skipped(_)
        | EventKind::Requested { .. }
        | EventKind::Replied { .. }
        | EventKind::SessionLost { .. } => false,
    }
}
