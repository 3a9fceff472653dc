//! `sweep --crash-points`: runs the crash point cases of one URL in parallel.

mod tally;

use std::sync::{Mutex, PoisonError};
use std::time::Instant;

use engine::command::Flag;
use engine::error::InputError;
use engine::fuzz::FuzzOptions;
use engine::fuzz::crash_points::{CaseResult, CrashPoints, ListError, Scope};
use engine::run::VerdictKind;
use engine::scenario::{Run, encode};
use rayon::iter::{ParallelBridge as _, ParallelIterator as _};
use serde_json::json;

use super::totals::End;
use crate::args::{SweepArgs, values};
use crate::output::out;
use crate::output::progress::ProgressMeter;
use crate::output::report::verdict_name;
use crate::stop::{self, Stop};
use crate::watchdog::MONITOR;
use crate::{links, runner};
use tally::Tally;

/// Runs the cases and returns the exit code of the worst verdict.
pub(super) fn run(arguments: &SweepArgs) -> Result<u8, InputError> {
    let limit = arguments.seconds.as_deref().map(values::seconds);
    let limit = limit.transpose()?;
    let (run, scope) = read_run(arguments)?;
    let points = CrashPoints::list(&run, &scope).map_err(|error| refusal(error, &scope))?;
    if !arguments.json {
        out::text(&tally::header(&run, &scope, &points, arguments.verbose));
    }
    runner::silence_panics();
    let (began, stop) = (Instant::now(), Stop::on_signals().with_time_limit(limit));
    let tally = run_cases(&points, arguments, &stop)?;
    let end = if tally.cases == points.case_count() {
        End::Complete
    } else if stop.is_interrupted() {
        End::Interrupted
    } else {
        End::Early
    };
    match arguments.json {
        true => out::line(tally.json(&points, end, began.elapsed())),
        false => out::text(&tally.text(&points, end, began.elapsed())),
    }
    if points.point_count() == 0 {
        out::note!("nothing was tested: the chosen ticks and replicas have no write or fsync");
    }
    Ok(match end {
        End::Complete | End::Early => tally.exit_code(),
        End::Interrupted => stop::INTERRUPTED,
    })
}

/// The run of `--link` with the overrides of the other flags, and its chosen crash points.
fn read_run(arguments: &SweepArgs) -> Result<(Run, Scope), InputError> {
    let (link, flags) = (arguments.link.as_deref(), &arguments.shape);
    let found = links::read_with_text(link.unwrap_or_default())?;
    let (run, FuzzOptions { ticks, gates, .. }) = flags.to_reseeded(&found, found.run.seed)?;
    flags.print_warnings(&run);
    // With its own seed, a story needs no more time than the URL gives it.
    let ticks = match found.run.at.filter(|_| !flags.has(Flag::Ticks)) {
        Some(at) => u32::try_from(at.tick.0).unwrap_or(u32::MAX).max(1),
        None => ticks,
    };
    let mut scope = arguments.crashes.scope(&run, ticks)?;
    scope.gates = gates;
    scope.monitor = MONITOR;
    Ok((run, scope))
}

fn refusal(error: ListError, scope: &Scope) -> InputError {
    let (cases_max, tick) = match error {
        ListError::TooManyCases { cases_max, tick } => (cases_max, tick),
        ListError::Input(error) => return error,
    };
    let first = *scope.ticks.start();
    let fewer_ticks = match first < tick {
        true => format!("fewer ticks (--crash-ticks {first}..{tick} fits), "),
        false => String::new(),
    };
    InputError::new(
        "--crash-points",
        format!("more than {cases_max} cases by tick {tick}"),
        format!("{fewer_ticks}one replica (--crash-replica) or a higher limit (--max-cases)"),
    )
}

/// Runs the cases in order on all cores until a stop is requested.
fn run_cases(
    points: &CrashPoints,
    arguments: &SweepArgs,
    stop: &Stop,
) -> Result<Tally, InputError> {
    let progress = ProgressMeter::new(Some(points.case_count().into()), "cases", stop.deadline());
    let tally = Mutex::new(Tally::default());
    let wanted = (0..points.case_count()).take_while(|_| !stop.should_stop());
    let finished = wanted.par_bridge().try_for_each(|case| {
        let (result, loss_reason) = run_case(points, case)?;
        let is_failure = result.verdict.is_failure();
        if arguments.fail_fast && is_failure {
            stop.request();
        }
        let mut tally = tally.lock().unwrap_or_else(PoisonError::into_inner);
        if tally.add(&result, loss_reason) && is_failure {
            let (verdict, why) = (verdict_name(result.verdict), &result.explanation);
            progress.print(&format!("{verdict} case {case}: {why}\n  {}", result.link));
        }
        if arguments.json {
            progress.bar.suspend(|| out::line(json!(result)));
        }
        drop(tally);
        progress.step();
        Ok(())
    });
    progress.bar.finish_and_clear();
    finished.map(|()| tally.into_inner().unwrap_or_else(PoisonError::into_inner))
}

/// Returns the result, and why a loss is permitted. A panic of the engine is that case's result, so that the others
/// still run.
fn run_case(
    points: &CrashPoints,
    case: u32,
) -> Result<(CaseResult, Option<&'static str>), InputError> {
    let mut run = points.begin(case)?;
    let result = runner::catch_panic(|| {
        while !run.advance() {}
        let sim = run.simulation();
        (points.result(case, sim), sim.loss_reason())
    });
    Ok(result.unwrap_or_else(|message| {
        let link = encode(run.simulation().run());
        (
            points.result_with(case, VerdictKind::EngineFault, message, link),
            None,
        )
    }))
}
