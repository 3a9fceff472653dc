//! The members and quorums of a view. Of a cluster's machines, those that are not members are *spares*.

use crate::ids::{Op, View};
use crate::protocol::mutation::{Mutation, Mutations};
use crate::protocol::quorum::Quorums;
use crate::protocol::replica::Replica;
use crate::protocol::replica_set::ReplicaSet;

impl View {
    /// The members of the view's configuration, in a cluster of `replica_count` machines.
    #[must_use]
    pub fn members(self, replica_count: u8) -> ReplicaSet {
        ReplicaSet::from_bits(self.member_bits(replica_count))
    }

    /// View 0 of the configuration after this view's, unless the numbers have run out.
    pub fn successor(self, members: ReplicaSet) -> Option<Self> {
        let number = self.configuration();
        (number < Self::CONFIGURATION_MAX).then(|| Self::pack(number + 1, members.bits()))
    }
}

impl Replica {
    pub(in crate::protocol) fn machines(&self) -> ReplicaSet {
        ReplicaSet::first(self.config.replica_count)
    }

    /// The members of this replica's configuration.
    #[must_use]
    pub fn members(&self) -> ReplicaSet {
        self.view.members(self.config.replica_count)
    }

    pub(in crate::protocol) fn member_count(&self) -> u8 {
        self.members().len()
    }

    /// Whether its checkpoint is a handover that names its view.
    pub(in crate::protocol) fn is_in_first_view(&self) -> bool {
        self.checkpoint.header.hands_over_to() == Some(self.view)
    }

    /// The quorums for merging logs. A configuration's first view inherits only the checkpoint, so its primary starts
    /// it alone, like view 0 of a new cluster.
    pub(in crate::protocol) fn merge_quorums(&self) -> Quorums {
        let mut quorums = self.quorums;
        if self.is_in_first_view() {
            quorums.view_change = 1;
        }
        quorums
    }

    /// The machines to ask for the view. If the members stay silent, they may have handed over and been switched off.
    pub(in crate::protocol) fn probed_machines(&self, attempts: u32) -> ReplicaSet {
        match attempts > self.knobs.probe_attempts_max {
            true => self.machines(),
            false => self.members(),
        }
    }

    /// Whether this machine is not a member of its configuration. A spare has normal status, but neither votes nor acks.
    #[must_use]
    pub fn is_spare(&self) -> bool {
        self.is_spare_with(self.mutations)
    }

    pub(super) fn is_spare_with(&self, disabled: Mutations) -> bool {
        self.view.is_packed()
            && !self.members().contains(self.config.replica)
            && !self.membership_outlasts_removal(disabled)
    }

    /// Mutation M83: a machine that has taken part in a handover goes on as a member.
    fn membership_outlasts_removal(&self, disabled: Mutations) -> bool {
        disabled.contains(Mutation::CountNonMembers)
            && !self.sessions.handovers.is_empty()
            && !self.is_rebuilding()
    }

    /// Whether this machine may execute the ops of a view. A `replicated` group may lose any op that no member has
    /// executed, and a spare's state would then belong to no history.
    pub(in crate::protocol) fn may_hold_state_of(&self, view: View) -> bool {
        let members = view.members(self.config.replica_count);
        !self.acks_from_memory() || members.contains(self.config.replica)
    }

    /// View 0 of the configuration that this group had after `op`, which this replica must have executed.
    pub(crate) fn configuration_at(&self, op: Op) -> View {
        let first = self.deployment.first_view(self.config.replica_count);
        self.sessions.handovers.view_at(op).unwrap_or(first).base()
    }
}
