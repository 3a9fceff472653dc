//! `workload-fuzz`: runs the simulated cluster from the command line. It turns flags into a Run,
//! hands it to the engine and prints what came of it. Must never know how a run works inside: a run
//! is played by `play`, or by the engine's `hunt` for those who take one apart.

mod args;
mod commands;
mod files;
mod forms;
mod links;
mod output;
mod play;
mod promises;
mod seeds;
mod stop;
mod story_input;
mod target;

use std::process::ExitCode;

use clap::Parser as _;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use engine::error::InputError;
use engine::run::VerdictKind;
use mimalloc::MiMalloc;

use args::{Arguments, Command};

/// A run is made of many small things that live for a few ticks, and a sweep of many runs at once: both
/// are what the system's allocator is slowest at.
#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

fn main() -> ExitCode {
    let arguments = Arguments::try_parse().unwrap_or_else(|error| explained(error).exit());
    ExitCode::from(finish(|| dispatch(arguments)))
}

/// Who gives a link alone wants it played.
fn explained(mut error: clap::Error) -> clap::Error {
    let given = error.get(ContextKind::InvalidSubcommand);
    let is_link = matches!(given, Some(ContextValue::String(word)) if word.contains("v=1"));
    if error.kind() == ErrorKind::InvalidSubcommand && is_link {
        let tip = "use `workload-fuzz replay` to run a share link".into();
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip]));
    }
    error
}

fn dispatch(arguments: Arguments) -> Result<u8, InputError> {
    match arguments.command {
        None => commands::single::run(&arguments.run),
        Some(Command::Replay(replay)) => commands::replay::run(&replay),
        Some(Command::Sweep(sweep)) => commands::sweep::run(&sweep),
        Some(Command::Shrink(shrink)) => commands::shrink::run(&shrink),
        Some(Command::Odds(odds)) => commands::odds::run(&odds),
        Some(Command::Trace(trace)) => commands::trace::run(&trace),
        Some(Command::Test(test)) => commands::test::run(&test),
        Some(Command::Story(story)) => commands::story::run(&story),
        Some(Command::Challenge(challenge)) => commands::challenge::run(&challenge),
        Some(Command::Mutants(table)) => commands::mutants::run(&table),
        Some(Command::Rolling(table)) => commands::rolling::run(&table),
        Some(Command::Golden(table)) => commands::golden::run(&table),
        Some(Command::Bench(bench)) => commands::bench::run(&bench),
    }
}

/// The exit code of a command. A panic is a bug of ours, whichever command meets it, and never looks
/// like a violation, whose code Rust gives to panics.
fn finish(work: impl FnOnce() -> Result<u8, InputError>) -> u8 {
    match play::caught(work) {
        Ok(Ok(code)) => code,
        Ok(Err(error)) => {
            output::out::note!("error: {error}");
            output::out::BAD_INPUT
        }
        Err(message) => {
            output::out::note!("engine fault: {message}");
            play::exit_code(VerdictKind::EngineFault)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panic_of_any_command_ends_with_the_code_of_an_engine_fault() {
        assert_eq!(finish(|| panic!("a bug")), 70);
        assert_eq!(finish(|| Ok(4)), 4);
        assert_eq!(finish(|| Err(InputError::new("a", "b", "c"))), 2);
    }
}
