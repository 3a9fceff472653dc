//! What was measured in one run, and its encoding as text for the way from a worker to the page.

use serde::Serialize;

use super::stats::{Histogram, NEVER, narrow};
use crate::oracle::Invariant;
use crate::scenario::MILLION;

/// The measurements of one run. Pass it to [`Results::add`](super::Results::add).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Measurement {
    pub(super) index: u32,
    pub(super) ticks: u32,
    /// From the fault to the first reply in a later view, or [`NEVER`].
    pub(super) failover: Option<u32>,
    /// The parts of a failover that ended: detection, view change and client retry.
    pub(super) phases: [u32; 3],
    /// From the fault of the failover to the start of a later view, or [`NEVER`].
    pub(super) new_view_ticks: u32,
    /// The tick of the failover's fault, or else of the first action, or 0.
    pub(super) fault_tick: u32,
    /// The run length, times the clients that count.
    pub(super) client_ticks: u32,
    /// The part of `client_ticks` that was an outage.
    pub(super) outage_ticks: u32,
    /// The shorter waits that ended in a new view.
    pub(super) short_failover_ticks: u32,
    /// The clients, times the ticks in which a fault hit the primary or else 1.
    pub(super) client_faults: u32,
    pub(super) outage_threshold_ticks: u32,
    /// 0 without an outage, or [`NEVER`].
    pub(super) longest_outage: u32,
    /// When that outage began.
    pub(super) outage_tick: u32,
    /// Whether or not it was an outage. It may be [`NEVER`].
    pub(super) longest_wait: u32,
    /// In thousandths of a reply per second.
    pub(super) throughput: u32,
    pub(super) unanswered: u32,
    /// A client was never answered, while the cluster served others.
    pub(super) has_stranded_client: bool,
    pub(super) view_changes: u32,
    pub(super) lost_ops: u32,
    /// One bit for each violated invariant, by its place in [`Invariant::CHECKED`].
    pub(super) violations: u32,
    pub(super) actions_missed: u32,
    /// The story's actions ran at their original ticks instead of on their triggers.
    pub(super) is_retimed: bool,
    /// One sample for each reply.
    pub(super) latencies: Histogram,
    /// The same, with the requests that waiting clients did not send, and those that were never answered.
    pub(super) corrected_latencies: Histogram,
    pub(super) link: String,
}

/// The figures of one run. A time is `None` if there was nothing to time, or if it did not end.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct RunFigures {
    pub(crate) seed: u64,
    pub(crate) ticks: u32,
    /// False if a client was never answered, else true after a failover, and `None` without one.
    pub recovered: Option<bool>,
    pub failover_ticks: Option<u32>,
    pub(crate) detection_ticks: Option<u32>,
    pub(crate) view_change_ticks: Option<u32>,
    pub(crate) client_retry_ticks: Option<u32>,
    pub(crate) replies: u64,
    pub(crate) latency_p50_ticks: Option<u32>,
    pub latency_p99_ticks: Option<u32>,
    pub(crate) availability_ppm: u32,
    pub(crate) view_changes: u32,
    pub lost_ops: u32,
    /// The codes of the violated invariants.
    pub violations: Vec<&'static str>,
    /// The fragment of the run's share URL.
    pub link: String,
    /// From the fault to the start of a later view.
    pub(crate) new_view_ticks: Option<u32>,
    /// 0 if the run had no outage.
    pub longest_outage_ticks: Option<u32>,
    pub(crate) normal_latency_p50_ticks: Option<u32>,
    pub(crate) normal_latency_p99_ticks: Option<u32>,
    /// A client's mean time in outages and failovers, divided by the faults on the primary.
    pub(crate) outage_per_fault_ticks: Option<u32>,
    /// Whether `recovered` is false only because of a client, while the cluster served the others.
    pub(crate) stranded_client: bool,
    /// Replies per second of the run length.
    pub throughput: f64,
    pub longest_wait_ticks: Option<u32>,
}

impl Measurement {
    pub(super) fn availability_ppm(&self) -> u32 {
        availability_ppm(self.outage_ticks.into(), self.client_ticks.into())
    }

    pub(super) fn outage_per_fault(&self) -> u32 {
        match self.unanswered {
            0 => {
                (self.outage_ticks + self.short_failover_ticks).div_ceil(self.client_faults.max(1))
            }
            _ => NEVER,
        }
    }

    pub(super) fn never_recovered(&self) -> bool {
        self.unanswered > 0 || self.failover == Some(NEVER)
    }

    pub(super) fn new_view(&self) -> Option<u32> {
        self.failover.and(Some(self.new_view_ticks))
    }

    /// The latencies of the replies that ended no outage.
    pub(super) fn normal_latencies(&self) -> Histogram {
        self.latencies.up_to(self.outage_threshold_ticks)
    }

    pub(super) fn figures(&self, seed: u64) -> RunFigures {
        let failover_ticks = self.failover.filter(|&ticks| ticks != NEVER);
        let [detection, view_change, retry] = self.phases.map(|it| failover_ticks.and(Some(it)));
        let latency = self.corrected_latencies.percentiles();
        let normal = self.normal_latencies().percentiles();
        RunFigures {
            seed,
            ticks: self.ticks,
            recovered: (self.never_recovered() || self.failover.is_some())
                .then(|| !self.never_recovered()),
            failover_ticks,
            detection_ticks: detection,
            view_change_ticks: view_change,
            client_retry_ticks: retry,
            replies: self.latencies.len(),
            latency_p50_ticks: latency.and_then(|it| it.p50),
            latency_p99_ticks: latency.and_then(|it| it.p99),
            availability_ppm: self.availability_ppm(),
            view_changes: self.view_changes,
            lost_ops: self.lost_ops,
            violations: invariant_codes(self.violations),
            link: self.link.clone(),
            new_view_ticks: self.new_view().filter(|&it| it != NEVER),
            longest_outage_ticks: Some(self.longest_outage).filter(|&it| it != NEVER),
            normal_latency_p50_ticks: normal.and_then(|it| it.p50),
            normal_latency_p99_ticks: normal.and_then(|it| it.p99),
            outage_per_fault_ticks: Some(self.outage_per_fault()).filter(|&it| it != NEVER),
            stranded_client: self.has_stranded_client,
            throughput: f64::from(self.throughput) / 1e3,
            longest_wait_ticks: Some(self.longest_wait).filter(|&it| it != NEVER),
        }
    }

    /// Encodes the measurement as its link followed by numbers.
    #[must_use]
    pub fn to_text(&self) -> String {
        let [detection, view_change, retry] = self.phases;
        let mut numbers = vec![
            self.index,
            self.ticks,
            self.failover.is_some().into(),
            self.failover.unwrap_or(0),
            detection,
            view_change,
            retry,
            self.new_view_ticks,
            self.fault_tick,
            self.client_ticks,
            self.outage_ticks,
            self.client_faults,
            self.outage_threshold_ticks,
            self.longest_outage,
            self.outage_tick,
            self.unanswered,
            self.view_changes,
            self.lost_ops,
            self.violations,
            self.actions_missed,
            u32::from(self.is_retimed) | u32::from(self.has_stranded_client) << 1,
        ];
        // Every reply's latency is also a corrected one.
        for (ticks, count) in self.corrected_latencies.counts() {
            numbers.extend([ticks, count, self.latencies.count_of(ticks)]);
        }
        // Earlier releases lack this number, so it is optional.
        numbers.extend(Some(self.short_failover_ticks).filter(|&it| it > 0));
        let mut text = self.link.clone();
        for number in numbers {
            text += &format!(" {number}");
        }
        // They lack these too. The bar ends the list above.
        if (self.throughput, self.longest_wait) != (0, 0) {
            text += &format!(" | {} {}", self.throughput, self.longest_wait);
        }
        text
    }

    /// Decodes the result of [`Self::to_text`].
    #[must_use]
    pub fn from_text(text: &str) -> Option<Self> {
        let mut words = text.split(' ');
        let link = words.next()?.to_owned();
        let mut next = || next_number(&mut words);
        let mut measurement = Self {
            index: next()?,
            ticks: next()?,
            failover: (next()? == 1).then_some(next()?),
            phases: [next()?, next()?, next()?],
            new_view_ticks: next()?,
            fault_tick: next()?,
            client_ticks: next()?,
            outage_ticks: next()?,
            short_failover_ticks: 0,
            client_faults: next()?,
            outage_threshold_ticks: next()?,
            longest_outage: next()?,
            outage_tick: next()?,
            unanswered: next()?,
            view_changes: next()?,
            lost_ops: next()?,
            violations: next()?,
            actions_missed: next()?,
            link,
            ..Self::default()
        };
        let flags = next()?;
        (measurement.is_retimed, measurement.has_stranded_client) =
            (flags & 1 != 0, flags & 2 != 0);
        while let Some(ticks) = next() {
            let Some(count) = next() else {
                measurement.short_failover_ticks = ticks;
                break;
            };
            measurement.corrected_latencies.add(ticks, count);
            measurement.latencies.add(ticks, next()?);
        }
        (measurement.throughput, measurement.longest_wait) = next().zip(next()).unwrap_or_default();
        Some(measurement)
    }
}

#[inline(never)]
fn next_number(words: &mut std::str::Split<'_, char>) -> Option<u32> {
    words.next()?.parse().ok()
}

/// Rounds down, so that any outage gives less than 100%.
pub(super) fn availability_ppm(outage_ticks: u64, ticks: u64) -> u32 {
    let available = ticks.saturating_sub(outage_ticks) * u64::from(MILLION);
    available.checked_div(ticks).map_or(0, narrow)
}

pub(super) fn invariant_codes(bits: u32) -> Vec<&'static str> {
    let invariants = Invariant::CHECKED.into_iter();
    let violated = invariants.filter(|&it| bits & (1 << it as u32) != 0);
    violated.map(Invariant::id).collect()
}
