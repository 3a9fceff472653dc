//! `odds`: reseeds a run at many ticks to find when its failure became inevitable.

use engine::error::InputError;
use engine::fuzz::{
    Jump, JumpSearch, Limit, MonitoredGoal, OutcomeQuery, Reaches, TickSample, jumps, play_unless,
};
use engine::ids::Tick;
use engine::scenario::{Run, whole_number};
use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};
use serde_json::json;

use crate::args::analysis::OddsArgs;
use crate::args::values;
use crate::output::out;
use crate::output::summary::counted;
use crate::stop::Stop;
use crate::target::Target;
use crate::watchdog::MONITOR;

/// Upper bound on reseeded runs per tick. At this count the confidence interval is 2% wide.
const RUNS_MAX: u32 = 10_000;

/// Maximum ticks that a reseeded run lasts before fault injection stops.
const WITHIN_MAX: u32 = 1_000_000;

pub(crate) fn run(arguments: &OddsArgs) -> Result<u8, InputError> {
    let within_ticks = arguments.within.as_deref();
    let within_ticks = within_ticks
        .map(|text| engine::scenario::ticks_from_text("--within", text, 1, WITHIN_MAX))
        .transpose()?;
    let futures = whole_number("--futures", &arguments.futures, 1..=RUNS_MAX)?;
    let limit = values::seconds(&arguments.seconds)?;
    let target = Target::read(&arguments.link)?;
    let stop = Stop::on_signals().with_time_limit(Some(limit));
    let of = &arguments.of;
    let question = OutcomeQuery::parse(of, &target.run, within_ticks)
        .map_err(|error| InputError::new("--of", error.found, error.expected))?;
    let sampler = Sampler {
        run: &target.run,
        question,
        futures,
        stop,
    };
    let within_ticks = question.within_ticks();
    if !arguments.json {
        out::line(format_args!(
            "probability of {of} within {within_ticks} ticks, {} per row\n\n{:>10}  {:>9}  95% confidence interval",
            counted(futures.into(), "reseeded run", "reseeded runs"),
            "after tick",
            "runs"
        ));
    }
    let (samples, is_complete) = sampler.measure_all(target.limit, |sample| {
        if !arguments.json {
            out::line(row(sample));
        }
    })?;
    let jumps = jumps(&target.run, &samples, MONITOR)?;
    if arguments.json {
        out::line(json!({ "of": of, "moments": samples, "jumps": jumps, "whole": is_complete }));
    } else if is_complete || !jumps.is_empty() {
        out::text(&describe_jumps(&jumps, &samples));
    }
    if !is_complete {
        let measured = counted(samples.len() as u64, "tick", "ticks");
        let text = format!(
            "{} after measuring {measured}; for a full result, raise --seconds or lower --runs",
            sampler.stop.reason()
        );
        if arguments.json {
            out::note!("{text}");
        } else {
            out::line(format_args!("\n{text}"));
        }
    }
    Ok(sampler.stop.exit_code(is_complete || !jumps.is_empty()))
}

struct Sampler<'a> {
    run: &'a Run,
    question: OutcomeQuery,
    futures: u32,
    stop: Stop,
}

impl Sampler<'_> {
    /// Samples the outcome's probability at ticks up to where the original run reached it, until
    /// every sharp change is located or a stop is requested. The flag is true if the search
    /// finished.
    fn measure_all(
        &self,
        limit: Limit,
        report: impl Fn(&TickSample),
    ) -> Result<(Vec<TickSample>, bool), InputError> {
        let goal = MonitoredGoal(&Reaches(*self.question.awaited()), MONITOR);
        let Some(probe) = play_unless(self.run, None, &goal, limit, &|| self.stop.should_stop())?
        else {
            return Ok((Vec::new(), false));
        };
        let (Limit::At(last) | Limit::Settled(last)) = limit;
        let mut search = JumpSearch::up_to(probe.found.map_or(last, |found| found.tick));
        while let Some(tick) = search.next_tick() {
            let Some(sample) = self.measure_tick(tick)? else {
                return Ok((search.samples().to_vec(), false));
            };
            report(&sample);
            search.record(sample);
        }
        Ok((search.samples().to_vec(), true))
    }

    fn measure_tick(&self, tick: Tick) -> Result<Option<TickSample>, InputError> {
        let stop = || self.stop.should_stop();
        let samples = (1..=self.futures).into_par_iter().map(|seed| {
            if stop() {
                return Ok(None);
            }
            self.question.sample(self.run, tick, seed, &stop, MONITOR)
        });
        let samples: Option<Vec<bool>> = samples.collect::<Result<_, InputError>>()?;
        Ok(samples.map(|samples| TickSample {
            tick,
            futures: self.futures,
            came: (1..)
                .zip(samples)
                .filter_map(|(seed, met)| met.then_some(seed))
                .collect(),
        }))
    }
}

fn row(sample: &TickSample) -> String {
    let [low, high] = sample.interval().map(|share| share * 100.0);
    let share = format!("{}/{}", sample.came.len(), sample.futures);
    format!(
        "{:>10}  {share:>9}  {low:.0} % to {high:.0} %",
        sample.tick.0
    )
}

/// Describes the ticks at which the probability jumps.
fn describe_jumps(jumps: &[Jump], samples: &[TickSample]) -> String {
    if jumps.is_empty() {
        return "\nthe probability does not change significantly at any tick\n".into();
    }
    let share = |tick: Tick| {
        let sample = samples.iter().find(|sample| sample.tick == tick);
        sample.map_or(0.0, TickSample::probability) * 100.0
    };
    let mut text = String::new();
    for jump in jumps {
        let (from, to) = (share(jump.before), share(jump.after));
        let ticks = if jump.after.0 - jump.before.0 == 1 {
            format!("at tick {}", jump.after)
        } else {
            format!("between ticks {} and {}", jump.before, jump.after)
        };
        text += &format!("\n{ticks} the probability went from {from:.0} % to {to:.0} %:\n");
        for event in &jump.events {
            text += &format!("  {:>6}  {}\n", event.tick.0, event.sentence());
        }
    }
    text
}
