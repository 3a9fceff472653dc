//! Installs the site generators whose embed recipes are tested, unless npm or pip has them,
//! the web server that the site is tested on, and jq for the example scripts.

use super::conda;
use super::tool::Tool;
use crate::process::stdout_of;
use crate::project::Project;
use std::path::{Path, PathBuf};
use std::process::Command;

const HUGO_VERSION: &str = "0.162.1";
const JQ_VERSION: &str = "1.8.2";
const NGINX_VERSION: &str = "1.31.1";
const MDBOOK: Tool<'static> = Tool {
    package: "mdbook",
    program: "mdbook",
    version: "0.5.4",
    features: "",
};

/// Returns the folders of the programs that are not on PATH. Without a conda client, mdBook is
/// compiled. A recipe whose program cannot be installed reports itself as skipped.
pub(super) fn install(project: &Project) -> Vec<PathBuf> {
    let is_missing = |program: &str| stdout_of(Command::new(program).arg("--help")).is_none();
    let mut folders = Vec::new();
    for (program, version) in [("hugo", HUGO_VERSION), ("jq", JQ_VERSION)] {
        if is_missing(program) {
            folders.extend(conda::install(project, program, version));
        }
    }
    // nginx has no `--help`.
    let runs = |nginx: &Path| stdout_of(Command::new(nginx).arg("-v")).is_some();
    if !runs(Path::new("nginx")) {
        let is_good = |home: &Path| runs(&home.join("bin/nginx"));
        let home = conda::create(project, "nginx", NGINX_VERSION, is_good);
        folders.extend(home.ok().map(|home| home.join("bin")));
    }
    if is_missing(MDBOOK.program) {
        let prebuilt = conda::install(project, MDBOOK.package, MDBOOK.version);
        folders.extend(prebuilt.or_else(|| {
            let compiled = MDBOOK.install(project);
            let program = compiled
                .inspect_err(|failure| eprintln!("{failure:#}"))
                .ok()?;
            program.parent().map(Path::to_owned)
        }));
    }
    folders
}
