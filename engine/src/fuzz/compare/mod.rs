//! Compare: repeats a run over many seeds for each variant of a setting or a fault, and summarises the runs.
//!
//! `vary` and `faults` parse the variants, `script` carries the run's actions over to them, `meter` and
//! `clients` measure one run from its events, `results` summarises the measurements with `metric` and
//! `stats`, and `table` puts them into words. All figures are computed in integers, so they are the same on every
//! platform. docs/experiments.md defines them.

mod clients;
mod disk_stalls;
mod faults;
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
mod title;
mod vary;

pub use disk_stalls::{DiskStalls, WithPauses};
#[doc(hidden)]
pub use faults::{FaultChoice, fault_choices, suggested_values};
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
use crate::scenario::{
    MILLION, Run, Story, decode, encode, excerpt_for_error, seeds_from_text, ticks_from_text,
};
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
    /// By variant.
    scripts: Vec<Script>,
    variants: Vec<Variant>,
    seeds: RangeInclusive<u64>,
    ticks: u64,
    outage_threshold_ticks: u32,
    title: String,
    varied: String,
    actions: Vec<String>,
    changed_settings: Vec<String>,
    notes: Vec<String>,
    disk_stalls: Option<DiskStalls>,
    monitor: Monitor,
}

/// What an experiment will run, for the heading of its results.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "ExperimentPlan"))]
#[non_exhaustive]
pub struct Plan {
    /// The question that it answers.
    pub title: String,
    /// What differs between the variants, such as `fault profile`.
    pub varied: String,
    /// The run's actions in one line.
    pub scenario: String,
    /// Each of them in words.
    pub actions: Vec<String>,
    /// The cluster's size, and the other settings that all variants share and that are not the default, in words.
    pub settings: Vec<String>,
    /// The first seed, as text because it may not fit a JavaScript number.
    pub first_seed: String,
    /// The number of seeds per variant.
    pub seeds: u32,
    /// The number of runs in all variants.
    pub runs: u32,
    /// The length of each run, unless it is still recovering then.
    pub ticks: u64,
    /// A longer wait for a reply is an outage, in every variant.
    pub outage_threshold_ticks: u32,
    /// How the variants' runs differ from the original, besides the varied settings.
    pub notes: Vec<String>,
    /// Null unless a run can have a hung, slow or full disk.
    pub disk_stalls: Option<DiskStalls>,
    /// What the figures leave out.
    pub caveat: &'static str,
}

impl Experiment {
    /// Prepares an experiment, and plays the original run once to learn its actions.
    ///
    /// `link` is the fragment of a share URL. `vary` is such as `replicas=3,5,7` or `300.length=1s,5s`, `seeds` a
    /// count or a range such as `1..=200`, and `ticks` the length of a run, or empty for enough to recover.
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
        let variants = vary::parse(vary, &original)?;
        let mut experiment = Self {
            seeds: parse_seeds(seeds)?,
            settings: shared_settings(link, &original),
            story: original.story.clone(),
            scripts: Vec::new(),
            title: title::title(&original, &variants),
            varied: title::varied(&original, &variants),
            actions: Vec::new(),
            changed_settings: Vec::new(),
            variants,
            ticks: 0,
            outage_threshold_ticks: 0,
            notes: Vec::new(),
            disk_stalls: None,
            monitor,
        };
        let runs = experiment.first_runs()?;
        experiment.changed_settings = changed_settings(&original, &experiment.variants, &runs);
        experiment.outage_threshold_ticks = experiment.common_threshold(&runs);
        let given_ticks = match ticks.trim() {
            "" | "auto" => None,
            text => Some(to_ticks(text).ok_or_else(|| ticks_error(excerpt_for_error(text), 1))?),
        };
        check_last_change("act", original.acts.last().map_or(0, |timed| timed.tick.0))?;
        let mut script = Script::record(&original, monitor)?;
        script.remove_overrides(&experiment.variants, &mut experiment.notes);
        // The length follows from the original run alone, so that no setting changes another variant's figures. Only a
        // varied fault makes it follow the longest variant.
        let (mut least, mut enough) = (1, script.end + failover_allowance(&original));
        for (variant, run) in experiment.variants.iter().zip(&runs) {
            let mut own = match variant.omitted() {
                Some(verb) => Script::record_without(verb, &original, monitor)?,
                None => script.clone(),
            };
            if variant.faults.is_empty() {
                least = least.max(script.last_tick());
            } else {
                let retimed = faults::retime(&original, &variant.faults)?;
                own = own.retimed(&retimed, variant);
                let end = faults::last_change(&retimed.run).max(own.last_tick());
                check_last_change("vary", end)?;
                (least, enough) = (least.max(end), enough.max(end + failover_allowance(run)));
            }
            own.remove_overrides(&experiment.variants, &mut experiment.notes);
            own.check(run, &mut experiment.notes)
                .map_err(|it| variant.blame(it))?;
            experiment.scripts.push(own);
        }
        experiment.ticks = given_ticks.unwrap_or_else(|| {
            let unscripted = UNSCRIPTED_TICKS * u64::from(script.end == 0);
            let enough = enough.next_multiple_of(100).min(TICKS_MAX);
            enough.max(original.at.map_or(unscripted, |at| at.tick.0))
        });
        if !(least..=TICKS_MAX).contains(&experiment.ticks) {
            return Err(ticks_error(duration_text(experiment.ticks), least));
        }
        experiment.actions = script.describe(&experiment.scripts);
        experiment.disk_stalls =
            DiskStalls::of(&original, &script, &runs, vary, &experiment.variants);
        Ok(experiment)
    }

    /// Each variant's run of the first seed. It also fills in what the variants say about them.
    fn first_runs(&mut self) -> Result<Vec<Run>, InputError> {
        let mut runs: Vec<Run> = Vec::new();
        for variant in &self.variants {
            let run = self.run_without_script(variant, *self.seeds.start())?;
            let mut earlier = runs.iter().zip(&self.variants);
            if earlier.any(|it| *it.0 == run && it.1.has_actions_of(variant)) {
                let found = format!("{} is given twice", variant.label);
                return Err(InputError::new("vary", found, "each variant once"));
            }
            runs.push(run);
        }
        for (variant, run) in self.variants.iter_mut().zip(&runs) {
            variant.has_unsafe_quorums = run.has_unsafe_quorums();
            if variant.value_of("faults").is_some() {
                variant.detail = vary::profile_detail(run);
            }
        }
        Ok(runs)
    }

    /// The highest threshold of any run, so that none has an outage without a fault.
    fn common_threshold(&self, first_runs: &[Run]) -> u32 {
        let mut highest = 0;
        for (variant, first) in self.variants.iter().zip(first_runs) {
            highest = highest.max(threshold_ticks(first));
            // A swarm profile draws another network for each seed.
            if first.faults.profile.is_swarm() {
                let runs = self
                    .seeds
                    .clone()
                    .flat_map(|it| self.run_without_script(variant, it));
                highest = runs.map(|it| threshold_ticks(&it)).fold(highest, u32::max);
            }
        }
        highest
    }

    /// Sets the longest wait that is no outage, such as `500ms`, before any run is measured. Empty text keeps the default.
    ///
    /// # Errors
    /// If it is no duration.
    pub fn set_outage_threshold(&mut self, text: &str) -> Result<(), InputError> {
        let text = text.trim();
        if !["", "auto"].contains(&text) {
            let ticks = ticks_from_text("threshold", text, 1, TICKS_MAX)?;
            self.outage_threshold_ticks = stats::narrow(ticks);
        }
        Ok(())
    }

    #[must_use]
    pub fn plan(&self) -> Plan {
        Plan {
            title: self.title.clone(),
            varied: self.varied.trim_start_matches("the ").to_owned(),
            scenario: match self.actions.is_empty() {
                true => "no actions".to_owned(),
                false => self.actions.join("; "),
            },
            actions: self.actions.clone(),
            settings: self.changed_settings.clone(),
            first_seed: self.seeds.start().to_string(),
            seeds: self.seed_count(),
            runs: self.run_count(),
            ticks: self.ticks,
            outage_threshold_ticks: self.outage_threshold_ticks,
            notes: self.notes.clone(),
            disk_stalls: self.disk_stalls.clone(),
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
        let script = &self.scripts[index as usize % count];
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
        let mut meter = Meter::new(&run, self.ticks, random_until, self.outage_threshold_ticks);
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
            measurement.fault_tick = stats::narrow(script.first_tick());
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
/// The cluster's size comes first, if it is the same in all runs.
fn changed_settings(original: &Run, variants: &[Variant], runs: &[Run]) -> Vec<String> {
    let mut run = original.clone();
    run.story = Story::default();
    let sizes = |it: &Run| {
        [
            ("replicas", it.cluster.replicas),
            ("clients", it.cluster.clients),
        ]
    };
    let (clients, load) = (run.cluster.clients, run.workload.load_per_million);
    let is_fixed = |key| variants.iter().all(|it| it.value_of(key).is_none());
    let has_idle_client = run.workload.has_own_client
        && load > 0
        && ["clients", "own-client"].into_iter().all(is_fixed);
    // An outside reader knows neither the user's own client nor a load per tick.
    let label_of = |key: &str, value: &str| match key {
        "clients" | "own-client" if has_idle_client && clients > 1 => {
            format!("{} of {clients} clients under load", clients - 1)
        }
        "load" if load > 0 => {
            let ticks = (MILLION + load / 2) / load;
            format!("{} mean think time", duration_text(ticks.into()))
        }
        _ => vary::label_of(key, value),
    };
    let mut labels = Vec::new();
    for size @ (key, count) in sizes(&runs[0]) {
        let is_shared = |it: &Run| sizes(it).contains(&size) && !it.faults.profile.is_swarm();
        if runs.iter().all(is_shared) && variants[0].value_of(key).is_none() {
            labels.push(label_of(key, &count.to_string()));
        }
    }
    for pair in encode(&run).split('&') {
        if let Some((key, value)) = pair.split_once('=')
            && !FIXED_KEYS.contains(&key)
            && variants.iter().all(|it| it.value_of(key).is_none())
        {
            let label = label_of(key, value);
            if !labels.contains(&label) {
                labels.push(label);
            }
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

fn check_last_change(what: &str, tick: u64) -> Result<(), InputError> {
    if tick <= TICKS_MAX {
        return Ok(());
    }
    let expected = format!("a run whose actions end by {}", duration_text(TICKS_MAX));
    let found = format!("an action at {}", duration_text(tick));
    Err(InputError::new(what, found, expected))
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
