//! Pairs each send with its delivery or loss, and says what the receiver made of it.

use serde::Serialize;
use vsr::collections::VecMap;
use vsr::events::protocol::{Ignored, ProtocolEvent, RequestDropped};
use vsr::ids::{Op, ReplicaId, Tick, View};
use vsr::io::Status;
use vsr::kind::MessageType;
use vsr::message::{Frame, MessageKind};

use super::{Ticks, Topic, word_of};
use crate::run::Simulation;
use crate::trace::moment::refusal_label;
use crate::trace::{Event, EventKind, MomentKind, PacketOutcome};

/// One packet.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct Arrow {
    /// Such as `0to1.57`.
    pub(super) key: String,
    /// The number of its send.
    event: u64,
    /// Such as `0` or `c1`.
    from: String,
    to: String,
    pub(super) kind: &'static str,
    topic: Topic,
    /// Null if a client sent it.
    view: Option<View>,
    /// The primary of its view. For a vote, that of the next view.
    primary: Option<ReplicaId>,
    /// For a log its head, and for a Request the op that it became on arrival.
    op: Option<Op>,
    /// The user's text in a Request or a Prepare.
    word: Option<String>,
    sent: Tick,
    /// Null while it is in flight, like `fate`.
    ended: Option<Tick>,
    fate: Option<PacketOutcome>,
    /// A clog or a hold kept it on its link for longer than its latency.
    is_held: bool,
    /// The first event that the receiver emitted in response, if any.
    pub(super) response: Option<u64>,
    /// Null unless the receiver has handled it.
    pub(super) effect: Option<ArrowEffect>,
    /// Why it had no effect.
    note: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(super) enum ArrowEffect {
    /// The receiver counted it, or acted on it.
    Counted,
    /// The receiver did not need it.
    Surplus,
    Refused,
}

pub(super) fn within(sim: &Simulation, ticks: &Ticks, has_heartbeats: bool) -> Vec<Arrow> {
    let (record, group) = (sim.record(), sim.selected_group());
    let (mut ends, mut arrows) = (VecMap::new(), Vec::new());
    for view in sim.simulator().network().packets() {
        if view.packet.payload.frame.group == group {
            ends.insert(
                (view.from.index(), view.to.index(), view.packet.number),
                None,
            );
        }
    }
    // Backwards, a packet's end is known by the time its send is reached, and earlier packets need no reading.
    for event in record.recorder().events().iter().rev() {
        let is_early = event.tick < *ticks.start();
        match event.kind {
            _ if is_early && ends.is_empty() => break,
            _ if !event.concerns(group) => {}
            EventKind::Ended {
                from,
                to,
                packet,
                fate,
                ..
            } if !is_early => {
                ends.insert((from.index(), to.index(), packet), Some((event, fate)));
            }
            EventKind::Sent {
                ref frame,
                packet,
                cause,
                due,
                ..
            } => {
                let end = ends.remove(&(frame.from.index(), frame.to.index(), packet));
                let is_heartbeat =
                    frame.message.own_type() == MessageType::Commit && !is_redirect(frame);
                let is_in_range = event.tick <= *ticks.end() && (!is_early || end.is_some());
                if is_in_range && (has_heartbeats || !is_heartbeat) {
                    arrows.push(arrow(
                        sim,
                        event,
                        (frame, packet, cause, due),
                        end.flatten(),
                    ));
                }
            }
            _ => {}
        }
    }
    arrows.reverse();
    arrows
}

fn arrow(
    sim: &Simulation,
    send: &Event,
    (frame, packet, cause, due): (&Frame, u64, u64, Tick),
    end: Option<(&Event, PacketOutcome)>,
) -> Arrow {
    let (record, kind) = (sim.record(), frame.message.own_type());
    let cause = record
        .recorder()
        .events_from(cause)
        .next()
        .filter(|event| event.number == cause);
    let decision = frame
        .from
        .replica()
        .and_then(|sender| cause?.decision_of(sender, frame.group));
    let view = frame.from.replica().map(|_| frame.view);
    let aimed_at = view.map(|view| {
        if kind == MessageType::StartViewChange {
            view.next()
        } else {
            view
        }
    });
    let carrier = cause
        .filter(|_| kind == MessageType::Request)
        .unwrap_or(send);
    let delivery = end.filter(|&(_, fate)| fate == PacketOutcome::Delivered);
    let handling = delivery.and_then(|(delivery, _)| record.handling(frame, delivery));
    let numbers = handling.clone().unwrap_or_default();
    let responses = record
        .recorder()
        .events_from(numbers.start)
        .take_while(|event| event.number < numbers.end);
    let responses = Vec::from_iter(responses.map(|event| &event.kind));
    let (effect, note) = handling.map(|_| effect(kind, &responses)).unzip();
    let prepared = responses.iter().find_map(|event| match event {
        EventKind::Noted {
            note: ProtocolEvent::Prepared { op, .. },
            ..
        } if kind == MessageType::Request => Some(*op),
        _ => None,
    });
    Arrow {
        key: format!("{}to{}.{packet}", frame.from, frame.to),
        event: send.number,
        from: frame.from.to_string(),
        to: frame.to.to_string(),
        kind: if is_redirect(frame) {
            "Redirect"
        } else {
            kind.name()
        },
        topic: match (kind, decision) {
            (MessageType::RebuildOffer, _) | (_, Some(ProtocolEvent::ProbeAnswered { .. })) => {
                Topic::Repair
            }
            (MessageType::CommitSynced | MessageType::Ping | MessageType::Pong, _) => Topic::Other,
            _ if is_redirect(frame) => Topic::Commit,
            _ => Topic::of(frame.message.kind()),
        },
        view,
        primary: aimed_at.map(|view| view.primary(frame.replica_count.max(1))),
        op: frame.message.op().or(prepared),
        is_held: end.map_or(sim.now(), |(end, _)| end.tick) > due,
        response: numbers.min(),
        word: word_of(sim, &|request| request.is_subject_of(carrier)),
        sent: send.tick,
        ended: end.map(|(end, _)| end.tick),
        fate: end.map(|(_, fate)| fate),
        effect,
        note: note.flatten(),
    }
}

/// A Commit tells a client which view is current.
fn is_redirect(frame: &Frame) -> bool {
    frame.message.kind() == MessageKind::Commit && frame.to.replica().is_none()
}

fn effect(kind: MessageType, responses: &[&EventKind]) -> (ArrowEffect, Option<String>) {
    let is_unawaited = responses.is_empty() && kind == MessageType::Reply;
    if is_unawaited || responses.iter().any(|event| is_surplus(event)) {
        return (ArrowEffect::Surplus, Some("ignored".into()));
    }
    match responses
        .iter()
        .find(|event| MomentKind::of(event) == Some(MomentKind::Refusal))
    {
        Some(EventKind::Noted { replica, note, .. }) => {
            // The reason is in the receiver's words, and must not pass for the message's contents.
            let quoted =
                refusal_label(note).map(|reason| format!("R{replica} refused (“{reason}”)"));
            (
                ArrowEffect::Refused,
                quoted.or_else(|| Some("refused".into())),
            )
        }
        _ => (ArrowEffect::Counted, None),
    }
}

/// Whether a replica had no need of a message, as of the votes and logs that arrive after their quorum.
pub(super) fn is_surplus(event: &EventKind) -> bool {
    let EventKind::Noted { note, .. } = event else {
        return false;
    };
    match *note {
        ProtocolEvent::MessageIgnored { kind, reason, .. } => match (kind, reason) {
            (MessageKind::StartViewChange, Ignored::OlderView { .. })
            | (
                MessageKind::DoViewChange,
                Ignored::WrongStatus {
                    status: Status::Normal,
                },
            ) => true,
            _ => MomentKind::of(event).is_none(),
        },
        ProtocolEvent::RequestDropped { reason, .. } => {
            matches!(reason, RequestDropped::InFlight { .. })
        }
        _ => false,
    }
}
