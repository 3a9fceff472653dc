//! The text report of `compare`: the main figures, most telling first, and then the details.

use engine::fuzz::compare::{Metric, Percentiles, Plan, Results, VariantSummary, duration_text};

use super::summary::counted;

const HISTOGRAM_BARS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
const HISTOGRAM_COLUMNS: u64 = 20;

/// `assumption` qualifies the main figures, so its lines follow them directly.
pub(crate) fn report(plan: &Plan, results: &Results, assumption: &[String]) -> String {
    let summaries = results.summaries();
    let finished: u32 = summaries.iter().map(|it| it.seeds).sum();
    let settings = match plan.settings.join(", ") {
        none if none.is_empty() => "default settings".to_owned(),
        settings => settings,
    };
    let mut text = format!(
        "{}\nScenario: {}; {settings}\n{} per variant, from seed {}; runs of {}\n",
        plan.title,
        plan.scenario,
        counted(plan.seeds.into(), "seed", "seeds"),
        plan.first_seed,
        duration_text(plan.ticks),
    );
    if finished < plan.runs {
        text += &format!("Only {finished} of {} runs finished.\n", plan.runs);
    }
    if finished == 0 {
        return text;
    }
    text += &main_figures(&summaries, results);
    if !assumption.is_empty() {
        text += &format!("\n{}\n", assumption.join("\n"));
    }
    text += &failover(&summaries, results);
    let header = |title| [title, "p50", "p90", "p99", "max"];
    text += &table(&header("Longest wait"), &summaries, |_, it| {
        percentile_cells(it.longest_wait_ticks)
    });
    text += &table(&header("Normal latency"), &summaries, |_, it| {
        percentile_cells(it.normal_latency_ticks)
    });
    text += &table(&header("Latency with outages"), &summaries, |_, it| {
        percentile_cells(it.latency_ticks)
    });
    text += &examples(&summaries, results);
    text += "\n";
    for note in plan
        .notes
        .iter()
        .cloned()
        .chain(summaries.iter().flat_map(notes))
    {
        text += &format!("{note}\n");
    }
    text + &format!(
        "An outage is a client's wait of more than {} for a reply (--threshold). Verdicts compare with the first variant, seed by seed.\n{}\n",
        duration_text(plan.outage_threshold_ticks.into()),
        plan.caveat.replace(". ", ".\n"),
    )
}

/// The leading result, and a table with a column per variant.
fn main_figures(summaries: &[VariantSummary], results: &Results) -> String {
    let table = results.table();
    let labels = summaries.iter().map(label);
    let mut rows = vec![Vec::from_iter([String::new()].into_iter().chain(labels))];
    for row in &table.rows {
        let cells = row.cells.iter().map(|it| match it.note.as_str() {
            "" => it.text.clone(),
            note => format!("{} ({note})", it.text),
        });
        rows.push([row.label.to_owned()].into_iter().chain(cells).collect());
    }
    match table.headline.as_str() {
        "" => align(&rows),
        headline => format!("\n{headline}\n{}", align(&rows)),
    }
}

fn failover(summaries: &[VariantSummary], results: &Results) -> String {
    if summaries.iter().all(|it| it.failover_ticks.is_none()) {
        return "\nFailover: none was measured in these runs\n".into();
    }
    let points = results.points(Metric::Failover);
    let slowest = points.iter().flatten().filter_map(|it| it.value).max();
    let slowest = u64::from(slowest.unwrap_or(0));
    let scale = format!("0 to {}", duration_text(slowest));
    let header = ["Failover", "p50", "p90", "p99", "max", "runs", &scale];
    let totals = table(&header, summaries, |index, it| {
        let mut counts = [0; HISTOGRAM_COLUMNS as usize];
        for ticks in points[index].iter().filter_map(|point| point.value) {
            counts[(u64::from(ticks) * HISTOGRAM_COLUMNS / (slowest + 1)) as usize] += 1;
        }
        let most = counts.into_iter().max().unwrap_or(0);
        let bar = |count: usize| match count {
            0 => '·',
            _ => HISTOGRAM_BARS[(count * HISTOGRAM_BARS.len()).div_ceil(most) - 1],
        };
        let mut cells = percentile_cells(it.failover_ticks);
        cells.extend([
            it.failover_ticks.map_or(0, |it| it.count).to_string(),
            counts.into_iter().map(bar).collect(),
        ]);
        cells
    });
    let header = ["Mean failover", "detection", "view change", "client retry"];
    let mean = |it: Percentiles| duration_text((it.sum + it.count / 2) / it.count);
    totals
        + &table(&header, summaries, |_, it| {
            let phases = [
                it.detection_ticks,
                it.view_change_ticks,
                it.client_retry_ticks,
            ];
            phases.map(|phase| phase.map_or("-".into(), mean)).into()
        })
}

/// The link of each variant's worst run: one with a violation, or else the slowest.
fn examples(summaries: &[VariantSummary], results: &Results) -> String {
    let mut text = "\nThe worst run of each variant (--csv lists all):\n".to_owned();
    for (index, summary) in summaries.iter().enumerate() {
        let worst = results.figures(index).into_iter().max_by_key(|run| {
            let is_down = run.recovered == Some(false);
            let damage = (run.violations.len(), run.lost_ops, is_down);
            (
                damage,
                run.longest_outage_ticks,
                run.failover_ticks,
                run.longest_wait_ticks,
                run.latency_p99_ticks,
            )
        });
        if let Some(run) = worst {
            text += &format!("  {}: {}\n", summary.label, run.link);
        }
    }
    text
}

fn notes(summary: &VariantSummary) -> Vec<String> {
    let mut notes = Vec::new();
    let label = &summary.label;
    if !summary.detail.is_empty() {
        notes.push(format!("{label}: {}.", summary.detail));
    }
    if summary.unsafe_quorums {
        notes.push(format!(
            "{label}: unsafe. A replication quorum and a view change quorum can miss each other."
        ));
    }
    for (runs, what) in [
        (
            summary.runs_with_missed_actions,
            "an action could not be applied",
        ),
        (
            summary.retimed_runs,
            "the story's actions ran at their original ticks instead of on their triggers",
        ),
    ] {
        if runs > 0 {
            let runs = counted(runs.into(), "run", "runs");
            notes.push(format!("{label}: in {runs}, {what}."));
        }
    }
    notes
}

fn percentile_cells(percentiles: Option<Percentiles>) -> Vec<String> {
    let Some(it) = percentiles else {
        return vec!["-".to_owned(); 4];
    };
    let text = |ticks: Option<u32>| ticks.map_or("never".into(), |it| duration_text(it.into()));
    [it.p50, it.p90, it.p99, it.max].map(text).into()
}

fn label(summary: &VariantSummary) -> String {
    let mark = if summary.unsafe_quorums {
        " (unsafe)"
    } else {
        ""
    };
    format!("{}{mark}", summary.label)
}

/// A table with a row per variant.
fn table(
    header: &[&str],
    summaries: &[VariantSummary],
    cells: impl Fn(usize, &VariantSummary) -> Vec<String>,
) -> String {
    let mut rows = vec![header.iter().map(|&it| it.to_owned()).collect::<Vec<_>>()];
    for (index, summary) in summaries.iter().enumerate() {
        rows.push([vec![format!("  {}", label(summary))], cells(index, summary)].concat());
    }
    align(&rows)
}

/// Lays out a blank line and the rows. All columns but the first align right.
fn align(rows: &[Vec<String>]) -> String {
    let mut text = "\n".to_owned();
    for row in rows {
        for (column, cell) in row.iter().enumerate() {
            let width = rows.iter().map(|row| row[column].chars().count()).max();
            let width = width.unwrap_or(0);
            text += &match column {
                0 => format!("{cell:width$}"),
                _ => format!("  {cell:>width$}"),
            };
        }
        text += "\n";
    }
    text
}
