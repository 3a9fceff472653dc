//! `stories`: runs every built-in story with its rules enabled and disabled, natively and in wasm.

use crate::arguments::expect_end;
use crate::program;
use crate::project::Project;
use crate::setup::{self, Needs};
use crate::site::{self, Profile};
use crate::table;
use anyhow::{Result, ensure};
use lexopt::Parser;

pub(crate) const HELP: &str = "\
cargo xtask stories

Runs every built-in story with its rules enabled and disabled, natively and in Node. A story fails if
its script does not complete, if the run is vacuous, if disabling its rules breaks nothing, or if the
two platforms give different hashes.

`workload-fuzz story NAME` prints one story card by card, and explains a failure.";

pub(crate) fn run(project: &Project, parser: Parser) -> Result<()> {
    expect_end(parser)?;
    let tools = setup::prepare(project, Needs::PAGE)?;
    site::build(project, &tools, Profile::Release)?;
    let cli = program::build_current(project)?;
    let tally = table::compare(project, &tools, &cli, "story", &[])?;
    ensure!(tally.failed == 0, "{} stories failed", tally.failed);
    Ok(())
}
