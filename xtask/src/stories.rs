//! `stories`: runs every built-in story as written and with its rules disabled, natively and in
//! wasm.

use crate::arguments::Arguments;
use crate::failure::Failure;
use crate::project::Project;
use crate::setup::{self, Needs, ToolPaths};
use crate::site::{self, Profile};
use crate::table;
use crate::tally::Tally;

pub(crate) const HELP: &str = "\
cargo xtask stories

Runs every built-in story with its rules enabled and disabled, natively and in Node. A story fails if
its script does not complete, if the run is vacuous, if disabling its rules breaks nothing, or if the
two platforms give different hashes.

`workload-fuzz story NAME` prints one story card by card, and explains a failure.";

pub(crate) fn run(project: &Project, arguments: Arguments) -> Result<(), Failure> {
    arguments.finish()?;
    let ready = setup::prepare(project, Needs::PAGE)?;
    site::build(project, &ready, Profile::Release)?;
    let tally = compare(project, &ready)?;
    if tally.failed == 0 {
        Ok(())
    } else {
        Err(Failure::work(format!("{} stories failed", tally.failed)))
    }
}

/// Runs all stories on both platforms. The site must already be built.
pub(crate) fn compare(project: &Project, ready: &ToolPaths) -> Result<Tally, Failure> {
    table::compare(project, ready, "story", &[])
}
