//! A moment's title, from the fields of its event. It is never cut out of the sentence, which may quote a user's words.

use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};
use vsr::ids::Op;

use super::{Compared, Moment, MomentKind};
use crate::trace::event::EventKind;
use crate::trace::text::is_reworded;
use crate::trace::text::reasons::sender;
use crate::trace::{Context, action_summary, labels};

impl Moment {
    /// `None` if the whole sentence will do.
    pub(super) fn brief_text(&self, context: &Context) -> Option<String> {
        use MomentKind::*;
        let event = &context.events[context.place].kind;
        let (view, others) = (self.view.unwrap_or_default(), self.others);
        Some(match (self.kind, event) {
            (_, EventKind::Acted(act)) => action_summary(act.action),
            (PacketLost, EventKind::Ended { to, kind, .. }) => {
                format!(
                    "could not deliver a {} to {}",
                    kind.name(),
                    labels::process(*to)
                )
            }
            (_, EventKind::Stopped { wait_ticks: 0, .. }) => "was killed".into(),
            (Kill, _) => "exited".into(),
            (SessionLost, _) => "lost its session".into(),
            (Crash, _) => "crashed".into(),
            (Restart, _) => "restarted".into(),
            (Request, _) => format!("sent {} to {others}", self.request_name()),
            (Retry, _) => format!("retried {} at {others}", self.request_name()),
            (Reply, _) => format!("got the reply to {}", self.request_name()),
            (Prepared, _) if self.word.is_some() => {
                format!("made {} op {}", self.request_name(), self.op?)
            }
            (Stored, _) => format!("stored {}", self.entry_name()),
            (Truncation, _) if self.checksum.is_some() => {
                format!("truncated {}", self.entry_name())
            }
            (Ack | Vote | Logs, _) if self.compared.is_some() => {
                let tally = self.compared.as_ref().map(Compared::label)?;
                match self.op {
                    Some(op @ Op(1..)) => format!("counted {tally} for op {op}"),
                    _ => format!("counted {tally}"),
                }
            }
            (Commit, _) if self.milestone.is_some() => format!("committed in view {view}"),
            (Abdication, _) => format!("gave up view {view}"),
            (Timeout, _) => format!("voted for view {}", view.next()),
            (ViewChange, _) => "began the view change".into(),
            (LogSent, _) => "sent its log".into(),
            (Merge, _) => "chose the new log".into(),
            (StartView, _) => format!("became primary of view {view}"),
            (Joined, _) => format!("joined view {view}"),
            (Configuration, _) if view.members(vsr::ids::REPLICAS_MAX).contains(self.replica?) => {
                format!("entered configuration {}", view.configuration())
            }
            (Commit, _) => format!("committed op {}", self.op?),
            (_, EventKind::Noted { note, .. }) if !is_reworded(context) => {
                return self.decision_title(note, context);
            }
            _ => return None,
        })
    }

    /// What a replica did, without the reason or the details that its sentence adds.
    fn decision_title(&self, note: &ProtocolEvent, context: &Context) -> Option<String> {
        use ProtocolEvent as E;
        let (op, view) = (self.op.unwrap_or_default(), self.view.unwrap_or_default());
        let request = |verb: &str, request, client| {
            format!("{verb} {} from C{client}", labels::request(request))
        };
        Some(match *note {
            E::MessageIgnored { from, .. } => {
                let message = context.message_type(&context.events[context.place])?;
                format!("ignored {} {}", sender(from), message.name())
            }
            E::RequestDropped {
                client,
                request: number,
                ..
            } => request("dropped", number, client),
            E::RequestRejected {
                client,
                request: number,
                ..
            } => request("rejected", number, client),
            E::RequestQueued {
                client,
                request: number,
                ahead,
                ..
            } => {
                format!(
                    "{} in place {}",
                    request("queued", number, client),
                    ahead + 1
                )
            }
            E::HandoverPrepared { first, .. } => {
                format!("prepared op {op}, {}", labels::handover(first))
            }
            E::ConfigurationEntered { .. } => "became a spare".into(),
            E::Acked { to, .. } => format!("acked op {op} to R{to}"),
            E::Executed { effect: false, .. } => format!("executed op {op} as a no-op"),
            E::SessionEvicted { client, session } => {
                format!("evicted C{client}'s session {session}")
            }
            E::VoteWithdrawn { .. } => format!("withdrew its vote to leave view {view}"),
            E::Merged { .. } => format!("cannot choose the log for view {view}"),
            E::OpDecided { kept: true, .. } => format!("kept op {op} in the new view"),
            E::OpDecided { .. } => format!("ended the new log before op {op}"),
            E::LogAdopted { .. } => {
                format!(
                    "adopted R{}'s log for view {view}",
                    view.primary(context.replica_count)
                )
            }
            E::PrimaryStalled { .. } => format!("timed out as the primary of view {view}"),
            E::Probed { .. } => "probed for the current view".into(),
            E::ProbeAnswered { to, .. } => format!("sent R{to} the current view"),
            E::WrittenAgain { .. } => format!("rewrote op {op}"),
            E::RepairServed {
                to, from, through, ..
            } => {
                format!(
                    "served R{to}'s repair request for {}",
                    labels::ops(from, through)
                )
            }
            E::SuperblockDurable { .. } => "persisted its superblock".into(),
            E::Booted { .. } => format!("recovered from disk in view {view}"),
            E::RebuildBegan { .. } => "started with a wiped disk".into(),
            E::LifeRecorded { of, incarnation } => {
                format!("recorded incarnation {incarnation} of R{of}")
            }
            E::VoteVoid { of, voted, .. } => {
                format!("discarded the DoViewChange from R{of}'s incarnation {voted}")
            }
            E::RuleBroken { .. } => "halted on a failed assertion".into(),
            E::ReadLocally { client, .. } => {
                format!("served C{client} a local read of its state at op {op}")
            }
            E::Mutated { mutation } if mutation.is_of_clients() => {
                format!("A client skipped disabled rule {}", mutation.name())
            }
            E::Mutated { mutation } => format!("skipped disabled rule {}", mutation.name()),
            E::State(ref event) => return snapshot_title(event),
            _ => return None,
        })
    }
}

fn snapshot_title(event: &SnapshotEvent) -> Option<String> {
    use SnapshotEvent::*;
    Some(match *event {
        SnapshotTaken { op, .. } => format!("took a snapshot at op {op}"),
        SnapshotWritten { op, .. } => format!("wrote the snapshot at op {op}"),
        Checkpointed { op, .. } => format!("completed the checkpoint at op {op}"),
        AckWithheld { op, .. } => format!("withheld its ack for op {op}"),
        StateUnreadable { checkpoint } => format!("cannot read its snapshot at op {checkpoint}"),
        TransferStarted { wanted, .. } => {
            format!("started state transfer for op {wanted} or later")
        }
        TransferPinned { op, from, .. } => {
            format!("is fetching the snapshot at op {op} from R{from}")
        }
        TransferChunk { op, index, .. } => {
            format!("received chunk {index} of the snapshot at op {op}")
        }
        TransferAbandoned { op, .. } => {
            format!("abandoned the transfer of the snapshot at op {op}")
        }
        TransferServed { .. } | TransferFinished { .. } => return None,
    })
}
