//! Shrinks a failing run in three stages. First the run keeps its random fault injection,
//! and individual faults are suppressed. The few that remain are then converted to script actions,
//! which preserves the run hash. Finally the script is reduced until no action can be removed.
//!
//! The conversion fails if the script is too long for a URL, or if actions and random faults affect
//! the same links. Such a run is first reduced with its random faults on, and keeps them if that does
//! not help. So whenever shrinking stops, it has a URL that meets the goal.

use vsr::ids::Tick;

use crate::error::InputError;
use crate::frame::ViolationFrame;
use crate::fuzz::caveats::Caveats;
use crate::fuzz::minimise::delta_debug;
use crate::fuzz::probe::{Attempt, GoalMet, Limit, simulate};
use crate::fuzz::reproduction::{Reproduction, failure_of};
use crate::fuzz::rewrite::{faults_to_script, packet_faults_to_script};
use crate::fuzz::{Goal, candidates, weaken};
use crate::scenario::link_size::free_bytes;
use crate::scenario::{Cursor, EPOCH, LINK_BYTES_MAX, Run, Setting, TimedAction, decode, encode};

/// Suppressing random faults stops once this few remain, and they become script actions.
const FEW_FAULTS: usize = 12;

/// With more random faults than this, suppressing any of them changes so much that few candidates still fail.
const MANY_FAULTS: usize = 200;

/// How many other seeds are tried for an earlier failure, each for at most a quarter of the run.
const OTHER_SEEDS: u64 = 60;

/// A candidate may meet the goal this many ticks later than the best run so far.
const SLACK_TICKS: u64 = 500;

/// The most packet drops and duplications to convert to actions. With more, they stay random.
const PACKET_ACTS_MAX: usize = 20_000;

/// The input to [`shrink`]: a failing run and the failure to preserve.
pub struct ShrinkInput<'a> {
    pub run: &'a Run,
    /// The failure or condition that the shrunk run must still reach.
    pub goal: &'a dyn Goal,
    /// How long the original run is given to meet the goal.
    pub limit: Limit,
    /// Polled throughout. When it returns true, shrinking ends with the smallest run so far.
    pub is_over: &'a dyn Fn() -> bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// A short description of the current stage.
    pub stage: &'static str,
    /// The number of runs simulated so far.
    pub runs: u64,
    /// The number of faults or actions that remain.
    pub left: usize,
    /// The tick at which the smallest run so far meets the goal.
    pub tick: Tick,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shrunk {
    /// The shrunk run, including the tick at which it meets the goal and the run hash at that tick.
    pub run: Run,
    /// The number of random faults that the original run injected before it met the goal.
    pub faults: usize,
    /// The number of runs simulated.
    pub runs: u64,
    /// Whether the random faults were converted to actions with the same run hash. The hash may
    /// change if user actions and random faults affected the same links.
    pub is_exact: bool,
    /// Whether shrinking ran to completion.
    pub is_minimal: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ShrinkError {
    /// The run is invalid.
    Refused(InputError),
    /// The run never meets the goal.
    Never,
    /// No longer returned: a run whose random faults cannot be converted to actions keeps them.
    NotAsScript,
    /// The time limit or a signal came before the original run met the goal.
    Stopped,
}

/// Reduces a run to a minimal script that still meets the goal, and reports progress to
/// `on_progress`.
///
/// # Errors
/// If the run is invalid or does not meet the goal, or shrinking is stopped before it does.
pub fn shrink(
    input: &ShrinkInput<'_>,
    on_progress: &mut dyn FnMut(Progress),
) -> Result<Shrunk, ShrinkError> {
    let shrunk = shrink_run(input, Scope::Everything, &mut |it, _| on_progress(it));
    shrunk.map(|(shrunk, _)| shrunk)
}

/// Like [`shrink`], and describes the result.
///
/// # Errors
/// The same as [`shrink`].
pub fn shrink_and_describe(
    input: &ShrinkInput<'_>,
    on_progress: &mut dyn FnMut(Progress),
) -> Result<(Shrunk, Reproduction), ShrinkError> {
    shrink_within(input, Scope::Everything, &mut |it, _| on_progress(it))
}

/// What shrinking may change.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    Everything,
    /// Only remove faults. The settings and the ticks of the other faults stay, so both runs fit one time axis.
    Faults,
}

/// Like [`shrink_and_describe`]. `on_progress` also gets the smallest run so far.
///
/// # Errors
/// The same as [`shrink`].
#[doc(hidden)]
pub fn shrink_within(
    input: &ShrinkInput<'_>,
    scope: Scope,
    on_progress: &mut dyn FnMut(Progress, &Run),
) -> Result<(Shrunk, Reproduction), ShrinkError> {
    let (shrunk, original_failure) = shrink_run(input, scope, on_progress)?;
    let reproduction = Reproduction::of(&shrunk.run, input.goal, original_failure);
    let mut reproduction = reproduction.map_err(ShrinkError::Refused)?;
    if shrunk.run.seed != input.run.seed {
        let seed = shrunk.run.seed;
        let note =
            format!("The shrunk run has seed {seed}, which failed sooner with the same settings.");
        reproduction.notes.push(note);
    }
    Ok((shrunk, reproduction))
}

/// Returns the shrunk run, and the violation in the original one.
fn shrink_run(
    input: &ShrinkInput<'_>,
    scope: Scope,
    on_progress: &mut dyn FnMut(Progress, &Run),
) -> Result<(Shrunk, Option<ViolationFrame>), ShrinkError> {
    let first = simulate(input.run, None, input.goal, input.limit, input.is_over);
    let first = first
        .map_err(ShrinkError::Refused)?
        .ok_or(ShrinkError::Stopped)?;
    let original_failure = failure_of(&first.session, input.goal);
    let best = Witness::new(input.run.clone(), first).ok_or(ShrinkError::Never)?;
    let faults = best.injected.len();
    let mut shrinker = Shrinker {
        goal: input.goal,
        original_caveats: best.caveats,
        best,
        runs: 1,
        on_progress,
        should_stop: input.is_over,
        was_stopped: false,
    };
    let is_exact = match scope {
        Scope::Everything => shrinker.reduce(),
        Scope::Faults => shrinker.remove_faults(),
    };
    let mut run = shrinker.best.run;
    if encode(&run).len() > LINK_BYTES_MAX {
        // The original URL was at the limit, and nothing could be removed from it in time.
        run.expected_hash = None;
    }
    let shrunk = Shrunk {
        run,
        faults,
        runs: shrinker.runs,
        is_exact,
        is_minimal: !shrinker.was_stopped,
    };
    Ok((shrunk, original_failure))
}

/// A run that meets the goal.
#[derive(Clone)]
struct Witness {
    /// The run, ending at the tick where it meets the goal.
    run: Run,
    found: GoalMet,
    caveats: Caveats,
    /// The random faults that the run injects.
    injected: Vec<TimedAction>,
}

impl Witness {
    fn new(mut run: Run, attempt: Attempt) -> Option<Self> {
        let found = attempt.probe.found?;
        let tick = found.tick;
        run.acts.retain(|act| act.tick <= tick);
        run.at = Some(Cursor { tick, step: 0 });
        run.expected_hash = Some(found.hash);
        run.epoch = EPOCH;
        Some(Self {
            run,
            found,
            caveats: attempt.caveats,
            injected: attempt.probe.injected,
        })
    }

    /// Returns the run with its random faults as actions.
    fn script(&self) -> Run {
        faults_to_script(&self.run, &self.injected)
    }
}

/// Whether a share URL can hold the run, at any position.
fn fits_in_url(run: &Run) -> bool {
    free_bytes(run).is_some() && decode(&encode(run)).is_ok_and(|decoded| decoded == *run)
}

struct Shrinker<'a> {
    goal: &'a dyn Goal,
    /// A candidate is rejected if it has a caveat that the original run lacks.
    original_caveats: Caveats,
    /// The smallest run so far.
    best: Witness,
    runs: u64,
    on_progress: &'a mut dyn FnMut(Progress, &Run),
    should_stop: &'a dyn Fn() -> bool,
    was_stopped: bool,
}

impl Shrinker<'_> {
    /// Runs all stages. Returns whether the random faults became actions with the same run hash.
    fn reduce(&mut self) -> bool {
        self.end_earlier();
        self.try_other_seeds();
        let whole_script = self.reduce_until_scriptable();
        let fallback = whole_script.unwrap_or_else(|| self.best.clone());
        let unmasked = self.best.found;
        self.suppress_faults();
        let masked = self.best.found;
        // Without progress, the script is the one that was already tried.
        let is_new = masked != unmasked;
        if let Some(script) = is_new.then(|| self.convert_to_script()).flatten() {
            let is_exact = script.found == masked;
            self.best = script;
            self.simplify();
            if fits_in_url(&self.best.run) {
                return is_exact;
            }
        }
        let is_exact = fallback.injected.is_empty() && fallback.found == unmasked;
        self.best = fallback.clone();
        self.simplify();
        let has_faults = !self.best.injected.is_empty();
        if has_faults && !self.was_stopped && self.best.run != fallback.run {
            // The simpler run may be scriptable.
            return self.reduce();
        }
        is_exact
    }

    /// Like [`Self::reduce`], within [`Scope::Faults`]. A run whose faults cannot become a script stays as it is.
    fn remove_faults(&mut self) -> bool {
        let script = self.convert_to_script();
        let Some(script) = script.filter(|it| fits_in_url(&it.run)) else {
            return false;
        };
        let is_exact = script.found == self.best.found;
        self.best = script;
        self.remove_actions();
        self.disable_packet_faults();
        is_exact
    }

    fn report_progress(&mut self, stage: &'static str) {
        if self.was_stopped {
            return;
        }
        let progress = Progress {
            stage,
            runs: self.runs,
            left: self.best.run.acts.len() + self.best.injected.len(),
            tick: self.best.found.tick,
        };
        (self.on_progress)(progress, &self.best.run);
    }

    /// Runs a candidate. Returns `None` if it does not reproduce the failure, or if time is up.
    fn probe(&mut self, run: Run, kept: Option<&[TimedAction]>) -> Option<Witness> {
        self.was_stopped = self.was_stopped || (self.should_stop)();
        if self.was_stopped {
            return None;
        }
        self.probe_unless(run, kept, self.should_stop)
    }

    /// Converts a candidate's outcome for `delta_debug`: `None` ends the search once time is up.
    fn unless_stopped(&self, accepted: bool) -> Option<bool> {
        (accepted || !self.was_stopped).then_some(accepted)
    }

    /// Runs a candidate. Returns `None` if it is invalid, misses the goal, adds a caveat or is ended
    /// by `stop`.
    fn probe_unless(
        &mut self,
        run: Run,
        kept: Option<&[TimedAction]>,
        stop: &dyn Fn() -> bool,
    ) -> Option<Witness> {
        self.runs += 1;
        let limit = Limit::At(Tick(self.best.found.tick.0 + self.slack()));
        let attempt = simulate(&run, kept, self.goal, limit, stop).ok()?;
        self.was_stopped |= attempt.is_none();
        Witness::new(run, attempt?).filter(|it| it.caveats.is_subset_of(self.original_caveats))
    }

    /// The final checks run at the limit, so slack would then make every candidate longer.
    fn slack(&self) -> u64 {
        if self.best.caveats.needs_final_checks {
            0
        } else {
            SLACK_TICKS
        }
    }

    /// Makes a candidate the new best run if it reproduces the failure, and does not outgrow its URL.
    fn accept(&mut self, candidate: Run) -> bool {
        let witness = self.probe(candidate, None);
        let witness = witness.filter(|it| fits_in_url(&it.run) || !fits_in_url(&self.best.run));
        witness.map(|witness| self.best = witness).is_some()
    }

    /// Accepts the first candidate that meets the goal. Returns whether there was one.
    fn accept_any(&mut self, candidates: Vec<Run>) -> bool {
        candidates
            .into_iter()
            .any(|candidate| self.accept(candidate))
    }

    // Reducing the random faults.

    /// Looks for a seed that fails sooner with the same settings. Short runs find one as quickly as long ones.
    fn try_other_seeds(&mut self) {
        // A condition, unlike a violation, survives the removal of most faults.
        if self.goal.invariant().is_none() {
            return;
        }
        let run = self.best.run.clone();
        for step in 1..=OTHER_SEEDS {
            if self.best.injected.len() <= MANY_FAULTS || self.was_stopped {
                return;
            }
            self.report_progress("trying other seeds");
            let before = self.best.clone();
            self.best.found.tick.0 = (before.found.tick.0 / 4).saturating_sub(self.slack());
            let seed = run.seed.wrapping_add(step);
            let is_accepted = self.accept(Run {
                seed,
                ..run.clone()
            });
            if !is_accepted || self.best.injected.len() >= before.injected.len() {
                self.best = before;
            }
        }
    }

    /// Reduces the run with its random faults on, until all of them can be written as a script that
    /// fits in a URL and still fails. Returns that script.
    fn reduce_until_scriptable(&mut self) -> Option<Witness> {
        let steps: [fn(&mut Self); 4] = [
            Self::disable_fault_types,
            Self::shrink_cluster,
            Self::remove_actions,
            Self::shorten_gaps,
        ];
        let (mut steps, mut tried) = (steps.into_iter(), None);
        loop {
            let found = Some(self.best.found);
            if std::mem::replace(&mut tried, found) != found
                && fits_in_url(&self.best.script())
                && let Some(script) = self.convert_to_script()
                && fits_in_url(&script.run)
            {
                return Some(script);
            }
            steps.next()?(self);
        }
    }

    fn disable_fault_types(&mut self) {
        let candidates = |run: &Run| candidates::default_settings(run, Setting::injects_faults);
        loop {
            self.report_progress("disabling types of random faults");
            if !self.accept_any(candidates(&self.best.run)) {
                return;
            }
        }
    }

    /// Suppresses random faults until few remain. No URL expresses that, so the best run must then
    /// be converted to a script or replaced.
    fn suppress_faults(&mut self) {
        let run = self.best.run.clone();
        self.report_progress("removing random faults");
        delta_debug(self.best.injected.clone(), FEW_FAULTS, |kept| {
            let Some(witness) = self.probe(run.clone(), Some(kept)) else {
                return self.unless_stopped(false);
            };
            self.best = witness;
            self.report_progress("removing random faults");
            Some(true)
        });
    }

    /// Returns the best run with its random faults as actions, if that still fails. Ignores the time
    /// limit, because the faults suppressed so far would otherwise be lost.
    fn convert_to_script(&mut self) -> Option<Witness> {
        self.report_progress("converting faults to a script");
        self.probe_unless(self.best.script(), None, &|| false)
    }

    // Reducing the script.

    fn simplify(&mut self) {
        let steps: [fn(&mut Self); 9] = [
            Self::end_earlier,
            Self::remove_story_actions,
            Self::disable_packet_faults,
            Self::reset_settings,
            Self::shrink_cluster,
            Self::remove_actions,
            Self::weaken_actions,
            Self::shorten_gaps,
            Self::remove_actions,
        ];
        self.remove_actions();
        loop {
            let before = self.best.run.clone();
            for step in steps {
                if self.was_stopped {
                    return;
                }
                step(self);
            }
            if self.best.run == before {
                return;
            }
        }
    }

    fn remove_actions(&mut self) {
        self.report_progress("removing actions");
        let run = self.best.run.clone();
        delta_debug(run.acts.clone(), 0, |actions| {
            let candidate = Run {
                acts: candidates::renumber_packets(&run.acts, actions),
                ..run.clone()
            };
            let accepted = self.accept(candidate);
            if accepted {
                self.report_progress("removing actions");
            }
            self.unless_stopped(accepted)
        });
    }

    /// Finds an earlier tick at which the final checks fail, if only they meet the goal.
    fn end_earlier(&mut self) {
        let mut less = self.best.found.tick.0 / 2;
        while self.best.caveats.needs_final_checks && less > 0 && !self.was_stopped {
            let before = self.best.clone();
            self.best.found.tick.0 = before.found.tick.0.saturating_sub(less);
            if !self.accept(before.run.clone()) {
                self.best = before;
            }
            less /= 2;
        }
    }

    fn remove_story_actions(&mut self) {
        while self.accept_any(candidates::shorter_stories(&self.best.run)) {
            self.report_progress("removing story actions");
        }
    }

    /// Disables random packet loss and duplication, or scripts them if the goal depends on them.
    fn disable_packet_faults(&mut self) {
        let network = &self.best.run.faults.network;
        if network.loss_per_million == 0 && network.replay_per_million == 0 {
            return;
        }
        self.report_progress("disabling packet loss and duplication");
        let mut reliable = self.best.run.clone();
        reliable.faults.network.loss_per_million = 0;
        reliable.faults.network.replay_per_million = 0;
        if self.accept(reliable) {
            return;
        }
        let (until, monitor) = (self.best.found.tick, self.goal.monitor());
        let scripted = packet_faults_to_script(&self.best.run, until, monitor).ok();
        let scripted = scripted.filter(|run| run.acts.len() <= PACKET_ACTS_MAX);
        let Some(scripted) = scripted.and_then(|run| self.probe(run, None)) else {
            return;
        };
        let random = std::mem::replace(&mut self.best, scripted);
        self.remove_actions();
        // Two rates are easier to read than a half-reduced list of packets.
        if self.was_stopped || !fits_in_url(&self.best.run) {
            self.best = random;
        }
    }

    fn reset_settings(&mut self) {
        self.report_progress("resetting settings");
        while self.accept_any(candidates::default_settings(&self.best.run, |_| true)) {}
        while self.accept_any(candidates::fewer_mutations(&self.best.run)) {}
        while self.accept_any(candidates::lower_load(&self.best.run)) {}
    }

    fn shrink_cluster(&mut self) {
        self.report_progress("shrinking the cluster");
        while self.accept_any(candidates::smaller_clusters(&self.best.run)) {}
        while self.accept_any(candidates::fewer_shards(&self.best.run)) {}
    }

    fn weaken_actions(&mut self) {
        self.report_progress("simplifying actions");
        let mut index = 0;
        while !self.was_stopped
            && let Some(act) = self.best.run.acts.get(index)
        {
            let milder = weaken::milder_variants(act.action)
                .into_iter()
                .map(|action| {
                    let mut candidate = self.best.run.clone();
                    candidate.acts[index].action = action;
                    candidate
                });
            if !self.accept_any(milder.collect()) {
                index += 1;
            }
        }
    }

    /// Moves actions closer together, as long as that also meets the goal earlier.
    fn shorten_gaps(&mut self) {
        self.report_progress("shortening");
        let mut index = 0;
        while !self.was_stopped && index < self.best.run.acts.len() {
            let before = self.best.clone();
            let mut earlier =
                candidates::shorter_gaps(&before.run.acts, index, Tick(0)).into_iter();
            let is_accepted = earlier.any(|acts| {
                self.accept(Run {
                    acts,
                    ..before.run.clone()
                })
            });
            if !is_accepted || self.best.found.tick >= before.found.tick {
                self.best = before;
                index += 1;
            }
        }
    }
}
