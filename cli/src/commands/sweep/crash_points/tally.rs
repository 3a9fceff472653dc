//! Counts the results of crash point cases, and formats them with the first case of each kind of failure.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use engine::fuzz::crash_points::{CaseResult, CrashPoints, DiskOperation, Scope};
use engine::run::VerdictKind;
use engine::scenario::Run;
use serde_json::{Value, json};

use crate::commands::sweep::totals::{End, headline, worst_failure};
use crate::output::report::verdict_name;
use crate::output::summary::{self, counted, row};
use crate::runner;

/// Describes the run and its crash points, before the cases start.
pub(super) fn header(run: &Run, scope: &Scope, points: &CrashPoints, is_full: bool) -> String {
    let operations = points.operations();
    let fsyncs = operations.iter().filter(|it| it.block.is_none()).count();
    let (first, last) = (scope.ticks.start(), *scope.ticks.end());
    let on = scope.replica.map(|it| format!(" on R{it}"));
    let listed = format!(
        "{} and {}{} in ticks {first} to {last}",
        counted((operations.len() - fsyncs) as u64, "write", "writes"),
        counted(fsyncs as u64, "fsync", "fsyncs"),
        on.unwrap_or_default()
    );
    let crashes = format!(
        "{}, {}",
        counted(points.point_count().into(), "crash point", "crash points"),
        match scope.together {
            true => "all replicas together",
            false => "one replica at a time",
        }
    );
    let mut text = summary::header(run, summary::url_defaults(run), last) + &row("disks", &listed);
    text.extend(operations.iter().filter(|_| is_full).map(operation_row));
    text + &row("crashes", &crashes) + "\n"
}

fn operation_row(operation: &DiskOperation) -> String {
    let points = [("before", operation.before), ("after", operation.after)];
    let points = points
        .into_iter()
        .filter_map(|(side, tick)| Some(format!("{side} it at tick {}", tick?)));
    let points = Vec::from_iter(points).join(", ");
    row("operation", &format!("{operation}: crash {points}"))
}

/// Cases that ended alike: their number, and the first.
struct Finding {
    cases: u64,
    first: CaseResult,
}

impl Finding {
    fn new(result: &CaseResult) -> Self {
        Self {
            cases: 0,
            first: result.clone(),
        }
    }

    fn add(&mut self, result: &CaseResult) {
        self.cases += 1;
        if result.case < self.first.case {
            self.first.clone_from(result);
        }
    }

    fn text(&self, label: &str, done: u32) -> String {
        let Self { cases, first } = self;
        let share = format!("in {cases} of {}", counted(done.into(), "case", "cases"));
        "\n".to_owned()
            + &row(label, &format!("{share}; {}", first.explanation))
            + &row(&format!("case {}", first.case), &first.description)
            + &summary::replay(&first.link)
    }

    fn json(&self) -> Value {
        let mut finding = json!(self.first);
        finding["cases"] = self.cases.into();
        finding
    }
}

#[derive(Default)]
pub(super) struct Tally {
    pub(super) cases: u32,
    /// Whether a case with a crash has finished.
    has_crashed: bool,
    /// Whether the run without a crash is vacuous.
    is_run_vacuous: bool,
    verdicts: BTreeMap<VerdictKind, u64>,
    /// By verdict and invariant, the cases that did not converge.
    findings: BTreeMap<(VerdictKind, Option<&'static str>), Finding>,
    /// The cases that lost an acknowledged op without failing.
    losses: Option<Finding>,
    /// Why those losses are permitted.
    loss_reasons: BTreeSet<&'static str>,
}

impl Tally {
    /// Adds a finished case. Returns whether it is the first finding of its kind.
    pub(super) fn add(&mut self, result: &CaseResult, loss_reason: Option<&'static str>) -> bool {
        self.cases += 1;
        self.has_crashed |= !result.replicas.is_empty();
        *self.verdicts.entry(result.verdict).or_default() += 1;
        self.is_run_vacuous |= result.case == 0 && result.verdict == VerdictKind::Vacuous;
        if result.lost_acknowledged {
            self.loss_reasons.extend(loss_reason);
            self.losses
                .get_or_insert_with(|| Finding::new(result))
                .add(result);
        }
        if result.verdict == VerdictKind::Converged {
            return false;
        }
        let finding = self.findings.entry((result.verdict, result.property));
        let finding = finding.or_insert_with(|| Finding::new(result));
        finding.add(result);
        finding.cases == 1
    }

    pub(super) fn text(&self, points: &CrashPoints, end: End, took: Duration) -> String {
        let (done, all, seconds) = (self.cases, points.case_count(), took.as_secs_f64());
        let end = match end {
            End::Complete => "",
            End::Early => " (ended early)",
            End::Interrupted => " (interrupted)",
        };
        let verdicts = self.verdicts.iter();
        let verdicts = verdicts.map(|(&kind, count)| format!("{count} {}", verdict_name(kind)));
        let cases = counted(done.into(), "case", "cases");
        let mut text = headline(&self.verdicts, &cases, self.exit_code() == 0)
            + "\n"
            + &row("cases", &format!("{done} of {all} in {seconds:.1} s{end}"))
            + &row("verdicts", &Vec::from_iter(verdicts).join(", "));
        text.extend(
            self.losses
                .iter()
                .map(|losses| losses.text("data lost", done)),
        );
        text.extend(
            self.loss_reasons
                .iter()
                .map(|reason| row("permitted", reason)),
        );
        // Failures come last, so that they stay on the screen.
        let mut findings = Vec::from_iter(self.findings.values());
        findings.sort_by_key(|finding| finding.first.verdict.is_failure());
        for finding in findings {
            text += &finding.text(verdict_name(finding.first.verdict), done);
        }
        text
    }

    pub(super) fn json(&self, points: &CrashPoints, end: End, took: Duration) -> Value {
        let findings = self.findings.values().map(Finding::json);
        json!({
            "cases": self.cases,
            "cases_listed": points.case_count(),
            "crash_points": points.point_count(),
            "operations": points.operations(),
            "complete": end == End::Complete,
            "interrupted": end == End::Interrupted,
            "verdicts": self.verdicts,
            "findings": Vec::from_iter(findings),
            "losses": self.losses.as_ref().map(Finding::json),
            "seconds": took.as_secs_f64(),
        })
    }

    /// The exit code of the worst verdict. Only the run without a crash can make the sweep vacuous.
    pub(super) fn exit_code(&self) -> u8 {
        let is_vacuous = !self.has_crashed || self.is_run_vacuous;
        let vacuous = is_vacuous.then_some(VerdictKind::Vacuous);
        let worst = worst_failure(&self.verdicts).or(vacuous);
        worst.map_or(0, runner::exit_code)
    }
}
