//! Splits the latency of one request into phases, from the recorded events.

use serde::Serialize;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{ClientId, Op, Process, Tick};
use vsr::message::Message;

use crate::run::Simulation;
use crate::trace::{Event, EventKind, PacketOutcome};

/// Where the time between a request and its reply went.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Breakdown {
    client: ClientId,
    op: Op,
    sent: Tick,
    /// The phases that took any time. They add up to the latency.
    phases: Vec<LatencyPhase>,
    /// The packets that carried the request, such as `c0to1.57`.
    requests: Vec<String>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct LatencyPhase {
    ticks: u64,
    text: String,
}

/// Explains the reply that a client accepted in event `number`. Returns `None` if the request has no op, or
/// some of its events are no longer kept.
#[must_use]
pub fn latency_breakdown(sim: &Simulation, number: u64) -> Option<Breakdown> {
    let record = sim.record();
    let events = record.recorder().events();
    let index = events.partition_point(|it| it.number < number);
    let accepted = events.get(index).filter(|it| it.number == number)?;
    let EventKind::Replied {
        client,
        group,
        ref reply,
        latency_ticks,
        ..
    } = accepted.kind
    else {
        return None;
    };
    let (ours, sent) = (
        Process::Client(client),
        Tick(accepted.tick.0 - latency_ticks),
    );
    let first = events.partition_point(|it| it.tick < sent);
    if first == 0 && events[0].number > 0 {
        return None;
    }
    let (mut requests, mut attempts) = (Vec::new(), Vec::new());
    let (mut prepared, mut committed, mut delivered) = (None, None, None);
    // Each Reply for the op, with its link, its packet number and the event that caused it.
    let mut replies: Vec<(&Event, (Process, u64), u64)> = Vec::new();
    let mut is_first_lost = false;
    for event in events
        .range(first..index)
        .filter(|it| it.kind.group() == Some(group))
    {
        match event.kind {
            EventKind::Sent {
                ref frame,
                packet,
                cause,
                ..
            } => match &frame.message {
                Message::Request(request)
                    if frame.from == ours && request.request == reply.request =>
                {
                    requests.push(format!("{ours}to{}.{packet}", frame.to));
                    if !attempts.contains(&cause) {
                        attempts.push(cause);
                    }
                }
                Message::Reply(sent)
                    if frame.to == ours && sent.op == reply.op && committed.is_some() =>
                {
                    replies.push((event, (frame.from, packet), cause));
                }
                _ => {}
            },
            EventKind::Ended {
                from,
                to,
                packet,
                fate,
                ..
            } if to == ours => {
                let found = replies.iter().position(|it| it.1 == (from, packet));
                if fate == PacketOutcome::Delivered {
                    delivered = found.or(delivered);
                } else {
                    is_first_lost |= found == Some(0);
                }
            }
            EventKind::Noted {
                replica, ref note, ..
            } if committed.is_none() => match *note {
                // The checksum tells the op from one that a deposed primary assigned to a retry.
                ProtocolEvent::Prepared { checksum, .. } if checksum == reply.checksum => {
                    prepared = Some((event, replica));
                }
                ProtocolEvent::CommitAdvanced { commit_max }
                    if commit_max >= reply.op && prepared.is_some() =>
                {
                    committed = Some((event, replica));
                }
                _ => {}
            },
            _ => {}
        }
    }
    let ((prepared, preparer), (committed, committer)) = (prepared?, committed?);
    // A duplicated packet has the same cause as the original.
    let cause = replies[delivered?].2;
    let (first, last) = (replies[0].0, replies.iter().find(|it| it.2 == cause)?.0);
    let tries = |from, to| {
        attempts
            .iter()
            .filter(|it| (from..to).contains(*it))
            .count()
    };
    let waiting = match tries(0, prepared.number) {
        count @ 2.. => format!("until a primary prepared it ({count} attempts)"),
        _ => "until a primary prepared it".into(),
    };
    let replicating = match preparer == committer {
        true => "to reach a quorum",
        false => "to commit across a view change",
    };
    let retried = match tries(first.number, last.number) {
        0 => String::new(),
        1 => " (1 retry)".into(),
        count => format!(" ({count} retries)"),
    };
    let fate = if is_first_lost { "lost" } else { "delayed" };
    let ends = [
        (prepared, waiting),
        (committed, replicating.into()),
        (first, "from commit to the first Reply".into()),
        (last, format!("to recover from a {fate} Reply{retried}")),
        (accepted, "to deliver the Reply".into()),
    ];
    let (mut phases, mut from) = (Vec::new(), sent);
    for (event, text) in ends {
        let ticks = event.tick.0 - std::mem::replace(&mut from, event.tick).0;
        phases.extend((ticks > 0).then_some(LatencyPhase { ticks, text }));
    }
    Some(Breakdown {
        client,
        op: reply.op,
        sent,
        phases,
        requests,
    })
}
