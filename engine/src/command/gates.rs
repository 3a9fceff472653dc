//! Parses the `--min-*` and `--require-*` flags, which set the activity that a run must reach.

use super::{Flag, RunFlags};
use crate::error::InputError;
use crate::gates::Gates;
use crate::scenario::{Plane, Run, whole_number};

impl RunFlags {
    /// Returns the coverage requirements that were given explicitly.
    ///
    /// # Errors
    /// If a count is invalid.
    pub fn given_gates(&self) -> Result<Gates, InputError> {
        let count = |flag: Flag| {
            let parse = |text| whole_number(flag.name(), text, 0..=u64::MAX);
            self.value(flag).map(parse).transpose()
        };
        Ok(Gates {
            min_commits: count(Flag::MinCommits)?,
            min_ops_compared: count(Flag::MinOps)?,
            min_metadata_ops_compared: count(Flag::MinMetadataOps)?,
            min_messages_compared: count(Flag::MinRecords)?,
            min_owners_compared: count(Flag::MinOwners)?,
            min_polls_compared: count(Flag::MinPolls)?,
            min_transfers: count(Flag::MinTransfers)?,
            min_metadata_transfers: count(Flag::MinMetadataTransfers)?,
            entity_oracle: self.has(Flag::RequireEntityOracle),
            faults: self.has(Flag::RequireFaults),
            wipes: self.has(Flag::RequireFaults) && self.disk_loss()?.is_some_and(|it| it.1 > 0),
        })
    }

    /// Returns the given coverage requirements, plus the defaults for this run's workload.
    pub(super) fn gates(&self, run: &Run) -> Result<Gates, InputError> {
        let plane = run.workload.plane;
        let mut gates = self.given_gates()?;
        gates.min_commits.get_or_insert(1);
        gates.min_messages_compared.get_or_insert(1);
        if plane.uses_metadata() && !self.has(Flag::NoQuiesce) {
            gates.min_metadata_ops_compared.get_or_insert(1);
        }
        if plane == Plane::Consumer {
            gates.min_polls_compared.get_or_insert(1);
        }
        Ok(gates)
    }
}
