//! Changes of members as the operator sees them: the members that were asked for, how far each group has come, and
//! which machines are still needed (`docs/membership.md`).

use vsr::ReplicaSet;
use vsr::ids::{GROUP_METADATA, GroupId, ReplicaId, View};
use vsr::quorum::Quorums;

use super::Cluster;
use crate::oracle::{Configuration, MemberView};

/// The members of a configuration, and its quorums.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Voters {
    pub(crate) view: View,
    pub(crate) members: ReplicaSet,
    pub(crate) quorums: Quorums,
}

impl Voters {
    pub(crate) fn core_size(self) -> u8 {
        self.quorums.for_core(self.members.len())
    }
}

impl Cluster {
    pub(crate) fn voters_in(&self, view: View) -> Voters {
        let count = self.run.cluster.replicas;
        let quorums = self.run.deployment.quorums_in(view, count);
        Voters {
            view: view.base(),
            members: view.members(count),
            quorums,
        }
    }

    /// The configuration that a group's executed handovers lead to.
    pub(crate) fn configuration(&self, group: GroupId) -> Configuration {
        self.record().oracles.configuration(group)
    }

    pub(crate) fn voters(&self, group: GroupId) -> Voters {
        self.voters_in(self.configuration(group).view)
    }

    /// Whether the run has had spares, or a change of members has been asked for.
    pub(crate) fn has_membership(&self) -> bool {
        self.wanted_members.is_some() || self.run.first_view().is_packed()
    }

    /// The configuration that the operator has asked for, until the metadata group has it.
    pub(crate) fn wanted_view(&self) -> Option<View> {
        let (members, now) = (self.wanted_members?, self.voters(GROUP_METADATA));
        now.view
            .successor(members)
            .filter(|_| members != now.members)
    }

    /// Whether some group has yet to execute a handover that the operator has asked for.
    pub(crate) fn is_changing_members(&self) -> bool {
        let decided = self.configuration(GROUP_METADATA).view;
        self.wanted_view().is_some()
            || self
                .groups
                .iter()
                .any(|&it| self.configuration(it).view < decided)
    }

    /// Says why the operator cannot ask for these members. Asking for the present ones withdraws an earlier request.
    pub(crate) fn refusal_to_change(&self, members: ReplicaSet) -> Option<String> {
        let now = self.voters(GROUP_METADATA);
        let wanted = self.wanted_members.filter(|&it| it != now.members);
        if wanted == Some(members) {
            return Some(format!("the members are already changing to {members}"));
        }
        let next =
            self.run
                .deployment
                .next_configuration(now.view, members, self.run.cluster.replicas);
        next.err()
            .filter(|_| wanted.is_none() || members != now.members)
    }

    pub(crate) fn want_members(&mut self, members: ReplicaSet) {
        self.wanted_members = Some(members);
        self.repeat_wish();
    }

    /// Tells every running replica what the operator wants. A handover to members that were asked for earlier may have
    /// taken the configuration number. A machine that is cut off still needs the request once the metadata group has it.
    pub(super) fn repeat_wish(&self) {
        if self.wanted_members.is_some() {
            let view = self
                .wanted_view()
                .unwrap_or(self.voters(GROUP_METADATA).view);
            for boot in self.nodes.iter().filter_map(|it| it.boot.as_ref()) {
                boot.want_configuration(view);
            }
        }
    }

    pub(crate) fn is_primary_anywhere(&self, replica: ReplicaId) -> bool {
        let groups = self.node(replica).host.all();
        groups
            .iter()
            .any(|it| it.group().borrow().replica.is_normal_primary())
    }

    /// The states of a group's replicas after the last tick.
    fn states_in(&self, group: GroupId) -> impl Iterator<Item = &MemberView> {
        self.members.iter().filter(move |it| it.group == group)
    }

    /// The members that have durably entered a group's configuration, or a later one.
    pub(crate) fn entered(&self, group: GroupId, voters: Voters) -> ReplicaSet {
        // Reading a disk is costly.
        let candidates = self
            .states_in(group)
            .filter(|it| voters.members.contains(it.replica) && it.durable_view >= voters.view);
        let has_entered = |&replica: &ReplicaId| match self.group(replica, group) {
            Some(running) => running.borrow().replica.durable().has_entered(voters.view),
            None => self
                .storage(replica, group)
                .superblock()
                .is_some_and(|it| it.has_entered(voters.view)),
        };
        candidates
            .map(|it| it.replica)
            .filter(has_entered)
            .collect()
    }

    /// The configurations that a group depends on: the one that it has, those before it until a core of a later one has
    /// entered, and any that it may change to.
    pub(crate) fn needed_in(&self, group: GroupId) -> Vec<Voters> {
        if !self.has_membership() {
            return vec![self.voters_in(View(0))];
        }
        let mut views = Vec::new();
        self.visit_own_configurations(group, &mut |view| views.push(view));
        let record = self.record();
        let metadata = record.oracles.configurations(GROUP_METADATA).into_iter();
        views.extend(metadata.flat_map(|it| &it.proposed).map(|it| it.first));
        views.extend([group, GROUP_METADATA].map(|it| record.oracles.configuration(it).view));
        views.extend(self.wanted_view());
        let mut needed = Vec::new();
        for voters in views.into_iter().map(|it| self.voters_in(it)) {
            if !needed.contains(&voters) {
                needed.push(voters);
            }
        }
        needed
    }

    /// Visits the [needed](Self::needed_in) configurations that a group's own log names.
    fn visit_own_configurations(&self, group: GroupId, visit: &mut dyn FnMut(View)) {
        let record = self.record();
        let Some(known) = record.oracles.configurations(group) else {
            return;
        };
        let mut later = known.chain[1..].iter();
        let settled = later.rposition(|it| self.has_settled(group, it.view));
        for configuration in &known.chain[settled.map_or(0, |it| it + 1)..] {
            visit(configuration.view);
        }
        known.proposed.iter().for_each(|it| visit(it.first));
    }

    /// The [needed](Self::needed_in) configurations, except those that the group has yet to commit to.
    pub(crate) fn committed_in(&self, group: GroupId) -> Vec<Voters> {
        let (mut needed, current) = (self.needed_in(group), self.voters(group).view);
        needed.retain(|it| it.view <= current);
        needed
    }

    /// Whether a configuration can do without the members of earlier ones. It stays so if a member is wiped later.
    fn has_settled(&self, group: GroupId, view: View) -> bool {
        if self.settled.get(&group).is_some_and(|&it| it >= view) {
            return true;
        }
        let voters = self.voters_in(view);
        self.entered(group, voters).len() >= voters.core_size()
    }

    /// Records the configurations that have settled in this tick.
    pub(super) fn note_settled(&mut self) {
        for index in 0..self.groups.len() {
            let group = self.groups[index];
            let view = self.configuration(group).view;
            if self.settled.get(&group) != Some(&view) && self.has_settled(group, view) {
                self.settled.insert(group, view);
            }
        }
    }

    /// The configurations that any group depends on.
    pub(crate) fn needed_configurations(&self) -> Vec<Voters> {
        let mut needed = Vec::new();
        for voters in self.groups.iter().flat_map(|&it| self.needed_in(it)) {
            if !needed.contains(&voters) {
                needed.push(voters);
            }
        }
        needed
    }

    /// The machines that must not be switched off.
    pub(crate) fn needed_machines(&self) -> ReplicaSet {
        let count = self.run.cluster.replicas;
        if !self.has_membership() {
            return View(0).members(count);
        }
        let mut needed = ReplicaSet::NONE;
        let mut add = |view: View| needed = needed.union(view.members(count));
        // The metadata group is one of the groups, so this covers what the others need of it.
        for &group in &self.groups {
            self.visit_own_configurations(group, &mut add);
            add(self.configuration(group).view);
        }
        self.wanted_view().into_iter().for_each(add);
        needed
    }

    /// Whether every group has the members that were asked for, and the others can be switched off.
    pub(crate) fn is_reconfigured(&self) -> bool {
        self.wanted_members.is_some_and(
            |wanted| matches!(self.needed_configurations()[..], [only] if only.members == wanted),
        )
    }
}
