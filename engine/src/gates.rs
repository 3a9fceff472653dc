//! What must have happened for a run to prove anything. Must never judge whether it went well.

use serde::{Deserialize, Serialize};

use crate::scenario::Run;
use crate::sim::record::Record;
use crate::workload::{Action, Outcome};

/// What a run must show. Where nothing is said, one op must have been executed and one compared once the
/// end phase is over, and before that nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Gates {
    /// Ops that somebody executed.
    pub min_commits: Option<u64>,
    /// Ops that two replicas or more executed and that were compared.
    pub min_ops_compared: Option<u64>,
    /// Those of the metadata group among them.
    pub min_metadata_ops_compared: Option<u64>,
    /// Messages that two replicas or more held at the end, where clients were told of any.
    pub min_messages_compared: Option<u64>,
    /// Answers to members of consumer groups about the partitions that are theirs.
    pub min_owners_compared: Option<u64>,
    /// Polls that were answered with messages.
    pub min_polls_compared: Option<u64>,
    /// Some replica's contents were compared with the auditor's at the end.
    pub entity_oracle: bool,
    /// Dice that had a chance to crash replicas did, and likewise those that restart them. What `swarm`
    /// draws counts as no chance.
    pub faults: bool,
}

impl Gates {
    /// What too little happened of, in one sentence; nothing where it is enough.
    pub(crate) fn lacking(&self, run: &Run, record: &Record, is_settled: bool) -> Option<String> {
        // Asked at every step of a run under way, where mostly nobody demands anything.
        if !is_settled && *self == Self::default() {
            return None;
        }
        let totals = record.totals();
        let min_commits = self.min_commits.unwrap_or(u64::from(is_settled));
        if totals.commits < min_commits || (totals.replies == 0 && min_commits > 0) {
            let (commits, replies) = (totals.commits, totals.replies);
            return Some(format!(
                "too little progress to check anything (ops committed: {commits}, replies: {replies})"
            ));
        }
        if let Some((count, what)) = self.little_compared(run, record, is_settled) {
            return Some(format!("too few {what}: {count}"));
        }
        if self.entity_oracle && is_settled && totals.replicas_compared == 0 {
            return Some("no replica's state was compared with the replies to clients".into());
        }
        missing_fault(run, record).filter(|_| self.faults)
    }

    /// What too little was compared of, and how much of it was.
    fn little_compared(
        &self,
        run: &Run,
        record: &Record,
        is_settled: bool,
    ) -> Option<(u64, &'static str)> {
        let totals = record.totals();
        let coverage = record.auditors.coverage();
        let answered = |action, outcomes: &[Outcome]| -> u64 {
            let counts = outcomes.iter().map(|&outcome| coverage.of(action, outcome));
            counts.sum()
        };
        // One replica has nobody to be compared with.
        let compares = run.cluster.replicas > 1;
        // Contents are compared at the end, and only where the log tells what they must be.
        let compares_messages = compares && is_settled && record.auditors.can_compare_messages();
        let min_ops = self.min_ops_compared.or(is_settled.then_some(1));
        let counts = [
            (
                min_ops.filter(|_| compares),
                totals.ops_compared,
                "ops compared across replicas",
            ),
            (
                self.min_metadata_ops_compared.filter(|_| compares),
                totals.metadata_ops_compared,
                "metadata ops compared across replicas",
            ),
            (
                self.min_messages_compared.filter(|_| compares_messages),
                totals.messages_compared,
                "messages compared across replicas",
            ),
            (
                self.min_owners_compared,
                answered(Action::JoinConsumerGroup, &[Outcome::Success]),
                "consumer group assignments compared",
            ),
            (
                self.min_polls_compared,
                answered(Action::Poll, &[Outcome::Success, Outcome::Trimmed]),
                "non-empty polls compared",
            ),
        ];
        let little = |(min, count, what): (Option<u64>, u64, &'static str)| {
            min.filter(|&min| count < min).map(|_| (count, what))
        };
        counts.into_iter().find_map(little)
    }
}

/// The dice that had a chance and did nothing.
fn missing_fault(run: &Run, record: &Record) -> Option<String> {
    let faults = &run.faults;
    if faults.asks_for_crashes() && record.dice_crashes == 0 {
        return Some("crashes were enabled, but none occurred".into());
    }
    (faults.asks_for_restarts() && record.dice_restarts == 0)
        .then(|| "restarts were enabled, but none occurred".into())
}
