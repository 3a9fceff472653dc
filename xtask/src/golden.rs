//! `golden`: checks the pinned run hashes natively, in Node and in Chromium.

use crate::program;
use crate::project::Project;
use crate::setup::{self, Needs};
use crate::site::{self, Profile};
use crate::table;
use anyhow::{Result, bail, ensure};
use lexopt::{Arg::Long, Parser};

pub(crate) const HELP: &str = "\
cargo xtask golden [--bless]

Replays every run of golden.json natively, in Node and in Chromium, and compares the hashes.

  --bless    write the native hashes to golden.json. A changed hash breaks share URLs, so raise the
             epoch with it.";

pub(crate) fn run(project: &Project, mut parser: Parser) -> Result<()> {
    let mut flags = Vec::new();
    while let Some(argument) = parser.next()? {
        match argument {
            Long("bless") => flags.push("--bless"),
            _ => bail!(argument.unexpected()),
        }
    }
    let tools = setup::prepare(project, Needs::PAGE_AND_BROWSER)?;
    site::build(project, &tools, Profile::Release)?;
    let cli = program::build_current(project)?;
    let tally = table::compare(project, &tools, &cli, "golden", &flags)?;
    ensure!(tally.failed == 0, "{} golden runs differ", tally.failed);
    Ok(())
}
