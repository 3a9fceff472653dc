//! Groups the waits of clients into outages, and gives each its title and parts.

use serde::Serialize;
use vsr::collections::sort_by_key;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Process, Tick};

use super::account::place;
use super::select::outage::{facts, facts_text};
use crate::diagnosis::diagnose;
use crate::diagnosis::faults::{FaultSpan, names, report};
use crate::process_set::ProcessSet;
use crate::run::Simulation;
use crate::trace::outage::Wait;

/// A longer list is cut short, and says how much it left out.
const LISTED_MAX: usize = 4;

/// One client's outage with its facts.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Outage {
    #[serde(flatten)]
    pub(crate) wait: Wait,
    /// The time before, in and after a view change, as labels and ticks. They add up to the wait.
    pub(crate) parts: Vec<(&'static str, u32)>,
    /// The facts, as sentences.
    pub(crate) text: String,
}

/// The outages of clients that were all waiting at one moment. The strip, the card and the account count it as one.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SharedOutage {
    pub(crate) from: Tick,
    pub(crate) until: Tick,
    pub(crate) clients: ProcessSet,
    /// The longest wait.
    pub(crate) worst: Wait,
    pub(crate) is_over: bool,
    pub(crate) is_in_one_group: bool,
    /// The time in which all of them waited.
    last_request: Tick,
    first_reply: Tick,
}

/// Oldest first.
pub(crate) fn shared_outages(sim: &Simulation) -> Vec<SharedOutage> {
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
    pub(crate) fn who(&self, sim: &Simulation) -> Option<String> {
        match self.clients.len() {
            count if count == u32::from(sim.run().cluster.clients) => None,
            1 | 2 => Some(names(self.clients, " and ")),
            count => Some(format!("{count} clients")),
        }
    }

    /// Such as ` in g1`, or empty.
    fn place(&self, sim: &Simulation) -> String {
        let place = self.is_in_one_group.then(|| place(sim, self.worst.group));
        place.unwrap_or_default()
    }

    /// Such as `no reply for 5.6 s` or `no reply to C1 in g1 for 2.0 s so far`. If some of its clients got replies for over
    /// a fifth of that time, or are served again while others wait, it is `waits of up to 5.6 s`.
    pub(crate) fn title(&self, sim: &Simulation) -> String {
        let who = self.who(sim).map(|it| format!(" to {it}"));
        let (who, place) = (who.unwrap_or_default(), self.place(sim));
        let more = if self.is_over { "" } else { " so far" };
        let length = tenths(self.worst.ticks);
        let is_partly_over = !self.is_over && self.first_reply < self.until;
        let shared_ticks = self.first_reply.0 - self.last_request.0;
        match is_partly_over || 5 * shared_ticks < 4 * self.worst.ticks {
            true => format!("waits{place} of up to {length}{more}"),
            false => format!("no reply{who}{place} for {length}{more}"),
        }
    }
}

pub(crate) fn tenths(ticks: u64) -> String {
    let tenths = (ticks + 5) / 10;
    format!("{}.{} s", tenths / 10, tenths % 10)
}

/// Says for how long the selected group has been stalled, and why.
pub fn describe_stall(sim: &Simulation) -> Option<String> {
    let it = diagnose(sim.simulator(), sim.selected_group());
    let (ticks, text) = (it.waited_ticks, it.context + &it.text);
    it.is_stalled
        .then(|| format!("no commit for {ticks} ticks. {text}"))
}

pub(crate) fn shortened(mut texts: Vec<String>) -> Vec<String> {
    if texts.len() > LISTED_MAX + 1 {
        let rest = texts.split_off(LISTED_MAX).len();
        texts.push(format!("and {rest} more"));
    }
    texts
}

/// Tells one of [`Simulation::outages`].
#[must_use]
pub fn explain_outage(sim: &Simulation, wait: Wait) -> Outage {
    let parts = parts(sim, &wait);
    let text = facts_text(&facts(sim, &wait, wait.from..wait.until(), &[]));
    Outage { wait, parts, text }
}

fn parts(sim: &Simulation, wait: &Wait) -> Vec<(&'static str, u32)> {
    let (mut entered, mut started) = (None, None);
    for event in sim.record().facts.notable(wait) {
        let tick = event.tick;
        match event.decision().map(|it| it.1) {
            Some(ProtocolEvent::ViewEntered { .. }) => {
                (entered, started) = (entered.or(Some(tick)), None)
            }
            Some(ProtocolEvent::ViewStarted { .. }) => {
                (entered, started) = (entered.or(Some(tick)), Some(tick))
            }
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
