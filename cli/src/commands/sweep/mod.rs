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
use crate::play;
use crate::seeds::Seeds;
use crate::stop::{self, Stop};

/// Where there is no terminal to draw a bar on, a line of progress each time this has passed.
const LINE_EVERY: Duration = Duration::from_secs(10);

/// Runs the sweep, prints it, gives the exit code of the worst verdict.
pub(crate) fn run(arguments: &SweepArgs) -> Result<u8, InputError> {
    let seeds = Seeds::read(arguments)?;
    let limit = arguments
        .seconds
        .as_deref()
        .map(values::seconds)
        .transpose()?;
    let first = arguments.to_run(seeds.first())?;
    let storm = arguments.shape.storm(&first)?;
    arguments.shape.print_warnings(&first);
    if arguments.seeds.is_none() {
        out::note!("{seeds} (today's range)");
    }
    play::silence_panics();
    let mut tally = Tally::default();
    let file = match &arguments.resume {
        Some(name) => take_up(name, arguments, &seeds, storm, &mut tally)?,
        None => File::default(),
    };
    let resumed = tally.seeds;
    let summarize = summary::is_wanted(arguments.json, arguments.verbose);
    if arguments.json {
        file.rest.iter().for_each(print_json);
    } else if let Some(strategy) = arguments.actions {
        let (ticks, name) = (storm.ticks, strategy.name());
        out::line(summary::row(
            "sweep",
            &format!("{seeds}, {ticks} ticks of {name} actions each"),
        ));
    } else if summarize {
        let defaults = arguments.shape.defaults(first.seed)?;
        out::line(summary::sweep_header(&seeds, &first, defaults, storm.ticks));
    } else {
        print_header(&seeds, &first, storm.ticks, resumed);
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
    let played = match file.refusal {
        None => sweep.play_all(seeds.iter().filter(|seed| !file.done.contains(seed))),
        // What others played is counted, and nothing added to it.
        Some(refusal) => Err(refusal),
    };
    let Sweep { stop, book, .. } = sweep;
    let mut book = book.into_inner().unwrap_or_else(PoisonError::into_inner);
    book.unfinished.sort_unstable();
    let tally = book.tally;
    let end = if tally.seeds >= seeds.count() {
        End::Whole
    } else if stop.is_interrupted() {
        End::Interrupted
    } else {
        End::Early
    };
    // What was played counts, even where the rest cannot be.
    let summary = Played {
        seeds: &seeds,
        resumed,
        took: began.elapsed(),
        end,
        unfinished: &book.unfinished,
    };
    if arguments.json {
        tally.print_json(&summary);
    } else if summarize {
        out::text(&tally.summary(&summary));
    } else {
        tally.print(&summary);
    }
    if end != End::Whole {
        played?;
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

/// What the file of a sweep held.
#[derive(Default)]
struct File {
    /// Where it goes on.
    ledger: Option<Ledger>,
    /// Why it does not.
    refusal: Option<InputError>,
    done: BTreeSet<u64>,
    /// Those of its seeds that did not converge, where somebody wants each.
    rest: Vec<Row>,
}

/// Goes on with the file of a sweep, and counts what it holds.
fn take_up(
    name: &str,
    arguments: &SweepArgs,
    seeds: &Seeds,
    storm: Storm,
    tally: &mut Tally,
) -> Result<File, InputError> {
    let shape = &arguments.shape;
    let engine = report::hex(play::fingerprint(&shape.to_run(0)?)?);
    let actions = arguments
        .actions
        .map_or(String::new(), |it| format!(" --actions {}", it.name()));
    let identity = |epoch| {
        Ok(Identity {
            sweep: shape.identity(epoch)? + &actions,
            epoch,
            engine: engine.clone(),
            ticks: storm.ticks,
            settle: storm.settle,
            heal: storm.heal,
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

/// What all cores share.
struct Sweep<'a> {
    arguments: &'a SweepArgs,
    stop: Stop,
    meter: Meter,
    book: Mutex<Book>,
    prints_rows: bool,
}

/// What is known of the seeds.
struct Book {
    tally: Tally,
    ledger: Option<Ledger>,
    /// Those that were begun when it was time to stop.
    unfinished: Vec<u64>,
}

impl Sweep<'_> {
    /// Plays seeds in their order, as cores become free, until it is time to stop.
    fn play_all(&self, seeds: impl Iterator<Item = u64> + Send) -> Result<(), InputError> {
        let wanted = seeds.take_while(|_| !self.stop.is_due());
        let played = wanted.par_bridge().try_for_each(|seed| {
            let row = self.play_seed(seed)?;
            let mut book = self.book.lock().unwrap_or_else(PoisonError::into_inner);
            let Some(row) = row else {
                book.unfinished.push(seed);
                return Ok(());
            };
            if let Some(ledger) = &mut book.ledger {
                ledger.write(&row)?;
            }
            let is_first = book.tally.count(&row);
            if is_first && row.verdict.is_failure() {
                let (verdict, why) = (verdict_name(row.verdict), &row.explanation);
                self.meter
                    .say(&format!("{verdict} seed {seed}: {why}\n  {}", row.link));
            }
            if self.prints_rows && row.verdict != VerdictKind::Converged {
                self.meter.bar.suspend(|| print_json(&row));
            }
            drop(book);
            self.meter.step();
            Ok(())
        });
        self.meter.bar.finish_and_clear();
        played
    }

    /// Plays one seed; nothing comes of it where it is time to stop.
    fn play_seed(&self, seed: u64) -> Result<Option<Row>, InputError> {
        let mut run = self.arguments.to_run(seed)?;
        // What it must show hangs on what this seed drew.
        let storm = self.arguments.shape.storm(&run)?;
        let is_over = || self.stop.is_due();
        let played =
            play::caught(|| play::play_unless(&mut run, storm, self.arguments.actions, &is_over));
        let outcome = match played {
            Ok(outcome) => outcome?,
            Err(message) => {
                return Ok(Some(Row {
                    seed,
                    verdict: VerdictKind::EngineFault,
                    totals: Totals::default(),
                    checks: Vec::new(),
                    coverage: Coverage::default(),
                    explanation: message,
                    link: report::fault_link(&run, storm),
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

/// Progress: a bar on a terminal, else a line now and then.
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
        let mut said = self.said.lock().unwrap_or_else(PoisonError::into_inner);
        if said.elapsed() < LINE_EVERY {
            return;
        }
        *said = Instant::now();
        let left = self.bar.eta().as_secs();
        out::note!(
            "{}/{} seeds, {:.1} per second, {left} s left",
            self.bar.position(),
            self.bar.length().unwrap_or(0),
            self.bar.per_sec()
        );
    }
}
