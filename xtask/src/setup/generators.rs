//! Installs the site generators whose embed recipes are tested, unless npm or pip has them.

use super::conda;
use super::tool::Tool;
use crate::process::stdout_of;
use crate::project::Project;
use std::path::{Path, PathBuf};
use std::process::Command;

const HUGO_VERSION: &str = "0.162.1";
const MDBOOK: Tool<'static> = Tool {
    package: "mdbook",
    program: "mdbook",
    version: "0.5.2",
};

/// Returns the folders of the programs that are not on PATH. Without a conda client, mdBook is
/// compiled. A recipe whose program cannot be installed reports itself as skipped.
pub(super) fn install(project: &Project) -> Vec<PathBuf> {
    let is_missing = |program: &str| stdout_of(Command::new(program).arg("--help")).is_none();
    let mut folders = Vec::new();
    if is_missing("hugo") {
        folders.extend(conda::install(project, "hugo", HUGO_VERSION));
    }
    if is_missing(MDBOOK.program) {
        let prebuilt = conda::install(project, MDBOOK.package, MDBOOK.version);
        folders.extend(prebuilt.or_else(|| {
            let compiled = MDBOOK.install(project);
            let program = compiled
                .inspect_err(|failure| eprintln!("{failure}"))
                .ok()?;
            program.parent().map(Path::to_owned)
        }));
    }
    folders
}
