//! The steps of `test`: what each needs, how it runs and how its results are counted.

use super::native_tests::{self, PROFILE, build_cli};
use super::node_tests::{self, Suite};
use super::portability;
use crate::cargo;
use crate::counts;
use crate::epochs;
use crate::files;
use crate::process::{run, stdout_of};
use crate::program;
use crate::project::Project;
use crate::setup::{Needs, ToolPaths};
use crate::site::{self, Profile};
use crate::table;
use crate::tally::Tally;
use crate::tidy;
use Tier::{Ci, Quick, Soak};
use anyhow::{Result, bail};
use std::process::Command;

/// A step's test counts, or the error that kept it from running.
pub(crate) type Outcome = Result<Tally>;

/// Which command runs a step. `ci` includes `quick`, and the soak only the builds that it needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tier {
    Quick,
    Ci,
    Soak,
}

pub(crate) struct Step {
    pub(crate) name: &'static str,
    /// The first tier that runs it.
    pub(crate) tier: Tier,
    pub(crate) needs: Needs,
    /// The steps that must succeed first, because this step uses their output.
    inputs: &'static [&'static str],
    /// Whether it waits for all earlier steps, so that it has the machine to itself.
    pub(crate) runs_alone: bool,
    pub(crate) run: fn(&Project, &ToolPaths) -> Outcome,
}

impl Step {
    /// Whether `name` is this step or a group that includes it.
    pub(crate) fn is_selected_by(&self, name: &str) -> bool {
        match name {
            "quick" => self.tier == Quick,
            "ci" => self.tier != Soak,
            "soak" => self.tier == Soak || ["site", "cli"].contains(&self.name),
            "all" => true,
            _ => match GROUPS.iter().find(|(group, _)| *group == name) {
                Some((_, members)) => members.split(' ').any(|it| self.is_selected_by(it)),
                None => name == self.name,
            },
        }
    }

    pub(crate) fn depends_on(&self, other: &Self) -> bool {
        self.inputs.contains(&other.name)
            || (other.name == SETUP.name && self.needs != NOTHING)
            || (other.name == BROWSER_SETUP.name && self.needs.browsers() != NOTHING)
    }

    const fn with_inputs(self, inputs: &'static [&'static str]) -> Self {
        Self { inputs, ..self }
    }

    const fn exclusive(self) -> Self {
        Self {
            runs_alone: true,
            ..self
        }
    }
}

const NOTHING: Needs = Needs {
    wasm_target: false,
    npm: false,
    browser: false,
    other_browsers: false,
    site_tools: false,
};
const NPM: Needs = Needs {
    npm: true,
    ..NOTHING
};
const BROWSER: Needs = Needs {
    browser: true,
    ..NPM
};
const OTHER_BROWSERS: Needs = Needs {
    other_browsers: true,
    ..NPM
};
const HOSTING: Needs = Needs {
    other_browsers: true,
    site_tools: true,
    ..BROWSER
};

/// A pseudo-step that installs the tools of all chosen steps at once.
pub(crate) const SETUP: Step = step("set-up", Quick, NOTHING, |_, _| Ok(Tally::default()));
/// Browsers have their own, so that the other steps run without them.
pub(crate) const BROWSER_SETUP: Step = step("browser-set-up", Quick, NOTHING, SETUP.run);

/// Names for several steps, other than the tiers.
const GROUPS: [(&str, &str); 5] = [
    ("native", "engine fuzzers programs"),
    ("browser", "journeys page"),
    ("build", "site cli epochs"),
    (
        "product",
        "quick site cli lints weblint docs native script stories browser other-browsers",
    ),
    (
        "packaging",
        "site release-cli release-golden counts epochs install hosting",
    ),
];

const SITE: &[&str] = &["site", "quick-site"];
const BUILT: &[&str] = &["site", "quick-site", "cli"];

/// All steps by priority: quick checks, then long builds, then short steps that fill the gaps.
/// Steps that take the same cargo lock are kept apart, or wait for each other.
pub(crate) const STEPS: [Step; 33] = [
    step("format", Quick, NOTHING, format),
    step("tidy", Quick, NOTHING, tidy_rules),
    step("engine", Quick, NOTHING, native_tests::engine),
    step("lints", Ci, NOTHING, lints),
    step("release-cli", Soak, NOTHING, install_cli),
    step("site", Ci, Needs::PAGE, |project, tools| {
        refresh_site(project, tools, Profile::Release)
    }),
    // After `site`, it finds nothing to do.
    step("quick-site", Quick, Needs::PAGE, |project, tools| {
        refresh_site(project, tools, Profile::Incremental)
    })
    .with_inputs(&["site"]),
    step("types", Quick, NPM, check_types),
    step("weblint", Ci, NPM, web_lints),
    step("epochs", Soak, Needs::PAGE, |project, _| {
        epochs::publish_all(project, &project.dist(), epochs::Build::Quick)
    }),
    // After `epochs`, it reuses that step's build.
    step("newest-epoch", Ci, Needs::PAGE, |project, _| {
        epochs::publish_newest(project)
    })
    .with_inputs(&["epochs"]),
    step("docs", Ci, NOTHING, docs),
    step("cli", Ci, NOTHING, |project, _| {
        build_cli(project).map(|_| Tally::ONE_PASSED)
    }),
    step("programs", Ci, NOTHING, native_tests::programs),
    step("fuzzers", Ci, NOTHING, native_tests::fuzzers),
    step("install", Soak, NOTHING, native_tests::install),
    step("native-sweeps", Soak, NOTHING, native_tests::soak),
    step("windows", Soak, NOTHING, portability::windows),
    step("workflows", Soak, NOTHING, portability::workflows),
    // Both follow the tutorial in the same folder, so one waits for the other.
    step("zsh", Soak, NOTHING, portability::zsh).with_inputs(&["programs"]),
    step("script", Ci, NPM, |project, tools| {
        node_tests::run(project, tools, &[Suite::Script])
    })
    .with_inputs(BUILT),
    step("golden", Quick, BROWSER, golden_table).with_inputs(SITE),
    step("stories", Ci, NPM, story_table).with_inputs(BUILT),
    step("release-golden", Soak, BROWSER, release_golden_table)
        .with_inputs(&["site", "release-cli"]),
    step("counts", Soak, NOTHING, count_instructions).with_inputs(&["release-cli"]),
    step("script-sweeps", Soak, NPM, |project, tools| {
        node_tests::soak(project, tools, &[Suite::Script])
    })
    .with_inputs(&["site", "cli", "script"]),
    // These two mostly wait for one file, so they fill a core that the last build leaves idle.
    step("other-browsers", Ci, OTHER_BROWSERS, |project, tools| {
        node_tests::run(project, tools, &[Suite::OtherBrowsers])
    })
    .with_inputs(&["site", "quick-site", "newest-epoch"]),
    step("package", Ci, BROWSER, |project, tools| {
        node_tests::run(project, tools, &[Suite::Hosting])
    })
    .with_inputs(&["site", "quick-site", "cli", "newest-epoch"]),
    step("journeys", Quick, BROWSER, |project, tools| {
        node_tests::run(project, tools, &[Suite::Journeys])
    })
    .with_inputs(SITE)
    .exclusive(),
    step("page", Ci, BROWSER, |project, tools| {
        node_tests::run(project, tools, &[Suite::Page])
    })
    .with_inputs(BUILT)
    .exclusive(),
    step("page-sweeps", Soak, BROWSER, |project, tools| {
        node_tests::soak(project, tools, &[Suite::Journeys, Suite::Page])
    })
    .with_inputs(BUILT)
    .exclusive(),
    step("browser-sweeps", Soak, OTHER_BROWSERS, |project, tools| {
        node_tests::soak(project, tools, &[Suite::OtherBrowsers])
    })
    .with_inputs(&["site", "epochs"])
    .exclusive(),
    step("hosting", Soak, HOSTING, |project, tools| {
        node_tests::soak(project, tools, &[Suite::Hosting])
    })
    .with_inputs(&["site", "epochs", "release-cli"])
    .exclusive(),
];

const fn step(
    name: &'static str,
    tier: Tier,
    needs: Needs,
    run: fn(&Project, &ToolPaths) -> Outcome,
) -> Step {
    Step {
        name,
        tier,
        needs,
        inputs: &[],
        runs_alone: false,
        run,
    }
}

fn format(project: &Project, _: &ToolPaths) -> Outcome {
    run(
        "the format check",
        cargo::in_workspace(project).args(["fmt", "--all", "--check"]),
    )?;
    Ok(Tally::ONE_PASSED)
}

/// A cargo command with its own target folder, so that it does not wait for the tests to compile.
pub(super) fn checking(project: &Project, subcommand: &str) -> Command {
    let mut command = cargo::in_workspace(project);
    command.args([subcommand, PROFILE, "--quiet", "--target-dir"]);
    command.arg(project.target().join("checks"));
    command
}

fn lints(project: &Project, _: &ToolPaths) -> Outcome {
    let mut command = checking(project, "clippy");
    command.args(["--workspace", "--all-targets", "--", "-D", "warnings"]);
    run("clippy", &mut command)?;
    Ok(Tally::ONE_PASSED)
}

fn docs(project: &Project, _: &ToolPaths) -> Outcome {
    let mut command = checking(project, "doc");
    command.args(["--no-deps", "-pvsr", "-pengine", "--features=encoding"]);
    run("cargo doc", command.env("RUSTDOCFLAGS", "-D warnings"))?;
    Ok(Tally::ONE_PASSED)
}

fn tidy_rules(project: &Project, _: &ToolPaths) -> Outcome {
    tidy::check(project)?;
    Ok(Tally::ONE_PASSED)
}

fn check_types(project: &Project, _: &ToolPaths) -> Outcome {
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
                println!("{failure:#}");
                tally += Tally::ONE_FAILED;
            }
        }
    }
    Ok(tally)
}

fn web_lints(project: &Project, _: &ToolPaths) -> Outcome {
    let mut command = Command::new("node");
    command.args([
        "node_modules/@biomejs/biome/bin/biome",
        "check",
        "--error-on-warnings",
    ]);
    run("Biome", command.current_dir(project.web()))?;
    Ok(Tally::ONE_PASSED)
}

fn refresh_site(project: &Project, tools: &ToolPaths, profile: Profile) -> Outcome {
    site::refresh(project, tools, profile)?;
    Ok(Tally::ONE_PASSED)
}

/// Builds the release CLI for later steps, and tests `cargo install --path cli` with that build.
fn install_cli(project: &Project, _: &ToolPaths) -> Outcome {
    let built = program::build_current(project)?;
    let root = project.scratch().join("installed");
    files::remove(&root)?;
    let mut command = cargo::in_workspace(project);
    command.args([
        "install",
        "--quiet",
        "--locked",
        "--offline",
        "--path",
        "cli",
    ]);
    run("cargo install", command.arg("--root").arg(&root))?;
    let [expected, found] = [built, program::path_in(&root.join("bin"))].map(|program| {
        let arguments = ["--seed", "3", "--ticks", "300"];
        let output = stdout_of(Command::new(program).args(arguments).current_dir(&root))?;
        output
            .lines()
            .find(|line| line.starts_with("link"))
            .map(str::to_owned)
    });
    if found.is_none() || found != expected {
        bail!("the installed workload-fuzz printed {found:?}, expected {expected:?}");
    }
    Ok(Tally::ONE_PASSED)
}

fn story_table(project: &Project, tools: &ToolPaths) -> Outcome {
    table::compare(project, tools, &build_cli(project)?, "story", &[])
}

fn golden_table(project: &Project, tools: &ToolPaths) -> Outcome {
    let mut tally = table::run_in_wasm(project, tools, "golden", &[])?;
    tally += native_tests::golden(project)?;
    Ok(tally)
}

fn release_golden_table(project: &Project, tools: &ToolPaths) -> Outcome {
    let cli = program::build_current(project)?;
    table::compare(project, tools, &cli, "golden", &[])
}

fn count_instructions(project: &Project, _: &ToolPaths) -> Outcome {
    let comparisons = counts::compare(project, &counts::count(project)?)?;
    comparisons.iter().for_each(|line| println!("{line}"));
    counts::check(&comparisons)?;
    Ok(Tally::ONE_PASSED)
}

#[cfg(test)]
mod tests {
    use super::STEPS;

    #[test]
    fn every_input_is_an_earlier_step() {
        for (index, step) in STEPS.iter().enumerate() {
            for input in step.inputs {
                assert!(
                    STEPS[..index].iter().any(|earlier| earlier.name == *input),
                    "{input}"
                );
            }
        }
    }
}
