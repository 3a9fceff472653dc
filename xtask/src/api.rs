//! Checks that code written against an earlier release still compiles.
//!
//! `web/tools/api/` turns a release's rustdoc JSON into a crate that uses every public item with
//! its released signature, and this module compiles that crate against the working tree.

use crate::cache;
use crate::cargo;
use crate::failure::Failure;
use crate::files::{self, io_failure};
use crate::process;
use crate::program;
use crate::project::Project;
use crate::tally::Tally;
use crate::test::history;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

pub(crate) const RELEASES: [&str; 8] = [
    "74866c6", "990ed43c", "a8d6c22b", "1548e669", "98a744f2", "611d0f4d", "2c8519a3", "8be19705",
];
const RUSTDOC_FILES: [&str; 2] = ["engine.json", "sim_wasm.json"];

pub(crate) fn check(project: &Project) -> Result<Tally, Failure> {
    let mut tally = Tally::default();
    for release in RELEASES {
        tally += check_release(project, release)?;
    }
    Ok(tally)
}

/// Checks the last release, which had to keep the API of those before it.
pub(crate) fn check_newest(project: &Project) -> Result<Tally, Failure> {
    let [.., newest] = RELEASES;
    check_release(project, newest)
}

fn check_release(project: &Project, release: &str) -> Result<Tally, Failure> {
    let Some(commit) = program::resolve_commit(project, release) else {
        let name = format!("the API of {release}");
        return Ok(history::skip(&name, "its commit is missing"));
    };
    let is_complete = |folder: &Path| RUSTDOC_FILES.iter().all(|it| folder.join(it).is_file());
    let rustdoc = cache::folder("api", &commit, is_complete, |source| {
        document(project, &commit, source)
    })?;

    let probes = project.scratch().join("api");
    write_manifest(project, &probes)?;
    let mut generate = Command::new("node");
    generate.arg(project.web().join("tools/api/probes.mjs"));
    generate.arg(probes.join("probes.rs"));
    generate.args(RUSTDOC_FILES.map(|file| rustdoc.join(file)));
    process::run("generating the API probes", &mut generate)?;
    process::run(
        &format!("compiling against the API of {release}"),
        cargo_in(project, &probes).args(["check", "--quiet"]),
    )?;
    Ok(Tally::ONE_PASSED)
}

/// Returns a `cargo` command with a shared target directory, so dependencies are checked once.
fn cargo_in(project: &Project, folder: &Path) -> Command {
    let mut command = cargo::isolated(folder);
    command.env("CARGO_TARGET_DIR", target(project));
    command.env("CARGO_PROFILE_DEV_OPT_LEVEL", "0");
    command.env("CARGO_PROFILE_DEV_DEBUG", "false");
    command
}

fn target(project: &Project) -> PathBuf {
    project.scratch().join("api/target")
}

/// Exports `commit` into `source`, and returns the folder that holds its rustdoc JSON.
fn document(project: &Project, commit: &str, source: &Path) -> Result<PathBuf, Failure> {
    program::export(project, commit, source)?;
    let mut command = cargo_in(project, source);
    command.args(["doc", "--quiet", "--no-deps", "-pengine", "-psim-wasm"]);
    // JSON output is unstable, but the release's own toolchain file pins its format.
    command.env_remove("RUSTUP_TOOLCHAIN");
    command.env("RUSTC_BOOTSTRAP", "engine,sim_wasm");
    command.env(
        "RUSTDOCFLAGS",
        "-Zunstable-options --output-format=json --document-hidden-items",
    );
    process::run(&format!("documenting {commit}"), &mut command)?;
    let kept = source.join("rustdoc");
    files::copy(&target(project).join("doc"), &kept)?;
    Ok(kept)
}

fn write_manifest(project: &Project, folder: &Path) -> Result<(), Failure> {
    let [engine, sim_wasm] = ["engine", "sim-wasm"].map(|name| project.root().join(name));
    let manifest = format!(
        r#"
        package = {{ name = "api-probes", edition = "2024" }}
        lib.path = "probes.rs"
        [workspace]
        [dependencies]
        engine.path = {engine:?}
        sim-wasm.path = {sim_wasm:?}
        serde = {{ version = "1", default-features = false }}
        wasm-bindgen = "0.2"
        "#
    );
    files::create_dir(folder)?;
    fs::write(folder.join("Cargo.toml"), manifest)
        .and_then(|()| fs::copy(project.root().join("Cargo.lock"), folder.join("Cargo.lock")))
        .map(drop)
        .map_err(|error| io_failure("write", folder, &error))
}
