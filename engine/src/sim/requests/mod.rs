//! Tracks the outcomes of scripted requests, as opposed to background load. It only observes
//! events.

pub(crate) mod progress;

use std::collections::VecDeque;
use std::rc::Rc;

use serde::Serialize;
use vsr::digest::checksum_bytes;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{ClientId, GroupId, Op, ReplicaId, Tick, View};
use vsr::message::{Header, Reply};

use crate::trace::{Actor, EventKind};

const REQUESTS_KEPT: usize = 128;
const VIEWS_KEPT: usize = 64;

/// The outcome so far of a request that a scripted action submitted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum RequestState {
    /// Queued at the client, or sent and not answered.
    Pending,
    /// The client has the reply.
    Acknowledged,
    /// The client has the reply, but a later view dropped or replaced the op.
    Lost,
    /// The session ended before a reply came.
    Unknown,
}

#[derive(Debug)]
pub(crate) struct TrackedRequest {
    /// Counts the scripted requests of a run, from 0.
    pub(crate) id: u32,
    pub(crate) client: ClientId,
    pub(crate) group: GroupId,
    pub(crate) body: Rc<[u8]>,
    pub(crate) tick: Tick,
    pub(crate) by: Option<Actor>,
    pub(crate) state: RequestState,
    pub(crate) reply: Option<(Rc<Reply>, View)>,
    /// The replica that answered a read that bypassed the log, and so has no reply.
    pub(crate) local_replica: Option<ReplicaId>,
    /// The result of such a read.
    pub(crate) local_result: Option<Rc<[u8]>>,
    pub(crate) is_sent: bool,
    /// The number of replies to tracked requests when it was first sent, or until then, when it was queued.
    replies_at_start: u32,
    /// That number before its own reply.
    replies_at_end: Option<u32>,
    pub(crate) progress: progress::Progress,
}

#[derive(Debug)]
struct ViewStart {
    group: GroupId,
    view: View,
    head: Op,
    suffix: Rc<[Rc<Header>]>,
}

#[derive(Debug, Default)]
pub(crate) struct RequestTracker {
    requests: VecDeque<TrackedRequest>,
    /// Recent view starts. A deposed primary can reply after the view that loses its write began.
    views: VecDeque<ViewStart>,
    actor: Option<Actor>,
    /// Counts the replies to tracked requests. It orders them more finely than ticks do.
    replies: u32,
}

impl RequestTracker {
    /// Starts tracking a request. Call this before passing the request to the client.
    pub(crate) fn track(&mut self, tick: Tick, client: ClientId, group: GroupId, body: Rc<[u8]>) {
        let id = self.requests.back().map_or(0, |it| it.id + 1);
        if self.requests.len() >= REQUESTS_KEPT
            && let Some(oldest) = self
                .requests
                .iter()
                .position(|it| it.state != RequestState::Pending)
        {
            self.requests.remove(oldest);
        }
        self.requests.push_back(TrackedRequest {
            id,
            client,
            group,
            body,
            tick,
            by: self.actor,
            state: RequestState::Pending,
            reply: None,
            local_replica: None,
            local_result: None,
            is_sent: false,
            replies_at_start: self.replies,
            replies_at_end: None,
            progress: progress::Progress::default(),
        });
    }

    /// Completes the request that was just tracked with a replica's local answer.
    pub(crate) fn answer_latest_locally(&mut self, replica: ReplicaId, result: Option<Rc<[u8]>>) {
        if let Some(request) = self.requests.back_mut() {
            request.state = RequestState::Acknowledged;
            request.local_replica = Some(replica);
            request.local_result = result;
        }
    }

    /// The tracked requests, oldest first.
    pub(crate) fn requests(&self) -> &VecDeque<TrackedRequest> {
        &self.requests
    }

    #[inline]
    pub(crate) fn observe(&mut self, event: &EventKind) {
        match event {
            EventKind::Acted(sourced) => self.actor = Some(sourced.by),
            EventKind::Noted {
                group,
                note:
                    ProtocolEvent::ViewStarted {
                        view, head, suffix, ..
                    },
                ..
            } => {
                self.view_started(ViewStart {
                    group: *group,
                    view: *view,
                    head: *head,
                    suffix: Rc::clone(suffix),
                });
            }
            EventKind::Sent { .. } | EventKind::Ended { .. } => {}
            _ if self.requests.is_empty() => {}
            _ => self.update(event),
        }
    }

    fn view_started(&mut self, start: ViewStart) {
        self.views.truncate(VIEWS_KEPT);
        self.views.push_front(start);
        for request in &mut self.requests {
            request.update_outcome(&self.views);
        }
    }

    fn update(&mut self, event: &EventKind) {
        // A client sends its requests to a group one at a time, in order.
        let mut pending = self
            .requests
            .iter_mut()
            .filter(|it| it.state == RequestState::Pending);
        let mut oldest =
            |client, group| pending.find(|it| (it.client, it.group) == (client, group));
        match event {
            EventKind::Requested {
                client,
                group,
                body_checksum,
                ..
            } => {
                if let Some(request) = oldest(*client, *group).filter(|it| !it.is_sent) {
                    request.is_sent = checksum_bytes(&request.body) == *body_checksum;
                    request.replies_at_start = self.replies;
                }
            }
            EventKind::Replied {
                client,
                group,
                reply,
                view,
                ..
            } => {
                if let Some(request) = oldest(*client, *group).filter(|it| it.is_sent) {
                    request.state = RequestState::Acknowledged;
                    request.reply = Some((Rc::clone(reply), *view));
                    request.replies_at_end = Some(self.replies);
                    self.replies += 1;
                    request.update_outcome(&self.views);
                }
            }
            EventKind::SessionLost { client, group } => {
                if let Some(request) = oldest(*client, *group).filter(|it| it.is_sent) {
                    request.state = RequestState::Unknown;
                }
            }
            EventKind::Noted {
                note: ProtocolEvent::Executed { prepare, .. },
                ..
            } => {
                for request in &mut self.requests {
                    if request.is_replaced_by(&prepare.header) {
                        request.state = RequestState::Lost;
                    }
                }
            }
            _ => {}
        }
    }
}

impl TrackedRequest {
    /// Whether its client had the reply before `other` was first sent.
    pub(crate) fn precedes(&self, other: &Self) -> bool {
        self.replies_at_end
            .is_some_and(|end| end < other.replies_at_start)
    }

    /// Marks an acknowledged request as kept or lost, according to the highest later view whose
    /// initial log covers its op.
    fn update_outcome(&mut self, views: &VecDeque<ViewStart>) {
        let Some((reply, view)) = &self.reply else {
            return;
        };
        let later = views
            .iter()
            .filter(|start| start.group == self.group && start.view > *view);
        let verdicts = later.filter_map(|start| Some((start.view, start.contains(reply)?)));
        match verdicts.max() {
            Some((_, true)) => self.state = RequestState::Acknowledged,
            Some((_, false)) => self.state = RequestState::Lost,
            None => {}
        }
    }

    fn is_replaced_by(&self, executed: &Header) -> bool {
        self.reply.as_ref().is_some_and(|(reply, view)| {
            (executed.group, executed.op) == (self.group, reply.op)
                && executed.view >= *view
                && executed.checksum != reply.checksum
        })
    }
}

impl ViewStart {
    /// Whether the view's initial log contains the acknowledged op. Returns `None` if the op is
    /// older than the headers that the view started with.
    fn contains(&self, reply: &Reply) -> Option<bool> {
        if reply.op > self.head {
            return Some(false);
        }
        let header = self.suffix.iter().find(|header| header.op == reply.op)?;
        Some(header.checksum == reply.checksum)
    }
}

#[cfg(test)]
mod tests;
