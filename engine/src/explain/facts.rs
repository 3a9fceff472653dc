//! Tells a client's wait as facts in time order. Each can be read from the trace, and none claims a cause: `cause` proves those.

use std::ops::Range;

use serde::Serialize;

use super::footprint::{FaultIcon, Footprint, label};
use super::quorum::quorum_losses;
use crate::collections::sort_by_key;
use crate::ids::{Process, ReplicaId, Tick};
use crate::run::Simulation;
use crate::sim::faults::incidents::Incident;
use crate::trace::course::{Course, Step};
use crate::trace::labels::capitalised;
use crate::trace::outage::Wait;
use crate::trace::{MomentKind, drop_reason, leave_cause, loss_reason};
use crate::vsr::events::reason::{AbdicationCause, EnterCause, RequestDropped};

/// An event of the trace. Unstable.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "OutageFact"))]
#[non_exhaustive]
pub struct Fact {
    pub tick: Tick,
    /// `None` if no one event shows it, such as the loss of a quorum.
    kind: Option<MomentKind>,
    /// Without a full stop.
    pub text: String,
}

pub(super) fn facts_text(facts: &[Fact]) -> String {
    let sentence = |it: &Fact| format!("Tick {}: {}.", it.tick, it.text);
    Vec::from_iter(facts.iter().map(sentence)).join(" ")
}

/// The course of a wait. Its faults are the `proved` ones, and those that took out the primary, the next one or the quorum.
pub(super) fn facts(sim: &Simulation, wait: &Wait, proved: &[u32]) -> Vec<Fact> {
    let (course, count) = (sim.record().courses.of(wait), sim.run().cluster.replicas);
    let primary = course.view.unwrap_or(sim.run().first_view()).primary(count);
    let since = course.depends_on_cluster_since(primary, wait);
    let losses = quorum_losses(sim, &course, since..wait.until());
    let mut faults = faults_on_primaries(sim, &course, primary, since..wait.until());
    let is_listed = |id| proved.contains(id) || losses.iter().any(|it| it.faults.contains(id));
    let incidents = sim.simulator().fault_log().incidents.iter();
    faults.extend(
        incidents
            .filter(|&it| is_listed(&it.id))
            .map(|it| (it, label(it))),
    );
    sort_by_key(&mut faults, |it| it.0.id);
    faults.dedup_by_key(|it| it.0.id);

    // A fault precedes the other events of its tick.
    let mut facts = Vec::new();
    let mut add = |tick, kind, text| facts.push(Fact { tick, kind, text });
    for (incident, text) in faults {
        add(incident.from, Some(MomentKind::Fault), capitalised(text));
        let is_within = |end: &Tick| incident.from < *end && *end <= wait.until();
        let end = incident.until.filter(is_within);
        if let Some((end, text)) = end.and_then(|it| Some((it, ending(sim, incident, it)?))) {
            add(end, Some(MomentKind::Action), text);
        }
    }
    for loss in &losses {
        add(
            loss.from,
            None,
            "The quorum was lost: too few replicas were healthy and connected".into(),
        );
        if let Some(tick) = loss.until {
            add(
                tick,
                None,
                "A quorum was running and connected again".into(),
            );
        }
    }
    for &(tick, step) in course.steps.iter().filter(|it| it.0 <= wait.until()) {
        add(tick, Some(step.kind()), step_text(step, wait, count));
    }
    if wait.is_answered {
        if !course.retried_at.is_empty() {
            add(
                course.sends.1,
                Some(MomentKind::Retry),
                format!("C{} last retried, at {}", wait.client, course.retried_at),
            );
        }
        let retries = match course.sends.0 {
            0 | 1 => String::new(),
            sends => format!(" after {sends} attempts"),
        };
        add(
            wait.until(),
            Some(MomentKind::Reply),
            format!("C{} got a reply{retries}", wait.client),
        );
    }
    sort_by_key(&mut facts, |it| it.tick);
    facts
}

/// The first fault that took out each primary or next primary during its turn, with its label.
fn faults_on_primaries<'a>(
    sim: &'a Simulation,
    course: &Course,
    primary: ReplicaId,
    ticks: Range<Tick>,
) -> Vec<(&'a Incident, String)> {
    let count = sim.run().cluster.replicas;
    let mut turns = vec![(primary, "primary", ticks.start)];
    for &(tick, step) in &course.steps {
        if let Step::Entered(_, view, _) = step {
            turns.push((view.primary(count), "next primary", tick));
        }
    }
    let incidents = || sim.simulator().fault_log().incidents.iter();
    let mut faults = Vec::new();
    for (index, &(replica, role, from)) in turns.iter().enumerate() {
        let until = turns.get(index + 1).map_or(ticks.end, |it| it.2);
        let taken_out = incidents().filter(|it| {
            it.overlaps(from.min(until), until) && Footprint::of(it, count).takes_out(replica)
        });
        if let Some(it) = taken_out.min_by_key(|it| it.id) {
            let has_started = course.steps.iter().any(|&(tick, step)| {
                matches!(step, Step::Started(at, _) if at == replica)
                    && (from..it.from).contains(&tick)
            });
            let role = if has_started { "primary" } else { role };
            faults.push((it, with_role(label(it), replica, role)));
        }
    }
    faults
}

/// Nothing if a crash or a kill took the place of a process's fault.
fn ending(sim: &Simulation, incident: &Incident, end: Tick) -> Option<String> {
    let count = sim.run().cluster.replicas;
    let Footprint { replicas, icon, .. } = Footprint::of(incident, count);
    let verb = match icon {
        FaultIcon::Down => "restarted",
        FaultIcon::Pause => "resumed",
        FaultIcon::Partition | FaultIcon::OneWay => {
            return Some(format!("Healed: {}", label(incident)));
        }
        _ => return Some(format!("Ended: {}", label(incident))),
    };
    let incidents = sim.simulator().fault_log().incidents.iter();
    let mut next = incidents
        .filter(|it| it.from == end)
        .map(|it| Footprint::of(it, count));
    let is_down = next.any(|it| it.icon == FaultIcon::Down && it.replicas == replicas);
    let replica = replicas.iter().next().filter(|_| !is_down)?;
    Some(format!("R{replica} {verb}"))
}

fn with_role(label: String, replica: ReplicaId, role: &str) -> String {
    let name = format!("R{replica}");
    label.replacen(&name, &format!("{name} ({role})"), 1)
}

fn step_text(step: Step, wait: &Wait, count: u8) -> String {
    let client = wait.client;
    match step {
        Step::Sent(to) => format!("C{client} sent a request to R{to}"),
        Step::RequestLost(to, fate) => {
            let reason = loss_reason(Process::Replica(to), fate).unwrap_or_default();
            format!("C{client}’s request did not reach R{to}: {reason}")
        }
        Step::ReplyLost(from, fate) => {
            let reason = loss_reason(Process::Client(client), fate).unwrap_or_default();
            format!("R{from}’s reply did not reach C{client}: {reason}")
        }
        Step::Misdirected(at, reason) => format!(
            "R{at} dropped C{client}’s request: {}",
            drop_reason(&reason)
        ),
        Step::SessionLost => format!("C{client} lost its session"),
        Step::Deferred(at, RequestDropped::JournalFull { .. }) => {
            format!("R{at} had no room for the request in its WAL")
        }
        Step::Deferred(at, _) => format!("R{at} had no room for the request in its pipeline"),
        Step::Abdicated(at, AbdicationCause::MissingAcks { op, have, need }) => {
            format!(
                "R{at} abdicated, with {} of {need} acks for op {op}",
                have.len()
            )
        }
        Step::Abdicated(at, AbdicationCause::FullWal) => {
            format!("R{at} abdicated, with a full WAL")
        }
        Step::Abdicated(at, _) => format!("R{at} abdicated"),
        Step::Voted(at, view, cause) => format!(
            "R{at} voted for a view change: {}",
            leave_cause(view, cause, count)
        ),
        Step::Entered(at, view, EnterCause::StepDown) => {
            format!("R{at} stepped down in favour of R{}", view.primary(count))
        }
        Step::Entered(at, view, _) => format!("R{at} began the change to view {view}"),
        Step::Undecidable(at, op) => format!("R{at} could neither keep nor truncate op {op}"),
        Step::Started(at, view) => format!("R{at} became primary of view {view}"),
        Step::HandedOver(at) => format!("R{at} prepared the handover to new members"),
        Step::Fetching(at) => format!("R{at} began to fetch a snapshot"),
        Step::Fetched(at) => format!("R{at} finished fetching a snapshot"),
    }
}
