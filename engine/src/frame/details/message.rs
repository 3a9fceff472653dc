//! A message's card: why it was sent, what it carries, and what its receiver did with it.

use std::ops::Range;
use std::rc::Rc;

use super::fields::{Contents, purpose};
use super::{Details, MOMENTS_MAX, details, ends, reported};
use crate::diagnosis::describe_faults;
use crate::diagnosis::waiting::delays;
use crate::ids::Process;
use crate::run::Simulation;
use crate::scenario::duration::duration_text;
use crate::sim::record::Record;
use crate::trace::labels::{ops, process};
use crate::trace::{Event, EventKind, MomentKind, PacketOutcome, loss_reason};
use crate::vsr::events::protocol::ProtocolEvent;
use crate::vsr::message::Frame;

/// How far [`arrival`] runs ahead: ten seconds.
const ARRIVAL_TICKS_MAX: u32 = 1_000;

/// A packet's sender, receiver and number.
type Name = (Process, Process, u64);

fn parse(sim: &Simulation, name: &str) -> Option<Name> {
    let (link, number) = name.split_once('.')?;
    let (from, to) = ends(sim, link, "to")?;
    Some((from, to, number.parse().ok()?))
}

/// Runs ahead until a packet has left its link, and describes it then. This changes the run, so give it a copy. Unstable.
pub fn arrival(sim: &mut Simulation, name: &str) -> Option<Details> {
    let (from, to, number) = parse(sim, name)?;
    for _ in 0..ARRIVAL_TICKS_MAX {
        sim.tick();
        if sim
            .simulator()
            .network()
            .packets_on(from, to)
            .all(|it| it.number != number)
        {
            break;
        }
    }
    details(sim, "message", name)
}

pub(super) fn describe(sim: &Simulation, key: &str) -> Option<Details> {
    let name @ (from, to, number) = parse(sim, key)?;
    let record = sim.record();
    let packet = sim
        .simulator()
        .network()
        .packets_on(from, to)
        .find(|it| it.number == number);
    let sent = find_send(&record, name);
    let frame = packet.map(|it| &it.payload.frame).or(sent.map(|it| it.1))?;
    let Contents { main, mut rest } = Contents::of(frame);
    rest.add("packet", &key);
    let mut details = Details {
        title: frame.message.own_type().name().into(),
        subtitle: format!("{} to {}, ", process(from), process(to)),
        headline: purpose(frame),
        text: sent.and_then(|it| origin(sim, it.0)).unwrap_or_default(),
        fields: main,
        all_fields: rest,
        event: sent.map(|it| it.0.number),
        op: frame.message.op(),
        is_in_flight: packet.is_some(),
        ..Details::default()
    };
    if let Some(packet) = packet {
        let mut faults = sim.simulator().active_faults();
        faults.retain(|it| {
            let is_on_path =
                it.target == (from, to) || it.target == (to, to) && !it.fault.kind.is_on_disk();
            is_on_path && delays(it, frame.group, &[frame.message.kind()])
        });
        details.subtitle += &match packet.due_tick.checked_sub(sim.now().0) {
            Some(ticks @ 1..) => format!("due in {}", duration_text(ticks)),
            _ if faults.is_empty() => "due now".into(),
            _ => "held up".into(),
        };
        details.text += &describe_faults(&faults);
        details.faults = reported(&faults);
    } else {
        let mut later = record.recorder().events_from(sent?.0.number);
        let (end, fate) = later.find_map(|it| {
            end_of(it)
                .filter(|end| end.0 == name)
                .map(|end| (it, end.1))
        })?;
        add_outcome(sim, frame, (end, fate), &mut details);
    }
    Some(details)
}

fn find_send(record: &Record, name: Name) -> Option<(&Event, &Rc<Frame>)> {
    record
        .recorder()
        .events()
        .iter()
        .rev()
        .find_map(|event| match &event.kind {
            EventKind::Sent { frame, packet, .. } if (frame.from, frame.to, *packet) == name => {
                Some((event, frame))
            }
            _ => None,
        })
}

fn end_of(event: &Event) -> Option<(Name, PacketOutcome)> {
    match event.kind {
        EventKind::Ended {
            from,
            to,
            packet,
            fate,
            ..
        } => Some(((from, to, packet), fate)),
        _ => None,
    }
}

/// A sentence on when and why a packet was sent.
fn origin(sim: &Simulation, send: &Event) -> Option<String> {
    let EventKind::Sent { cause, copy, .. } = send.kind else {
        return None;
    };
    let record = sim.record();
    let cause = record
        .recorder()
        .events_from(cause)
        .next()
        .filter(|it| it.number == cause);
    let reason = match cause.map(|it| (it, &it.kind)) {
        _ if copy => ", as a duplicate made by the network".into(),
        Some((_, EventKind::Requested { attempts: 1.., .. })) => ", as a retry".into(),
        Some((event, EventKind::Noted { replica, note, .. })) => match note {
            ProtocolEvent::SuperblockDurable { view, .. } => {
                format!(", once R{replica} had saved view {view}")
            }
            ProtocolEvent::TimerFired { .. } => ", by a timer".into(),
            ProtocolEvent::Acked { .. } | ProtocolEvent::LeaveVoted { .. } => {
                format!(", when {}", sim.moment(event).text.trim_end_matches('.'))
            }
            _ => format!(", when {}", sim.moment(event).title),
        },
        _ => String::new(),
    };
    Some(format!(
        "It was sent at {}{reason}. ",
        duration_text(send.tick.0)
    ))
}

fn add_outcome(
    sim: &Simulation,
    frame: &Frame,
    (end, fate): (&Event, PacketOutcome),
    details: &mut Details,
) {
    let (record, time) = (sim.record(), duration_text(end.tick.0));
    if let Some(reason) = loss_reason(frame.to, fate) {
        details.subtitle += &format!("dropped at {time}");
        details.text += &format!("It did not arrive: {reason}.");
        return details.moments.push(sim.moment(end));
    }
    details.subtitle += &format!("arrived at {time}");
    if frame.to.replica().is_some() && !record.knows_handling_since(end.number) {
        return details.text += "Rewind to see what its receiver did.";
    }
    let Some(handling) = handling(&record, frame, end) else {
        return details.text += &format!("{} has not handled it.", process(frame.to));
    };
    for event in record.recorder().events_from(handling.start) {
        let is_effect = match &event.kind {
            EventKind::Sent { cause, copy, .. } => {
                !copy
                    && frame.to.replica().is_some()
                    && (handling.contains(cause) || *cause == end.number)
            }
            _ => handling.contains(&event.number),
        };
        if is_effect {
            details.moments.push(sim.moment(event));
        }
    }
    details.moments.dedup_by(|next, first| {
        let is_run = [next.kind, first.kind] == [MomentKind::Executed; 2];
        if let Some((from, through)) = first.op.zip(next.op).filter(|_| is_run) {
            first.title = format!("{} executed {}", process(frame.to), ops(from, through));
            first.text = format!("{}.", first.title);
        }
        is_run
    });
    details.moments.truncate(MOMENTS_MAX);
    let decision = details
        .moments
        .iter()
        .find(|it| it.kind != MomentKind::Other);
    details.event = decision.map(|it| it.number).or(details.event);
    if details.moments.is_empty() {
        details.moments.push(sim.moment(end));
    }
}

/// The numbers of the events that the receiver emitted while it handled a delivered packet.
fn handling(record: &Record, frame: &Frame, delivery: &Event) -> Option<Range<u64>> {
    let (recorder, first) = (record.recorder(), delivery.number + 1);
    let Process::Replica(receiver) = frame.to else {
        // A client has no inbox, so it acts in the step of the delivery.
        let step = recorder
            .events_from(first)
            .take_while(|it| (it.tick, it.step) == (delivery.tick, delivery.step));
        return Some(first..first + step.take_while(|it| end_of(it).is_none()).count() as u64);
    };
    // Equal messages that arrive together are handled in turn.
    let earlier = recorder
        .events()
        .range(..recorder.first_index_from(delivery.number))
        .rev();
    let equals = earlier
        .take_while(|it| it.tick == delivery.tick)
        .filter_map(end_of)
        .filter(|&(name, fate)| {
            (name.0, name.1, fate) == (frame.from, frame.to, PacketOutcome::Delivered)
                && find_send(record, name).is_some_and(|it| **it.1 == *frame)
        });
    let checksum = frame.checksum();
    let handled = record
        .handled()
        .filter(|it| it.events.start >= first && it.frame == checksum)
        .nth(equals.count())?;
    // A crash empties the inbox.
    let mut meanwhile = recorder
        .events_from(first)
        .take_while(|it| it.number < handled.events.start);
    let has_restarted = meanwhile
        .any(|it| matches!(it.kind, EventKind::Restarted { replica, .. } if replica == receiver));
    (!has_restarted).then(|| handled.events.clone())
}
