//! Numbers every event of a run and retains the most recent ones. Numbering does not depend on what
//! is retained, because share URLs and causal links refer to event numbers.

use std::collections::VecDeque;

use vsr::Deployment;
use vsr::ids::Tick;
use vsr::kind::MessageType;
use vsr::message::Frame;

use super::class::is_major;
use super::cluster_sizes::ClusterSizeOverrides;
use super::event::{Event, EventKind, NO_CAUSE, PacketOutcome};
use super::milestones::Milestones;
use super::series::TimeSeries;
use super::text::{Context, Row, describe};
use crate::scenario::Verb;

/// Which events a simulation retains. It does not affect event numbers or invariant checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recording {
    Everything,
    /// Everything except packets.
    NoPackets,
    /// No events. This is the fastest.
    Nothing,
    /// Only actions and injected faults.
    ActionsOnly,
}

pub(crate) const EVENTS_KEPT_DEFAULT: usize = 200_000;

/// A run's event log, stored in a ring buffer.
#[derive(Debug)]
pub struct Recorder {
    recording: Recording,
    kept_max: usize,
    /// Selects events to retain although the recording mode does not.
    filter: Option<fn(&EventKind) -> bool>,
    events: VecDeque<Event>,
    cluster_sizes: ClusterSizeOverrides,
    deployment: Deployment,
    series: TimeSeries,
    milestones: Milestones,
    next: u64,
    tick: Tick,
    step: u32,
}

impl Recorder {
    /// Creates a recorder that retains at most `kept_max` events.
    #[must_use]
    pub fn new(recording: Recording, kept_max: usize) -> Self {
        Self {
            recording,
            kept_max,
            filter: None,
            events: VecDeque::new(),
            cluster_sizes: ClusterSizeOverrides::default(),
            deployment: Deployment::default(),
            series: TimeSeries::default(),
            milestones: Milestones::default(),
            next: 0,
            tick: Tick(0),
            step: 0,
        }
    }

    /// Makes the descriptions of events use the configured quorum sizes.
    pub(crate) fn set_deployment(&mut self, deployment: Deployment) {
        self.deployment = deployment;
    }

    /// Creates a recorder that retains only the selected events, until [`Self::take_events`].
    pub(crate) fn filtered(filter: fn(&EventKind) -> bool) -> Self {
        Self::new(Recording::Nothing, 0).with_filter(filter)
    }

    /// Also retains the selected events, until [`Self::take_events`].
    pub(crate) fn with_filter(self, filter: fn(&EventKind) -> bool) -> Self {
        Self {
            filter: Some(filter),
            ..self
        }
    }

    /// Removes and returns the retained events.
    pub(crate) fn take_events(&mut self) -> VecDeque<Event> {
        std::mem::take(&mut self.events)
    }

    pub(crate) fn keeps_everything(&self) -> bool {
        self.recording == Recording::Everything && self.kept_max > 0
    }

    /// Whether anybody will look at the run's past.
    pub(crate) fn is_recording(&self) -> bool {
        self.recording != Recording::Nothing
    }

    /// Sets the tick and step assigned to subsequent events.
    pub(crate) fn set_position(&mut self, tick: Tick, step: u32) {
        self.tick = tick;
        self.step = step;
    }

    /// Ends a tick that had `steps` steps. Events recorded after the last step get step 0, meaning
    /// the end of the tick.
    pub(crate) fn end_steps(&mut self, tick: Tick, steps: u32) {
        let late = |event: &&mut Event| event.tick == tick && event.step > steps;
        for event in self.events.iter_mut().rev().take_while(late) {
            event.step = 0;
        }
        self.set_position(tick, 0);
    }

    /// Numbers an event without storing it, so that checkers can see it first.
    #[must_use]
    pub(crate) fn number_event(&mut self, kind: EventKind) -> Event {
        let event = Event {
            number: self.next,
            tick: self.tick,
            step: self.step,
            kind,
        };
        self.next += 1;
        event
    }

    /// Uses up the number of an event that would not be kept, and returns it.
    pub(crate) fn skip_event(&mut self) -> u64 {
        self.next += 1;
        self.next - 1
    }

    pub(crate) fn may_keep_packets(&self) -> bool {
        self.recording == Recording::Everything || self.filter.is_some()
    }

    /// Stores an event if the recording mode includes it, evicting the oldest if the buffer is
    /// full.
    #[inline(always)]
    pub(crate) fn keep(&mut self, event: Event) {
        let wanted = match self.recording {
            Recording::Everything => true,
            Recording::NoPackets => {
                !matches!(event.kind, EventKind::Sent { .. } | EventKind::Ended { .. })
            }
            Recording::Nothing => false,
            Recording::ActionsOnly => matches!(event.kind, EventKind::Acted(_)),
        };
        if !wanted || self.kept_max == 0 {
            if self.filter.is_some_and(|filter| filter(&event.kind)) {
                self.events.push_back(event);
            }
            return;
        }
        self.store(event);
    }

    #[inline(never)]
    fn store(&mut self, event: Event) {
        self.cluster_sizes.observe(&event);
        self.series.observe(&event);
        self.milestones.observe(&event);
        if self.events.len() == self.kept_max {
            self.events.pop_front();
        }
        self.events.push_back(event);
    }

    /// Returns per-second statistics, which also cover evicted events.
    #[must_use]
    pub(crate) fn series(&self) -> &TimeSeries {
        &self.series
    }

    pub(crate) fn milestones(&self) -> &Milestones {
        &self.milestones
    }

    /// Numbers and stores an event, and returns its number.
    #[cfg(test)]
    pub(crate) fn push(&mut self, kind: EventKind) -> u64 {
        let event = self.number_event(kind);
        let number = event.number;
        self.keep(event);
        number
    }

    /// Returns the next event's number, which equals the number of events so far.
    #[must_use]
    pub(crate) fn next_number(&self) -> u64 {
        self.next
    }

    /// Returns the number of the oldest retained event, or of the next event if none is retained.
    #[must_use]
    pub(crate) fn first_kept(&self) -> u64 {
        self.events.front().map_or(self.next, |event| event.number)
    }

    /// Returns the retained events, oldest first.
    #[must_use]
    pub fn events(&self) -> &VecDeque<Event> {
        &self.events
    }

    /// Returns up to `max` event log rows, starting at event number `from`.
    #[must_use]
    pub(crate) fn rows(&self, from: u64, max: usize, replica_count: u8) -> Vec<Row> {
        let first = self.first_index_from(from);
        let last = self.events.len().min(first.saturating_add(max));
        (first..last)
            .map(|index| self.row(index, replica_count))
            .collect()
    }

    /// Returns up to `max` timeline rows (major events and replies) from event number `from` on.
    #[must_use]
    pub(crate) fn timeline_rows(&self, from: u64, max: usize, replica_count: u8) -> Vec<Row> {
        let is_mark =
            |kind: &EventKind| is_major(kind) || matches!(kind, EventKind::Replied { .. });
        (self.first_index_from(from)..self.events.len())
            .filter(|&index| is_mark(&self.events[index].kind))
            .take(max)
            .map(|index| self.row(index, replica_count))
            .collect()
    }

    /// The type of the message that a retained event is about.
    pub(crate) fn message_type(&self, number: u64) -> Option<MessageType> {
        let (events, place) = (&self.events, self.first_index_from(number));
        Context {
            replica_count: 0,
            events,
            place,
        }
        .message_type(events.get(place)?)
    }

    /// The cause of a replica's send in the current step, given the `latest` event.
    #[inline]
    pub(crate) fn cause_of_send(&self, frame: &Frame, latest: u64) -> u64 {
        match self.keeps_everything() {
            true => self.certain_cause(frame).unwrap_or(NO_CAUSE),
            false => latest,
        }
    }

    /// The sender's last event in this step. Without one, the step's input, if only one event can have been that.
    #[inline(never)]
    fn certain_cause(&self, frame: &Frame) -> Option<u64> {
        let (mut input, mut inputs) = (None, 0);
        for event in self
            .events
            .iter()
            .rev()
            .take_while(|it| it.tick == self.tick)
        {
            let is_ours = event.kind.group().is_none_or(|it| it == frame.group);
            // Only a Ping is also sent for the operator, or for the metadata group.
            let is_ping = frame.message.own_type() == MessageType::Ping;
            let is_input = match event.kind {
                EventKind::Noted { replica, .. }
                    if is_ours
                        && event.step == self.step
                        && Some(replica) == frame.from.replica() =>
                {
                    return Some(event.number);
                }
                EventKind::Ended { to, fate, .. } => {
                    (to, fate) == (frame.from, PacketOutcome::Delivered) && (is_ours || is_ping)
                }
                EventKind::Acted(ref act) => {
                    is_ping && matches!(act.action.verb, Verb::Members(_) | Verb::StepDown(_))
                }
                _ => false,
            };
            if is_input {
                (input, inputs) = (is_ours.then_some(event.number), inputs + 1);
            }
        }
        input.filter(|_| inputs == 1)
    }

    /// The retained events from number `first` on.
    pub(crate) fn events_from(&self, first: u64) -> impl Iterator<Item = &Event> {
        self.events.range(self.first_index_from(first)..)
    }

    pub(crate) fn first_index_from(&self, from: u64) -> usize {
        self.events.partition_point(|event| event.number < from)
    }

    pub(crate) fn row(&self, index: usize, replica_count: u8) -> Row {
        self.row_among(&self.events, index, replica_count)
    }

    /// An event that is no longer retained is described without its neighbours.
    pub(crate) fn row_of(&self, event: &Event, replica_count: u8) -> Row {
        match self
            .events
            .binary_search_by_key(&event.number, |it| it.number)
        {
            Ok(index) => self.row(index, replica_count),
            Err(_) => self.row_among(&VecDeque::from([event.clone()]), 0, replica_count),
        }
    }

    fn row_among(&self, events: &VecDeque<Event>, index: usize, replica_count: u8) -> Row {
        let event = &events[index];
        let (sizes, number) = (&self.cluster_sizes, event.number);
        let (own_count, view) = match event.kind {
            EventKind::Noted { replica, group, .. } => (
                sizes.size_at(replica, number),
                sizes.configuration_at((replica, group), number),
            ),
            _ => (None, None),
        };
        let first = self.deployment.first_view(replica_count);
        let context = Context {
            replica_count: own_count.unwrap_or(replica_count),
            events,
            place: index,
        };
        describe(
            event,
            &context,
            self.deployment
                .quorums_in(view.unwrap_or(first), context.replica_count),
        )
    }
}

impl Default for Recorder {
    fn default() -> Self {
        Self::new(Recording::Everything, EVENTS_KEPT_DEFAULT)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::trace::PacketOutcome;
    use vsr::ids::{ClientId, Process, ReplicaId};
    use vsr::message::MessageKind;

    fn packet() -> EventKind {
        EventKind::Ended {
            group: vsr::ids::GROUP_PARTITION_0,
            from: Process::Replica(ReplicaId(0)),
            to: Process::Replica(ReplicaId(1)),
            packet: 1,
            kind: MessageKind::Commit,
            fate: PacketOutcome::Delivered,
        }
    }

    fn other() -> EventKind {
        EventKind::SessionLost {
            group: vsr::ids::GROUP_PARTITION_0,
            client: ClientId(0),
        }
    }

    #[test]
    fn event_numbers_do_not_depend_on_the_recording_mode() {
        for (recording, kept) in [
            (Recording::Everything, 4),
            (Recording::NoPackets, 2),
            (Recording::Nothing, 0),
        ] {
            let mut recorder = Recorder::new(recording, 10);
            let numbers: Vec<u64> = [packet(), other(), packet(), other()]
                .into_iter()
                .map(|kind| recorder.push(kind))
                .collect();
            assert_eq!(numbers, [0, 1, 2, 3]);
            assert_eq!(recorder.next_number(), 4);
            assert_eq!(recorder.events().len(), kept);
        }
    }

    #[test]
    fn full_buffer_evicts_the_oldest_events() {
        let mut recorder = Recorder::new(Recording::Everything, 3);
        assert_eq!(recorder.first_kept(), 0);
        for tick in 0..5 {
            recorder.set_position(Tick(tick), 2);
            recorder.push(other());
        }
        assert_eq!(recorder.first_kept(), 2);
        let rows = recorder.rows(0, 10, 3);
        let read: Vec<(u64, u64, u32)> = rows
            .iter()
            .map(|row| (row.number, row.tick.0, row.step))
            .collect();
        assert_eq!(read, [(2, 2, 2), (3, 3, 2), (4, 4, 2)]);
    }

    #[test]
    fn timeline_lists_only_major_events() {
        let mut recorder = Recorder::new(Recording::Everything, 10);
        let crash = EventKind::Crashed {
            replica: ReplicaId(0),
            writes_lost: 0,
            writes_torn: 0,
        };
        for kind in [packet(), crash.clone(), other(), packet(), crash] {
            recorder.push(kind);
        }
        let numbers = |from, max| -> Vec<u64> {
            let rows = recorder.timeline_rows(from, max, 3);
            rows.iter().map(|row| row.number).collect()
        };
        assert_eq!(numbers(0, 10), [1, 4]);
        assert_eq!(numbers(2, 10), [4]);
        assert_eq!(numbers(0, 1), [1]);
    }

    #[test]
    fn rows_respect_the_start_number_and_limit() {
        let mut recorder = Recorder::new(Recording::NoPackets, 10);
        for _ in 0..4 {
            recorder.push(packet());
            recorder.push(other());
        }
        let numbers = |from, max| -> Vec<u64> {
            let rows = recorder.rows(from, max, 3);
            rows.iter().map(|row| row.number).collect()
        };
        assert_eq!(numbers(2, 2), [3, 5]);
        assert_eq!(numbers(7, 5), [7]);
        assert!(numbers(8, 5).is_empty());
    }
}
