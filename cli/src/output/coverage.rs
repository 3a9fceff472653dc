//! Workload coverage: client requests counted by type and outcome, as text and JSON.

use std::collections::BTreeMap;

use engine::workload::{Action, Outcome};
use serde::{Deserialize, Serialize};

/// Counts by request type, then by outcome. Unused request types are omitted; the others list every
/// possible outcome, even with a count of zero.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Coverage(BTreeMap<String, BTreeMap<String, u64>>);

impl Coverage {
    pub(crate) fn from_engine(counts: &engine::workload::Coverage) -> Self {
        let mut all = BTreeMap::new();
        for action in Action::ALL {
            let outcomes = action.outcomes().iter().copied();
            let counted = outcomes.map(|outcome| (outcome, counts.get(action, outcome)));
            let counted: Vec<(Outcome, u64)> = counted.collect();
            if counted.iter().any(|&(_, count)| count > 0) {
                let named = counted
                    .into_iter()
                    .map(|(outcome, n)| (variant_name(&outcome), n));
                all.insert(variant_name(&action), named.collect());
            }
        }
        Self(all)
    }

    pub(crate) fn add(&mut self, other: &Self) {
        for (action, outcomes) in &other.0 {
            let ours = self.0.entry(action.clone()).or_default();
            for (outcome, count) in outcomes {
                *ours.entry(outcome.clone()).or_default() += count;
            }
        }
    }

    /// Formats one line per request type, with the most frequent outcome first.
    pub(crate) fn text(&self) -> String {
        let mut text = "actions and what they came to\n".to_owned();
        for (action, outcomes) in &self.0 {
            let mut outcomes: Vec<(&String, &u64)> = outcomes.iter().collect();
            outcomes.sort_by_key(|&(_, count)| std::cmp::Reverse(count));
            let counts: Vec<String> = outcomes
                .into_iter()
                .map(|(outcome, count)| format!("{outcome} {count}"))
                .collect();
            text += &format!("  {action:<22} {}\n", counts.join("   "));
        }
        text
    }
}

/// Returns an enum variant's serialized name.
fn variant_name(value: &impl Serialize) -> String {
    let name = serde_json::to_value(value).ok();
    let name = name.as_ref().and_then(serde_json::Value::as_str);
    name.expect("a plain enum is written as its name")
        .to_owned()
}
