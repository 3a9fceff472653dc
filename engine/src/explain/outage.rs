//! Tells an outage as facts in time order. Each is an event of the trace, and none claims a cause: `cause` proves those.

use serde::Serialize;

use super::account::place;
use super::footprint::{FaultIcon, Footprint, label};
use crate::collections::sort_by_key;
use crate::diagnosis::diagnose;
use crate::diagnosis::faults::{FaultSpan, names, report};
use crate::ids::{Process, ReplicaId, Tick};
use crate::process_set::ProcessSet;
use crate::run::Simulation;
use crate::sim::faults::incidents::Incident;
use crate::trace::course::{Course, Step};
use crate::trace::outage::Wait;
use crate::vsr::events::reason::{AbdicationCause, EnterCause, RequestDropped};

/// A longer list is cut short, and says how much it left out.
const LISTED_MAX: usize = 4;

/// One client's outage with its facts. Unstable.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Outage {
    #[serde(flatten)]
    pub wait: Wait,
    /// The time before, in and after a view change, as labels and ticks. They add up to the wait.
    pub parts: Vec<(&'static str, u32)>,
    /// The facts, as sentences.
    pub text: String,
}

/// An event of the trace. Unstable.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "OutageFact"))]
#[non_exhaustive]
pub struct Fact {
    pub tick: Tick,
    /// Without a full stop.
    pub text: String,
}

/// The outages of clients that were all waiting at one moment. The strip, the card and the account count it as one.
#[derive(Clone, Copy, Debug)]
pub(super) struct SharedOutage {
    pub(super) from: Tick,
    pub(super) until: Tick,
    pub(super) clients: ProcessSet,
    /// The longest wait.
    pub(super) worst: Wait,
    pub(super) is_over: bool,
    is_in_one_group: bool,
    /// The time in which all of them waited.
    last_request: Tick,
    first_reply: Tick,
}

/// Oldest first.
pub(super) fn shared_outages(sim: &Simulation) -> Vec<SharedOutage> {
    let mut waits = sim.outages();
    sort_by_key(&mut waits, |it| it.from);
    let mut all: Vec<SharedOutage> = Vec::new();
    for wait in waits {
        let (from, until) = (wait.from, wait.until());
        if all.last().is_none_or(|it| it.first_reply <= from) {
            all.push(SharedOutage {
                from,
                until,
                clients: ProcessSet::default(),
                worst: wait,
                is_over: true,
                is_in_one_group: true,
                last_request: from,
                first_reply: until,
            });
        }
        let last = all.len() - 1;
        let it = &mut all[last];
        (it.first_reply, it.until) = (it.first_reply.min(until), it.until.max(until));
        it.last_request = from;
        it.clients.insert(Process::Client(wait.client));
        it.is_over &= wait.is_answered;
        it.is_in_one_group &= wait.group == it.worst.group;
        if wait.ticks > it.worst.ticks {
            it.worst = wait;
        }
    }
    all
}

impl SharedOutage {
    /// Names its clients, unless it has them all.
    pub(super) fn who(&self, sim: &Simulation) -> Option<String> {
        match self.clients.len() {
            count if count == u32::from(sim.run().cluster.clients) => None,
            1 | 2 => Some(names(self.clients, " and ")),
            count => Some(format!("{count} clients")),
        }
    }

    /// Such as `no reply for 5.6 s` or `no reply to C1 in g1 for 2.0 s so far`. If some of its clients got replies for over
    /// a fifth of that time, it is `waits of up to 5.6 s`.
    pub(super) fn title(&self, sim: &Simulation) -> String {
        let who = self.who(sim).map(|it| format!(" to {it}"));
        let place = self.is_in_one_group.then(|| place(sim, self.worst.group));
        let (who, place) = (who.unwrap_or_default(), place.unwrap_or_default());
        let more = if self.is_over { "" } else { " so far" };
        let length = tenths(self.worst.ticks);
        match 5 * (self.first_reply.0 - self.last_request.0) < 4 * self.worst.ticks {
            true => format!("waits{place} of up to {length}{more}"),
            false => format!("no reply{who}{place} for {length}{more}"),
        }
    }
}

pub(super) fn tenths(ticks: u64) -> String {
    let tenths = (ticks + 5) / 10;
    format!("{}.{} s", tenths / 10, tenths % 10)
}

pub(super) fn capitalised(mut text: String) -> String {
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}

/// Says for how long the selected group has been stalled, and why. Unstable.
pub fn describe_stall(sim: &Simulation) -> Option<String> {
    let it = diagnose(sim.simulator(), sim.selected_group());
    let (ticks, text) = (it.waited_ticks, it.context + &it.text);
    it.is_stalled
        .then(|| format!("no commit for {ticks} ticks. {text}"))
}

pub(super) fn shortened(mut texts: Vec<String>) -> Vec<String> {
    if texts.len() > LISTED_MAX + 1 {
        let rest = texts.split_off(LISTED_MAX).len();
        texts.push(format!("and {rest} more"));
    }
    texts
}

/// Tells one of [`Simulation::outages`]. Unstable.
#[must_use]
pub fn explain_outage(sim: &Simulation, wait: Wait) -> Outage {
    let parts = parts(&wait, &sim.record().courses.of(&wait));
    let text = facts_text(&facts(sim, &wait, &[]));
    Outage { wait, parts, text }
}

pub(super) fn facts_text(facts: &[Fact]) -> String {
    let sentence = |it: &Fact| format!("Tick {}: {}.", it.tick, it.text);
    Vec::from_iter(facts.iter().map(sentence)).join(" ")
}

fn parts(wait: &Wait, course: &Course) -> Vec<(&'static str, u32)> {
    let (mut entered, mut started) = (None, None);
    for &(tick, step) in &course.steps {
        match step {
            Step::Entered(..) => (entered, started) = (entered.or(Some(tick)), None),
            Step::Started(..) => (entered, started) = (entered.or(Some(tick)), Some(tick)),
            _ => {}
        }
    }
    let within = |tick: Option<Tick>| tick.unwrap_or(wait.until()).clamp(wait.from, wait.until());
    let change = match started {
        Some(_) => "in the view change",
        None => "with no new view started",
    };
    let parts = [
        ("with no view change begun", wait.from, within(entered)),
        (change, within(entered), within(started)),
        ("in the new view", within(started), wait.until()),
    ];
    let parts = parts.into_iter().filter(|it| it.1 < it.2);
    let length = |from: Tick, until: Tick| u32::try_from(until.0 - from.0).unwrap_or(u32::MAX);
    parts.map(|it| (it.0, length(it.1, it.2))).collect()
}

/// The course of a wait. Its faults are the `proved` ones, and those that took out the primary or the next one.
pub(super) fn facts(sim: &Simulation, wait: &Wait, proved: &[u32]) -> Vec<Fact> {
    let (course, count) = (sim.record().courses.of(wait), sim.run().cluster.replicas);
    let primary = course.view.unwrap_or(sim.run().first_view()).primary(count);
    let mut turns = vec![(primary, "primary", wait.from)];
    for &(tick, step) in &course.steps {
        if let Step::Entered(_, view, _) = step {
            turns.push((view.primary(count), "next primary", tick));
        }
    }
    let incidents = || sim.simulator().fault_log().incidents.iter();
    let mut faults: Vec<(&Incident, String)> = Vec::new();
    for (index, &(replica, role, from)) in turns.iter().enumerate() {
        let until = turns.get(index + 1).map_or(wait.until(), |it| it.2);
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
    faults.extend(
        incidents()
            .filter(|it| proved.contains(&it.id))
            .map(|it| (it, label(it))),
    );
    sort_by_key(&mut faults, |it| it.0.id);
    faults.dedup_by_key(|it| it.0.id);

    // A fault precedes the other events of its tick.
    let mut facts = Vec::new();
    let mut add = |tick, text| facts.push(Fact { tick, text });
    for (incident, text) in faults {
        add(incident.from, capitalised(text));
        let is_within = |end: &Tick| incident.from < *end && *end <= wait.until();
        let end = incident.until.filter(is_within);
        if let Some((end, text)) = end.and_then(|it| Some((it, ending(sim, incident, it)?))) {
            add(end, text);
        }
    }
    for &(tick, step) in course.steps.iter().filter(|it| it.0 <= wait.until()) {
        add(tick, step_text(step, wait, count));
    }
    if wait.is_answered {
        let retries = match course.sends.0 {
            0 | 1 => String::new(),
            sends => format!(" after {sends} attempts"),
        };
        add(
            wait.until(),
            format!("C{} got a reply{retries}", wait.client),
        );
    }
    sort_by_key(&mut facts, |it| it.tick);
    facts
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
        Step::Voted(at) => format!("R{at} voted for a view change"),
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

/// The faults that were active at or after `since`, except random clogs and holds. Only the latest
/// few thousand are kept.
#[must_use]
pub fn fault_history(sim: &Simulation, since: Tick) -> Vec<FaultSpan> {
    let simulator = sim.simulator();
    let mut reported = Vec::new();
    let ended = simulator.fault_log().ended(since, simulator.tick());
    for spans in ended.chunk_by(|a, b| a.until == b.until) {
        report(spans, &mut reported);
    }
    let mut active = simulator.active_faults();
    active.retain(|span| !span.fault.kind.is_frequent());
    report(&active, &mut reported);
    reported
}
