//! Running totals of a sweep, with the shortest URL for each kind of failure.

use std::collections::BTreeMap;
use std::time::Duration;

use engine::Totals;
use engine::oracle::Invariant;
use engine::run::VerdictKind;
use serde_json::json;

use crate::commands::sweep::breadth::{Configurations, Strategies, Suspensions};
use crate::commands::sweep::decisions::DecisionTotals;
use crate::commands::sweep::losses::PermittedLosses;
use crate::commands::sweep::resume_file::Row;
use crate::output::coverage::Coverage;
use crate::output::out;
use crate::output::report::{self, verdict_name};
use crate::output::summary::{self, counted, row};
use crate::runner;
use crate::seeds::Seeds;

/// A sweep proves little if more of its runs than this were too idle to check anything.
const VACUOUS_PERCENT_MAX: u64 = 1;

/// Totals over all finished seeds of a sweep.
#[derive(Default)]
pub(crate) struct Tally {
    pub(crate) seeds: u64,
    verdicts: BTreeMap<VerdictKind, u64>,
    totals: Totals,
    /// How often each invariant was checked, in the order of `Invariant::CHECKED`.
    checks: Vec<u64>,
    /// In how many seeds each was checked at all.
    seeds_checked: Vec<u64>,
    pub(super) strategies: Strategies,
    pub(super) configurations: Configurations,
    suspensions: Suspensions,
    losses: PermittedLosses,
    coverage: Coverage,
    decisions: DecisionTotals,
    findings: BTreeMap<FailureKind, Finding>,
}

/// A class of failure: the verdict, and the id of the violated invariant if there is one.
pub(crate) type FailureKind = (VerdictKind, String);

/// The seeds that failed in the same way.
struct Finding {
    seeds: u64,
    /// The seed with the shortest share link.
    shortest: Row,
}

/// How a sweep ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum End {
    Complete,
    /// Stopped by the time limit, `--fail-fast` or an error.
    Early,
    Interrupted,
}

/// Progress and timing of a sweep, for its final report.
pub(crate) struct SweepStats<'a> {
    pub(crate) seeds: &'a Seeds,
    /// Seeds loaded from the resume file.
    pub(crate) resumed: u64,
    pub(crate) took: Duration,
    pub(crate) end: End,
    /// Seeds that were still running when the sweep stopped.
    pub(crate) unfinished: &'a [u64],
    /// Whether to list every protocol decision, invariant and configuration.
    pub(crate) lists_coverage: bool,
}

impl Tally {
    /// Adds a finished seed. Returns whether it is the first failure of its kind.
    pub(crate) fn add_seed(&mut self, row: &Row) -> bool {
        self.seeds += 1;
        *self.verdicts.entry(row.verdict).or_default() += 1;
        self.totals = report::sum_totals([&self.totals, &row.totals].into_iter());
        self.checks
            .resize(self.checks.len().max(row.checks.len()), 0);
        self.seeds_checked.resize(self.checks.len(), 0);
        for (index, &count) in row.checks.iter().enumerate() {
            self.checks[index] += count;
            self.seeds_checked[index] += u64::from(count > 0);
        }
        self.suspensions.add(row);
        self.losses.add(row);
        self.coverage.add(&row.coverage);
        self.decisions.add(row.seed, &row.decisions);
        row.verdict != VerdictKind::Converged && self.record_failure(row)
    }

    fn record_failure(&mut self, row: &Row) -> bool {
        let finding = self
            .findings
            .entry(failure_kind(row))
            .or_insert_with(|| Finding {
                seeds: 0,
                shortest: row.clone(),
            });
        finding.seeds += 1;
        finding.shortest.keep_shorter(row);
        finding.seeds == 1
    }

    pub(crate) fn print(&self, stats: &SweepStats<'_>) {
        out::line(self.headline(stats.end));
        out::text(&report::totals_text(&self.totals));
        out::text(&report::counts_text(
            "compared",
            &by_invariant(&self.checks),
        ));
        out::text(&self.coverage.text());
        if stats.lists_coverage {
            out::text(&self.coverage_lists());
        } else {
            out::line(format_args!(
                "protocol coverage {}",
                self.decisions.summary()
            ));
        }
        for line in self.suspensions.lines() {
            out::line(format_args!("suspended         {line}"));
        }
        out::line(self.strategies.text());
        let seconds = stats.took.as_secs_f64();
        let now = u32::try_from(self.seeds - stats.resumed).unwrap_or(u32::MAX);
        let rate = f64::from(now) / seconds.max(1e-9);
        let before = match stats.resumed {
            0 => String::new(),
            resumed => format!(" and {resumed} before"),
        };
        out::line(format_args!(
            "{now} seeds in {seconds:.1} s, {rate:.1} a second{before}"
        ));
        let goal = stats.seeds.goal();
        let done = match goal {
            Some(all) => format!("{} of {all} seeds", self.seeds),
            None => counted(self.seeds, "seed", "seeds"),
        };
        match stats.end {
            End::Early if goal.is_some() => out::line(format_args!("ended early, with {done}")),
            End::Complete | End::Early => {}
            End::Interrupted => out::line(format_args!("interrupted, with {done}")),
        }
        if !stats.unfinished.is_empty() {
            let seeds: Vec<String> = stats.unfinished.iter().map(u64::to_string).collect();
            out::line(format_args!("begun and not finished: {}", seeds.join(", ")));
        }
        for (verdict, count) in self.named_verdicts() {
            out::line(format_args!("{verdict:<14} {count}"));
        }
        for (loss, link) in self.losses.lines() {
            out::line(format_args!("\npermitted loss: {loss}\n  {link}"));
        }
        for (kind, finding) in self.findings_worst_last() {
            let (name, shortest) = (kind_name(kind), &finding.shortest);
            out::line(format_args!(
                "\nseed {}: {}",
                shortest.seed, shortest.explanation
            ));
            out::line(format_args!(
                "{name}: {} of {} seeds, the shortest link is that of seed {}: {}",
                finding.seeds, self.seeds, shortest.seed, shortest.link
            ));
        }
    }

    fn headline(&self, end: End) -> String {
        let seeds = counted(self.seeds, "seed", "seeds");
        headline(
            &self.verdicts,
            &seeds,
            self.seeds > 0 && self.exit_code(end) == 0,
        )
    }

    /// Failures come after expected stalls and vacuous runs, so that they stay on the screen.
    fn findings_worst_last(&self) -> Vec<(&FailureKind, &Finding)> {
        let mut findings = Vec::from_iter(&self.findings);
        findings.sort_by_key(|((verdict, _), _)| verdict.is_failure());
        findings
    }

    fn coverage_lists(&self) -> String {
        let heading = format!(
            "seeds in which each invariant was checked, of {}",
            self.seeds
        );
        self.decisions.text()
            + &report::counts_text(&heading, &by_invariant(&self.seeds_checked))
            + &self.configurations.text()
    }

    /// The short form of [`Tally::print`], for a terminal.
    pub(crate) fn summary(&self, stats: &SweepStats<'_>) -> String {
        let done = self.seeds;
        let goal = stats.seeds.goal();
        let of_goal = goal.map_or(String::new(), |all| format!(" of {all}"));
        let mut progress = format!("{done}{of_goal} in {:.1} s", stats.took.as_secs_f64());
        if stats.resumed > 0 {
            progress += &format!(", {} from the resume file", stats.resumed);
        }
        progress += match stats.end {
            End::Early if goal.is_some() => " (ended early)",
            End::Complete | End::Early => "",
            End::Interrupted => " (interrupted)",
        };
        let unfinished: Vec<_> = stats
            .unfinished
            .iter()
            .map(|seed| format!("seed {seed}"))
            .collect();
        let verdicts: Vec<_> = self
            .named_verdicts()
            .iter()
            .map(|(name, count)| format!("{count} {name}"))
            .collect();
        let mut coverage = format!(
            "{}, {}",
            self.decisions.summary(),
            self.configurations.summary()
        );
        let mut text = self.headline(stats.end) + "\n";
        let suspended = if stats.lists_coverage {
            text += &self.coverage_lists();
            String::from_iter(self.suspensions.lines().map(|it| row("suspended", &it)))
        } else {
            coverage += " (--coverage lists them)";
            row("suspended", &self.suspensions.summary())
        };
        text = text
            + &self.strategies.text()
            + &row("seeds", &progress)
            + &row("unfinished", &unfinished.join(", "))
            + &summary::counts(&Totals {
                // The losses have rows of their own, with their reasons.
                acked_ops_lost: 0,
                ..self.totals
            })
            + &suspended
            + &row("coverage", &coverage)
            + &row("verdicts", &verdicts.join(", "));
        for (loss, link) in self.losses.lines() {
            text += &(row("data loss", &loss) + &summary::replay(link));
        }
        for ((verdict, id), finding) in self.findings_worst_last() {
            let share = format!("in {} of {}", finding.seeds, counted(done, "seed", "seeds"));
            let shortest = &finding.shortest;
            let detail = match Invariant::CHECKED.iter().find(|known| known.id() == id) {
                Some(invariant) => format!("{} ({id}) {share}", invariant.name()),
                None => format!("{share}; seed {}: {}", shortest.seed, shortest.explanation),
            };
            if *verdict != VerdictKind::Running {
                text += &row(verdict_name(*verdict), &detail);
                text += &summary::replay(&shortest.link);
            }
        }
        text
    }

    pub(crate) fn print_json(&self, stats: &SweepStats<'_>) {
        let findings = self.findings.iter().map(|((verdict, invariant), finding)| {
            json!({
                "verdict": verdict_name(*verdict),
                "property": Some(invariant).filter(|invariant| !invariant.is_empty()),
                "seeds": finding.seeds,
                "seed": finding.shortest.seed.to_string(),
                "explanation": finding.shortest.explanation,
                "link": finding.shortest.link,
            })
        });
        let unfinished = stats.unfinished.iter().map(u64::to_string);
        out::line(json!({
            "seeds": self.seeds,
            "resumed": stats.resumed,
            "complete": stats.end == End::Complete,
            "interrupted": stats.end == End::Interrupted,
            "unfinished": unfinished.collect::<Vec<_>>(),
            "verdicts": self.named_verdicts(),
            "findings": findings.collect::<Vec<_>>(),
            "permitted_losses": self.losses.json(),
            "totals": report::totals_json(&self.totals),
            "checks": report::counts_json(&by_invariant(&self.checks)),
            "seeds_checked": report::counts_json(&by_invariant(&self.seeds_checked)),
            "suspensions": self.suspensions.json(),
            "strategies": self.strategies.json(),
            "configurations": self.configurations.json(),
            "coverage": self.coverage,
            "protocol_coverage": self.decisions.json(),
            "seconds": stats.took.as_secs_f64(),
        }));
    }

    fn named_verdicts(&self) -> BTreeMap<&'static str, u64> {
        let named = |(&verdict, &count): (&VerdictKind, &u64)| (verdict_name(verdict), count);
        self.verdicts.iter().map(named).collect()
    }

    /// Returns the exit code of the worst verdict.
    pub(crate) fn exit_code(&self, end: End) -> u8 {
        let of = |verdict: VerdictKind| self.verdicts.get(&verdict).copied().unwrap_or(0);
        if let Some(verdict) = worst_failure(&self.verdicts) {
            return runner::exit_code(verdict);
        }
        let has_no_results = self.seeds == 0 && end == End::Early;
        if has_no_results || of(VerdictKind::Vacuous) * 100 > self.seeds * VACUOUS_PERCENT_MAX {
            return runner::exit_code(VerdictKind::Vacuous);
        }
        0
    }
}

/// The first line of a report. `runs` counts the seeds or cases, such as "89 seeds".
pub(super) fn headline(
    verdicts: &BTreeMap<VerdictKind, u64>,
    runs: &str,
    is_conclusive: bool,
) -> String {
    let failures = verdicts.iter().filter(|(verdict, _)| verdict.is_failure());
    match failures.map(|(_, count)| count).sum::<u64>() {
        0 if is_conclusive => format!("No bugs found in {runs}."),
        0 => format!("Inconclusive: too little was tested in {runs}."),
        failed => format!("Failed in {failed} of {runs}."),
    }
}

/// The failure that decides the exit code, given how often each verdict occurred.
pub(super) fn worst_failure(verdicts: &BTreeMap<VerdictKind, u64>) -> Option<VerdictKind> {
    let worst_first = [
        VerdictKind::Violation,
        VerdictKind::EngineFault,
        VerdictKind::Stuck,
        VerdictKind::StoryStuck,
        VerdictKind::MemoryLimit,
    ];
    worst_first.into_iter().find(|it| verdicts.contains_key(it))
}

/// Labels counts that are in the order of `Invariant::CHECKED`.
fn by_invariant(counts: &[u64]) -> Vec<(&'static str, u64)> {
    let ids = Invariant::CHECKED.iter().map(|invariant| invariant.id());
    ids.zip(counts.iter().copied()).collect()
}

/// Classifies a failed seed. A violation's explanation starts with the invariant's id.
fn failure_kind(row: &Row) -> FailureKind {
    let invariant = match row.verdict {
        VerdictKind::Violation => row.explanation.split(':').next().unwrap_or_default(),
        _ => "",
    };
    (row.verdict, invariant.to_owned())
}

fn kind_name((verdict, invariant): &FailureKind) -> String {
    match invariant.as_str() {
        "" => verdict_name(*verdict).to_owned(),
        invariant => format!("{} of {invariant}", verdict_name(*verdict)),
    }
}

#[cfg(test)]
mod tests;
