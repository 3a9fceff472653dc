//! The one definition of loss, for verdicts, story cards and the diagnosis: an acknowledged op is lost once a view has
//! dropped it, or no machine has it in its state, memory or WAL.

use vsr::ids::{Checksum, GroupId, Op};

use super::Simulator;
use super::requests::{RequestState, TrackedRequest};
use crate::oracle::{BrokenAssumption, Loss, Stall, prove_view_change_stall};

impl Simulator {
    /// The last op that is in some machine's state machine or intact snapshot.
    fn newest_state(&self, group: GroupId) -> Op {
        let running = self
            .cluster
            .replica_ids()
            .filter_map(|id| self.group(id, group));
        let executed = running.map(|it| it.borrow().replica.commit_min()).max();
        // Reading the disks is costly.
        let executed = executed.filter(|&it| it >= self.record().oracles.executed_max(group));
        let stored = || self.cluster.storages(group).map(|it| it.state_op()).max();
        executed.or_else(stored).unwrap_or_default()
    }

    fn has_copy(&self, group: GroupId, entry: (Op, Checksum)) -> bool {
        self.cluster.storages(group).any(|it| it.has_entry(entry))
    }

    /// The acknowledged ops that no view has dropped yet, and that no machine has.
    pub(crate) fn destroyed_ops(&self, group: GroupId) -> Loss {
        let has_copy = |op, checksum| self.has_copy(group, (op, checksum));
        self.record()
            .oracles
            .ops_without_copy(group, self.newest_state(group), &has_copy)
    }

    /// The groups that have lost ops. A violation reports its own.
    pub(crate) fn losses(&self) -> Vec<(GroupId, Loss)> {
        let oracles = &self.record().oracles;
        let mut losses = Vec::from_iter(oracles.losses());
        for &group in self.group_ids() {
            let destroyed = self.destroyed_ops(group);
            if destroyed.count > 0 && oracles.violations().is_empty() {
                losses.retain(|it| it.0 != group);
                losses.push((group, oracles.loss_with(group, destroyed)));
            }
        }
        losses
    }

    pub(crate) fn loss_report(&self) -> Option<String> {
        let losses = Vec::from_iter(self.losses().into_iter().map(|(group, loss)| {
            match self.group_name(group) {
                Some(name) => format!("{loss} in {name}"),
                None => format!("{loss} in a deleted topic partition"),
            }
        }));
        (!losses.is_empty()).then(|| format!("Acknowledged but lost: {}", losses.join(", ")))
    }

    /// Why the losses of this run are no bug, as a clause. It has few values, so that runs can be grouped by it.
    pub(crate) fn loss_reason(&self) -> Option<&'static str> {
        let oracles = &self.record().oracles;
        let mut groups = oracles.losses().map(|(group, _)| group).peekable();
        groups.peek()?;
        let replicated = oracles.replicated_groups();
        let is_from_memory = groups.all(|group| replicated.contains(&group));
        let mut faults = oracles.broken_assumptions().iter();
        let has_ignored_fsync = faults.any(|it| matches!(it.1, BrokenAssumption::IgnoredFsync(_)));
        Some(match (has_ignored_fsync, is_from_memory) {
            (true, _) => "a disk ignored fsync, or faults destroyed every copy",
            (false, true) => {
                "a `replicated` topic acks from memory, and faults destroyed every copy"
            }
            (false, false) => "faults destroyed every copy",
        })
    }

    /// The tracker learns of a loss from the next view, which never starts if every disk is wiped.
    pub(crate) fn write_state(&self, request: &TrackedRequest) -> RequestState {
        let group = request.group;
        let is_gone = request.reply.as_ref().is_some_and(|(reply, _)| {
            self.group_ids().contains(&group)
                && reply.op > self.newest_state(group)
                && !self.has_copy(group, (reply.op, reply.checksum))
        });
        if is_gone {
            RequestState::Lost
        } else {
            request.state
        }
    }

    /// A proof that all members together lack the data for another view, after a fault outside the fault atlas.
    pub(crate) fn prove_data_loss(&self, group: GroupId) -> Option<Stall> {
        let (oracles, voters) = (&self.record().oracles, self.voters(group));
        let state = (!oracles.is_within_atlas()).then(|| self.newest_state(group));
        let state = state.filter(|&it| it < oracles.executed_max(group))?;
        let disks = voters
            .members
            .iter()
            .filter_map(|id| self.cluster.storage(id, group).durable_state());
        let stall =
            prove_view_change_stall(&Vec::from_iter(disks), voters.members.len(), voters.quorums);
        stall.filter(|it| !matches!(*it, Stall::SnapshotLost { op } if op <= state))
    }
}
