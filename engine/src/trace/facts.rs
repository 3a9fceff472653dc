//! The events that accounts are made of. They are kept for longer than the event log.

use std::mem::{Discriminant, discriminant};

use vsr::events::host::HostEvent;
use vsr::events::protocol::{MergeOutcome, ProtocolEvent, RequestDropped, SnapshotEvent};
use vsr::ids::{ClientId, GroupId, Process, ReplicaId, View};
use vsr::message::{Message, MessageKind};

use super::event::{Event, EventKind, PacketOutcome};
use super::outage::Wait;

/// Facts are thinned once there are this many more than twice those that the last thinning kept.
const THINNING_INTERVAL: usize = 512;

/// Of a wait's view changes, this many of the first and of the last are notable.
const END_VIEWS: usize = 2;

/// The notable facts of one other kind in a wait.
const ALIKE_MAX: usize = 3;

/// Whose waits a fact belongs to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Scope {
    Group,
    Client(ClientId),
}

impl Scope {
    /// `None` for a routine event.
    #[inline]
    pub(crate) fn of(kind: &EventKind) -> Option<Self> {
        use Process::Client;
        let client = match *kind {
            EventKind::Noted { ref note, .. } => return Self::of_decision(note),
            EventKind::Ended {
                fate: PacketOutcome::Delivered,
                ..
            } => return None,
            EventKind::Requested {
                client,
                attempts: 1..,
                ..
            }
            | EventKind::SessionLost { client, .. }
            | EventKind::Ended {
                from: Client(client),
                kind: MessageKind::Request,
                ..
            }
            | EventKind::Ended {
                to: Client(client),
                kind: MessageKind::Reply,
                ..
            } => client,
            EventKind::Sent { ref frame, .. } => match (frame.to, &frame.message) {
                (Client(client), Message::Pong { .. }) => client,
                _ => return None,
            },
            _ => return None,
        };
        Some(Self::Client(client))
    }

    #[inline]
    fn of_decision(note: &ProtocolEvent) -> Option<Self> {
        use ProtocolEvent as E;
        use SnapshotEvent::{AckWithheld, TransferFinished, TransferStarted};
        match *note {
            E::RequestDropped {
                reason: RequestDropped::InFlight { .. },
                ..
            } => None,
            E::RequestDropped { client, .. }
            | E::RequestQueued { client, .. }
            | E::SessionEvicted { client, .. } => Some(Self::Client(client)),
            E::LeaveVoted { .. }
            | E::ViewEntered { .. }
            | E::Merged {
                outcome: MergeOutcome::Undecidable { .. },
                ..
            }
            | E::ViewStarted { .. }
            | E::BecameNormal { primary: true, .. }
            | E::PrimaryStalled { .. }
            | E::StepDownRefused { .. }
            | E::HandoverPrepared { .. }
            | E::Hosting(HostEvent::NoRoom { .. })
            | E::State(AckWithheld { .. } | TransferStarted { .. } | TransferFinished { .. }) => {
                Some(Self::Group)
            }
            _ => None,
        }
    }
}

/// The view that a step of a view change leads to.
pub(crate) fn view_sought(event: &Event) -> Option<View> {
    match *event.decision()?.1 {
        ProtocolEvent::LeaveVoted { view, .. } => Some(view.next()),
        ProtocolEvent::ViewEntered { view, .. }
        | ProtocolEvent::Merged { view, .. }
        | ProtocolEvent::ViewStarted { view, .. }
        | ProtocolEvent::BecameNormal { view, .. } => Some(view),
        _ => None,
    }
}

/// Facts of one kind have the same words, apart from their names and numbers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Event(Discriminant<EventKind>),
    Decision(Discriminant<ProtocolEvent>),
    Snapshot(Discriminant<SnapshotEvent>),
}

impl Kind {
    fn of(event: &Event) -> Self {
        match event.decision() {
            Some((_, ProtocolEvent::State(it))) => Self::Snapshot(discriminant(it)),
            Some((_, note)) => Self::Decision(discriminant(note)),
            None => Self::Event(discriminant(&event.kind)),
        }
    }
}

/// What tells two facts of one kind apart.
fn place(event: &Event) -> Option<(Process, Option<PacketOutcome>)> {
    match event.kind {
        EventKind::Noted {
            note: ProtocolEvent::SessionEvicted { .. },
            ..
        } => None,
        EventKind::Noted { replica, .. } => Some((replica.into(), None)),
        EventKind::Sent { ref frame, .. } => Some((frame.from, None)),
        EventKind::Ended { to, fate, .. } => Some((to, Some(fate))),
        _ => None,
    }
}

pub(crate) fn is_vote(event: &Event) -> bool {
    matches!(
        event.decision(),
        Some((_, ProtocolEvent::LeaveVoted { .. }))
    )
}

pub(crate) fn started_view(event: &Event) -> Option<View> {
    match *event.decision()?.1 {
        ProtocolEvent::ViewStarted { view, .. } => Some(view),
        _ => None,
    }
}

fn during<'a>(events: &'a [Event], wait: &Wait) -> impl Iterator<Item = &'a Event> {
    let later = events[events.partition_point(|it| it.tick < wait.from)..].iter();
    later.take_while(|it| it.tick <= wait.until()).filter(|it| {
        let scope = Scope::of(&it.kind);
        it.concerns(wait.group)
            && (scope == Some(Scope::Group) || scope == Some(Scope::Client(wait.client)))
    })
}

/// The facts of a whole run, in bounded memory for each outage and view.
#[derive(Debug, Default)]
pub(crate) struct FactLog {
    /// The steps of view changes, and the other facts. Each is in order.
    steps: Vec<Event>,
    others: Vec<Event>,
    kept: usize,
}

impl FactLog {
    /// Returns whether it is time to call [`Self::thin`].
    #[inline]
    pub(crate) fn observe(&mut self, event: &Event) -> bool {
        if Scope::of(&event.kind).is_none() {
            return false;
        }
        match view_sought(event) {
            Some(_) => self.steps.push(event.clone()),
            None => self.others.push(event.clone()),
        }
        self.steps.len() + self.others.len() > 2 * self.kept + THINNING_INTERVAL
    }

    /// Keeps what is notable in these waits, and what a later one can begin with: the views that have started, and each
    /// replica's latest steps of a view change.
    #[cold]
    pub(crate) fn thin(&mut self, waits: &[Wait]) {
        let mut kept = Vec::from_iter(
            waits
                .iter()
                .flat_map(|it| self.notable(it))
                .map(|it| it.number),
        );
        let mut latest: Vec<(Option<GroupId>, Option<ReplicaId>, Kind)> = Vec::new();
        for event in self.steps.iter().rev() {
            let step = (
                event.kind.group(),
                event.decision().map(|it| it.0),
                Kind::of(event),
            );
            if !latest.contains(&step) {
                latest.push(step);
            } else if started_view(event).is_none() {
                continue;
            }
            kept.push(event.number);
        }
        kept.sort_unstable();
        for events in [&mut self.steps, &mut self.others] {
            events.retain(|it| kept.binary_search(&it.number).is_ok());
        }
        self.kept = self.steps.len() + self.others.len();
    }

    /// The view that had started last when a wait began, unless that is the first.
    pub(crate) fn view_before(&self, wait: &Wait) -> Option<View> {
        self.before(wait).find_map(started_view)
    }

    /// The group's steps before a wait, newest first.
    fn before(&self, wait: &Wait) -> impl Iterator<Item = &Event> {
        let end = self.steps.partition_point(|it| it.tick < wait.from);
        self.steps[..end]
            .iter()
            .rev()
            .filter(|it| it.concerns(wait.group))
    }

    /// A wait's first and last view changes, its first facts of every other kind, and its last retry, in order.
    pub(crate) fn notable(&self, wait: &Wait) -> Vec<&Event> {
        let (mut notable, mut retry, mut told) = (self.view_changes(wait), None, Vec::new());
        for event in during(&self.others, wait) {
            let (kind, place) = (Kind::of(event), place(event));
            if let EventKind::Requested { .. } = event.kind {
                retry = Some(event);
            } else if !told.contains(&(kind, place))
                && told.iter().filter(|it| it.0 == kind).count() < ALIKE_MAX
            {
                told.push((kind, place));
                notable.push(event);
            }
        }
        notable.extend(retry);
        vsr::collections::sort_by_key(&mut notable, |it| it.number);
        notable
    }

    /// For each view, every replica's last vote and the first of each other step. A view change can begin before a wait.
    fn view_changes(&self, wait: &Wait) -> Vec<&Event> {
        let started = self.view_before(wait);
        let mut steps = Vec::from_iter(
            self.before(wait)
                .take_while(|it| started_view(it).is_none()),
        );
        steps.reverse();
        steps.extend(during(&self.steps, wait));
        steps.retain(|it| view_sought(it) > started);
        // What came earlier counts only if a view change began.
        let is_entry =
            |it: &Event| matches!(it.decision(), Some((_, ProtocolEvent::ViewEntered { .. })));
        let news = steps
            .iter()
            .filter(|it| is_entry(it) || it.tick >= wait.from);
        let mut views = Vec::from_iter(news.filter_map(|it| view_sought(it)));
        views.sort_unstable();
        views.dedup();
        if views.len() > 2 * END_VIEWS {
            views.drain(END_VIEWS..views.len() - END_VIEWS);
        }
        steps.retain(|it| view_sought(it).is_some_and(|it| views.contains(&it)));
        let key = |it: &Event| {
            (
                view_sought(it),
                Kind::of(it),
                place(it).filter(|_| is_vote(it)),
            )
        };
        let mut chosen: Vec<&Event> = Vec::new();
        for step in steps {
            match chosen.iter_mut().find(|it| key(it) == key(step)) {
                Some(earlier) if is_vote(step) => *earlier = step,
                Some(_) => {}
                None => chosen.push(step),
            }
        }
        chosen
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::simulate;

    #[test]
    fn thinning_bounds_a_long_stall_and_keeps_what_is_notable() {
        let url =
            "v=1&clients=2&load=1&retry=20&act=100.crash.0_900.restart.0_2000.crash.1_2000.crash.2";
        let [early, late] = [1_500, 40_000].map(|ticks| simulate(url, ticks));
        let [before, after] = [&early, &late].map(|sim| {
            let (record, outages) = (sim.record(), sim.outages());
            Vec::from_iter(record.facts.notable(&outages[0]).iter().map(|it| it.number))
        });
        assert!(before.len() > 5);
        assert_eq!(before, after);
        let record = late.record();
        assert!(record.facts.kept > 0 && record.facts.others.len() < 2 * THINNING_INTERVAL);
    }
}
