//! wasm-bindgen's command line, which turns the page's crate into a module that a browser loads: from PATH where its
//! version is that of the crate, else from the user's cache folder, where it is built once.
//!
//! It must never install into cargo's own folder: the user's tools stay as they are.

use crate::failure::Failure;
use crate::project::Project;
use crate::setup::tool::Tool;
use std::path::PathBuf;

pub(crate) const PROGRAM: &str = "wasm-bindgen";

/// Returns the program.
pub(crate) fn bring(project: &Project) -> Result<PathBuf, Failure> {
    let tool = Tool {
        package: "wasm-bindgen-cli",
        program: PROGRAM,
        version: &project.wasm_bindgen_version()?,
        // No `--locked`: the lock file of 0.2.130 names a crate version that is unavailable.
        install_flags: &[],
    };
    tool.on_path().map_or_else(|| tool.install(project), Ok)
}
