//! A message's card: why it was sent, what it carries, and what its receiver did with it.

use vsr::events::protocol::ProtocolEvent;
use vsr::message::Frame;

use super::fields::{Contents, purpose};
use super::{Details, MOMENTS_MAX, details, ends, reported};
use crate::diagnosis::describe_faults;
use crate::diagnosis::waiting::delays;
use crate::run::Simulation;
use crate::scenario::duration::duration_text;
use crate::sim::record::packets::{Name, end_of};
use crate::trace::labels::{ops, process};
use crate::trace::{Event, EventKind, MomentKind, PacketOutcome, loss_reason};

/// How far [`arrival`] runs ahead: ten seconds.
const ARRIVAL_TICKS_MAX: u32 = 1_000;

fn parse(sim: &Simulation, name: &str) -> Option<Name> {
    let (link, number) = name.split_once('.')?;
    let (from, to) = ends(sim, link, "to")?;
    Some((from, to, number.parse().ok()?))
}

/// Runs ahead until a packet has left its link, and describes it then. This changes the run, so give it a copy.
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
    let sent = record.find_send(name, u64::MAX);
    let frame = packet.map(|it| &it.payload.frame).or(sent.map(|it| it.1))?;
    let contents = Contents::of(frame);
    let message = Some(contents.facts(frame));
    let Contents { main, mut rest, .. } = contents;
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
        message,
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
    let Some(handling) = record.handling(frame, end) else {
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
