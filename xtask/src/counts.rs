//! Counts the CPU instructions of a few runs, a measure of engine speed that barely depends on the
//! machine. `cli/instructions.txt` holds the baseline. A higher count never fails the command.

use crate::failure::Failure;
use crate::files::io_failure;
use crate::process::stdout_of;
use crate::program;
use crate::project::Project;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// The runs are short because valgrind slows them down fifty times.
const CASES: &[(&str, &str)] = &[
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

/// Smaller changes from the baseline are treated as noise.
const NOISE_PERCENT: f64 = 5.0;
const NOISE_INSTRUCTIONS: u64 = 500_000;

/// Counts the instructions of every case: of its simulation and, as `CASE-report`, those that `--json` adds to explain its
/// outages and prove a cause. Returns `None` if valgrind is not installed.
pub(crate) fn count(project: &Project) -> Result<Option<Vec<(String, u64)>>, Failure> {
    if stdout_of(Command::new("valgrind").arg("--version")).is_none() {
        return Ok(None);
    }
    let program = program::build_current(project)?;
    let mut counts = Vec::new();
    for &(case, link) in CASES {
        let simulation = instructions(&program, link, "--prove=off")?;
        let whole = instructions(&program, link, "--json")?;
        counts.push((case.to_owned(), simulation));
        counts.push((format!("{case}-report"), whole.saturating_sub(simulation)));
    }
    Ok(Some(counts))
}

fn instructions(program: &Path, link: &str, flag: &str) -> Result<u64, Failure> {
    let mut command = Command::new("valgrind");
    command.args(["--tool=callgrind", "--callgrind-out-file=/dev/null"]);
    command.arg(program).args(["replay", flag, "--link", link]);
    let output = command.stdin(Stdio::null()).output();
    let output =
        output.map_err(|error| Failure::work(format!("cannot start valgrind: {error}")))?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    let counted = stderr
        .lines()
        .find_map(|line| line.split_once("Collected : "));
    counted
        .and_then(|(_, count)| count.trim().parse().ok())
        .ok_or_else(|| Failure::work(format!("valgrind counted nothing: {stderr}")))
}

/// Compares the counts with the baseline, one line per case.
pub(crate) fn report(project: &Project, counts: &[(String, u64)]) -> Result<Vec<String>, Failure> {
    let path = baseline_path(project);
    let baseline = fs::read_to_string(&path).map_err(|error| io_failure("read", &path, &error))?;
    Ok(counts
        .iter()
        .map(|(case, count)| format_change(case, *count, &baseline))
        .collect())
}

fn format_change(case: &str, count: u64, baseline: &str) -> String {
    let mut lines = baseline.lines().filter_map(|line| line.split_once(' '));
    let before = lines.find_map(|(name, count)| (name == case).then(|| count.parse::<u64>()));
    let millions = |count: u64| count / 1_000_000;
    let Some(Ok(before)) = before else {
        return format!("{case:<16} {:>6} million instructions", millions(count));
    };
    #[expect(clippy::cast_precision_loss, reason = "a share for people")]
    let percent = (count as f64 / before as f64 - 1.0) * 100.0;
    let moved = if percent.abs() < NOISE_PERCENT || count.abs_diff(before) < NOISE_INSTRUCTIONS {
        "as before".to_owned()
    } else {
        format!("{percent:+.0} %: write it down with `cargo xtask bench --count --bless`")
    };
    format!(
        "{case:<16} {:>6} million instructions, {moved}",
        millions(count)
    )
}

/// Saves the counts as the new baseline.
pub(crate) fn bless(project: &Project, counts: &[(String, u64)]) -> Result<(), Failure> {
    let text: String = counts
        .iter()
        .map(|(case, count)| format!("{case} {count}\n"))
        .collect();
    let path = baseline_path(project);
    fs::write(&path, text).map_err(|error| io_failure("write", &path, &error))
}

fn baseline_path(project: &Project) -> PathBuf {
    project.root().join("cli/instructions.txt")
}

#[cfg(test)]
mod tests {
    use super::format_change;

    #[test]
    fn only_significant_changes_are_reported() {
        let baseline = "idle 100000000\nheavy 200000000\n";
        assert_eq!(
            format_change("idle", 104_000_000, baseline),
            "idle                104 million instructions, as before"
        );
        assert!(format_change("heavy", 150_000_000, baseline).contains("-25 %"));
        assert!(format_change("new", 1_000_000, baseline).ends_with("1 million instructions"));
    }
}
