//! Finds by replay the last hit of a disabled rule at which enabling that rule avoids a violation.
//!
//! A rule can have thousands of hits, nearly all of them harmless. Bisection finds the last one from whose tick on
//! enabling every rule avoids the violation. A further trial enables only that hit's rule. If it does not help, the rule
//! was a bystander, and the search goes on among the others.

use vsr::ids::Tick;
use vsr::mutation::Mutation;

use crate::explain::index::hits::Hit;
use crate::explain::select::history::{HistoryLine, Replay};
use crate::oracle::{Invariant, Violation};
use crate::run::Simulation;
use crate::run::monitor::Monitor;
use crate::scenario::Run;
use crate::scenario::duration::duration_text;
use crate::trace::Recording;

/// Enabling a rule can delay a violation without preventing it, so a trial runs this much longer.
const DELAY_TICKS: u64 = 1_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Avoided,
    Recurred,
    /// The engine could not continue, which shows nothing.
    Failed,
}

/// A replay that enables rules before a tick, as an action would, so that anybody can repeat it.
struct Trial {
    from: Tick,
    /// `None` for every rule.
    rule: Option<Mutation>,
    replay: Replay,
}

impl Trial {
    fn new(run: &Run, violation: &Violation, from: Tick, rule: Option<Mutation>) -> Self {
        let mut replay = Replay::new(run, Recording::Nothing);
        if violation.property == Invariant::Linearizability {
            replay.sim.keep_histories();
        }
        Self { from, rule, replay }
    }

    /// Simulates a few ticks.
    fn advance(&mut self, violation: &Violation) -> Option<Outcome> {
        let before = Tick(self.from.0.saturating_sub(1));
        if self.replay.sim.now() < before && !self.replay.advance(before) {
            return None;
        }
        let sim = &mut self.replay.sim;
        // Once per tick, since the script may disable a rule again.
        sim.enable_rules(self.rule);
        sim.tick();
        let is_over = sim.now().0 >= violation.tick.0 + DELAY_TICKS;
        // Only the checks at the end of a run find some violations of these two.
        let needs_final_checks = match violation.property {
            Invariant::Durability => is_over || sim.now() == violation.tick,
            Invariant::Linearizability => is_over,
            _ => false,
        };
        if needs_final_checks {
            sim.search_histories();
        }
        // In any group and for any op, since a trial that only moves the violation has not avoided it.
        let is_alike = |it: &Violation| it.property == violation.property;
        if sim.record().oracles.violations().iter().any(is_alike) {
            return Some(Outcome::Recurred);
        }
        match sim.has_failed() {
            true => Some(Outcome::Failed),
            false => is_over.then_some(Outcome::Avoided),
        }
    }
}

#[derive(Default)]
pub(crate) struct LastChance {
    hits: Vec<Hit>,
    /// Enabling every rule in the tick of hit `low - 1` avoids the violation.
    low: usize,
    /// Doing so at this hit does not. It starts just past the last hit.
    high: usize,
    /// The earliest tick from which enabling every rule was seen not to help.
    too_late: Option<Tick>,
    trial: Option<Trial>,
    /// The hit to mark, and whether enabling only its rule avoids the violation.
    found: Option<(Hit, bool)>,
}

impl LastChance {
    pub(crate) fn new(hits: Vec<Hit>) -> Self {
        Self {
            high: hits.len(),
            hits,
            ..Self::default()
        }
    }

    /// Simulates a few ticks of a trial. Returns whether the search has finished.
    pub(crate) fn advance(&mut self, run: &Run, violation: &Violation, monitor: Monitor) -> bool {
        let Some(trial) = &mut self.trial else {
            self.trial = self.next_trial(run, violation);
            if let Some(trial) = &mut self.trial {
                trial.replay.sim.set_monitor(monitor);
            }
            return self.trial.is_none();
        };
        if let Some(outcome) = trial.advance(violation) {
            match (trial.from, trial.rule) {
                (from, None) => self.bisect(from, outcome),
                (_, Some(rule)) => self.confirm(rule, outcome),
            }
            self.trial = None;
        }
        false
    }

    fn next_trial(&self, run: &Run, violation: &Violation) -> Option<Trial> {
        if self.low >= self.high {
            let is_confirmed = self.found.as_ref().is_some_and(|it| it.1);
            let hit = self.candidate().filter(|_| !is_confirmed)?;
            return Some(Trial::new(
                run,
                violation,
                hit.event.tick,
                Some(hit.mutation),
            ));
        }
        let about_op = self.hits.iter().rposition(|hit| hit.is_about_op);
        let likely = about_op.unwrap_or(self.hits.len() - 1);
        let guess = [likely + 1, likely]
            .into_iter()
            .find(|index| (self.low..self.high).contains(index));
        let hit = &self.hits[guess.unwrap_or(self.low.midpoint(self.high))];
        Some(Trial::new(run, violation, hit.event.tick, None))
    }

    fn bisect(&mut self, from: Tick, outcome: Outcome) {
        match outcome {
            Outcome::Avoided => self.low = self.hits.partition_point(|it| it.event.tick <= from),
            _ => self.high = self.hits.partition_point(|it| it.event.tick < from),
        }
        if outcome == Outcome::Recurred {
            self.too_late = Some(from);
        }
    }

    /// A trial cannot tell the hits of one tick apart, so this prefers one about the violation's op.
    fn candidate(&self) -> Option<&Hit> {
        let last = self.hits[..self.low].last()?;
        let mut same_tick = self
            .hits
            .iter()
            .filter(|it| it.event.tick == last.event.tick);
        same_tick.find(|it| it.is_about_op).or(Some(last))
    }

    fn confirm(&mut self, rule: Mutation, outcome: Outcome) {
        let is_confirmed = outcome == Outcome::Avoided;
        if is_confirmed || self.found.is_none() {
            self.found = self.candidate().map(|hit| (hit.clone(), is_confirmed));
        }
        if !is_confirmed {
            self.hits.truncate(self.high);
            self.hits.retain(|it| it.mutation != rule);
            (self.low, self.high) = (0, self.hits.len());
        }
    }

    pub(crate) fn found(&self) -> Option<&Hit> {
        self.found.as_ref().map(|it| &it.0)
    }

    /// The marked lines. There are none unless a replay avoided the violation.
    pub(crate) fn lines(&self, sim: &Simulation, violation: &Violation) -> Vec<HistoryLine> {
        let Some((hit, is_confirmed)) = &self.found else {
            return Vec::new();
        };
        let rules = if *is_confirmed {
            hit.mutation.name()
        } else {
            "every rule"
        };
        let mut evidence = format!(
            "Replayed with {rules} enabled from here on, the run does not violate {}, even {} later.",
            violation.property.id(),
            duration_text(DELAY_TICKS),
        );
        if let Some(tick) = self.too_late.filter(|&it| it > hit.event.tick) {
            let delay = duration_text(tick.0 - hit.event.tick.0);
            evidence += &format!(" Enabling every rule {delay} after this step is too late.");
        }
        hit.lines(sim, violation.group, evidence)
    }
}
