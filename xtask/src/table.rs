//! Compares native and wasm results. The native binary prints a JSON line per run; a Node script
//! repeats the runs in wasm and prints a comparison table.

use crate::process::{self, run_reading};
use crate::program;
use crate::project::Project;
use crate::setup::ToolPaths;
use crate::tally::Tally;
use anyhow::{Result, anyhow, bail};
use fs_err::{self as fs, File};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Compares the results of `workload-fuzz SUBCOMMAND` and `web/tools/SUBCOMMAND.mjs`. The site must
/// already be built.
pub(crate) fn compare(
    project: &Project,
    tools: &ToolPaths,
    program: &Path,
    subcommand: &str,
    flags: &[&str],
) -> Result<Tally> {
    let (path, native) = run_native(project, program, subcommand)?;
    if fs::metadata(&path).is_ok_and(|rows| rows.len() == 0) {
        native?;
        bail!("workload-fuzz {subcommand} played nothing");
    }
    let mut arguments = vec![path.as_os_str()];
    arguments.extend(flags.iter().map(OsStr::new));
    match run_in_wasm(project, tools, subcommand, &arguments)? {
        // Failures in the table take precedence. Otherwise report any failure of the native binary.
        tally if tally.failed > 0 => Ok(tally),
        tally => native.map(|()| tally),
    }
}

/// Runs `web/tools/NAME.mjs`, and counts the rows of the table that it prints.
pub(crate) fn run_in_wasm(
    project: &Project,
    tools: &ToolPaths,
    name: &str,
    arguments: &[&OsStr],
) -> Result<Tally> {
    let tool = format!("web/tools/{name}.mjs");
    let mut command = tools.node(project);
    command.arg(&tool).args(arguments);
    let mut tally = None;
    let outcome = run_reading(&tool, &mut command, |line| {
        println!("{line}");
        tally = Tally::parse_table_line(line).or(tally.take());
    });
    match tally {
        None => outcome.and(Err(anyhow!("{tool} gave no verdict"))),
        Some(tally) => Ok(tally),
    }
}

/// Runs `workload-fuzz SUBCOMMAND --json` and returns the path of a file with its output.
pub(crate) fn native_output(project: &Project, subcommand: &str) -> Result<PathBuf> {
    let (path, outcome) = run_native(project, &program::build_current(project)?, subcommand)?;
    outcome.map(|()| path)
}

/// Returns the path of the native binary's output, and whether the binary succeeded.
fn run_native(
    project: &Project,
    program: &Path,
    subcommand: &str,
) -> Result<(PathBuf, Result<()>)> {
    let path = project.scratch().join(format!("{subcommand}-native.jsonl"));
    fs::create_dir_all(project.scratch())?;
    let file = File::create(&path)?.into_file();
    let mut command = Command::new(program);
    command.current_dir(project.root());
    command.args([subcommand, "--json"]).stdout(file);
    let outcome = process::run(&format!("workload-fuzz {subcommand}"), &mut command);
    Ok((path, outcome))
}
