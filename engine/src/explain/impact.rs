//! The `impact` call of the wasm module, which an embed's `status` message also reads. The page draws the `strip`.

use serde::Serialize;
use vsr::ids::Tick;

use super::outage::shared_outages;
use super::select::outage::{facts, facts_text};
use super::strip::{Headline, lost_ops};
use crate::run::Simulation;
use crate::trace::labels::capitalised;

const ENTRIES_MAX: usize = 24;
const BARS: u64 = 60;
const BAR_TICKS: u64 = 50;

/// What the clients have seen so far.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Impact {
    #[serde(flatten)]
    headline: Headline,
    writes: u64,
    /// Null after a violation, which reports its own loss.
    lost_ops: Option<u64>,
    /// The ticks that the latest reply took.
    latency: Option<u64>,
    /// For each of the last 60 half seconds, the ticks of its slowest reply or longest outage. Zero if it had neither.
    latencies: Vec<u64>,
    /// A longer wait is an outage.
    outage_ticks: u64,
    /// The random faults that are too brief to list.
    notes: Vec<&'static str>,
    /// The latest outages, newest first.
    entries: Vec<ImpactEntry>,
}

/// An outage and its facts.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct ImpactEntry {
    tick: Tick,
    title: String,
    /// Always false, since an entry is not a fault.
    is_fault: bool,
    text: String,
}

#[must_use]
pub fn impact(sim: &Simulation) -> Impact {
    let (record, last) = (sim.record(), sim.now().0 / BAR_TICKS);
    let outages = shared_outages(sim);
    let latency_in = |bar: u64| {
        let (from, until) = (Tick(bar * BAR_TICKS), Tick((bar + 1) * BAR_TICKS));
        let replies = record.activity.latencies.between(from, until).iter();
        let waits = outages.iter().map(|it| it.worst);
        let waits = waits.filter(|it| it.from < until && it.until() >= from);
        let waited = waits.map(|it| it.ticks.min(until.0 - it.from.0));
        replies
            .map(|it| it.1.into())
            .chain(waited)
            .fold(0, u64::max)
    };
    let entries = outages
        .iter()
        .rev()
        .take(ENTRIES_MAX)
        .map(|it| ImpactEntry {
            tick: it.from,
            title: capitalised(it.title(sim)),
            is_fault: false,
            text: facts_text(&facts(sim, &it.worst, it.from..it.until, &[])),
        });
    let network = sim.current_settings().faults.network;
    let mut notes = Vec::new();
    notes.extend((network.loss_per_million > 0).then_some("Packets are lost at random."));
    notes.extend((network.clog_per_million > 0).then_some("Links clog briefly at random."));
    Impact {
        headline: Headline::of(sim),
        writes: record.activity.writes,
        lost_ops: (record.oracles.violations().is_empty()).then(|| lost_ops(sim)),
        latency: record.recorder().series().latest(),
        latencies: (last.saturating_sub(BARS - 1)..=last)
            .map(latency_in)
            .collect(),
        outage_ticks: record
            .outages
            .as_ref()
            .map_or(0, |it| it.threshold_ticks.into()),
        notes,
        entries: entries.collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::simulate;

    #[test]
    fn latency_grows_while_a_client_waits_and_the_outage_has_one_entry() {
        let it = impact(&simulate("v=1&load=1&act=200.crash.0", 499));
        let (before, after) = it.latencies.split_at(4);
        assert!(
            before
                .iter()
                .all(|ticks| (1..it.outage_ticks).contains(ticks))
        );
        assert!(after.is_sorted() && after[5] >= 290, "{after:?}");
        assert_eq!(it.entries.len(), 1);
        assert!(
            it.entries[0]
                .text
                .contains("Tick 200: R0 (primary) crashed.")
        );
    }
}
