//! Carries the epochs of a live site over into its next deployment, for `dist --epochs-from`.
//!
//! `web/tools/site/live.mjs` makes the requests, since `std` has no HTTPS.

use super::{Build, Missing, patches, publish, released_epochs};
use crate::failure::Failure;
use crate::files::{self, io_failure};
use crate::process;
use crate::project::Project;
use crate::setup::ToolPaths;
use crate::site::EPOCHS;
use std::fs;
use std::path::Path;

const TOOL: &str = "web/tools/site/live.mjs";
const EPOCH_SOURCE: &str = "engine/src/scenario/epoch.rs";

/// An epoch that the live site serves.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Hosted {
    number: u32,
    /// The patch version of its copy. An epoch without a list of files has no copy.
    copied_patches: Option<u32>,
}

impl Hosted {
    fn parse(line: &str) -> Option<Self> {
        let mut numbers = line.split(' ').map(str::parse);
        Some(Self {
            number: numbers.next()?.ok()?,
            copied_patches: numbers.next().transpose().ok()?,
        })
    }

    fn needs_build(self) -> bool {
        self.copied_patches
            .is_none_or(|version| version < patches::version_of(self.number))
    }
}

/// Copies or builds each epoch that the site at `address` serves, into `stage/v/`.
pub(crate) fn collect(
    project: &Project,
    tools: &ToolPaths,
    address: &str,
    stage: &Path,
) -> Result<(), Failure> {
    let folder = stage.join(EPOCHS);
    files::remove(stage)?;
    files::create_dir(&folder)?;
    let hosted = download(project, tools, address, &folder)?;
    if hosted.is_empty() {
        eprintln!("{address} serves no earlier epoch, so the site needs none");
    }
    for epoch in hosted.into_iter().filter(|epoch| epoch.needs_build()) {
        let number = epoch.number;
        match build(project, number, stage) {
            Ok(()) => {
                let site = folder.join(number.to_string());
                list_files(project, tools, &site, number, patches::version_of(number))?;
            }
            Err(Missing::History(reason)) if epoch.copied_patches.is_some() => {
                eprintln!("warning: epoch {number} is copied without its newest patch: {reason}");
            }
            Err(Missing::History(reason)) => {
                return Err(Failure::work(format!(
                    "{address} serves epoch {number} without a list of files, so it must be built, but {reason}"
                )));
            }
            Err(Missing::Broken(failure)) => return Err(failure),
        }
    }
    Ok(())
}

/// Replaces the earlier epochs in `dist/` with the collected ones, and lists the site's own files.
pub(crate) fn install(project: &Project, tools: &ToolPaths, stage: &Path) -> Result<(), Failure> {
    let dist = project.dist();
    files::remove(&dist.join(EPOCHS))?;
    // The target folder may be on another file system, which rules out a rename.
    files::copy(&stage.join(EPOCHS), &dist.join(EPOCHS))?;
    files::remove(stage)?;
    list_files(project, tools, &dist, current_epoch(project)?, 0)
}

fn download(
    project: &Project,
    tools: &ToolPaths,
    address: &str,
    folder: &Path,
) -> Result<Vec<Hosted>, Failure> {
    let mut command = tools.node(project);
    command.args([TOOL, "copy", address, &current_epoch(project)?.to_string()]);
    let mut hosted = Vec::new();
    let outcome = process::run_reading(TOOL, command.arg(folder), |line| {
        hosted.push(Hosted::parse(line));
    });
    outcome.map_err(|failure| {
        Failure::work(format!(
            "{failure}\nThe site was not built, because it might lack an epoch that {address} serves. \
             Try again, or leave out --epochs-from to build every epoch from the git history."
        ))
    })?;
    Option::from_iter(hosted)
        .ok_or_else(|| Failure::work(format!("{TOOL} printed an invalid line")))
}

fn build(project: &Project, number: u32, stage: &Path) -> Result<(), Missing> {
    let released = released_epochs(project)?;
    let epoch = released.iter().find(|epoch| epoch.number == number);
    let unreleased = || Missing::History("engine/epochs.txt names no commit for it".to_owned());
    publish(
        project,
        epoch.ok_or_else(unreleased)?,
        stage,
        Build::Release,
    )
}

fn list_files(
    project: &Project,
    tools: &ToolPaths,
    site: &Path,
    epoch: u32,
    patches: u32,
) -> Result<(), Failure> {
    let mut command = tools.node(project);
    command.args([TOOL, "list"]).arg(site);
    command.args([epoch, patches].map(|number| number.to_string()));
    process::run("listing the site's files", &mut command)
}

/// Reads the epoch from the engine's source, so that an unreachable host fails before the build.
fn current_epoch(project: &Project) -> Result<u32, Failure> {
    let path = project.root().join(EPOCH_SOURCE);
    let source = fs::read_to_string(&path).map_err(|error| io_failure("read", &path, &error))?;
    let parse = |line: &str| {
        let value = line.strip_prefix("pub const EPOCH: u32 = ")?;
        value.strip_suffix(';')?.parse().ok()
    };
    let epoch = source.lines().find_map(parse);
    epoch.ok_or_else(|| Failure::work(format!("{EPOCH_SOURCE} does not define EPOCH")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_current_epoch_follows_the_released_ones() {
        let project = Project::locate().expect("cargo runs the test");
        let released = released_epochs(&project).expect("well formed");
        let newest = released.last().expect("a release").number;
        assert_eq!(current_epoch(&project), Ok(newest + 1));
    }

    #[test]
    fn an_epoch_is_built_only_if_it_has_no_copy_or_lacks_a_patch() {
        let patched = format!("8 {}", patches::VERSION);
        for (line, expected) in [
            ("9", true),
            ("9 0", false),
            ("8 0", true),
            (&patched, false),
        ] {
            let needs_build = Hosted::parse(line).map(Hosted::needs_build);
            assert_eq!(needs_build, Some(expected), "{line}");
        }
        assert_eq!(["", "nine", "9 x"].map(Hosted::parse), [None; 3]);
    }
}
