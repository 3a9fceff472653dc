//! Keeps the few events that tell the course of each outage, for longer than the event log does.

use std::mem::discriminant;

use super::event::{Event, EventKind};
use super::outage::Wait;
use crate::ids::{ClientId, GroupId, Op, ReplicaId, Tick, View};
use crate::vsr::events::protocol::{
    AbdicationCause, EnterCause, MergeOutcome, ProtocolEvent, RequestDropped, SnapshotEvent,
};

/// Of more view changes than this, the first ones and the last are kept.
const VIEWS_MAX: usize = 3;

/// An event in a client's group, with the replica at which it happened.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Step {
    Sent(ReplicaId),
    SessionLost,
    /// The primary had no room for the client's request.
    Deferred(ReplicaId, RequestDropped),
    Abdicated(ReplicaId, AbdicationCause),
    Voted(ReplicaId),
    Entered(ReplicaId, View, EnterCause),
    Undecidable(ReplicaId, Op),
    Started(ReplicaId, View),
    HandedOver(ReplicaId),
    Fetching(ReplicaId),
    Fetched(ReplicaId),
}

impl Step {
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
    /// The first step of each kind, or of each view. Before the client's request, only the changes of view.
    pub(crate) steps: Vec<(Tick, Step)>,
    /// The number of ticks in which the client sent a request, and the last of them.
    pub(crate) sends: (u32, Tick),
}

impl Course {
    fn add(&mut self, tick: Tick, step: Step) {
        let is_alike = |it: &&(Tick, Step)| discriminant(&it.1) == discriminant(&step);
        let alike = || self.steps.iter().filter(is_alike);
        let is_waiting = self.sends.0 > 0;
        let is_old = step.view().is_some() && step.view() <= self.view;
        if is_old
            || !is_waiting && step.view().is_none()
            || alike().any(|it| it.1.view() >= step.view())
        {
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
                client, group, to, ..
            } => {
                let course = self.current_mut(client, group);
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
    use RequestDropped::{JournalFull, PipelineFull};
    let step = match *note {
        Note::RequestDropped { client, reason, .. }
        | Note::RequestQueued { client, reason, .. }
            if matches!(reason, JournalFull { .. } | PipelineFull { .. }) =>
        {
            return Some((Step::Deferred(at, reason), Some(client)));
        }
        Note::PrimaryStalled { cause, .. } => Step::Abdicated(at, cause),
        Note::LeaveVoted { .. } => Step::Voted(at),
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
