//! Queries about replicas, counters and story progress. Results are copies, so no borrow of the simulator escapes.

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::ids::{Checksum, GROUP_METADATA, GroupId, Op, ReplicaId, View};
use vsr::io::Status;
use vsr::message::MessageKind;
use vsr::mutation::Mutation;
use vsr::shard::Group;

use super::Simulation;
use crate::error::InputError;
use crate::scenario::{GroupName, Run};
use crate::sim::record::Totals;
use crate::workload::Coverage;

/// The protocol state of a running replica in one consensus group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ReplicaState {
    pub id: ReplicaId,
    /// Whether the replica is in normal operation, a view change or recovery.
    pub status: Status,
    pub view: View,
    /// Whether the replica acts as primary, as a deposed one does until it learns of a newer view.
    pub is_primary: bool,
    /// The highest op in the replica's log, committed or not.
    pub head: Op,
    /// The highest op that the replica has executed.
    pub commit_min: Op,
    /// The highest op that the replica knows is committed.
    pub commit_max: Op,
    /// The op of the replica's latest durable checkpoint.
    pub checkpoint: Op,
}

/// A protocol rule that can be disabled, and its state in a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct MutationState {
    /// The mutation's id, such as `M03`.
    pub id: &'static str,
    /// Whether the rule is disabled.
    pub on: bool,
    /// How many decisions the mutation has changed.
    pub hits: u64,
    /// The text of the protocol rule.
    pub rule: &'static str,
    /// What replicas do when the rule is disabled.
    pub instead: &'static str,
    /// The ids of the invariants that disabling the rule may violate.
    pub oracles: &'static [&'static str],
}

/// # Reading state
impl Simulation {
    /// The running primary of the selected group. If several replicas claim the role, the one in the highest view.
    #[must_use]
    pub fn primary(&self) -> Option<ReplicaId> {
        let primaries = self.replicas().filter(|replica| replica.is_primary);
        Some(primaries.max_by_key(|replica| replica.view)?.id)
    }

    /// The members of the selected group. They change when it commits a handover. The other replicas are spares.
    #[must_use]
    pub fn members(&self) -> ReplicaSet {
        self.members_in(self.selected_group())
    }

    /// Like [`members`](Self::members), for any group.
    #[must_use]
    pub fn members_in(&self, group: GroupId) -> ReplicaSet {
        self.simulator.voters(group).members
    }

    /// The replicas that must not be switched off: the members, and during a change also the old and the new ones.
    #[must_use]
    pub(crate) fn needed_replicas(&self) -> ReplicaSet {
        self.simulator.needed_machines()
    }

    /// A replica's state in the selected group. `None` if it is down, is still booting or does not exist.
    #[must_use]
    pub fn replica(&self, id: ReplicaId) -> Option<ReplicaState> {
        self.replica_in(self.selected_group(), id)
    }

    /// The state of every running replica in the selected group, by id.
    pub fn replicas(&self) -> impl Iterator<Item = ReplicaState> {
        self.replicas_in(self.selected_group())
    }

    /// Whether a replica's process is running. A paused or booting replica is up.
    #[must_use]
    pub fn is_up(&self, id: ReplicaId) -> bool {
        let node = self.simulator.nodes().get(usize::from(id.0));
        node.is_some_and(|node| node.up)
    }

    /// The consensus groups: the metadata group, then one per topic partition.
    #[must_use]
    pub fn groups(&self) -> &[GroupId] {
        self.simulator.group_ids()
    }

    /// Like [`replica`](Self::replica), for any group.
    #[must_use]
    pub fn replica_in(&self, group: GroupId, id: ReplicaId) -> Option<ReplicaState> {
        self.read_group(group, id, |Group { replica, .. }| ReplicaState {
            id,
            status: replica.status(),
            view: replica.view(),
            is_primary: replica.is_primary() && replica.status() == Status::Normal,
            head: replica.log().head(),
            commit_min: replica.commit_min(),
            commit_max: replica.commit_max(),
            checkpoint: replica.checkpoint(),
        })
    }

    /// Like [`replicas`](Self::replicas), for any group.
    pub fn replicas_in(&self, group: GroupId) -> impl Iterator<Item = ReplicaState> {
        (0..self.run.cluster.replicas).filter_map(move |id| self.replica_in(group, ReplicaId(id)))
    }

    /// The payloads that a replica retains in a topic partition, oldest first. Empty if it is down
    /// or does not host the partition.
    #[must_use]
    pub fn stored_messages(&self, group: GroupId, id: ReplicaId) -> Vec<Vec<u8>> {
        let payloads = self.read_group(group, id, |group| {
            let messages = group.machine.partition()?.messages();
            Some(messages.map(|(_, payload)| payload.to_vec()).collect())
        });
        payloads.flatten().unwrap_or_default()
    }

    /// Whether any replica has this log entry in its memory, page cache or WAL, executed or not.
    #[must_use]
    pub fn has_copy_of(&self, group: GroupId, op: Op, checksum: Checksum) -> bool {
        let mut replicas = (0..self.run.cluster.replicas).map(ReplicaId);
        replicas.any(|id| self.simulator.has_entry(id, group, (op, checksum)))
    }

    pub(crate) fn replica_ids(&self) -> impl Iterator<Item = ReplicaId> + use<> {
        (0..self.run.cluster.replicas).map(ReplicaId)
    }

    fn read_group<T>(
        &self,
        group: GroupId,
        id: ReplicaId,
        read: impl FnOnce(&Group) -> T,
    ) -> Option<T> {
        if !self.is_up(id) {
            return None;
        }
        let group = self.simulator.group(id, group)?;
        Some(read(&group.borrow()))
    }

    /// The selected group. Defaults to the first topic partition, or the metadata group if there is none.
    #[must_use]
    pub(crate) fn selected_group(&self) -> GroupId {
        let groups = self.simulator.group_ids();
        if groups.contains(&self.selected) {
            return self.selected;
        }
        groups.get(1).copied().unwrap_or(GROUP_METADATA)
    }

    /// Selects the group that [`primary`](Self::primary), [`replica`](Self::replica) and frames describe, by
    /// its script name: `meta`, `g0`, `g1` and so on.
    ///
    /// # Errors
    /// If no such group exists now.
    pub fn select_group(&mut self, name: &str) -> Result<(), InputError> {
        let group = GroupName::parse(name).and_then(|name| self.simulator.group_by_name(name));
        self.selected = group.ok_or_else(|| {
            let names = self.simulator.group_ids().iter();
            let names = names.filter_map(|&group| self.simulator.group_name(group));
            let names: Vec<String> = names.map(|name| name.to_string()).collect();
            let expected = format!("one of {}", names.join(", "));
            InputError::new("group", format!("{name:?}"), expected)
        })?;
        Ok(())
    }

    /// Counters for the run so far: commits, replies, view changes, faults and more.
    #[must_use]
    pub fn totals(&self) -> Totals {
        self.record().totals()
    }

    /// Messages delivered, by type, in the order of [`MessageKind::ALL`].
    #[must_use]
    pub fn delivered(&self) -> [u64; MessageKind::ALL.len()] {
        self.record().delivered
    }

    /// How often each kind of client request has had each outcome.
    #[must_use]
    pub fn coverage(&self) -> Coverage {
        self.record().auditors.coverage()
    }

    /// Like [`run`](Self::run), but with the settings in effect now, which actions may have changed.
    #[must_use]
    pub fn current_settings(&self) -> &Run {
        self.simulator.current_settings()
    }

    /// Every rule that can be disabled, with its state in this run.
    #[must_use]
    pub fn mutations(&self) -> Vec<MutationState> {
        let on = self.simulator.current_settings().mutations;
        let hits = self.record().hits;
        Mutation::all()
            .zip(hits)
            .map(|(mutation, hits)| MutationState {
                id: mutation.name(),
                on: on.contains(mutation),
                hits,
                rule: mutation.rule(),
                instead: mutation.behaviour_when_disabled(),
                oracles: mutation.invariants_at_risk(),
            })
            .collect()
    }

    /// How many of the story's actions have completed.
    #[must_use]
    pub fn story_done(&self) -> usize {
        self.simulator.story_actions_done()
    }

    /// Why the story cannot continue, if an action was rejected or an expectation failed.
    #[must_use]
    pub fn story_stuck(&self) -> Option<&str> {
        self.simulator.story_failure()
    }

    /// The index of the story action that [`Self::story_stuck`] is about.
    #[must_use]
    pub fn story_failed_action(&self) -> Option<usize> {
        self.simulator.story_failed_action()
    }
}
