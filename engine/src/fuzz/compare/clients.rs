//! Turns the clients' waits in one run into its availability and latency.
//!
//! A client sends nothing while it waits, so a long wait would count as one slow request among many
//! fast ones (coordinated omission). As in HdrHistogram, the requests that it would have sent at its
//! usual rate are added, each with the rest of the wait.

use vsr::collections::sort_by_key;
use vsr::ids::{ClientId, Process};

use super::measurement::Measurement;
use super::stats::{NEVER, narrow};
use crate::process_set::ProcessSet;
use crate::run::Simulation;
use crate::trace::Wait;

/// The clients that a run's figures are about. An idle client has no requests that could succeed or fail.
#[derive(Clone, Copy)]
pub(super) struct Demand {
    /// Those that count in every run.
    steady: ProcessSet,
    /// The user's own client, beside others. It sends at no rate, so it counts only if it has an outage.
    occasional: Option<ClientId>,
}

impl Demand {
    pub(super) fn of(sim: &Simulation, waits: &[Wait]) -> Self {
        let (run, record) = (sim.run(), sim.record());
        let own = run.workload.own_client();
        let has_requests = |&id: &ClientId| {
            run.workload.load_per_million > 0 && Some(id) != own
                || waits
                    .iter()
                    .any(|it| it.client == id && !it.is_registration)
                || record.tracker.requests().iter().any(|it| it.client == id)
        };
        let all = || (0..run.cluster.clients).map(ClientId);
        let mut active = Vec::from_iter(all().filter(has_requests));
        if active.is_empty() {
            active.extend(all());
        }
        let occasional = own.filter(|it| active.len() > 1 && active.contains(it));
        active.retain(|&it| Some(it) != occasional);
        Self {
            steady: active.into_iter().map(Process::Client).collect(),
            occasional,
        }
    }

    pub(super) fn includes(self, client: ClientId) -> bool {
        self.steady.contains(Process::Client(client)) || self.occasional == Some(client)
    }
}

/// `waits` are those that began within the run `length`, in the order in which they ended. Returns how many clients
/// share the outages.
pub(super) fn measure(
    waits: &mut [Wait],
    demand: Demand,
    length: u64,
    result: &mut Measurement,
) -> u32 {
    let threshold = u64::from(result.outage_threshold_ticks);
    let is_outage = |wait: &Wait| !wait.is_answered || wait.ticks > threshold;
    let is_occasional = |wait: &Wait| Some(wait.client) == demand.occasional;
    let clients =
        demand.steady.len() + u32::from(waits.iter().any(|it| is_occasional(it) && is_outage(it)));
    let length_of = |wait: &Wait| {
        if wait.is_answered {
            narrow(wait.ticks)
        } else {
            NEVER
        }
    };
    result.longest_wait = waits.iter().map(length_of).max().unwrap_or(0);
    result.client_ticks = narrow(length * u64::from(clients));
    // A client can wait for several groups at once, and that time counts once.
    let mut counted_from = [length; vsr::ids::CLIENTS_MAX as usize];
    for wait in waits.iter().rev().filter(|it| is_outage(it)) {
        let limit = &mut counted_from[usize::from(wait.client.0)];
        let end = (wait.from.0 + wait.ticks).min(*limit);
        result.outage_ticks += narrow(end.saturating_sub(wait.from.0));
        *limit = wait.from.0.min(*limit);
        let ticks = length_of(wait);
        if ticks > result.longest_outage {
            result.longest_outage = ticks;
            result.outage_tick = narrow(wait.from.0);
        }
        result.unanswered += u32::from(!wait.is_answered);
    }
    sort_by_key(waits, |it| (it.client, it.group));
    for waits in waits.chunk_by(|a, b| (a.client, a.group) == (b.client, b.group)) {
        let (mut normal_ticks, mut normal_requests) = (length, 0);
        for wait in waits {
            if is_outage(wait) {
                normal_ticks -= wait.ticks.min(length - wait.from.0);
            } else {
                normal_requests += u64::from(!wait.is_registration);
            }
        }
        let interval = normal_ticks.checked_div(normal_requests);
        let interval = interval.unwrap_or(threshold).max(1);
        for wait in waits
            .iter()
            .filter(|it| is_outage(it) || !it.is_registration)
        {
            // Without a rate, no request was omitted.
            let interval = if is_occasional(wait) {
                u64::MAX
            } else {
                interval
            };
            add_latency(wait, interval, length, result);
        }
    }
    clients
}

/// `interval` is the connection's mean time between two requests, outside outages.
fn add_latency(wait: &Wait, interval: u64, length: u64, result: &mut Measurement) {
    if !wait.is_answered {
        // The wait goes on after the run, so it must outweigh the replies before it.
        let missed = (length + wait.ticks).div_ceil(interval);
        return result.corrected_latencies.add(NEVER, narrow(missed));
    }
    if !wait.is_registration {
        result.latencies.add(narrow(wait.ticks), 1);
    }
    for omitted in (0..(wait.ticks / interval).max(1)).rev() {
        let ticks = narrow(wait.ticks - omitted * interval);
        result.corrected_latencies.add(ticks, 1);
    }
}
