//! Counts the CPU instructions of a few commands, a measure of engine speed that barely depends on the
//! machine. `cli/instructions.txt` holds the baseline, and the soak fails if a count has risen above it.

use crate::program;
use crate::project::Project;
use crate::setup::conda;
use anyhow::{Context, Result, bail};
use fs_err as fs;
use std::fmt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Installed only if there is none on PATH.
const VALGRIND_VERSION: &str = "3.27.1";

/// The runs are short because valgrind slows them down fifty times.
const RUNS: &[(&str, &str)] = &[
    ("iggy", "v=1&seed=211&load=1&slots=1048576&at=10000"),
    (
        "saturated",
        "v=1&seed=211&clients=8&load=1&slots=1048576&at=3000",
    ),
    (
        "heavy",
        "v=1&seed=211&replicas=7&clients=8&faults=heavy&load=1&slots=1048576&at=3000",
    ),
    ("idle", "v=1&seed=211&load=0&at=30000"),
    ("swarm", "v=1&seed=12&faults=swarm&at=3000"),
];

/// A run without an outage to prove, so that all that `--prove` adds is the replays that tell what happened.
const NARRATED: &str = "v=1&seed=211&clients=2&load=0.5&own-client=yes\
    &act=1000.crash.1_1500.send.c0.milk_2000.restart.1&at=6000";

/// Each does its work on one thread, since idle threads spin for a varying time.
const COMMANDS: &[(&str, &[&str])] = &[
    (
        "sweep",
        &["sweep", "--all", "--seeds", "1..=60", "--threads", "1"],
    ),
    ("rule", &["rule", "commit", "acks > replicas / 2"]),
];

/// The exit codes of a command that did all its work. One vacuous seed gives so short a sweep the second.
const FINISHED: [i32; 2] = [0, 3];

/// A count has changed if it differs from the baseline by more than both of these.
const CHANGE_PERCENT: u64 = 3;
const CHANGE_INSTRUCTIONS: u64 = 500_000;

const BLESS: &str = "`cargo xtask bench --count --bless`";

/// Counts the instructions of every case. A run has two: its simulation and, as `CASE-report`, those that `--json` adds
/// to tell what happened, explain its outages and prove a cause.
pub(crate) fn count(project: &Project) -> Result<Vec<(String, u64)>> {
    let valgrind = conda::find_or_install(project, "valgrind", VALGRIND_VERSION)?;
    let program = program::build_fastest(project)?;
    let count = |arguments: &[&str]| instructions(&valgrind, &program, arguments);
    let mut counts = Vec::new();
    for &(case, link) in RUNS {
        let simulation = count(&["replay", "--prove=off", "--link", link])?;
        let whole = count(&["replay", "--json", "--link", link])?;
        counts.push((case.to_owned(), simulation));
        counts.push((format!("{case}-report"), whole.saturating_sub(simulation)));
    }
    let simulation = count(&["replay", "--prove=off", "--link", NARRATED])?;
    let whole = count(&["replay", "--link", NARRATED])?;
    counts.push(("what-happened".to_owned(), whole.saturating_sub(simulation)));
    for &(case, arguments) in COMMANDS {
        counts.push((case.to_owned(), count(arguments)?));
    }
    Ok(counts)
}

fn instructions(valgrind: &Path, program: &Path, arguments: &[&str]) -> Result<u64> {
    let mut command = Command::new(valgrind);
    command.args(["--tool=callgrind", "--callgrind-out-file=/dev/null"]);
    command.arg(program).args(arguments);
    let output = command.stdin(Stdio::null()).output();
    let output = output.context("cannot start valgrind")?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    // A command that ended early would pass as a faster one.
    if !output
        .status
        .code()
        .is_some_and(|code| FINISHED.contains(&code))
    {
        let (words, status) = (arguments.join(" "), output.status);
        bail!("`workload-fuzz {words}` failed under valgrind ({status}): {stderr}");
    }
    let counted = stderr
        .lines()
        .find_map(|line| line.split_once("Collected : "));
    counted
        .and_then(|(_, count)| count.trim().parse().ok())
        .with_context(|| format!("valgrind counted nothing: {stderr}"))
}

/// One case's count beside its baseline. It displays as a line of the report.
pub(crate) struct Comparison {
    case: String,
    count: u64,
    baseline: Option<u64>,
}

impl Comparison {
    /// `baselines` has a line `CASE COUNT` for each case.
    fn new(case: &str, count: u64, baselines: &str) -> Self {
        let mut lines = baselines.lines().filter_map(|line| line.split_once(' '));
        let baseline = lines.find(|&(name, _)| name == case);
        Self {
            case: case.to_owned(),
            count,
            baseline: baseline.and_then(|(_, count)| count.parse().ok()),
        }
    }

    fn has_changed_from(&self, baseline: u64) -> bool {
        let change = self.count.abs_diff(baseline);
        change > CHANGE_INSTRUCTIONS && change * 100 > baseline * CHANGE_PERCENT
    }

    fn is_failure(&self) -> bool {
        self.baseline
            .is_none_or(|baseline| self.count > baseline && self.has_changed_from(baseline))
    }
}

impl fmt::Display for Comparison {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{:<16} {:>6} million instructions, ",
            self.case,
            self.count / 1_000_000
        )?;
        match self.baseline {
            None => write!(f, "no baseline"),
            Some(baseline) if self.has_changed_from(baseline) => {
                #[expect(clippy::cast_precision_loss, reason = "a share for people")]
                let percent = (self.count as f64 / baseline as f64 - 1.0) * 100.0;
                write!(f, "{percent:+.1}%")?;
                match self.is_failure() {
                    true => Ok(()),
                    false => write!(f, ": record the gain with {BLESS}"),
                }
            }
            Some(_) => write!(f, "as before"),
        }
    }
}

pub(crate) fn compare(project: &Project, counts: &[(String, u64)]) -> Result<Vec<Comparison>> {
    let path = baseline_path(project);
    let baselines = fs::read_to_string(&path)?;
    let compare = |(case, count): &(String, u64)| Comparison::new(case, *count, &baselines);
    Ok(counts.iter().map(compare).collect())
}

/// Fails if a count has risen, or has no baseline.
pub(crate) fn check(comparisons: &[Comparison]) -> Result<()> {
    let failed = comparisons.iter().filter(|it| it.is_failure());
    let lines: String = failed.map(|it| format!("{it}\n")).collect();
    if lines.is_empty() {
        return Ok(());
    }
    bail!(
        "these instruction counts have risen by over {CHANGE_PERCENT}%, or are not in cli/instructions.txt:\n{lines}\
         Make them faster, or record a new baseline with {BLESS} and give its reason in the commit message."
    )
}

/// Saves the counts as the new baseline.
pub(crate) fn bless(project: &Project, counts: &[(String, u64)]) -> Result<()> {
    let text: String = counts
        .iter()
        .map(|(case, count)| format!("{case} {count}\n"))
        .collect();
    Ok(fs::write(baseline_path(project), text)?)
}

fn baseline_path(project: &Project) -> PathBuf {
    project.root().join("cli/instructions.txt")
}

#[cfg(test)]
mod tests {
    use super::{Comparison, check};

    const BASELINES: &str = "idle-report 270000\nidle 100000000\ngarbled many\n";

    #[test]
    fn a_rise_of_over_three_percent_or_a_missing_baseline_fails() {
        for (case, count, fails, ending) in [
            (
                "idle",
                103_000_000,
                false,
                "103 million instructions, as before",
            ),
            ("idle", 103_000_001, true, "+3.0%"),
            (
                "idle",
                75_000_000,
                false,
                "-25.0%: record the gain with `cargo xtask bench --count --bless`",
            ),
            ("idle-report", 770_000, false, "as before"),
            ("idle-report", 770_001, true, "+185.2%"),
            ("sweep", 1, true, "no baseline"),
            ("garbled", 1, true, "no baseline"),
        ] {
            let comparison = Comparison::new(case, count, BASELINES);
            assert!(comparison.to_string().ends_with(ending), "{comparison}");
            assert_eq!(check(&[comparison]).is_err(), fails, "{case} {count}");
        }
    }

    #[test]
    fn the_failure_names_its_cases_and_asks_for_a_reason() {
        let comparisons = [("idle", 1), ("sweep", 1)]
            .map(|(case, count)| Comparison::new(case, count, BASELINES));
        let message = check(&comparisons).unwrap_err().to_string();
        assert!(
            message.contains("\nsweep ") && !message.contains("idle"),
            "{message}"
        );
        assert!(
            message.contains("its reason in the commit message"),
            "{message}"
        );
    }
}
