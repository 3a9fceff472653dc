//! `bench`: measures ticks per second natively and in Chromium, and the page's size.
//!
//! The native binary defines the cases and times itself. `web/tools/bench.mjs` repeats them in the
//! browser and measures `dist/`. A slow result never fails the command.

use crate::against;
use crate::arguments::usage_error;
use crate::counts;
use crate::process;
use crate::program;
use crate::project::Project;
use crate::setup::{self, Needs};
use crate::site::{self, Profile};
use crate::table::native_output;
use anyhow::{Context, Result, bail, ensure};
use lexopt::{Arg::Long, Parser, ValueExt};
use std::ops::RangeInclusive;

pub(crate) const HELP: &str = "\
cargo xtask bench [--json]
cargo xtask bench --against COMMIT|PROGRAM
cargo xtask bench --count [--bless]
cargo xtask bench --single-runs [--json]

Measures simulation speed natively and in Chromium, the page's frame and seek times, its load time
and its gzipped size. It also times single runs against one-seed sweeps, which report nothing of a run;
--single-runs does only that.

  --json     print JSON Lines instead of a table
  --against  alternate with the workload-fuzz of another commit (built once), or with any program that
             takes the same flags, and print the speed ratio; for a commit in engine/epochs.txt, in
             Chromium too
  --count    count the instructions of a few runs, a sweep and a rule's check with valgrind, and compare
             with cli/instructions.txt; the soak fails on a rise of over 3%
  --bless    update that file; give the reason in the commit message";

/// Single runs as (name, flags, seeds).
const SINGLE_RUNS: [(&str, &str, RangeInclusive<u32>); 2] = [
    ("swarm", "--faults swarm", 1..=12),
    (
        "iggy",
        "--ticks 4000 --crash-prob 0.02 --restart-prob 0.08 --crash-primary",
        211..=211,
    ),
];

pub(crate) fn run(project: &Project, mut parser: Parser) -> Result<()> {
    let (mut is_json, mut only_single_runs) = (false, false);
    let (mut counts, mut bless) = (false, false);
    let mut other = None;
    while let Some(argument) = parser.next()? {
        match argument {
            Long("json") => is_json = true,
            Long("single-runs") => only_single_runs = true,
            Long("against") => other = Some(parser.value()?.string()?),
            Long("count") => counts = true,
            Long("bless") => bless = true,
            _ => bail!(argument.unexpected()),
        }
    }
    ensure!(counts || !bless, usage_error("--bless requires --count"));
    if let Some(other) = other {
        return against::run(project, &other);
    }
    if counts {
        return count(project, bless);
    }
    if only_single_runs {
        return time_single_runs(project, is_json);
    }
    let tools = setup::prepare(project, Needs::PAGE_AND_BROWSER)?;
    site::build(project, &tools, Profile::Release)?;
    let native = native_output(project, "bench")?;
    let mut command = tools.node(project);
    command.arg("web/tools/bench.mjs").arg(native);
    if is_json {
        command.arg("--json");
    }
    process::run("the benchmark", &mut command)?;
    time_single_runs(project, is_json)
}

/// Measures what a single run pays for its report, by alternating it with a sweep of the same seed.
fn time_single_runs(project: &Project, is_json: bool) -> Result<()> {
    let program = program::build_current(project)?;
    for (case, flags, seeds) in SINGLE_RUNS {
        let time = |command: &str| {
            let words = |seed: u32| {
                let line = format!("{command} {flags}").replace("SEED", &seed.to_string());
                line.split(' ').map(str::to_owned).collect()
            };
            against::time(&program, &Vec::from_iter(seeds.clone().map(words)))?
                .with_context(|| format!("workload-fuzz rejects `{command} {flags}`"))
        };
        let (mut singles, mut sweeps) = (Vec::new(), Vec::new());
        for _ in 0..against::ROUNDS {
            singles.push(time("--seed SEED")?);
            sweeps.push(time("sweep --seeds SEED..=SEED")?);
        }
        let (single, sweep) = (against::median(singles), against::median(sweeps));
        let ratio = single / sweep;
        if is_json {
            println!(
                r#"{{"single_runs":"{case}","seconds":{single},"sweep_seconds":{sweep},"ratio":{ratio}}}"#
            );
        } else {
            println!(
                "{case:<6} single runs {single:.3} s, one-seed sweeps {sweep:.3} s: {ratio:.2} times as long"
            );
        }
    }
    Ok(())
}

fn count(project: &Project, bless: bool) -> Result<()> {
    let counted = counts::count(project)?;
    for line in counts::compare(project, &counted)? {
        println!("{line}");
    }
    if bless {
        counts::bless(project, &counted)?;
    }
    Ok(())
}
