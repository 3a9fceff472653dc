//! The default command: executes one run described by flags.

use engine::error::InputError;
use engine::run::VerdictKind;

use crate::args::{Prove, SingleArgs};
use crate::output::out;
use crate::output::report;
use crate::output::summary;
use crate::runner::{self, exit_code};

pub(crate) fn run(arguments: &SingleArgs) -> Result<u8, InputError> {
    let run = arguments.to_run()?;
    let phases = arguments.shape.phases(&run)?;
    let ticks = phases.ticks;
    arguments.shape.print_warnings(&run);
    if arguments.json && arguments.seed.is_none() {
        out::note!("seed {}, derived from the clock", run.seed);
    }
    let summarize = arguments.summary || summary::is_wanted(arguments.json, arguments.verbose);
    // Iggy's fuzzer has the same name and flags, so a copied command seems to replay its run.
    let note = match arguments.seed.is_some() && run.story.name().is_none() {
        true => format!(
            "not Apache Iggy's run of seed {}: its random draws differ",
            run.seed
        ),
        false => String::new(),
    };
    let note = summary::row("note", &note);
    if summarize {
        let defaults = arguments.shape.defaults(run.seed)?;
        out::line(summary::header(&run, defaults, ticks) + &note);
    } else if !arguments.json {
        out::line(report::header(&run, ticks) + &note);
    }
    let prove = arguments.prove.unwrap_or(if arguments.json {
        Prove::Quick
    } else {
        Prove::Off
    });
    match runner::catch_panic(|| runner::simulate(run.clone(), phases, prove, arguments.json)) {
        Ok(outcome) => {
            let outcome = outcome?;
            if arguments.json {
                out::line(report::outcome_json(&run, ticks, &outcome));
            } else if summarize {
                out::text(&summary::outcome(&outcome));
            } else {
                out::text(&report::outcome_text(run.seed, &outcome));
            }
            Ok(exit_code(outcome.verdict))
        }
        Err(message) => {
            out::note!("{}", report::panic_text(&run, phases, &message).trim_end());
            Ok(exit_code(VerdictKind::EngineFault))
        }
    }
}
