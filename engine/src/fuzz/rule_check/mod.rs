//! Checks written rules in four stages: the author's own attack, scripted cases, seeds, and runs that are sized to
//! the rule's constants (`sized`). The first failure ends the check.
//!
//! A rule is judged only by what the cluster does (`trial`). Once a run has failed, `failure` shrinks and describes
//! it, and `blame` chooses one of its decisions to show.

mod blame;
mod cases;
mod coverage;
mod failure;
mod report;
mod sized;
#[cfg(test)]
#[cfg(not(target_arch = "wasm32"))]
mod tests;
mod trial;
#[cfg(test)]
#[cfg(not(target_arch = "wasm32"))]
mod truth_tests;

use vsr::mutation::Mutations;
use vsr::written::WrittenRules;

use crate::error::InputError;
use crate::run::monitor::Monitor;
use crate::scenario::{Run, Story, Verb, decode};
use crate::trace::labels::count;
pub(crate) use cases::{case_names, default_seeds};
pub(crate) use coverage::RuleCoverage;
pub use report::*;
use sized::SizedRuns;
use trial::{Ending, Trial};

pub const SEEDS_MAX: u32 = 1_000_000;

/// One hour.
const ATTACK_TICKS_MAX: u64 = 360_000;

/// The runs behind one line of the checklist.
enum Runs {
    Attack(Box<Run>),
    Case(Vec<String>),
    Seeds,
}

/// A check in progress. It advances in short steps, so that its caller can show progress and stop it.
pub struct RuleCheck {
    rules: WrittenRules,
    /// One for each of the progress's steps.
    lines: Vec<Runs>,
    progress: RuleProgress,
    line: usize,
    /// The runs of the current line that have passed.
    passed: u32,
    trial: Option<Trial>,
    /// `None` until all the other runs have passed.
    sized: Option<SizedRuns>,
    notes: Vec<String>,
    tried: RuleCoverage,
    monitor: Monitor,
}

impl RuleCheck {
    /// Prepares to check the written rules of `rules`, whose other settings are ignored.
    ///
    /// # Errors
    /// If it has no written rule, there are too many seeds, or the attack is too long or conflicts with a rule.
    pub fn new(rules: &Run, attack: Option<Run>, seeds: Option<u32>) -> Result<Self, InputError> {
        let rules = rules.written;
        if rules.is_empty() {
            return Err(InputError::new(
                "rules",
                "none",
                "rule-commit, rule-new-request or rule-log",
            ));
        }
        let seeds = seeds.unwrap_or(rules.iter().map(|it| default_seeds(it.rule)).sum());
        if seeds > SEEDS_MAX {
            return Err(InputError::new(
                "seeds",
                seeds.to_string(),
                format!("at most {SEEDS_MAX}"),
            ));
        }
        let (mut lines, mut steps) = (Vec::new(), Vec::new());
        let mut add = |stage, name: &str, runs| {
            steps.push(RuleStep {
                stage,
                name: name.to_owned(),
                state: RuleStepState::Waiting,
            });
            lines.push(runs);
        };
        if let Some(attack) = attack {
            let run = with_only_rules(attack, &rules)?;
            add(
                RuleStage::Attack,
                "Your own attack",
                Runs::Attack(Box::new(run)),
            );
        }
        for rule in rules.iter() {
            for (name, links) in cases::cases(rule.rule) {
                add(RuleStage::Case, name, Runs::Case(links()));
            }
        }
        if seeds > 0 {
            add(
                RuleStage::Seeds,
                &count(seeds.into(), "random seed"),
                Runs::Seeds,
            );
        }
        Ok(Self {
            rules,
            lines,
            progress: RuleProgress {
                steps,
                seeds_passed: 0,
                seeds,
                is_shrinking: false,
            },
            line: 0,
            passed: 0,
            trial: None,
            sized: None,
            notes: Vec::new(),
            tried: RuleCoverage::default(),
            monitor: Monitor::default(),
        })
    }

    /// Reports every tick to a watchdog.
    #[must_use]
    pub fn monitored(mut self, monitor: Monitor) -> Self {
        self.monitor = monitor;
        self
    }

    #[must_use]
    pub fn progress(&self) -> &RuleProgress {
        &self.progress
    }

    /// What the runs that have passed so far reached.
    #[must_use]
    pub fn tried(&self) -> &RuleCoverage {
        &self.tried
    }

    /// Does a few milliseconds of work, or all the shrinking. Returns the outcome once there is one.
    ///
    /// # Errors
    /// If the engine refuses a run, one reaches the memory limit, or no run has failed and a rule needs one beyond the check's limits.
    pub fn step(&mut self) -> Result<Option<RuleOutcome>, InputError> {
        if self.line == self.lines.len() {
            return self.end();
        }
        let Some(trial) = &mut self.trial else {
            self.begin_trial()?;
            return Ok(None);
        };
        let step = &mut self.progress.steps[self.line];
        if step.state == RuleStepState::Failed {
            self.progress.is_shrinking = false;
            let failure = Box::new(failure::describe(&trial.sim, step)?);
            return Ok(Some(RuleOutcome::Failed { failure }));
        }
        let Some(has_passed) = trial.advance()? else {
            return Ok(None);
        };
        if has_passed {
            self.tried.add(&trial.sim, step.stage);
            self.progress.seeds_passed += u32::from(step.stage == RuleStage::Seeds);
        } else if let Runs::Attack(attack) = &self.lines[self.line]
            && defeats_built_in_rules(attack, self.monitor)?
        {
            self.notes.push(
                "Your attack also breaks the built-in rules, so it does not count.".to_owned(),
            );
        } else {
            step.state = RuleStepState::Failed;
            self.progress.is_shrinking = step.stage != RuleStage::Case;
            if step.stage == RuleStage::Case {
                // The run may have failed before what the case's name describes.
                let replicas = count(trial.sim.run().cluster.replicas.into(), "replica");
                step.name = format!("A scripted run with {replicas}");
            }
            return Ok(None);
        }
        self.passed += 1;
        self.trial = None;
        Ok(None)
    }

    /// Starts the current line's next run, or ends the line.
    fn begin_trial(&mut self) -> Result<(), InputError> {
        let (mut run, ending) = match &self.lines[self.line] {
            Runs::Attack(run) if self.passed == 0 => {
                (Run::clone(run), Ending::Quiesce(last_tick(run)))
            }
            Runs::Case(links) if (self.passed as usize) < links.len() => {
                (decode(&links[self.passed as usize])?, Ending::Script)
            }
            Runs::Seeds if self.passed < self.progress.seeds => {
                let link = cases::seed_link(&self.rules, self.passed + 1);
                (decode(&link)?, Ending::Quiesce(cases::SEED_TICKS))
            }
            _ => {
                self.progress.steps[self.line].state = RuleStepState::Passed;
                (self.line, self.passed) = (self.line + 1, 0);
                return Ok(());
            }
        };
        run.written = self.rules;
        self.progress.steps[self.line].state = RuleStepState::Running;
        self.trial = Some(Trial::new(run, ending, self.monitor)?);
        Ok(())
    }

    /// Every line has passed. Adds one for the runs that the rules' constants call for, or gives the outcome.
    fn end(&mut self) -> Result<Option<RuleOutcome>, InputError> {
        let sized = self.sized.get_or_insert_with(|| sized::runs(&self.rules));
        if !sized.links.is_empty() {
            self.lines
                .push(Runs::Case(std::mem::take(&mut sized.links)));
            self.progress.steps.push(RuleStep {
                stage: RuleStage::Case,
                name: "Runs sized to your rule’s constants".to_owned(),
                state: RuleStepState::Waiting,
            });
            return Ok(None);
        }
        if let Some(refusal) = &sized.refusal {
            return Err(refusal.clone());
        }
        Ok(Some(RuleOutcome::Passed {
            summary: self.tried.summary(&self.rules),
            notes: self.notes.clone(),
        }))
    }
}

/// Where an attack's faults end, unless its story takes longer.
fn last_tick(attack: &Run) -> u64 {
    let last_action = attack.acts.last().map_or(0, |it| it.tick.0);
    match attack.at {
        Some(at) if at.tick.0 >= last_action.max(1) => at.tick.0,
        _ => last_action + cases::SEED_TICKS,
    }
}

/// Takes the planted bugs out of an attack, and puts `rules` in.
fn with_only_rules(mut attack: Run, rules: &WrittenRules) -> Result<Run, InputError> {
    if last_tick(&attack) > ATTACK_TICKS_MAX {
        let found = count(last_tick(&attack), "tick");
        return Err(InputError::new(
            "attack",
            found,
            format!("at most {ATTACK_TICKS_MAX} (one hour)"),
        ));
    }
    attack.mutations = Mutations::NONE;
    attack.written = *rules;
    attack
        .acts
        .retain(|it| !matches!(it.action.verb, Verb::Mutate(..)));
    let mut story = attack.story.actions().to_vec();
    for step in &mut story {
        // The step stays, because later ones count from its trigger.
        if let Verb::Mutate(_, is_disabled) = &mut step.action.verb {
            *is_disabled = false;
        }
    }
    // A built-in story's cards would narrate another run.
    attack.story = Story::custom(story);
    attack.validate()?;
    Ok(attack)
}

/// Some attacks are beyond any rule, such as one that wipes every disk.
fn defeats_built_in_rules(attack: &Run, monitor: Monitor) -> Result<bool, InputError> {
    let mut run = attack.clone();
    run.written = WrittenRules::NONE;
    let mut trial = Trial::new(run, Ending::Quiesce(last_tick(attack)), monitor)?;
    loop {
        if let Some(has_passed) = trial.advance()? {
            return Ok(!has_passed);
        }
    }
}
