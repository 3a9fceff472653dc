//! `mutants`: mutation testing. Runs each protocol rule's scripted scenario with and without the
//! rule, and counts the random seeds needed to detect that the rule is missing.

use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use engine::error::InputError;
use engine::fuzz::{MUTANTS, Mutant, Trial};
use engine::oracle::Violation;
use engine::scenario::{whole_number, write_mutations};
use serde_json::json;

use crate::args::analysis::MutantsArgs;
use crate::args::values;
use crate::output::out;
use crate::output::report::verdict_name;
use crate::watchdog::MONITOR;

/// Upper bound on fuzzed seeds per mutation.
const SEEDS_MAX: u64 = 1_000_000;

/// Exit code when a mutation's scripted test fails.
const FAILED: u8 = 1;

struct FuzzResult {
    cap: u64,
    /// Seeds started. Less than `cap` if the mutation was caught or time ran out.
    tried: u64,
    /// The lowest seed that detected the mutation, and the invariant violation that it caused.
    found: Option<(u64, Violation)>,
}

pub(crate) fn run(arguments: &MutantsArgs) -> Result<u8, InputError> {
    let seeds_max = Some(whole_number("--sweep", &arguments.sweep, 0..=SEEDS_MAX)?)
        .filter(|&seeds_max| seeds_max > 0);
    let end = Instant::now() + values::seconds(&arguments.seconds)?;
    if !arguments.json {
        let seeds = seeds_max.map_or(String::new(), |seeds_max| {
            format!("seeds, {seeds_max} at most")
        });
        out::line(format_args!(
            "{:<9} {:<6} {:<11} {:>5}  {:<34} {seeds}",
            "mutation", "story", "without", "hits", "with"
        ));
    }
    let rows = u32::try_from(MUTANTS.len()).unwrap_or(u32::MAX);
    let mut failed = 0;
    for (index, mutant) in (0..).zip(MUTANTS) {
        let trial = mutant.try_story(MONITOR);
        failed += u32::from(!trial.passed);
        // Time left unused by one mutation is shared among the remaining ones.
        let left = end.saturating_duration_since(Instant::now());
        let time_limit = left / (rows - index);
        let fuzzed = seeds_max.map(|seeds_max| sweep(mutant, seeds_max, time_limit));
        if arguments.json {
            print_json(mutant, &trial, fuzzed.as_ref());
        } else {
            print(mutant, &trial, fuzzed.as_ref());
        }
    }
    if !arguments.json {
        out::line(format_args!("mutants: {rows} rows, {failed} failed"));
    }
    Ok(if failed == 0 { 0 } else { FAILED })
}

/// Fuzzes seeds from 1 on all cores until the mutation is detected or a limit is reached.
fn sweep(mutant: &Mutant, seeds_max: u64, time_limit: Duration) -> FuzzResult {
    let end = Instant::now() + time_limit;
    let next = AtomicU64::new(1);
    let found: Mutex<Option<(u64, Violation)>> = Mutex::new(None);
    rayon::broadcast(|_| {
        let is_found = || found.lock().is_ok_and(|found| found.is_some());
        while !is_found() && Instant::now() < end {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            if seed > seeds_max {
                return;
            }
            if let Some(violation) = mutant.try_seed(seed, MONITOR)
                && let Ok(mut found) = found.lock()
                && found.as_ref().is_none_or(|(first, _)| seed < *first)
            {
                *found = Some((seed, violation));
            }
        }
    });
    FuzzResult {
        cap: seeds_max,
        tried: seeds_max.min(next.into_inner() - 1),
        found: found.into_inner().unwrap_or_default(),
    }
}

fn print(mutant: &Mutant, trial: &Trial, fuzzed: Option<&FuzzResult>) {
    let fired: Vec<String> = trial
        .fired
        .iter()
        .map(|found| format!("{} at {}", found.property.id(), found.tick))
        .collect();
    let fired = if fired.is_empty() {
        "nothing".to_owned()
    } else {
        fired.join(", ")
    };
    let seeds = match fuzzed {
        None => String::new(),
        Some(FuzzResult {
            tried, found: None, ..
        }) => format!("— of {tried}"),
        Some(FuzzResult {
            found: Some((seed, violation)),
            ..
        }) => format!("{seed}, {}", violation.property.id()),
    };
    let failed = if trial.passed { "" } else { "  FAILED" };
    out::line(format_args!(
        "{:<9} {:<6} {:<11} {:>5}  {fired:<34} {seeds}{failed}",
        write_mutations(mutant.mutations()),
        mutant.story,
        verdict_name(trial.clean.kind),
        trial.hits,
    ));
    for mutation in mutant.mutations().iter() {
        let (rule, instead) = (mutation.rule(), mutation.behaviour_when_disabled());
        out::line(format_args!(
            "          {} {rule} When disabled: {instead}",
            mutation.name()
        ));
    }
}

fn print_json(mutant: &Mutant, trial: &Trial, fuzzed: Option<&FuzzResult>) {
    let fired: Vec<_> = trial
        .fired
        .iter()
        .map(|found| json!({"property": found.property.id(), "tick": found.tick, "text": found.text}))
        .collect();
    let found = fuzzed.and_then(|fuzzed| fuzzed.found.as_ref());
    out::line(json!({
        "mutation": mutant.mutation.name(),
        "mutations": write_mutations(mutant.mutations()),
        "rule": mutant.mutation.rule(),
        "instead": mutant.mutation.behaviour_when_disabled(),
        "story": mutant.story,
        "without": verdict_name(trial.clean.kind),
        "explanation": trial.clean.text,
        "fired": fired,
        "hits": trial.hits,
        "passed": trial.passed,
        "sweep": fuzzed.map(|fuzzed| json!({
            "cap": fuzzed.cap,
            "tried": fuzzed.tried,
            "seeds": found.map(|(seed, _)| seed),
            "property": found.map(|(_, violation)| violation.property.id()),
        })),
    }));
}
