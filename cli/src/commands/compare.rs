//! `compare`: runs an experiment on all cores, and prints it as tables, JSON or CSV.

use std::sync::Mutex;

use base64::Engine as _;
use engine::error::InputError;
use engine::fuzz::compare::{Experiment, Plan, Results, RunFigures, VariantSummary};
use engine::scenario::url_parameter;
use indicatif::ProgressBar;
use rayon::iter::{ParallelBridge as _, ParallelIterator as _};
use serde::Serialize;

use crate::args::compare::CompareArgs;
use crate::links;
use crate::output::{comparison, out};
use crate::stop::Stop;
use crate::watchdog::MONITOR;

const SEEDS_DEFAULT: &str = "200";

#[derive(Serialize)]
struct JsonLine<'a> {
    #[serde(flatten)]
    summary: &'a VariantSummary,
    ticks: u64,
    runs: Vec<RunFigures>,
}

pub(crate) fn run(arguments: &CompareArgs) -> Result<u8, InputError> {
    let request = Request::of(arguments)?;
    let experiment = request.prepare()?;
    let (plan, stop) = (experiment.plan(), Stop::on_signals());
    let results = Mutex::new(Results::new(&experiment));
    let progress = ProgressBar::new(plan.runs.into());
    let runs = (0..plan.runs).take_while(|_| !stop.should_stop());
    let measured = runs.par_bridge().try_for_each(|index| {
        let measurement = experiment.measure_until(index, &|| stop.should_stop())?;
        if !stop.should_stop() {
            results.lock().expect("no panic").add(measurement);
            progress.inc(1);
        }
        Ok::<(), InputError>(())
    });
    // Finishing moves the bar to its end.
    let done = progress.position();
    progress.finish_and_clear();
    measured?;
    let results = results.into_inner().expect("no panic");
    let assumption = request.disk_assumption(&plan);
    if arguments.json {
        for (index, summary) in results.summaries().iter().enumerate() {
            let line = JsonLine {
                summary,
                ticks: plan.ticks,
                runs: results.figures(index),
            };
            out::line(serde_json::to_string(&line).expect("plain data is always JSON"));
        }
    } else if arguments.csv {
        out::text(&results.to_csv());
    } else {
        out::text(&comparison::report(&plan, &results, &assumption));
    }
    if arguments.json || arguments.csv {
        for note in assumption.iter().chain(&plan.notes) {
            out::note!("note: {note}");
        }
    }
    if stop.is_interrupted() {
        out::note!("interrupted after {done} of {} runs", plan.runs);
    }
    Ok(stop.exit_code(true))
}

/// An experiment as it was typed. An empty value is the default.
struct Request {
    link: String,
    vary: String,
    seeds: String,
    ticks: String,
    threshold: String,
}

impl Request {
    /// Takes each argument from its flag, or else from an experiment's URL.
    fn of(arguments: &CompareArgs) -> Result<Self, InputError> {
        let given = arguments.link.text();
        let mut link = links::read_with_text(given)?.link;
        if url_parameter(given, "vary").is_some() {
            if let Some(base) = url_parameter(given, "base") {
                let bytes = base64::engine::general_purpose::STANDARD_NO_PAD.decode(&base);
                link = bytes.map_or(base, String::from_utf8_lossy_owned);
            }
            // Here the position only says where the page was paused.
            let is_position = |pair: &&str| pair.starts_with("at=") || pair.starts_with("hash=");
            let pairs: Vec<&str> = link.split('&').filter(|pair| !is_position(pair)).collect();
            link = pairs.join("&");
        }
        let value = |flag: &Option<String>, key| flag.clone().or_else(|| url_parameter(given, key));
        let vary = (!arguments.vary.is_empty()).then(|| arguments.vary.join(";"));
        Ok(Self {
            link,
            vary: value(&vary, "vary").unwrap_or_default(),
            seeds: value(&arguments.seeds, "seeds").unwrap_or(SEEDS_DEFAULT.to_owned()),
            ticks: value(&arguments.ticks, "ticks").unwrap_or_default(),
            threshold: value(&arguments.threshold, "threshold").unwrap_or_default(),
        })
    }

    fn prepare(&self) -> Result<Experiment, InputError> {
        let as_flag = |mut error: InputError| {
            let is_flag = error.what.starts_with("vary")
                || ["seeds", "ticks", "threshold"].contains(&&*error.what);
            if is_flag {
                error.what.insert_str(0, "--");
            }
            error
        };
        let mut experiment =
            Experiment::new_monitored(&self.link, &self.vary, &self.seeds, &self.ticks, MONITOR)
                .map_err(as_flag)?;
        experiment
            .set_outage_threshold(&self.threshold)
            .map_err(as_flag)?;
        Ok(experiment)
    }

    /// The lines that say what a result with disk stalls assumes, and how to run it with pauses.
    fn disk_assumption(&self, plan: &Plan) -> Vec<String> {
        let Some(stalls) = &plan.disk_stalls else {
            return Vec::new();
        };
        let mut lines = vec![stalls.assumption.clone()];
        if let Some(other) = &stalls.with_pauses {
            let mut line = "The same comparison with pauses: workload-fuzz compare".to_owned();
            let flags = [
                ("link", &other.link),
                ("vary", &other.vary),
                ("seeds", &self.seeds),
                ("ticks", &self.ticks),
                ("threshold", &self.threshold),
            ];
            for (flag, value) in flags.iter().filter(|it| !it.1.is_empty()) {
                line += &format!(" --{flag} '{}'", value.replace('\'', r"'\''"));
            }
            lines.extend([line, other.replaced.clone()]);
        }
        lines
    }
}
