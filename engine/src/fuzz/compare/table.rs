//! The table of an experiment's main figures, in the words and order that the CLI, the page and posters show.

use serde::Serialize;
use vsr::collections::sort_by_key;

use super::duration_text;
use super::metric::Metric;
use super::results::VariantSummary;
use super::stats::{Difference, NEVER, narrow};
use crate::oracle::Invariant;
use crate::scenario::millionths_to_text;
use crate::trace::labels::count;

/// Lost ops and violations come first, and then the figures that clients feel and that differ most.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "ExperimentTable"))]
#[non_exhaustive]
pub struct Table {
    /// The leading result in a sentence. It is empty with a single variant.
    pub headline: String,
    /// The index of that result's row.
    pub(crate) lead: usize,
    pub rows: Vec<Row>,
}

#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "ExperimentRow"))]
#[non_exhaustive]
pub struct Row {
    pub label: &'static str,
    /// The metric whose distribution lies behind the figure.
    pub(crate) metric: Metric,
    /// One per variant.
    pub cells: Vec<Cell>,
    /// Whether another row says much the same, so that a short table can leave it out.
    is_detail: bool,
}

#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "ExperimentCell"))]
#[non_exhaustive]
pub struct Cell {
    pub text: String,
    /// The verdict against the first variant, or a detail.
    pub note: String,
    /// Whether ops were lost, an invariant was violated, or a client was never answered.
    pub(crate) is_bad: bool,
    /// The figure in thousandths of the row's largest.
    pub(crate) bar: u32,
    #[serde(skip)]
    value: Option<u32>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Figure {
    Of(Metric),
    NeverRecovered,
    StrandedClient,
    FailoverP99,
}

/// The rows of a section stay together. Sections that differ equally stay in this order.
const SECTIONS: [&[(&str, Figure)]; 8] = [
    &[
        ("Lost ops", Figure::Of(Metric::LostOps)),
        ("Violations", Figure::Of(Metric::Violations)),
    ],
    &[
        ("Never recovered", Figure::NeverRecovered),
        ("Recovered, but a client did not", Figure::StrandedClient),
    ],
    &[
        ("Longest wait p50", Figure::Of(Metric::LongestWait)),
        ("Throughput", Figure::Of(Metric::Throughput)),
        ("Longest outage p50", Figure::Of(Metric::LongestOutage)),
        ("Availability", Figure::Of(Metric::Availability)),
    ],
    &[
        ("Failover p50", Figure::Of(Metric::Failover)),
        ("Time to new view p50", Figure::Of(Metric::NewView)),
        ("Failover p99", Figure::FailoverP99),
    ],
    &[("View changes per run", Figure::Of(Metric::ViewChanges))],
    &[
        ("Normal latency p50", Figure::Of(Metric::NormalLatencyP50)),
        ("Normal latency p99", Figure::Of(Metric::NormalLatencyP99)),
    ],
    &[("Latency p99 with outages", Figure::Of(Metric::LatencyP99))],
    &[("Total wait per fault", Figure::Of(Metric::OutagePerFault))],
];

/// A row's weight is its spread in thousandths, plus this if the difference is more than noise.
const CLEAR: u32 = 1_000;

impl Table {
    pub(super) fn new(summaries: &[VariantSummary]) -> Self {
        // Each row with the weight of its section, and its own.
        let mut ranked: Vec<(u32, u32, Row)> = Vec::new();
        for (index, section) in SECTIONS.iter().enumerate() {
            let (first, mut most) = (ranked.len(), if index == 0 { u32::MAX } else { 0 });
            for &(label, figure) in *section {
                if let Some((weight, row)) = figure.row(label, summaries) {
                    most = most.max(weight);
                    ranked.push((0, weight, row));
                }
            }
            for entry in &mut ranked[first..] {
                entry.0 = most;
            }
        }
        sort_by_key(&mut ranked, |it| u32::MAX - it.0);
        let (mut rows, mut lead, mut most) = (Vec::new(), 0, 0);
        for (_, weight, row) in ranked {
            if weight > most {
                (lead, most) = (rows.len(), weight);
            }
            rows.push(row);
        }
        let has_replies = summaries.iter().any(|it| it.replies > 0);
        let headline = match rows.get(lead) {
            _ if summaries.len() < 2 => String::new(),
            Some(row) if most >= 2 * CLEAR || most >= CLEAR && has_replies => {
                headline(row, summaries)
            }
            _ if !has_replies => {
                "No request was answered in any run, so there is nothing to compare.".to_owned()
            }
            _ if has_verdict(summaries, &|_, it| it == Difference::TooFewSeeds) => {
                "There are too few seeds to tell the variants apart.".to_owned()
            }
            _ => "No variant is clearly better or worse than the first.".to_owned(),
        };
        Self {
            headline,
            lead,
            rows,
        }
    }
}

/// Names the variants with the lowest and the highest figure.
fn headline(row: &Row, summaries: &[VariantSummary]) -> String {
    let (mut low, mut high) = ((u32::MAX, usize::MAX), (0, 0));
    for (index, cell) in row.cells.iter().enumerate() {
        if let Some(value) = cell.value {
            (low, high) = (low.min((value, index)), high.max((value, index)));
        }
    }
    let side = |index: usize| format!("{} ({})", row.cells[index].text, summaries[index].label);
    format!("{}: from {} to {}.", row.label, side(low.1), side(high.1))
}

fn has_verdict(
    summaries: &[VariantSummary],
    is_wanted: &dyn Fn(Metric, Difference) -> bool,
) -> bool {
    let wanted = |it: &VariantSummary| {
        it.versus_first
            .iter()
            .any(|it| is_wanted(it.metric, it.difference))
    };
    summaries.iter().any(wanted)
}

impl Figure {
    fn metric(self) -> Metric {
        match self {
            Self::Of(metric) => metric,
            Self::NeverRecovered | Self::StrandedClient => Metric::LongestOutage,
            Self::FailoverP99 => Metric::Failover,
        }
    }

    fn is_detail(self) -> bool {
        use Metric::{LatencyP99, LongestOutage, NewView, NormalLatencyP99, OutagePerFault};
        matches!(
            self,
            Self::FailoverP99
                | Self::Of(
                    OutagePerFault | LongestOutage | NewView | NormalLatencyP99 | LatencyP99
                )
        )
    }

    fn value(self, it: &VariantSummary) -> Option<u32> {
        match self {
            Self::Of(metric) => metric.figure(it),
            Self::NeverRecovered => Some(it.never_recovered - it.runs_with_stranded_clients),
            Self::StrandedClient => Some(it.runs_with_stranded_clients),
            Self::FailoverP99 => it.failover_ticks.map(|it| it.p99.unwrap_or(NEVER)),
        }
    }

    /// Returns the row with its weight, or `None` if it has nothing to show.
    fn row(self, label: &'static str, summaries: &[VariantSummary]) -> Option<(u32, Row)> {
        let (mut low, mut high) = (u64::MAX, 0);
        for value in summaries.iter().filter_map(|it| self.value(it)) {
            (low, high) = (low.min(value.into()), high.max(value.into()));
        }
        if low > high || matches!(self, Self::NeverRecovered | Self::StrandedClient) && high == 0 {
            return None;
        }
        let metric = self.metric();
        let spread = narrow((high - low) * 1_000 / (high + 1));
        let is_clear =
            |it, verdict| it == metric && matches!(verdict, Difference::Lower | Difference::Higher);
        let clear = CLEAR * u32::from(has_verdict(summaries, &is_clear));
        let weight = match self {
            Self::Of(Metric::LostOps | Metric::Violations) => 3 * CLEAR * u32::from(high > 0),
            Self::NeverRecovered | Self::StrandedClient => 2 * CLEAR,
            Self::FailoverP99 => 0,
            // Harmless faults lower it, so it can rank a worse variant first.
            Self::Of(Metric::OutagePerFault) => 0,
            // Clients feel these only through the other figures.
            Self::Of(Metric::NewView | Metric::ViewChanges) => clear,
            // Each of these shows only a part of the outages.
            Self::Of(Metric::Failover | Metric::LongestOutage | Metric::LatencyP99) => {
                clear + spread.div_ceil(2)
            }
            Self::Of(_) => clear + spread.max(1),
        };
        let mut cells = Vec::new();
        for summary in summaries {
            cells.push(self.cell(summary, high));
        }
        Some((
            weight,
            Row {
                label,
                metric,
                cells,
                is_detail: self.is_detail(),
            },
        ))
    }

    fn cell(self, it: &VariantSummary, largest: u64) -> Cell {
        let Some(value) = self.value(it) else {
            return Cell {
                text: "n/a".to_owned(),
                ..Cell::default()
            };
        };
        let of_runs = |runs: u32| format!("{runs} of {}", count(it.seeds.into(), "run"));
        let hundredths = || match value % 100 {
            0 => format!("{}", value / 100),
            part => format!("{}{}", value / 100, &millionths_to_text(part * 10_000)[1..]),
        };
        let verdict = it
            .versus_first
            .iter()
            .find(|it| Self::Of(it.metric) == self);
        let mut cell = Cell {
            note: verdict.map_or("", |it| it.text()).to_owned(),
            bar: narrow((u64::from(value) * 1_000).div_ceil(largest.max(1))),
            is_bad: value == NEVER,
            text: String::new(),
            value: Some(value),
        };
        cell.text = match self {
            Self::Of(Metric::LostOps | Metric::Violations)
            | Self::NeverRecovered
            | Self::StrandedClient => {
                (cell.is_bad, cell.note) = (value > 0, String::new());
                match self {
                    _ if value == 0 => "0".to_owned(),
                    Self::Of(Metric::LostOps) => {
                        format!("{value} in {}", of_runs(it.runs_with_lost_ops))
                    }
                    _ => of_runs(value),
                }
            }
            Self::Of(Metric::Availability) => hundredths() + "%",
            Self::Of(Metric::Throughput) => hundredths() + " replies/s",
            Self::Of(Metric::ViewChanges) => hundredths(),
            _ if value == NEVER => "never".to_owned(),
            Self::Of(Metric::OutagePerFault) if value == 0 => "none".to_owned(),
            Self::Of(Metric::LongestOutage) if value == 0 => {
                format!(
                    "none over {}",
                    duration_text(it.outage_threshold_ticks.into())
                )
            }
            _ => duration_text(value.into()),
        };
        match self.metric() {
            Metric::Violations => {
                let violated = Invariant::CHECKED
                    .iter()
                    .filter(|each| it.invariants.contains(&each.id()));
                cell.note = violated.map(|it| it.name()).collect::<Vec<_>>().join(", ");
            }
            // These stay finite however long a stall lasts, so they must not pass for a good result.
            Metric::Availability
            | Metric::Throughput
            | Metric::NormalLatencyP50
            | Metric::NormalLatencyP99
                if it.never_recovered > 0 =>
            {
                let runs = count(it.never_recovered.into(), "run");
                cell.note = match it.runs_with_stranded_clients {
                    0 => format!("then no reply in {runs}"),
                    _ => format!("then no reply to a client in {runs}"),
                };
            }
            _ => {}
        }
        cell
    }
}
