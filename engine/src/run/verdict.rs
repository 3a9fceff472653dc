//! Reports invariant violations and decides the verdict of a run.

use serde::{Deserialize, Serialize};
use vsr::ids::GROUP_METADATA;

use super::Simulation;
use crate::oracle::{Check, Invariant, Suspension, Violation};
use crate::sim::{Outcome, Quiesce};

/// The outcome of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Verdict {
    pub kind: VerdictKind,
    pub text: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum VerdictKind {
    /// No failure so far. The quiesce phase has not finished.
    Running,
    /// The cluster converged, and every invariant held.
    Converged,
    /// An invariant was violated.
    Violation,
    /// A liveness failure: the healed replicas should have converged and did not.
    Stuck,
    /// An expected stall: the replicas provably cannot converge. The text gives the reason.
    Excused,
    /// Too few ops committed for the checks to mean anything.
    Vacuous,
    /// A story's trigger or expectation was not met.
    StoryStuck,
    /// The simulator itself failed.
    EngineFault,
    /// The run stopped at its memory limit, so the rest of it was not checked.
    MemoryLimit,
}

impl VerdictKind {
    /// Whether the run failed. Expected stalls and vacuous runs are not failures.
    #[must_use]
    pub fn is_failure(self) -> bool {
        match self {
            Self::Running | Self::Converged | Self::Excused | Self::Vacuous => false,
            Self::Violation
            | Self::Stuck
            | Self::StoryStuck
            | Self::EngineFault
            | Self::MemoryLimit => true,
        }
    }
}

/// # Checking invariants
impl Simulation {
    /// The error of [`check_invariants`](Self::check_invariants), without what happened, which takes replays.
    #[doc(hidden)]
    #[must_use]
    pub fn first_violation(&self) -> Option<Violation> {
        if let Some(first) = self.record().oracles.violations().first() {
            return Some(first.clone());
        }
        let livelock = self.fault.map(|livelock| livelock.to_string());
        livelock
            .or_else(|| self.memory_stop())
            .map(|text| Violation::new(Invariant::Assertions, self.now(), GROUP_METADATA, text))
    }

    /// Ends the run with the [quiesce phase](Self::quiesce) and the final checks, and returns the verdict.
    ///
    /// A simulation made with [`new`](Self::new) gets the linearizability search only after
    /// [`keep_histories`](Self::keep_histories).
    #[must_use = "the verdict may be a failure"]
    pub fn finish(&mut self) -> Verdict {
        self.quiesce();
        self.search_histories();
        self.verdict()
    }

    #[must_use]
    pub fn violations(&self) -> Vec<Violation> {
        self.record().oracles.violations().to_vec()
    }

    /// The status of each invariant, with how often it was checked.
    #[must_use]
    pub fn checks(&self) -> Vec<Check> {
        self.record().oracles.checks()
    }

    /// For how long, and why, each liveness check was suspended.
    #[doc(hidden)]
    #[must_use]
    pub fn suspensions(&self) -> Vec<Suspension> {
        self.record().oracles.suspensions()
    }

    /// Describes the longest outage that availability (I16) could not be judged in.
    #[doc(hidden)]
    #[must_use]
    pub fn unjudged_wait(&self) -> Option<String> {
        self.record().oracles.unjudged_wait()
    }

    /// Why the acknowledged ops that [`Totals`](crate::Totals) counts as lost violate no invariant.
    #[doc(hidden)]
    #[must_use]
    pub fn loss_reason(&self) -> Option<&'static str> {
        self.simulator.loss_reason()
    }

    /// Says which action the script is waiting at, unless it has finished, failed or been cancelled.
    #[doc(hidden)]
    #[must_use]
    pub fn unfinished_script(&self) -> Option<String> {
        let (actions, done) = (self.run.story.actions(), self.story_done());
        let is_active = !self.simulator.is_story_cancelled() && self.story_stuck().is_none();
        let next = actions.get(done).filter(|_| is_active)?;
        Some(format!(
            "has not finished: it is waiting at action {} of {} ({next})",
            done + 1,
            actions.len()
        ))
    }

    /// Whether the simulator itself has failed with a livelock, or the run has stopped at its
    /// [memory limit](Self::set_memory_limit). Time then no longer advances.
    #[must_use]
    pub fn has_failed(&self) -> bool {
        self.fault.is_some() || self.is_at_memory_limit()
    }

    /// Whether the run is a story that demonstrates a bug and has gone as written: its script has
    /// finished, and names every invariant that was violated.
    #[must_use]
    pub fn has_only_expected_violations(&self) -> bool {
        let (story, violations) = (&self.run.story, self.violations());
        !violations.is_empty()
            && violations
                .iter()
                .all(|it| story.awaits_violation(it.property as u8))
            && self.story_stuck().is_none()
            && self.story_done() == story.actions().len()
    }

    /// The verdict so far. [`finish`](Self::finish) gives the final one.
    #[must_use]
    pub fn verdict(&self) -> Verdict {
        if let Some(livelock) = self.fault {
            return verdict(VerdictKind::EngineFault, livelock.to_string());
        }
        // A convergence failure is also an invariant violation, but it has its own verdict.
        let violations = self.violations();
        let of_safety = violations
            .iter()
            .find(|it| it.property != Invariant::Convergence);
        if let Some(violation) = of_safety {
            let text = format!("{}: {}", violation.property.id(), violation.text);
            return verdict(VerdictKind::Violation, text);
        }
        if let Some(text) = self.memory_stop() {
            return verdict(VerdictKind::MemoryLimit, text);
        }
        if let Some(stuck) = self.simulator.story_failure() {
            return verdict(VerdictKind::StoryStuck, stuck.to_string());
        }
        let quiesce = self.simulator.quiesce_state();
        let Verdict { kind, text } = match quiesce.and_then(|quiesce| quiesce.outcome.as_ref()) {
            None => self.verdict_before_quiesce(),
            Some(Outcome::Stuck(text)) => verdict(
                VerdictKind::Stuck,
                format!("{text}.{}", self.stuck_quote)
                    .trim_end_matches('.')
                    .into(),
            ),
            Some(Outcome::Excused(text)) => verdict(VerdictKind::Excused, text.clone()),
            Some(Outcome::Converged) => self.verdict_after_convergence(),
        };
        let notes = [
            Some(text),
            quiesce.and_then(Quiesce::stall_report),
            self.simulator.loss_report(),
            self.unjudged_wait(),
        ];
        let mut notes: Vec<String> = notes.into_iter().flatten().collect();
        notes.retain(|it| !it.is_empty());
        verdict(kind, notes.join(". "))
    }

    /// Before the quiesce phase ends, only the explicit coverage requirements apply.
    fn verdict_before_quiesce(&self) -> Verdict {
        match self.missing_coverage(false) {
            Some(text) => verdict(VerdictKind::Vacuous, text),
            None => verdict(VerdictKind::Running, String::new()),
        }
    }

    fn missing_coverage(&self, is_quiesced: bool) -> Option<String> {
        let record = self.record();
        self.gates.unmet_minimum(&self.run, &record, is_quiesced)
    }

    /// A converged run may still be vacuous, or have a story that the quiesce phase cut short.
    fn verdict_after_convergence(&self) -> Verdict {
        let done = self.simulator.story_actions_done();
        let actions = self.run.story.actions();
        if let Some(next) = actions.get(done)
            && !self.simulator.is_story_cancelled()
        {
            let text = format!(
                "the quiesce phase started before action {} of {} ({next}); a longer fault phase (--ticks) gives the \
                 script more time",
                done + 1,
                actions.len()
            );
            return verdict(VerdictKind::StoryStuck, text);
        }
        if let Some(text) = self.record().oracles.eviction_livelock() {
            return verdict(VerdictKind::Excused, text);
        }
        if let Some(text) = self.missing_coverage(true) {
            return verdict(VerdictKind::Vacuous, text);
        }
        let totals = self.totals();
        let text = format!(
            "ops committed: {}, compared across replicas: {}, replies: {}",
            totals.commits, totals.ops_compared, totals.replies
        );
        verdict(VerdictKind::Converged, text)
    }
}

fn verdict(kind: VerdictKind, text: String) -> Verdict {
    Verdict { kind, text }
}
