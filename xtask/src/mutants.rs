//! `mutants`: runs mutation testing through `workload-fuzz mutants`.

use crate::arguments::number;
use crate::cargo;
use crate::process;
use crate::project::Project;
use anyhow::{Result, bail};
use lexopt::{Arg::Long, Parser};

pub(crate) const HELP: &str = "\
cargo xtask mutants [--sweep SEEDS] [--seconds SECONDS] [--json]

Mutation testing for the checkers. Runs each protocol rule's story twice: it must pass with the rule
enabled, and violate an invariant with the rule disabled.

  --sweep SEEDS      also fuzz each mutation with up to this many seeds (default 50, 0 to skip)
  --seconds SECONDS  start no new seeds after this time (default 480)
  --json             print JSON Lines";

pub(crate) fn run(project: &Project, mut parser: Parser) -> Result<()> {
    let mut command = cargo::in_workspace(project);
    let build = "run --quiet --release --package cli --bin workload-fuzz -- mutants";
    command.args(build.split(' '));
    while let Some(argument) = parser.next()? {
        let flag = match argument {
            Long("sweep") => format!("--sweep={}", number(&mut parser, "--sweep")?),
            Long("seconds") => format!("--seconds={}", number(&mut parser, "--seconds")?),
            Long("json") => "--json".to_owned(),
            _ => bail!(argument.unexpected()),
        };
        command.arg(flag);
    }
    process::run("the table of mutants", &mut command)
}
