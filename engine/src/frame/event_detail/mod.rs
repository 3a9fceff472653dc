//! What an event of the log expands to: its cause, its rule, the manual's section and its source
//! line.

mod references;
mod source;
#[cfg(test)]
#[cfg(not(target_arch = "wasm32"))]
mod tests;

use std::collections::VecDeque;

use serde::Serialize;
use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};
use vsr::ids::{Process, ReplicaId};
use vsr::mutation::Mutation;
use vsr::written::RuleName;

use crate::run::Simulation;
use crate::scenario::written::WrittenRule;
use crate::trace::{Event, EventKind, PacketOutcome, Row};
pub(crate) use source::SourceLine;

/// What an event followed, and where to read more about it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct EventDetail {
    /// The input that this event followed, which need not be its cause. Several if the replica got them in the same tick.
    pub causes: Vec<Row>,
    /// The rule or invariant that applies, in one sentence.
    pub rule: Option<&'static str>,
    /// The rule's code, if it can be disabled.
    pub mutation: Option<Mutation>,
    pub manual: ManualSection,
    pub source: SourceLine,
    /// The code of that rule itself. For the event of a disabled rule, `source` is the planted bug.
    pub rule_source: Option<SourceLine>,
    /// The written rule that decided. The built-in rule and its code then did not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    written_rule: Option<WrittenRule>,
}

/// A section of a page in `docs/`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct ManualSection {
    /// The file's name without its extension.
    pub page: &'static str,
    pub heading: &'static str,
    /// The heading's id, as GitHub and the hosted manual derive it.
    pub anchor: String,
}

impl ManualSection {
    fn new((page, heading): (&'static str, &'static str)) -> Self {
        let letters = heading.chars().filter_map(|letter| match letter {
            ' ' | '-' => Some('-'),
            _ => letter.is_ascii_alphanumeric().then_some(letter),
        });
        Self {
            page,
            heading,
            anchor: letters.map(|it| it.to_ascii_lowercase()).collect(),
        }
    }
}

/// Every line that an [`EventDetail`] can name, for the site's excerpts.
#[must_use]
pub fn source_lines() -> Vec<SourceLine> {
    let of_events = references::all().into_iter().map(|it| it.source);
    let of_rules = Mutation::all().filter_map(references::rule_source);
    of_events.chain(of_rules).collect()
}

/// Returns `None` unless the event is retained.
#[must_use]
pub fn event_detail(sim: &Simulation, number: u64) -> Option<EventDetail> {
    let record = sim.record();
    let events = record.recorder().events();
    let place = events.partition_point(|event| event.number < number);
    let event = events.get(place).filter(|event| event.number == number)?;
    let row = |number| {
        sim.event_log(number, 1)
            .pop()
            .filter(|it| it.number == number)
    };
    let mut causes: Vec<Row> = causes(events, place).into_iter().filter_map(row).collect();
    // Of several inputs, one of the same message type or about the same op is the cause.
    let own = row(number)?;
    let is_match = |cause: &Row| match own.kind {
        Some(_) => cause.kind == own.kind,
        None => own.op.is_some() && cause.op == own.op,
    };
    if causes.iter().any(is_match) {
        causes.retain(is_match);
    }
    let reference = references::of(&event.kind, record.recorder().message_type(number));
    let decided_by = match &event.kind {
        EventKind::Noted { note, .. } => RuleName::of_event(note),
        _ => None,
    };
    let written = decided_by.and_then(|rule| sim.run().written.get(rule));
    Some(EventDetail {
        written_rule: written.map(WrittenRule::of),
        causes,
        rule: reference.rule,
        mutation: reference.mutation,
        manual: ManualSection::new(reference.section),
        source: reference.source,
        rule_source: reference.mutation.and_then(references::rule_source),
    })
}

/// Returns the numbers of the events that may have caused the one at `place`, oldest first.
fn causes(events: &VecDeque<Event>, place: usize) -> Vec<u64> {
    let event = &events[place];
    let earlier = || events.range(..place).rev();
    let latest = |is_cause: &dyn Fn(&Event) -> bool| {
        let found = earlier().find(|other| is_cause(other));
        found.iter().map(|other| other.number).collect()
    };
    let (process, note) = match &event.kind {
        EventKind::Sent { cause, .. } => return vec![*cause],
        EventKind::Ended {
            from, to, packet, ..
        } => {
            return latest(&|other| match &other.kind {
                EventKind::Sent {
                    frame,
                    packet: sent,
                    ..
                } => (frame.from, frame.to, sent) == (*from, *to, packet),
                _ => false,
            });
        }
        EventKind::Acted(_) | EventKind::Skipped(_) | EventKind::Requested { .. } => {
            return Vec::new();
        }
        EventKind::Noted { replica, note, .. } => (Process::Replica(*replica), Some(note)),
        EventKind::Replied { client, .. } | EventKind::SessionLost { client, .. } => {
            (Process::Client(*client), None)
        }
        // A crash, restart or violation directly follows its cause, if it has one.
        _ => {
            let previous = earlier().next();
            let previous = previous.filter(|it| (it.tick, it.step) == (event.tick, event.step));
            return previous.iter().map(|other| other.number).collect();
        }
    };
    let group = event.kind.group();
    if note.is_some_and(is_input) {
        return latest(&|other| match (&other.kind, note) {
            (EventKind::Restarted { replica, .. }, Some(ProtocolEvent::Booted { .. })) => {
                Process::Replica(*replica) == process
            }
            (
                EventKind::Noted {
                    replica,
                    note: start,
                    ..
                },
                Some(end),
            ) => {
                Process::Replica(*replica) == process
                    && other.kind.group() == group
                    && starts_write(start, end)
            }
            _ => false,
        });
    }
    // A message can wait in the inbox while other replicas take their steps.
    let same_tick = earlier().take_while(|it| it.tick == event.tick);
    let sender = note.and_then(sender_of).map(Process::Replica);
    let mut inputs = Vec::new();
    for other in same_tick.filter(|other| other.kind.group() == group) {
        match &other.kind {
            EventKind::Ended { from, to, fate, .. }
                if *to == process
                    && *fate == PacketOutcome::Delivered
                    && sender.is_none_or(|it| it == *from) =>
            {
                inputs.insert(0, other.number);
            }
            EventKind::Noted { replica, note, .. }
                if Process::Replica(*replica) == process
                    && other.step == event.step
                    && is_input(note) =>
            {
                return vec![other.number];
            }
            _ => {}
        }
    }
    inputs
}

/// The replica whose message an event responds to, if the event names it.
fn sender_of(event: &ProtocolEvent) -> Option<ReplicaId> {
    match event {
        ProtocolEvent::MessageIgnored { from, .. } => *from,
        ProtocolEvent::AckCounted { from, .. } | ProtocolEvent::LeaveCounted { from, .. } => {
            Some(*from)
        }
        _ => None,
    }
}

/// Whether an event reports a timer or a disk completion, rather than a response to something.
fn is_input(event: &ProtocolEvent) -> bool {
    matches!(
        event,
        ProtocolEvent::TimerFired { .. }
            | ProtocolEvent::Journaled { .. }
            | ProtocolEvent::SuperblockDurable { .. }
            | ProtocolEvent::Booted { .. }
            | ProtocolEvent::State(SnapshotEvent::SnapshotWritten { .. })
    )
}

/// Whether `start` began the disk write whose completion is `end`.
fn starts_write(start: &ProtocolEvent, end: &ProtocolEvent) -> bool {
    use ProtocolEvent as E;
    match (start, end) {
        (
            E::Prepared { op, .. }
            | E::HandoverPrepared { op, .. }
            | E::Appended { op, .. }
            | E::Filled { op, .. }
            | E::WrittenAgain { op },
            E::Journaled { op: written, .. },
        )
        | (
            E::State(
                SnapshotEvent::SnapshotTaken { op, .. } | SnapshotEvent::TransferChunk { op, .. },
            ),
            E::State(SnapshotEvent::SnapshotWritten { op: written, .. }),
        ) => op == written,
        (
            E::ViewEntered { .. }
            | E::Merged { .. }
            | E::LogAdopted { .. }
            | E::Booted { .. }
            | E::LifeRecorded { .. }
            | E::State(SnapshotEvent::SnapshotWritten { .. }),
            E::SuperblockDurable { .. },
        ) => true,
        _ => false,
    }
}
