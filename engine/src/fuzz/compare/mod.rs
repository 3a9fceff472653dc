//! Compare: repeats a run over many seeds for each variant of a setting, and summarises the runs.
//!
//! `vary` parses the variants, `script` carries the run's actions over to them, `meter` and
//! `clients` measure one run from its events, `results` summarises the measurements with `metric` and
//! `stats`, and `table` puts them into words. All figures are integers, so they are the same on every
//! platform. docs/experiments.md defines them.

mod clients;
mod measurement;
mod meter;
mod metric;
mod results;
mod script;
mod stats;
mod table;
#[cfg(test)]
#[cfg(not(target_arch = "wasm32"))]
mod tests;
mod vary;

pub use measurement::{Measurement, RunFigures};
pub use metric::Metric;
pub use results::{MetricDifference, Point, Results, VariantSummary};
pub(crate) use stats::Histogram;
pub use stats::{Difference, Percentiles};
#[doc(hidden)]
pub use table::Table;

pub use crate::scenario::duration::duration_text;

use std::ops::RangeInclusive;

use serde::Serialize;
use vsr::ids::Tick;

use crate::error::InputError;
use crate::run::Simulation;
use crate::run::monitor::Monitor;
use crate::scenario::duration::to_ticks;
use crate::scenario::written::rule_of_key;
use crate::scenario::{Run, Story, decode, encode, excerpt_for_error, seeds_from_text};
use crate::trace::outage::threshold_ticks;
use meter::Meter;
use script::{Player, Script};
use vary::{FIXED_KEYS, Variant};

/// The most seeds per variant.
const SEEDS_MAX: u64 = 10_000;

/// The longest run that an experiment may ask for.
const TICKS_MAX: u64 = 1_000_000;

/// The default length of a run without actions.
const UNSCRIPTED_TICKS: u64 = 4_000;

/// A run that has not recovered gives up after this many times its slowest ordinary failover.
const GRACE_FAILOVERS: u64 = 3;

/// How often a run is checked for its end.
const CHUNK_TICKS: u64 = 50;

const CAVEAT: &str = "Times are simulated, and every network hop and disk operation takes at least 10 ms. \
    They include no CPU time, bandwidth or queueing under load, so a larger cluster looks cheaper than it is.";

/// A run, the variants to compare, and the seeds to repeat each with.
///
/// ```
/// use engine::fuzz::compare::{Experiment, Results};
///
/// let experiment = Experiment::new("v=1&act=300.crash.0", "replicas=3,5", "1..=3", "")?;
/// let mut results = Results::new(&experiment);
/// for index in 0..experiment.run_count() {
///     results.add(experiment.measure(index)?);
/// }
/// assert_eq!(results.summaries()[1].variant, "replicas=5");
/// # Ok::<(), engine::error::InputError>(())
/// ```
pub struct Experiment {
    /// The `key=value` pairs that all variants start from, without seed and scripts.
    settings: Vec<String>,
    story: Story,
    script: Script,
    /// By variant, its own script if it omits actions.
    own_scripts: Vec<Option<Script>>,
    variants: Vec<Variant>,
    seeds: RangeInclusive<u64>,
    ticks: u64,
    outage_threshold_ticks: u32,
    changed_settings: Vec<String>,
    notes: Vec<String>,
    monitor: Monitor,
}

/// What an experiment will run, for the heading of its results.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "ExperimentPlan"))]
#[non_exhaustive]
pub struct Plan {
    /// The run's actions in words.
    pub scenario: String,
    /// The settings that all variants share and that are not the default, in words.
    pub settings: Vec<String>,
    /// The first seed, as text because it may not fit a JavaScript number.
    pub first_seed: String,
    /// The number of seeds per variant.
    pub seeds: u32,
    /// The number of runs in all variants.
    pub runs: u32,
    /// The length of each run, unless it is still recovering then.
    pub ticks: u64,
    /// A longer wait for a reply is an outage in the original run. Each variant reports its own.
    pub outage_threshold_ticks: u32,
    /// How the variants' runs differ from the original, besides the varied settings.
    pub notes: Vec<String>,
    /// What the figures leave out.
    pub caveat: &'static str,
}

impl Experiment {
    /// Prepares an experiment, and plays the original run once to learn its actions.
    ///
    /// `link` is the fragment of a share URL. `vary` is such as `replicas=3,5,7`, `seeds` a count or a
    /// range such as `1..=200`, and `ticks` the length of a run, or empty for enough to recover.
    ///
    /// # Errors
    /// If an argument is invalid, or the run's actions do not fit a variant.
    pub fn new(link: &str, vary: &str, seeds: &str, ticks: &str) -> Result<Self, InputError> {
        Self::new_monitored(link, vary, seeds, ticks, Monitor::default())
    }

    /// Like [`Self::new`], and reports every tick to a watchdog.
    #[doc(hidden)]
    pub fn new_monitored(
        link: &str,
        vary: &str,
        seeds: &str,
        ticks: &str,
        monitor: Monitor,
    ) -> Result<Self, InputError> {
        let original = decode(link)?;
        let variants = vary::parse(vary)?;
        let mut experiment = Self {
            seeds: parse_seeds(seeds)?,
            settings: shared_settings(link, &original),
            story: original.story.clone(),
            script: Script::default(),
            own_scripts: Vec::new(),
            changed_settings: changed_settings(&original, &variants),
            variants,
            ticks: 0,
            outage_threshold_ticks: threshold_ticks(&original),
            notes: Vec::new(),
            monitor,
        };
        let mut runs: Vec<Run> = Vec::new();
        for variant in &experiment.variants {
            let run = experiment.run_without_script(variant, *experiment.seeds.start())?;
            let mut earlier = runs.iter().zip(&experiment.variants);
            if earlier.any(|it| *it.0 == run && it.1.omitted() == variant.omitted()) {
                let found = format!("{} is given twice", variant.label);
                return Err(InputError::new("vary", found, "each variant once"));
            }
            runs.push(run);
        }
        for (variant, run) in experiment.variants.iter_mut().zip(&runs) {
            variant.has_unsafe_quorums = run.has_unsafe_quorums();
        }
        let given_ticks = match ticks.trim() {
            "" | "auto" => None,
            text => Some(to_ticks(text).ok_or_else(|| ticks_error(excerpt_for_error(text), 1))?),
        };
        let last_action = original.acts.last().map_or(0, |timed| timed.tick.0);
        if last_action > TICKS_MAX {
            let expected = format!("a run whose actions end by {}", duration_text(TICKS_MAX));
            let found = format!("an action at {}", duration_text(last_action));
            return Err(InputError::new("act", found, expected));
        }
        let (mut script, notes) = (Script::record(&original, monitor)?, &mut experiment.notes);
        script.remove_overrides(&experiment.variants, notes);
        for (variant, run) in experiment.variants.iter().zip(&runs) {
            let own = variant
                .omitted()
                .map(|verb| Script::record_without(verb, &original, monitor));
            let mut own = own.transpose()?;
            if let Some(own) = &mut own {
                own.remove_overrides(&experiment.variants, notes);
            }
            own.as_ref()
                .unwrap_or(&script)
                .check(run, notes)
                .map_err(|it| variant.blame(it))?;
            experiment.own_scripts.push(own);
        }
        let least = script.last_tick().max(1);
        // The length follows from the original run alone, so that no variant changes another's figures.
        experiment.ticks = given_ticks.unwrap_or_else(|| {
            let unscripted = UNSCRIPTED_TICKS * u64::from(script.end == 0);
            let enough = (script.end + failover_allowance(&original))
                .next_multiple_of(100)
                .min(TICKS_MAX);
            enough.max(original.at.map_or(unscripted, |at| at.tick.0))
        });
        if !(least..=TICKS_MAX).contains(&experiment.ticks) {
            return Err(ticks_error(duration_text(experiment.ticks), least));
        }
        experiment.script = script;
        Ok(experiment)
    }

    #[must_use]
    pub fn plan(&self) -> Plan {
        Plan {
            scenario: self.script.describe(),
            settings: self.changed_settings.clone(),
            first_seed: self.seeds.start().to_string(),
            seeds: self.seed_count(),
            runs: self.run_count(),
            ticks: self.ticks,
            outage_threshold_ticks: self.outage_threshold_ticks,
            notes: self.notes.clone(),
            caveat: CAVEAT,
        }
    }

    fn seed_count(&self) -> u32 {
        stats::narrow(self.seeds.end() - self.seeds.start() + 1)
    }

    /// The number of runs. They are numbered seed by seed, so that partial results cover every variant.
    #[must_use]
    pub fn run_count(&self) -> u32 {
        self.seed_count() * stats::narrow(self.variants.len() as u64)
    }

    /// Plays and measures one run, numbered from 0.
    ///
    /// # Errors
    /// If a swarm profile draws settings for this seed that conflict with the variant.
    pub fn measure(&self, index: u32) -> Result<Measurement, InputError> {
        self.measure_until(index, &|| false)
    }

    /// Like [`Self::measure`], but ends early once `should_stop` is true, and the result must then be
    /// discarded.
    ///
    /// # Errors
    /// As for [`Self::measure`].
    #[doc(hidden)]
    pub fn measure_until(
        &self,
        index: u32,
        should_stop: &dyn Fn() -> bool,
    ) -> Result<Measurement, InputError> {
        let count = self.variants.len();
        let variant = &self.variants[index as usize % count];
        let offset = (index as usize / count) as u64;
        let run = self.run_without_script(variant, self.seeds.start().saturating_add(offset))?;
        let mut with_story = Run {
            story: self.story.clone(),
            ..run.clone()
        };
        let has_story = !self.story.actions().is_empty();
        let script = self.own_scripts[index as usize % count]
            .as_ref()
            .unwrap_or(&self.script);
        if !script.can_use_triggers(&with_story) {
            with_story.story = Story::default();
        }
        let (mut measurement, has_diverged) = self.play(with_story.clone(), script, should_stop)?;
        if has_diverged {
            measurement = self.play(run, script, should_stop)?.0;
        }
        measurement.index = index;
        measurement.is_retimed = has_diverged || has_story && with_story.story.actions().is_empty();
        Ok(measurement)
    }

    /// Returns the measurement, and whether the run's story went differently from the original's.
    fn play(
        &self,
        run: Run,
        script: &Script,
        should_stop: &dyn Fn() -> bool,
    ) -> Result<(Measurement, bool), InputError> {
        let mut player = Player::new(script, &run);
        let times_random_faults = !script.has_primary_fault;
        let random_until = Tick(self.ticks * u64::from(times_random_faults));
        let mut meter = Meter::new(&run, self.ticks, random_until);
        let grace_ticks =
            GRACE_FAILOVERS * failover_allowance(&run) + u64::from(threshold_ticks(&run));
        let mut sim = Simulation::new(run, Meter::recorder())?.monitored(self.monitor);
        while !sim.has_failed() && !player.has_diverged() && !should_stop() {
            let now = sim.now().0;
            let is_busy = meter.is_waiting() || player.is_busy(&sim);
            let limit = self.ticks.max(player.last_tick()) + grace_ticks;
            let end = if is_busy { limit } else { self.ticks };
            if now >= end {
                break;
            }
            let next_action = player.schedule(&mut sim, &meter);
            let mut stop = (now + CHUNK_TICKS).min(next_action).min(end);
            if now < self.ticks {
                stop = stop.min(self.ticks);
            }
            sim.advance_ticks(stats::narrow(stop - now));
            for event in sim.take_events() {
                player.observe(&event, meter.primary());
                meter.observe(&event);
            }
            meter.retain_groups(sim.groups());
        }
        sim.check_memory()?;
        let mut measurement = meter.finish(&sim);
        if measurement.failover.is_none() {
            measurement.fault_tick = stats::narrow(self.script.first_tick());
        }
        measurement.actions_missed = player.actions_missed();
        Ok((
            measurement,
            player.has_diverged() || player.is_story_cut_short(),
        ))
    }

    /// Goes through the URL, so that every key can be varied and a swarm profile is drawn per seed.
    fn run_without_script(&self, variant: &Variant, seed: u64) -> Result<Run, InputError> {
        let mut link = format!("v=1&seed={seed}");
        let shared = self.settings.iter();
        for pair in shared.filter(|pair| variant.value_of(key_of(pair)).is_none()) {
            link = format!("{link}&{pair}");
        }
        for (key, value) in &variant.settings {
            let is_of_rules = *key == "mutations" || rule_of_key(key).is_some();
            let is_built_in = is_of_rules && value == "none";
            if !is_built_in && *key != vary::OMIT {
                link = format!("{link}&{key}={value}");
            }
        }
        decode(&link).map_err(|error| variant.blame(error))
    }
}

fn key_of(pair: &str) -> &str {
    pair.split_once('=').map_or(pair, |(key, _)| key)
}

/// The link's settings and script with another seed, from which a swarm profile is drawn again.
pub(crate) fn with_seed(link: &str, original: &Run, seed: u64) -> Result<Run, InputError> {
    let mut pairs = vec![format!("v=1&seed={seed}")];
    pairs.extend(shared_settings(link, original));
    Ok(Run {
        story: original.story.clone(),
        acts: original.acts.clone(),
        ..decode(&pairs.join("&"))?
    })
}

/// The settings that the link gives or that its story implies.
fn shared_settings(link: &str, original: &Run) -> Vec<String> {
    let mut text = link.trim_start_matches('#').to_owned();
    let has_story = !original.story.actions().is_empty();
    if has_story {
        let mut settings = original.clone();
        settings.story = Story::default();
        text = format!("{text}&{}", encode(&settings));
    }
    if has_story || !original.acts.is_empty() {
        // A swarm profile would draw clusters that the actions do not fit.
        let cluster = original.cluster;
        text = format!(
            "{text}&replicas={}&clients={}&partitions={}",
            cluster.replicas, cluster.clients, cluster.partitions
        );
    }
    let mut pairs: Vec<String> = Vec::new();
    for pair in text.split('&') {
        let key = key_of(pair);
        if !FIXED_KEYS.contains(&key) && pairs.iter().all(|other| key_of(other) != key) {
            pairs.push(pair.to_owned());
        }
    }
    pairs
}

/// Describes the settings of the run that are neither varied nor the default, including those of its story.
fn changed_settings(original: &Run, variants: &[Variant]) -> Vec<String> {
    let mut run = original.clone();
    run.story = Story::default();
    let mut labels = Vec::new();
    for pair in encode(&run).split('&') {
        if let Some((key, value)) = pair.split_once('=')
            && !FIXED_KEYS.contains(&key)
            && variants.iter().all(|it| it.value_of(key).is_none())
        {
            labels.push(vary::label_of(key, value));
        }
    }
    labels
}

/// Time for a primary to abdicate, for its backups to notice, to time out one view change, and to retry at
/// every replica.
fn failover_allowance(run: &Run) -> u64 {
    let retries = u64::from(run.workload.retry_ticks) * u64::from(run.cluster.replicas);
    let knobs = &run.knobs;
    u64::from(knobs.abdicate_ticks + knobs.heartbeat_wait_ticks + knobs.view_change_wait_ticks)
        + retries
}

fn ticks_error(found: String, least: u64) -> InputError {
    let [least, most] = [least, TICKS_MAX].map(duration_text);
    let expected = format!("a run length from {least} to {most}, such as 30s");
    InputError::new("ticks", found, expected)
}

fn parse_seeds(text: &str) -> Result<RangeInclusive<u64>, InputError> {
    let seeds = seeds_from_text("seeds", text)?;
    if seeds.end() - seeds.start() < SEEDS_MAX {
        return Ok(seeds);
    }
    let expected = format!("at most {SEEDS_MAX} seeds");
    Err(InputError::new("seeds", excerpt_for_error(text), expected))
}
