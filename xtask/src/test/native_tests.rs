//! Builds and runs the Rust tests, in the parts that the tiers need.

use super::node_tests::check_tally;
use super::steps::Outcome;
use crate::cargo;
use crate::failure::Failure;
use crate::process::{run, run_reading};
use crate::program;
use crate::project::Project;
use crate::setup::ToolPaths;
use crate::tally::Tally;
use std::path::{Path, PathBuf};
use std::process::Command;

pub(super) const PROFILE: &str = "--profile=ci";

/// Every step selects these packages, so that all share one build of the engine. The others have
/// no tests, and are slow to compile.
const PACKAGES: [&str; 4] = ["-pengine", "-pcli", "-pvsr-node", "-pxtask"];

/// In the names of the tests that only the soak runs. They are `#[ignore]`d as well.
const SOAK_TESTS: &str = "soak_";
/// The tests of installing the CLI, and of the tutorial.
const INSTALL_TESTS: &str = "installing::";
/// The tests of fuzzing, shrinking and search, which each play many runs.
const FUZZER_TESTS: &str = "fuzz::";
/// Cargo compiles the engine for each, at the same time.
const ENGINE_TARGETS: [&str; 2] = ["--lib", "--examples"];

/// The engine's unit tests and examples, except those of its fuzzers.
pub(super) fn engine(project: &Project, _: &ToolPaths) -> Outcome {
    let filter = ["--skip", SOAK_TESTS, "--skip", FUZZER_TESTS];
    cargo_test(project, &ENGINE_TARGETS, &filter)
}

pub(super) fn fuzzers(project: &Project, _: &ToolPaths) -> Outcome {
    let filter = [FUZZER_TESTS, "--skip", SOAK_TESTS];
    cargo_test(project, &ENGINE_TARGETS, &filter)
}

/// The tests of the CLI, `vsr-node`, xtask and the engine as a library.
pub(super) fn programs(project: &Project, _: &ToolPaths) -> Outcome {
    let filter = ["--skip", SOAK_TESTS];
    let mut tally = cargo_test(project, &["--bins", "--test=*"], &filter)?;
    tally += cargo_test(project, &["--doc"], &[])?;
    Ok(tally)
}

pub(super) fn install(project: &Project, _: &ToolPaths) -> Outcome {
    let filter = ["--ignored", INSTALL_TESTS];
    cargo_test(project, &["--test=suite"], &filter)
}

pub(super) fn soak(project: &Project, _: &ToolPaths) -> Outcome {
    let filter = ["--include-ignored", SOAK_TESTS, "--skip", INSTALL_TESTS];
    cargo_test(project, &["--lib", "--test=*"], &filter)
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
pub(super) fn build_cli(project: &Project) -> Result<PathBuf, Failure> {
    // An example brings in the features of the dev-dependencies, so the tests reuse this build.
    let targets = ["--bin=workload-fuzz", "--example=crash_primary"];
    run("building the CLI", cargo_in(project, "build").args(targets))?;
    Ok(program::path_in(&project.target().join("ci")))
}

fn cargo_in(project: &Project, subcommand: &str) -> Command {
    let mut command = cargo::in_workspace(project);
    command
        .args([subcommand, PROFILE, "--quiet"])
        .args(PACKAGES);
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
