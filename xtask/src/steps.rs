//! The steps of `test`, in order: what each needs, and how it runs and counts.
//!
//! A step must never depend on what another left behind, except for the page, which the step `build` makes.

use crate::cargo;
use crate::counts;
use crate::epochs;
use crate::failure::Failure;
use crate::golden;
use crate::node_tests::{self, judge};
use crate::process::{run, run_reading};
use crate::program;
use crate::project::Project;
use crate::setup::{Needs, Ready};
use crate::site::{self, Profile};
use crate::stories;
use crate::tally::Tally;
use crate::tidy;
use std::process::Command;
use std::thread;

/// What a step did: its counts, and what went wrong if it could not be counted.
pub(crate) type Outcome = Result<Tally, Failure>;

/// One step of `test`.
pub(crate) struct Step {
    pub(crate) name: &'static str,
    /// Under which word its counts are shown.
    pub(crate) kind: &'static str,
    pub(crate) needs: Needs,
    /// Whether it is lost when the page was not built.
    pub(crate) needs_page: bool,
    pub(crate) run: fn(&Project, &Ready) -> Outcome,
}

const NOTHING: Needs = Needs {
    page_tools: false,
    npm: false,
    browser: false,
    trunk: false,
};
const NPM: Needs = Needs {
    npm: true,
    ..NOTHING
};
const BROWSER: Needs = Needs {
    browser: true,
    ..NPM
};
const BROWSER_AND_TRUNK: Needs = Needs {
    trunk: true,
    ..BROWSER
};

pub(crate) const BUILD: &str = "build";

/// In the order in which a mistake is cheapest to learn of.
pub(crate) const STEPS: [Step; 12] = [
    step("format", "checks", NOTHING, format),
    step("lints", "checks", NOTHING, lints),
    step("tidy", "checks", NOTHING, tidy_rules),
    step("types", "checks", NPM, types),
    step("weblint", "checks", NPM, web_lints),
    step("native", "native tests", NOTHING, native),
    step(BUILD, "checks", Needs::PAGE, build),
    step("script", "JavaScript tests", NPM, script),
    on_page(step("stories", "stories", NPM, story_table)),
    on_page(step("golden", "golden runs", BROWSER, golden_table)),
    step("counts", "checks", NOTHING, count_instructions),
    on_page(step("browser", "browser tests", BROWSER_AND_TRUNK, browser)),
];

const fn step(
    name: &'static str,
    kind: &'static str,
    needs: Needs,
    run: fn(&Project, &Ready) -> Outcome,
) -> Step {
    Step {
        name,
        kind,
        needs,
        needs_page: false,
        run,
    }
}

const fn on_page(step: Step) -> Step {
    Step {
        needs_page: true,
        ..step
    }
}

fn format(project: &Project, _: &Ready) -> Outcome {
    run(
        "the format check",
        cargo::here(project).args(["fmt", "--all", "--check"]),
    )?;
    Ok(Tally::ONE_PASSED)
}

fn lints(project: &Project, _: &Ready) -> Outcome {
    let arguments = [
        "clippy",
        "--quiet",
        "--workspace",
        "--all-targets",
        "--",
        "-D",
        "warnings",
    ];
    run("clippy", cargo::here(project).args(arguments))?;
    Ok(Tally::ONE_PASSED)
}

fn tidy_rules(project: &Project, _: &Ready) -> Outcome {
    tidy::check(project)?;
    Ok(Tally::ONE_PASSED)
}

fn types(project: &Project, _: &Ready) -> Outcome {
    let mut tally = Tally::default();
    for config in ["tsconfig.json", "tools/tsconfig.json"] {
        let mut command = Command::new("node");
        command.args([
            "node_modules/typescript/bin/tsc",
            "--noEmit",
            "--project",
            config,
        ]);
        match run("the type check", command.current_dir(project.web())) {
            Ok(()) => tally += Tally::ONE_PASSED,
            Err(failure) => {
                println!("{failure}");
                tally += Tally::ONE_FAILED;
            }
        }
    }
    Ok(tally)
}

fn web_lints(project: &Project, _: &Ready) -> Outcome {
    let mut command = Command::new("node");
    command.args([
        "node_modules/@biomejs/biome/bin/biome",
        "lint",
        "--error-on-warnings",
    ]);
    run("Biome", command.current_dir(project.web()))?;
    Ok(Tally::ONE_PASSED)
}

fn native(project: &Project, _: &Ready) -> Outcome {
    let mut command = cargo::here(project);
    command.args(["test", "--quiet", "--workspace", "--no-fail-fast"]);
    let mut tally = Tally::default();
    let outcome = run_reading("cargo test", &mut command, |line| {
        tally += Tally::of_cargo_line(line).unwrap_or_default();
    });
    judge(outcome, tally)
}

/// Each module and program ends in one long link on one core, so that two are made at a time.
fn build(project: &Project, ready: &Ready) -> Outcome {
    thread::scope(|scope| {
        let epochs = scope.spawn(|| epochs::publish_all(project, &project.dist()));
        site::build(project, ready, Profile::Release)?;
        // The steps after this one play it as well.
        program::here(project)?;
        let outcome = epochs.join();
        outcome.unwrap_or_else(|_| Err(Failure::work("building earlier epochs panicked")))
    })?;
    Ok(Tally::ONE_PASSED)
}

fn script(project: &Project, ready: &Ready) -> Outcome {
    node_tests::run_below(project, ready, "web/test")
}

fn browser(project: &Project, ready: &Ready) -> Outcome {
    node_tests::run_below(project, ready, "web/e2e")
}

fn story_table(project: &Project, ready: &Ready) -> Outcome {
    stories::compare(project, ready)
}

fn golden_table(project: &Project, ready: &Ready) -> Outcome {
    golden::compare(project, ready)
}

/// Says what became slower or faster. Nothing fails for it.
fn count_instructions(project: &Project, _: &Ready) -> Outcome {
    match counts::count(project)? {
        Some(counted) => counts::report(project, &counted)?
            .iter()
            .for_each(|line| println!("{line}")),
        None => {
            println!("skipped: counting instructions needs valgrind");
            return Ok(Tally::ONE_SKIPPED);
        }
    }
    Ok(Tally::ONE_PASSED)
}

#[cfg(test)]
mod tests {
    use super::STEPS;

    #[test]
    fn what_needs_the_page_comes_after_it_is_built() {
        let built = STEPS.iter().position(|step| step.name == super::BUILD);
        let first_on_page = STEPS.iter().position(|step| step.needs_page);
        assert!(built < first_on_page);
    }
}
