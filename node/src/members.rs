//! How far a change of members has come, judging by the statuses that machines report. `vsr-node members` and the
//! harness both act on it.

use anyhow::{Error, Result};
use engine::ids::{GROUP_METADATA, formatted_groups};
use engine::vsr::ReplicaSet;
use engine::{GroupId, ReplicaId, Run, View};

use crate::status::{GroupStatus, Statuses, group_name};

/// Formats machines as in a URL: `013`.
pub(crate) fn ids_text(members: ReplicaSet) -> String {
    members.iter().map(|it| it.to_string()).collect()
}

/// A cluster's settings, and what its machines last reported.
#[derive(Clone, Copy)]
pub(crate) struct Survey<'a> {
    pub run: &'a Run,
    pub statuses: &'a Statuses,
}

impl<'a> Survey<'a> {
    pub(crate) fn in_group(
        self,
        group: GroupId,
    ) -> impl Iterator<Item = (ReplicaId, &'a GroupStatus)> {
        let machines = (0..).map(ReplicaId).zip(self.statuses);
        machines.filter_map(move |(id, all)| Some((id, all.iter().find(|it| it.group == group)?)))
    }

    /// The newest view that any machine has in a group.
    pub(crate) fn view(self, group: GroupId) -> View {
        let views = self.in_group(group).map(|(_, it)| it.view);
        views.fold(self.run.first_view(), View::max)
    }

    /// The primary of a group's newest configuration, and its status.
    pub(crate) fn primary(self, group: GroupId) -> Option<(ReplicaId, &'a GroupStatus)> {
        let number = self.view(group).configuration();
        self.in_group(group)
            .filter(|(_, it)| it.is_primary && it.view.configuration() == number)
            .max_by_key(|(_, it)| it.view)
    }

    /// The members of the metadata group, which the topic partitions follow.
    pub(crate) fn members(self) -> ReplicaSet {
        self.view(GROUP_METADATA).members(self.run.cluster.replicas)
    }

    /// The configuration to ask every machine for. It is view 0, which withdraws a request, once these are the members.
    pub(crate) fn request_for(self, wanted: ReplicaSet) -> Result<View> {
        if wanted == self.members() {
            return Ok(View(0));
        }
        let (view, count) = (self.view(GROUP_METADATA), self.run.cluster.replicas);
        let deployment = self.run.deployment;
        let next = deployment.next_configuration(view, wanted, count);
        next.map_err(Error::msg)
    }

    fn no_primary(self, group: GroupId) -> String {
        if self.in_group(group).next().is_none() {
            return "any machine to reply".to_owned();
        }
        let members = self.view(group).members(self.run.cluster.replicas);
        format!("{members} to start a view of group {}", group_name(group))
    }

    /// Says why the members may be about to change without a further request.
    pub(crate) fn undecided(self) -> Option<String> {
        match self.primary(GROUP_METADATA) {
            Some((_, it)) => it
                .is_sealed
                .then(|| "an earlier handover to commit".to_owned()),
            None => Some(self.no_primary(GROUP_METADATA)),
        }
    }

    /// Says what keeps the other machines from being switched off, or returns `None` once nothing does.
    pub(crate) fn obstacle(self, wanted: ReplicaSet) -> Option<String> {
        let view = self.view(GROUP_METADATA);
        let (number, is_decided) = (view.configuration(), self.members() == wanted);
        let groups = || formatted_groups(self.run.cluster.partitions);
        // The metadata group may only be waiting for a topic partition, which knows the cause.
        let reported = groups().filter_map(|group| self.primary(group)?.1.obstacle());
        if let Some(obstacle) = reported.last() {
            return Some(obstacle);
        }
        groups().find_map(|group| {
            let name = group_name(group);
            let Some((_, primary)) = self.primary(group) else {
                return Some(self.no_primary(group));
            };
            if !is_decided || primary.is_sealed || primary.view.configuration() != number {
                return Some(format!("group {name} to commit the handover"));
            }
            // A core also intersects the quorum of any later handover, which so cannot have committed.
            // It must have the primary's log, or a later view could restore a handover that this one has dropped.
            let followers = self
                .in_group(group)
                .filter(|(_, it)| it.view == primary.view && it.has_joined_view);
            let followers = ReplicaSet::from_iter(followers.map(|(id, _)| id));
            let missing = wanted.without(self.entered(group, number).intersection(followers));
            let size = view.members(self.run.cluster.replicas).len();
            let core_size = self.run.deployment.quorums(size).for_core(size);
            let is_core = wanted.without(missing).len() >= core_size;
            (!is_core).then(|| format!("{missing} to join group {name}"))
        })
    }

    /// The machines that have durably entered a configuration, and are not about to leave it.
    fn entered(self, group: GroupId, number: u8) -> ReplicaSet {
        self.in_group(group)
            .filter(|(_, it)| it.view.configuration() == number && it.has_entered && !it.is_sealed)
            .map(|(id, _)| id)
            .collect()
    }

    /// The members that are running, but have yet to enter the newest configuration in some group.
    pub(crate) fn joining(self) -> ReplicaSet {
        let number = self.view(GROUP_METADATA).configuration();
        let groups = formatted_groups(self.run.cluster.partitions);
        let entered = groups.fold(ReplicaSet::ALL, |all, group| {
            all.intersection(self.entered(group, number))
        });
        let running = self.in_group(GROUP_METADATA).map(|(id, _)| id);
        self.members()
            .intersection(running.collect())
            .without(entered)
    }
}
