//! The card of a scripted write: whether it is safe, and its course through every entry that was made of it.

use vsr::ReplicaSet;
use vsr::events::protocol::ProtocolEvent;
use vsr::machine::codec::{Answer, Refusal, pinned_text};

use super::client::{awaited, explain_wait};
use super::entry::ack_tally;
use super::{Details, MOMENTS_MAX};
use crate::run::Simulation;
use crate::sim::requests::TrackedRequest;
use crate::sim::requests::progress::WriteStage;
use crate::trace::{Actor, Event, EventKind, Moment, MomentKind};

/// A long course keeps this many moments from its start, and the rest from its end.
const FIRST_MOMENTS: usize = 3;

pub(super) fn describe(sim: &Simulation, id: u32) -> Option<Details> {
    let (simulator, record) = (sim.simulator(), sim.record());
    let request = record
        .tracker
        .requests()
        .iter()
        .find(|it| it.id == id && it.group == sim.selected_group())?;
    let (client, group) = (request.client, request.group);
    let prepared = request.progress.entries.last();
    let replied = request.reply.as_ref().map(|it| (it.0.op, it.0.checksum));
    let entry = replied.or(prepared.map(|it| (it.op, it.checksum)));
    let connection = simulator
        .clients()
        .get(usize::from(client.0))
        .and_then(|it| it.connection(group));
    let stage = request.stage(simulator.write_state(request));
    let answer = request
        .reply
        .as_ref()
        .map(|it| Answer::decode(&it.0.result));
    let is_refused = matches!(answer, Some(Ok(Answer::Refused(Refusal::Full { .. }))));
    let (headline, text) = match stage {
        _ if is_refused => (
            "Refused.",
            "The topic partition was full, so nothing was stored.".into(),
        ),
        WriteStage::Queued => {
            let awaited = connection.map_or("a session".into(), awaited);
            (
                "Queued, not sent yet.",
                format!("C{client} sends one request at a time, and is waiting for {awaited}. "),
            )
        }
        WriteStage::Acknowledged => {
            let ids = ReplicaSet::first(sim.run().cluster.replicas).iter();
            let holders = ReplicaSet::from_iter(
                ids.filter(|&id| entry.is_some_and(|it| simulator.has_write(id, group, it))),
            );
            (
                "Acknowledged.",
                if holders.is_empty() {
                    String::new()
                } else {
                    format!("It is on {holders}.")
                },
            )
        }
        WriteStage::Lost => (
            "Acknowledged, but lost.",
            format!("C{client} has the reply, and the log no longer has the write."),
        ),
        WriteStage::Unknown => (
            "Its outcome is unknown.",
            format!("C{client} lost its session before a reply came."),
        ),
        WriteStage::Truncated => (
            "Truncated, and not acknowledged.",
            format!("C{client} still has the request. "),
        ),
        _ => ("Not acknowledged yet.", String::new()),
    };
    let owner = if request.by == Some(Actor::Person) {
        "your".into()
    } else {
        format!("C{client}’s")
    };
    let moments = course(sim, request);
    let mut details = Details {
        title: pinned_text(&request.body).map_or("Write".into(), |word| format!("“{word}”")),
        subtitle: format!(
            "{owner} write{}",
            entry.map(|it| format!(", op {}", it.0)).unwrap_or_default()
        ),
        headline: headline.into(),
        text,
        event: moments.last().map(|it| it.number),
        moments,
        op: entry.map(|it| it.0),
        ..Details::default()
    };
    if let Some(connection) =
        connection.filter(|_| replied.is_none() && stage != WriteStage::Unknown)
    {
        explain_wait(sim, connection, &mut details);
        let tally = entry.and_then(|(op, checksum)| ack_tally(sim, op, checksum));
        if let Some(tally) = tally.filter(|it| !details.text.contains(it.trim_end())) {
            details.text.insert_str(0, &tally);
        }
    }
    Some(details)
}

/// The write's own moments, and the faults and new primaries while it waited. Empty once its events are no longer retained.
fn course(sim: &Simulation, request: &TrackedRequest) -> Vec<Moment> {
    use MomentKind::*;
    let record = sim.record();
    let committed = request.reply.as_ref().map(|it| it.0.op);
    // Each step, with the kind of its events.
    let mut steps: Vec<(MomentKind, Vec<&Event>)> = Vec::new();
    let (mut is_waiting, mut is_committed) = (false, false);
    for event in record
        .recorder()
        .events()
        .iter()
        .filter(|it| it.tick >= request.tick && it.concerns(request.group))
    {
        let Some(kind) = MomentKind::of(&event.kind) else {
            continue;
        };
        let is_listed = match (kind, &event.kind) {
            (Request | Retry | Reply, _) if request.is_subject_of(event) => {
                is_waiting = kind != Reply;
                true
            }
            (Prepared | Stored | Truncation, _) => request.is_subject_of(event),
            (Crash | Kill | Fault | StartView, _) => is_waiting,
            (_, EventKind::SessionLost { client, .. }) => {
                *client == request.client && std::mem::take(&mut is_waiting)
            }
            (
                _,
                EventKind::Noted {
                    note: ProtocolEvent::CommitAdvanced { commit_max },
                    ..
                },
            ) => {
                is_waiting
                    && committed.is_some_and(|it| it <= *commit_max)
                    && !std::mem::replace(&mut is_committed, true)
            }
            _ => false,
        };
        match steps.last_mut() {
            _ if !is_listed => {}
            Some((last, events)) if *last == kind && matches!(kind, Retry | Stored) => {
                events.push(event)
            }
            _ => steps.push((kind, vec![event])),
        }
        steps.extend(
            sim.consequence(request, event)
                .map(|it| (it.kind, vec![event])),
        );
    }
    let excess = steps.len().saturating_sub(MOMENTS_MAX);
    if excess > 0 {
        steps.drain(FIRST_MOMENTS..FIRST_MOMENTS + excess);
    }
    Vec::from_iter(
        steps
            .iter()
            .map(|(kind, events)| summary(sim, request, *kind, events)),
    )
}

/// The last moment of a step, with a title for all of its events.
fn summary(
    sim: &Simulation,
    request: &TrackedRequest,
    kind: MomentKind,
    events: &[&Event],
) -> Moment {
    let last = events[events.len() - 1];
    let consequence = sim.consequence(request, last).filter(|it| it.kind == kind);
    let mut moment = consequence.unwrap_or_else(|| sim.moment(last));
    match kind {
        MomentKind::Retry if events.len() > 1 => {
            moment.title = format!(
                "C{} retried {} times, last at {}",
                request.client,
                events.len(),
                moment.others
            );
        }
        MomentKind::Stored => {
            let replicas =
                ReplicaSet::from_iter(events.iter().filter_map(|it| sim.moment(it).replica));
            moment.title = format!("{replicas} stored it");
        }
        _ => {}
    }
    if sim.run().workload.own_client() == Some(request.client) {
        let name = format!("C{}", request.client);
        for words in [&mut moment.title, &mut moment.text]
            .into_iter()
            .filter(|it| it.starts_with(&name))
        {
            words.replace_range(..name.len(), "Your client");
        }
    }
    moment
}
