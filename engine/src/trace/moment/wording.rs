//! A moment's sentence, which is the event log's unless that lists protocol fields or counts ticks.

use vsr::events::protocol::ProtocolEvent;

use super::{Moment, MomentKind};
use crate::scenario::duration::duration_text;
use crate::trace::event::EventKind;
use crate::trace::labels::{self, capitalised, count};
use crate::trace::text::reasons::leave_cause_in;
use crate::trace::text::reply_text;
use crate::trace::{Context, describe_action};

impl Moment {
    pub(crate) fn describe(&mut self, context: &Context) {
        let event = &context.events[context.place].kind;
        let logged = std::mem::take(&mut self.row.text);
        let plain = self.plain_text(event, context.replica_count);
        let plain = plain.unwrap_or(logged);
        self.row.text = self.brief_text(context).unwrap_or_else(|| plain.clone());
        self.title = capitalised(self.row.sentence());
        self.predicate = std::mem::replace(&mut self.row.text, plain);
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
    pub(super) fn request_name(&self) -> String {
        match (&self.word, self.request) {
            (Some(word), _) => format!("“{word}”"),
            (None, Some(request)) => labels::request(request),
            (None, None) => "a request".into(),
        }
    }

    pub(super) fn entry_name(&self) -> String {
        let op = self.op.unwrap_or_default();
        match &self.word {
            Some(word) => format!("“{word}” (op {op})"),
            None => format!("op {op}"),
        }
    }

    fn plain_text(&self, event: &EventKind, replica_count: u8) -> Option<String> {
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
            EventKind::Replied {
                group,
                reply,
                view,
                latency_ticks,
                ..
            } => reply_text(*group, reply, *view, &duration_text(*latency_ticks)),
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
}
