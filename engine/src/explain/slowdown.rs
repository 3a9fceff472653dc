//! Compares throughput and latency before and during a fault. These are measurements, and claim no cause.

use vsr::ids::{TICK_MICROS, Tick};

use super::footprint::label;
use super::outage::{SharedOutage, shortened};
use crate::run::Simulation;
use crate::scenario::fault::Impact;
use crate::sim::faults::incidents::Incident;
use crate::trace::Actor;
use crate::trace::activity::Service;

/// Less than this is too little to compare.
const TICKS_MIN: u64 = 100;
const REPLIES_MIN: u64 = 3;
/// The account reports a fault during which the mean latency was at least this much of that before.
const SLOWDOWN_PERCENT: u64 = 150;

fn end_of(sim: &Simulation, incident: &Incident) -> Tick {
    incident.until.map_or(sim.now(), |end| end.min(sim.now()))
}

fn measure(sim: &Simulation, incident: &Incident) -> Option<Service> {
    let during = sim
        .record()
        .activity
        .service(incident.from, end_of(sim, incident));
    (incident.before.replies >= REPLIES_MIN && during.ticks >= TICKS_MIN).then_some(during)
}

fn mean_latency_ms(service: Service) -> Option<u64> {
    (service.waited_ticks * TICK_MICROS / 1_000).checked_div(service.replies)
}

fn describe(before: Service, during: Service) -> String {
    let text = |service: Service| {
        let Some(latency) = mean_latency_ms(service) else {
            return "no replies".to_owned();
        };
        let micros = service.ticks * TICK_MICROS;
        let tenths = (service.replies * 10_000_000 + micros / 2) / micros;
        format!(
            "{}.{} replies/s, mean latency {latency} ms",
            tenths / 10,
            tenths % 10
        )
    };
    format!("Before it: {}. During it: {}.", text(before), text(during))
}

/// What clients got before and during a fault of the strip, as sentences. `None` if there is too little to compare.
#[must_use]
pub fn service_during(sim: &Simulation, id: u32) -> Option<String> {
    let mut incidents = sim.simulator().fault_log().incidents.iter();
    let incident = incidents.find(|it| it.id == id)?;
    Some(describe(incident.before, measure(sim, incident)?))
}

/// Describes the scripted faults during which replies were much slower. An outage tells its own story, so during one only
/// a delay or a slow disk is listed.
pub(super) fn slowdowns(sim: &Simulation, outages: &[SharedOutage]) -> Vec<String> {
    let incidents = sim.simulator().fault_log().incidents.iter();
    let scripted = incidents.filter(|it| matches!(it.by(), Some(Actor::Person | Actor::Story)));
    let texts = scripted.filter_map(|incident| {
        let can_slow = match incident.fault?.kind.impact() {
            Impact::Slows => true,
            Impact::Harmless | Impact::Armed | Impact::Undermines => false,
            _ => !outages
                .iter()
                .any(|it| incident.overlaps(it.from, it.until)),
        };
        let (before, during) = (incident.before, measure(sim, incident)?);
        let is_slower =
            100 * mean_latency_ms(during)? >= SLOWDOWN_PERCENT * mean_latency_ms(before)?;
        (can_slow && is_slower).then(|| {
            format!(
                "{} from tick {}. {}",
                label(incident),
                incident.from,
                describe(before, during)
            )
        })
    });
    shortened(texts.collect())
}
