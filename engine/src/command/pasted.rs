//! Reads pasted text that contains a share link or a `workload-fuzz` command.

use vsr::ids::Tick;

use super::run_flags::story_run;
use super::{Flag, RunFlags, TICKS_DEFAULT, parse_ticks, replay_phases, shell};
use crate::error::InputError;
use crate::fuzz::{FuzzOptions, FuzzRun};
use crate::scenario::{
    Action, Cursor, EPOCH, FoundLink, Plane, Run, TimedAction, Verb, decode, encode,
    excerpt_for_error, find_link, seed_from_text, suggest,
};
use crate::trace::{Recorder, Recording};

/// Longer texts are only searched for share links.
const COMMAND_BYTES_MAX: usize = 64 << 10;

/// The longest fault phase of a pasted command.
const PASTED_TICKS_MAX: u32 = 1_000_000;

/// Limits the simulation that finds where a pasted command's run ends, which blocks the web page.
const DELIVERIES_MAX: u64 = 250_000;

/// The run that a pasted text describes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pasted {
    pub found: FoundLink,
    /// Warnings to show to the user, one line each.
    pub notes: Vec<String>,
}

impl Pasted {
    /// The consensus group to display first, if the default group gets no requests.
    #[must_use]
    pub fn group(&self) -> Option<&'static str> {
        (self.found.run.workload.plane == Plane::Metadata).then_some("meta")
    }

    fn from_url(link: String) -> Result<Self, InputError> {
        let run = decode(&link)?;
        Ok(FoundLink {
            run,
            link,
            passed_over: None,
        }
        .into())
    }
}

impl From<FoundLink> for Pasted {
    fn from(found: FoundLink) -> Self {
        Self {
            found,
            notes: Vec::new(),
        }
    }
}

/// Finds the run in a text. A command gives the share link that the CLI would print for it.
///
/// # Errors
/// If the text has no run, an invalid one, or several different ones.
pub fn read_pasted(text: &str) -> Result<Pasted, InputError> {
    let link = find_link(text);
    if text.len() > COMMAND_BYTES_MAX {
        return link.map(Pasted::from);
    }
    let mut commands = shell::find_commands(text);
    commands.retain(|words| {
        words.first().is_some_and(|first| {
            first.starts_with('-') || ["replay", "story", "sweep", "fuzz"].contains(&first.as_str())
        })
    });
    // `cargo run` echoes the command.
    commands.dedup();
    let words: Vec<&str> = commands
        .iter()
        .take(1)
        .flatten()
        .map(String::as_str)
        .collect();
    match (link, words.as_slice()) {
        (link, ["replay", rest @ ..]) => replay(link?, rest),
        // A URL next to a command is the command's output. Prefer it, as it has the seed.
        (link @ Ok(_), _) | (link, []) => link.map(Pasted::from),
        _ if commands.len() > 1 => {
            let found = format!("{} different commands", commands.len());
            Err(InputError::new("command line", found, "one command"))
        }
        (_, ["story", name, ..]) => Pasted::from_url(encode(&story_run(name)?)),
        (_, [name @ ("sweep" | "fuzz" | "story"), ..]) => {
            let expected = "a single run, such as workload-fuzz --seed 211";
            Err(InputError::new(*name, "a command with many runs", expected))
        }
        (_, flags) => single_run(flags),
    }
}

fn replay(found: FoundLink, words: &[&str]) -> Result<Pasted, InputError> {
    // A run from another engine epoch may end differently in this build, so do not simulate it.
    if found.run.at.is_some() || found.run.epoch != EPOCH {
        return Ok(found.into());
    }
    let parts = words.iter().flat_map(|word| word.split('='));
    let ticks = parts.skip_while(|part| *part != "--ticks").nth(1);
    let phases = replay_phases(&found.run, parse_ticks(ticks.unwrap_or(TICKS_DEFAULT))?);
    let mut pasted = run_to_end(found.run, phases, DELIVERIES_MAX)?;
    pasted.found.passed_over = found.passed_over;
    Ok(pasted)
}

fn single_run(words: &[&str]) -> Result<Pasted, InputError> {
    let (flags, seed) = parse_flags(words)?;
    let run = flags.to_run(seed.unwrap_or(Run::default().seed))?;
    let mut notes = flags.warnings(&run);
    if seed.is_none() {
        notes.push(format!(
            "The command has no --seed, so this run uses seed {}",
            run.seed
        ));
    }
    let phases = flags.phases(&run)?;
    let mut pasted = run_to_end(run, phases, DELIVERIES_MAX)?;
    pasted.notes.extend(notes);
    Ok(pasted)
}

fn parse_flags(words: &[&str]) -> Result<(RunFlags, Option<u64>), InputError> {
    let (mut flags, mut seed) = (RunFlags::default(), None);
    let mut words = words.iter().copied();
    while let Some(word) = words.next() {
        let (name, inline) = word
            .split_once('=')
            .map_or((word, None), |(name, value)| (name, Some(value)));
        let mut value = || {
            // An ignored flag would otherwise swallow the next one unnoticed.
            let value = inline.or_else(|| words.next().filter(|it| !it.starts_with("--")));
            value.ok_or_else(|| InputError::new(name, "no value", "a value after the flag"))
        };
        let twice = || InputError::new(name, "given twice", "each flag once");
        match (name, Flag::from_name(name), inline) {
            ("--json" | "--verbose" | "-v" | "--summary", ..) => {}
            ("--output" | "-o" | "--prove" | "--memory-limit", ..) => _ = value()?,
            ("--seed", ..) if seed.is_some() => return Err(twice()),
            ("--seed", ..) => seed = Some(seed_from_text(name, value()?)?),
            (_, Some(flag), _) if flag != Flag::Set && flags.has(flag) => return Err(twice()),
            (_, Some(flag), _) if flag.value_name().is_some() => flags.add(flag, value()?),
            (_, Some(flag), None) => flags.add(flag, ""),
            (_, Some(_), Some(text)) => {
                return Err(InputError::new(name, excerpt_for_error(text), "no value"));
            }
            (_, None, _) => {
                let names = Flag::ALL
                    .iter()
                    .flat_map(|it| [Some(it.name()), it.alias()]);
                let names = names.flatten().chain(["--seed"]);
                let names = names.filter(|known| suggest::may_mean_flag(name, known));
                let mut expected = Vec::from_iter(names.take(3)).join(" or ");
                if expected.is_empty() {
                    expected = "a flag such as --seed or --faults".into();
                }
                let name = excerpt_for_error(name);
                return Err(InputError::new(name, "unknown flag", expected));
            }
        }
    }
    Ok((flags, seed))
}

/// Simulates the run to get its final share link. Which faults are healed, and when the quiesce
/// phase ends, depend on the run's state.
pub(super) fn run_to_end(
    run: Run,
    phases: FuzzOptions,
    deliveries_max: u64,
) -> Result<Pasted, InputError> {
    if phases.ticks > PASTED_TICKS_MAX {
        return Err(too_long(phases));
    }
    let mut running = FuzzRun::begin(run.clone(), phases, Recorder::new(Recording::Nothing, 0))?;
    while !running.advance() {
        if running.in_fault_phase() && running.simulation().totals().delivered > deliveries_max {
            return end_of_fault_phase(run, phases);
        }
    }
    Pasted::from_url(running.simulation().link())
}

/// Returns the run positioned at the end of its fault phase, which needs no simulation.
fn end_of_fault_phase(mut run: Run, phases: FuzzOptions) -> Result<Pasted, InputError> {
    if phases.heal {
        return Err(too_long(phases));
    }
    let tick = Tick(phases.ticks.into());
    run.at = Some(Cursor { tick, step: 0 });
    let mut notes = Vec::new();
    if phases.settle
        && run
            .acts
            .iter()
            .all(|timed| timed.action.verb != Verb::Settle)
    {
        run.add_act(TimedAction {
            tick: Tick(tick.0 + 1),
            action: Action::of(Verb::Settle),
        });
        notes.push("This long run opens before its quiesce phase; press Play to finish it".into());
    }
    Ok(Pasted {
        notes,
        ..Pasted::from_url(encode(&run))?
    })
}

fn too_long(phases: FuzzOptions) -> InputError {
    let found = format!("{} is too long for a pasted command", phases.ticks);
    InputError::new(
        "--ticks",
        found,
        "fewer ticks, or the share link that the command prints",
    )
}
