//! `replay`: replays the run in a share URL.

use engine::command::replay_phases;
use engine::error::InputError;
use engine::run::VerdictKind;
use engine::scenario::{EPOCH, FoundLink};

use crate::args::{ReplayArgs, values};
use crate::links;
use crate::output::out;
use crate::output::report;
use crate::output::summary;
use crate::runner::{self, exit_code};

/// Replays the link, prints the result and verifies the link's hash. Returns the exit code.
pub(crate) fn run(arguments: &ReplayArgs) -> Result<u8, InputError> {
    let (FoundLink { run, .. }, note) = links::read_with_note(arguments.link.link.text())?;
    let ticks = values::ticks(&arguments.link.ticks)?;
    let phases = replay_phases(&run, ticks);
    let summarize = arguments.summary || summary::is_wanted(arguments.json, arguments.verbose);
    let note_row = summary::row("sender note", note.as_deref().unwrap_or_default());
    if summarize {
        out::line(summary::header(&run, summary::url_defaults(&run), phases.ticks) + &note_row);
    } else if !arguments.json {
        out::line(report::header(&run, phases.ticks) + &note_row);
    }
    let result = runner::catch_panic(|| {
        runner::simulate(run.clone(), phases, arguments.prove, arguments.json)
    });
    let outcome = match result {
        Ok(outcome) => outcome?,
        Err(message) => {
            out::note!("{}", report::panic_text(&run, phases, &message).trim_end());
            return Ok(exit_code(VerdictKind::EngineFault));
        }
    };
    // The hash of a tick that the run never reached cannot be checked.
    let is_cut_short =
        outcome.memory_stop.is_some() && run.at.is_none_or(|at| at.tick.0 > outcome.tick);
    let expected_hash = run.expected_hash.filter(|_| !is_cut_short);
    let hash_matches = expected_hash.map(|expected| expected == outcome.hash);
    if arguments.json {
        let mut value = report::outcome_json(&run, phases.ticks, &outcome);
        value["verified"] = hash_matches.into();
        value["note"] = note.into();
        if let Some(stall) = &outcome.stall {
            value["stall"] = stall.as_str().into();
        }
        out::line(value);
    } else if summarize {
        out::text(&summary::outcome(&outcome));
        if let Some(expected) = expected_hash {
            out::text(&summary::hash_check(expected, outcome.hash));
        }
    } else {
        out::text(&report::outcome_text(run.seed, &outcome));
        match (hash_matches, expected_hash) {
            (Some(true), _) => out::line("hash              verified"),
            (Some(false), Some(expected)) => out::line(format_args!(
                "hash              differs: the link says {}, this run has {}",
                report::hex(expected),
                report::hex(outcome.hash)
            )),
            _ => {}
        }
    }
    if hash_matches == Some(false) && run.epoch == EPOCH {
        return Ok(exit_code(VerdictKind::EngineFault));
    }
    Ok(exit_code(outcome.verdict))
}
