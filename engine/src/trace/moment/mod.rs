//! Moments: the events that tell what happened, as typed values and in plain words.
//!
//! A moment is derived from a retained event when somebody asks for it, so a run stores nothing for it. Milestones,
//! the facts of an outage and the lines of a history are selections of moments, and share their kinds.

mod compared;
mod kind;
#[cfg(test)]
mod tests;
mod title;
mod wording;

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::events::protocol::{EnterCause, ProtocolEvent};
use vsr::events::reason::MergeOutcome;
use vsr::ids::{Checksum, ClientId, GroupId, Op, ReplicaId, RequestNumber, Tick, View};
use vsr::message::Message;

use super::event::{Actor, Event, EventKind};
use super::milestones::MilestoneKind;
use super::text::{Context, Row};
pub(crate) use compared::{Compared, Counted, refusal_label};
pub(crate) use kind::MomentKind;

/// One thing that happened.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Moment {
    /// The event's number.
    pub(crate) number: u64,
    pub(crate) tick: Tick,
    /// The step within the tick, or zero for the end of the tick.
    pub(crate) step: u32,
    pub(crate) kind: MomentKind,
    pub(crate) milestone: Option<MilestoneKind>,
    /// `None` if it affects all groups.
    pub(crate) group: Option<GroupId>,
    /// The replica that acted.
    pub(crate) replica: Option<ReplicaId>,
    /// The sender, the receiver, or those whose acks or logs were counted.
    pub(crate) others: ReplicaSet,
    pub(crate) client: Option<ClientId>,
    pub(crate) request: Option<RequestNumber>,
    /// For a whole log, its head.
    pub(crate) op: Option<Op>,
    /// The other ops that it is about: the rest of a repair, or the commit number of a new log.
    pub(crate) more_ops: Vec<Op>,
    pub(crate) checksum: Option<Checksum>,
    pub(crate) view: Option<View>,
    /// The view of the log in a DoViewChange.
    pub(crate) log_view: Option<View>,
    /// The message, if a user wrote it.
    pub(crate) word: Option<String>,
    /// The source of an action, or of a scripted request.
    pub(crate) by: Option<Actor>,
    /// An action, in script syntax.
    pub(crate) act: Option<String>,
    /// The ticks for which a client waited for its reply.
    pub(crate) latency: Option<u64>,
    pub(crate) compared: Option<Compared>,
    /// A few words, without a full stop.
    pub(crate) title: String,
    /// A sentence, with the reason.
    pub(crate) text: String,
    /// What `title` says of the row's replica or client.
    #[serde(skip)]
    pub(crate) predicate: String,
    /// The event's row, with the words of `text`.
    #[serde(skip)]
    pub(crate) row: Row,
}

impl Moment {
    /// It has no words until [`Self::describe`], so that the caller can first add what only the run knows.
    pub(crate) fn new(row: Row, context: &Context) -> Self {
        let event = &context.events[context.place];
        let mut moment = Self {
            number: row.number,
            tick: row.tick,
            step: row.step,
            kind: MomentKind::of(&event.kind).unwrap_or(MomentKind::Other),
            milestone: None,
            group: row.group,
            replica: row.replica,
            others: ReplicaSet::NONE,
            client: row.client,
            request: None,
            op: row.op,
            more_ops: more_ops(&event.kind),
            checksum: checksum_in(event),
            view: row.view,
            log_view: None,
            word: None,
            by: row.by,
            act: row.act.clone(),
            latency: row.waited_ticks,
            compared: None,
            title: String::new(),
            predicate: String::new(),
            text: String::new(),
            row,
        };
        match &event.kind {
            EventKind::Noted {
                replica,
                group,
                note,
            } => moment.read_decision((*replica, *group), note, context),
            EventKind::Sent { frame, .. } => {
                moment.others = frame.to.replica().into_iter().collect();
                if let Message::DoViewChange(log) = &frame.message {
                    moment.log_view = Some(log.log_view);
                }
            }
            EventKind::Ended { to, .. } => moment.others = to.replica().into_iter().collect(),
            EventKind::Requested { to, request, .. } => {
                (moment.others, moment.request) = (ReplicaSet::one(*to), Some(*request));
            }
            EventKind::Replied { reply, .. } => moment.request = Some(reply.request),
            _ => {}
        }
        moment
    }

    fn read_decision(
        &mut self,
        (replica, group): (ReplicaId, GroupId),
        note: &ProtocolEvent,
        context: &Context,
    ) {
        use ProtocolEvent as E;
        self.compared = Compared::of(note);
        match *note {
            E::MessageIgnored {
                from: Some(other), ..
            }
            | E::AckCounted { from: other, .. }
            | E::LeaveCounted { from: other, .. }
            | E::RepairRequested { to: other, .. }
            | E::ViewEntered {
                cause: EnterCause::Pulled { by: other, .. },
                ..
            } => self.others = ReplicaSet::one(other),
            E::CommitAdvanced { commit_max } => {
                self.others = context
                    .acked_by(replica, group, commit_max)
                    .into_iter()
                    .collect();
            }
            E::RequestDropped { request, .. }
            | E::RequestQueued { request, .. }
            | E::RequestRejected { request, .. } => {
                self.request = Some(request);
            }
            E::Merged { outcome, .. } => self.op = outcome.head().or(outcome.awaited()),
            E::Executed { ref prepare, .. } => {
                self.request = self.client.map(|_| prepare.header.request_number())
            }
            // The header follows in the Prepare, which is sent at the end of the tick.
            E::Prepared { checksum, .. } => {
                let mut headers = context
                    .events
                    .range(context.place..)
                    .filter_map(Event::header);
                if let Some(header) = headers.find(|it| it.checksum == checksum) {
                    (self.view, self.request) = (Some(header.view), Some(header.request_number()));
                }
            }
            _ => {}
        }
    }
}

fn more_ops(event: &EventKind) -> Vec<Op> {
    use ProtocolEvent as E;
    /// Of a longer range, only the ends are listed.
    const RANGE_MAX: u64 = 8;
    let EventKind::Noted { note, .. } = event else {
        return Vec::new();
    };
    match *note {
        E::RepairRequested { from, through, .. } | E::RepairServed { from, through, .. } => {
            match through.0.saturating_sub(from.0) {
                ..RANGE_MAX => (from.0 + 1..=through.0).map(Op).collect(),
                _ => vec![through],
            }
        }
        E::ViewStarted { commit_max, .. }
        | E::Merged {
            outcome: MergeOutcome::Chosen { commit_max, .. },
            ..
        } => vec![commit_max],
        _ => Vec::new(),
    }
}

/// The checksum of the entry that an event is about.
pub(crate) fn checksum_in(event: &Event) -> Option<Checksum> {
    use ProtocolEvent as E;
    match &event.kind {
        EventKind::Noted {
            note:
                E::Prepared { checksum, .. }
                | E::HandoverPrepared { checksum, .. }
                | E::Appended { checksum, .. }
                | E::Filled { checksum, .. }
                | E::Journaled { checksum, .. }
                | E::EntryDropped { checksum, .. },
            ..
        } => Some(*checksum),
        EventKind::Replied { reply, .. } => Some(reply.checksum),
        _ => event.header().map(|it| it.checksum),
    }
}
