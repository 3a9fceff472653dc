//! Collects an experiment's measurements, in any order, and summarises each variant.

use serde::Serialize;
use vsr::collections::sort_by_key;
use vsr::ids::Tick;

use super::Experiment;
use super::measurement::{Measurement, RunFigures, availability_ppm, invariant_codes};
use super::metric::Metric;
use super::stats::{Difference, Histogram, NEVER, Percentiles, narrow};
use super::table::Table;
use crate::scenario::{Cursor, decode, encode, millionths_to_text};

/// How long before its fault a run is opened.
const LEAD_IN_TICKS: u32 = 10;

const CSV_HEADER: &str = "variant,seed,ticks,recovered,failover_ticks,detection_ticks,view_change_ticks,\
    client_retry_ticks,replies,latency_p50_ticks,latency_p99_ticks,availability_ppm,view_changes,lost_ops,\
    violations,link,new_view_ticks,longest_outage_ticks,normal_latency_p50_ticks,normal_latency_p99_ticks,\
    outage_per_fault_ticks,stranded_client,throughput,longest_wait_ticks\n";

/// One run in the distribution of a metric.
#[derive(Clone, Copy, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "RunPoint"))]
#[non_exhaustive]
pub struct Point {
    /// The run's seed minus the first seed.
    pub(crate) seed_offset: u32,
    /// `None` if the run never recovered.
    pub value: Option<u32>,
}

/// How one metric compares with the first variant.
#[derive(Clone, Copy, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct MetricDifference {
    pub metric: Metric,
    pub difference: Difference,
    /// Whether every seed that has the metric in both variants differs in the same direction.
    pub unanimous: bool,
}

impl MetricDifference {
    /// The verdict in words, which is empty for equal variants.
    pub(super) fn text(self) -> &'static str {
        match self.difference {
            Difference::Same => "",
            Difference::Lower if self.unanimous => "always lower",
            Difference::Higher if self.unanimous => "always higher",
            other => other.text(),
        }
    }
}

/// The figures of one variant, over the runs so far. Percentiles are `None` without samples.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct VariantSummary {
    /// The varied settings as in a URL, such as `replicas=3`.
    pub variant: String,
    pub label: String,
    /// What its fault profile does. It is empty unless the profile is varied.
    pub detail: String,
    /// Whether a replication quorum and a view change quorum can miss each other.
    pub unsafe_quorums: bool,
    /// The number of runs.
    pub seeds: u32,
    /// From the fault to the first reply in a later view. Runs that never recovered count as slowest.
    pub failover_ticks: Option<Percentiles>,
    /// The parts of the failovers that ended.
    pub detection_ticks: Option<Percentiles>,
    pub view_change_ticks: Option<Percentiles>,
    pub client_retry_ticks: Option<Percentiles>,
    /// From the fault to the start of a later view.
    pub new_view_ticks: Option<Percentiles>,
    /// Runs that ended while a client still waited for a reply.
    pub never_recovered: u32,
    /// Those of them in which the cluster was serving other clients.
    pub runs_with_stranded_clients: u32,
    /// One sample per run, which is 0 without an outage.
    pub longest_outage_ticks: Option<Percentiles>,
    /// One sample per run, whether or not it was an outage.
    pub longest_wait_ticks: Option<Percentiles>,
    /// Replies per second of the run length, without session registrations, averaged over the runs.
    pub throughput: f64,
    /// The same in thousandths.
    #[serde(skip)]
    pub(super) throughput_milli: u32,
    /// A client's time in outages per fault on the primary, averaged over the runs. `None` if an outage never ended.
    pub outage_per_fault_ticks: Option<u32>,
    /// A longer wait for a reply is an outage. It is the same in every variant.
    pub outage_threshold_ticks: u32,
    /// Over the requests of all runs, corrected for coordinated omission.
    pub latency_ticks: Option<Percentiles>,
    /// Over the replies that ended no outage.
    pub normal_latency_ticks: Option<Percentiles>,
    pub replies: u64,
    /// Each latency in ticks, with its number of replies.
    pub latency_histogram: Vec<[u32; 2]>,
    /// Requests that were never answered.
    pub unanswered: u64,
    pub availability_ppm: u32,
    /// The total of all runs.
    pub view_changes: u64,
    /// Acknowledged ops that a later view lacks, in all runs.
    pub lost_ops: u64,
    pub runs_with_lost_ops: u32,
    /// The number of runs that violated an invariant.
    pub violations: u32,
    /// The codes of those invariants.
    pub invariants: Vec<&'static str>,
    /// Runs in which an action was rejected, or never had a primary to hit.
    pub runs_with_missed_actions: u32,
    /// Runs in which the story's actions ran at their original ticks instead of on their triggers.
    pub retimed_runs: u32,
    /// Empty for the first variant. A metric that no seed has in both variants is left out.
    pub versus_first: Vec<MetricDifference>,
}

/// The measurements of an experiment so far.
pub struct Results {
    first_seed: u64,
    /// Each variant's summary without any runs.
    variants: Vec<VariantSummary>,
    /// By run number.
    runs: Vec<Option<Measurement>>,
}

impl Results {
    #[must_use]
    pub fn new(experiment: &Experiment) -> Self {
        let first_seed = *experiment.seeds.start();
        let variants = experiment.variants.iter().map(|variant| VariantSummary {
            variant: variant.name(),
            label: variant.label.clone(),
            detail: variant.detail.clone(),
            unsafe_quorums: variant.has_unsafe_quorums,
            outage_threshold_ticks: experiment.outage_threshold_ticks,
            ..VariantSummary::default()
        });
        Self {
            first_seed,
            variants: variants.collect(),
            runs: (0..experiment.run_count()).map(|_| None).collect(),
        }
    }

    pub fn add(&mut self, measurement: Measurement) {
        if let Some(slot) = self.runs.get_mut(measurement.index as usize) {
            *slot = Some(measurement);
        }
    }

    /// The measured runs of a variant, each with its seed minus the first seed.
    fn runs_of(&self, variant: usize) -> impl Iterator<Item = (usize, &Measurement)> {
        let seeds = self.runs.chunks(self.variants.len()).enumerate();
        seeds.filter_map(move |(offset, runs)| Some((offset, runs.get(variant)?.as_ref()?)))
    }

    /// The figures of each measured run of a variant, by seed.
    #[must_use]
    pub fn figures(&self, variant: usize) -> Vec<RunFigures> {
        let runs = self.runs_of(variant);
        let figures = runs.map(|(offset, run)| run.figures(self.first_seed + offset as u64));
        figures.collect()
    }

    /// The fragment of the share URL of a measured run.
    #[must_use]
    pub fn link(&self, variant: usize, seed_offset: usize) -> Option<&str> {
        let seed = self.runs.chunks(self.variants.len()).nth(seed_offset)?;
        Some(&seed.get(variant)?.as_ref()?.link)
    }

    /// The same run, positioned just before its fault or, without one, its longest outage.
    #[doc(hidden)]
    #[must_use]
    pub fn link_before_fault(&self, variant: usize, seed_offset: usize) -> Option<String> {
        let (_, measured) = self.runs_of(variant).find(|it| it.0 == seed_offset)?;
        let tick = if measured.fault_tick > 0 {
            measured.fault_tick
        } else {
            measured.outage_tick
        };
        let mut run = decode(&measured.link).ok()?;
        let tick = Tick(tick.saturating_sub(LEAD_IN_TICKS).into());
        (run.at, run.expected_hash) = (Some(Cursor { tick, step: 0 }), None);
        Some(encode(&run))
    }

    /// For each variant, the runs that have the metric, lowest first.
    #[must_use]
    pub fn points(&self, metric: Metric) -> Vec<Vec<Point>> {
        let mut all = Vec::new();
        for variant in 0..self.variants.len() {
            let mut points = Vec::new();
            for (offset, run) in self.runs_of(variant) {
                points.extend(metric.of(run).map(|value| Point {
                    seed_offset: narrow(offset as u64),
                    value: Some(value).filter(|&it| it != NEVER),
                }));
            }
            sort_by_key(&mut points, |point| point.value.unwrap_or(NEVER));
            all.push(points);
        }
        all
    }

    #[must_use]
    pub fn summaries(&self) -> Vec<VariantSummary> {
        let mut all: Vec<VariantSummary> = Vec::new();
        for variant in 0..self.variants.len() {
            let mut summary = self.summary(variant);
            for &(_, metric) in &Metric::NAMES {
                if let Some(first) = all.first()
                    && let Some(by_seed) = self.difference(variant, metric)
                {
                    let difference = metric.reconcile(by_seed.difference, first, &summary);
                    summary.versus_first.push(MetricDifference {
                        difference,
                        ..by_seed
                    });
                }
            }
            all.push(summary);
        }
        all
    }

    /// The main figures in words, most telling first.
    #[doc(hidden)]
    #[must_use]
    pub fn table(&self) -> Table {
        Table::new(&self.summaries())
    }

    fn summary(&self, variant: usize) -> VariantSummary {
        let mut summary = self.variants[variant].clone();
        let [mut failovers, mut new_views, mut outages, mut waits] = <[Histogram; 4]>::default();
        let [mut latencies, mut corrected, mut normal] = <[Histogram; 3]>::default();
        let mut phases = <[Histogram; 3]>::default();
        let (mut ticks, mut outage_ticks, mut per_fault, mut violations) = (0, 0, 0, 0);
        let mut throughput = 0;
        for (_, run) in self.runs_of(variant) {
            summary.seeds += 1;
            if let Some(failover) = run.failover {
                failovers.add(failover, 1);
                new_views.add(run.new_view_ticks, 1);
                for (histogram, part) in phases.iter_mut().zip(run.phases) {
                    histogram.add(part, u32::from(failover != NEVER));
                }
            }
            outages.add(run.longest_outage, 1);
            waits.add(run.longest_wait, 1);
            throughput += u64::from(run.throughput);
            latencies.merge(&run.latencies);
            corrected.merge(&run.corrected_latencies);
            normal.merge(&run.normal_latencies());
            ticks += u64::from(run.client_ticks);
            outage_ticks += u64::from(run.outage_ticks);
            per_fault += u64::from(run.outage_per_fault());
            violations |= run.violations;
            summary.never_recovered += u32::from(run.never_recovered());
            summary.runs_with_stranded_clients += u32::from(run.has_stranded_client);
            summary.unanswered += u64::from(run.unanswered);
            summary.view_changes += u64::from(run.view_changes);
            summary.lost_ops += u64::from(run.lost_ops);
            summary.runs_with_lost_ops += u32::from(run.lost_ops > 0);
            summary.violations += u32::from(run.violations > 0);
            summary.runs_with_missed_actions += u32::from(run.actions_missed > 0);
            summary.retimed_runs += u32::from(run.is_retimed);
        }
        let runs = u64::from(summary.seeds.max(1));
        let throughput_milli = narrow((throughput + runs / 2) / runs);
        VariantSummary {
            throughput: f64::from(throughput_milli) / 1e3,
            throughput_milli,
            longest_wait_ticks: waits.percentiles(),
            failover_ticks: failovers.percentiles(),
            detection_ticks: phases[0].percentiles(),
            view_change_ticks: phases[1].percentiles(),
            client_retry_ticks: phases[2].percentiles(),
            new_view_ticks: new_views.percentiles(),
            longest_outage_ticks: outages.percentiles(),
            outage_per_fault_ticks: (summary.unanswered == 0)
                .then(|| narrow(per_fault.div_ceil(runs))),
            latency_ticks: corrected.percentiles(),
            normal_latency_ticks: normal.percentiles(),
            replies: latencies.len(),
            latency_histogram: latencies.counts().map(<[u32; 2]>::from).collect(),
            availability_ppm: availability_ppm(outage_ticks, ticks),
            invariants: invariant_codes(violations),
            ..summary
        }
    }

    fn difference(&self, variant: usize, metric: Metric) -> Option<MetricDifference> {
        let (mut pairs, mut lower, mut higher) = (0, 0, 0);
        for runs in self.runs.chunks(self.variants.len()) {
            let value = |variant: usize| metric.of(runs[variant].as_ref()?);
            if let (Some(first), Some(own)) = (value(0), value(variant)) {
                pairs += 1;
                lower += u64::from(own < first);
                higher += u64::from(own > first);
            }
        }
        (pairs > 0).then(|| MetricDifference {
            metric,
            difference: Difference::from_signs(lower, higher, pairs),
            unanimous: lower.max(higher) == pairs,
        })
    }

    /// One row per run. No field can contain a comma or a quote, because a URL cannot.
    #[must_use]
    pub fn to_csv(&self) -> String {
        let mut csv = CSV_HEADER.to_owned();
        for (index, VariantSummary { variant, .. }) in self.variants.iter().enumerate() {
            for (offset, measured) in self.runs_of(index) {
                let run = measured.figures(self.first_seed + offset as u64);
                let recovered = run
                    .recovered
                    .map_or("", |it| if it { "true" } else { "false" });
                csv += &format!("{variant},{},{},{recovered}", run.seed, run.ticks);
                csv += &csv_cells(&[
                    run.failover_ticks,
                    run.detection_ticks,
                    run.view_change_ticks,
                    run.client_retry_ticks,
                    Some(narrow(run.replies)),
                    run.latency_p50_ticks,
                    run.latency_p99_ticks,
                    Some(run.availability_ppm),
                    Some(run.view_changes),
                    Some(run.lost_ops),
                ]);
                csv += &format!(",{},{}", run.violations.join(" "), run.link);
                csv += &csv_cells(&[
                    run.new_view_ticks,
                    run.longest_outage_ticks,
                    run.normal_latency_p50_ticks,
                    run.normal_latency_p99_ticks,
                    run.outage_per_fault_ticks,
                ]);
                let throughput = millionths_to_text(measured.throughput.saturating_mul(1_000));
                csv += &format!(",{},{throughput}", run.stranded_client);
                csv += &csv_cells(&[run.longest_wait_ticks]);
                csv.push('\n');
            }
        }
        csv
    }
}

/// Writes a comma before each number.
fn csv_cells(numbers: &[Option<u32>]) -> String {
    let mut text = String::new();
    for number in numbers {
        text += &number.map_or(",".to_owned(), |number| format!(",{number}"));
    }
    text
}
