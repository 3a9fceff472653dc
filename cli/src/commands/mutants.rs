//! `mutants`: runs each mutation's schedule with the rule enabled and disabled, and counts how many random
//! runs it takes to catch the mutation without that schedule.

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

/// Upper bound on fuzzed seeds per mutation.
const SEEDS_MAX: u64 = 1_000_000;

/// Exit code when a mutation's scripted test fails.
const FAILED: u8 = 1;

/// The result of fuzzing one mutation.
struct FuzzResult {
    /// Maximum number of seeds.
    cap: u64,
    /// Seeds started. Less than `cap` if the mutation was caught or time ran out.
    tried: u64,
    /// The lowest seed that caught the mutation, and its violation.
    found: Option<(u64, Violation)>,
}

pub(crate) fn run(arguments: &MutantsArgs) -> Result<u8, InputError> {
    let cap =
        Some(whole_number("--sweep", &arguments.sweep, 0..=SEEDS_MAX)?).filter(|&cap| cap > 0);
    let end = Instant::now() + values::seconds(&arguments.seconds)?;
    if !arguments.json {
        let seeds = cap.map_or(String::new(), |cap| format!("seeds, {cap} at most"));
        out::line(format_args!(
            "{:<9} {:<6} {:<11} {:>5}  {:<34} {seeds}",
            "mutation", "story", "without", "hits", "with"
        ));
    }
    let rows = u32::try_from(MUTANTS.len()).unwrap_or(u32::MAX);
    let mut failed = 0;
    for (index, mutant) in (0..).zip(MUTANTS) {
        let trial = mutant.try_story();
        failed += u32::from(!trial.passed);
        // Time left unused by one mutation is shared among the remaining ones.
        let left = end.saturating_duration_since(Instant::now());
        let time_limit = left / (rows - index);
        let fuzzed = cap.map(|cap| sweep(mutant, cap, time_limit));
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

/// Fuzzes seeds from 1 on all cores until the mutation is caught, or the seed or time limit is
/// reached.
fn sweep(mutant: &Mutant, cap: u64, time_limit: Duration) -> FuzzResult {
    let end = Instant::now() + time_limit;
    let next = AtomicU64::new(1);
    let found: Mutex<Option<(u64, Violation)>> = Mutex::new(None);
    rayon::broadcast(|_| {
        let is_found = || found.lock().is_ok_and(|found| found.is_some());
        while !is_found() && Instant::now() < end {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            if seed > cap {
                return;
            }
            if let Some(violation) = mutant.try_seed(seed)
                && let Ok(mut found) = found.lock()
                && found.as_ref().is_none_or(|(first, _)| seed < *first)
            {
                *found = Some((seed, violation));
            }
        }
    });
    FuzzResult {
        cap,
        tried: cap.min(next.into_inner() - 1),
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
        let (rule, instead) = (mutation.rule(), mutation.instead());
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
        "instead": mutant.mutation.instead(),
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
