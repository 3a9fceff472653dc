//! `soak`: the slowest tier of tests, and the record of the commit on which it last passed.

use super::history;
use super::report::{self, Entry, Skips};
use super::steps::{STEPS, Step};
use crate::arguments::expect_end;
use crate::files;
use crate::process::stdout_of;
use crate::project::Project;
use anyhow::{Result, bail};
use fs_err as fs;
use lexopt::Parser;
use std::path::PathBuf;
use std::process::Command;

pub(crate) const HELP: &str = "\
cargo xtask soak

Runs the tests that are too slow for .ci/run. It fails if a test is skipped that .ci/allowed-skips
does not list. In a copy from a template or a ZIP, it skips the tests that need the git history, and
names them. `cargo xtask test STEP` runs one step.

  native-sweeps   the exhaustive models, and the sweeps of the engine, the CLI and vsr-node
  script-sweeps   the truth test and the other sweeps in Node
  page-sweeps     random input, every story in an embed, and every screen size and input device
  browser-sweeps  the golden hashes and embeds in Firefox and WebKit, and each earlier epoch in Firefox
  release-cli     build the optimised CLI, and install it into target/
  release-golden  its golden hashes
  counts          its instruction counts, which may not exceed the recorded ones by over 3%
  install         compile the CLI from a git URL, and follow the whole tutorial in a fresh clone
  windows         type-check the workspace and its tests for Windows
  workflows       actionlint on the GitHub workflows
  zsh             the manual's shell blocks in zsh, the shell of macOS
  epochs          build the sites of all earlier epochs
  hosting         those sites, the site generators, Trunk, and the npm package built from a git URL";

pub(crate) fn run(project: &Project, parser: Parser) -> Result<()> {
    expect_end(parser)?;
    super::run_and_report(&steps(), project, true)
}

/// Runs the soak, unless it has already passed on this commit and no file has changed.
pub(crate) fn require(project: &Project) -> Result<()> {
    if history::is_absent(project) {
        bail!(
            "a release needs the git history of the earlier ones: build it in a fork or a `git clone`"
        );
    }
    let passed = fs::read_to_string(record_path(project)).ok();
    if passed.is_some() && passed == clean_commit(project) {
        return Ok(());
    }
    eprintln!("the soak has not passed on these sources: running `cargo xtask soak` first");
    super::run_and_report(&steps(), project, true)
}

fn steps() -> Vec<&'static Step> {
    Vec::from_iter(STEPS.iter().filter(|step| step.is_selected_by("soak")))
}

/// Returns the checked-out commit, unless a file differs from it.
pub(super) fn clean_commit(project: &Project) -> Option<String> {
    // A download has no commit, even if it was unpacked in another repository.
    if !project.root().join(".git").exists() {
        return None;
    }
    let git = |arguments: [&str; 2]| {
        stdout_of(
            Command::new("git")
                .args(arguments)
                .current_dir(project.root()),
        )
    };
    git(["status", "--porcelain"]).filter(String::is_empty)?;
    git(["rev-parse", "HEAD"])
}

/// Records the result of a run that started on `commit`, if it included the whole soak.
pub(super) fn record(project: &Project, commit: Option<String>, entries: &[Entry]) -> Result<()> {
    let ran = |step: &&Step| entries.iter().any(|entry| entry.step.name == step.name);
    if !steps().iter().all(ran) {
        return Ok(());
    }
    let path = record_path(project);
    files::remove(&path)?;
    match commit.filter(|it| clean_commit(project).as_ref() == Some(it)) {
        Some(commit) if report::total(entries, Skips::Listed).failed == 0 => {
            Ok(fs::write(&path, commit)?)
        }
        _ => Ok(()),
    }
}

fn record_path(project: &Project) -> PathBuf {
    project.scratch().join("soak-passed")
}
