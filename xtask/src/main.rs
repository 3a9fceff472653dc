//! `cargo xtask COMMAND`: installs tools, builds, serves, tests and benchmarks the project.
//!
//! Every command waits for this crate to compile, so a dependency may cost about a second of CPU time.

mod against;
mod arguments;
mod bench;
mod cache;
mod cargo;
mod counts;
mod dist;
mod epochs;
mod files;
mod golden;
mod listing;
mod mutants;
mod process;
mod program;
mod project;
mod release;
mod serve;
mod setup;
mod site;
mod stories;
mod table;
mod tally;
mod test;
mod tidy;
mod trunk;
mod watch;

use anyhow::Result;
use arguments::usage_error;
use lexopt::Parser;
use project::Project;
use std::process::ExitCode;

struct Command {
    name: &'static str,
    summary: &'static str,
    help: &'static str,
    run: fn(&Project, Parser) -> Result<()>,
}

const COMMANDS: [Command; 11] = [
    Command {
        name: "serve",
        summary: "install missing tools, build the page, serve it and print its URL",
        help: serve::HELP,
        run: serve::run,
    },
    Command {
        name: "test",
        summary: "install missing tools, then run the quick tests, or the named steps",
        help: test::HELP,
        run: test::run,
    },
    Command {
        name: "soak",
        summary: "run the slow tests: sweeps, exhaustive models, site generators and earlier epochs",
        help: test::soak::HELP,
        run: test::soak::run,
    },
    Command {
        name: "golden",
        summary: "compare the golden hashes natively, under Node and in Chromium",
        help: golden::HELP,
        run: golden::run,
    },
    Command {
        name: "bench",
        summary: "measure speed natively and in Chromium, and the page's size",
        help: bench::HELP,
        run: bench::run,
    },
    Command {
        name: "stories",
        summary: "run every built-in story with its rules enabled and disabled, natively and in wasm",
        help: stories::HELP,
        run: stories::run,
    },
    Command {
        name: "mutants",
        summary: "disable each protocol rule and check that an invariant catches it",
        help: mutants::HELP,
        run: mutants::run,
    },
    Command {
        name: "dist",
        summary: "build the release site into dist/",
        help: dist::HELP,
        run: dist::run,
    },
    Command {
        name: "release",
        summary: "build and package the site, the npm tarball and the CLI",
        help: release::HELP,
        run: release::run,
    },
    Command {
        name: "tidy",
        summary: "check module layering and other source conventions",
        help: tidy::HELP,
        run: tidy::run,
    },
    Command {
        name: "trunk-hook",
        summary: "build the site for Trunk (called by Trunk.toml)",
        help: trunk::HELP,
        run: trunk::hook,
    },
];

fn main() -> ExitCode {
    let Err(error) = dispatch(std::env::args().skip(1).collect()) else {
        return ExitCode::SUCCESS;
    };
    if error.is::<lexopt::Error>() {
        // Without its cause, which repeats the message.
        eprintln!("error: {error}");
        return ExitCode::from(2);
    }
    eprintln!("error: {error:#}");
    ExitCode::FAILURE
}

fn dispatch(mut words: Vec<String>) -> Result<()> {
    if words.is_empty() {
        return Err(usage_error(format!("no command given\n\n{}", overview())));
    }
    let name = words.remove(0);
    if matches!(name.as_str(), "--help" | "-h" | "help") {
        println!("{}", overview());
        return Ok(());
    }
    let Some(command) = COMMANDS.iter().find(|command| command.name == name) else {
        return Err(usage_error(format!(
            "unknown command `{name}`; `cargo xtask --help` lists the commands"
        )));
    };
    if words.iter().any(|word| word == "--help" || word == "-h") {
        println!("{}", command.help);
        return Ok(());
    }
    match (command.run)(&Project::locate()?, Parser::from_args(words)) {
        Err(error) if error.is::<lexopt::Error>() => Err(usage_error(format!(
            "{error}; see `cargo xtask {name} --help`"
        ))),
        outcome => outcome,
    }
}

fn overview() -> String {
    let mut text = String::from("cargo xtask COMMAND\n\nCommands:\n\n");
    for command in &COMMANDS {
        text += &format!("  {:<10} {}\n", command.name, command.summary);
    }
    text += "\n`cargo xtask COMMAND --help` describes a command.";
    text
}

#[cfg(test)]
mod tests {
    use super::{COMMANDS, overview};

    #[test]
    fn the_overview_and_each_help_name_the_command() {
        for command in &COMMANDS {
            assert!(overview().contains(command.summary));
            let usage = format!("cargo xtask {}", command.name);
            assert!(command.help.starts_with(&usage), "{}", command.help);
        }
    }
}
