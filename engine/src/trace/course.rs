//! Keeps the few events that tell the course of each outage, for longer than the event log does.

use std::mem::discriminant;

use vsr::ReplicaSet;
use vsr::collections::VecMap;
use vsr::events::protocol::{
    AbdicationCause, EnterCause, MergeOutcome, ProtocolEvent, RequestDropped, SnapshotEvent,
};
use vsr::ids::{ClientId, GroupId, Op, Process, ReplicaId, Tick, View};
use vsr::message::{Message, MessageKind};

use super::event::{Event, EventKind, PacketOutcome};
use super::moment::MomentKind;
use super::outage::Wait;
use super::votes::{Vote, Voters, Votes};

/// Of more view changes than this, the first ones and the last are kept.
const VIEWS_MAX: usize = 3;
/// How many failed attempts of each kind are kept.
const ATTEMPTS_MAX: usize = 3;

/// How many redirects to one client are followed through the network.
const REDIRECTS_MAX: usize = 16;

/// An event in a client's group, with the replica at which it happened.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Step {
    Sent(ReplicaId),
    RequestLost(ReplicaId, PacketOutcome),
    ReplyLost(ReplicaId, PacketOutcome),
    /// The request reached a replica that was not serving as primary.
    Misdirected(ReplicaId, RequestDropped),
    /// The client followed the first replica's redirect to the second.
    Redirected(ReplicaId, ReplicaId),
    SessionLost,
    /// The primary had no room for the client's request.
    Deferred(ReplicaId, RequestDropped),
    Abdicated(ReplicaId, AbdicationCause),
    Voted(Vote),
    Entered(ReplicaId, View, EnterCause, Option<Voters>),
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
            Self::Redirected(..) => MomentKind::Retry,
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

    pub(crate) fn view(self) -> Option<View> {
        match self {
            Self::Entered(_, view, ..) | Self::Started(_, view) => Some(view),
            _ => None,
        }
    }
}

/// What happened while a client waited.
#[derive(Clone, Debug, Default)]
pub(crate) struct Course {
    /// The last view that had started when the wait began, unless that is the first.
    pub(crate) view: Option<View>,
    /// When that view started.
    pub(crate) view_since: Tick,
    /// The first step of each kind, view or failed attempt. From before the wait, only a view change that was still in
    /// progress.
    pub(crate) steps: Vec<(Tick, Step)>,
    /// The number of ticks in which the client sent a request, and the last of them.
    pub(crate) sends: (u32, Tick),
    /// The replicas to which it resent the request in that last tick.
    pub(crate) retried_at: ReplicaSet,
    /// The sender and packet number of the latest redirects.
    redirects: Vec<(ReplicaId, u64)>,
    /// When a redirect last arrived, and from where.
    redirected: Option<(Tick, ReplicaId)>,
}

impl Course {
    pub(crate) fn has_random_loss(&self) -> bool {
        let mut attempts = self.steps.iter().filter_map(|it| it.1.failed_attempt());
        attempts.any(|(_, fate)| fate == PacketOutcome::Lost)
    }

    fn is_waiting(&self) -> bool {
        self.sends.0 > 0
    }

    fn on_request(&mut self, tick: Tick, to: ReplicaId, is_retry: bool) {
        if self.sends.1 < tick {
            self.retried_at = ReplicaSet::NONE;
        }
        if is_retry {
            self.retried_at.insert(to);
        }
        self.sends = (self.sends.0 + u32::from(self.sends.1 < tick), tick);
        self.add(tick, Step::Sent(to));
        // A client that follows a redirect resends at once.
        if let Some((_, from)) = self.redirected.take().filter(|it| it.0 == tick && is_retry) {
            self.add(tick, Step::Redirected(from, to));
        }
    }

    fn add(&mut self, tick: Tick, step: Step) {
        let is_alike = |it: &&(Tick, Step)| discriminant(&it.1) == discriminant(&step);
        let alike = || self.steps.iter().filter(is_alike);
        let is_old = step.view().is_some() && step.view() <= self.view;
        let is_told = match (step, step.failed_attempt()) {
            (Step::Redirected(..), _) => alike().count() == ATTEMPTS_MAX,
            (_, None) => alike().any(|it| it.1.view() >= step.view()),
            (_, attempt) => {
                alike().count() == ATTEMPTS_MAX
                    || alike().any(|it| it.1.failed_attempt() == attempt)
            }
        };
        if is_old || is_told {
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
    /// For each group that has changed views, what a new wait begins with.
    openings: Vec<(GroupId, Course)>,
    votes: VecMap<GroupId, Votes>,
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
        course.redirects.clear();
        course.sends = Default::default();
        let key = (wait.client, wait.group, wait.from);
        self.ended.extend(kept.map(|it| (key, it)));
    }

    pub(crate) fn drop_group(&mut self, group: GroupId) {
        self.current.retain(|it| it.0.1 != group);
        self.openings.retain(|it| it.0 != group);
        self.votes.remove(&group);
    }

    fn current_mut(&mut self, client: ClientId, group: GroupId) -> &mut Course {
        let known = self.current.iter().position(|it| it.0 == (client, group));
        let index = known.unwrap_or_else(|| {
            self.current.push(((client, group), Course::default()));
            self.current.len() - 1
        });
        &mut self.current[index].1
    }

    fn waiting_mut(&mut self, client: ClientId, group: GroupId) -> Option<&mut Course> {
        Some(self.current_mut(client, group)).filter(|it| it.is_waiting())
    }

    /// Begins a course, unless the client is already waiting.
    fn open(&mut self, client: ClientId, group: GroupId) -> &mut Course {
        let is_new = self.waiting_mut(client, group).is_none();
        let opening = self.openings.iter().find(|it| is_new && it.0 == group);
        let opening = opening.map(|it| (it.1.view, it.1.view_since, it.1.steps.clone()));
        let course = self.current_mut(client, group);
        if let Some(opening) = opening {
            (course.view, course.view_since, course.steps) = opening;
        }
        course
    }

    /// A view change is a part of no later wait once its view has started.
    fn update_opening(&mut self, group: GroupId, tick: Tick, step: Step) {
        let known = self.openings.iter().position(|it| it.0 == group);
        let index = known.unwrap_or_else(|| {
            self.openings.push((group, Course::default()));
            self.openings.len() - 1
        });
        let opening = &mut self.openings[index].1;
        if let Step::Started(_, view) = step {
            if opening.view < Some(view) {
                (opening.view, opening.view_since) = (Some(view), tick);
            }
            opening.steps.retain(|it| it.1.view() > Some(view));
        } else {
            opening.add(tick, step);
        }
    }

    /// Returns early if the packet is no vote, and its client is not waiting.
    fn on_packet(&mut self, event: &Event) -> Option<()> {
        use Process::{Client, Replica};
        match event.kind {
            EventKind::Ended {
                from: Replica(from),
                to: Replica(to),
                kind: MessageKind::StartViewChange,
                group,
                fate,
                ..
            } => {
                let votes = self.votes.get_mut(&group)?;
                votes.renew(from, from, event.tick);
                if fate == PacketOutcome::Delivered {
                    votes.renew(from, to, event.tick);
                }
            }
            EventKind::Sent {
                ref frame, packet, ..
            } => {
                if let (Replica(from), Client(client), Message::Pong { .. }) =
                    (frame.from, frame.to, &frame.message)
                {
                    let redirects = &mut self.waiting_mut(client, frame.group)?.redirects;
                    redirects.truncate(REDIRECTS_MAX - 1);
                    redirects.insert(0, (from, packet));
                }
            }
            EventKind::Ended {
                from: Client(client),
                to: Replica(to),
                kind: MessageKind::Request,
                group,
                fate,
                ..
            } if fate != PacketOutcome::Delivered => {
                self.waiting_mut(client, group)?
                    .add(event.tick, Step::RequestLost(to, fate));
            }
            EventKind::Ended {
                from: Replica(from),
                to: Client(client),
                kind,
                group,
                fate,
                packet,
            } => {
                let course = self.waiting_mut(client, group)?;
                let is_delivered = fate == PacketOutcome::Delivered;
                if course.redirects.contains(&(from, packet)) {
                    course.redirected = is_delivered.then_some((event.tick, from));
                } else if kind == MessageKind::Reply && !is_delivered {
                    course.add(event.tick, Step::ReplyLost(from, fate));
                }
            }
            _ => {}
        }
        Some(())
    }

    /// Returns the voters, if the event is a view change that votes began.
    #[inline]
    fn count_votes(
        &mut self,
        group: GroupId,
        at: ReplicaId,
        tick: Tick,
        note: &ProtocolEvent,
    ) -> Option<Voters> {
        use ProtocolEvent::{LeaveCounted, LeaveVoted, ViewEntered, VoteWithdrawn};
        match *note {
            ViewEntered {
                from,
                cause: EnterCause::Votes { have, .. },
                ..
            } => {
                return self.votes.get(&group)?.voters(at, from, have);
            }
            LeaveVoted { .. } | LeaveCounted { .. } | VoteWithdrawn { .. } => {
                self.votes.entry(group).or_default().observe(at, tick, note);
            }
            _ => {}
        }
        None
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
            } => self.open(client, group).on_request(tick, to, attempts > 0),
            EventKind::Sent { .. } | EventKind::Ended { .. } => _ = self.on_packet(event),
            EventKind::SessionLost { client, group } => {
                if let Some(course) = self.waiting_mut(client, group) {
                    course.add(tick, Step::SessionLost);
                }
            }
            EventKind::Noted {
                replica,
                group,
                ref note,
            } => {
                let voters = self.count_votes(group, replica, tick, note);
                let Some((step, only)) = step_of(replica, tick, note, voters) else {
                    return;
                };
                if step.view().is_some() {
                    self.update_opening(group, tick, step);
                }
                for (key, course) in &mut self.current {
                    if key.1 == group && course.is_waiting() && only.is_none_or(|it| it == key.0) {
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
fn step_of(
    at: ReplicaId,
    tick: Tick,
    note: &ProtocolEvent,
    voters: Option<Voters>,
) -> Option<(Step, Option<ClientId>)> {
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
        Note::LeaveVoted { view, cause } => Step::Voted(Vote {
            by: at,
            tick,
            view,
            cause,
        }),
        Note::ViewEntered { view, cause, .. } => Step::Entered(at, view, cause, voters),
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
