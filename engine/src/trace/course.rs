//! Keeps the few events that tell the course of each outage, for longer than the event log does.

use std::mem::discriminant;

use super::event::{Event, EventKind, PacketOutcome};
use super::moment::MomentKind;
use super::outage::Wait;
use crate::ids::{ClientId, GroupId, Op, Process, ReplicaId, Tick, View};
use crate::vsr::ReplicaSet;
use crate::vsr::events::protocol::{
    AbdicationCause, EnterCause, LeaveCause, MergeOutcome, ProtocolEvent, RequestDropped,
    SnapshotEvent,
};
use crate::vsr::message::MessageKind;

/// Of more view changes than this, the first ones and the last are kept.
const VIEWS_MAX: usize = 3;
/// How many failed attempts of each kind are kept.
const ATTEMPTS_MAX: usize = 3;

/// An event in a client's group, with the replica at which it happened.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Step {
    Sent(ReplicaId),
    RequestLost(ReplicaId, PacketOutcome),
    ReplyLost(ReplicaId, PacketOutcome),
    /// The request reached a replica that was not serving as primary.
    Misdirected(ReplicaId, RequestDropped),
    SessionLost,
    /// The primary had no room for the client's request.
    Deferred(ReplicaId, RequestDropped),
    Abdicated(ReplicaId, AbdicationCause),
    Voted(ReplicaId, View, LeaveCause),
    Entered(ReplicaId, View, EnterCause),
    Undecidable(ReplicaId, Op),
    Started(ReplicaId, View),
    HandedOver(ReplicaId),
    Fetching(ReplicaId),
    Fetched(ReplicaId),
}

impl Step {
    pub(crate) fn kind(self) -> MomentKind {
        match self {
            Self::Sent(_) => MomentKind::Request,
            Self::RequestLost(..) | Self::ReplyLost(..) => MomentKind::PacketLost,
            Self::Misdirected(..) => MomentKind::Refusal,
            Self::SessionLost => MomentKind::SessionLost,
            Self::Deferred(..) => MomentKind::Queued,
            Self::Abdicated(..) => MomentKind::Abdication,
            Self::Voted(..) => MomentKind::Timeout,
            Self::Entered(..) => MomentKind::ViewChange,
            Self::Undecidable(..) => MomentKind::Logs,
            Self::Started(..) => MomentKind::StartView,
            Self::HandedOver(_) => MomentKind::Handover,
            Self::Fetching(_) => MomentKind::Repair,
            Self::Fetched(_) => MomentKind::Repaired,
        }
    }

    /// Where an attempt of the client failed, and the fate of its packet.
    fn failed_attempt(self) -> Option<(ReplicaId, PacketOutcome)> {
        match self {
            Self::RequestLost(at, fate) | Self::ReplyLost(at, fate) => Some((at, fate)),
            Self::Misdirected(at, _) => Some((at, PacketOutcome::Delivered)),
            _ => None,
        }
    }

    fn view(self) -> Option<View> {
        match self {
            Self::Entered(_, view, _) | Self::Started(_, view) => Some(view),
            _ => None,
        }
    }
}

/// What happened between two replies to a client.
#[derive(Clone, Debug, Default)]
pub(crate) struct Course {
    /// The view of the earlier reply.
    pub(crate) view: Option<View>,
    /// The first step of each kind, view or failed attempt. Before the client's request, only the changes of view.
    pub(crate) steps: Vec<(Tick, Step)>,
    /// The number of ticks in which the client sent a request, and the last of them.
    pub(crate) sends: (u32, Tick),
    /// The replicas to which it resent the request in that last tick.
    pub(crate) retried_at: ReplicaSet,
    /// By replica, when the first request arrived or was dropped, other than by random loss.
    tried: Vec<(ReplicaId, Tick)>,
}

impl Course {
    pub(crate) fn has_random_loss(&self) -> bool {
        let mut attempts = self.steps.iter().filter_map(|it| it.1.failed_attempt());
        attempts.any(|(_, fate)| fate == PacketOutcome::Lost)
    }

    /// After a random loss the client waits for its own timeout. Until it tries the primary again, only a view change can affect it.
    pub(crate) fn depends_on_cluster_since(&self, primary: ReplicaId, wait: &Wait) -> Tick {
        if !self.has_random_loss() || self.steps.iter().any(|it| it.1.view().is_some()) {
            return wait.from;
        }
        let tried = self.tried.iter().find(|it| it.0 == primary);
        tried.map_or(wait.until(), |it| it.1)
    }

    fn on_request_ended(&mut self, tick: Tick, to: ReplicaId, fate: PacketOutcome) {
        if self.sends.0 > 0 && fate != PacketOutcome::Lost && self.tried.iter().all(|it| it.0 != to)
        {
            self.tried.push((to, tick));
        }
        if fate != PacketOutcome::Delivered {
            self.add(tick, Step::RequestLost(to, fate));
        }
    }

    fn on_reply_lost(&mut self, tick: Tick, from: ReplicaId, fate: PacketOutcome) {
        // The cluster served the first attempt in time, so only the loss made it fail.
        if fate == PacketOutcome::Lost && self.sends.0 == 1 {
            self.tried.clear();
        }
        self.add(tick, Step::ReplyLost(from, fate));
    }

    fn add(&mut self, tick: Tick, step: Step) {
        let is_alike = |it: &&(Tick, Step)| discriminant(&it.1) == discriminant(&step);
        let alike = || self.steps.iter().filter(is_alike);
        let is_waiting = self.sends.0 > 0;
        let is_old = step.view().is_some() && step.view() <= self.view;
        let is_told = match step.failed_attempt() {
            None => alike().any(|it| it.1.view() >= step.view()),
            attempt => {
                alike().count() == ATTEMPTS_MAX
                    || alike().any(|it| it.1.failed_attempt() == attempt)
            }
        };
        if is_old || !is_waiting && step.view().is_none() || is_told {
            return;
        }
        if alike().count() == VIEWS_MAX
            && let Some(last) = self.steps.iter().rposition(|it| is_alike(&it))
        {
            self.steps.remove(last);
        }
        self.steps.push((tick, step));
    }
}

#[derive(Debug, Default)]
pub(crate) struct Courses {
    current: Vec<((ClientId, GroupId), Course)>,
    /// Of the outages that have ended, by the start of the wait.
    ended: Vec<((ClientId, GroupId, Tick), Course)>,
}

impl Courses {
    /// The course of an outage.
    pub(crate) fn of(&self, wait: &Wait) -> Course {
        let key = (wait.client, wait.group);
        let mut ended = self.ended.iter().rev();
        let ended = ended.find(|it| it.0 == (key.0, key.1, wait.from));
        let current = self.current.iter().find(|it| it.0 == key);
        let found = ended.map(|it| &it.1).or(current.map(|it| &it.1));
        found.cloned().unwrap_or_default()
    }

    /// Call it before [`Self::observe`] sees the event that ended the wait.
    pub(crate) fn end(&mut self, wait: &Wait, is_outage: bool) {
        let course = self.current_mut(wait.client, wait.group);
        let kept = is_outage.then(|| course.clone());
        course.steps.clear();
        course.tried.clear();
        course.sends = Default::default();
        let key = (wait.client, wait.group, wait.from);
        self.ended.extend(kept.map(|it| (key, it)));
    }

    pub(crate) fn drop_group(&mut self, group: GroupId) {
        self.current.retain(|it| it.0.1 != group);
    }

    fn current_mut(&mut self, client: ClientId, group: GroupId) -> &mut Course {
        let known = self.current.iter().position(|it| it.0 == (client, group));
        let index = known.unwrap_or_else(|| {
            self.current.push(((client, group), Course::default()));
            self.current.len() - 1
        });
        &mut self.current[index].1
    }

    #[inline]
    pub(crate) fn observe(&mut self, event: &Event) {
        let tick = event.tick;
        match event.kind {
            EventKind::Requested {
                client,
                group,
                to,
                attempts,
                ..
            } => {
                let course = self.current_mut(client, group);
                if course.sends.1 < tick {
                    course.retried_at = ReplicaSet::NONE;
                }
                if attempts > 0 {
                    course.retried_at.insert(to);
                }
                course.sends = (course.sends.0 + u32::from(course.sends.1 < tick), tick);
                course.add(tick, Step::Sent(to));
            }
            EventKind::Replied {
                client,
                group,
                view,
                ..
            } => {
                let course = self.current_mut(client, group);
                if course.sends.0 == 0 {
                    course.view = Some(view);
                }
            }
            EventKind::Ended {
                kind: MessageKind::Request,
                from: Process::Client(client),
                to: Process::Replica(to),
                group,
                fate,
                ..
            } => {
                self.current_mut(client, group)
                    .on_request_ended(tick, to, fate);
            }
            EventKind::Ended {
                kind: MessageKind::Reply,
                from: Process::Replica(from),
                to: Process::Client(client),
                group,
                fate,
                ..
            } if fate != PacketOutcome::Delivered => {
                self.current_mut(client, group)
                    .on_reply_lost(tick, from, fate);
            }
            EventKind::SessionLost { client, group } => {
                self.current_mut(client, group).add(tick, Step::SessionLost);
            }
            EventKind::Noted {
                replica,
                group,
                ref note,
            } => {
                let Some((step, only)) = step_of(replica, note) else {
                    return;
                };
                for (key, course) in &mut self.current {
                    if key.1 == group && only.is_none_or(|it| it == key.0) {
                        course.add(tick, step);
                    }
                }
            }
            _ => {}
        }
    }
}

/// The step that a protocol event is, and the client if it concerns only one.
#[inline]
fn step_of(at: ReplicaId, note: &ProtocolEvent) -> Option<(Step, Option<ClientId>)> {
    use ProtocolEvent as Note;
    use RequestDropped::{JournalFull, NotPrimary, PipelineFull};
    let step = match *note {
        Note::RequestDropped { client, reason, .. }
        | Note::RequestQueued { client, reason, .. }
            if matches!(reason, JournalFull { .. } | PipelineFull { .. }) =>
        {
            return Some((Step::Deferred(at, reason), Some(client)));
        }
        Note::RequestDropped {
            client,
            reason: reason @ NotPrimary { .. },
            ..
        } => return Some((Step::Misdirected(at, reason), Some(client))),
        Note::PrimaryStalled { cause, .. } => Step::Abdicated(at, cause),
        Note::LeaveVoted { view, cause } => Step::Voted(at, view, cause),
        Note::ViewEntered { view, cause, .. } => Step::Entered(at, view, cause),
        Note::Merged {
            outcome: MergeOutcome::Undecidable { op },
            ..
        } => Step::Undecidable(at, op),
        Note::ViewStarted { view, .. } => Step::Started(at, view),
        Note::HandoverPrepared { .. } => Step::HandedOver(at),
        Note::State(SnapshotEvent::TransferStarted { .. }) => Step::Fetching(at),
        Note::State(SnapshotEvent::TransferFinished { .. }) => Step::Fetched(at),
        _ => return None,
    };
    Some((step, None))
}
