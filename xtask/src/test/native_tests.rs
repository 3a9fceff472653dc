//! Builds and runs the Rust tests, in the parts that the tiers need.

use super::node_tests::check_tally;
use super::steps::Outcome;
use crate::cargo;
use crate::process::{run, run_reading};
use crate::program;
use crate::project::Project;
use crate::setup::ToolPaths;
use crate::tally::Tally;
use anyhow::Result;
use std::path::{Path, PathBuf};
use std::process::Command;

pub(super) const PROFILE: &str = "--profile=ci";

/// The programs are always selected together, so that they share one build of the engine. The other
/// packages have no tests, and are slow to compile.
const PACKAGES: [&str; 5] = ["-pvsr", "-pengine", "-pcli", "-pvsr-node", "-pxtask"];

/// In the names of the tests that only the soak runs. They are `#[ignore]`d as well.
pub(super) const SOAK_TESTS: &str = "soak_";
/// The tests of installing the CLI, and of the tutorial.
const INSTALL_TESTS: &str = "installing::";
/// The tests of fuzzing, shrinking and search, which each play many runs.
const FUZZER_TESTS: &str = "fuzz::";
/// In the names of the long loops that the quick tier leaves to `.ci/run`.
const CI_TESTS: &str = "::ci_";
const GOLDEN_TESTS: &str = "golden_tests::";
/// Every target with tests, but the doc tests and the unit tests of `vsr` and `engine`.
const PROGRAM_TARGETS: [&str; 3] = ["--bins", "--examples", "--test=*"];

/// The unit tests of `vsr` and `engine`, except those that `fuzzers` and `golden` run.
pub(super) fn engine(project: &Project, _: &ToolPaths) -> Outcome {
    let skipped = [SOAK_TESTS, FUZZER_TESTS, CI_TESTS, GOLDEN_TESTS].map(|name| ["--skip", name]);
    unit_tests(project, skipped.as_flattened())
}

pub(super) fn fuzzers(project: &Project, _: &ToolPaths) -> Outcome {
    unit_tests(project, &[FUZZER_TESTS, CI_TESTS, "--skip", SOAK_TESTS])
}

pub(super) fn golden(project: &Project) -> Outcome {
    unit_tests(project, &[GOLDEN_TESTS])
}

/// The tests of the CLI, `vsr-node`, xtask and the engine as a library.
pub(super) fn programs(project: &Project, _: &ToolPaths) -> Outcome {
    let mut tally = program_tests(project, &["--skip", SOAK_TESTS])?;
    tally += cargo_test(project, &["--doc"], &[])?;
    Ok(tally)
}

/// Selects no program, because cargo would then compile the engine a second time, as a library.
pub(super) fn unit_tests(project: &Project, filter: &[&str]) -> Outcome {
    let command = cargo_for(
        project,
        "test",
        &["-pvsr", "-pengine", "--features=encoding"],
    );
    run_tests(command, &["--lib"], filter)
}

pub(super) fn program_tests(project: &Project, filter: &[&str]) -> Outcome {
    cargo_test(project, &PROGRAM_TARGETS, filter)
}

pub(super) fn install(project: &Project, _: &ToolPaths) -> Outcome {
    let filter = ["--ignored", INSTALL_TESTS];
    cargo_test(project, &["--test=suite"], &filter)
}

pub(super) fn soak(project: &Project, _: &ToolPaths) -> Outcome {
    let filter = ["--include-ignored", SOAK_TESTS, "--skip", INSTALL_TESTS];
    let mut tally = unit_tests(project, &filter)?;
    tally += cargo_test(project, &["--test=*"], &filter)?;
    Ok(tally)
}

/// Repeats the tests that run documented commands, with `shell` in place of `sh`.
pub(super) fn in_shell(project: &Project, shell: &Path) -> Outcome {
    let tests = ["manual::", "shells::", "tutorial_commands", "a_real_shell"];
    let filter = [&tests[..], &["--skip", SOAK_TESTS]].concat();
    let mut command = cargo_in(project, "test");
    command.env("VSR_SHELL", shell);
    run_tests(command, &["--test=suite"], &filter)
}

/// Builds the CLI, and returns its path.
pub(super) fn build_cli(project: &Project) -> Result<PathBuf> {
    // An example brings in the features of the dev-dependencies, so the tests reuse this build.
    let targets = ["--bin=workload-fuzz", "--example=crash_primary"];
    run("building the CLI", cargo_in(project, "build").args(targets))?;
    Ok(program::path_in(&project.target().join("ci")))
}

fn cargo_in(project: &Project, subcommand: &str) -> Command {
    cargo_for(project, subcommand, &PACKAGES)
}

fn cargo_for(project: &Project, subcommand: &str, packages: &[&str]) -> Command {
    let mut command = cargo::in_workspace(project);
    command
        .args([subcommand, PROFILE, "--quiet"])
        .args(packages);
    command.arg("--target-dir").arg(project.target());
    command
}

fn cargo_test(project: &Project, targets: &[&str], filter: &[&str]) -> Outcome {
    run_tests(cargo_in(project, "test"), targets, filter)
}

fn run_tests(mut command: Command, targets: &[&str], filter: &[&str]) -> Outcome {
    command.arg("--no-fail-fast").args(targets);
    // Only this format names the ignored tests.
    command.args(["--", "--format=pretty"]).args(filter);
    let mut tally = Tally::default();
    let outcome = run_reading("cargo test", &mut command, |line| {
        if !line.ends_with(" ... ok") {
            println!("{line}");
        }
        tally += Tally::parse_cargo_line(line).unwrap_or_default();
    });
    check_tally(outcome, tally)
}
