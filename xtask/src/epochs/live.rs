//! Carries the epochs of a live site over into its next deployment, for `dist --epochs-from`.
//!
//! `web/tools/site/live.mjs` makes the requests, since `std` has no HTTPS.

use super::{Build, MissingHistory, patches, publish, released_epochs};
use crate::files;
use crate::process::{self, stdout_of};
use crate::project::Project;
use crate::setup::ToolPaths;
use crate::site::EPOCHS;
use crate::test::history;
use anyhow::{Context, Result, anyhow, bail};
use fs_err as fs;
use std::path::Path;
use std::process::Command;

const TOOL: &str = "web/tools/site/live.mjs";
const EPOCH_SOURCE: &str = "engine/src/scenario/epoch.rs";
const EPOCH_DEFINITION: &str = "pub const EPOCH: u32 = ";
/// The tool's output if the host does not tell which epochs it serves.
const UNKNOWN: &str = "unknown";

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
) -> Result<()> {
    let folder = stage.join(EPOCHS);
    files::remove(stage)?;
    fs::create_dir_all(&folder)?;
    let (hosted, why_built) = match download(project, tools, address, &folder)? {
        Some(hosted) => (hosted, "serves it without a list of files"),
        None => {
            eprintln!(
                "{address} needs a login, or does not answer a missing file with 404, so its epochs are unknown. \
                 The site gets every earlier epoch that this repository may have published."
            );
            (possibly_published(project)?, "may serve it")
        }
    };
    if hosted.is_empty() {
        eprintln!("the site needs no earlier epoch");
    }
    for epoch in hosted.into_iter().filter(|epoch| epoch.needs_build()) {
        let number = epoch.number;
        match build(project, number, stage) {
            Ok(()) => {
                let site = folder.join(number.to_string());
                list_files(project, tools, &site, number, patches::version_of(number))?;
            }
            Err(error) if !error.is::<MissingHistory>() => return Err(error),
            Err(reason) if epoch.copied_patches.is_some() => {
                eprintln!("warning: epoch {number} is copied without its newest patch: {reason}");
            }
            Err(reason) => {
                bail!("epoch {number} must be built, because {address} {why_built}, but {reason}");
            }
        }
    }
    Ok(())
}

/// The released epochs that these sources may have had. A copy from a template or a ZIP began with a later one.
fn possibly_published(project: &Project) -> Result<Vec<Hosted>> {
    let first = match history::is_absent(project) {
        true => first_epoch(project.root()).unwrap_or(current_epoch(project)?),
        false => 1,
    };
    let released = released_epochs(project)?.into_iter();
    let possible = released.filter(|epoch| epoch.number >= first);
    Ok(Vec::from_iter(possible.map(|epoch| Hosted {
        number: epoch.number,
        copied_patches: None,
    })))
}

/// The epoch of the oldest commit that has the engine.
fn first_epoch(root: &Path) -> Option<u32> {
    let git = |arguments: &[&str]| stdout_of(Command::new("git").args(arguments).current_dir(root));
    let commits = git(&["rev-list", "HEAD", "--", EPOCH_SOURCE])?;
    let oldest = commits.lines().last()?;
    epoch_in(&git(&["show", &format!("{oldest}:./{EPOCH_SOURCE}")])?)
}

/// Replaces the earlier epochs in `dist/` with the collected ones, and lists the site's own files.
pub(crate) fn install(project: &Project, tools: &ToolPaths, stage: &Path) -> Result<()> {
    let dist = project.dist();
    files::remove(&dist.join(EPOCHS))?;
    // The target folder may be on another file system, which rules out a rename.
    files::copy(&stage.join(EPOCHS), &dist.join(EPOCHS))?;
    files::remove(stage)?;
    list_files(project, tools, &dist, current_epoch(project)?, 0)
}

/// Returns `None` if the host does not tell which epochs it serves.
fn download(
    project: &Project,
    tools: &ToolPaths,
    address: &str,
    folder: &Path,
) -> Result<Option<Vec<Hosted>>> {
    let mut command = tools.node(project);
    command.args([TOOL, "copy", address, &current_epoch(project)?.to_string()]);
    let mut lines = Vec::new();
    let outcome = process::run_reading(TOOL, command.arg(folder), |line| {
        lines.push(line.to_owned());
    });
    outcome.map_err(|failure| {
        anyhow!(
            "{failure:#}\nThe site was not built, because it might lack an epoch that {address} serves. \
             Try again, or leave out --epochs-from to build every epoch from the git history."
        )
    })?;
    if lines == [UNKNOWN] {
        return Ok(None);
    }
    Option::from_iter(lines.iter().map(|line| Hosted::parse(line)))
        .map(Some)
        .with_context(|| format!("{TOOL} printed an invalid line"))
}

fn build(project: &Project, number: u32, stage: &Path) -> Result<()> {
    let released = released_epochs(project)?;
    let Some(epoch) = released.iter().find(|epoch| epoch.number == number) else {
        bail!(MissingHistory(
            "engine/epochs.txt names no commit for it".to_owned()
        ));
    };
    publish(project, epoch, stage, Build::Release)
}

fn list_files(
    project: &Project,
    tools: &ToolPaths,
    site: &Path,
    epoch: u32,
    patches: u32,
) -> Result<()> {
    let mut command = tools.node(project);
    command.args([TOOL, "list"]).arg(site);
    command.args([epoch, patches].map(|number| number.to_string()));
    process::run("listing the site's files", &mut command)
}

/// Reads the epoch from the engine's source, so that an unreachable host fails before the build.
fn current_epoch(project: &Project) -> Result<u32> {
    let path = project.root().join(EPOCH_SOURCE);
    let source = fs::read_to_string(&path)?;
    epoch_in(&source).with_context(|| format!("{EPOCH_SOURCE} does not define EPOCH"))
}

fn epoch_in(source: &str) -> Option<u32> {
    source.lines().find_map(|line| {
        let value = line.strip_prefix(EPOCH_DEFINITION)?;
        value.strip_suffix(';')?.parse().ok()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_current_epoch_follows_the_released_ones() {
        let project = Project::locate().expect("cargo runs the test");
        let released = released_epochs(&project).expect("well formed");
        let newest = released.last().expect("a release").number;
        assert_eq!(current_epoch(&project).unwrap(), newest + 1);
    }

    #[test]
    fn a_copy_from_a_template_begins_with_the_epoch_of_its_first_engine() {
        let root = std::env::temp_dir().join(format!("vsr-template-{}", std::process::id()));
        let source = root.join(EPOCH_SOURCE);
        fs::create_dir_all(source.parent().expect("a folder")).expect("writable");
        let git = |line: &str| {
            let mut git = Command::new("git");
            git.args(["-c", "user.name=a", "-c", "user.email=a@example.org"]);
            git.args(["-c", "commit.gpgsign=false"]);
            stdout_of(git.args(line.split(' ')).current_dir(&root)).expect(line)
        };
        git("init");
        git("commit --allow-empty --message=readme");
        assert_eq!(first_epoch(&root), None);
        for epoch in [10, 11] {
            fs::write(&source, format!("{EPOCH_DEFINITION}{epoch};\n")).expect("writable");
            git("add .");
            git("commit --message=epoch");
            assert_eq!(first_epoch(&root), Some(10));
        }
        files::remove(&root).expect("removable");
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
