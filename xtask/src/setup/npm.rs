//! Installs the npm packages of `web/` from the lock file, without changing it.

use crate::process::{run_logged, stdout_of};
use crate::project::Project;
use anyhow::Result;
use fs_err as fs;
use std::process::Command;

/// Runs `npm ci`, unless `node_modules` already matches the lock file and the Node version.
pub(crate) fn install(project: &Project) -> Result<()> {
    let web = project.web();
    let lock_path = web.join("package-lock.json");
    let lock = fs::read_to_string(&lock_path)?;
    let node = stdout_of(Command::new("node").arg("--version")).unwrap_or_default();
    let wanted = format!("{node}\n{lock}");
    let stamp = web.join("node_modules").join(".installed-from");
    if fs::read_to_string(&stamp).is_ok_and(|found| found == wanted) {
        return Ok(());
    }
    let program = if cfg!(windows) { "npm.cmd" } else { "npm" };
    let mut command = Command::new(program);
    command
        .args(["ci", "--no-audit", "--no-fund"])
        // No dependency needs install scripts. Setting this in `.npmrc` would disable `prepack`.
        .arg("--ignore-scripts")
        // The build tools are dev dependencies, which NODE_ENV=production would leave out.
        .arg("--include=dev")
        .current_dir(&web);
    // The browser tests use the system's browser.
    command.env("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1");
    run_logged(
        "installing the npm packages",
        &mut command,
        &project.scratch().join("npm.log"),
    )?;
    Ok(fs::write(&stamp, wanted)?)
}
