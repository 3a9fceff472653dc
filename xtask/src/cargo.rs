//! Builds `cargo` commands for this workspace and for other projects.

use crate::project::Project;
use std::env;
use std::path::Path;
use std::process::Command;

/// Environment variables that configure this workspace's build, in addition to `CARGO_PROFILE_*`.
const BUILD_SETTINGS: [&str; 6] = [
    "CARGO_BUILD_TARGET",
    "CARGO_BUILD_RUSTFLAGS",
    "CARGO_ENCODED_RUSTFLAGS",
    "CARGO_TARGET_DIR",
    "RUSTC_WRAPPER",
    "RUSTFLAGS",
];

pub(crate) fn in_workspace(project: &Project) -> Command {
    let mut command = Command::new("cargo");
    command.current_dir(project.root());
    command
}

/// Returns a `cargo` command for another project's folder, without this workspace's build settings.
pub(crate) fn isolated(folder: &Path) -> Command {
    let mut command = Command::new("cargo");
    command.current_dir(folder);
    for name in BUILD_SETTINGS {
        command.env_remove(name);
    }
    for (name, _) in env::vars_os() {
        if name.to_string_lossy().starts_with("CARGO_PROFILE_") {
            command.env_remove(name);
        }
    }
    command
}
