//! `bench --against`: compares the speed of this build with another binary on the same runs. The
//! two alternate, so a temporary slowdown of the machine affects both, and the ratio within a round
//! is more reliable than either time.

use crate::epochs;
use crate::process;
use crate::program;
use crate::project::Project;
use crate::setup::{self, Needs};
use crate::site::{self, Profile};
use anyhow::{Context, Result};
use std::fmt::Write as _;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Instant;

/// Number of times each binary runs each case.
pub(crate) const ROUNDS: usize = 7;

/// The exit code of a binary that does not support the given arguments.
const USAGE_ERROR: i32 = 2;

/// Benchmarks as (name, share link, seeds). Each seed replaces `{}` in the link.
const CASES: &[(&str, &str, &[u32])] = &[
    ("iggy", "v=1&seed={}&load=1&slots=1048576&at=100000", &[211]),
    (
        "saturated",
        "v=1&seed={}&clients=8&load=1&slots=1048576&at=100000",
        &[211],
    ),
    (
        "heavy",
        "v=1&seed={}&replicas=7&clients=8&faults=heavy&load=1&slots=1048576&at=50000",
        &[211],
    ),
    // Idle ticks are so cheap that a shorter run would mostly time process start-up.
    ("idle", "v=1&seed={}&load=0&at=1000000", &[211, 212]),
    (
        "swarm",
        "v=1&seed={}&faults=swarm&at=10000",
        &[1, 2, 3, 4, 5, 6, 7, 8, 9, 10],
    ),
];

/// Fallback arguments that Apache Iggy's simulator also accepts.
const FALLBACK_ARGUMENTS: &[&str] = &["--seed", "211", "--ticks", "100000"];

pub(crate) fn run(project: &Project, named: &str) -> Result<()> {
    let (ours, other) = (
        program::build_current(project)?,
        program::resolve(project, named)?,
    );
    println!(
        "{:<12} {:>10} {:>10}   times as fast, median of {ROUNDS} (lowest to highest)",
        "whole runs", "this s", "other s"
    );
    let mut needs_fallback = false;
    for &(case, link, seeds) in CASES {
        let lines: Vec<Vec<String>> = seeds
            .iter()
            .map(|seed| {
                let link = link.replace("{}", &seed.to_string());
                ["replay", "--json", "--link", &link]
                    .map(str::to_owned)
                    .into()
            })
            .collect();
        match compare(&ours, &other, &lines)? {
            Some(rounds) => println!("{}", format_row(case, &rounds)),
            None => needs_fallback = true,
        }
    }
    let line: Vec<String> = FALLBACK_ARGUMENTS
        .iter()
        .map(|&word| word.to_owned())
        .collect();
    if needs_fallback && let Some(rounds) = compare(&ours, &other, &[line])? {
        println!("{}", format_row(&FALLBACK_ARGUMENTS.join(" "), &rounds));
    }
    if let Some(commit) = program::resolve_commit(project, named)
        && let Some(site) = epochs::site_of(project, &commit)?
    {
        return in_chromium(project, &site);
    }
    Ok(())
}

/// Compares the wasm engine with that of another built site, on the same runs.
fn in_chromium(project: &Project, other: &Path) -> Result<()> {
    let tools = setup::prepare(project, Needs::PAGE_AND_BROWSER)?;
    site::build(project, &tools, Profile::Release)?;
    let mut command = tools.node(project);
    command.arg("web/tools/against.mjs").arg(other);
    for (case, link, seeds) in CASES {
        let links: Vec<_> = seeds
            .iter()
            .map(|seed| link.replace("{}", &seed.to_string()))
            .collect();
        command.arg(format!("{case} {}", links.join(" ")));
    }
    process::run("the benchmark in Chromium", &mut command)
}

/// Returns both binaries' seconds for each round, or `None` if either rejects the arguments.
fn compare(ours: &Path, other: &Path, lines: &[Vec<String>]) -> Result<Option<Vec<[f64; 2]>>> {
    let mut rounds = Vec::new();
    for round in 0..ROUNDS {
        let mut took = [0.0; 2];
        // Alternate the order, since the second binary benefits from warm caches.
        let order = if round % 2 == 0 { [0, 1] } else { [1, 0] };
        for side in order {
            match time([ours, other][side], lines)? {
                Some(seconds) => took[side] = seconds,
                None => return Ok(None),
            }
        }
        rounds.push(took);
    }
    Ok(Some(rounds))
}

pub(crate) fn time(program: &Path, lines: &[Vec<String>]) -> Result<Option<f64>> {
    let started = Instant::now();
    for line in lines {
        let mut command = Command::new(program);
        command.args(line).stdin(Stdio::null());
        command.stdout(Stdio::null()).stderr(Stdio::null());
        let status = command
            .status()
            .with_context(|| format!("cannot start {}", program.display()))?;
        if status.code() == Some(USAGE_ERROR) {
            return Ok(None);
        }
    }
    Ok(Some(started.elapsed().as_secs_f64()))
}

fn format_row(case: &str, rounds: &[[f64; 2]]) -> String {
    let side = |side: usize| median(rounds.iter().map(|took| took[side]).collect());
    let mut ratios: Vec<f64> = rounds.iter().map(|[ours, other]| other / ours).collect();
    ratios.sort_by(f64::total_cmp);
    let (lowest, highest) = (ratios[0], ratios[ratios.len() - 1]);
    let mut text = format!("{case:<12} {:>10.3} {:>10.3}", side(0), side(1));
    let _ = write!(
        text,
        "   {:.2} ({lowest:.2} to {highest:.2})",
        median(ratios)
    );
    text
}

pub(crate) fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn row_shows_median_ratio_and_range() {
        let rounds = [[1.0, 2.0], [2.0, 4.2], [1.0, 1.9]];
        let row = format_row("idle", &rounds);
        assert_eq!(
            row,
            "idle              1.000      2.000   2.00 (1.90 to 2.10)"
        );
    }
}
