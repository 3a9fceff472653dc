//! Ranks a replica's decisions, and says each in the few words that fit on its lane.

use std::ops::Range;

use serde::Serialize;
use vsr::events::host::HostEvent;
use vsr::events::protocol::{EnterCause, Ignored, LeaveCause, ProtocolEvent, SnapshotEvent};
use vsr::ids::{Op, Tick, View};
use vsr::io::Timer;

use super::arrows::is_surplus;
use super::{Ticks, Topic, word_of};
use crate::run::Simulation;
use crate::scenario::duration::duration_text;
use crate::trace::labels::{count, ops};
use crate::trace::moment::{Compared, refusal_label};
use crate::trace::{Event, EventKind, Moment, MomentKind};

/// A lighter decision is implied by the arrows and waits around it, and only labels a poll.
const DRAWN_WEIGHT_MIN: u8 = 4;
/// The acks of a larger quorum are only counted.
const NAMED_ACKS_MAX: u8 = 3;

/// One decision of a replica.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct LaneDecision {
    event: u64,
    pub(super) tick: Tick,
    step: u32,
    /// The replica's number.
    pub(super) lane: String,
    kind: MomentKind,
    topic: Topic,
    view: Option<View>,
    op: Option<Op>,
    /// Longest first.
    pub(super) labels: Vec<String>,
    /// From 0 to 9. The heaviest label gets room first.
    weight: u8,
    /// A sentence, with the reason.
    text: String,
}

pub(super) fn within(sim: &Simulation, ticks: &Ticks) -> Vec<LaneDecision> {
    let (record, mut decisions) = (sim.record(), Vec::new());
    let events = record.recorder().events();
    let first = events.partition_point(|event| event.tick < *ticks.start());
    for event in events
        .range(first..)
        .take_while(|event| event.tick <= *ticks.end())
    {
        let is_drawn = rank(&event.kind).is_some_and(|(weight, _)| weight >= DRAWN_WEIGHT_MIN);
        if is_drawn && event.concerns(sim.selected_group()) {
            decisions.extend(describe(sim, event));
        }
    }
    decisions
}

/// The most important of these events, which is what a poll is said to have done.
#[must_use]
pub fn main_decision(sim: &Simulation, numbers: Range<u64>) -> Option<LaneDecision> {
    let record = sim.record();
    let events = record.recorder().events_from(numbers.start);
    let events = events.take_while(|event| event.number < numbers.end);
    describe(
        sim,
        events.max_by_key(|event| rank(&event.kind).map(|(weight, _)| weight))?,
    )
}

/// An event's weight and topic, unless no replica decided it.
fn rank(event: &EventKind) -> Option<(u8, Topic)> {
    use MomentKind::*;
    use ProtocolEvent as E;
    let note = match event {
        EventKind::Noted { note, .. } => note,
        EventKind::Violated(_) => return Some((9, Topic::Other)),
        _ => return None,
    };
    Some(match (MomentKind::of(event).unwrap_or(Other), note) {
        _ if is_surplus(event) => (1, Topic::Other),
        (Merge, _) => (9, Topic::ViewChange),
        (Timeout | Abdication | Truncation, _) => (8, Topic::ViewChange),
        (Repair | Repaired, _) | (_, E::Rebuilt { .. }) => (8, Topic::Repair),
        (ViewChange | Handover | Configuration, _) => (7, Topic::ViewChange),
        (Commit | Read, _) => (6, Topic::Commit),
        (Mutation, _) => (5, Topic::Other),
        (_, E::Probed { .. }) => (5, Topic::Repair),
        (_, E::VoteWithdrawn { .. }) => (5, Topic::ViewChange),
        (Queued, _)
        | (
            _,
            E::TimerFired {
                timer: Timer::PrepareResend,
                ..
            },
        ) => (4, Topic::Commit),
        (Recovery, _) => (4, Topic::Repair),
        (StartView | Adopted | Logs | Vote, _) => (3, Topic::ViewChange),
        (Prepared | Stored | Ack | Refusal, _) => (3, Topic::Commit),
        (_, E::RepairServed { .. } | E::ProbeAnswered { .. }) => (3, Topic::Repair),
        (Executed | Joined, _) | (_, E::Acked { .. }) => (2, Topic::Commit),
        _ => (0, Topic::Other),
    })
}

fn describe(sim: &Simulation, event: &Event) -> Option<LaneDecision> {
    let (weight, topic) = rank(&event.kind)?;
    let moment = sim.moment(event);
    let lane = moment.replica?.to_string();
    let worded = match &event.kind {
        EventKind::Noted { note, .. } => wording(sim, note, &moment),
        _ => None,
    };
    let labels = match worded {
        Some((reason, action)) if reason.is_empty() => vec![action],
        Some((reason, action)) => vec![format!("{reason}: {action}"), action],
        // The lane already names the replica, but a violation's title is not about it.
        None if moment.kind == MomentKind::Violation => vec![moment.title],
        None if moment.row.replica != moment.replica => vec![moment.title],
        None => vec![moment.predicate],
    };
    Some(LaneDecision {
        event: event.number,
        tick: event.tick,
        step: event.step,
        lane,
        kind: moment.kind,
        topic,
        view: moment.view,
        op: moment.op,
        labels,
        weight,
        text: moment.text,
    })
}

/// What the replica saw, which may be empty, and what it does. `None` if the moment's title will do.
fn wording(sim: &Simulation, note: &ProtocolEvent, moment: &Moment) -> Option<(String, String)> {
    use ProtocolEvent as E;
    let tally = moment
        .compared
        .as_ref()
        .map(Compared::label)
        .unwrap_or_default();
    let on_entry = |verb: &str| format!("{verb} {}", entry_name(sim, moment));
    let action = match *note {
        E::LeaveVoted { cause, .. } => return Some((vote_reason(cause), "votes".into())),
        E::ViewEntered { view, cause, .. } => {
            let reason = match cause {
                EnterCause::Pulled { by, .. } => format!("R{by} is ahead"),
                _ => tally,
            };
            return Some((reason, format!("enters view {view}")));
        }
        E::Merged { .. } if moment.kind == MomentKind::Merge => {
            return Some((tally, "chooses the log".into()));
        }
        E::CommitAdvanced { .. } if !moment.others.is_empty() => {
            let acks = match moment.others.len() {
                ..=NAMED_ACKS_MAX => format!("{} acked", moment.others),
                many => count(many.into(), "ack"),
            };
            return Some((acks, on_entry("commits")));
        }
        E::MessageIgnored { reason, .. } => {
            let reason = match reason {
                Ignored::NotPrimary { primary } => Some(format!("only R{primary} handles it")),
                Ignored::StaleAck { .. } | Ignored::AlreadyChosen => {
                    Some("no longer needed".into())
                }
                _ => refusal_label(note),
            };
            return Some((reason.unwrap_or_default(), "ignores it".into()));
        }
        E::RequestDropped { .. } | E::RequestRejected { .. } => {
            return Some((
                refusal_label(note).unwrap_or_default(),
                "drops the request".into(),
            ));
        }
        E::Merged { .. } | E::AckCounted { .. } | E::LeaveCounted { .. } if !tally.is_empty() => {
            format!("counts {tally}")
        }
        E::CommitAdvanced { .. } => on_entry("commits"),
        E::Prepared { .. } => on_entry("prepares"),
        E::Appended { .. } | E::Filled { .. } => on_entry("stores"),
        E::Acked { .. } => on_entry("acks"),
        E::Executed { .. } => on_entry("executes"),
        E::EntryDropped { .. } | E::OpDecided { kept: false, .. } => on_entry("truncates"),
        E::RequestQueued { .. } => "queues the request".into(),
        E::Hosting(HostEvent::Parked { .. }) => "buffers it".into(),
        E::VoteWithdrawn { .. } => "withdraws its vote".into(),
        E::Abdicated { view, .. } | E::Forfeited { view, .. } => format!("gives up view {view}"),
        E::ViewStarted { view, .. } => format!("starts view {view}"),
        E::LogAdopted { .. } => "adopts the log".into(),
        E::SuperblockDurable { view, .. } => format!("has saved view {view}"),
        E::Booted { head, .. } => format!("recovers up to op {head}"),
        E::Probed { .. } => "asks for the view".into(),
        E::ProbeAnswered { to, .. } => format!("tells R{to} the view"),
        E::RepairRequested { from, through, .. } => format!("asks for {}", ops(from, through)),
        E::RepairServed { held, .. } => format!("serves {}", count(held.into(), "op")),
        E::State(SnapshotEvent::TransferStarted { .. }) => "asks for a snapshot".into(),
        E::State(SnapshotEvent::TransferFinished { .. }) => "installs the snapshot".into(),
        E::TimerFired {
            timer: Timer::Heartbeat,
            ..
        } => "sends a heartbeat".into(),
        E::TimerFired {
            timer: Timer::PrepareResend,
            ..
        } => return Some(("too few acks".into(), "resends".into())),
        E::Mutated { mutation } => format!("skips rule {}", mutation.name()),
        _ => return None,
    };
    Some((String::new(), action))
}

/// The user's word, or else the op. A commit names no entry, but the execution that follows it does.
fn entry_name(sim: &Simulation, moment: &Moment) -> String {
    let record = sim.record();
    let step = record.recorder().events_from(moment.number);
    let mut step = step.take_while(|event| (event.tick, event.step) == (moment.tick, moment.step));
    let committed = step
        .find(|event| {
            moment.kind == MomentKind::Commit && event.header().map(|header| header.op) == moment.op
        })
        .and_then(|execution| word_of(sim, &|request| request.is_subject_of(execution)));
    match moment.word.as_ref().or(committed.as_ref()) {
        Some(word) => format!("“{word}”"),
        None => format!("op {}", moment.op.unwrap_or_default()),
    }
}

fn vote_reason(cause: LeaveCause) -> String {
    let (missing, ticks) = match cause {
        LeaveCause::PrimarySilent { ticks } => ("heartbeat", ticks),
        LeaveCause::ViewChangeTooLong { ticks } => ("new view", ticks),
        LeaveCause::NothingCommits { ticks } => ("commit", ticks),
        LeaveCause::ClientUnserved { client, .. } => return format!("C{client} is not served"),
        LeaveCause::PrimaryRestarted => return "the primary restarted".into(),
        LeaveCause::PrimaryBehind { .. } => return "the primary is behind".into(),
        LeaveCause::ProbesUnanswered { .. } => return "no peer answers".into(),
    };
    format!("no {missing} for {}", duration_text(ticks.into()))
}
