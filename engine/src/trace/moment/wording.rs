//! A moment's title and sentence. The sentence is the event log's, unless that lists protocol fields or counts ticks.

use super::{Compared, Moment, MomentKind};
use crate::ids::{Op, Process};
use crate::scenario::duration::duration_text;
use crate::trace::event::EventKind;
use crate::trace::labels::{self, capitalised, count};
use crate::trace::text::reasons::leave_cause_in;
use crate::trace::{action_summary, describe_action};
use crate::vsr::events::protocol::ProtocolEvent;

impl Moment {
    pub(crate) fn describe(&mut self, event: &EventKind, replica_count: u8) {
        let logged = std::mem::take(&mut self.row.text);
        let plain = self
            .plain_text(event, &logged, replica_count)
            .unwrap_or(logged);
        let first_clause = || {
            plain
                .split([':', ';'])
                .next()
                .unwrap_or_default()
                .to_owned()
        };
        self.row.text = self.brief_text(event).unwrap_or_else(first_clause);
        self.title = capitalised(self.row.sentence());
        self.row.text = plain;
        self.text = capitalised(self.row.sentence());
        if let EventKind::Violated(violation) = event {
            self.title = format!("Invariant {} is violated", violation.property);
            self.text = capitalised(violation.text.to_string());
        }
        if !self.text.ends_with('.') {
            self.text.push('.');
        }
    }

    /// The user's word, or else the number of the request.
    fn request_name(&self) -> String {
        match (&self.word, self.request) {
            (Some(word), _) => format!("“{word}”"),
            (None, Some(request)) => labels::request(request),
            (None, None) => "a request".into(),
        }
    }

    fn entry_name(&self) -> String {
        let op = self.op.unwrap_or_default();
        match &self.word {
            Some(word) => format!("“{word}” (op {op})"),
            None => format!("op {op}"),
        }
    }

    fn plain_text(&self, event: &EventKind, logged: &str, replica_count: u8) -> Option<String> {
        let (op, view) = (self.op.unwrap_or_default(), self.view.unwrap_or_default());
        Some(match event {
            EventKind::Sent { .. } if self.kind == MomentKind::LogSent => {
                format!(
                    "sent its log, which ends at op {op}, to {}, the primary of view {view}",
                    self.others
                )
            }
            EventKind::Sent { frame, .. } => {
                format!(
                    "sent {} to {}",
                    frame.message.own_type().name(),
                    labels::process(frame.to)
                )
            }
            EventKind::Ended { from, .. } if self.kind == MomentKind::Other => format!(
                "received it from {}, and had nothing to decide",
                labels::process(*from)
            ),
            EventKind::Acted(act) => describe_action(act.action),
            EventKind::Replied { latency_ticks, .. } => logged.replacen(
                &labels::ticks(*latency_ticks),
                &duration_text(*latency_ticks),
                1,
            ),
            EventKind::Noted { note, .. } => match *note {
                ProtocolEvent::LeaveVoted { cause, .. } => {
                    let cause = leave_cause_in(duration_text, view, cause, replica_count);
                    format!("voted to leave view {view}: {cause}")
                }
                ProtocolEvent::Executed { effect: true, .. } => {
                    format!("executed {}", self.entry_name())
                }
                ProtocolEvent::Prepared { .. } if self.word.is_some() => {
                    format!("prepared {} as op {op}", self.request_name())
                }
                ProtocolEvent::Booted { .. } => {
                    format!("recovered from disk in view {view}: its log ends at op {op}")
                }
                ProtocolEvent::OpDecided {
                    kept: false, nacks, ..
                } => {
                    let replicas = count(nacks.into(), "replica");
                    format!("ended the new log before op {op}: {replicas} reported never acking it")
                }
                _ => return None,
            },
            _ => return None,
        })
    }

    /// `None` if the first clause of the sentence will do.
    fn brief_text(&self, event: &EventKind) -> Option<String> {
        use MomentKind::*;
        let (view, others) = (self.view.unwrap_or_default(), self.others);
        Some(match (self.kind, event) {
            (_, EventKind::Acted(act)) => action_summary(act.action),
            (
                PacketLost,
                EventKind::Ended {
                    to: Process::Replica(_),
                    kind,
                    ..
                },
            ) => {
                format!("could not deliver a {} to {others}", kind.name())
            }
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
            (Ack | Vote | Logs, _) => {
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
            (Configuration, _)
                if view
                    .members(crate::ids::REPLICAS_MAX)
                    .contains(self.replica?) =>
            {
                format!("entered configuration {}", view.configuration())
            }
            _ => return None,
        })
    }
}
