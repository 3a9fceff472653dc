//! The results of both runs side by side, and the exit code.

use std::fmt;
use std::path::PathBuf;

use anyhow::Result;
use engine::explain::account::AccountLine;
use engine::vsr::ReplicaSet;
use serde::Serialize;

use super::harness::Real;
use super::history::Phase;
use super::linearizability::CALLS_MAX;
use super::measure::Measurements;
use super::plan::Plan;
use super::simulated::Simulated;
use crate::members::ids_text;

pub(crate) const EXIT_CODES: &str = "\
Exit codes:
  0    no acknowledged write was lost, and the history is linearizable, even if a replica stalled
  1    a write was lost, the history is not linearizable, replicas diverged, or an error occurred
  2    the URL is invalid, or needs something that only the simulator has
  3    unknown: a stall prevented the final read, or the linearizability checker gave up
  130  interrupted";

/// Lost writes beyond these are only counted.
const LOST_SHOWN_MAX: usize = 3;

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Verdict {
    Passed,
    Failed,
    Stalled,
    Inconclusive,
}

/// One column. Counts and latencies cover the requests of the fault phase.
#[derive(Serialize)]
struct Summary {
    new_view_after_ms: Option<u64>,
    final_view: u32,
    final_configuration: u8,
    final_members: ReplicaSet,
    longest_wait_ms: Option<u64>,
    latency_p50_ms: Option<u64>,
    replies: usize,
    acknowledged: usize,
    /// `None` if none is known to be lost, but the final read did not complete.
    lost: Option<usize>,
    /// `None` if the checker gave up.
    linearizable: Option<bool>,
    converged: bool,
    lost_writes: Vec<String>,
}

#[derive(Serialize)]
pub(crate) struct Report {
    link: String,
    verdict: Verdict,
    simulated: Summary,
    real: Summary,
    /// The outcomes in which the two runs differ. Times and counts always do.
    disagreements: Vec<String>,
    notes: Vec<String>,
    /// The simulator's account of its fault phase.
    account: Vec<AccountLine>,
    /// Where a run that did not pass has left its logs, history and data directories.
    directory: Option<PathBuf>,
}

impl Summary {
    fn new(plan: &Plan, measured: &Measurements) -> Self {
        let history = &measured.history;
        let calls = history.calls.iter().filter(|it| it.phase == Phase::Faults);
        let answered = calls
            .clone()
            .filter_map(|it| Some((it, it.response.as_ref()?)));
        let mut latencies: Vec<_> = answered
            .map(|(call, response)| response.at.micros - call.invoked.micros)
            .collect();
        latencies.sort_unstable();
        // A request without a reply is waited for until its client sends another, or the run ends.
        let waits = calls
            .clone()
            .filter(|it| it.response.is_none())
            .map(|call| {
                let mut later = history.in_group(call.group);
                let next = later
                    .find(|it| it.client == call.client && it.invoked.number > call.invoked.number);
                let end = next.map_or(measured.duration, |it| it.invoked.micros);
                end.saturating_sub(call.invoked.micros)
            });
        let (groups, retention) = (|| plan.partitions(), plan.run.retention());
        let lost_writes = Vec::from_iter(groups().flat_map(|it| history.lost_writes(it)));
        let is_read = groups().all(|it| history.next_final_read(it).is_none());
        let verdicts = Vec::from_iter(groups().map(|it| history.is_linearizable(it, retention)));
        let view = measured.view.max(plan.run.first_view());
        let millis = |micros: u64| (micros + 500) / 1_000;
        Self {
            new_view_after_ms: measured.new_view_after.map(millis),
            final_view: view.count(),
            final_configuration: view.configuration(),
            final_members: view.members(plan.run.cluster.replicas),
            longest_wait_ms: waits.chain(latencies.last().copied()).max().map(millis),
            latency_p50_ms: latencies.get(latencies.len() / 2).copied().map(millis),
            replies: latencies.len(),
            acknowledged: calls.filter(|it| it.is_acknowledged_write()).count(),
            lost: Some(lost_writes.len()).filter(|&count| count > 0 || is_read),
            linearizable: match verdicts.contains(&Some(false)) {
                true => Some(false),
                false => verdicts.iter().all(Option::is_some).then_some(true),
            },
            converged: measured.has_converged,
            lost_writes,
        }
    }

    fn verdict(&self) -> Verdict {
        if self.lost > Some(0) || self.linearizable == Some(false) {
            Verdict::Failed
        } else if !self.converged || self.lost.is_none() {
            Verdict::Stalled
        } else if self.linearizable.is_none() {
            Verdict::Inconclusive
        } else {
            Verdict::Passed
        }
    }

    /// The rows that have the same meaning in both columns, unless one is unknown.
    fn outcomes(&self) -> [(Option<bool>, &'static str); 3] {
        [
            (self.lost.map(|it| it > 0), "lost acknowledged writes"),
            (self.linearizable.map(|it| !it), "was not linearizable"),
            (Some(!self.converged), "did not converge"),
        ]
    }

    fn disagreements(&self, real: &Self) -> Vec<String> {
        let rows = self.outcomes().into_iter().zip(real.outcomes());
        let describe = |((simulated, what), (real, _))| match (simulated, real) {
            (Some(true), Some(false)) => Some(format!("only the simulated run {what}")),
            (Some(false), Some(true)) => Some(format!("only the real run {what}")),
            _ => None,
        };
        rows.filter_map(describe).collect()
    }

    fn cells(&self) -> [(&'static str, String); 11] {
        let time = |ms: Option<u64>| ms.map_or("-".to_owned(), |ms| format!("{ms} ms"));
        let yes_no = |it: bool| if it { "yes" } else { "no" }.to_owned();
        let unknown = || "unknown".to_owned();
        [
            ("new view after", time(self.new_view_after_ms)),
            ("final view", self.final_view.to_string()),
            ("final configuration", self.final_configuration.to_string()),
            ("final members", ids_text(self.final_members)),
            ("longest wait", time(self.longest_wait_ms)),
            ("latency p50", time(self.latency_p50_ms)),
            ("replies", self.replies.to_string()),
            ("acknowledged writes", self.acknowledged.to_string()),
            ("lost", self.lost.map_or_else(unknown, |it| it.to_string())),
            (
                "linearizable",
                self.linearizable.map_or_else(unknown, yes_no),
            ),
            ("converged", yes_no(self.converged)),
        ]
    }
}

impl Report {
    pub(crate) fn new(plan: &Plan, simulated: Simulated, real: Real) -> Result<Self> {
        let (summary, mut notes) = (Summary::new(plan, &real.measured), real.notes);
        let history = &real.measured.history;
        if plan
            .partitions()
            .any(|it| history.in_group(it).count() > CALLS_MAX)
        {
            notes.push(format!(
                "Linearizability was checked for the first {CALLS_MAX} requests of each topic partition."
            ));
        }
        notes.extend(simulated.notes);
        let mut verdict = summary.verdict();
        if real.has_diverged {
            verdict = Verdict::Failed;
            notes.push("Replicas that executed the same log have different states.".to_owned());
        }
        let mut directory = None;
        if verdict != Verdict::Passed {
            let lines: String = history.lines().map(|it| format!("{it}\n")).collect();
            std::fs::write(real.directory.path().join("history.jsonl"), lines)?;
            directory = Some(real.directory.keep());
        }
        let expected = Summary::new(plan, &simulated.measured);
        let mut disagreements = expected.disagreements(&summary);
        if simulated.has_violation && verdict == Verdict::Passed {
            disagreements.push("the simulated run violated an invariant".to_owned());
        }
        Ok(Self {
            link: plan.link.clone(),
            verdict,
            simulated: expected,
            real: summary,
            disagreements,
            notes,
            account: simulated.account,
            directory,
        })
    }

    pub(crate) fn exit_code(&self) -> u8 {
        match self.verdict {
            Verdict::Failed => 1,
            _ if self.real.lost.is_none() || self.real.linearizable.is_none() => 3,
            _ => 0,
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "{}\n\n{:<20} {:>10} {:>10}",
            self.link, "", "simulated", "real"
        )?;
        let rows = self.simulated.cells().into_iter().zip(self.real.cells());
        for ((label, simulated), (_, real)) in rows {
            writeln!(f, "{label:<20} {simulated:>10} {real:>10}")?;
        }
        writeln!(f)?;
        if !self.account.is_empty() {
            writeln!(f, "In the simulator, before healing:")?;
            for AccountLine { topic, text, .. } in &self.account {
                writeln!(f, "  {topic:<8} {text}")?;
            }
            writeln!(f)?;
        }
        for note in &self.notes {
            writeln!(f, "{note}")?;
        }
        for write in self.real.lost_writes.iter().take(LOST_SHOWN_MAX) {
            writeln!(f, "Lost: {write}.")?;
        }
        let verdict = match self.verdict {
            Verdict::Passed => {
                "Passed: no acknowledged write was lost, and the history is linearizable."
            }
            Verdict::Failed if self.real.lost > Some(0) => {
                "Failed: real processes lost acknowledged writes."
            }
            Verdict::Failed => "Failed: real processes gave inconsistent results.",
            Verdict::Stalled if self.exit_code() == 0 => {
                "Stalled: the healed cluster did not converge within --timeout. It lost no acknowledged write, and the history is linearizable."
            }
            Verdict::Stalled => {
                "Stalled: the healed cluster did not converge within --timeout. Whether it kept every acknowledged write is unknown."
            }
            Verdict::Inconclusive => "Inconclusive: the linearizability checker ran out of memory.",
        };
        writeln!(f, "{verdict}")?;
        if !self.disagreements.is_empty() {
            let all = self.disagreements.join("; ");
            writeln!(
                f,
                "The columns disagree: {all}. The verdict is that of the real run."
            )?;
        }
        match &self.directory {
            Some(path) => writeln!(f, "Logs, history and data: {}", path.display()),
            None => Ok(()),
        }
    }
}
