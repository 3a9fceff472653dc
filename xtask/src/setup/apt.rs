//! Installs system packages with apt, the only source of browsers.

use crate::process::{run_logged, stdout_of};
use crate::project::Project;
use anyhow::Result;
use std::path::Path;
use std::process::Command;

/// Only as root, which implies a container or CI and not a user's own machine.
pub(super) fn is_allowed() -> bool {
    Path::new("/usr/bin/apt-get").exists()
        && stdout_of(Command::new("id").arg("-u")).as_deref() == Some("0")
}

pub(super) fn update(project: &Project) -> Result<()> {
    let log = project.scratch().join("apt-update.log");
    run_logged("updating apt's lists", apt_get().arg("update"), &log)
}

pub(super) fn has(package: &str) -> bool {
    stdout_of(Command::new("apt-cache").args(["show", package])).is_some()
}

pub(super) fn install(project: &Project, what: &str, packages: &[&str]) -> Result<()> {
    let mut command = apt_get();
    command.args(["install", "-y", "--no-install-recommends"]);
    let log = project.scratch().join("apt-install.log");
    run_logged(
        &format!("installing {what} through apt"),
        command.args(packages),
        &log,
    )
}

fn apt_get() -> Command {
    let mut command = Command::new("apt-get");
    command.args(["-q", "-o", "DPkg::Lock::Timeout=300"]);
    command.env("DEBIAN_FRONTEND", "noninteractive");
    command
}
