//! Measures the runs that a rule has passed, so that a pass can say what it did not try.

use serde::Serialize;
use vsr::written::{RuleName, WrittenRules};

use super::report::RuleStage;
use crate::run::Simulation;
use crate::scenario::words::{count, join_with_and};

/// What the runs of a check reached. Each is measured at its end.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct RuleCoverage {
    pub(crate) attacks: u64,
    pub(crate) scripted_runs: u64,
    pub(crate) seeds: u64,
    /// The numbers of members, in ascending order.
    pub(crate) cluster_sizes: Vec<u8>,
    /// In ops.
    pub(crate) longest_log: u64,
    pub(crate) highest_view: u32,
    pub(crate) commits: u64,
    pub(crate) view_changes: u64,
    /// Of the runs with a view change, since no other asks the `log` rule.
    #[serde(skip)]
    longest_log_with_view_change: u64,
}

impl RuleCoverage {
    pub(super) fn add(&mut self, sim: &Simulation, stage: RuleStage) {
        match stage {
            RuleStage::Attack => self.attacks += 1,
            RuleStage::Case => self.scripted_runs += 1,
            RuleStage::Seeds => self.seeds += 1,
        }
        let size = sim.members().len();
        if let Err(index) = self.cluster_sizes.binary_search(&size) {
            self.cluster_sizes.insert(index, size);
        }
        let mut longest_log = 0;
        for replica in sim.groups().iter().flat_map(|&it| sim.replicas_in(it)) {
            longest_log = longest_log.max(replica.head.0);
            self.highest_view = self.highest_view.max(replica.view.count());
        }
        self.longest_log = self.longest_log.max(longest_log);
        let totals = sim.totals();
        if totals.view_changes > 0 {
            self.longest_log_with_view_change = self.longest_log_with_view_change.max(longest_log);
        }
        self.commits += totals.commits;
        self.view_changes += totals.view_changes;
    }

    pub(super) fn summary(&self, rules: &WrittenRules) -> String {
        let attack = if self.attacks > 0 {
            "your own attack, "
        } else {
            ""
        };
        let mut log_rule = String::new();
        if rules.has(RuleName::Log) && self.longest_log_with_view_change < self.longest_log {
            let ops = count(self.longest_log_with_view_change, "op");
            log_rule = format!(" The runs that asked the log rule had up to {ops}.");
        }
        format!(
            "Tried {attack}{} and {}, with {} and {} in all. They had clusters of {} replicas, logs of up to {}, and \
             views up to {}.{log_rule} That is evidence, not a proof.",
            count(self.scripted_runs, "scripted run"),
            count(self.seeds, "random seed"),
            count(self.commits, "commit"),
            count(self.view_changes, "view change"),
            sizes_text(&self.cluster_sizes),
            count(self.longest_log, "op"),
            self.highest_view,
        )
    }
}

/// Such as `3`, `3 and 5` or `1 to 9`.
fn sizes_text(sizes: &[u8]) -> String {
    match sizes {
        [first, _, .., last] if usize::from(last - first) + 1 == sizes.len() => {
            format!("{first} to {last}")
        }
        _ => join_with_and(&Vec::from_iter(sizes.iter().map(u8::to_string))),
    }
}
