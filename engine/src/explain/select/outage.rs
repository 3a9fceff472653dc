//! Tells a client's wait as facts in time order. Each can be read from the trace, and none claims a cause: `cause` proves those.

use std::ops::Range;

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::collections::sort_by_key;
use vsr::events::reason::{AbdicationCause, EnterCause, RequestDropped};
use vsr::ids::{Process, ReplicaId, Tick};

use crate::explain::footprint::{FaultIcon, Footprint, label_of, past_label};
use crate::explain::index::quorum::QuorumLosses;
use crate::run::Simulation;
use crate::scenario::duration::time_text;
use crate::sim::faults::incidents::Incident;
use crate::sim::faults::spans::Span;
use crate::trace::course::{Course, Step};
use crate::trace::labels::capitalised;
use crate::trace::outage::Wait;
use crate::trace::votes::{Vote, Voters};
use crate::trace::{MomentKind, drop_reason, leave_cause, loss_reason};

/// Of a longer list of facts, this many of the first and of the last are kept.
const FIRST_FACTS_MAX: usize = 50;
const LAST_FACTS_MAX: usize = 20;

/// An event of the trace.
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

pub(crate) fn facts_text(facts: &[Fact]) -> String {
    let sentence = |it: &Fact| format!("Tick {}: {}.", it.tick, it.text);
    Vec::from_iter(facts.iter().map(sentence)).join(" ")
}

/// The course of a wait, with every fault that began or ended in the `ticks` of its outage, the last included. An
/// earlier fault is told if it is `proved`, took out a primary of the wait, blocked a member while there was no quorum,
/// or was on a link that the client used.
pub(crate) fn facts(
    sim: &Simulation,
    wait: &Wait,
    ticks: Range<Tick>,
    proved: &[u32],
) -> Vec<Fact> {
    let (course, count) = (sim.record().courses.of(wait), sim.run().cluster.replicas);
    let primary = course.view.unwrap_or(sim.run().first_view()).primary(count);
    let losses = QuorumLosses::of(sim, wait);
    let on_primaries = faults_on_primaries(sim, &course, primary, wait.from..wait.until());
    let mut incidents = Vec::from_iter(sim.simulator().fault_log().incidents.iter());
    sort_by_key(&mut incidents, |it| it.id);

    // A fault precedes the other events of its tick.
    let mut facts = Vec::new();
    let mut add = |tick, kind, text| facts.push(Fact { tick, kind, text });
    for incident in incidents.into_iter().filter(|it| it.from <= ticks.end) {
        let on_primary = on_primaries.iter().find(|it| it.0 == incident);
        let is_told = incident.from >= ticks.start
            || on_primary.is_some()
            || proved.contains(&incident.id)
            || losses.involve(incident)
            || hinders_client(incident, wait, &course, primary);
        if is_told {
            let mut text = past_label(incident);
            if let Some(&(_, replica)) = on_primary
                && let Some(role) = role_before(sim, &course, replica, incident.from)
            {
                text = with_role(text, replica, role);
            }
            add(incident.from, Some(MomentKind::Fault), capitalised(text));
        }
        let first = if is_told { incident.from } else { ticks.start };
        for (tick, text) in endings(sim, incident, first..ticks.end) {
            add(tick, Some(MomentKind::Action), text);
        }
    }
    for loss in &losses.all {
        add(
            loss.from,
            None,
            "The quorum was lost: too few replicas were healthy and connected".into(),
        );
        if let Some(tick) = loss.until.filter(|&it| it <= wait.until()) {
            add(
                tick,
                None,
                "A quorum was running and connected again".into(),
            );
        }
    }
    for &(tick, step) in course.steps.iter().filter(|it| it.0 <= wait.until()) {
        match step {
            Step::Voted(vote) if is_told_with_voters(vote, &course) => continue,
            Step::Entered(.., Some(voters)) => {
                add(
                    voters.last.tick,
                    Some(MomentKind::Timeout),
                    voters_text(voters, count),
                );
            }
            _ => {}
        }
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
    abridge(&mut facts);
    facts
}

fn abridge(facts: &mut Vec<Fact>) {
    let omitted = FIRST_FACTS_MAX..facts.len().saturating_sub(LAST_FACTS_MAX);
    if omitted.len() > 1 {
        let until = time_text(facts[omitted.end - 1].tick);
        let text = format!(
            "{} more events, up to {until}, are not listed",
            omitted.len()
        );
        facts.drain(omitted.start + 1..omitted.end);
        (facts[omitted.start].kind, facts[omitted.start].text) = (None, text);
    }
}

/// Whether a fault was on the client's link to a primary of its wait, or on one that dropped a packet of it.
fn hinders_client(incident: &Incident, wait: &Wait, course: &Course, primary: ReplicaId) -> bool {
    let replicas = course.steps.iter().filter_map(|it| match it.1 {
        Step::Started(at, _) | Step::RequestLost(at, _) | Step::ReplyLost(at, _) => Some(at),
        _ => None,
    });
    let client = Process::Client(wait.client);
    let is_on_link = |replica: Process| {
        let links = [(client, replica), (replica, client)];
        links
            .into_iter()
            .any(|link| incident.covers(link, wait.from))
    };
    incident.overlaps(wait.from, wait.until())
        && replicas
            .chain([primary])
            .map(Process::Replica)
            .any(is_on_link)
}

/// The first fault that took out the primary of each view during its turn.
fn faults_on_primaries<'a>(
    sim: &'a Simulation,
    course: &Course,
    primary: ReplicaId,
    ticks: Range<Tick>,
) -> Vec<(&'a Incident, ReplicaId)> {
    let count = sim.run().cluster.replicas;
    let mut turns = vec![(primary, ticks.start)];
    for &(tick, step) in &course.steps {
        if let Step::Entered(_, view, ..) = step {
            turns.push((view.primary(count), tick));
        }
    }
    let incidents = || sim.simulator().fault_log().incidents.iter();
    let mut faults = Vec::new();
    for (index, &(replica, from)) in turns.iter().enumerate() {
        let until = turns.get(index + 1).map_or(ticks.end, |it| it.1);
        let taken_out = incidents().filter(|it| {
            it.overlaps(from.min(until), until) && Footprint::of(it, count).takes_out(replica)
        });
        faults.extend(taken_out.min_by_key(|it| it.id).map(|it| (it, replica)));
    }
    faults
}

/// A replica's role at the start of a tick. `None` for a backup, or if the course lacks the view of that time.
fn role_before(
    sim: &Simulation,
    course: &Course,
    replica: ReplicaId,
    tick: Tick,
) -> Option<&'static str> {
    if course.view.is_some() && tick <= course.view_since {
        return None;
    }
    let (earlier, later) = course
        .steps
        .split_at(course.steps.partition_point(|it| it.0 < tick));
    let views = earlier
        .iter()
        .filter_map(|it| Some((it.1.view()?, matches!(it.1, Step::Started(..)))));
    let first = course.view.unwrap_or(sim.run().first_view());
    let (view, has_started) = views.fold((first, true), Ord::max);
    let mut later = later.iter().filter(|it| matches!(it.1, Step::Entered(..)));
    if later
        .next()
        .is_some_and(|it| it.1.view() > Some(view.next()))
    {
        return None;
    }
    let count = sim.run().cluster.replicas;
    let next = if has_started { view.next() } else { view };
    if has_started && view.primary(count) == replica {
        return Some("primary");
    }
    (next.primary(count) == replica).then_some("next primary")
}

/// Whether the fact about a view change's voters already has this vote's time and reason.
fn is_told_with_voters(vote: Vote, course: &Course) -> bool {
    let mut steps = course.steps.iter();
    steps.any(|it| matches!(it.1, Step::Entered(.., Some(voters)) if vote.is_like(voters.last)))
}

fn voters_text(
    Voters {
        all,
        last,
        are_alike,
    }: Voters,
    count: u8,
) -> String {
    let reason = leave_cause(last.view, last.cause, count);
    if are_alike {
        return format!("{all} voted for a view change: {reason}");
    }
    let others = all.without(ReplicaSet::one(last.by));
    format!(
        "R{} voted for a view change, after {others}: {reason}",
        last.by
    )
}

/// When a fault ended on some or all of its replicas or links, within these ticks and the last.
fn endings(sim: &Simulation, incident: &Incident, ticks: Range<Tick>) -> Vec<(Tick, String)> {
    let mut texts = Vec::new();
    if !incident.overlaps(ticks.start, ticks.end) {
        return texts;
    }
    let mut spans = incident.spans();
    for span in &mut spans {
        let healed = incident.healed.iter().find(|it| it.0 == span.target);
        span.until = healed.map(|it| it.1).or(incident.until);
    }
    sort_by_key(&mut spans, |it| it.until);
    let icon = Footprint::of(incident, sim.run().cluster.replicas).icon;
    for spans in spans.chunk_by(|a, b| a.until == b.until) {
        let Some(tick) = spans[0]
            .until
            .filter(|&it| ticks.start <= it && it <= ticks.end)
        else {
            continue;
        };
        match icon {
            FaultIcon::Down | FaultIcon::Pause => {
                let verb = if icon == FaultIcon::Down {
                    "restarted"
                } else {
                    "resumed"
                };
                let running = spans.iter().filter(|it| !is_replaced(sim, it));
                let replicas = running.filter_map(|it| it.target.0.replica());
                texts.extend(replicas.map(|replica| (tick, format!("R{replica} {verb}"))));
            }
            FaultIcon::Partition | FaultIcon::OneWay => {
                texts.push((tick, format!("Healed: {}", label_of(spans))))
            }
            _ => texts.push((tick, format!("Ended: {}", label_of(spans)))),
        }
    }
    texts
}

/// Whether a process's fault ended only because another kind of crash or kill took its place.
fn is_replaced(sim: &Simulation, span: &Span) -> bool {
    let count = sim.run().cluster.replicas;
    sim.simulator().fault_log().incidents.iter().any(|it| {
        Some(it.from) == span.until
            && Some(it.id) > span.incident
            && it.fault != Some(span.fault)
            && it.targets.contains(&span.target)
            && Footprint::of(it, count).icon == FaultIcon::Down
    })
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
        Step::Redirected(from, to) => {
            format!(
                "R{from} redirected C{client} to R{to}, and a redirected client retries rapidly"
            )
        }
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
        Step::Voted(vote) => format!(
            "R{} voted for a view change: {}",
            vote.by,
            leave_cause(vote.view, vote.cause, count)
        ),
        Step::Entered(at, view, EnterCause::StepDown, _) => {
            format!("R{at} stepped down in favour of R{}", view.primary(count))
        }
        Step::Entered(at, view, EnterCause::Forfeit, _) => {
            format!("R{at} forfeited its turn as primary, and began the change to view {view}")
        }
        Step::Entered(at, view, EnterCause::Pulled { by, .. }, _) => {
            format!("R{at} followed R{by} into the change to view {view}")
        }
        Step::Entered(at, view, ..) => format!("R{at} began the change to view {view}"),
        Step::Undecidable(at, op) => format!("R{at} could neither keep nor truncate op {op}"),
        Step::Started(at, view) => format!("R{at} became primary of view {view}"),
        Step::HandedOver(at) => format!("R{at} prepared the handover to new members"),
        Step::Fetching(at) => format!("R{at} began to fetch a snapshot"),
        Step::Fetched(at) => format!("R{at} finished fetching a snapshot"),
    }
}
