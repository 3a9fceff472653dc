//! Installs Firefox and WebKitGTK, which `web/e2e/browsers/launchers.mjs` finds on PATH.

use super::apt;
use crate::project::Project;
use anyhow::Result;
use std::env;

/// Each Debian package, and the programs of which one makes it unnecessary.
const PACKAGES: [(&str, &[&str]); 4] = [
    ("firefox-esr", &["firefox-esr", "firefox"]),
    ("webkit2gtk-driver", &["WebKitWebDriver"]),
    ("xvfb", &["xvfb-run"]),
    ("xauth", &["xauth"]),
];

/// Where it may not install them, their tests are skipped, and name the packages.
pub(super) fn install(project: &Project) -> Result<()> {
    let path = env::var_os("PATH").unwrap_or_default();
    let is_on_path =
        |program: &&str| env::split_paths(&path).any(|folder| folder.join(program).is_file());
    let missing: Vec<&str> = PACKAGES
        .into_iter()
        .filter(|(_, programs)| !programs.iter().any(is_on_path))
        .map(|(package, _)| package)
        .collect();
    if missing.is_empty() || !apt::is_allowed() {
        return Ok(());
    }
    apt::update(project)?;
    apt::install(project, "Firefox and WebKit", &missing)
}
