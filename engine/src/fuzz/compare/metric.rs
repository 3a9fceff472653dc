//! The figures that each run has one of, and how two variants compare in them.

use std::cmp::Ordering;

use serde::Serialize;

use super::measurement::Measurement;
use super::results::VariantSummary;
use super::stats::{Difference, NEVER, Percentiles, narrow};

/// A figure that each run has one of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Metric {
    Failover,
    LatencyP50,
    LatencyP99,
    Availability,
    ViewChanges,
    LostOps,
    Violations,
    LongestOutage,
    NewView,
    NormalLatencyP50,
    NormalLatencyP99,
    OutagePerFault,
    /// In thousandths of a reply per second.
    Throughput,
    LongestWait,
}

impl Metric {
    pub(super) const NAMES: [(&str, Self); 14] = [
        ("failover", Self::Failover),
        ("latency_p50", Self::LatencyP50),
        ("latency_p99", Self::LatencyP99),
        ("availability", Self::Availability),
        ("view_changes", Self::ViewChanges),
        ("lost_ops", Self::LostOps),
        ("violations", Self::Violations),
        ("longest_outage", Self::LongestOutage),
        ("new_view", Self::NewView),
        ("normal_latency_p50", Self::NormalLatencyP50),
        ("normal_latency_p99", Self::NormalLatencyP99),
        ("outage_per_fault", Self::OutagePerFault),
        ("throughput", Self::Throughput),
        ("longest_wait", Self::LongestWait),
    ];

    /// Finds a metric by its name in JSON.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        let found = Self::NAMES.iter().find(|(other, _)| *other == name);
        found.map(|&(_, metric)| metric)
    }

    /// The value in one run. A time may be [`NEVER`].
    #[inline(never)]
    pub(super) fn of(self, run: &Measurement) -> Option<u32> {
        match self {
            Self::Failover => run.failover,
            Self::LatencyP50 | Self::LatencyP99 => self.pick(run.corrected_latencies.percentiles()),
            Self::Availability => Some(run.availability_ppm()),
            Self::ViewChanges => Some(run.view_changes),
            Self::LostOps => Some(run.lost_ops),
            Self::Violations => Some(run.violations.count_ones()),
            Self::LongestOutage => Some(run.longest_outage),
            Self::OutagePerFault => Some(run.outage_per_fault()),
            Self::Throughput => Some(run.throughput),
            Self::LongestWait => Some(run.longest_wait),
            Self::NewView => run.new_view(),
            Self::NormalLatencyP50 | Self::NormalLatencyP99 => {
                self.pick(run.normal_latencies().percentiles())
            }
        }
    }

    /// The figure shown for a variant, at the precision shown: hundredths for availability in percent,
    /// for throughput and for view changes per run.
    #[inline(never)]
    pub(super) fn figure(self, it: &VariantSummary) -> Option<u32> {
        let per_run = (it.view_changes * 100).checked_div(it.seeds.into())?;
        match self {
            Self::Failover => self.pick(it.failover_ticks),
            Self::LatencyP50 | Self::LatencyP99 => self.pick(it.latency_ticks),
            Self::Availability => Some(it.availability_ppm / 100),
            Self::ViewChanges => Some(narrow(per_run)),
            Self::LostOps => Some(narrow(it.lost_ops)),
            Self::Violations => Some(it.violations),
            Self::LongestOutage => self.pick(it.longest_outage_ticks),
            Self::OutagePerFault => Some(it.outage_per_fault_ticks.unwrap_or(NEVER)),
            Self::Throughput => Some((it.throughput_milli + 5) / 10),
            Self::LongestWait => self.pick(it.longest_wait_ticks),
            Self::NewView => self.pick(it.new_view_ticks),
            Self::NormalLatencyP50 | Self::NormalLatencyP99 => self.pick(it.normal_latency_ticks),
        }
    }

    fn pick(self, percentiles: Option<Percentiles>) -> Option<u32> {
        let is_p99 = matches!(self, Self::LatencyP99 | Self::NormalLatencyP99);
        percentiles.map(|it| if is_p99 { it.p99 } else { it.p50 }.unwrap_or(NEVER))
    }

    /// Whether an outage makes the figure worse.
    fn includes_outages(self) -> bool {
        matches!(
            self,
            Self::Failover
                | Self::LatencyP50
                | Self::LatencyP99
                | Self::Availability
                | Self::LongestOutage
                | Self::OutagePerFault
                | Self::Throughput
                | Self::LongestWait
        )
    }

    /// Withdraws the sign test's verdict if the figures beside it say otherwise, or if it favours the
    /// variant that recovers less often.
    pub(super) fn reconcile(
        self,
        by_seed: Difference,
        first: &VariantSummary,
        own: &VariantSummary,
    ) -> Difference {
        let order = self.figure(own).cmp(&self.figure(first));
        let claimed = match by_seed {
            Difference::Lower => Ordering::Less,
            Difference::Higher => Ordering::Greater,
            Difference::Same if order.is_ne() => return Difference::Mixed,
            _ => return by_seed,
        };
        let is_better = claimed.is_lt() != matches!(self, Self::Availability | Self::Throughput);
        let (better, worse) = if is_better {
            (own, first)
        } else {
            (first, own)
        };
        let hides_stall = self.includes_outages() && better.never_recovered > worse.never_recovered;
        if order == claimed && !hides_stall {
            by_seed
        } else {
            Difference::Mixed
        }
    }
}
