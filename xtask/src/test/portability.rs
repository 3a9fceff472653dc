//! What one machine can check about Windows, the shell of macOS, and GitHub Actions.

use super::native_tests;
use super::steps::{Outcome, checking};
use crate::files;
use crate::process::run;
use crate::project::Project;
use crate::setup::{self, ToolPaths, conda};
use crate::tally::Tally;
use std::process::Command;

const WINDOWS: &str = "x86_64-pc-windows-msvc";
const ACTIONLINT_VERSION: &str = "1.7.12";
const ZSH_VERSION: &str = "5.9";

/// Type-checks the workspace and its tests for Windows. Nothing is linked or run.
pub(super) fn windows(project: &Project, _: &ToolPaths) -> Outcome {
    let mut command = checking(project, "check");
    command.args(["--workspace", "--all-targets", "--target", WINDOWS]);
    // This replaces mimalloc's build script, which needs a C compiler for Windows.
    command.arg(format!(
        "--config=target.{WINDOWS}.mimalloc.rustc-link-lib=[]"
    ));
    setup::install_target(project, WINDOWS)?;
    run("the type check for Windows", &mut command)?;
    Ok(Tally::ONE_PASSED)
}

pub(super) fn workflows(project: &Project, _: &ToolPaths) -> Outcome {
    let program = conda::find_or_install(project, "actionlint", ACTIONLINT_VERSION)?;
    let folder = project.root().join(".github/workflows");
    let mut command = Command::new(program);
    // The result must not depend on which other linters are installed.
    command.args(["-shellcheck=", "-pyflakes="]);
    // Without names, actionlint needs a git repository to find the files.
    command.args(files::names(&folder)?).current_dir(folder);
    run("actionlint", &mut command)?;
    Ok(Tally::ONE_PASSED)
}

pub(super) fn zsh(project: &Project, _: &ToolPaths) -> Outcome {
    let shell = conda::find_or_install(project, "zsh", ZSH_VERSION)?;
    native_tests::in_shell(project, &shell)
}
