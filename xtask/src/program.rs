//! Builds the `workload-fuzz` binary of this checkout or of another commit.

use crate::arguments::usage_error;
use crate::cache;
use crate::cargo;
use crate::process::{self, stdout_of};
use crate::project::Project;
use crate::setup;
use anyhow::{Context, Result, anyhow};
use fs_err as fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const NAME: &str = "workload-fuzz";

/// The binary's path in `folder`, with `.exe` on Windows.
pub(crate) fn path_in(folder: &Path) -> PathBuf {
    folder
        .join(NAME)
        .with_extension(std::env::consts::EXE_EXTENSION)
}

/// Builds this checkout's binary and returns its path.
pub(crate) fn build_current(project: &Project) -> Result<PathBuf> {
    build_with_profile(project, "release")
}

/// Like [`build_current`], with fat LTO. The binary is faster, and its instruction counts do not depend on how the
/// compiler happens to split the engine into codegen units.
pub(crate) fn build_fastest(project: &Project) -> Result<PathBuf> {
    build_with_profile(project, "release-lto")
}

fn build_with_profile(project: &Project, profile: &str) -> Result<PathBuf> {
    let mut command = cargo::in_workspace(project);
    command.args(["build", "--quiet", "--profile", profile, "--package", "cli"]);
    command.args(["--message-format=json-render-diagnostics"]);
    let output = command.stderr(std::process::Stdio::inherit()).output();
    let output = output.context("cannot start cargo")?;
    let text = String::from_utf8_lossy(&output.stdout);
    // Take the path from cargo's output, since the user's settings may move the target folder.
    let mut paths = text
        .lines()
        .filter_map(|line| line.split_once("\"executable\":\""));
    let path = paths.find_map(|(_, rest)| rest.split_once('"'));
    match path {
        Some((path, _)) if output.status.success() => Ok(PathBuf::from(path.replace("\\\\", "\\"))),
        _ => Err(anyhow!("{NAME} could not be built")),
    }
}

/// Resolves `named`, a file or a commit, to a binary. A commit's binary is built once and cached.
pub(crate) fn resolve(project: &Project, named: &str) -> Result<PathBuf> {
    let path = Path::new(named);
    if path.is_file() {
        return Ok(fs::canonicalize(path)?);
    }
    let Some(commit) = resolve_commit(project, named) else {
        return Err(usage_error(format!(
            "`{named}` is neither a program nor a commit of this repository"
        )));
    };
    let is_good = |folder: &Path| path_in(folder).is_file();
    let folder = cache::folder("programs", &commit, is_good, |source| {
        build(project, &commit, source)
    })?;
    Ok(path_in(&folder))
}

/// The full hash of a git revision.
pub(crate) fn resolve_commit(project: &Project, named: &str) -> Option<String> {
    let mut git = Command::new("git");
    git.args(["rev-parse", "--verify", "--quiet", "--end-of-options"]);
    git.arg(format!("{named}^{{commit}}"))
        .current_dir(project.root());
    stdout_of(&mut git)
}

fn build(project: &Project, commit: &str, source: &Path) -> Result<PathBuf> {
    export(project, commit, source)?;
    let mut command = cargo::isolated(source);
    command.args(["build", "--release", "--package", "cli"]);
    // Use the toolchain that the commit's own toolchain file pins.
    command.env_remove("RUSTUP_TOOLCHAIN");
    let log = project.scratch().join("other-program.log");
    process::run_logged(&format!("building {NAME} of {commit}"), &mut command, &log)?;
    let kept = source.join("kept");
    fs::create_dir_all(&kept)?;
    fs::copy(path_in(&source.join("target/release")), path_in(&kept))?;
    Ok(kept)
}

/// Writes a commit's files into `folder` without touching the index or the working tree, and
/// installs the toolchain that they pin.
pub(crate) fn export(project: &Project, commit: &str, folder: &Path) -> Result<()> {
    let git = |arguments: &[&str]| {
        let mut command = Command::new("git");
        command.args(arguments).current_dir(project.root());
        command.env("GIT_WORK_TREE", folder);
        command.env("GIT_INDEX_FILE", folder.join(".index"));
        process::run(&format!("unpacking {commit}"), &mut command)
    };
    git(&["read-tree", commit])?;
    git(&["checkout-index", "--all"])?;
    setup::install_toolchain(project, folder)
}
