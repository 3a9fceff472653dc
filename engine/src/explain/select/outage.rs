//! A client's wait as facts in time order. Each can be read from the trace, and none claims a cause: `proof` finds those.

use std::ops::Range;

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::collections::sort_by_key;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Process, ReplicaId, Tick};

use crate::explain::footprint::Footprint;
use crate::explain::index::MOMENT_TICKS;
use crate::explain::index::faults::ends_of;
use crate::explain::index::quorum::QuorumLosses;
use crate::explain::words::faults::{beginning_words, ending_words};
use crate::explain::words::{Words, events, with_curly_apostrophes};
use crate::run::Simulation;
use crate::scenario::duration::time_text;
use crate::sim::faults::incidents::Incident;
use crate::sim::roles::Role;
use crate::trace::facts::{started_view, view_sought};
use crate::trace::outage::Wait;
use crate::trace::{Event, EventKind, MomentKind};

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

impl Fact {
    fn new(tick: Tick, kind: Option<MomentKind>, text: &str) -> Self {
        let text = with_curly_apostrophes(text);
        Self { tick, kind, text }
    }
}

pub(crate) fn facts_text(facts: &[Fact]) -> String {
    let sentence = |it: &Fact| format!("Tick {}: {}.", it.tick, it.text);
    Vec::from_iter(facts.iter().map(sentence)).join(" ")
}

/// The notable events of a wait, with every fault that began or ended in the `ticks` of its outage, the last included.
/// An earlier fault is told if it is `proved`, took out a primary of the wait, blocked a member while there was no
/// quorum, or was on a link that the client used.
pub(crate) fn facts(
    sim: &Simulation,
    wait: &Wait,
    ticks: Range<Tick>,
    proved: &[u32],
) -> Vec<Fact> {
    let (record, count) = (sim.record(), sim.run().cluster.replicas);
    let notable = record.facts.notable(wait);
    let first = record
        .facts
        .view_before(wait)
        .unwrap_or(sim.run().first_view());
    let entered = notable
        .iter()
        .filter(|it| matches!(it.decision(), Some((_, ProtocolEvent::ViewEntered { .. }))));
    let views = entered.filter_map(|it| view_sought(it)).chain([first]);
    let primaries: ReplicaSet = views.map(|it| it.primary(count)).collect();
    let used = primaries.union(notable.iter().filter_map(|it| unreached(it)).collect());
    let losses = QuorumLosses::of(sim, wait);
    let is_told = |incident: &Incident| {
        let takes_out = |id| Footprint::of(incident, count).takes_out(id);
        let is_on_link = |id: ReplicaId| {
            let link = (Process::Client(wait.client), Process::Replica(id));
            incident.covers(link, wait.from) || incident.covers((link.1, link.0), wait.from)
        };
        incident.from >= ticks.start
            || proved.contains(&incident.id)
            || losses.involve(incident)
            || incident.overlaps(wait.from, wait.until())
                && (primaries.iter().any(takes_out) || used.iter().any(is_on_link))
    };

    // A fault precedes the other events of its tick.
    let mut facts = fault_facts(sim, wait, &ticks, &is_told);
    for loss in &losses.all {
        facts.push(Fact::new(
            loss.from,
            None,
            "The quorum was lost: too few replicas were healthy and connected",
        ));
        let end = loss.until.filter(|&it| it <= wait.until());
        facts.extend(end.map(|it| Fact::new(it, None, "A quorum was running and connected again")));
    }
    let sent = events::sent(wait.client, "a request", wait.first_to);
    facts.push(Fact::new(wait.from, Some(MomentKind::Request), &sent));
    let mut told: Vec<(&Event, Words)> = Vec::new();
    // A view that has started is told once its primary serves, unless it never does.
    let is_served = |view| {
        notable.iter().any(|it| matches!(it.decision(), Some((_, &ProtocolEvent::BecameNormal { view: its, .. })) if its == view))
    };
    for event in notable
        .iter()
        .filter(|it| !started_view(it).is_some_and(is_served))
    {
        let words = events::event(sim, event);
        let recent = told
            .last_mut()
            .filter(|it| it.0.tick.0 + MOMENT_TICKS >= event.tick.0);
        if !recent.is_some_and(|it| it.1.merge(&words)) {
            told.push((event, words));
        }
    }
    facts.extend(told.iter().map(|(event, words)| {
        Fact::new(event.tick, MomentKind::of(&event.kind), &words.text(None))
    }));
    if wait.is_answered {
        let has_lost_session = notable
            .iter()
            .any(|it| matches!(it.kind, EventKind::SessionLost { .. }));
        let reply = if has_lost_session {
            events::reply_in_new_session
        } else {
            events::reply
        };
        facts.push(Fact::new(
            wait.until(),
            Some(MomentKind::Reply),
            &reply(wait.client, wait.ticks),
        ));
    }
    sort_by_key(&mut facts, |it| it.tick);
    abridge(&mut facts);
    facts
}

/// The replica at the other end of a client's lost packet.
fn unreached(event: &Event) -> Option<ReplicaId> {
    match event.kind {
        EventKind::Ended { from, to, .. } => from.replica().or(to.replica()),
        _ => None,
    }
}

fn fault_facts(
    sim: &Simulation,
    wait: &Wait,
    ticks: &Range<Tick>,
    is_told: &dyn Fn(&Incident) -> bool,
) -> Vec<Fact> {
    let mut incidents = Vec::from_iter(sim.simulator().fault_log().incidents.iter());
    incidents.retain(|it| it.from <= ticks.end);
    sort_by_key(&mut incidents, |it| it.id);
    let mut facts = Vec::new();
    for (index, incident) in incidents.iter().enumerate() {
        let first = if is_told(incident) {
            incident.from
        } else {
            ticks.start
        };
        if is_told(incident) {
            let words = beginning_words(incident, sim.run().cluster.replicas);
            let text = words.text(primary_before(sim, wait, incident.from));
            facts.push(Fact::new(incident.from, Some(MomentKind::Fault), &text));
        }
        if incident.overlaps(first, ticks.end) {
            let ends = ends_of(incident, &incidents[index + 1..], ticks.end);
            for end in ends.iter().filter(|it| it.tick >= first) {
                let text = ending_words(incident, &end.targets).text(None);
                facts.push(Fact::new(end.tick, Some(MomentKind::Action), &text));
            }
        }
    }
    facts
}

fn primary_before(sim: &Simulation, wait: &Wait, tick: Tick) -> Option<ReplicaId> {
    sim.replica_ids().find(|&id| {
        let lane = sim.simulator().roles.lane(wait.group, id);
        let before = lane[..lane.partition_point(|it| it.from < tick)].last();
        before.is_some_and(|it| it.role == Role::Primary && it.until.is_none_or(|end| end >= tick))
    })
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
