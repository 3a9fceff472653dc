//! `test`: runs every check and test in parallel, and ends with a report even if some fail.

pub(crate) mod history;
mod native_tests;
mod node_tests;
mod only;
mod portability;
mod report;
mod schedule;
pub(crate) mod soak;
mod steps;

use crate::arguments::usage_error;
use crate::process::{format_duration, run_captured};
use crate::project::Project;
use crate::setup::{self, Needs};
use crate::tally::Tally;
use anyhow::{Context, Result, bail, ensure};
use lexopt::{Arg::Long, Arg::Value, Parser, ValueExt};
use report::{Ending, Entry, Skips};
use std::env;
use std::process::Command;
use std::sync::OnceLock;
use std::time::{Duration, Instant};
use steps::{BROWSER_SETUP, Outcome, SETUP, STEPS, Step};

pub(crate) const HELP: &str = "\
cargo xtask test [STEP...] [--strict]
cargo xtask test --only NAME

Installs missing tools (as root, also browsers through apt), and runs the named steps or tiers.

`quick`, the default:

  format      cargo fmt --check           engine    the engine's unit tests
  tidy        layering and conventions    golden    golden hashes on every platform
  types       tsc over the JSDoc types    journeys  what most visitors do, in Chromium
  quick-site  update dist/; a changed engine is built incrementally, and runs more slowly

`ci`, which .ci/run runs, adds:

  site     dist/, optimised               cli       build the CLI into target/ci/
  lints    clippy, warnings denied        programs  the CLI, vsr-node, xtask and the library
  weblint  Biome's lints and formatting   script    JavaScript tests in Node
  docs     cargo doc, warnings denied     stories   each with its rules enabled and disabled
  fuzzers         the engine's unit tests of fuzzing, shrinking and search, and its long loops
  page            the other tests of the page, in Chromium
  other-browsers  a journey in Firefox, and one in WebKit
  newest-epoch    build the site of the previous epoch
  package         release files, the npm package, and URLs of that epoch

`cargo xtask soak --help` lists the third tier, and `all` runs all three.

Groups: `native` is engine, fuzzers and programs, `browser` is journeys and page, and `build` is
site, cli and epochs. `packaging` is site, release-cli, release-golden, counts, epochs, install and
hosting. `product` is `ci` without newest-epoch and package.

Steps that use the site test what was last built, so add `site` or `quick-site` after a change.
Both skip what is up to date.

Steps run in parallel, and each prints its output when it ends. A failure stops only the steps that
need its result. Without a browser, the steps that need none still run, and the command fails.
No test is retried. The last line is `N passed, N failed, N skipped`.

  --only NAME  run the tests with NAME in their Rust name, JavaScript title or JavaScript file's
               path, after updating only the builds that they need
  --strict     fail if a test is skipped that .ci/allowed-skips does not list. In a copy from a
               template or a ZIP, the tests that need the git history may be skipped too";

pub(crate) fn run(project: &Project, mut parser: Parser) -> Result<()> {
    let (mut is_child, mut is_strict) = (false, false);
    let (mut only, mut names) = (None, Vec::new());
    while let Some(argument) = parser.next()? {
        match argument {
            Long("only") => only = Some(parser.value()?.string()?),
            Long("strict") => is_strict = true,
            // Runs one step on behalf of a parent process, which captures its output.
            Long("child") => is_child = true,
            Value(name) => names.push(name.string()?),
            _ => bail!(argument.unexpected()),
        }
    }
    if let Some(name) = only {
        if name.trim().is_empty() {
            return Err(usage_error("--only takes a part of a test's name"));
        }
        if is_strict || !names.is_empty() {
            return Err(usage_error("--only takes neither steps nor --strict"));
        }
        let tally = only::run(project, name.trim())?;
        println!("{tally}");
        ensure!(tally.failed == 0, "failed: {name}");
        return Ok(());
    }
    let steps = select_steps(&names)?;
    if is_child {
        println!("{}", tally_or_failure(run_in_process(steps[0], project)));
        return Ok(());
    }
    run_and_report(&steps, project, is_strict)
}

fn run_and_report(steps: &[&'static Step], project: &Project, is_strict: bool) -> Result<()> {
    let commit = soak::clean_commit(project);
    let skips = match is_strict {
        true if history::is_absent(project) => Skips::ListedOrNoHistory,
        true => Skips::Listed,
        false => Skips::Any,
    };
    let started = Instant::now();
    let entries = run_all(steps, project, started);
    soak::record(project, commit, &entries)?;
    report::print(&entries, started.elapsed(), skips)
}

fn select_steps(names: &[String]) -> Result<Vec<&'static Step>> {
    for name in names {
        if !STEPS.iter().any(|step| step.is_selected_by(name)) {
            return Err(usage_error(format!("unknown step `{name}`")));
        }
    }
    let is_chosen = |step: &&Step| match names {
        [] => step.is_selected_by("quick"),
        _ => names.iter().any(|name| step.is_selected_by(name)),
    };
    Ok(STEPS.iter().filter(is_chosen).collect())
}

fn run_all(steps: &[&'static Step], project: &Project, started: Instant) -> Vec<Entry> {
    let needs = steps
        .iter()
        .fold(Needs::default(), |needs, step| needs.union(step.needs));
    let set_up = |needs| match setup::prepare(project, needs) {
        Ok(_) => (Tally::default(), Ending::Ran),
        Err(failure) => {
            println!("{failure:#}");
            (
                Tally::ONE_FAILED,
                Ending::SetupFailed(format!("{failure:#}")),
            )
        }
    };
    run_steps(steps, started, |step| {
        if step.name == SETUP.name {
            set_up(needs.without_browsers())
        } else if step.name == BROWSER_SETUP.name {
            set_up(needs.browsers())
        } else if step.runs_alone || steps.len() == 1 {
            println!("\n== {}", step.name);
            (tally_or_failure(run_in_process(step, project)), Ending::Ran)
        } else {
            (tally_or_failure(run_in_child(step, project)), Ending::Ran)
        }
    })
}

/// Calls `run_step` with the set-up and with each step, unless something that it needs has failed.
fn run_steps(
    steps: &[&'static Step],
    started: Instant,
    run_step: impl Fn(&Step) -> (Tally, Ending) + Sync,
) -> Vec<Entry> {
    let needs_browser = steps.iter().any(|step| step.depends_on(&BROWSER_SETUP));
    let set_ups = [&SETUP]
        .into_iter()
        .chain(needs_browser.then_some(&BROWSER_SETUP));
    // Beside each step is the name of the failed step that makes its result unusable.
    let jobs: Vec<(&Step, OnceLock<&str>)> = set_ups
        .chain(steps.iter().copied())
        .map(|step| (step, OnceLock::new()))
        .collect();
    // One extra worker, because a release build ends in a long single-threaded link.
    schedule::run(
        &jobs,
        (schedule::cores() + 1).min(4),
        |(step, _), (other, _)| step.runs_alone || step.depends_on(other),
        |(step, broken_by)| {
            let start = started.elapsed();
            let mut inputs = jobs.iter().filter(|(other, _)| step.depends_on(other));
            let cause = inputs.find_map(|(_, cause)| cause.get().copied());
            let (tally, ending) = match cause {
                Some(cause) => {
                    let reason = format!("did not run, because {cause} failed");
                    (Tally::skip(step.name, &reason), Ending::Blocked)
                }
                None => run_step(step),
            };
            if let Some(cause) = cause.or((tally.failed > 0).then_some(step.name)) {
                broken_by.get_or_init(|| cause);
            }
            Entry {
                step,
                tally,
                ending,
                start,
                took: started.elapsed() - start,
            }
        },
    )
}

fn run_in_process(step: &Step, project: &Project) -> Outcome {
    (step.run)(project, &setup::prepare(project, step.needs)?)
}

/// Runs a step in a child process, so that its output does not interleave with other steps.
fn run_in_child(step: &Step, project: &Project) -> Outcome {
    let name = step.name;
    let log = project.scratch().join(format!("test-{name}.log"));
    println!("-- {name} started, logging to {}", log.display());
    let started = Instant::now();
    let program = env::current_exe().with_context(|| format!("cannot start {name}"))?;
    let (output, status) = run_captured(
        name,
        Command::new(program).args(["test", "--child", name]),
        &log,
        Duration::MAX,
    )?;
    println!(
        "\n== {name} ({})\n{output}",
        format_duration(started.elapsed())
    );
    status?;
    Tally::parse_summary(&output).with_context(|| format!("{name} reported no result"))
}

/// Prints a failure, and counts it as one failed test.
fn tally_or_failure(outcome: Outcome) -> Tally {
    outcome.unwrap_or_else(|failure| {
        println!("{failure:#}");
        Tally::ONE_FAILED
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn steps_run_in_table_order_and_unknown_names_are_rejected() {
        let names = ["browser", "build", "format"].map(str::to_owned);
        let steps = select_steps(&names).expect("all are steps");
        assert_eq!(
            steps.iter().map(|step| step.name).collect::<Vec<_>>(),
            ["format", "site", "epochs", "cli", "journeys", "page"]
        );
        assert!(select_steps(&["brwoser".to_owned()]).is_err());
    }

    fn selected(names: &str) -> Vec<&'static str> {
        let names: Vec<String> = names.split_whitespace().map(str::to_owned).collect();
        let steps = select_steps(&names);
        Vec::from_iter(steps.expect("all are steps").iter().map(|step| step.name))
    }

    /// Runs the default tier, in which only the step `broken` fails. Returns the report's error.
    fn error_with_broken(broken: &str) -> String {
        let steps = select_steps(&[]).expect("the default");
        let entries = run_steps(&steps, Instant::now(), |step| match step.name == broken {
            true => (Tally::ONE_FAILED, Ending::Ran),
            false => (Tally::ONE_PASSED, Ending::Ran),
        });
        let failure =
            report::print(&entries, Duration::ZERO, Skips::Any).expect_err("a step failed");
        failure.to_string()
    }

    #[test]
    fn a_failure_stops_only_the_steps_that_need_its_result() {
        for broken in [BROWSER_SETUP.name, "quick-site"] {
            let expected = format!("failed: {broken}; did not run: golden, journeys");
            assert_eq!(error_with_broken(broken), expected);
        }
        assert_eq!(error_with_broken("types"), "failed: types");
    }

    #[test]
    fn ci_includes_the_default_and_with_the_soak_runs_every_step() {
        let (_, arguments) = include_str!("../../../.ci/run")
            .split_once("exec cargo xtask test")
            .expect("a command");
        let names = arguments.trim().strip_suffix("--strict").expect("strict");
        assert!(selected("").iter().all(|it| selected(names).contains(it)));
        assert_eq!(selected(&format!("{names} soak")).len(), STEPS.len());
        assert_eq!(selected("all").len(), STEPS.len());
    }

    #[test]
    fn the_jobs_on_github_run_every_step_of_ci() {
        let lines = include_str!("../../../.github/workflows/test.yml").lines();
        let jobs = Vec::from_iter(lines.filter_map(|line| line.trim().strip_prefix("tests: ")));
        assert_eq!(selected(&jobs.join(" ")), selected("ci"));
    }

    #[test]
    fn the_help_of_its_tier_lists_each_step() {
        for step in &STEPS {
            let help = match step.tier {
                steps::Tier::Soak => soak::HELP,
                _ => HELP,
            };
            assert!(
                help.contains(&format!("  {}  ", step.name)),
                "{}",
                step.name
            );
        }
    }
}
