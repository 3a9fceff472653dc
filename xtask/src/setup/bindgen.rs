//! Finds a matching wasm-bindgen CLI on PATH, or builds one into the cache, not `~/.cargo/bin`.

use crate::failure::Failure;
use crate::project::Project;
use crate::setup::tool::Tool;
use std::path::PathBuf;

pub(crate) const PROGRAM: &str = "wasm-bindgen";

pub(crate) fn find_or_install(project: &Project) -> Result<PathBuf, Failure> {
    let tool = Tool {
        package: "wasm-bindgen-cli",
        program: PROGRAM,
        version: &project.wasm_bindgen_version()?,
        // No `--locked`: the lock file of 0.2.130 names a crate version that is unavailable.
        install_flags: &[],
    };
    tool.on_path().map_or_else(|| tool.install(project), Ok)
}
