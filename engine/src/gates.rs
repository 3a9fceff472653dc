//! Coverage requirements. A run that misses one is vacuous: too little happened to prove anything.

use serde::{Deserialize, Serialize};
use vsr::ids::GROUP_METADATA;

use crate::scenario::Run;
use crate::sim::record::Record;
use crate::workload::{Action, Outcome};

/// The minimum activity for a run's checks to be meaningful. The default requires one op executed
/// and one compared across replicas, by the end of the quiesce phase.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Gates {
    /// Ops executed by at least one replica.
    pub(crate) min_commits: Option<u64>,
    /// Ops executed by at least two replicas and compared between them.
    pub(crate) min_ops_compared: Option<u64>,
    /// Like `min_ops_compared`, for the metadata group only.
    pub(crate) min_metadata_ops_compared: Option<u64>,
    /// Messages compared across replicas at the end. Applies only if any were acknowledged.
    pub(crate) min_messages_compared: Option<u64>,
    /// The minimum number of consumer group assignments that the auditor has checked.
    pub(crate) min_owners_compared: Option<u64>,
    /// The minimum number of non-empty poll results that the auditor has checked.
    pub(crate) min_polls_compared: Option<u64>,
    /// Completed state transfers in topic partitions.
    pub(crate) min_transfers: Option<u64>,
    /// Like `min_transfers`, for the metadata group.
    pub(crate) min_metadata_transfers: Option<u64>,
    /// Requires that some replica's final state was compared with the auditor's model.
    pub(crate) entity_oracle: bool,
    /// Requires at least one random crash if crashes are enabled, and likewise for restarts. Rates
    /// chosen by a swarm profile do not count as enabled.
    pub(crate) faults: bool,
    /// Requires at least one wiped disk.
    pub(crate) wipes: bool,
}

impl Gates {
    /// Describes the first unmet minimum in one sentence, or returns `None` if all are met.
    pub(crate) fn unmet_minimum(
        &self,
        run: &Run,
        record: &Record,
        is_quiesced: bool,
    ) -> Option<String> {
        // Fast path: this is called at every step of a run, usually with no minimums set.
        if !is_quiesced && *self == Self::default() {
            return None;
        }
        let totals = record.totals();
        let min_commits = self.min_commits.unwrap_or(u64::from(is_quiesced));
        if totals.commits < min_commits || (totals.replies == 0 && min_commits > 0) {
            let (commits, replies) = (totals.commits, totals.replies);
            let hint = if has_load_client(run) {
                ""
            } else {
                ". With own-client=yes, C0 sends no load. Add a second client"
            };
            return Some(format!(
                "too little progress to check anything (ops committed: {commits}, replies: {replies}){hint}"
            ));
        }
        if let Some((count, what)) = self.too_few_comparisons(run, record, is_quiesced) {
            return Some(format!("too few {what}: {count}"));
        }
        if self.entity_oracle && is_quiesced && totals.replicas_compared == 0 {
            return Some("no replica's state was compared with the replies to clients".into());
        }
        if let Some(missing) = missing_fault(run, record).filter(|_| self.faults) {
            return Some(missing);
        }
        if self.wipes && totals.wipes == 0 {
            return Some("disk loss was enabled, but no disk was wiped".into());
        }
        let [metadata, partitions] = record.nonempty_transfers;
        [
            (self.min_transfers, partitions, "topic partitions"),
            (self.min_metadata_transfers, metadata, "the metadata group"),
        ]
        .into_iter()
        .find(|&(min, count, _)| min.is_some_and(|min| count < min))
        .map(|(_, count, groups)| format!("too few state transfers in {groups}: {count}"))
    }

    /// Returns the first comparison count that is below its minimum, with its description.
    fn too_few_comparisons(
        &self,
        run: &Run,
        record: &Record,
        is_quiesced: bool,
    ) -> Option<(u64, &'static str)> {
        let totals = record.totals();
        let coverage = record.auditors.coverage();
        let answered = |action, outcomes: &[Outcome]| -> u64 {
            let counts = outcomes
                .iter()
                .map(|&outcome| coverage.get(action, outcome));
            counts.sum()
        };
        // A single member has no peer to be compared with, and may have executed every op.
        let later = record
            .oracles
            .configurations(GROUP_METADATA)
            .into_iter()
            .flat_map(|it| &it.chain);
        let mut views = later.map(|it| it.view).chain([run.first_view()]);
        let compares = views.all(|it| it.members(run.cluster.replicas).len() > 1);
        // Messages are compared only at the end, and only if the log determines their contents.
        let compares_messages = compares && is_quiesced && record.auditors.can_compare_messages();
        let min_ops = self.min_ops_compared.or(is_quiesced.then_some(1));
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
        let below_minimum = |(min, count, what): (Option<u64>, u64, &'static str)| {
            min.filter(|&min| count < min).map(|_| (count, what))
        };
        counts.into_iter().find_map(below_minimum)
    }
}

/// Whether some client may send the background load. The user's own client never does.
pub(crate) fn has_load_client(run: &Run) -> bool {
    run.cluster.clients > 1 || run.workload.own_client().is_none()
}

/// Describes a random fault that was enabled but never occurred.
fn missing_fault(run: &Run, record: &Record) -> Option<String> {
    let faults = &run.faults;
    if faults.has_explicit_crashes() && record.dice_crashes == 0 {
        return Some("crashes were enabled, but none occurred".into());
    }
    (faults.has_explicit_restarts() && record.dice_restarts == 0)
        .then(|| "restarts were enabled, but none occurred".into())
}
