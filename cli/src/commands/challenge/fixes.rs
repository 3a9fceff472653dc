//! Judges the fixes that students hand in with their attacks on a lesson.

use std::collections::BTreeMap;

use engine::bindings::lesson::Fix;
use engine::error::InputError;
use engine::fuzz::rule_check::{RuleCheck, RuleOutcome};
use engine::scenario::Run;
use rayon::prelude::*;

use super::grade::catch_errors;
use crate::watchdog::MONITOR;

pub(super) struct GradedFix {
    pub(super) text: String,
    pub(super) is_right: bool,
}

/// A URL can carry any rule, so each distinct one gets the check of `workload-fuzz rule`.
pub(super) fn grade(fixes: &[Option<&Fix>]) -> Vec<Option<GradedFix>> {
    let written = fixes.iter().flatten().filter_map(|fix| match fix {
        Fix::Written { text, rules } => Some((text, &**rules)),
        _ => None,
    });
    let passes: BTreeMap<_, _> = BTreeMap::from_iter(written)
        .into_par_iter()
        .map(|(text, rules)| (text, catch_errors(|| passes_check(rules))))
        .collect();
    let graded = |fix: &Fix| {
        let (text, is_right) = match fix {
            Fix::Chosen { text, is_right } => (text.clone(), *is_right),
            Fix::Written { text, .. } => match &passes[text] {
                Ok(is_right) => (text.clone(), *is_right),
                Err(error) => (format!("{text} (not checked: {error})"), false),
            },
            _ => ("settings that the lesson does not offer".to_owned(), false),
        };
        GradedFix { text, is_right }
    };
    fixes.iter().map(|fix| fix.map(graded)).collect()
}

fn passes_check(rules: &Run) -> Result<bool, InputError> {
    let mut check = RuleCheck::new(rules, None, None)?.monitored(MONITOR);
    loop {
        if let Some(outcome) = check.step()? {
            return Ok(matches!(outcome, RuleOutcome::Passed { .. }));
        }
    }
}
