//! `mutants`: runs mutation testing through `workload-fuzz mutants`.

use crate::arguments::Arguments;
use crate::cargo;
use crate::failure::Failure;
use crate::process;
use crate::project::Project;

pub(crate) const HELP: &str = "\
cargo xtask mutants [--sweep SEEDS] [--seconds SECONDS] [--json]

Mutation testing for the checkers. Runs each protocol rule's story twice: it must pass with the rule
enabled, and violate an invariant with the rule disabled.

  --sweep SEEDS      also fuzz each mutation with up to this many seeds (default 50, 0 to skip)
  --seconds SECONDS  start no new seeds after this time (default 480)
  --json             print JSON Lines";

pub(crate) fn run(project: &Project, mut arguments: Arguments) -> Result<(), Failure> {
    let sweep = arguments.number("--sweep")?;
    let seconds = arguments.number("--seconds")?;
    let is_json = arguments.flag("--json");
    arguments.finish()?;
    let mut command = cargo::in_workspace(project);
    let build = "run --quiet --release --package cli --bin workload-fuzz -- mutants";
    command.args(build.split(' '));
    for (flag, number) in [("--sweep", sweep), ("--seconds", seconds)] {
        if let Some(number) = number {
            command.args([flag, &number.to_string()]);
        }
    }
    if is_json {
        command.arg("--json");
    }
    process::run("the table of mutants", &mut command)
}
