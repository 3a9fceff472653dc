//! Builds the sites of earlier epochs (engine versions), which replay old share URLs exactly.
//!
//! Each is built once from its commit in `engine/epochs.txt`, cached, and copied to `dist/v/N/`.

pub(crate) mod live;
mod patches;

use crate::cache;
use crate::cargo;
use crate::files;
use crate::process::{self, stdout_of};
use crate::program;
use crate::project::Project;
use crate::setup::{bindgen, conda};
use crate::site::{EMBEDS_ZIP, EPOCHS};
use crate::tally::Tally;
use crate::test::history;
use anyhow::{Context, Result, bail};
use fs_err as fs;
use std::env;
use std::fmt;
use std::path::{Path, PathBuf};
use std::process::Command;

/// A released epoch and the commit that replays its URLs.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Epoch {
    number: u32,
    commit: String,
}

/// How an earlier engine version is compiled. Both builds give the same hashes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Build {
    /// With its original release settings.
    Release,
    /// With little optimisation, for tests. A cached release build is used instead if there is one.
    Quick,
}

const QUICK_PROFILE: [(&str, &str); 3] = [
    ("CARGO_INCREMENTAL", "0"),
    ("CARGO_PROFILE_WASM_LTO", "off"),
    ("CARGO_PROFILE_WASM_OPT_LEVEL", "1"),
];

/// The `Trunk.toml` of epoch 1 rejects later versions.
const EPOCH_1_TRUNK: &str = "0.21.14";

/// This copy of the source lacks an epoch's commit. The message says how to fetch it.
#[derive(Debug)]
struct MissingHistory(String);

impl fmt::Display for MissingHistory {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

/// Reads the earlier engine versions from `engine/epochs.txt`.
fn released_epochs(project: &Project) -> Result<Vec<Epoch>> {
    let path = project.root().join("engine/epochs.txt");
    let text = fs::read_to_string(&path)?;
    read_list(&text)
        .context("engine/epochs.txt has a line that is not `EPOCH COMMIT`, as `1 ad4e52...`")
}

/// Whether the git history lacks the first epoch. A later one may be the copy's own release.
pub(crate) fn is_first_missing(project: &Project) -> bool {
    let is_missing = |epoch: &Epoch| program::resolve_commit(project, &epoch.commit).is_none();
    released_epochs(project).is_ok_and(|epochs| epochs.first().is_none_or(is_missing))
}

/// Copies the sites of all earlier engine versions to `dist/v/`, skipping any missing commits.
pub(crate) fn publish_all(project: &Project, dist: &Path, kind: Build) -> Result<Tally> {
    publish_each(project, &released_epochs(project)?, dist, kind)
}

/// Copies a quick build of the newest earlier engine version to `dist/v/`, for tests.
pub(crate) fn publish_newest(project: &Project) -> Result<Tally> {
    let newest = Vec::from_iter(released_epochs(project)?.pop());
    publish_each(project, &newest, &project.dist(), Build::Quick)
}

fn publish_each(project: &Project, epochs: &[Epoch], dist: &Path, kind: Build) -> Result<Tally> {
    let mut tally = Tally::default();
    for epoch in epochs {
        tally += match publish(project, epoch, dist, kind) {
            Ok(()) => Tally::ONE_PASSED,
            Err(error) if error.is::<MissingHistory>() => {
                eprintln!("skipped: {error}");
                history::skip(&format!("epoch {}", epoch.number), "its commit is missing")
            }
            Err(error) => return Err(error),
        };
    }
    Ok(tally)
}

/// Puts the build of epoch `number` under `dist/v/`.
pub(crate) fn publish_one(project: &Project, number: u32) -> Result<()> {
    let epochs = released_epochs(project)?;
    let Some(epoch) = epochs.iter().find(|epoch| epoch.number == number) else {
        bail!("there is no page of epoch {number}: engine/epochs.txt names no commit for it");
    };
    publish(project, epoch, &project.dist(), Build::Release)
}

/// Returns the release site of `commit`, if it is listed in `engine/epochs.txt`.
pub(crate) fn site_of(project: &Project, commit: &str) -> Result<Option<PathBuf>> {
    let epochs = released_epochs(project)?;
    let epoch = epochs.iter().find(|epoch| epoch.commit == commit);
    epoch
        .map(|epoch| cached_site(project, epoch, Build::Release))
        .transpose()
}

fn cached_site(project: &Project, epoch: &Epoch, kind: Build) -> Result<PathBuf> {
    let mut name = format!("{}-{}-{}", epoch.number, epoch.commit, patches::VERSION);
    let is_site = |folder: &Path| folder.join("index.html").is_file();
    if kind == Build::Quick && !is_site(&cache::root()?.join("epochs").join(&name)) {
        name += "-quick";
    }
    cache::folder("epochs", &name, is_site, |source| {
        require_history(project, epoch)?;
        build(project, epoch, source, kind)
    })
}

/// Copies the epoch's site into `dist` atomically.
fn publish(project: &Project, epoch: &Epoch, dist: &Path, kind: Build) -> Result<()> {
    let site = cached_site(project, epoch, kind)?;
    let folder = dist.join(EPOCHS);
    fs::create_dir_all(&folder)?;
    let part = folder.join(format!("{}.part", epoch.number));
    files::remove(&part)?;
    files::copy(&site, &part)?;
    files::replace(&folder.join(epoch.number.to_string()), &part)?;
    Ok(())
}

/// Builds an earlier engine version's site in `source` with its own xtask, and returns the path.
fn build(project: &Project, epoch: &Epoch, source: &Path, kind: Build) -> Result<PathBuf> {
    let number = epoch.number;
    program::export(project, &epoch.commit, source)?;
    patches::apply(number, source)?;
    eprintln!("epoch {number} is not cached: building it once into your cache folder");
    let mut command = cargo::isolated(source);
    command.args(["xtask", "dist"]);
    // The dev profile is used only to compile that commit's xtask.
    command.env("CARGO_PROFILE_DEV_OPT_LEVEL", "0");
    if kind == Build::Quick {
        command.envs(QUICK_PROFILE);
        // Share compiled dependencies. Workspace crates are still rebuilt: their files are new.
        command.env("CARGO_TARGET_DIR", project.scratch().join("epochs"));
    }
    // Use that commit's rust-toolchain.toml.
    command.env_remove("RUSTUP_TOOLCHAIN");
    // Epoch 1 builds with Trunk, which must not inherit the settings of a parent Trunk process.
    for (name, _) in env::vars_os() {
        if name.to_string_lossy().starts_with("TRUNK_") {
            command.env_remove(name);
        }
    }
    // That commit's xtask takes its tools from PATH if their versions fit, or else compiles them.
    let bindgen = bindgen::find_or_install(project, source)?;
    let folders = [
        bindgen
            .parent()
            .filter(|it| it.is_dir())
            .map(Path::to_owned),
        (number == 1)
            .then(|| conda::install(project, "trunk", EPOCH_1_TRUNK))
            .flatten(),
    ];
    let inherited = env::var_os("PATH").unwrap_or_default();
    let paths = folders.into_iter().flatten();
    if let Ok(paths) = env::join_paths(paths.chain(env::split_paths(&inherited))) {
        command.env("PATH", paths);
    }
    let log = project.scratch().join(format!("epoch-{number}.log"));
    process::run_logged(
        &format!("building the page of epoch {number}"),
        &mut command,
        &log,
    )?;
    let site = source.join("dist");
    // Remove the nested sites of even earlier epochs, which are published separately.
    files::remove(&site.join(EPOCHS))?;
    files::remove(&site.join(EMBEDS_ZIP))?;
    Ok(site)
}

fn require_history(project: &Project, epoch: &Epoch) -> Result<()> {
    let git = |arguments: &[&str]| {
        stdout_of(
            Command::new("git")
                .args(arguments)
                .current_dir(project.root()),
        )
    };
    let Epoch { number, commit } = epoch;
    if git(&["cat-file", "-e", &format!("{commit}^{{commit}}")]).is_some() {
        return Ok(());
    }
    let short = &commit[..12];
    bail!(MissingHistory(
        match git(&["rev-parse", "--is-shallow-repository"]).as_deref() {
            Some("true") => format!(
                "the page of epoch {number} is built from commit {short}, which this shallow clone lacks: `git fetch --unshallow` downloads it"
            ),
            Some(_) => format!(
                "the page of epoch {number} is built from commit {short}, which this repository lacks: `git fetch URL {commit}`, with the URL of the original repository, downloads it"
            ),
            None => format!(
                "the page of epoch {number} is built from commit {short}, and there is no git history here: build in a `git clone` to have it"
            ),
        }
    ))
}

fn read_list(text: &str) -> Option<Vec<Epoch>> {
    let read = |line: &str| {
        let (number, commit) = line.split_once(' ')?;
        let is_commit = commit.len() == 40 && commit.bytes().all(|byte| byte.is_ascii_hexdigit());
        is_commit.then_some(Epoch {
            number: number.parse().ok()?,
            commit: commit.to_owned(),
        })
    };
    text.lines().map(read).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn epochs_file_parses() {
        let epochs = read_list(include_str!("../../engine/epochs.txt")).expect("it is well formed");
        assert_eq!(epochs[0].number, 1);
        assert!(epochs[0].commit.starts_with("ad4e525c"));
        assert_eq!(read_list("1 ad4e525"), None);
    }
}
