//! The decisions that the drawing can show beside a replica: the tallies that are open, and what was just decided.

use serde::Serialize;
use vsr::Replica;
use vsr::awaited::Awaited;
use vsr::collections::sort_by_key;
use vsr::events::protocol::{AbdicationCause, Ignored, ProtocolEvent, RequestDropped};
use vsr::ids::{Op, ReplicaId, Tick};
use vsr::io::Status;
use vsr::kind::MessageKind;
use vsr::written::RuleName;

use crate::run::Simulation;
use crate::sim::requests::RequestState;
use crate::trace::moment::{Compared, Counted, refusal_label};
use crate::trace::{Event, EventKind, MomentKind};

/// For how long a decision is news. Acks that take longer than this are late.
pub(super) const RECENT_TICKS: u64 = 30;

/// In order of importance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
enum DecisionKind {
    Truncation,
    Logs,
    Votes,
    Refusal,
    Acks,
}

/// A tally, a refusal or a truncation at one replica.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct Decision {
    pub(super) replica: ReplicaId,
    kind: DecisionKind,
    /// Such as `1 of 2 logs`, or `view 0 is older than mine, 1`.
    pub(super) label: String,
    compared: Option<Compared>,
    op: Option<Op>,
    /// The sender and kind of the message that the replica refused.
    refused: Option<(ReplicaId, &'static str)>,
    /// When it last changed.
    tick: Tick,
    /// The number of the event in which it did, if that is retained.
    pub(super) event: Option<u64>,
    /// Whether the replica is still counting.
    is_open: bool,
    /// Whether it is part of serving generated load, or of any view change.
    is_routine: bool,
    /// The expression, if a written rule decides.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    rule: Option<String>,
}

/// The selected group's, the most important one first: the newest that is not routine.
pub(super) fn decisions(sim: &Simulation) -> Vec<Decision> {
    let (record, group) = (sim.record(), sim.selected_group());
    let mut found = Vec::new();
    for id in (0..sim.run().cluster.replicas).map(ReplicaId) {
        if let Some(state) = sim.simulator().group(id, group) {
            found.extend(open_tally(sim, &state.borrow().replica));
        }
    }
    let events = record.recorder().events().iter().rev();
    for event in events.take_while(|it| it.tick.0 + RECENT_TICKS > sim.now().0) {
        if event.concerns(group) {
            found.extend(decided(sim, event, &found));
        }
    }
    sort_by_key(&mut found, |it| {
        (it.is_routine, u64::MAX - it.tick.0, it.kind)
    });
    found
}

fn open_tally(sim: &Simulation, replica: &Replica) -> Option<Decision> {
    use MomentKind::{Ack, Logs, Prepared, StartView, Timeout, ViewChange, Vote};
    let (id, group) = (replica.config().replica, replica.config().group);
    let votes = replica.leave_votes(sim.simulator().world().ticks());
    let tally = |of, have, need| Compared::Tally { of, have, need };
    let (kind, compared, op, causes): (_, _, _, &[_]) = match replica.awaited() {
        Some(Awaited::Primary(AbdicationCause::MissingAcks { op, have, need })) => (
            DecisionKind::Acks,
            tally(Counted::Acks, have.len(), need),
            Some(op),
            &[Ack, Prepared, StartView],
        ),
        Some(Awaited::Merge(outcome)) => (
            DecisionKind::Logs,
            Compared::of_merge(outcome)?,
            outcome.awaited(),
            &[Logs, ViewChange],
        ),
        _ if votes.contains(id) => (
            DecisionKind::Votes,
            tally(Counted::Votes, votes.len(), replica.votes_needed_to_leave()),
            None,
            &[Timeout, Vote],
        ),
        _ => return None,
    };
    let record = sim.record();
    let event = record.recorder().events().iter().rfind(|event| {
        event
            .decision_of(id, group)
            .is_some_and(|note| acked_op(note).is_none_or(|it| Some(it) == op))
            && MomentKind::of(&event.kind).is_some_and(|it| causes.contains(&it))
    });
    let tick = event.map_or(Tick(0), |it| it.tick);
    let is_empty = matches!(
        compared,
        Compared::Tally {
            of: Counted::Logs,
            have: 0,
            ..
        }
    );
    let is_late = tick.0 + RECENT_TICKS <= sim.now().0;
    Some(Decision {
        replica: id,
        kind,
        label: compared.label(),
        compared: Some(compared),
        op,
        refused: None,
        tick,
        event: event.map(|it| it.number),
        is_open: true,
        rule: written_text(
            sim,
            (kind == DecisionKind::Acks).then_some(RuleName::Commit),
        ),
        is_routine: !is_late
            && (is_empty || kind == DecisionKind::Acks && !is_scripted(sim, id, op)),
    })
}

/// What an event decided, unless a later decision of that replica in `found` has replaced it.
fn decided(sim: &Simulation, event: &Event, found: &[Decision]) -> Option<Decision> {
    let EventKind::Noted {
        replica, ref note, ..
    } = event.kind
    else {
        return None;
    };
    let kind = match MomentKind::of(&event.kind)? {
        MomentKind::Truncation | MomentKind::Repair | MomentKind::Repaired => {
            DecisionKind::Truncation
        }
        MomentKind::Merge => DecisionKind::Logs,
        MomentKind::ViewChange => DecisionKind::Votes,
        MomentKind::Refusal => DecisionKind::Refusal,
        MomentKind::Ack => DecisionKind::Acks,
        _ => return None,
    };
    let is_routine = is_routine(sim, replica, note);
    let is_replaced = found
        .iter()
        .any(|it| (it.replica, it.kind) == (replica, kind) && (is_routine || !it.is_routine));
    let state = sim.simulator().group(replica, sim.selected_group())?;
    if is_replaced || is_outdated_refusal(note, &state.borrow().replica) {
        return None;
    }
    let compared = match kind {
        DecisionKind::Logs => sim.moment(event).compared,
        _ => Compared::of(note),
    };
    let (label, op) = match (kind, &compared) {
        (DecisionKind::Truncation, _) => {
            let op = truncated_op(sim, event, note)?;
            (format!("op {op} is truncated"), Some(op))
        }
        (_, Some(tally @ Compared::Tally { have, need, .. })) if have >= need => {
            (tally.label(), acked_op(note))
        }
        _ => (refusal_label(note)?, None),
    };
    Some(Decision {
        replica,
        kind,
        label,
        compared,
        op,
        refused: refused_message(note),
        tick: event.tick,
        event: Some(event.number),
        is_open: false,
        rule: written_text(sim, RuleName::of_event(note)),
        is_routine,
    })
}

/// A refusal's label gives the replica's own state as the reason, in the present tense. The refused
/// message often makes the replica catch up, and the label would then contradict the drawing.
fn is_outdated_refusal(note: &ProtocolEvent, replica: &Replica) -> bool {
    match *note {
        ProtocolEvent::MessageIgnored { reason, .. } => match reason {
            Ignored::OlderView { ours, .. } | Ignored::NewerView { ours, .. } => {
                replica.view() != ours
            }
            Ignored::OtherConfiguration { ours, .. } => replica.view().configuration() != ours,
            Ignored::Gap { head, .. } => replica.log().head() != head,
            Ignored::WrongStatus { status } => replica.status() != status,
            Ignored::RecoveringNotPulled => {
                matches!(replica.status(), Status::Normal | Status::ViewChange)
            }
            Ignored::NotMember { spare } => replica.members().contains(spare),
            _ => false,
        },
        ProtocolEvent::RequestDropped { reason, .. } => match reason {
            RequestDropped::NotPrimary { primary, status } => {
                (replica.primary(), replica.status()) != (primary, status)
            }
            RequestDropped::Sealed { .. } => !replica.is_sealed(),
            _ => false,
        },
        _ => false,
    }
}

fn written_text(sim: &Simulation, rule: Option<RuleName>) -> Option<String> {
    sim.run().written.text(rule?)
}

fn refused_message(note: &ProtocolEvent) -> Option<(ReplicaId, &'static str)> {
    match *note {
        ProtocolEvent::MessageIgnored { kind, from, .. } => Some((from?, kind.name())),
        _ => None,
    }
}

fn truncated_op(sim: &Simulation, event: &Event, note: &ProtocolEvent) -> Option<Op> {
    match *note {
        ProtocolEvent::EntryDropped { op, .. } | ProtocolEvent::OpDecided { op, .. } => Some(op),
        _ => sim
            .record()
            .tracker
            .requests()
            .iter()
            .find_map(|it| Some(it.discarded_in(event)?.op)),
    }
}

fn acked_op(note: &ProtocolEvent) -> Option<Op> {
    match *note {
        ProtocolEvent::AckCounted { op, .. } | ProtocolEvent::Prepared { op, .. } => Some(op),
        _ => None,
    }
}

fn is_routine(sim: &Simulation, replica: ReplicaId, note: &ProtocolEvent) -> bool {
    match *note {
        ProtocolEvent::AckCounted { op, .. } => !is_scripted(sim, replica, Some(op)),
        ProtocolEvent::RequestDropped { client, .. } => {
            let record = sim.record();
            let mut requests = record.tracker.requests().iter();
            !requests
                .any(|it| it.client == client && it.is_sent && it.state == RequestState::Pending)
        }
        // Prepares overtake each other in a healthy cluster.
        ProtocolEvent::MessageIgnored {
            reason: Ignored::Gap { op, head },
            ..
        } if op > head => {
            sim.current_settings().workload.load_per_million > 0
                && sim
                    .record()
                    .progress(sim.selected_group())
                    .lag(head, sim.now())
                    == 0
        }
        // The votes beyond a quorum arrive after their view has been left.
        ProtocolEvent::MessageIgnored { kind, .. } => kind == MessageKind::StartViewChange,
        _ => false,
    }
}

/// Whether a replica's entry at `op` was made of a scripted request.
fn is_scripted(sim: &Simulation, replica: ReplicaId, op: Option<Op>) -> bool {
    let state = sim.simulator().group(replica, sim.selected_group());
    let checksum = state.and_then(|it| it.borrow().replica.log().identity(op?));
    let record = sim.record();
    let mut entries = record
        .tracker
        .requests()
        .iter()
        .flat_map(|it| &it.progress.entries);
    entries.any(|it| Some(it.checksum) == checksum)
}
