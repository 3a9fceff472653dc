//! `bench`: measures ticks per second natively and in Chromium, and the page's size.
//!
//! The native binary defines the cases and times itself. `web/tools/bench.mjs` repeats them in the
//! browser and measures `dist/`. A slow result never fails the command.

use crate::against;
use crate::arguments::Arguments;
use crate::counts;
use crate::failure::Failure;
use crate::process;
use crate::project::Project;
use crate::setup::{self, Needs};
use crate::site::{self, Profile};
use crate::table::native_output;

pub(crate) const HELP: &str = "\
cargo xtask bench [--json]
cargo xtask bench --against COMMIT|PROGRAM
cargo xtask bench --count [--bless]

Measures simulation speed natively and in Chromium, the page's frame and seek times, its load time
and its gzipped size.

  --json     print JSON Lines instead of a table
  --against  alternate with the workload-fuzz of another commit (built once), or with any program that
             takes the same flags, and print the speed ratio; for a commit in engine/epochs.txt, in
             Chromium too
  --count    count the instructions of a few runs with valgrind, and compare with cli/instructions.txt
  --bless    update that file";

pub(crate) fn run(project: &Project, mut arguments: Arguments) -> Result<(), Failure> {
    let is_json = arguments.flag("--json");
    let other = arguments.value("--against")?;
    let (counts, bless) = (arguments.flag("--count"), arguments.flag("--bless"));
    if bless && !counts {
        return Err(arguments.usage_error("--bless requires --count"));
    }
    arguments.finish()?;
    if let Some(other) = other {
        return against::run(project, &other);
    }
    if counts {
        return count(project, bless);
    }
    let tools = setup::prepare(project, Needs::PAGE_AND_BROWSER)?;
    site::build(project, &tools, Profile::Release)?;
    let native = native_output(project, "bench")?;
    let mut command = tools.node(project);
    command.arg("web/tools/bench.mjs").arg(native);
    if is_json {
        command.arg("--json");
    }
    process::run("the benchmark", &mut command)
}

fn count(project: &Project, bless: bool) -> Result<(), Failure> {
    let Some(counted) = counts::count(project)? else {
        return Err(Failure::work(
            "counting instructions needs valgrind, which is not installed",
        ));
    };
    for line in counts::report(project, &counted)? {
        println!("{line}");
    }
    if bless {
        counts::bless(project, &counted)?;
    }
    Ok(())
}
