//! Answers the queries of script conditions, such as `r1-primary`, without side effects.

use vsr::ids::{ClientId, GroupId, Op, ReplicaId, RequestNumber, View};
use vsr::io::Status;

use crate::oracle::{Logs, MemberView};
use crate::scenario::{self, ClientFacts, GroupName, ObservedCluster, ReplicaFacts};
use crate::sim::client_pool::ClientPool;
use crate::sim::cluster::Cluster;
use crate::sim::cluster::checks::running_member;

/// The state that script conditions are evaluated on.
pub(super) struct Observer<'a> {
    pub(super) cluster: &'a Cluster,
    pub(super) clients: &'a ClientPool,
}

impl ObservedCluster for Observer<'_> {
    fn cluster(&self) -> scenario::Cluster {
        self.cluster.run.cluster
    }

    fn groups(&self) -> &[GroupId] {
        &self.cluster.groups
    }

    fn group(&self, name: GroupName) -> Option<GroupId> {
        self.cluster.group_by_name(name)
    }

    fn replica(&self, group: GroupId, replica: ReplicaId) -> ReplicaFacts {
        let node = self.cluster.node(replica);
        let durable = node.durable.get(&group).copied().unwrap_or_default();
        let running = self.cluster.group(replica, group);
        let running = running.as_ref().map(|group| group.borrow());
        let state = running.as_ref().map(|group| &group.replica);
        let member = running.as_ref().map_or_else(
            || MemberView::down(replica, group),
            |group| running_member(replica, group),
        );
        let head_checksum = state.and_then(|it| it.log().identity(member.head));
        let acks = state.into_iter().flat_map(|state| state.acks());
        let acks_of_others =
            acks.map(|(_, holders)| holders.len() - u8::from(holders.contains(replica)));
        ReplicaFacts {
            up: node.up && state.is_some(),
            status: member.status,
            view: member.view,
            log_view: member.log_view,
            head: member.head,
            head_checksum: head_checksum.unwrap_or_default(),
            commit_min: member.commit_min,
            commit_max: member.commit_max,
            primary: state.is_some_and(|it| it.is_primary() && member.status == Status::Normal),
            voted: durable.voted,
            acks: acks_of_others.max().unwrap_or(0),
        }
    }

    fn client(&self, group: GroupId, client: ClientId) -> ClientFacts {
        let client = self.clients.all.get(usize::from(client.0));
        let Some(connection) = client.and_then(|client| client.connection(group)) else {
            return ClientFacts::default();
        };
        let record = self.cluster.record();
        let unanswered = u64::from(!connection.is_ready() && connection.session().0 > 0);
        ClientFacts {
            replied: RequestNumber(connection.request().0.saturating_sub(unanswered)),
            has_session: connection.session().0 > 0,
            sessions: record.sessions_opened(group, connection.client()),
        }
    }

    fn has_abdicated(&self, group: GroupId, replica: ReplicaId) -> bool {
        let group = self.cluster.group(replica, group);
        group.is_some_and(|group| group.borrow().replica.has_abdicated())
    }

    fn configuration(&self, group: GroupId) -> View {
        self.cluster.configuration(group).view
    }

    fn is_sealed(&self, group: GroupId, replica: ReplicaId) -> bool {
        let host = &self.cluster.node(replica).host;
        host.with_group(group, |it| it.group().borrow().replica.is_sealed()) == Some(true)
    }

    fn is_reconfigured(&self) -> bool {
        self.cluster.is_reconfigured()
    }

    fn remembers(&self, group: GroupId, replica: ReplicaId, client: ClientId) -> bool {
        let group = self.cluster.group(replica, group);
        group.is_some_and(|group| {
            let group = group.borrow();
            let mut sessions = group.replica.sessions().iter();
            sessions.any(|(id, _, _)| id == client)
        })
    }

    fn is_on_disk(&self, group: GroupId, replica: ReplicaId, op: Op) -> bool {
        self.cluster.durable_checksum(replica, group, op).is_some()
    }

    fn executed(&self, group: GroupId, replica: ReplicaId, client: ClientId) -> RequestNumber {
        let Some(group) = self.cluster.group(replica, group) else {
            return RequestNumber(0);
        };
        let group = group.borrow();
        let mut sessions = group.replica.sessions().iter();
        let session = sessions.find(|&(id, _, _)| id == client);
        session.map_or(RequestNumber(0), |(_, _, watermark)| watermark)
    }

    fn replies(&self, group: GroupId) -> u64 {
        self.cluster.record().group_counters(group).replies
    }

    fn views_started(&self, group: GroupId) -> u64 {
        self.cluster.record().group_counters(group).views_started
    }

    fn violated(&self, invariant: Option<u8>) -> bool {
        let record = self.cluster.record();
        let mut violations = record.oracles.violations().iter();
        violations
            .any(|violation| invariant.is_none_or(|number| violation.property as u8 == number))
    }
}
