//! Reads the recorded events of a simulation, as typed values, text or statistics.

use super::Simulation;
use crate::trace::{Event, Milestone, MilestoneKind, Moment, Row, SecondStats, SlowReply, Wait};

/// # Reading events
impl Simulation {
    /// The retained events, oldest first. [`Builder::recording`](super::Builder::recording) sets which are retained.
    pub fn events(&self) -> impl DoubleEndedIterator<Item = Event> {
        self.events_since(0)
    }

    /// The retained events numbered `first` or higher. Pass an earlier [`event_count`](Self::event_count) to get
    /// only the new ones.
    pub fn events_since(&self, first: u64) -> impl DoubleEndedIterator<Item = Event> {
        let record = self.record();
        let events = record.recorder().events();
        let start = events.partition_point(|event| event.number < first);
        (start..events.len()).map(|index| self.record().recorder().events()[index].clone())
    }

    /// Removes and returns the retained events.
    pub(crate) fn take_events(&mut self) -> std::collections::VecDeque<Event> {
        let mut record = self.simulator.world().record.borrow_mut();
        record.recorder_mut().take_events()
    }

    /// The number of events so far, retained or not. It is also the next event's number.
    #[must_use]
    pub fn event_count(&self) -> u64 {
        self.record().recorder().next_number()
    }

    /// Up to `max` retained events numbered `first` or higher, as printable rows of the event log.
    #[must_use]
    pub fn event_log(&self, first: u64, max: usize) -> Vec<Row> {
        let replicas = self.run.cluster.replicas;
        self.record().recorder().rows(first, max, replicas)
    }

    /// Like [`event_log`](Self::event_log), with only replies and major events such as crashes and view changes.
    #[must_use]
    pub(crate) fn timeline(&self, first: u64, max: usize) -> Vec<Row> {
        let replicas = self.run.cluster.replicas;
        self.record().recorder().timeline_rows(first, max, replicas)
    }

    /// The latest view change phases, truncations, repairs and recoveries of the selected group, and the
    /// violations of any group, from event number `first` on.
    #[must_use]
    pub fn milestones(&self, first: u64) -> Vec<Milestone> {
        let (group, record) = (self.selected_group(), self.record());
        let first = first.max(record.recorder().first_kept());
        let mut milestones = Vec::new();
        for entry in record.recorder().milestones().since(first) {
            if (entry.group == group || entry.kind == MilestoneKind::Violation)
                && let Some(event) = record.recorder().events_from(entry.number).next()
            {
                let Moment {
                    row,
                    title,
                    op,
                    more_ops,
                    ..
                } = self.moment(event);
                let (kind, view) = (entry.kind, entry.view);
                milestones.push(Milestone {
                    kind,
                    view,
                    row,
                    title,
                    ops: op.into_iter().chain(more_ops).collect(),
                });
            }
        }
        milestones
    }

    /// The name of the message that a row is about, if that is not the row's `kind`.
    #[doc(hidden)]
    #[must_use]
    pub fn message_name(&self, row: &Row) -> Option<&'static str> {
        let kind = row.kind?;
        let own = self.record().recorder().message_type(row.number)?;
        (own as u8 != kind as u8).then(|| own.name())
    }

    /// Statistics for each simulated second, derived from the recorded events.
    #[must_use]
    pub(crate) fn stats_per_second(&self) -> Vec<SecondStats> {
        self.record().recorder().series().seconds()
    }

    /// The clients' outages so far. A simulation that records nothing has none.
    #[doc(hidden)]
    #[must_use]
    pub fn outages(&self) -> Vec<Wait> {
        self.record().outages()
    }

    /// The recorded replies with the highest latency.
    #[must_use]
    pub(crate) fn slowest_replies(&self) -> Vec<SlowReply> {
        self.record().recorder().series().slowest().to_vec()
    }
}
