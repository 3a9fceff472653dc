//! Turns the clients' waits in one run into its availability and latency.
//!
//! A client sends nothing while it waits, so a long wait would count as one slow request among many
//! fast ones (coordinated omission). As in HdrHistogram, the requests that it would have sent at its
//! usual rate are added, each with the rest of the wait.

use super::measurement::Measurement;
use super::stats::{NEVER, narrow};
use crate::collections::sort_by_key;
use crate::trace::Wait;

/// `waits` are those that began within the run `length`, in the order in which they ended.
pub(super) fn measure(waits: &mut [Wait], length: u64, result: &mut Measurement) {
    let threshold = u64::from(result.outage_threshold_ticks);
    let is_outage = |wait: &Wait| !wait.is_answered || wait.ticks > threshold;
    // A client can wait for several groups at once, and that time counts once.
    let mut counted_from = [length; crate::ids::CLIENTS_MAX as usize];
    for wait in waits.iter().rev().filter(|it| is_outage(it)) {
        let limit = &mut counted_from[usize::from(wait.client.0)];
        let end = (wait.from.0 + wait.ticks).min(*limit);
        result.outage_ticks += narrow(end.saturating_sub(wait.from.0));
        *limit = wait.from.0.min(*limit);
        let ticks = if wait.is_answered {
            narrow(wait.ticks)
        } else {
            NEVER
        };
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
            add_latency(wait, interval, length, result);
        }
    }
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
