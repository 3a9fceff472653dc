//! Judges the fixes that students hand in with their attacks on a lesson.

use std::collections::BTreeMap;

use engine::bindings::lesson::Fix;
use engine::error::InputError;
use engine::fuzz::rule_check::{RuleCheck, RuleOutcome, RuleStepState};
use engine::judge::{Judge, Outcome};
use engine::scenario::Run;
use engine::scenario::challenge::Challenge;
use rayon::prelude::*;

use super::grade::catch_errors;
use crate::watchdog::MONITOR;

/// A fix, and the attack that it has to stop.
pub(super) struct Attempt<'a> {
    pub(super) fix: &'a Fix,
    /// The lesson's setup with the student's settings, and the actions that reached the goal.
    pub(super) replay: Run,
}

pub(super) struct GradedFix {
    pub(super) text: String,
    pub(super) is_right: bool,
    /// The fix is right and holds against the student's own attack, which is when the course counts a lesson as done.
    pub(super) finishes_lesson: bool,
}

/// A URL can carry any rule, so each distinct one gets the check of `workload-fuzz rule`.
pub(super) fn grade(challenge: &Challenge, attempts: &[Option<Attempt>]) -> Vec<Option<GradedFix>> {
    let written = attempts.iter().flatten().filter_map(|it| match it.fix {
        Fix::Written { text, rules } => Some((text, &**rules)),
        _ => None,
    });
    let passes: BTreeMap<_, _> = BTreeMap::from_iter(written)
        .into_par_iter()
        .map(|(text, rules)| (text, catch_errors(|| passes_check(rules))))
        .collect();
    let graded = |Attempt { fix, replay }: &Attempt| {
        let (text, is_right) = match fix {
            Fix::Chosen { text, is_right } => (text.as_str(), Ok(*is_right)),
            Fix::Written { text, .. } => (text.as_str(), passes[text].clone()),
            _ => ("settings that the lesson does not offer", Ok(false)),
        };
        let holds = || match fix {
            Fix::Written { rules, .. } => passes_attack(rules, replay),
            _ => stops_attack(challenge, replay),
        };
        let checked =
            is_right.and_then(|is_right| Ok((is_right, is_right && catch_errors(holds)?)));
        let (is_right, finishes_lesson) = checked.clone().unwrap_or_default();
        let text = match checked {
            Ok(_) => text.to_owned(),
            Err(error) => format!("{text} (not checked: {error})"),
        };
        GradedFix {
            text,
            is_right,
            finishes_lesson,
        }
    };
    attempts
        .par_iter()
        .map(|it| it.as_ref().map(graded))
        .collect()
}

pub(super) fn passes_check(rules: &Run) -> Result<bool, InputError> {
    let mut check = RuleCheck::new(rules, None, None)?.monitored(MONITOR);
    loop {
        if let Some(outcome) = check.step()? {
            return Ok(matches!(outcome, RuleOutcome::Passed { .. }));
        }
    }
}

/// Runs only the first stage of the page's check, since the others are the same for every student.
fn passes_attack(rules: &Run, attack: &Run) -> Result<bool, InputError> {
    let mut check = RuleCheck::new(rules, Some(attack.clone()), None)?.monitored(MONITOR);
    loop {
        check.step()?;
        match check.progress().steps[0].state {
            RuleStepState::Passed => return Ok(true),
            RuleStepState::Failed => return Ok(false),
            _ => {}
        }
    }
}

fn stops_attack(challenge: &Challenge, replay: &Run) -> Result<bool, InputError> {
    let setup = Run {
        acts: Vec::new(),
        ..replay.clone()
    };
    let ruling = Judge::new(challenge.clone(), &setup, replay)?
        .monitored(MONITOR)
        .finish_within_memory()?;
    Ok(matches!(
        ruling.outcome,
        Outcome::NotReached | Outcome::OutOfTime
    ))
}
