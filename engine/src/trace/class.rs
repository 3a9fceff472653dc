//! Categorises events for the page, and selects the major ones that the timeline shows and screen
//! readers announce.

use serde::Serialize;

use super::event::{Act, Actor, EventKind};
use crate::scenario::Verb;
use crate::vsr::events::host_note::HostNote;
use crate::vsr::events::note::{Note, StateNote};

/// An event's category, for filtering and colouring the event log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Class {
    /// A packet was sent, delivered or dropped.
    Packet,
    /// A replica's local decision, such as ignoring a message, or a superblock or checkpoint
    /// update.
    Decision,
    /// Progress of an op from prepare to execution.
    Replication,
    /// A step of a view change.
    ViewChange,
    /// Log repair, state transfer or rebuilding after a wipe.
    Repair,
    /// Client requests, replies, sessions and logins.
    Client,
    /// An action, injected fault, crash or restart.
    Fault,
    /// A failed assertion or violated invariant.
    Violation,
    /// A timer fired.
    Timer,
}

#[must_use]
pub fn class_of(kind: &EventKind) -> Class {
    match kind {
        EventKind::Sent { .. } | EventKind::Ended { .. } => Class::Packet,
        EventKind::Noted { note, .. } => class_of_note(note),
        EventKind::Acted(_)
        | EventKind::Skipped(_)
        | EventKind::Crashed { .. }
        | EventKind::Stopped { .. }
        | EventKind::Restarted { .. } => Class::Fault,
        EventKind::Requested { .. } | EventKind::Replied { .. } | EventKind::SessionLost { .. } => {
            Class::Client
        }
        EventKind::Violated(_) => Class::Violation,
    }
}

fn class_of_note(note: &Note) -> Class {
    match note {
        Note::Hosting(HostNote::SyncFailed | HostNote::ReadFailed | HostNote::NoRoom { .. }) => {
            Class::Fault
        }
        Note::MessageIgnored { .. } | Note::Hosting(_) | Note::SuperblockDurable { .. } => {
            Class::Decision
        }
        Note::RequestDropped { .. }
        | Note::RequestRejected { .. }
        | Note::ReplyRepeated { .. }
        | Note::SessionOpened { .. }
        | Note::SessionEvicted { .. }
        | Note::LoginJudged(_) => Class::Client,
        Note::Prepared { .. }
        | Note::Appended { .. }
        | Note::Journaled { .. }
        | Note::Acked { .. }
        | Note::AckCounted { .. }
        | Note::CommitAdvanced { .. }
        | Note::Executed { .. } => Class::Replication,
        Note::Filled { repair, .. } => {
            if *repair {
                Class::Repair
            } else {
                Class::Replication
            }
        }
        Note::LeaveVoted { .. }
        | Note::VoteWithdrawn { .. }
        | Note::LeaveCounted { .. }
        | Note::ViewEntered { .. }
        | Note::Merged { .. }
        | Note::OpDecided { .. }
        | Note::ViewStarted { .. }
        | Note::BecameNormal { .. }
        | Note::LogAdopted { .. }
        | Note::EntryDropped { .. }
        | Note::Probed { .. }
        | Note::ProbeAnswered { .. }
        | Note::Abdicated { .. }
        | Note::VoteVoid { .. }
        | Note::Forfeited { .. }
        | Note::TrustRegained { .. } => Class::ViewChange,
        Note::WrittenAgain { .. }
        | Note::Proven { .. }
        | Note::RepairRequested { .. }
        | Note::RepairServed { .. } => Class::Repair,
        Note::LifeRecorded { .. } | Note::RebuildAimed { .. } | Note::Rebuilt { .. } => {
            Class::Repair
        }
        Note::State(note) => class_of_state(note),
        Note::Booted { .. } | Note::RebuildBegan { .. } | Note::Mutated { .. } => Class::Fault,
        Note::TimerFired { .. } => Class::Timer,
        Note::RuleBroken { .. } => Class::Violation,
    }
}

fn class_of_state(note: &StateNote) -> Class {
    match note {
        StateNote::SnapshotTaken { .. }
        | StateNote::SnapshotWritten { .. }
        | StateNote::Checkpointed { .. }
        | StateNote::AckWithheld { .. } => Class::Decision,
        StateNote::StateUnreadable { .. }
        | StateNote::TransferStarted { .. }
        | StateNote::TransferPinned { .. }
        | StateNote::TransferChunk { .. }
        | StateNote::TransferServed { .. }
        | StateNote::TransferAbandoned { .. }
        | StateNote::TransferFinished { .. } => Class::Repair,
    }
}

/// Whether an action belongs on the timeline. Crash and restart actions do not, because each
/// produces its own event.
fn is_big_act(act: &Act) -> bool {
    match act.action.verb {
        // Random clogs occur in most ticks and random clock skew is always present, so both would
        // only clutter the timeline.
        Verb::Clog(..) | Verb::Skew(..) => act.by != Actor::Nemesis,
        Verb::Crash(_)
        | Verb::Restart(_)
        | Verb::Delay(..)
        | Verb::DelayExactly(..)
        | Verb::Filter(..)
        | Verb::Drop(_)
        | Verb::Dup(_)
        | Verb::Deliver(_)
        | Verb::Write(..)
        | Verb::Enqueue(_)
        | Verb::Send(..)
        | Verb::ReadBack(_)
        | Verb::Read(..)
        | Verb::Warm(_)
        | Verb::Load(_)
        | Verb::Set(..)
        | Verb::Expect(..)
        | Verb::Never(..)
        | Verb::Create(_)
        | Verb::Delete(_) => false,
        Verb::Boot(..)
        | Verb::Pause(_)
        | Verb::Resume(_)
        | Verb::Cut(_)
        | Verb::Mute(_)
        | Verb::Join(_)
        | Verb::Heal
        | Verb::Hold(..)
        | Verb::Release(_)
        | Verb::Profile(_)
        | Verb::Luck(_)
        | Verb::Reseed(..)
        | Verb::Pick(..)
        | Verb::Settle
        | Verb::EndStory
        | Verb::Corrupt(..)
        | Verb::CorruptSnapshot(_)
        | Verb::CorruptSuperblock(..)
        | Verb::Punch(..)
        | Verb::Misdirect(..)
        | Verb::Tear(_)
        | Verb::Wipe(_)
        | Verb::Lie(..)
        | Verb::Slow(..)
        | Verb::FailSync(_)
        | Verb::FailRead(_)
        | Verb::Fill(..)
        | Verb::Mutate(..) => true,
    }
}

/// Whether an event is important enough to show on the timeline and announce to screen readers.
#[must_use]
pub fn is_big(kind: &EventKind) -> bool {
    match kind {
        EventKind::Crashed { .. }
        | EventKind::Stopped { .. }
        | EventKind::Restarted { .. }
        | EventKind::Violated(_) => true,
        EventKind::Acted(act) => is_big_act(act),
        EventKind::Noted { note, .. } => matches!(
            note,
            Note::ViewEntered { .. }
                | Note::ViewStarted { .. }
                | Note::RuleBroken { .. }
                | Note::Rebuilt { .. }
                | Note::State(StateNote::TransferFinished { .. })
        ),
        EventKind::Sent { .. }
        | EventKind::Ended { .. }
        | EventKind::Skipped(_)
        | EventKind::Requested { .. }
        | EventKind::Replied { .. }
        | EventKind::SessionLost { .. } => false,
    }
}
