//! `sweep`: runs many seeds in parallel and totals their verdicts. Finished results survive an interrupt or
//! an engine panic in another seed.

pub(crate) mod resume_file;
pub(crate) mod totals;

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use engine::Totals;
use engine::error::InputError;
use engine::hunt::Storm;
use engine::run::VerdictKind;
use engine::scenario::{EPOCH, Run};
use indicatif::{ProgressBar, ProgressStyle};
use rayon::iter::{ParallelBridge as _, ParallelIterator as _};
use serde_json::json;

use crate::args::SweepArgs;

use crate::args::values;
use crate::commands::sweep::resume_file::{Identities, Identity, Ledger, Row};
use crate::commands::sweep::totals::{End, Played, Tally};
use crate::output::coverage::Coverage;
use crate::output::out;
use crate::output::report::{self, verdict_name};
use crate::output::summary;
use crate::runner;
use crate::seeds::Seeds;
use crate::stop::{self, Stop};

/// Interval between progress lines when there is no terminal for a progress bar.
const LINE_EVERY: Duration = Duration::from_secs(10);

/// Runs the sweep and returns the exit code of its worst verdict.
pub(crate) fn run(arguments: &SweepArgs) -> Result<u8, InputError> {
    let seeds = Seeds::read(arguments)?;
    let limit = arguments
        .seconds
        .as_deref()
        .map(values::seconds)
        .transpose()?;
    let first = arguments.to_run(seeds.first())?;
    let phases = arguments.shape.storm(&first)?;
    arguments.shape.print_warnings(&first);
    if arguments.seeds.is_none() {
        out::note!("{seeds} (today's range)");
    }
    runner::silence_panics();
    let mut tally = Tally::default();
    let file = match &arguments.resume {
        Some(name) => take_up(name, arguments, &seeds, phases, &mut tally)?,
        None => File::default(),
    };
    let resumed = tally.seeds;
    let summarize = summary::is_wanted(arguments.json, arguments.verbose);
    if arguments.json {
        file.rest.iter().for_each(print_json);
    } else if let Some(strategy) = arguments.actions {
        let (ticks, name) = (phases.ticks, strategy.name());
        out::line(summary::row(
            "sweep",
            &format!("{seeds}, {ticks} ticks of {name} actions each"),
        ));
    } else if summarize {
        let defaults = arguments.shape.defaults(first.seed)?;
        out::line(summary::sweep_header(
            &seeds,
            &first,
            defaults,
            phases.ticks,
        ));
    } else {
        print_header(&seeds, &first, phases.ticks, resumed);
    }
    let began = Instant::now();
    let sweep = Sweep {
        arguments,
        stop: Stop::on_signals().after(limit),
        meter: Meter::new(seeds.count().saturating_sub(resumed)),
        book: Mutex::new(Book {
            tally,
            ledger: file.ledger,
            unfinished: Vec::new(),
        }),
        prints_rows: arguments.json,
    };
    let result = match file.refusal {
        None => sweep.play_all(seeds.iter().filter(|seed| !file.done.contains(seed))),
        // Another build wrote the file: report its totals, but run no more seeds.
        Some(refusal) => Err(refusal),
    };
    let Sweep {
        stop,
        book: results,
        ..
    } = sweep;
    let mut results = results.into_inner().unwrap_or_else(PoisonError::into_inner);
    results.unfinished.sort_unstable();
    let tally = results.tally;
    let end = if tally.seeds >= seeds.count() {
        End::Whole
    } else if stop.is_interrupted() {
        End::Interrupted
    } else {
        End::Early
    };
    // Report the finished seeds even if the remaining ones cannot be run.
    let summary = Played {
        seeds: &seeds,
        resumed,
        took: began.elapsed(),
        end,
        unfinished: &results.unfinished,
    };
    if arguments.json {
        tally.print_json(&summary);
    } else if summarize {
        out::text(&tally.summary(&summary));
    } else {
        tally.print(&summary);
    }
    if end != End::Whole {
        result?;
    }
    Ok(match end {
        End::Whole | End::Early => tally.exit_code(end),
        End::Interrupted => stop::INTERRUPTED,
    })
}

fn print_header(seeds: &Seeds, first: &Run, ticks: u32, resumed: u64) {
    let header = report::header(first, ticks);
    let each = if first.faults.profile.is_drawn() {
        "each drawn from its seed, the first"
    } else {
        "each"
    };
    out::text(&format!("{seeds}, {each}: {header}\n"));
    if resumed > 0 {
        out::line(format_args!("{resumed} seeds are done already\n"));
    }
}

/// The state loaded from a resume file.
#[derive(Default)]
struct File {
    /// The open file, if new results can be appended to it.
    ledger: Option<Ledger>,
    /// The reason why this build cannot append to the file.
    refusal: Option<InputError>,
    done: BTreeSet<u64>,
    /// The file's seeds that did not converge. Collected only for `--json`.
    rest: Vec<Row>,
}

/// Opens the resume file and adds its results to `tally`.
fn take_up(
    name: &str,
    arguments: &SweepArgs,
    seeds: &Seeds,
    phases: Storm,
    tally: &mut Tally,
) -> Result<File, InputError> {
    let shape = &arguments.shape;
    let engine = report::hex(runner::fingerprint(&shape.to_run(0)?)?);
    let actions = arguments
        .actions
        .map_or(String::new(), |it| format!(" --actions {}", it.name()));
    let identity = |epoch| {
        Ok(Identity {
            sweep: shape.identity(epoch)? + &actions,
            epoch,
            engine: engine.clone(),
            ticks: phases.ticks,
            settle: phases.settle,
            heal: phases.heal,
            gates: shape.given_gates()?,
        })
    };
    let identities = Identities {
        now: identity(EPOCH)?,
        first: identity(1)?,
        second: identity(2)?,
    };
    let mut rest = Vec::new();
    let opened = Ledger::open(name, &identities, |row| {
        if seeds.has(row.seed) {
            tally.count(&row);
            if arguments.json && row.verdict != VerdictKind::Converged {
                rest.push(row);
            }
        }
    })?;
    rest.sort_unstable_by_key(|row| row.seed);
    let (ledger, refusal) = match opened.file {
        Ok(ledger) => (Some(ledger), None),
        Err(refusal) => (None, Some(refusal)),
    };
    Ok(File {
        ledger,
        refusal,
        done: opened.seeds,
        rest,
    })
}

/// State shared by all worker threads.
struct Sweep<'a> {
    arguments: &'a SweepArgs,
    stop: Stop,
    meter: Meter,
    book: Mutex<Book>,
    prints_rows: bool,
}

struct Book {
    tally: Tally,
    ledger: Option<Ledger>,
    /// Seeds that were still running when the sweep stopped.
    unfinished: Vec<u64>,
}

impl Sweep<'_> {
    /// Runs seeds in order on all cores until a stop is requested.
    fn play_all(&self, seeds: impl Iterator<Item = u64> + Send) -> Result<(), InputError> {
        let wanted = seeds.take_while(|_| !self.stop.is_due());
        let result = wanted.par_bridge().try_for_each(|seed| {
            let row = self.play_seed(seed)?;
            let mut results = self.book.lock().unwrap_or_else(PoisonError::into_inner);
            let Some(row) = row else {
                results.unfinished.push(seed);
                return Ok(());
            };
            if let Some(ledger) = &mut results.ledger {
                ledger.write(&row)?;
            }
            let is_first = results.tally.count(&row);
            if is_first && row.verdict.is_failure() {
                let (verdict, why) = (verdict_name(row.verdict), &row.explanation);
                self.meter
                    .say(&format!("{verdict} seed {seed}: {why}\n  {}", row.link));
            }
            if self.prints_rows && row.verdict != VerdictKind::Converged {
                self.meter.bar.suspend(|| print_json(&row));
            }
            drop(results);
            self.meter.step();
            Ok(())
        });
        self.meter.bar.finish_and_clear();
        result
    }

    /// Runs one seed. Returns `None` if the sweep stopped before it had a result.
    fn play_seed(&self, seed: u64) -> Result<Option<Row>, InputError> {
        let mut run = self.arguments.to_run(seed)?;
        // The coverage requirements depend on the settings drawn for this seed.
        let phases = self.arguments.shape.storm(&run)?;
        let is_over = || self.stop.is_due();
        let result = runner::caught(|| {
            runner::play_unless(&mut run, phases, self.arguments.actions, &is_over)
        });
        let outcome = match result {
            Ok(outcome) => outcome?,
            Err(message) => {
                return Ok(Some(Row {
                    seed,
                    verdict: VerdictKind::EngineFault,
                    totals: Totals::default(),
                    checks: Vec::new(),
                    coverage: Coverage::default(),
                    explanation: message,
                    link: report::fault_link(&run, phases),
                }));
            }
        };
        Ok(outcome.map(|outcome| Row {
            seed,
            verdict: outcome.verdict,
            totals: outcome.totals,
            checks: outcome.checks.iter().map(|&(_, count)| count).collect(),
            coverage: outcome.coverage,
            explanation: outcome.explanation,
            link: outcome.link,
        }))
    }
}

fn print_json(row: &Row) {
    out::line(json!({
        "seed": row.seed.to_string(),
        "verdict": verdict_name(row.verdict),
        "explanation": row.explanation,
        "link": row.link,
    }));
}

/// Shows progress as a bar on a terminal, or as periodic lines otherwise.
struct Meter {
    bar: ProgressBar,
    said: Mutex<Instant>,
}

impl Meter {
    fn new(left: u64) -> Self {
        let style = ProgressStyle::with_template(
            "{bar:30} {pos}/{len} seeds  {per_sec}  {eta} left  {msg}",
        );
        let style = style.unwrap_or_else(|_| ProgressStyle::default_bar());
        Self {
            bar: ProgressBar::new(left).with_style(style),
            said: Mutex::new(Instant::now()),
        }
    }

    fn say(&self, text: &str) {
        self.bar.suspend(|| out::note!("{text}"));
    }

    fn step(&self) {
        self.bar.inc(1);
        if !self.bar.is_hidden() {
            return;
        }
        let mut last_printed = self.said.lock().unwrap_or_else(PoisonError::into_inner);
        if last_printed.elapsed() < LINE_EVERY {
            return;
        }
        *last_printed = Instant::now();
        let left = self.bar.eta().as_secs();
        out::note!(
            "{}/{} seeds, {:.1} per second, {left} s left",
            self.bar.position(),
            self.bar.length().unwrap_or(0),
            self.bar.per_sec()
        );
    }
}
