//! How far each scripted request has come. Only a run that records every event follows this.

use serde::Serialize;
use vsr::events::protocol::{ProtocolEvent, SnapshotEvent, TransferCause};
use vsr::ids::{Checksum, Op, ReplicaId, RequestNumber};

use super::{RequestState, RequestTracker, TrackedRequest};
use crate::trace::moment::checksum_in;
use crate::trace::{Event, EventKind};

/// The last thing that happened to a scripted request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum WriteStage {
    /// At its client, which has no session yet or awaits another reply.
    Queued,
    #[default]
    Sent,
    Stored,
    Truncated,
    /// Sent again after a truncation, or prepared a second time.
    Retried,
    Acknowledged,
    Lost,
    Unknown,
}

/// A log entry that a primary made of a request.
#[derive(Clone, Copy, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct PreparedEntry {
    pub(crate) op: Op,
    pub(crate) checksum: Checksum,
    pub(crate) primary: ReplicaId,
    #[serde(skip)]
    fate: Fate,
}

/// What became of an entry in the log of the primary that prepared it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fate {
    Kept,
    /// Another replica has executed a different entry at its op.
    Overtaken,
    Truncated,
    /// A state transfer discarded it in this event, which names no entries.
    Discarded(u64),
}

impl PreparedEntry {
    /// Whether the primary that prepared it has dropped it.
    pub(crate) fn is_truncated(&self) -> bool {
        matches!(self.fate, Fate::Truncated | Fate::Discarded(_))
    }

    /// Returns whether the event removes it from that log.
    fn follow(&mut self, number: u64, replica: ReplicaId, note: &ProtocolEvent) -> bool {
        let skipped_to = match *note {
            ProtocolEvent::State(
                SnapshotEvent::TransferFinished { op, .. }
                | SnapshotEvent::TransferStarted {
                    cause: TransferCause::LogAhead { checkpoint: op, .. },
                    ..
                },
            ) if replica == self.primary => op,
            _ => Op(0),
        };
        self.fate = match (self.fate, note) {
            (Fate::Kept, ProtocolEvent::Executed { prepare, .. })
                if prepare.header.op == self.op && prepare.header.checksum != self.checksum =>
            {
                Fate::Overtaken
            }
            (_, ProtocolEvent::EntryDropped { checksum, .. })
                if (replica, *checksum) == (self.primary, self.checksum) =>
            {
                Fate::Truncated
            }
            (Fate::Overtaken, _) if skipped_to >= self.op => Fate::Discarded(number),
            _ => return false,
        };
        self.fate != Fate::Overtaken
    }
}

#[derive(Debug, Default)]
pub(crate) struct Progress {
    stage: WriteStage,
    /// Its session and number, once it is sent.
    identity: Option<(Op, RequestNumber)>,
    pub(crate) attempts: u32,
    /// Oldest first.
    pub(crate) entries: Vec<PreparedEntry>,
    /// The number of the event that showed it to be lost.
    pub(crate) lost_in: Option<u64>,
}

impl RequestTracker {
    /// Call it after [`Self::observe`].
    pub(crate) fn follow(&mut self, event: &Event) {
        if matches!(event.kind, EventKind::Sent { .. } | EventKind::Ended { .. }) {
            return;
        }
        for request in &mut self.requests {
            if let EventKind::Noted {
                replica,
                group,
                ref note,
            } = event.kind
                && group == request.group
            {
                let mut is_latest_removed = false;
                for entry in &mut request.progress.entries {
                    is_latest_removed = entry.follow(event.number, replica, note);
                }
                if is_latest_removed {
                    request.progress.stage = WriteStage::Truncated;
                }
            }
            match request.state {
                RequestState::Pending if request.is_sent && event.concerns(request.group) => {
                    request.follow(&event.kind)
                }
                RequestState::Lost => _ = request.progress.lost_in.get_or_insert(event.number),
                _ => {}
            }
        }
    }
}

impl TrackedRequest {
    fn follow(&mut self, event: &EventKind) {
        let progress = &mut self.progress;
        match *event {
            EventKind::Requested {
                client,
                session,
                request,
                attempts,
                ..
            } if client == self.client => {
                (progress.identity, progress.attempts) = (Some((session, request)), attempts + 1);
                if progress.stage == WriteStage::Truncated {
                    progress.stage = WriteStage::Retried;
                }
            }
            EventKind::Noted {
                replica,
                note:
                    ProtocolEvent::Prepared {
                        op,
                        checksum,
                        client,
                    },
                ..
            } if client == self.client => {
                progress.stage = match progress.entries.is_empty() {
                    true => WriteStage::Stored,
                    false => WriteStage::Retried,
                };
                progress.entries.push(PreparedEntry {
                    op,
                    checksum,
                    primary: replica,
                    fate: Fate::Kept,
                });
            }
            _ => {}
        }
    }

    /// `state` is [`Simulator::write_state`](crate::sim::Simulator::write_state), which also looks at the disks.
    pub(crate) fn stage(&self, state: RequestState) -> WriteStage {
        match state {
            RequestState::Pending if self.is_sent => self.progress.stage,
            RequestState::Pending => WriteStage::Queued,
            RequestState::Acknowledged => WriteStage::Acknowledged,
            RequestState::Lost => WriteStage::Lost,
            RequestState::Unknown => WriteStage::Unknown,
        }
    }

    /// Its entry that a state transfer discarded in this event.
    pub(crate) fn discarded_in(&self, event: &Event) -> Option<&PreparedEntry> {
        self.progress
            .entries
            .iter()
            .find(|it| it.fate == Fate::Discarded(event.number))
    }

    /// Whether an event sends or answers this request, or is about an entry that was made of it.
    pub(crate) fn is_subject_of(&self, event: &Event) -> bool {
        let (client, identity) = match &event.kind {
            _ if !event.concerns(self.group) || event.tick < self.tick => return false,
            EventKind::Requested {
                client,
                session,
                request,
                ..
            } => (*client, (*session, *request)),
            EventKind::Replied { client, reply, .. } => (*client, (reply.session, reply.request)),
            _ => {
                return self
                    .progress
                    .entries
                    .iter()
                    .any(|it| Some(it.checksum) == checksum_in(event));
            }
        };
        client == self.client && self.progress.identity == Some(identity)
    }
}
