//! A group's configurations, as its executed handovers define them (`docs/membership.md`). No replica is asked.

use vsr::Deployment;
use vsr::ReplicaSet;
use vsr::ids::{Checksum, Op, View};
use vsr::quorum::Quorums;

use super::surveys::Surveys;
use super::view::{ClusterConfig, MemberView};

/// Gives the members and quorums of any view. I8 checks that a view's members are those of its configuration.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sizes {
    pub(super) machines: u8,
    /// The quorums of the first configuration.
    first: Quorums,
    deployment: Deployment,
}

impl Sizes {
    pub(super) fn new(config: &ClusterConfig, deployment: Deployment) -> Self {
        Self {
            machines: config.replica_count,
            first: config.quorums,
            deployment,
        }
    }

    pub(super) fn first_view(self) -> View {
        self.deployment.first_view(self.machines)
    }

    pub(super) fn members(self, view: View) -> ReplicaSet {
        view.members(self.machines)
    }

    pub(super) fn quorums(self, view: View) -> Quorums {
        match view.configuration() {
            1 => self.first,
            _ => self.deployment.quorums_in(view, self.machines),
        }
    }
}

/// View 0 of a configuration, and the op that ended the one before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Configuration {
    pub(crate) view: View,
    /// Op 0 for the configuration that the group started in.
    pub(crate) handover: Op,
}

/// A handover that was prepared, and not executed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Proposal {
    /// The first view that it names.
    pub(crate) first: View,
    op: Op,
    checksum: Checksum,
    prepared_in: View,
    /// The last view whose log had it.
    held_in: View,
}

#[derive(Debug)]
pub(crate) struct Configurations {
    /// Oldest first, and never empty.
    pub(crate) chain: Vec<Configuration>,
    /// The handovers that were prepared in the current configuration. Any of them may still commit.
    pub(crate) proposed: Vec<Proposal>,
    pub(crate) surveys: Surveys,
    /// The view that the last executed handover names.
    first: View,
    /// The highest view that has started.
    started: View,
}

impl Configurations {
    pub(super) fn new(view: View) -> Self {
        Self {
            chain: vec![Configuration {
                view,
                handover: Op(0),
            }],
            proposed: Vec::new(),
            surveys: Surveys::default(),
            first: view,
            started: view,
        }
    }

    pub(crate) fn current(&self) -> Configuration {
        self.chain[self.chain.len() - 1]
    }

    /// The first views of the current configuration and of those that may follow it.
    pub(crate) fn named_views(&self) -> impl Iterator<Item = View> {
        self.proposed.iter().map(|it| it.first).chain([self.first])
    }

    /// The configuration in which the op after `op` is prepared.
    pub(super) fn after(&self, op: Op) -> Configuration {
        *self
            .chain
            .iter()
            .rfind(|it| it.handover <= op)
            .unwrap_or(&self.chain[0])
    }

    /// The op that ended the configuration of `view`, if it has ended.
    pub(super) fn end_of(&self, view: View) -> Option<Op> {
        let mut later = self
            .chain
            .iter()
            .filter(|it| it.view.configuration() > view.configuration());
        later.next().map(|it| it.handover)
    }

    /// Whether a replica's log may end with a handover.
    pub(super) fn is_sealed(&self, member: &MemberView) -> bool {
        self.end_of(member.view).is_some() || self.proposed.iter().any(|it| it.op == member.head)
    }

    /// Whether a primary cannot rule out that its configuration has ended: it has, or the primary has inherited a handover.
    pub(super) fn may_have_ended(&self, primary: &MemberView) -> bool {
        let is_inherited = |it: &Proposal| it.op == primary.head && it.prepared_in < primary.view;
        self.end_of(primary.view).is_some() || self.proposed.iter().any(is_inherited)
    }

    pub(super) fn on_prepared(&mut self, view: View, (op, checksum): (Op, Checksum), first: View) {
        if first.configuration() > self.current().view.configuration() {
            self.proposed.push(Proposal {
                first,
                op,
                checksum,
                prepared_in: view,
                held_in: view,
            });
        }
    }

    pub(super) fn on_view_started(&mut self, view: View, head: Option<Checksum>) {
        self.started = self.started.max(view);
        for it in self
            .proposed
            .iter_mut()
            .filter(|it| head == Some(it.checksum))
        {
            it.held_in = it.held_in.max(view);
        }
    }

    /// Forgets each handover that no view can restore, because every view change quorum has a later log without it.
    pub(super) fn forget_dropped(&mut self, members: &[MemberView], sizes: Sizes) {
        let view = self.started;
        self.proposed.retain(|proposal| {
            let voters = members
                .iter()
                .filter(|it| sizes.members(view).contains(it.replica));
            let others = voters.filter(|it| it.durable_log_view != view).count();
            proposal.held_in >= view || others >= usize::from(sizes.quorums(view).view_change)
        });
    }

    /// Returns whether the handover begins a new configuration, as it does unless a rule is disabled.
    pub(super) fn on_executed(&mut self, handover: Op, first: View) -> bool {
        let is_new = first.configuration() > self.current().view.configuration();
        if is_new {
            self.chain.push(Configuration {
                view: first.base(),
                handover,
            });
            self.first = first;
            self.proposed.clear();
        }
        is_new
    }
}

/// The replication quorum that each op needed.
#[derive(Debug)]
pub(super) struct ReplicationQuorums(Vec<(Op, u8)>);

impl ReplicationQuorums {
    pub(super) fn new(size: u8) -> Self {
        Self(vec![(Op(0), size)])
    }

    pub(super) fn set_after(&mut self, handover: Op, size: u8) {
        self.0.push((handover, size));
    }

    pub(super) fn at(&self, op: Op) -> u8 {
        self.0.iter().rfind(|it| it.0 < op).unwrap_or(&self.0[0]).1
    }
}
