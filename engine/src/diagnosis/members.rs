//! What the diagnosis reads of a group: its members' replicas, which messages get through, and which clients are waiting.

use std::cell::{Ref, RefCell};
use std::rc::Rc;

use vsr::ids::{GROUP_METADATA, GroupId, Process, REPLICAS_MAX, ReplicaId, Tick, View};
use vsr::io::Status;
use vsr::kind::MessageKind;
use vsr::quorum::Quorums;
use vsr::shard::Group;
use vsr::{Replica, ReplicaSet};

use crate::scenario::fault::{Ability, FaultSet};
use crate::sim::Simulator;
use crate::sim::client::connection::Connection;
use crate::sim::network::packet::Payload;

/// The members of a group's current configuration.
pub(crate) struct Members<'a> {
    pub(super) simulator: &'a Simulator,
    pub(super) group: GroupId,
    pub(crate) all: ReplicaSet,
    /// Neither down nor paused.
    pub(crate) running: ReplicaSet,
    /// Running, in an earlier configuration.
    pub(super) behind: ReplicaSet,
    /// The highest view that a running member is in, or is about to enter after a handover.
    pub(super) newest_view: View,
    /// The quorums that the members use.
    pub(crate) quorums: Quorums,
    /// The replication quorum with every rule enabled.
    pub(crate) configured: u8,
    states: [Option<Rc<RefCell<Group>>>; REPLICAS_MAX as usize],
    /// By machine, also for spares.
    faults: [FaultSet; REPLICAS_MAX as usize],
}

#[inline(never)]
pub(crate) fn select(among: ReplicaSet, is_selected: &dyn Fn(ReplicaId) -> bool) -> ReplicaSet {
    among.iter().filter(|&it| is_selected(it)).collect()
}

impl<'a> Members<'a> {
    pub(crate) fn new(simulator: &'a Simulator, group: GroupId) -> Self {
        let voters = simulator.voters(group);
        let mut faults = [FaultSet::default(); REPLICAS_MAX as usize];
        for id in 0..simulator.current_settings().cluster.replicas {
            faults[usize::from(id)] = simulator.faults_of(ReplicaId(id));
        }
        let mut this = Self {
            faults,
            simulator,
            group,
            all: voters.members,
            running: select(voters.members, &|id| {
                faults[usize::from(id.0)].allows(Ability::Run)
            }),
            behind: ReplicaSet::NONE,
            newest_view: voters.view,
            quorums: simulator.effective_quorums_of(voters),
            configured: voters.quorums.replication,
            states: Default::default(),
        };
        for id in this.running.iter() {
            let Some(state) = simulator.group(id, group) else {
                continue;
            };
            let replica = &state.borrow().replica;
            let (log, mut view) = (replica.log(), replica.view());
            if view < voters.view && replica.status() != Status::Rebuilding {
                this.behind.insert(id);
                let first = log.header(log.head()).and_then(|it| it.hands_over_to());
                view = first.filter(|it| it.base() == voters.view).unwrap_or(view);
            } else {
                this.states[usize::from(id.0)] = Some(Rc::clone(&state));
            }
            this.newest_view = this.newest_view.max(view);
        }
        this
    }

    /// `None` unless the member is running, has booted the group and is not behind.
    #[inline(never)]
    pub(super) fn replica(&self, id: ReplicaId) -> Option<Ref<'_, Replica>> {
        let state = self.states[usize::from(id.0)].as_ref()?;
        Some(Ref::map(state.borrow(), |it| &it.replica))
    }

    #[inline(never)]
    pub(crate) fn those(&self, is_selected: &dyn Fn(&Replica) -> bool) -> ReplicaSet {
        select(self.all, &|id| {
            self.replica(id).is_some_and(|it| is_selected(&it))
        })
    }

    /// The running members that have no [`replica`](Self::replica) yet.
    pub(super) fn arriving(&self) -> ReplicaSet {
        self.running.without(self.those(&|_| true))
    }

    pub(crate) fn primary_of(&self, view: View) -> ReplicaId {
        view.primary(self.simulator.current_settings().cluster.replicas)
    }

    /// Whether the member is rebuilding after a wipe, or will have to once it runs.
    pub(super) fn is_wiped(&self, id: ReplicaId) -> bool {
        if let Some(replica) = self.replica(id) {
            return replica.status() == Status::Rebuilding;
        }
        // A replica that has yet to create a group has no superblock for it.
        let superblock = |group| self.simulator.superblock_of(id, group);
        let superblock = superblock(self.group).or_else(|| superblock(GROUP_METADATA));
        superblock.is_none_or(|it| it.rebuilding)
    }

    pub(crate) fn can(&self, replica: ReplicaId, ability: Ability) -> bool {
        self.faults[usize::from(replica.0)].allows(ability)
    }

    /// Whether this type of message gets from one replica to another.
    pub(crate) fn reaches(&self, from: ReplicaId, to: ReplicaId, kind: MessageKind) -> bool {
        from == to || self.is_open(Process::Replica(from), Process::Replica(to), kind)
    }

    fn is_open(&self, from: Process, to: Process, kind: MessageKind) -> bool {
        let (network, now) = (self.simulator.network(), self.simulator.tick().0);
        !network.blocks(now, (from, to), kind, self.group)
    }

    /// Whether the network is carrying such a message that it will deliver.
    pub(super) fn is_in_flight(&self, from: Process, to: Process, kind: MessageKind) -> bool {
        let mut packets = self.simulator.network().packets_on(from, to);
        packets.any(|it| it.payload.kind() == kind && it.payload.group() == self.group)
            && self.is_open(from, to, kind)
    }

    /// The members from which such a message is in flight.
    pub(super) fn in_flight(&self, to: ReplicaId, kind: MessageKind) -> ReplicaSet {
        select(self.all, &|from| {
            self.is_in_flight(Process::Replica(from), Process::Replica(to), kind)
        })
    }

    /// Whether the client's requests reach the replica, and its replies come back.
    pub(super) fn is_connected(&self, client: &Connection, replica: ReplicaId) -> bool {
        let (client, replica) = (Process::Client(client.client()), Process::Replica(replica));
        self.is_open(client, replica, MessageKind::Request)
            && self.is_open(replica, client, MessageKind::Reply)
    }
}

pub(crate) fn connections(
    simulator: &Simulator,
    group: GroupId,
) -> impl Iterator<Item = &Connection> {
    let clients = simulator.clients().iter();
    clients.filter_map(move |client| client.connection(group))
}

/// The connection with the oldest request in flight, and the tick since which it has waited while
/// nothing committed.
pub(crate) fn longest_wait(simulator: &Simulator, group: GroupId) -> Option<(&Connection, Tick)> {
    let waiting = connections(simulator, group).filter_map(|it| Some((it, it.first_sent_at()?)));
    let (connection, sent) = waiting.min_by_key(|&(_, sent)| sent)?;
    let progress = simulator.record().progress(group);
    Some((connection, sent.max(progress.committed_at)))
}
