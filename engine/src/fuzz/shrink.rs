//! Shrinks a failing run in three stages. First the run keeps its seed and random fault injection,
//! and individual faults are suppressed. The few that remain are then converted to script actions,
//! which preserves the run hash. Finally the script is reduced until no action can be removed.
//! Every accepted candidate still meets the goal.

use crate::error::InputError;
use crate::fuzz::minimise::delta_debug;
use crate::fuzz::probe::{GoalMet, Limit, Probe, play_unless};
use crate::fuzz::rewrite::{faults_to_script, packet_faults_to_script};
use crate::fuzz::{Goal, candidates, weaken};
use crate::ids::Tick;
use crate::scenario::{Cursor, EPOCH, Run, TimedAction};

/// Suppressing random faults stops once this few remain, and they become script actions.
const FEW_FAULTS: usize = 12;

/// A candidate may meet the goal this many ticks later than the best run so far.
const SLACK_TICKS: u64 = 500;

/// The most packet drops and duplications to convert to actions. With more, they stay random.
const PACKET_ACTS_MAX: usize = 20_000;

/// The input to [`shrink`]: a failing run and the failure to preserve.
pub struct ShrinkInput<'a> {
    /// The run to shrink.
    pub run: &'a Run,
    /// The failure or condition that the shrunk run must still reach.
    pub goal: &'a dyn Goal,
    /// How long the original run is given to meet the goal.
    pub limit: Limit,
    /// Polled before each candidate and during long runs. When it returns true, shrinking ends with
    /// the smallest run so far.
    pub is_over: &'a dyn Fn() -> bool,
}

/// A progress report from [`shrink`].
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

/// The result of shrinking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shrunk {
    /// The shrunk run, including the tick at which it meets the goal and the run hash at that tick.
    pub run: Run,
    /// The number of random faults that the original run injected before it met the goal.
    pub faults: usize,
    /// The number of runs simulated.
    pub runs: u64,
    /// Whether converting the random faults to actions preserved the run hash. It may not if user
    /// actions and random faults affected the same links.
    pub is_exact: bool,
    /// Whether shrinking ran to completion. False if it was stopped early.
    pub is_minimal: bool,
}

/// Why a run could not be shrunk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ShrinkError {
    /// The run is invalid.
    Refused(InputError),
    /// The run never meets the goal.
    Never,
    /// The run meets the goal, but not after its random faults are converted to actions.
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
    let first = play_unless(input.run, None, input.goal, input.limit, input.is_over);
    let first = first
        .map_err(ShrinkError::Refused)?
        .ok_or(ShrinkError::Stopped)?;
    let found = first.found.ok_or(ShrinkError::Never)?;
    let mut shrinker = Shrinker {
        goal: input.goal,
        run: input.run.clone(),
        found,
        runs: 1,
        on_progress,
        should_stop: input.is_over,
        was_stopped: false,
    };
    let faults = first.injected.len();
    let masked = shrinker.suppress_faults(&first);
    let is_exact = shrinker.convert_to_script(&masked)?;
    shrinker.simplify();
    let Shrinker {
        mut run,
        found,
        runs,
        was_stopped: was_ended,
        ..
    } = shrinker;
    run.epoch = EPOCH;
    run.at = Some(Cursor {
        tick: found.tick,
        step: 0,
    });
    run.expected_hash = Some(found.hash);
    Ok(Shrunk {
        run,
        faults,
        runs,
        is_exact,
        is_minimal: !was_ended,
    })
}

struct Shrinker<'a> {
    goal: &'a dyn Goal,
    /// The smallest run so far.
    run: Run,
    /// The tick and hash at which `run` meets the goal.
    found: GoalMet,
    runs: u64,
    on_progress: &'a mut dyn FnMut(Progress),
    should_stop: &'a dyn Fn() -> bool,
    was_stopped: bool,
}

impl Shrinker<'_> {
    fn limit(&self) -> Limit {
        Limit::At(Tick(self.found.tick.0 + SLACK_TICKS))
    }

    fn report_progress(&mut self, stage: &'static str, left: usize) {
        (self.on_progress)(Progress {
            stage,
            runs: self.runs,
            left,
            tick: self.found.tick,
        });
    }

    /// Runs a candidate. Returns `None` if it does not meet the goal, or if time is up.
    fn probe(&mut self, run: &Run, kept: Option<&[TimedAction]>) -> Option<Probe> {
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

    /// Runs a candidate. Returns `None` if it is invalid, misses the goal or is ended by `stop`.
    fn probe_unless(
        &mut self,
        run: &Run,
        kept: Option<&[TimedAction]>,
        stop: &dyn Fn() -> bool,
    ) -> Option<Probe> {
        self.runs += 1;
        let probe = play_unless(run, kept, self.goal, self.limit(), stop).ok()?;
        self.was_stopped |= probe.is_none();
        probe.filter(|probe| probe.found.is_some())
    }

    /// Makes a candidate the new best run if it meets the goal.
    fn accept(&mut self, candidate: Run) -> bool {
        let probe = self.probe(&candidate, None);
        self.adopt_if_found(candidate, probe)
    }

    fn adopt_if_found(&mut self, candidate: Run, probe: Option<Probe>) -> bool {
        let Some(found) = probe.and_then(|probe| probe.found) else {
            return false;
        };
        self.found = found;
        self.run = candidate;
        let tick = found.tick;
        self.run.acts.retain(|act| act.tick <= tick);
        true
    }

    /// Accepts the first candidate that meets the goal. Returns whether there was one.
    fn accept_any(&mut self, candidates: Vec<Run>) -> bool {
        candidates
            .into_iter()
            .any(|candidate| self.accept(candidate))
    }

    // Reducing the random faults.

    /// Suppresses random faults until few remain. Returns the result of the run with the fewest.
    fn suppress_faults(&mut self, first: &Probe) -> Probe {
        let run = self.run.clone();
        let mut best = first.clone();
        self.report_progress("removing random faults", best.injected.len());
        delta_debug(first.injected.clone(), FEW_FAULTS, |kept| {
            let Some(probe) = self.probe(&run, Some(kept)) else {
                return self.unless_stopped(false);
            };
            if let Some(found) = probe.found {
                self.found = found;
            }
            self.report_progress("removing random faults", probe.injected.len());
            best = probe;
            Some(true)
        });
        best
    }

    /// Converts the remaining random faults to script actions. Ignores the time limit, because
    /// there is no result without a script. Returns whether the run hash is unchanged.
    fn convert_to_script(&mut self, masked: &Probe) -> Result<bool, ShrinkError> {
        let before = self.found;
        let mut script = faults_to_script(&self.run, &masked.injected);
        script.acts.retain(|act| act.tick <= before.tick);
        self.report_progress("converting faults to a script", script.acts.len());
        let probe = self.probe_unless(&script, None, &|| false);
        if !self.adopt_if_found(script, probe) {
            return Err(ShrinkError::NotAsScript);
        }
        Ok(self.found == before)
    }

    // Reducing the script.

    fn simplify(&mut self) {
        let steps: [fn(&mut Self); 8] = [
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
            let before = self.run.clone();
            for step in steps {
                // Generating the candidates of a long script is slow, even if none of them is run.
                if self.was_stopped {
                    return;
                }
                step(self);
            }
            if self.run == before {
                return;
            }
        }
    }

    fn remove_actions(&mut self) {
        self.report_progress("removing actions", self.run.acts.len());
        let run = self.run.clone();
        delta_debug(run.acts.clone(), 0, |acts| {
            let candidate = Run {
                acts: acts.to_vec(),
                ..run.clone()
            };
            let accepted = self.accept(candidate);
            if accepted {
                self.report_progress("removing actions", self.run.acts.len());
            }
            self.unless_stopped(accepted)
        });
    }

    fn remove_story_actions(&mut self) {
        while self.accept_any(candidates::shorter_stories(&self.run)) {
            self.report_progress("removing story actions", self.run.acts.len());
        }
    }

    /// Disables random packet loss and duplication, or scripts them if the goal depends on them.
    fn disable_packet_faults(&mut self) {
        let network = &self.run.faults.network;
        if network.loss_per_million == 0 && network.replay_per_million == 0 {
            return;
        }
        self.report_progress("disabling packet loss and duplication", self.run.acts.len());
        let mut reliable = self.run.clone();
        reliable.faults.network.loss_per_million = 0;
        reliable.faults.network.replay_per_million = 0;
        if self.accept(reliable) {
            return;
        }
        let scripted = packet_faults_to_script(&self.run, self.found.tick);
        if let Ok(scripted) = scripted
            && scripted.acts.len() <= PACKET_ACTS_MAX
        {
            self.accept(scripted);
        }
    }

    fn reset_settings(&mut self) {
        self.report_progress("resetting settings", self.run.acts.len());
        while self.accept_any(candidates::default_settings(&self.run)) {}
        while self.accept_any(candidates::fewer_mutations(&self.run)) {}
        while self.accept_any(candidates::lower_load(&self.run)) {}
    }

    fn shrink_cluster(&mut self) {
        self.report_progress("shrinking the cluster", self.run.acts.len());
        while self.accept_any(candidates::smaller_clusters(&self.run)) {}
        while self.accept_any(candidates::fewer_shards(&self.run)) {}
    }

    fn weaken_actions(&mut self) {
        self.report_progress("simplifying actions", self.run.acts.len());
        let mut index = 0;
        while !self.was_stopped
            && let Some(act) = self.run.acts.get(index)
        {
            let milder = weaken::milder_variants(act.action)
                .into_iter()
                .map(|action| {
                    let mut candidate = self.run.clone();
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
        self.report_progress("shortening", self.run.acts.len());
        loop {
            let candidates = candidates::shorter_gaps(&self.run);
            let (run, found) = (self.run.clone(), self.found);
            if !self.accept_any(candidates) {
                return;
            }
            if self.found.tick >= found.tick {
                (self.run, self.found) = (run, found);
                return;
            }
        }
    }
}
